"""Show the conflicts of a Jupyter notebook so that it stays a valid notebook.

Idea.        Markers go into the source of a cell. Where whole cells are in conflict, each marker is
             a raw cell between them. A raw cell at the top shows conflicts in the metadata.
Source.      nbdime shows conflicts inside cells, too; nbformat 4.5 defines the ids of cells.
"""

from collections.abc import Callable, Iterator, Sequence
from itertools import count
from typing import Any

from pyvcs.merge.display.narrow import differing_spans
from pyvcs.merge.json.equality import equal_values
from pyvcs.merge.json.value import Json
from pyvcs.merge.json.write_json import JsonStyle, dump_json
from pyvcs.merge.text.lines import split_lines

type Cell = dict[str, Any]

type ShowConflict = Callable[[Sequence[bytes]], bytes]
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
    base, ours, theirs = versions
    if not isinstance(base, dict) or not isinstance(base.get("cells"), list):
        versions = [{"cells": []}, ours, theirs]  # both sides added the notebook
    cell_lists = [list(filter(_has_source, version["cells"])) for version in versions]
    _, our_cells, _ = cell_lists
    merged = list(_metadata_conflict(versions, show))
    position = 0
    for spans in differing_spans(cell_lists):
        _, our_span, _ = spans
        runs = [
            cells[span.start : span.stop] for cells, span in zip(cell_lists, spans, strict=True)
        ]
        merged += our_cells[position : our_span.start]
        merged += _cells_in_conflict(runs, show)
        position = our_span.stop
    merged += our_cells[position:]
    if any("id" in cell for cell in merged):
        merged = list(_with_unique_ids(merged))
    return {**ours, "cells": list(merged)}


def _metadata_conflict(versions: Sequence[dict[str, Any]], show: ShowConflict) -> Iterator[Cell]:
    """Yield a cell that shows what differs outside the cells, if anything does."""
    rests = [_without("cells", version) for version in versions]
    if not equal_values(rests[1], rests[2]):
        texts = [dump_json(rest, JsonStyle(indent=" ")).rstrip(b"\n") + b"\n" for rest in rests]
        yield _raw_cell(show(texts))


def _cells_in_conflict(runs: Sequence[Sequence[Cell]], show: ShowConflict) -> list[Cell]:
    """Return one run of cells for those of base, ours and theirs.

    At both ends, cells that differ only in their source become one cell with markers in it.
    """
    leading: list[Cell] = []
    while all(runs) and (cell := _one_cell([run[0] for run in runs], show)):
        leading.append(cell)
        runs = [run[1:] for run in runs]
    trailing: list[Cell] = []
    while all(runs) and (cell := _one_cell([run[-1] for run in runs], show)):
        trailing.append(cell)
        runs = [run[:-1] for run in runs]
    return [*leading, *_between_marker_cells(runs, show), *reversed(trailing)]


def _between_marker_cells(runs: Sequence[Sequence[Cell]], show: ShowConflict) -> Iterator[Cell]:
    """Yield the cells of base, ours and theirs, with a raw cell for each marker around them."""
    _, ours, theirs = runs
    if not ours and not theirs:
        return
    # A conflict between three stand-in lines shows which markers the style has, and where.
    runs_by_line = dict(zip(_SIDES, runs, strict=True))
    for line in split_lines(show(_SIDES)):
        if line in runs_by_line:
            yield from runs_by_line[line]
        else:
            yield _raw_cell(line)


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
    taken = frozenset(unused)
    new_ids = (name for number in count(1) if (name := f"conflict-{number}") not in taken)
    for cell in cells:
        keeps_id = "id" in cell and str(cell["id"]) in unused
        yield cell if keeps_id else {**cell, "id": next(new_ids)}
        unused.discard(str(cell.get("id")))
