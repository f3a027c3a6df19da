"""git itself, merging with pyvcs: real merges, rebases and conflicts.

The driver starts once for each file. One that stays in the background works only on Linux, and
keeps git's pager waiting. Fewer than 1% of real merges would start it five times or more.
"""

import json
import os
import re
import shlex
import subprocess
import sys
from collections.abc import Collection
from pathlib import Path

import pytest

from pyvcs.ext.git_driver.merge_driver import IN_CONFLICT
from pyvcs.merge.file_format import format_of
from support.generators.git_histories import ENVIRON, GitHistory
from support.terminals.terminal import Terminal

pytestmark = pytest.mark.git

PACKAGE = {"name": "x", "version": "1.0.0", "dependencies": {"a": "^1.0.0", "m": "1.0.0"}}
NOTEBOOK = {
    "cells": [
        {
            "cell_type": "code",
            "id": "one",
            "metadata": {},
            "execution_count": 1,
            "outputs": [],
            "source": ["x = 1\n", "\n", "y = 2\n"],
        }
    ],
    "metadata": {},
    "nbformat": 4,
    "nbformat_minor": 5,
}


def spelled(value: object) -> bytes:
    return json.dumps(value, indent=2).encode() + b"\n"


def cell(count: int, source: list[str]) -> dict[str, object]:
    first = {**NOTEBOOK["cells"][0], "execution_count": count, "source": source}  # type: ignore[index]
    return {**NOTEBOOK, "cells": [first]}


CASES = {
    "package.json": (
        spelled(PACKAGE),
        spelled({**PACKAGE, "dependencies": {"a": "^1.0.0", "b": "2", "m": "1.0.0"}}),
        spelled({**PACKAGE, "dependencies": {"a": "^1.0.0", "c": "3", "m": "1.0.0"}}),
    ),
    "locale/de.json": (
        b'{\n  "yes": "ja"\n}\n',
        b'{\n  "yes": "ja",\n  "no": "nein"\n}\n',
        b'{\n  "yes": "ja",\n  "maybe": "vielleicht"\n}\n',
    ),
    "package-lock.json": (
        spelled({"lockfileVersion": 3, "packages": {"a": {"version": "1.0.0"}}}),
        spelled({"lockfileVersion": 3, "packages": {"a": {"version": "1.0.0"}, "b": {}}}),
        spelled({"lockfileVersion": 3, "packages": {"a": {"version": "1.0.0"}, "c": {}}}),
    ),
    "work.ipynb": (
        spelled(NOTEBOOK),
        spelled(cell(2, ["x = 1\n", "\n", "y = 20\n"])),
        spelled(cell(3, ["x = 10\n", "\n", "y = 2\n"])),
    ),
}


def two_branches(folder: Path, names: Collection[str] = ("package.json",)) -> GitHistory:
    """Branches main and topic, each with its version of these files. Each costs git a Python."""
    git = GitHistory(folder)
    for number, branch in enumerate(["", "topic", "main"]):
        if branch == "topic":
            git.git("checkout", "--quiet", "-b", "topic")
        elif branch:
            git.git("checkout", "--quiet", "main")
        git.commit({name: CASES[name][number] for name in names}, branch or "base")
    return git


def in_lines(*values: int) -> bytes:
    """A document with one value a line, and enough between them for a merge by lines."""
    return b"{\n" + b",\n\n\n\n".join(b'  "%d": %d' % pair for pair in enumerate(values)) + b"\n}\n"


def three_versions(
    folder: Path, *versions: bytes, name: str = "a.json", beside: dict[str, bytes] | None = None
) -> GitHistory:
    """A file on main and topic, both from one base: base, topic's version, main's."""
    git = GitHistory(folder)
    git.commit({name: versions[0], **(beside or {})})
    git.git("checkout", "--quiet", "-b", "topic")
    git.commit({name: versions[1]})
    git.git("checkout", "--quiet", "main")
    git.commit({name: versions[2]})
    return git


def attempt(git: GitHistory, *arguments: str) -> tuple[int, str]:
    done = subprocess.run(
        ["git", *arguments],
        cwd=git.folder,
        env=git.environ,
        capture_output=True,
        text=True,
        check=False,
    )
    return done.returncode, done.stdout + done.stderr


def install(git: GitHistory, *options: str) -> Terminal:
    person = Terminal(git.folder)
    person.environ.update(git.environ)
    person.run("git", "install-driver", *options)
    return person


