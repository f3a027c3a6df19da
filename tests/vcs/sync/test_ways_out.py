"""Each way by which a commit leaves the machine, against each guard, for each kind of remote.

Ada has a commit called "sesame". A guard is a reason why it must not reach the remote `there`.
A new way needs a column in `TABLE`, and a new guard needs a row.
"""

import re
import shlex
import shutil
from collections.abc import Callable, Iterator
from contextlib import suppress
from pathlib import Path
from random import Random

import pytest

from pyvcs import Repository
from pyvcs.errors import PyvcsError
from pyvcs.ext.server import add_token
from pyvcs.ext.watch import watch
from pyvcs.ext.watch.gossip import Gossip
from pyvcs.replica import Replica
from support.replication.servers import serving
from support.terminals.terminal import Terminal
from support.waiting import wait_until

pytestmark = [pytest.mark.git, pytest.mark.posix, pytest.mark.slow]

TABLE = """
guard             remotes    push all tags topic force sync watch gossip library reply clone fetch
no_guard          any        +    +   +    +     +     +    +     +      +       +     +     +
private_branch    any        .    N   N    N     .     .    .     .      .       .     .     .
stash             any        .    .   .    .     .     .    .     .      .       .     .     .
forced_off_main   git        .    .   .    .     F     .    .     .      .       -     -     -
respelled         git        .    .   .    .     F     .    .     .      .       -     -     -
forced_off_topic  any        .    .   .    .     .     .    .     .      .       .     .     .
merged_and_forced any        .    .   .    .     F     .    .     .      .       R     R     R
synced_and_forced hub,folder S    .   S    S     S     S    S     S      S       -     -     -
purged_and_gone   any        .    .   .    .     F     .    .     .      .       -     -     -
purged_respelled  git        .    .   .    .     F     .    .     .      .       -     -     -
pre_push          any        .    .   .    .     .     .    .     H      H       R     R     R
only_pulls        any        .    .   .    .     .     .    .     .      .       .     P     P
unfinished_merge  any        .    .   N    N     .     .    .     .      .       R     R     R
stopped_rebase    any        .    .   N    N     .     .    .     .      .       .     .     .
encrypted         any        .    .   .    .     .     .    .     .      .       -     -     -
mistyped          folder     .    .   .    .     .     .    .     .      .       -     -     -
git_crypt         git        .    .   .    .     .     .    .     .      .       -     -     -
later_git_crypt   git        .    .   .    .     .     .    .     .      .       -     -     -
encoding          git        .    .   .    .     .     .    .     .      .       -     -     -
submodule         git        .    .   .    .     .     .    .     .      .       -     -     -
renamed_name      git        .    .   .    .     .     .    .     .      .       -     -     -
only_fetched      any        .    .   .    .     .     .    .     .      .       -     -     -
former_origin     any        .    .   .    .     .     .    .     .      .       -     -     -
pushed_elsewhere  any        .    .   .    N     .     .    .     .      .       -     -     -
rename_undone     any        .    .   .    N     .     .    .     .      .       -     -     -
deletion_undone   hub        .    .   .    N     .     .    .     .      .       -     -     -
deleted_and_back  any        .    .   .    N     .     .    .     .      .       -     -     -
back_in_a_round   hub        .    .   .    .     .     .    .     .      .       -     -     -
diary_renamed     hub        .    .   .    N     .     .    .     .      .       -     -     -
name_reused       hub        .    .   .    .     .     .    .     .      .       -     -     -
name_arrives      hub,folder .    .   .    .     .     .    .     .      .       -     -     -
on_public_topic   hub        .    .   .    .     .     .    .     .      .       -     -     -
exported          git        .    .   .    .     .     .    .     .      .       -     -     -
unwatched_backup  any        .    .   .    .     .     .    .     .      .       -     -     -
watched_backup    any        .    .   .    .     .     .    +     +      .       -     -     -
"""
"""`.` the commit stays; `-` does not apply. Everything else is one of `WHY_IT_GOES`."""

