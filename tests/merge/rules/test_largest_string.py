"""The rules `max`, `min` and `register` compare amounts, versions and times in strings by value."""

from itertools import permutations

import pytest

from pyvcs.merge import merge_file, merge_json

ASCENDING = [
    ("10.00", "95.00", "120.00"),
    ("-20", "-3.5", "1E+2"),
    ("9", "10", "10.5"),
    ("1.9.0", "1.10.0", "1.11"),
    ("v1.2", "v1.9", "v1.10"),
    ("1.9", "1.10", "1.10.1"),
    ("1.9.0", "1.10.0-rc9", "1.10.0-rc10"),
    ("1.0.0b2", "1.0.0rc1", "1.0.0"),
    ("2027-01-03T09:00:00.125Z", "2027-01-03T09:00:00.25Z", "2027-01-03T09:00:00.5Z"),
    ("2027-01-09T17:00:00+01:00", "2027-01-09T22:00:00+05:30", "2027-01-09T13:00:00-05:00"),
    ("2026-10-25T02:30+02:00", "2026-10-25T02:10+01:00[Europe/Berlin]", "2026-10-25T01:20Z"),
    ("2027-01-03T10:00:00Z", "2027-01-03T10:00:00.000000001Z", "2027-01-03t10:00:00,5z"),
    ("2027-01-01 08:00:00 +0900", "20261231T233000Z", "2026-12-31 19:00:00 -5"),
    ("2016-12-31T23:59:59.9Z", "2016-12-31T23:59:60.5Z", "2017-01-01 00:00:00 UTC"),
    ("2027-01-09", "2027-01-09T00:30:00Z", "2027-01-10"),
    ("2027-01-09", "2027-01-09T00:30:00", "2027-01-09 23:00"),
    ("2027-01-09T09:00:00", "2027-01-09 10:00:00", "2027-01-11T00:00:00Z"),
    ("2027-01-09T12:00:00+00:00", "2027-01-09T12:00:00Z", "2027-01-09T13:00:00+01:00"),  # a tie
    ("2027-02-29", "2027-02-30", "2027-13-01"),
    ("10ab", "9abc", "a000"),
]


@pytest.mark.parametrize("texts", ASCENDING)
def test_the_extreme_of_all_three_versions_wins(texts: tuple[str, ...]) -> None:
    for base, ours, theirs in permutations(texts):
        assert merge_json(base=base, ours=ours, theirs=theirs, rules={"": "max"}).value == texts[-1]
        assert merge_json(base=base, ours=ours, theirs=theirs, rules={"": "min"}).value == texts[0]


def test_the_higher_bid_of_one_side_stays() -> None:
    merged = merge_json(base="95.00", ours="120.00", theirs="95.00", rules={"": "max"})
    assert merged.value == "120.00"


@pytest.mark.parametrize("base", ["", "none", None])
@pytest.mark.parametrize(("rule", "expected"), [("max", "120.00"), ("min", "95.00")])
def test_a_placeholder_in_the_base_does_not_count(base: object, rule: str, expected: str) -> None:
    assert merge_json(base=base, ours="95.00", theirs="120.00", rules={"": rule}).value == expected


@pytest.mark.parametrize(
    ("rule", "placeholder", "expected"), [("max", "", "120"), ("min", "none", "95")]
)
def test_amounts_compare_by_value_beside_a_placeholder(rule, placeholder, expected) -> None:
    for base, ours, theirs in permutations(["95", "120", placeholder]):
        assert merge_json(base=base, ours=ours, theirs=theirs, rules={"": rule}).value == expected


@pytest.mark.parametrize(
    ("rule", "base", "ours", "theirs"),
    [("max", "1.0", "1.10", "1.9"), ("min", "2.0", "1.10", "1.9"), ("max", "1.9", "1.10", "1.11")],
)
def test_you_are_asked_if_amount_and_version_disagree(
    rule: str, base: str, ours: str, theirs: str
) -> None:
    [conflict] = merge_json(base=base, ours=ours, theirs=theirs, rules={"": rule}).conflicts
    assert (conflict.ours, conflict.theirs) == (ours, theirs)


def test_a_time_without_a_zone_conflicts_if_its_zone_would_decide() -> None:
    ours, theirs = "2027-01-09T17:00:00", "2027-01-09T13:00:00Z"
    assert not merge_json(base="", ours=ours, theirs=theirs, rules={"": "max"}).is_clean


