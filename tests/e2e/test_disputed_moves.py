"""A card that the sides have in different lists is one conflict, however you resolve it.

Why one conflict? With a conflict in each list, two people can give opposite answers on different
replicas, and no refusal can prevent that. One conflict around both lists would drop the other edits
in them. A card without an id still gets two conflicts, because we can't recognize it for certain
once it is edited.
"""

import json
import re
from pathlib import Path
from typing import Any

import pytest
import yaml

from pyvcs import Repository
from pyvcs.errors import InvalidValue, WouldConflict
from pyvcs.merge import ABSENT, SeveralItems, merge_file, merge_json
from support.boards import (
    BOARDS,
    JAM,
    TEA,
    as_files,
    board,
    cards_by_list,
    diverged,
    diverged_on_board,
)
from support.terminals.terminal import Terminal

_BLOCK = re.compile(r"(?ms)^<{7}.*?\n(.*?)^(?:\|{7}.*?)?^={7}\n(.*?)^>{7}.*?\n")
SIDES = {"ours": 1, "theirs": 2}


def by_hand(text: str, *sides: str) -> str:
    """Keep one side of each block of markers. The last of the `sides` goes on to the end."""
    waiting = iter(sides)
    return _BLOCK.sub(lambda block: block[SIDES[next(waiting, sides[-1])]], text)


def written(path: str, **lists: list[Any]) -> str:
    """Return a board as people write it. Its JSON has one line for each card."""
    columns = {"todo": [], "doing": [], "review": [JAM], "done": []} | lists
    if path.endswith(".yaml"):
        return yaml.safe_dump(columns, sort_keys=False)
    text = json.dumps(columns, indent=2) + "\n"
    return re.sub(r'(?s)\{\s*"id".*?\}', lambda card: json.dumps(json.loads(card[0])), text)


def stopped(folder: Path, name: str) -> Terminal:
    ada = diverged_on_board(folder, name)
    ada.run("pull", check=False)
    return ada


def stopped_in_git(folder: Path, path: str, base: str, ours: str, theirs: str) -> Terminal:
    ada = Terminal(folder)
    git = "git -c user.name=Ada -c user.email=ada@example.org"
    ada.type_line(f"{git} init -b main")
    ada.run("git", "install-driver")
    for text, switch in ((base, "-c other"), (theirs, "main"), (ours, "main")):
        ada.write(path, text)
        ada.type_line(f"git add -A && {git} commit -m edit && git switch {switch}")
    assert path in ada.type_line(f"{git} merge other").err
    return ada


def read(person: Terminal) -> Any:
    return json.loads(person.read("board.json"))


def expected(name: str, side: str) -> Any:
    """Return the version of a side. An edit that came without a move stays in either list."""
    if (name, side) == ("moved and edited", "ours"):
        return board(todo=[JAM], doing=[TEA | {"cups": 3}])
    return BOARDS[name][SIDES[side]]


@pytest.mark.slow
@pytest.mark.parametrize("side", SIDES)
@pytest.mark.parametrize("name", BOARDS)
def test_each_way_gives_the_board_of_that_side(tmp_path: Path, name: str, side: str) -> None:
    """Law: If the sides have a card with an id in different lists, that is one conflict. The file
    has the card once, whichever way you take a side.
    """
    ada = stopped(tmp_path, name)
    author = "Ada" if side == "ours" else "Ben"
    for options in ([f"--{side}"], ["--side", author], ["--tool", f"cp ${side.upper()} $MERGED"]):
        ada.run("resolve", "board.json", *options)
        assert read(ada) == expected(name, side)
        ada.run("undo")
    ada.write("board.json", by_hand(ada.read("board.json"), side))
    ada.run("commit", "-a", "-m", "merge")
    assert ada.run("conflicts", "--json").out.strip() == "[]"
    assert cards_by_list(read(ada)) == cards_by_list(expected(name, side))


@pytest.mark.git
@pytest.mark.slow
@pytest.mark.parametrize("side", SIDES)
@pytest.mark.parametrize("name", BOARDS)
def test_git_gets_the_board_of_that_side(tmp_path: Path, name: str, side: str) -> None:
    texts = (files["board.json"] for files in as_files(BOARDS[name]))
    ada = stopped_in_git(tmp_path, "board.json", *texts)
    marked = ada.read("board.json")
    assert cards_by_list(json.loads(by_hand(marked, side))) == cards_by_list(expected(name, side))
    ada.run("resolve", "board.json", f"--{side}")
    assert read(ada) == expected(name, side)


