"""No link leads out of a Folder, even if it appears after the check."""

import os
from collections.abc import Callable
from contextlib import suppress
from pathlib import Path

import pytest

from pyvcs.errors import UnsafeFile
from pyvcs.objects.backends.directory import DirectoryBackend
from pyvcs.objects.backends.folder import Folder, ForeignFolder
from support.tracing import tracing

pytestmark = pytest.mark.posix

USES: dict[str, Callable[[Folder], object]] = {
    "open": lambda folder: folder.open("d/file", os.O_RDWR),
    "status": lambda folder: folder.status("d/file"),
    "scan": lambda folder: folder.scan("d").__enter__(),
    "make_folder": lambda folder: folder.make_folder("d/new"),
    "remove_folder": lambda folder: folder.remove_folder("d/new"),
    "replace": lambda folder: folder.replace("d/file", "taken"),
    "remove": lambda folder: folder.remove("d/file"),
}


@pytest.fixture
def folder(tmp_path: Path) -> Folder:
    for name in ("root", "outside"):
        (tmp_path / name).mkdir()
    (tmp_path / "outside/file").write_text("precious")
    (tmp_path / "root/d").symlink_to("../outside")
    (tmp_path / "root/link").symlink_to("../outside/file")
    os.mkfifo(tmp_path / "root/fifo")
    return ForeignFolder(tmp_path / "root", "trust it")


@pytest.mark.parametrize("use", USES)
def test_a_link_to_a_folder_is_refused(folder: Folder, use: str) -> None:
    with pytest.raises(UnsafeFile, match="root/d is a symlink"):
        USES[use](folder)


@pytest.mark.parametrize(("name", "kind"), [("link", "symlink"), ("fifo", "FIFO")])
def test_the_error_says_what_it_met_and_what_to_do(folder: Folder, name: str, kind: str) -> None:
    with pytest.raises(UnsafeFile, match=f"root/{name} is a {kind}") as refusal:
        folder.open(name)
    assert "remove it" in refusal.value.hint


def read_with_swap(folder: Folder, swap: Callable[[], None], *, moment: int) -> bytes | None:
    """Read `d/file`, and call `swap` before the system call with this number."""
    calls: list[object] = []

    def before_call(_frame: object, event: str, function: object) -> None:
        if event == "c_call" and function in (os.open, os.lstat, os.fstat):
            if len(calls) == moment:
                swap()
            calls.append(function)

    try:
        with (
            tracing(profile=before_call),
            suppress(OSError, UnsafeFile),
            open("d/file", "rb", opener=folder.open) as file,
        ):
            return file.read()
        return None
    finally:
        assert len(calls) > moment


@pytest.mark.parametrize("moment", range(7))
@pytest.mark.parametrize("kind", ["symlink", "fifo"])
@pytest.mark.parametrize("name", [".", "d", "d/file"])
def test_a_swap_at_any_moment_does_not_help(
    tmp_path: Path, name: str, kind: str, moment: int
) -> None:
    for top in ("peer", "private"):
        (tmp_path / top / "d").mkdir(parents=True)
        (tmp_path / top / "d/file").write_text(top)

    def swap() -> None:
        path = tmp_path / "peer" / name
        path.rename(tmp_path / "moved")
        if kind == "fifo":
            os.mkfifo(path)
        else:
            path.symlink_to(tmp_path / "private" / name)

    folder = ForeignFolder(tmp_path / "peer", "trust it")
    assert read_with_swap(folder, swap, moment=moment) in (b"peer", None)


@pytest.mark.slow
def test_a_listing_does_not_descend_for_ever(tmp_path: Path) -> None:
    deep = tmp_path / "objects" / ("d/" * 200)
    deep.mkdir(parents=True)
    (deep / "1.pack").touch()
    assert list(DirectoryBackend(tmp_path).keys("objects/")) == []


def test_a_foreign_hard_link_is_only_read_and_only_if_all_may(folder: Folder) -> None:
    hard = Path(folder.path("hard"))
    hard.hardlink_to(folder.path("d/file"))
    hard.chmod(0o644)
    os.close(folder.open("hard"))
    with pytest.raises(PermissionError, match="hard link"):
        folder.open("hard", os.O_RDWR)
    hard.chmod(0o600)
    with pytest.raises(UnsafeFile, match="hard link"):
        folder.open("hard")
    os.close(Folder(folder.root).open("hard", os.O_RDWR))  # as after a backup with `cp -al`


def test_a_refused_file_is_not_emptied_first(folder: Folder) -> None:
    hard = Path(folder.path("hard"))
    hard.hardlink_to(folder.path("d/file"))
    with pytest.raises(UnsafeFile):
        folder.open("hard", os.O_WRONLY | os.O_TRUNC)
    assert hard.read_text() == "precious"
    os.close(Folder(folder.root).open("hard", os.O_WRONLY | os.O_TRUNC))
    assert hard.read_text() == ""
