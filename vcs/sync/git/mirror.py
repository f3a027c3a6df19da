"""Move commits to and from a git host, through a hidden bare repository.

The mirror is only a cache. It has a ref for each tip of the host, which is named after our oid.
Each address has its own, or one host could name a commit of another, and so have us merge it.
"""

import os
from collections.abc import Collection, Iterator, Mapping
from contextlib import contextmanager
from pathlib import Path
from tempfile import TemporaryDirectory

from pyvcs.errors import FilterMismatch, InvalidObject, ObjectMissing, Refused, Usage
from pyvcs.git.git_objects import Sha
from pyvcs.git.run_git import GitRepository
from pyvcs.objects.kind import Kind
from pyvcs.objects.oid import Oid
from pyvcs.refs.names import HEADS, TAGS
from pyvcs.refs.ref import TAG_PREFIX, check_ref_name
from pyvcs.replica import Replica
from pyvcs.state.git_hosts import delete_mirror, host_key, mirror_lock
from pyvcs.state.location import MIRRORS
from pyvcs.sync.git.export_git import exporting
from pyvcs.sync.git.host import Host, PushResult, url_for_git
from pyvcs.sync.git.import_git import importing
from pyvcs.sync.timeout import timeout_seconds
from pyvcs.transaction import transaction

_TIPS = "refs/tips/"


@contextmanager
def open_mirror(
    replica: Replica, address: str, token: str | None, *, is_watcher: bool
) -> Iterator[Mirror]:
    """Lock and yield the mirror. A replica without a folder of yours gets a temporary one."""
    url = url_for_git(address, start=replica.root or os.curdir)
    if replica.directory is None or not replica.is_trusted:
        with TemporaryDirectory(prefix="pyvcs-") as folder:
            yield Mirror(replica, _repository_at(Path(folder)), url, token, is_watcher=is_watcher)
        return
    key = host_key(address)
    mirror = os.path.join(replica.directory, MIRRORS, key)
    with mirror_lock(replica.directory, key, "sync with git"):
        try:
            yield Mirror(replica, _repository_at(Path(mirror)), url, token, is_watcher=is_watcher)
        except FilterMismatch:
            delete_mirror(mirror)  # We have just fetched what the filter removed.
            raise


def _repository_at(folder: Path) -> GitRepository:
    git = GitRepository(str(folder), is_named=True)
    locks = ("*.lock", "refs/*/*.lock", "reftable/*.lock")
    for stale in [path for pattern in locks for path in folder.glob(pattern)]:
        stale.unlink()  # of a git that was killed, since we hold the lock
    head = folder / "HEAD"
    is_whole = all((folder / name).exists() for name in ("objects/info", "refs", "HEAD"))
    if not (is_whole and head.read_bytes().startswith(b"ref: refs/")):
        folder.mkdir(parents=True, exist_ok=True)
        head.unlink(missing_ok=True)
        git.run("init", "--quiet", "--bare", "--template=", "--object-format=sha1", ".")
    return git


