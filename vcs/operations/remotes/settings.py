"""Add, rename, remove and look up remotes, which are stored in the `remote.NAME.*` settings."""

import os
import re
from contextlib import suppress
from dataclasses import replace
from shlex import quote

from pyvcs.arguments import FilePath, path_bytes
from pyvcs.errors import Corrupt, NotARepository, NotFound, Refused, Usage
from pyvcs.objects.backends.folder import ForeignFolder
from pyvcs.queries.remotes import remotes, upstream, upstream_or_default
from pyvcs.refs.ref import check_ref_name
from pyvcs.replica import ForeignReplica, Replica
from pyvcs.state.address_secrets import check_no_secret
from pyvcs.state.location import RepositoryLocation, is_git_folder
from pyvcs.state.remote import Bucket, Git, LocalPath, Remote, Ssh, parse_remote, remote_urls
from pyvcs.state.remote_state import RemoteState, forget_remote
from pyvcs.state.trust import peer_folder


def remote_called(replica: Replica, name: str) -> Remote | None:
    """Return the remote with this name, or None."""
    return next((remote for remote in remotes(replica) if remote.name == name), None)


def find_remote(replica: Replica, name_or_address: str) -> Remote:
    """Return the remote with this name, or else the one at this path or URL."""
    named = remote_called(replica, name_or_address)
    return named or parse_remote(name_or_address)


def add_remote(replica: Replica, name: str, url: str) -> None:
    """Add a remote to the settings. A relative path is relative to this repository.

    Raises Refused if the name is taken, and Usage if it is invalid or the URL contains a secret.
    """
    _check_new_name(replica, name)
    replica.config.set(f"remote.{name}.url", url)


def _check_new_name(replica: Replica, name: str) -> None:
    if "." in check_ref_name(name):
        raise Usage(f"the name of a remote can't contain a dot: {name!r}")
    if remote_called(replica, name) is not None:
        raise Refused(
            f"the remote {name!r} already exists",
            hint=f"use another name; `pyvcs remote set-url {quote(name)} URL` changes its address",
        )


def _existing_remote(replica: Replica, name: str) -> Remote:
    remote = remote_called(replica, name)
    if remote is None:
        raise NotFound(f"there is no remote {name!r}", hint="`pyvcs remote` lists them")
    return remote


def remove_remote(replica: Replica, name: str) -> None:
    """Remove a remote's settings. Raises NotFound if it is unknown, and Refused if it is global.

    Its encryption key stays in the settings, because it may be the only copy. Its state stays if
    a later push to that address needs it, so as not to restore what a forced push has removed.
    """
    remote, setting = _existing_remote(replica, name), f"remote.{name}.url"
    try:
        replica.config.unset(setting)
    except NotFound:
        raise Refused(
            f"the remote {name!r} is in your global settings",
            hint=f"`pyvcs config --global --unset {quote(setting)}` removes it everywhere",
        ) from None
    state = RemoteState.load(replica.backend, remote.state_key)
    if not (state and (state.pushed or any(state.dropped.values()))):
        forget_remote(replica.backend, remote.state_key)
    for field in ("pyvcs", "watch"):
        with suppress(NotFound):
            replica.config.unset(f"remote.{name}.{field}")


def rename_remote(replica: Replica, old: str, new: str) -> None:
    """Rename a remote, moving its settings and updating the branches that track it.

    Raises NotFound for an unknown remote, and Refused if the new name has settings already.
    """
    _existing_remote(replica, old)
    _check_new_name(replica, new)
    config = replica.config
    fields = ("key", "token", "pyvcs", "watch", "url")  # So no URL is ever without its key.
    values = {field: config.get(f"remote.{old}.{field}") for field in fields}
    if values["watch"] is not None:  # An editor may have stored "yes", which counts as false.
        values["watch"] = values["watch"] is True
    for field, value in values.items():
        setting = f"remote.{new}.{field}"
        if config.get(setting) not in (None, value):  # such as the key of a removed remote
            hint = f"use another name, or run `pyvcs config --unset {quote(setting)}`"
            raise Refused(f"{setting} is already set", hint=hint)
    for field, value in values.items():
        if value is not None:
            config.set(f"remote.{new}.{field}", value)
    keys = (re.fullmatch(r"branch\.(.+)\.remote", key) for key, _ in config.items())
    for branch in {*replica.refs.tips, *(key[1] for key in keys if key)}:  # also deleted ones
        if upstream_or_default(replica, branch) == old:
            set_upstream(replica, branch, new)
    for field in reversed(fields):
        with suppress(NotFound):
            config.unset(f"remote.{old}.{field}")


def set_remote_url(replica: Replica, name: str, url: str) -> None:
    """Change the URL of a remote, keeping its encryption key and remote-tracking branches.

    The access token is removed if the URL is on a different server. Raises NotFound for an unknown
    remote, and Usage if the URL contains a secret. Raises Refused if the remote is encrypted, and
    the new URL doesn't support encryption.
    """
    old, config = _existing_remote(replica, name), replica.config
    check_no_secret(url)
    can_encrypt = isinstance(parse_remote(url), LocalPath | Bucket)
    if config.get(f"remote.{name}.key") is not None and not can_encrypt:
        raise Refused(
            f"the remote {name!r} is encrypted, but {url} would get your files as plain text",
            hint=f"if you want that, run `pyvcs remote add NAME {quote(url)}`",
        )
    others = {remote.state_key for remote in remotes(replica) if remote.name != name}
    config.set(f"remote.{name}.url", url)
    _move_state(replica, old.state_key, _existing_remote(replica, name).state_key, in_use=others)


