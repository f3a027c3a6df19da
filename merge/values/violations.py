"""Find the values that break the rules `unique`, `identity` and `refers-to`.

Idea.        `_Checker` lists the violations of a tree, and everything else compares such lists. A
             violation is *new* if its rule and value are broken more often than before. So sorting
             or renaming a file makes none new. As in SQL, an empty value breaks no rule.
Cost.        Linear in the changed files that have a rule, their targets, and the files that refer
             to a changed one. An older tree is read only if the newer one has violations.
"""

from collections import Counter
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from functools import cache, partial
from operator import attrgetter
from typing import NamedTuple

from pyvcs.arguments import path_bytes, path_str
from pyvcs.errors import InvalidDocument
from pyvcs.merge.conflicts.names import parse_conflict_name
from pyvcs.merge.file_format import RULES_PATH
from pyvcs.merge.json.pointer import join_pointer
from pyvcs.merge.json.value_rules import Path, PointerPattern
from pyvcs.merge.rules.checks import Check
from pyvcs.merge.rules.rules import rules_for_path
from pyvcs.merge.rules.rules_file import rules_in_effect
from pyvcs.merge.values.checked_data import CheckedData, data_format

type _Broken = Iterator[tuple[Path, tuple[str, ...], str]]
"""The path and the values of each violation, and the end of a sentence about them."""


@dataclass(frozen=True, slots=True)
class Violation:
    """A value in the file at `path` that breaks a `rule`, which is a line of `.pyvcs.toml`.

    `kind` is "unique", "refers-to" or "identity". `pointer` leads to the value, or to the record
    that repeats an earlier one. In a table, "/#12" is the row on line 12. `record` has the key of
    that record, if any. `values` has the value as text, or one for each field of the rule. It is
    empty if the rule can't be checked, as in an invalid file. `message` says all this in one line.
    """

    path: str
    pointer: str
    kind: str
    rule: str
    values: tuple[str, ...]
    record: Mapping[str, str] = field(hash=False)
    message: str


class Snapshot(NamedTuple):
    """The `paths` of a commit or a folder. `read` returns None if a path is no regular file."""

    paths: Callable[[], Iterable[bytes]]
    read: Callable[[bytes], bytes | None]


def violations(
    files: Snapshot,
    since: Sequence[Snapshot] = (),
    changed: Collection[bytes] | None = None,
    *,
    if_in_doubt: bool = False,
) -> list[Violation]:
    """Return the violations of the rules in `files`, except those that a tree in `since` has, too.

    A file that couldn't be checked may have had any violation, so its repair makes none new,
    unless you want them `if_in_doubt`.
    To save time, pass the paths at which any of those trees differs as `changed`.
    """
    rules = files.read(RULES_PATH)
    found = _Checker(rules, files).run(changed)
    new = set(found)
    for old in since:
        # Today's rules judge all versions, so a new rule finds nothing new. The old rules do so
        # too, because a file or a field may have been renamed together with its rule.
        for judge in dict.fromkeys((rules, old.read(RULES_PATH))):
            if not new:
                return []
            before = _Checker(judge, old).run(changed)
            new &= _beyond(found, before, old, by="rule" if judge == rules else "kind")
            if not if_in_doubt:
                unchecked = {(each.path, each.rule) for each in before if not each.values}
                new = {each for each in new if (each.path, each.rule) not in unchecked}
    return [each for each in found if each in new]


def _beyond(new: list[Violation], old: list[Violation], was: Snapshot, by: str) -> set[Violation]:
    """Return all places of the values that are wrong more often than in the tree that `was`.

    A mistake stays old in a new file, and a broken reference in any file that its record moves to.
    """

    def more_often(*fields: str) -> set[Violation]:
        key = attrgetter(*fields)
        surplus = Counter(map(key, new)) - Counter(map(key, old))
        return {each for each in new if key(each) in surplus}

    existed = cache(lambda path: was.read(path_bytes("path", path)) is not None)
    return more_often(by, "values") | {
        each
        for each in more_often(by, "values", "path")
        if not (each.kind == "refers-to" and each.values) and existed(each.path)
    }


