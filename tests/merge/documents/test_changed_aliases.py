"""If one side changes the aliases of YAML, the other's edits load as they should, or conflict."""

import re
from pathlib import Path
from typing import Any

import pytest
import yaml

from pyvcs.ext.git_driver.merge_driver import merge_for_git
from pyvcs.merge import merge_file
from pyvcs.merge.text.conflict_markers import Style

LIMITS = "limits: &limits\n  cpu: 1\n  disk: 10\n"
RAISED = LIMITS.replace("cpu: 1", "cpu: 4")
WRITTEN_OUT = "web:\n  cpu: 1\n  disk: 10\n"


def merge(base: str, ours: str, theirs: str) -> Any:
    old, one, other = base.encode(), ours.encode(), theirs.encode()
    merged = merge_file("app.yml", base=old, ours=one, theirs=other)
    swapped = merge_file("app.yml", base=old, ours=other, theirs=one)
    assert swapped.shown == merged.shown
    assert swapped.take(lambda each: each.ours) == merged.take(lambda each: each.theirs)
    return merged


@pytest.mark.slow
@pytest.mark.parametrize(
    ("aliased", "plain"),
    [
        ("web: *limits\n", WRITTEN_OUT),
        ("web:\n  <<: *limits\n  port: 80\n", WRITTEN_OUT + "  port: 80\n"),
        ("web:\n  <<: [*limits]\n", "web:\n  <<: [*limits]\n  cpu: 1\n"),
        ("web:\n- *limits\n- cpu: 2\n", "web:\n- cpu: 1\n  disk: 10\n- cpu: 2\n"),
        ("web: *limits\n---\nkind: other\n", WRITTEN_OUT + "---\nkind: other\n"),
    ],
)
@pytest.mark.parametrize("is_written_out", [True, False])
@pytest.mark.parametrize(
    "edited", [RAISED, LIMITS + "  memory: 8\n", "limits: &limits\n  cpu: 1\n"]
)
def test_a_side_that_changes_no_value_cannot_change_the_other_sides_data(
    aliased: str, plain: str, is_written_out: bool, edited: str
) -> None:
    old, new = (aliased, plain) if is_written_out else (plain, aliased)
    merged = merge(LIMITS + old, LIMITS + new, edited + old)
    wanted = list(yaml.safe_load_all(edited + old))
    assert list(yaml.safe_load_all(merged.take("theirs"))) == wanted
    if merged.is_clean:
        assert list(yaml.safe_load_all(merged.shown)) == wanted


TWO_LISTS = "a: &id1 [1]\nb: &id2 [2]\nc: *id1\nd: *id2\nname: x\n"
TWINS = "a: &x\n  k: 1\n  m: 1\nname: x\nb:\n  k: 1\n  m: 1\nc: *x\n"
JOBS = "time: &time 5\nname: x\njobs:\n- a: *time\n- b: 5\n"


@pytest.mark.parametrize(
    ("base", "same_data", "edited"),
    [
        (TWO_LISTS, TWO_LISTS.replace("id2", "id3").replace("id1", "id2"), TWO_LISTS + "e: *id2\n"),
        (TWINS, TWINS.replace(" &x", "").replace("b:", "b: &x"), TWINS.replace("m: 1", "m: 2", 1)),
        (JOBS, JOBS.replace("*time", "5").replace("b: 5", "b: *time"), JOBS.replace("e 5", "e 6")),
    ],
    ids=["renumbered anchors", "moved anchor", "alias moves within a list"],
)
def test_an_alias_that_means_something_else_is_reviewed(
    base: str, same_data: str, edited: str
) -> None:
    assert yaml.safe_load(same_data) == yaml.safe_load(base)
    merged = merge(base, same_data, edited)
    assert [each.kind for each in merged.conflicts] == ["review"]
    assert "alias" in merged.conflicts[0].explanation
    assert yaml.safe_load(merged.take("theirs")) == yaml.safe_load(edited)


def test_a_comment_or_a_renamed_anchor_merges_with_an_edit() -> None:
    edited = TWINS.replace("m: 1", "m: 2", 1)
    for old, new in (("name: x", "name: x # why"), ("x\n  k", "x # why\n  k")):
        assert merge(TWINS, TWINS.replace(old, new), edited).value.decode() == edited.replace(
            old, new
        )
    renamed = merge(TWINS, TWINS.replace("&x", "&y").replace("*x", "*y"), edited)
    assert yaml.safe_load(renamed.value) == yaml.safe_load(edited)


