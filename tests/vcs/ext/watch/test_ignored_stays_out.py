"""A watcher sends no ignored content under another name, nor because its rule was wiped out."""

import json
import os
import shlex
import sys
import tarfile
from compression import lzma, zstd
from io import BytesIO
from pathlib import Path
from types import SimpleNamespace
from zipfile import ZIP_DEFLATED, ZipFile

import pytest

from pyvcs.ext.watch.auto_commit import AutoCommitter
from pyvcs.operations.watched import archives
from pyvcs.replica import Replica
from pyvcs.worktree import birth, ignored_moves
from pyvcs.worktree.birth import birth_ns
from pyvcs.worktree.unread import is_unread, mark_unread
from support.made_up_tokens import made_up_token
from support.terminals.terminal import Terminal

pytestmark = pytest.mark.posix

SECRET = "salary: 1000\n"
KEY = f"-----BEGIN PRIVATE KEY-----\n{'A' * 64}\n"


class Folder(Terminal):
    """A folder in which you type lines of a shell, with a round of the watcher after each."""

    def then(self, *lines: str) -> str:
        """Run the lines, and return the warnings of the last round."""
        committer = AutoCommitter()
        for line in lines:
            done = self.type_line(line)
            assert done.code == 0, done.err
            with self.inside():
                for _ in range(2):
                    with Replica.open(self.folder) as replica:
                        committer.poll(replica)
        return "\n".join(committer.warnings)

    def ignoring(self, rules: str, *private: str, source: str = ".pyvcsignore") -> None:
        """Write the rules and some private files, and let the watcher see them."""
        self.write(source, rules)
        for path in private:
            self.write(path, SECRET)
        self.then("true")

    @property
    def files(self) -> set[str]:
        """The committed files, without those that each test has."""
        return set(self.run("ls-files").out.splitlines()) - {"list", ".pyvcsignore"}


@pytest.fixture
def ann(tmp_path: Path) -> Folder:
    ann = Folder.init(tmp_path / "ann")
    ann.commit("first", {"list": "milk and tea\n"})
    return ann


@pytest.fixture
def births(ann: Folder) -> None:
    if not birth_ns(os.fsencode(ann.folder)):
        pytest.skip("this disk doesn't record when a file was created")


# -- deletions -----------------------------------------------------------------------------------


@pytest.mark.slow
@pytest.mark.parametrize(
    "move", ["mv app shop; mkdir shop/.git", "rm -r app; echo TOKEN=1 > shop.kdbx"]
)
def test_a_deletion_waits_with_what_may_replace_it(ann: Folder, move: str) -> None:
    ann.then("mkdir app; echo code > app/main; echo 1 > one; echo 2 > two")
    assert "app/main (may be the old name" in ann.then(move)
    ann.then("rm one")
    assert ann.files == {"app/main", "two"}
    ann.then("rm -r shop*")
    assert ann.files == {"two"}


# -- renames -------------------------------------------------------------------------------------


@pytest.mark.slow
@pytest.mark.usefixtures("births")
@pytest.mark.parametrize(
    ("rule", "path"),
    [
        ("pay/", "pay/may"),
        ("/pay.csv", "pay.csv"),
        ("**/pay\r", "work/pay"),
        ("[Pp]ay", "Pay"),
        ("pay\\?", "pay?"),
        ("staging.yml", "staging.yml"),
        ("temp/", "temp/may"),
        ("tmp", "tmp/may"),
        (".tmp/", ".tmp/may"),
        ("temp-notes/", "temp-notes/may"),
        ("staging/", "staging/may"),
    ],
)
def test_what_a_rule_names_in_full_stays_out_until_you_name_it(
    ann: Folder, rule: str, path: str
) -> None:
    ann.ignoring(f"{rule}\n", path)
    ignored = path.removesuffix("/may")
    warnings = ann.then(f"mv '{ignored}' first", "mv first second; echo swim > plan")
    assert "second (was ignored" in warnings
    assert ann.files == {"plan"}
    ann.run("commit", "-Am", "share", "second")
    assert SECRET in ann.run("log", "-p").out


@pytest.mark.slow
@pytest.mark.usefixtures("births")
@pytest.mark.parametrize("between", ["pay.tmp", "pay.bak"])
def test_it_stays_out_after_a_name_that_programs_publish_from(ann: Folder, between: str) -> None:
    ann.ignoring("pay\n*.bak\n", "pay")
    ann.then(f"mv pay {between}; echo swim > plan", f"mv {between} wages")
    assert ann.files == {"plan"}


@pytest.mark.slow
@pytest.mark.parametrize("command", ["mv", "cp -r"])
@pytest.mark.parametrize(
    ("rule", "path"),
    [
        ("*.part", "film.part"),
        ("*.crdownload", "film.crdownload"),
        ("*~", "film~"),
        ("export.tmp", "export.tmp"),
        ("www.new/", "www.new/index"),
        ("www.tmp/", "www.tmp/index"),
        ("tmp", "tmp"),
    ],
)
def test_a_finished_download_or_export_syncs(
    ann: Folder, command: str, rule: str, path: str
) -> None:
    ann.ignoring(f"{rule}\n", path)
    assert ann.then(f"{command} {path.partition('/')[0]} done") == ""
    assert SECRET in ann.run("log", "-p").out


