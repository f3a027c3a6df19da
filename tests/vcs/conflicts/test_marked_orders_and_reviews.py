"""An order or a review gets markers like any other conflict, although the merge hides no side."""

import json
import re
from pathlib import Path
from typing import Any

import pytest

from pyvcs.cli.exit_codes import CONFLICTS
from support.marked_texts import ConflictText, parse_conflicts
from support.people import files_in
from support.sample_sizes import sweep
from support.terminals.terminal import Terminal

RULES = """\
version = 1
[[file]]
path = "net.json"
place = [
  {pointer = "/steps", ordered = true},
  {pointer = "/exports", ordered = true},
  {pointer = "/size", together = ["width", "height"]},
]
"""
BASE: dict[str, Any] = {
    "note": "old",
    "hosts": [{"host": name, "port": 0} for name in ("crow", "ibis", "kite", "wren")],
    "steps": ["fetch", "ship"],
    "size": {"width": 1, "height": 1},
    "exports": {"first": 0, "last": 0},
}


def hosts(*herons: int, crow: int = 0) -> dict[str, Any]:
    """Return the member `hosts`, with a new host for each port in `herons`."""
    _, *others, last = BASE["hosts"]
    new = [{"host": "heron", "port": port} for port in herons]
    return {"hosts": [{"host": "crow", "port": crow}, *others, *new, last]}


def steps(*new: str) -> dict[str, Any]:
    return {"steps": ["fetch", *new, "ship"]}


def size(width: int, height: int) -> dict[str, Any]:
    return {"size": {"width": width, "height": height}}


def exports(*new: str) -> dict[str, Any]:
    return {"exports": dict.fromkeys(["first", *new, "last"], 0)}


WRITTEN = {
    "look-alikes": (hosts(1), hosts(2)),
    "order": (steps("lint"), steps("test")),
    "together": (size(2, 1), size(1, 2)),
    "order of keys": (exports("a"), exports("b")),
}
"""What we and they wrote."""

SIDES = WRITTEN | {
    "order": (steps("lint", "test"), steps("test", "lint")),
    "order of keys": (exports("a", "b"), exports("b", "a")),
}
"""What `resolve` takes for each side."""

IN_BLOCKS = SIDES | {"order": WRITTEN["order"]}
"""What the sides between the markers are."""

each_kind = pytest.mark.parametrize("kind", sweep(list(WRITTEN), quick=2))
each_side = pytest.mark.parametrize("side", ["ours", "theirs"])


def text(changes: dict[str, Any]) -> str:
    return json.dumps(BASE | changes, indent=1) + "\n"


def side_of(kind: str, side: str, sides: dict[str, Any] = SIDES) -> Any:
    ours, theirs = sides[kind]
    return ours if side == "ours" else theirs


def stopped(folder: Path, ours: dict[str, Any], theirs: dict[str, Any]) -> Terminal:
    terminal = Terminal.init(folder)
    terminal.commit("base", {"net.json": text({}), ".pyvcs.toml": RULES})
    terminal.run("switch", "-c", "topic")
    terminal.commit("theirs", {"net.json": text(theirs)})
    terminal.run("switch", "main")
    terminal.commit("ours", {"net.json": text(ours)})
    stop = terminal.run("merge", "topic", check=False)
    assert stop.code == CONFLICTS
    assert "don't show all" not in stop.err
    assert blocks(terminal)
    return terminal


def blocks(terminal: Terminal) -> list[ConflictText]:
    pieces = parse_conflicts(terminal.read("net.json").encode())
    return [piece for piece in pieces if isinstance(piece, ConflictText)]


def keep(terminal: Terminal, *sides: str, block: int = 0) -> None:
    """Replace a block with some of its sides, as the buttons of an editor do."""
    content = terminal.read("net.json")
    lines = "".join(getattr(blocks(terminal)[block], side).decode() for side in sides)
    start, end = list(re.finditer(r"(?s)<{7}.*?>{7}[^\n]*\n", content))[block].span()
    terminal.write("net.json", content[:start] + lines + content[end:])


