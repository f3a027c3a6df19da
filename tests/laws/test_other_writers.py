"""Ann is in the middle of something, another writer acts, and then she goes on and syncs.

Law.         Each edit is in her final files or in an open conflict, unless its author was refused
             at once, or somebody replaced it who had seen it. Nothing unfinished is published, and
             she can still finish or abort what she began.
Method.      Each edit writes a word in capitals that no other edit has. Ann works on /k of a.json.

A merge in progress blocks only the saves of its conflicted files. Otherwise, one person's conflict
would stop every program that uses the branch. A rebase blocks all saves, because each would keep
the commits that it removes.
"""

import asyncio
import json
import os
import re
from collections.abc import Callable, Iterator
from contextlib import ExitStack, nullcontext
from functools import cache, partial
from pathlib import Path
from typing import Any, NamedTuple

import httpx
import pytest

from pyvcs import Repository
from pyvcs.errors import PyvcsError, Refused, RevisionUnknown
from pyvcs.ext.server.access import Access, OwnerAccess
from pyvcs.ext.server.api import Api
from pyvcs.ext.server.app import create_app
from pyvcs.ext.server.limits import Limits
from pyvcs.ext.watch.reporter import Reporter
from pyvcs.ext.watch.watcher import Watcher, WatchOptions
from pyvcs.operations.steps.commit_contents import NewEdit, commit_together
from pyvcs.operations.update_files.update_worktree import follow_if_allowed
from pyvcs.refs.ref import Refs
from pyvcs.replica import Replica
from support.replication.servers import new_token
from support.stored_bytes import files_with
from support.terminals.terminal import Done, Terminal

pytestmark = [pytest.mark.posix, pytest.mark.slow]

PLACES = {"value": ("a.json", "k"), "file": ("a.json", "j"), "apart": ("b.json", "k")}
"""Where the writer edits: Ann's value, another one in her file, or another file."""


def document(k: str, j: str = "-") -> str:
    return json.dumps({"k": k, "x": 1, "y": 2, "z": 3, "j": j}, indent=1) + "\n"


def words_in(text: object) -> set[str]:
    return set(re.findall("[A-Z]{3,}_", str(text)))


class Moment(NamedTuple):
    """A copy of a story and all its files."""

    files: dict[Path, bytes]
    kept: set[str]
    private: set[str]
    faults: list[str]
    log: list[str]


class Story:
    """Ann, Ben, their hub, and what the law demands so far."""

    def __init__(self, folder: Path) -> None:
        self.folder = folder
        self.ann = Terminal(folder / "ann")
        self.ben = Terminal(folder / "ben")
        self.ben.environ |= {"PYVCS_AUTHOR_NAME": "Ben", "PYVCS_AUTHOR_EMAIL": "ben@example.org"}
        self.ann.environ |= {"PYVCS_EDITOR": "true", "PYVCS_SEQUENCE_EDITOR": _EDIT_FIRST}
        self.kept: set[str] = set()
        self.private: set[str] = set()
        self.faults: list[str] = []
        self.log: list[str] = []
        self.watcher: Watcher | None = None
        self.stack = ExitStack()

    def moment(self) -> Moment:
        paths = (Path(top, name) for top, _, names in os.walk(self.folder) for name in names)
        files = {path: path.read_bytes() for path in paths}
        return Moment(files, {*self.kept}, {*self.private}, [*self.faults], [*self.log])

    def go_to(self, moment: Moment) -> None:
        """Put the files back. The folders stay, because a replica's id is tied to their inodes."""
        now = self.moment().files
        for path, _ in now.items() - moment.files.items():
            path.unlink()
        for path, content in moment.files.items() - now.items():
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_bytes(content)
        self.kept, self.private = {*moment.kept}, {*moment.private}
        self.faults, self.log = [*moment.faults], [*moment.log]

    @property
    def refs(self) -> Refs:
        with Replica.open(self.ann.folder) as replica:
            return replica.refs

    def run(self, line: str, who: Terminal | None = None) -> Done:
        who = who or self.ann
        done = who.run(*line.split(), check=False)
        self.log.append(f"{who.folder.name}$ {line} [{done.code}]\n{done.out}{done.err}")
        return done

    def must(self, line: str) -> None:
        """Run a command of Ann's that may stop at a conflict, but must not fail."""
        done = self.run(line)
        if done.code > 1 and "nothing to commit" not in done.err:
            self.faults.append(f"stuck: {line}")

    def edit(self, word: str, place: str = "value", who: Terminal | None = None) -> None:
        who = who or self.ann
        name, key = PLACES[place]
        value = json.loads(who.read(name))
        self.replaces(value[key], word)
        who.write(name, json.dumps(value | {key: word}, indent=1) + "\n")

    def replaces(self, seen: object, new: object) -> None:
        self.kept = self.kept - words_in(seen) | words_in(new)

    def commit(self, word: str, place: str = "value", who: Terminal | None = None) -> None:
        self.edit(word, place, who)
        self.run("commit -A -m edit", who)

    def note(self, word: str, *, private: bool = True) -> None:
        """Let Ann edit a file that no other writer touches."""
        self.ann.write("notes", f"{self.ann.read('notes')}{word}\n")
        self.kept.add(word)
        if private:
            self.private.add(word)

    def on_disk(self) -> set[str]:
        return words_in([path.read_text() for path in self.ann.folder.iterdir() if path.is_file()])

    def check_private(self) -> None:
        stores = [self.folder / "hub", self.ben.folder / ".pyvcs"]
        packs = {path.parent for store in stores for path in store.glob("*/*.pack")}
        assert len(packs) == 2
        for word in sorted({*self.private, "<<<<<<<"}):
            if any(files_with(folder, word.encode()) for folder in packs):
                self.faults.append(f"published: {word}")
                self.private.discard(word)