def run_driver(folder: Path, name: str, *, base: str, ours: str, theirs: str) -> tuple[int, str]:
    """Call the driver as git does, but in this process. Return its exit code and the result."""
    person = Terminal(folder)
    person.environ.update(ENVIRON)
    sides = {"base": base, "ours": ours, "theirs": theirs}
    for side, text in sides.items():
        person.write(side, text)
    done = person.run("git", "driver", *sides, "--path", name, check=False)
    return done.code, person.read("ours")


def assert_merged(git: GitHistory) -> None:
    package = json.loads((git.folder / "package.json").read_text())
    assert package["dependencies"] == {"a": "^1.0.0", "b": "2", "c": "3", "m": "1.0.0"}
    assert git.git("status", "--porcelain", "-uno") == ""


@pytest.mark.slow
def test_git_alone_has_conflicts_everywhere(tmp_path: Path) -> None:
    git = two_branches(tmp_path / "git", CASES)
    code, said = attempt(git, "merge", "topic")
    assert code == 1
    assert all(f"Merge conflict in {name}" in said for name in CASES), said


@pytest.mark.slow
def test_the_driver_merges_all_these_files(tmp_path: Path) -> None:
    git = two_branches(tmp_path / "git", CASES)
    install(git)
    code, said = attempt(git, "merge", "topic", "-m", "merged")
    assert code == 0, said
    assert_merged(git)
    locale = json.loads((git.folder / "locale/de.json").read_text())
    assert locale == {"yes": "ja", "no": "nein", "maybe": "vielleicht"}
    lock = json.loads((git.folder / "package-lock.json").read_text())
    assert set(lock["packages"]) == {"a", "b", "c"}
    notebook = json.loads((git.folder / "work.ipynb").read_text())
    assert "".join(notebook["cells"][0]["source"]) == "x = 10\n\ny = 20\n"


@pytest.mark.slow
@pytest.mark.parametrize("option", ["--private", "--global"])
def test_a_merge_with_the_driver_is_clean(tmp_path: Path, option: str) -> None:
    git = two_branches(tmp_path / "git")
    environ = {"GIT_CONFIG_GLOBAL": os.fspath(tmp_path / "config")}
    environ["XDG_CONFIG_HOME"] = os.fspath(tmp_path / "home")
    git.environ = {**git.environ, **environ}
    install(git, option)
    code, said = attempt(git, "merge", "topic", "-m", "merged")
    assert code == 0, said
    assert_merged(git)


@pytest.mark.slow
def test_a_cherry_pick_with_the_driver_is_clean(tmp_path: Path) -> None:
    git = two_branches(tmp_path / "git")
    install(git)
    code, said = attempt(git, "cherry-pick", "topic")
    assert code == 0, said
    assert_merged(git)


@pytest.mark.slow
def test_a_stash_that_is_popped_merges_with_the_driver(tmp_path: Path) -> None:
    git = two_branches(tmp_path / "git")
    install(git)
    git.git("checkout", "--quiet", "main~1")
    (git.folder / "package.json").write_bytes(CASES["package.json"][1])
    git.git("stash")
    git.git("checkout", "--quiet", "main")
    code, said = attempt(git, "stash", "pop")
    assert code == 0, said
    git.git("commit", "--quiet", "--all", "-m", "merged")
    assert_merged(git)


@pytest.mark.slow
def test_what_both_changed_is_a_conflict_with_gits_markers(tmp_path: Path) -> None:
    beside = {".gitattributes": b"*.json conflict-marker-size=12\n"}
    git = three_versions(tmp_path / "git", *map(in_lines, (1, 2, 3)), beside=beside)
    install(git)
    code, said = attempt(git, "merge", "topic")
    assert code == 1
    assert "Conflict: Both sides changed /0 in a.json" in said
    begin, middle, end = "<" * 12 + " ours", "=" * 12, ">" * 12 + " theirs"
    text = (git.folder / "a.json").read_text()  # git 2.44 and later pass the names of the sides
    assert text.replace(" HEAD", " ours").replace(" topic", " theirs").splitlines() == [
        *("{", begin, '  "0": 3', middle, '  "0": 2', end, "}")
    ]
    assert "UU a.json" in git.git("status", "--porcelain", "-uno")


