"""An entry of a changelog stays below the heading below which its author wrote it."""

from __future__ import annotations

from random import Random

import pytest
from hypothesis import given
from hypothesis import strategies as st

from pyvcs.merge.suggestions.changelog import suggest_changelog
from pyvcs.merge.suggestions.changelog_sections import release_of

OLD = "## 1.0.0\n\n- first\n"
BASE = f"# Changes\n\n## Unreleased\n\n### Fixed\n\n- a\n- b\n\n{OLD}"
NEW_ENTRY = BASE.replace("- b\n", "- b\n- new\n")


def merged(base: str, ours: str, theirs: str) -> str | None:
    """Return the suggestion, after checking that it doesn't depend on the sides."""
    b, o, t = base.encode(), ours.encode(), theirs.encode()
    found = suggest_changelog(base=b, ours=o, theirs=t)
    assert found == suggest_changelog(base=b, ours=t, theirs=o)
    return None if found is None else found.decode()


def released(*unreleased: str) -> str:
    """Return the base after a release, with these lines above the new release."""
    above = "".join(f"{line}\n" for line in unreleased)
    return BASE.replace("## Unreleased\n", f"{above}## 1.1.0\n")


LATER = "## Unreleased", "", "### Fixed", "", "- later", ""


def test_a_new_entry_is_not_in_a_release_that_others_follow() -> None:
    both = released("## Unreleased", "", "### Fixed", "", "- later", "- new", "")
    assert merged(BASE, released(*LATER), NEW_ENTRY) == both


def test_a_new_entry_beside_a_changed_or_removed_one_is_kept() -> None:
    for changed in ("- B\n", ""):
        ours = BASE.replace("- b\n", changed)
        assert merged(BASE, ours, NEW_ENTRY) == BASE.replace("- b\n", f"{changed}- new\n")


def test_an_entry_that_a_side_removed_doesnt_come_back_in_a_release() -> None:
    base = f"# Changes\n\n## Unreleased\n\n- a\n\n{OLD}"
    ours = base.replace("- a\n", "## 1.1.0\n\n- a\n")
    assert merged(base, ours, base.replace("- a\n\n", "")) is None


def test_a_release_is_above_an_older_one_that_has_sections() -> None:
    base = "# Log\n\n## 1.0.0\n\n### Fixed\n\n- first\n"
    new = "## Next\n\n- x\n\n", "## 1.0.1\n\n- y\n\n"
    ours, theirs = (base.replace("## 1.0.0", f"{text}## 1.0.0") for text in new)
    assert merged(base, ours, theirs) == base.replace("## 1.0.0", f"{''.join(new)}## 1.0.0")


def test_unreleased_changes_are_above_a_release() -> None:
    base, ours, theirs = (
        "# Log\n\n" + new + OLD for new in ("", "## Next\n\n- x\n\n", "## 1.0.1\n\n- y\n\n")
    )
    assert merged(base, ours, theirs) == f"# Log\n\n## Next\n\n- x\n\n## 1.0.1\n\n- y\n\n{OLD}"


def test_entries_are_in_the_order_of_their_issues() -> None:
    ours, theirs = (BASE.replace("- b\n", f"- b\n- {new}\n") for new in ("x (#9)", "a (#10)"))
    assert merged(BASE, ours, theirs) == BASE.replace("- b\n", "- b\n- x (#9)\n- a (#10)\n")


def test_a_note_that_there_are_no_entries_goes_when_there_are_some() -> None:
    base = BASE.replace("- a\n- b\n", "- None.\n")
    ours, theirs = (base.replace("- None.\n", f"- {new}\n") for new in ("x", "y"))
    assert merged(base, ours, theirs) == base.replace("- None.\n", "- x\n- y\n")


def test_headings_can_be_underlined() -> None:
    base = "Next\n----\n\n* a\n\n1.0\n---\n\n* first\n"
    ours = base.replace("Next\n----\n", "Next\n----\n\n* later\n\n1.1\n---\n")
    theirs = base.replace("* a\n", "* a\n* new\n")
    expected = ours.replace("* later\n", "* later\n* new\n")
    assert merged(base, ours, theirs) == expected


def test_a_release_takes_no_entry_from_a_heading_that_names_its_number() -> None:
    base = "1.1 (unreleased)\n----------------\n\n- a\n\n1.0\n---\n\n- first\n"
    above = "1.2 (unreleased)\n----------------\n\n- later\n\n"
    ours = f"{above}{base.replace('(unreleased)', '(2026-05-01)')}"
    theirs = base.replace("- a\n", "- a\n- new\n")
    expected = ours.replace("- later\n", "- later\n- new\n")
    assert merged(base, ours, theirs) == expected


@pytest.mark.parametrize(
    ("ours", "theirs"),
    [
        ("**Added**\n- a\n\n**Fixed**\n- b\n", "**Added**\n- c\n"),
        ("1.1 (2026-05-01)\n- Bug fixes\n- a\n", "1.0.1 (2026-04-01)\n- Bug fixes\n"),
        ("x (1.1) stable\n\n  * Rebuild.\n\n -- A\n", "x (2.0) stable\n\n  * Rebuild.\n\n -- B\n"),
        ("|A|\n|-|\n|1|\n", "|B|\n|-|\n|2|\n"),
        ("```\nx\n```\n", "```\ny\n```\n"),
    ],
    ids=["bold", "plain", "debian", "table", "code"],
)
def test_lines_that_belong_together_are_not_torn_apart(ours: str, theirs: str) -> None:
    old = "1.0 (2026-01-01)\n- first\n"
    assert merged(old, f"{ours}\n{old}", f"{theirs}\n{old}") is None


def test_a_release_candidate_is_older_than_its_release() -> None:
    candidate = b"[1.10.0-rc.%d](https://example.org/2)"
    names = b"1.9", candidate % 9, candidate % 10, b"v1.10.0 / 2020-02-03", b"1.10.1"
    found = [release_of(name) for name in names]
    assert all(found)
    assert found == sorted(found)  # type: ignore[type-var]


def entries_by_release(text: str) -> dict[str, str]:
    """Return the release of each entry, after checking that none is there twice."""
    found: dict[str, str] = {}
    release = ""
    for line in text.splitlines():
        if line.startswith("## "):
            release = line
        elif line.startswith("- "):
            assert line not in found, text
            found[line] = release
    return found


def edited(random: Random, name: str) -> str:
    """Return a base with new entries in any section, perhaps released, by one person."""
    lines = BASE.splitlines(keepends=True)
    for n in range(random.randint(1, 3)):
        places = [at for at, line in enumerate(lines) if line.startswith("- ")]
        lines.insert(random.choice(places) + random.randint(0, 1), f"- {name} {n}\n")
    if random.random() < 0.3:
        lines.insert(4, f"### {name}\n\n- section of {name}\n\n")
    text = "".join(lines)
    if random.random() < 0.4:
        later = f"## Unreleased\n\n### Fixed\n\n- later by {name}\n\n"
        text = text.replace("## Unreleased\n", f"{later}## 1.1.0\n")
    return text


@given(st.integers(0, 2**64))
def test_each_new_entry_is_there_once_and_in_the_release_of_its_author(seed: int) -> None:
    random = Random(seed)
    ours, theirs = edited(random, "Ada"), edited(random, "Bob")
    found = merged(BASE, ours, theirs)
    if found:
        releases = entries_by_release(found)
        old = entries_by_release(BASE)
        new = entries_by_release(ours) | entries_by_release(theirs)
        assert releases.keys() == new.keys()
        assert all(releases[entry] == new[entry] for entry in new.keys() - old.keys())
