"""In a merge of git, `resolve` takes one side of only the disputed values."""

import json
from collections.abc import Sequence
from pathlib import Path

import pytest

from pyvcs.cli.exit_codes import CONFLICTS, USAGE
from support.generators.git_histories import GitHistory
from support.terminals.terminal import Terminal

pytestmark = pytest.mark.git

RULES = b"""version = 1
[[file]]
path = "keyed.csv"
[[file.place]]
pointer = ""
identity = "name"
"""
YAML = "time: {}\nstars: {}\nforks: {}\n"
FORMS = {
    "s.yaml": YAML,
    "s.toml": "time = {}\nstars = {}  # so far\nforks = {}\n",
    "s.json": '{{"time": {}, "stars": {}, "forks": {}}}\n',
    "s.txt": "time {}\n\nstars {}\n\nforks {}\n",
    "rows.csv": "name,count\nstars,{1}\ntime,{0}\nforks,{2}\n",
    "last.csv": "name,count\r\nstars,{1}\r\nforks,{2}\r\ntime,{0}",
    "keyed.csv": "name,time,stars,forks\nsoup,{},{},{}\n",
}


def versions_of(form: str) -> list[str]:
    """Return base, ours and theirs. Both change the first value, and each one more."""
    return [form.format(*values) for values in ((1, 1, 1), (2, 1, 7), (3, 5, 1))]


def stopped(folder: Path, name: str, versions: Sequence[str], command: str = "merge") -> Terminal:
    """Return a terminal in which a command of git has stopped at a conflict of the driver."""
    base, ours, theirs = (version.encode() for version in versions)
    git = GitHistory(folder / "git")
    ann = Terminal(git.folder)
    ann.environ.update({**git.environ, "PATH": ann.environ["PATH"]})
    git.commit({name: base, ".pyvcs.toml": RULES})
    git.git("switch", "--quiet", "-c", "topic")
    git.commit({name: theirs})
    git.git("switch", "--quiet", "main")
    git.commit({name: ours})
    ann.run("git", "install-driver", "--private")
    assert "CONFLICT" in ann.type_line(f"git {command} topic").out
    return ann


@pytest.mark.slow
@pytest.mark.parametrize("name", FORMS)
@pytest.mark.parametrize(("option", "time"), [("--ours", 2), ("--theirs", 3)])
def test_other_changes_stay(tmp_path: Path, name: str, option: str, time: int) -> None:
    ann = stopped(tmp_path, name, versions_of(FORMS[name]))
    dropped = ann.run("resolve", option, name).out.partition("dropped")[2]
    assert str(5 - time) in dropped
    assert (ann.folder / name).read_bytes() == FORMS[name].format(time, 5, 7).encode()
    assert ann.type_line("git status --short").out == f"M  {name}\n"


@pytest.mark.slow
@pytest.mark.parametrize(("side", "time"), [("yours", 2), ("upstream", 3)])
def test_a_rebase_has_its_own_words(tmp_path: Path, side: str, time: int) -> None:
    ann = stopped(tmp_path, "s.yaml", versions_of(YAML), "rebase")
    assert "--side yours" in ann.run("conflicts", check=False).err
    assert "--side yours" in ann.run("resolve", "--ours", ".", check=False).err
    done = ann.run("resolve", "--side", side, ".")
    assert done.out == f"s.yaml at /time: took {time}; dropped {5 - time}\n"
    assert ann.read("s.yaml") == YAML.format(time, 5, 7)


@pytest.mark.slow
def test_it_says_that_it_drops_a_deletion(tmp_path: Path) -> None:
    ann = stopped(tmp_path, "s.json", ['{"a": 1}', "{}", '{"a": 2}'])
    assert ann.run("resolve", "--theirs", ".").out == "s.json at /a: took 2; dropped a deletion\n"
    assert json.loads(ann.read("s.json")) == {"a": 2}


