"""Commit the merge rules of a program to `.pyvcs.toml`, and keep the rest of that file."""

from collections.abc import Mapping
from contextlib import suppress
from typing import Any

from pyvcs.arguments import check_type
from pyvcs.errors import InvalidRules, PathUnknown
from pyvcs.identity import Identity
from pyvcs.merge.file_format import RULES_PATH
from pyvcs.merge.rules.checks import CHECK_KEYS, read_checks
from pyvcs.merge.rules.read_value_rule import RULE_KEYS, read_value_rule, rule_table
from pyvcs.merge.rules.rules_file import path_matcher
from pyvcs.merge.rules.write_rules import RuleTable, with_rules
from pyvcs.objects.oid import Oid
from pyvcs.operations.steps.commit_contents import NewEdit, commit_one
from pyvcs.operations.steps.new_commit import warn_of_unfit_rules
from pyvcs.queries.commit_files import read_file
from pyvcs.replica import Replica
from pyvcs.transaction import transaction


def set_rules(
    replica: Replica, pattern: str, rules: Mapping[str, Any], *, author: Identity | None
) -> Oid:
    """Commit merge rules for the files that match `pattern` to `.pyvcs.toml`. Return the tip.

    Nothing is committed if the rules are already set. Raises InvalidRules if the pattern, a rule or
    the existing file is invalid.
    """
    # Check the arguments first, so that an error names them, and not the file.
    path_matcher(pattern)
    check_type("rules", rules, Mapping)
    tables = [_table_to_store(pointer, rule) for pointer, rule in rules.items()]
    for table in tables:
        where = f"rules[{table['pointer']!r}]"
        read_value_rule(table, where, RULE_KEYS | CHECK_KEYS)
        list(read_checks(table, where))
    # Read under the lock, or we could overwrite the rules that another process is setting.
    with transaction(replica, "commit") as tx:
        tip = tx.refs.current_tip
        old = None
        if tip is not None:
            with suppress(PathUnknown):
                old = read_file(replica, tip, RULES_PATH.decode())
        new = with_rules(old, pattern, tables)
        if tip is not None and new == old:
            return tip
        edit = NewEdit(f"Set merge rules for {pattern}", {RULES_PATH: new}, author=author)
        commit = commit_one(replica, tx, edit)
    warn_of_unfit_rules(replica, commit)
    return commit


def _table_to_store(pointer: str, rule: Any) -> RuleTable:
    if callable(rule):
        raise InvalidRules(
            f"rules[{pointer!r}]: a repository can't use a function as a rule,"
            " because every replica must compute the same merge",
            hint="use a rule such as 'counter', or apply your function to `Repository.conflicts()`",
        )
    table = {"pointer": pointer, **rule_table(pointer, rule)}  # People read the pointer first.
    return {key: value for key, value in table.items() if value is not None}  # TOML has no null.
