"""What was ignored stays out of commits unless you change its rule yourself."""

import json
import os
import shutil
from pathlib import Path

import pytest

from pyvcs.replica import Replica
from pyvcs.worktree.birth import birth_ns
from pyvcs.worktree.skip_record import RECORD
from pyvcs.worktree.stat_cache import UNKNOWN
from support.real_release import unpack_release, with_release
from support.terminals.terminal import Terminal
from support.waiting import wait_until


@pytest.fixture
def here(tmp_path: Path) -> Terminal:
    here = Terminal.init(tmp_path / "here")
    files = {".gitignore": "/app/cache/\n", "app/.gitignore": "local.json\n", "app/main.py": "1\n"}
    here.commit("first", files)
    here.run("clone", ".", "../there")
    for path in ("app/local.json", "app/cache/a", "app/cache/b"):
        here.write(path, "secret\n")
    return here


def receive(here: Terminal, *command: str) -> str:
    """Run a command in the other repository, and return the warnings of the next sync."""
    there = here.at(here.folder.parent / "there")
    there.run(*command)
    there.run("commit", "-A", "-m", "change")
    return here.run("sync", "../there").err


def new_files(here: Terminal) -> str:
    return here.run("status", "--short").out


@pytest.mark.slow
def test_a_file_that_its_ignore_file_leaves_behind_needs_to_be_named(here: Terminal) -> None:
    receive(here, "mv", "app", "shop")
    assert "app/local.json (was ignored" in here.run("status").out
    for paths in ([], ["."], ["app"]):
        assert "nothing to commit" in here.run("commit", "-Am", "x", *paths, check=False).err
    here.run("commit", "-m", "add", "app/local.json")
    assert here.run("cat", "main:app/local.json").out == "secret\n"


@pytest.mark.slow
def test_a_folder_stays_ignored_until_it_is_named_itself(here: Terminal) -> None:
    receive(here, "rm", ".gitignore")
    here.run("diff", "app/cache/a")
    assert new_files(here) == ""
    assert "2 files added" in here.run("commit", "-Am", "all", "app/cache").out
    here.write("app/cache/c", "")
    assert new_files(here) == "?? app/cache/c\n"


@pytest.mark.slow
def test_the_star_of_a_shell_releases_nothing(here: Terminal) -> None:
    receive(here, "rm", ".gitignore", "app/.gitignore")
    here.write("app/main.py", "2\n")
    here.run("commit", "-Am", "all", "app/cache", "app/local.json", "app/main.py")
    assert here.run("ls-files").out == "app/main.py\n"


@pytest.mark.slow
def test_add_force_does_not_deny_that_it_has_staged_a_file(here):
    receive(here, "rm", ".gitignore")
    done = here.run("add", "-f", "app/cache/a", "app/cache/b")
    assert "app/cache/a" in here.run("ls-files").out
    assert "not staged" not in done.err


@pytest.mark.slow
def test_you_can_name_one_file_of_a_formerly_ignored_folder(here: Terminal) -> None:
    receive(here, "rm", ".gitignore")
    assert "1 file added" in here.run("commit", "-m", "one file", "app/cache/a").out
    assert new_files(here) == ""
    assert "app/cache/b (was ignored" in here.run("status").out


@pytest.mark.slow
@pytest.mark.parametrize("folder", ["app/cache", "app/input"], ids=["named", "renamed"])
def test_a_folder_that_gets_committed_files_keeps_yours_out(here: Terminal, folder: str) -> None:
    here.write("../there/app/cache/sample", "1\n")
    here.write("../there/.gitignore", "")
    receive(here, "status")
    if folder != "app/cache":
        here.run("status")
        (here.folder / "app/cache").rename(here.folder / folder)
    here.write(f"{folder}/sample", "2\n")
    assert f"{folder}/a, {folder}/b (was ignored" in here.run("commit", "-Am", "x", folder).err
    here.commit("later", {f"{folder}/new": "3\n"})
    assert here.run("cat", f"main:{folder}/new").out == "3\n"
    assert "secret" not in here.run("log", "-p").out


