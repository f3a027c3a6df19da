"""A filter in one repository: what goes, what stays, and what it says."""

import json
import os
import random
import subprocess
import sys
from pathlib import Path

import pytest

from pyvcs.cli.exit_codes import REFUSED, USAGE
from pyvcs.ext.filter.targets import OUTDATED
from pyvcs.history.notices import DropPath, Notice, ReplaceText, decode_notices, encode_notices
from pyvcs.objects import codec
from pyvcs.objects.commit import Commit
from pyvcs.state.location import FILES
from pyvcs.worktree.removed_texts import Text
from support.format_pages import format_example
from support.leaks import (
    NOTES,
    SECRET,
    leaking_team,
    own_files_with,
    paths_in,
    run_filter,
    subjects,
    tip,
)
from support.peak_memory import PEAK_KIB, need_peak_memory
from support.project_files import ROOT
from support.stored_bytes import files_with
from support.terminals.pseudo_terminal import run_command
from support.terminals.terminal import Terminal
from support.terminals.transcripts import check

LATER = "2100-01-01"


def photo(number: int) -> bytes:
    return b"\0" + random.Random(number).randbytes(600_000)


@pytest.fixture
def ann(tmp_path: Path) -> Terminal:
    ann = Terminal.init(tmp_path / "ann")
    ann.commit("first", {"notes": NOTES, "keys/login": f"password {SECRET}\n"})
    return ann


@pytest.mark.slow
def test_the_guide_is_true(tmp_path: Path) -> None:
    guide = (ROOT / "docs/guides/filter.md").read_text(encoding="utf-8")
    unsent, _, sent = guide.partition("## Remove a file\n")
    at_ann, _, at_ben = sent.partition("When Ben next syncs")
    ann = Terminal.init(tmp_path / "ann")
    ann.commit("start the menu", {"menu.txt": "tea\n"})
    ann.commit("take notes", {"notes.txt": "wifi: hunter2\n"})
    check(unsent, ann)

    ann.write(".env", "TOKEN=swordfish\n")
    ann.run("commit", "-m", "configure the shop", ".env")
    ann.run("clone", "--bare", ".", "../hub")
    ann.run("remote", "add", "origin", "../hub")
    ann.run("clone", "../hub", "../ben")
    ben = ann.at(tmp_path / "ben")
    ben.commit("plan the week", {"todo.txt": "order tea\n"})
    check(at_ann, ann)
    assert ann.type_line(at_ann.split("```sh\n")[1].splitlines()[0]).code == 0
    check(at_ben, ben)
    ben.run("filter", "--yes", "--like", "origin")
    ben.run("sync")
    assert ben.run("-C", "../hub", "cat", "main:todo.txt").out == "order tea\n"
    assert not ben.run("-C", "../hub", "log", "--all", "-S", "swordfish").out


@pytest.mark.slow
def test_the_examples_of_the_format_are_what_pyvcs_writes() -> None:
    def commit_in(example: str) -> Commit:
        commit = codec.decode(b"commit %d\0%s" % (len(example), example.encode()))
        assert isinstance(commit, Commit)
        return commit

    root = commit_in(format_example("filters.md", "notice-commit"))
    notice = Notice.of(root)
    assert notice.filters == {DropPath(b".env"), ReplaceText(Text(b"hunter2").hash)}
    line = format_example("filters.md", "notice-list").rstrip("\n").encode()
    assert encode_notices([notice]) == line
    assert decode_notices(line, source="the page") == [notice]


@pytest.mark.slow
@pytest.mark.parametrize("path", ["keys/login", "keys", "*/log?n", "k*"])
def test_a_path_can_be_a_file_a_folder_or_a_pattern(ann: Terminal, path: str) -> None:
    assert "1 version of keys/login" in run_filter(ann, path).out
    assert paths_in(ann) == ["notes"]
    assert own_files_with(ann) == []
    assert subjects(ann) == ["first"]
    ann.run("fsck")


