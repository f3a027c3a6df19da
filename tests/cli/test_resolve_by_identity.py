"""`resolve --identity` asks only once, in every format and after every way to merge."""

import json
import re
import shlex
from dataclasses import dataclass
from functools import partial
from pathlib import Path

import pytest

from pyvcs.conflicts.identity_rules import proposed_keys
from pyvcs.conflicts.open_conflicts import open_conflicts
from pyvcs.conflicts.planned_files import CommittedFiles
from pyvcs.operations.resolve.by_identity import plan_identity
from pyvcs.replica import Replica
from support.generators.git_histories import GitHistory
from support.terminals.terminal import Terminal

pytestmark = pytest.mark.slow


@dataclass(frozen=True)
class Format:
    """A file with three records, whose text is made from a template for each."""

    name: str
    record: str
    around: str = "%s"
    separator: str = ""
    key: tuple[str, ...] = ("sku",)
    skus: tuple[str, ...] = ("ash", "box", "elm")

    def text(self, **edits: int) -> str:
        """Return the file. `price0=5` sets the price of the first record."""
        records = (
            self.one(n, price=edits.get(f"price{n}", 10 * n + 1), shelf=edits.get(f"shelf{n}", 7))
            for n in range(len(self.skus))
        )
        return self.around % self.separator.join(records)

    def one(self, index: int, *, price: int, shelf: int) -> str:
        """Return the text of a record."""
        return self.record % {"sku": self.skus[index], "price": price, "shelf": shelf}

    @property
    def command(self) -> list[str]:
        return ["resolve", self.name, *(word for name in self.key for word in ("--identity", name))]


with_numbers = partial(Format, skus=("311", "512", "713"))
"""A number doesn't identify a record of a document, as a unique string would."""

RECORD = '{"sku": %(sku)s, "price": %(price)d, "shelf": %(shelf)d}'

ROW = "%(price)d,%(sku)s,%(shelf)d\n"
"""The first column looks like an id, so a row with a new price may be another row."""

FORMATS = {
    "csv": Format("t.csv", ROW, "price,sku,shelf\n%s"),
    "json": with_numbers("t.json", RECORD, "[\n%s\n]\n", ",\n"),
    "yaml": with_numbers(
        "t.yaml",
        "- sku: %(sku)s\n  price: %(price)d  # net\n  shelf: %(shelf)d\n",
        "# stock\nitems:\n%s",
    ),
    "toml": with_numbers(
        "t.toml",
        "[[shop.items]]\nsku = %(sku)s\nprice = %(price)d\nshelf = %(shelf)d\n",
        "%s",
        "\n",
    ),
    "nested": with_numbers("t.json", RECORD, '{"2024": [{"id": "a", "items": [\n%s\n]}]}\n', ",\n"),
    "two columns": Format(
        "t.csv",
        ROW,
        "price,sku,size,shelf\n%s",
        "",
        ("sku", "size"),
        ("a,S", "a,M", "b,S"),
    ),
    "two fields": Format(
        "t.json",
        RECORD,
        "[\n%s\n]\n",
        ",\n",
        ("sku", "size"),
        ('"a", "size": "S"', '"a", "size": "M"', '"b", "size": "S"'),
    ),
}
CSV, JSON = FORMATS["csv"], FORMATS["json"]
each_format = pytest.mark.parametrize("file", FORMATS.values(), ids=FORMATS)
rows_and_records = pytest.mark.parametrize("file", [CSV, JSON], ids=["csv", "json"])


