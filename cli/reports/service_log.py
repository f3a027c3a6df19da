"""The log of the commands that keep running: `serve --http`, `ui` and `watch`.

It consists of lines on stderr, each with its time and level. `PeerLog` turns the result of each
sync into such lines, and `run_server` runs a server with this log.
"""

import logging
import signal
import time
from collections.abc import Iterator, Mapping
from contextlib import contextmanager, suppress
from itertools import chain
from shlex import quote

from pyvcs.cli.format.attention import attention_lines
from pyvcs.cli.format.status import sync_warnings
from pyvcs.cli.format.text import counted
from pyvcs.cli.output import flush, info, write
from pyvcs.cli.python_gc import collect_as_usual
from pyvcs.errors import PyvcsError
from pyvcs.ext.server.repository_root import Survey
from pyvcs.ext.server.serve import HttpServer
from pyvcs.ext.watch.gossip import HERE, SyncAttempt
from pyvcs.ext.watch.reporter import with_hint
from pyvcs.find_replica import find_replica
from pyvcs.merge.conflicts.names import parse_conflict_name
from pyvcs.objects.progress import Warn
from pyvcs.paths.path_text import path_text, some_of
from pyvcs.refs.operation_log import FileChanges
from pyvcs.replica import Replica
from pyvcs.sync.peer.peers import PeerStore
from pyvcs.sync.report import SyncReport
from pyvcs.sync.results.outcome import Said, StepResult, TagUpdate

_log = logging.getLogger(__name__)


class _Formatter(logging.Formatter):
    """Formats a record as `2026-12-23T15:47:09Z INFO message`. Only tracebacks have more lines."""

    def __init__(self) -> None:
        super().__init__("%(asctime)s %(levelname)s %(message)s", "%Y-%m-%dT%H:%M:%SZ")
        self.converter = time.gmtime

    def formatMessage(self, record: logging.LogRecord) -> str:  # noqa: N802 - theirs
        return super().formatMessage(record).replace("\n", "\\n")


class _StderrHandler(logging.Handler):
    def emit(self, record: logging.LogRecord) -> None:
        info(self.format(record))


def start_log() -> None:
    """Start printing log messages of pyvcs, and warnings of libraries."""
    handler = _StderrHandler()
    handler.setFormatter(_Formatter())
    logging.basicConfig(handlers=[handler], level=logging.WARNING, force=True)
    logging.getLogger("pyvcs").setLevel(logging.INFO)


@contextmanager
def without_log() -> Iterator[None]:
    """Print no log during the block. Without any handler, Python would print the warnings."""
    handler = logging.NullHandler()
    logger = logging.getLogger("pyvcs")
    logger.addHandler(handler)
    try:
        yield
    finally:
        logger.removeHandler(handler)


class AttentionLog:
    """Logs open conflicts, and files that are behind their branch, when they appear.

    It waits for a second poll, because a sync moves the refs first and updates the files
    afterwards.
    """

    def __init__(self, folder: str) -> None:
        self._folder = folder
        self._refs: object = None
        self._polled: list[str] = []
        self._logged: list[str] = []

    def poll(self, opened: Replica | None) -> None:
        """Log what has appeared since the last call. Pass the repository if it is open already."""
        previous = self._polled
        current = self._current_lines(opened)
        self._polled = current
        seen_twice = [line for line in current if line in previous]
        new = [line for line in seen_twice if line not in self._logged]
        for line in new:
            _log.warning(line.removeprefix("warning: "))
        self._logged = [line for line in self._logged if line in current] + new

    def _current_lines(self, opened: Replica | None) -> list[str]:
        """Return what needs attention now. It is only computed again if the refs have changed."""
        try:
            replica = opened or find_replica(self._folder, search=False)
            with replica.refs_snapshot() as refs:
                lines = self._polled if refs == self._refs else attention_lines(replica.refreshed())
        except (PyvcsError, OSError) as error:
            self._refs = None
            return [str(error)]
        self._refs = refs
        return lines


