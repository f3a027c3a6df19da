"""You move files to another disk, and leave a symlink. The other machines keep them."""

import os
import re
from collections.abc import Iterator
from pathlib import Path

import pytest

from support.terminals.terminal import Terminal
from support.terminals.watched_machines import Machine, two_machines

pytestmark = pytest.mark.posix

FILES = {
    "photos/2026/cat.jpg": "a cat",
    "photos/dog.jpg": "a dog",
    "film.mp4": "a film",
    **{f"{name}.md": f"all about {name}\n" for name in "abcd"},
}
Pair = tuple[Machine, Machine]


@pytest.fixture
def pair(tmp_path: Path) -> Iterator[Pair]:
    (tmp_path / "disk").mkdir()
    with two_machines(tmp_path, FILES) as machines:
        yield machines


def move_and_link(machine: Terminal, path: str, to: str = "../disk/moved") -> None:
    old, new = machine.folder / path, machine.folder / to
    new.parent.mkdir(exist_ok=True)
    old.rename(new)
    old.symlink_to(new)


def has_all_files(machine: Machine) -> bool:
    """Return whether a machine has the files itself, and not by way of a link."""
    paths = {machine.folder.resolve() / name: content for name, content in FILES.items()}
    return all(
        path.resolve() == path and path.is_file() and path.read_text() == content
        for path, content in paths.items()
    )


@pytest.mark.parametrize(
    "path",
    ["photos", *(pytest.param(p, marks=pytest.mark.slow) for p in ("photos/2026", "film.mp4"))],
)
def test_the_others_keep_the_files_until_you_run_the_hint(pair: Pair, path: str) -> None:
    """Law: If you replace synced files by a symlink that leads out of the watched folder, the other
    machines keep them until you name the link.
    """
    laptop, desktop = pair
    move_and_link(laptop, path)
    laptop.write("a.md", "edited\n")
    said = laptop.once().err
    desktop.once()
    assert desktop.read("a.md") == "edited\n"
    desktop.write("a.md", FILES["a.md"])
    assert has_all_files(desktop)

    assert f"not committed: {path} (moved behind a symlink" in said
    [command] = re.findall(r"`(pyvcs add .*?)`", said)
    assert laptop.type_line(command).code == 0
    assert laptop.once().code == 0
    desktop.once()
    assert (desktop.folder / path).is_symlink()


@pytest.mark.slow
@pytest.mark.parametrize(
    "afterwards", ["mv ../disk ../unplugged", "pyvcs commit -am all", "pyvcs commit -Am all ."]
)
def test_nothing_else_releases_the_deletion(pair: Pair, afterwards: str) -> None:
    laptop, desktop = pair
    move_and_link(laptop, "photos")
    laptop.type_line(afterwards)
    laptop.once()
    desktop.once()
    assert has_all_files(desktop)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("path", "to", "command"),
    [
        ("photos/2026", "../disk/moved", "mv photos album"),
        ("photos", "../disk/photos", "mv photos album"),
        ("film.mp4", "../disk/moved", "mv film.mp4 photos && mv ../disk ../unplugged"),
    ],
)
def test_a_link_that_moves_deletes_nothing_until_you_run_the_hint(
    pair: Pair, path: str, to: str, command: str
) -> None:
    laptop, desktop = pair
    move_and_link(laptop, path, to)
    laptop.once()
    laptop.type_line(command)
    said = laptop.once().err
    desktop.once()
    assert (desktop.folder / path).exists()

    hint = re.findall(r"`(pyvcs add (?!PATH).*?)`", said)[0]
    assert laptop.type_line(hint).code == 0
    assert laptop.once().code == 0
    desktop.once()
    assert not os.path.lexists(desktop.folder / path)