_EDIT_FIRST = "sed -i.old 1s/^pick/edit/"


def begin(story: Story) -> None:
    ann = story.ann
    for line in ("init", "init --bare ../hub", "remote add origin ../hub"):
        ann.run(*line.split())
    ann.commit("old", {"a.json": document("OLDA_"), "b.json": document("OLDB_"), "junk": "1\n"})
    ann.run("tag", "old")
    ann.commit("base", {"a.json": document("-"), "b.json": document("-"), "notes": "-\n"})
    ann.run("sync")
    ann.run("clone", "../hub", "../ben")
    story.ben.run("config", "sync.conflicts", "continue")


def _synced_conflict(story: Story, ours: str, theirs: str, place: str) -> None:
    story.commit(ours, place)
    story.run("sync")
    story.commit(theirs, place, story.ben)
    story.run("sync", story.ben)
    story.run("sync")


# How Ann gets into each state.


def from_topic(command: str, story: Story) -> None:
    story.run("switch -c topic")
    story.commit("TOPIC_")
    story.run("switch main")
    story.commit("OURS_")
    story.run(f"{command} topic")
    assert story.refs.merging
    story.private.add("TOPIC_")
    story.note("HALF_")


def from_hub(command: str, story: Story) -> None:
    story.commit("THEIRS_", who=story.ben)
    story.run("sync", story.ben)
    _two_commits(story, "OURS_")
    story.run(command)
    assert story.refs.merging


def _two_commits(story: Story, word: str) -> None:
    story.commit(word)
    story.note("SECOND_", private=False)
    story.run("commit -A -m second")


def editing(story: Story) -> None:
    """Ann is about to take a password out of a commit that she has not sent."""
    _two_commits(story, "PASSWORD_")
    story.run("rebase -i HEAD~2")
    assert story.refs.is_editing
    story.private.add("PASSWORD_")


def popped(story: Story) -> None:
    story.edit("STASHED_")
    story.note("HALF_")
    story.run("stash")
    story.commit("OURS_")
    assert story.run("stash pop").code == 1
    story.private.add("STASHED_")


def staged(story: Story) -> None:
    uncommitted(story)
    story.ann.write("new", "new\n")
    story.run("add a.json new")
    story.note("UNSTAGED_")


def uncommitted(story: Story) -> None:
    story.edit("EDIT_")
    story.private.add("EDIT_")


def away(switch: str, story: Story, *, is_pushed: bool = False) -> None:
    story.run(switch)
    story.commit("OURS_")
    if is_pushed:
        story.run("push -u origin topic")
    story.note("SECOND_")
    story.run("commit -A -m second")


