"""The lines that let git call the driver: where they stand, and that nothing else is touched."""

import json
import os
import shlex
import subprocess
import sys
from pathlib import Path

import pytest

from pyvcs.merge.file_format import NAMES
from support.generators.git_histories import ENVIRON, GitHistory
from support.terminals.terminal import Done, Terminal

pytestmark = pytest.mark.git

VALUES = [
    b'{\n  "a": 1,\n  "b": 2\n}\n',
    b'{\n  "a": 5,\n  "b": 2\n}\n',
    b'{\n  "a": 1,\n  "b": 7\n}\n',
]
"""Base and two sides, which meet by lines and not by values."""

BOM = b"\xef\xbb\xbf"


def driver(git: GitHistory, *words: str, check: bool = True) -> Done:
    person = Terminal(git.folder)
    person.environ.update(ENVIRON)
    return person.run("git", *words, check=check)


def merge_attribute(git: GitHistory, path: str) -> str:
    return git.git("check-attr", "merge", path).rpartition(": ")[2]


@pytest.fixture
def git(tmp_path: Path) -> GitHistory:
    git = GitHistory(tmp_path / "git")
    git.commit({"a.json": VALUES[0]})
    return git


@pytest.mark.slow
@pytest.mark.parametrize("name", [".gitattributes", ".git/info/attributes"])
@pytest.mark.parametrize(
    "own",
    [
        None,
        b"*.bin binary\n",
        b"*.bin binary",
        b"# mine\r\n*.txt text\r\n\r\n",
        BOM + b"*.bin binary\n",
        b"*.\xff\xfe binary\n",
        b"a b merge=pyvcs\n*.json merge=pyvcs",
        b"# end of what pyvcs wrote\n*.x text\n",
    ],
)
def test_what_was_installed_is_taken_out_to_the_byte(
    git: GitHistory, name: str, own: bytes | None
) -> None:
    path = git.folder / name
    if own is not None:
        path.parent.mkdir(exist_ok=True)
        path.write_bytes(own)
    elif path.exists():
        path.unlink()
    config = (git.folder / ".git/config").read_text()
    private = [] if name == ".gitattributes" else ["--private"]
    driver(git, "install-driver", *private, "--pattern", "*.json")
    driver(git, "install-driver", *private, "--pattern", "a b.json")
    assert path.read_bytes().removeprefix(b"\xef\xbb\xbf").startswith(b"# written by")
    assert path.read_bytes().endswith(
        (own or b"# end of what pyvcs wrote\n").lstrip(b"\xef\xbb\xbf")
    )
    assert merge_attribute(git, "d/a b.json") == "pyvcs"
    driver(git, "uninstall-driver")
    driver(git, "uninstall-driver")
    assert (path.read_bytes() if path.exists() else None) == own
    assert (git.folder / ".git/config").read_text() == config


@pytest.mark.slow
def test_lines_of_a_person_have_the_last_word(git: GitHistory) -> None:
    git.commit(
        {"mine.json": b"1\n", "d/x.ipynb": b"2\n", ".gitattributes": b"mine.* merge=union\n"}
    )
    git.commit({"d/.gitattributes": b"*.ipynb binary\n"})
    said = driver(git, "install-driver").err
    assert "choose another merge driver for d/x.ipynb, mine.json" in said
    assert merge_attribute(git, "mine.json") == "union"
    assert merge_attribute(git, "d/x.ipynb") == "unset"
    assert merge_attribute(git, "a.json") == "pyvcs"


@pytest.mark.slow
def test_what_somebody_wrote_into_our_lines_stays(git: GitHistory) -> None:
    driver(git, "install-driver", "--pattern", "*.json")
    path = git.folder / ".gitattributes"
    begin, line, end = path.read_bytes().splitlines(keepends=True)
    path.write_bytes(begin + b"*.x text\n" + line + b"*.y text\n")  # and the last line is gone
    driver(git, "uninstall-driver")
    assert path.read_bytes() == b"*.x text\n*.y text\n"
    assert end


