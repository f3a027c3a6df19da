"""The size of a document with all its history after many edits, and the time to open it.

pyvcs, git, Yjs, Automerge and Loro make the same edits, each in its own commit or transaction. npm
installs the last three. Yjs discards overwritten values unless `gc: false` is set. The time is for
reading the stored document and returning its value as JSON, in a process that is already running,
except for git.
"""

from __future__ import annotations

import json
import os
import random
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path
from statistics import median
from time import perf_counter

from timing import ENVIRONMENT, PYVCS, QUICK

from pyvcs.ext.live.document import open_document
from pyvcs.operations.commit_changes import commit_changes
from pyvcs.replica import Replica

EDITS = 500 if QUICK else 10_000
CARDS = 100
OPENINGS = 5
WORDS = ("harbour", "pier", "quay", "sail", "hull", "paint", "mend", "tide", "boat", "rope")
PEERS = ("yjs", "@automerge/automerge", "loro-crdt")

NODE = """
const fs = require('fs');
const {board, edits, openings} = JSON.parse(fs.readFileSync(0));
const report = (name, bytes, load) => {
  const times = [];
  for (let n = 0; n < openings; n++) {
    const start = performance.now(), value = load(bytes);
    if (value.cards[edits.at(-1)[0]].text !== edits.at(-1)[1]) throw new Error(name);
    times.push(performance.now() - start);
  }
  console.log(JSON.stringify([name, bytes.length, times.sort((a, b) => a - b)[openings >> 1]]));
};
const peers = {
  yjs: Y => {
    for (const gc of [true, false]) {
      const doc = new Y.Doc({gc}), cards = doc.getArray('cards');
      cards.push(board.cards.map(card => new Y.Map(Object.entries(card))));
      for (const [place, text] of edits) cards.get(place).set('text', text);
      report(gc ? 'yjs, without history' : 'yjs', Y.encodeStateAsUpdateV2(doc), bytes => {
        const found = new Y.Doc({gc});
        Y.applyUpdateV2(found, bytes);
        return {cards: found.getArray('cards').toJSON()};
      });
    }
  },
  '@automerge/automerge': A => {
    let doc = A.from(board);
    for (const [place, text] of edits) doc = A.change(doc, it => { it.cards[place].text = text; });
    report('automerge', A.save(doc), bytes => A.toJS(A.load(bytes)));
  },
  'loro-crdt': L => {
    const doc = new L.LoroDoc(), cards = doc.getMovableList('cards');
    board.cards.forEach((card, n) => {
      const map = cards.insertContainer(n, new L.LoroMap());
      for (const [key, value] of Object.entries(card)) map.set(key, value);
    });
    for (const [place, text] of edits) { cards.get(place).set('text', text); doc.commit(); }
    report('loro', doc.export({mode: 'snapshot'}), bytes => {
      const found = new L.LoroDoc();
      found.import(bytes);
      return found.toJSON();
    });
  },
};
for (const [name, run] of Object.entries(peers)) {
  try { run(require(name)); } catch (error) { console.error(`left out: ${name}`, error.message); }
}
"""


def show(name: str, size: int, milliseconds: float) -> None:
    """Print a row."""
    print(f"{name:24} {size / 1024:10,.0f} {milliseconds:10.1f}", flush=True)


def size_of(folder: Path) -> int:
    """Return the bytes of all files in a folder."""
    return sum(path.stat().st_size for path in folder.rglob("*") if path.is_file())


def with_pyvcs(folder: Path, board: object, edits: list[tuple[int, str]]) -> None:
    """Edit a live document, and print its rows."""
    replica = Replica.init(os.fspath(folder), bare=True)
    content = json.dumps(board, indent=1).encode()
    commit_changes(replica, "a board", {"board.json": content})
    document = open_document(replica, "board.json")
    for place, text in edits:
        document["cards"][place]["text"] = text
        document.flush()
    measure("pyvcs, as written", folder, edits[-1])
    subprocess.run([*PYVCS, "-C", folder, "gc"], env=ENVIRONMENT, check=True, capture_output=True)
    measure("pyvcs, after gc", folder, edits[-1])
    clone = folder.with_name("clone")  # it has no operation log, which is only for undo
    command = [*PYVCS, "clone", "--bare", os.fspath(folder), os.fspath(clone)]
    subprocess.run(command, env=ENVIRONMENT, check=True, capture_output=True)
    measure("pyvcs, a clone", clone, edits[-1])


def with_git(
    folder: Path, board: dict[str, list[dict[str, object]]], edits: list[tuple[int, str]]
) -> None:
    """Import a commit for each edit into git, and print its row."""
    git = ["git", "-C", os.fspath(folder)]
    subprocess.run(["git", "init", "--quiet", "--bare", folder], env=ENVIRONMENT, check=True)
    with subprocess.Popen(
        [*git, "fast-import", "--quiet"], env=ENVIRONMENT, stdin=subprocess.PIPE
    ) as importer:
        assert importer.stdin is not None
        for number, (place, text) in enumerate(edits):
            board["cards"][place]["text"] = text
            content = json.dumps(board, indent=1)
            importer.stdin.write(
                f"commit refs/heads/main\ncommitter Ada <ada@example.org> {number} +0000\n"
                f"data 4\nedit\nM 644 inline board.json\ndata {len(content)}\n{content}\n".encode()
            )
    subprocess.run([*git, "gc", "--quiet"], env=ENVIRONMENT, check=True)
    times = []
    for _ in range(OPENINGS):
        start = perf_counter()
        shown = subprocess.run(
            [*git, "show", "main:board.json"], stdout=subprocess.PIPE, check=True
        )
        assert json.loads(shown.stdout) == board
        times.append(1000 * (perf_counter() - start))
    show("git, after gc", size_of(folder), median(times))


def measure(name: str, folder: Path, last: tuple[int, str]) -> None:
    """Open the repository several times, and print the row."""
    times = []
    for _ in range(OPENINGS):
        start = perf_counter()
        value = open_document(Replica.open(os.fspath(folder), search=False), "board.json")
        times.append(1000 * (perf_counter() - start))
        assert value["cards"][last[0]]["text"] == last[1]
    show(name, size_of(folder), median(times))


def main() -> None:
    """Make the same edits with all programs, and print the table."""
    rng = random.Random(1)
    board = {"cards": [{"id": n, "text": " ".join(rng.choices(WORDS, k=4))} for n in range(CARDS)]}
    edits = [(rng.randrange(CARDS), " ".join(rng.choices(WORDS, k=4))) for _ in range(EDITS)]
    os.environ.update(ENVIRONMENT)
    print(f"{f'after {EDITS:,} edits':24} {'KiB':>10} {'open ms':>10}")
    with tempfile.TemporaryDirectory(prefix="pyvcs-bench-") as name:
        folder = Path(name)
        with_pyvcs(folder / "board", board, edits)
        with_git(folder / "git", json.loads(json.dumps(board)), edits)
        npm = shutil.which("npm") if shutil.which("node") else None
        if npm is None:
            sys.exit("skipped the other programs: node or npm is not installed")
        subprocess.run([npm, "install", "--silent", *PEERS], cwd=folder, check=False)
        task = json.dumps({"board": board, "edits": edits, "openings": OPENINGS})
        done = subprocess.run(
            ["node", "-e", NODE],
            cwd=folder,
            input=task,
            stdout=subprocess.PIPE,
            text=True,
            check=True,
        )
        for line in done.stdout.splitlines():
            show(*json.loads(line))


if __name__ == "__main__":
    main()