def edit(terminal: Terminal, old: str, new: str) -> None:
    content = terminal.read("net.json")
    assert old in content
    terminal.write("net.json", content.replace(old, new, 1))


def committed(terminal: Terminal) -> str:
    """Finish the merge, check that no conflict is left, and return the file."""
    terminal.run("commit", "--no-edit")
    assert set(files_in(terminal.folder)) == {"net.json", ".pyvcs.toml"}
    return terminal.run("cat", "HEAD:net.json").out


@pytest.mark.slow
@each_kind
@each_side
def test_what_you_keep_by_hand_is_committed(tmp_path: Path, kind: str, side: str) -> None:
    terminal = stopped(tmp_path, *WRITTEN[kind])
    while blocks(terminal):
        keep(terminal, side)
    assert committed(terminal) == text(side_of(kind, side, IN_BLOCKS))


@pytest.mark.slow
@pytest.mark.parametrize("note", ["old", "new"])
def test_keeping_both_sides_of_an_order_doubles_no_item(tmp_path: Path, note: str) -> None:
    ours, theirs = ({"steps": [f"{name}1", "fetch", f"{name}2", name, "ship"]} for name in "ab")
    terminal = stopped(tmp_path, ours, theirs)
    edit(terminal, "old", note)
    terminal.run("resolve", "net.json", "--theirs")
    after_theirs = ["b1", "a1", "fetch", "b2", "b", "a2", "a", "ship"]
    assert terminal.read("net.json") == text({"steps": after_theirs, "note": note})
    terminal.run("undo")
    while blocks(terminal):
        keep(terminal, "theirs", "ours")
    assert committed(terminal) == text({"steps": after_theirs, "note": note})


@pytest.mark.slow
@each_side
def test_a_side_of_an_order_has_the_items_that_both_added(tmp_path: Path, side: str) -> None:
    terminal = stopped(tmp_path, *SIDES["order"])
    keep(terminal, side)
    assert committed(terminal) == text(side_of("order", side))


def stopped_at(
    folder: Path, *, base: str, ours: str, theirs: str, path: str = "a.yaml"
) -> Terminal:
    terminal = Terminal.init(folder)
    terminal.commit("base", {path: base})
    terminal.run("switch", "-c", "topic")
    terminal.commit("theirs", {path: theirs})
    terminal.run("switch", "main")
    terminal.commit("ours", {path: ours})
    assert terminal.run("merge", "topic", check=False).code == CONFLICTS
    return terminal


@pytest.mark.slow
def test_an_item_that_moved_is_in_one_block(tmp_path: Path) -> None:
    base, ours, theirs = (
        "".join(f"- {name}\n" for name in names) for names in ("451786", "451689", "4591786")
    )
    terminal = stopped_at(tmp_path, base=base, ours=ours, theirs=theirs)
    pieces = parse_conflicts(terminal.read("a.yaml").encode())
    [block] = [piece for piece in pieces if isinstance(piece, ConflictText)]
    assert b"- 6" in block.ours
    assert b"- 6" in block.theirs


@pytest.mark.slow
@pytest.mark.parametrize("marker", ["<<<<<<<", "======="])
@pytest.mark.parametrize(
    "versions", [("1", "2", "3"), ("a b c d", "b c a d", "b c d a")], ids=["value", "order"]
)
def test_a_comment_that_you_type_into_a_side_is_not_dropped(
    tmp_path: Path, versions: tuple[str, ...], marker: str
) -> None:
    base, ours, theirs = (
        "".join(
            f"- {{id: {name}}}\n" if name.isalpha() else f"n: {name}\n" for name in names.split()
        )
        for names in versions
    )
    terminal = stopped_at(tmp_path, base=base, ours=ours, theirs=theirs)
    terminal.write("a.yaml", re.sub(f"({marker}.*\n)", r"\1# typed\n", terminal.read("a.yaml")))
    terminal.run("resolve", "a.yaml", "--theirs", check=False)
    assert "# typed" in terminal.read("a.yaml")


