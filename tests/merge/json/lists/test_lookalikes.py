"""If two additions at one place look like one thing, you are asked, and told what they share."""

from typing import Any

import pytest

from pyvcs.errors import Unresolved
from pyvcs.merge import merge_json, suggest

HOSTS = [{"host": name, "port": 80} for name in ("crow", "ibis", "wren")]
HERON = {"host": "heron", "port": 81}

LOOKALIKES = [
    pytest.param(HOSTS, HERON, HERON | {"port": 82}, 'the host "heron"', id="distinct field"),
    pytest.param(HOSTS, HERON, HERON | {"host": "Heron"}, 'the host "Heron"', id="case"),
    pytest.param([], {"name": "Tea"}, {"name": "tea"}, 'the name "Tea"', id="name"),
    pytest.param(
        [{"seat": {"row": row}} for row in range(3)],
        {"seat": {"row": 7}, "guest": "Ann"},
        {"seat": {"row": 7}, "guest": "Bob"},
        'the seat/row "7"',
        id="nested number",
    ),
    pytest.param(HOSTS[:1], HERON, HERON | {"user": "ann"}, 'the host "heron"', id="short list"),
    pytest.param(
        [],
        {"repo": "lint", "hooks": [{"id": "all"}]},
        {"repo": "lint", "hooks": [{"id": "all", "args": ["-v"]}]},
        'the repo "lint"',
        id="only nested records differ",
    ),
    pytest.param(["serve"], "--level=1", "--level=2", 'the name "--level"', id="option"),
    pytest.param(["lamp"], "kettle", "Kettle>=2", 'the name "Kettle"', id="package"),
]


@pytest.mark.parametrize(("base", "ours", "theirs", "shared"), LOOKALIKES)
def test_a_side_has_its_own_item_and_the_result_shows_both(
    base: list[Any], ours: Any, theirs: Any, shared: str
) -> None:
    merged = merge_json(base=base, ours=[*base, ours], theirs=[*base, theirs])
    [conflict] = merged.conflicts
    assert conflict.kind == "review"
    assert suggest(conflict) is None
    assert merged.shown in ([*base, ours, theirs], [*base, theirs, ours])
    assert merged.take("ours") == [*base, ours]
    assert merged.take("theirs") == [*base, theirs]
    assert merged.take(lambda conflict: conflict.shown) == merged.shown
    with pytest.raises(Unresolved, match=f"look alike: they share {shared}") as raised:
        _ = merged.value
    assert "identity" not in str(raised.value)


def test_a_side_keeps_the_additions_that_look_like_no_other() -> None:
    merged = merge_json(base=["a"], ours=["a", "n=1", "x"], theirs=["a", "y", "n=2"])
    assert merged.take("ours") == ["a", "n=1", "x", "y"]
    assert merged.take("theirs") == ["a", "x", "y", "n=2"]


def test_a_side_has_its_own_record_beside_another_conflict() -> None:
    ours, theirs = (
        [HOSTS[0] | {"port": port}, *HOSTS[1:], HERON | {"port": port}] for port in (1, 2)
    )
    merged = merge_json(base=HOSTS, ours=ours, theirs=theirs)
    assert len(merged.conflicts) == 2
    assert (merged.take("ours"), merged.take("theirs")) == (ours, theirs)


@pytest.mark.parametrize(("ours", "theirs"), [("x b c", "y b c"), ("x y b c", "b c")])
def test_a_side_has_its_own_string_beside_another_conflict(ours: str, theirs: str) -> None:
    our_list, their_list = [*ours.split(), "n=1"], [*theirs.split(), "n=2"]
    merged = merge_json(base=["a", "b", "c"], ours=our_list, theirs=their_list)
    assert (merged.take("ours"), merged.take("theirs")) == (our_list, their_list)


@pytest.mark.parametrize(
    ("base", "ours", "theirs"),
    [
        pytest.param(HOSTS, HERON, HERON | {"host": "swan"}, id="a field that repeats"),
        pytest.param(HOSTS[:1], HERON, HERON | {"port": 82}, id="too few records"),
        pytest.param(HOSTS, {"port": 80}, {"port": 80, "user": "ann"}, id="enough records"),
        pytest.param([], {"done": True}, {"task": "tea"}, id="no string or number"),
        pytest.param([], {"id": 1, "name": "Tea"}, {"id": 2, "name": "Tea"}, id="different ids"),
    ],
)
def test_a_shared_value_that_identifies_nothing_is_no_conflict(
    base: list[Any], ours: Any, theirs: Any
) -> None:
    merged = merge_json(base=base, ours=[*base, ours], theirs=[*base, theirs])
    assert merged.value in ([*base, ours, theirs], [*base, theirs, ours])


@pytest.mark.parametrize(("length", "is_clean"), [(18, True), (19, False)])
def test_one_slip_in_twenty_records_still_identifies(length: int, is_clean: bool) -> None:
    base = [{"host": f"h{n}", "n": n} for n in range(length)]
    base[0]["host"] = "h1"
    ours, theirs = ([*base, {"host": "heron", "n": n}] for n in (100, 200))
    assert merge_json(base=base, ours=ours, theirs=theirs).is_clean == is_clean


def test_one_name_at_two_positions_is_noticed_unless_names_repeat_all_the_time() -> None:
    def is_asked(old_names: list[str], rules: dict[str, Any]) -> bool:
        old = [{"name": name, "port": port} for port, name in enumerate(old_names)]
        ours, theirs = [{"name": "heron", "port": 81}, *old], [*old, {"name": "heron", "port": 82}]
        return not merge_json(base=old, ours=ours, theirs=theirs, rules=rules).is_clean

    assert is_asked(["crow", "ibis", "wren"], rules={})
    assert is_asked(["crow", "ibis", "ibis"], rules={})
    assert not is_asked(["crow", "ibis", "ibis", "crow"], rules={})
    assert not is_asked(["crow", "ibis", "ibis"], rules={"": "appended"})
    with pytest.warns(UserWarning, match="two records have the same 'name'"):
        assert is_asked(["crow", "ibis", "ibis"], rules={"": {"identity": "name"}})


def test_either_side_has_one_of_two_namesakes_at_different_positions() -> None:
    old = [{"name": name, "port": port} for port, name in enumerate(["crow", "ibis", "ibis"])]
    ours, theirs = [{"name": "heron", "port": 81}, *old], [*old, {"name": "heron", "port": 82}]
    merged = merge_json(base=old, ours=ours, theirs=theirs)
    assert 'share the name "heron"' in merged.conflicts[0].explanation
    assert (merged.take("ours"), merged.take("theirs")) == (ours, theirs)
