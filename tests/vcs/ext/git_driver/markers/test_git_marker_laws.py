"""What the buttons of an editor make of the markers that the git driver writes."""

import json
import re
import warnings
from collections.abc import Callable, Iterator, Sequence
from itertools import islice, product
from typing import Any

import nbformat
import pytest

from pyvcs.ext.git_driver.merge_driver import MergedForGit, merge_for_git
from pyvcs.merge import merge_file
from pyvcs.merge.documents.read_document import read_document
from pyvcs.merge.json.equality import canonical_text
from pyvcs.merge.json.pointer import resolve_pointer
from pyvcs.merge.json.value import ABSENT
from pyvcs.merge.text.conflict_markers import STYLES, Style
from support.generators.edited_documents import FAMILIES, Author
from support.generators.true_merges import Node
from support.marked_texts import ConflictText, parse_conflicts
from support.pins.pinned_writers import write_json, write_jsonc, write_toml, write_yaml
from support.seeds import seed_range

WRITERS: dict[str, Callable[[Any, int], str]] = {
    "a.json": write_json,
    "a.jsonc": write_jsonc,
    "a.yaml": write_yaml,
    "a.toml": write_toml,
}
MERGES = 8
ORDERED = b'version = 1\n[[file]]\npath = "*"\n[[file.place]]\npointer = "/list"\nordered = true\n'


def merge(
    path: str, texts: Sequence[str], style: Style = "merge", rules: bytes | None = None
) -> MergedForGit:
    versions = [text.encode() for text in texts]
    return merge_for_git(versions, path=path, style=style, rules_file=rules)


def accept(content: bytes | None, *choices: str) -> bytes:
    """Take ours, theirs or both in each block. The last choice counts for all further blocks."""
    left, parts = list(choices), []
    for piece in parse_conflicts(content or b""):
        if isinstance(piece, ConflictText):
            choice = left.pop(0) if left[1:] else left[0]
            parts += [piece.ours] * (choice != "theirs") + [piece.theirs] * (choice != "ours")
        else:
            parts.append(piece.content)
    return b"".join(parts)


def edited(family: str, seed: int) -> list[Any]:
    author = Author(f"markers {family} {seed}")
    document, edit = FAMILIES[family].draw(author)
    versions = [Node(document)]
    versions += [versions[0].copy(), versions[0].copy()]
    for side in versions[1:] * 3:
        edit(side)
    return [version.plain() for version in versions]


def in_conflict(family: str) -> Iterator[tuple[str, list[str], MergedForGit]]:
    """Yield merges with conflicts between values, in all formats, styles and line endings."""
    for seed in seed_range(20 * MERGES):
        path = [*WRITERS][seed % 4]
        texts = [WRITERS[path](value, seed % 5) for value in edited(family, seed)]
        texts = [text.replace("\n", "\r\n") if seed % 7 == 0 else text for text in texts]
        done = merge(path, texts, STYLES[seed % 3])
        if not done.is_clean and done.merged.format != "text":
            yield path, texts, done


def taken(path: str, texts: Sequence[str], side: Any) -> Any:
    """Return the document that the library gives you for one side, without any markers."""
    base, ours, theirs = (text.encode() for text in texts)
    merged = merge_file(path, base=base, ours=ours, theirs=theirs)
    return read_document(path.encode(), merged.take(side))


def values_in(value: Any) -> set[str]:
    inner = value.values() if isinstance(value, dict) else value if isinstance(value, list) else ()
    return {canonical_text(value)}.union(*map(values_in, inner))


@pytest.mark.slow
@pytest.mark.parametrize("family", [name for name, each in FAMILIES.items() if not each.path])
@pytest.mark.parametrize("count", [MERGES])
def test_any_choice_of_sides_is_a_valid_document_with_these_sides(family: str, count: int) -> None:
    merges = [*islice(in_conflict(family), count)]
    assert merges
    for path, texts, done in merges:
        assert b"<<<<<<< ours" in (done.content or b""), texts
        for choices in product(("ours", "theirs"), repeat=2):
            read_document(path.encode(), accept(done.content, *choices))
        for side in ("ours", "theirs"):
            document = read_document(path.encode(), accept(done.content, side))
            found = values_in(document)
            for conflict in done.merged.conflicts:
                value = getattr(conflict, side)
                if conflict.kind == "review" and conflict.ours == conflict.theirs:
                    continue  # Equal sides give no block, so the markers show something else.
                # A side of a review lacks your choices inside it, and that of a move is a pointer.
                if conflict.kind in ("review", "move"):
                    assert document == taken(path, texts, side), texts
                elif conflict.kind != "order" and value is not ABSENT:
                    assert canonical_text(value) in found, texts