@pytest.mark.slow
def test_a_new_folder_may_get_the_inode_of_an_ignored_one(ann: Folder) -> None:
    ann.ignoring("pay/\n", "pay/may")
    assert ann.then("rm -r pay; mkdir food; echo lentils > food/soup") == ""
    assert ann.files == {"food/soup"}


@pytest.mark.slow
def test_a_file_syncs_once_you_remove_its_rule_and_also_after_a_rename(ann: Folder) -> None:
    ann.ignoring("pay\n*.log\n", "pay")
    assert ann.then("echo '*.log' > .pyvcsignore", "mv pay wages") == ""
    assert ann.files == {"wages"}


# -- moves ---------------------------------------------------------------------------------------


@pytest.mark.slow
@pytest.mark.usefixtures("births")
@pytest.mark.parametrize(
    ("rule", "path", "move"),
    [
        ("own/", "own/diary", "mkdir .trash; mv own/diary .trash/old"),
        ("own/", "own/a/b/temp-notes", "mkdir .trash; mv own/a/b .trash"),
        ("own/*", "own/a/diary", "mv own/a/diary diary"),
        (".*", ".own/diary", "mv .own/diary diary"),
        ("/site/own/", "site/own/diary", "mv site/own/diary diary"),
        ("own/", "own/diary", "mv own/diary list"),
        (
            "own/",
            "own/diary",
            "sed -i s/1/11/ own/diary; pyvcs status; mv own/diary diary",
        ),
        ("*.local", "app.local", "sed -i.mine s/1/2/ app.local"),
        ("*.local", "app.local", "sed -i s/y/i/ app.local; sed -i.bak s/1/2/ app.local"),
        ("*.log", "app.log", "echo more >> app.log; mv app.log yesterday; : > app.log"),
        ("*.log", "app.log", "echo more >> app.log; cp app.log app.log.1; : > app.log"),
        ("*.log", "app.log", "mv app.log app.log-20270101; gzip app.log-20270101"),
        ("*.sql", "dump.sql", "gzip dump.sql"),
        # As between two disks, or within overlayfs.
        ("own/", "own/a/diary", "cp -a own/a b; rm -r own/a"),
        ("/pay", "pay", "cp -p pay wages; rm pay"),
    ],
)
def test_no_move_publishes_an_ignored_file(ann, rule, path, move):
    """Law: A watcher doesn't send an ignored file that was moved until you name it. Temporary names
    and build folders don't count.
    """
    ann.ignoring(f"{rule}\n", path)
    assert "(was ignored" in ann.then(f"{move}; echo swim > plan")
    ann.then("echo run >> plan", "true", "true")
    assert ann.files == {"plan"}
    assert "salar" not in ann.run("log", "-p").out


@pytest.mark.slow
@pytest.mark.parametrize(
    ("move", "path"),
    [("mv own/a b", "b"), ("mv own/a/may list", "list"), ("gzip x.log", "x.log.gz")],
)
def test_add_sends_what_was_moved(ann, move, path):
    ann.write("x.log", "started\n")
    ann.ignoring("own/\n*.log\n", "own/a/may")
    ann.run("watch", "--once", "--every", "0.01", "../hub")
    assert f"{path} (was ignored" in ann.then(move)
    assert ann.then(f"pyvcs add {path}", "true") == ""
    assert path in ann.run("show", "--name-only").out


@pytest.mark.slow
def test_a_file_waits_while_it_is_being_compressed(ann):
    ann.ignoring("*.sql\n", "dump.sql")
    with (ann.folder / "dump.sql.xz").open("w") as output:
        output.write("a header")
        output.flush()
        ann.then("true")
    assert ann.files == set()


@pytest.mark.slow
@pytest.mark.parametrize("share", ["add", "commit -Am add"])
@pytest.mark.parametrize("has_polled", [True, False])
@pytest.mark.parametrize(("rule", "path"), [("*.draft", "post.draft"), ("drafts/", "drafts/post")])
def test_you_publish_a_draft_by_naming_it_once(ann, rule, path, has_polled, share):
    ann.ignoring(f"{rule}\n", path)
    (ann.folder / path).rename(ann.folder / "post.md")
    if has_polled:
        assert "post.md (was ignored" in ann.then("true")
    assert ann.then(f"pyvcs {share} post.md; echo more >> post.md", "mv post.md blog") == ""
    assert ann.run("cat", "main:blog").out == f"{SECRET}more\n"


@pytest.mark.slow
@pytest.mark.parametrize(
    ("rule", "path", "action"),
    [
        ("dist/", "dist/paper", "mv dist/paper done"),
        ("dist/*", "dist/paper", "mv dist/paper done"),
        ("own/", "own/build/paper", "mv own/build/paper done"),
        ("own/", "own/film.part", "mv own/film.part done"),
        ("*.crswap", "done.crswap", "mv done.crswap done"),
        (".done*", ".done.x7Kq2a", "mv .done.x7Kq2a done"),
        ("own/", "own/done", "rm -r own; echo lentils > done"),
        ("own/", "own/done", "rm -r own; echo lentils > done; touch -t 202001010000 done"),
    ],
)
def test_builds_downloads_and_namesakes_sync(ann, rule, path, action):
    ann.ignoring(f"{rule}\n", path)
    assert ann.then(action) == ""
    assert ann.files == {"done"}


@pytest.mark.slow
def test_the_name_of_a_moved_file_is_free_again_once_it_is_gone(ann):
    ann.ignoring("own/\n", "own/may")
    assert ann.then("mv own/may new", "rm new", "echo swim > plan", "echo run > new") == ""
    assert ann.files == {"plan", "new"}


