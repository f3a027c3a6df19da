"""Each way into a commit, against a new and an old violation of a rule such as `refers-to`.

A new way is a line in `WAYS`. Each adds a member of the team "blue" to the branch.
"""

import json
import shutil
from collections.abc import Callable
from functools import partial
from pathlib import Path

import pytest

from pyvcs import Repository
from pyvcs.api.repository import replica_of
from pyvcs.errors import FailedCheck
from pyvcs.history.violations import may_refuse
from pyvcs.operations.steps.broken_files import MAX_PARSED_BYTES
from pyvcs.operations.steps.commit_contents import NewEdit, commit_together
from pyvcs.operations.steps.heads import with_heads
from pyvcs.queries.revision import resolve_commit
from pyvcs.transaction import transaction
from support.people import ADA
from support.replication.servers import client_of, new_token, serving
from support.terminals.terminal import Terminal

pytestmark = [pytest.mark.posix, pytest.mark.slow]

RULES = """\
version = 1
[[file]]
path = "members.json"
[[file.place]]
pointer = "/*/team"
refers-to = "teams.csv#/*/id"
"""


def members(**teams: str) -> str:
    return json.dumps({name: {"team": team} for name, team in teams.items()}, indent=1)


OLD = members(ann="red", eve="pink")
NEW = members(ann="red", eve="pink", dan="blue")


def typed(commands: str, ann: Terminal) -> str:
    results = [ann.run(*each.split(), check=False, stdin="a\n" * 9) for each in commands.split(";")]
    return "".join(done.err for done in results)


def edited(commands: str, ann: Terminal) -> str:
    ann.write("members.json", NEW)
    return typed(commands, ann)


def resolved(command: str, ann: Terminal) -> str:
    """The new member comes in with the resolution of a conflict."""
    ann.commit("ours", {"notes": "ours\n"})
    assert ann.run(command, "rival", check=False).code == 1
    ann.write("notes", "both\n")
    return edited(f"add .; {command} --continue", ann)


def merged_with_conflict(ann: Terminal) -> str:
    """The new member comes from the other side, but a conflict lets Ann finish the merge."""
    ann.commit("ours", {"notes": "ours\n"})
    typed("switch rival; merge dan; switch main", ann)
    assert ann.run("merge", "rival", check=False).code == 1
    return typed("resolve --ours notes; merge --continue", ann)


def called(call: Callable[[Repository], object], ann: Terminal) -> str:
    ann.write("members.json", NEW)
    with ann.inside(), Repository.open(ann.folder) as repository:
        try:
            call(repository)
        except FailedCheck as error:
            return " ".join(each.message for each in error.violations)
    return ""


def save(onto: str, repository: Repository) -> None:
    repository.save({"members.json": NEW.encode()}, "dan", onto=onto, author=ADA)


def revert(repository: Repository) -> None:
    Path("members.json").write_text(OLD)
    merge = repository.merge("dan")
    gone = repository.save({"members.json": OLD.encode()}, "gone", onto=merge).merged
    repository.revert(gone)


def resolve(repository: Repository) -> None:
    base = repository.save(
        {"members.json": members(ann="red", eve="pink", dan="").encode()}, "x", onto="main"
    )
    for dan in ({"team": None}, {"team": []}):
        repository.save({"members.json": json.loads(OLD) | {"dan": dan}}, "x", onto=base.merged)
    repository.resolve(repository.conflicts()[0], value="blue")


def new_command(repository: Repository) -> None:
    Path("members.json").write_text(OLD)
    replica, merge = replica_of(repository), repository.merge("dan")
    repository.undo()
    with transaction(replica, "a command of tomorrow") as tx:
        tx.commit(with_heads(replica, tx.refs, "main", [resolve_commit(replica, merge.id)]), "x")


def beside_a_live_file(ann: Terminal) -> str:
    """A page does this when it restores a folder."""
    ann.commit("live", {".pyvcs.toml": 'live = ["notes"]\n' + RULES})
    edit = NewEdit("both", {b"notes": b"typed", b"members.json": NEW.encode()}, author=ADA)
    return called(lambda repository: commit_together(replica_of(repository), [edit]), ann)