WHY_IT_GOES = {
    "+": "It should.",
    "N": "You have given this very commit a name, and pushed that, as in git.",
    "F": "-f is how you restore a commit, for example after a host went back to a backup.",
    "H": "The library's `sync` and the servers run no hooks at all.",
    "P": "By path, Bob reads your files himself, and never your settings.",
    "R": "Whoever may read your repository gets your shared branches, as in git.",
    "S": "It was synced on a shared branch, which has to converge, and can't be rewritten.",
}
READERS = ("reply", "clone", "fetch")
"""Here Bob takes the commit from Ada, so the kind of her remote doesn't matter."""
WATCH = ("watch", "--once", "--every", "0.01")


class Scene:
    """Ada and Bob have cloned `there`. Each public method without arguments is a guard."""

    def __init__(self, folder: Path, kind: str) -> None:
        self.folder, self.kind = folder, kind
        self.ada, self.bob = Terminal(folder / "ada"), Terminal.init(folder / "bob")
        self.typed: list[str] = []
        self.there = self._create("there")
        self.bob.commit("first", {"menu": "water\n"})
        run(self.bob, f"remote add origin {self.there}", "push")
        run(self.ada, f"clone {self.there} .")

    def _create(self, name: str) -> str:
        path = self.folder / name
        if self.kind == "git":
            self.bob.type_line(f"git init --bare -b main {path}")
            return f"file://{path}"
        self.bob.run("init", "--bare" if self.kind == "hub" else "--folder", str(path))
        return str(path)

    def _add_with_git(self, entry: str) -> None:
        done = self.bob.type_line(
            f"git clone ../there ../gil && cd ../gil && git update-index --add --cacheinfo {entry}"
            " && git -c user.name=Gil -c user.email=gil@example.org commit -m odd && git push"
        )
        assert done.code == 0, done
        run(self.ada, "pull")

    def no_guard(self) -> None:
        self.ada.commit("sesame", {"logins": "1\n"})

    def private_branch(self) -> None:
        run(self.ada, "switch -c diary")
        self.no_guard()

    def stash(self) -> None:
        self.ada.write("menu", "tea\n")
        run(self.ada, "stash push -m sesame")

    def forced_off_main(self) -> None:
        self.no_guard()
        run(self.ada, "push")
        self.ada.type_line("git -C ../there update-ref refs/heads/main main~")

    def respelled(self) -> None:
        self.forced_off_main()
        run(self.ada, f"remote set-url origin {self.there}/")

    def forced_off_topic(self) -> None:
        run(self.bob, "switch -c topic")
        self.bob.commit("start", {"plan": "1\n"})
        self.bob.commit("sesame", {"logins": "1\n"})
        run(self.bob, "push -u origin topic")
        run(self.ada, "fetch", "switch topic")
        run(self.bob, "reset --hard HEAD~1", "push -f", "switch main")

    def merged_and_forced(self) -> None:
        self.forced_off_topic()
        run(self.ada, "switch main", "merge topic", "fetch")

    def synced_and_forced(self) -> None:
        self.merged_and_forced()
        run(self.ada, f"sync {self._create('backup')}")

    def purged_and_gone(self) -> None:
        run(self.ada, "switch -c one")
        self.no_guard()
        run(self.ada, "push -u origin one", "branch two")
        self.ada.write("logins", "none\n")
        run(self.ada, "commit -a --amend -m clean", "push -f", "switch two")
        if self.kind == "git":
            self.ada.type_line("git -C ../there branch -M one main")
        else:
            run(self.bob, "fetch", "merge origin/one", "push", "push --delete origin one")
        run(self.ada, "fetch", "config branch.two.remote origin", "branch -D one")

    def purged_respelled(self) -> None:
        self.purged_and_gone()
        self.typed = [f"{self.there}/"]

    def stopped_rebase(self) -> None:
        self.no_guard()
        run(self.ada, "tag early", "branch side", "branch --share side")
        self.ada.environ["PYVCS_SEQUENCE_EDITOR"] = "sed -i.old 1s/^pick/edit/"
        run(self.ada, "rebase -i HEAD~1")

    def pre_push(self) -> None:
        self.no_guard()
        self.ada.write(".pyvcs/hooks/pre-push", "#!/bin/sh\nexit 1\n")
        (self.ada.folder / ".pyvcs/hooks/pre-push").chmod(0o755)

    def only_pulls(self) -> None:
        self.no_guard()
        run(self.ada, "config sync.push false")

    def unfinished_merge(self) -> None:
        self.bob.commit("soup", {"menu": "soup\n"})
        run(self.bob, "push")
        self.ada.commit("sesame", {"menu": "tea\n"})
        assert self.ada.run("pull", check=False).code == 1

    def encrypted(self) -> None:
        self.mistyped()
        self.there = self._create("save")
        self.typed = [self.there]

    def mistyped(self) -> None:
        key = self.ada.run("init", "--folder", "--encrypt", "../safe").out.strip()
        run(self.ada, "remote set-url origin ../safe", f"config remote.origin.key {key}", "sync")
        self.no_guard()
        self.there = str(self.folder / "save")
        self.typed = [self.there]

    def git_crypt(self) -> None:
        self.ada.commit("rules", {".gitattributes": "logins filter=git-crypt\n"})
        self.no_guard()

    def later_git_crypt(self) -> None:
        self.no_guard()
        self.bob.commit("rules", {".gitattributes": "logins filter=git-crypt\n"})
        run(self.bob, "push")
        run(self.ada, "pull")

    def encoding(self) -> None:
        rule = "logins working-tree-encoding=UTF-16\n"
        self.ada.commit("sesame", {".gitattributes": rule, "logins": "1\n".encode("utf-16")})

    def submodule(self) -> None:
        self.bob.commit("modules", {".gitmodules": ""})
        run(self.bob, "push")
        self._add_with_git(f"160000,{40 * '1'},lib")
        self.ada.commit("sesame", {"lib": "Subproject commit 2222222\n"})

    def renamed_name(self) -> None:
        self._add_with_git("100644,$(git rev-parse :menu),MENU")
        self.no_guard()

    def only_fetched(self) -> None:
        self.there = self._create("fork")
        run(self.bob, f"push {self.there} main")
        run(self.ada, f"remote add fork {self.there}", "fetch fork")
        self.no_guard()

    def former_origin(self) -> None:
        own = self._create("own")
        run(self.ada, "watch --once --every 0.01 origin")
        run(self.ada, "remote rename origin upstream", f"remote add origin {own}")
        run(self.ada, "push -u origin main")
        self.no_guard()

    def pushed_elsewhere(self) -> None:
        run(self.ada, f"remote add private {self._create('private')}", "push -u private main")
        self.no_guard()

    def rename_undone(self) -> None:
        self.pushed_elsewhere()
        run(self.ada, "branch -m trunk", "undo")

    def deletion_undone(self) -> None:
        self.pushed_elsewhere()
        run(self.ada, "switch -c side", "branch -d main", "undo", "switch main")

    def deleted_and_back(self) -> None:
        self.pushed_elsewhere()
        run(self.ada, "push", "switch -c side", "branch -d main", "sync private", "switch main")

    def back_in_a_round(self) -> None:
        run(self.ada, "branch side", f"remote add backup {self._create('backup')}")
        self.no_guard()
        run(self.ada, "push -u backup main", "config remote.backup.watch true")
        run(self.ada, "switch side", "branch -d main")

    def diary_renamed(self) -> None:
        self.private_branch()
        run(self.ada, f"remote add private {self._create('private')}", "push -u private diary")
        run(self.ada, "branch -m journal", "undo")

    def _delete_public_branch(self) -> None:
        self.there = self._create("fork")
        run(self.ada, f"remote add fork {self.there}", "branch fix", "push -u fork fix")
        run(self.ada, "branch -d fix")

    def name_reused(self) -> None:
        self._delete_public_branch()
        run(self.ada, "config branch.share true", "switch -c fix")
        self.no_guard()

    def name_arrives(self) -> None:
        self._delete_public_branch()
        run(self.bob, "branch fix", "branch --share fix", "sync")
        run(self.ada, "sync", "switch fix")
        self.no_guard()

    def on_public_topic(self) -> None:
        run(self.ada, "branch fix", "push -u origin fix")
        self.pushed_elsewhere()
        run(self.ada, "tag private", "switch fix")

    def exported(self) -> None:
        self.there = self._create("export")
        run(self.ada, "switch -c diary", f"push --all {self.there}")
        self.no_guard()

    def unwatched_backup(self) -> None:
        self.there = self._create("backup")
        run(self.ada, f"remote add backup {self.there}", "push backup main")
        self.no_guard()

    def watched_backup(self) -> None:
        self.there = self._create("backup")
        run(self.ada, f"remote add backup {self.there}", "push backup main")
        run(self.ada, "watch --once --every 0.01 backup")
        self.no_guard()


