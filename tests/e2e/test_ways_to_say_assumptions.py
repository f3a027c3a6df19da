"""Every way to merge says what it has assumed. The ways are crossed with the kinds."""

import json
import shutil
import subprocess
import sys
from collections.abc import Callable, Mapping
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any, get_args
from unittest.mock import patch

import pytest

import pyvcs
from pyvcs.merge import Assumption
from pyvcs.merge.assumptions import AssumptionKind
from support.terminals.restored_set_up import restored_set_up
from support.terminals.terminal import Done, Terminal
from support.waiting import wait_until


@dataclass(frozen=True)
class Case:
    """Three versions of a file, and the `place` in its line. Without one, it gets no line."""

    name: str
    base: str
    ours: str
    theirs: str
    place: str | None


def listed(base: object, ours: object, theirs: object, place: str | None) -> Case:
    texts = (json.dumps({"port": 1, "rules": rules}) + "\n" for rules in (base, ours, theirs))
    return Case("wall.json", next(texts), next(texts), next(texts), place)


def bills(ours: str, theirs: str, place: str | None) -> Case:
    above = "bill,sum,paid\nr0,1,no\nr1,5,no\n"
    return Case("bills.csv", above + "r2,120,no\n", above + ours, above + theirs, place)


def record(**changes: object) -> list[object]:
    return [{"host": "db", "port": 80, "user": "ann", "zone": "eu", "tls": False, **changes}, 7]


KINDS: dict[AssumptionKind, Case] = {
    "entry-without-new-field": listed(
        [{"id": "a"}, {"id": "b"}],
        [{"id": "a", "on": None}, {"id": "b", "on": None}],
        [{"id": "a"}, {"id": "b"}, {"id": "c"}],
        "/rules/2 without 'on'",
    ),
    "order-of-new-items": listed(["log"], ["log", "deny"], ["log", "allow"], "/rules (at index 1)"),
    "independent-neighbours": listed(["r", "w"], ["r"], ["r", "w", "admin"], "/rules/1"),
    "independent-replacements": Case(
        "log.jsonl",
        '{"id": 1}\n{"id": 2}\n',
        '{"id": 3}\n{"id": 1}\n',
        '{"id": 1}\n{"id": 4}\n',
        "/0 and /2",
    ),
    "moved-items": listed(list("abcd"), list("acdb"), list("abcde"), "/rules/3"),
    "same-record-by-values": listed(record(), record(port=81), record(tls=True), "/rules/0"),
    "same-record-by-lines": Case(
        "wall.yml",
        "- port: 80\n  host: db\n  tls: false\n",
        "- port: 81\n  host: db\n  tls: false\n",
        "- port: 80\n  host: db\n  tls: true\n",
        None,
    ),
    "same-record-by-id": listed(record(id=1), record(id=1, port=81), record(id=1, tls=True), None),
    "merged-by-lines": Case(
        "wall.yml",
        "old:\n  a: 1\n  b: 2\n  c: 3\n",
        "new:\n  a: 1\n  b: 2\n  c: 3\n",
        "old:\n  a: 1\n  b: 2\n  c: 4\n",
        "/new",
    ),
    "independent-cells": bills("r2,120,yes\n", "r2,1200,no\n", "row 4 (r2 sum, paid)"),
    "order-of-new-rows": bills("r2,120,no\nr3,1,no\n", "r2,120,no\nr4,9,no\n", None),
    "independent-column": Case(
        "bills.csv",
        "id,sum\np1,10\np2,25\n",
        "id,sum\np1,10\np2,26\n",
        "id,sum,tax\np1,10,1\np2,25,3\n",
        "column 'tax', and the other changed row 3 (p2)",
    ),
    "respelled-number": Case(
        "apps.csv",
        "id,v\nash,3.10\nelm,2.50\n",
        "id,v\nash,3.1\nelm,2.5\n",
        "id,v\nash,3.11\nelm,2.5\n",
        "column 'v' of row 2",
    ),
}
WALL, BILLS = KINDS["order-of-new-items"], KINDS["independent-cells"]
RIGHTS = KINDS["independent-neighbours"]