CONFLICTS_BETWEEN_LINES = {
    "the same key at two places": (
        "a.yaml",
        (
            "a: 1\nb: 1\nc: 1\nd: 1\n",
            "k: 2\na: 1\nb: 1\nc: 1\nd: 1\n",
            "a: 1\nb: 1\nc: 1\nd: 1\nk: 3\n",
        ),
        "<<<<<<< ours\nk: 2\n=======\nk: 3\n>>>>>>> theirs\na: 1\nb: 1\nc: 1\nd: 1\n",
    ),
    "an edit elsewhere is merged": (
        "a.json",
        (
            '{\n  "v": 1,\n  "w": 1\n}\n',
            '{\n  "v": 2,\n  "w": 1\n}\n',
            '{\n  "v": 3,\n  "w": 4\n}\n',
        ),
        '{\n<<<<<<< ours\n  "v": 2,\n=======\n  "v": 3,\n>>>>>>> theirs\n  "w": 4\n}\n',
    ),
    "items that both added, next to an edit": (
        "a.yaml",
        ("l:\n- 7\nw: 1\n", "l:\n- 7\n- 8\nw: 1\n", "l:\n- 7\n- 9\nw: 2\n"),
        "l:\n- 7\n<<<<<<< ours\n- 8\n=======\n- 9\n>>>>>>> theirs\nw: 2\n",
    ),
}


@pytest.mark.parametrize("case", CONFLICTS_BETWEEN_LINES)
def test_markers_surround_the_values_in_conflict(tmp_path: Path, case: str) -> None:
    name, (base, ours, theirs), expected = CONFLICTS_BETWEEN_LINES[case]
    assert run_driver(tmp_path, name, base=base, ours=ours, theirs=theirs) == (
        IN_CONFLICT,
        expected,
    )


def test_a_conflict_always_has_markers(tmp_path: Path) -> None:
    """Both sides changed one package of a lock file, in lines that are far from each other."""
    rows = {f"field{number}": "1" for number in range(9)}
    versions = [
        spelled(
            {"lockfileVersion": 3, "packages": {"node_modules/a": {"version": "1.0.0", **each}}}
        )
        for each in (rows, {**rows, "field1": "2"}, {**rows, "field8": "3"})
    ]
    base, theirs, ours = (version.decode() for version in versions)
    code, merged = run_driver(tmp_path, "package-lock.json", base=base, ours=ours, theirs=theirs)
    assert (code, merged.count("<<<<<<< ")) == (IN_CONFLICT, 1)


@pytest.mark.parametrize(
    ("path", "size", "given", "ours", "theirs"),
    [
        ("a.txt", 12, ("some base", "HEAD", "topic: ä"), "HEAD", "topic: ä"),
        ("a.json", 7, ("some base", "HEAD", "topic: ä"), "HEAD", "topic: ä"),
        ("a.json", 7, ("%S", "%X", "%Y"), "ours", "theirs"),  # git before 2.44 leaves them so
        ("a.txt", 7, ("a\nb", "c\nd", "e\rf"), "c d", "e f"),
        ("a.json", 12, ("", "", ""), "ours", "theirs"),
    ],
)
def test_markers_have_the_length_and_the_labels_of_git(
    tmp_path: Path, path: str, size: int, given: tuple[str, str, str], ours: str, theirs: str
) -> None:
    person = Terminal(tmp_path)
    person.environ.update(ENVIRON)
    for name, value in (("base", 1), ("ours", 2), ("theirs", 3)):
        person.write(name, f'{{\n  "v": {value}\n}}\n')
    options = ("--path", path, "--marker-size", str(size), "--labels", *given)
    done = person.run("git", "driver", "base", "ours", "theirs", *options, check=False)
    assert done.code == IN_CONFLICT
    assert person.read("ours").splitlines() == [
        "{",
        f"{'<' * size} {ours}",
        '  "v": 2',
        "=" * size,
        '  "v": 3',
        f"{'>' * size} {theirs}",
        "}",
    ]


@pytest.mark.slow
def test_git_finds_the_markers_below_an_underlined_heading(tmp_path: Path) -> None:
    versions = (b"Changelog\n=========\n\n- %s text\n" % word for word in (b"Old", b"A", b"B"))
    git = three_versions(tmp_path / "git", *versions, name="notes.lock")
    install(git)
    assert "the same lines in notes.lock" in attempt(git, "merge", "topic")[1]
    assert attempt(git, "diff", "--check")[1].count("leftover conflict marker") == 3