def test_an_edit_reaches_a_list_that_a_side_has_written_out_flat() -> None:
    base = "setup: &setup\n- fetch\nname: x\nscript:\n- *setup\n- test\n"
    assert merge(base, base.replace("*setup", "fetch"), base.replace("fetch", "pull")).conflicts


@pytest.mark.parametrize(
    "ours",
    [
        JOBS.replace("*time", "5").replace("jobs", "tasks"),
        JOBS.replace("*time", "5") + "- c: *time\n",
    ],
    ids=["below a renamed key", "beside a new use in its list"],
)
def test_an_edit_reaches_an_alias_that_is_written_out_among_other_changes(ours: str) -> None:
    assert merge(JOBS, ours, JOBS.replace("e 5", "e 6")).conflicts


OVERRIDDEN = LIMITS + "web:\n  <<: *limits\n  port: 80\n  disk: 50\n"
FORMATTED = LIMITS.replace(" &limits", "") + "web:\n  cpu: 1\n  disk: 50\n  port: 80\n"
INHERITED = OVERRIDDEN.replace("  disk: 50\n", "")


def test_either_side_keeps_a_key_whose_override_is_deleted() -> None:
    merged = merge(OVERRIDDEN, FORMATTED, INHERITED)
    assert "override" in merged.conflicts[0].explanation
    assert yaml.safe_load(merged.take("ours")) == yaml.safe_load(FORMATTED)
    assert yaml.safe_load(merged.take("theirs")) == yaml.safe_load(INHERITED)


def test_a_key_whose_override_is_deleted_stays_while_its_review_is_open() -> None:
    assert "disk" in yaml.safe_load(merge(OVERRIDDEN, FORMATTED, INHERITED).shown)["web"]


@pytest.mark.parametrize(("port", "added"), [("80", ""), ("81", "  name: a\n")])
def test_a_key_whose_needless_override_is_deleted_is_not_lost(port: str, added: str) -> None:
    base, ours = OVERRIDDEN.replace("50", "10"), FORMATTED.replace("50", "10").replace("80", port)
    theirs = INHERITED + added
    for one, other in ((ours, theirs), (theirs, ours)):
        merged = merge_file("a.yml", base=base.encode(), ours=one.encode(), theirs=other.encode())
        assert not merged.is_clean


def test_a_key_goes_if_one_side_deletes_its_override_and_the_other_its_default() -> None:
    merged = merge(OVERRIDDEN, INHERITED, OVERRIDDEN.replace("  disk: 10\n", ""))
    assert merged.value.decode() == INHERITED.replace("  disk: 10\n", "")


def test_an_edit_reaches_the_copies_if_a_formatter_also_drops_the_comment_on_its_line() -> None:
    base = OVERRIDDEN.replace("cpu: 1", "cpu: 1  # cores")
    edited = base.replace("cpu: 1", "cpu: 4")
    merged = merge_file(
        "a.yml", base=base.encode(), ours=FORMATTED.encode(), theirs=edited.encode()
    )
    assert yaml.safe_load(merged.take("theirs")) == yaml.safe_load(edited)


def test_a_new_alias_of_a_removed_anchor_keeps_the_other_edits_of_both_sides() -> None:
    ours = FORMATTED.replace("port: 80", "port: 81")
    theirs = OVERRIDDEN.replace("web:", "db:\n  <<: *limits\nweb:")
    merged = merge_file(
        "a.yml", base=OVERRIDDEN.encode(), ours=ours.encode(), theirs=theirs.encode()
    )
    data = yaml.safe_load(merged.take("theirs"))
    assert (data["db"]["cpu"], data["web"]["port"]) == (1, 81)


