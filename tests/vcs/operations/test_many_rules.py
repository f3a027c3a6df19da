"""The work for many rules grows with the rules and the values, and not with their product."""

import json
from typing import Any

import pytest

from pyvcs import Repository
from pyvcs.identity import Identity
from pyvcs.merge import merge_file
from support.counted_work import at_most_steps

ANN = Identity("Ann", "ann@example.org")
RULES = 100
# Trying each rule for each other rule, or for each value, takes at least twice as many steps.
MAX_COMMIT_STEPS = 2_000 * RULES
MAX_MERGE_STEPS = 6_500 * RULES

DOCUMENT = {f"k{number}": {"value": [1]} for number in range(RULES)}
FILE = '[[file]]\npath = "*.json"\n'
PLACE = '[[file.place]]\npointer = "{pointer}"\nmerge = "max"\n'


@pytest.mark.parametrize(
    ("header", "table", "pointer", "warning"),
    [
        (FILE, PLACE, "/k0/v*", "can't apply to /k0/value in 'a.json'"),
        (FILE, PLACE, "/k{number}/*", "can't apply to /k"),
        (FILE, PLACE, "/**/typo{number}", "matches no value"),
        ("", FILE + PLACE, "/*/typo{number}", "matches no value"),
    ],
    ids=["for one value", "each for its own value", "at any depth", "each in its own table"],
)
def test_a_commit_of_many_rules_takes_linear_time(
    header: str, table: str, pointer: str, warning: str, caplog: pytest.LogCaptureFixture
) -> None:
    pointers = [pointer.format(number=number) for number in range(RULES)]
    rules = "version = 1\n" + header + "".join(table.format(pointer=each) for each in pointers)
    with Repository.in_memory() as store:
        store.save({"a.json": DOCUMENT}, "data", author=ANN)
        with at_most_steps(MAX_COMMIT_STEPS):
            store.save({".pyvcs.toml": rules.encode()}, "rules", author=ANN)
    assert len(caplog.messages) == RULES
    assert all(warning in message for message in caplog.messages)


@pytest.mark.slow
def test_a_merge_with_many_rules_takes_linear_time() -> None:
    def version(*items: int) -> bytes:
        return json.dumps({key: {"value": items} for key in DOCUMENT}).encode()

    rules: dict[str, Any] = {f"/{key}/*": "set" for key in DOCUMENT}
    with at_most_steps(MAX_MERGE_STEPS):
        merged = merge_file(
            "a.json", base=version(1), ours=version(1, 2), theirs=version(), rules=rules
        )
    assert (merged.value, merged.warnings) == (version(2), ())
