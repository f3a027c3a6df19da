"""The suggestion and the check are right in every layout. A model knows the true merge."""

from __future__ import annotations

from dataclasses import dataclass
from itertools import product

import pytest

from pyvcs.merge.suggestions.changelog import suggest_changelog
from pyvcs.merge.suggestions.check_changelog import changelog_faults
from pyvcs.merge.text.merge_text import merge_text

Log = dict[str, list[str]]
"""The entries of each release, newest first; "" is unreleased. The first letter is the section."""


@dataclass(frozen=True)
class Layout:
    unreleased: str = "## [Unreleased]\n\n"
    release: str = "## [{}] - 2026-01-01\n\n"
    section: str = ""
    entry: str = "- {}\n"
    title: str = "# Changelog\n\nAll notable changes.\n\n"
    end: str = ""
    is_oldest_first: bool = False
    newline: str = "\n"

    def write(self, log: Log) -> bytes:
        releases = [self._release(*each) for each in log.items()]
        text = self.title + "".join(releases[:: -1 if self.is_oldest_first else 1]) + self.end
        return (text.rstrip("\n") + "\n").replace("\n", self.newline).encode()

    def _release(self, number: str, entries: list[str]) -> str:
        text = self.release.format(number) if number else self.unreleased
        for name in ("Added", "Fixed") if self.section else ("",):
            if found := [self.entry.format(each) for each in entries if each.startswith(name[:1])]:
                text += (self.section.format(name) + "".join(found)).rstrip("\n") + "\n\n"
        return text


LAYOUTS = {
    "keep a changelog": Layout(section="### {}\n\n", end="[1.0.0]: https://example.org/1\n"),
    "tight": Layout("# vNext\n", "# v{}\n", "## {}\n", "* {}\n", title=""),
    "loose": Layout(entry="* {}\n  (by Ada)\n\n"),
    "paragraphs in entries": Layout(entry="- {}\n\n  ```\n  # 9.9\n\n  - x\n  ```\n\n"),
    "nested": Layout(section="* {}:\n", entry="  * {}\n"),
    "bold sections": Layout(section="**{}**\n\n"),
    "sections at the same level": Layout(section="## {}\n\n"),
    "underlined": Layout("In development\n====\n\n", "Version {}\n====\n\n", "{}\n-----\n\n"),
    "overlined": Layout("====\nNext\n====\n\n", "====\n{}\n====\n\n", "{}\n====\n\n", title=""),
    "name in headings": Layout("## Tide (upcoming)\n\n", "## Tide {}\n\n", "### {}\n\n"),
    "asciidoc": Layout("== Unreleased\n\n", "== {}\n\n", "=== {}\n\n", "* {}\n", "= Log\n\n"),
    "plain": Layout("9.0\tUNRELEASED\n\n", "{}\t2026-01-01\n\n", entry=" * {}\n", title=""),
    "plain with sections": Layout("Unreleased:\n", "Changes in {}:\n", "{}:\n", title=""),
    "releases as bullets": Layout("- Unreleased\n", "- {}\n", entry="  - {}\n", title=""),
    "no heading for new entries": Layout(unreleased=""),
    "another language": Layout("## 未发布\n\n", "## 版本 {}\n\n", entry="- 修复 {}\n"),
    "outline": Layout("* Changes to come\n\n", "* Changes in {}\n\n", "** {}\n\n", title=""),
    "status below": Layout("## 9.0\n\nUnreleased\n\n", "## {}\n\nReleased 2026-01-01\n\n"),
    "oldest first": Layout(is_oldest_first=True),
    "windows": Layout(title="\ufeff# Log\n\n", newline="\r\n"),
}
UNKNOWN_HEADINGS = {
    "words": Layout("Soon\n\n", "The release called n{}\n\nIt is good.\n\n", title=""),
    "other bullets": Layout("* Soon\n", "* Named n{}\n", title=""),
    "indented": Layout("  Soon\n\n", "  Release {}\n\n", entry="  - {}\n", title=""),
}

