"""How much memory a merge of a large file takes, as a multiple of the file's size."""

import gc
import tracemalloc

import pytest

from support.generators.pasts import Past

pytestmark = pytest.mark.slow

TABLE = "id,name,city,sum\n" + "".join(f"{n},user{n},city{n % 50},{7 * n}\n" for n in range(2000))


def traced_merge(name: str, later_commits: int) -> tuple[float, float]:
    """Merge two edits of a cell. Return the memory that stays taken, and the peak."""
    past = Past()
    base, heads = past.commit({name: TABLE}), []
    for side in ("Ann", "Bob"):
        head, text = base, TABLE.replace(",7000\n", f",{side}\n")
        for step in range(1 + later_commits):
            head = past.commit(
                {name: text.replace("user7,", f"{side}{step},") if step else text}, head
            )
        heads.append(head)
    past.merge(*(past.commit({name: TABLE + row}, base) for row in ("1,a,b,2\n", "1,a,c,3\n")))
    gc.disable()  # Now all modules are loaded. A command hardly ever collects cycles.
    tracemalloc.start()
    try:
        past.merge(*heads)
        left, peak = tracemalloc.get_traced_memory()
    finally:
        tracemalloc.stop()
        gc.enable()
    return left / len(TABLE), peak / len(TABLE)


def test_a_table_without_a_key_takes_little_and_frees_it() -> None:
    left, peak = traced_merge("t.csv", later_commits=0)
    assert left < 40
    assert peak < 90


@pytest.mark.parametrize("name", ["t.txt", "t.csv"])
def test_the_search_for_writers_keeps_no_copy_of_each_version(name: str) -> None:
    (_, short), (_, long) = (traced_merge(name, later_commits) for later_commits in (1, 15))
    assert long < 1.5 * short


def test_a_wide_table_takes_no_more_for_each_byte_than_a_narrow_one() -> None:
    def peak(width: int) -> float:
        def table(first: str, second: str) -> str:
            rows = [["site", "day", *(f"q{n}" for n in range(width))]]
            for row in range(40):
                answers = [f"{row * n % 89}" for n in range(width)]
                answers[1:4] = first, first, second if row == 7 else "0"
                rows.append([f"site{row % 5}", f"day{row // 5}", *answers])
            return "".join(",".join(row) + "\n" for row in rows)

        past = Past()
        base = past.commit({"t.csv": table("no", "0")})
        heads = [past.commit({"t.csv": table(*side)}, base) for side in (("yes", "0"), ("no", "1"))]
        tracemalloc.start()
        try:
            past.merge(*heads)
            return tracemalloc.get_traced_memory()[1] / len(table("no", "0"))
        finally:
            tracemalloc.stop()

    peak(10)  # loads the modules
    assert peak(500) < 1.5 * peak(50)
