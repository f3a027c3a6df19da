"""A team that has leaked a secret, for the tests of `pyvcs filter`."""

import json
from pathlib import Path
from typing import NamedTuple

from pyvcs import Repository
from pyvcs.api.repository import replica_of
from pyvcs.queries.commit_files import list_files
from support.stored_bytes import files_with
from support.terminals.terminal import Done, Terminal

SECRET = "hunter2"
NOTES = "".join(f"line {number}\n" for number in range(12))


class Team(NamedTuple):
    """Two people whose remote `origin` is `../hub`: a bare repository, or a folder."""

    ann: Terminal
    ben: Terminal
    hub: Terminal


def leaking_team(folder: Path, hub_kind: str = "--bare") -> Team:
    """Return a team in which everybody has `notes`, and the secret in `login`."""
    ann = Terminal.init(folder / "ann")
    ann.commit("first", {"notes": NOTES})
    ann.commit("second", {"login": f"password {SECRET}\n"})
    ann.run("init", hub_kind, "../hub")
    ann.run("remote", "add", "origin", "../hub")
    ann.run("sync")
    ann.run("clone", "../hub", "../ben")
    return Team(ann, ann.at(folder / "ben"), ann.at(folder / "hub"))


def run_filter(person: Terminal, *words: str, texts: str = "", check: bool = True) -> Done:
    """Run `pyvcs filter --yes`, and type these lines when it asks for texts."""
    return person.run("filter", "--yes", *words, stdin=texts, check=check)


def tip(person: Terminal, branch: str = "main") -> str:
    """Return the id of the tip of a branch."""
    return person.run("rev-parse", branch).out.strip()


def subjects(person: Terminal) -> list[str]:
    """Return the messages of all commits that people have made, sorted."""
    commits = map(json.loads, person.run("log", "--all", "--json").out.splitlines())
    messages = (commit["message"].strip() for commit in commits if commit["author"])
    return sorted(message for message in messages if message != "This history was filtered")


def paths_in(person: Terminal, revision: str = "main") -> list[str]:
    """Return the paths of all files in a commit."""
    with Repository.open(person.folder) as repository:
        return list_files(replica_of(repository), revision)


def own_files_with(person: Terminal, text: str = SECRET) -> list[str]:
    """Return the files of a repository that have a text, apart from those that were set aside."""
    folder = person.folder / ".pyvcs"
    found = files_with(folder if folder.exists() else person.folder, text.encode())
    return [name for name in found if not name.startswith("set-aside/")]


def set_aside(person: Terminal) -> list[bytes]:
    """Return the contents of the files that filters have set aside, sorted."""
    return sorted(path.read_bytes() for path in person.folder.glob("**/set-aside/*/*"))
