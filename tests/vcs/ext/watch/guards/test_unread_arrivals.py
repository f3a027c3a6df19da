"""What a stale save overwrites becomes a conflict. If it has no edit, only reads can tell.

Access times only add what the content can't show, because any backup or search reads a file. We pin
a file with a descriptor and not with a hard link, because `gzip` refuses a file with a second name.
"""

import json
import os
import subprocess
import sys
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

import pytest

from pyvcs.ext.watch.auto_commit import AutoCommitter
from pyvcs.ext.watch.guards import overwritten_versions, unread_arrivals
from pyvcs.objects.codec import encode, oid_of
from pyvcs.operations.update_files.update_worktree import update_worktree
from pyvcs.refs.ref import Refs
from pyvcs.replica import Replica
from pyvcs.transaction import Transaction
from pyvcs.worktree import unread
from pyvcs.worktree.update.replace_files import FileWriter, Replacement
from support.terminals.watched_machines import Machine, two_machines
from support.waiting import wait_until

OLD = "Packing\n\ntent\n\nstove\n"
ARRIVED = OLD + "passports\n"
STALE = OLD.replace("tent", "tent and pegs")
BOTH = STALE + "passports\n"

Pair = tuple[Machine, Machine]
Save = Callable[[Machine, str, str], None]


@pytest.fixture
def pair(tmp_path: Path) -> Iterator[Pair]:
    probe = tmp_path / "probe"
    probe.write_text("x")
    unread.mark_unread([os.fsencode(probe)])
    if not unread.is_unread(probe.stat()):
        pytest.skip("this disk doesn't record reads")
    with two_machines(tmp_path, {"trip.md": OLD, "other.md": "other\n"}) as machines:
        yield machines


def arrive(pair: Pair, content: str | bytes = ARRIVED, name: str = "trip.md") -> None:
    """Edit a file on the laptop, and let it reach the running watcher of the desktop."""
    laptop, desktop = pair
    if (laptop.folder / name).exists():
        (laptop.folder / name).read_bytes()
    laptop.write(name, content)
    laptop.once()
    desktop.round()


def by_rename(machine: Machine, name: str, content: str) -> None:
    machine.write("../new", content)
    (machine.folder / "../new").replace(machine.folder / name)


def has_conflict(machine: Machine) -> bool:
    return bool(conflicts(machine))


def conflicts(machine: Machine) -> list[object]:
    listed: list[object] = json.loads(machine.run("conflicts", "--json", check=False).out)
    return listed


@pytest.mark.parametrize("save", [Machine.write, pytest.param(by_rename, marks=pytest.mark.slow)])
def test_the_file_keeps_the_save_and_a_conflict_what_had_arrived(pair: Pair, save: Save) -> None:
    """Law: If a save is stale, a watcher keeps what had arrived in a conflict."""
    laptop, desktop = pair
    arrive(pair)
    save(desktop, "trip.md", STALE)
    desktop.round()
    laptop.once()
    [warning] = desktop.warnings
    for machine in pair:
        assert machine.read("trip.md") == STALE
        shown = machine.type_line(warning.split("`")[1]).out
        assert all(text in shown for text in ("passports", "on laptop", "on desktop"))