def _move_state(replica: Replica, old: str, new: str, *, in_use: set[str]) -> None:
    """Move a remote's last known state to its new URL, so that forced pushes are still detected."""
    state = RemoteState.load(replica.backend, old)
    if state is None or old == new:
        return
    if new not in in_use:
        own = RemoteState.load(replica.backend, new) or state  # `remove_remote` may have kept one.
        dropped = {
            name: tuple(sorted({*state.dropped.get(name, ()), *own.dropped.get(name, ())}))
            for name in {*state.dropped, *own.dropped}
        }
        replace(own, negotiation=None, dropped=dropped).save(replica.backend, new)
    if old not in in_use:
        forget_remote(replica.backend, old)


def set_upstream(replica: Replica, branch: str, remote: str | None) -> None:
    """Choose the remote that a branch pulls from and pushes to. None removes the setting.

    The setting outlives its branch, which `undo` or a sync may bring back. A new branch resets it.
    """
    if remote is not None:
        replica.config.set(f"branch.{branch}.remote", remote)
    elif upstream(replica, branch):
        with suppress(NotFound):  # It may be in the settings of the user.
            replica.config.unset(f"branch.{branch}.remote")


def drop_stale_upstream(replica: Replica, branch: str) -> None:
    """Remove the upstream of a shared branch that has just arrived, unless it is shared there."""
    if name := upstream(replica, branch):
        state = RemoteState.load(replica.backend, find_remote(replica, name).state_key)
        if state is not None and not state.shares(branch):
            set_upstream(replica, branch, None)


def shares_more_than(replica: Replica, folder: FilePath, remote: Remote) -> bool:
    """Return whether a first sync with `remote` is being started from a subfolder.

    The user may then expect to share only `folder`, although a sync sends the whole repository.
    """
    if replica.root is None:
        return False
    if os.path.realpath(os.fsdecode(folder)) == os.path.realpath(replica.root):
        return False
    return RemoteState.load(replica.backend, remote.state_key) is None


def open_remote(replica: Replica, remote: LocalPath) -> Replica:
    """Open a remote that is a local path. Raises NotARepository if there is no repository there.

    Unless `safe.directory` lists the path, the result is an untrusted `ForeignReplica`, which gives
    access only to objects and refs.
    """
    path = remote.address
    folder = peer_folder(path, replica.environ)
    try:
        if isinstance(folder, ForeignFolder):
            return ForeignReplica(RepositoryLocation.at(path), folder.trust_hint)
        return Replica.open(folder.root, search=False)
    except Corrupt as error:
        raise Corrupt(f"{path}: {error.message}", hint="run `pyvcs fsck --repair` there") from None
    except NotARepository:
        check_not_git(path)
        if remote.name:
            raise NotARepository(
                f"the remote {remote.name!r} is at {path}, where there is no repository now",
                hint="if it is on a drive, connect it; `pyvcs remote` lists all remotes",
            ) from None
        known = ", ".join(remote_urls(replica.config)) or "none yet"
        raise NotARepository(
            f"{path!r} is neither a remote (known: {known}) nor the folder of a repository",
            hint=url_hint(path)
            or "`pyvcs remote add NAME PATH` adds a remote, and `pyvcs init --folder PATH` creates"
            " a folder to sync through",
        ) from None


def check_not_git(path: str) -> None:
    """Raise NotARepository if `path` is a git repository, with a hint to use a `file://` URL."""
    if is_git_folder(path):
        raise NotARepository(
            f"{path} is a git repository, and git would run its hooks",
            hint=f"if you trust it, write {quote('file://' + os.path.abspath(path))}",
        )


def remote_name(remote: Remote | Replica) -> str:
    """Return the name of a remote for reports."""
    if isinstance(remote, Remote):
        return remote.name_or_address
    return "memory" if remote.location is None else remote.location.name


def url_hint(path: str) -> str:
    """Suggest an `http://` URL if `path` looks like HOST:PORT. Otherwise return "".

    >>> url_hint("localhost:8080"), url_hint("../notes")
    ('write http://localhost:8080/', '')
    """
    if re.fullmatch(r"[^/:]{2,}:[0-9]+(/.*)?", path):
        return f"write http://{path.rstrip('/')}/"
    return ""


def address_text(name: str, address: FilePath) -> str:
    """Convert a remote's URL or path to a string. `name` identifies the argument in a TypeError.

    `Path("./a:b")` loses its `./`, and would then be read as the SSH address HOST:PATH. So the
    prefix is added back for path objects.
    """
    text = os.fsdecode(path_bytes(name, address))
    if isinstance(address, os.PathLike) and isinstance(parse_remote(text), Ssh | Git):
        return os.path.join(os.curdir, text)
    return text