def posted(route: str, ann: Terminal, *, is_live: bool = False) -> str:
    if is_live:
        ann.commit("live", {".pyvcs.toml": 'live = ["members.json"]\n' + RULES})
    with Repository.open(ann.folder) as repository, serving(replica_of(repository)) as url:
        seen = next(iter(repository.log(at="dan" if route == "restore" else "dan~1")))
        add = {"op": "add", "path": "/dan", "value": {"team": "blue"}}
        body = {"id": "1", "rev": seen.rev, "branch": "main", "path": "members.json", "ops": [add]}
        with client_of(url, new_token(replica_of(repository))) as client:
            response = client.post(route, json=body)
    assert response.status_code == (409 if "blue'" in response.text else 200), response.text
    assert "--no-verify" not in response.text
    return response.json().get("error", "") + (ann.run("status").out if is_live else "")


REFUSING: dict[str, Callable[[Terminal], str]] = {
    "staged": partial(edited, "add .; commit -m dan"),
    "-a": partial(edited, "commit -am dan"),
    "path": partial(edited, "commit -m dan members.json"),
    "-p": partial(edited, "commit -pm dan"),
    "--pointer": partial(edited, "commit -m dan --pointer /dan members.json"),
    "--amend": partial(edited, "commit --amend -am dan"),
    "squash": partial(typed, "merge --squash dan; commit -m dan"),
    "finish merge": partial(resolved, "merge"),
    "finish rebase": partial(resolved, "rebase"),
    "finish cherry-pick": partial(resolved, "cherry-pick"),
    "finish merge of both": merged_with_conflict,
    "library commit": partial(called, lambda repository: repository.commit("dan")),
    "save": partial(called, partial(save, "main")),
    "merged save": partial(called, partial(save, "dan~1")),
    "library revert": partial(called, revert),
    "library resolve": partial(called, resolve),
    "page": partial(posted, "documents/members.json"),
    "page restore": partial(posted, "restore"),
    "beside a live file": beside_a_live_file,
    "new command": partial(called, new_command),
}
ACCEPTING: dict[str, Callable[[Terminal], str]] = {
    "--no-verify": partial(edited, "commit --no-verify -am dan"),
    "watch": partial(edited, "watch --once --every 0.01 ../hub"),
    "merge": partial(typed, "merge dan"),
    "rebase": partial(typed, "rebase dan"),
    "cherry-pick": partial(typed, "cherry-pick dan"),
    "pull": partial(typed, "pull ../bob main"),
    "sync": partial(typed, "sync --no-verify ../bob"),
    "live": partial(posted, "documents/members.json", is_live=True),
}
WAYS = REFUSING | ACCEPTING


@pytest.fixture(scope="module")
def template(tmp_path_factory: pytest.TempPathFactory) -> Path:
    ann = Terminal.init(tmp_path_factory.mktemp("template") / "ann")
    ann.commit("data", {"members.json": OLD, "teams.csv": "id\nred\nblue\ngrey\n", "notes": "\n"})
    assert "pink" in ann.commit("rules", {".pyvcs.toml": RULES}).err
    for branch, files in ("dan", {"members.json": NEW}), ("rival", {"notes": "theirs\n"}):
        ann.run("switch", "-c", branch, "main")
        ann.commit(branch, files)
    typed("branch --share dan; switch main; clone . ../bob", ann)
    ann.at(ann.folder.parent / "bob").commit("dan", {"members.json": NEW})
    return ann.folder.parent


@pytest.fixture
def ann(template: Path, tmp_path: Path) -> Terminal:
    return Terminal(shutil.copytree(template, tmp_path / "all") / "ann")


@pytest.mark.parametrize("way", WAYS)
@pytest.mark.parametrize("is_new", [True, False])
def test_only_a_new_violation_is_refused_or_named(ann: Terminal, way: str, *, is_new: bool) -> None:
    """Law: No commit or save newly breaks `unique` or `refers-to`, except with `--no-verify`, by a
    watcher, or in a live document.
    """
    ann.commit("fewer teams", {"teams.csv": "id\nred\ngrey\n" if is_new else "id\nred\nblue\n"})
    told = WAYS[way](ann)
    assert ("'blue'" in told) == is_new, told
    assert "pink" not in told or way == "live"  # `status` has no record of which ones are old.
    is_refused = is_new and way in REFUSING
    assert ("blue" in ann.run("cat", "main:members.json").out) != is_refused, told


@pytest.mark.parametrize(
    "commands",
    [
        "switch dan",
        "branch old HEAD~1; branch --move main new",
        "reset --hard HEAD~1",
        "reset --soft HEAD~1; stash",
        "undo",
        "reset --hard dan; undo; redo",
        "op restore 3",
        "sync --reset ../bob",
        "clone . ../cem",
        "push ../bob dan",
    ],
)
def test_you_can_go_to_any_version_that_exists(ann: Terminal, commands: str) -> None:
    ann.commit("no more pink", {"members.json": members(ann="red")})
    for command in commands.split(";"):
        ann.run(*command.split())


