"""The hybrid logical clock: drawn cases from the paper's rules, and the laws of happens-before."""

from typing import Any

import pytest
from hypothesis import given
from hypothesis import strategies as st

from pyvcs.errors import InvalidObject
from pyvcs.objects.clock import (
    LAST,
    MAX_COUNTER,
    MAX_MILLISECONDS,
    ZERO,
    Clock,
    ReplicaId,
    Stamp,
    new_replica_id,
    tick,
)

NOW = 1_716_470_000_000
A = ReplicaId("a" * 32)
B = ReplicaId("b" * 32)

times = st.integers(0, MAX_MILLISECONDS)
near = st.integers(NOW - 5, NOW + 5)
counters = st.one_of(st.integers(0, 3), st.integers(0, MAX_COUNTER))
clocks = st.builds(Clock, st.one_of(times, near), counters)
replicas = st.binary(min_size=16, max_size=16).map(new_replica_id)
stamps = st.builds(Stamp, clocks, st.one_of(replicas, st.sampled_from([A, B])))


@pytest.mark.parametrize(
    ("last", "now", "expected"),
    [
        (Clock(10, 4), 11, Clock(11, 0)),
        (Clock(10, 4), 10, Clock(10, 5)),
        (Clock(10, 4), 3, Clock(10, 5)),
        (Clock(10, 4), -7, Clock(10, 5)),
        (ZERO, 0, Clock(0, 1)),
        (Clock(10, MAX_COUNTER), 10, Clock(11, 0)),
        (Clock(10, 4), MAX_MILLISECONDS + 9, Clock(MAX_MILLISECONDS)),
        (LAST, 10, LAST),
        (LAST, MAX_MILLISECONDS + 9, LAST),
    ],
)
def test_ticks_with_the_wall_clock_or_else_counts(last: Clock, now: int, expected: Clock) -> None:
    assert tick(last, now_ms=now) == expected


@pytest.mark.parametrize(
    ("milliseconds", "counter"),
    [(-1, 0), (MAX_MILLISECONDS + 1, 0), (0, -1), (0, MAX_COUNTER + 1)],
)
def test_a_clock_out_of_range_is_an_invalid_object(milliseconds: int, counter: int) -> None:
    with pytest.raises(InvalidObject):
        Clock(milliseconds, counter)


@pytest.mark.parametrize(
    "text",
    [
        *("", "1", "1.", ".1", "1.2.3", "01.2", "1.02", "-1.2", "+1.2", " 1.2", "1.2\n", "1_0.2"),
        *("9" * 15 + ".0", "1." + "9" * 10, "9" * 4000 + ".0", "\u0661.2"),
    ],
)
def test_reads_one_spelling_of_a_clock_only(text: str) -> None:
    with pytest.raises(InvalidObject):
        Clock.parse(text)


@pytest.mark.parametrize(
    "text", ["", "1.2", "1.2@", "1.2@" + "A" * 32, "1.2@" + "a" * 31, "@" + "a" * 32, "a" * 32]
)
def test_reads_one_spelling_of_a_stamp_only(text: str) -> None:
    with pytest.raises(InvalidObject):
        Stamp.parse(text)


@given(clocks)
def test_a_clock_reads_back_what_it_writes(clock: Clock) -> None:
    assert Clock.parse(str(clock)) == clock


@given(stamps)
def test_a_stamp_reads_back_what_it_writes(stamp: Stamp) -> None:
    assert Stamp.parse(str(stamp)) == stamp


def test_a_replica_id_is_the_hex_of_sixteen_bytes() -> None:
    assert new_replica_id(bytes(range(16))) == "000102030405060708090a0b0c0d0e0f"
    with pytest.raises(ValueError, match="16 bytes"):
        new_replica_id(b"short")
    with pytest.raises(InvalidObject):
        ReplicaId("g" * 32)


def test_a_stamp_takes_no_unchecked_replica() -> None:
    unchecked: Any = "not an id"
    with pytest.raises(TypeError):
        Stamp(ZERO, unchecked)


def test_the_later_write_wins_and_the_replica_decides_between_equal_clocks() -> None:
    assert max(Stamp(Clock(2), A), Stamp(Clock(1, 9), B)) == Stamp(Clock(2), A)
    assert max(Stamp(Clock(2), A), Stamp(Clock(2), B)) == Stamp(Clock(2), B)


@given(clocks, st.one_of(times, near))
def test_a_tick_is_larger_and_not_before_the_wall_clock(last: Clock, now: int) -> None:
    after = tick(last, now_ms=now)
    assert after > last or after == last == LAST
    assert after.milliseconds >= now


@pytest.mark.slow
@given(st.lists(stamps, min_size=1, max_size=6), st.randoms(use_true_random=False))
def test_the_last_writer_is_the_same_in_every_order(seen: list[Stamp], random: Any) -> None:
    shuffled = list(seen)
    random.shuffle(shuffled)
    assert max(shuffled) == max(seen)
    assert sorted(shuffled) == sorted(seen)


EVENTS = st.tuples(
    st.integers(0, 3),  # the replica where it happens
    st.one_of(st.none(), st.integers(0, 3)),  # the replica it hears from, if any
    st.integers(-40, 40),  # the wall clock's error there and then, in ms
)


@given(st.lists(EVENTS, max_size=40))
def test_happens_before_implies_a_smaller_clock(
    events: list[tuple[int, int | None, int]],
) -> None:
    """Replicas with bad clocks; the oracle is the set of events that each event has in its past."""
    last = [ZERO] * 4
    past: list[set[int]] = [set() for _ in range(4)]
    stamped: list[tuple[Stamp, set[int]]] = []
    for number, (here, source, error) in enumerate(events):
        now = NOW + number + error
        if source is None:
            last[here] = tick(last[here], now_ms=now)
        else:
            last[here] = tick(max(last[here], last[source]), now_ms=now)
            past[here] |= past[source]
        stamp = Stamp(last[here], new_replica_id(bytes([here]) * 16))
        stamped.append((stamp, set(past[here])))
        past[here].add(number)
    for stamp, before in stamped:
        assert all(stamped[number][0].clock < stamp.clock for number in before)
    assert len({stamp for stamp, _ in stamped}) == len(stamped)