@pytest.mark.slow
def test_a_team_shares_the_patterns(tmp_path: Path, git: GitHistory) -> None:
    """One installs and commits; another one clones, installs, and merges alike."""
    driver(git, "install-driver", "--pattern", "a.*")
    git.commit({}, "let git merge with pyvcs")
    shared = (git.folder / ".gitattributes").read_bytes()
    git.git("clone", "--quiet", ".", os.fspath(tmp_path / "clone"))
    clone = GitHistory.__new__(GitHistory)
    clone.folder, clone.environ, clone._seconds = tmp_path / "clone", ENVIRON, 1_700_000_000
    driver(clone, "install-driver")
    assert (clone.folder / ".gitattributes").read_bytes() == shared
    assert clone.git("status", "--porcelain") == ""
    clone.git("checkout", "--quiet", "-b", "topic")
    clone.commit({"a.json": VALUES[1]})
    clone.git("checkout", "--quiet", "main")
    clone.commit({"a.json": VALUES[2]})
    clone.git("rebase", "--quiet", "topic")
    assert (clone.folder / "a.json").read_bytes() == b'{\n  "a": 5,\n  "b": 7\n}\n'


@pytest.mark.slow
@pytest.mark.parametrize(
    "options",
    [[], ["--pattern", "other.*"], ["--private"], ["--private", "--pattern", "x"]],
)
def test_committed_patterns_stay(git: GitHistory, options: list[str]) -> None:
    (git.folder / ".gitattributes").write_bytes(b"*.bin binary\n")
    driver(git, "install-driver", "--pattern", "a.*")
    git.commit({}, "let git merge with pyvcs")
    assert "commit" not in driver(git, "install-driver").err
    driver(git, "install-driver", *options)
    assert "still lists the driver" in driver(git, "uninstall-driver").err
    assert git.git("status", "--porcelain") == ""


@pytest.mark.slow
@pytest.mark.parametrize("options", [[], ["--pattern", "a.*"], ["--diff", "--only-conflicts"]])
def test_installing_again_changes_no_commit(git: GitHistory, options: list[str]) -> None:
    driver(git, "install-driver", *options)
    config, path = (git.folder / ".git/config").read_text(), git.folder / ".gitattributes"
    git.commit({}, "patterns")
    git.commit({path.name: b"*.x text\r\n" + path.read_bytes().replace(b"\n", b"\r\n")})
    for commit in ("main", "main~1", "main~2"):
        git.git("checkout", "--quiet", commit)
        for again in (options, []):
            said = driver(git, "install-driver", *again).out
            assert ("no files use it" in said) == (commit == "main~2")
            assert git.git("status", "--porcelain") == ""
    assert (git.folder / ".git/config").read_text() == config


@pytest.mark.slow
def test_rare_formats_get_a_line_only_if_the_project_has_them(git: GitHistory) -> None:
    driver(git, "install-driver")
    assert len((git.folder / ".gitattributes").read_bytes().splitlines()) == 11
    driver(git, "uninstall-driver")
    git.commit(dict.fromkeys(["d/x.arb", "y.arb", "NEWS", "uv.lock", ".gitignore"], b"\n"))
    driver(git, "install-driver")
    lines = (git.folder / ".gitattributes").read_text().splitlines()
    assert lines[10:-1] == ["*.arb merge=pyvcs"]
    assert json.loads(driver(git, "driver-status", "--json").out)["other_files"] == []


@pytest.mark.slow
def test_the_status_says_why_the_driver_is_not_active(git: GitHistory) -> None:
    def status() -> str:
        done = driver(git, "driver-status", check=False)
        assert done.code == done.out.startswith("not active")
        return done.out

    assert status() == "not active: the driver is not installed\n"
    driver(git, "install-driver", "--pattern", "*.yaml", "--only-conflicts")
    assert "no tracked file has its attribute\npyvcs could also merge 1 file:\n  a.json" in status()
    git.commit({"d/b.yaml": b"", "c.py": b""})
    assert json.loads(driver(git, "driver-status", "--json").out) == {
        "active": True,
        "python": sys.executable,
        "runs": True,
        "only_conflicts": True,
        "diff": False,
        "files": ["d/b.yaml"],
        "other_files": ["a.json"],
    }
    command = git.git("config", "merge.pyvcs.driver")
    gone = command.replace(shlex.quote(sys.executable), "'/is gone/python'")
    git.git("config", "merge.pyvcs.driver", gone)
    assert status().startswith("not active: /is gone/python can't start pyvcs")