@dataclass(frozen=True)
class Team:
    """Ann has pushed `theirs` to a hub. Bob's clone has the base, and `ours` as an edit."""

    ann: Terminal
    bob: Terminal
    case: Case

    @classmethod
    def at_work(cls, folder: Path, case: Case, others: Mapping[str, Case] = {}) -> Team:
        cases = {case.name: case, **others}
        ann = Terminal.init(folder / "ann")
        ann.commit("base", {name: each.base for name, each in cases.items()})
        ann.run("init", "--bare", "../hub")
        ann.run("remote", "add", "origin", "../hub")
        ann.run("sync")
        ann.run("clone", "../hub", "../bob")
        ann.commit("theirs", {name: each.theirs for name, each in cases.items()})
        ann.run("sync")
        bob = ann.at(folder / "bob")
        for name, each in cases.items():
            bob.write(name, each.ours)
        return cls(ann, bob, case)

    def type(self, commands: str) -> Done:
        """Run Bob's commands, which `;` separates, and return how the last one ended."""
        return [self.bob.run(*each.split(), check=False) for each in commands.split(";")][-1]


@pytest.fixture(scope="module")
def team_at_work(tmp_path_factory: pytest.TempPathFactory) -> Callable[[Case], Team]:
    return restored_set_up(Team.at_work, tmp_path_factory)


def typing(commands: str) -> Callable[[Team], Done]:
    return lambda team: team.type(commands)


def revert(team: Team) -> Done:
    """Go from `theirs` to the base and on to `ours`, and revert the first step."""
    name = team.case.name
    for text in (team.case.theirs, team.case.base, team.case.ours):
        team.bob.commit("step", {name: text})
    return team.type("revert HEAD~1")


def merge_of_heads(team: Team) -> Done:
    team.type(COMMIT)
    team.ann.run("config", "sync.conflicts", "continue")
    team.ann.run("sync", "../bob", check=False)
    return team.type("merge")


def three_files(command: str) -> Callable[[Team], Done]:
    def merge(team: Team) -> Done:
        name = team.case.name
        team.bob.write(f"base/{name}", team.case.base)
        versions = {"base": f"base/{name}", "ours": name, "theirs": f"../ann/{name}"}
        return team.type(command.format(**versions))

    return merge


COMMIT = "commit -am ours"
NO_STOPS = "config sync.conflicts continue"
WAYS: dict[str, Callable[[Team], Done]] = {
    "merge": typing(f"{COMMIT}; fetch; merge origin/main"),
    "merge --squash": typing(f"{COMMIT}; fetch; merge --squash origin/main"),
    "merge of heads": merge_of_heads,
    "pull": typing(f"{COMMIT}; pull --no-rebase"),
    "pull --rebase": typing(f"{COMMIT}; pull --rebase"),
    "sync": typing(f"{COMMIT}; sync"),
    "sync without stops": typing(f"{NO_STOPS}; {COMMIT}; sync"),
    "sync of another branch": typing(f"{NO_STOPS}; {COMMIT}; switch -c other; sync"),
    "sync over edits": typing(f"{NO_STOPS}; sync"),
    "rebase": typing(f"{COMMIT}; fetch; rebase origin/main"),
    "cherry-pick": typing(f"{COMMIT}; fetch; cherry-pick origin/main"),
    "revert": revert,
    "stash pop": typing("stash; pull; stash pop"),
    "stash pop over edits": typing("stash; fetch; restore --source origin/main .; stash pop"),
    "watch": typing(f"{NO_STOPS}; {COMMIT}; watch --once origin"),
    "merge-file": three_files("merge-file {ours} {base} {theirs}"),
    "git driver": three_files("git driver {base} {ours} {theirs} --path {ours}"),
}


def lines_of(done: Done) -> list[str]:
    return [line for line in done.err.splitlines() if "assum" in line]


def check_says_once(done: Done, case: Case) -> None:
    [line] = lines_of(done)
    assert "note: " in line
    assert case.name in line
    assert case.place is not None
    assert case.place in line


@pytest.mark.slow
@pytest.mark.parametrize("command", ["rebase origin/main", "cherry-pick old~1 old"])
def test_it_is_said_of_a_commit_that_becomes_empty(tmp_path: Path, command: str) -> None:
    case = KINDS["respelled-number"]
    team = Team.at_work(tmp_path, case)
    team.type(COMMIT)
    team.bob.commit("other", {"other.txt": "tea\n"})
    team.type("fetch")
    if command.startswith("cherry-pick"):
        team.type("branch old")
        team.type("switch -c new origin/main")
    check_says_once(team.type(command), case)


def test_the_table_has_every_kind() -> None:
    """Only a live document assumes the last one."""
    assert {*KINDS, "entry-with-removed-field"} == set(get_args(AssumptionKind.__value__))


@pytest.mark.slow
def test_a_merge_names_the_file_and_the_place(tmp_path: Path) -> None:
    assert WAYS["merge"](Team.at_work(tmp_path, WALL)).err == (
        "note: wall.json: both sides added items to /rules (at index 1);"
        " assumed that you want all of them, in any order\n"
    )


