"""A new alias of YAML leads to the value that its writer saw, with any edits of that value."""

from itertools import permutations
from pathlib import Path
from typing import Any

import pytest
import yaml

from pyvcs.ext.git_driver.merge_driver import merge_for_git
from pyvcs.merge import merge_file
from support.generators.pasts import Past

GROUPS = ("web", "db", "mail")
JOBS = {f"{n}{letter}": group for n, group in zip("abc", GROUPS, strict=True) for letter in "xy"}


def dumped(jobs: dict[str, str], *, as_list: bool = False) -> bytes:
    hosts = {group: [f"{group}-1", f"{group}-2"] for group in jobs.values()}
    data = {job: {"hosts": hosts[group], "name": job} for job, group in sorted(jobs.items())}
    return yaml.safe_dump([*data.values()] if as_list else data).encode()


def without(group: str) -> dict[str, str]:
    return {job: each for job, each in JOBS.items() if each != group}


def merge(base: bytes, ours: bytes, theirs: bytes) -> Any:
    merged = merge_file("a.yml", base=base, ours=ours, theirs=theirs)
    assert merge_file("a.yml", base=base, ours=theirs, theirs=ours).shown == merged.shown
    return merged


@pytest.mark.parametrize("as_list", [False, True])
@pytest.mark.parametrize(("gone", "used"), list(permutations(GROUPS, 2)))
def test_a_new_job_keeps_its_hosts_if_a_dump_renumbers_the_anchors(
    gone: str, used: str, as_list: bool
) -> None:
    """Law: After a clean merge of YAML, a new alias leads to the value that its writer saw, with
    any edits of that value. That holds for a document that has no rules, not even built-in ones,
    and that doesn't have to merge by lines.
    """
    versions = JOBS, without(gone), JOBS | {"new": used}, without(gone) | {"new": used}
    *texts, wanted = (dumped(jobs, as_list=as_list) for jobs in versions)
    merged = merge(*texts)
    for result in (merged.shown, merged.take("ours"), merged.take("theirs")):
        assert yaml.safe_load(result) == yaml.safe_load(wanted)
    assert merged.is_clean == (GROUPS.index(used) < GROUPS.index(gone))


def test_an_anchor_that_keeps_its_position_can_pass_to_another_value() -> None:
    merged = merge(dumped(JOBS), dumped(JOBS | {"ax": "db"}), dumped(JOBS | {"new": "web"}))
    assert yaml.safe_load(merged.shown)["new"]["hosts"] == ["web-1", "web-2"]


@pytest.mark.slow
def test_the_review_says_what_has_happened_in_a_repository_and_in_git(tmp_path: Path) -> None:
    texts = dumped(JOBS), dumped(without("web")), dumped(JOBS | {"new": "db"})
    [conflict] = merge(*texts).conflicts
    assert (conflict.kind, conflict.pointer) == ("review", "/new/hosts")
    assert "a copy of the value that its writer saw" in conflict.explanation

    past = Past()
    root = past.commit({"a.yml": texts[0].decode()})
    merged = past.merge(*(past.go_on(root, {"a.yml": text.decode()}) for text in texts[1:]))
    assert [each.pointer for each in past.conflicts(merged)] == ["/new/hosts"]

    for_git = merge_for_git(texts, path="a.yml", top=str(tmp_path), style="merge")
    assert not for_git.is_clean
    assert b'["db-1", "db-2"]' in (for_git.content or b"")


def test_a_side_of_another_conflict_has_no_stray_alias() -> None:
    base, theirs = dumped(JOBS) + b"z: 1\n", dumped(JOBS) + b"z: *id002\n"
    merged = merge(base, dumped(without("web")) + b"z: 2\n", theirs)
    assert yaml.safe_load(merged.take("theirs"))["z"] == ["db-1", "db-2"]


def test_each_document_of_a_file_has_its_own_anchors() -> None:
    first = b"name: one\nhosts: &id002 [db-1, db-2]\n---\nname: two\n"
    texts = (first + dumped(jobs) for jobs in (JOBS, without("web"), JOBS | {"new": "db"}))
    _, second = yaml.safe_load_all(merge(*texts).shown)
    assert second["new"]["hosts"] == ["db-1", "db-2"]


STAGES = "beta: &beta v2\nlive: &live v1\nweb: *live\napi: *live\nend: 1\n"


@pytest.mark.parametrize(
    "edits",
    [
        {"v1": "v2", "&beta v2": "&beta v3"},
        {"&live v1": "&live v5", "api: *live": "api: v1"},
        {"&live v1": "&live v5", "api: *live": "api: *beta"},
        {"live: &live v1": "stable: &live v5"},
    ],
    ids=["promoted", "one use is pinned", "one use switches", "its key is renamed"],
)
def test_a_new_alias_gets_an_ordinary_edit_of_its_anchor(edits: dict[str, str]) -> None:
    ours = STAGES
    for old, new in edits.items():
        ours = ours.replace(old, new)
    merged = merge(STAGES.encode(), ours.encode(), STAGES.encode() + b"job: *live\n")
    assert merged.value == ours.encode() + b"job: *live\n"
