"""Show the conflicts of a Jupyter notebook so that it stays a valid notebook.

Idea.        Markers go into the source of a cell. Where whole cells are in conflict, each marker is
             a raw cell between them. A raw cell at the top shows conflicts in the metadata.
Source.      nbdime shows conflicts inside cells, too; nbformat 4.5 defines the ids of cells.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from itertools import count
from typing import Any, TypeAlias

from pyvcs.merge.display.narrow_conflicts import differing_spans
from pyvcs.merge.json.equality import equal_values
from pyvcs.merge.json.value import Json, JsonStyle, dump_json
from pyvcs.merge.text.lines import split_lines

Cell: TypeAlias = dict[str, Any]

ShowConflict: TypeAlias = Callable[[Sequence[bytes]], bytes]
"""Takes base, ours and theirs of a text, and returns one text with markers."""

_SIDES = (b"0\n", b"1\n", b"2\n")
"""Lines that stand for base, ours and theirs."""


def is_notebook(value: Any) -> bool:
    """Return whether a value has the cells of a notebook, each with a source."""
    cells = value.get("cells") if isinstance(value, dict) and "nbformat" in value else None
    return isinstance(cells, list) and all(map(_has_source, cells))


def _has_source(cell: Json) -> bool:
    source = cell.get("source") if isinstance(cell, dict) else None
    return isinstance(source, (str, list)) and all(isinstance(line, str) for line in source)


def notebook_with_markers(versions: Sequence[dict[str, Any]], show: ShowConflict) -> Json:
    """Return one notebook for base, ours and theirs, which are merged except for the conflicts."""
    if not isinstance(versions[0], dict) or not isinstance(versions[0].get("cells"), list):
        versions = [{"cells": []}, *versions[1:]]  # both sides added the notebook
    lists = [[*filter(_has_source, version["cells"])] for version in versions]
    cells = [*_metadata_conflict(versions, show)]
    done = 0
    for spans in differing_spans(lists):
        runs = [each[span.start : span.stop] for each, span in zip(lists, spans, strict=True)]
        cells += [*lists[1][done : spans[1].start], *_cells_in_conflict(runs, show)]
        done = spans[1].stop
    cells += lists[1][done:]
    has_ids = any("id" in cell for cell in cells)
    return {**versions[1], "cells": [*_with_unique_ids(cells)] if has_ids else [*cells]}


def _metadata_conflict(versions: Sequence[dict[str, Any]], show: ShowConflict) -> Iterator[Cell]:
    """Yield a cell that shows what differs outside the cells, if anything does."""
    rests = [_without("cells", version) for version in versions]
    if not equal_values(rests[1], rests[2]):
        texts = [dump_json(rest, JsonStyle(indent=" ")).rstrip(b"\n") + b"\n" for rest in rests]
        yield _raw_cell(show(texts))


def _cells_in_conflict(runs: Sequence[Sequence[Cell]], show: ShowConflict) -> list[Cell]:
    """Return one run of cells for those of base, ours and theirs."""
    ends: tuple[list[Cell], list[Cell]] = [], []
    for end, index, rest in ((ends[0], 0, slice(1, None)), (ends[1], -1, slice(-1))):
        while all(runs) and (cell := _one_cell([run[index] for run in runs], show)):
            end.append(cell)
            runs = [run[rest] for run in runs]
    between = [
        cell
        for line in (split_lines(show(_SIDES)) if runs[1] or runs[2] else ())
        for cell in (runs[_SIDES.index(line)] if line in _SIDES else [_raw_cell(line)])
    ]
    return [*ends[0], *between, *reversed(ends[1])]


def _one_cell(versions: Sequence[Cell], show: ShowConflict) -> Cell | None:
    """Return a cell with markers in its source; None if ours and theirs differ in more."""
    _, ours, theirs = versions
    if not equal_values(_without("source", ours), _without("source", theirs)):
        return None
    if ours["source"] == theirs["source"]:
        return ours
    return {**ours, "source": _source(show([_text(cell["source"]) for cell in versions]))}


def _without(key: str, members: dict[str, Any]) -> Json:
    return {name: value for name, value in members.items() if name != key}


def _text(source: str | list[str]) -> bytes:
    """Return a source with a line ending after its last line, which notebooks don't have."""
    return "".join(source).encode("utf-8", "surrogatepass") + b"\n"


def _source(text: bytes) -> list[str]:
    return [line.decode("utf-8", "replace") for line in split_lines(text.removesuffix(b"\n"))]


def _raw_cell(text: bytes) -> Cell:
    return {"cell_type": "raw", "metadata": {}, "source": _source(text)}


def _with_unique_ids(cells: Sequence[Cell]) -> Iterator[Cell]:
    """Yield cells with a new id for each marker, and for the second version of a cell."""
    unused = {str(cell["id"]) for cell in cells if "id" in cell}
    taken = {*unused}
    new = (name for n in count(1) if (name := f"conflict-{n}") not in taken)
    for cell in cells:
        yield cell if "id" in cell and str(cell["id"]) in unused else {**cell, "id": next(new)}
        unused.discard(str(cell.get("id")))