Scenes = Callable[[str, str], Scene]
"""Returns the scene for a guard and a kind of remote."""


def run(person: Terminal, *commands: str, check: bool = True) -> None:
    for command in commands:
        person.run(*command.split(), check=check)


def send(scene: Scene, way: str) -> None:
    ada, to = scene.ada, "".join(scene.typed)
    if way == "gossip":
        Gossip(lambda: Replica.open(ada.folder), Random(0), only=scene.typed).step(with_all=True)
    elif way == "library":
        with Repository.open(ada.folder) as repository, suppress(PyvcsError):
            repository.sync(*scene.typed)
    else:
        commands = {
            "push": [f"push {to}"],
            "all": [f"push --all {to}"],
            "tags": ["tag v1", f"push --tags {to}"],
            "topic": ["branch next", f"push {to or 'origin'} next"],
            "force": [f"push -f {to}"],
            "sync": [f"sync {to}"],
            "watch": [f"watch --once --every 0.01 {to}"],
        }
        run(ada, *commands[way], check=False)


def has_arrived(scene: Scene, way: str) -> bool:
    reader = scene.bob if way in ("reply", "fetch") else Terminal(scene.folder / "reader")
    if way == "reply":
        reader.commit("cake", {"cake": "plum\n"})
        reader.environ["PYVCS_TOKEN"] = add_token(Repository.open(scene.ada.folder), "bob")
        with suppress(PyvcsError), serving(Replica.open(scene.ada.folder)) as url:
            run(reader, f"remote add ada {url}", "sync ada", check=False)
    elif way == "fetch":
        run(reader, "remote add ada ../ada", "fetch ada", check=False)
    elif way == "clone":
        run(reader, "clone ../ada .", check=False)
    else:
        send(scene, way)
        if scene.kind == "git":
            folder = scene.there.removeprefix("file://")
            return "sesame" in reader.type_line(f"git -C {folder} log --all").out
        run(reader, f"clone {scene.there} .", check=False)
    return "sesame" in reader.run("log", "--all", check=False).out


