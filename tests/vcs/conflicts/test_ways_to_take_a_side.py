"""Every way to take a side refuses to drop undisputed edits, names them, and lets you insist."""

import json
import re
import textwrap
from collections.abc import Callable
from pathlib import Path
from typing import Any, NamedTuple

import pytest

from pyvcs import Repository
from pyvcs.errors import Refused, WouldConflict
from pyvcs.ext.live.document_version import DocumentReader
from pyvcs.ext.server.access import Access, AdmittedClient
from pyvcs.ext.server.browse import conflicts as page
from pyvcs.ext.server.documents import Documents
from pyvcs.ext.server.limits import Limits
from pyvcs.merge import merge_file
from pyvcs.sync.peer.push_rules import Rights
from support.page_examples import reference_page
from support.terminals.terminal import Terminal


class Case(NamedTuple):
    """Three versions of a file. Our side lacks their edit that a refusal calls `dropped`."""

    path: str
    base: bytes
    ours: bytes
    theirs: bytes
    dropped: str


def case(path: str, template: str, *values: tuple[Any, ...], dropped: str) -> Case:
    return Case(path, *(template.format(*each).encode() for each in values), dropped)


def tasks(**minutes: int) -> bytes:
    records = [{"id": n, "task": task, "minutes": minutes[task]} for n, task in enumerate(minutes)]
    return json.dumps(records, indent=1).encode()


TOWNS = "Ann lives in Köln\nBob in {}\nCy in Rye\n{}"
PORTS = "host,port\nmail,{}\nweb,{}\n"
LEDGER = "item,sum,left\ngift,90,90\nrent,-20,70\nfee,-5,65\n{}"
LIKE_JSON = '{{\n"web": {{\n"axis": "{}"\n}},\n"db": {{\n"port": 1\n}}\n}}\n'
STOCK = "sku,name,qty\n{}A1,tea,3\nA2,jam,{}\nA3,oil,5\n{}A5,rice,7\n"
SALT = "A4,salt,6\n"
TWICE = '{{\n"note": 1,\n"note": 2,\n"host": "{}",\n"port": {}\n}}\n'

COSTLY = {
    "a repeated key": case("a.json", TWICE, ("a", 1), ("b", 1), ("c", 2), dropped="of /port"),
    "a running total": case(
        "a.csv", LEDGER, ("",), ("taxi,-9,56\n",), ("ink,-3,62\n",), dropped='row "ink,-3,62"'
    ),
    "renumbered records": Case(
        "a.json",
        tasks(lint=4, test=5, ship=8),
        tasks(sign=2, lint=4, test=5, ship=8),
        tasks(lint=4, test=60, ship=8),
        "of /test/minutes",
    ),
    "two encodings": Case(
        "a.txt",
        TOWNS.format("Ayr", "").encode(),
        TOWNS.format("Ayr", "Zoë in Bath\n").encode(),
        TOWNS.format("Ulm", "").encode("cp1252"),
        'line "Bob in Ayr"',
    ),
    "YAML that a program has rewritten": Case(
        "a.yaml",
        LIKE_JSON.format("y").encode(),
        b"db:\n  port: 1\nweb:\n  axis: y\n",
        LIKE_JSON.format("z").encode(),
        "of /web/axis",
    ),
    "a table in UTF-16": Case(
        "a.csv",
        *(PORTS.format(*ports).encode("utf-16") for ports in ((25, 80), (26, 80), (25, 81))),
        'cell "port" of the row "web,81"',
    ),
}

FREE = {
    "a repeated key": case("a.json", TWICE, ("a", 1), ("b", 1), ("c", 1), dropped=""),
    "one row": case("a.csv", PORTS, (25, 80), (26, 80), (27, 80), dropped=""),
    "a moved row and another one": case(
        "a.csv", STOCK, ("", 4, SALT), (SALT, 40, ""), ("", 41, ""), dropped=""
    ),
    "a text": case("a.txt", "{}\n{}\n", ("a", "b"), ("x", "b"), ("y", "z"), dropped=""),
    "a template": case("a.yaml", "{{% if %}}\na: {}\nb: {}\n", (1, 1), (2, 1), (3, 4), dropped=""),
    "a lock file": case("composer.lock", TWICE, ("a", 1), ("b", 1), ("c", 2), dropped=""),
    "a picture": case("a.png", "\0{}\n{}\n", (1, 1), (2, 1), (1, 3), dropped=""),
}


