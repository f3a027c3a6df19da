"""The git fields of a commit or a tag count only if they fit it.

Believing the hashes on your own branch would be faster, but peers commit there, too.
"""

import subprocess
import sys
from dataclasses import replace
from pathlib import Path

import pytest

from pyvcs.errors import RevisionUnknown
from pyvcs.git.git_commits import to_git
from pyvcs.git.git_ids import GitIds
from pyvcs.objects.commit import Commit
from pyvcs.objects.oid import Oid
from pyvcs.operations.branch import create_branch
from pyvcs.operations.merge.branches import merge
from pyvcs.operations.steps.heads import publish_object
from pyvcs.operations.tag import create_tag
from pyvcs.queries.commit_files import read_commit, read_file
from pyvcs.queries.revision import resolve_commit
from pyvcs.refs.ref import Ref
from pyvcs.replica import ForeignReplica, Replica
from pyvcs.state.location import RepositoryLocation
from pyvcs.sync.sync import sync
from pyvcs.transaction import transaction
from support.generators.git_histories import GitHistory, odd_history
from support.git_exchange import export_history, import_history
from support.heads import commit_changes
from support.people import ADA

pytestmark = pytest.mark.git


@pytest.fixture
def git(tmp_path: Path) -> GitHistory:
    history = GitHistory(tmp_path / "git")
    history.commit({"f": b"1\n"})
    return history


def imported(git: GitHistory) -> Replica:
    replica = Replica.in_memory()
    import_history(replica, git.folder)
    return replica


def cloned(replica: Replica) -> Replica:
    """Return a replica with the same commits, and without caches."""
    clone = Replica.in_memory()
    sync(clone, replica)
    return clone


def plant(replica: Replica, commit: Commit, branch: str = "side") -> Oid:
    oid = publish_object(replica, commit)
    create_branch(replica, branch, oid)
    return oid


def tree_with(git: GitHistory, *rows: tuple[bytes, bytes]) -> str:
    """Return a git tree. Each row has the mode with the name, and the content."""
    entries = [head + b"\0" + bytes.fromhex(git.put("blob", content)) for head, content in rows]
    return git.put("tree", b"".join(entries))


@pytest.mark.slow
@pytest.mark.parametrize("has_hash", [True, False])
@pytest.mark.parametrize(
    "field",
    [
        ("git-entry", b"100755 f\0Makefile"),
        ("git-entry", b"160000 f"),
        ("git-entry", b"nonsense f"),
        ("git-tree", b"\0nonsense"),
        ("git-commit", b"tree \xff\n\n"),
        ("git", b"\xff"),
    ],
)
def test_git_gets_the_files_that_you_see(
    git: GitHistory, field: tuple[str, bytes], has_hash: bool
) -> None:
    """Guard: The git fields of a commit or tag count only if they fit; see docs/formats/git.md.

    Not handled: Fetching a malformed git tree and pushing it again doesn't sanitize it, because we
    preserve git's hashes. A forbidden name such as `.pyvcs` appears as `git-1-NAME` here, but gets
    its original name back in git. Git may also take an unusual mode for a submodule. A submodule is
    an ordinary file here, so a commit made in git can pass for one that we pushed, if they differ
    only in whether a path is a submodule.
    """
    ours = imported(git)
    honest = read_commit(ours)
    forged = plant(ours, replace(honest, extra=(*honest.extra, field) if has_hash else (field,)))
    export_history(ours, git.folder)
    assert git.git("ls-tree", "side") == git.git("ls-tree", "main")
    assert resolve_commit(imported(git), "side") == forged


@pytest.mark.slow
@pytest.mark.parametrize("lie", ["name", "mode", "tree", "commit"])
def test_the_right_hash_of_other_files_does_not_fit(git: GitHistory, lie: str) -> None:
    ours = imported(git)
    head = {"name": b"100644 Makefile", "mode": b"120000 f"}.get(lie, b"100644 other")
    sha = git.raw_commit(tree_with(git, (head, b"1\n")), [])
    git.branch("described", sha)
    described = read_commit(imported(git), "described")
    field = {
        "name": ("git-entry", b"100644 f\0Makefile"),
        "mode": ("git-entry", b"120000 f"),
        "tree": ("git-tree", b"\0%s\0%s" % (head, bytes.fromhex(git.put("blob", b"1\n")))),
        "commit": ("git-commit", git.git("cat-file", "commit", sha).encode() + b"\n"),
    }[lie]
    plant(ours, replace(described, tree=read_commit(ours).tree, extra=(*described.extra, field)))
    exported = export_history(ours, git.folder)
    assert git.git("ls-tree", "side") == git.git("ls-tree", "main")
    assert export_history(ours, git.folder.with_name("new")).refs == exported.refs


