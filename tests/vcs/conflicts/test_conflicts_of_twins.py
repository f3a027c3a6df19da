"""A conflict can be in the only field that tells a record from the others."""

import json

import pytest

from pyvcs import Identity, Repository

ANN, BOB = (Identity(name, f"{name}@example.org") for name in ("Ann", "Bob"))


def tasks(*texts: str) -> dict[str, bytes]:
    return {"t.json": json.dumps([{"text": text, "done": False} for text in texts]).encode()}


def texts_in(repository: Repository) -> list[str]:
    return [task["text"] for task in json.loads(repository.read_bytes("t.json"))]


def in_conflict(base: str, ours: str, theirs: str) -> Repository:
    """Return a repository in which Ann and Bob have both edited the second of three tasks."""
    repository = Repository.in_memory()
    seen = repository.save(tasks("call", base, "cook"), "base", author=ANN).merged
    for author, text in ((ANN, ours), (BOB, theirs)):
        repository.save(tasks("call", text, "cook"), "edit", onto=seen, author=author)
    return repository


@pytest.mark.parametrize("side", [0, 1])
@pytest.mark.parametrize("start", ["", "buy milk and "], ids=["a record", "a field"])
def test_you_can_take_a_side_after_others_have_appended(start: str, side: int) -> None:
    repository = in_conflict(*(start + text for text in ("rice", "tea", "soup")))
    seen, texts = repository.lookup(), texts_in(repository)
    for author, text in ((ANN, "read"), (BOB, "walk")):
        repository.save(tasks(*texts, text), "append", onto=seen, author=author)

    [conflict] = repository.conflicts()
    assert conflict.pointer == ("/1/text" if start else "/1")
    chosen = conflict.sides[side]
    repository.resolve(conflict, side=chosen, author=ANN)

    text = start + ("tea" if chosen.author == ANN else "soup")
    assert texts_in(repository) == ["call", text, "cook", "read", "walk"]
    assert not repository.conflicts()


@pytest.mark.parametrize(
    "later",
    [["read", "call", "{shown}", "cook"], ["call", "{shown}", "{shown}", "cook"]],
    ids=["another record", "a copy"],
)
def test_the_conflict_does_not_pass_to_whatever_takes_its_position(later: list[str]) -> None:
    repository = in_conflict("rice", "tea", "soup")
    shown = texts_in(repository)[1]
    repository.save(
        tasks(*(text.format(shown=shown) for text in later)), "insert", onto="main", author=ANN
    )
    [conflict] = repository.conflicts()
    assert conflict.pointer not in ("/1", "/1/text")
