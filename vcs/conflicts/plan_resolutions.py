"""Plan the changes to files that resolve some conflicts, without writing anything yet.

We first decide the content of each file, and then move or delete all files in one step. A file is
only deleted if you choose a side that deleted it, and no other resolution keeps it. If a file has
to move to a path that another file occupies, that other file is renamed to make room.
"""

from collections import Counter
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from functools import cache, partial
from typing import Literal, NamedTuple

from pyvcs.conflicts.file_rules import is_table, key_of_table, rules_of_file
from pyvcs.conflicts.messages import conflict_location
from pyvcs.conflicts.missing_items import with_cards_once, with_missing_item
from pyvcs.conflicts.moved_records import file_following_moves
from pyvcs.conflicts.planned_files import PlannedFiles
from pyvcs.conflicts.side_commits import SideCommits
from pyvcs.conflicts.undisputed_words import OwnValue, contents_with_words
from pyvcs.errors import Refused
from pyvcs.history.path_history import name_before
from pyvcs.merge.conflicts.conflict import ConflictForm, ConflictHunk, OpenConflict
from pyvcs.merge.conflicts.conflict_file import ConflictFile, parse_conflict_file
from pyvcs.merge.conflicts.names import ConflictName, aside_path, parse_conflict_name
from pyvcs.merge.conflicts.origins import last_change
from pyvcs.merge.conflicts.row_hunks import (
    hunks_at_the_top,
    sides_may_share_rows,
    sides_share_a_key,
)
from pyvcs.merge.conflicts.take_sides import take_sides
from pyvcs.merge.conflicts.value_hunks import (
    are_namesakes,
    decode_value,
    encode_value,
    shared_by_lookalikes,
    united_objects,
)
from pyvcs.merge.documents.check_quotes import quote_typed_texts
from pyvcs.merge.documents.read_document import parse_document
from pyvcs.merge.file.merge_file import is_valid_result
from pyvcs.merge.json.value import ABSENT
from pyvcs.merge.result import ConflictKind
from pyvcs.merge.text.lines import LF, end_lines, line_ending
from pyvcs.objects.clock import Clock
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.tree_files import File, content_at, file_at
from pyvcs.objects.tree import check_path, folded
from pyvcs.paths.path_text import in_quotes
from pyvcs.paths.tree_paths import folder_of, folders_above
from pyvcs.queries.revision import commits_of_side
from pyvcs.replica import Replica
lazy from pyvcs.conflicts.costly_sides import check_cards_in_lines, check_sides
lazy from pyvcs.conflicts.linked_conflicts import check_cards, check_keys

type SideChoice = Literal["base", "ours", "theirs", "both"]
"""A side by its role. choose_sides.py selects one by its number or its author instead."""

type Resolutions = Mapping[OpenConflict, bytes | None]
"""The content chosen for each conflict: lines, JSON text or a path. None keeps the file as is."""