@pytest.mark.slow
def test_your_edits_stay(tmp_path: Path) -> None:
    ann = stopped(tmp_path, "s.yaml", versions_of(YAML))
    ann.write("s.yaml", "time: 4\n")
    assert ann.run("resolve", "--theirs", ".", check=False).code == CONFLICTS
    assert ann.read("s.yaml") == "time: 4\n"


@pytest.mark.slow
def test_a_binary_file_stays_open_with_a_command_that_works(tmp_path: Path) -> None:
    ann = stopped(tmp_path, "my logo", ["\0a", "\0b", "\0c"])
    done = ann.run("resolve", "--theirs", ".", check=False)
    assert done.code == CONFLICTS
    ann.type_line(done.out.split("`")[-2])
    assert ann.read("my logo") == "\0c"


@pytest.mark.slow
def test_a_pattern_matches_but_an_empty_path_is_not_all_files(tmp_path: Path) -> None:
    ann = stopped(tmp_path, "s.yaml", versions_of(YAML))
    for path in ("", ":!other"):
        assert ann.run("resolve", "--theirs", path, check=False).code == USAGE
    assert "took 3" in ann.run("resolve", "--theirs", "*.yaml").out


@pytest.mark.slow
def test_no_hint_advises_cloning_until_the_merge_is_over(tmp_path: Path) -> None:
    ann = stopped(tmp_path, "s.yaml", versions_of(YAML))
    for command in ("conflicts", "ui", "resolve s.yaml"):
        assert "--ours" in ann.run(*command.split(), check=False).err
    ann.run("resolve", "--ours", ".")
    assert "`git status`" in ann.run("conflicts", check=False).err
    ann.type_line("git commit --no-edit")
    assert "pyvcs clone" in ann.run("log", check=False).err


@pytest.mark.slow
def test_of_a_long_list_it_names_only_the_items_that_differ(tmp_path: Path) -> None:
    old = [f"package{number}" for number in range(30)]
    versions = [json.dumps(old + new) for new in ([], ["tea==1"], ["tea==2"])]
    done = stopped(tmp_path, "s.json", versions).run("resolve", "--ours", ".")
    assert done.out == 's.json: took ["tea==1"]; dropped ["tea==2"]\n'


@pytest.mark.slow
def test_a_side_of_an_order_says_that_the_items_of_both_stay(tmp_path: Path) -> None:
    path = ".github/workflows/ci.yml"
    base = "jobs:\n  test:\n    steps:\n      - run: make\n"
    ann = stopped(
        tmp_path, path, [base, f"{base}      - run: lint\n", f"{base}      - run: ship\n"]
    )
    assert "keeps the items of both" in ann.run("resolve", "--ours", path).err
    assert ann.read(path) == f"{base}      - run: lint\n      - run: ship\n"


@pytest.mark.slow
def test_a_side_cannot_lose_a_row_with_a_corrected_key(tmp_path: Path) -> None:
    base = "name,size,count\nteh,S,1\n"
    ann = stopped(tmp_path, "keyed.csv", [base, base.replace("teh", "tea"), base + "tea,L,7\n"])
    assert "lose the row 'teh'" in ann.run("resolve", "--theirs", ".", check=False).out
    ann.run("resolve", "--theirs", ".", "--force")
    assert ann.read("keyed.csv") == "name,size,count\ntea,L,7\n"


@pytest.mark.slow
def test_both_keys_of_a_corrected_row_are_in_one_block(tmp_path: Path) -> None:
    base = "name,size,count\nteh,S,1\n"
    theirs = base.replace("1", "2") + "tea,L,7\n"
    ann = stopped(tmp_path, "keyed.csv", [base, base.replace("teh", "tea"), theirs])
    assert ann.read("keyed.csv").count("<<<<<<<") == 1
    ann.run("resolve", "--theirs", ".")
    assert sorted(ann.read("keyed.csv").split()) == sorted(theirs.split())
