"""A watcher commits a saved edit, although each sync merges somebody's typing into that file."""

from pathlib import Path

import pytest

from support.terminals.watched_machines import Machine, two_machines

TEXT = "Ann:\n\n\n\nBob:\n"


def append(machine: Machine, name: str, keys: str) -> None:
    text = (machine.folder / "plan.md").read_text()
    machine.write("plan.md", text.replace(f"{name}:", f"{name}:{keys}"))


def receive_typing(laptop: Machine, desktop: Machine) -> None:
    append(desktop, "Bob", "b")
    desktop.round()
    laptop.run("sync")


@pytest.mark.slow
@pytest.mark.parametrize("syncs", [1, 2])
def test_a_sync_does_not_delay_a_saved_edit(tmp_path: Path, syncs: int) -> None:
    with two_machines(tmp_path, {"plan.md": TEXT}) as (laptop, desktop):
        append(laptop, "Ann", " done")
        laptop.poll()
        for _ in range(syncs):
            receive_typing(laptop, desktop)
        laptop.poll()
        assert laptop.committed("plan.md") == f"Ann: done\n\n\n\nBob:{'b' * syncs}\n"


@pytest.mark.slow
@pytest.mark.parametrize("syncs_before", [0, 1, 2])
def test_a_file_that_is_still_written_waits_despite_syncs(
    tmp_path: Path, syncs_before: int
) -> None:
    with two_machines(tmp_path, {"plan.md": TEXT}) as (laptop, desktop):
        append(laptop, "Ann", " half")
        laptop.poll()
        for step in range(3):
            if step == syncs_before:
                append(laptop, "Ann", " more")
            else:
                receive_typing(laptop, desktop)
        laptop.poll()
        assert "half" not in laptop.committed("plan.md")
        laptop.poll()
        assert "Ann: more half" in laptop.committed("plan.md")