def by_function(folder: Path, case: Case, *, insist: bool) -> bytes:
    merged = merge_file(case.path, base=case.base, ours=case.ours, theirs=case.theirs)
    return merged.take((lambda conflict: conflict.ours) if insist else "ours")


def diverged(folder: Path, case: Case) -> Terminal:
    """Return Ada's clone, which has our version. Her origin has theirs."""
    ben, ada = Terminal.init(folder / "ben"), Terminal(folder / "ada")
    ben.environ["PYVCS_AUTHOR_NAME"] = "Ben"
    for terminal, content in ((ben, case.base), (ben, case.theirs), (ada, case.ours)):
        (terminal.folder / case.path).write_bytes(content)
        terminal.run("commit", "-A", "-m", "edit")
        if content is case.base:
            ada.run("clone", "../ben", ".")
    return ada


def resolved_by_command(terminal: Terminal, case: Case, *, insist: bool) -> bytes:
    file = terminal.folder / case.path
    before = file.read_bytes()
    options = ["--force"] if insist else []
    done = terminal.run("resolve", case.path, "--ours", *options, check=False)
    if done.code:
        assert file.read_bytes() == before
        assert "edit the file" in done.out + done.err
        assert "--force" in done.out + done.err
        raise Refused(done.out + done.err)
    return file.read_bytes()


def by_command_after(*command: str) -> Callable[..., bytes]:
    def take(folder: Path, case: Case, *, insist: bool) -> bytes:
        ada = diverged(folder, case)
        ada.run(*command, check=False)
        return resolved_by_command(ada, case, insist=insist)

    return take


def in_git(folder: Path, case: Case, *, insist: bool) -> bytes:
    git = Terminal(folder / "git")
    git.type_line("git init -qb main; git config user.name Ada; git config user.email a@b.org")
    steps = (case.base, "switch -qc topic"), (case.theirs, "switch -q main"), (case.ours, "status")
    for content, then in steps:
        (git.folder / case.path).write_bytes(content)
        git.type_line(f"git add .; git commit -qm edit; git {then}")
    git.run("git", "install-driver", "--private")
    git.type_line("echo a.txt merge=pyvcs >> .git/info/attributes; git merge topic")
    return resolved_by_command(git, case, insist=insist)


def saving(folder: Path, case: Case) -> tuple[Repository, Callable[..., Any]]:
    """Return a repository with their version, and a function that saves ours beside it."""
    repository = Repository.init(folder / "r")
    repository.config.set("user.name", "Ada")
    repository.config.set("user.email", "ada@example.org")
    base = repository.save({case.path: case.base}, "base").merged
    repository.save({case.path: case.theirs}, "theirs", onto=base)
    ours = {case.path: case.ours}
    return repository, lambda **options: repository.save(ours, "ours", onto=base, **options)


def by_repository(folder: Path, case: Case, *, insist: bool) -> bytes:
    repository, save = saving(folder, case)
    ours = save(on_conflict="store").ours
    for conflict in repository.conflicts():
        [side] = (side for side in conflict.sides if side.commit == ours.id)
        repository.resolve(conflict, side=side, force=insist)
    return repository.read_bytes(case.path)


def by_choices(folder: Path, case: Case, *, insist: bool) -> bytes:
    repository, save = saving(folder, case)
    with pytest.raises(WouldConflict) as refusal:
        save(on_conflict="raise")
    save(choices={each.fingerprint: "ours" for each in refusal.value.conflicts})
    return repository.read_bytes(case.path)


