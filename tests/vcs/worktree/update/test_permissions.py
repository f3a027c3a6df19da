"""An incoming change doesn't change who can read a file or folder."""

import errno
import os
from collections.abc import Iterator
from pathlib import Path
from stat import S_IMODE

import pytest

from support.counted_work import counted_calls
from support.failing_writes import tried
from support.terminals.terminal import Terminal

pytestmark = pytest.mark.skipif(os.name == "nt", reason="needs permissions")


@pytest.fixture(autouse=True)
def usual_umask() -> Iterator[None]:
    before = os.umask(0o022)
    yield
    os.umask(before)


@pytest.fixture
def here(tmp_path: Path) -> Terminal:
    here = Terminal.init(tmp_path / "here")
    here.commit("first", {"own/diary": "Monday\n"})
    here.run("switch", "-c", "later")
    return here


@pytest.mark.slow
@pytest.mark.parametrize(
    ("before", "committed", "after"),
    [(0o600, 0o644, 0o600), (0o666, 0o644, 0o666), (0o400, 0o644, 0o400), (0o640, 0o755, 0o750)],
)
def test_a_replaced_file_keeps_its_permissions(
    here: Terminal, before: int, committed: int, after: int
) -> None:
    diary = here.folder / "own/diary"
    diary.chmod(committed)
    here.commit("edit", {"own/diary": "Tuesday\n"})
    here.run("switch", "main")
    diary.chmod(before)
    here.run("switch", "later")
    assert (diary.read_text(), S_IMODE(diary.stat().st_mode)) == ("Tuesday\n", after)
    here.run("switch", "main")
    assert S_IMODE(diary.stat().st_mode) == before


@pytest.mark.slow
def test_a_renamed_file_and_its_folder_stay_private(here: Terminal) -> None:
    here.run("mv", "own/diary", "own/journal")
    here.run("commit", "-A", "-m", "rename")
    folder = here.folder / "own"
    folder.chmod(0o700)
    (folder / "journal").chmod(0o600)
    here.run("switch", "main")
    assert S_IMODE(folder.stat().st_mode) == 0o700
    assert S_IMODE((folder / "diary").stat().st_mode) == 0o600


@pytest.mark.slow
def test_filling_an_empty_private_file_closes_no_new_empty_file(here: Terminal) -> None:
    here.commit("placeholder", {"acme.json": ""})
    here.run("switch", "-c", "filled")
    here.commit("fill", {"acme.json": "{}\n", "__init__.py": ""})
    here.run("switch", "later")
    (here.folder / "acme.json").chmod(0o600)
    here.run("switch", "filled")
    modes = [S_IMODE((here.folder / name).stat().st_mode) for name in ("acme.json", "__init__.py")]
    assert modes == [0o600, 0o644]


@pytest.mark.root
def test_a_private_file_keeps_its_owner_when_root_replaces_it(here: Terminal) -> None:
    diary = here.folder / "own/diary"
    here.commit("edit", {"own/diary": "Tuesday\n"})
    os.chown(diary, 1234, 5678)
    diary.chmod(0o600)
    here.run("switch", "main")
    status = diary.stat()
    assert diary.read_text() == "Monday\n"
    assert (status.st_uid, status.st_gid, S_IMODE(status.st_mode)) == (1234, 5678, 0o600)


def do(terminal: Terminal, steps: str) -> str:
    """Run the steps between semicolons, and return what the last one prints."""
    for step in steps.split("; "):
        program, *words = step.split()
        done = terminal.run(*words) if program == "pyvcs" else terminal.type_line(step)
        assert done.code == 0, done
    return done.out


def modes(terminal: Terminal, paths: str) -> str:
    return " ".join(
        f"{S_IMODE((terminal.folder / each).stat().st_mode):o}" for each in paths.split()
    )


# -- what comes back -----------------------------------------------------------------------------

COMMIT = "pyvcs commit -Am new"
WAYS_BACK = [
    f"{COMMIT}; pyvcs switch main; pyvcs switch later",
    "pyvcs add bank; pyvcs stash; pyvcs stash pop",
    f"{COMMIT}; pyvcs rm -r bank; pyvcs undo",
    f"{COMMIT}; rm -r bank; pyvcs restore bank",
    "pyvcs add bank; rm -r bank; pyvcs restore bank",
    f"{COMMIT}; rm -r bank; pyvcs commit -am gone; pyvcs revert HEAD",
    f"{COMMIT}; pyvcs reset --hard main; pyvcs undo",
    f"{COMMIT}; pyvcs mv bank/pay pay; pyvcs undo",
    f"{COMMIT}; pyvcs mv bank safe; pyvcs undo",
    "pyvcs clean -fd; pyvcs undo",
]