@pytest.mark.slow
@pytest.mark.parametrize("kind", KINDS)
@pytest.mark.parametrize("way", WAYS)
def test_each_way_says_each_kind(
    team_at_work: Callable[[Case], Team], way: str, kind: AssumptionKind
) -> None:
    """Law: If a merge assumes something that you should check, a command that merges prints a note,
    unless you pass `-q`.
    """
    case = KINDS[kind]
    done = WAYS[way](team_at_work(case))
    assert done.code == 0
    if case.place is None:
        assert not lines_of(done)
    else:
        check_says_once(done, case)


def with_conflict(case: Case) -> Case:
    """Return a case whose sides also disagree about the first number in the file."""
    return replace(
        case, ours=case.ours.replace("1", "2", 1), theirs=case.theirs.replace("1", "3", 1)
    )


@pytest.mark.parametrize("case", [WALL, BILLS], ids=["document", "table"])
@pytest.mark.parametrize("way", [way for way in WAYS if way != "stash pop over edits"])
@pytest.mark.slow
def test_it_is_said_beside_a_new_conflict(
    team_at_work: Callable[[Case], Team], way: str, case: Case
) -> None:
    """`stash pop` is refused if it conflicts with an edit."""
    done = WAYS[way](team_at_work(with_conflict(case)))
    assert done.code != 0
    check_says_once(done, case)
    assert "assum" not in done.err.partition("hint: ")[2], "the hint comes last"


@pytest.mark.parametrize("case", [WALL, BILLS], ids=["document", "table"])
@pytest.mark.parametrize("command", ["sync", f"{COMMIT}; sync", f"{COMMIT}; pull --no-rebase"])
@pytest.mark.slow
def test_it_is_said_beside_an_old_conflict(tmp_path: Path, command: str, case: Case) -> None:
    team = Team.at_work(tmp_path, with_conflict(replace(case, ours=case.base, theirs=case.base)))
    team.type(f"{NO_STOPS}; {COMMIT}; sync")
    team.ann.run("config", "sync.conflicts", "continue")
    team.ann.run("sync", check=False)
    shown = team.bob.read(case.name)[:20]  # with the value of the conflict
    team.ann.commit("theirs", {case.name: shown + case.theirs[20:]})
    team.ann.run("sync", check=False)
    team.bob.write(case.name, shown + case.ours[20:])
    check_says_once(team.type(command), case)
    assert len(json.loads(team.type("conflicts --json").out)) == 1


@pytest.mark.slow
def test_a_row_that_stays_in_conflict_gets_no_line(tmp_path: Path) -> None:
    team = Team.at_work(tmp_path, bills("r2,121,no\n", "r2,122,no\n", None))
    team.type(f"{NO_STOPS}; {COMMIT}; sync")
    team.ann.run(*NO_STOPS.split())
    team.ann.run("sync", check=False)
    shown = team.ann.read("bills.csv")
    team.ann.commit("pay", {"bills.csv": shown.removesuffix("no\n") + "yes\n"})
    team.ann.run("sync", check=False)
    team.bob.commit("raise", {"bills.csv": shown.replace("r2,12", "r2,912")})
    done = team.type("sync")
    assert (done.code, lines_of(done)) == (1, [])


def padded(text: str) -> str:
    return json.dumps({**json.loads(text), "ports": list(range(20))}, indent=1)


LONG_WALL = replace(
    WALL, base=padded(WALL.base), ours=padded(WALL.ours), theirs=padded(WALL.theirs)
)
"""An edit leaves most of its lines, so that a rename is detected."""


@pytest.mark.slow
@pytest.mark.parametrize("command", ["sync", "pull --no-rebase", "pull --rebase"])
def test_a_renamed_file_has_its_new_name(tmp_path: Path, command: str) -> None:
    team = Team.at_work(tmp_path, LONG_WALL)
    team.ann.run("mv", "wall.json", "net.json")
    team.ann.run("commit", "-m", "rename")
    team.ann.run("sync")
    check_says_once(team.type(f"{COMMIT}; {command}"), replace(WALL, name="net.json"))


@pytest.mark.slow
def test_a_third_side_may_rename_the_file(tmp_path: Path) -> None:
    """The order of the three sides depends on their ids, so we try until the rename is last."""
    team = Team.at_work(tmp_path, LONG_WALL)
    team.type(f"{COMMIT}; fetch; switch -c rename HEAD~1; mv wall.json net.json; commit -m 0")

    def commit_id(name: str) -> str:
        return str(json.loads(team.type(f"show --json {name}").out)["id"])

    attempt = 0
    while max(["main", "origin/main", "rename"], key=commit_id) != "rename":
        attempt += 1
        team.type(f"commit --amend -m {attempt}")
    done = team.type("switch main; merge origin/main rename")
    check_says_once(done, replace(WALL, name="net.json"))