@pytest.mark.slow
def test_no_file_of_the_repository_has_a_removed_text(tmp_path: Path) -> None:
    """Law: After a filter, none of pyvcs's own files has what you have removed, except in the
    folder `set-aside`.
    """
    ann, ben, _ = leaking_team(tmp_path)
    ann.commit(f"it is {SECRET}", {"d.json": json.dumps({"key": SECRET}), "b": f"\0{SECRET}"})
    ann.run("tag", "-m", f"with {SECRET}", "v1")
    ben.commit("other", {"d.json": '{"key": "other"}'})
    ben.run("sync")
    ann.run("sync", "--no-stop-on-conflict", check=False)
    assert SECRET in ann.run("conflicts", check=False).out
    ann.write("notes", f"{SECRET} once more\n")
    ann.run("stash")
    ann.write("notes", f"{SECRET} and again\n")
    ann.run("restore", "notes")
    done = run_filter(ann, "--text", texts=SECRET)
    assert SECRET not in done.out + done.err
    [original] = files_with(ann.folder, SECRET.encode())  # of the binary file
    assert Path(original).match(".pyvcs/set-aside/*/b")
    assert ann.run("cat", "v1:b").out == "\0XXXXXXX"
    assert ann.run("cat", "stash/1:notes").out == "REMOVED once more\n"
    assert "it is REMOVED" in subjects(ann)
    ann.run("fsck")


@pytest.mark.slow
def test_a_text_goes_from_a_conflict_file_that_escapes_it(tmp_path: Path) -> None:
    ann, ben, _ = leaking_team(tmp_path)
    ann.commit("settings", {"s.yaml": "pw: none\n"})
    for person in (ann, ben):
        person.run("sync")
    ann.commit("one", {"s.yaml": "pw: Tr0ub\\4dor\n"})
    ben.commit("other", {"s.yaml": "pw: other\n"})
    ann.run("sync")
    ben.run("sync", "--no-stop-on-conflict", check=False)
    run_filter(ben, "--text", texts="Tr0ub\\4dor")
    assert files_with(ben.folder, b"4dor") == []
    (conflict,) = json.loads(ben.run("conflicts", "--json", check=False).out)
    assert sorted(side["text"] for side in conflict["sides"]) == ['"REMOVED"', '"other"']


def test_each_file_of_a_repository_is_deleted_or_known_to_be_harmless() -> None:
    rewritten = {
        "objects",
        "refs",
        "operations",
        "shared",
        "commit-graph",
        "conflict-notes",
        "remotes",
        "git-hosts",
    }
    refused_or_own = {"replaced-files", "temporary-files", "filtering", "storage-copy", "set-aside"}
    without_content = {
        *("format", "replica", "config", "exclude", "hooks", "tokens", ".gitignore", "lock"),
        *("deploy-hook-lock", "permissions"),
        *("watcher-alive", "deploy-lock", "once-lock", "peers", "peer-records", "watcher"),
        *("deployed", "disk", "kept-ignored", "git-lock", "git-locks", "service"),
        *("ignored-files", "ignored-folders", "moved-paths", "summaries"),
    }
    assert set(FILES) == {*OUTDATED, *rewritten, *refused_or_own, *without_content}


@pytest.mark.slow
def test_without_a_yes_nothing_changes(ann: Terminal) -> None:
    before = tip(ann)
    declined = ann.run("filter", "--text", stdin=f"{SECRET}\nn\n", check=False)
    assert declined.code == REFUSED
    assert "the text in 1 version of keys/login" in declined.out
    assert (tip(ann), ann.read("keys/login")) == (before, f"password {SECRET}\n")
    assert "first" in ann.run("op", "log").out
    ann.run("filter", "--text", stdin=f"{SECRET}\ny\n")
    assert tip(ann) != before


def test_a_typo_gets_a_warning(ann: Terminal) -> None:
    assert "warning: nothing matches" in ann.run("filter", "kyes", check=False).err


@pytest.mark.slow
def test_it_says_where_the_content_stays(ann: Terminal) -> None:
    ann.commit("vendor", {"LICENSE": "free", "lib/LICENSE": "free", "lib/code": "1"})
    assert "what is removed stays in LICENSE;" in run_filter(ann, "lib").err
    ann.commit("template", {"app.example": "token: none", "app": "token: none"})
    ann.commit("token", {"app": "token: 123"})
    assert "what is removed stays in app.example;" in run_filter(ann, "app").err
    ann.write("draft", SECRET)
    assert "what is removed stays in draft;" in run_filter(ann, "--text", texts=SECRET).err


def refused(ann: Terminal, *words: str, texts: str = "") -> str:
    """Run a filter that must change nothing, and return its error."""
    before = tip(ann)
    done = run_filter(ann, *words, texts=texts, check=False)
    assert (done.code, tip(ann)) == (REFUSED, before)
    return done.err


