"""Real disks that can store less than a commit."""

from __future__ import annotations

import shutil
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import pytest


@contextmanager
def exfat(folder: Path) -> Iterator[Path]:
    """Mount a new USB stick below `folder`, and yield its path. Skips the test if it can't."""
    image, stick = folder / "stick.img", folder / "stick"
    if not (shutil.which("mkfs.exfat") and shutil.which("mount.exfat-fuse")):
        pytest.skip("exFAT needs exfatprogs and exfat-fuse")
    stick.mkdir()
    with image.open("wb") as file:
        file.truncate(64 << 20)
    subprocess.run(["mkfs.exfat", image], check=True, capture_output=True)
    mount: list[str | Path] = ["mount", "-t", "exfat-fuse", "-o", "loop", image, stick]
    if subprocess.run(mount, check=False, capture_output=True).returncode:
        pytest.skip("mounting exFAT needs root, FUSE and a loop device")
    try:
        yield stick
    finally:
        subprocess.run(["umount", "--lazy", stick], check=True)
        image.unlink()