@pytest.mark.slow
@pytest.mark.parametrize("way", ["merge", "rebase", "cherry-pick"])
def test_both_sides_can_be_kept_in_a_linked_worktree_with_crlf(tmp_path: Path, way: str) -> None:
    def hooks(*names: str) -> list[dict[str, object]]:
        return [{"repo": name, "hooks": [{"id": "check"}]} for name in names]

    versions = map(spelled, (hooks("a"), hooks("a", "b"), hooks("a", "c")))
    rules = (
        b'version = 1\n[[file]]\npath = "a.json"\n[[file.place]]\npointer = ""\nordered = true\n'
    )
    beside = {".gitattributes": b"* eol=crlf\n", ".pyvcs.toml": rules}
    git = three_versions(tmp_path / "git", *versions, beside=beside)
    install(git, "--private")
    git.git("worktree", "add", "--quiet", "../linked")
    git.folder = tmp_path / "linked"
    assert attempt(git, "-c", "merge.conflictStyle=zdiff3", way, "topic")[0] == 1
    content = (git.folder / "a.json").read_bytes()
    both = re.sub(rb"(?m)^[<|=>]{7}.*\r\n", b"", content)
    names = "abc" if way == "rebase" else "acb"
    assert (b"||||||| " in content, both) == (True, spelled(hooks(*names)).replace(b"\n", b"\r\n"))


@pytest.mark.slow
def test_a_rebase_shows_a_hint_once(tmp_path: Path) -> None:
    def lock(names: str) -> bytes:
        return spelled({"lockfileVersion": 3, "packages": {name: {} for name in sorted(names)}})

    name = "package-lock.json"
    git = three_versions(tmp_path / "git", lock("a"), lock("ab"), lock("ac"), name=name)
    git.commit({name: lock("acd")})
    install(git, "--private")
    git.git("worktree", "add", "--quiet", "../linked")
    for git.folder in (tmp_path / "linked", tmp_path / "git"):
        code, said = attempt(git, "rebase", "topic")
        assert (code, said.count("hint: `npm install`")) == (0, 1), said
        assert (git.folder / name).read_bytes() == lock("abcd")


@pytest.mark.slow
def test_with_only_conflicts_pyvcs_merges_what_git_cannot(tmp_path: Path) -> None:
    git = two_branches(tmp_path / "git")
    install(git, "--only-conflicts")
    assert attempt(git, "merge", "topic", "-m", "merged")[0] == 0
    assert_merged(git)


@pytest.mark.slow
@pytest.mark.parametrize(("option", "code"), [("--only-conflicts", 0), ("--no-only-conflicts", 1)])
def test_with_only_conflicts_a_duplicate_key_passes(tmp_path: Path, option: str, code: int) -> None:
    base = b"a: 1\nb: 1\n"
    git = three_versions(tmp_path / "git", base, base + b"k: 2\n", b"k: 3\n" + base, name="a.yml")
    install(git, "--only-conflicts")
    install(git, option)
    assert attempt(git, "merge", "topic", "-m", "merged")[0] == code
    assert ((git.folder / "a.yml").read_bytes() == b"k: 3\n" + base + b"k: 2\n") == (code == 0)


@pytest.mark.slow
def test_rules_come_from_the_repository(tmp_path: Path) -> None:
    rules = b"""version = 1
[[file]]
path = "*.json"
[[file.place]]
pointer = "/0"
merge = "max"
"""
    versions = map(in_lines, (1, 2, 3))
    git = three_versions(tmp_path / "git", *versions, beside={".pyvcs.toml": rules})
    install(git)
    code, said = attempt(git, "merge", "topic", "-m", "merged")
    assert code == 0, said
    assert json.loads((git.folder / "a.json").read_text()) == {"0": 3}


@pytest.mark.slow
@pytest.mark.parametrize("python", ["/gone/bin/python3", f"{sys.executable} -S", "false"])
def test_git_merges_when_pyvcs_is_gone_or_fails(tmp_path: Path, python: str) -> None:
    git = three_versions(tmp_path / "git", in_lines(1, 1), in_lines(1, 2), in_lines(3, 1))
    install(git)
    command = git.git("config", "merge.pyvcs.driver")
    assert sys.executable in command
    git.git("config", "merge.pyvcs.driver", command.replace(sys.executable, python))
    code, said = attempt(git, "merge", "topic", "-m", "merged")
    assert code == 0, said
    assert (git.folder / "a.json").read_bytes() == in_lines(3, 2)
    git.git("reset", "--hard", "main~1")
    git.commit({"a.json": in_lines(1, 7)})
    assert attempt(git, "merge", "topic")[0] == 1
    text = (git.folder / "a.json").read_text()
    assert text.count("<<<<<<< ours") == text.count(">>>>>>> theirs") == 1


