"""One person stays on the real 0.10.0, whose engine merges tables and records differently."""

import json
from pathlib import Path

import pytest

from support.people import files_in
from support.real_release import unpack_release, with_release
from support.terminals.terminal import Terminal

pytestmark = [pytest.mark.git, pytest.mark.slow]

TABLE = "id,dish\n1,%s\n2,jam\n3,rye\n4,fig\n5,ham\n%s"
OBJECTS = """\
apiVersion: v1
kind: Service
metadata:
  name: web
spec:
  type: %s
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: web
spec:
  replicas: %d
  minReadySeconds: %d
"""


def board(column: str, text: str) -> str:
    card = {"id": 1, "text": text, "owner": "Cy"}
    return json.dumps({"todo": [], "done": [], column: [card]}) + "\n"


PATHS = "menu.csv", "web.yaml", "board.json"
BASE = TABLE % ("milk", ""), OBJECTS % ("ClusterIP", 1, 0), board("todo", "sail")
ADA = TABLE % ("rice", "6,oil\n"), OBJECTS % ("NodePort", 2, 0), board("done", "sail")
BOB = TABLE % ("soup", "7,tea\n"), OBJECTS % ("LoadBalancer", 1, 5), board("todo", "row")


@pytest.fixture(scope="module")
def release(tmp_path_factory: pytest.TempPathFactory) -> Path:
    return unpack_release("0.10.0", tmp_path_factory.mktemp("release"))


def commit(person: Terminal, texts: tuple[str, ...]) -> None:
    person.commit("edit", dict(zip(PATHS, texts, strict=True)))


def diverged(folder: Path) -> tuple[Terminal, Terminal]:
    """Return Ada and Bob, who have each committed their edits. Only hers are in the hub."""
    Terminal(folder).run("init", "--folder", "hub")
    ada, bob = Terminal(folder / "ada"), Terminal(folder / "bob")
    ada.run("clone", "../hub", ".")
    commit(ada, BASE)
    ada.run("sync")
    bob.run("clone", "../hub", ".")
    for person, texts in ((ada, ADA), (bob, BOB)):
        person.run("config", "sync.conflicts", "continue")
        commit(person, texts)
    ada.run("sync")
    return ada, bob


def converged(*, old: Terminal, new: Terminal) -> dict[str, bytes]:
    """Let both people sync, check that they agree, and return their files."""
    new.run("sync", check=False)
    old.run_process("sync", check=False)
    new.run("sync", check=False)
    assert old.run("rev-parse", "HEAD").out == new.run("rev-parse", "HEAD").out
    assert files_in(old.folder) == files_in(new.folder)
    new.run("fsck")
    return files_in(new.folder)


def as_files(*texts: str) -> dict[str, bytes]:
    return dict(zip(PATHS, map(str.encode, texts), strict=True))


def test_we_resolve_the_conflicts_that_the_old_release_has_committed(
    release: Path, tmp_path: Path
) -> None:
    ada, bob = diverged(tmp_path)
    bob = with_release(bob, release)
    bob.run_process("sync", check=False)
    # Without a commit on top, Ada would replace his merge by her own.
    bob.write("later.txt", "more\n")
    bob.run_process("commit", "-A", "-m", "go on", check=False)
    converged(old=bob, new=ada)
    assert len(list(ada.folder.glob("*.conflict"))) == len(PATHS)

    ada.run("rm", "later.txt")
    assert "would drop" in ada.run("resolve", ".", "--ours", check=False).err  # a new row
    ada.run("resolve", ".", "--ours", "--force")
    ada.commit("resolve", {})
    assert converged(old=bob, new=ada) == as_files(*ADA)