def behind(story: Story) -> None:
    story.ben.write("notes", "NEWS_\n")
    story.commit("THEIRS_", "file", story.ben)
    story.run("sync ../ann", story.ben)
    assert story.refs.is_behind
    uncommitted(story)


def in_conflict(story: Story) -> None:
    _synced_conflict(story, "OURS_", "THEIRS_", "value")
    story.run("resolve --edit a.json")


def only_pulling(story: Story) -> None:
    story.run("config sync.push false")
    story.note("HOTFIX_")
    story.run("commit -A -m hotfix")
    story.edit("LOCAL_")
    story.private.add("LOCAL_")


# How she gets out again. After an undo, she continues with whatever is left.


def _decide(story: Story, end: str) -> None:
    """Resolve the conflicts in a.json. Ann overrules only the values that she is shown."""
    shown = words_in(story.run("conflicts a.json").out)
    in_file = re.findall('"k".*', story.ann.read("a.json"))
    ours = "--side yours" if story.refs.is_rebasing else "--ours"
    how = ours if end == "ours" else '--pointer /k --value "CHOSEN_"'
    if shown and story.run(f"resolve a.json {how}").code == 0:
        story.replaces([shown, in_file], json.loads(story.ann.read("a.json"))["k"])


def end_merge(story: Story, end: str) -> None:
    merging = story.refs.merging
    if merging and end != "abort":
        _decide(story, end)
        story.must("add notes")
        story.must(f"{merging.command} --continue")
        story.private.clear()
        return
    if merging:
        story.must(f"{merging.command} --abort")
    story.kept.discard("TOPIC_")


def end_editing(story: Story, end: str) -> None:
    if end != "abort" and story.refs.merging:
        story.edit("CHOSEN_")
        story.must("commit -a --amend --no-edit")
        story.must("rebase --continue")
    else:
        story.run("rebase --abort")
        story.private.clear()


def end_edits(story: Story, end: str) -> None:
    edits = {"EDIT_", "STASHED_", "HALF_"}
    if end == "abort":
        story.kept -= {*edits, "LOCAL_"}
        story.must("reset --hard")
        return
    if "STASHED_" not in story.on_disk() and story.refs.stashes:
        story.kept -= edits
    _decide(story, end)
    story.must("commit -A -m done")
    story.private -= edits


def end_staged(story: Story, end: str) -> None:
    if end == "abort":
        story.must("reset")
        return
    story.private.discard("EDIT_")
    done = story.run("commit -m staged")
    is_named = done.code or "a.json" in done.out + done.err
    if not is_named and "EDIT_" not in story.run("log -p").out:
        story.faults.append("unstaged: EDIT_")


def end_away(story: Story, end: str) -> None:
    """Return to main. Without a merge, the edits stay where they were made."""
    if end == "undo":
        story.run("commit -A -m again")
    there = story.refs.position.branch or story.refs.position.commit
    story.must("switch main")
    if end == "abort":
        story.kept -= words_in(story.run(f"log -p main..{there}").out)
    else:
        story.must(f"merge {there}")
        story.private.clear()


STATES: dict[str, tuple[Callable[[Story], None], Callable[[Story, str], None]]] = {
    "merge": (partial(from_topic, "merge"), end_merge),
    "pull": (partial(from_hub, "pull"), end_merge),
    "pick": (partial(from_topic, "cherry-pick"), end_merge),
    "rebase": (partial(from_hub, "pull --rebase"), end_merge),
    "edit": (editing, end_editing),
    "pop": (popped, end_edits),
    "staged": (staged, end_staged),
    "detached": (partial(away, "switch --detach HEAD"), end_away),
    "private": (partial(away, "switch -c topic"), end_away),
    "pushed": (partial(away, "switch -c topic", is_pushed=True), end_away),
    "behind": (behind, end_edits),
    "uncommitted": (uncommitted, end_edits),
    "conflict": (in_conflict, end_edits),
    "pull_only": (only_pulling, end_edits),
}
WITH_SIDES = ("merge", "pull", "pick", "rebase", "pop", "conflict")


# The writers. One that is refused raises a PyvcsError.