FIVE_FILES = {f"{name}.json": WALL for name in "abcd"}


@pytest.mark.slow
@pytest.mark.parametrize(
    "command",
    [
        f"{COMMIT}; sync",
        f"{COMMIT}; pull --rebase",
        f"{COMMIT}; fetch; merge origin/main",
        f"{COMMIT}; fetch; rebase origin/main",
        "stash; pull; stash pop",
        "fetch; switch --merge --detach origin/main",
    ],
)
def test_a_quiet_merge_says_nothing(tmp_path: Path, command: str) -> None:
    team = Team.at_work(tmp_path, RIGHTS, {"a.json": WALL, "bills.csv": BILLS})
    done = team.type(f"{command} -q")
    assert (done.code, lines_of(done)) == (0, [])
    assert json.loads(team.bob.read("wall.json"))["rules"] == ["r", "admin"]


@pytest.mark.parametrize("way", ["merge", "sync", "sync over edits", "rebase", "watch"])
@pytest.mark.slow
def test_a_command_prints_one_note_at_most(tmp_path: Path, way: str) -> None:
    [note] = lines_of(WAYS[way](Team.at_work(tmp_path, RIGHTS, FIVE_FILES)))
    assert note.startswith("note: the merge made assumptions in a.json, b.json, ")


@pytest.mark.slow
def test_the_last_line_names_a_command_that_lists_all(tmp_path: Path) -> None:
    team = Team.at_work(tmp_path, WALL, FIVE_FILES)
    *_, command, _ = lines_of(WAYS["sync"](team))[-1].split("`")
    assert (
        team.bob.type_line(command).out.count("both sides added items to /rules (at index 1)") == 5
    )


@pytest.mark.slow
def test_a_file_gets_one_line_for_all_commits_of_a_rebase(tmp_path: Path) -> None:
    team = Team.at_work(tmp_path, listed(["log"], ["log", "deny"], ["a", "log", "z"], None))
    team.type(COMMIT)
    team.bob.commit("more", {"wall.json": '{"port": 1, "rules": ["b", "log", "deny"]}\n'})
    [line] = lines_of(team.type("pull --rebase"))
    assert line.count("/rules (at index") == 2


@pytest.mark.parametrize("way", ["pull", "sync", "fetch; merge origin/main", "watch --once origin"])
@pytest.mark.parametrize("merged_by", ["sync", f"{NO_STOPS}; sync", "pull --no-rebase; push"])
@pytest.mark.slow
def test_a_fast_forward_says_nothing(tmp_path: Path, way: str, merged_by: str) -> None:
    team = Team.at_work(tmp_path, WALL)
    shutil.copytree(team.bob.folder, tmp_path / "cid")
    team.type(f"{COMMIT}; {merged_by}")
    cid = replace(team, bob=team.bob.at(tmp_path / "cid"))
    assert not lines_of(cid.type(f"restore .; {way}"))
    assert cid.bob.read("wall.json") == team.bob.read("wall.json")


@pytest.mark.slow
def test_both_authors_of_an_automatic_merge_are_told_once(tmp_path: Path) -> None:
    team = Team.at_work(tmp_path, WALL)
    check_says_once(WAYS["sync without stops"](team), WALL)
    check_says_once(team.ann.run("sync"), WALL)
    assert not lines_of(team.ann.run("sync"))
    assert not lines_of(team.type("sync"))


@pytest.mark.slow
@pytest.mark.parametrize("command", ["merge", "merge --squash", "cherry-pick", "rebase"])
def test_a_merge_that_is_refused_says_nothing(tmp_path: Path, command: str) -> None:
    team = Team.at_work(tmp_path, WALL)
    team.type(f"{COMMIT}; fetch")
    team.bob.write("wall.json", "in the way")
    done = team.type(f"{command} origin/main")
    assert (done.code > 1, lines_of(done)) == (True, [])


@pytest.mark.slow
def test_show_omits_a_file_that_a_person_has_decided(tmp_path: Path) -> None:
    team = Team.at_work(tmp_path, WALL, {"a.json": with_conflict(WALL), "b.json": WALL})
    WAYS["merge"](team)
    team.type("resolve --ours a.json")
    team.bob.commit("merge", {"b.json": WALL.ours})
    shown = json.loads(team.type("show --json").out)
    assert [each["path"] for each in shown["assumed"]] == ["a.json", "wall.json"]


