"""The seeds of the laws. They are always the same, unless `make fuzz` sets $PYVCS_SEED."""

import os

SEED = int(os.environ.get("PYVCS_SEED", "0"))
IS_EXHAUSTIVE = bool(os.environ.get("PYVCS_EXHAUSTIVE"))
"""Whether to try all cases where an ordinary run takes a sample. `make fuzz` does."""


def seed_range(count: int) -> range:
    """Return the seeds for `count` examples."""
    return range(SEED, SEED + count)
