"""A program is warned of a rule whose field exists only at another pointer."""

from typing import Any

import pytest

from pyvcs.merge import merge_json

SHOP = {"visits": 1, "products": [{"id": 1, "stock": 5}]}


def warnings_for(*pointers: str) -> tuple[str, ...]:
    rules: dict[str, Any] = dict.fromkeys(pointers, "counter")
    return merge_json(base=SHOP, ours=SHOP, theirs=SHOP, rules=rules).warnings


@pytest.mark.parametrize("pointer", ["/stock", "/shop/products/*/stock", "/products/*/visits"])
def test_a_rule_for_a_field_that_is_elsewhere_gets_a_warning(pointer: str) -> None:
    [warning] = warnings_for(pointer)
    assert warning.startswith(f"the rule for {pointer!r} matches no value")


@pytest.mark.parametrize(
    "pointers",
    [
        pytest.param(["/likes"], id="an optional field"),
        pytest.param(["/stock", "/products/*/stock"], id="the other field has its own rule"),
        pytest.param(["/totals/0"], id="an index"),
        pytest.param(["/totals/*"], id="any member"),
    ],
)
def test_a_rule_that_may_apply_later_gets_none(pointers: list[str]) -> None:
    assert warnings_for(*pointers) == ()
