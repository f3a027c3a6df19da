"""Check that the merge rules in `.pyvcs.toml` match the files of a new commit.

A rule with a mistyped path silently has no effect: a value meant to merge as a counter, for
example, would lose increments. All rules are checked when a commit changes them. Since apps often
set rules before they have any data, each `[[file]]` section is also checked when a commit adds the
first document that it matches.
"""

from collections.abc import Iterable, Iterator
from functools import partial

from pyvcs.errors import InvalidRules, ObjectMissing, Refused
from pyvcs.merge.file_format import BY_VALUE, RULES_PATH
from pyvcs.merge.json.value import MAX_BYTES
from pyvcs.merge.rules.rules import PathRule, Rules, merge_format, rules_for_path
from pyvcs.merge.rules.rules_file import read_rules
from pyvcs.objects.commit import Commit
from pyvcs.objects.kind import Mode
from pyvcs.objects.oid import Oid
from pyvcs.objects.partial_decode import tree_entries
from pyvcs.objects.store.object_store import ObjectReader
from pyvcs.objects.store.tree_files import content_at, differences, entry_at, file_at, files_of
from pyvcs.paths.tree_paths import folders_above
lazy from pyvcs.merge.display.file_rule_warnings import first_document_warnings, tree_warnings
lazy from pyvcs.merge.tree.side import rules_in


def unfit_rules_warnings(
    store: ObjectReader, commit: Commit, changed: Iterable[bytes] | None
) -> Iterator[str]:
    """Yield a warning for each merge rule that doesn't fit the files of `commit`.

    If the commit changes the rules, all are checked. Otherwise, a rule is checked only if the
    commit adds the first document that it covers.
    """
    rules_file = file_at(store, commit.tree, RULES_PATH)
    parents = [store.commit(parent).tree for parent in commit.parents]
    with_same_rules = [tree for tree in parents if file_at(store, tree, RULES_PATH) == rules_file]
    try:
        if with_same_rules:
            yield from _added_file_warnings(store, with_same_rules[0], commit.tree, changed)
        else:
            yield from _changed_rules_warnings(store, commit.tree, parents)
    except InvalidRules:
        return  # They came from a merge, and `invalid_rules_warnings` reports them.
    except (ObjectMissing, Refused) as error:  # The commit is made, so the command must not fail.
        yield f"the rules were not checked: {error.message}"


def _rules_in(store: ObjectReader, tree: Oid) -> Rules:
    return read_rules(content_at(store, tree, RULES_PATH) or b"")


def _changed_rules_warnings(
    store: ObjectReader, tree: Oid, parents: Iterable[Oid]
) -> Iterator[str]:
    rules = _rules_in(store, tree)
    paths = [path for path, _ in files_of(store, tree)]
    if paths != [RULES_PATH]:  # If the rules come first, there is nothing to check them against.
        old = {table.name for parent in parents for table in rules_in(store, parent).paths}
        yield from tree_warnings(rules, paths, partial(content_at, store, tree), old)


def _added_file_warnings(
    store: ObjectReader, before: Oid, after: Oid, changed: Iterable[bytes] | None
) -> Iterator[str]:
    if changed is None:
        added = [path for path, old, _ in differences(store, before, after) if old is None]
    else:
        added = [path for path in changed if file_at(store, before, path) is None]
    if not added:
        return
    rules = _rules_in(store, after)
    for table in rules.paths:
        if not table.rules.has_declared_rules:
            continue
        find_document = partial(_find_document, store, rules, table)
        path = find_document(after, added)
        if path is None or find_document(before, _paths_near(store, before, path)):
            continue
        yield from first_document_warnings(rules, table, path, content_at(store, after, path))


def _find_document(
    store: ObjectReader, rules: Rules, table: PathRule, tree: Oid, paths: Iterable[bytes]
) -> bytes | None:
    """Return the first of `paths` that matches `table` and is merged as data, such as JSON."""
    for path in paths:
        if path != RULES_PATH and table.matches(path):
            file = file_at(store, tree, path)
            content = store.blob_up_to(file.oid, MAX_BYTES) if file else None
            if content and merge_format(path, rules_for_path(rules, path), content) in BY_VALUE:
                return path
    return None


def _paths_near(store: ObjectReader, tree: Oid, path: bytes) -> Iterator[bytes]:
    """Yield all paths in `tree`, those closest to `path` first. Paths may be repeated.

    Similar documents are usually in the same folder, so this order finds one quickly.
    """
    for folder in folders_above(path):
        entry = entry_at(store, tree, folder)
        if entry is not None and entry.mode is Mode.TREE:
            prefix = folder + b"/" if folder else b""
            # `files_of` first validates the whole folder, which can take as long as a save.
            yield from (prefix + name for _, name, _ in tree_entries(store.canonical(entry.oid)))
            yield from (found for found, _ in files_of(store, entry.oid, prefix))
