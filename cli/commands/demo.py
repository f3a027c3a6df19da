"""`pyvcs demo`: a tour in which two people edit the same files, and sync."""

from __future__ import annotations

import os
import shlex
import subprocess
import sys
import tempfile
from importlib.resources import files
from pathlib import Path

import click

from pyvcs.cli.output import flush, write
from pyvcs.cli.session import Session
from pyvcs.errors import Refused

DOCUMENTS = ("en.json", "harbours.json", "notes.txt", "package.json", "tides.ipynb")
_AGREED = "Tides and the sun for small harbours"
_DESCRIPTION = "High and low water for small harbours"


@click.command("demo")
@click.argument("directory", required=False)
@click.pass_obj
def demo_command(session: Session, directory: str | None) -> None:
    """Show two replicas edit, merge and converge.

    Runs every command that it shows, in DIRECTORY, which must be new or empty. Without
    DIRECTORY, it works in a temporary folder.

    \b
    Example:
      pyvcs demo /tmp/tides
    """
    if directory is None:
        with tempfile.TemporaryDirectory(prefix="pyvcs-demo-") as folder:
            demonstrate(Path(folder))
        return
    path = Path(session.folder, directory).resolve()
    if path.exists() and (not path.is_dir() or os.listdir(path)):
        raise Refused(f"{path} exists and is not empty", hint="name a new folder")
    path.mkdir(parents=True, exist_ok=True)
    demonstrate(path)
    write(f"\nLook around in {path}")


class Person:
    """A person with a replica."""

    def __init__(self, name: str, folder: Path) -> None:
        self.name = name
        self.folder = folder

    def runs(self, *arguments: str, expect: int = 0, at: Path | None = None) -> str:
        """Run a command as this person, show it with its output, and return the output.

        Raises Refused if its exit code is not the expected one.
        """
        write(f"{self.name.lower()}$ pyvcs {' '.join(map(shlex.quote, arguments))}")
        flush()
        done = subprocess.run(
            [sys.executable, "-m", "pyvcs", *arguments],
            cwd=at or self.folder,
            env={
                **os.environ,
                "PYVCS_AUTHOR_NAME": self.name,
                "PYVCS_AUTHOR_EMAIL": f"{self.name.lower()}@example.org",
                "XDG_CONFIG_HOME": os.fspath(self.folder),  # Your settings must not change it.
                "PYTHONIOENCODING": "utf-8",
            },
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            encoding="utf-8",
            check=False,
        )
        for line in done.stdout.splitlines():
            write(f"  {line}")
        if done.returncode != expect:
            raise Refused(f"`pyvcs {arguments[0]}` exited with {done.returncode}, not {expect}")
        return done.stdout

    def takes(self, version: str) -> None:
        """Write one version of the documents into the working tree."""
        source = files("pyvcs.cli") / "demo" / version
        for name in DOCUMENTS:
            (self.folder / name).write_bytes((source / name).read_bytes())

    def describes(self, description: str, *, old: str = _DESCRIPTION) -> None:
        """Edit the description in the package manifest."""
        path = self.folder / "package.json"
        text = path.read_text(encoding="utf-8")
        path.write_text(text.replace(old, description), encoding="utf-8")
        write(f'  ({self.name} sets the description in package.json to "{description}")')

    def replaces_markers(self, line: str) -> None:
        """Show the marked conflict in the package manifest, and replace it with one line."""
        path = self.folder / "package.json"
        text = path.read_text(encoding="utf-8")
        marked = text[text.index("<<<<<<<") : text.index("\n", text.index(">>>>>>>"))]
        path.write_text(text.replace(marked, line), encoding="utf-8")
        write(f"  ({self.name} opens package.json, and finds these lines)")
        for marked_line in marked.splitlines():
            write(f"    {marked_line}")
        write(f"  ({self.name} replaces them with this one)")
        write(f"    {line}")


def demonstrate(folder: Path) -> None:
    """Run the whole demonstration in an empty folder. Raises Refused if anything goes wrong."""
    alice, bob = Person("Alice", folder / "alice"), Person("Bob", folder / "bob")
    _begin(folder, alice, bob)
    _edit_at_once(alice, bob)
    _conflict(alice, bob)
    _open_conflict(alice, bob)
    _finish(alice, bob)


def _begin(folder: Path, alice: Person, bob: Person) -> None:
    _chapter("Alice starts a repository with five documents; Bob clones it.")
    alice.runs("init", "alice", at=folder)
    alice.takes("start")
    alice.runs("commit", "-m", "a tide table for small harbours")
    bob.runs("clone", "alice", "bob", at=folder)


def _edit_at_once(alice: Person, bob: Person) -> None:
    _chapter("Both edit all five documents at the same time, and commit.")
    for person in (alice, bob):
        person.takes(person.name.lower())
        person.runs("diff", "--name-status")
        person.runs("commit", "-m", f"changes by {person.name}")
    _chapter("They sync. Neighbouring keys, moved records, notebook cells: no conflicts.")
    bob.runs("sync")
    _same_tip(alice, bob)
    _chapter("The sync has moved Alice's branch, but not her files. She updates them herself.")
    alice.runs("status")
    alice.runs("merge")
    bob.runs("cat", "main:harbours.json")
    bob.runs("log", "--oneline")


def _conflict(alice: Person, bob: Person) -> None:
    _chapter("A real conflict: both change the description of the package.")
    alice.describes("Tides for small harbours")
    alice.runs("commit", "-m", "say tides")
    bob.describes("High and low water, and the sun")
    bob.runs("commit", "-m", "name the sun")
    bob.runs("sync", expect=1)
    _chapter("The conflict stays with Bob. He resolves it as in git: edit, commit, sync.")
    bob.replaces_markers(f'  "description": "{_AGREED}",')
    bob.runs("commit", "-m", "say both")
    bob.runs("sync")
    _same_tip(alice, bob)
    alice.runs("merge")


def _open_conflict(alice: Person, bob: Person) -> None:
    _chapter("A conflict can also sync, as with `watch` and the library. The replicas still agree.")
    bob.runs("config", "sync.conflicts", "continue")
    alice.describes("Tides for sailors", old=_AGREED)
    alice.runs("commit", "-m", "think of sailors")
    bob.describes("Tides for swimmers", old=_AGREED)
    bob.runs("commit", "-m", "think of swimmers")
    bob.runs("sync", expect=1)
    _same_tip(alice, bob)
    _chapter("The document stays valid, and a conflict file beside it has both values.")
    alice.runs("cat", "main:package.json.conflict")
    _chapter("Anybody can resolve it, for everyone.")
    bob.runs("resolve", "package.json", "--value", f'"{_AGREED}"')
    bob.runs("commit", "-m", "keep what we agreed on")
    alice.runs("sync", str(os.path.join(os.pardir, "bob")))
    _same_tip(alice, bob)
    alice.runs("conflicts")


def _finish(alice: Person, bob: Person) -> None:
    _chapter("Both repositories are undamaged, and have the same documents, byte for byte.")
    for person in (alice, bob):
        person.runs("fsck")
    for name in DOCUMENTS:
        if (alice.folder / name).read_bytes() != (bob.folder / name).read_bytes():
            raise Refused(f"{name} is not the same on both replicas")
    write("  (compared: " + ", ".join(DOCUMENTS) + ")")


def _same_tip(alice: Person, bob: Person) -> None:
    tips = {person.runs("rev-parse", "main") for person in (alice, bob)}
    if len(tips) != 1:
        raise Refused("the two replicas have different tips")
    write("  -> the same tip on both replicas")


def _chapter(title: str) -> None:
    write()
    write(f"== {title}")