@pytest.mark.slow
@pytest.mark.parametrize(
    ("where", "side", "result"),
    [
        (1, "--theirs", BOTH),
        (1, "--ours", STALE),
        (1, "--both", BOTH),
        (0, "--ours", BOTH),
        (0, "--theirs", STALE),
    ],
)
def test_either_machine_can_take_either_side(
    pair: Pair, where: int, side: str, result: str
) -> None:
    laptop, desktop = pair
    arrive(pair)
    desktop.write("trip.md", STALE)
    desktop.round()
    laptop.once()
    pair[where].run("resolve", side, "trip.md")
    for machine in (*pair, *pair):
        machine.round()
    assert laptop.read("trip.md") == desktop.read("trip.md") == result
    assert not has_conflict(laptop)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("name", "old", "arrived", "saved", "resolved"),
    [
        ("a.txt", "a\nb\n", "a\nb\nc\n", "a\nb\n", "a\nb\nc\n"),
        ("a.txt", "a\nb\nc\n", "a\nb\n", "a\nb\nc\n", "a\nb\n"),
        ("a.txt", "a\nb\nc\nd\n", "a\nb\nc\n", "A\nb\nc\nd\n", "A\nb\nc\n"),
        ("a.txt", "a\n\nx=1\n", "a\n\nx=2\n", "A\n\nx=3\n", "A\n\nx=2\n"),
        ("a.txt", "a\n\nb", "a\n\nb\nc", "A\n\nb", "A\n\nb\nc"),
        ("a.txt", "a\r\n\r\nb\r\n", "a\r\n\r\nB\r\n", "A\r\n\r\nb\r\n", "A\r\n\r\nB\r\n"),
        ("a.txt", "a\n", "a\nb\n", "", "b\n"),
        ("a.md", "Go. Now.\n", "Go. Today.\n", "Run. Now.\n", "Run. Today.\n"),
        ("a.json", '{"a": 1, "b": 1}', '{"a": 1, "b": 2}', '{"a": 2, "b": 1}', '{"a": 2, "b": 2}'),
        ("a.json", '{"a": 1, "b": 1}', '{"a": 1, "b": 2}', '{"a": 2, "b": 3}', '{"a": 2, "b": 2}'),
        ("a.csv", "n,x\na,1\n", "n,x\na,1\nb,2\n", "n,x\na,5\n", "n,x\na,5\nb,2\n"),
        ("a.odt", "\0old", "\0arrived", "\0saved", "\0arrived"),
    ],
)
def test_their_side_brings_back_what_had_arrived_and_keeps_your_other_edits(
    pair: Pair, name: str, old: str, arrived: str, saved: str, resolved: str
) -> None:
    _, desktop = pair
    arrive(pair, old, name)
    desktop.read(name)
    arrive(pair, arrived, name)
    by_rename(desktop, name, saved)
    desktop.round()
    assert (desktop.folder / name).read_bytes() == saved.encode()
    desktop.run("resolve", "--theirs", name)
    assert (desktop.folder / name).read_bytes() == resolved.encode()


@pytest.mark.slow
def test_a_new_note_does_not_replace_one_that_has_just_arrived(pair: Pair) -> None:
    _, desktop = pair
    arrive(pair, "Written on the train\n", "monday.md")
    desktop.write("monday.md", "A quiet day at the desk\n")
    desktop.round()
    assert "on the train" in desktop.run("conflicts", check=False).out


@pytest.mark.slow
def test_arrivals_and_saves_in_a_row_end_in_one_conflict_file(pair: Pair) -> None:
    _, desktop = pair
    arrive(pair)
    arrive(pair, "Maps\n\n" + ARRIVED)
    desktop.run("diff", "main~2")
    for saved in (OLD.replace("tent", "tent!"), STALE):
        by_rename(desktop, "trip.md", saved)
        desktop.round()
    pair[0].once()
    arrive(pair, STALE.replace("Packing\n", "Packing\n\nsocks\n"))
    by_rename(desktop, "trip.md", STALE)
    desktop.round()
    assert desktop.read("trip.md") == STALE
    [file] = desktop.folder.glob("*.conflict")
    assert all(line in file.read_text() for line in ("Maps", "socks", "passports"))


@pytest.mark.slow
def test_an_arrival_that_was_merged_with_uncommitted_edits_is_kept(pair: Pair) -> None:
    laptop, desktop = pair
    laptop.write("trip.md", ARRIVED)
    laptop.once()
    desktop.write("trip.md", STALE)
    desktop.run("sync")
    desktop.round()
    assert desktop.committed("trip.md") == BOTH
    by_rename(desktop, "trip.md", STALE.upper())
    desktop.round()
    assert "passports" in desktop.run("conflicts", check=False).out