@pytest.mark.slow
def test_a_manual_syncs_beside_its_ignored_program(ann):
    ann.ignoring("/tool\n", "tool")
    assert ann.then("echo NAME > tool.1", "echo built > tool; echo USAGE >> tool.1") == ""
    assert ann.run("cat", "main:tool.1").out == "NAME\nUSAGE\n"


@pytest.mark.slow
@pytest.mark.usefixtures("births")
def test_a_poll_lists_only_the_ignored_folders_that_have_changed(ann, monkeypatch):
    ann.ignoring("own/\n", "own/a/may", "own/b/may")
    for folder in ("own", "own/a", "own/b"):
        os.utime(ann.folder / folder, (1_700_000_000, 1_700_000_000))
    ann.then("true")
    listed, listdir = set(), os.listdir
    monkeypatch.setattr(os, "listdir", lambda path: listed.add(path) or listdir(path))
    ann.then("echo 2000 > own/a/june")
    assert os.fsencode(ann.folder / "own/a") in listed
    assert os.fsencode(ann.folder / "own/b") not in listed
    ann.then("mv own/a/june one; mv own/b/may two")
    assert ann.files == set()


@pytest.mark.slow
@pytest.mark.parametrize(
    ("rule", "is_home", "sent"),
    [
        (".*\n.own/", True, set()),
        (".*n", True, set()),
        (".*", False, set()),
        (".*", True, {"june"}),
    ],
)
def test_only_the_rest_of_a_home_folder_is_not_followed_in_full(
    ann, monkeypatch, rule, is_home, sent
):
    monkeypatch.setattr(ignored_moves, "MAX_HOME_FILES", 2)
    if is_home:
        ann.environ["HOME"] = str(ann.folder)
    ann.write(".own/deep/june", "salary: 20000\n")
    ann.ignoring(f"{rule}\n!.pyvcsignore\n", ".own/may")
    ann.then("mv .own/may .own/deep/june .")
    assert ann.files == sent


@pytest.mark.slow
@pytest.mark.usefixtures("births")
def test_a_rename_since_the_last_poll_of_1_0_0rc6_is_noticed(ann):
    ann.commit("rule", {".pyvcsignore": "pay\n", "pay": SECRET})
    pay = ann.folder / "pay"
    births = {"pay": [pay.stat().st_ino, birth_ns(os.fsencode(pay))]}
    inodes = {"pay": ann.folder.stat().st_ino}
    record = {"format": 1, "paths": [], "inodes": inodes, "births": births}
    ann.write(".pyvcs/kept-ignored", json.dumps(record))
    ann.then("mv pay wages")
    assert ann.files == set()


def test_windows_has_the_birth_in_nanoseconds(monkeypatch):
    """With a stand-in for the result of `lstat` on Windows."""
    windows = SimpleNamespace(lstat=lambda _: SimpleNamespace(st_birthtime_ns=7))
    monkeypatch.setattr(birth, "os", windows)
    monkeypatch.setattr(birth, "sys", SimpleNamespace(platform="win32"))
    assert birth_ns(b"pay") == 7


# -- copies --------------------------------------------------------------------------------------


@pytest.mark.parametrize("command", ["cp", "cp -p", "ln"])
@pytest.mark.parametrize(
    ("rule", "path"), [("pay", "pay"), ("*.private", "pay.private"), ("pay/", "pay/2026/may")]
)
def test_a_copy_stays_out(ann: Folder, command: str, rule: str, path: str) -> None:
    """Law: A watcher doesn't send a copy of an ignored file until you name it. Temporary names and
    build folders don't count.
    """
    ann.ignoring(f"{rule}\n", path)
    assert "not committed: backup (" in ann.then(f"{command} {path} backup; echo swim > plan")
    assert ann.files == {"plan"}


@pytest.mark.slow
@pytest.mark.usefixtures("births")
def test_a_copy_stays_out_after_edits_and_renames_until_you_name_it(ann: Folder) -> None:
    ann.ignoring("pay\n", "pay")
    warnings = ann.then("cp pay old", "echo more >> old; rm pay; echo swim > plan")
    assert "old (a copy of an ignored file)" in warnings
    ann.then("mv old older")
    assert ann.files == {"plan"}
    ann.run("commit", "-m", "share", "older")
    assert ann.then("echo again >> older") == ""
    assert "again" in ann.run("cat", "main:older").out


@pytest.mark.slow
@pytest.mark.parametrize("change", ["echo more >> pay", "echo other > new; mv new pay", "rm pay"])
def test_a_copy_stays_out_although_its_original_changes_at_once(ann: Folder, change: str) -> None:
    ann.ignoring("pay\n")
    warnings = ann.then("echo 1000 euros > pay", f"cp pay backup; {change}; echo swim > plan")
    assert "backup (a copy of an ignored file)" in warnings
    assert ann.files == {"plan"}


@pytest.mark.slow
@pytest.mark.parametrize("change", ["echo hunter3 > token", "rm own/token"])
def test_a_held_copy_may_still_be_private_after_a_rewrite_or_without_its_original(
    ann: Folder, change: str
) -> None:
    ann.ignoring("own/\n", "own/token")
    assert "token (a copy" in ann.then("cp own/token .", f"{change}; echo swim > plan")
    assert ann.files == {"plan"}


