"""Generate the files and records that the benchmarks work on. They are the same in every run."""

from pathlib import Path
from random import Random
from string import ascii_lowercase
from typing import Any

FILES_IN_A_FOLDER = 50
LINES_IN_A_FILE = 40
WORDS = ["".join(Random(seed).choices(ascii_lowercase, k=2 + seed % 8)) for seed in range(2000)]
COMMON_LINES = (b"\n", b"\n", b"\n", b"}\n", b"else:\n", b"return None\n")
COMMON_SHARE = 1 / 4

Files = dict[str, bytes]
"""The contents of files, by their relative paths."""


def text_line(random: Random) -> bytes:
    """Return a line of eight words."""
    return " ".join(random.choices(WORDS, k=8)).encode() + b"\n"


def source_lines(random: Random, count: int) -> list[bytes]:
    """Return lines like those of a program: about a quarter of them are not unique."""
    return [
        random.choice(COMMON_LINES) if random.random() < COMMON_SHARE else text_line(random)
        for _ in range(count)
    ]


def text_files(count: int) -> Files:
    """Return text files of about 2 KB each."""
    random = Random(1)
    files = {}
    for number in range(count):
        path = f"folder{number // FILES_IN_A_FOLDER}/file{number}.txt"
        files[path] = b"".join(text_line(random) for _ in range(LINES_IN_A_FILE))
    return files


def record(number: int) -> dict[str, Any]:
    """Return a record that takes about 100 bytes as JSON."""
    return {
        "id": f"item{number}",
        "name": f"thing {number}",
        "price": number % 977,
        "tags": [f"t{number % 13}", f"u{number % 7}"],
        "size": {"w": number % 31, "h": number % 17},
    }


def write_files(folder: Path, files: Files) -> None:
    """Write files below `folder`, and create the folders that they need."""
    for name, content in files.items():
        path = folder / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_bytes(content)


def has_files(folder: Path, files: Files) -> bool:
    """Return whether `folder` has all these files, with these contents."""
    try:
        return all((folder / name).read_bytes() == content for name, content in files.items())
    except FileNotFoundError:
        return False