def chosen_content(
    files: PlannedFiles, conflict: OpenConflict, take: SideChoice | None, ours: int | None
) -> bytes | None:
    """Return the content that resolves a conflict with "ours", "theirs", "base" or "both".

    None means that the file stays as it is. `ours` is the index of our side, and defaults to the
    first side. Raises Refused if the choice is impossible, such as "both" for a binary file.
    """
    if take is None:
        return None
    contents = list(conflict.hunk.contents)
    own = contents.pop(0 if ours is None else ours)
    theirs = contents[0]
    match take, conflict.form:
        case (_, ConflictForm.UNREADABLE) | ("base", ConflictForm.COPY):
            pass  # There is no such side.
        case "ours", _:
            return own
        case "theirs", _:
            return theirs
        case "base", ConflictForm.PATHS:
            return conflict.hunk.base or None  # a file that stepped aside has no base, and stays
        case "base", _:
            return conflict.hunk.base
        case "both", ConflictForm.LINES:
            _check_that_both_repeats_no_row(files, conflict)
            *above, last = own, *contents
            ending = line_ending(b"".join((conflict.hunk.base, *conflict.hunk.contents)))
            if ending is None:  # The conflict is in a last line that has no newline.
                ending = line_ending(conflict_file_of(files, conflict).text_with({}))
            return b"".join(end_lines([*filter(None, above), last], ending or LF))
        case "both", ConflictForm.VALUES if conflict.kind is ConflictKind.MOVE:
            raise Refused(
                f"{conflict_location(conflict)} can be in only one list",
                hint=f"replace --both with `--id {conflict.hunk.id}` and a side to choose the "
                "list; then resolve any other conflicts",
            )
        case "both", ConflictForm.VALUES if conflict.kind is ConflictKind.ORDER:
            return own
        case "both", ConflictForm.VALUES if shared_by_lookalikes(conflict.hunk):
            return conflict.hunk.shown
        case "both", ConflictForm.VALUES if conflict.kind is ConflictKind.REVIEW:
            return None  # Without its markers, the file has the changes of both.
        case "both", ConflictForm.VALUES if _is_between_new_lists(conflict):
            return encode_value([item for side in (own, *contents) for item in decode_value(side)])
        case "both", ConflictForm.VALUES if are_namesakes(conflict.hunk):
            records = dict.fromkeys((own, *contents))  # Two of three writers may agree.
            return encode_value([decode_value(record) for record in records])
        case "both", ConflictForm.VALUES if united := united_objects(conflict.hunk):
            return united
    raise Refused(
        f"{in_quotes(conflict.path)} has no side {take!r}",
        hint=f"edit it, then delete {in_quotes(conflict.file)}",
    )


def _check_that_both_repeats_no_row(files: PlannedFiles, conflict: OpenConflict) -> None:
    """Raise Refused if a table could have a key or a row twice with the lines of all sides."""
    path, hunk = conflict.path, conflict.hunk
    if not is_table(path, rules_of_file(files.replica, files.commit, path)):
        return
    file = conflict_file_of(files, conflict)
    key = key_of_table(files.replica, files.commit, path)
    if key and sides_share_a_key(file, hunk, key):
        raise Refused(
            f"keeping both would repeat a key in {in_quotes(path)}",
            hint="take one side, or edit the file and give one of the rows another key",
        )
    if sides_may_share_rows(hunk, has_header=hunk in hunks_at_the_top(file, key)):
        raise Refused(
            f"keeping both could repeat rows in {in_quotes(path)}, since each side has its own "
            "version of them",
            hint="take one side, or edit the file so that it has each row once",
        )


def _is_between_new_lists(conflict: OpenConflict) -> bool:
    """Return whether each side added a new list, so that `--both` can concatenate them."""
    hunk = conflict.hunk
    are_lists = all(isinstance(decode_value(content), list) for content in hunk.contents)
    return hunk.kind is ConflictKind.VALUE and not hunk.base and are_lists


def missing_sides(
    ours: Mapping[OpenConflict, int | None], take: SideChoice | None
) -> dict[OpenConflict, str]:
    """Return the conflicts to which the choice `take` can't be applied, each with the reason.

    For example, "theirs" is ambiguous in a conflict with three sides. `ours` maps each conflict to
    check to the index of our side, or to None if that is unknown.
    """
    copies = Counter(conflict.path for conflict in ours if conflict.form is ConflictForm.COPY)
    reasons = {}
    for conflict, index in ours.items():
        count = len(conflict.hunk.sides)
        has_more_copies = conflict.form is ConflictForm.COPY and copies[conflict.path] > 1
        if take is not None and conflict.form is ConflictForm.UNREADABLE:
            reasons[conflict] = "its conflict file can't be read"
        elif take == "theirs" and has_more_copies:
            reasons[conflict] = f"the file has {copies[conflict.path]} copies"
        elif take == "theirs" and count > 2:
            reasons[conflict] = f"it has {count} sides"
        elif take in ("ours", "theirs") and index is None:
            reasons[conflict] = "none of its sides is known to be yours"
        elif take == "base" and conflict.kind in (ConflictKind.COPY, ConflictKind.ADD_ADD):
            reasons[conflict] = "it has no base"
    return reasons