@pytest.mark.slow
@pytest.mark.parametrize("save", [Machine.write, by_rename])
@pytest.mark.parametrize("has_read", [False, True])
def test_more_may_arrive_before_the_save_is_committed(
    pair: Pair, save: Save, *, has_read: bool
) -> None:
    laptop, desktop = pair
    arrive(pair)
    if has_read:
        desktop.read("trip.md")
    save(desktop, "trip.md", STALE)
    for title in ("Bags", "Luggage"):
        laptop.write("trip.md", ARRIVED.replace("Packing", title))
        laptop.once()
        desktop.run("sync")
        follow(desktop)
    desktop.round()
    assert desktop.read("trip.md") == STALE.replace("Packing", "Luggage")
    desktop.run("resolve", "--theirs", "trip.md")
    assert desktop.read("trip.md") == BOTH.replace("Packing", "Luggage")


@pytest.mark.slow
@pytest.mark.parametrize("has_read", [False, True])
def test_a_save_without_an_edit_may_be_merged_with_what_arrives_next(
    pair: Pair, *, has_read: bool
) -> None:
    laptop, desktop = pair
    arrive(pair)
    if has_read:
        desktop.read("trip.md")
    by_rename(desktop, "trip.md", OLD)
    laptop.write("trip.md", ARRIVED.replace("Packing", "Bags"))
    laptop.once()
    desktop.run("sync")
    desktop.round()
    assert ("passports" in shown_conflicts(desktop)) != has_read


@pytest.mark.slow
@pytest.mark.parametrize("is_committed", [False, True])
def test_a_second_stale_save_keeps_what_was_merged_into_the_first(
    pair: Pair, *, is_committed: bool
) -> None:
    laptop, desktop = pair
    arrive(pair)
    desktop.write("trip.md", STALE)
    laptop.write("trip.md", "maps\n\n" + ARRIVED)
    laptop.once()
    desktop.run("sync")
    if is_committed:
        desktop.round()
    desktop.read("trip.md")
    desktop.write("trip.md", STALE.replace("pegs", "poles"))
    desktop.round()
    desktop.run("resolve", "--theirs", "trip.md")
    assert desktop.read("trip.md") == "maps\n\n" + BOTH.replace("pegs", "poles")


@pytest.mark.slow
def test_what_arrives_next_may_lack_the_same_line(pair: Pair) -> None:
    laptop, desktop = pair
    arrive(pair)
    desktop.write("trip.md", STALE)
    laptop.write("trip.md", OLD.replace("Packing", "Bags"))
    laptop.once()
    desktop.run("sync")
    desktop.round()
    assert "passports" in shown_conflicts(desktop)


@pytest.mark.slow
def test_what_arrives_next_may_conflict_with_the_save(pair: Pair) -> None:
    laptop, desktop = pair
    arrive(pair)
    desktop.write("trip.md", STALE)
    newest = ARRIVED.replace("tent", "hut")
    laptop.write("trip.md", newest)
    laptop.once()
    desktop.run("sync", check=False)
    desktop.round()
    shown = desktop.run("conflicts", check=False).out
    assert all(text in shown for text in ("passports", "hut", "pegs")), shown
    laptop.once()
    laptop.run("resolve", "--ours", "trip.md")
    assert laptop.read("trip.md") == newest


@pytest.mark.slow
@pytest.mark.parametrize("save", [Machine.write, by_rename])
@pytest.mark.parametrize("has_read", [False, True])
def test_what_you_have_pulled_by_hand_is_kept_too(
    pair: Pair, save: Save, *, has_read: bool
) -> None:
    laptop, desktop = pair
    desktop.poll()
    laptop.write("trip.md", ARRIVED)
    laptop.once()
    desktop.run("pull")
    desktop.poll()
    if has_read:
        desktop.read("trip.md")
    save(desktop, "trip.md", OLD)
    desktop.round()
    assert ("passports" in shown_conflicts(desktop)) != has_read