class Mirror:
    """Our copy of one host. `tips` are its branches and `tag:NAME`; `shas` has their git hashes."""

    def __init__(
        self,
        replica: Replica,
        git: GitRepository,
        url: str,
        token: str | None,
        *,
        is_watcher: bool = False,
    ) -> None:
        self.replica = replica
        self.git = git
        self.host = Host(git, url, token, timeout_seconds(replica.config), is_watcher=is_watcher)
        self.tips: dict[str, Oid] = {}
        self._kept = git.refs(_TIPS)
        self.shas = {Oid.from_hex(ref.removeprefix(_TIPS)): sha for ref, sha in self._kept.items()}

    def fetch(self, listed: Mapping[str, Sha], *, needed: Collection[str]) -> None:
        """Set `tips` to the listed refs of the host, and import the commits that we lack.

        A ref that we can't take is skipped with a warning, unless it is a `needed` branch.
        """
        listed = {name: sha for name, sha in listed.items() if self._has_valid_name(name)}
        known = {sha: oid for oid, sha in self.shas.items() if self.replica.store.has(oid)}
        targets = {name: known[sha] for name, sha in listed.items() if sha in known}
        if new := {name: sha for name, sha in listed.items() if sha not in known}:
            self.host.fetch(new.values(), self.replica.progress)
            first = {name: new.pop(name) for name in list(new) if _our_name(name) in needed}
            targets |= self._import(first) | self._import_or_skip(new)
        try:
            self.replica.notice_guard.check_joining(targets.values())
        except Refused as error:  # The usual hint would apply the filter of a stranger.
            error.set_hint("clone the git repository again, and copy your unsent work there")
            raise
        targets = {name: oid for name, oid in targets.items() if self._has_valid_kind(name, oid)}
        self.shas |= {oid: listed[name] for name, oid in targets.items()}
        self.tips = {_our_name(name): oid for name, oid in targets.items()}
        self._keep_tips()

    def _has_valid_name(self, full_name: str) -> bool:
        try:
            check_ref_name(full_name.split("/", 2)[2])
        except Usage as error:
            self.replica.warn(f"{full_name!r} is skipped: {error.message}")
            return False
        return True

    def _has_valid_kind(self, full_name: str, target: Oid) -> bool:
        if full_name.startswith(HEADS) and self.replica.store.kind(target) is not Kind.COMMIT:
            self.replica.warn(f"{full_name!r} is skipped: it is not a commit")
            return False
        return True

    def _import_or_skip(self, refs: Mapping[str, Sha]) -> dict[str, Oid]:
        """Import refs. If that fails, find the ones to skip by halving."""
        try:
            return self._import(refs)
        except (FilterMismatch, InvalidObject, ObjectMissing) as error:
            pairs = list(refs.items())
            if len(pairs) == 1:
                self.replica.warn(f"{pairs[0][0]!r} is skipped: {error.message}")
                return {}
        return self._import_or_skip(dict(pairs[::2])) | self._import_or_skip(dict(pairs[1::2]))

    def _import(self, refs: Mapping[str, Sha]) -> dict[str, Oid]:
        if not refs:
            return {}
        # A shallow host can name parents that it never sent. We must not supply them ourselves.
        check = ("rev-list", "--objects", "--quiet", "--stdin", "--not", "--all")
        if self.git.attempt(*check, stdin="\n".join(refs.values()).encode()).code:
            hint = "if it is a shallow clone, run `git fetch --unshallow` there"
            raise ObjectMissing("the git repository has sent an incomplete history", hint=hint)
        with transaction(self.replica, "sync"):
            old_packs = set(self.replica.store.packs)
            with importing(self.replica, self.git) as importer:
                commit_count = importer.commits(refs.values())
                targets, skipped = importer.refs(refs)
            # Git hands us each version of a file whole, and only a repack compresses them against
            # each other. `GitConnection.receive` repacks a repository without branches as a whole.
            if commit_count > 1 and self.replica.refs.tips:
                self.replica.repacker.merge(self.replica.store.packs.keys() - old_packs)
        for note in (*skipped, *importer.rename_notes(targets)):
            self.replica.warn(note)
        return targets

    def _keep_tips(self) -> None:
        wanted = {f"{_TIPS}{oid}": self.shas[oid] for oid in self.tips.values()}
        if wanted != self._kept:
            self.git.move_refs(before=self._kept, after=wanted)
            self.git.attempt("-c", "gc.autoDetach=false", "gc", "--auto", "--quiet")
            self._kept = wanted

    def new_commits(self, targets: Collection[Oid]) -> list[Oid]:
        """Return the commits below these commits or tags that the host lacks, parents first."""
        wants, haves = map(self.replica.store.commits_of, (targets, self.tips.values()))
        return list(self.replica.history.missing(wants=wants, haves=haves))

    def export(self, targets: Collection[Oid]) -> None:
        """Give the mirror these commits or tags, and add them to `shas`."""
        store, history = self.replica.store, self.replica.history
        wants = store.commits_of(targets)
        new = self.new_commits(targets)
        if roots := [oid for oid in new if not history.graph.parents(oid)]:
            self._check_not_filtered_there(roots)
        parents = (parent for oid in new for parent in history.graph.parents(oid))
        with exporting(self.replica, self.git) as export:
            for oid in {*wants, *parents}.difference(new):
                export.shas[oid] = export.hashes.sha(oid) or ""
            for oid in new:
                export.commit(oid)
            self.shas |= {oid: export.tag(oid) for oid in (*new, *targets)}

    def _check_not_filtered_there(self, roots: Collection[Oid]) -> None:
        """Raise Refused if the host has a filtered form of a history that begins at these roots."""
        stored = self.replica.notice_guard.stored()
        copies = {stored[root].copy for root in roots if root in stored}
        if any(self._host_has(root) for root, notice in stored.items() if notice in copies):
            raise Refused(
                "the git repository has a filtered history, and this would send the old one",
                hint="clone it again, and copy your unsent work into that clone",
            )

    def _host_has(self, commit: Oid) -> bool:
        tips = self.replica.store.commits_of(self.tips.values())
        return any(self.replica.history.is_ancestor(commit, tip) for tip in tips)

    def push(self, updates: Mapping[str, Oid | None], *, may_force: Collection[str]) -> PushResult:
        """Set or delete exported refs."""
        moves = {}
        for name, oid in updates.items():
            old = self.shas[self.tips[name]] if name in self.tips else ""
            new = self.shas[oid] if oid else ""
            if old and new and name not in may_force:
                self.git.run("merge-base", "--is-ancestor", old, new)  # Not even a bug may force.
            moves[_git_name(name)] = (old, new)
        result = self.host.push(moves)
        if result.is_done:
            self.tips = {name: oid for name, oid in {**self.tips, **updates}.items() if oid}
            self._keep_tips()
        return result


def _our_name(name: str) -> str:
    is_tag = name.startswith(TAGS)
    return TAG_PREFIX + name.removeprefix(TAGS) if is_tag else name.removeprefix(HEADS)


def _git_name(name: str) -> str:
    return TAGS + name.removeprefix(TAG_PREFIX) if name.startswith(TAG_PREFIX) else HEADS + name
