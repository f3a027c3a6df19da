"""One person stays on the real 1.0.0rc3, which asks about tables and lists that we merge."""

import json
from pathlib import Path

import pytest

from support.people import files_in
from support.real_release import unpack_release, with_release
from support.terminals.terminal import Terminal

pytestmark = [pytest.mark.git, pytest.mark.slow]

Files = dict[str, str]


def files(*, rain: str = "0.5", wind: str = "3.5", has_sun: bool = False, tags: str) -> Files:
    """Return a time series without a column of ids, and a list with a string for each letter."""
    rows = [
        ["day", "rain", "wind", "sun"],
        ["2024-05-01", "0.1", "2.5", "6.5"],
        ["2024-05-02", rain, wind, "7.5"],
        ["2024-05-03", "0.9", "4.5", "8.5"],
    ]
    table = "".join(",".join(row if has_sun else row[:-1]) + "\n" for row in rows)
    return {"weather.csv": table, "tags.json": json.dumps([*tags]) + "\n"}


BASE = files(tags="kam")
ADA = files(rain="0.7", tags="ka")
BOB = files(wind="5.5", has_sun=True, tags="kamf")
MERGED = files(rain="0.7", wind="5.5", has_sun=True, tags="kaf")


@pytest.fixture(scope="module")
def release(tmp_path_factory: pytest.TempPathFactory) -> Path:
    return unpack_release("1.0.0rc3", tmp_path_factory.mktemp("release"))


@pytest.fixture
def people(release: Path, tmp_path: Path) -> tuple[Terminal, Terminal]:
    """Return Ada, and Bob, whose old release has just merged her commit with his, and conflicts."""
    Terminal(tmp_path).run("init", "--folder", "hub")
    ada, bob = Terminal(tmp_path / "ada"), Terminal(tmp_path / "bob")
    ada.run("clone", "../hub", ".")
    ada.commit("base", BASE)
    ada.run("sync")
    bob.run("clone", "../hub", ".")
    for person, edited in ((ada, ADA), (bob, BOB)):
        person.run("config", "sync.conflicts", "continue")
        person.commit("edit", edited)
    ada.run("sync")
    bob = with_release(bob, release)
    bob.run_process("sync", check=False)
    assert len(list(bob.folder.glob("*.conflict"))) == len(BASE)
    return ada, bob


def converged(*, old: Terminal, new: Terminal) -> Files:
    """Let both people sync, check that they agree, and return their files."""
    for run in (old.run_process, new.run, old.run_process, new.run):
        run("sync", check=False)
    assert old.run("rev-parse", "HEAD").out == new.run("rev-parse", "HEAD").out
    assert files_in(old.folder) == files_in(new.folder)
    new.run("fsck")
    return {path: content.decode() for path, content in files_in(new.folder).items()}


def commit_on_top(old: Terminal) -> None:
    """Make the old release's conflicts a part of the history, which no better merge replaces."""
    old.write("later.txt", "more\n")
    old.run_process("commit", "-A", "-m", "go on", check=False)


def test_the_old_release_takes_our_clean_merge(people: tuple[Terminal, Terminal]) -> None:
    ada, bob = people
    assert converged(old=bob, new=ada) == MERGED


@pytest.mark.parametrize("resolver", ["old", "new"])
def test_either_release_resolves_the_conflicts_that_the_old_one_has_stored(
    people: tuple[Terminal, Terminal], resolver: str
) -> None:
    ada, bob = people
    commit_on_top(bob)
    assert sum(path.endswith(".conflict") for path in converged(old=bob, new=ada)) == len(BASE)

    # These conflicts are wide, so the new release takes a side only if you insist.
    run, side = (bob.run_process, "--theirs") if resolver == "old" else (ada.run, "--ours --force")
    run("resolve", ".", *side.split())
    run("commit", "-A", "-m", "resolve")
    assert converged(old=bob, new=ada) == ADA | {"later.txt": "more\n"}


def test_no_edit_is_lost_if_both_build_on_their_own_merge(
    people: tuple[Terminal, Terminal],
) -> None:
    ada, bob = people
    commit_on_top(bob)
    ada.run("sync")
    assert files_in(ada.folder) == {path: text.encode() for path, text in MERGED.items()}
    ada.commit("edit", files(rain="0.8", wind="5.5", has_sun=True, tags="zkaf"))
    everything = "".join(converged(old=bob, new=ada).values())
    assert all(edit in everything for edit in ("0.8", "5.5", "8.5", '"z"', '"f"', "more"))