def hook(name: str) -> dict[str, Any]:
    return {"repo": name, "rev": "v1", "hooks": [{"id": "check"}]}


@pytest.mark.slow
@pytest.mark.parametrize("item", [hook, str], ids=["records", "strings"])
@pytest.mark.parametrize("path", WRITERS)
def test_both_sides_of_added_items_can_be_kept(path: str, item: Callable[[str], Any]) -> None:
    checked = 0
    for at, style in product(range(3), range(5)):
        size = 1 + (at + style) % 2
        old = [item("a"), item("b")]
        ours, theirs = ([item(f"{who}{n}") for n in range(size)] for who in ("our", "their"))
        new = {"base": [], "ours": ours, "theirs": theirs, "both": ours + theirs}
        values = {key: {"list": old[:at] + x + old[at:], "z": {"k": "v"}} for key, x in new.items()}
        texts = [WRITERS[path](values[key], style) for key in ("base", "ours", "theirs")]
        done = merge(path, texts, STYLES[style % 3], ORDERED)
        has_own_lines = not re.search(r"our0.*\bb\b|\b[ab]\b.*our0", texts[1])
        for choice in ("ours", "theirs", "both")[: 2 + has_own_lines]:
            found = read_document(path.encode(), accept(done.content, choice))
            assert found == values[choice], (done.content or b"").decode()
        checked += has_own_lines
    assert checked or (path, item) == ("a.toml", str)


@pytest.mark.parametrize("side", ["ours", "theirs"])
def test_each_side_of_a_move_has_all_items(side: str) -> None:
    lists = ([{"id": name} for name in names] for names in ("abcdef", "bcxdaef", "bcdefa"))
    texts = [write_yaml({"l": items}, 0) for items in lists]
    done = merge("a.yaml", texts)
    assert [each.kind for each in done.merged.conflicts] == ["order"]
    items: Any = resolve_pointer(read_document(b"a.yaml", accept(done.content, side)), "/l")
    assert "".join(item["id"] for item in items) == {"ours": "bcxdaef", "theirs": "bcxdefa"}[side]


@pytest.mark.parametrize("side", ["ours", "theirs"])
def test_a_move_to_where_the_other_side_inserts_keeps_the_new_item(side: str) -> None:
    versions = {"base": "abcdef", "ours": "abcdefx", "theirs": "bcdefa"}
    lists = ([{"id": name} for name in names] for names in versions.values())
    texts = [write_yaml({"runs": {"steps": steps}}, 0) for steps in lists]
    done = merge("action.yaml", texts)  # Its steps are `ordered`. Other lists merge cleanly.
    assert [conflict.kind for conflict in done.merged.conflicts] == ["order"]
    document = read_document(b"action.yaml", accept(done.content, side))
    items: Any = resolve_pointer(document, "/runs/steps")
    assert "".join(item["id"] for item in items) == {"ours": "abcdefx", "theirs": "bcdefax"}[side]


def cell(name: str, source: str, **metadata: Any) -> dict[str, Any]:
    lines = source.splitlines(keepends=True)
    return {"cell_type": "markdown", "id": name, "metadata": metadata, "source": lines}


def notebook(*cells: dict[str, Any], **metadata: Any) -> dict[str, Any]:
    return {"cells": [*cells], "metadata": metadata, "nbformat": 4, "nbformat_minor": 5}


def merge_notebooks(versions: Sequence[Any], style: Style = "merge") -> MergedForGit:
    return merge("a.ipynb", [json.dumps(each, indent=1) for each in versions], style)


def sources(versions: Sequence[Any], style: Style = "merge") -> list[str]:
    """Return the cells of a merge in conflict, which Jupyter's own validator accepts."""
    done = merge_notebooks(versions, style)
    assert not done.is_clean
    found = json.loads(done.content or b"")
    with warnings.catch_warnings(action="error"):  # it repairs ids, and only warns
        nbformat.validate(found)
    return ["".join(each["source"]) for each in found["cells"]]