@pytest.mark.parametrize(
    "steps", [WAYS_BACK[0], *(pytest.param(each, marks=pytest.mark.slow) for each in WAYS_BACK[1:])]
)
def test_what_comes_back_is_as_closed_as_it_was(here: Terminal, steps: str) -> None:
    """Law: An update makes no file more readable than it was on this machine, also when it is
    renamed or comes back.
    """
    do(here, f"mkdir -m 750 bank && echo 1 > bank/pay && chmod 640 bank/pay; {steps}")
    assert modes(here, "bank bank/pay own own/diary") == "750 640 755 644"


@pytest.mark.slow
@pytest.mark.parametrize(
    "steps",
    [
        "pyvcs switch main; pyvcs switch later",
        "pyvcs status; rm page; pyvcs restore page",
    ],
)
def test_a_file_that_you_have_opened_again_comes_back_open(here: Terminal, steps: str) -> None:
    do(here, f"echo 1 > page && chmod 600 page; {COMMIT}; pyvcs switch main; pyvcs switch later")
    do(here, f"chmod 644 page; {steps}")
    assert modes(here, "page") == "644"


@pytest.mark.slow
@pytest.mark.parametrize(
    ("change", "steps", "paths", "after"),
    [
        ("mv pay wage", "true", "wage", "600"),
        ("mv pay site/wage && chmod +x site/wage", "true", "site site/wage", "755 700"),
        # These have nothing to do with what is closed, or you have opened them since.
        ("rm pay && echo new > wage", "true", "wage", "644"),
        ("mv site/page site/home", "true", "pay site/home", "600 644"),
        (
            "mv pay wage",
            "chmod 644 wage; pyvcs status; rm wage; pyvcs restore wage",
            "wage",
            "644",
        ),
    ],
)
def test_a_file_may_be_renamed_while_it_is_away(
    pair: tuple[Terminal, Terminal], change: str, steps: str, paths: str, after: str
) -> None:
    here, there = pair
    do(here, "chmod 600 pay; pyvcs switch -c away; pyvcs rm -r pay site; pyvcs commit -m gone")
    do(there, f"{change}; {COMMIT}")
    do(here, f"pyvcs fetch; pyvcs reset --hard origin/main; {steps}")
    assert modes(here, paths) == after


AWAY = "pyvcs rm -r pay diary; pyvcs commit -m gone"
BY_HAND = "pyvcs status; rm -r pay diary"
RESET = "pyvcs reset --hard origin/main"
EDIT = "echo more >> wage && echo more >> journal/2027/may"
REWRITE = f"{COMMIT}; seq 500 550 > wage && seq 600 650 > journal/2027/may"


@pytest.mark.slow
@pytest.mark.parametrize(
    ("leave", "change", "come_back"),
    [
        (AWAY, EDIT, RESET),
        (BY_HAND, EDIT, RESET),
        (f"{BY_HAND}; pyvcs commit -am gone", "true", RESET),
        ("true", REWRITE, "pyvcs pull"),
        (AWAY, REWRITE, RESET),
        (AWAY, EDIT, "pyvcs restore --source origin/main wage journal"),
        (AWAY, EDIT, "! pyvcs cherry-pick origin/main"),
        (AWAY, EDIT, "! pyvcs merge origin/main"),
        (AWAY, f"{COMMIT}; rm -r wage journal", f"{RESET}; pyvcs revert HEAD"),
    ],
)
def test_renames_are_followed_through_the_history(
    pair: tuple[Terminal, Terminal], leave: str, change: str, come_back: str
) -> None:
    here, there = pair
    do(here, f"pyvcs status; chmod 600 pay && chmod 700 diary; {leave}")
    do(there, f"mv pay wage && mv diary journal; {change}; {COMMIT}")
    do(here, f"pyvcs fetch; {come_back}")
    assert modes(here, "wage journal site/page") == "600 700 644"


