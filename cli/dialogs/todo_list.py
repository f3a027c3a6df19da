"""The todo list of `pyvcs rebase -i`: its first order, and its text in an editor."""

from collections.abc import Mapping, Sequence

from pyvcs.cli.dialogs.commit_message import edited_todo_list
from pyvcs.errors import Usage
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.pack_list import MIN_PREFIX_DIGITS
from pyvcs.operations.rewrite.interactive import Step
from pyvcs.paths.path_text import printable
from pyvcs.queries.commit_files import read_commit
from pyvcs.queries.id_in_git import short_shown_id, shown_id
from pyvcs.queries.revision import resolve_commit
from pyvcs.refs.ref import Verb
from pyvcs.replica import Replica

_VERBS = {word: verb for verb in Verb for word in (verb.value, verb.value[0])}
_INSTRUCTIONS = """
# The commits are applied from top to bottom. You can reorder the lines.
#
# p, pick    keep the commit
# r, reword  keep it, and edit its message
# e, edit    keep it, and stop so that you can amend it
# s, squash  add it to the commit above, and combine their messages
# f, fixup   add it to the commit above, and discard its message
# d, drop    leave it out; deleting its line does the same
#
# An empty list aborts the rebase.
"""


def choose_steps(
    replica: Replica, commits: Sequence[Oid], *, autosquash: bool, edit: bool
) -> list[Step]:
    """Return the todo list for some commits. Raises Usage if you leave it empty or invalid."""
    steps = (
        _autosquashed(replica, commits) if autosquash else [Step(Verb.PICK, oid) for oid in commits]
    )
    if not (edit and steps):
        return steps
    text = "".join(
        f"{verb.value} {short_shown_id(replica, oid)} "
        f"{printable(read_commit(replica, oid).shown_subject)}\n"
        for verb, oid in steps
    )
    lines = map(str.strip, edited_todo_list(replica, text + _INSTRUCTIONS).split("\n"))
    steps = [_parse_step(replica, line) for line in lines if line and not line.startswith("#")]
    if not steps:
        raise Usage("the list is empty, so nothing was changed")
    return steps


def _parse_step(replica: Replica, line: str) -> Step:
    word, *rest = line.split()
    if word not in _VERBS or not rest:
        verbs = ", ".join(verb.value for verb in Verb)
        raise Usage(
            f"can't read the line {line!r}, so nothing was changed",
            hint=f"each line needs one of these words, and then a commit: {verbs}",
        )
    return Step(_VERBS[word], resolve_commit(replica, rest[0]))


def _autosquashed(replica: Replica, commits: Sequence[Oid]) -> list[Step]:
    """Return steps that add each `fixup! NAME` or `squash! NAME` to the commit that it names."""
    subjects: dict[Oid, str] = {}
    groups: list[list[Step]] = []
    group_of: dict[Oid, list[Step]] = {}
    for oid in commits:
        subject = read_commit(replica, oid).subject
        if target := _target(replica, subject, earlier=subjects):
            group_of[oid] = group_of[target]
            group_of[oid].append(Step(Verb(subject.partition("!")[0]), oid))
        else:
            group_of[oid] = [Step(Verb.PICK, oid)]
            groups.append(group_of[oid])
        subjects[oid] = subject
    return [step for group in groups for step in group]


def _target(replica: Replica, subject: str, *, earlier: Mapping[Oid, str]) -> Oid | None:
    """Return the commit that a fixup names: by its subject, its id, or the start of its subject."""
    name = subject
    while name.startswith(("fixup! ", "squash! ")):
        name = name.partition(" ")[2].lstrip()
    if name in (subject, ""):
        return None
    ids = ((oid, text) for oid in earlier for text in (str(oid), shown_id(replica, oid)))
    matches = (
        [oid for oid in earlier if earlier[oid] == name]
        or [oid for oid, text in ids if len(name) >= MIN_PREFIX_DIGITS and text.startswith(name)]
        or [oid for oid in earlier if earlier[oid].startswith(name)]
    )
    return matches[0] if matches else None
