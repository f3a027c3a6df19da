"""A conflict says who edited a renamed key or an anchor, although its address is another one."""

from pathlib import Path

import pytest
import yaml

from support.terminals.terminal import Terminal


@pytest.mark.slow
@pytest.mark.parametrize(
    ("base", "theirs", "wanted", "words"),
    [
        ("pay: old", "checkout: old", {"checkout": "new"}, "renamed a key to /checkout"),
        ("a: &a old\nb: *a", "a: &a old\nb: old", {"a": "new", "b": "new"}, "aliases of /b"),
    ],
    ids=["renamed key", "alias"],
)
def test_your_side_is_known_after_further_commits(
    tmp_path: Path, base: str, theirs: str, wanted: dict[str, str], words: str
) -> None:
    ann = Terminal.init(tmp_path / "ann")
    ann.commit("base", {"de.yml": f"{base}\nn: 1\n"})
    ann.run("clone", ".", "../ben")
    ben = ann.at(tmp_path / "ben")
    ann.commit("tidy", {"de.yml": f"{theirs}\nn: 1\n"})
    for number in (1, 2):
        ben.commit("edit", {"de.yml": f"{base.replace('old', 'new')}\nn: {number}\n"})
    ben.run("sync", "--no-stop-on-conflict", check=False)
    listing = ben.run("conflicts", check=False).out
    assert words in listing
    ben.run("resolve", "--ours", "de.yml")
    assert yaml.safe_load(ben.read("de.yml")) == wanted | {"n": 2}