@pytest.mark.slow
def test_git_diff_shows_every_kind_of_change(git: GitHistory) -> None:
    git.commit({"gone.json": b"[1]\n", "old.yaml": b"a: 1\nb: 2\nc: 3\n", "same.json": b"[2]\n"})
    config = (git.folder / ".git/config").read_text()
    driver(git, "install-driver", "--private", "--diff")
    git.git("mv", "same.json", "moved.json")
    changes = {"gone.json": None, "old.yaml": None, "new.yaml": b"a: 1\nb: 2\nc: 4\n"}
    git.commit({**changes, "a.json": VALUES[1], "-n.json": b"{}\n"})
    lines = git.git("diff", "main~1", "main").splitlines()
    values = "@@ -old +new values; a patch needs --no-ext-diff @@"
    assert [line for line in lines if not line.startswith("index ")] == [
        *("diff --git a/-n.json b/-n.json", "new file mode 100644"),
        *("--- /dev/null", "+++ b/-n.json", "@@ -0,0 +1 @@", "+{}"),
        *("diff --git a/a.json b/a.json", values, "~ /a: 1 -> 5"),
        *("diff --git a/gone.json b/gone.json", "deleted file mode 100644"),
        *("--- a/gone.json", "+++ /dev/null", "@@ -1 +0,0 @@", "-[1]"),
        *("diff --git a/same.json b/moved.json", "rename from same.json", "rename to moved.json"),
        *("diff --git a/old.yaml b/new.yaml", "rename from old.yaml", "rename to new.yaml"),
        *(values, "~ /c: 3 -> 4"),
    ]
    assert "\x1b[" in git.git("-c", "color.ui=always", "diff", "main~1", "a.json")
    gone = git.git("config", "diff.pyvcs.command").replace(sys.executable, "/gone/python")
    assert '+  "a": 5,' in git.git("-c", f"diff.pyvcs.command={gone}", "diff", "main~1", "a.json")
    driver(git, "install-driver", "--no-diff")
    assert '+  "a": 5,' in git.git("diff", "main~1", "a.json")
    driver(git, "install-driver", "--diff")
    driver(git, "uninstall-driver")
    assert (git.folder / ".git/config").read_text() == config


@pytest.mark.slow
def test_who_has_no_driver_gets_gits_own_merge(git: GitHistory) -> None:
    driver(git, "install-driver")
    git.commit({}, "attributes")
    git.git("config", "--remove-section", "merge.pyvcs")
    git.git("checkout", "--quiet", "-b", "topic")
    git.commit({"a.json": VALUES[0] + b"\n\n\n"})
    git.git("checkout", "--quiet", "main")
    git.commit({"a.json": b"\n\n\n" + VALUES[0]})
    git.git("merge", "--quiet", "-m", "merged", "topic")
    assert (git.folder / "a.json").read_bytes() == b"\n\n\n" + VALUES[0] + b"\n\n\n"


@pytest.mark.slow
def test_it_is_installed_in_one_location_at_a_time(git: GitHistory) -> None:
    driver(git, "install-driver", "--private", "--pattern", "*.x")
    driver(git, "install-driver")
    assert not (git.folder / ".gitattributes").exists()
    driver(git, "install-driver", "--pattern", "*.json")
    assert not (git.folder / ".git/info/attributes").exists()
    assert merge_attribute(git, "a.json") == "pyvcs"


@pytest.mark.slow
@pytest.mark.parametrize("first", [[], ["--private"]])
@pytest.mark.parametrize("second", [[], ["--private"]])
def test_a_new_pattern_keeps_the_others(
    git: GitHistory, first: list[str], second: list[str]
) -> None:
    driver(git, "install-driver", *first)
    driver(git, "install-driver", *second, "--pattern", "*.x")
    assert [merge_attribute(git, name) for name in ("a.json", "a.x")] == ["pyvcs", "pyvcs"]


@pytest.mark.slow
@pytest.mark.parametrize("options", [[], ["--private"]])
def test_tables_are_included_in_any_case(git: GitHistory, options: list[str]) -> None:
    driver(git, "install-driver", *options)
    names = [pattern.replace("*", "a") for pattern in NAMES["table"]]
    for name in (*names, "d/A.CSV", "a.Tsv"):
        assert merge_attribute(git, name) == "pyvcs"


