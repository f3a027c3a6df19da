"""The three versions of something that a merge compares."""

from collections.abc import Callable, Iterable
from typing import Generic, NamedTuple, TypeVar

T_co = TypeVar("T_co", covariant=True)
"""mypy doesn't infer that the type parameter of a named tuple is covariant."""


class Versions(NamedTuple, Generic[T_co]):  # noqa: UP046
    """What the base and the two heads have, such as three texts.

    >>> Versions(base="milk", ours="tea", theirs="soup").map(len).heads
    (3, 4)
    """

    base: T_co
    ours: T_co
    theirs: T_co

    @property
    def heads(self) -> tuple[T_co, T_co]:
        """Ours and theirs."""
        return self.ours, self.theirs

    def map[U](self, function: Callable[[T_co], U]) -> Versions[U]:
        """Apply a function to each version."""
        return Versions(function(self.base), function(self.ours), function(self.theirs))


def joined_texts(parts: Iterable[bytes | Versions[bytes]]) -> Versions[bytes]:
    """Return each version of a text that consists of shared and disputed parts."""
    versions = [Versions(part, part, part) if isinstance(part, bytes) else part for part in parts]
    return Versions(*(b"".join(part[n] for part in versions) for n in range(3)))
