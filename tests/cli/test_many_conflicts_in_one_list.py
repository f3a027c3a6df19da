"""The work of a command grows with the size of a document, and not with conflicts times size."""

import json
from pathlib import Path

import pytest

from support.counted_work import counted_calls
from support.terminals.terminal import Terminal


def calls_to_merge_and_list(folder: Path, count: int) -> int:
    def rows(size: int) -> dict[str, str]:
        records = [{"code": f"C{n}", "town": f"T{n}", "size": size} for n in range(count)]
        return {"a.json": json.dumps([each | {f"by{size}": 1} for each in records], indent=1)}

    ann = Terminal.init(folder)
    ann.commit("base", rows(0))
    ann.run("switch", "-c", "topic")
    ann.commit("theirs", rows(1))
    ann.run("switch", "main")
    ann.commit("ours", rows(2))
    with counted_calls() as calls:
        ann.run("merge", "topic", check=False)
        assert f"/{count - 1}" in ann.run("conflicts", check=False).out
    return calls["equal_values"] + calls["_hunk_from_json"]


@pytest.mark.slow
def test_four_times_the_conflicts_take_about_four_times_the_work(tmp_path: Path) -> None:
    few, many = (calls_to_merge_and_list(tmp_path / str(count), count) for count in (10, 40))
    assert many < 5 * few
