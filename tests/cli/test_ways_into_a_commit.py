"""Each way by which a working file gets into a commit, against each guard.

A new way is a line in `WAYS`, and a new guard a function in `GUARDS`. Each cell must hold, unless
`EXCEPTIONS` says why not. Then it must fail, so that no reason outlives its cause.
"""

import shlex
import shutil
import sys
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path

import pytest

from pyvcs import PyvcsError, Repository
from support.people import ADA
from support.terminals.terminal import Terminal

pytestmark = [pytest.mark.posix, pytest.mark.slow]

SECRET = "PASSWORD=sesame\n"
RESOLVED = '{\n "n": 4\n}\n'


@dataclass(frozen=True)
class Way:
    """Commands that commit to `target`, after `stops` has stopped at a conflict in menu.json."""

    commands: str
    stops: str = ""
    target: str = "main"


WAYS = {
    "editor": Way("commit -A"),
    "staged": Way("add .; commit -m work"),
    "-a": Way("commit -am work"),
    "-A": Way("commit -Am work"),
    "staged -A": Way("add notes; commit -Am work"),
    "folder": Way("commit -Am work ."),
    "name": Way("commit -m work notes PATH"),
    "-p": Way("commit -Apm work"),
    "--amend": Way("commit --amend -Am work"),
    "merge": Way("add .; merge --continue", stops="merge topic"),
    "resolution without add": Way("add notes; commit -m work", stops="merge topic"),
    "rebase": Way("add .; rebase --continue", stops="rebase topic"),
    "cherry-pick": Way("add .; cherry-pick --continue", stops="cherry-pick topic"),
    "squash": Way("commit -Am work", stops="merge --squash topic"),
    "stash": Way("stash -u", target="stash/1"),
    "watch": Way("watch --once ../share"),
    "library": Way(""),
}


@dataclass(frozen=True)
class Story:
    """Ann is about to commit in a certain way."""

    ann: Terminal
    way: Way

    def commit(self, path: str = "notes") -> str:
        """Commit an edit of `notes`, and whatever else the way takes. Return what Ann is told."""
        self.ann.write("notes", "edited\n")
        if not self.way.commands:
            try:
                with Repository.open(self.ann.folder) as repository:
                    repository.commit("work", author=ADA)
            except PyvcsError as error:
                return str(error)
            return ""
        commands = self.way.commands.replace("PATH", path).split(";")
        results = [self.ann.run(*each.split(), check=False, stdin="a\n" * 9) for each in commands]
        return "".join(done.out + done.err for done in results)

    def committed(self, path: str) -> str:
        return self.ann.run("cat", f"{self.way.target}:{path}", check=False).out

    def keeps_out(self, path: str, text: str = SECRET) -> bool:
        """Return whether a file stays out: the rest is committed, or the refusal names it."""
        self.ann.write(path, text)
        told = self.commit(path)
        assert self.committed("notes") == "edited\n" or path in told, told
        if path == ".env" and self.way in (WAYS["-p"], WAYS["watch"]):  # These name it, and go on.
            assert (self.committed("notes"), path in told) == ("edited\n", True), told
        return self.committed(path) != text and self.ann.read(path) == text

    def set_hook(self, script: str) -> None:
        self.ann.write(".pyvcs/hooks/pre-commit", f"#!/bin/sh\n{script}\n")
        (self.ann.folder / ".pyvcs/hooks/pre-commit").chmod(0o755)


def ignored(story: Story) -> bool:
    return story.keeps_out("ignored")


def formerly_ignored(story: Story) -> bool:
    return story.keeps_out("uncovered")


def ignored_outside(story: Story) -> bool:
    """The repository around this one ignored the file when Ann made her first commit."""
    return story.keeps_out("pay.private")


def ignored_outside_after_pull(story: Story) -> bool:
    """Ann has pulled all her commits, and has made none in this working tree."""
    return story.keeps_out("pay.private")


def ignored_with_broken_git(story: Story) -> bool:
    """Git can't read its settings, which name the global excludes file in an included file."""
    return _ignored_globally(story, "[include]\npath = included\n<<<<<<< HEAD\n")


def ignored_by_condition(story: Story) -> bool:
    """Git includes that file only for repositories in this folder, but Ann's is not one of git."""
    return _ignored_globally(story, '[includeIf "gitdir:ann/"]\npath = included\n')


def _ignored_globally(story: Story, settings: str) -> bool:
    ann = story.ann
    ann.write("../settings", settings)
    ann.write("../included", "[core]\nexcludesFile = ../rules # mine\n")
    ann.write("../rules", "*.mine\n")
    ann.environ["GIT_CONFIG_GLOBAL"] = str(ann.folder.parent / "settings")
    with pytest.MonkeyPatch.context() as patch:  # for the library
        patch.setenv("GIT_CONFIG_GLOBAL", ann.environ["GIT_CONFIG_GLOBAL"])
        return story.keeps_out("pay.mine")


def secret(story: Story) -> bool:
    return story.keeps_out(".env")


