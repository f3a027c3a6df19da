"""A folder that joins with old files doesn't publish again what a filter has removed."""

from collections.abc import Mapping
from pathlib import Path

import pytest

from support.terminals.terminal import Terminal

pytestmark = pytest.mark.slow

PASSWORD = "k7 Fish"
NOTE = f"# Home\nwifi: {PASSWORD}\nbins: Monday\n"
OTHERS = {"list": "milk\n", "menu": "soup\n"}


def filtered(top: Path, files: Mapping[str, str | bytes], text: str = PASSWORD) -> Terminal:
    """Return a repository that had these files, and from which the text was removed."""
    ann = Terminal.init(top / "ann")
    ann.commit("first", {**OTHERS, **files})
    ann.run("filter", "--yes", "--text", stdin=f"{text}\n")
    return ann


def old_folder(ann: Terminal, files: Mapping[str, str | bytes]) -> Terminal:
    old = ann.at(ann.folder.parent / "old")
    for name, content in {**OTHERS, **files, "plan": "swim\n"}.items():
        old.write(name, content)
    return old


def watch(old: Terminal) -> str:
    return old.run("watch", "--once", "--every", "0.01", "../ann", check=False).err


def has_history_with(ann: Terminal, text: str) -> bool:
    return bool(ann.run("log", "--all", "-S", text).out)


@pytest.mark.parametrize(
    ("committed", "joining", "text"),
    [
        ({"home": NOTE}, {"home": NOTE}, PASSWORD),
        ({"home": NOTE}, {"home": NOTE.replace("\n", "\r\n") + "gate: left\r\n"}, PASSWORD),
        ({"home": NOTE}, {"renamed": NOTE}, PASSWORD),
        ({"home": NOTE}, {"home": NOTE, "mail": f"Try {PASSWORD}, Ben\n"}, PASSWORD),
        ({"home": "wifi: k7Fish\n"}, {"home": "the router takes k7Fish now\n"}, "k7Fish"),
        ({"key": f"{PASSWORD}\n"}, {"key": f"{PASSWORD}\n"}, PASSWORD),
        ({"a.json": '{"pin": "k7\\"x"}\n'}, {"a.json": '{"pin": "k7\\"x"}\n'}, 'k7"x'),
        ({"data": f"\0\1{PASSWORD}\0"}, {"data": f"\0\2{PASSWORD}\0"}, PASSWORD),
    ],
    ids=["same", "edited", "renamed", "pasted", "reworded", "alone", "escaped", "binary"],
)
def test_a_file_with_a_removed_text_is_held(
    tmp_path: Path, committed: dict[str, str], joining: dict[str, str], text: str
) -> None:
    ann = filtered(tmp_path, committed, text)
    old = old_folder(ann, joining)
    watch(old)
    assert "not committed" in watch(old)
    assert set(ann.run("ls-files").out.split()) <= {*OTHERS, *committed, "plan"}
    assert ann.run("cat", "main:plan").out == "swim\n"
    for name, content in joining.items():
        assert "k7" not in ann.run("cat", f"main:{name}", check=False).out
        assert (old.folder / name).read_bytes() == content.encode()
    assert not has_history_with(ann, "k7")


def test_you_take_the_filtered_version_as_the_warning_says(tmp_path: Path) -> None:
    ann = filtered(tmp_path, {"home": NOTE})
    old = old_folder(ann, {"home": NOTE})
    assert "pyvcs restore" in watch(old)
    old.run("restore", "home")
    assert "REMOVED" in old.read("home")
    old.write("home", "bins: Friday\n")
    assert watch(old) == ""
    assert ann.run("cat", "main:home").out == "bins: Friday\n"


def test_a_pull_by_hand_holds_it_too(tmp_path: Path) -> None:
    ann = filtered(tmp_path, {"home": NOTE})
    ann.run("rm", "home")
    ann.run("commit", "-m", "delete")
    old = old_folder(ann, {"home": NOTE})
    old.run("init")
    old.run("pull", "../ann", "main")
    assert (
        "home (a filter has removed this path or its content" in old.run("commit", "-Am", "all").err
    )
    assert not has_history_with(old, PASSWORD)


@pytest.mark.parametrize(
    "command", ["checkout main", "switch -c mine origin/main", "reset --hard origin/main"]
)
def test_every_first_checkout_holds_it(tmp_path: Path, command: str) -> None:
    old = filtered(tmp_path, {"home": NOTE}).at(tmp_path / "old")
    old.write("copy", NOTE)
    old.write("plan", "swim\n")
    for line in ("init", "remote add origin ../ann", "fetch", command):
        old.run(*line.split())
    assert (
        "copy (a filter has removed this path or its content" in old.run("commit", "-Am", "all").err
    )
    assert not has_history_with(old, PASSWORD)


def test_a_copy_without_the_text_syncs(tmp_path: Path) -> None:
    ann = filtered(tmp_path, {"home": NOTE})
    old = old_folder(ann, {"home": "# Home\nwifi: ask Ben\n", "office": "wifi: guest\n"})
    assert "not committed" not in watch(old)
    assert has_history_with(ann, "ask Ben")
    assert ann.run("cat", "main:office").out == "wifi: guest\n"


@pytest.mark.parametrize("way", ["commit -am x", "add home", "watch --once --every 0.01 ../hub"])
def test_an_editor_cannot_bring_the_text_back(tmp_path: Path, way: str) -> None:
    ann = filtered(tmp_path, {"home": NOTE})
    ann.write("home", f"{NOTE}gate: left\n".replace("\n", "\r\n"))
    assert "pyvcs add --force" in ann.run(*way.split(), check=False).err
    assert not has_history_with(ann, "k7")
    ann.write("home", NOTE.replace(PASSWORD, "ask Ann"))
    ann.run(*way.split())
    assert " M home" not in ann.run("status", "--short").out


def test_a_dropped_version_is_held(tmp_path: Path) -> None:
    photo = b"\0" + bytes(range(256)) * 4096
    ann = Terminal.init(tmp_path / "ann")
    ann.commit("first", {**OTHERS, "photo": photo})
    ann.run("rm", "photo")
    ann.run("commit", "-m", "delete")
    ann.run("filter", "--yes", "--before", "2100-01-01")
    assert "photo (a filter has removed this path or its content" in watch(
        old_folder(ann, {"photo": photo})
    )
    assert ann.run("cat", "main:photo", check=False).code