@pytest.mark.slow
@pytest.mark.parametrize("named", ["app/local.json", "app/cache"])
def test_what_you_name_but_then_decline_stays_out(here: Terminal, named: str) -> None:
    receive(here, "rm", ".gitignore", "app/.gitignore")
    here.write("README", "first in the dialog\n")
    here.run("commit", "-Ap", "-m", "part", "README", named, stdin="y\nn\nn\n")
    assert new_files(here) == ""


@pytest.mark.slow
def test_a_formerly_ignored_file_follows_a_folder_that_was_away_during_a_commit(
    here: Terminal,
) -> None:
    receive(here, "rm", "app/.gitignore")
    here.run("status")
    (here.folder / "app").rename(here.folder.parent / "away")
    here.commit("meanwhile", {"news": ""})
    (here.folder.parent / "away").rename(here.folder / "shop")
    assert "local.json" not in new_files(here)


@pytest.mark.slow
def test_files_that_move_away_from_their_rule_stay_ignored(here: Terminal) -> None:
    for old, new in (("app", "shop"), ("shop", "store")):
        here.run("mv", old, new)
        assert here.read(f"{new}/cache/a") == "secret\n"
        assert "cache" not in new_files(here)
        here.run("commit", "-A", "-m", "rename")


@pytest.mark.slow
def test_a_rule_that_you_remove_yourself_is_gone_but_adds_no_secret(here: Terminal) -> None:
    here.commit("rule", {"art/.gitignore": "*\n", "news": "", "art/.env": "A=1\n"})
    here.commit("more", {"news": "1", **{f"art/{number}.png": "" for number in range(9)}})
    (here.folder / "art/.gitignore").unlink()
    assert "art/.env (may contain" in here.commit("no rule", {"news": "2"}, check=False).err
    assert "9 files added" in here.commit("no rule", {".pyvcs/exclude": ".env\n"}).out


@pytest.mark.slow
def test_an_update_keeps_out_only_what_it_stops_ignoring(here: Terminal) -> None:
    here.write("../there/app/.gitignore", "local.json\n!local.json\n")
    receive(here, "status")
    here.write(".gitignore", "/app/cache/\n!cache/\n")
    assert "2 files added (app/cache/a, app/cache/b)" in here.run("commit", "-A", "-m", "cache").out


@pytest.mark.slow
def test_a_formerly_ignored_file_stays_out_where_it_was_once_ignored(here: Terminal) -> None:
    here.run("mv", "app", "shop")
    here.run("status")
    here.run("restore", "shop/.gitignore")
    (here.folder / "shop").rename(here.folder / "app")
    assert "local.json" not in new_files(here)


@pytest.mark.slow
def test_a_renamed_folder_exposes_nothing_and_keeps_its_namesakes(here: Terminal) -> None:
    here.commit("more", {"app/code/cache/lru.py": "2\n"})
    (here.folder / "app").rename(here.folder / "shop")
    assert "not committed: shop/cache (" in here.run("commit", "-A", "-m", "rename").err
    assert here.run("cat", "main:shop/code/cache/lru.py").out == "2\n"


@pytest.mark.slow
@pytest.mark.parametrize("edit", ["secret\n", "a later secret\n"])
def test_a_folder_that_is_moved_by_copying_exposes_nothing(here: Terminal, edit: str) -> None:
    """`mv` does that between two disks, and with a folder of a container's image."""
    if not birth_ns(os.fsencode(here.folder)):
        pytest.skip("this disk doesn't record when a file was created")
    here.commit("rule", {".gitignore": "/app/cache/\n/app/pay\n", "app/pay": "secret\n"})
    here.write("app/pay", edit)
    here.run("status")
    shutil.copytree(here.folder / "app", here.folder / "shop")
    shutil.rmtree(here.folder / "app")
    here.run("commit", "-A", "-m", "rename")
    assert "shop/main.py" in here.run("ls-files").out
    assert "secret" not in here.run("log", "-p").out


