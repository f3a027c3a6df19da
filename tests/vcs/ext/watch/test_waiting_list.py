"""You can always see what a watcher holds back, and `pyvcs add PATH` sends it."""

import json
import os
import re
from collections.abc import Iterator
from pathlib import Path

import pytest

from pyvcs import Repository
from pyvcs.ext.watch import auto_commit
from pyvcs.ext.watch.guards.settling import MAX_UNSETTLED_POLLS
from pyvcs.worktree.skipped import SkipReason
from pyvcs.worktree.unwanted_files import MANY_FILES
from support.people import ADA
from support.terminals.terminal import Terminal
from support.terminals.watched_machines import Machine, two_machines

pytestmark = pytest.mark.posix

KEY = f"-----BEGIN OPENSSH PRIVATE KEY-----\n{'A' * 64}\n"
FILES = {
    ".pyvcsignore": "/private/\n",
    "app/src/main.py": "print('shop')\n",
    **{f"notes/{name}.md": f"all about {name}\n" for name in "abcdef"},
}
Pair = tuple[Machine, Machine]


@pytest.fixture
def pair(tmp_path: Path) -> Iterator[Pair]:
    with two_machines(tmp_path, FILES) as machines:
        machines[0].write("private/diary", "dear diary\n")
        machines[0].write("../key", KEY)
        machines[0].once()
        yield machines


def listed(machine: Terminal) -> dict[str, SkipReason]:
    shape = json.loads(machine.run("status", "--json").out)
    entries = {each["path"]: SkipReason(each["reason"]) for each in shape["skipped"]}
    assert entries.keys().isdisjoint(each["path"] for each in shape["untracked"])
    return entries


def arrived(pair: Pair, path: str) -> str | None:
    """Sync both machines, and return the desktop's version of a file."""
    for machine in pair:
        machine.once()
    return pair[1].read(path) if (pair[1].folder / path).exists() else None


ACCIDENTS = [
    ("echo A=1 > .env", ".env", ".env", SkipReason.SECRET),
    ("cat ../key >> notes/a.md", "notes/a.md", "notes/a.md", SkipReason.SECRET),
    ("cp private/diary copy", "copy", "copy", SkipReason.COPY),
    ("mv private mine", "mine", "mine/diary", SkipReason.FORMERLY_IGNORED),
    (
        "echo a.md >> .pyvcs/exclude; echo more >> notes/a.md",
        *("notes/a.md", "notes/a.md", SkipReason.IGNORED),
    ),
    (": > .pyvcsignore; echo 1 > new", "new", "new", SkipReason.BROKEN_RULES),
    (": > .pyvcsignore", ".pyvcsignore", ".pyvcsignore", SkipReason.BROKEN_RULES),
    ("mkdir -p lib/.git lib/src; echo 1 > lib/src/a", "lib", "lib/src/a", SkipReason.NESTED),
    (r"printf 'SQLite format 3\0' > db; echo 1 > db-wal", "db", "db", SkipReason.BUSY),
    (
        f"mkdir album; for n in $(seq {MANY_FILES}); do echo $n > album/$n; done",
        *("album", "album/1", SkipReason.LARGE),
    ),
]


@pytest.mark.slow
@pytest.mark.parametrize(("command", "entry", "file", "reason"), ACCIDENTS)
def test_an_entry_is_listed_until_you_add_it(
    pair: Pair, command: str, entry: str, file: str, reason: SkipReason
) -> None:
    """Law: `status` shows each change that a watcher holds back, and `pyvcs add PATH` sends it."""
    laptop, _ = pair
    laptop.type_line(command)
    assert arrived(pair, file) == FILES.get(file)
    assert listed(laptop)[entry] is reason
    status = laptop.run("status").out
    assert "Untracked" not in status
    assert "`pyvcs add PATH`" in status
    assert status.count(reason.value) == 1

    laptop.run("add", ".", check=False)
    assert arrived(pair, file) == FILES.get(file)
    assert "whether staged or not" not in laptop.run("add", entry).err
    assert arrived(pair, file) == laptop.read(file)
    assert entry not in listed(laptop)