@pytest.mark.slow
def test_markers_surround_only_the_card_and_mixed_sides_stay_in_conflict(tmp_path: Path) -> None:
    ada = stopped(tmp_path, "columns as records")
    marked = ada.read("board.json")
    assert not any('"jam"' in block[0] for block in _BLOCK.finditer(marked))
    for sides in (("ours", "theirs"), ("theirs", "ours")):
        ada.write("board.json", by_hand(marked, *sides))
        assert ada.run("commit", "-a", "-m", "merge", check=False).code != 0
        assert "in several lists, or in none" in ada.run("conflicts", check=False).out


@pytest.mark.slow
@pytest.mark.parametrize("mix", [("ours", "theirs"), ("theirs", "ours")], ids=["twice", "nowhere"])
@pytest.mark.parametrize("path", ["b.json", "b.yaml"])
@pytest.mark.parametrize("cups", [(1, 1), (3, 4)], ids=["moved", "edited"])
def test_a_side_puts_the_card_into_one_list_after_mixed_sides(
    tmp_path: Path, cups: tuple[int, int], path: str, mix: tuple[str, str]
) -> None:
    ours, theirs = (TEA | {"cups": count} for count in cups)
    texts = [written(path, **lists) for lists in ({"todo": [TEA]}, {"doing": [ours]})]
    texts.append(written(path, done=[theirs]))
    ada = diverged(tmp_path, *({path: text} for text in texts))
    ada.run("pull", check=False)
    ada.write(path, by_hand(ada.read(path), *mix))
    assert f"resolve {path} --ours`" in ada.run("commit", "-a", "-m", "merge", check=False).err
    for side, index in SIDES.items():
        ada.run("resolve", path, f"--{side}")
        assert ada.read(path) == texts[index]
        ada.run("undo")


@pytest.mark.slow
@pytest.mark.parametrize("path", ["b.json", "b.yaml"])
def test_moved_cards_keep_their_text(tmp_path: Path, path: str) -> None:
    rye = {"id": "r", "text": "rye"}
    base = written(path, todo=[TEA, rye])
    sides = written(path, doing=[TEA], done=[rye]), written(path, doing=[rye], done=[TEA])
    ada = diverged(tmp_path, *({path: text} for text in (base, *sides)))
    ada.run("pull", check=False)
    marked = ada.read(path)
    merged = merge_file(path, base=base.encode(), ours=sides[0].encode(), theirs=sides[1].encode())
    for side, text in zip(SIDES, sides, strict=True):
        assert by_hand(marked, side) == text
        assert merged.take(side) == text.encode()
        ada.run("resolve", path, f"--{side}")
        assert ada.read(path) == text
        ada.run("undo")


@pytest.mark.git
@pytest.mark.slow
@pytest.mark.parametrize("path", ["b.json", "b.yaml"])
def test_in_git_a_card_keeps_its_text(tmp_path: Path, path: str) -> None:
    texts = [written(path, **{name: [TEA]}) for name in ("todo", "doing", "done")]
    ada = stopped_in_git(tmp_path, path, *texts)
    marked = ada.read(path)
    assert [by_hand(marked, side) for side in SIDES] == texts[1:]
    ada.run("resolve", path, "--ours")
    assert ada.read(path) == texts[1]


@pytest.mark.slow
def test_conflicts_lists_the_pointer_of_each_list(tmp_path: Path) -> None:
    ada = diverged_on_board(tmp_path, "columns as records")
    ada.run("sync", "--no-stop-on-conflict", check=False)
    [move] = json.loads(ada.run("conflicts", "--json", check=False).out)
    assert (move["kind"], move["base"]) == ("move", '"/columns/0/cards"')
    assert move["sides"][move["ours"]]["text"] == '"/columns/1/cards"'
    assert move["pointer"].startswith(json.loads(move["sides"][move["in_file"]]["text"]))
    listed = ada.run("conflicts", check=False).out
    assert "Ada and Ben both moved /columns/" in listed
    assert re.search(r'theirs: "/columns/2/cards".*\n +in the record with id "done"', listed)
    assert "--value" not in listed