class Merge:
    """Lets our and their version of a file meet. Each subclass does that in another way."""

    program, verb, take_ours = "pyvcs", "merge", "--ours"

    def __init__(self, folder: Path, name: str, base: str) -> None:
        self.name = name
        self.me = self.start(folder / "me", base)

    def start(self, folder: Path, base: str) -> Terminal:
        me = Terminal.init(folder)
        me.commit("base", {self.name: base})
        return me

    def do(self, command: str) -> None:
        done = self.me.type_line(f"{self.program} {command}")
        assert done.code == 0, done.err

    def meet(self, *, ours: str, theirs: str, branch: str = "topic") -> str:
        """Return the hints of `pyvcs conflicts` after the merge."""
        for target, text in ((f"-c {branch}", theirs), ("main", ours)):
            self.do(f"switch {target}")
            self.me.write(self.name, text)
            self.do("commit -am edit")
        self.me.type_line(f"{self.program} {self.verb} {branch}")
        return self.me.run("conflicts", check=False).err

    def finish(self) -> None:
        self.do("commit -m resolved")


class Rebase(Merge):
    verb, take_ours = "rebase", "--side=yours"

    def finish(self) -> None:
        self.do("rebase --continue")


class Git(Merge):
    program = "git"

    def start(self, folder: Path, base: str) -> Terminal:
        git = GitHistory(folder)
        git.commit({self.name: base.encode()})
        me = Terminal(git.folder)
        me.environ.update(git.environ)
        me.run("git", "install-driver")
        return me


class Sync(Merge):
    def start(self, folder: Path, base: str) -> Terminal:
        first = super().start(folder.with_name("first"), base)
        first.run("clone", "--bare", ".", "../hub")
        first.run("clone", "../hub", str(folder))
        return Terminal(folder)

    def colleague(self, name: str) -> Terminal:
        self.me.run("clone", "../hub", f"../{name}")
        return Terminal(self.me.folder.with_name(name))

    def send(self, person: Terminal, text: str) -> str:
        person.commit("edit", {self.name: text})
        person.run("sync", check=False)
        return person.run("conflicts", check=False).err

    def meet(self, *, ours: str, theirs: str, branch: str = "topic") -> str:
        self.send(self.colleague(branch), theirs)
        return self.send(self.me, ours)

    def finish(self) -> None:
        super().finish()
        self.do("sync")


def watch_once(person: Terminal) -> None:
    person.run("watch", "--once", "--every=0.01", check=False)


class Watcher(Sync):
    def send(self, person: Terminal, text: str) -> str:
        person.write(self.name, text)
        watch_once(person)
        return person.run("conflicts", check=False).err

    def finish(self) -> None:
        self.do("watch --once --every=0.01")


each_way = pytest.mark.parametrize(
    "start", [Merge, Rebase, Sync, Watcher, pytest.param(Git, marks=pytest.mark.git)]
)


def hinted(printed: str) -> list[list[str]]:
    return list(map(shlex.split, re.findall("`pyvcs (resolve .* --identity .*)`", printed)))


def files_of(person: Terminal) -> dict[str, bytes]:
    return {path.name: path.read_bytes() for path in person.folder.iterdir() if path.is_file()}


@each_way
@each_format
def test_you_are_asked_only_once(tmp_path: Path, file: Format, start: type[Merge]) -> None:
    way = start(tmp_path, file.name, file.text())
    printed = way.meet(ours=file.text(price0=2), theirs=file.text(shelf0=8))
    if start is not Git:  # `pyvcs conflicts` doesn't list the conflicts of git.
        assert hinted(printed) == ([file.command] if len(file.key) == 1 else [])
    way.me.run(*file.command)
    assert way.me.read(file.name) == file.text(price0=2, shelf0=8)
    way.finish()
    way.meet(ours=file.text(price0=3, shelf0=8), theirs=file.text(price0=2, shelf0=9), branch="b")
    assert way.me.read(file.name) == file.text(price0=3, shelf0=9)


