"""Find the merge rules for a file in conflict. Suggestions for a stored conflict need them."""

from pyvcs.merge.documents.document import Document
from pyvcs.merge.file.merge_document import with_toml_keys
from pyvcs.merge.file_format import format_of
from pyvcs.merge.json.value_rules import NO_RULES, FileRules
from pyvcs.merge.rules.rules import declared_key, rules_for_path
from pyvcs.merge.tree.side import rules_in
from pyvcs.objects.oid import Oid
from pyvcs.replica import Replica


def rules_of_file(
    replica: Replica, commit: Oid | None, path: bytes, document: Document | None = None
) -> FileRules:
    """Return the merge rules that a commit's `.pyvcs.toml` defines for the file at `path`.

    For a TOML file, also pass the parsed `document`, so that the rules can be matched to its keys.
    """
    if commit is None:
        return NO_RULES
    rules = rules_for_path(rules_in(replica.store, replica.store.commit(commit).tree), path)
    return rules if document is None else with_toml_keys(rules, [document])


def is_table(path: bytes, rules: FileRules) -> bool:
    """Return whether a file is a table by its name or its rules, even if it merges as text."""
    return "table" in (format_of(path), rules.driver)


def key_of_table(replica: Replica, commit: Oid | None, path: bytes) -> tuple[str, ...]:
    """Return the columns that a commit's rules declare as the key of a table, if there are any.

    For the current commit, staged rules count, because `resolve --identity` only stages its rule.
    """
    if commit == replica.refs.position.commit:
        commit = replica.refs.index
    return declared_key(path, rules_of_file(replica, commit, path))
