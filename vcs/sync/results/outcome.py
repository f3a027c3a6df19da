"""The types that describe the results of a sync, fetch or push. wording.py formats them."""

from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from enum import Enum
from typing import NamedTuple

from pyvcs.conflicts.stop import Stop
from pyvcs.objects.oid import Oid
from pyvcs.refs.ref import TAG_PREFIX, BranchUpdate, Ref, Refs
from pyvcs.state.remote_state import TagTargets


class TagUpdate(Enum):
    """How a sync changed a tag on the receiving side. The values appear in `--json` output."""

    NEW = "new"
    MOVED = "moved"
    DELETED = "deleted"


class LeftOut(Enum):
    """Why a ref was not transferred: the sender has lost its data, or the remote rejected it."""

    LOST = "lost"
    """Objects that the ref needs are missing or damaged in the sender's store."""
    REFUSED = "refused"
    """The remote rejected the update. `StepResult.refusal` says why."""


class Unmerged(NamedTuple):
    """Reports that a local branch was not updated, because it conflicts with the remote's `tip`."""

    tip: Oid
    earlier_move: BranchUpdate | None = None
    """An update of the branch earlier in the same sync, before the conflicting commit arrived."""


class NotSentReason(Enum):
    """Why pyvcs decided not to send a branch to the remote.

    ../steps/outgoing.py explains each reason. The values appear in `--json` output.
    """

    PULL_ONLY = "pull-only"
    BEHIND = "behind"
    CONFLICT = "conflict"
    REBASE = "rebase"
    DELETION = "deletion"
    DROPPED = "dropped"
    EMPTIED = "emptied"
    NOT_THERE = "not-there"


class NotSent(NamedTuple):
    """Reports that pyvcs decided not to send a branch to the remote, and why."""

    reason: NotSentReason
    conflict: Stop | None = None
    """For CONFLICT: the conflicting files, and the cause of the conflict."""
    commits: int = 0
    """For PULL_ONLY: how many commits the remote lacks."""
    dropped: tuple[str, ...] = ()
    """For DROPPED: the id, author and subject of each commit."""
    how_to_drop: str = ""
    """For DROPPED: a shell command that removes these commits here, too."""
    how_to_keep: str = ""
    """For DROPPED: a shell command that restores them at the remote."""


type Outcome = BranchUpdate | TagUpdate | LeftOut | Unmerged | NotSent
"""What happened to one branch or tag during a sync."""


class Skipped(NamedTuple):
    """A warning that some files in a folder or bucket remote couldn't be read.

    `damage_by_file` maps each file name to an error message, or to None if its data has not arrived
    yet, as when Dropbox is still copying it. The files in `with_stubs` are intact, but an old
    release has erased a blob in them.
    """

    storage: str
    damage_by_file: Mapping[str, str | None]
    with_stubs: frozenset[str]


class RolledBack(NamedTuple):
    """A warning that a folder or bucket remote has lost changes that it had at the last sync."""

    storage: str


class Disputed(NamedTuple):
    """A warning that we and the remote got different results from merging the same commits.

    Both sides claim to use the same deterministic algorithm, so one result must be wrong.
    """

    branch: str


class DamagedHere(NamedTuple):
    """A warning that the local store is damaged. `copied` objects were restored from the remote."""

    copied: int


class Restorable(NamedTuple):
    """A hint that a branch deleted by `push --delete` can be recreated from the commit `tip`."""

    branch: str
    tip: Oid


class ForcedOut(NamedTuple):
    """A warning that our forced push or branch deletion removed a commit from a remote branch.

    `byline` contains the commit's author and subject.
    """

    branch: str
    commit: Oid
    byline: str


class LostThere(NamedTuple):
    """A warning that some refs couldn't be fetched, because the remote has lost their objects."""

    names: tuple[str, ...]


class TagMovedThere(NamedTuple):
    """A warning that a tag differs on the remote. As in git, a fetch keeps the local tag."""

    tag: str


class NewerMerge(NamedTuple):
    """A warning that a branch's tip is an automatic merge from a newer pyvcs.

    We can't verify it. `engine` is the version of the merge algorithms that the commit declares.
    """

    branch: str
    tip: Oid
    engine: int


class Said(NamedTuple):
    """A line of output from a git server, to be shown to the user."""

    text: str


type Remark = (
    Said
    | Skipped
    | RolledBack
    | Disputed
    | DamagedHere
    | Restorable
    | ForcedOut
    | LostThere
    | TagMovedThere
    | NewerMerge
)
"""A warning or hint for the user, collected during a sync."""


class Refusal(NamedTuple):
    """The message and hint of an error that is reported without aborting the rest of the sync."""

    message: str
    hint: str = ""