@pytest.mark.parametrize(("rule", "winner"), [("max", "13:00"), ("min", "12:00")])
@pytest.mark.parametrize(("old_zone", "zone"), [("", "Z"), ("Z", "")])
def test_a_base_whose_zone_would_decide_does_not_count(
    old_zone: str, zone: str, rule: str, winner: str
) -> None:
    base = f"2027-01-09T10:00{old_zone}"

    def merge(ours: object, theirs: object) -> object:
        merged = merge_json(base=base, ours=ours, theirs=theirs, rules={"": rule})
        assert merged.is_clean
        return merged.value

    sides = base, f"2027-01-09T12:00{zone}", f"2027-01-09T13:00{zone}"
    for first, second, third in permutations(sides):
        assert merge(merge(first, second), third) == f"2027-01-09T{winner}{zone}"


@pytest.mark.parametrize("times", [texts for texts in ASCENDING if texts[0].startswith("20")])
def test_the_newest_register_wins_in_every_order_of_merges(times: tuple[str, ...]) -> None:
    def merge(ours: object, theirs: object) -> object:
        rules = {"": {"merge": "register", "by": "at"}}
        return merge_json(base={"at": "2000-01-01"}, ours=ours, theirs=theirs, rules=rules).value

    for first, second, third in permutations({"at": time} for time in times):
        assert merge(merge(first, second), third) == {"at": times[-1]}


@pytest.mark.parametrize(
    "texts",
    [
        ("", "2027-01-09T12:00+05:00", "2027-01-09T10:00Z"),
        ("2027-01-09T12:00+05:00", "2027-01-09T10:00Z", "never"),
        ("2027-01-09T12:00+05:00", "2027-01-09T09", "2027-01-09T10:00Z"),
        ("", "0001-01-01T00:30+02:00", "0001-01-01T00:00+01:00"),
        ("9999-12-31T23:59-05:00", "9999-12-31T23:00-08:00", "never"),
    ],
)
@pytest.mark.parametrize("rule", ["max", "min"])
def test_a_string_that_is_no_time_keeps_times_in_order(texts: tuple[str, ...], rule: str) -> None:
    def merge(base: object, ours: object, theirs: object) -> object:
        return merge_json(base=base, ours=ours, theirs=theirs, rules={"": rule}).value

    winner = texts[-1 if rule == "max" else 0]
    for first, second, third in permutations(texts):
        assert merge(None, merge(None, first, second), third) == winner
        if ":" in first:  # Any other base is a placeholder.
            assert merge(first, second, third) == winner


@pytest.mark.parametrize(("path", "key"), [("a.yaml", b"at: "), ("a.toml", b"at = ")])
def test_times_without_quotes_compare_as_instants(path: str, key: bytes) -> None:
    times = b"09:00:00Z", b"13:00:00-05:00", b"17:00:00+01:00"
    base, ours, theirs = (b"%b2027-01-09T%b\n" % (key, time) for time in times)
    merged = merge_file(path, base=base, ours=ours, theirs=theirs, rules={"/at": "max"})
    assert merged.value == ours


@pytest.mark.parametrize(("old", "new"), list(permutations(["1.9", "1.10"])))
def test_an_ambiguous_change_of_one_side_stays(old: str, new: str) -> None:
    assert merge_json(base=old, ours=new, theirs=old, rules={"": "max"}).value == new


def test_a_register_compares_its_times_in_the_same_way() -> None:
    rules = {"": {"merge": "register", "by": "at"}}
    base, early, late, unclear = ({"at": at} for at in ("1", "9.5", "10.5", "9.25"))
    assert merge_json(base=base, ours=early, theirs=late, rules=rules).value == late
    assert not merge_json(base=base, ours=early, theirs=unclear, rules=rules).is_clean


@pytest.mark.parametrize(
    ("path", "text"),
    [("a.ini", b"bid = %d\n"), ("a.yaml", b"bid: '%d'\n"), ("a.toml", b'bid = "%d"\n')],
)
def test_every_format_compares_by_value(path: str, text: bytes) -> None:
    base, ours, theirs = (text % bid for bid in (10, 120, 95))
    assert (
        merge_file(path, base=base, ours=ours, theirs=theirs, rules={"/bid": "max"}).value == ours
    )