@pytest.mark.slow
@pytest.mark.parametrize(
    ("rule", "path", "committed"),
    [("pay*", "pay", "# in euros\n"), ("own/", "own/2026/may", "salary:\n")],
)
def test_a_copy_over_a_committed_file_waits_until_you_name_it(ann, rule, path, committed):
    ann.commit("template", {"template": committed})
    ann.run("watch", "--once", "--every", "0.01", "../hub")
    ann.ignoring(f"{rule}\n")
    ann.write(path, "# in euros\nbonus: 7\n")
    assert "template (a copy" in ann.then("true", f"cp {path} template", f"echo more >> {path}")
    assert ann.run("cat", "main:template").out == committed
    assert ann.then("echo bonus: > template; pyvcs add template", "echo tax: >> template") == ""
    assert ann.run("cat", "main:template").out == "bonus:\ntax:\n"


@pytest.mark.slow
def test_a_source_that_is_copied_over_an_ignored_file_syncs(ann: Folder) -> None:
    ann.ignoring("local\n", "local")
    assert ann.then("echo tea only > list; sleep 0.02; cp -p list local") == ""


@pytest.mark.slow
@pytest.mark.parametrize(
    ("pack", "is_sent"),
    [
        ("tar czf all.tar.gz own list", False),
        ("tar cf all.tar -C .. ann/own", False),
        ("cd own; python3 -m zipfile -c ../all.ZIP may", False),
        ("echo A=1 > ../.env; tar czf all.tgz -C .. .env", False),
        ("tar czf all.tar.gz list", True),
        ("echo other > ../may; tar czf all.tar.gz -C .. may", True),
        ("tar czf all.tar.gz own; rm -r own; sleep 0.02; tar xzmf all.tar.gz", True),
        ("echo damaged > all.zip", True),
    ],
)
def test_an_archive_waits_if_it_lists_a_private_file(ann, pack, is_sent):
    ann.ignoring("own/\n", "own/may")
    assert ("(an archive with" not in ann.then(pack)) == is_sent == bool(ann.files)


@pytest.mark.slow
def test_a_zip_file_need_not_say_that_its_names_are_in_utf8(ann: Folder) -> None:
    ann.ignoring("own/\n", "own/märz")
    pack = "cp own/märz ../mXXrz; python3 -m zipfile -c ../all.zip ../mXXrz"
    assert "(an archive with" in ann.then(f"{pack}; LC_ALL=C sed s/mXXrz/märz/g ../all.zip > a.zip")


@pytest.mark.slow
def test_a_running_watcher_lets_you_remove_a_rule(ann: Folder) -> None:
    ann.ignoring("pay\n*.draft\n", "pay")
    assert ann.then("true", "echo '*.draft' > .pyvcsignore") == ""
    assert ann.files == {"pay"}


@pytest.mark.slow
@pytest.mark.usefixtures("births")
@pytest.mark.parametrize("command", ["mv", "cp -r"])
@pytest.mark.parametrize("share", ["commit -Am all", "add"])
def test_a_star_that_stands_for_one_held_folder_warns(
    ann: Folder, command: str, share: str
) -> None:
    ann.ignoring("/pay/\n", "pay/may")
    ann.then(f"mkdir archive; {command} pay archive/old")
    done = ann.type_line(f"cd archive; pyvcs {share} *")
    assert "this may publish files that were ignored" in done.err
    assert "old/may" in done.err


@pytest.mark.slow
def test_you_share_the_copy_of_a_folder_by_its_name_but_not_by_one_above(ann: Folder) -> None:
    ann.commit("work", {"work/plan": "swim\n"})
    ann.ignoring("pay/\n", "pay/may", "pay/june")
    ann.then("cp -r pay work/old")
    ann.run("commit", "-Am", "all", ".", "work", check=False)
    assert ann.files == {"work/plan"}
    ann.run("commit", "-Am", "share", "work/old")
    assert ann.files == {"work/plan", "work/old/may", "work/old/june"}


@pytest.mark.slow
def test_the_name_of_a_deleted_copy_is_free_again(ann: Folder) -> None:
    ann.ignoring("pay\n", "pay")
    assert ann.then("cp pay new", "rm new; echo swim > plan", "echo run > new") == ""
    assert ann.files == {"plan", "new"}


def test_the_first_commit_leaves_out_a_copy_too(tmp_path: Path) -> None:
    ann = Folder.init(tmp_path / "ann")
    ann.write("pay/may", SECRET)
    ann.then("echo pay > .pyvcsignore; cp -r pay pay.old; echo swim > plan")
    assert ann.files == {"plan"}


@pytest.mark.slow
@pytest.mark.parametrize(
    ("original", "new", "content"),
    [
        ("own/empty", "empty", ""),
        ("own/settings", "settings", "{}\n"),
        ("own/lib/LICENSE", "LICENSE.md", "Permission is granted.\n"),
        ("own/list", "shopping", "milk and tea\n"),
        ("node_modules/grid/grid.css", "grid.css", "td { margin: 0 }\n"),
        ("own/node_modules/grid/grid.css", "grid.css", "td { margin: 0 }\n"),
        ("python/lib/six.py", "six.py", "import sys\n"),
        ("dist/paper.pdf", "paper.pdf", "%PDF-1.7\n"),
    ],
)
def test_equal_content_that_is_not_private_syncs(
    ann: Folder, original: str, new: str, content: str
) -> None:
    ann.write("python/pyvenv.cfg", "home = /usr\n")
    ann.write(original, content)
    ann.ignoring("own/\nnode_modules/\npython/\ndist/\n")
    ann.write(new, content)
    assert ann.then("true") == ""
    assert ann.files == {new}