OLD = {"1.0.0": ["A first", "A second", "F third", "F fourth"], "0.9.0": ["A zero"]}
BASE = {"": ["A one", "F two"], **OLD}
THEIRS = {"": ["A one", "F two", "F zebra"], **OLD}
STORIES: dict[str, tuple[Log, Log]] = {
    "both add": ({"": ["A one", "F two", "F more"]}, {"": ["A one", "F two", "F more", "F zebra"]}),
    "both add the same": (
        {"": ["A new", "A one", "F two", "F zebra"]},
        {"": ["A new", "A one", "F two", "F zebra"]},
    ),
    "a release": ({"1.1.0": BASE[""]}, {"": ["F zebra"], "1.1.0": BASE[""]}),
    "a release and a heading": ({"": [], "1.1.0": BASE[""]}, {"": ["F zebra"], "1.1.0": BASE[""]}),
    "a release and more": (
        {"": ["A later"], "1.1.0": [*BASE[""], "F last"]},
        {"": ["A later", "F zebra"], "1.1.0": [*BASE[""], "F last"]},
    ),
    "two releases": (
        {"1.2.0": ["A later"], "1.1.0": BASE[""]},
        {"": ["F zebra"], "1.2.0": ["A later"], "1.1.0": BASE[""]},
    ),
    "a fix is picked and released": (
        {"": BASE[""], "1.0.1": ["F zebra"]},
        {"": BASE[""], "1.0.1": ["F zebra"]},
    ),
}
"""What ours has above the old releases, and what the merge with THEIRS has."""


def versions(layout: Layout, story: str) -> list[bytes]:
    ours, both = ({**log, **OLD} for log in STORIES[story])
    return [layout.write(log) for log in (BASE, ours, THEIRS, both)]


@pytest.mark.slow
@pytest.mark.parametrize(("name", "story"), [*product(LAYOUTS, STORIES)])
def test_the_suggestion_is_the_true_merge(name: str, story: str) -> None:
    base, ours, theirs, both = versions(LAYOUTS[name], story)
    assert suggest_changelog(base=base, ours=ours, theirs=theirs) == both
    assert suggest_changelog(base=base, ours=theirs, theirs=ours) == both
    assert changelog_faults(base=base, sides=(ours, theirs), merged=both) == []


@pytest.mark.parametrize("name", LAYOUTS)
def test_the_check_finds_the_entry_that_lines_put_into_a_release(name: str) -> None:
    base, ours, theirs, _ = versions(LAYOUTS[name], "a release")
    lines = merge_text(base=base, ours=ours, theirs=theirs)
    assert lines.is_clean
    faults = changelog_faults(base=base, sides=(ours, theirs), merged=lines.content)
    assert "zebra" in faults[0]
    assert "1.1.0" in faults[0]


@pytest.mark.parametrize(("name", "story"), [*product(UNKNOWN_HEADINGS, STORIES)])
def test_unknown_headings_never_lead_to_a_wrong_suggestion(name: str, story: str) -> None:
    base, ours, theirs, both = versions(UNKNOWN_HEADINGS[name], story)
    assert suggest_changelog(base=base, ours=ours, theirs=theirs) in (None, both)


@pytest.mark.parametrize(
    ("ours", "theirs"),
    [
        (("## [Unreleased]", "## 1.1.0"), ("- F two", "- F two (#2)")),
        (("[1.0.0] - 2026-01-01", "[1.0.0] - 2026-01-02"), ("- F third", "- F third\n- F lost")),
        (("- A one", "- A new\n- A one"), ("- F third", "- F third\n- F lost")),
    ],
    ids=["a correction", "a corrected date", "an entry for an old release"],
)
def test_the_check_accepts_what_its_author_wanted_in_a_release(
    ours: tuple[str, str], theirs: tuple[str, str]
) -> None:
    text = Layout().write(BASE).decode()
    sides = text.replace(*ours).encode(), text.replace(*theirs).encode()
    merged = text.replace(*ours).replace(*theirs).encode()
    assert changelog_faults(base=text.encode(), sides=sides, merged=merged) == []


@pytest.mark.parametrize(
    ("heading", "older", "is_published"),
    [
        (b"1.2", (b"1.1 - 2026-02-01", b"1.0 - 2026-01-01"), False),
        (b"1.2 - 2026-03-01", (b"1.1 - 2026-02-01", b"1.0 - 2026-01-01"), True),
        (b"1.2", (b"1.1", b"1.0 - 2026-01-01"), True),
        (b"1.2", (), True),
    ],
)
def test_the_newest_release_is_not_published_if_only_it_has_no_date(
    heading: bytes, older: tuple[bytes, ...], is_published: bool
) -> None:
    base = b"## Next\n- a\n" + b"".join(b"## %s\n- old\n" % release for release in older)
    ours, theirs = base.replace(b"Next", heading), base.replace(b"- a\n", b"- a\n- b\n")
    faults = changelog_faults(
        base=base, sides=(ours, theirs), merged=theirs.replace(b"Next", heading)
    )
    assert bool(faults) is is_published


def test_the_check_finds_a_heading_that_both_sides_added() -> None:
    base, new = b"## Next\n### Added\n- a\n", b"### Fixed\n- %s\n"
    ours, theirs = base.replace(b"### A", new % b"x" + b"### A"), base + new % b"y"
    found = changelog_faults(base=base, sides=(ours, theirs), merged=ours + new % b"y")
    assert found == ["the heading '### Fixed' is there twice"]