@pytest.mark.slow
@pytest.mark.parametrize("restarts", [False, True])
def test_every_unread_file_is_guarded(pair: Pair, *, restarts: bool) -> None:
    """Law: A running watcher keeps any version that is overwritten after its next look, if no
    program has read it, even if the save doesn't look stale. That needs Linux, and a disk that
    records reads.
    """
    laptop, desktop = pair
    names = [f"{number}.md" for number in range(6)]
    for name in names:
        laptop.write(name, f"{name} from the train\n")
    arrive(pair)
    assert {file.stat().st_nlink for file in desktop.folder.glob("*.md")} == {1}  # for `gzip`
    if restarts:
        restart(desktop)
        desktop.round()
    for name in names[::5]:
        desktop.read(name)
    for name in names:
        by_rename(desktop, name, "from the desk\n")
    desktop.round()
    shown = shown_conflicts(desktop)
    assert [name for name in names if f"{name} from the train" in shown] == names[1:5]


@pytest.mark.slow
def test_a_read_after_the_watcher_has_seen_the_save_changes_nothing(pair: Pair) -> None:
    _, desktop = pair
    arrive(pair)
    desktop.write("trip.md", OLD)
    desktop.poll()
    desktop.read("trip.md")
    desktop.round()
    assert has_conflict(desktop)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("save", "content", "is_kept"),
    [(Machine.write, OLD, True), (by_rename, OLD, False), (by_rename, STALE, True)],
)
def test_a_watcher_that_was_off_needs_an_edit_to_judge_a_save_by_rename(
    pair: Pair, save: Save, content: str, *, is_kept: bool
) -> None:
    laptop, desktop = pair
    laptop.write("trip.md", ARRIVED)
    laptop.once()
    desktop.once()
    save(desktop, "trip.md", content)
    desktop.once()
    assert has_conflict(desktop) == is_kept


@pytest.mark.slow
def test_only_what_has_arrived_since_the_editor_loaded_the_file_is_kept(pair: Pair) -> None:
    _, desktop = pair
    arrive(pair)
    desktop.read("trip.md")
    arrive(pair, "Maps\n\n" + ARRIVED)
    desktop.write("trip.md", BOTH.replace("stove\n", ""))
    desktop.round()
    desktop.run("resolve", "--theirs", "trip.md")
    assert desktop.read("trip.md") == "Maps\n\n" + BOTH.replace("stove\n", "")


# -- whatever else happens before the save is committed ------------------------------------------


@pytest.mark.slow
@pytest.mark.parametrize("is_pushed", [False, True])
@pytest.mark.parametrize("reloads", [False, True])
def test_a_save_by_rename_may_come_before_the_sync_has_ended(
    pair: Pair, monkeypatch: pytest.MonkeyPatch, *, reloads: bool, is_pushed: bool
) -> None:
    laptop, desktop = pair
    put_all = FileWriter.put_all

    def put_and_save(writer: FileWriter, files: list[Replacement]) -> None:
        put_all(writer, files)
        if reloads:
            assert desktop.read("trip.md") == ARRIVED
        by_rename(desktop, "trip.md", STALE)

    laptop.write("trip.md", ARRIVED)
    laptop.once()
    if is_pushed:
        laptop.run("sync", "--push", "../desktop")
    with monkeypatch.context() as patch:
        patch.setattr(FileWriter, "put_all", put_and_save)
        desktop.once()
    desktop.once()
    assert desktop.committed("trip.md") == STALE
    assert "passports" in shown_conflicts(desktop)


@pytest.mark.slow
@pytest.mark.parametrize("reloads", [False, True])
def test_a_file_is_pinned_before_an_editor_can_replace_it(
    pair: Pair, monkeypatch: pytest.MonkeyPatch, *, reloads: bool
) -> None:
    laptop, desktop = pair
    put_all = FileWriter.put_all

    def put_and_save(writer: FileWriter, files: list[Replacement]) -> None:
        monkeypatch.setattr(FileWriter, "put_all", put_all)
        put_all(writer, files)
        if reloads:
            assert desktop.read("trip.md") == ARRIVED
        by_rename(desktop, "trip.md", OLD)

    laptop.write("trip.md", ARRIVED)
    laptop.once()
    laptop.run("sync", "--push", "../desktop")
    monkeypatch.setattr(FileWriter, "put_all", put_and_save)
    with (
        desktop.inside(),
        Replica.open(desktop.folder) as replica,
        desktop.committer.unread.following(replica),
    ):
        update_worktree(replica)
    desktop.round()
    assert desktop.committed("trip.md") == OLD
    assert ("passports" in shown_conflicts(desktop)) != reloads