@pytest.mark.slow
def test_a_merge_does_not_close_a_renamed_file_that_you_have_opened(
    pair: tuple[Terminal, Terminal],
) -> None:
    here, there = pair
    do(there, f"pyvcs branch side; mv pay wage; {COMMIT}")
    do(here, "chmod 600 pay; pyvcs pull; chmod 644 wage")
    do(there, f"pyvcs switch side; echo more >> pay; {COMMIT}; pyvcs merge main")
    do(there, "pyvcs switch main; pyvcs merge side")
    do(here, "pyvcs pull")
    assert (here.read("wage")[-5:], modes(here, "wage")) == ("more\n", "644")


@pytest.mark.slow
def test_an_older_name_does_not_open_a_file_that_you_have_closed_further(here: Terminal) -> None:
    do(here, f"chmod 640 own/diary; pyvcs mv own/diary journal; {COMMIT}; chmod 600 journal")
    do(here, "pyvcs switch main; chmod 640 own/diary")
    do(here, "pyvcs switch later")
    assert modes(here, "journal") == "600"


@pytest.mark.slow
def test_a_file_is_closed_under_its_older_name(here: Terminal) -> None:
    do(here, f"mv own/diary journal; {COMMIT}; chmod 600 journal; echo new > journal; {COMMIT}")
    do(here, "rm journal; pyvcs commit -am gone; pyvcs switch main")
    assert modes(here, "own/diary") == "600"


@pytest.mark.slow
def test_the_record_says_nothing_about_the_content_of_a_file(tmp_path: Path) -> None:
    """A hash of it would confirm a guessed password, even after a filter."""
    records = set()
    for password in ("sesame", "hunter2"):
        here = Terminal.init(tmp_path / password)
        do(here, f"echo {password} > login && chmod 600 login; {COMMIT}; pyvcs rm login")
        records.add(here.read(".pyvcs/permissions"))
    assert len(records) == 1


@pytest.mark.slow
@pytest.mark.parametrize("steps", ["true", "pyvcs rm own/settings; pyvcs commit -m gone"])
def test_a_template_stays_open_although_a_private_file_was_equal(
    here: Terminal, steps: str
) -> None:
    do(here, f"seq 9 > template; {COMMIT}; pyvcs switch -c third; cp template own/settings")
    do(here, f"chmod 600 own/settings; {COMMIT}; {steps}; pyvcs switch main; pyvcs switch later")
    assert modes(here, "template") == "644"
    do(here, "pyvcs switch main; pyvcs switch third")
    assert modes(here, "template") == "644"


@pytest.mark.slow
def test_the_record_keeps_no_name_and_reaches_no_clone(here: Terminal) -> None:
    do(here, f"echo 1 > salary && chmod 600 salary; {COMMIT}; pyvcs switch main; pyvcs merge later")
    do(here, "pyvcs clone . ../clone")
    assert modes(here, "../clone/salary") == "644"
    assert "salary" not in here.read(".pyvcs/permissions")


# -- what another machine renames ----------------------------------------------------------------


@pytest.fixture
def pair(tmp_path: Path) -> tuple[Terminal, Terminal]:
    there = Terminal.init(tmp_path / "there")
    do(there, "mkdir -p diary/2027 site && seq 50 > diary/2027/may && seq 100 150 > pay")
    do(there, f"seq 200 250 > site/page && touch diary/.keep; {COMMIT}; pyvcs clone . ../here")
    return Terminal(tmp_path / "here"), there


@pytest.mark.slow
@pytest.mark.parametrize(
    ("change", "paths", "after"),
    [
        ("mv pay wage && echo more >> wage", "wage", "640"),
        ("mv pay site/page", "site site/page", "755 640"),
        ("mv pay site/page && echo more >> site/page", "site/page", "640"),
        ("mv diary/2027/may site/page && echo more >> site/page", "site/page", "600"),
        ("mv pay site/page && chmod +x site/page", "site/page", "750"),
        ("mv pay x && mv site/page pay && mv x site/page", "pay site/page", "640 640"),
        ("mv diary/2027/may site/page", "site/page", "600"),
        ("mv pay site/page && rm -r diary", "site/page", "640"),
        ("cp pay pay.1 && echo new > pay", "pay pay.1", "640 640"),
        ("mv diary journal", "journal journal/2027 journal/2027/may", "700 755 600"),
        ("mv diary journal && echo more >> journal/2027/may", "journal", "700"),
        ("mkdir old && mv diary old/", "old old/diary", "755 700"),
        ("mv diary/2027/may site/", "site site/may", "755 600"),
        ("mv diary/2027 site/", "site site/2027/may", "755 600"),
        # These have nothing to do with what is closed.
        ("rm pay && echo new > site/page", "site/page", "644"),
        ("mv site www", "www www/page", "755 644"),
        ("rm -r pay diary && mkdir new && seq 7 > new/a && touch new/b", "new new/a", "755 644"),
        ("mv diary/2027/may diary/may", "diary diary/may", "700 644"),
    ],
)
def test_a_rename_from_elsewhere_opens_nothing_and_closes_nothing_else(
    pair: tuple[Terminal, Terminal], change: str, paths: str, after: str
) -> None:
    here, there = pair
    do(there, f"{change}; {COMMIT}")
    do(here, "chmod 640 pay && chmod 700 diary; pyvcs pull")
    assert modes(here, paths) == after