@dataclass(frozen=True, slots=True)
class StepResult:
    """The result of one direction of a sync: either the download or the upload.

    `commits` is the number of new commits. `outcomes` says what happened to each ref that was not
    up to date, keyed by branch name or `tag:NAME`. `remarks` are warnings for the user. If refs
    were rejected, `refusal` is the error for all of them.
    """

    commits: int = 0
    outcomes: Mapping[str, Outcome] = field(default_factory=dict)
    remarks: tuple[Remark, ...] = ()
    refusal: Refusal | None = None

    def __add__(self, later: StepResult) -> StepResult:
        """Combine the results of two consecutive transfers.

        If both mention a ref, the later outcome wins. A branch that moved from A to B and then to C
        is reported as moving from A to C.
        """
        outcomes = {**self.outcomes, **later.outcomes}
        for name, first in self.of(BranchUpdate).items():
            if isinstance(last := outcomes[name], BranchUpdate):
                outcomes[name] = BranchUpdate(name, first.before, last.after, last.heads)
            elif isinstance(last, Unmerged):
                outcomes[name] = Unmerged(last.tip, earlier_move=first)
        remarks = (*self.remarks, *(each for each in later.remarks if each not in self.remarks))
        refusal = later.refusal or self.refusal
        return StepResult(self.commits + later.commits, outcomes, remarks, refusal)

    def without_refusal(self) -> StepResult:
        """Return a copy without the failures, for use when a rejected push is retried."""
        return StepResult(
            self.commits, {**self.of(BranchUpdate), **self.of(TagUpdate)}, self.remarks
        )

    def of[Kind: Outcome](self, kind: type[Kind]) -> dict[str, Kind]:
        """Return the outcomes that are instances of `kind`, keyed and sorted by ref name."""
        found = {name: each for name, each in self.outcomes.items() if isinstance(each, kind)}
        return {name: found[name] for name in sorted(found)}

    def names(self, outcome: TagUpdate | LeftOut) -> tuple[str, ...]:
        """Return the sorted names of the refs with this outcome. Tags have no `tag:` prefix."""
        names = (name for name, each in self.outcomes.items() if each is outcome)
        return tuple(sorted({name.removeprefix(TAG_PREFIX) for name in names}))

    @property
    def moved(self) -> tuple[BranchUpdate, ...]:
        """The branches that changed on the receiving side, each with its old and new tip."""
        earlier = [each.earlier_move for each in self.of(Unmerged).values() if each.earlier_move]
        return (*self.of(BranchUpdate).values(), *earlier)

    @property
    def unsent_commits(self) -> dict[str, int]:
        """The number of commits per branch that were not sent because sync.push is turned off."""
        not_sent = self.of(NotSent).items()
        return {
            name: why.commits for name, why in not_sent if why.reason is NotSentReason.PULL_ONLY
        }

    @property
    def has_changes(self) -> bool:
        """Whether commits arrived, or a branch or tag changed."""
        return bool(self.commits or self.moved or self.of(TagUpdate))

    @property
    def skipped(self) -> tuple[str, ...]:
        """The files in a folder or bucket remote that were skipped as damaged or incomplete."""
        skips = (remark for remark in self.remarks if isinstance(remark, Skipped))
        return tuple(file for skip in skips for file in skip.damage_by_file)

    @property
    def lost(self) -> tuple[str, ...]:
        """The refs that were not transferred because the sender's store has lost their objects."""
        return self.names(LeftOut.LOST)


def branch_outcomes(moved: Iterable[BranchUpdate]) -> dict[str, Outcome]:
    """Return the branch updates keyed by branch name, for use in `StepResult.outcomes`."""
    return {move.branch: move for move in moved}


def tag_outcomes(*, before: TagTargets, after: TagTargets) -> dict[str, Outcome]:
    """Compare two snapshots of the tags, and map each changed `tag:NAME` to a `TagUpdate`."""
    outcomes: dict[str, Outcome] = {}
    for name in before.keys() | after.keys():
        if name not in before:
            outcomes[TAG_PREFIX + name] = TagUpdate.NEW
        elif name not in after:
            outcomes[TAG_PREFIX + name] = TagUpdate.DELETED
        elif before[name] and before[name] != after[name]:
            outcomes[TAG_PREFIX + name] = TagUpdate.MOVED
    return outcomes


def lost_outcomes(offered: Refs) -> dict[str, Outcome]:
    """Return `LeftOut.LOST` for each ref that the sender couldn't send because of missing objects.

    The sender signals that problem by putting an empty `Ref` in `offered`.
    """
    refs = {name: offered.shared(name) for name in offered.names()} | dict(offered.pushed)
    return {name: LeftOut.LOST for name, ref in refs.items() if ref == Ref()}
