"""The rules that a watcher writes into a new folder, and a history that has nothing else.

An empty folder gets such a *blank* history if it can't reach the others at first, as after a typo
in an address. It is as good as none, so it may join another history like a new folder.
"""

from pyvcs.ext.watch.machines import is_machine, lists_one_of_ours
from pyvcs.merge.file_format import RULES_PATH
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.tree_files import file_at, files_of
from pyvcs.operations.status import status
from pyvcs.operations.steps.commit_contents import NewEdit, commit_one
from pyvcs.replica import Replica
from pyvcs.state.remote import Remote
from pyvcs.sync.connect import preview
from pyvcs.sync.connection import ConnectOptions
from pyvcs.sync.transfer.merge_refs import heads_of
from pyvcs.transaction import transaction

RULES = b"""\
# Two edits of one line of your notes merge, if they change different sentences.
version = 1

[[file]]
path = "*.md"
driver = "sentences"

[[file]]
path = "*.txt"
driver = "sentences"
"""


def is_blank(replica: Replica) -> bool:
    """Return whether there are commits, but neither they nor the folder have more than `RULES`."""
    store = replica.store
    if not (replica.has_worktree and replica.refs.current_tip):
        return False
    has_only_rules = all(
        path == RULES_PATH and store.blob_up_to(file.oid, len(RULES)) == RULES
        for commit in replica.history.latest_first(store.commits_of(heads_of(replica.refs)))
        for path, file in files_of(store, store.commit(commit).tree)
    )
    return has_only_rules and status(replica).is_clean


def prepare_blank_to_join(replica: Replica, remote: Remote, options: ConnectOptions) -> bool:
    """Return whether we may join the unrelated history of `remote` without asking anybody.

    If so, first delete our rules unless it has the same, or they would change those of everybody.
    """
    if not is_blank(replica):
        return False
    if is_machine(replica, remote) and not lists_one_of_ours(replica, remote):
        return False
    theirs = preview(replica, remote, options._replace(allow_unrelated=True, shares_peers=False))
    their_heads = theirs.shared(replica.refs.position.branch or "").oids
    if not their_heads:  # We would stay on an empty branch, and add that to theirs.
        return False

    def rules_at(commit: Oid) -> object:
        return file_at(replica.store, replica.store.commit(commit).tree, RULES_PATH)

    with transaction(replica, "commit") as tx:
        tip = tx.refs.current_tip
        ours = tip and rules_at(tip)
        if ours and any(rules_at(head) != ours for head in their_heads):
            commit_one(replica, tx, NewEdit("Use the rules of the others", {RULES_PATH: None}))
    return True