@pytest.mark.slow
def test_a_source_syncs_although_a_build_has_copied_it(ann: Folder) -> None:
    ann.ignoring("www/\nlocal.ini\n")
    for source in ("page", "example.ini"):
        ann.write(source, f"the text of {source}\n")
        os.utime(ann.folder / source, (1_700_000_000, 1_700_000_000))
    assert ann.then("mkdir www; cp page www; cp example.ini local.ini") == ""
    assert ann.files == {"page", "example.ini"}


@pytest.mark.slow
def test_an_unpacked_source_syncs_although_its_result_was_unpacked_first(ann: Folder) -> None:
    ann.ignoring("www/\n")
    for path in ("www/page", "page"):
        ann.write(path, "Welcome!\n")
        os.utime(ann.folder / path, (1_700_000_000, 1_700_000_000))
    assert ann.then("true") == ""
    assert ann.files == {"page"}


@pytest.mark.slow
@pytest.mark.parametrize("edited", ["backup", "pay/may"])
def test_a_copy_that_differs_before_any_poll_is_a_new_file(ann: Folder, edited: str) -> None:
    ann.ignoring("pay/\n", "pay/may")
    ann.then(f"cp pay/may backup; echo more >> {edited}")
    assert ann.files == {"backup"}


@pytest.mark.slow
def test_a_copy_out_of_a_build_folder_syncs(ann: Folder) -> None:
    ann.ignoring("dist/\n", "dist/may")
    ann.then("cp dist/may backup")
    assert ann.files == {"backup"}


@pytest.mark.slow
@pytest.mark.parametrize("rule", ["*.own/", "pay.own/*", "pay.own/**", "pay*"])
def test_a_copy_from_a_folder_that_a_wildcard_ignores_stays_out(ann: Folder, rule: str) -> None:
    ann.ignoring(f"{rule}\n", "pay.own/2026/may")
    assert "backup (a copy" in ann.then("cp pay.own/2026/may backup")
    assert ann.files == set()


@pytest.mark.slow
def test_a_copy_from_a_hidden_folder_stays_out(ann: Folder) -> None:
    ann.ignoring(".*\n", ".own/may")
    assert "backup (a copy" in ann.then("cp .own/may backup")


@pytest.mark.slow
def test_a_copy_from_a_git_project_in_an_ignored_folder_stays_out(ann: Folder) -> None:
    ann.ignoring("own/\n", "own/journal/may", "own/journal/.git/HEAD")
    ann.then("cp own/journal/may may")
    assert ann.files == set()


@pytest.mark.slow
@pytest.mark.parametrize("closed", ["own", "own/database"])
def test_an_unreadable_ignored_folder_delays_no_new_file(ann: Folder, closed: str) -> None:
    ann.ignoring("own/\n", "own/database/rows")
    poll = (
        "from pyvcs.ext.watch.auto_commit import *\n"
        "AutoCommitter().poll_twice(Replica.open('.'), 0)"
    )
    as_user = "" if os.geteuid() else "setpriv --bounding-set=-dac_override,-dac_read_search"
    ann.write("plan", "swim\n")
    (ann.folder / closed).chmod(0)
    done = ann.type_line(f"{as_user} {shlex.join([sys.executable, '-c', poll])}")
    (ann.folder / closed).chmod(0o700)
    assert ann.files == {"plan"}, done


@pytest.mark.slow
def test_you_can_copy_a_file_into_a_list_of_what_syncs(ann: Folder) -> None:
    ann.ignoring("/*\n!/.pyvcsignore\n!/.vimrc\n", "Downloads/vimrc")
    assert ann.then("cp Downloads/vimrc .vimrc") == ""
    assert ann.files == {".vimrc"}


@pytest.mark.slow
@pytest.mark.usefixtures("births")
@pytest.mark.parametrize("command", ["cp", "mv"])
def test_a_secret_stays_out_under_another_name_until_you_name_it(ann: Folder, command: str) -> None:
    ann.write(".pgpass", SECRET)
    ann.then("true", f"{command} .pgpass .pgpass.bak; echo swim > plan", "true")
    assert ann.files == {"plan"}
    ann.run("commit", "-Am", "add", ".pgpass.bak")
    assert ann.files == {"plan", ".pgpass.bak"}


@pytest.mark.slow
def test_a_secret_that_you_have_shared_can_be_renamed(ann: Folder) -> None:
    ann.write("old.kdbx", SECRET)
    assert ann.then("true", "pyvcs commit -Am add old.kdbx", "mv old.kdbx new.kdbx") == ""
    assert ann.files == {"new.kdbx"}


def test_a_template_syncs_although_a_secret_was_copied_from_it(ann: Folder) -> None:
    ann.write(".env.example", "TOKEN=\n")
    os.utime(ann.folder / ".env.example", (1_700_000_000, 1_700_000_000))
    ann.then("cp .env.example .env")
    assert ann.files == {".env.example"}


def test_a_commit_by_hand_takes_a_copy_as_git_does(ann: Folder) -> None:
    ann.commit("all", {".pyvcsignore": "pay\n", "pay": SECRET, "copy": SECRET})
    assert ann.files == {"copy"}


