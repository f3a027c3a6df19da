"""Detect commits that a forced push removed from a git host, so that syncs don't resend them."""

from collections.abc import Collection, Mapping

from pyvcs.objects.oid import Oid
from pyvcs.queries.remotes import fetched_tips
from pyvcs.refs.ref import Refs
from pyvcs.replica import Replica
from pyvcs.state.git_hosts import GIT_HOSTS, SeenHost, host_key
from pyvcs.state.remote import Git


def record_host(replica: Replica, address: str, theirs: Refs, *, sent: Collection[str]) -> None:
    """Record the branch tips of a git host, and the commits that forced pushes have removed there.

    `sent` lists the branches that we have just pushed ourselves. The commits of a deleted branch
    don't count as removed, since branches are routinely deleted after a pull request. We still
    remember the tip of a deleted shared branch, in case it is recreated with fewer commits.
    """
    key, only_in, ours = host_key(address), replica.shared.compare.only_in, replica.refs
    tips = {name: ref.oids[0] for name, ref in {**theirs.branches, **theirs.pushed}.items()}
    fetched = fetched_tips(replica, Git(address))

    def updated(hosts: Mapping[str, SeenHost]) -> Mapping[str, SeenHost]:
        old = hosts.get(key, SeenHost(fetched))  # `remote set-url` keeps what we have fetched.
        lost: set[Oid] = set()
        regained: set[Oid] = set()
        for name, seen in old.tips.items():
            # No ref keeps a tip that only a push has seen, so a gc may have removed it.
            before = seen if replica.store.has(seen) else fetched.get(name, seen)
            if tips.get(name, before) == before:
                continue
            is_shared = name in theirs.branches
            if is_shared:
                regained.update(only_in([tips[name]], [before]))
            if name not in sent:
                lost.update(only_in([before], [tips[name]] if is_shared else tips.values()))
        kept = {name: tip for name, tip in old.tips.items() if ours.shared(name).heads}
        new = SeenHost(kept | tips, (old.dropped - regained) | lost)
        return {**hosts, key: new} if tips else hosts

    GIT_HOSTS.update(replica.backend, updated)


def has_seen_host(replica: Replica) -> bool:
    """Return whether we have ever seen a branch on a git host, at any address."""
    return bool(GIT_HOSTS.read(replica.backend))


def dropped_by_hosts(replica: Replica) -> set[Oid]:
    """Return all commits that we saw forced pushes remove from git hosts."""
    return {oid for host in GIT_HOSTS.read(replica.backend).values() for oid in host.dropped}


def dropped_by_host(
    replica: Replica, *, ours: Collection[Oid], theirs: Collection[Oid]
) -> list[Oid]:
    """Return the commits in `theirs..ours` that a forced push has removed from a git host."""
    dropped = dropped_by_hosts(replica)
    only_here = replica.shared.compare.only_in(ours, theirs) if dropped else ()
    return [oid for oid in only_here if oid in dropped]
