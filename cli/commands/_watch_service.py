"""Start and remove the service of `pyvcs watch --install`, and say what happened."""

import os
from collections.abc import Sequence
from contextlib import suppress

from pyvcs.cli.commands.peers import peer_lines
from pyvcs.cli.exit_codes import DONE, NEEDS_ATTENTION
from pyvcs.cli.output import info
from pyvcs.cli.session import Session
from pyvcs.errors import PyvcsError
from pyvcs.ext.watch.machines import ALONE
from pyvcs.ext.watch.prepare.scope import check_shares_only
from pyvcs.ext.watch.service import (
    Service,
    add_notify_hook,
    first_round,
    install_service,
    service_before_move,
    service_of,
    starts_at_boot,
)
from pyvcs.ext.watch.watcher import unsent_work_warnings
from pyvcs.operations.remotes.settings import remote_called
from pyvcs.paths.path_text import some_paths
from pyvcs.paths.tree_paths import shell_word
from pyvcs.queries.remotes import remotes
from pyvcs.replica import Replica
from pyvcs.state.watcher import WATCHER
from pyvcs.sync.guards.receivers import watched_remotes
from pyvcs.sync.peer.allowed_peers import allowed_addresses
from pyvcs.sync.peer.failures import is_refusal
from pyvcs.sync.peer.peers import list_peers


def start_service(replica: Replica, arguments: Sequence[str], *, has_synced: bool) -> int:
    """Install a service that runs `pyvcs watch` with `arguments`, and return the exit code.

    `has_synced` says whether a round has just worked in the terminal.
    """
    service = service_of(replica)
    known_problems = WATCHER.read(replica.backend).waiting
    if hook := add_notify_hook(replica):
        info(f"Added the hook {hook}, which shows problems on your desktop")
    former_arguments = (service_before_move(replica) or service).arguments()
    install_service(replica, service, arguments)
    info(f"Started a service that runs `{_command('watch', *arguments)}` in {service.folder}")
    info(f"To read its log, run `journalctl --user-unit {service.name}`")
    if starts_at_boot():
        info("It starts at boot, even if you don't log in")
    else:
        info("It only runs while you are logged in; `loginctl enable-linger` starts it at boot")
    if former_arguments is not None:
        _warn_of_dropped_remotes(replica, before=former_arguments, now=arguments)
    return _check_first_round(replica, service, known_problems, has_synced=has_synced)


def _warn_of_dropped_remotes(
    replica: Replica, *, before: Sequence[str], now: Sequence[str]
) -> None:
    """Name the remotes that a service has lost, because its arguments have changed."""
    kept = _remotes_of(replica, now)
    dropped = [each for each in _remotes_of(replica, before) if each not in kept]
    if not dropped:
        return
    info(f"warning: this replaces the former service, and leaves out {', '.join(dropped)}")
    by_default = _remotes_of(replica, [])
    unwatched = [each for each in (*dropped, *kept) if each not in by_default]
    if all(remote_called(replica, each) for each in unwatched):  # A mere address has no setting.
        commands = [_command("config", f"remote.{each}.watch", "true") for each in unwatched]
        commands.append(_command("watch", "--install", *filter(_is_option, now)))
        everyone = ", ".join([*by_default, *unwatched])
        info(f"hint: to sync with all of {everyone}, run `{' && '.join(commands)}`")


def _remotes_of(replica: Replica, arguments: Sequence[str]) -> list[str]:
    """Return the names or addresses that `pyvcs watch` syncs with, given these arguments."""
    if named := [word for word in arguments if not _is_option(word)]:
        return named
    known = {remote.address for remote in remotes(replica)}
    peers = [address for address in allowed_addresses(replica) if address not in known]
    return [*(remote.name for remote in watched_remotes(replica)), *peers]


def _is_option(word: str) -> bool:
    return word.startswith("--")


def _command(*words: str) -> str:
    return " ".join(map(shell_word, ["pyvcs", *words]))


def _check_first_round(
    replica: Replica, service: Service, known_problems: Sequence[str], *, has_synced: bool
) -> int:
    """Report what worked in the terminal, but fails in the service, such as a login."""
    state = first_round(replica)
    if state is None:
        info("warning: the service has not finished a sync yet; see its log, or `pyvcs status`")
        return NEEDS_ATTENTION
    problems = [state.failure] if state.failure else state.waiting
    for line in peer_lines(replica):  # On the first machine, none of them answers yet.
        info(line)
    new_problems = [problem for problem in problems if problem not in (*known_problems, ALONE)]
    if not new_problems:
        return DONE
    for problem in new_problems:
        info(f"warning: in the service, {problem}")
    # Without a round in the terminal to compare with, a problem may well be the same there.
    if has_synced or _has_lost_a_login(replica):
        info(
            "hint: a service can't type a password, and lacks the ssh agent and the variables of"
            f" your shell; `systemctl --user edit {service.name}` can set variables"
        )
    return NEEDS_ATTENTION


def _has_lost_a_login(replica: Replica) -> bool:
    """Return whether a machine that we have reached before refuses us now."""
    records = (peer.record for peer in list_peers(replica))
    return any(each.seen_ms is not None and is_refusal(each.error) for each in records)


def remove_service(session: Session) -> int:
    """Stop and disable the service of the session's folder, and return the exit code."""
    service = Service(os.path.realpath(session.folder))
    if not service.is_installed:  # A service can outlast its repository.
        check_shares_only(session.replica, session.folder, None)
        service = service_before_move(session.replica) or service_of(session.replica)
    if service.is_installed:
        arguments = service.arguments() or []
        service.uninstall()
        info(f"Stopped and disabled the service for {service.folder}; your files and history stay")
        with suppress(PyvcsError, OSError):  # The repository may be gone.
            _warn_of_unsent_work(Replica.open(service.folder, search=False), arguments)
    else:
        info(f"No service is installed for {service.folder}")
    return DONE


def _warn_of_unsent_work(replica: Replica, arguments: Sequence[str]) -> None:
    """Say what only this machine has. The service's log has it, too, but you may wipe the disk."""
    state = WATCHER.read(replica.backend)
    remote = next((word for word in arguments if not _is_option(word)), None)
    for warning in unsent_work_warnings(replica, remote, commits=state.commits):
        info(f"warning: {warning}; start the watcher again to retry")
    if state.skipped:
        paths = some_paths(sorted(state.skipped))
        info(f"warning: the watcher has held back {paths}; `pyvcs status` says why")


def has_lost_service(replica: Replica) -> bool:
    """Return whether the repository was moved, and its service still watches the former path."""
    return service_before_move(replica) is not None


def restart_command(replica: Replica) -> str | None:
    """Return the command that starts the service of the repository, or None if it has none."""
    service = service_of(replica)
    return f"systemctl --user restart {service.name}" if service.is_installed else None