@each_way
@rows_and_records
def test_a_true_conflict_stays_open_with_its_sides(
    tmp_path: Path, file: Format, start: type[Merge]
) -> None:
    way = start(tmp_path, file.name, file.text())
    printed = way.meet(
        ours=file.text(price0=2, price2=4), theirs=file.text(shelf0=8, price2=5, shelf2=9)
    )
    assert start is Git or hinted(printed) == [file.command]
    had_markers = "<<<<<<<" in way.me.read(file.name)
    done = way.me.run(*file.command, check=False)
    assert (done.code, done.out.splitlines()[-1]) == (1, f"Still open: 1 conflict in {file.name}")
    assert ("<<<<<<<" in way.me.read(file.name)) == had_markers
    assert not hinted(way.me.run("conflicts", check=False).err)
    way.me.run("resolve", file.name, way.take_ours)
    way.finish()
    assert way.me.read(file.name) == file.text(price0=2, shelf0=8, price2=4, shelf2=9)


def test_a_whole_list_shrinks_to_its_true_conflict(tmp_path: Path) -> None:
    def towns(sizes: list[int], offset: int = 0) -> str:
        rows = [
            {"code": f"C{n}", "size": size} | {f"f{field}": n + offset for field in range(9)}
            for n, size in enumerate(sizes)
        ]
        return json.dumps(rows[::-1] if offset else rows)

    way = Merge(tmp_path, "t.json", towns([0] * 6))
    [command] = hinted(way.meet(ours=towns([1] * 6), theirs=towns([2] + [0] * 5, 100)))
    way.me.run(*command, check=False)
    way.me.run("resolve", "t.json", "--pointer", "/5/size", "--theirs")
    way.finish()
    assert way.me.read("t.json") == towns([2] + [1] * 5, 100)


def test_a_new_column_shrinks_to_a_row_that_you_can_edit(tmp_path: Path) -> None:
    def wider(text: str) -> str:
        return text.replace("\n", ",x\n")

    way = Merge(tmp_path, "t.csv", CSV.text())
    way.meet(ours=wider(CSV.text(price2=4)), theirs=CSV.text(shelf0=8, price2=5))
    way.me.run(*CSV.command, check=False)
    assert "changed the same row" in way.me.run("conflicts", check=False).out
    assert "repeat a key" in way.me.run("resolve", "t.csv", "--both", check=False).err
    assert way.me.run("commit", "-m", "too early", check=False).code
    way.me.write("t.csv", re.sub("(?s)<<<<<<<.*", "6,elm,7,x\n", way.me.read("t.csv")))
    way.finish()
    way.do("conflicts")
    assert way.me.run("cat", "HEAD:t.csv").out == wider(CSV.text(shelf0=8, price2=6))


@pytest.mark.parametrize("start", [Merge, pytest.param(Git, marks=pytest.mark.git)])
@rows_and_records
def test_a_missing_or_repeated_field_changes_nothing(
    tmp_path: Path, file: Format, start: type[Merge]
) -> None:
    way = start(tmp_path, file.name, file.text())
    way.meet(ours=file.text(price0=2), theirs=file.text(shelf0=8))
    before = files_of(way.me)
    reasons = {"skuu": "no column|have this field", "shelf": "have the same", "gr\udcfcn": "UTF-8"}
    for field, reason in reasons.items():
        assert re.search(reason, way.me.run("resolve", ".", "--identity", field, check=False).err)
        assert files_of(way.me) == before


@pytest.mark.parametrize("start", [Merge, Rebase, Sync, Watcher])
@pytest.mark.parametrize(
    ("ours", "theirs"),
    [
        pytest.param("ash,2,7", "ash,3,7", id="only one cell"),
        pytest.param("yew,1,7", "ash,1,8", id="a new key against an edit"),
        pytest.param("ash,2,8\n,1,7", "ash,3,7", id="an empty key, which would be refused"),
    ],
)
def test_no_key_is_offered_that_would_settle_nothing(
    tmp_path: Path, start: type[Merge], ours: str, theirs: str
) -> None:
    table = "sku,price,shelf\n%s\n" + "".join(f"box{n},1,7\n" for n in range(30))
    way = start(tmp_path, "t.csv", table % "ash,1,7")
    printed = way.meet(ours=table % ours, theirs=table % theirs)
    assert way.me.run("conflicts", check=False).code == 1
    assert not hinted(printed)