@pytest.mark.slow
@pytest.mark.parametrize("delay_ns", [0, 10**9], ids=["in the same tick", "later"])
def test_a_file_that_is_written_as_its_folder_is_moved_by_copying_stays_out(
    here: Terminal, delay_ns: int
) -> None:
    if not birth_ns(os.fsencode(here.folder)):
        pytest.skip("this disk doesn't record when a file was created")
    here.commit("rule", {".gitignore": "/app/cache/\n/app/pay\n", "app/pay": "secret\n"})
    os.utime(here.folder / "app", (0, 0))
    shutil.copytree(here.folder / "app", here.folder / "shop")
    shutil.rmtree(here.folder / "app")
    written_ns = birth_ns(os.fsencode(here.folder / "shop")) + delay_ns
    os.utime(here.folder / "shop/pay", ns=(written_ns, written_ns))
    here.run("commit", "-A", "-m", "rename")
    assert "shop/main.py" in here.run("ls-files").out
    assert "secret" not in here.run("log", "-p").out


@pytest.mark.slow
def test_a_file_that_an_editor_replaces_after_a_move_by_copying_stays_out(here: Terminal) -> None:
    if not birth_ns(os.fsencode(here.folder)):
        pytest.skip("this disk doesn't record when a file was created")
    here.commit("rule", {".gitignore": "/app/cache/\n/app/pay\n", "app/pay": "secret\n"})
    os.utime(here.folder / "app/main.py", (0, 0))
    shutil.copytree(here.folder / "app", here.folder / "shop")
    shutil.rmtree(here.folder / "app")
    here.write("shop/pay.new", "a later secret\n")
    (here.folder / "shop/pay.new").replace(here.folder / "shop/pay")
    here.run("commit", "-A", "-m", "rename")
    assert "shop/main.py" in here.run("ls-files").out
    assert "secret" not in here.run("log", "-p").out


@pytest.mark.slow
def test_a_new_folder_with_the_inode_of_a_deleted_one_is_new(here: Terminal) -> None:
    if not birth_ns(os.fsencode(here.folder)):
        pytest.skip("this disk doesn't record when a file was created")
    here.commit("rule", {".gitignore": "/app/cache/\n/old/notes\n", "old/notes": "secret\n"})
    shutil.rmtree(here.folder / "old")
    here.write("trip/notes", "tent\n")
    record = json.loads(here.read(".pyvcs/kept-ignored"))  # ext4 does this by itself.
    record["inodes"]["old/notes"] = (here.folder / "trip").stat().st_ino
    here.write(".pyvcs/kept-ignored", json.dumps(record))
    assert new_files(here).startswith("?? trip/")


@pytest.mark.slow
def test_the_files_of_an_ignored_folder_count_as_new_if_you_rename_that_folder_itself(
    here: Terminal,
) -> None:
    """Without a watcher, you see what you commit, as in git."""
    here.run("status")
    (here.folder / "app/cache").rename(here.folder / "app/cache-2026")
    here.run("commit", "-A", "-m", "rename")
    assert here.run("cat", "main:app/cache-2026/a").out == "secret\n"


@pytest.mark.slow
def test_a_rule_in_other_words_exposes_nothing(here: Terminal) -> None:
    here.write("../there/.gitignore", "/app/cache/*\n")
    assert "cache" not in receive(here, "status") + here.run("status").out


@pytest.mark.slow
def test_a_formerly_ignored_file_stays_out_even_if_it_is_away_during_a_commit(
    here: Terminal,
) -> None:
    receive(here, "rm", "app/.gitignore")
    (here.folder / "app/local.json").unlink()
    here.commit("meanwhile", {"news": ""})
    here.write("app/local.json", "a new secret\n")
    assert new_files(here) == ""


@pytest.mark.slow
def test_a_formerly_ignored_file_follows_its_folder(here: Terminal) -> None:
    receive(here, "rm", "app/.gitignore")
    for old, new in (("app", "shop"), ("shop", "store")):
        (here.folder / old).rename(here.folder / new)
        here.run("commit", "-A", "-m", "rename")
    assert "secret" not in here.run("log", "-p").out


