"""Format results for people and scripts. Start with text.py or json.py.

A function named `*_line` or `*_lines` returns text for people. One named `*_shape` returns a value
for `--json`, usually a `JsonObject`. Both start from the same result, so a sentence can change
without breaking a script. A shape that only one command prints may be in that command's module.
conflict_hints.py chooses the advice for a conflict, and stop_hint.py the one hint of a stop.

To add a field to `conflicts --json`:

1. If the `OpenConflict` alone gives its value, add it to `conflict_json` in
   vcs/conflicts/messages.py. Then `status`, `merge`, `sync` and the others print it too.
2. If it needs the repository, add it to `ConflictDetails` in vcs/conflicts/describe.py, and to
   `details_shape` in conflict.py. Then only `conflicts` prints it.
3. Explain it in a `#:` comment, and run `make docs`, which writes docs/reference/json.md. Test
   its value in tests/cli/commands/test_resolve_command.py.

The library and HTTP don't get the field by themselves. The library builds its conflicts in
vcs/api/conflicts.py, and vcs/ext/server/__init__.py says where the server does.
Tests: tests/cli/format/.
"""
