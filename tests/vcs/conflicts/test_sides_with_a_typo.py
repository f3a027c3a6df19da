"""A typo anywhere in a data file doesn't let a side drop an undisputed edit."""

import pytest

from pyvcs import Identity, Repository
from pyvcs.errors import Refused
from pyvcs.merge import merge_file

ANN = Identity("Ann", "ann@example.org")
FILES = {
    "a.json": b'{\n"z": 5,\n"y": 0,\n"x": 0,\n"a": 10,\n"b": 20,\n"c": 0\n}\n',
    "a.yaml": b"z: 5\ny: 0\nx: 0\na: 10\nb: 20\nc: 0\n",
    "a.toml": b"z = 5\ny = 0\nx = 0\na = 10\nb = 20\nc = 0\n",
}


def take_stored(path: str, base: bytes, ours: bytes, theirs: bytes) -> bytes:
    repository = Repository.in_memory()
    start = repository.save({path: base}, "Start", author=ANN).merged
    for version in (ours, theirs):
        repository.save({path: version}, "Edit", onto=start, author=ANN)
    [conflict] = repository.conflicts()
    [side] = (side for side in conflict.sides if b"11" in side.value)
    repository.resolve(conflict, side=side, author=ANN)
    return repository.read_bytes(path)


def take_loose(path: str, base: bytes, ours: bytes, theirs: bytes) -> bytes:
    return merge_file(path, base=base, ours=ours, theirs=theirs).take("ours")


@pytest.mark.parametrize("take", [take_stored, take_loose])
@pytest.mark.parametrize("path", FILES)
@pytest.mark.parametrize("typo", ["in the side", "above it", "above both sides"])
@pytest.mark.parametrize("deletes", [False, True])
def test_the_side_is_refused(take, path: str, typo: str, *, deletes: bool) -> None:
    base = FILES[path]
    [line] = (line for line in base.splitlines(keepends=True) if b"20" in line)
    ours = base.replace(b"10", b"11")
    theirs = base.replace(line, b"" if deletes else line.replace(b"20", b"21"))
    ours = ours.replace(b"11", b"[11") if typo == "in the side" else ours.replace(b"5", b"[5")
    if typo == "above both sides":
        theirs = theirs.replace(b"5", b"[5")
    with pytest.raises(Refused, match=r"unrelated edits: the change of the line .*20"):
        take(path, base, ours, theirs)


@pytest.mark.parametrize("take", [take_stored, take_loose])
def test_a_template_is_plain_text(take) -> None:
    base = b"{{- if .Values.on }}\na: 10\nb: 20\n{{- end }}\n"
    ours = base.replace(b"10", b"11")
    assert take("a.yaml", base, ours, base.replace(b"20", b"21")) == ours