@pytest.mark.slow
def test_a_folder_that_comes_back_to_a_name_without_its_rule_exposes_nothing(
    here: Terminal,
) -> None:
    here.write(".pyvcs/exclude", "/new/pay\n")
    here.commit("ignore it", {".gitignore": "/app/cache/\n/old/pay\n"})
    here.write("old/pay", "secret\n")
    here.run("status")
    (here.folder / "old").rename(here.folder / "new")
    here.run("restore", "--source", "HEAD^1", ".gitignore")
    (here.folder / "new").rename(here.folder / "old")
    assert "pay" not in new_files(here)


@pytest.mark.slow
def test_what_you_ignore_again_comes_in_when_you_remove_that_rule(here: Terminal) -> None:
    receive(here, "rm", "app/.gitignore")
    here.commit("ignore it again", {"app/.gitignore": "local.json\n"})
    here.write("app/.gitignore", "")
    assert "?? app/local.json" in new_files(here)


@pytest.mark.slow
def test_a_copy_of_the_repository_keeps_it_out_too(here: Terminal) -> None:
    here.run("mv", "app", "shop")
    copy = shutil.copytree(here.folder, here.folder.parent / "copy")
    assert "cache" not in new_files(here.at(copy))


@pytest.mark.slow
def test_a_nested_repository_comes_in_when_you_delete_its_git(here: Terminal) -> None:
    here.write("vendor/.git/HEAD", "ref: refs/heads/main\n")
    here.write("vendor/lib.py", "1\n")
    receive(here, "rm", "app/.gitignore")
    shutil.rmtree(here.folder / "vendor/.git")
    assert new_files(here) == "?? vendor/lib.py\n"


@pytest.mark.slow
def test_the_record_of_version_0_5_0_still_counts(here: Terminal) -> None:
    here.write(".pyvcs/kept-ignored", '{"format": 1, "paths": ["app/cache", "app/local.json"]}')
    here.commit("no rules", {".gitignore": "", "app/.gitignore": ""})
    here.commit("more", {"news": ""})
    assert "secret" not in here.run("log", "-p").out


@pytest.mark.slow
def test_the_record_of_1_0_0rc7_is_read_and_written_as_it_was(here, tmp_path):
    old = with_release(here, unpack_release("1.0.0rc7", tmp_path / "release"))
    here.type_line("cp app/local.json copy; rm app/main.py; mv app shop")
    old.run_process("watch", "--once", "--every", "0.01", "../there", check=False)
    stored = here.read(".pyvcs/kept-ignored")
    before, after = json.loads(stored), json.loads(RECORD.encode(RECORD.decode(stored.encode())))
    assert all(before[field] for field in ("paths", "reasons", "inodes", "folder_births", "ties"))
    assert before.items() <= after.items()
    here.commit("more", {"news": ""})
    assert "secret" not in here.run("log", "-p").out


@pytest.mark.slow
@pytest.mark.parametrize(("mine", "is_adopted"), [("secret\n", True), ("mine\n", False)])
def test_an_equal_file_arrives_when_its_rule_is_lifted(here, mine, is_adopted):
    here.write("app/local.json", mine)
    there = here.at(here.folder.parent / "there")
    there.commit("share", {"app/.gitignore": "# none\n", "app/local.json": "secret\n"})
    done = here.run("watch", "--once", "--every", "0.01", "../there", check=False)
    assert ("local.json" not in done.err, here.read("app/local.json")) == (is_adopted, mine)


@pytest.mark.slow
@pytest.mark.parametrize("own_rules", [".pyvcs/exclude", ".gitignore", ".pyvcsignore"])
def test_no_arrival_lifts_a_rule_that_you_have_not_shared(here, own_rules):
    here.type_line(f"echo local.json >> {own_rules}")
    there = here.at(here.folder.parent / "there")
    there.commit("share", {"app/.gitignore": "# none\n", "app/local.json": "secret\n"})
    here.run("sync", "../there", check=False)
    here.write("app/local.json", "password\n")
    here.run("commit", "-am", "edit", check=False)
    assert "password" not in here.run("log", "-p").out