def cells() -> Iterator[tuple[str, str, str, str]]:
    (_, _, *ways), *rows = map(str.split, TABLE.strip().splitlines())
    for guard, kinds, *marks in rows:
        for kind in kinds.replace("any", "hub,folder,git").split(","):
            for way, mark in zip(ways, marks, strict=True):
                if mark != "-" and (kind == "hub" or way not in READERS):
                    yield guard, kind, way, mark


@pytest.fixture(scope="module")
def scene_for(tmp_path_factory: pytest.TempPathFactory) -> Scenes:
    """Play each scene once, and restore its files for each way."""
    scenes: dict[tuple[str, str], Scene] = {}

    def restored(guard: str, kind: str) -> Scene:
        if scene := scenes.get((guard, kind)):
            shutil.rmtree(scene.folder)
            shutil.copytree(scene.folder.with_name("saved"), scene.folder)
            return scene
        scene = Scene(tmp_path_factory.mktemp(guard) / "scene", kind)
        getattr(scene, guard)()
        shutil.copytree(scene.folder, scene.folder.with_name("saved"))
        return scenes.setdefault((guard, kind), scene)

    return restored


@pytest.mark.parametrize(("guard", "kind", "way", "mark"), list(cells()))
def test_a_commit_stays_unless_the_table_says_why(
    scene_for: Scenes, guard: str, kind: str, way: str, mark: str
) -> None:
    """Law: No commit reaches a remote unless a shared branch has it, or you named it for that
    remote. vcs/sync/steps/outgoing.py lists every reason why a branch isn't sent.

    Law: If you name no remote, your commits go only to origin, to the upstream of your branch, or
    to a watched remote or peer.

    Law: If you saw a forced push remove a commit from a branch, only another forced push sends it
    back there.
    """
    assert has_arrived(scene_for(guard, kind), way) == (mark in WHY_IT_GOES)