@pytest.mark.slow
def test_a_value_must_be_the_pointer_of_one_of_the_lists(tmp_path: Path) -> None:
    ada = stopped(tmp_path, "both edited")
    marked = ada.read("board.json")
    conflicts = json.loads(ada.run("conflicts", "--json", check=False).out)
    [move] = (each for each in conflicts if each["kind"] == "move")
    assert "Ada moved /doing/0 in board.json to another list, but Ben" in move["message"]
    command = "resolve", "board.json", "--value"
    assert "choose one with" in ada.run(*command, '"/todo"', check=False).err
    for value in (json.dumps(TEA), '"/done"', '["done"]'):
        refusal = ada.run(*command, value, "--id", move["id"], check=False)
        assert "only asks which list has that item" in refusal.err
    assert ada.read("board.json") == marked
    ada.run(*command, '"/todo"', "--id", move["id"])
    ada.run("resolve", "board.json", "--both")
    assert read(ada) == board(todo=[TEA | {"cups": 3, "paid": True}, JAM])


@pytest.mark.slow
@pytest.mark.parametrize("later", [board(todo=[JAM], later=[TEA]), board(todo=[JAM])])
def test_a_side_is_refused_after_a_later_move_or_deletion(tmp_path: Path, later: Any) -> None:
    ada = diverged_on_board(tmp_path, "moved apart")
    ada.run("sync", "--no-stop-on-conflict", check=False)
    ada.commit("postpone", as_files([later])[0], check=False)
    assert ada.run("resolve", "board.json", "--ours", check=False).code == 1
    assert read(ada) == later
    ada.run("resolve", "board.json")


@pytest.mark.slow
def test_both_is_refused_for_a_move_with_a_hint_that_keeps_both_edits(tmp_path: Path) -> None:
    ada = stopped(tmp_path, "both edited")
    refusal = ada.run("resolve", "board.json", "--both", check=False).err
    assert "can be in only one list" in refusal
    move = re.search(r"--id (\w+)", refusal)
    assert move
    ada.run("resolve", "board.json", "--id", move[1], "--ours")
    ada.run("resolve", "board.json", "--both")
    assert read(ada) == board(todo=[JAM], doing=[TEA | {"paid": True, "cups": 3}])


def test_merge_file_prints_the_pointers_of_the_lists(tmp_path: Path) -> None:
    ada = Terminal(tmp_path)
    for name, files in zip("bot", as_files(BOARDS["moved apart"]), strict=True):
        ada.write(f"{name}.json", files["board.json"])
    printed = ada.run("merge-file", "o.json", "b.json", "t.json", "--json", check=False).out
    [move] = json.loads(printed)["conflicts"]
    versions = [json.loads(move[name]) for name in ("base", "ours", "theirs")]
    assert (move["kind"], versions) == ("move", ["/todo", "/doing", "/done"])


@pytest.mark.slow
@pytest.mark.parametrize("name", BOARDS)
def test_a_save_has_the_sides_and_results_of_merge_json(tmp_path: Path, name: str) -> None:
    base, ours, theirs = BOARDS[name]
    merged = merge_json(base=base, ours=ours, theirs=theirs)
    for side in SIDES:
        Terminal.init(tmp_path / side).run("config", "user.name", "Ada")
        repository = Repository.open(tmp_path / side)
        repository.config.set("user.email", "ada@example.org")
        first = repository.save({"a.json": base}, "base").merged
        repository.save({"a.json": theirs}, "theirs", onto=first)
        with pytest.raises(WouldConflict) as refusal:
            repository.save({"a.json": ours}, "ours", onto=first, on_conflict="raise")
        asked = refusal.value.conflicts
        moves = (each for each in (*asked, *merged.conflicts) if each.kind == "move")
        stored, pure = ((each.base, each.ours, each.theirs, each.shown) for each in moves)
        assert stored == pure
        choices = {each.fingerprint: side for each in asked}
        repository.save({"a.json": ours}, "ours", onto=first, choices=choices)
        assert repository.read_json("a.json") == merged.take(side) == expected(name, side)


@pytest.mark.slow
def test_a_program_cannot_replace_the_card_with_a_value(tmp_path: Path) -> None:
    base, ours, theirs = BOARDS["moved apart"]
    merged = merge_json(base=base, ours=ours, theirs=theirs)
    ada = diverged_on_board(tmp_path, "moved apart")
    ada.run("sync", "--no-stop-on-conflict", check=False)
    repository = Repository.open(ada.folder)
    [move] = repository.conflicts()
    for value in (TEA, ABSENT, "/nowhere", SeveralItems([TEA, TEA])):
        with pytest.raises(InvalidValue):
            merged.take(lambda _, value=value: value)
        with pytest.raises(InvalidValue):
            repository.resolve(move, value=value)
    repository.resolve(move, value="/todo")
    assert repository.read_json("board.json") == merged.take(lambda _: "/todo") == base
