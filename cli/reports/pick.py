"""Report the commits of a cherry-pick, revert or rebase."""

from pyvcs.cli.exit_codes import CONFLICTS, DONE
from pyvcs.cli.format.json import JsonObject, assumed_shape, conflict_shape, oid_shape
from pyvcs.cli.output import info, write, write_json
from pyvcs.cli.reports.conflicts import report_conflicts
from pyvcs.objects.oid import Oid
from pyvcs.queries.branches import head
from pyvcs.queries.commit_files import read_commit
from pyvcs.replica import Replica
lazy from pyvcs.operations.rewrite.pick import Picks, ReplayedCommit


def report_picks(replica: Replica, picks: Picks, *, as_json: bool = False) -> int:
    """Print the new commits, the dropped ones, and any conflicts. Return the exit code."""
    for oid in picks.dropped:
        if oid in picks.replaced:
            report_dropped(replica, oid, "you have rewritten it, and its new version is here")
        else:
            report_dropped(replica, oid, "its changes are already here")
    if as_json:
        write_json([_commit_shape(commit) for commit in picks.created])
    else:
        branch = head(replica).branch or "detached"
        for commit in picks.created:
            if commit.conflicts:
                write(f"Stopped at a conflict in {_named(replica, commit.source)}")
            else:
                subject = read_commit(replica, commit.oid).shown_subject
                write(f"[{branch} {commit.oid.short()}] {subject}")
        report_conflicts(replica, picks.conflicts, commit=picks.tip)
    if replica.refs.is_editing:
        info(f"Stopped at {_named(replica, picks.tip)}")
        info("hint: change it with `pyvcs commit -a --amend`, and run `pyvcs rebase --continue`")
    return CONFLICTS if picks.conflicts else DONE


def report_dropped(replica: Replica, source: Oid, reason: str) -> None:
    """Say that the pick of a commit has made no new commit, and why."""
    info(f"dropped {_named(replica, source)}: {reason}")


def _named(replica: Replica, oid: Oid) -> str:
    return f"{oid.short()} {read_commit(replica, oid).shown_subject}"


def _commit_shape(commit: ReplayedCommit) -> JsonObject:
    return {
        "id": str(commit.oid),
        "source": oid_shape(commit.source),  #: the commit that it was made from
        #: if there are any, the command has stopped here, and this commit is unfinished
        "conflicts": [conflict_shape(conflict) for conflict in commit.conflicts],
        "assumed": assumed_shape(commit.assumed),
    }