@pytest.mark.slow
@pytest.mark.parametrize("option", ["--base", "--ours", "--theirs"])
@pytest.mark.parametrize(
    ("path", "template", "typed"),
    [
        ("a.json", '{"a": %s,\n"x": 0,\n"y": 0,\n"b": %s}\n', "55"),
        ("a.yaml", "a: %s\nx: 0\ny: 0\nb: %s\n", "20"),
        ("a.yaml", "a: %s\nx: 0\ny: 0\nb: %s\n", "10 # typed"),
        ("a.txt", "a %s\nx\ny\nb %s\n", "55"),
        ("a.csv", "id,n\na,%s\nx,0\ny,0\nb,%s\n", "55"),
    ],
    ids=["value", "value of another base", "comment", "text", "table"],
)
def test_what_you_type_into_the_base_is_not_dropped(
    tmp_path: Path, path: str, template: str, typed: str, option: str
) -> None:
    base, ours, theirs = (template % pair for pair in [(10, 20), (11, 21), (12, 22)])
    terminal = stopped_at(tmp_path, base=base, ours=ours, theirs=theirs, path=path)
    edited, count = re.subn(r"(\|{7}.*\n.*)10", rf"\g<1>{typed}", terminal.read(path))
    assert count == 1
    terminal.write(path, edited)
    refusal = terminal.run("resolve", path, option, check=False)
    assert "you have edited a conflict" in refusal.err
    assert terminal.read(path) == edited


@pytest.mark.slow
def test_a_base_that_undo_has_restored_is_no_edit_of_yours(tmp_path: Path) -> None:
    terminal = stopped(tmp_path, hosts(crow=8) | steps("lint"), hosts(crow=9) | steps("test"))
    terminal.run("resolve", "net.json", "--pointer", "/hosts/0/port", "--ours")
    terminal.run("undo")
    edit(terminal, '"old"', '"new"')
    terminal.run("resolve", "net.json", "--theirs")
    assert '"new"' in committed(terminal)


@pytest.mark.slow
@pytest.mark.parametrize("option", ["--ours", "--theirs", "--base", "--side=2"])
def test_a_side_of_an_order_says_that_the_items_of_both_stay(tmp_path: Path, option: str) -> None:
    terminal = stopped(tmp_path, *WRITTEN["order"])
    assert "keeps the items of both" in terminal.run("resolve", "net.json", option).err
    assert set(json.loads(committed(terminal))["steps"]) == {"fetch", "lint", "test", "ship"}


@pytest.mark.slow
def test_an_order_that_you_resolve_by_hand_needs_no_such_note(tmp_path: Path) -> None:
    terminal = stopped(tmp_path, *WRITTEN["order"])
    keep(terminal, "ours")
    assert "both" not in terminal.run("resolve", "net.json").err


@pytest.mark.slow
@each_side
def test_the_comments_of_the_writers_are_no_edit_of_yours(tmp_path: Path, side: str) -> None:
    ours, theirs = "a: 0\nl:\n# by us\n- 1\n- 2\n", "a: 0\nl:\n  # by them\n  k: 1\n"
    terminal = stopped_at(tmp_path, base="a: 0\nl: 0\n", ours=ours, theirs=theirs)
    assert terminal.read("a.yaml").count("# by") == 2
    terminal.write("a.yaml", terminal.read("a.yaml").replace("a: 0", "a: 1 # typed"))
    terminal.run("resolve", "a.yaml", f"--{side}")
    assert "a: 1 # typed" in terminal.read("a.yaml")


@pytest.mark.slow
def test_you_can_keep_both_lookalikes_by_hand_and_change_one(tmp_path: Path) -> None:
    terminal = stopped(tmp_path, *WRITTEN["look-alikes"])
    keep(terminal, "ours", "theirs")
    edit(terminal, '"port": 2', '"port": 3')
    assert committed(terminal) == text(hosts(1, 3))


@pytest.mark.slow
@each_kind
@each_side
def test_a_side_keeps_an_edit_beside_the_markers(tmp_path: Path, kind: str, side: str) -> None:
    terminal = stopped(tmp_path, *WRITTEN[kind])
    terminal.run("resolve", "net.json", f"--{side}")
    assert terminal.read("net.json") == text(side_of(kind, side))
    terminal.run("undo")
    edit(terminal, '"old"', '"new"')
    terminal.run("resolve", "net.json", f"--{side}")
    assert committed(terminal) == text(side_of(kind, side) | {"note": "new"})


