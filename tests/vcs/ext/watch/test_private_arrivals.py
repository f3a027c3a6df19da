"""What only you can read in a watched folder arrives like that, and nothing else is closed.

Only the commits of a watched folder record which files are private. Elsewhere, people expect what
git does, and we would lock out web servers and containers. It is a field of the commit, because git
couldn't store a third file mode, and a rule in `.pyvcs.toml` would be missing in every existing
repository.
"""

import os
import subprocess
from collections.abc import Iterator
from contextlib import closing
from pathlib import Path

import pytest

from pyvcs.replica import Replica
from pyvcs.worktree.stat_scan import QuietFolders
from support.counted_work import counted_calls
from support.real_release import unpack_release, with_release
from support.terminals.terminal import Terminal
from support.terminals.watched_machines import Machine, two_machines

pytestmark = pytest.mark.posix

WATCH = "watch --once --every=0.01"
SECRETS = "mkdir -m 700 bank && echo 1 > bank/pin && echo 2 > key && chmod 600 key"
CLOSED = {"bank": 0o700, "key": 0o600, "page.html": 0o644}
Pair = tuple[Machine, Machine]


@pytest.fixture(autouse=True)
def usual_umask() -> Iterator[None]:
    before = os.umask(0o022)
    yield
    os.umask(before)


@pytest.fixture
def pair(tmp_path: Path) -> Iterator[Pair]:
    with two_machines(tmp_path, {"page.html": "hello\n", "diary/2027/may": "rain\n"}) as machines:
        yield machines


def mode(machine: Terminal, path: str) -> int:
    return (machine.folder / path).stat().st_mode & 0o777


def modes(machine: Terminal) -> dict[str, int]:
    return {path: mode(machine, path) for path in CLOSED}


def tip(machine: Terminal) -> str:
    return machine.run("rev-parse", "main").out


def join(pair: Pair, *options: str) -> Terminal:
    new = Terminal(pair[0].folder.parent / "new")
    new.run(*WATCH.split(), *options, "../hub")
    return new


def sync(pair: Pair) -> None:
    for machine in pair:
        assert machine.once().code == 0


@pytest.mark.parametrize(
    "command", [WATCH, *(pytest.param(name, marks=pytest.mark.slow) for name in ("pull", "sync"))]
)
def test_private_files_and_folders_arrive_private(pair: Pair, command: str) -> None:
    """Law: A file that other accounts can't use in a watched folder is created for its owner only
    everywhere else, unless your umask hides every file.
    """
    laptop, desktop = pair
    laptop.type_line(SECRETS)
    laptop.once()
    desktop.run(*command.split())
    assert modes(desktop) == CLOSED


@pytest.mark.slow
@pytest.mark.parametrize(
    "commands",
    [
        "pyvcs commit -Am secrets",
        "pyvcs commit -Am secrets && pyvcs commit --amend -m reworded",
        (
            "pyvcs switch -c x && pyvcs commit -Am secrets && pyvcs switch main && echo x > x"
            " && pyvcs commit -Am x && pyvcs cherry-pick x"
        ),
        (
            "pyvcs switch -c x && echo x > x && pyvcs commit -m x x && pyvcs commit -Am secrets"
            " && GIT_SEQUENCE_EDITOR='sed -i 2s/pick/fixup/' pyvcs rebase -i main"
            " && pyvcs switch main && pyvcs merge x"
        ),
    ],
)
def test_they_do_so_in_a_clone_if_you_commit_or_rewrite_by_hand(pair: Pair, commands: str) -> None:
    laptop, desktop = pair
    done = laptop.type_line(f"{SECRETS} && {commands} && pyvcs sync")
    assert done.code == 0, done
    desktop.run("clone", "../hub", "../clone")
    assert modes(Terminal(desktop.folder.parent / "clone")) == CLOSED


@pytest.mark.slow
def test_they_stay_private_when_another_machine_renames_or_edits_them(pair: Pair) -> None:
    laptop, desktop = pair
    laptop.type_line(SECRETS)
    sync(pair)
    desktop.type_line("mv bank savings && mv key lock && echo 3 > lock")
    sync((desktop, laptop))
    assert (mode(laptop, "savings"), mode(laptop, "lock")) == (0o700, 0o600)


