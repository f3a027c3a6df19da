"""`pyvcs heads`: list the heads of a branch."""

import click

from pyvcs.cli.format.json import commit_shape, oid_shape
from pyvcs.cli.output import write_data, write_json
from pyvcs.cli.session import Session
from pyvcs.errors import RevisionUnknown, Usage
from pyvcs.operations.tag import tags_at
from pyvcs.queries.branches import branches, branches_at, head, heads, tip
from pyvcs.queries.commit_files import read_commit
from pyvcs.queries.id_in_git import shown_id


@click.command("heads")
@click.argument("branch", required=False)
@click.option("--json", "as_json", is_flag=True, help="Print branch, tip and heads as JSON.")
@click.pass_obj
def heads_command(session: Session, branch: str | None, as_json: bool) -> None:
    """List the heads of a branch (by default the current one).

    A branch usually has one head. If people commit to it on different replicas at the same time,
    it has several; its tip is then their automatic merge.

    \b
    Example:
      pyvcs heads main --json
    """
    replica = session.replica
    name = branch or head(replica).branch
    if name is None:
        raise Usage("you are not on a branch; name one")
    if branch is not None and branch not in branches(replica):
        raise RevisionUnknown(f"there is no branch {branch!r}", hint="`pyvcs branch` lists them")
    commits = [(oid, read_commit(replica, oid)) for oid in heads(replica, name)]
    if as_json:
        shapes = [
            commit_shape(oid, commit, branches_at(replica, oid), tags_at(replica, oid))
            for oid, commit in commits
        ]
        #: `heads` is a list of [commits](#commit-object)
        write_json({"branch": name, "tip": oid_shape(tip(replica, name)), "heads": shapes})
        return
    for oid, commit in commits:
        write_data(f"{shown_id(replica, oid)} {commit.shown_subject}")