def follow(machine: Machine) -> None:
    """Let the running watcher look at what has arrived, but commit nothing."""
    with machine.inside(), Replica.open(machine.folder) as replica:
        machine.committer.unread.update(replica)


def restart(machine: Machine) -> None:
    machine.committer = AutoCommitter()


def shown_conflicts(machine: Machine) -> str:
    return machine.run("conflicts", check=False).out


@pytest.mark.slow
@pytest.mark.parametrize("save", [Machine.write, by_rename])
@pytest.mark.parametrize(
    "command",
    [
        "chmod +x trip.md",
        "chmod 600 trip.md",
        "ln trip.md ../link",
        "echo maps >> trip.md",
        "mv trip.md ../away && mv ../away trip.md",
    ],
)
def test_an_arrival_stays_unread_through(pair: Pair, command: str, save: Save) -> None:
    _, desktop = pair
    arrive(pair)
    assert desktop.type_line(command).code == 0
    desktop.round()
    save(desktop, "trip.md", OLD)
    desktop.round()
    assert "passports" in shown_conflicts(desktop)


@pytest.mark.slow
@pytest.mark.parametrize("where", [0, 1])
@pytest.mark.parametrize("is_saved_first", [False, True])
def test_the_file_may_be_renamed(pair: Pair, where: int, *, is_saved_first: bool) -> None:
    laptop, desktop = pair
    arrive(pair)
    if is_saved_first:
        by_rename(desktop, "trip.md", STALE.replace(" and pegs", "s"))
    (pair[where].folder / "trip.md").rename(pair[where].folder / "june.md")
    laptop.once()
    desktop.run("sync")
    desktop.round()
    if not is_saved_first:
        by_rename(desktop, "june.md", STALE.replace(" and pegs", "s"))
        desktop.round()
    desktop.run("resolve", "--theirs", "june.md")
    assert desktop.read("june.md") == ARRIVED.replace("tent", "tents")


@pytest.mark.slow
@pytest.mark.parametrize(
    "steps",
    [
        "delete, passports",
        "passports, delete, maps",
        "rename, passports",
        "rename, passports, maps",
        "rename, passports, commit",
        "passports, rename, maps",
        "passports, rename, commit, maps",
        "passports, rename, append, commit",
        "passports, append, maps",
        "passports, chmod, append, commit",
        "passports, shorten, append, commit",
    ],
)
def test_an_old_copy_undoes_no_arrival_whatever_has_happened_since(pair: Pair, steps: str) -> None:
    """The laptop sends lines, deletes, shortens and runs chmod. The rest happens on the desktop."""
    laptop, desktop = pair
    name, text = "trip.md", OLD
    for step in steps.split(", "):
        match step:
            case "rename":
                name = (desktop.folder / name).rename(desktop.folder / "june.md").name
                continue
            case "append":
                desktop.type_line(f"echo rope >> {name}")
                continue
            case "commit":
                desktop.round()
                laptop.once()
                continue
            case "delete":
                (laptop.folder / name).unlink()
            case "chmod":
                laptop.type_line(f"chmod +x {name}")
            case _:
                text = text.removesuffix("stove\n") if step == "shorten" else f"{step}\n{text}"
                file = next(laptop.folder.glob("june.md"), laptop.folder / "trip.md")
                laptop.write(file.name, text)
        laptop.once()
        desktop.run("sync")
    assert "passports" in desktop.read(name)
    by_rename(desktop, name, OLD.replace("tent", "hat\ntent"))
    desktop.round()
    desktop.run("resolve", "--theirs", name)
    assert all(line in desktop.read(name) for line in ("hat", "passports"))


