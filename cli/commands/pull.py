"""`pyvcs pull`: fetch, and then merge or rebase, as in git."""

from collections.abc import Sequence

import click

from pyvcs.cli.commands.fetch import fetch_and_report, remote_to_fetch
from pyvcs.cli.commands.merge import print_merge
from pyvcs.cli.exit_codes import CONFLICTS, DONE, NEEDS_ATTENTION
from pyvcs.cli.format.json import assumed_shape, conflict_shape, oid_shape
from pyvcs.cli.output import info, write, write_json
from pyvcs.cli.parser.parameters import (
    git_defaults,
    quiet_option,
    remote_argument,
    unrelated_option,
)
from pyvcs.cli.reports.pick import report_picks
from pyvcs.cli.reports.sync import step_shape
from pyvcs.cli.session import Session
from pyvcs.hooks import Hooks, deploy
from pyvcs.merge.conflicts.conflict import OpenConflict
from pyvcs.queries.commit_files import some_commits
from pyvcs.replica import Replica
from pyvcs.sync.fetch import check_no_refspec
from pyvcs.sync.pull import PullPlan, plan_pull, pull_by_merge, pull_by_rebase


@click.command("pull")
@remote_argument
@click.argument("branch", required=False)
@click.option("--ff-only", is_flag=True, help="Only fast-forward, or fail.")
@click.option(
    "-r", "--rebase/--no-rebase", default=None, help="Put your unsent commits on top of theirs."
)
@click.option("--no-verify", is_flag=True, help="Skip the pre-sync and pre-rebase hooks.")
@unrelated_option("Pull")
@quiet_option
@click.option("--json", "as_json", is_flag=True, help="Print the changes as JSON.")
@click.option("--autostash", is_flag=True, hidden=True)
@git_defaults("--ff", "--no-edit", "--prune", "--tags")
@click.pass_obj
def pull_command(
    session: Session,
    remote_name: str | None,
    branch: str | None,
    ff_only: bool,
    rebase: bool | None,
    no_verify: bool,
    allow_unrelated: bool,
    as_json: bool,
    autostash: bool,
) -> int:
    """Fetch, and merge origin/BRANCH into the current branch.

    REMOTE is a remote's name (default: origin), a path, HOST:PATH or a URL. BRANCH is by default
    the one of the same name. No other branch changes. At a conflict, it stops with exit code 1, as
    `pyvcs merge` does.

    \b
    Example:
      pyvcs pull --rebase
    """
    replica = session.replica
    before = replica.refs
    before.check_not_merging()
    remote = remote_to_fetch(session, remote_name, "pull")
    check_no_refspec(replica, remote, branch or "")
    hooks = Hooks(replica, verify=not no_verify)
    with hooks.around_sync(remote), replica.ref_store.one_command():
        fetched, notes = fetch_and_report(
            session,
            remote,
            allow_unrelated=allow_unrelated,
            as_json=as_json,
            to_merge=branch or before.position.branch,
        )
        # This comes after the fetch: as in git, a failure keeps what is fetched.
        plan = plan_pull(replica, remote, branch, rebase=rebase, ff_only=ff_only)
        if plan.is_rebase:
            conflicts = _rebase(replica, hooks, plan, as_json=as_json)
        else:
            conflicts = _merge(replica, plan, autostash=autostash, as_json=as_json)
    if as_json:
        merged = {
            "before": oid_shape(before.position.commit),  #: the commit before the pull
            "after": oid_shape(replica.refs.position.commit),  #: the commit after it
            "conflicts": [conflict_shape(conflict) for conflict in conflicts],
            "assumed": assumed_shape(session.assumed()),
        }
        write_json({**step_shape(remote, "fetched", fetched, notes), **merged})
    if problem := deploy(replica):
        info(f"warning: not deployed: {problem}")
        return NEEDS_ATTENTION
    return CONFLICTS if conflicts or fetched.lost or fetched.skipped else DONE


def _merge(
    replica: Replica, plan: PullPlan, *, autostash: bool, as_json: bool
) -> Sequence[OpenConflict]:
    outcome = pull_by_merge(replica, plan, autostash=autostash)
    if not as_json:
        print_merge(replica, outcome, [plan.name])
    return outcome.conflicts


def _rebase(
    replica: Replica, hooks: Hooks, plan: PullPlan, *, as_json: bool
) -> Sequence[OpenConflict]:
    dropped = plan.dropped
    hooks.before("pre-rebase", plan.revision)
    with hooks.after_move("post-rewrite"):
        picks = pull_by_rebase(replica, plan)
    if dropped:
        info(f"note: left out, because the remote has dropped: {some_commits(replica, dropped)}")
    if not as_json:
        report_picks(replica, picks)
        if dropped and not picks.created:
            write(f"Now at {picks.tip.short()}")
        elif not picks.created:
            is_same = picks.tip == picks.before
            tip = picks.tip.short()
            write("Already up to date" if is_same else f"Fast-forward to {tip}")
    return picks.conflicts
