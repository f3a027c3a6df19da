"""Operations that programs call through `Repository`, and that have no command.

    save.py          commits a program's changes, and merges them with concurrent ones
    idempotency.py   recognizes a retried save, so that it is applied only once
    set_rules.py     commits merge rules to `.pyvcs.toml`

Start with save.py.
Tests: tests/vcs/api/.
"""
