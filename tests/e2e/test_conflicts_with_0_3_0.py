"""A team upgrades while it has open conflicts. The old machine runs the real 0.3.0."""

from __future__ import annotations

import json
import shutil
from pathlib import Path
from typing import Any

import pytest

from support.people import files_in
from support.real_release import unpack_release, with_release
from support.terminals.terminal import Terminal

pytestmark = [pytest.mark.git, pytest.mark.slow]

WORDS = ("rice", "soup", "tea")
RULES = 'version = 1\n[[file]]\npath = "review.txt"\ndriver = "always-review"\n'


@pytest.fixture(scope="module")
def release(tmp_path_factory: pytest.TempPathFactory) -> Path:
    return unpack_release("0.3.0", tmp_path_factory.mktemp("release"))


def text(word: str) -> str:
    return f"top\n1\n2\n{word}\n3\n4\nend\n"


def versions(word: str) -> dict[str, str]:
    document = json.dumps({"a": "top", "dish": word, "z": "end"})
    return {"lines.txt": text(word), "values.json": document, "copy.bin": f"\0{word}"}


def clone(terminal: Terminal, name: str) -> Terminal:
    terminal.run("clone", ".", f"../{name}", check=False)
    return terminal.at(terminal.folder.parent / name)


def disagree(folder: Path) -> Terminal:
    """Return a replica, beside three clones of it whose new commits conflict in every form."""
    start = Terminal.init(folder / "start")
    others = {"review.txt": text("milk"), "gone.txt": "old\n", "named.txt": "a name\n"}
    start.commit("start", versions("milk") | others | {".pyvcs.toml": RULES})
    rice, soup, tea = (clone(start, word) for word in WORDS)
    (rice.folder / "gone.txt").unlink()
    soup.write("gone.txt", "new\n")
    for person, line in ((rice, "top"), (soup, "end")):
        person.write("review.txt", text("milk").replace(line, line.upper()))
        (person.folder / "named.txt").rename(person.folder / f"{person.folder.name}.txt")
    for person in (rice, soup, tea):
        person.commit("change all", versions(person.folder.name))
    return start


def listed(terminal: Terminal, *paths: str) -> Any:
    return json.loads(terminal.run("conflicts", "--json", *paths, check=False).out)


def sides(conflicts: Any) -> set[tuple[str, str]]:
    return {(each["path"], side["text"]) for each in conflicts for side in each["sides"]}


def edit(terminal: Terminal, old: str, new: str) -> None:
    for path in ("lines.txt", "values.json"):
        terminal.write(path, terminal.read(path).replace(old, new))


@pytest.fixture(scope="module")
def old_conflicts(release: Path, tmp_path_factory: pytest.TempPathFactory) -> Terminal:
    old = with_release(disagree(tmp_path_factory.mktemp("team")), release)
    for word in WORDS:
        old.run_process("sync", "--pull", f"../{word}", check=False)
    old.write("later.txt", "This commit makes the old merge a part of the history.\n")
    old.run_process("commit", "-m", "go on", check=False)
    assert len(list(old.folder.glob("lines.txt.*.conflict"))) == 2
    return old


@pytest.fixture
def upgraded(old_conflicts: Terminal, tmp_path: Path) -> Terminal:
    return Terminal(shutil.copytree(old_conflicts.folder, tmp_path / "upgraded"))


def test_old_conflicts_of_every_form_are_listed(
    old_conflicts: Terminal, upgraded: Terminal
) -> None:
    before = json.loads(old_conflicts.run_process("conflicts", "--json", check=False).out)
    after = listed(upgraded)
    assert {each["form"] for each in after} == {"lines", "values", "copy", "files", "paths"}
    assert sides(after) == sides(before)
    assert [each["message"] for each in after] == [each["message"] for each in before]


def test_every_old_side_can_be_taken(upgraded: Terminal) -> None:
    before = files_in(upgraded.folder)
    for conflict in listed(upgraded):
        path, form = conflict["path"], conflict["form"]
        for number, side in enumerate(conflict["sides"], start=1):
            is_hidden_twice = form == "lines" and not any(
                each["text"] in upgraded.read(path) for each in conflict["sides"]
            )
            if is_hidden_twice:
                [newer] = [each for each in listed(upgraded, path) if each != conflict]
                upgraded.run("resolve", newer["file"], "--side", "2")
            upgraded.run("resolve", conflict["file"], "--side", str(number))
            after = files_in(upgraded.folder)
            assert conflict["file"] not in after
            if form == "paths":
                assert side["text"] in after if side["text"] else path not in after
            elif form == "copy":
                assert after[path] == before[side["text"]]
            else:
                assert side["text"].encode() in after[path]
            for name in after.keys() - before.keys():
                (upgraded.folder / name).unlink()
            for name, content in before.items():
                upgraded.write(name, content)


def test_old_conflicts_merge_and_their_resolution_syncs(upgraded: Terminal) -> None:
    before = sides(listed(upgraded))
    other = clone(upgraded, "other")
    for person, line in ((upgraded, "top"), (other, "end")):
        edit(person, line, line.upper())
        person.run("commit", "-m", "edit elsewhere", check=False)
    other.run("sync", "--pull", "--no-stop-on-conflict", check=False)
    assert sides(listed(other)) == before
    assert [len(each["sides"]) for each in listed(other, "lines.txt")] == [3]
    other.run("resolve", ".")
    other.commit("resolve", {})
    upgraded.run("sync", "--pull", "../other")
    assert listed(upgraded) == []


@pytest.mark.parametrize("replaced", ["end", "shown", "soup"])
def test_the_old_release_merges_beside_new_conflicts_and_loses_no_side(
    release: Path, tmp_path: Path, replaced: str
) -> None:
    new = disagree(tmp_path)
    for word in WORDS:
        new.run("sync", "--pull", "--no-stop-on-conflict", f"../{word}", check=False)
    before = sides(listed(new))
    [hunk] = listed(new, "lines.txt")
    old = with_release(new.at(tmp_path / "soup"), release)
    if replaced != "soup":  # Otherwise its author goes on without having seen the conflict.
        new.write("later.txt", "")
        new.run("commit", "-m", "go on", check=False)
        old.run_process("sync", "--pull", check=False)
    if replaced == "shown":
        replaced = hunk["sides"][0]["text"].strip()
    edit(old, replaced, "stew")
    old.run_process("commit", "-m", "edit", check=False)
    edit(new, "top", "TOP")
    new.run("commit", "-m", "edit", check=False)

    old.run_process("sync", "--pull", check=False)
    assert old.read("lines.txt").startswith("TOP")
    refused = old.run_process("resolve", hunk["file"], "--side", "2", check=False)
    assert "can't be read" in refused.err
    old.write("last.txt", "")
    old.run_process("commit", "-m", "go on", check=False)
    new.run("sync", "--pull", "../soup", check=False)

    assert files_in(new.folder) == files_in(old.folder)
    after = sides(listed(new))
    assert before - after <= {("values.json", f'"{replaced}"')}
    assert "stew" in new.read("lines.txt") or ("lines.txt", "stew\n") in after
    new.run("resolve", ".")
    new.commit("resolve", {})
    old.run_process("sync", "--pull")
