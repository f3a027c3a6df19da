"""`merge-file` and git's driver describe a merge in the same words."""

import json

import pytest

from pyvcs.merge import merge_file
from support.terminals.terminal import Terminal

MERGES = {
    "stock.csv": ("id,m,n\na,1,3\n", "id,m,n\na,2,3\n", "id,m,n\na,5,4\n", "ours: ~ a m: 1 -> 2"),
    "package.json": (*(f'{{"version": "1.{n}.0"}}' for n in range(3)), "suggested higher-version"),
    "list.json": (
        '["a", "b", "c"]',
        '["b", "c", "a"]',
        '["b", "c"]',
        "ne side moved an item to /2",
    ),
    "menu.yaml": ("a: 1\nb: 1\n", "a: 2\nb: 1\n", "b: 1\n", "but the other deleted it"),
    "broken.json": ("{1\n", "{2\n", "{3\n", "note: broken.json: merged as text"),
    "notes.txt": ("1\n", "2\n", "3\n", "changed the same lines in notes.txt"),
}


def messages(folder, name, versions):
    """Return the lines of both commands, apart from their hints."""
    terminal = Terminal.init(folder)
    for path, text in zip(("base", name, "theirs"), versions, strict=True):
        (folder / path).write_bytes(text.encode())
    commands = [
        ("merge-file", name, "base", "theirs"),
        ("git", "driver", "base", name, "theirs", "--path", name, "--style", "merge"),
    ]
    printed = [terminal.run(*command, check=False).err.splitlines() for command in commands]
    return [
        [line.removeprefix("pyvcs: ") for line in lines if not line.startswith("hint: ")]
        for lines in printed
    ]


@pytest.mark.parametrize("name", MERGES)
def test_both_commands_print_the_same_lines(tmp_path, name):
    *versions, expected = MERGES[name]
    by_command, by_driver = messages(tmp_path, name, versions)
    assert by_command == by_driver
    assert expected in "\n".join(by_command)


def test_the_library_explains_a_conflict_in_the_same_words(tmp_path):
    *versions, _ = MERGES["list.json"]
    base, ours, theirs = (text.encode() for text in versions)
    [conflict] = merge_file("list.json", base=base, ours=ours, theirs=theirs).conflicts
    [line], _ = messages(tmp_path, "list.json", versions)
    assert line.replace(" in list.json", "").lower() == f"conflict: {conflict.explanation}"


def test_only_the_driver_shortens_a_long_list_of_conflicts(tmp_path):
    versions = [json.dumps({f"k{key}": n for key in range(25)}) for n in range(3)]
    by_command, by_driver = messages(tmp_path, "a.json", versions)
    assert len(by_command) == 25
    assert by_driver == [*by_command[:10], "and 15 more in a.json"]
