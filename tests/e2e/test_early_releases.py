"""The steps at the end of CHANGELOG.md bring the data of 0.2.0 to 0.8.0 up to date.

The samples come from the history of this repository. Up to 0.7.0, `.env` is erased in them.
"""

import shlex
from pathlib import Path

import pytest

from support.project_files import ROOT
from support.real_release import unpack_release, unpack_samples, with_release
from support.terminals.terminal import Terminal

pytestmark = [pytest.mark.git, pytest.mark.slow]

WITH_ERASURE = ["0.3.0", "0.4.0", "0.5.0", "0.6.0", "0.7.0"]
STORAGES = ["storage", "encrypted-storage"]
ERASED = "was erased with pyvcs 0.7.0 or earlier"


@pytest.fixture(scope="module")
def releases(tmp_path_factory: pytest.TempPathFactory) -> dict[str, Path]:
    versions = ("0.2.0", "0.3.0", "0.8.0")
    return {each: unpack_release(each, tmp_path_factory.mktemp("release")) for each in versions}


def beside(version: str, sample: str, tmp_path: Path) -> Terminal:
    """Return a terminal in a folder that has the sample as `old`, and its key if it needs one."""
    samples = unpack_samples(version, tmp_path / "samples")
    ada = Terminal(tmp_path / "ada")
    (samples / sample).rename(ada.folder / "old")
    if sample == "encrypted-storage":
        ada.environ["PYVCS_KEY"] = (samples / f"{sample}.key").read_text(encoding="ascii").strip()
    return ada


def follow(heading: str, ada: Terminal, releases: dict[str, Path]) -> None:
    """Run the commands below a heading of the changelog. `pyvcs-0.8.0` starts that release."""
    changelog = (ROOT / "CHANGELOG.md").read_text(encoding="utf-8")
    section = changelog.split(f"### {heading}\n")[1]
    for line in section.split("```sh\n")[1].split("```")[0].splitlines():
        program, *arguments = shlex.split(line.replace("file://$PWD", ada.folder.as_uri()))
        if program == "unset":
            ada.environ.pop(*arguments, None)
            continue
        version = program.partition("-")[2]
        person = with_release(ada, releases[version]) if version else ada
        confirmation = ["--yes"] if "filter" in arguments else []
        done = person.run_process(*arguments, *confirmation, check=False)
        assert done.code == 0 or "Conflict: " in done.out + done.err, done


def assert_has_the_history(clone: Terminal) -> None:
    clone.run("fsck")
    lines = [f"line {number}" for number in range(6)]
    subjects = clone.run("log", "--format=%s", "main").out.splitlines()
    assert {"first", *lines, "here", "there"} <= {*subjects}
    assert clone.read("notes.txt") == "ONE\ntwo\nTHREE\n"
    assert len(clone.read("big.txt")) == 793_000
    assert clone.run("cat", "v1:long.txt").out.count("edit") == 6
    assert clone.run("log", "-1", "--format=%s", "topic").out == "there\n"

    clone.run("resolve", "data.json", "--side", "1")
    clone.commit("resolve", {})
    clone.run("sync")


@pytest.mark.parametrize("sample", ["repository", *STORAGES])
@pytest.mark.parametrize("version", WITH_ERASURE)
def test_an_erased_file_is_not_called_damage(version: str, sample: str, tmp_path: Path) -> None:
    ada = beside(version, sample, tmp_path)
    fsck = ("-C", "old", "fsck") if sample == "repository" else ("fsck", "old")
    for command in (("clone", "old", "new"), fsck):
        done = ada.run(*command, check=False)
        said = done.out + done.err
        assert done.code != 0
        assert ERASED in said
        assert "`pyvcs filter --lost" in said
        assert "damaged" not in said
        assert "delete" not in said


def test_our_filter_leaves_a_storage_with_an_erased_file_to_0_8_0(tmp_path: Path) -> None:
    ada = beside("0.7.0", "storage", tmp_path)
    ada.run("init", "new")
    refused = ada.run("-C", "new", "filter", "--yes", "--lost", "--replace", "../old", check=False)
    assert ERASED in refused.err
    assert "with pyvcs 0.8.0" in refused.err


@pytest.mark.parametrize("version", WITH_ERASURE)
def test_a_repository_is_updated(version: str, releases: dict[str, Path], tmp_path: Path) -> None:
    ada = beside(version, "repository", tmp_path)
    follow("A repository with an erased file", ada, releases)
    assert_has_the_history(ada.at(ada.folder / "new"))


@pytest.mark.parametrize("sample", STORAGES)
@pytest.mark.parametrize("version", WITH_ERASURE)
def test_a_storage_is_updated(
    version: str, sample: str, releases: dict[str, Path], tmp_path: Path
) -> None:
    ada = beside(version, sample, tmp_path)
    follow("A folder or bucket with an erased file", ada, releases)
    assert_has_the_history(ada.at(ada.folder / "new"))


@pytest.mark.parametrize("sample", ["repository", *STORAGES])
def test_data_of_0_2_0_is_updated(sample: str, releases: dict[str, Path], tmp_path: Path) -> None:
    ada = beside("0.2.0", sample, tmp_path)
    follow("Data of 0.2.0", ada, releases)
    assert_has_the_history(ada.at(ada.folder / "new"))


def test_a_repair_keeps_the_packs_of_0_2_0(tmp_path: Path) -> None:
    ada = beside("0.2.0", "repository", tmp_path)
    packs = sorted(ada.folder.glob("old/objects/*"))
    assert "0.2.0" in ada.run("-C", "old", "fsck", "--repair", check=False).err
    assert sorted(ada.folder.glob("old/objects/*")) == packs


def test_a_conflict_that_0_2_0_has_resolved_goes_through_git(
    releases: dict[str, Path], tmp_path: Path
) -> None:
    ada = Terminal(tmp_path / "ada")
    old, bob = (with_release(Terminal(ada.folder / n), releases["0.2.0"]) for n in ("old", "bob"))

    def commit(person: Terminal, dish: str) -> None:
        person.write("dish.json", f'{{"dish": "{dish}"}}\n')
        person.run_process("commit", "-m", dish)

    old.run_process("init")
    commit(old, "milk")
    bob.run_process("clone", "../old", ".")
    commit(old, "rice")
    commit(bob, "soup")
    old.run_process("sync", "../bob", check=False)
    old.run_process("resolve", "dish.json", "--theirs")
    old.run_process("commit", "-m", "resolve")
    assert "before 'conflict'" in ada.run("clone", "old", "new", check=False).err

    follow("Conflicts in a history of 0.2.0", ada, releases)

    new = ada.at(ada.folder / "new")
    new.run("fsck")
    assert {"milk", "rice", "soup", "resolve"} <= {*new.run("log", "--format=%s").out.split()}
    assert new.read("dish.json") == old.read("dish.json")


@pytest.mark.parametrize("sample", ["repository", *STORAGES])
def test_data_of_0_8_0_needs_no_step(sample: str, tmp_path: Path) -> None:
    ada = beside("0.8.0", sample, tmp_path)
    ada.run("clone", "old", "new", check=False)
    assert_has_the_history(ada.at(ada.folder / "new"))