@pytest.mark.slow
@pytest.mark.parametrize(
    ("path", "copy"), [("keys", "old-login"), ("keys", "old/login"), ("keys/login", "login")]
)
def test_it_refuses_to_leave_a_copy(ann: Terminal, path: str, copy: str) -> None:
    ann.commit("copy", {copy: ann.read("keys/login")})
    ann.type_line(refused(ann, path).split("`")[1].replace("filter", "filter --yes"))
    assert own_files_with(ann) == []


@pytest.mark.slow
def test_you_can_drop_a_build_and_keep_its_source(ann: Terminal) -> None:
    ann.commit("build", {"main.css": "p { color: red }", "dist/4f2a.css": "p { color: red }"})
    assert "--force" in refused(ann, "dist")
    assert "what is removed stays in main.css;" in run_filter(ann, "dist", "--force").err
    assert "dist" not in ann.run("log", "--name-status").out
    assert ann.run("cat", "main:main.css").out == "p { color: red }"


def test_it_refuses_to_leave_the_text_in_a_name(ann: Terminal) -> None:
    ann.commit("name", {f"{SECRET}.txt": "a name"})
    error = refused(ann, "--text", texts=SECRET)
    assert "in a file name, in REMOVED.txt" in error
    assert SECRET not in error


@pytest.mark.slow
def test_repeating_a_command_changes_nothing_unless_the_secret_is_back(ann: Terminal) -> None:
    run_filter(ann, "--text", texts=SECRET)
    ann.commit("later", {"notes": "later"})
    filtered = tip(ann)
    assert run_filter(ann, "--text", texts=SECRET).out == "Nothing to filter\n"
    assert tip(ann) == filtered
    assert "later" in ann.run("op", "log").out
    ann.commit("again", {"notes": SECRET})
    run_filter(ann, "--text", texts=SECRET)
    assert own_files_with(ann) == []


@pytest.mark.slow
def test_before_drops_only_large_binary_versions_that_are_not_in_use(ann: Terminal) -> None:
    ann.commit("one", {"tagged": photo(1), "text": "a" * 600_000, "small": b"\0"})
    ann.run("tag", "v1")
    ann.commit("two", {"tagged": photo(2), "other": photo(3), "text": "b", "small": b"\1"})
    ann.commit("three", {"tagged": photo(4), "other": photo(5)})
    assert run_filter(ann, "--before", "2001-01-01").out == "Nothing to filter\n"
    assert (
        "  1 version of other (600,001 bytes)\nAfter"
        in run_filter(ann, "--before", LATER, "other").out
    )
    assert (
        "To remove:\n  1 version of tagged (600,001 bytes)\nAfter"
        in run_filter(ann, "--before", LATER).out
    )
    assert paths_in(ann, "main~1") == ["keys/login", "notes", "small", "text"]
    assert "clean" in ann.run("status").out
    ann.run("fsck")


@pytest.mark.slow
def test_lost_goes_on_without_a_damaged_version(ann: Terminal) -> None:
    packs = ann.folder / ".pyvcs/objects"
    known = set(packs.glob("*.pack"))
    ann.commit("photo", {"photo": photo(1)})
    (pack,) = set(packs.glob("*.pack")) - known
    content = bytearray(pack.read_bytes())
    content[100_000] ^= 1
    pack.unlink()
    pack.write_bytes(content)
    assert "a branch still has" in run_filter(ann, "--lost", check=False).err
    ann.commit("another", {"photo": photo(2)})
    ann.run("fsck", "--repair", check=False)
    assert "1 version of photo" in run_filter(ann, "--lost").out
    ann.run("fsck")
    ann.run("clone", ".", "../new")


@pytest.mark.parametrize(
    "words", ["", "a --text", "--lost --like b", "--show a", "--show --replace b", "--replace ."]
)
def test_options_that_do_not_go_together_are_refused(ann: Terminal, words: str) -> None:
    assert run_filter(ann, *words.split(), check=False).code == USAGE


@pytest.mark.slow
def test_a_text_of_several_lines_is_refused_and_not_cut(ann: Terminal) -> None:
    assert "several lines" in run_filter(ann, "--text", texts="first\nsecond\n", check=False).err