@pytest.mark.slow
@pytest.mark.parametrize("move", ["mv key page.html", "cat key > page.html && rm key"])
def test_a_file_stays_private_that_another_machine_edits_and_moves_onto_an_open_one(
    pair: Pair, move: str
) -> None:
    laptop, desktop = pair
    laptop.type_line("seq 50 > key && chmod 600 key")
    sync(pair)
    desktop.type_line(f"{move} && echo more >> page.html")
    sync((desktop, laptop))
    assert mode(laptop, "page.html") == 0o600


@pytest.mark.slow
def test_a_clone_without_a_watcher_lists_only_what_was_private_before_a_rename(pair: Pair) -> None:
    laptop, desktop = pair
    laptop.type_line(SECRETS)
    laptop.once()
    desktop.run("clone", "../hub", "../clone")
    clone = Terminal(desktop.folder.parent / "clone")
    clone.type_line("mv page.html index.html && chmod 600 index.html && pyvcs commit -Am page")
    clone.type_line("mv bank savings && pyvcs commit -Am bank && pyvcs sync")
    laptop.once()
    assert (mode(laptop, "savings"), mode(laptop, "index.html")) == (0o700, 0o644)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("command", "path", "closed"),
    [
        ("chmod 600 page.html", "page.html", 0o600),
        pytest.param("chmod 700 diary", "diary", 0o700, marks=pytest.mark.slow),
    ],
)
def test_a_later_chmod_closes_the_copies_once(
    pair: Pair, command: str, path: str, closed: int
) -> None:
    laptop, desktop = pair
    laptop.type_line(command)
    sync(pair)
    assert mode(desktop, path) == closed
    before = tip(laptop)
    sync(pair)
    assert tip(laptop) == tip(desktop) == before


@pytest.mark.slow
@pytest.mark.parametrize(
    "edit",
    [
        "echo PIN >> page.html",
        "cp -p page.html ../new && echo PIN >> ../new && mv ../new page.html",
        "echo PIN >> page.html && pyvcs commit -am pin",
    ],
)
def test_a_chmod_together_with_an_edit_closes_the_copies(pair: Pair, edit: str) -> None:
    laptop, desktop = pair
    laptop.type_line(f"chmod 600 page.html && {edit}")
    sync(pair)
    assert (mode(desktop, "page.html"), desktop.read("page.html")) == (0o600, "hello\nPIN\n")


@pytest.mark.slow
def test_a_machine_that_joins_with_open_copies_closes_them(pair: Pair) -> None:
    laptop, _ = pair
    laptop.type_line(SECRETS)
    laptop.once()
    new = Machine(laptop.folder.parent / "new")
    for path, content in {"bank/old": "0\n", "key": "2\n", "page.html": "hello\n"}.items():
        new.write(path, content)
    new.once()
    assert (modes(new), new.read("bank/pin")) == (CLOSED, "1\n")


@pytest.mark.slow
def test_a_machine_closes_after_its_upgrade_what_has_arrived_before(
    pair: Pair, tmp_path: Path
) -> None:
    laptop, desktop = pair
    laptop.type_line(SECRETS)
    laptop.once()
    old = with_release(Terminal(desktop.folder), unpack_release("1.0.0rc5", tmp_path / "release"))
    old.run_process("sync")
    assert mode(desktop, "key") == 0o644
    desktop.once()
    assert modes(desktop) == CLOSED


@pytest.mark.slow
def test_a_running_watcher_looks_only_where_it_has_scanned(pair: Pair) -> None:
    laptop, desktop = pair
    quiet = QuietFolders()

    def poll() -> None:
        with laptop.inside(), closing(Replica.open(laptop.folder)) as replica:
            replica.quiet_folders = quiet
            laptop.committer.poll(replica)

    poll()
    poll()
    before = tip(laptop)
    laptop.type_line("chmod 600 diary/2027/may")
    poll()
    assert tip(laptop) == before
    quiet.written.add(os.fspath(laptop.folder / "diary/2027"))  # as its file event does
    poll()
    laptop.run("sync")
    desktop.once()
    assert mode(desktop, "diary/2027/may") == 0o600


@pytest.mark.slow
def test_what_you_committed_before_the_first_watch_arrives_private(tmp_path: Path) -> None:
    laptop, desktop = Machine.init(tmp_path / "laptop"), Machine(tmp_path / "desktop")
    laptop.type_line(SECRETS)
    laptop.commit("first", {"page.html": "hello\n"})
    sync((laptop, desktop))
    assert modes(desktop) == CLOSED


