"""Real disks that can store less than a commit."""

import subprocess
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path


@contextmanager
def exfat(folder: Path) -> Iterator[Path]:
    """Mount a new USB stick below `folder`, and yield its path. Needs root and exfat-fuse."""
    image, stick = folder / "stick.img", folder / "stick"
    stick.mkdir()
    with image.open("wb") as file:
        file.truncate(64 << 20)
    subprocess.run(["mkfs.exfat", image], check=True, capture_output=True)
    mount: list[str | Path] = ["mount", "-t", "exfat-fuse", "-o", "loop", image, stick]
    subprocess.run(mount, check=True)
    try:
        yield stick
    finally:
        subprocess.run(["umount", "--lazy", stick], check=True)
        image.unlink()