@rows_and_records
@pytest.mark.parametrize("side", ["ours", "theirs"])
def test_what_you_decided_by_hand_stays(tmp_path: Path, file: Format, side: str) -> None:
    """Law: `resolve --identity` keeps your edits, later commits and the sides of other people, or
    else it refuses.
    """
    way = Merge(tmp_path, file.name, file.text())
    way.meet(ours=file.text(price0=2, price2=4), theirs=file.text(shelf0=8, shelf2=9))
    block = r"(?s)<{7}.*?\n(?P<ours>.*?)(\|{7}.*?)?'?={7}[^\n]*\n(?P<theirs>.*?)>{7}.*?\n"
    way.me.write(file.name, re.sub(block, rf"\g<{side}>", way.me.read(file.name), count=1))
    way.me.run(*file.command)
    kept = {"price0": 2} if side == "ours" else {"shelf0": 8}
    assert way.me.read(file.name) == file.text(price2=4, shelf2=9, **kept)


@pytest.mark.parametrize("start", [Merge, pytest.param(Git, marks=pytest.mark.git)])
@pytest.mark.parametrize(
    ("old", "new", "merged"), [("2,ash,7", "3,ash,7", "3,ash,8"), ("1,ash,8", "1,ash,9", "2,ash,9")]
)
def test_an_edit_between_markers_stays(
    tmp_path: Path, start: type[Merge], old: str, new: str, merged: str
) -> None:
    way = start(tmp_path, "t.csv", CSV.text())
    way.meet(ours=CSV.text(price0=2), theirs=CSV.text(shelf0=8))
    way.me.write("t.csv", way.me.read("t.csv").replace(old, new))
    before = files_of(way.me)
    if "you have edited" in way.me.run(*CSV.command, check=False).err:
        assert files_of(way.me) == before
    else:  # An edit of the side that the merge chose counts as an edit of the file.
        assert way.me.read("t.csv") == CSV.text().replace("1,ash,7", merged)


@rows_and_records
def test_a_later_commit_stays(tmp_path: Path, file: Format) -> None:
    way = Watcher(tmp_path, file.name, file.text())
    way.meet(ours=file.text(price0=2), theirs=file.text(shelf0=8))
    is_ours_shown = way.me.read(file.name) == file.text(price0=2)
    assert not hinted(way.send(way.me, file.text(price0=3, shelf0=9)))
    assert way.me.run(*file.command, check=False).code
    assert way.me.read(file.name) == file.text(price0=3, shelf0=9)

    later = {"price1": 6, "price0" if is_ours_shown else "shelf0": 5}
    way.send(way.me, file.text(**later))
    way.me.run(*file.command)
    assert way.me.read(file.name) == file.text(**{"price0": 2, "shelf0": 8} | later)


@rows_and_records
@pytest.mark.parametrize("arrives", ["before", "after"])
def test_a_third_side_stays(tmp_path: Path, file: Format, arrives: str) -> None:
    way = Watcher(tmp_path, file.name, file.text())
    third = way.colleague("third")
    way.meet(ours=file.text(price0=202, price2=4), theirs=file.text(shelf0=808, shelf2=9))
    if arrives == "before":
        way.send(third, file.text(price0=303))
        watch_once(way.me)
    way.me.run(*file.command, check=False)
    watch_once(way.me)
    if arrives == "after":
        way.send(third, file.text(price0=303))
    watch_once(third)
    conflicts = json.loads(third.run("conflicts", "--json", check=False).out)
    text = third.read(file.name)
    assert file.one(2, price=4, shelf=9) in text
    text += "".join(side["text"] for conflict in conflicts for side in conflict["sides"])
    assert all(value in text for value in ("202", "303", "808"))


@rows_and_records
def test_undo_brings_back_the_conflict(tmp_path: Path, file: Format) -> None:
    way = Merge(tmp_path, file.name, file.text())
    way.meet(ours=file.text(price0=2), theirs=file.text(shelf0=8))
    before = files_of(way.me)
    way.me.run(*file.command)
    way.do("undo")
    assert files_of(way.me) == before