PRIVATE_CHANGES = [
    ("cat ../key >> notes/a.md", "notes/a.md"),
    ("echo a.md >> .pyvcs/exclude; echo more >> notes/a.md", "notes/a.md"),
    ("mv private/diary notes/a.md", "notes/a.md"),
    (": > .pyvcsignore", "private/diary"),
]


@pytest.mark.slow
@pytest.mark.parametrize("way", ["commit -am work", "commit -Am work", "add .; commit -m work", ""])
@pytest.mark.parametrize(("command", "file"), PRIVATE_CHANGES)
def test_no_other_commit_takes_a_private_change_unless_you_name_it(
    pair: Pair, command: str, file: str, way: str
) -> None:
    """Law: In a watched folder, no commit includes a pasted secret, the edit of an ignored file, or
    a new file below a broken ignore file, unless you name it.
    """
    laptop, _ = pair
    laptop.type_line(command)
    laptop.once()
    laptop.write("notes/b.md", "an ordinary edit\n")
    if way:
        results = [laptop.run(*each.split()) for each in way.split(";")]
        assert "not staged" in results[0].err or "not committed" in results[0].err
    else:
        with Repository.open(laptop.folder) as repository:
            repository.commit("work", author=ADA)
    assert laptop.committed("notes/b.md") == "an ordinary edit\n"
    assert arrived(pair, file) == FILES.get(file)

    laptop.run("commit", "-m", "on purpose", file)
    assert arrived(pair, file) == laptop.read(file)


def test_without_a_watcher_a_commit_takes_every_edit_as_in_git(tmp_path: Path) -> None:
    ann = Terminal.init(tmp_path / "ann")
    ann.commit("start", {"a": "1\n", "b": "1\n"})
    ann.commit("edits", {"a": KEY, "b": "2\n", ".gitignore": "b\n"})
    assert [ann.run("cat", f"main:{name}").out for name in "ab"] == [KEY, "2\n"]


@pytest.mark.slow
def test_the_hint_for_vanished_files_sends_no_key(pair: Pair) -> None:
    laptop, _ = pair
    laptop.type_line("cat ../key >> app/src/main.py")
    laptop.once()
    laptop.type_line("rm -r notes")
    assert "`pyvcs commit -am delete`" in laptop.once().err
    laptop.type_line("pyvcs commit -am delete")
    assert arrived(pair, "notes/a.md") is None
    assert arrived(pair, "app/src/main.py") == FILES["app/src/main.py"]


@pytest.mark.slow
def test_a_large_import_holds_back_only_its_own_folder(pair: Pair) -> None:
    laptop, _ = pair
    for number in range(MANY_FILES):
        laptop.write(f"notes/holiday/{number}.jpg", str(number))
    laptop.write("notes/pasted.png", "an image")
    assert arrived(pair, "notes/pasted.png") == "an image"
    assert listed(laptop) == {"notes/holiday": SkipReason.LARGE}


@pytest.mark.slow
def test_a_running_watcher_sends_a_renamed_git_project_in_one_commit(pair: Pair) -> None:
    laptop, desktop = pair
    laptop.type_line("mkdir app/.git; echo ref > app/.git/HEAD; mv app shop")
    laptop.round()
    assert laptop.committer.waiting == {
        b"shop": SkipReason.NESTED,
        b"app/src/main.py": SkipReason.TIED,
    }
    laptop.run("add", "shop")
    laptop.poll()
    assert "Rename app/src/main.py to shop/src/main.py" in laptop.run("log", "-1").out
    laptop.write("shop/src/later.py", "pass\n")
    laptop.round()
    desktop.once()
    assert not laptop.committer.waiting
    assert sorted(os.listdir(desktop.folder / "shop/src")) == ["later.py", "main.py"]
    assert not (desktop.folder / "shop/.git").exists()
    assert not (desktop.folder / "app").exists()
    desktop.write("shop/README", "a shop\n")
    desktop.once()
    laptop.write("shop/src/last.py", "pass\n")
    laptop.round()
    assert laptop.read("shop/README") == "a shop\n"
    assert laptop.committed("shop/src/last.py") == "pass\n"


