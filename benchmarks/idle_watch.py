"""An idle `pyvcs watch` checks its folder remote: after a busy day, beside after a quiet day.

With default settings, a watcher syncs with an unchanged folder once a minute. A small `--every`
shortens the rest between two such syncs, so that we needn't wait for it. The CPU time of that rest
also counts. The working tree has one file.
"""

from pathlib import Path

from measure import Row, Scale, check, cpu_ms_of_daemons, daemon, run, wait_until

from pyvcs import Repository

QUIET_PUSHES = 10
WARM_UP_SYNCS = 3
COUNTING_HOOK = "#!/bin/sh\necho synced >> ../syncs.log\n"


def benchmark(folder: Path, scale: Scale) -> list[Row]:
    """Push edits to two sticks, and then watch each of them."""
    pushes = scale.size(900)
    syncs = scale.size(50)
    _push_edits(folder / "busy", pushes)
    _push_edits(folder / "quiet", QUIET_PUSHES)
    row = Row(f"an idle sync of `watch` with a folder, after {pushes} pushes")
    for _ in scale.runs(3):
        row.add("pyvcs", _cpu_ms_of_a_sync(folder / "busy", syncs))
        row.add(f"pyvcs after {QUIET_PUSHES} pushes", _cpu_ms_of_a_sync(folder / "quiet", syncs))
    return [row]


def _push_edits(folder: Path, count: int) -> None:
    folder.mkdir()
    run(folder, "pyvcs", "init", "--folder", "stick")
    laptop = Repository.init(folder / "laptop")
    for number in range(count):
        (folder / "laptop/note.txt").write_text(f"edit {number}\n")
        laptop.commit("edit")
        laptop.sync(folder / "stick")
    desktop = Repository.clone(folder / "stick", folder / "desktop")
    check(len(list(desktop.log())) == count, "the stick lacks commits")


def _cpu_ms_of_a_sync(folder: Path, syncs: int) -> float:
    """Return the average of at least `syncs` syncs, each with its rest. A hook counts them."""
    hook = folder / "laptop/.pyvcs/hooks/post-sync"
    hook.parent.mkdir(exist_ok=True)
    hook.write_text(COUNTING_HOOK)
    hook.chmod(0o755)
    log = folder / "syncs.log"
    log.write_text("")

    def syncs_done() -> int:
        return len(log.read_text().splitlines())

    with daemon(folder / "laptop", "pyvcs", "watch", "--every=0.01", "../stick") as watcher:
        wait_until(lambda: syncs_done() >= WARM_UP_SYNCS, "watch does not sync")
        syncs_before = syncs_done()
        cpu_ms_before = cpu_ms_of_daemons([watcher])
        wait_until(lambda: syncs_done() >= syncs_before + syncs, "watch stopped syncing")
        cpu_ms = cpu_ms_of_daemons([watcher]) - cpu_ms_before
        return cpu_ms / (syncs_done() - syncs_before)
