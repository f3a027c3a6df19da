"""`make replay` judges the merges of a git repository."""

from pathlib import Path

import pytest

from support.generators.git_histories import GitHistory
from support.replay import merges_of_repository, merges_of_sample, replay

FILES = {
    "a.toml": (b"a=1\nb=1\n", b"a=2\nb=1\n", b"a=1\nb=2\n", b"a = 2\nb = 2\n"),
    "a.yml": (b"a: 1\n\nb: 1\n", b"a: 2\n\nb: 1\n", b"a: 1\n\nb: 2\n", b"edited: true\n"),
    "a.json": (b"[\n1,\n2,\n3]", b"[7,\n1,\n2,\n3]", b"[\n1,\n2,\n3,7]", b"[]"),
    "my notes/a.md": (b"a\nb\n", b"A\nb\n", b"a\nB\n", b"edited\n"),
    "a.py": (
        b"f(1, 2)\nx\ny\ng(1, 2)\nv\nw\nh(1)\n",
        b"f(3, 2)\nx\ny\ng(3, 2)\nv\nw\nh(2)\n",
        b"f(1, 4)\nx\ny\ng(1, 4)\nv\nw\nh(3)\n",
        b"f(3, 4)\nx\ny\ng(3, 2)\nv\nw\nh(3)\ng(3, 4)\n",
    ),
    "package.json": tuple(
        b'{"dependencies": {"a": "%s", "b": "%s"}}' % versions
        for versions in [(b"1.0", b"1.0"), (b"1.1", b"1.1"), (b"1.2", b"1.2"), (b"1.2", b"1.1")]
    ),
    "a.csv": tuple(
        b"item,kilos\nbeans,8\n" + rows
        for rows in [b"", b"mint,1\n", b"leeks,6\n", b"leeks,6\nmint,1\n"]
    ),
    "large.txt": tuple(letter * 300_000 for letter in (b"a", b"b", b"c", b"d")),
    "a.png": (b"\0a", b"\0b", b"\0c", b"\0d"),
}
"""Base, ours, theirs, and what people committed."""


@pytest.mark.git
@pytest.mark.slow
def test_each_file_and_each_conflict_gets_its_verdict(tmp_path: Path) -> None:
    base, ours, theirs, committed = (
        {path: versions[index] for path, versions in FILES.items()} for index in range(4)
    )
    history = GitHistory(tmp_path / "repo")
    start = history.commit(base)
    history.commit(theirs)
    history.git("switch", "--create", "topic", start)
    history.commit(ours)
    history.git("merge", "--strategy=ours", "--no-commit", "main")
    history.commit(committed)
    counts = replay(merges_of_repository(history.folder), keep=tmp_path / "kept")
    assert counts.files == {
        "TOML": {"files": 1, "git stops": 1, "as committed": 1},
        "YAML": {"files": 1, "as git": 1},
        "JSON": {"files": 2, "worse": 1, "git stops": 1, "both stop": 1},
        "tables": {"files": 1, "git stops": 1, "as committed": 1},
        "other": {"files": 1, "git stops": 1, "both stop": 1},
        "code": {"files": 1, "git stops": 1, "both stop": 1},
        "Markdown": {"files": 1, "git stops": 1, "both stop": 1},
        "sentences": {"files": 1, "git stops": 1, "differs": 1},
    }
    assert [path.read_bytes() for path in tmp_path.glob("kept/differs-*/pyvcs")] == [b"A\nB\n"]
    assert counts.conflicts["code"] == {
        "conflicts": 1,
        "no suggestion": 1,
    }
    assert counts.suggestions["higher-version"] == {"conflicts": 2, "as committed": 1, "differs": 1}
    [kept] = tmp_path.glob("kept/*package.json/suggestion-*")
    assert kept.name == "suggestion-2-higher-version"
    assert b"@@ suggested\n'1.2'\n" in kept.read_bytes()
    assert not replay(merges_of_repository(history.folder, newest=0)).files

    sample = tmp_path / "sample.tsv"
    sample.write_text(f"repo\tHEAD\t{start}\ta.csv\n")
    assert replay(merges_of_sample(sample, tmp_path)).files == {"tables": counts.files["tables"]}
    sample.write_text(f"repo\tHEAD\t{start}\tmissing.csv\n")
    with pytest.raises(SystemExit, match=r"sample.tsv:1: .* lacks this merge"):
        replay(merges_of_sample(sample, tmp_path))
