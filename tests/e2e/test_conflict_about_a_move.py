"""If you move an item that a colleague deletes, you both learn who did what, and can choose."""

from pathlib import Path

import pytest

from support.terminals.terminal import Terminal

SENTENCE = "moved an item to /3 in rota.yml, but {} deleted it or moved it elsewhere; choose"


def rota(names: str) -> dict[str, str]:
    return {"rota.yml": "".join(f"- {name}  # {name}'s turn\n" for name in names.split())}


@pytest.mark.parametrize(
    ("option", "names"), [("--ours", "oz kit lu max vi"), ("--theirs", "oz kit lu vi")]
)
@pytest.mark.parametrize("command", ["pull --no-rebase", "sync"], ids=["stopped", "stored"])
@pytest.mark.slow
def test_the_mover_is_named_and_either_side_keeps_the_other_edits(
    tmp_path: Path, command: str, option: str, names: str
) -> None:
    bob = Terminal.init(tmp_path / "bob")
    bob.commit("base", rota("max oz kit lu ty"))
    bob.run("clone", ".", "../ann")
    ann = bob.at(tmp_path / "ann")
    ann.write("rota.yml", rota("oz kit lu max ty")["rota.yml"])
    ann.run("commit", "-am", "move", "--author", "Ann <ann@example.org>")
    ann.write("rota.yml", rota("oz kit lu max vi")["rota.yml"])
    ann.run("commit", "-am", "replace", "--author", "Cy <cy@example.org>")
    bob.write("rota.yml", rota("oz kit lu ty")["rota.yml"])
    bob.run("commit", "-am", "delete", "--author", "Bob <bob@example.org>")
    ann.run("config", "sync.conflicts", "continue")
    assert ann.run(*command.split(), check=False).code == 1
    assert "Ann " + SENTENCE.format("Bob") in ann.run("conflicts", check=False).out
    ann.run("resolve", "rota.yml", option)
    assert ann.read("rota.yml") == rota(names)["rota.yml"]


@pytest.mark.parametrize(
    "command",
    ["merge-file rota.yml base theirs", "git driver base rota.yml theirs --path rota.yml"],
)
def test_a_merge_of_three_files_explains_it(tmp_path: Path, command: str) -> None:
    terminal = Terminal(tmp_path)
    versions = {"base": "max oz kit lu", "rota.yml": "oz kit lu max", "theirs": "oz kit lu"}
    for file, names in versions.items():
        terminal.write(file, rota(names)["rota.yml"])
    done = terminal.run(*command.split(), check=False)
    assert done.code
    assert "assumed" not in done.err
    assert SENTENCE.format("the other") in done.err
