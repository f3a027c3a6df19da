"""A diff applies in full, or the program that applies it fails."""

import shutil
from pathlib import Path

import pytest

from support.generators.git_histories import GitHistory
from support.terminals.terminal import Terminal

pytestmark = [pytest.mark.git, pytest.mark.slow]

YAML = b"a: 1\nb: 2\nc: 3\nd: 4\n"
BEFORE = {"a.txt": b"1\n", "m.json": b'{"a": 1}\n', "m.yaml": YAML, "m.bin": b"\0", "z.txt": b"1\n"}
CHANGES: dict[str, dict[str, bytes | None]] = {
    "only text": {},
    "value": {"m.json": b'{"a": 2}\n'},
    "layout": {"m.json": b'{ "a": 1 }\n'},
    "rename and value": {"m.yaml": None, "n.yaml": YAML + b"e: 5\n"},
    "rename and comment": {"m.yaml": None, "n.yaml": YAML + b"# e\n"},
    "binary": {"m.bin": b"\0\1"},
    "new binary": {"n.bin": b"\0\1"},
}


@pytest.mark.skipif(not shutil.which("patch"), reason="needs patch")
@pytest.mark.parametrize("change", CHANGES)
def test_a_diff_applies_in_full_or_fails(tmp_path: Path, change: str) -> None:
    """Law: A diff that shows values instead of lines makes `patch` and `git apply` fail, so they
    never skip a file.
    """
    git = GitHistory(tmp_path / "git")
    git.commit({**BEFORE})
    git.commit({"a.txt": b"2\n", "z.txt": b"2\n", **CHANGES[change]})
    ann = Terminal(git.folder)
    ann.run("clone", git.folder.as_uri(), "../clone")
    ann.run("git", "install-driver", "--private", "--diff")
    ours = ann.run("-C", "../clone", "show").out
    by_driver = git.git("diff", "main~", "main") + "\n"
    pairs = [(ours, "patch -f -p1"), (ours, "git apply"), (by_driver, "git apply")]
    if "binary" not in change:  # Git prints those files itself.
        pairs.append((by_driver, "patch -f -p1"))
    for diff, program in pairs:
        git.git("checkout", "--force", "--detach", "main~")
        ann.write("../saved", diff)
        done = ann.type_line(f"{program} < ../saved")
        git.git("add", "-A")
        is_complete = not git.git("diff", "--cached", "--name-only", "main")
        assert (done.code == 0) == is_complete, (program, diff)
        assert is_complete or CHANGES[change]