@pytest.mark.slow
@pytest.mark.parametrize(
    ("before", "options", "after"),
    [(0o755, [], 0o700), (0o750, [], 0o750), (0o755, ["--pull"], 0o755)],
)
def test_a_machine_that_joins_a_closed_folder_closes_its_own_unless_it_is_shared(
    tmp_path: Path, before: int, options: list[str], after: int
) -> None:
    laptop, desktop = Machine(tmp_path / "laptop"), Machine(tmp_path / "desktop")
    laptop.folder.chmod(0o700)
    laptop.write("diary", "rain\n")
    laptop.once()
    desktop.folder.chmod(before)
    desktop.run(*WATCH.split(), *options, "../hub")
    assert mode(desktop, ".") == after


@pytest.mark.slow
@pytest.mark.git
def test_a_git_remote_keeps_the_field(tmp_path: Path) -> None:
    subprocess.run(["git", "init", "-q", "--bare", "-b", "main", tmp_path / "hub"], check=True)
    laptop, desktop = Machine(tmp_path / "laptop"), Machine(tmp_path / "desktop")
    laptop.type_line(SECRETS)
    laptop.write("page.html", "hello\n")
    watch = *WATCH.split(), (tmp_path / "hub").as_uri()
    for machine in (laptop, desktop):
        machine.run(*watch)
    assert modes(desktop) == CLOSED
    laptop.type_line("chmod 600 page.html")
    for machine in (laptop, desktop):
        machine.run(*watch)
    assert (mode(desktop, "page.html"), tip(desktop)) == (0o600, tip(laptop))


@pytest.mark.slow
def test_an_older_release_passes_the_field_on_and_has_the_same_commits(
    pair: Pair, tmp_path: Path
) -> None:
    laptop, _ = pair
    laptop.type_line(SECRETS)
    laptop.once()
    laptop.type_line("chmod 700 diary")
    laptop.once()
    release = unpack_release("1.0.0rc5", tmp_path / "release")
    old = with_release(Terminal(tmp_path / "old"), release)
    old.run_process("clone", "../hub", ".")
    old.run_process("fsck")
    assert old.run_process("rev-parse", "main").out == tip(laptop)
    laptop.run("clone", "../old", "../new")
    assert modes(Terminal(tmp_path / "new")) == CLOSED


@pytest.mark.slow
@pytest.mark.parametrize("is_committed", [False, True])
def test_what_only_a_group_may_read_arrives_closed_and_keeps_that_group_here(
    pair: Pair, *, is_committed: bool
) -> None:
    laptop, desktop = pair
    laptop.type_line("mkdir bank && echo 1 > bank/pin && echo 2 > key")
    if is_committed:
        sync(pair)
    laptop.type_line("chmod 750 bank && chmod 640 key")
    sync(pair)
    assert modes(desktop) == CLOSED
    desktop.type_line("mv key lock && mv bank savings")
    sync((desktop, laptop))
    assert (mode(laptop, "savings"), mode(laptop, "lock")) == (0o750, 0o640)


@pytest.mark.needs("setfacl")
@pytest.mark.parametrize("umask", [0o022, 0o027])
def test_a_file_that_lets_in_single_accounts_arrives_closed(tmp_path: Path, umask: int) -> None:
    os.umask(umask)
    laptop, desktop = Machine(tmp_path / "laptop"), Machine(tmp_path / "desktop")
    laptop.type_line("echo 1 > pay && chmod 600 pay && setfacl -m u:1234:rw pay")
    laptop.once()
    os.umask(0o022)
    desktop.once()
    assert mode(desktop, "pay") == 0o600


