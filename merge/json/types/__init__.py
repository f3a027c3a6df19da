"""Types of JSON values that merge without conflicts, such as counters and sets.

A merger is a function of base, ours and theirs that returns the merged value, or ABSENT if the
values don't have its type; then they merge like any others. Base is ABSENT if both sides added the
value. All mergers follow three laws. The order of the sides doesn't matter. If
one side equals base, the result is the other side, except for the types in `NEVER_TRIVIAL`. If
both sides are equal, they are the result, except for counters, where equal changes add up.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping
from importlib import import_module
from types import MappingProxyType
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from typing import TypeAlias

    from pyvcs.merge.json.value import Json, SideValue

Merger: TypeAlias = "Callable[[SideValue, Json, Json], SideValue]"


def merger(home: str) -> Merger:
    """Return a merger in this folder, given as `module.function`. Imports it when needed."""
    module, _, name = home.partition(".")

    def merge(base: SideValue, ours: Json, theirs: Json) -> SideValue:
        merge_values: Merger = getattr(import_module(f"{__name__}.{module}"), name)
        return merge_values(base, ours, theirs)

    return merge


MERGERS: Mapping[str, Merger] = MappingProxyType(
    {
        "counter": merger("numbers.merge_counter"),
        "either": merger("one_side.merge_either"),
        "max": merger("numbers.merge_max"),
        "min": merger("numbers.merge_min"),
        "set": merger("sets.merge_set"),
        "grow-only-set": merger("sets.merge_grow_only_set"),
        "two-phase-set": merger("sets.merge_two_phase_set"),
        "words": merger("words.merge_by_words"),
    }
)
"""The mergers by their names in rules. A register also needs a field: see `types.one_side`."""