@pytest.mark.slow
@pytest.mark.parametrize("has_moved_on", [False, True])
def test_a_sync_may_be_interrupted(
    pair: Pair, monkeypatch: pytest.MonkeyPatch, *, has_moved_on: bool
) -> None:
    laptop, desktop = pair
    swap = Transaction._swap

    def interrupted(tx: Transaction, new: Refs, *rest: Any, **options: Any) -> Refs:
        is_update = new.position != tx.refs.position
        if has_moved_on or not is_update:
            new = swap(tx, new, *rest, **options)
        if is_update:
            raise KeyboardInterrupt
        return new

    if not has_moved_on:
        arrive(pair)
    laptop.write("trip.md", "maps\n" + ARRIVED)
    laptop.once()
    with monkeypatch.context() as patch:
        patch.setattr(Transaction, "_swap", interrupted)
        desktop.run("sync", check=False)
    assert ("maps" in desktop.read("trip.md")) == has_moved_on
    restart(desktop)
    by_rename(desktop, "trip.md", STALE)
    desktop.round()
    assert "passports" in shown_conflicts(desktop)


@pytest.mark.slow
def test_an_update_that_renames_a_conflict_file_resolves_nothing(pair: Pair) -> None:
    laptop, desktop = pair
    desktop.write("trip.md", OLD.replace("Packing", "Bags"))
    arrive(pair, OLD.replace("Packing", "Luggage"))
    laptop.once()
    old = desktop.read("trip.md")
    assert has_conflict(desktop)
    arrive(pair, old + "passports\n")
    desktop.write("trip.md", old.replace("tent", "tarp"))
    laptop.write("trip.md", old.replace("tent", "hut") + "passports\n")
    laptop.once()
    desktop.run("sync", check=False)
    desktop.round()
    assert all(text in shown_conflicts(desktop) for text in ("passports", "hut", "tarp", "Bags"))


@pytest.mark.slow
def test_the_watcher_may_restart_after_two_arrivals(pair: Pair) -> None:
    _, desktop = pair
    arrive(pair)
    arrive(pair, "Maps\n\n" + ARRIVED)
    restart(desktop)
    desktop.round()
    by_rename(desktop, "trip.md", STALE)
    desktop.round()
    desktop.run("resolve", "--theirs", "trip.md")
    assert desktop.read("trip.md") == "Maps\n\n" + BOTH


# -- whom it must not hurt -----------------------------------------------------------------------


@pytest.mark.slow
@pytest.mark.parametrize("save", [Machine.write, pytest.param(by_rename, marks=pytest.mark.slow)])
def test_you_can_delete_a_line_that_you_have_seen(pair: Pair, save: Save) -> None:
    _, desktop = pair
    arrive(pair)
    desktop.read("trip.md")
    save(desktop, "trip.md", OLD)
    desktop.round()
    assert desktop.committed("trip.md") == OLD
    assert not has_conflict(desktop)


@pytest.mark.slow
@pytest.mark.parametrize(
    "command",
    [
        "echo maps >> trip.md",
        "sed -i /passports/d trip.md",
        f"printf '{BOTH}' > trip.md",
        "printf 'Packing\n\npassports\ntent\n\nstove\n' > trip.md",
        "mv trip.md old.md && echo empty > trip.md",
        "rm trip.md",
        "chmod +x trip.md",
        "pyvcs restore --source main~1 trip.md",
        "pyvcs revert main",
    ],
)
def test_a_change_that_loses_nothing_unseen_is_no_conflict(pair: Pair, command: str) -> None:
    _, desktop = pair
    arrive(pair)
    assert desktop.type_line(command).code == 0
    desktop.round()
    assert not has_conflict(desktop)


@pytest.mark.slow
@pytest.mark.parametrize("command", ["echo maps >> trip.md", "chmod +x trip.md", "true"])
def test_you_can_delete_a_line_that_you_have_seen_before_a_crash(pair: Pair, command: str) -> None:
    _, desktop = pair
    arrive(pair)
    desktop.type_line(command)
    desktop.round()
    desktop.read("trip.md")
    restart(desktop)
    by_rename(desktop, "trip.md", desktop.read("trip.md").replace("passports\n", ""))
    desktop.round()
    assert not has_conflict(desktop)