def by_page(*command: str, whole_file: bool = False) -> Callable[..., bytes]:
    def take(folder: Path, case: Case, *, insist: bool) -> bytes:
        ada, rights = diverged(folder, case), Rights(is_owner=True)
        ada.run(*command, check=False)
        access = Access(str(ada.folder), limits=Limits(), check=None)
        with access.open_for(AdmittedClient("ada", rights)) as replica:
            documents = Documents(DocumentReader(replica), rights, "ada")
            [conflict] = page.conflicts(documents, "", 0)["conflicts"]
            [side] = (side for side in conflict["sides"] if "Ben" not in json.dumps(side))
            request = {"branch": "main", "fingerprint": conflict["fingerprint"]}
            if whole_file:
                request["file_fingerprint"] = conflict["file_fingerprint"]
            page.resolve(documents, request | {"take": side["take"]})
        return Repository.open(ada.folder).read_bytes(case.path)

    return take


SYNC = "sync", "--no-stop-on-conflict"
SLOW = pytest.mark.slow
WAYS_TO_INSIST = [
    pytest.param(by_function, id="merge_file"),
    pytest.param(by_repository, id="Repository.resolve"),
    pytest.param(by_command_after("pull"), id="resolve with markers", marks=SLOW),
    pytest.param(by_command_after(*SYNC), id="resolve after a sync", marks=SLOW),
]
WAYS = [
    *WAYS_TO_INSIST,
    pytest.param(by_choices, id="Repository.save"),
    pytest.param(by_page(*SYNC), id="page", marks=SLOW),
    pytest.param(by_page(*SYNC, whole_file=True), id="page, for the file", marks=SLOW),
    pytest.param(by_page("pull"), id="page in a merge", marks=SLOW),
]
IN_GIT = pytest.param(in_git, id="git", marks=[SLOW, pytest.mark.git, pytest.mark.posix])


@pytest.mark.slow
@pytest.mark.parametrize("way", [*WAYS, IN_GIT])
@pytest.mark.parametrize("name", COSTLY)
def test_a_side_that_drops_an_edit_is_refused(tmp_path: Path, name: str, way: Any) -> None:
    """Law: A conflict can cover more than the sides dispute, for example if a data file had to
    merge by lines. A side that would drop an undisputed key, row or cell is then refused unless you
    insist, in every way of taking it.
    """
    with pytest.raises(Refused) as refusal:
        way(tmp_path, COSTLY[name], insist=False)
    assert COSTLY[name].dropped in refusal.value.message


@pytest.mark.parametrize("way", [*WAYS_TO_INSIST, IN_GIT])
@pytest.mark.parametrize("name", ["a repeated key", "a running total", "renumbered records"])
def test_you_can_insist_on_a_side(tmp_path: Path, name: str, way: Any) -> None:
    assert way(tmp_path, COSTLY[name], insist=True) == COSTLY[name].ours


@pytest.mark.parametrize("way", WAYS_TO_INSIST[:3])
@pytest.mark.parametrize("name", FREE)
def test_any_other_side_is_taken(tmp_path: Path, name: str, way: Any) -> None:
    assert way(tmp_path, FREE[name], insist=False) == FREE[name].ours


@pytest.mark.parametrize("way", WAYS_TO_INSIST[:3])
def test_the_side_that_has_all_undisputed_edits_is_taken(tmp_path: Path, way: Any) -> None:
    costly = COSTLY["a repeated key"]
    mirrored = costly._replace(ours=costly.theirs, theirs=costly.ours)
    assert way(tmp_path, mirrored, insist=False) == mirrored.ours


@SLOW
@pytest.mark.parametrize(
    "commands",
    [
        ["fetch", "cherry-pick origin/main"],
        ["fetch", "rebase origin/main"],
        ["fetch", "merge --squash origin/main"],
        ["reset HEAD~1", "stash", "pull", "stash pop"],
        ["reset HEAD~1", "sync --no-stop-on-conflict"],
    ],
    ids=lambda commands: commands[-1],
)
def test_each_side_of_a_copy_is_refused_for_just_the_other_edit(
    tmp_path: Path, commands: list[str]
) -> None:
    """A conflict copy records no base, so that has to come from the command that made it."""
    ada = diverged(tmp_path, COSTLY["a table in UTF-16"])
    for command in commands:
        ada.run(*command.split(), check=False)
    errors = (ada.run("resolve", "a.csv", "--side", side, check=False).err for side in "12")
    named = sorted(re.findall(r'row "(.*?)"', error) for error in errors)
    assert named == [["mail,26"], ["web,81"]]


