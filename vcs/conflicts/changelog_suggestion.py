"""Suggest a new text for a whole changelog, which resolves all of its stored conflicts at once.

Idea.        A conflict file doesn't say which side wrote the lines around its conflicts, such as
             the heading of a new release. So we find the merge that wrote the conflict file, read
             base, ours and theirs from its commits, and compute the suggestion from these. The file
             may have been edited since then, so we finally merge the suggestion with its current
             content.
Invariant.   There is only a suggestion if merging these three versions again gives exactly the
             conflicts that are open now.
Not handled. Conflicts that come from an uncommitted edit, a stash, a revert, or a merge of more
             than two heads, and conflicts in a file that was renamed.
"""

from __future__ import annotations

from dataclasses import replace

from pyvcs.conflicts.file_rules import rules_of_file
from pyvcs.conflicts.line_suggestion import versions_in
from pyvcs.merge.conflicts.conflict_file import ConflictFile
from pyvcs.merge.conflicts.origins import last_change
from pyvcs.merge.driver import merge_versions
from pyvcs.merge.result import Suggestion
from pyvcs.merge.suggestions.names import is_changelog
from pyvcs.merge.suggestions.suggest_file import suggest_whole_changelog
from pyvcs.merge.text.conflict_markers import MarkerBlock
from pyvcs.merge.text.merge_text import merge_text
from pyvcs.merge.versions import Versions
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.tree_files import file_at
from pyvcs.replica import Replica


def changelog_suggestion(
    replica: Replica,
    commit: Oid | None,
    file: ConflictFile,
    content: bytes | None,
    *,
    path: bytes,
    conflict_path: bytes,
) -> Suggestion | None:
    """Suggest a new text for a changelog that resolves all its conflicts, or return None.

    `file` is the parsed conflict file at `conflict_path`. `content` is the current text of the
    changelog without conflict markers, read from `commit` or from a working tree based on it.
    """
    if not is_changelog(path) or commit is None or content is None:
        return None
    versions = _merged_versions(replica, commit, path=path, conflict_path=conflict_path)
    if versions is None:
        return None
    base, ours, theirs = versions
    rules = rules_of_file(replica, commit, path)
    repeated = merge_versions(path, base=base, ours=ours, theirs=theirs, rules=rules)
    found = [set(part.contents) for part in repeated.text if isinstance(part, MarkerBlock)]
    if found != [set(hunk.contents) for hunk in file.hunks]:
        return None
    suggestion = suggest_whole_changelog(base=base, ours=ours, theirs=theirs)
    if suggestion is None:
        return None
    with_later_edits = merge_text(base=file.text_with({}), ours=content, theirs=suggestion.value)
    if not with_later_edits.is_clean:
        return None
    return replace(suggestion, value=with_later_edits.content)


def _merged_versions(
    replica: Replica, commit: Oid, *, path: bytes, conflict_path: bytes
) -> Versions[bytes] | None:
    """Return a file's base, ours and theirs from the merge or cherry-pick that conflicted."""
    store = replica.store
    writer = last_change(
        store, commit, lambda oid: file_at(store, store.commit(oid).tree, conflict_path)
    )
    heads = store.commit(writer).parents
    merging = replica.refs.merging
    if merging and merging.draft == writer and merging.todo:
        picked = merging.todo[0]
        return versions_in(replica, path, (*heads, picked), bases=store.commit(picked).parents)
    return versions_in(replica, path, heads)