def plan_resolutions(
    files: PlannedFiles,
    chosen: Resolutions,
    *,
    overwrite: bool = False,
    force: bool = False,
    in_file: Collection[OpenConflict] = (),
    remaining: Mapping[OpenConflict, ConflictHunk] | None = None,
) -> set[OpenConflict]:
    """Apply the `chosen` resolutions to `files`, and return the conflicts that got resolved.

    The working tree is not changed yet. A conflict stays open if its file is gone, or if the
    conflicting part has been edited since. With `overwrite`, values in data files are set
    regardless of such edits. For the conflicts `in_file`, the file has the chosen side already.
    If a resolution decides only a part, the conflict stays open, with its `remaining` sides.

    Raises Refused if a file is ignored, or if the chosen lines would make a data file invalid.
    Without `force`, it also refuses a side that would drop edits that nobody disputes, or that
    would lose or double a moved card or a row with a corrected key, together with earlier answers.
    """
    sides = {each: _stored(each, new) for each, new in chosen.items() if new is not None}
    remaining = remaining or {}
    checked = {} if force else {each: sides[each] for each in sides if each not in remaining}
    if checked:
        for group in by_conflict_file(files.replica, checked):
            file = conflict_file_of(files, group[0])
            check_sides(files, file, {conflict: sides[conflict] for conflict in group})
    written = _with_words(files, sides.keys() & in_file, sides)
    complete = {each for each in in_file if written.get(each) == sides.get(each)}
    resolved = (chosen.keys() - sides.keys()) | complete
    sides = {conflict: content for conflict, content in sides.items() if conflict not in resolved}
    for group in by_conflict_file(files.replica, sides):
        path = group[0].path
        is_checked = group[0].form is ConflictForm.LINES
        before = files.read(path) if is_checked else None
        resolved.update(_plan_group(files, group, sides, overwrite=overwrite))
        if before is not None:
            check_stays_valid(files, path, before=before)
            if own := {each: checked[each] for each in group if each in checked}:
                check_cards_in_lines(files, own, before)
    if checked:
        for group in by_conflict_file(files.replica, resolved):
            if group[0].form in (ConflictForm.VALUES, ConflictForm.LINES):
                answers = {conflict: checked.get(conflict) for conflict in group}
                content = files.read(group[0].path) or b""
                file = conflict_file_of(files, group[0])
                check_cards(files, file, answers, content)
                check_keys(files, file, answers, content)
    about_paths = {
        conflict: content
        for conflict, content in chosen.items()
        if conflict.form is ConflictForm.PATHS and conflict in resolved
    }
    _replace_hunks(files, {each: remaining[each] for each in resolved if each in remaining})
    close_hunks(files, resolved - remaining.keys())
    _take_paths(files, about_paths)
    return resolved


def _stored(conflict: OpenConflict, content: bytes) -> bytes:
    """Return the side of a move that a typed pointer stands for, and refuse any other value."""
    places = conflict.hunk.base, *conflict.hunk.contents
    if conflict.kind is not ConflictKind.MOVE or (content and content in places):
        return content
    for place in filter(None, places):
        if decode_value(conflict.readable(place)) == decode_value(content):
            return place
    raise Refused(
        f"the conflict about {conflict_location(conflict)} only asks which list has that item",
        hint="take a side, or edit the file and then resolve the conflict without a side",
    )


def _plan_group(
    files: PlannedFiles,
    group: Sequence[OpenConflict],
    sides: Mapping[OpenConflict, bytes],
    *,
    overwrite: bool,
) -> list[OpenConflict]:
    """Apply the chosen sides for one conflict file, and return the conflicts that succeeded."""
    first = group[0]
    files.check_not_local_only(first.path)  # Otherwise it would be reported as changed or gone.
    if first.form is ConflictForm.PATHS:  # The file is moved or deleted later, by `_take_paths`.
        is_deletion = sides[first] == b""
        is_possible = (
            not _is_edited_since(files, first) if is_deletion else bool(files.below(first.path))
        )
        return [first] if is_possible else []
    if first.form is ConflictForm.COPY:
        is_taken = _take_version(files, first, sides[first])
        return [first] if is_taken else []
    if _take_sides(files, group, sides, overwrite=overwrite):
        return list(group)
    if len(group) == 1:
        return []
    # A hunk that has changed must not stop the others, so try them one by one.
    return [
        conflict for conflict in group if _take_sides(files, [conflict], sides, overwrite=overwrite)
    ]