@pytest.mark.slow
def test_after_a_refusal_you_can_edit_the_file(tmp_path: Path) -> None:
    ada = diverged(tmp_path, COSTLY["a repeated key"])
    ada.run(*SYNC, check=False)
    error, hint = ada.run("resolve", "a.json", "--ours", check=False).err.splitlines()
    assert error.replace("a.json", "app.json") in reference_page("merging.md")
    assert "`pyvcs resolve a.json`" in hint
    ada.write("a.json", TWICE.format("b", 2))
    ada.run("resolve", "a.json")
    assert ada.read("a.json") == TWICE.format("b", 2)
    assert not list(ada.folder.glob("*.conflict"))


def test_a_refusal_names_only_the_first_edits() -> None:
    def numbers(host: str, n: int) -> bytes:
        lines = ['"a": 1', '"a": 2', f'"host": "{host}"', *(f'"k{k}": {n}' for k in range(8))]
        return ("{\n" + ",\n".join(lines) + "\n}\n").encode()

    merged = merge_file(
        "a.json", base=numbers("a", 1), ours=numbers("b", 1), theirs=numbers("c", 2)
    )
    with pytest.raises(Refused, match="/k4, and 3 more"):
        merged.take("ours")


TRIP = (
    "We meet on {} at the old station near the river. "
    "Please bring the tent and {} lamps for the night. The fee is ten euros."
)


WIDTHS = pytest.mark.parametrize("width", [40, 1000], ids=["rewrapped", "one line"])


def in_a_note(folder: Path, width: int, *notes: str) -> bytes:
    """Take our side in a paragraph that merges by sentences, and that an editor has wrapped."""
    base, ours, theirs = (textwrap.fill(note, width).encode() + b"\n" for note in notes)
    repository, save = saving(folder, Case("a.md", base, ours, theirs, ""))
    rules = b'version = 1\n[[file]]\npath = "*.md"\ndriver = "sentences"\n'
    repository.save({".pyvcs.toml": rules}, "rules")
    own = save(on_conflict="store").ours
    [conflict] = repository.conflicts()
    repository.resolve(conflict, side=next(s for s in conflict.sides if s.commit == own.id))
    return repository.read_bytes("a.md")


@WIDTHS
def test_a_side_that_lacks_an_edit_of_another_sentence_is_refused(
    tmp_path: Path, width: int
) -> None:
    edits = ("Monday", "two"), ("Tuesday", "two"), ("Friday afternoon", "three")
    with pytest.raises(Refused, match="Please bring the tent and two lamps"):
        in_a_note(tmp_path, width, *(TRIP.format(*each) for each in edits))


@pytest.mark.parametrize("lamps", [("two", "two"), ("three", "two"), ("three", "four")])
@WIDTHS
def test_any_other_side_of_a_paragraph_is_taken(tmp_path: Path, width: int, lamps: Any) -> None:
    edits = ("Monday", "two"), ("Tuesday", lamps[0]), ("Friday afternoon", lamps[1])
    base, ours, theirs = (TRIP.format(*each) for each in edits)
    assert in_a_note(tmp_path, width, base, ours, theirs).decode().split() == ours.split()


def numbered(rows: str) -> bytes:
    lines = (f"{n},{row}\n" for n, row in enumerate(rows.split(), start=1))
    return "".join(["id,name,qty,at\n", *lines]).encode()


def test_one_answer_after_another_drops_no_edit_of_a_renumbered_row(tmp_path: Path) -> None:
    rows = "tea,3,a jam,10,b oil,17,c salt,24,d rice,31,e flour,38,f {}milk,45,{}"
    versions = (numbered(rows.format(*each)) for each in (("", "g"), ("ink,1,x ", "g"), ("", "h")))
    with pytest.raises(Refused, match='the cell "at" of the row "7,milk,45,h"'):
        by_repository(tmp_path, Case("a.csv", *versions, ""), insist=False)