def _page(story: Story, server: str) -> Callable[..., Any]:
    """Return a function that gets a path below /api/, or posts its other arguments there."""
    folder, limits = os.fspath(story.ann.folder), Limits()
    with Replica.open(folder) as replica:
        token = new_token(replica, "cleo")
    access = Access(folder, limits=limits)
    if server == "ui":
        access = OwnerAccess(folder, limits=limits, token=token)
    transport = httpx.ASGITransport(create_app(access, Api(access), limits=limits, origins=()))
    client = httpx.AsyncClient(transport=transport, headers={"authorization": f"Bearer {token}"})
    runner = story.stack.enter_context(asyncio.Runner())

    def call(route: str, **body: object) -> Any:
        url = f"http://localhost/api/{route}"
        response = runner.run(client.post(url, json=body) if body else client.get(url))
        assert response.status_code != 500, response.text
        if response.is_error:
            raise Refused(response.text)
        if server == "serve":
            shown = story.private & words_in(response.text) - {"PASSWORD_"}  # main has that one
            story.faults += [f"published: {word}" for word in shown]
        return response.json()

    return call


def page_save(server: str, story: Story, place: str) -> None:
    call, (name, key) = _page(story, server), PLACES[place]
    read = call(f"documents/{name}")
    ops = [{"op": "replace", "path": f"/{key}", "value": "WRITER_"}]
    call(f"documents/{name}", id="1", rev=read["rev"], branch=read["branch"], ops=ops)
    story.replaces(read["value"][key], "WRITER_")


def page_restore(server: str, story: Story, place: str) -> None:
    call, (name, _) = _page(story, server), PLACES[place]
    read = call(f"documents/{name}")
    call("restore", path=name, rev="old", branch=read["branch"])
    story.replaces(read["value"], f"OLD{name[0].upper()}_")


def page_resolve(server: str, story: Story, place: str) -> None:
    call = _page(story, server)
    listed = call(f"conflicts?path={PLACES[place][0]}")
    for each in listed["conflicts"]:
        side = max(each["sides"], key=lambda side: side["value"])
        call(
            "conflicts", branch=listed["branch"], fingerprint=each["fingerprint"], take=side["take"]
        )
        story.replaces(each["sides"], side["value"])


def library_save(story: Story, place: str) -> None:
    name, key = PLACES[place]
    with Repository.open(story.ann.folder) as repository:
        seen = repository.lookup()
        value = repository.read_json(name, at=seen)
        repository.save({name: value | {key: "WRITER_"}}, "save", onto=seen)
    story.replaces(value[key], "WRITER_")


def library_resolve(story: Story, place: str) -> None:
    with Repository.open(story.ann.folder) as repository:
        for conflict in repository.conflicts():
            if conflict.path == PLACES[place][0]:
                repository.resolve(conflict, value="WRITER_")
                story.replaces([side.value for side in conflict.sides], "WRITER_")


def by_ben(command: str, story: Story, place: str) -> None:
    if "../ann" in command:  # sync.push doesn't stop somebody who can read her folder.
        story.private.discard("HOTFIX_")
    story.commit("WRITER_", place, story.ben)
    if story.run(command, story.ben).code > 1:
        raise Refused(command)


def push_in(story: Story, place: str) -> None:
    story.run("sync --pull ../ann", story.ben)
    by_ben("push ../ann main", story, place)


def followed(story: Story, place: str) -> None:
    story.run("config sync.follow true")
    by_ben("sync ../ann", story, place)
    with Replica.open(story.ann.folder) as replica:
        follow_if_allowed(replica)  # Her server would do this. By path, Ben may not.


def library_sync(story: Story, place: str) -> None:
    by_ben("sync", story, place)
    with Repository.open(story.ann.folder) as repository:
        story.log += repository.sync().warnings


def start_watcher(story: Story) -> Watcher:
    replica = story.stack.enter_context(Replica.open(story.ann.folder))
    reporter = Reporter(os.fspath(story.ann.folder), story.log.append)
    story.stack.callback(reporter.record_stop)
    options = WatchOptions(
        remote=None,
        every=0.001,
        once=False,
        commits=True,
        only_pull=False,
        verify=True,
        allow_unrelated=False,
    )
    watcher = Watcher(replica, options, reporter, lambda *_: [])
    story.stack.callback(watcher._events.close)
    watcher.run_round()
    return watcher


