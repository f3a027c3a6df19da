"""Merge rules by path: built-in ones, and those of `.pyvcs.toml`. Start with rules.py.

rules_file.py parses the Rules of a tree, and read_value_rule.py each rule for a value, also those
that a program passes. `rules_for_path` selects the FileRules of one file, and their `rule_for`
returns the ValueRule of one value. Rules are in the tree, and not in the user's settings, because
every replica must compute the same merge. write_rules.py adds a rule to the text of that file.
checks.py reads `unique` and `refers-to`, which judge data and change no merge.

To add a merger, like `merge = "max"`:
1. Write its function in merge/json/mergers.py, and list it in MERGERS.
2. Decide whether it belongs in NEVER_TRIVIAL and NEED_NO_BASE, in merge/json/value_rules.py.
3. Give it values in tests/laws/test_type_laws.py and tests/support/pins/pinned_samples.py.

To add another kind of rule:
- A key of `[[file.place]]` is a field of ValueRule. Parse it in read_value_rule.py, use it
  where merge/json/ calls `rule_at`, and test it in tests/merge/rules/test_rules.py.
- A built-in rule is a row of `_TABLE` in rules.py. See tests/merge/rules/test_builtin_rules.py
  and tests/support/pins/pinned_files.py.
- A driver is a name in Driver and DRIVERS, in merge/json/value_rules.py, and a case in
  merge/file/merge_file.py. List it in pinned_files.py, too.

Describe each new rule in docs/reference/rules.md. It changes the results of merges, so raise ENGINE
in merge/engine_version.py, and run `make pin`. What is only likely to be right, such as the
higher of two versions, belongs in merge/suggestions/.
Tests: tests/merge/rules/.
"""