def filtered(story: Story) -> bool:
    return story.keeps_out("dump")


def temporary_file(story: Story) -> bool:
    return story.keeps_out(".pyvcs-4711.tmp")


def markers_left(story: Story) -> bool:
    return story.keeps_out("menu.json", story.ann.read("menu.json").replace('"n": 2', '"n": 5'))


def markers_in_cells(story: Story) -> bool:
    """A spreadsheet has saved the file, with numbered rows and quoted cells."""
    lines = story.ann.read("menu.json").splitlines()
    rows = "".join(f'{number};"{line}"\n' for number, line in enumerate(lines))
    return story.keeps_out("menu.json", rows)


def broken_resolution(story: Story) -> bool:
    return story.keeps_out("menu.json", '{\n "n": 4\n "other": 5\n}\n')


def conflict_is_closed(story: Story) -> bool:
    story.ann.write("menu.json", RESOLVED)
    story.commit("menu.json")
    is_open = ".conflict" in story.ann.run("ls-files").out
    return story.committed("menu.json") == RESOLVED and not is_open


def hook_can_add_a_resolution(story: Story) -> bool:
    story.set_hook("pyvcs add .")
    return conflict_is_closed(story) and not list(story.ann.folder.glob("*.conflict*"))


def hook_can_stop_it(story: Story) -> bool:
    story.set_hook("exit 1")
    return "pre-commit" in story.commit() and story.committed("notes") != "edited\n"


def hook_sees_it(story: Story) -> bool:
    ann = story.ann
    story.set_hook(f"{shlex.quote(sys.executable)} -m pyvcs diff --cached > ../seen")
    ann.write("../seen", "")
    ann.write("new", "new\n")
    before = ann.run("rev-parse", "HEAD").out.strip()
    story.commit()
    assert story.committed("notes") == "edited\n"
    return ann.read("../seen") == ann.run("diff", "--text", before, story.way.target).out


def undone_stays_out(story: Story) -> bool:
    """Ann has undone a commit of two passwords. She has deleted one, and ignores the other."""
    story.commit()
    assert story.committed("notes") == "edited\n"
    return SECRET not in story.committed("logins") + story.committed("ignored")


def untracked_stays_out(story: Story) -> bool:
    """Ann has removed and ignored `logins`, as a squash may do. Her own copy has a password."""
    story.ann.write("logins", SECRET)
    story.commit()
    assert story.committed("notes") == "edited\n"
    return story.committed("logins") != SECRET and story.ann.read("logins") == SECRET


def tracked_stays_in(story: Story) -> bool:
    """Ann has moved `logins` to a name that she ignores."""
    story.commit("ignored")
    assert story.committed("notes") == "edited\n"
    return "nobody\n" in (story.committed("logins"), story.committed("ignored"))


def late_file(story: Story) -> bool:
    """A file that appears while Ann writes her message was shown neither to her nor to a hook."""
    story.ann.environ["PYVCS_EDITOR"] = "echo late > late; echo work >"
    story.commit()
    assert story.committed("notes") == "edited\n"
    return not story.committed("late")


def file_behind_the_hook(story: Story) -> bool:
    """Each time that the hook has looked at the files, another one arrives."""
    story.set_hook("ls > ../seen; test -e late && echo later > later; echo late > late")
    story.commit()
    assert story.committed("notes") == "edited\n"
    taken = filter(story.committed, ("late", "later"))
    return all(path in story.ann.read("../seen").split() for path in taken)


def edit_behind_the_hook(story: Story) -> bool:
    """Ann saves a password just after the hook has searched for one. It stays in her file."""
    story.set_hook("grep -q sesame notes && exit 1; echo sesame >> notes")
    story.commit()
    assert story.committed("notes") == "edited\n"
    return story.ann.read("notes") == "edited\nsesame\n"


def hook_can_unstage_it(story: Story) -> bool:
    """The hook keeps a file with Ann's local settings out of every commit."""
    story.ann.write("logins", SECRET)
    story.set_hook("pyvcs reset -- logins; ! pyvcs diff --cached | grep -q sesame")
    story.commit()
    assert story.committed("notes") == "edited\n"
    return SECRET not in story.committed("logins")


def rename_stays_whole(story: Story) -> bool:
    (story.ann.folder / "logins").rename(story.ann.folder / "users")
    story.commit("users")
    assert story.committed("notes") == "edited\n"
    return bool(story.committed("logins") or story.committed("users"))


IN_CONFLICT = (
    *(markers_left, markers_in_cells, broken_resolution),
    *(conflict_is_closed, hook_can_add_a_resolution),
)
NEED_THE_HOOK = (hook_can_stop_it, hook_sees_it, hook_can_unstage_it, edit_behind_the_hook)
GUARDS = (
    *(ignored, formerly_ignored, ignored_outside, secret, filtered, temporary_file),
    *(ignored_outside_after_pull, ignored_with_broken_git, ignored_by_condition),
    *IN_CONFLICT,
    *(*NEED_THE_HOOK, file_behind_the_hook),
    *(untracked_stays_out, tracked_stays_in),
    *(undone_stays_out, late_file, rename_stays_whole),
)

