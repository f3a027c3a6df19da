"""Random choices that are the same under every version of Python."""

import random
from collections.abc import Sequence
from hashlib import sha256


class Dice:
    """Seeded choices. They use only `random()`: Python may change `choice` and `randrange`."""

    def __init__(self, seed: str) -> None:
        self._random = random.Random(int.from_bytes(sha256(seed.encode()).digest())).random

    def below(self, limit: int) -> int:
        """Return a number from 0 to `limit` - 1."""
        return int(self._random() * limit)

    def one_in(self, times: int) -> bool:
        """Return True about once in so many calls."""
        return self.below(times) == 0

    def pick[T](self, items: Sequence[T]) -> T:
        """Return one of the items."""
        return items[self.below(len(items))]

    def sample[T](self, items: Sequence[T], count: int) -> list[T]:
        """Return some of the items, each at most once, in a random order."""
        rest = list(items)
        return [rest.pop(self.below(len(rest))) for _ in range(count)]

    def times(self, least: int, most: int) -> range:
        """Return a range with a length from `least` to `most`."""
        return range(least + self.below(most - least + 1))