@pytest.mark.slow
@pytest.mark.parametrize(
    ("kind", "both"), [("order", steps("lint", "test")), ("together", size(2, 2))]
)
def test_both_keeps_the_changes_of_both_sides(
    tmp_path: Path, kind: str, both: dict[str, Any]
) -> None:
    terminal = stopped(tmp_path, *WRITTEN[kind])
    assert "--both" in terminal.run("conflicts", check=False).out or kind == "order"
    terminal.run("resolve", "net.json", "--both")
    assert committed(terminal) == text(both)


@pytest.mark.slow
@each_kind
def test_the_markers_are_never_committed_and_abort_removes_them(tmp_path: Path, kind: str) -> None:
    ours, theirs = WRITTEN[kind]
    terminal = stopped(tmp_path, ours, theirs)
    assert "until its markers are gone" in terminal.run("status", check=False).out
    for command in ("commit -A -m done", "resolve net.json", "add net.json"):
        assert "still has conflict markers" in terminal.run(*command.split(), check=False).err
    terminal.run("merge", "--abort")
    assert files_in(tmp_path) == {"net.json": text(ours).encode(), ".pyvcs.toml": RULES.encode()}


@pytest.mark.parametrize(
    ("kind", "old", "new"),
    [
        ("look-alikes", '"port": 1', '"port": 7'),
        ("look-alikes", '"port": 1', '"port": 1}, {"host": "heron", "port": 2'),
        ("order", '"lint",', '"lint", "scan",'),
        ("order", '"lint",', ""),
        ("together", '"width": 2', '"width": 7'),
    ],
)
def test_an_edit_between_the_markers_is_not_dropped(
    tmp_path: Path, kind: str, old: str, new: str
) -> None:
    """Law: When pyvcs removes its markers from a file, it keeps what you have typed, or else it
    refuses.
    """
    terminal = stopped(tmp_path, *WRITTEN[kind])
    edit(terminal, old, new)
    files = files_in(tmp_path)
    refusal = terminal.run("resolve", "net.json", "--ours", check=False)
    assert "you have edited a conflict" in refusal.err
    assert files_in(tmp_path) == files


@pytest.mark.slow
@pytest.mark.parametrize(
    ("block", "result"), [(0, hosts(2, crow=8)), (1, hosts(1, crow=9))], ids=["value", "review"]
)
def test_you_decide_one_block_of_a_list_by_hand_and_take_a_side_in_the_other(
    tmp_path: Path, block: int, result: dict[str, Any]
) -> None:
    terminal = stopped(tmp_path, hosts(1, crow=8), hosts(2, crow=9))
    keep(terminal, "ours", block=block)
    terminal.run("resolve", "net.json", "--theirs")
    assert committed(terminal) == text(result)


@pytest.mark.slow
@pytest.mark.parametrize("note", ["old", "new"])
@pytest.mark.parametrize("first", range(3))
def test_the_other_conflicts_keep_their_markers(tmp_path: Path, first: int, note: str) -> None:
    terminal = stopped(tmp_path, hosts(1, crow=8) | steps("lint"), hosts(2, crow=9) | steps("test"))
    pointers = ["/hosts", "/hosts/0/port", "/steps"]
    edit(terminal, "old", note)
    for done, pointer in enumerate(pointers[first:] + pointers[:first]):
        assert len(blocks(terminal)) == len(pointers) - done
        terminal.run("resolve", "net.json", "--pointer", pointer, "--theirs")
    assert committed(terminal) == text(hosts(2, crow=9) | steps("test", "lint") | {"note": note})


@pytest.mark.slow
def test_a_hidden_side_is_spelled_as_its_writer_did(tmp_path: Path) -> None:
    terminal = stopped_at(tmp_path, base="land: DE\n", ours="land: [SE]\n", theirs="land: 'NO'\n")
    [block] = parse_conflicts(terminal.read("a.yaml").encode())
    assert block == ConflictText(b"land: DE\n", b"land: [SE]\n", b"land: 'NO'\n")