@pytest.mark.slow
@pytest.mark.parametrize(("change", "after"), [("mv pay example", "600"), ("rm pay", "644")])
def test_a_file_that_resembles_a_private_one_is_closed_only_if_that_replaces_it(
    pair: tuple[Terminal, Terminal], change: str, after: str
) -> None:
    here, there = pair
    do(there, f"seq 100 147 > example; {COMMIT}")
    do(here, "chmod 600 pay; pyvcs pull")
    do(there, f"{change} && echo more >> example; {COMMIT}")
    do(here, "pyvcs pull")
    assert modes(here, "example") == after


@pytest.mark.slow
@pytest.mark.root
def test_a_move_between_the_folders_of_a_team_locks_nobody_out(
    pair: tuple[Terminal, Terminal],
) -> None:
    here, there = pair
    do(there, f"mv diary/2027/may site/ && mv site/page .; {COMMIT}")
    do(here, "chmod -R g+w,o-rwx diary site && chown -R 1234 diary; pyvcs pull")
    assert modes(here, "site/may page") == "660 660"


@pytest.mark.slow
def test_a_group_can_still_read_the_files_of_its_renamed_folder(
    pair: tuple[Terminal, Terminal],
) -> None:
    here, there = pair
    do(there, f"mv site www; {COMMIT}")
    do(here, "chmod 750 site; pyvcs pull")
    assert modes(here, "www www/page") == "750 644"


@pytest.mark.slow
def test_a_switch_looks_at_a_folder_once_and_not_for_each_of_its_files(here: Terminal) -> None:
    here.commit("many", {f"a/b/{number}": f"{number}\n" for number in range(100)})
    with counted_calls() as leaving:
        here.run("switch", "main")
    with counted_calls() as arriving:
        here.run("switch", "later")
    assert leaving["permissions_of"] >= 100 > leaving["_is_protected"]
    assert leaving["is_folder"] < 150  # The plan asks once for each file.
    assert arriving["permissions_of"] >= 100 > arriving["listed_status"]


def readable_by_all(folder: Path) -> set[bytes]:
    """Return the contents that every account can reach and read."""
    found = set()
    for path in folder.iterdir():
        if path.stat().st_mode & 0o004:
            found |= readable_by_all(path) if path.is_dir() else {path.read_bytes()}
    return found


@pytest.mark.slow
def test_a_killed_update_opens_nothing_and_leaves_no_temporary_file(
    pair: tuple[Terminal, Terminal],
) -> None:
    here, there = pair
    do(there, f"mv diary journal && mv pay site/wage; {COMMIT}")
    do(here, "chmod 600 pay && chmod 700 diary; pyvcs fetch")
    secrets = {(here.folder / path).read_bytes() for path in ("pay", "diary/2027/may")}
    had_temporary_files = False
    for number, each in enumerate(tried(here.folder, "merge origin/main", 0, 2)):
        assert not secrets & readable_by_all(each), each
        had_temporary_files |= any(each.rglob(".tmp-*"))
        if number % 2:
            (each / "site").rename(each / "moved")
        assert ".tmp" not in here.at(each).run("status", "--short").out
        assert not list(each.rglob(".tmp-*")), each
        assert not secrets & readable_by_all(each), each
    assert had_temporary_files


# -- access control lists, and what a folder gives -----------------------------------------------

ONLY_BOB = "chmod 600 pay && setfacl -m u:1234:rw pay"