@pytest.mark.parametrize("choice", ["true", "false"])
def test_a_watcher_names_the_remote_that_it_skips(scene_for: Scenes, choice: str) -> None:
    scene = scene_for("unwatched_backup", "folder")
    ada = scene.ada
    done = ada.run(*WATCH, check=False)
    assert (done.code, "skips backup" in done.err) == (1, True)
    assert "sesame" in ada.run("log", "origin/main").out
    assert "skips backup" in ada.run("status").out
    run(ada, f"config remote.backup.watch {choice}")
    assert "skips" not in ada.run("status").out + ada.run(*WATCH).err
    assert has_arrived(scene, "watch") == (choice == "true")


def test_watching_with_pull_does_not_choose_a_receiver(scene_for: Scenes) -> None:
    scene = scene_for("unwatched_backup", "folder")
    scene.ada.run(*WATCH, "--pull", "backup", check=False)
    assert scene.ada.run("config", "sync.push").out.strip() == "false"
    run(scene.ada, "config sync.push true")
    assert "skips backup" in scene.ada.run(*WATCH, check=False).err
    assert not has_arrived(scene, "watch")


def test_the_only_remote_is_watched_under_any_name(scene_for: Scenes) -> None:
    scene = scene_for("no_guard", "hub")
    run(scene.ada, "remote rename origin nas")
    assert has_arrived(scene, "watch")


def test_each_message_names_the_way_back_to_origin(scene_for: Scenes) -> None:
    ada = scene_for("pushed_elsewhere", "hub").ada
    for command in (["sync"], WATCH, ["status"]):
        done = ada.run(*command, check=False)
        assert "`pyvcs push -u origin main`" in done.out + done.err
    run(ada, "sync --pull", "push -u origin main", "sync", "push -u ../there main", "sync")


def test_a_deleted_branch_follows_its_renamed_remote(scene_for: Scenes) -> None:
    ada = scene_for("pushed_elsewhere", "hub").ada
    run(ada, "branch -m trunk", "remote rename private safe", "undo")
    assert "pushed 1 commit to safe" in ada.run("push").out


def test_a_watcher_with_a_pre_push_hook_receives_and_says_how_to_send(scene_for: Scenes) -> None:
    scene = scene_for("pre_push", "hub")
    ada = scene.ada
    ada.write(".pyvcs/hooks/pre-push", "#!/bin/sh\n")
    scene.bob.commit("cake", {"cake": "plum\n"})
    run(scene.bob, "push")
    done = ada.run(*WATCH, check=False)
    assert (done.code, ada.read("cake")) == (1, "plum\n")
    assert "pre-push" in ada.run("status").out
    assert "sesame" not in ada.run("log", "origin/main").out
    assert ada.type_line(re.findall("pre-push.*?`(.*?)`", done.err, re.DOTALL)[0]).code == 0
    assert "sesame" in ada.run("log", "origin/main").out
    assert not ada.run(*WATCH).err  # Nothing is left to send.


def test_a_watcher_sends_past_pre_push_if_you_ask_for_it(scene_for: Scenes) -> None:
    ada = scene_for("pre_push", "hub").ada
    ada.run(*WATCH, "--no-verify")
    assert "sesame" in ada.run("log", "origin/main").out


def test_the_watcher_of_the_library_stops_at_pre_push_too(
    scene_for: Scenes, caplog: pytest.LogCaptureFixture
) -> None:
    ada = scene_for("pre_push", "hub").ada
    with Repository.open(ada.folder) as repository, watch(repository, every=0.01):
        wait_until(lambda: "pre-push" in caplog.text, "the refusal")
    assert "sesame" not in ada.run("log", "origin/main").out


