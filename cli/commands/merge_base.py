"""`pyvcs merge-base`: find the best common ancestors of commits."""

import click

from pyvcs.cli.exit_codes import ANSWER_IS_NO, DONE
from pyvcs.cli.output import write_data, write_json
from pyvcs.cli.session import Session
from pyvcs.errors import Usage
from pyvcs.queries.revision import is_ancestor, merge_bases, relation, resolve_commit


@click.command("merge-base")
@click.argument("revisions", nargs=-1, required=True, metavar="A B...")
@click.option("-a", "--all", "show_all", is_flag=True, help="Print all merge bases, not only one.")
@click.option(
    "--is-ancestor",
    "test_ancestry",
    is_flag=True,
    help="Exit with 0 if A is an ancestor of B, else with 1.",
)
@click.option("--json", "as_json", is_flag=True, help="Print the merge bases as JSON.")
@click.pass_obj
def merge_base_command(
    session: Session,
    revisions: tuple[str, ...],
    show_all: bool,
    test_ancestry: bool,
    as_json: bool,
) -> int:
    """Find the merge bases (best common ancestors) of commits.

    The exit code is 1 if there is no merge base. If you give several Bs, they count as one merged
    commit. If you give one, --json also says how A relates to it: before, after, equal or
    concurrent.

    \b
    Example:
      pyvcs merge-base --all main topic
    """
    if len(revisions) < 2 or (test_ancestry and len(revisions) > 2):
        raise Usage("give two revisions")
    replica = session.replica
    ours, *theirs = (resolve_commit(replica, revision) for revision in revisions)
    if test_ancestry:
        answer = is_ancestor(replica, ours, theirs[0])
        if as_json:
            write_json({"is_ancestor": answer})  #: the only field with `--is-ancestor`
        return DONE if answer else ANSWER_IS_NO
    bases = merge_bases(replica, ours, *theirs)
    shown = bases if show_all else bases[:1]
    if as_json:
        related = relation(replica, ours, theirs[0]).value if len(theirs) == 1 else None
        #: The first commit is `before`, `after`, `equal` or `concurrent` to the second. With more
        #: than two commits, `relation` is null.
        write_json({"merge_bases": [str(oid) for oid in shown], "relation": related})
    else:
        for oid in shown:
            write_data(str(oid))
    return DONE if bases else ANSWER_IS_NO