# -- committed files -----------------------------------------------------------------------------


@pytest.mark.slow
@pytest.mark.parametrize("source", [".pyvcsignore", ".pyvcs/exclude"])
@pytest.mark.parametrize("then", ["true", "cp list backup", ": > {}"])
def test_an_edit_stays_out_if_you_have_ignored_its_file_since_the_last_commit(
    ann: Folder, source: str, then: str
) -> None:
    ann.ignoring("list\n", source=source)
    warnings = ann.then("echo hunter2 >> list; echo swim > plan", then.format(source), "true")
    assert "list" in warnings
    assert "hunter2" not in ann.run("log", "-p").out
    assert ann.files == {"plan"}


@pytest.mark.slow
@pytest.mark.usefixtures("births")
def test_such_an_edit_stays_out_after_a_rename(ann: Folder) -> None:
    ann.then("echo list > .pyvcsignore; echo hunter2 >> list", "true", "mv list secrets", "true")
    assert "hunter2" not in ann.run("log", "-p").out


@pytest.mark.slow
@pytest.mark.parametrize("target", ["dist/new", "site/new"])
def test_such_an_edit_stays_out_after_pyvcs_mv_until_you_name_it(ann, target):
    ann.commit("build", {"dist/old": "pens\n" * 9, "site/index": "hello\n"})
    ann.ignoring("dist/\n")
    assert target in ann.then("echo hunter2 >> dist/old", f"pyvcs mv dist/old {target}")
    assert "hunter2" not in ann.run("log", "-p").out
    assert ann.run("cat", "main:dist/old").out == "pens\n" * 9
    assert ann.then(f"pyvcs commit -Am add {target}") == ""
    assert "hunter2" in ann.run("cat", f"main:{target}").out


@pytest.mark.slow
def test_pyvcs_mv_of_an_ignored_file_without_edits_syncs(ann):
    ann.commit("build", {"dist/old": "pens\n"})
    ann.ignoring("dist/\n")
    assert ann.then("pyvcs mv dist/old dist/new") == ""
    assert ann.run("cat", "main:dist/new").out == "pens\n"


@pytest.mark.slow
@pytest.mark.parametrize(
    "release",
    [
        "echo '# none' > .pyvcsignore",
        "rm .pyvcsignore",
        "echo '!/work/list' >> .pyvcs/exclude",
        "pyvcs commit -am edit",
    ],
)
def test_you_can_send_the_edit_of_an_ignored_file(ann: Folder, release: str) -> None:
    ann.commit("work", {"work/list": "pens\n"})
    ann.ignoring("work/\n")
    assert "pyvcs rm --cached work/list" in ann.then("echo ink >> work/list")
    assert ann.then(release, "true") == ""
    assert ann.run("cat", "main:work/list").out == "pens\nink\n"


@pytest.mark.slow
def test_an_ignore_file_syncs_although_one_of_its_rules_covers_it(ann: Folder) -> None:
    ann.ignoring("pay\n")
    assert ann.then("echo '.*' >> .pyvcsignore") == ""
    assert ann.run("cat", "main:.pyvcsignore").out == "pay\n.*\n"


# -- private keys --------------------------------------------------------------------------------


@pytest.mark.slow
@pytest.mark.parametrize("encoding", ["utf-8", "utf-16"])
@pytest.mark.parametrize("offset", [16 * 1024 - 20, 64 * 1024 - 40, 3 << 20])
def test_a_private_key_at_the_end_of_a_long_file_stays_out(
    ann: Folder, offset: int, encoding: str
) -> None:
    (ann.folder / "long").write_bytes(("é\n" + "." * offset + KEY).encode(encoding))
    (ann.folder / "harmless").write_bytes(("é\n" + "." * offset + KEY[:28]).encode(encoding))
    assert "long (may contain passwords or private keys)" in ann.then("true")
    assert ann.files == {"harmless"}


@pytest.mark.parametrize(("offset", "stops"), [((1 << 20) - 200, True), (1 << 20, False)])
def test_a_commit_by_hand_searches_the_first_mebibyte(
    ann: Folder, offset: int, stops: bool
) -> None:
    ann.write("long", "." * offset + KEY)
    ann.run("commit", "-Am", "all", check=False)
    assert ann.files == (set() if stops else {"long"})


@pytest.mark.slow
def test_a_long_file_with_a_key_can_be_renamed_once_you_have_shared_it(ann: Folder) -> None:
    ann.write("long", "." * 100_000 + KEY)
    assert ann.then("pyvcs commit -Am add long", "mv long longer") == ""
    ann.run("mv", "longer", "longest")
    assert ann.then("true") == ""
    assert ann.files == {"longest"}


@pytest.mark.slow
@pytest.mark.parametrize("before", ["", "my server\n", "." * 200_000], ids=len)
def test_a_key_that_you_paste_into_a_committed_file_stays_out_until_you_name_it(
    ann: Folder, before: str
) -> None:
    ann.commit("server", {"login": before})
    ann.write("login", before + KEY)
    assert "login (may contain passwords or private keys)" in ann.then("echo swim > plan")
    assert ann.run("cat", "main:login").out == before
    assert ann.files == {"login", "plan"}
    assert ann.then("pyvcs commit -Am add login", "echo more >> login") == ""
    assert ann.run("cat", "main:login").out == f"{before}{KEY}more\n"