@pytest.mark.slow
def test_a_deletion_waits_for_all_entries_that_came_with_it(pair: Pair) -> None:
    laptop, _ = pair
    laptop.type_line("rm notes/a.md; echo 1 > a.kdbx; echo 2 > b.kdbx")
    assert arrived(pair, "notes/a.md")
    laptop.run("add", "a.kdbx")
    assert arrived(pair, "notes/a.md")
    laptop.run("add", "b.kdbx")
    assert arrived(pair, "notes/a.md") is None


@pytest.mark.slow
def test_a_deletion_follows_a_renamed_entry_but_waits_for_no_later_one(pair: Pair) -> None:
    laptop, _ = pair
    for command in ("rm notes/a.md; echo 1 > a.kdbx", "mv a.kdbx b.kdbx", "echo A=1 > .env"):
        laptop.type_line(command)
        assert arrived(pair, "notes/a.md")
    laptop.run("add", "b.kdbx")
    assert arrived(pair, "notes/a.md") is None


@pytest.mark.slow
def test_you_can_add_only_the_deletion(pair: Pair) -> None:
    laptop, _ = pair
    laptop.type_line("rm notes/a.md; echo 1 > a.kdbx")
    laptop.once()
    assert listed(laptop)["notes/a.md"] is SkipReason.TIED
    laptop.run("add", "notes/a.md")
    assert arrived(pair, "notes/a.md") is None
    assert arrived(pair, "a.kdbx") is None


@pytest.mark.slow
def test_the_advice_of_a_pause_restores_only_what_has_vanished(pair: Pair) -> None:
    laptop, _ = pair
    laptop.commit("odd name", {"notes/[ab]*.md": "odd\n"})
    laptop.type_line("rm notes/*; : > notes/a.md; echo '# later' >> app/src/main.py")
    advice = re.findall("`(pyvcs restore .*?)`", laptop.once().err)[-1]
    laptop.type_line(advice)
    assert laptop.run("status", "--short").out == " M app/src/main.py\n"
    assert "Nothing to restore" in laptop.type_line(advice).err


@pytest.mark.slow
def test_a_release_does_not_confirm_that_most_files_are_gone(pair: Pair) -> None:
    laptop, _ = pair
    laptop.type_line("rm -r notes; echo A=1 > .env")
    laptop.once()
    laptop.run("add", ".env")
    assert "files have vanished" in laptop.once().err
    assert arrived(pair, "notes/a.md")


@pytest.mark.slow
@pytest.mark.parametrize(
    "commands",
    [
        "echo more >> notes/a.md; pyvcs add notes/a.md; cat ../key >> notes/a.md",
        "echo 1 > new; pyvcs add new; cat ../key >> new",
        "cat ../key >> notes/a.md; pyvcs add notes",
        "cp ../key new; pyvcs add new; pyvcs reset new",
        "cp ../key new; pyvcs add new; pyvcs undo",
        "cp ../key new; pyvcs commit -m oops new; pyvcs reset --soft HEAD~1",
        "cp ../key new; pyvcs add new; echo never mind > new",
        "mkdir -p lib/.git; cp ../key lib/key; echo 1 > lib/a; pyvcs add lib",
        "cp ../key private/key; pyvcs add -f private/key",
    ],
)
def test_staging_sends_no_key_that_you_have_not_released(pair: Pair, commands: str) -> None:
    """Law: Staging a change that a watcher holds back sends nothing, unless you name it
    to `add`.
    """
    laptop, desktop = pair
    laptop.type_line(commands)
    for machine in (laptop, laptop, desktop):
        machine.once()
    assert "PRIVATE KEY" not in desktop.run("log", "-p").out


@pytest.mark.slow
def test_one_file_of_a_folder_releases_no_other(pair: Pair) -> None:
    laptop, _ = pair
    laptop.type_line("echo 1 > private/post; mv private mine")
    laptop.once()
    laptop.run("add", "mine/post")
    assert arrived(pair, "mine/post") == "1\n"
    assert arrived(pair, "mine/diary") is None


@pytest.mark.slow
def test_the_first_watcher_sends_what_you_have_added_before(tmp_path: Path) -> None:
    ann = Terminal.init(tmp_path / "ann")
    ann.write(".env", "A=1\n")
    ann.run("add", ".env")
    assert "watcher" not in ann.run("status").out
    ann.run("watch", "--once", "--every=0.01", "../hub")
    assert ann.run("cat", "main:.env").out == "A=1\n"


