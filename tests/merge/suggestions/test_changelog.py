"""An entry of a changelog stays below the heading below which its author wrote it."""

from __future__ import annotations

from random import Random

import pytest
from hypothesis import given
from hypothesis import strategies as st

from pyvcs.merge.suggestions.changelog import suggest_changelog
from pyvcs.merge.suggestions.parse_changelog import version_of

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
        ("|A|\n|-|\n|1|\n", "|B|\n|-|\n|2|\n"),
        ("A\nSee below.\n", "B\nSee below.\n"),
    ],
    ids=["table", "paragraph"],
)
def test_lines_that_belong_together_are_not_torn_apart(ours: str, theirs: str) -> None:
    log = "## Next\n\n{}\n" + OLD
    assert merged(log.format(""), log.format(ours), log.format(theirs)) is None


def test_a_release_candidate_is_older_than_its_release() -> None:
    candidate = b"[1.10.0-rc.%d](https://example.org/2)"
    names = b"1.9", candidate % 9, candidate % 10, b"v1.10.0 / 2020-02-03", b"1.10.1"
    found = [version_of(name) for name in names]
    assert found == sorted(found)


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
        positions = [at for at, line in enumerate(lines) if line.startswith("- ")]
        lines.insert(random.choice(positions) + random.randint(0, 1), f"- {name} {n}\n")
    if random.random() < 0.3:
        lines.insert(4, f"### {name}\n\n- section of {name}\n\n")
    text = "".join(lines)
    if random.random() < 0.4:
        later = f"## Unreleased\n\n### Fixed\n\n- later by {name}\n\n"
        text = text.replace("## Unreleased\n", f"{later}## 1.1.0\n")
    return text


@pytest.mark.slow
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


FRAME = "# Changes\n\n{}## 1.1.0\n\n- a\n\n## 1.0.0\n\n- first\n"


def joined(ours: str, theirs: str, *, base: str = FRAME.format("")) -> str:
    """Return the suggestion, which must exist."""
    found = merged(base, ours, theirs)
    assert found is not None
    return found


def test_entries_of_both_sides_are_kept() -> None:
    ours, theirs = (FRAME.format(f"## Next\n\n- {entry}\n\n") for entry in ("fix", "add"))
    assert joined(ours, theirs) == FRAME.format("## Next\n\n- add\n- fix\n\n")


def test_the_higher_release_comes_first() -> None:
    ours, theirs = (FRAME.format(f"## {release}\n\n- x\n\n") for release in ("1.2.0", "1.10.0"))
    assert joined(ours, theirs) == FRAME.format("## 1.10.0\n\n- x\n\n## 1.2.0\n\n- x\n\n")


def test_a_person_sorts_new_releases_if_the_versions_are_not_in_order() -> None:
    frame = FRAME.format("{}## 1.0.1\n\n- backport\n\n")
    base = frame.format("")
    releases = (frame.format(f"## {release}\n\n- x\n\n") for release in ("1.2.0", "1.0.2"))
    assert merged(base, *releases) is None
    entries = (frame.format(f"## Next\n\n- {entry}\n\n") for entry in ("fix", "add"))
    assert merged(base, *entries) == frame.format("## Next\n\n- add\n- fix\n\n")


def test_the_newest_release_stays_at_the_bottom_where_it_is() -> None:
    base = "1.0\n---\n- a\n\n1.1\n---\n- b\n"
    ours, theirs = (f"{base}\n{release}\n---\n- c\n" for release in ("1.3", "1.2"))
    result = joined(ours, theirs, base=base)
    assert result.index("1.1") < result.index("1.2") < result.index("1.3")


def test_sections_are_joined_by_their_heading() -> None:
    ours = FRAME.format("## Next\n\n### Added\n\n- x\n\n### Fixed\n\n- y\n\n")
    theirs = FRAME.format("## Next\n\n### Added\n\n- w\n\n")
    assert joined(ours, theirs) == FRAME.format(
        "## Next\n\n### Added\n\n- w\n- x\n\n### Fixed\n\n- y\n\n"
    )


LOG = "# Log\n\n## Next\n\n### Added\n\n- a\n{}\n## 1.0.0\n\n- first\n"


@pytest.mark.parametrize(
    ("ours", "theirs", "expected"),
    [
        ("- b\n\n### Fixed\n\n- f\n", "- c\n", "- b\n- c\n\n### Fixed\n\n- f\n"),
        (
            "- b\n\n### Fixed\n\n- f\n",
            "- c\n\n### Fixed\n\n- g\n",
            "- b\n- c\n\n### Fixed\n\n- f\n- g\n",
        ),
        ("\n### Fixed\n\n- f\n", "- c\n", "- c\n\n### Fixed\n\n- f\n"),
        (
            "\n### Fixed\n\n- f\n",
            "\n### Removed\n\n- r\n",
            "\n### Fixed\n\n- f\n\n### Removed\n\n- r\n",
        ),
    ],
)
def test_an_entry_stays_under_its_heading(ours: str, theirs: str, expected: str) -> None:
    base = LOG.format("")
    assert joined(LOG.format(ours), LOG.format(theirs), base=base) == LOG.format(expected)


