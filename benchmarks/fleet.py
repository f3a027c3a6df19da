"""Keep three machines in sync, beside three Syncthings that all know each other.

Each machine is a home folder with `notes` in it. Those of pyvcs run `watch`, as
docs/guides/watch.md describes. Without a hub, they connect to each other through real ssh. With a
hub, each connects only to a `pyvcs serve` over HTTP.

`watch` has its default settings. Syncthing waits for one second instead of its default ten, and its
discovery, relays and web interface are off. Its hourly scan of all files is left out. It encrypts
its connections, while the hub uses no TLS.

The delay lasts until an edit has reached both other machines, and is the median of several edits.
The CPU time is the sum for all machines. For pyvcs, it includes the hub, or else `ssh`, `sshd` and
the `pyvcs serve` at the far end of each connection. An idle watcher doesn't sync, but waits for
news on its connections, and renews them once in that time.
"""

import shlex
import time
from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager, ExitStack, contextmanager
from pathlib import Path

from measure import Row, Scale, check, daemon, free_port, run, wait_until
from replication import REST_MS
from sample_data import Files, has_files, text_files, write_files
from servers import succeeds
from sshd import ssh_servers
from syncthing import syncthings

MACHINES = ("laptop", "desktop", "nas")
IDLE_MS = 300_000
"""A watcher renews its ssh connections this often, so a shorter time would miss that work."""

type StartWatchers = Callable[[Path, Files], AbstractContextManager[list[int]]]
"""Runs pyvcs in the homes, of which the first has the files. It yields the ids of all daemons."""


def benchmark(folder: Path, scale: Scale) -> list[Row]:
    """Measure machines that sync directly with each other."""
    return _measure(folder, scale, _watchers_without_hub, setup="no hub")


def with_hub(folder: Path, scale: Scale) -> list[Row]:
    """Measure machines that sync through a server."""
    return _measure(folder, scale, _watchers_with_hub, setup="HTTP hub")


def _measure(folder: Path, scale: Scale, start_watchers: StartWatchers, *, setup: str) -> list[Row]:
    """Measure how long an edit takes to reach both other machines, and then the idle daemons."""
    files = text_files(scale.size(500))
    delay = Row(
        f"sync an edit among 3 machines, {setup}: elapsed time"
        " (Syncthing's delay lowered from 10 s to 1 s)"
    )
    idle = Row(f"sync 3 machines, {setup}: five idle minutes")
    for program in ("pyvcs", "Syncthing"):
        write_files(_notes(folder / program)[0], files)

    with (
        start_watchers(folder / "pyvcs", files) as pyvcs_daemons,
        syncthings(_notes(folder / "Syncthing")) as syncthing_daemons,
    ):
        daemons = {"pyvcs": pyvcs_daemons, "Syncthing": syncthing_daemons}
        for program in daemons:
            _warm_up(folder / program, files)

        for number in scale.runs(2 * len(MACHINES)):
            path = list(files)[number]
            files[path] += b"one more line\n"
            time.sleep(scale.size(REST_MS) / 1000)
            for program in daemons:
                writer = _notes(folder / program)[number % len(MACHINES)]
                start = time.monotonic()
                _change_and_wait(folder / program, writer, {path: files[path]})
                delay.add(program, 1000 * (time.monotonic() - start))

        time.sleep(scale.size(REST_MS) / 1000)
        with (  # The inner one is recorded first, and the report expects pyvcs first.
            idle.cpu_time("Syncthing", daemons=syncthing_daemons),
            idle.cpu_time("pyvcs", daemons=pyvcs_daemons),
        ):
            time.sleep(scale.size(IDLE_MS) / 1000)
        for program in daemons:
            check(_all_have(folder / program, files), f"{program} lost an edit")
    return [delay, idle]


@contextmanager
def _watchers_without_hub(homes: Path, files: Files) -> Iterator[list[int]]:
    """Start the machines one by one, and yield the ids of their watchers and ssh servers."""
    addresses = [f"{name}:notes" for name in MACHINES]
    for notes in _notes(homes):
        notes.mkdir(parents=True, exist_ok=True)
    with ssh_servers(homes, MACHINES) as servers, ExitStack() as running:
        watchers: list[int] = []
        for name, notes in zip(MACHINES, _notes(homes), strict=True):
            ssh = shlex.join(servers.client)
            pyvcs = ["env", f"HOME={notes.parent}", f"PYVCS_SSH={ssh}", "pyvcs"]
            run(notes, *pyvcs, "config", "--global", "user.machine", name)  # for a host name
            # Like `watch --install`, sync once first. The first machine reports that it is alone.
            run(notes, *pyvcs, "watch", "--once", *addresses, exit_code=0 if watchers else 1)
            check(has_files(notes, files), f"{name} did not join the other machines")
            watchers.append(running.enter_context(daemon(notes, *pyvcs, "watch", *addresses)))
        yield [*watchers, *servers.process_ids]


@contextmanager
def _watchers_with_hub(homes: Path, files: Files) -> Iterator[list[int]]:
    """Start a server and then the machines, and yield the ids of all these processes."""
    address = f"127.0.0.1:{free_port()}"
    url = f"http://{address}/"
    run(homes, "pyvcs", "init", "--bare", "hub")
    tokens = [run(homes / "hub", "pyvcs", "token", "add", name).strip() for name in MACHINES]
    with ExitStack() as running:
        daemons = [running.enter_context(daemon(homes, "pyvcs", "serve", "--http", address, "hub"))]
        wait_until(lambda: succeeds(f"{url}healthz"), "the hub does not start")
        for name, token, notes in zip(MACHINES, tokens, _notes(homes), strict=True):
            notes.mkdir(parents=True, exist_ok=True)
            settings = [f"HOME={notes.parent}", f"PYVCS_HOST={url}", f"PYVCS_TOKEN={token}"]
            pyvcs = ["env", *settings, "pyvcs"]
            run(notes, *pyvcs, "config", "--global", "user.machine", name)
            run(notes, *pyvcs, "watch", "--once", url)
            check(has_files(notes, files), f"{name} did not join the other machines")
            daemons.append(running.enter_context(daemon(notes, *pyvcs, "watch", url)))
        yield daemons


def _warm_up(homes: Path, files: Files) -> None:
    """Wait for the first sync, and send a file from each machine, so that all connect."""
    wait_until(lambda: _all_have(homes, files), f"{homes.name} did not sync all files")
    for notes in _notes(homes):
        _change_and_wait(homes, notes, {f"{notes.parent.name}.txt": b"Hello.\n"})


def _change_and_wait(homes: Path, writer: Path, changes: Files) -> None:
    write_files(writer, changes)
    wait_until(lambda: _all_have(homes, changes), f"{homes.name} did not sync an edit")


def _all_have(homes: Path, files: Files) -> bool:
    return all(has_files(notes, files) for notes in _notes(homes))


def _notes(homes: Path) -> list[Path]:
    return [homes / name / "notes" for name in MACHINES]