@pytest.mark.slow
@pytest.mark.parametrize("command", ["rm trip.md", "echo maps >> trip.md"])
def test_you_can_delete_a_line_of_a_version_that_has_come_back(pair: Pair, command: str) -> None:
    laptop, desktop = pair
    arrive(pair)
    laptop.type_line(command)
    laptop.once()
    desktop.round()
    arrive(pair)
    desktop.write("trip.md", desktop.read("trip.md").replace("passports\n", ""))
    desktop.round()
    assert not has_conflict(desktop)


@pytest.mark.slow
def test_a_save_that_you_have_committed_on_a_private_branch_stays_there(pair: Pair) -> None:
    laptop, desktop = pair
    arrive(pair)
    desktop.write("trip.md", STALE)
    follow(desktop)
    for command in ("switch -c diary", "add trip.md", "commit -am private", "switch main"):
        desktop.run(*command.split())
    desktop.round()
    laptop.once()
    assert laptop.read("trip.md") == ARRIVED
    assert "private" not in laptop.run("log", "--all").out


@pytest.mark.slow
@pytest.mark.parametrize(
    "content",
    ["{", '{"format": 1, "files": [[1, 2, 3, 4]]}', '{"format": 1, "arrivals": ["x, trip.md"]}'],
)
def test_a_damaged_record_does_no_harm(pair: Pair, content: str) -> None:
    _, desktop = pair
    arrive(pair)
    restart(desktop)
    desktop.write(".pyvcs/unread", content)
    arrive(pair, "maps\n\n" + ARRIVED)
    desktop.write("trip.md", BOTH)
    desktop.round()
    assert "maps" in shown_conflicts(desktop)


@pytest.mark.slow
def test_the_record_of_rc7_is_read_and_its_links_are_removed(pair: Pair) -> None:
    _, desktop = pair
    arrive(pair)
    old, new = (f"FILE {oid_of(encode(text.encode()))}" for text in (OLD, ARRIVED))
    record = {"format": 1, "operation": 3, "files": [["trip.md", old, new, False]], "running": None}
    desktop.write(".pyvcs/unread", json.dumps(record))
    desktop.write(".pyvcs/unread-links/link", "")
    restart(desktop)
    desktop.write("trip.md", OLD)
    desktop.round()
    assert "passports" in shown_conflicts(desktop)
    assert not (desktop.folder / ".pyvcs/unread-links").exists()


@pytest.mark.slow
@pytest.mark.skipif(sys.platform != "linux", reason="only Linux marks unread files")
def test_pins_leave_the_watcher_descriptors_for_its_other_work() -> None:
    program = (
        "from resource import *\n"
        f"from {unread_arrivals.__name__} import _make_room\n"
        "setrlimit(RLIMIT_NOFILE, (1024, 2000))\n"
        "print(_make_room(1500), getrlimit(RLIMIT_NOFILE)[0])"
    )
    assert subprocess.check_output([sys.executable, "-c", program], text=True) == "1200 2000\n"


@pytest.mark.slow
@pytest.mark.parametrize("save", [Machine.write, by_rename])
def test_a_generator_may_write_the_same_bytes_before_you_edit(pair: Pair, save: Save) -> None:
    _, desktop = pair
    arrive(pair)
    save(desktop, "trip.md", ARRIVED)
    desktop.round()
    desktop.write("trip.md", desktop.read("trip.md").replace("passports\n", ""))
    desktop.round()
    assert not has_conflict(desktop)