class _Checker:
    """Runs the checks of a rules file on a snapshot. It keeps the values of targets."""

    def __init__(self, rules_file: bytes | None, files: Snapshot) -> None:
        self._rules, self._files = rules_in_effect(rules_file), files
        self._checks = [check for section in self._rules.paths for check in section.checks]
        pointers = (each for check in self._checks for each in (check.pointer, check.target))
        self._columns = {step for pointer in pointers if pointer for step in pointer.steps}
        self._columns.update(*(check.fields for check in self._checks))
        self._targets = cache(self._read_target)

    def run(self, changed: Collection[bytes] | None) -> list[Violation]:
        """Return the violations, or only those that depend on the `changed` paths."""
        paths = changed
        if paths is None or any(check.file in paths for check in self._checks):
            paths = list(self._files.paths())
        found: list[Violation] = []
        for path in sorted(paths):
            sections = (each for each in self._rules.paths if each.checks and each.matches(path))
            checks = [check for section in sections for check in section.checks]
            if changed is not None and path not in changed:
                checks = [check for check in checks if check.file in changed]
            # Checks add up, but a later `identity` replaces an earlier one, as it does in a merge.
            latest = {each.pointer if each.kind == "identity" else each: each for each in checks}
            if latest and not parse_conflict_name(path):
                found += self._check_file(path, latest.values())
        return found

    def _check_file(self, path: bytes, checks: Iterable[Check]) -> Iterator[Violation]:
        content, rules = self._files.read(path), rules_for_path(self._rules, path)
        if content is None or not data_format(path, rules, content):
            return  # A pattern such as `data/**` also matches a README.
        data, name = (
            cache(partial(CheckedData, path, content, rules, self._columns)),
            path_str(path),
        )
        for check in checks:
            try:
                broken = self._dangling if check.target else _repeated
                for at, values, problem in broken(data(), check):
                    pointer, record = join_pointer(at), data().record_at(at)
                    key = "".join(f", {column} {text}" for column, text in record.items())
                    shown = ", ".join(map(repr, values))
                    message = f"{name} {pointer}{key}: {shown} {problem} ({check.text})"
                    yield Violation(name, pointer, check.kind, check.text, values, record, message)
            except InvalidDocument as error:
                if check.kind != "identity":  # An identity that doesn't fit has its own warning.
                    message = f"{name} can't be checked: {error.message} ({check.text})"
                    yield Violation(name, "", check.kind, check.text, (), {}, message)

    def _dangling(self, data: CheckedData, check: Check) -> _Broken:
        assert check.target is not None
        known = None if check.file else {text for _, text in data.values(check.target)}
        for at, text in data.values(check.pointer):
            if text and known is None:  # Until then, the target need not exist.
                known = self._targets(check.file, check.target)
            if text and text not in (known or ()):
                yield at, (text,), "doesn't exist"

    def _read_target(self, path: bytes, pointer: PointerPattern) -> set[str]:
        try:
            if (content := self._files.read(path)) is None:
                raise InvalidDocument("there is no such file")
            data = CheckedData(path, content, rules_for_path(self._rules, path), self._columns)
            return {text for _, text in data.values(pointer)}
        except InvalidDocument as error:
            raise InvalidDocument(f"{path_str(path)}: {error.message}") from None


def _repeated(data: CheckedData, check: Check) -> _Broken:
    """Yield each record that has the same fields as an earlier one of its list."""
    for path, records in data.records(check.pointer, check.fields):
        first_with: dict[tuple[str, ...], str | int] = {}
        for step, key in records:
            first = first_with.setdefault(key, step)
            if first != step and all(key):
                yield (*path, step), key, f"is also at {join_pointer((*path, first))}"