def by_conflict_file(
    replica: Replica, conflicts: Iterable[OpenConflict]
) -> list[list[OpenConflict]]:
    """Group conflicts by the conflict file that lists them, newest first.

    The order matters because a newer conflict may have replaced the lines of an older one.
    """
    groups: dict[bytes, list[OpenConflict]] = {}
    for conflict in conflicts:
        groups.setdefault(conflict.file, []).append(conflict)

    def clocks(group: list[OpenConflict]) -> list[Clock]:
        commits = [oid for side in group[0].hunk.sides for oid in commits_of_side(replica, side)]
        return sorted((replica.store.commit(oid).clock for oid in commits), reverse=True)

    return sorted(groups.values(), key=clocks, reverse=True)


def conflict_file_of(files: PlannedFiles, conflict: OpenConflict) -> ConflictFile:
    """Parse the conflict file that lists `conflict`. Return an empty one if it is missing."""
    content = b"" if conflict.form is ConflictForm.COPY else files.read(conflict.file)
    file = None if content is None else parse_conflict_file(conflict.file, content)
    return file or ConflictFile(conflict.form, ())


def close_hunks(files: PlannedFiles, conflicts: Iterable[OpenConflict]) -> None:
    """Plan to remove conflicts from their conflict files, deleting files that become empty."""
    for group in by_conflict_file(files.replica, conflicts):
        ids = {conflict.hunk.id for conflict in group}
        rest = conflict_file_of(files, group[0]).without(ids)
        if rest.hunks:
            files.write(group[0].file, rest.encode())
        else:
            files.changes[group[0].file] = None


def _replace_hunks(files: PlannedFiles, hunks: Mapping[OpenConflict, ConflictHunk]) -> None:
    """Plan to give some conflicts other sides in their conflict files."""
    for group in by_conflict_file(files.replica, hunks):
        file, by_id = conflict_file_of(files, group[0]), {c.hunk.id: hunks[c] for c in group}
        parts = (
            part if isinstance(part, bytes) else by_id.get(part.id, part) for part in file.parts
        )
        files.write(group[0].file, ConflictFile(file.form, tuple(parts)).encode())


def _take_sides(
    files: PlannedFiles,
    group: Sequence[OpenConflict],
    sides: Mapping[OpenConflict, bytes],
    *,
    overwrite: bool,
) -> bool:
    """Plan to write the chosen sides into a file. If any fails, do nothing and return False."""
    path = group[0].path
    content = files.read(path)
    if content is None:
        return False
    written = sides if overwrite else _with_words(files, group, sides)
    by_id = {conflict.hunk.id: written[conflict] for conflict in group}
    file = file_following_moves(files, path, conflict_file_of(files, group[0]))
    content = with_cards_once(files, file, group, content)
    like = versions_with(files, path, {conflict: sides[conflict] for conflict in group})
    key = key_of_table(files.replica, files.commit, path)
    result = take_sides(file, path, content, by_id, overwrite=overwrite, like=like, key=key)
    if result is None and len(group) == 1 and file.form is ConflictForm.VALUES:
        result = with_missing_item(files, file, group[0], sides[group[0]])
    if result is None:
        return False
    if overwrite:
        for conflict in group:
            result = _with_quotes(conflict, file, before=content, after=result)
    files.write(path, result)
    return True


def _with_words(
    files: PlannedFiles, conflicts: Iterable[OpenConflict], sides: Mapping[OpenConflict, bytes]
) -> dict[OpenConflict, bytes]:
    """Return what the choices in some conflicts write. In live prose, a side gets more words."""
    rules_at = cache(partial(rules_of_file, files.replica, files.commit))
    written = {}
    for conflict in conflicts:
        content, stored = sides[conflict], conflict.hunk.contents
        if content in stored and not isinstance(content, OwnValue):
            content = contents_with_words(conflict, rules_at(conflict.path))[stored.index(content)]
        written[conflict] = content
    return written


