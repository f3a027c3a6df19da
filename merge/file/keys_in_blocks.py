"""Apply `CorrectedKeys` to the conflicts of a table that has just been merged, as for git."""

from collections.abc import Container, Sequence

from pyvcs.merge.table.corrected_keys import CorrectedKeys, DisputedKeys
from pyvcs.merge.text.conflict_markers import MarkerBlock, Text
from pyvcs.merge.versions import Versions


class KeysInBlocks:
    """The keys in each conflict of a `text` that was merged from some `versions` by a `key`."""

    def __init__(self, text: Text, versions: Versions[bytes], key: Sequence[str]) -> None:
        self._corrected = CorrectedKeys(key, dict.fromkeys(versions.heads, (versions.base,)))
        ours = b"".join(part if isinstance(part, bytes) else part.contents[0] for part in text)
        disputed = DisputedKeys(ours, key)
        self._keys = [
            disputed.of(part.texts.base, part.contents)
            for part in text
            if isinstance(part, MarkerBlock)
        ]

    def are_linked(self) -> bool:
        """Return whether a row is in several conflicts, under different keys."""
        return self._corrected.are_linked(self._keys)

    def harm(self, result: bytes, exempt: Container[int] = ()) -> str:
        """Say what is wrong with a `result`, except in the conflicts with some indexes."""
        undecided = {key for n, keys in enumerate(self._keys) if n in exempt for key in keys}
        return self._corrected.harm(result, self._keys, undecided)
