"""Each arrow of the diagram in docs/internals/architecture.md leads to the state that it shows."""

import json
from pathlib import Path

import pytest

from support.project_files import ROOT
from support.terminals.terminal import Terminal

PAGE = (ROOT / "docs/internals/architecture.md").read_text(encoding="utf-8")
DIAGRAM = PAGE.split("### The life of a conflict\n\n```text\n")[1].partition("```")[0]

EDIT = "edit the markers away"
CONTINUE = "sync --no-stop-on-conflict"
WALKS = [
    [("sync", "marked"), (EDIT, "decided"), ("commit -m Stew", "resolved")],
    [(CONTINUE, "open"), ("merge", "marked"), ("restore dish.txt", "open")],
    [(CONTINUE, "open"), ("resolve dish.txt --ours", "decided"), ("restore dish.txt", "open")],
    [("sync --stop-on-conflict", "stopped"), ("merge", "marked"), (EDIT, "decided")],
    [("merge topic", "marked"), (EDIT, "decided"), ("commit -m Stew", "resolved")],
    [("cherry-pick topic", "marked"), ("resolve dish.txt --theirs", "decided")],
    [("rebase topic", "marked"), (EDIT, "decided"), ("restore dish.txt", "marked")],
    [
        (CONTINUE, "open"),
        ("resolve dish.txt --ours", "decided"),
        ("commit -m Rice", "resolved"),
        ("undo", "decided"),
    ],
]


@pytest.fixture
def ada(tmp_path: Path) -> Terminal:
    """A replica whose commit conflicts with that of its remote, and with its branch `topic`."""
    ben = Terminal.init(tmp_path / "ben")
    ben.commit("Milk", {"dish.txt": "milk\n"})
    ben.run("clone", ".", "../ada")
    ben.commit("Soup", {"dish.txt": "soup\n"})
    ada = Terminal(tmp_path / "ada")
    ada.run("switch", "-c", "topic")
    ada.commit("Tea", {"dish.txt": "tea\n"})
    ada.run("switch", "main")
    ada.commit("Rice", {"dish.txt": "rice\n"})
    return ada


def state_of(person: Terminal) -> str:
    def is_committed_in(revision: str) -> bool:
        return ".conflict" in person.run("cat", f"{revision}:").out

    status = json.loads(person.run("status", "--json").out)
    if not is_committed_in(status["commit"]):  # In a merge in progress, this is the draft.
        return "stopped" if is_committed_in("main") else "resolved"
    if "<<<<<<<" in person.read("dish.txt"):
        return "marked"
    is_edited = person.run("diff", "--exit-code", check=False).code != 0
    return "open" if status["conflicts"] and not is_edited else "decided"


@pytest.mark.slow
@pytest.mark.parametrize("walk", WALKS)
def test_each_command_leads_to_its_state(ada: Terminal, walk: list[tuple[str, str]]) -> None:
    for command, state in walk:
        assert command.split()[0] in DIAGRAM
        assert f"─ {state} ─" in DIAGRAM
        if command == EDIT:
            ada.write("dish.txt", "stew\n")
        else:
            ada.run(*command.split(), check=False)
        assert state_of(ada) == state, command