@pytest.mark.slow
@pytest.mark.parametrize(
    ("setup", "options", "after"),
    [
        ("true", [], 0o700),
        ("true", ["--pull"], 0o755),
        ("chmod 775 .", [], 0o775),
        ("chmod g+s .", [], 0o755),
        ("echo hello > page.html", [], 0o755),
    ],
)
def test_a_folder_that_a_watcher_fills_is_closed_unless_it_is_meant_for_others(
    tmp_path: Path, setup: str, options: list[str], after: int
) -> None:
    laptop, desktop = Machine(tmp_path / "laptop"), Machine(tmp_path / "desktop")
    laptop.write("page.html", "hello\n")
    laptop.once()
    desktop.type_line(setup)
    desktop.run(*WATCH.split(), *options, "../hub")
    assert (mode(laptop, "."), mode(desktop, ".")) == (0o755, after)
    desktop.folder.chmod(0o755)
    desktop.run(*WATCH.split(), *options, "../hub")
    assert mode(desktop, ".") == 0o755


# -- whom it must not hurt -----------------------------------------------------------------------


@pytest.mark.slow
@pytest.mark.parametrize("umask", [0o077, pytest.param(0o027, marks=pytest.mark.slow)])
def test_a_umask_that_closes_every_file_does_not_sync(tmp_path: Path, umask: int) -> None:
    os.umask(umask)
    laptop = Machine(tmp_path / "laptop")
    laptop.write("blog/post.html", "hello\n")
    laptop.once()
    os.umask(0o022)
    laptop.once()  # as its service does
    desktop = Machine(tmp_path / "desktop")
    desktop.once()
    assert [mode(desktop, path) for path in ("blog", "blog/post.html")] == [0o755, 0o644]


@pytest.mark.slow
@pytest.mark.parametrize("umask", [0o077, 0o027])
def test_what_a_service_with_a_strict_umask_has_written_closes_no_copy(
    pair: Pair, umask: int
) -> None:
    laptop, desktop = pair
    laptop.write("new.html", "hello\n")
    laptop.once()
    os.umask(umask)
    desktop.once()
    desktop.once()
    os.umask(0o022)
    laptop.once()
    assert (mode(desktop, "new.html"), mode(laptop, "new.html")) == (0o666 & ~umask, 0o644)


@pytest.mark.slow
def test_a_file_that_you_open_again_after_the_first_round_stays_open(tmp_path: Path) -> None:
    laptop = Machine(tmp_path / "laptop")
    laptop.type_line(SECRETS)
    laptop.once()
    laptop.type_line("chmod 644 key && echo 3 > key")
    laptop.once()
    assert mode(laptop, "key") == 0o644


@pytest.mark.slow
def test_a_web_server_that_only_pulls_keeps_serving_the_files_that_it_has(pair: Pair) -> None:
    laptop, _ = pair
    server = join(pair, "--pull")
    laptop.type_line("chmod 600 page.html")
    laptop.once()
    server.run(*WATCH.split(), "--pull")
    assert (mode(server, "page.html"), tip(server)) == (0o644, tip(laptop))


@pytest.mark.slow
def test_one_chmod_opens_a_copy_for_all_later_edits(pair: Pair) -> None:
    laptop, desktop = pair
    laptop.type_line("chmod 600 page.html")
    sync(pair)
    desktop.type_line("chmod 644 page.html")
    laptop.write("page.html", "edited\n")
    sync(pair)
    assert (mode(desktop, "page.html"), desktop.read("page.html")) == (0o644, "edited\n")


@pytest.mark.slow
def test_a_chmod_follows_no_symlink(pair: Pair) -> None:
    laptop, desktop = pair
    desktop.type_line("mv page.html .. && ln -s ../page.html .")
    laptop.type_line("chmod 600 page.html")
    laptop.once()
    desktop.once()
    assert (mode(desktop, "../page.html"), tip(desktop)) == (0o644, tip(laptop))


@pytest.mark.slow
def test_a_repository_without_a_watcher_keeps_the_modes_of_git(tmp_path: Path) -> None:
    ann = Terminal.init(tmp_path / "ann")
    ann.type_line(SECRETS)
    ann.commit("first", {"page.html": "hello\n"})
    ann.run("clone", ".", "../clone")
    assert modes(Terminal(tmp_path / "clone")) == {"bank": 0o755, "key": 0o644, "page.html": 0o644}


@pytest.mark.slow
def test_a_clone_does_not_decode_commits_that_list_no_private_path(tmp_path: Path) -> None:
    ann = Terminal.init(tmp_path / "ann")
    for number in range(20):
        ann.commit("edit", {"list": f"{number}\n"})
    with counted_calls() as calls:
        ann.run("clone", ".", "../bob")
    assert calls["_decode_commit"] < 10