@pytest.mark.parametrize("style", ["merge", "diff3"])
@pytest.mark.parametrize("end", ["", "---\nkind: other\n"])
def test_either_side_of_the_markers_for_git_keeps_the_edit_of_the_anchor(
    tmp_path: Path, end: str, style: Style
) -> None:
    base = LIMITS + "name: a\nweb: *limits\n" + end
    ours = base.replace(" &limits", "").replace("web: *limits\n", WRITTEN_OUT)
    versions = [text.encode() for text in (base, ours, base.replace("cpu: 1", "cpu: 4"))]
    marked = merge_for_git(versions, path="app.yml", top=str(tmp_path), style=style).content
    assert marked is not None
    block = rb"(?ms)^<{7}.*?\n(.*?)(?:^\|{7}.*?)?^={7}\n(.*?)^>{7}.*?\n"
    for side, cpu in ((rb"\1", 1), (rb"\2", 4)):
        data = next(yaml.safe_load_all(re.sub(block, side, marked)))
        assert (data["limits"]["cpu"], data["web"]["cpu"]) == (4, cpu)


def test_an_aliased_scalar_is_checked_too() -> None:
    base = "image: &image app:1\nweb: *image\n"
    merged = merge(base, base.replace("*image", "app:1"), base.replace("app:1", "app:2"))
    assert [(each.kind, each.pointer) for each in merged.conflicts] == [("review", "/web")]
    assert yaml.safe_load(merged.take("theirs")) == {"image": "app:2", "web": "app:2"}


def test_either_side_keeps_the_other_edits_of_both() -> None:
    base = LIMITS + "web: *limits\nname: a\n"
    ours = LIMITS + WRITTEN_OUT.replace("10", "99") + "name: a\n"
    merged = merge(base, ours, RAISED + "web: *limits\nname: b\n")
    for side, cpu in (("ours", 1), ("theirs", 4)):
        assert yaml.safe_load(merged.take(side)) == {
            "limits": {"cpu": 4, "disk": 10},
            "web": {"cpu": cpu, "disk": 99},
            "name": "b",
        }


@pytest.mark.parametrize(
    ("old", "new"),
    [
        ("web: *limits\n", "web: *limits\ndb: *limits\n"),
        ("web:\n  port: 80\n", "web:\n  <<: *limits\n  port: 80\n"),
        ("web:\n  <<: *limits\n", "web:\n  <<: *limits\n  port: 80\n"),
        ("web:\n  <<: *limits\n", "web:\n  <<: *limits\n  cpu: 16\n"),
        ("web:\n- *limits\n", "web:\n- *limits\n- name: db\n  limits: *limits\n"),
        ("web: *limits\ndb: *limits\n", "web: *limits\n"),
    ],
    ids=["new key", "new parent", "new member", "override", "new item", "deleted"],
)
def test_ordinary_edits_merge_with_an_edit_of_the_anchor(old: str, new: str) -> None:
    merged = merge(LIMITS + old, LIMITS + new, RAISED + old)
    assert (merged.is_clean, merged.shown.decode()) == (True, RAISED + new)


@pytest.mark.slow
@pytest.mark.parametrize(("levels", "is_clean"), [(4, True), (9, False)])
def test_aliases_that_stand_for_too_much_are_left_to_a_person(levels: int, is_clean: bool) -> None:
    lists = [f"l{n}: &l{n} [{', '.join([f'*l{n - 1}'] * 10)}]\n" for n in range(1, levels + 1)]
    base = "name: a\nl0: &l0 x\n" + "".join(lists) + "last: *l0\n"
    texts = (base, base.replace("last: *l0", "last: x"), base.replace("name: a", "name: b"))
    old, ours, theirs = (text.encode() for text in texts)
    assert merge_file("a.yml", base=old, ours=ours, theirs=theirs).is_clean == is_clean


@pytest.mark.parametrize("dropped", ["", "test:\n  <<: *job\n"])
def test_new_aliases_merge_with_a_value_that_moves_into_their_anchor(dropped: str) -> None:
    base = ".job: &job\n  image: py\nlint:\n  <<: *job\n  retry: 2\ntest:\n  <<: *job\nend: 1\n"
    ours = base.replace(dropped, "") + "docs: {<<: *job}\nship: {<<: *job}\n"
    theirs = base.replace("  retry: 2\n", "").replace("py\n", "py\n  retry: 2\n")
    assert yaml.safe_load(merge(base, ours, theirs).value)["docs"] == {"image": "py", "retry": 2}