@pytest.mark.slow
def test_a_pattern_is_written_once(git: GitHistory) -> None:
    driver(git, "install-driver", "--pattern", "*.csv")
    driver(git, "install-driver", "--pattern", "*.tsv", "--pattern", "*.csv")
    lines = (git.folder / ".gitattributes").read_text().splitlines()
    assert lines[1:-1] == ["*.csv merge=pyvcs", "*.tsv merge=pyvcs"]


@pytest.mark.slow
def test_from_a_folder_below_it_writes_at_the_top(git: GitHistory) -> None:
    git.commit({"d/e.json": b"1\n"})
    person = Terminal(git.folder / "d")
    person.environ.update(ENVIRON)
    done = person.run("git", "install-driver", "--pattern", "d/*.json")
    assert done.out == f"git merges d/*.json with pyvcs; see {git.folder}/.gitattributes\n"
    assert "commit .gitattributes" in done.err
    assert merge_attribute(git, "d/e.json") == "pyvcs"


@pytest.mark.slow
def test_a_bare_repository_has_no_other_location(tmp_path: Path) -> None:
    git = GitHistory(tmp_path / "git")
    git.git("init", "--quiet", "--bare", "../bare.git")
    person = Terminal(tmp_path / "bare.git")
    person.environ.update(ENVIRON)
    assert "info/attributes" in person.run("git", "install-driver").out
    assert ".gitattributes" not in person.run("git", "install-driver").err


@pytest.mark.slow
def test_a_repository_may_name_its_objects_by_sha256(tmp_path: Path, git: GitHistory) -> None:
    git.git("init", "--quiet", "--object-format=sha256", os.fspath(tmp_path / "other"))
    person = Terminal(tmp_path / "other")
    person.environ.update(ENVIRON)
    assert "*.json" in person.run("git", "install-driver").out


def test_private_and_global_are_no_pair(git: GitHistory) -> None:
    assert driver(git, "install-driver", "--private", "--global", check=False).code == 2


@pytest.mark.slow
def test_the_folder_of_the_repository_may_have_any_name(tmp_path: Path) -> None:
    person = Terminal(Path(os.fsdecode(os.fsencode(tmp_path) + b"/caf\xe9")))
    subprocess.run(["git", "init", "--quiet"], cwd=person.folder, check=True)
    for name, value in (("base", 1), ("ours", 2), ("theirs", 1)):
        person.write(name, f'{{"a": {value}}}')
    person.run("git", "install-driver")
    person.run("git", "driver", "base", "ours", "theirs", "--path", "x.json")
    assert person.read("ours") == '{"a": 2}'


def test_outside_of_git_it_is_told(tmp_path: Path) -> None:
    done = Terminal(tmp_path).run("git", "install-driver", check=False)
    assert done.code == 3
    assert os.listdir(tmp_path) in ([], ["nowhere-config"])


@pytest.mark.posix
def test_linked_attributes_are_refused(git: GitHistory, tmp_path: Path) -> None:
    """Guard: A `.gitattributes` that is a link is neither read nor written."""
    (tmp_path / "victim").write_text("mine\n")
    (git.folder / ".gitattributes").symlink_to("../victim")
    done = driver(git, "install-driver", check=False)
    assert (tmp_path / "victim").read_text() == "mine\n"
    assert done.code == 5
    assert "`pyvcs git install-driver --private`" in done.err


@pytest.mark.slow
@pytest.mark.posix
def test_the_text_of_a_link_never_gets_into_the_settings_of_git(git: GitHistory) -> None:
    header = "# written by `pyvcs git install-driver`, which `uninstall-driver` undoes"
    folder = f"x\n{header}\n[planted] key = 1 # merge=pyvcs\n"
    (git.folder / folder).mkdir()
    (git.folder / ".gitattributes").symlink_to(f"{folder}/../.git/config")
    git.git("add", ".gitattributes")
    git.git("commit", "-m", "link")
    driver(git, "install-driver", "--private")
    driver(git, "install-driver")  # A hook may repeat it.
    assert merge_attribute(git, "a.json") == "pyvcs"
    driver(git, "uninstall-driver")
    assert "planted" not in (git.folder / ".git/config").read_text()
