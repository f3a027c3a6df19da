"""The table of size limits has the numbers that the code has."""

from importlib import import_module
from pathlib import Path

import pytest

PAGE = Path(__file__).parents[2] / "docs" / "reference" / "limits.md"
UNITS = {"KiB": 2**10, "MiB": 2**20}

CONSTANTS = {
    "a file to merge": "merge.file_format.MAX_MERGE_BYTES",
    "a file in which": "merge.file_format.MAX_MERGE_BYTES",
    "the nesting of a document": "merge.json.value.MAX_DEPTH",
    "a number in a document": "merge.json.value.MAX_NUMBER_LENGTH",
    "the keys that lead to one value": "merge.json.value.MAX_KEYS_LENGTH",
    "what the aliases": "merge.documents.load_yaml.MAX_ALIASED_VALUES",
    "a renamed file": "merge.tree.renames.similarity.MAX_BYTES",
    "the files of a folder": "merge.tree.renames.of_side.MAX_COMPARISONS",
    "concurrent commits": "merge.heads.canonical_merge.MAX_HEADS",
    "a new file": "worktree.unwanted_files.MAX_NEW_BYTES",
    "the versions of a file": "ext.watch.guards.overwritten_versions.MAX_SIDES",
    "a new message": "arguments.MAX_MESSAGE_LENGTH",
    "`.pyvcs.toml`": "merge.rules.rules_file.MAX_RULES_BYTES",
    "nested folders": "objects.tree.MAX_DEPTH",
    "the name of a file": "objects.tree.MAX_NAME_BYTES",
    "the path of a folder": "objects.tree.MAX_FOLDER_BYTES",
    "the name of a branch": "refs.ref.MAX_NAME_BYTES",
    "the listing of one folder": "objects.store.store_writer.MAX_OBJECT_BYTES",
    "a JSON document": "merge.json.value.MAX_BYTES",
    "an integer": "merge.json.value.MAX_BITS",
    "repeats of shared objects": "merge.json.repeated_values.MAX_REPEATED_VALUES",
    "what the `copy`": "merge.json.json_patch.MAX_COPIED",
    "an edit of a document": "ext.server.request.MAX_JSON",
    "branches and tags": "sync.protocol.session.MAX_REFS",
    "a cell of a table": "cli.format.text.MAX_SHOWN_LENGTH",
    "a file in `pyvcs diff`": "queries.diff.MAX_DIFF_BYTES",
    "a file on a server's page": "ext.server.browse.files.MAX_SHOWN",
}
"""By the first words of a row."""


@pytest.mark.parametrize("start", CONSTANTS)
def test_a_documented_limit_is_that_of_the_code(start: str) -> None:
    [row] = (line for line in PAGE.read_text("utf-8").splitlines() if line.startswith(f"| {start}"))
    number, _, unit = row.split("|")[2].strip().partition(" ")
    module, _, name = CONSTANTS[start].rpartition(".")
    documented = int(number.replace(",", "")) * UNITS.get(unit, 1)
    assert documented == getattr(import_module(f"pyvcs.{module}"), name)