@pytest.mark.parametrize("policy", ["resolve", "continue"])
@pytest.mark.parametrize("way_out", ["repair", "--no-verify"])
def test_a_sync_keeps_its_bad_merge_here(ann: Terminal, policy: str, way_out: str) -> None:
    bob = ann.at(ann.folder.parent / "bob")
    bob.run("config", "sync.conflicts", policy)
    ann.commit("no blue", {"teams.csv": "id\nred\n"})
    bob.run("remote", "set-url", "origin", "../ann")
    for _ in range(2):
        refused = bob.run("sync", check=False)
        assert (refused.code, "'blue'" in refused.err.partition("nothing was sent")[2]) == (5, True)
        assert "dan" not in ann.run("cat", "main:members.json").out
    assert "blue" not in bob.read("teams.csv")
    if way_out == "repair":
        bob.commit("repair", {"members.json": NEW.replace("blue", "red")})
    bob.run("sync", *{way_out} - {"repair"})
    assert "dan" in ann.run("cat", "main:members.json").out
    bob.commit("more", {"notes": "more\n"})
    bob.run("sync")


@pytest.mark.parametrize("merging", ["sync", "pull"])
def test_a_push_keeps_the_bad_merge_here_too(ann: Terminal, merging: str) -> None:
    bob = ann.at(ann.folder.parent / "bob")
    ann.commit("no blue", {"teams.csv": "id\nred\n"})
    typed(f"remote set-url origin ../ann; {merging}", bob)
    assert "'blue'" in bob.run("push", check=False).err
    assert "dan" not in ann.run("cat", "main:members.json").out
    bob.run("push", "--no-verify")
    assert "dan" in ann.run("cat", "main:members.json").out


def test_a_good_merge_is_not_blamed_for_a_violation_that_you_have_accepted(ann: Terminal) -> None:
    bob = ann.at(ann.folder.parent / "bob")
    ann.commit("notes", {"notes": "more\n"})
    bob.write("teams.csv", "id\nred\n")
    typed("remote set-url origin ../ann; sync --pull; commit --no-verify -am fewer", bob)
    bob.run("sync")
    assert "blue" not in ann.run("cat", "main:teams.csv").out


def test_a_violation_that_the_remote_has_stops_no_sync(ann: Terminal) -> None:
    bob = ann.at(ann.folder.parent / "bob")
    ann.commit("no blue", {"teams.csv": "id\nred\n"})
    bob.commit("notes", {"notes": "With new work, the merge is Bob's own, and stays.\n"})
    assert "nothing was sent" in typed("remote set-url origin ../ann; sync", bob)
    ann.write("teams.csv", "id\nblue\n")
    ann.run("commit", "--no-verify", "-am", "no red")
    assert "'red'" in bob.run("sync").err


@pytest.mark.parametrize("way", ["watch", "live"])
def test_status_names_what_nobody_has_refused_until_it_is_repaired(ann: Terminal, way: str) -> None:
    ann.commit("no blue", {"teams.csv": "id\nred\npink\n"})
    WAYS[way](ann)
    assert "'blue'" in ann.run("status").out
    [found] = json.loads(ann.run("status", "--json").out)["violations"]
    assert found["values"] == ["blue"]
    ann.run("merge")
    ann.commit("repair", {"teams.csv": "id\nred\npink\nblue\n"})
    assert "blue" not in ann.run("status").out


def test_the_refusal_of_a_staged_violation_says_to_stage_the_correction(ann: Terminal) -> None:
    ann.write("teams.csv", "id\nblue\n")
    assert "`pyvcs add`" in typed("add .; commit -m fewer", ann)
    assert "`pyvcs add`" not in typed("commit -am fewer", ann)


@pytest.mark.parametrize("damaged", ["teams.csv", "members.csv", "other.csv"])
def test_the_refusal_of_lost_zeros_shows_their_repair(ann: Terminal, damaged: str) -> None:
    table = "id,team\n007,007\n008,008\n"
    tables = dict.fromkeys(["teams.csv", "members.csv", "other.csv"], table)
    ann.commit("tables", {**tables, ".pyvcs.toml": RULES.replace(".json", ".csv")})
    ann.write("members.csv", table + "009,009\n")
    ann.write(damaged, table.replace("00", ""))
    hint = f"`pyvcs restore --spelling -- {damaged}`"
    assert (hint in typed("commit -am zeros", ann)) == (damaged != "other.csv")
    (ann.folder / "below").mkdir()
    below = typed("commit -am zeros", ann.at(ann.folder / "below"))
    assert (hint.replace("-- ", "-- ../") in below) == (damaged != "other.csv")
    ann.run("restore", "--spelling", "--", damaged)
    assert ann.read(damaged) == table


