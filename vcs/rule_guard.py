"""Refuse or report a change of the refs that newly breaks a rule such as `unique`."""

from collections.abc import Iterable
from contextlib import suppress
from functools import cache, partial

from pyvcs.errors import Corrupt, FailedCheck, ObjectMissing, Refused
from pyvcs.history.violations import describe_violations, read_in, violations_in
from pyvcs.merge.file_format import RULES_PATH
from pyvcs.objects.oid import Oid
from pyvcs.refs.ref import Refs
from pyvcs.replica import Replica

_HINT = "correct the data; to commit it as it is, add --no-verify to `pyvcs commit`"


class RuleGuard:
    """Compares each new commit with those that came before it, `since`, usually only once."""

    def __init__(self, replica: Replica) -> None:
        self._replica = replica
        self._violations = cache(partial(violations_in, replica.store, if_in_doubt=True))

    def refuse(
        self,
        commit: Oid,
        since: Iterable[Oid | None],
        subject: str = "this change",
        hint: str = _HINT,
    ) -> None:
        """Raise FailedCheck for a new violation. Programs rely on repeating an `identity`."""
        older = tuple(filter(None, since))
        if found := self._violations(commit, older):  # Those in doubt only get a warning.
            found = violations_in(self._replica.store, commit, older)
        if refused := [each for each in found if each.kind != "identity"]:
            message = describe_violations(subject, refused)
            error = FailedCheck(message, hint=hint, python="`violations` has the details")
            error.violations = tuple(refused)
            raise error

    def warn(
        self, commit: Oid, since: Iterable[Oid | None], subject: str = "the data", *, is_own: bool
    ) -> None:
        """Warn of new violations. If a commit `is_own` and changes the rules, warn of all."""
        rules_in = partial(read_in, self._replica.store, path=RULES_PATH)
        older = tuple(filter(None, since))
        with suppress(Refused, Corrupt, ObjectMissing):  # The refs have moved, so nothing may fail.
            if is_own and rules_in(commit) not in map(rules_in, older):
                older = ()
            if (older or is_own) and (found := self._violations(commit, older)):
                self._replica.warn(describe_violations(subject, found))

    def moves(self, old: Refs, new: Refs) -> list[tuple[Oid, list[Oid | None]]]:
        """Return the new HEAD, or else each new tip, with the commits whose violations are old."""
        head, merging = new.position.commit, old.merging
        if head is None or head == old.position.commit:
            return [
                (tip, [old.tips.get(name)]) for name, tip in new.tips.items() - old.tips.items()
            ]
        if merging and merging.draft:  # Who finishes a merge answers for all that it has combined.
            sides = self._replica.store.commit(merging.draft).parents
            return [(head, [*sides, merging.before, *merging.todo[:1]])]
        return [(head, [old.position.commit, merging.before if merging else None])]