def watch(story: Story, place: str) -> None:
    by_ben("sync", story, place)
    if story.refs.merging is None:  # A watcher is there to send the edits of a person at rest.
        story.private -= {"EDIT_", "HALF_"}
    watcher = story.watcher or start_watcher(story)
    for _ in range(3):
        story.log += watcher.run_round().waiting


def collect(story: Story, _place: str) -> None:
    story.must("gc --prune=now")


def filter_junk(story: Story, _place: str) -> None:
    if story.run("filter --yes junk").code > 1:
        raise Refused("")
    for name in ("hub", "ben"):
        story.run(f"-C ../{name} filter --yes junk")


SAVES, WHOLE = ("value", "file"), ("value", "apart")
WRITERS: dict[str, tuple[Callable[[Story, str], None], tuple[str, ...]]] = {
    "watch_running": (watch, ("file",)),
    "watch_starting": (watch, ("value",)),
    "ui_save": (partial(page_save, "ui"), SAVES),
    "ui_restore": (partial(page_restore, "ui"), ("value",)),
    "ui_resolve": (partial(page_resolve, "ui"), WHOLE),
    "serve_save": (partial(page_save, "serve"), tuple(PLACES)),
    "serve_restore": (partial(page_restore, "serve"), ("apart",)),
    "serve_resolve": (partial(page_resolve, "serve"), WHOLE),
    "library_save": (library_save, WHOLE),
    "library_resolve": (library_resolve, WHOLE),
    "library_sync": (library_sync, SAVES),
    "push_in": (push_in, ("file",)),
    "sync_in": (partial(by_ben, "sync ../ann"), ("value",)),
    "sync_followed": (followed, ("file",)),
    "gc": (collect, ("apart",)),
    "filter": (filter_junk, ("apart",)),
    "nobody": (lambda *_: None, ("apart",)),
}


@cache
def prepared(folder: Path, state: str | None, *, with_conflict: bool) -> Moment:
    """Build each state once, since that takes longer than the rest of a story."""
    story = Story(folder)
    if state:
        story.go_to(prepared(folder, None, with_conflict=with_conflict))
        STATES[state][0](story)
    elif with_conflict:
        story.go_to(prepared(folder, None, with_conflict=False))
        _synced_conflict(story, "LEFT_", "RIGHT_", "apart")
    else:
        begin(story)
    return story.moment()


def play(folder: Path, state: str, writer: str, place: str) -> Iterator[tuple[str, Story]]:
    """Let a writer act in a state. Then yield each end, with the story that it gives."""
    story = Story(folder)
    with story.stack:
        with_conflict = writer.endswith("resolve") and place == "apart"
        before = prepared(folder, state, with_conflict=with_conflict)
        if writer == "watch_running":  # Ann gets into her state between two of its rounds.
            story.go_to(prepared(folder, None, with_conflict=False))
            story.watcher = start_watcher(story)
            STATES[state][0](story)
        else:
            story.go_to(before)
        refs = story.refs
        story.log.append(f"--- {writer}")
        try:
            WRITERS[writer][0](story, place)
        except PyvcsError as error:
            story.log.append(str(error))
            assert story.refs == refs
            yield "refused", story
            return
        story.check_private()
        after = story.moment()
        has_sides = state in WITH_SIDES and place == "value"
        for end in ("continue", "abort", "undo", *(["ours"] if has_sides else [])):
            story.go_to(after)
            if end == "undo" and story.run("undo").code == 0 and writer.startswith("ui"):
                story.kept &= before.kept  # The click was her own last command.
                if state == "behind" and "NEWS_" in story.run("diff").out:
                    story.faults.append("doubled: NEWS_")  # A counter would count it twice.
            STATES[state][1](story, end)
            _sync_and_check(story)
            yield end, story


def _sync_and_check(story: Story) -> None:
    if story.run("sync").code == 1 and "PASSWORD_" in story.private:
        _decide(story, "continue")
        story.run("commit -A -m again")
        story.run("sync")
    story.check_private()
    if story.kept - story.on_disk():  # The rest may be with Ben, or wait for uncommitted edits.
        story.run("sync", story.ben)
        _decide(story, "continue")
        story.run("commit -A -m rest")
        story.run("sync")
        story.kept -= words_in(story.run("conflicts").out)
    if not any(fault.startswith("stuck") for fault in story.faults):
        story.faults += [f"lost: {word}" for word in sorted(story.kept - story.on_disk())]