@pytest.mark.slow
def test_a_deletion_syncs_beside_a_link_to_something_else(pair: Pair) -> None:
    laptop, desktop = pair
    laptop.type_line(
        "rm film.mp4 && ln -s ../disk/music . && mv a.md e.md && ln -s ../e.md photos/a.md"
    )
    assert laptop.once().code == 0
    desktop.once()
    assert not (desktop.folder / "film.mp4").exists()
    assert desktop.read("photos/a.md") == FILES["a.md"]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("rules", "to"), [("/big/\n", "big/photos"), ("/photos\n!/photos/\n", "../disk/photos")]
)
def test_an_ignored_target_or_link_deletes_nothing(pair: Pair, rules: str, to: str) -> None:
    laptop, desktop = pair
    laptop.write(".pyvcsignore", rules)
    laptop.once()
    move_and_link(laptop, "photos", to)
    laptop.once()
    desktop.once()
    assert has_all_files(desktop)


@pytest.mark.slow
@pytest.mark.parametrize(("path", "to"), [("photos", "pictures"), ("film.mp4", "old/film.mp4")])
def test_a_move_inside_the_folder_syncs_with_its_link(pair: Pair, path: str, to: str) -> None:
    laptop, desktop = pair
    move_and_link(laptop, path, to)
    assert laptop.once().code == 0
    desktop.once()
    assert (desktop.folder / path).is_symlink()
    assert (desktop.folder / to).exists()


@pytest.mark.slow
def test_a_link_that_replaces_no_content_syncs(pair: Pair) -> None:
    laptop, desktop = pair
    link = laptop.folder / "music"
    for target in ("../disk/one", "../disk/two"):
        link.unlink(missing_ok=True)
        link.symlink_to(target)
        assert laptop.once().code == 0
        desktop.once()
        assert (desktop.folder / "music").readlink() == Path(target)


def test_a_repository_without_a_watcher_commits_the_link_as_git_does(tmp_path: Path) -> None:
    ann = Terminal.init(tmp_path / "ann")
    ann.commit("first", FILES)
    move_and_link(ann, "photos")
    ann.commit("link", {})
    assert ann.run("cat", "main:photos").out.endswith("moved")


@pytest.mark.slow
def test_edits_of_the_others_wait_until_the_folder_is_back(pair: Pair) -> None:
    laptop, desktop = pair
    move_and_link(laptop, "photos")
    laptop.once()
    for name in ("photos/dog.jpg", "photos/new.jpg", "a.md"):
        desktop.write(name, "edited")
    desktop.once()
    laptop.once()
    assert laptop.read("a.md") == "edited"
    assert laptop.read("../disk/moved/dog.jpg") == "a dog"
    laptop.write("b.md", "edited")
    laptop.once()
    desktop.once()
    assert [desktop.read(name) for name in ("b.md", "photos/2026/cat.jpg")] == ["edited", "a cat"]

    laptop.type_line("rm photos && mv ../disk/moved photos")
    assert laptop.once().code == 0
    assert laptop.read("photos/dog.jpg") == laptop.read("photos/new.jpg") == "edited"


@pytest.mark.slow
@pytest.mark.parametrize("command", ["sync", "pull", "watch --once --every=0.01"])
@pytest.mark.parametrize(
    ("moved", "edited"),
    [("photos", "photos/dog.jpg"), ("photos", "photos/new.jpg"), ("film.mp4", "film.mp4")],
)
def test_no_update_moves_the_link_aside(pair: Pair, command: str, moved: str, edited: str) -> None:
    laptop, desktop = pair
    move_and_link(laptop, moved)
    desktop.write(edited, "edited")
    desktop.once()
    laptop.run(*command.split(), check=False)
    laptop.once()
    assert f"'{edited}' (it has moved behind a symlink)" in laptop.once().err
    assert (laptop.folder / moved).is_symlink()
    tip = desktop.run("rev-parse", "main").out
    desktop.once()
    assert desktop.run("rev-parse", "main").out == tip


def wait_behind_link(pair: Pair, moved: str, *edited: str) -> None:
    laptop, desktop = pair
    move_and_link(laptop, moved)
    laptop.once()
    for path in edited:
        desktop.write(path, "edited")
    desktop.once()
    laptop.once()


