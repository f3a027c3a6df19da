"""`pyvcs demo`: a tour in which two people edit the same files, and sync."""

import os
import shlex
import subprocess
import sys
import tempfile
from pathlib import Path

import click

from pyvcs.cli.output import flush, write
from pyvcs.cli.session import Session
from pyvcs.errors import Refused

_MENU = """\
[
  {"id": "soup", "price": 4, "vegan": false},
  {"id": "tea", "price": 2, "vegan": true}
]
"""
_HOURS = """\
opens: 8  # The bread arrives at 6.
closes: 17
"""
_FILES = {"menu.json": _MENU, "hours.yaml": _HOURS}


@click.command("demo")
@click.argument("directory", required=False)
@click.pass_obj
def demo_command(session: Session, directory: str | None) -> None:
    """Show two replicas edit, merge and converge.

    Runs every command that it shows, in DIRECTORY, which must be new or empty. Without
    DIRECTORY, it works in a temporary folder.

    \b
    Example:
      pyvcs demo /tmp/cafe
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

    def edits(self, name: str, old: str, new: str) -> None:
        """Replace a piece of text in a file."""
        path = self.folder / name
        path.write_bytes(path.read_bytes().replace(old.encode(), new.encode()))

    def reads(self, name: str) -> None:
        """Show a file as it is in this person's folder."""
        write(f"{self.name.lower()}$ cat {name}")
        for line in (self.folder / name).read_text(encoding="utf-8").splitlines():
            write(f"  {line}")


def demonstrate(folder: Path) -> None:
    """Run the whole demonstration in an empty folder. Raises Refused if anything goes wrong."""
    alice, bob = Person("Alice", folder / "alice"), Person("Bob", folder / "bob")
    _begin(folder, alice, bob)
    _merge_edits(alice, bob)
    _resolve_conflict(alice, bob)
    _compare(alice, bob)


def _begin(folder: Path, alice: Person, bob: Person) -> None:
    write("== Alice commits menu.json and hours.yaml, and Bob clones her repository.")
    alice.runs("init", "-q", "alice", at=folder)
    for name, text in _FILES.items():
        (alice.folder / name).write_bytes(text.encode())
    alice.runs("add", ".")
    alice.runs("commit", "-qm", "Open the cafe")
    write("  (`pyvcs commit -A` does both in one step: it records all files that aren't ignored.)")
    bob.runs("clone", "-q", "alice", "bob", at=folder)


def _merge_edits(alice: Person, bob: Person) -> None:
    write("\n== Both edit the same line of menu.json, and neighbouring lines of hours.yaml.")
    alice.edits("menu.json", '"price": 4', '"price": 5')
    alice.edits("hours.yaml", "opens: 8", "opens: 7")
    alice.runs("diff", "menu.json")
    alice.runs("commit", "-qam", "Soup costs 5, and we open at 7")
    bob.edits("menu.json", '"vegan": false', '"vegan": true')
    bob.edits("hours.yaml", "closes: 17", "closes: 18")
    bob.runs("diff", "menu.json")
    bob.runs("commit", "-qam", "Soup is vegan, and we close at 18")

    write(
        "\n== Git would report two conflicts. pyvcs merges all four edits, and keeps the comment."
    )
    bob.runs("sync", "-q")
    bob.reads("menu.json")
    bob.reads("hours.yaml")

    write("\n== The sync has also sent the merge to Alice. She updates her files.")
    alice.runs("merge", "-q")


def _resolve_conflict(alice: Person, bob: Person) -> None:
    write("\n== Now both change the same price. That is a conflict, and Bob resolves it.")
    for person, price in ((alice, 3), (bob, 1)):
        person.edits("menu.json", '"price": 2', f'"price": {price}')
        person.runs("commit", "-qam", f"Tea costs {price}")
    bob.runs("sync", "-q", expect=1)
    bob.runs("conflicts", expect=1)
    bob.runs("resolve", "--theirs", "menu.json")
    bob.runs("commit", "-qm", "Agree that tea costs 3")
    bob.runs("sync", "-q")


def _compare(alice: Person, bob: Person) -> None:
    write("\n== Alice updates her files again. Both now have the same commit, and the same files.")
    alice.runs("merge", "-q")
    tips = {person.runs("log", "-1", "--format", "%h %s") for person in (alice, bob)}
    if len(tips) != 1:
        raise Refused("Alice and Bob have different commits")
    for name in _FILES:
        if (alice.folder / name).read_bytes() != (bob.folder / name).read_bytes():
            raise Refused(f"Alice and Bob have different versions of {name}")
