"""Take the edits of a web app's users, beside jsonpatch with a history table in SQLite.

An edit begins with the text of a request, which has the whole document, and ends with the text of
the new version. Several users edit at once, so a request is based on an older version.

The documents are a form, a dashboard with deep records, a drawing with many floats, and a catalog
that has a key for each record. Only the drawing has rules. For each, pyvcs takes the edit with
`merge_json` and a row in SQLite, with a `save` that has to merge, and with a plain `save`. A `save`
includes `read_json`.

jsonpatch finds the difference, and applies it to the latest version. It detects no conflicts, and
addresses items by their index, so the edits here only append records. It does the same work for all
three rows. All stores flush each edit, in /var/tmp.
"""

import json
import sqlite3
import tempfile
import time
from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager, closing, contextmanager
from functools import partial
from pathlib import Path
from random import Random
from typing import Any

import backend_documents as documents
import jsonpatch
from backend_documents import Document
from document_store import DISK
from measure import Row, Scale, check

from pyvcs import Repository
from pyvcs.merge import merge_json

Rules = dict[str, str]

Handler = Callable[[str, int], str]
"""Takes a request and the number of the version that it is based on. Returns the new version."""

Backend = Callable[[Path, Document, Rules], AbstractContextManager[Handler]]

SHAPES = (
    (documents.form, 27, {}),
    (documents.dashboard, 45, {}),
    (documents.drawing, 220, documents.DRAWING_RULES),
    (documents.catalog, 3_300, {}),
)
"""Each generator, with its number of records and its rules."""

MAX_AGE = 7
"""A request is based on a version that is at most this many edits old."""

WARM_UP = 2
"""The first edits load modules, and aren't measured."""


def benchmark(_folder: Path, scale: Scale) -> list[Row]:
    """Measure three ways to take an edit, for each shape of document."""
    rows = []
    for generate, count, rules in SHAPES:
        document = generate(Random(1), max(scale.size(count), documents.EDITED_RECORDS + 1))
        size = len(json.dumps(document))
        work = f"an edit of a {generate.__name__} of {size / 1000:,.0f} KB"
        merge, merging_save, plain_save = (
            Row(f"{work}: {way}") for way in ("`merge_json`", "a save that merges", "a plain save")
        )
        edits = max(MAX_AGE, scale.size(20 if size > 500_000 else 100))
        measure = partial(_measure, document=document, rules=rules, edits=edits)
        for _ in scale.runs(3):
            peer_ms = measure(partial(_with_sqlite, _patch))
            merge.add("pyvcs", measure(partial(_with_sqlite, _merge)))
            merging_save.add("pyvcs", measure(_with_repository))
            plain_save.add("pyvcs", measure(_with_repository, is_concurrent=False))
            for row in (merge, merging_save, plain_save):
                row.add("jsonpatch", peer_ms)
        rows += [merge, merging_save, plain_save]
    return rows


def _measure(
    backend: Backend, *, document: Document, rules: Rules, edits: int, is_concurrent: bool = True
) -> float:
    """Return the mean CPU time of an edit in milliseconds, and check that none is lost."""
    versions = [json.dumps(document)]
    expected = json.loads(versions[0])
    seconds = 0.0
    with (
        tempfile.TemporaryDirectory(dir=DISK) as folder,
        backend(Path(folder), json.loads(versions[0]), rules) as handle,
    ):
        for number in range(WARM_UP + edits):
            age = 1 + number * 3 % MAX_AGE if is_concurrent else 0
            base = max(0, number - age)
            edited = json.loads(versions[base])
            documents.edit(edited, number)
            documents.edit(expected, number)
            request = json.dumps(edited)
            started = time.process_time()
            versions.append(handle(request, base))
            if number >= WARM_UP:
                seconds += time.process_time() - started
    check(_records(json.loads(versions[-1])) == _records(expected), "an edit is lost")
    return 1000 * seconds / edits


def _records(document: Document) -> dict[Any, Any]:
    """Return the records by their ids, because those that were added at once may have any order."""
    records = document["records"]
    return records if isinstance(records, dict) else {record["id"]: record for record in records}


def _patch(base: Document, ours: Document, theirs: Document, _rules: Rules) -> Any:
    return jsonpatch.make_patch(base, ours).apply(theirs, in_place=True)


def _merge(base: Document, ours: Document, theirs: Document, rules: Rules) -> Any:
    return merge_json(base=base, ours=ours, theirs=theirs, rules=rules or None).value


@contextmanager
def _with_sqlite(
    merge: Callable[[Document, Document, Document, Rules], Any],
    folder: Path,
    document: Document,
    rules: Rules,
) -> Iterator[Handler]:
    """Yield a handler that adds each merged version to a table. It has the older ones in memory."""
    versions = [json.dumps(document)]

    def handle(request: str, base: int) -> str:
        merged = merge(*map(json.loads, (versions[base], request, versions[-1])), rules)
        versions.append(json.dumps(merged))
        database.execute("INSERT INTO history (body) VALUES (?)", versions[-1:])
        return versions[-1]

    with closing(sqlite3.connect(folder / "history.db", isolation_level=None)) as database:
        database.execute("PRAGMA journal_mode = WAL")
        database.execute("PRAGMA synchronous = FULL")
        database.execute("CREATE TABLE history (version INTEGER PRIMARY KEY, body TEXT)")
        yield handle


@contextmanager
def _with_repository(folder: Path, document: Document, rules: Rules) -> Iterator[Handler]:
    """Yield a handler that saves a document, and reads the result."""

    def handle(request: str, base: int) -> str:
        files = {"document.json": json.loads(request)}
        saved = repository.save(files, "edit", onto=commits[base], on_conflict="raise")
        commits.append(saved.merged)
        return json.dumps(repository.read_json("document.json", at=saved.merged))

    with Repository.init(folder, bare=True) as repository:
        if rules:
            repository.set_rules("document.json", rules)
        commits = [repository.save({"document.json": document}, "add").merged]
        yield handle