@pytest.mark.slow
@pytest.mark.parametrize("path", ["photos/new.jpg", "photos/dog.jpg"])
def test_the_hint_of_restore_brings_all_files_back(pair: Pair, path: str) -> None:
    laptop, desktop = pair
    wait_behind_link(pair, "photos", "photos/new.jpg")
    assert "drops your version" not in laptop.run("status").out
    [command] = re.findall(r"`(pyvcs restore .*?)`", laptop.run("restore", path, check=False).err)
    assert laptop.type_line(command).code == 0
    assert laptop.once().code == 0
    desktop.once()
    for machine in pair:
        assert has_all_files(machine)
        assert machine.read("photos/new.jpg") == "edited"
    assert laptop.read("../disk/moved/dog.jpg") == "a dog"


@pytest.mark.slow
@pytest.mark.parametrize(
    ("moved", "kept"),
    [
        ("photos", {f"photos/{name}": f"photos (arrived)/{name}" for name in ("dog.jpg", "a/b")}),
        ("film.mp4", {"film.mp4": "film (arrived).mp4"}),
    ],
)
def test_a_link_that_you_commit_keeps_what_waits_behind_it(
    pair: Pair, moved: str, kept: dict[str, str]
) -> None:
    laptop, desktop = pair
    wait_behind_link(pair, moved, *kept)
    [command] = set(re.findall(r"`(pyvcs add .*?)`", laptop.run("status").out))
    done = laptop.type_line(command)
    assert done.code == 0, done.err
    assert "(arrived)" in done.err
    assert laptop.once().code == 0
    assert desktop.once().code == 0
    for machine in pair:
        assert (machine.folder / moved).is_symlink()
        assert {machine.read(path) for path in kept.values()} == {"edited"}
        assert machine.run("status", "--short").out == ""


@pytest.mark.slow
def test_what_has_waited_stays_private_and_replaces_nothing(pair: Pair) -> None:
    laptop, desktop = pair
    laptop.write("photos (arrived)/new.jpg", "older")
    (desktop.folder / "photos").chmod(0o700)
    wait_behind_link(pair, "photos", "photos/new.jpg")
    laptop.run("commit", "-m", "link", "photos")
    laptop.once()
    desktop.once()
    for machine in pair:
        assert machine.read("photos (arrived)/new.jpg") == "older"
        assert (machine.folder / "photos (arrived 2)/new.jpg").stat().st_mode & 0o077 == 0


@pytest.mark.slow
def test_a_link_that_another_machine_has_committed_ends_the_wait(pair: Pair) -> None:
    laptop, desktop = pair
    laptop.type_line("mv photos ../disk && ln -s ../disk/photos .")
    desktop.type_line("rm -r photos && ln -s ../disk/photos . && pyvcs commit -m link photos")
    laptop.once()
    desktop.once()
    laptop.once()
    assert laptop.once().code == 0


@pytest.mark.slow
def test_a_link_that_comes_after_the_deletion_loses_nothing(pair: Pair) -> None:
    laptop, desktop = pair
    laptop.type_line("mv photos ../disk")
    laptop.round()
    (laptop.folder / "photos").symlink_to("../disk/photos")
    laptop.round()
    desktop.once()
    assert laptop.read("photos/dog.jpg") == "a dog"
    desktop.run("restore", "--source", "main~2", "photos")
    assert has_all_files(desktop)


@pytest.mark.slow
@pytest.mark.parametrize("path", ["photos", pytest.param("film.mp4", marks=pytest.mark.slow)])
def test_the_deletion_goes_on_waiting_without_the_link(pair: Pair, path: str) -> None:
    laptop, desktop = pair
    move_and_link(laptop, path)
    laptop.once()
    (laptop.folder / path).unlink()
    said = laptop.once().err
    desktop.once()
    assert has_all_files(desktop)

    [hint] = re.findall(r"`(pyvcs add .*?)`", said)
    assert laptop.type_line(hint).code == 0
    assert laptop.once().code == 0
    desktop.once()
    assert not (desktop.folder / path).exists()


@pytest.mark.slow
def test_files_that_have_come_back_can_be_deleted_as_usual(pair: Pair) -> None:
    laptop, desktop = pair
    move_and_link(laptop, "photos")
    laptop.once()
    laptop.type_line("rm photos && mv ../disk/moved photos")
    assert laptop.once().code == 0
    (laptop.folder / "photos/dog.jpg").unlink()
    assert laptop.once().code == 0
    desktop.once()
    assert not (desktop.folder / "photos/dog.jpg").exists()