@pytest.mark.slow
def test_a_module_of_the_project_is_not_run(tmp_path: Path) -> None:
    """Guard: The driver's Python runs with `-P`."""
    git = three_versions(tmp_path / "git", in_lines(1, 1), in_lines(1, 2), in_lines(3, 1))
    for name in ("json.py", "enum.py", "pyvcs.py"):
        (git.folder / name).write_text("raise SystemExit('a module of the project ran')")
    install(git)
    code, said = attempt(git, "merge", "topic", "-m", "merged")
    assert code == 0
    assert "module" not in said


@pytest.mark.slow
@pytest.mark.parametrize(("style", "bases"), [("merge", 0), ("diff3", 1)])
def test_markers_have_the_style_that_git_is_set_to(tmp_path: Path, style: str, bases: int) -> None:
    git = three_versions(tmp_path / "git", in_lines(1), in_lines(2), in_lines(3))
    install(git)
    assert attempt(git, "-c", f"merge.conflictStyle={style}", "merge", "topic")[0] == 1
    text = (git.folder / "a.json").read_text()
    assert text.count("||||||| ") == text.count('"0": 1') == bases


@pytest.mark.slow
@pytest.mark.parametrize("name", ["a.bin", "encrypted.json"])
def test_a_binary_file_in_conflict_stays_ours_as_in_git(tmp_path: Path, name: str) -> None:
    git = three_versions(tmp_path / "git", b"\0", b"\0\2", b"\0\1", name=name)
    install(git, "--pattern", name)
    code, said = attempt(git, "merge", "topic")
    assert (code, f"pyvcs: Conflict: Both sides changed {name}\n" in said) == (1, True), said
    assert f"{name}: treated as binary, so it has only our side" in said
    assert "merged as text" not in said
    assert (git.folder / name).read_bytes() == b"\0\1"


@pytest.mark.slow
@pytest.mark.parametrize("side", ["ours", "theirs"])
def test_the_documented_way_to_prefer_a_side(tmp_path: Path, side: str) -> None:
    versions = in_lines(1, 1), in_lines(2, 2), in_lines(3, 1)
    git = three_versions(tmp_path / "git", *versions)
    install(git)
    document = Path(__file__).parents[4] / "docs/guides/git.md"
    (command,) = re.findall(
        r"^ *git (-c merge\.pyvcs\.driver=.*)$", document.read_text(), re.MULTILINE
    )
    words = shlex.split(command.replace("theirs", side))
    code, said = attempt(git, *words, "-m", "merged")
    assert code == 0, said
    wanted = in_lines(3 if side == "ours" else 2, 2)
    assert (git.folder / "a.json").read_bytes() == wanted


@pytest.mark.slow
def test_a_conflict_in_a_table_names_its_cells(tmp_path: Path) -> None:
    tables = [b"id,m,n\n" + row + b"b,1,1\n" for row in (b"a,1,1\n", b"a,3,4\n", b"a,2,1\n")]
    git = three_versions(tmp_path / "git", *tables, name="t.csv")
    person = install(git)
    printed = attempt(git, "merge", "topic")[1]
    assert "Both sides changed the same row in t.csv" in printed
    assert "ours: ~ a m: 1 -> 2\npyvcs:     | id,m,n\npyvcs:     | a,2,4\n" in printed
    taken = "  | id,m,n\n  | a,2,4\nand dropped\n  ~ a m: 1 -> 3\n"
    assert person.run("resolve", "--ours", "t.csv").out.endswith(taken)


@pytest.mark.slow
def test_a_conflict_about_a_column_says_what_is_at_stake(tmp_path: Path) -> None:
    tables = b"id,m,n\na,1,2\nb,3,4\n", b"id,m,n\na,1,2\nb,3,4\nc,5,6\n", b"id,m\na,1\nb,3\n"
    git = three_versions(tmp_path / "git", *tables, name="t.csv")
    person = install(git)
    printed = attempt(git, "merge", "topic")[1]
    assert "One side removed 'n' from t.csv or replaced it, but the other wrote in" in printed
    assert 'theirs: ~ c n: "" -> 6' in printed
    person.run("resolve", "--ours", "t.csv")
    assert person.read("t.csv") == "id,m\na,1\nb,3\nc,5\n"