A, B = cell("a", "one\ntwo\nthree"), cell("b", "other")
OPEN, MIDDLE, CLOSE = "<<<<<<< ours", "=======", ">>>>>>> theirs"
NOTEBOOKS = {
    "a line": (
        [notebook(cell("a", f"one\n{word}\nthree"), B) for word in ("two", "2", "II")],
        [f"one\n{OPEN}\n2\n{MIDDLE}\nII\n{CLOSE}\nthree", "other"],
    ),
    "new last lines": (
        [notebook(cell("a", text)) for text in ("one", "one\n2", "one\nII")],
        [f"one\n{OPEN}\n2\n{MIDDLE}\nII\n{CLOSE}"],
    ),
    "new cells below a line": (
        [notebook(cell("a", "1")), *(notebook(cell("a", x), cell(x, x * 9)) for x in "xy")],
        [f"{OPEN}\nx\n{MIDDLE}\ny\n{CLOSE}", OPEN, "x" * 9, MIDDLE, "y" * 9, CLOSE],
    ),
    "a deleted cell": (
        [notebook(A, B), notebook(B), notebook(cell("a", "one\n2\nthree"), B)],
        [OPEN, MIDDLE, "one\n2\nthree", CLOSE, "other"],
    ),
    "the metadata of a cell": (
        [notebook(cell("a", "text", color=color)) for color in "rgb"],
        [OPEN, "text", MIDDLE, "text", CLOSE],
    ),
}


@pytest.mark.slow
@pytest.mark.parametrize("case", NOTEBOOKS)
def test_the_markers_of_a_notebook_are_in_its_cells(case: str) -> None:
    versions, expected = NOTEBOOKS[case]
    assert sources(versions) == expected
    assert "||||||| base" in "".join(sources(versions, "diff3"))
    old = [{**each, "nbformat_minor": 4} for each in json.loads(json.dumps(versions))]
    for each in (each for version in old for each in version["cells"]):
        del each["id"]
    assert OPEN in "".join(sources(old))


def test_a_cell_shows_a_conflict_in_the_metadata_of_a_notebook() -> None:
    first, second = sources([notebook(B, title=title) for title in "rgb"])
    assert f'{OPEN}\n  "title": "g"\n{MIDDLE}\n  "title": "b"\n{CLOSE}' in first
    assert second == "other"


def test_a_notebook_that_both_sides_added_stays_valid() -> None:
    sides = [json.dumps(notebook(B, cell("a", text))) for text in "xy"]
    found = json.loads(merge("a.ipynb", ["", *sides]).content or b"")
    nbformat.validate(found)
    assert OPEN in json.dumps(found["cells"])


@pytest.mark.slow
def test_every_notebook_in_conflict_is_valid_and_has_markers() -> None:
    drawn = [edited("notebooks", seed) for seed in seed_range(4 * MERGES)]
    for version in (version for versions in drawn for version in versions):
        version["nbformat_minor"] = 4
        for each in (each for each in version["cells"] if "outputs" in each):
            each["execution_count"], each["outputs"][0]["name"] = None, "stdout"
    found = [versions for versions in drawn if not merge_notebooks(versions).is_clean]
    assert found
    for versions in found:
        assert OPEN in "".join(sources(versions))


@pytest.mark.slow
@pytest.mark.parametrize("path", WRITERS)
@pytest.mark.parametrize(
    "card", [{"id": "k", "text": "tea"}, {"name": "tea"}, {"text": "tea", "n": 1}], ids=str
)
def test_no_choice_of_blocks_doubles_or_loses_a_moved_card(path: str, card: Any) -> None:
    def board(column: str) -> dict[str, Any]:
        lists = {name: [{"id": f"{name}{n}", "text": name} for n in range(3)] for name in "abc"}
        lists[column].insert(1, card)
        return lists

    done = merge(path, [WRITERS[path](board(column), 1) for column in "abc"], "diff3")
    for choices in product(("ours", "theirs"), repeat=2):
        assert read_document(path.encode(), accept(done.content, *choices)) in map(board, "bc")