@pytest.mark.slow
@pytest.mark.parametrize(
    ("edit", "is_sent"),
    [("cat ../key", False), ("echo list > .pyvcsignore; echo AAAA", False), ("echo AAAA", True)],
)
def test_an_edit_that_comes_after_the_poll_meets_the_same_guards(ann, edit, is_sent):
    (ann.folder.parent / "key").write_text(KEY)
    # The hook fails once, so the watcher reads its files again, to commit each one alone.
    hook = f"#!/bin/sh\ngrep -q AAAA list && exit\n({edit}) >> list\nexit 1\n"
    ann.write(".pyvcs/hooks/pre-commit", hook)
    (ann.folder / ".pyvcs/hooks/pre-commit").chmod(0o755)
    ann.then("echo soup >> list; echo swim > plan")
    assert "AAAA" not in ann.run("cat", "main:list").out  # No poll has seen that edit.
    ann.then("true")
    assert ("AAAA" in ann.run("cat", "main:list").out) == is_sent
    assert ann.files == {"plan"}


@pytest.mark.slow
@pytest.mark.parametrize("release", ["echo soup > list", "echo '!/list' >> .pyvcs/exclude"])
def test_a_file_syncs_again_without_its_key_or_if_you_allow_it(ann: Folder, release: str) -> None:
    ann.write("list", KEY)
    assert ann.then("true", release) == ""
    assert ann.run("cat", "main:list").out == ann.read("list")


@pytest.mark.slow
@pytest.mark.parametrize("first", ["a", "ab", "photo.jpg"])
@pytest.mark.parametrize("size", [10, 200_000])
def test_a_private_key_in_a_tar_file_stays_out(ann: Folder, first: str, size: int) -> None:
    (ann.folder.parent / first).write_bytes(bytes(size))
    (ann.folder.parent / "key").write_text(KEY)
    ann.then(f"tar -C .. -cf backup {first} key; tar -C .. -cf harmless {first}")
    assert ann.files == {"harmless"}


@pytest.mark.slow
@pytest.mark.parametrize(
    "pack",
    [
        "tar czf ann/{0}.tar.gz photo {0}",
        "tar czf ann/{0} --format=v7 photo {0}",
        "python3 -m tarfile -c ann/{0}.tar.bz2 photo {0}",
        "python3 -m tarfile -c ann/{0}.tar.xz photo {0}",
        "python3 -m tarfile -c ann/{0}.tar.zst photo {0}",
        "python3 -m zipfile -c ann/{0}.whl photo {0}",
        "gzip < {0} > ann/{0}.gz",
    ],
)
def test_a_private_key_in_a_compressed_file_stays_out(ann: Folder, pack: str) -> None:
    (ann.folder.parent / "photo").write_bytes(bytes(200_000))
    (ann.folder.parent / "login").write_text("." * 100_000 + KEY)
    (ann.folder.parent / "manual").write_text(KEY[:28])
    ann.then(f"cd ..; {pack.format('login')}; {pack.format('manual')}")
    assert [name.partition(".")[0] for name in ann.files] == ["manual"]


def packed(first: str = "photo") -> bytes:
    content = BytesIO()
    with tarfile.open(fileobj=content, mode="w") as archive:
        for name in first, ".env":
            member = tarfile.TarInfo(name)
            member.size = 3
            archive.addfile(member, BytesIO(b"A=1"))
    return content.getvalue()


@pytest.mark.slow
def test_an_archive_is_recognized_however_it_begins(ann: Folder) -> None:
    zipped(ann, {".env": "A=1"})
    tar, zip_file = packed(), (ann.folder / "all.zip").read_bytes()
    kinds = {
        "old.tar.lzma": lzma.compress(tar, lzma.FORMAT_ALONE, preset=0),
        "parallel.tar.zst": b"P*M\x18\4\0\0\0size" + zstd.compress(tar),
        "checksum-without-nul.tar": tar[:148] + b"0%b " % tar[148:154] + tar[156:],
        "like-bzip2.tar": packed("BZh.txt"),
        "long-name.tar": packed("photo" * 40),
        "program.zip": b"#!/bin/sh\n" + zip_file,
    }
    for name, content in kinds.items():
        (ann.folder / name).write_bytes(content)
    ann.then("echo swim > plan")
    assert ann.files == {"plan"}