@pytest.mark.slow
def test_a_line_that_a_generator_has_left_out_stays_out_through_later_merges(pair: Pair) -> None:
    laptop, desktop = pair
    arrive(pair)
    desktop.write("trip.md", STALE)
    desktop.round()
    for title, line in (("List", "tent and poles"), ("Our list", "tarp")):
        laptop.write("trip.md", title + "\n" + laptop.read("trip.md").partition("\n")[2])
        desktop.write("trip.md", desktop.read("trip.md").replace("tent", line, 1))
        for machine in (desktop, laptop, desktop):
            machine.round()
        assert title in desktop.read("trip.md")
        assert "passports" not in laptop.read("trip.md") + desktop.read("trip.md")
        assert "passports" in laptop.run("conflicts", check=False).out


@pytest.mark.slow
@pytest.mark.parametrize("start", ["", "\0"])
def test_programs_that_keep_overwriting_a_status_file_do_not_pile_up_conflicts(
    pair: Pair, monkeypatch: pytest.MonkeyPatch, start: str
) -> None:
    monkeypatch.setattr(overwritten_versions, "MAX_SIDES", 3)
    for number in range(8):
        for machine in pair:
            machine.round()
        pair[number % 2].write("status", f"{start}run {number}\n")
        pair[number % 2].round()
    assert pair[1].read("status") == f"{start}run 7\n"
    kept = "".join(file.read_text() for file in pair[1].folder.glob("status*conflict*"))
    assert kept.count("run") <= 4


@pytest.mark.slow
@pytest.mark.root
def test_a_disk_that_records_no_reads_gets_no_needless_conflict(tmp_path: Path) -> None:
    subprocess.run(["mount", "-t", "tmpfs", "-o", "noatime", "tmpfs", tmp_path], check=True)
    try:
        with two_machines(tmp_path, {"trip.md": OLD}) as pair:
            _, desktop = pair
            arrive(pair)
            desktop.write("trip.md", desktop.read("trip.md").replace("passports\n", ""))
            desktop.round()
            assert not has_conflict(desktop)
    finally:
        subprocess.run(["umount", "--lazy", tmp_path], check=True)


# -- with a real editor, and real watchers -------------------------------------------------------


@contextmanager
def started(machine: Machine, *command: str) -> Iterator[Callable[[str], None]]:
    """Run a program in a terminal of its own, and yield a function that types there."""
    keyboard, terminal = os.openpty()
    with (
        open(keyboard, "w", buffering=1) as keys,
        open(terminal, "wb") as tty,
        subprocess.Popen(
            command, cwd=machine.folder, env=machine.environ, stdin=tty, stdout=tty, stderr=tty
        ) as process,
    ):
        try:
            yield lambda line: print(line, file=keys)
        finally:
            process.kill()


def deliver(pair: Pair, name: str, content: str) -> None:
    """Write a file on the laptop, and wait until the desktop has it, without reading it there."""
    pair[0].write(name, content)
    file = pair[1].folder / name
    wait_until(lambda: file.exists() and file.stat().st_size == len(content), name)


@pytest.mark.slow
@pytest.mark.needs("vim")
@pytest.mark.parametrize("reloads", [False, True])
def test_vim_loses_no_line_between_two_watchers(pair: Pair, *, reloads: bool) -> None:
    laptop, desktop = pair
    watch = sys.executable, "-m", "pyvcs", "watch", "--every=0.1"
    vim = "vim", "-e", "-s", "-N", "-u", "NONE", "-i", "NONE", "-n", "trip.md"
    with started(laptop, *watch), started(desktop, *watch), started(desktop, *vim) as type_line:
        type_line("set backupskip= | call writefile([], '../loaded')")  # as outside of /tmp
        wait_until((desktop.folder / "../loaded").exists, "vim to load the file")
        deliver(pair, "trip.md", ARRIVED)
        deliver(pair, "sign.md", "a later round\n")
        if reloads:
            type_line("edit! | g/passports/d")
        type_line("write")
        type_line("y")  # "Do you really want to write to it?"
        wait_until(lambda: laptop.read("trip.md") == OLD, "the save to arrive")
        desktop.write("sign.md", desktop.read("sign.md") + "the end\n")
        wait_until(lambda: "the end" in laptop.read("sign.md"), "all commits to arrive")
    assert ("passports" in laptop.run("conflicts", check=False).out) != reloads