CASES = [
    (state, writer, place)
    for state in STATES
    for writer, (_, places) in WRITERS.items()
    for place in places
    if state in WITH_SIDES or not (writer.endswith("resolve") and place == "value")
]


_WATCHERS = (("watch_running", "file"), ("watch_starting", "value"))
SENT_BY_A_WATCHER = {
    **{("staged", *writer): {"published: UNSTAGED_"} for writer in _WATCHERS},
    **{("pop", *writer): {"published: STASHED_"} for writer in _WATCHERS},
}
"""You have asked a watcher to send every edit, whether it is staged or not."""


@pytest.fixture(scope="module")
def folder(tmp_path_factory: pytest.TempPathFactory) -> Path:
    return tmp_path_factory.mktemp("stories")


@pytest.mark.parametrize(("state", "writer", "place"), CASES)
def test_no_edit_is_lost_or_published(folder: Path, state: str, writer: str, place: str) -> None:
    """Law: While you merge, rebase or stage, each edit by a program, a browser or a peer ends up in
    the files or in a conflict, or its author is refused at once.
    """
    expected = SENT_BY_A_WATCHER.get((state, writer, place), set())
    faults: set[str] = set()
    for end, story in play(folder, state, writer, place):
        faults.update(story.faults)
        assert faults <= expected, "\n".join([end, *story.log])
    assert faults == expected


@pytest.mark.parametrize("state", ["merge", "pull", "pick", "rebase", "edit"])
@pytest.mark.parametrize("writer", ["ui_save", "ui_restore", "serve_save", "library_save"])
@pytest.mark.parametrize("place", ["file", "apart"])
def test_which_saves_wait_for_a_merge(folder: Path, state: str, writer: str, place: str) -> None:
    waits = place == "file" or state in ("rebase", "edit") or writer.startswith("ui")
    story = Story(folder)
    story.go_to(prepared(folder, state, with_conflict=False))
    with story.stack, pytest.raises(Refused, match="in progress") if waits else nullcontext():
        WRITERS[writer][0](story, place)


def test_a_server_shows_nothing_that_a_rebase_is_replacing(folder: Path) -> None:
    story = Story(folder)
    story.go_to(prepared(folder, "edit", with_conflict=False))
    routes = ("documents/a.json", "documents/a.json?rev=main", "history/a.json", "conflicts")
    with story.stack:
        assert "PASSWORD_" in str(_page(story, "ui")(routes[0]))
        story.must("token revoke cleo")
        call = _page(story, "serve")
        for route in routes:
            with pytest.raises(Refused, match="a rebase is in progress"):
                call(route)
        story.must("rebase --abort")
        for route in routes:
            call(route)


def test_a_starting_watcher_commits_your_file_before_it_merges(folder: Path) -> None:
    story = Story(folder)
    story.go_to(prepared(folder, "uncommitted", with_conflict=False))
    with story.stack:
        watch(story, "file")
    commits = story.run("log --format=%h").out.split()
    assert document("EDIT_") in [story.run(f"cat {commit}:a.json").out for commit in commits]


def test_no_writer_builds_on_a_commit_that_an_amend_has_dropped(folder: Path) -> None:
    """Law: No save brings back a commit that an amend or a rebase has dropped."""
    story = Story(folder)
    story.go_to(prepared(folder, None, with_conflict=False))
    story.commit("PASSWORD_")
    dropped = story.refs.current_tip
    story.edit("CHOSEN_")
    story.must("commit -a --amend --no-edit")
    with Repository.open(story.ann.folder) as repository, pytest.raises(RevisionUnknown):
        repository.save({"b.json": {}}, "late", onto=str(dropped))
    # A server checks the base of an edit, but the amend can come before it has the lock.
    with Replica.open(story.ann.folder) as replica:
        [result] = commit_together(replica, [NewEdit("late", {b"b.json": b"{}"}, dropped)])
    assert isinstance(result, RevisionUnknown)
