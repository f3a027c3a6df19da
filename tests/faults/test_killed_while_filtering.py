"""A filter that is killed, or finds the disk full, at any change of a file loses nothing."""

import errno
import os
from pathlib import Path

import pytest

from support.failing_writes import tried
from support.leaks import (
    leaking_team,
    own_files_with,
    paths_in,
    run_filter,
    set_aside,
    subjects,
    tip,
)

pytestmark = pytest.mark.skipif(not hasattr(os, "fork"), reason="the worker needs os.fork")


@pytest.mark.slow
@pytest.mark.parametrize(("error", "step"), [(0, 5), (errno.ENOSPC, 7)])
def test_the_same_command_finishes_the_job(tmp_path: Path, error: int, step: int) -> None:
    """Law: After a crash or a full disk during a filter, you have the old history or the new one,
    and the same command finishes the job.
    """
    ann, ben, _ = leaking_team(tmp_path / "team", "--folder")
    ben.commit("only in the folder", {"large": os.urandom(100_000)})
    ben.run("sync")
    ann.commit("unsent", {"login": "only here"})
    ann.commit("unsent, too", {"login": "on the disk"})
    old = tip(ann)
    words = ["login", "--replace", "origin"]
    copies = tried(tmp_path / "team", f"-C ann filter --yes {' '.join(words)}", error, step)
    finished = ann.at(tmp_path / "team-0/ann")
    for copy in filter(Path.is_dir, (each / "ann" for each in copies)):
        here = ann.at(copy)
        assert {"first", "second", "unsent", "unsent, too"} <= set(subjects(here)), copy
        assert (tip(here) == old) == ("login" in paths_in(here)), copy
        here.run("fsck")
        run_filter(here, *words)
        assert tip(here) == tip(finished), copy
        assert b"only here" in set_aside(here), copy
        assert here.read("login") == "on the disk", copy
        assert own_files_with(here) == own_files_with(here.at(copy.parent / "hub")) == [], copy
        here.run("fsck")
        here.run("fsck", "../hub")