def test_check_lists_all_or_the_new_violations(ann: Terminal) -> None:
    ann.write("teams.csv", "id\nblue\n")
    everything = ann.run("check", check=False)
    assert (everything.code, everything.out.count("\n")) == (1, 2)
    [new] = json.loads(ann.run("check", "--since", "HEAD", "--json", check=False).out)
    assert (new["pointer"], new["kind"], new["values"]) == ("/ann/team", "refers-to", ["red"])
    assert ann.run("check", "dan", "--since", "main").out == ""
    ann.write(".pyvcs.toml", RULES.replace("refers-to", "refers"))
    assert ann.run("check", check=False).code == 8


@pytest.mark.skipif(not shutil.which("git"), reason="needs git")
def test_check_works_in_a_folder_of_git(ann: Terminal) -> None:
    shutil.rmtree(ann.folder / ".pyvcs")
    git = "git -c user.name=Ann -c user.email=ann@example.org"
    assert ann.type_line(f"git init -q && git add -A && {git} commit -qm data").code == 0
    ann.write("teams.csv", "id\nblue\n")
    below = ann.at(ann.folder / "below")
    assert below.run("check", "HEAD", check=False).out.count("\n") == 1
    assert "'red'" in below.run("check", "--since", "HEAD", check=False).out
    assert below.run("check", "--since", "missing", check=False).code == 4


def test_the_repair_of_an_invalid_file_names_what_it_may_have_hidden(ann: Terminal) -> None:
    ann.write("members.json", "{")
    ann.run("commit", "--no-verify", "-am", "half saved")
    assert "'green'" in ann.commit("repair", {"members.json": members(dan="green")}).err


def test_check_takes_no_conflict_markers_for_data(ann: Terminal) -> None:
    ann.commit("ours", {"members.json": members(ann="red", eve="pink", dan="grey")})
    assert ann.run("merge", "dan", check=False).code == 1
    assert "<<<<<<<" in ann.read("members.json")
    found = json.loads(ann.run("check", "--json", check=False).out)
    assert [each["values"] for each in found] == [["pink"]]


def test_a_word_in_the_rules_is_no_rule(ann: Terminal) -> None:
    """Otherwise, saves would take turns, which not every bucket supports."""
    text = RULES.partition("refers-to")[0] + 'identity = "unique_id"  # These are unique.\n'
    ann.commit("no checks", {".pyvcs.toml": text})
    with Repository.open(ann.folder) as repository:
        replica = replica_of(repository)
        tips = (replica.refs.tips[branch] for branch in ("main", "dan"))
        assert [may_refuse(replica.store, tip) for tip in tips] == [False, True]


def test_a_new_rule_shows_its_typo(ann: Terminal) -> None:
    typos = RULES.replace("teams", "taems") + '[[file.place]]\npointer = ""\nunique = "emial"\n'
    told = ann.commit("typos", {".pyvcs.toml": typos}).err
    assert "taems.csv: there is no such file" in told
    assert "'/*/emial' matches no value" in told


@pytest.mark.parametrize(
    ("path", "valid", "broken"),
    [
        ("a.json", "{} // why", '{"a": 1, "a": 2}'),
        ("a.jsonl", "{}\n{}\n", "{}\n{"),
        ("a.yaml", "a: &b 1\nc: *b", "a: [1"),
        ("a.toml", "a = 1", "a = "),
        ("a.csv", "a,b", "a,b".encode("utf-16")),
    ],
)
def test_a_commit_warns_once_of_a_file_that_it_breaks(
    ann: Terminal, path: str, valid: str, broken: str | bytes
) -> None:
    versions = (broken, valid, valid + "\n", broken, broken * 2)
    told = [ann.commit("edit", {path: content}).err for content in versions]
    assert [f"{path} can no longer be parsed" in text for text in told] == [0, 0, 0, 1, 0]


def test_a_commit_parses_no_large_yaml_file_without_a_rule(ann: Terminal) -> None:
    comment = "#" * MAX_PARSED_BYTES
    told = [ann.commit("edit", {"a.yaml": f"{text} {comment}"}).err for text in ("[]", "[")]
    assert "parsed" not in told[1]
