"""The keys of a real person: the CPU time and the bytes for each edit, and the stored size.

EDITING_TRACE names a sequential trace of josephg/editing-traces, in ASCII. pyvcs gets each edit as
a page sends it: from live.js in Node.js, over HTTP, and commits it to disk. Its time is that of the
server and Node.js together, with their starts; its bytes are the body of the request. Loro and
pycrdt work in the memory of this process, and send nothing. pycrdt stores no deleted text.
"""

from __future__ import annotations

import gzip
import json
import os
import subprocess
import sys
import tempfile
from importlib import import_module
from importlib.resources import files
from pathlib import Path
from time import process_time

from live import serving
from live_sizes import size_of
from timing import ENVIRONMENT, PYVCS, QUICK

from pyvcs.queries.commit_files import read_file
from pyvcs.replica import Replica

EDITS = 200 if QUICK else 4_000

Edit = list[tuple[int, int, str]]
"""Splices: a position, the number of characters to remove, and the text to insert."""

NODE = """
import fs from 'node:fs';
const {script, server, token, commits} = JSON.parse(fs.readFileSync(0));
const {LiveDocument, answerWith} = await import(script);
const doc = await LiveDocument.create('trace.json', {text: ''}, {server, token});
let sent = 0;
answerWith((url, request) => {
  sent += Buffer.byteLength(request.body ?? '');
  return fetch(url, request);
});
for (const splices of commits) {
  for (const [at, remove, value] of splices) {
    doc.edit({op: 'splice', path: '/text', at, remove, value});
  }
  await doc.save();
}
await doc.close();
console.log(sent);
"""


def with_pyvcs(edits: list[Edit], together: int) -> tuple[str, float, int, int]:
    """Return the last text, the seconds, the sent bytes and the stored bytes after `gc`."""
    starts = range(0, len(edits), together)
    commits = [[each for edit in edits[n : n + together] for each in edit] for n in starts]
    script = Path(str(files("pyvcs.ext.server")), "page", "live.js").as_uri()
    with tempfile.TemporaryDirectory(prefix="pyvcs-bench-") as folder:
        Replica.init(folder, bare=True)
        before = sum(os.times()[2:4])
        with serving(folder) as (url, token):
            task = {"script": script, "server": url, "token": token, "commits": commits}
            node = ["node", "--input-type=module", "-e", NODE]
            sent = int(subprocess.check_output(node, input=json.dumps(task).encode()))
        seconds = sum(os.times()[2:4]) - before
        subprocess.run([*PYVCS, "-C", folder, "gc"], check=True, capture_output=True)
        text = json.loads(read_file(Replica.open(folder), "main", "trace.json"))["text"]
        return text, seconds, sent, size_of(Path(folder))


def with_loro(edits: list[Edit]) -> tuple[str, float, int, int]:
    """Return the same for Loro."""
    loro = import_module("loro")
    document = loro.LoroDoc()
    text, sent, start = document.get_text("text"), 0, process_time()
    for edit in edits:
        before = document.oplog_vv
        for splice in edit:
            text.splice(*splice)
        document.commit()
        sent += len(document.export(loro.ExportMode.Updates(before)))
    seconds = process_time() - start
    return text.to_string(), seconds, sent, len(document.export(loro.ExportMode.Snapshot()))


def with_pycrdt(edits: list[Edit]) -> tuple[str, float, int, int]:
    """Return the same for pycrdt."""
    pycrdt = import_module("pycrdt")
    document = pycrdt.Doc()
    text, sizes = document.get("text", type=pycrdt.Text), []
    document.observe(lambda event: sizes.append(len(event.update)))
    start = process_time()
    for edit in edits:
        with document.transaction():
            for at, remove, value in edit:
                del text[at : at + remove]
                text.insert(at, value)
    return str(text), process_time() - start, sum(sizes), len(document.get_update())


def main() -> None:
    """Replay the trace with all programs, and print the table."""
    path = os.environ.get("EDITING_TRACE") or sys.exit("set EDITING_TRACE: see README.md")
    trace = json.loads(gzip.decompress(Path(path).read_bytes()))
    edits = [each["patches"] for each in trace["txns"][:EDITS]]
    os.environ.update(ENVIRONMENT)
    rows = {
        "pyvcs, a commit for each": with_pyvcs(edits, 1),
        "pyvcs, a commit for 10": with_pyvcs(edits, 10),
        "loro": with_loro(edits),
        "pycrdt": with_pycrdt(edits),
    }
    assert len({text for text, *_ in rows.values()}) == 1
    print(f"{f'{len(edits):,} edits':26} {'µs an edit':>12} {'bytes sent':>12} {'stored KiB':>12}")
    for name, (_, seconds, sent, stored) in rows.items():
        each = 1e6 * seconds / len(edits), sent / len(edits), stored / 1024
        print(f"{name:26}", *(f"{figure:12,.0f}" for figure in each))


if __name__ == "__main__":
    main()