def test_an_entry_stays_under_its_release() -> None:
    ours, theirs = (
        FRAME.format(f"## {day}\n\n### Fixed\n\n- {entry}\n\n")
        for day, entry in (("2021-02-03", "x"), ("2021-02-17", "y"))
    )
    assert joined(ours, theirs) == FRAME.format(
        "## 2021-02-17\n\n### Fixed\n\n- y\n\n## 2021-02-03\n\n### Fixed\n\n- x\n\n"
    )


def headings_of(text: str) -> dict[str, tuple[str, str]]:
    """Return the release and the section of each entry, after checking that none is there twice."""
    found: dict[str, tuple[str, str]] = {}
    release = section = ""
    for line in text.splitlines():
        if line.startswith("## "):
            release, section = line, ""
        elif line.startswith("### "):
            section = line
        elif line.startswith("- "):
            assert line not in found
            found[line] = release, section
    return found


def with_new_sections(random: Random, who: str) -> str:
    """Return new releases, and new sections in them, each with an entry."""
    lines = []
    releases = random.sample(["Next", "2.0.0", "1.9.0"], random.randint(1, 2))
    for release in sorted(releases, reverse=True):
        lines += [f"## {release}", ""]
        for section in random.sample(["Added", "Fixed", "Removed"], random.randint(1, 3)):
            lines += [f"### {section}", "", f"- {release} {section} by {who}", ""]
    return "".join(f"{line}\n" for line in lines)


@pytest.mark.slow
@given(st.integers(0, 2**64))
def test_no_entry_moves_to_another_release_or_section(seed: int) -> None:
    random = Random(seed)
    ours, theirs = (FRAME.format(with_new_sections(random, who)) for who in ("Ada", "Bob"))
    assert headings_of(joined(ours, theirs)) == headings_of(ours) | headings_of(theirs)


def test_an_entry_that_both_sides_added_is_there_once() -> None:
    ours, theirs = (FRAME.format(f"## Next\n\n{new}\n") for new in ("- b\n- x\n", "- x\n- a\n"))
    assert joined(ours, theirs) == FRAME.format("## Next\n\n- b\n- x\n- a\n\n")


def test_an_entry_that_one_side_also_indented_is_there_once() -> None:
    ours, theirs = (
        FRAME.format(f"## Next\n\n{new}\n")
        for new in ("- x\n    (#2)\n", "- x\n  (#2)\n- y (#3)\n")
    )
    assert joined(ours, theirs) == FRAME.format("## Next\n\n- x\n    (#2)\n- y (#3)\n\n")


def test_a_person_chooses_the_section_of_an_entry_that_both_sides_added() -> None:
    sides = (FRAME.format(f"## Next\n\n### {name}\n\n- x\n\n") for name in ("Added", "Fixed"))
    assert merged(FRAME.format(""), *sides) is None


@pytest.mark.parametrize("theirs", ["- B\n", "- the b\n", "", "- b\n  - in detail\n"])
def test_a_person_merges_two_changes_of_one_entry(theirs: str) -> None:
    assert merged(BASE, BASE.replace("- b\n", "- bee\n"), BASE.replace("- b\n", theirs)) is None


def test_a_person_chooses_between_two_numbers_or_dates_of_a_release() -> None:
    for titles in (("1.1.0", "2.0.0"), ("1.1.0 (2026-01-01)", "1.1.0 (2026-01-02)")):
        assert merged(BASE, *(BASE.replace("Unreleased", title) for title in titles)) is None


def test_a_published_number_is_not_suggested_as_unreleased_again() -> None:
    base = f"## 1.1 (unreleased)\n\n- a\n\n{OLD}"
    ours, theirs = base.replace("unreleased", "2026-01-01"), base.replace("- a\n", "- a\n- b\n")
    assert merged(base, ours, theirs) is None


def test_two_branches_can_have_unreleased_changes() -> None:
    base = f"## 1.0.1 (unreleased)\n\n- a\n\n{OLD}"
    main, theirs = "## 2.0 (unreleased)\n\n- x\n\n", base.replace("- a\n", "- a\n- b\n")
    assert merged(base, main + base, theirs) == main + theirs


def test_paragraphs_are_entries_where_there_are_no_bullets() -> None:
    log = "## Next\n\n{}" + OLD
    one, other = "A fix\nby Ada.\n\n", "One more\nby Bob.\n\n"
    assert merged(log.format(""), log.format(one), log.format(other)) == log.format(one + other)


def test_an_entry_is_never_split() -> None:
    ours, theirs = (FRAME.format(f"## Next\n\n- {entry}\n  by Ada\n\n") for entry in ("x", "y"))
    assert joined(ours, theirs) == FRAME.format("## Next\n\n- x\n  by Ada\n- y\n  by Ada\n\n")
