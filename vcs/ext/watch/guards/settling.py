"""Hold the changes that have not *settled*: a file may be half written.

A change has settled when two polls in a row have found it the same (debounce). The other guards
judge that very state, so no later one is committed in its place.
"""

from collections.abc import Collection, Iterator

from pyvcs.replica import Replica
from pyvcs.worktree.changes import ChangedFile
from pyvcs.worktree.skipped import Hold, SkipReason

MAX_UNSETTLED_POLLS = 3
"""A file that has changed in more polls in a row is listed: it may never be committed."""

_HOW_TO_SEND = (
    "a file that keeps changing waits for a pause; share it as it is with `pyvcs add PATH`,"
    " or list it in .pyvcsignore"
)


class Settling:
    """Compares each poll with the one before. An empty file must also last `empty_seconds`."""

    def __init__(self, empty_seconds: float) -> None:
        self.changes: list[ChangedFile] = []
        """What the last poll has found."""
        self.is_waiting = False
        """Whether a change would settle if only time passed."""
        self.backoff = HookBackoff()
        self._unsettled: set[bytes] = set()
        self._polls: dict[bytes, int] = {}
        """For each unsettled file, the number of polls in a row that found it changed."""
        self._earlier_polls: dict[bytes, int] = {}
        self._empty_ms = 1000 * empty_seconds
        self._empty_since_ms: dict[ChangedFile, int] = {}

    @property
    def has_new_edit(self) -> bool:
        """Whether an edit waits for its second poll."""
        return 1 in self._polls.values()

    def holds(self, replica: Replica, changes: list[ChangedFile]) -> list[Hold]:
        """Compare the `changes` of a new poll with the last ones, and hold what is not settled."""
        previous, now_ms = self.changes, replica.now_ms()
        stable = set(_only_merged_into(replica, changes, previous))
        stable.update(_settled(changes, previous))
        self.changes = changes
        just_emptied = self._just_emptied(changes, now_ms)
        by_hook = self.backoff.hold(changes, now_ms)
        delayed = just_emptied.union(by_hook.paths)
        self.is_waiting = bool(delayed or (changes and changes != previous))
        self._earlier_polls, self._polls, self._unsettled = self._polls, {}, set()
        self.unsettle([each for each in changes if each not in stable and each.path not in delayed])
        brief = Hold(SkipReason.BUSY, just_emptied | self._unsettled, is_listed=False)
        return [brief, by_hook]

    def unsettle(self, changes: Collection[ChangedFile]) -> None:
        """Count changes as unsettled in this poll. Its commit may find further ones."""
        for change in changes:
            self._unsettled.add(change.path)
            if change.found is not None:
                self._polls[change.path] = self._earlier_polls.get(change.path, 0) + 1

    def forget_polls(self) -> None:
        """Start counting anew after a poll has failed: the files may have settled meanwhile."""
        self._polls, self._unsettled = {}, set()

    def lasting(self, *, is_last: bool) -> Iterator[Hold]:
        """List the files that keep changing, or all unsettled ones if no further poll follows."""
        paths = [path for path, polls in self._polls.items() if polls > MAX_UNSETTLED_POLLS]
        yield Hold(SkipReason.BUSY, self._unsettled if is_last else paths, advice=_HOW_TO_SEND)

    def _just_emptied(self, changes: list[ChangedFile], now_ms: int) -> set[bytes]:
        """Return the empty files that may still get their content, as during `command > file`."""
        self._empty_since_ms = {
            change: self._empty_since_ms.get(change, now_ms)
            for change in changes
            if change.found is not None and change.found.stat.size == 0
        }
        return {
            change.path
            for change, since_ms in self._empty_since_ms.items()
            if 0 <= now_ms - since_ms < self._empty_ms
        }


class HookBackoff:
    """Delays the changes that appear while pre-commit runs, with exponential backoff.

    A hook that writes the time into a file, but doesn't add it, leaves a new change after every
    commit. The watcher can't ignore such a change, because you may have made it. So each time that
    it commits one, it waits longer before the next: 0, 3, 15, 63 seconds and so on. If you edit the
    file again, that is another change, which doesn't wait.
    """

    def __init__(self) -> None:
        self._during_hook: set[ChangedFile] = set()
        self._repeats = 0
        self._due_ms = 0

    def record(
        self, *, committed: set[ChangedFile], during_hook: set[ChangedFile], now_ms: int
    ) -> None:
        """Record a commit, and the changes that appeared while its hook ran."""
        self._repeats = self._repeats + 1 if committed & self._during_hook else 0
        self._during_hook = during_hook
        self._due_ms = now_ms + 1000 * (4**self._repeats - 1)

    def hold(self, changes: list[ChangedFile], now_ms: int) -> Hold:
        """Hold the `changes` that still have to wait. A single delay can be chance."""
        delayed = self._during_hook.intersection(changes) if now_ms < self._due_ms else ()
        advice = (
            "it changes whenever pre-commit runs; if the hook changes it, the hook must"
            " `pyvcs add` it"
        )
        paths = [change.path for change in delayed]
        return Hold(SkipReason.BUSY, paths, advice=advice, is_listed=self._repeats > 1)


def _only_merged_into(
    replica: Replica, changes: list[ChangedFile], before: list[ChangedFile]
) -> Iterator[ChangedFile]:
    """Yield the changes that differ from those `before` only by what syncs have merged in.

    While somebody else is typing in a file, every sync does that, and it would never settle.
    """
    earlier = {change.path: change.found for change in before}
    edited = [each for each in changes if earlier.get(each.path, each.found) != each.found]
    arrivals = replica.arrivals() if edited else None
    for change in edited:
        old, new = earlier[change.path], change.found
        if arrivals and old and new and arrivals.has_replaced(old, new):
            yield change


def _settled(changes: list[ChangedFile], before: list[ChangedFile]) -> list[ChangedFile]:
    """Return the changes that were there before. Deletions settle together: `rm -r` takes time."""
    previous = set(before)
    stable = [change for change in changes if change in previous]
    # If each poll committed the few files that a slow `rm -r` has removed so far, the watcher could
    # miss that most files are vanishing, and delete them everywhere.
    is_still_deleting = deleted_paths(changes) != deleted_paths(before)
    if is_still_deleting:
        return [change for change in stable if change.found is not None]
    return stable


def deleted_paths(changes: Collection[ChangedFile]) -> set[bytes]:
    """Return the paths of the deletions among `changes`."""
    return {change.path for change in changes if change.found is None}