def zipped(ann: Folder, members: dict[str, str], name: str = "all.zip") -> None:
    with ZipFile(ann.folder / name, "w", ZIP_DEFLATED) as archive:
        for member, content in members.items():
            archive.writestr(member, content)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("member", "content", "is_sent"),
    [
        ("word/document.xml", f"<w:t>{made_up_token('ghp_', 36)}</w:t>", False),
        ("word/document.xml", KEY.replace("\n", "</w:t></w:r></w:p><w:p><w:r><w:t>"), False),
        ("xl/sheet1.xml", KEY.replace("\n", "&#13;\n"), False),
        ("xl/sharedStrings.xml", KEY.replace("\n", "_x000D_\n"), False),
        ("app\\.env", "A=1", False),
        ("home/.aws/config", "aws_secret_access_key = hunter2", False),
        ("master.key", "0123abcd", False),
        ("prod.env", "PASSWORD=${FROM_VAULT}", True),
        ("ca.pem", KEY.replace("PRIVATE KEY", "CERTIFICATE"), True),
        (".env/", "", True),
    ],
    ids=range(10),
)
def test_a_member_of_an_archive_is_judged_like_a_file(ann, member, content, is_sent):
    zipped(ann, {member: content}, "all.docx")
    assert ("(an archive with" not in ann.then("true")) == is_sent == bool(ann.files)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("members", "name", "is_sent"),
    [
        ({}, "renamed.zip", True),
        ({".env": "A=2", "plan": "swim"}, "all.zip", True),
        ({"login": KEY}, "all.zip", False),
        ({"prod.env": f"PASSWORD=hunter2\n{KEY}"}, "all.zip", False),
    ],
)
def test_a_shared_archive_waits_only_for_a_further_secret(ann, members, name, is_sent):
    shared = {".env": "A=1", "prod.env": "PASSWORD=hunter2"}
    zipped(ann, shared)
    assert "(an archive with" in ann.then("true")
    assert ann.then("pyvcs add all.zip") == ""
    if members:
        zipped(ann, shared | members)
    assert (ann.then("true" if members else f"mv all.zip {name}") == "") == is_sent
    assert ann.files == {name}


@pytest.mark.slow
@pytest.mark.parametrize(("before", "is_sent"), [(900, False), (1000, True)])
def test_only_the_start_of_a_huge_archive_is_searched(ann, monkeypatch, before, is_sent):
    monkeypatch.setattr(archives, "MAX_UNPACKED_BYTES", 1000)
    zipped(ann, {"long": "." * (before - 100), "login": "." * 100 + KEY})
    zipped(ann, {"long": "." * before, ".env": "A=1"}, "by-name.zip")
    ann.then("true")
    assert ann.files == ({"all.zip"} if is_sent else set())


@pytest.mark.slow
def test_the_search_of_an_archive_does_not_count_as_your_read(ann: Folder) -> None:
    zipped(ann, {"plan": "swim"})
    path = os.fsencode(ann.folder / "all.zip")
    mark_unread([path])
    if not is_unread(os.stat(path)):
        pytest.skip("this disk doesn't record reads")
    ann.then("true")
    assert is_unread(os.stat(path))


def test_a_private_key_in_the_der_format_stays_out(ann: Folder) -> None:
    (ann.folder / "key").write_bytes(bytes.fromhex("302e020100300506032b657004220420") + bytes(32))
    (ann.folder / "public").write_bytes(bytes.fromhex("302a300506032b6570032100") + bytes(32))
    ann.then("true")
    assert ann.files == {"public"}


@pytest.mark.slow
@pytest.mark.parametrize("offset", [0, 64 * 1024 - 20, 2 << 20])
def test_a_pasted_token_waits_and_to_share_it_shares_no_later_key(ann: Folder, offset: int) -> None:
    ann.write("list", f"{'.' * offset} {made_up_token('ghp_', 36)}\n")
    assert "list (may contain passwords" in ann.then("true")
    assert ann.then("pyvcs commit -Am add list", "echo soup >> list") == ""
    ann.write("list", ann.read("list") + KEY)
    assert "list (may contain passwords" in ann.then("true")


# -- emptied ignore files ------------------------------------------------------------------------


@pytest.mark.slow
@pytest.mark.parametrize("wipe", [": >", "echo >"])
@pytest.mark.parametrize(
    ("source", "rules"),
    [
        (".pyvcsignore", "*.pay\n"),
        ("work/.gitignore", "*\n"),  # It ignores itself, so no commit has its rules.
        (".pyvcs/exclude", "*.pay\n"),
    ],
)
def test_an_emptied_ignore_file_is_not_in_force(
    ann: Folder, wipe: str, source: str, rules: str
) -> None:
    ann.ignoring(rules, "work/may.pay", source=source)
    warnings = ann.then(f"{wipe} {source}", "echo 2000 > work/june.pay; echo soup >> list", "true")
    assert f"{source} has become empty" in warnings
    assert ann.files == set()
    assert ann.run("cat", "main:list").out.endswith("soup\n")
    ann.write(source, rules)
    assert ann.then("echo swim > plan") == ""
    assert ann.files == {"plan"}


def test_an_emptied_ignore_file_waits_even_if_it_covers_nothing_yet(ann: Folder) -> None:
    ann.commit("rules", {".pyvcsignore": "*.pay\n"})
    assert ".pyvcsignore has become empty" in ann.then(": > .pyvcsignore")
    assert ann.run("cat", "main:.pyvcsignore").out == "*.pay\n"


@pytest.mark.slow
@pytest.mark.parametrize("source", [".pyvcsignore", ".pyvcs/exclude"])
@pytest.mark.parametrize("release", ["rm {}", "echo '# pay' > {}"])
def test_you_can_remove_the_last_rule(ann: Folder, source: str, release: str) -> None:
    ann.ignoring("pay\n", "pay", source=source)
    assert ann.then(f": > {source}", release.format(source)) == ""
    assert ann.files == {"pay"}


@pytest.mark.slow
def test_an_empty_ignore_file_that_you_commit_or_that_never_had_rules_is_fine(ann: Folder) -> None:
    ann.ignoring("pay\n", "pay")
    ann.then(": > .pyvcsignore", "pyvcs commit -am 'no rules'")
    assert ann.then("mkdir logs; : > logs/.gitignore", "echo start > logs/today") == ""
    assert ann.files == {"pay", "logs/.gitignore", "logs/today"}
