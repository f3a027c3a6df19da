"""Ignore rules don't hide the conflicts of a tracked file."""

from pathlib import Path

import pytest

from support.terminals.terminal import Terminal


def ann_and_bob(folder: Path, path: str, template: str) -> tuple[Terminal, Terminal]:
    """Ann commits a change to a tracked file that a rule matches, and Bob edits it."""
    ann = Terminal.init(folder / "ann")
    ann.commit("first", {path: template % "old"})
    ann.commit("ignore", {".gitignore": "f.*\nbuild/\n"})
    ann.run("clone", ".", "../bob")
    bob = ann.at(folder / "bob")
    ann.commit("change", {path: template % "ann"})
    bob.write(path, template % "bob")
    return ann, bob


@pytest.mark.slow
@pytest.mark.parametrize(
    ("path", "template"),
    [("f.cfg", "%s\n"), ("f.json", '{"a": "%s"}'), ("f.bin", "\0%s"), ("build/a", "%s\n")],
)
def test_a_conflict_with_an_edit_is_listed(tmp_path: Path, path: str, template: str) -> None:
    _, bob = ann_and_bob(tmp_path, path, template)
    bob.run("sync", "--no-stop-on-conflict", check=False)
    assert path in bob.run("conflicts", check=False).out
    bob.run("resolve", "--ours", path)
    assert bob.read(path) == template % "bob"


@pytest.mark.slow
def test_a_conflict_with_a_stash_is_listed(tmp_path: Path) -> None:
    _, bob = ann_and_bob(tmp_path, "f.cfg", "%s\n")
    bob.run("stash")
    bob.run("sync")
    bob.run("stash", "pop", check=False)
    assert "f.cfg" in bob.run("conflicts", check=False).out


@pytest.mark.slow
def test_an_incoming_resolution_removes_the_conflict_file(tmp_path: Path) -> None:
    ann, bob = ann_and_bob(tmp_path, "f.json", '{"a": "%s"}')
    bob.run("commit", "-A", "-m", "edit")
    bob.run("config", "sync.conflicts", "continue")
    bob.run("sync", check=False)
    ann.run("merge", check=False)
    ann.run("resolve", "--ours", "f.json")
    ann.run("commit", "-m", "resolve")
    bob.run("sync")
    assert not (bob.folder / "f.json.conflict").exists()


@pytest.mark.slow
@pytest.mark.parametrize("path", ["f.cfg", ".npmignore"], ids=["conflict", "clean union"])
def test_an_untracked_ignored_file_is_not_merged(tmp_path: Path, path: str) -> None:
    ann = Terminal.init(tmp_path / "ann")
    ann.commit("first", {"a": ""})
    ann.run("clone", ".", "../bob")
    bob = ann.at(tmp_path / "bob")
    bob.write(".pyvcs/exclude", path)
    bob.write(path, "secret\n")
    ann.commit("add", {path: "public\n"})
    assert "your files stay" in bob.run("sync", check=False).err
    assert bob.read(path) == "secret\n"
    assert bob.run("status", "--short").out == ""