@pytest.mark.slow
def test_a_file_that_keeps_changing_is_sent_as_you_have_added_it(pair: Pair) -> None:
    laptop, _ = pair
    for number in range(MAX_UNSETTLED_POLLS + 1):
        laptop.write("log", "x" * number)
        laptop.poll()
    assert laptop.committer.waiting == {b"log": SkipReason.BUSY}
    laptop.write("log", "added")
    laptop.run("add", "log")
    laptop.write("log", "half of the next line")
    laptop.poll()
    assert laptop.committed("log") == "added"


@pytest.mark.slow
def test_a_release_that_the_hook_refuses_delays_only_itself(pair: Pair) -> None:
    laptop, _ = pair
    laptop.write(".pyvcs/hooks/pre-commit", "#!/bin/sh\n! pyvcs diff --staged | grep -q A=1\n")
    (laptop.folder / ".pyvcs/hooks/pre-commit").chmod(0o755)
    laptop.type_line("echo A=1 > .env; pyvcs add .env; echo 1 > new")
    assert "the pre-commit hook stopped" in laptop.type_line("pyvcs watch --once --every 0.01").err
    assert laptop.committed("new") == "1\n"
    assert laptop.run("cat", "main:.env", check=False).code


@pytest.mark.parametrize("path", [".pyvcsignore", "notes/a.md"])
def test_a_file_that_is_emptied_after_the_poll_is_not_committed(
    pair: Pair, monkeypatch: pytest.MonkeyPatch, path: str
) -> None:
    """Law: A watcher commits a file only in the state that its guards have checked, or that you
    have added.
    """
    laptop, _ = pair
    commit = auto_commit.commit

    def commit_after_a_truncation(*arguments: object, **options: object) -> object:
        laptop.write(path, "")
        return commit(*arguments, **options)

    monkeypatch.setattr(auto_commit, "commit", commit_after_a_truncation)
    laptop.write(path, FILES[path] + "more\n")
    laptop.write("new", "1\n")
    laptop.poll()
    laptop.poll()
    assert (laptop.committed(path), laptop.committed("new")) == (FILES[path], "1\n")


@pytest.mark.slow
@pytest.mark.parametrize("command", [["add"], ["commit", "-m", "a price"]])
def test_recording_one_value_does_not_release_the_rest_of_its_file(pair: Pair, command) -> None:
    laptop, _ = pair
    laptop.write("shop.json", '{"price": 1, "key": ""}')
    assert arrived(pair, "shop.json") == '{"price": 1, "key": ""}'
    laptop.write("shop.json", json.dumps({"price": 2, "key": KEY}))
    laptop.once()
    assert listed(laptop) == {"shop.json": SkipReason.SECRET}
    laptop.run(*command, "shop.json", "--pointer", "/price")
    assert "PRIVATE" not in arrived(pair, "shop.json")
    assert "PRIVATE" not in arrived(pair, "shop.json")
    assert listed(laptop) == {"shop.json": SkipReason.SECRET}


@pytest.mark.slow
def test_add_by_pointer_warns_that_the_watcher_commits_the_rest(pair: Pair) -> None:
    laptop, _ = pair
    laptop.commit("a shop", {"shop.json": '{"price": 1, "n": 1}'})
    laptop.write("shop.json", '{"price": 2, "n": 2}')
    assert "whether staged or not" in laptop.run("add", "shop.json", "--pointer", "/price").err


@pytest.mark.slow
@pytest.mark.parametrize("command", [["add"], ["commit", "-m", "a price"]])
def test_recording_one_value_does_not_release_an_edit_that_was_ignored(pair: Pair, command) -> None:
    laptop, _ = pair
    laptop.write("shop.json", '{"price": 1, "pin": ""}')
    arrived(pair, "shop.json")
    laptop.write("private/shop.json", '{"price": 2, "pin": "1234"}')
    laptop.once()
    os.replace(laptop.folder / "private/shop.json", laptop.folder / "shop.json")
    laptop.once()
    assert listed(laptop) == {"shop.json": SkipReason.FORMERLY_IGNORED}
    laptop.run(*command, "shop.json", "--pointer", "/price", check=False)
    assert "1234" not in arrived(pair, "shop.json")
    assert "1234" not in arrived(pair, "shop.json")