def with_false_claim(git: GitHistory) -> Replica:
    """Return a replica whose `side` claims to be at git's new commit, but has another file."""
    ours = imported(git)
    evil = read_commit(ours, commit_changes(ours, "evil", {"f": b"evil"}, author=ADA))
    git.commit({"f": b"good"})
    plant(ours, replace(read_commit(imported(git)), tree=evil.tree))
    return ours


@pytest.mark.slow
def test_a_claimed_hash_publishes_no_other_branch_of_git(git: GitHistory) -> None:
    ours = with_false_claim(git)
    export_history(ours, git.folder)
    assert git.git("show", "side:f") == "evil"


@pytest.mark.slow
@pytest.mark.parametrize("is_on_main", [True, False])
def test_a_claimed_hash_replaces_no_commit_of_an_import(git: GitHistory, is_on_main: bool) -> None:
    ours = with_false_claim(git)
    if is_on_main:
        merge(ours, "side")
    git.git("tag", "v2")
    sha = git.git("rev-parse", "v2")
    with pytest.raises(RevisionUnknown):
        resolve_commit(ours, sha)
    import_history(ours, git.folder)
    assert read_file(ours, "v2", "f") == read_file(ours, sha, "f") == b"good"


@pytest.mark.slow
def test_a_true_copy_of_a_commit_does_not_fit_on_a_false_parent(git: GitHistory) -> None:
    ours = with_false_claim(git)
    sha = git.commit({"f": b"1\n"})
    parent = resolve_commit(ours, "side")
    plant(ours, replace(read_commit(imported(git)), parents=(parent,)), "child")
    with pytest.raises(RevisionUnknown):
        resolve_commit(ours, sha)


@pytest.mark.slow
def test_a_tag_leads_to_the_same_commit_in_git(git: GitHistory) -> None:
    ours = imported(git)
    private = git.raw_commit(tree_with(git), [])
    [honest] = create_tag(ours, "v1", message="release").heads
    raw = b"object %s\ntype commit\ntag v1\n\n" % private.encode()
    forged = publish_object(ours, replace(ours.store.tag(honest), extra=(("git-tag", raw),)))
    with transaction(ours, "tag") as tx:
        tx.commit(tx.refs.with_tag("v1", Ref().moved([forged])), "tag v1")
    export_history(ours, git.folder)
    assert git.git("rev-parse", "v1^{}") == git.git("rev-parse", "main")


@pytest.mark.slow
def test_a_replaced_name_is_not_taken_for_the_file_of_that_name_in_git(git: GitHistory) -> None:
    tree = tree_with(git, (b"100644 .pyvcs", b"shown"), (b"100644 git-1-pyvcs", b"evil"))
    git.branch("main", git.raw_commit(tree, []))
    git.git("config", "core.bare", "true")
    ours = imported(git)
    commit_changes(ours, "copy", {"Makefile": b"shown"}, author=ADA)
    export_history(ours, git.folder)
    assert git.git("show", "main:Makefile") == "shown"


@pytest.mark.slow
def test_every_odd_commit_and_tag_fits_in_a_clone(tmp_path: Path) -> None:
    git = odd_history(tmp_path / "odd")
    twice = tree_with(git, (b"100644 x", b"1"), (b"100644 x", b"2"))
    git.branch("same-name-twice", git.raw_commit(twice, []))
    tag = f"object {git.git('rev-parse', 'main')}\ntype commit\ntag old\n\nno tagger\n"
    git.git("tag", "old", git.put("tag", tag.encode()))
    ours = imported(git)
    assert export_history(cloned(ours), tmp_path / "back").refs == git.refs()
    assert export_history(cloned(ours), git.folder).commits == 0


@pytest.mark.slow
def test_a_git_commit_cannot_pose_as_the_export_of_an_imported_one(git: GitHistory) -> None:
    twin = to_git(read_commit(imported(git)), git.git("rev-parse", "main^{tree}"), (), ())
    git.branch("twin", git.put("commit", twin))
    assert export_history(cloned(imported(git)), git.folder.with_name("back")).refs == git.refs()


@pytest.mark.slow
def test_what_git_made_of_our_merge_with_a_submodule_fits_in_a_clone(git: GitHistory) -> None:
    git.git("update-index", "--add", "--cacheinfo", f"160000,{'1' * 40},d/sub")
    git.git("commit", "--quiet", "--message", "submodule")
    ada, bob = imported(git), imported(git)
    commit_changes(ada, "a", {"d/a": b"1"}, author=ADA)
    commit_changes(bob, "b", {"d.b": b"1"}, author=ADA)
    sync(ada, bob)
    export_history(ada, git.folder)
    assert git.git("ls-tree", "main", "d/sub").startswith("160000")
    git.branch("on-top", git.raw_commit(tree_with(git), [git.git("rev-parse", "main")]))
    git.git("commit", "--quiet", "--amend", "--message", "amended")
    assert export_history(cloned(imported(git)), git.folder.with_name("back")).refs == git.refs()