@pytest.mark.posix
@pytest.mark.slow
def test_a_running_watcher_neither_logs_nor_notifies(tmp_path: Path) -> None:
    team = Team.at_work(tmp_path, RIGHTS, {"a.json": WALL})
    team.type(COMMIT)
    team.bob.write(".pyvcs/hooks/notify", "#!/bin/sh\necho $@ >> ../notified\n")
    (team.bob.folder / ".pyvcs/hooks/notify").chmod(0o755)
    command = [sys.executable, "-m", "pyvcs", "watch", "--no-commit", "--every", "0.1", "origin"]
    log = tmp_path / "log"
    with log.open("w") as stderr:
        watcher = subprocess.Popen(
            command, cwd=team.bob.folder, env=team.bob.environ, stderr=stderr
        )
    try:
        wait_until(
            lambda: "deny" in team.ann.run("-C", "../hub", "cat", "main:a.json").out, "the push"
        )
    finally:
        watcher.terminate()
        watcher.wait()
    assert "assum" not in log.read_text()
    assert not (tmp_path / "notified").exists()


@pytest.mark.slow
def test_a_key_cannot_forge_a_line(tmp_path: Path) -> None:
    texts = (text.replace("rules", "a\\nb") for text in (WALL.base, WALL.ours, WALL.theirs))
    case = Case(WALL.name, next(texts), next(texts), next(texts), r"'/a\nb (at index 1)'")
    check_says_once(WAYS["merge"](Team.at_work(tmp_path, case)), case)


@pytest.mark.slow
@pytest.mark.parametrize("way", ["merge", "pull", "sync", "sync without stops", "watch"])
def test_saying_it_takes_no_second_merge(tmp_path: Path, way: str) -> None:
    team = Team.at_work(tmp_path, WALL)
    with patch("pyvcs.queries.assumed._merge_again", side_effect=AssertionError):
        check_says_once(WAYS[way](team), WALL)


JSON_COMMANDS = {
    "merge": f"{COMMIT}; fetch; merge origin/main",
    "pull": f"{COMMIT}; pull --no-rebase",
    "pull --rebase": f"{COMMIT}; pull --rebase",
    "sync": f"{COMMIT}; sync",
    "sync over edits": "sync",
    "rebase": f"{COMMIT}; fetch; rebase origin/main",
    "cherry-pick": f"{COMMIT}; fetch; cherry-pick origin/main",
    "show": f"{COMMIT}; sync; show",
}


@pytest.mark.parametrize("way", JSON_COMMANDS)
@pytest.mark.slow
def test_programs_also_get_the_common_kinds(tmp_path: Path, way: str) -> None:
    """Law: Programs get all assumptions of a merge, even the very common ones."""
    team = Team.at_work(tmp_path, WALL, {"bills.csv": KINDS["order-of-new-rows"]})
    printed: Any = json.loads(team.type(f"{JSON_COMMANDS[way]} --json").out)
    result = printed[0] if isinstance(printed, list) else printed
    nowhere = {"pointer": None, "row": None, "column": None, "label": None}
    assert result["assumed"] == [
        {**nowhere, "kind": "order-of-new-rows", "path": "bills.csv", "row": 5},
        {**nowhere, "kind": "order-of-new-items", "path": "wall.json", "pointer": "/rules/1"},
    ]


@pytest.mark.slow
def test_a_sync_lists_other_branches_separately(tmp_path: Path) -> None:
    team = Team.at_work(tmp_path, WALL)
    printed = json.loads(team.type(f"{COMMIT}; switch -c other; sync --json").out)
    assert (printed["assumed"], list(printed["assumed_elsewhere"])) == ([], ["main"])


@pytest.mark.parametrize("kind", KINDS)
def test_a_save_and_its_retry_return_it(tmp_path: Path, kind: AssumptionKind) -> None:
    case, author = KINDS[kind], pyvcs.Identity("Ann", "ann@example.org")

    def save(text: str, onto: pyvcs.Commit | None, request: str) -> pyvcs.Saved:
        with pyvcs.Repository.init(tmp_path, bare=True, exist_ok=True) as repository:
            files = {case.name: text.encode()}
            return repository.save(files, "save", onto=onto, author=author, request=request)

    base = save(case.base, None, "base").merged
    assert save(case.theirs, base, "theirs").assumed == ()
    first: tuple[Assumption, ...] = save(case.ours, base, "ours").assumed
    assert (kind, case.name) in {(each.kind, each.path) for each in first}
    assert save(case.ours, base, "ours").assumed == first