@pytest.mark.slow
def test_one_line_says_what_rules_resolved(tmp_path: Path) -> None:
    counts = [spelled(dict.fromkeys("abcde", n)) for n in range(3)]
    git = three_versions(tmp_path / "git", *counts, name="visits.json")
    install(git)
    rules = "version = 1\n[[file]]\npath = '*'\n[[file.place]]\npointer = '/*'\nmerge = 'max'\n"
    (git.folder / ".pyvcs.toml").write_text(rules)
    code, said = attempt(git, "merge", "topic", "-m", "merged")
    assert code == 0
    (line,) = [line for line in said.splitlines() if line.startswith("pyvcs:")]
    assert line.startswith("pyvcs: note: resolved visits.json by max at /a, ")
    assert line.endswith(" and 2 more")


@pytest.mark.slow
def test_a_broken_rules_file_asks_for_a_review(tmp_path: Path) -> None:
    git = two_branches(tmp_path / "git")
    install(git)
    (git.folder / ".pyvcs.toml").write_text("this is not TOML [")
    code, said = attempt(git, "merge", "topic", "-m", "merged")
    assert code == 1, said
    assert "pyvcs: .pyvcs.toml is invalid: " in said


@pytest.mark.slow
def test_what_is_no_json_merges_as_git_does(tmp_path: Path) -> None:
    versions = b"{ broken\n1\n2\n3\n", b"{ broken!\n1\n2\n3\n", b"{ broken\n1\n2\nthree\n"
    git = three_versions(tmp_path / "git", *versions)
    install(git)
    code, said = attempt(git, "merge", "topic", "-m", "merged")
    assert (code, "pyvcs: note: a.json: merged as text: " in said) == (0, True), said
    assert (git.folder / "a.json").read_bytes() == b"{ broken!\n1\n2\nthree\n"


@pytest.mark.slow
def test_git_asks_for_all_that_is_merged_as_json(tmp_path: Path) -> None:
    names = ["a.json", "deep/a.ipynb", "a.arb", "x.code-workspace", "deno.lock", "Pipfile.lock"]
    git = GitHistory(tmp_path / "git")
    git.commit(dict.fromkeys(names, b"{}"))
    install(git)
    for name in names:
        assert format_of(name.encode()), name
        assert git.git("check-attr", "merge", name) == f"{name}: merge: pyvcs"


@pytest.mark.slow
def test_git_merges_again_what_was_in_conflict_before(tmp_path: Path) -> None:
    git = two_branches(tmp_path / "git")
    assert attempt(git, "merge", "topic")[0] == 1
    install(git)
    git.git("checkout", "-m", ".")
    git.git("commit", "--quiet", "-am", "merged")
    assert_merged(git)


RENAMED_AND_EDITED = [
    spelled({key: {"a": "1", "b": "1", "c": version}})
    for key, version in (("needs", "1"), ("wants", "1"), ("needs", "2"))
]


@pytest.mark.slow
def test_json_that_git_merges_by_lines_does_not_stop(tmp_path: Path) -> None:
    git = three_versions(tmp_path / "git", *RENAMED_AND_EDITED)
    install(git)
    code, said = attempt(git, "merge", "topic")
    assert code == 0, said
    assert (git.folder / "a.json").read_bytes() == RENAMED_AND_EDITED[2].replace(b"needs", b"wants")


def test_a_declared_rule_keeps_the_driver_from_merging_by_lines(tmp_path: Path) -> None:
    (tmp_path / ".pyvcs.toml").write_text(
        'version = 1\n[[file]]\npath = "a.json"\n[[file.place]]\npointer = "/*"\nwhole = true\n'
    )
    base, ours, theirs = (version.decode() for version in RENAMED_AND_EDITED)
    code, content = run_driver(tmp_path, "a.json", base=base, ours=ours, theirs=theirs)
    assert (code, "<<<<<<<" in content) == (IN_CONFLICT, True)


@pytest.mark.slow
@pytest.mark.parametrize("is_prepared", [True, False])
def test_the_documented_ways_on_a_branch_that_is_older_than_the_driver(
    tmp_path: Path, is_prepared: bool
) -> None:
    git = two_branches(tmp_path / "git")
    person = install(git)
    git.commit({}, "let git merge with pyvcs")
    git.git("checkout", "--quiet", "topic")
    if is_prepared:
        install(git, "--private")
    code, said = attempt(git, "merge", "--no-edit", "main")
    assert (code == 0) == is_prepared, said
    if not is_prepared:
        person.run("resolve", "--suggested")
        git.git("commit", "--quiet", "--no-edit")
    assert_merged(git)