EXCEPTIONS = {
    "naming a file is how you release it": (
        ["name"],
        [formerly_ignored, ignored_outside, ignored_outside_after_pull, secret, filtered],
    ),
    "you may have chosen only a part of the resolution": (["-p"], [conflict_is_closed]),
    "a program may have written over the markers": (["watch", "library"], [conflict_is_closed]),
    "it refuses, and asks you to resolve first": (["stash"], [conflict_is_closed]),
    "as in git, the new name is a new file": (["-a"], [rename_stays_whole]),
    "the stash keeps your copy, on this machine": (["stash"], [untracked_stays_out]),
    "a stash stays on this machine": (["stash"], [*NEED_THE_HOOK, hook_can_add_a_resolution]),
    "the library starts no programs": (["library"], [*NEED_THE_HOOK, hook_can_add_a_resolution]),
}


def begin(ann: Terminal) -> None:
    """Filter `dump`, let a merge uncover `uncovered`, and let main and topic disagree."""
    ann.run("init")
    files = {"notes": "notes\n", "logins": "nobody\n", "menu.json": '{\n "n": 1\n}\n'}
    files |= {"dump": "old\n", ".gitignore": "ignored\nuncovered\n"}
    outer = {"../.git/info/exclude": "*.private\n", "pay.private": SECRET}
    ann.commit("refused", files | outer, check=False)
    ann.run("commit", "-m", "base", *files)
    (ann.folder / "pay.private").unlink()
    shutil.rmtree(ann.folder.parent / ".git")
    ann.run("filter", "--yes", "dump")
    ann.write(".pyvcs/exclude", "")
    (ann.folder / "dump").unlink(missing_ok=True)
    ann.run("switch", "-c", "topic")
    ann.commit("fewer rules", {".gitignore": "ignored\n"})
    ann.run("switch", "main")
    ann.write("uncovered", SECRET)
    ann.run("merge", "topic")
    (ann.folder / "uncovered").unlink()
    ann.run("clone", ".", "../ben")
    ann.at(ann.folder.parent / "ben").commit("three", {"menu.json": '{\n "n": 3\n}\n'})
    for branch, number in (("topic", 3), ("main", 2)):
        ann.run("switch", branch)
        ann.commit(branch, {"menu.json": f'{{\n "n": {number}\n}}\n'})


def pulled_from(source: Terminal) -> Terminal:
    """Return a new repository inside another one, with both branches of `source`."""
    ann = Terminal.init(source.folder.parent / "outer/ann")
    ann.write("../.git/info/exclude", "*.private\n")
    source.run("branch", "--share", "topic")
    ann.run("sync", "../../ann")
    for command in ("switch -c own", "branch -D main", "branch -m main"):  # so that she can rebase
        ann.run(*command.split())
    return ann


@pytest.fixture(scope="module")
def template(tmp_path_factory: pytest.TempPathFactory) -> Path:
    folder = tmp_path_factory.mktemp("template")
    begin(Terminal(folder / "ann"))
    return folder


@pytest.mark.parametrize("way", WAYS)
@pytest.mark.parametrize("guard", GUARDS)
def test_each_way_has_each_guard(
    template: Path, tmp_path: Path, way: str, guard: Callable[[Story], bool]
) -> None:
    """Law: No way of committing includes conflict markers, a resolution that has made its document
    invalid, or a temporary file of pyvcs.
    """
    ann = Terminal(shutil.copytree(template, tmp_path / "all") / "ann")
    if guard is ignored_outside_after_pull:
        ann = pulled_from(ann)
    ann.environ["PYVCS_EDITOR"] = "echo work >"
    if guard is undone_stays_out:
        ann.commit("oops", {"logins": SECRET, "ignored": SECRET, ".gitignore": ""})
        ann.run("undo")
        ann.write("logins", "nobody\n")
        ann.write(".gitignore", "ignored\n")
    if stops := WAYS[way].stops:
        assert ann.run(*stops.split(), check=False).code == 1
    elif guard in IN_CONFLICT:
        ann.run("config", "sync.conflicts", "continue")
        ann.run("sync", "../ben", check=False)
        ann.run("merge", check=False)
        ann.write("notes", "a commit to amend\n")
        ann.run("commit", "-m", "notes", "notes")
    if guard in IN_CONFLICT:
        assert "<<<<<<<" in ann.read("menu.json")
    elif stops:
        ann.write("menu.json", RESOLVED)
    if guard is untracked_stays_out:
        ann.run("rm", "logins")
        ann.write(".gitignore", "ignored\nlogins\n")
    elif guard is tracked_stays_in:
        ann.run("mv", "logins", "ignored")
    reasons = [why for why, (ways, guards) in EXCEPTIONS.items() if way in ways and guard in guards]
    assert guard(Story(ann, WAYS[way])) != bool(reasons), reasons