class PeerLog:
    """Logs syncs with peers, and everything that needs a person's attention.

    A warning is logged when it appears, not in each round. `warn` gets those about events
    that the next sync won't mention again.
    """

    def __init__(self, folder: str, warn: Warn = _log.warning) -> None:
        self._warn = warn
        self._incomplete: dict[str, list[str]] = {}
        self._failures: dict[str, str] = {}
        """Why the last sync failed, by address."""
        self._unreachable: set[str] = set()
        self._absent: set[str] = set()
        self._notes: dict[str, list[str]] = {}
        self._folder = folder
        self._attention = AttentionLog(folder)

    def write(self, attempts: list[SyncAttempt], opened: Replica | None = None) -> list[str]:
        """Log the syncs of one round, and return the problems that remain with any peer."""
        has_failed_here = any(attempt.address == HERE for attempt in attempts)
        if not has_failed_here:
            self._failures.pop(HERE, None)
        if opened is not None and self._failures:
            with suppress(PyvcsError, OSError):  # A removed peer never answers again.
                for address in PeerStore(opened.backend).removed_addresses():
                    self._failures.pop(address, None)
        for attempt in attempts:
            if attempt.report is None:
                self._write_failure(attempt)
            else:
                self._write_report(attempt.address, attempt.report)
        if not has_failed_here:
            self._attention.poll(opened)
        failures = [line for address, line in self._failures.items() if address not in self._absent]
        return [*failures, *chain.from_iterable(self._incomplete.values())]

    def _write_failure(self, attempt: SyncAttempt) -> None:
        address = attempt.address
        error = attempt.error
        line = with_hint(error if address in error else f"{address}: {error}", attempt.hint)
        is_same_outage = attempt.is_outage and address in self._unreachable
        if line != self._failures.get(address) and not is_same_outage:
            _log.warning(line)
        if attempt.is_outage:
            self._unreachable.add(address)
        self._absent = (self._absent - {address}) | ({address} if attempt.is_absent else set())
        self._failures[address] = line

    def _write_report(self, address: str, report: SyncReport) -> None:
        self._unreachable.discard(address)
        if self._failures.pop(address, ""):
            _log.info(f"{address}: in contact again")
        transfers = []
        if files := _files_text(report.update.changed, report.update.renames):
            transfers.append(f"pulled {files}")
        elif report.pulled.has_changes:
            transfers.append(f"pulled {_transfer_text(report.pulled)}")
        if report.pushed.has_changes:
            transfers.append(f"pushed {_transfer_text(report.pushed)}")
        if transfers:
            _log.info(f"{address}: {'; '.join(transfers)}")
        self._write_notes(address, report)

    def _write_notes(self, address: str, report: SyncReport) -> None:
        warnings = [
            f"{address}: {note.removeprefix('warning: ')}" for note in self._warnings(report)
        ]
        private = [
            f"{address}: {name} is private, and stays here;"
            f" `pyvcs branch --share {quote(name)}` shares it"
            for name in report.private
        ]
        if report.unshared_note and not private:
            private.append(f"{address}: {report.unshared_note}")
        reasons = [] if report.is_complete else _notes(report)
        incomplete = [f"{address}: {reason}" for reason in reasons]
        for line in (*warnings, *private):
            if line in self._notes.get(address, ()):
                continue
            is_lasting = line in private or line in incomplete
            if is_lasting:
                _log.warning(line)
            else:
                self._warn(line)
        self._notes[address] = [*warnings, *private]
        self._incomplete[address] = incomplete

    def _warnings(self, report: SyncReport) -> Iterator[str]:
        """Yield what `pyvcs sync` would say. `AttentionLog` has the removed commits."""
        yield from _notes(report)
        effects = report.effects._replace(removed=())
        if any(effects):
            with suppress(PyvcsError, OSError):  # the next round says why it can't be opened
                replica = find_replica(self._folder, search=False)
                yield from sync_warnings(replica, report.remote, effects)


def _notes(report: SyncReport) -> list[str]:
    """Return the notes of a report, and what the remote has refused, but no greeting of a host."""
    said = {remark.text for remark in report.pushed.remarks if isinstance(remark, Said)}
    refusal = report.pushed.refusal
    refused = [] if refusal is None else [with_hint(refusal.message, refusal.hint)]
    return [*(note for note in report.notes if note not in said), *refused]


def _files_text(changed: FileChanges, renames: Mapping[bytes, bytes]) -> str:
    """Name the first files that a sync has changed. Conflicts have their own lines."""
    names, old_paths = [], set(renames.values())
    for path, (before, after) in sorted(changed.items()):
        if parse_conflict_name(path) or path in old_paths:
            continue
        name = path_text(path)
        if path in renames:
            name += f" (renamed from {path_text(renames[path])})"
        elif before is None:
            name += " (new)"
        elif after is None:
            name += " (deleted)"
        names.append(name)
    return some_of(names)


def _transfer_text(received: StepResult) -> str:
    """Say what one side received. Branches and tags are counted only if no commit was new."""
    if received.commits:
        return counted(received.commits, "commit")
    if received.moved:
        return counted(len(received.moved), "branch update")
    return counted(len(received.of(TagUpdate)), "tag update")


def stop_on_signals(server: HttpServer) -> None:
    """Handle Ctrl-C and SIGTERM. The server raises its signal again after it has stopped."""
    for signal_number in (signal.SIGINT, signal.SIGTERM):
        signal.signal(signal_number, lambda *_: server.stop())


def run_server(server: HttpServer, folder: str) -> None:
    """Print the URL, and serve until a signal arrives."""
    if not server.is_usable:
        info("note: nobody can sync yet; create a token with `pyvcs token add NAME`")
    if not server.is_secure:
        info("note: the connection is not encrypted; use --tls-cert, or a proxy")
    if server.survey is not None:
        _describe(server.survey, folder)
    stop_on_signals(server)
    write(server.url)
    flush()
    collect_as_usual()
    start_log()
    _log.info(f"serving {folder} at {server.url}")
    if server.survey is None:
        server.run(PeerLog(folder).write)
    else:
        server.run()
    _log.info("stopped")


def _describe(survey: Survey, folder: str) -> None:
    """Say how many repositories `serve --all` has found, and which of them it can't serve."""
    noun = "repository" if survey.count == 1 else "repositories"
    info(f"Found {survey.count:,} {noun} to serve in {folder}")
    for name, reason in survey.unservable.items():
        info(f"warning: can't serve {name!r}: {reason}")
