"""The key of a list can say that its items run in order. pyvcs then guesses no order.

Only a few names of keys make the order of a list matter. Names like `rules` and `tasks` also hold
lists whose order means nothing, where every pair of appends would conflict.
"""

from typing import Any

import pytest

from pyvcs.merge import Merged, merge_file, merge_json
from support.generators.pasts import Past


def appended(key: str, **options: Any) -> Merged[Any]:
    base, ours, theirs = ({key: ["make", *new]} for new in ([], ["lint"], ["docs"]))
    return merge_json(base=base, ours=ours, theirs=theirs, **options)


@pytest.mark.parametrize(
    ("key", "words"),
    [
        *(
            (key, f"added to the command /{key};")
            for key in ("command", "args", "Cmd", "entrypoint")
        ),
        ("steps", "added steps at the same position of /steps; choose which of them run first"),
    ],
)
def test_either_order_keeps_both_additions(key: str, words: str) -> None:
    merged = appended(key)
    [conflict] = merged.conflicts
    assert words in conflict.explanation
    assert merged.take("ours") == {key: ["make", "lint", "docs"]}
    assert merged.take("theirs") == {key: ["make", "docs", "lint"]}
    assert not merged.assumed


def test_a_dotted_key_counts_by_its_last_part() -> None:
    base, ours, theirs = (b'job.args = ["a"%s]\n' % new for new in (b"", b', "b"', b', "c"'))
    assert merge_file("a.toml", base=base, ours=ours, theirs=theirs).conflicts


@pytest.mark.parametrize("order", ["free", "appended", "sorted"])
@pytest.mark.parametrize("key", ["args", "steps"])
def test_a_declared_order_wins(key: str, order: str) -> None:
    assert appended(key, rules={f"/{key}": {"order": order}}).is_clean


def test_other_lists_and_edits_of_neighbouring_steps_merge() -> None:
    assert appended("footsteps").is_clean
    base, ours, theirs = ({"steps": list(names)} for names in ("ab", "xb", "ay"))
    assert merge_json(base=base, ours=ours, theirs=theirs).value == {"steps": ["x", "y"]}


@pytest.mark.parametrize("item", ['"%s"', '{"id": "%s"}'])
@pytest.mark.parametrize("key", ["args", "steps"])
def test_a_live_document_keeps_both_without_a_conflict(key: str, item: str) -> None:
    def file(names: str) -> dict[str, str]:
        return {"a.json": f'{{"{key}": [{", ".join(item % name for name in names)}]}}'}

    past = Past()
    root = past.commit(file("a") | {".pyvcs.toml": 'version = 1\nlive = ["/a.json"]\n'})
    assert not past.conflicts(
        past.merge(past.go_on(root, file("ab")), past.go_on(root, file("ac")))
    )