def _with_quotes(
    conflict: OpenConflict, file: ConflictFile, *, before: bytes, after: bytes
) -> bytes:
    """Return a document in which a value of your own has the quotes that YAML 1.1 needs."""
    if conflict.pointer is None or conflict.kind is ConflictKind.MOVE:
        return after
    old, new = (parse_document(conflict.path, each, file.format) for each in (before, after))
    versions = map(decode_value, (conflict.hunk.base, *conflict.hunk.contents))
    sides = [value for value in versions if value is not ABSENT]
    return quote_typed_texts(old, new, conflict.pointer, sides=sides)


def check_stays_valid(files: PlannedFiles, path: bytes, *, before: bytes) -> None:
    """Raise Refused if a resolution makes a valid data file invalid, as with a duplicate key."""
    rules = rules_of_file(files.replica, files.commit, path)
    if not is_valid_result(path, rules, files.read(path) or b"", ours=before, theirs=before):
        raise Refused(
            f"this resolution would make {in_quotes(path)} invalid",
            hint="write the file yourself, then run `pyvcs resolve` without a side",
        )


def versions_with(
    files: PlannedFiles, path: bytes, chosen: Mapping[OpenConflict, bytes]
) -> Iterator[bytes]:
    """Yield the committed versions of a file that the chosen values came from.

    They let a resolution write each value with its original formatting.
    """
    store = files.replica.store
    commits = SideCommits(files.replica, files.commit, path)
    sources: list[Oid] = []
    for conflict, content in chosen.items():
        # `--both` joins the YAML lists `["NO"]` and `[SE]`. The result equals no side, so we need
        # the versions of all sides to keep the quotes around NO.
        may_mix_sides = content not in (conflict.hunk.base, *conflict.hunk.contents)
        for side in reversed(conflict.hunk.sides):  # The file has the text of the first already.
            for commit in commits.holders(side):
                if content == side.content or may_mix_sides:
                    sources.append(commit)
                elif content == conflict.hunk.base:
                    sources += store.commit(commit).parents
    for commit in dict.fromkeys(sources):
        if version := content_at(store, store.commit(commit).tree, path):
            yield version


def _take_version(files: PlannedFiles, conflict: OpenConflict, source: bytes) -> bool:
    """Resolve a whole-file conflict by keeping the file or replacing it with its conflict copy.

    `source` is the path of the chosen version. Returns False if the file can't be replaced, for
    example because it has been edited since the conflict arose.
    """
    if source == conflict.path:
        return True
    copy = files.file(conflict.file)
    is_folder = any(path != conflict.path for path in files.below(conflict.path))
    if copy is None or is_folder or _is_edited_since(files, conflict):
        return False
    files.changes[conflict.path] = copy
    return True


def _is_edited_since(files: PlannedFiles, conflict: OpenConflict) -> bool:
    """Return whether a file was edited after a whole-file conflict, like modify/delete, arose.

    Resolving the conflict by deleting or replacing the file would lose that edit. Both uncommitted
    edits and later commits count.
    """
    replica = files.replica
    now = files.file(conflict.path)
    is_planned = conflict.path in files.changes
    is_copy = conflict.form is ConflictForm.COPY
    if now is None or (is_copy and is_planned):
        return False  # The file is gone, or another resolution of this command has replaced it.
    if files.commit is None or _version(replica, files.commit, conflict.file) is None:
        return False  # The conflict is not committed, so there is no history to compare with.
    if not is_planned and now != _version(replica, files.commit, conflict.path):
        return True  # The edit is uncommitted.
    name = parse_conflict_name(conflict.file)
    return name is not None and _has_later_edit(replica, files.commit, name)