def test_a_clone_during_a_rebase_gets_what_was_sent_before(scene_for: Scenes) -> None:
    """Law: While a rebase of a shared branch is stopped, no sync, fetch or clone transfers its
    unsent commits. A server's pages and API still show them.
    """
    scene = scene_for("stopped_rebase", "hub")
    secret = scene.ada.run("rev-parse", "main").out.strip()
    reader = Terminal(scene.folder / "reader")
    run(reader, "clone ../ada .")
    assert (reader.folder / "menu").exists()
    assert reader.run("show", secret, check=False).code != 0
    run(scene.ada, "commit --amend -m clean", "rebase --continue")


@pytest.mark.parametrize("keeps", [False, True], ids=["drop", "keep"])
@pytest.mark.parametrize(
    ("guard", "kind", "command"),
    [
        ("forced_off_main", "git", "sync"),
        ("forced_off_main", "git", "push origin next"),
        ("forced_off_main", "git", "push --tags"),
        ("forced_off_topic", "git", "push"),
        ("forced_off_topic", "git", "push origin next"),
        ("forced_off_topic", "hub", "push"),
        ("forced_off_topic", "hub", "sync -b topic"),
        ("forced_off_topic", "folder", "push"),
        ("forced_off_topic", "hub", "push origin next"),
        ("forced_off_topic", "folder", "push --tags"),
        ("merged_and_forced", "git", "push"),
        ("merged_and_forced", "hub", "sync"),
        ("merged_and_forced", "folder", "push"),
        ("purged_and_gone", "git", "push"),
        ("purged_and_gone", "hub", "push"),
    ],
)
def test_the_hints_for_a_dropped_commit_work_as_printed(
    scene_for: Scenes, guard: str, kind: str, command: str, keeps: bool
) -> None:
    scene = scene_for(guard, kind)
    ada = scene.ada
    ada.commit("my work", {"work": "1\n"})
    run(ada, "branch next", "tag v1")
    drop, keep, *_ = re.findall("`(.*?)`", ada.run(*command.split(), check=False).err)
    for step in (keep if keeps else drop).split(" && "):
        ada.run(*shlex.split(step)[1:])
    run(ada, command)
    assert (ada.folder / "work").exists()
    assert has_arrived(scene, "push") == keeps


@pytest.mark.parametrize("kind", ["hub", "folder"])
def test_a_dropped_commit_that_another_branch_there_still_has_stops_nothing(
    scene_for: Scenes, kind: str
) -> None:
    scene = scene_for("no_guard", kind)
    ada, bob = scene.ada, scene.bob
    run(ada, "switch -c one", "push -u origin one", "branch two", "push -u origin two")
    run(ada, "reset --hard HEAD~1", "push -f")
    run(bob, "fetch", "switch two")
    bob.commit("which Ada doesn't fetch", {"plan": "1\n"})
    run(bob, "push")
    run(ada, "branch three two", "push origin three", "switch main", "sync")
    assert "sesame" in ada.run("log", "origin/main").out


@pytest.mark.parametrize("is_key_exported", [True, False])
def test_the_hint_for_a_second_remote_keeps_encrypting(
    tmp_path: Path, is_key_exported: bool
) -> None:
    ada = Terminal.init(tmp_path / "ada")
    ada.commit("first", {"menu": "water\n"})
    ada.environ["PYVCS_KEY"] = ada.run("init", "--folder", "--encrypt", "../safe").out.strip()
    ada.run(*WATCH, "../safe")
    if not is_key_exported:
        del ada.environ["PYVCS_KEY"]

    refusal = ada.run(*WATCH, "../backup", check=False).err
    assert "set PYVCS_KEY to the new key" in refusal
    [command] = re.findall("`pyvcs (.*?)`", refusal)
    ada.environ["PYVCS_KEY"] = ada.run(*shlex.split(command)).out.strip()
    ada.run(*WATCH, "../backup")

    ada.commit("second", {"menu": "tea\n"})
    ada.run(*WATCH)
    ada.run("clone", "../backup", "../restored")
    assert (tmp_path / "restored/menu").read_text() == "tea\n"
