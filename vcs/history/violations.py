"""List the violations of stored commits, and word them. merge/values/violations.py finds them."""

import re
from collections import Counter
from collections.abc import Collection, Sequence
from functools import partial

from pyvcs.merge.file_format import RULES_PATH
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.object_store import ObjectReader
from pyvcs.objects.store.tree_files import commit_differences, file_at
from pyvcs.paths.path_text import printable
lazy from pyvcs.merge.values.violations import Snapshot, Violation, violations

MAX_SHOWN_PER_RULE = 3


def read_in(store: ObjectReader, commit: Oid | None, path: bytes) -> bytes | None:
    """Return the content of a regular file in a commit, or None."""
    file = commit and file_at(store, store.commit(commit).tree, path)
    return store.blob(file.oid) if file and file.mode.is_file else None


def may_refuse(store: ObjectReader, commit: Oid | None) -> bool:
    """Return False if a commit has no rule that refuses data. This loads no parser."""
    return bool(re.search(rb"(unique|refers-to)\W*=", read_in(store, commit, RULES_PATH) or b""))


def snapshot_of(store: ObjectReader, commit: Oid | None) -> Snapshot:
    """Return the files of a commit. None has no files."""
    return Snapshot(
        lambda: (file.path for file in commit_differences(store, None, commit)),
        partial(read_in, store, commit),
    )


def violations_in(
    store: ObjectReader, commit: Oid, since: Collection[Oid] = (), *, if_in_doubt: bool = False
) -> list[Violation]:
    """Return the violations of a commit, except those that one of the commits `since` has, too."""
    if not re.search(rb"unique|refers-to|identity", read_in(store, commit, RULES_PATH) or b""):
        return []
    changed = {each.path for old in since for each in commit_differences(store, old, commit)}
    older = [snapshot_of(store, old) for old in since]
    files = snapshot_of(store, commit)
    return violations(files, older, changed if since else None, if_in_doubt=if_in_doubt)


def describe_violations(subject: str, found: Sequence[Violation]) -> str:
    """Return a sentence, and a line for the first few violations of each rule."""
    counts: Counter[str] = Counter()
    lines = []
    for violation in found:
        counts[violation.rule] += 1
        if counts[violation.rule] <= MAX_SHOWN_PER_RULE:
            lines.append(printable(violation.message))
    if more := len(found) - len(lines):
        lines.append(f"and {more:,} more; `pyvcs check` lists all")
    return "\n  ".join([f"{subject} breaks a rule in .pyvcs.toml:", *lines])