@pytest.mark.needs("setfacl")
@pytest.mark.parametrize(
    ("steps", "path"),
    [
        ("pyvcs pull", "pay"),
        ("pyvcs rm pay; pyvcs undo", "pay"),
        ("pyvcs status; rm pay; pyvcs restore pay", "pay"),
        ("pyvcs -C ../there mv pay wage; pyvcs -C ../there commit -m mv; pyvcs pull", "wage"),
        ("pyvcs merge-file -o pay pay pay pay", "pay"),
        (
            "echo sesame >> pay && pyvcs commit -am x && echo sesame | pyvcs filter --text --yes",
            "pay",
        ),
        ("echo mine >> pay && pyvcs watch --once --every=0.01 || true", "pay*conflict*"),
    ],
)
def test_a_file_keeps_its_access_list(
    pair: tuple[Terminal, Terminal], steps: str, path: str
) -> None:
    here, there = pair
    do(there, f"echo more >> pay; {COMMIT}")
    before = do(here, f"{ONLY_BOB}; getfacl -c pay")
    assert do(here, f'{steps}; getfacl -c "$(ls -d {path} | head -1)"') == before


@pytest.mark.needs("setfacl")
def test_a_deleted_file_comes_back_closed_to_one_account(here: Terminal) -> None:
    before = do(here, "setfacl -m u:1234:- own/diary; pyvcs status; getfacl own/diary")
    assert do(here, "rm own/diary; pyvcs restore own; getfacl own/diary") == before


@pytest.mark.needs("setfacl")
def test_a_file_whose_access_list_is_refused_is_closed_with_a_warning(
    here: Terminal, monkeypatch: pytest.MonkeyPatch, caplog: pytest.LogCaptureFixture
) -> None:
    def refuse(*_: object) -> None:
        raise OSError(errno.ENOSPC, "no space for attributes")

    here.commit("edit", {"own/diary": "Tuesday\n"})
    do(here, "setfacl -m u:1234:- own/diary")
    monkeypatch.setattr(os, "setxattr", refuse)
    here.run("switch", "main")
    assert (here.read("own/diary"), modes(here, "own/diary")) == ("Monday\n", "600")
    assert "could not give 'own/diary' its access control list" in caplog.text


@pytest.mark.needs("setfacl")
@pytest.mark.parametrize(
    ("entry", "change", "path", "after"),
    [
        ("u:1234:-", "mv site/page .", "page", "600"),
        ("u:1234:-", "mv site www", "www/page", "644"),
        ("u:1234:rwx", "mv site/page .", "page", "644"),
    ],
)
def test_a_file_stays_closed_to_an_account_that_its_folder_kept_out(
    pair: tuple[Terminal, Terminal], entry: str, change: str, path: str, after: str
) -> None:
    here, there = pair
    do(there, f"{change}; {COMMIT}")
    do(here, f"setfacl -m {entry} site; pyvcs pull")
    assert modes(here, path) == after


@pytest.mark.needs("setfacl")
def test_a_rollback_restores_access_lists(pair: tuple[Terminal, Terminal]) -> None:
    here, there = pair
    do(there, f"rm pay && echo more >> site/page; {COMMIT}")
    before = do(here, f"{ONLY_BOB}; pyvcs fetch; getfacl -c pay")
    for each in tried(here.folder, "merge origin/main", errno.EIO, 2):
        here.at(each).run("status")
        if (each / "pay").exists():
            assert do(here.at(each), "getfacl -c pay") == before, each


@pytest.mark.root
@pytest.mark.needs("setfacl")
@pytest.mark.parametrize(
    "setup", ["chgrp 5678 site && chmod g+s site", "setfacl -d -m u:1234:rw,o::- site"]
)
@pytest.mark.parametrize(
    "steps", ["true", "chmod o-rx site; pyvcs rm -r site; pyvcs restore -s HEAD site"]
)
def test_a_new_file_gets_what_its_folder_gives(
    pair: tuple[Terminal, Terminal], setup: str, steps: str
) -> None:
    here, there = pair
    do(there, f"mkdir site/deep && echo 1 > site/new && echo 2 > site/deep/new; {COMMIT}")
    do(here, f"{setup}; {steps}; pyvcs pull; touch site/own")
    rights = [do(here, f"getfacl site/{name} | tail -n +2") for name in ("own", "new", "deep/new")]
    assert rights == [rights[0]] * 3
    assert rights[0] != do(here, "getfacl pay | tail -n +2")


@pytest.mark.needs("setfacl")
def test_a_replaced_file_gains_no_entry_from_its_folder(pair: tuple[Terminal, Terminal]) -> None:
    here, there = pair
    do(there, f"echo more >> site/page; {COMMIT}")
    before = do(here, "chmod 640 site/page && setfacl -d -m u:1234:rw site; getfacl site/page")
    assert do(here, "pyvcs pull; getfacl site/page") == before