def _has_later_edit(replica: Replica, commit: Oid, name: ConflictName) -> bool:
    """Return whether a commit edited a file while its conflict file `name` already existed."""
    store = replica.store
    path = name.subject
    writer = last_change(store, commit, lambda oid: _version(replica, oid, path))
    for parent in store.commit(writer).parents:
        old_path = name_before(store, replica.history.graph, parent, writer, path) or path
        old_name = name._replace(subject=old_path)
        if _version(replica, parent, old_name.path) is None:
            continue
        is_only_renamed = _version(replica, parent, old_path) == _version(replica, writer, path)
        if not is_only_renamed or _has_later_edit(replica, parent, old_name):
            return True
    return False


def _version(replica: Replica, commit: Oid, path: bytes) -> File | None:
    return file_at(replica.store, replica.store.commit(commit).tree, path)


def _take_paths(files: PlannedFiles, chosen: Resolutions) -> None:
    """Resolve rename and deletion conflicts by moving or deleting each file as chosen."""
    kept = set()
    deleted = set()
    moves = {}
    for conflict, wanted in chosen.items():
        has_deleting_side = b"" in conflict.hunk.contents
        if wanted == b"":
            deleted.add(conflict.path)
        elif has_deleting_side:
            kept.add(conflict.path)
        # To choose the path that the merge showed keeps the file, even if it has moved since.
        staying_paths = (conflict.hunk.shown, conflict.path)
        if wanted and wanted not in staying_paths:
            kept.add(conflict.path)
            moves[conflict.path] = wanted
    for path in sorted(deleted - kept):
        if files.file(path):
            files.changes[path] = None
    move_files(files, moves)


class _Lifted(NamedTuple):
    """A file or folder in the middle of a move, together with its conflict files.

    The keys of `files` are path suffixes: `/a.txt` inside a folder, or empty for a single file.
    """

    files: dict[bytes, File]
    conflict_files: dict[ConflictName, File]


def move_files(files: PlannedFiles, moves: Mapping[bytes, bytes]) -> None:
    """Plan to move files, given as {old path: new path}, along with their conflict files.

    Raises InvalidObject for an invalid path.
    """
    for new in moves.values():
        check_path(new)
    # If both a folder and a file in it move, remove the file first and add it last.
    lifted = {old: _lift(files, old) for old in sorted(moves, reverse=True)}
    for old in sorted(moves, key=lambda path: moves[path]):
        _put_down(files, lifted[old], moves[old])


def _lift(files: PlannedFiles, top: bytes) -> _Lifted:
    """Start a move: remove a file or folder and its conflict files, and return them."""
    lifted = _Lifted({}, {})
    for path in files.below(top):
        if file := files.file(path):
            lifted.files[path.removeprefix(top)] = file
            files.changes[path] = None
    for path in files.children(folder_of(top)):
        name = parse_conflict_name(path)
        if name and name.subject == top and (file := files.file(path)):
            lifted.conflict_files[name] = file
            files.changes[path] = None
    return lifted


def _put_down(files: PlannedFiles, lifted: _Lifted, top: bytes) -> None:
    """Finish a move: add the file or folder that `_lift` removed at its new path, `top`."""
    if lifted.files:
        _make_room(files, top)
    for rest, file in lifted.files.items():
        files.changes[top + rest] = file
    for name, file in lifted.conflict_files.items():
        path = name._replace(subject=top).path
        _make_room(files, path)
        files.changes[path] = file


def _make_room(files: PlannedFiles, target: bytes) -> None:
    """Plan to rename any file or folder that is in the way of creating `target`."""
    for path in _blocking(files, target):
        lifted = _lift(files, path)
        oid = min(oid for _, oid in lifted.files.values())
        _put_down(files, lifted, aside_path(path, oid, lambda name: bool(files.below(name))))


def _blocking(files: PlannedFiles, target: bytes) -> Iterator[bytes]:
    """Yield the existing files and folders that are in the way of creating `target`.

    They collide with it or with one of its parent folders, ignoring case and Unicode form.
    """
    for wanted in filter(None, (target, *folders_above(target))):
        for path in sorted({wanted, *files.children(folder_of(wanted))}):
            if folded(path) != folded(wanted):
                continue
            # A folder above the target can stay if it is spelled right. A file never can.
            folder_can_stay = path == wanted and wanted != target
            if files.file(path) or (not folder_can_stay and files.below(path)):
                yield path