@rows_and_records
def test_without_a_working_tree(tmp_path: Path, file: Format) -> None:
    way = Watcher(tmp_path, file.name, file.text())
    way.meet(ours=file.text(price0=2), theirs=file.text(shelf0=8))
    path = file.name.encode()
    with Replica.open(tmp_path / "hub") as hub:
        tip = hub.refs.tips["main"]
        [conflict] = open_conflicts(hub)
        assert proposed_keys(hub, [conflict.path], tip) == {path: [file.key]}
        files = CommittedFiles(hub, tip)
        assert plan_identity(files, path, file.key).left == 0
        assert files.changes.keys() == {path, conflict.file, b".pyvcs.toml"}
        assert files.read(path) == file.text(price0=2, shelf0=8).encode()


@rows_and_records
@pytest.mark.parametrize("declarer", [0, 1])
def test_the_other_writer_keeps_their_side(tmp_path: Path, file: Format, declarer: int) -> None:
    way = Watcher(tmp_path, file.name, file.text())
    way.meet(ours=file.text(price0=4), theirs=file.text(price0=5, shelf0=9))
    people = way.me, Terminal(tmp_path / "topic")
    first, other = people[declarer], people[1 - declarer]
    watch_once(people[1])
    first.run(*file.command, check=False)
    watch_once(first)
    watch_once(other)
    other.run("resolve", file.name, "--ours")
    assert other.read(file.name) == file.text(price0=4 if other is way.me else 5, shelf0=9)


def test_a_list_in_review_merges_together_with_the_conflicts_in_it(tmp_path: Path) -> None:
    def text(order: str, **edits: int) -> str:
        starts = {"sku": 100, "a": 200, "b": 300}
        fields = [
            {name: edits.get(name + n, start + int(n)) for name, start in starts.items()}
            for n in order
        ]
        return json.dumps(fields, indent=1)

    way = Merge(tmp_path, "t.json", text("0123"))
    way.meet(ours=text("1230", a2=12, b0=13), theirs=text("0123", a0=23, a3=22))
    assert "needs a review" in way.me.run("conflicts", check=False).out
    way.me.run(*JSON.command)
    assert way.me.read("t.json") == text("1230", a2=12, b0=13, a0=23, a3=22)


@rows_and_records
def test_after_stash_pop_the_file_is_committed_with_its_rule(tmp_path: Path, file: Format) -> None:
    me = Terminal.init(tmp_path)
    me.commit("base", {file.name: file.text()})
    me.write(file.name, file.text(price0=2))
    me.run("stash")
    me.commit("edit", {file.name: file.text(shelf0=8)})
    me.run("stash", "pop", check=False)
    me.run(*file.command)
    me.run("commit", "-m", "resolved")
    assert me.run("cat", f"HEAD:{file.name}").out == file.text(price0=2, shelf0=8)
    assert me.run("status", "--short").out == ""


def test_a_second_identity_adds_to_the_staged_rules_without_a_warning(tmp_path: Path) -> None:
    names = "a.csv", "b.csv"
    two_columns = FORMATS["two columns"]
    me = Terminal.init(tmp_path)
    me.commit("base", dict.fromkeys(names, two_columns.text()))
    me.run("switch", "-c", "topic")
    me.commit("theirs", dict.fromkeys(names, two_columns.text(shelf0=8)))
    me.run("switch", "main")
    me.commit("ours", dict.fromkeys(names, two_columns.text(price0=2)))
    me.run("merge", "topic", check=False)
    for name in names:
        done = me.run("resolve", name, "--identity", "sku", "--identity", "size")
        assert "staged" not in done.err
    me.run("commit", "--no-edit")
    rules = me.run("cat", "HEAD:.pyvcs.toml").out
    assert all(name in rules for name in names)