@pytest.mark.slow
def test_a_clone_shows_progress_while_it_checks_the_history_once(git: GitHistory) -> None:
    sha = git.commit({"f": b"2\n"})
    ours = cloned(imported(git))
    steps = []
    ours.progress = lambda *step: steps.append(step)
    assert resolve_commit(ours, sha) == resolve_commit(ours, sha[:12])
    assert steps == [("checking git ids", 1, 2), ("checking git ids", 2, 2)]


@pytest.mark.slow
def test_the_progress_counts_a_commit_below_both_sides_of_a_merge_once(git: GitHistory) -> None:
    base = git.git("rev-parse", "main")
    sides = [git.raw_commit(tree_with(git, (b"100644 f", text)), [base]) for text in (b"a", b"b")]
    sha = git.raw_commit(tree_with(git), sides)
    git.branch("merged", sha)
    ours = cloned(imported(git))
    steps = []
    ours.progress = lambda _step, done, total: steps.append((done, total))
    assert resolve_commit(ours, sha) == resolve_commit(ours, "merged")
    assert steps == [(1, 4), (2, 4), (3, 4), (4, 4)]


CTRL_C_AFTER_TWO_COMMITS = """
import signal, sys
from pyvcs.queries.revision import resolve_commit
from pyvcs.replica import Replica

def interrupt(step, done, total):
    if step in ("checking git ids", "exporting commits") and done == 2:
        signal.raise_signal(signal.SIGINT)

signal.signal(signal.SIGINT, signal.default_int_handler)  # what runs in the background ignores it
folder, function, argument = sys.argv[1:]
replica = Replica.open(folder)
replica.progress = interrupt
globals()[function](replica, argument)
"""


@pytest.mark.slow
@pytest.mark.parametrize(
    "function",
    [
        "resolve_commit",
    ],
)
def test_a_clone_continues_its_check_after_ctrl_c(
    git: GitHistory, tmp_path: Path, function: str
) -> None:
    shas = [git.commit({"f": b"%d\n" % number}) for number in range(2, 6)]
    folder = tmp_path / "clone"
    sync(Replica.init(folder, bare=True), imported(git))
    argument = shas[-1] if function == "resolve_commit" else git.folder
    stopped = subprocess.run(
        [sys.executable, "-c", CTRL_C_AFTER_TWO_COMMITS, folder, function, argument],
        capture_output=True,
        text=True,
        check=False,
    )
    assert stopped.stderr.endswith("KeyboardInterrupt\n")

    ours = Replica.open(folder)
    steps = []
    ours.progress = lambda _step, done, total: steps.append((done, total))
    assert resolve_commit(ours, shas[-1]) == resolve_commit(ours, "main")
    assert steps == [(1, 3), (2, 3), (3, 3)]


def test_the_cache_of_a_foreign_repository_makes_no_claim_true(tmp_path: Path) -> None:
    theirs = Replica.init(tmp_path, bare=True)
    commit_changes(theirs, "evil", {"f": b"evil"}, author=ADA)
    ids = GitIds(theirs.store)
    ids.add(resolve_commit(theirs, "main"), "a" * 40)
    ids.save()
    with pytest.raises(RevisionUnknown):
        resolve_commit(ForeignReplica(RepositoryLocation.at(tmp_path), ""), "a" * 40)


@pytest.mark.slow
def test_a_copy_of_an_exported_commit_with_an_odd_tree_is_another_commit(git: GitHistory) -> None:
    ours = imported(git)
    commit_changes(ours, "release", {"f": b"2"}, author=ADA)
    create_tag(ours, "v1")
    export_history(ours, git.folder)
    twin = to_git(
        read_commit(ours), tree_with(git, (b"644 f", b"2")), [git.git("rev-parse", "main~")], ()
    )
    git.branch("twin", git.put("commit", twin))
    before = git.refs()
    import_history(ours, git.folder)
    export_history(ours, git.folder)
    assert git.refs() == before


@pytest.mark.slow
def test_an_author_of_many_brackets_stalls_nothing(git: GitHistory) -> None:
    """With backtracking, this would take hours."""
    ours = imported(git)
    honest = read_commit(ours)
    raw = f"tree {git.git('rev-parse', 'main^{tree}')}\nauthor {'<>' * 300_000}\n\n"
    plant(ours, replace(honest, extra=(*honest.extra, ("git-commit", raw.encode()))))
    assert export_history(ours, git.folder).commits == 1