@pytest.mark.slow
@pytest.mark.parametrize("new", ["shop", "old/shop"])
def test_a_folder_that_is_renamed_before_any_scan_exposes_nothing(here, new):
    here.type_line(f"mkdir old; mv app {new}; echo 2 > {new}/added.py")
    assert f"  {new}/cache/a (" in here.run("commit", "-Am", "rename", check=False).err
    here.run("watch", "--once", "--every", "0.01", "../there", check=False)
    assert here.run("commit", "-Am", "again", check=False).code == 10
    assert "secret" not in here.run("log", "-p").out
    assert here.run("cat", f"main:{new}/added.py").out == "2\n"
    here.run("commit", "-Am", "all", "--force")
    assert here.run("cat", f"main:{new}/cache/a").out == "secret\n"


@pytest.mark.slow
@pytest.mark.parametrize("commit", ["commit -m x", "commit -Am x", "commit -m x app"])
def test_a_file_that_you_ignore_after_add_is_refused_until_you_force_it(here, commit):
    here.type_line("echo 1000 > app/pay; pyvcs add app/pay; echo pay >> .gitignore")
    assert "you ignore app/pay" in here.run(*commit.split(), check=False).err
    here.type_line("pyvcs add --force app/pay; echo 2000 > app/pay; pyvcs add app")
    here.run(*commit.split())
    assert here.run("cat", "main:app/pay").out == "2000\n"


NOTE = "".join(f"line {number}\n" for number in range(9))
COMMITS = ["commit -Am x", "watch --once --every 0.01 ../there"]


@pytest.fixture
def uncovered(here: Terminal) -> Terminal:
    """`app/cache` is formerly ignored, and has the older original of the committed `copy`."""
    here.write("app/cache/original", "for everybody\n")
    receive(here, "rm", ".gitignore")
    here.commit("notes", {"note": NOTE, "copy": "for everybody\n"})
    scan_until_stat_is_cached(here, "copy")
    return here


def scan_until_stat_is_cached(here: Terminal, path: str) -> None:
    def is_cached() -> bool:
        here.run("status")
        with Replica.open(here.folder) as replica:
            cached = replica.stat_cache(replica.refs.position.commit).get(path.encode())
        return cached is not None and cached.stat != UNKNOWN

    wait_until(is_cached, "a file that is old enough for the cache")


@pytest.mark.slow
@pytest.mark.parametrize("command", COMMITS)
@pytest.mark.parametrize(("name", "edit"), [("renamed", ""), ("note", "one more line\n")])
def test_a_move_into_a_formerly_ignored_folder_deletes_nothing(
    uncovered: Terminal, command: str, name: str, edit: str
) -> None:
    (uncovered.folder / "note").rename(uncovered.folder / "app/cache" / name)
    uncovered.write(f"app/cache/{name}", NOTE + edit)
    for text in ("2\n", "3\n"):
        uncovered.write("app/main.py", text)
        uncovered.run(*command.split(), check=False)
        assert uncovered.run("cat", "main:app/main.py").out == text
        assert uncovered.run("cat", "main:note").out == NOTE
    uncovered.run("commit", "-Am", "share", f"app/cache/{name}")
    uncovered.run(*command.split(), check=False)
    assert "note" not in uncovered.run("ls-files").out.split()
    assert "secret" not in uncovered.run("log", "-p").out


@pytest.mark.slow
@pytest.mark.parametrize("way", ["name", "rule"])
def test_you_can_move_a_file_there_to_stop_sharing_it(uncovered: Terminal, way: str) -> None:
    (uncovered.folder / "note").rename(uncovered.folder / "app/cache/note")
    if way == "rule":
        uncovered.commit("private", {".gitignore": "cache/\n"})
    else:
        uncovered.run("commit", "-m", "private", "note")
    assert "note" not in uncovered.run("ls-files").out


@pytest.mark.slow
def test_you_can_delete_the_copy_of_a_formerly_ignored_file(uncovered: Terminal) -> None:
    (uncovered.folder / "copy").unlink()
    assert "1 file removed" in uncovered.run("commit", "-Am", "private again").out