@pytest.mark.slow
def test_it_refuses_during_a_merge_in_progress(ann: Terminal) -> None:
    ann.run("switch", "-c", "topic")
    ann.commit("theirs", {"dish": "tea\n"})
    ann.run("switch", "main")
    ann.commit("ours", {"dish": "rice\n"})
    ann.run("merge", "topic", check=False)
    assert "a merge is in progress" in run_filter(ann, "keys", check=False).err


@pytest.mark.slow
@pytest.mark.posix
def test_a_terminal_shows_the_progress(ann: Terminal) -> None:
    program = "from pyvcs.cli import main, progress; progress.QUIET_SECONDS = 0; main.main()"
    command = [sys.executable, "-c", program, "filter", "keys"]
    code, shown = run_command(command, ann.folder, {**ann.environ, "TERM": "xterm"}, typed="y\n")
    assert code == 0
    assert "filtering commits" in shown
    assert "Go on? [y/N]" in shown


@pytest.mark.slow
@pytest.mark.git
def test_git_gets_the_new_history_and_cannot_bring_the_old_one(ann: Terminal) -> None:
    ann.type_line("git init -q --bare -b main ../old.git")
    old = ann.folder.with_name("old.git").as_uri()
    ann.run("push", old, "main")
    run_filter(ann, "keys")
    for options in ((), ("--allow-unrelated-histories",)):
        refused = ann.run("sync", old, *options, check=False)
        assert "was filtered" in refused.err
    assert own_files_with(ann) == []
    ann.type_line("git init -q --bare -b main ../new.git")
    new = ann.folder.with_name("new.git").as_uri()
    ann.run("push", new, "main")
    ann.run("clone", new, "../again")
    assert own_files_with(ann.at(ann.folder.parent / "again")) == []


@pytest.mark.slow
def test_a_large_file_is_never_in_memory(ann: Terminal) -> None:
    need_peak_memory()
    run = "from pyvcs.cli.main import run; import sys; run(sys.argv[1:])"
    script = f"{PEAK_KIB}\n{run}; print(peak_kib())"
    line = os.urandom(1024).hex().encode()
    ann.commit("log", {"log": b"".join(b"%d %s hunter2\n" % (n, line) for n in range(100_000))})
    done = subprocess.run(
        [sys.executable, "-c", script, "filter", "--yes", "--text"],
        cwd=ann.folder,
        env=ann.environ,
        input=SECRET,
        capture_output=True,
        text=True,
        check=True,
    )
    assert "the text in 1 version of log" in done.stdout
    assert int(done.stdout.split()[-1]) * 1024 < (ann.folder / "log").stat().st_size
    assert "clean" in ann.run("status").out


def test_a_typo_beside_a_correct_path_is_named(ann: Terminal) -> None:
    assert "warning: nothing matches ntoes, so" in run_filter(ann, "keys", "ntoes").err


@pytest.mark.slow
def test_all_other_names_of_an_edited_file_are_named(ann: Terminal) -> None:
    lines = "".join(f"setting {number}\n" for number in range(20))
    for name in "abcde":
        ann.commit(name, {name: lines + name})
        (ann.folder / name).unlink()
    assert "under another name, in a, b, d, e\n" in refused(ann, "c")


@pytest.mark.slow
@pytest.mark.parametrize("encoding", ["utf-16-le", "utf-16-be"])
def test_a_file_that_keeps_the_text_in_utf16_is_named(ann: Terminal, encoding: str) -> None:
    ann.commit("script", {"deploy.ps1": SECRET.encode(encoding)})
    assert "as UTF-16, in deploy.ps1" in refused(ann, "--text", texts=SECRET)
    run_filter(ann, "deploy.ps1")
    run_filter(ann, "--text", texts=SECRET)
    assert own_files_with(ann) == []


@pytest.mark.slow
def test_the_preview_counts_each_version_once(ann: Terminal) -> None:
    ann.commit("photos", {"a/one": "12345", "a/same": "12345", "a/two": "67", "stays": "67"})
    ann.run("init", "--folder", "../folder")
    ann.run("sync", "../folder")
    shown = run_filter(ann, "a", "--replace", "../folder").out
    assert [line for line in shown.splitlines() if "bytes" in line] == [
        "  1 version of a/one, a/same (5 bytes)",
        "  1 version of a/two (2 bytes)",
        "  the history is smaller by 5 bytes, before compression",
    ]
