"""Warn about new `.gitattributes` rules that pyvcs ignores: filters and line ending conversion."""

import re

from pyvcs.objects.oid import Oid
from pyvcs.objects.store.tree_files import File, commit_differences
from pyvcs.paths.path_text import quoted_path
from pyvcs.replica import Replica

ATTRIBUTES = b".gitattributes"


def warn_of_new_rules(replica: Replica, *, before: Oid | None, after: Oid) -> None:
    """Warn if the commit `after` adds `.gitattributes` rules that pyvcs doesn't support."""
    known = before if before and replica.store.has(before) else None
    for path, old, new in commit_differences(replica.store, known, after):
        if path.rpartition(b"/")[2] == ATTRIBUTES:
            for warning in sorted(_warnings(replica, new) - _warnings(replica, old)):
                replica.warn(f"{quoted_path(path)}: {warning}")


def _warnings(replica: Replica, file: File | None) -> set[str]:
    lines = replica.store.blob(file.oid).splitlines() if file else []
    rules = (line.split()[1:] for line in lines if not line.lstrip().startswith(b"#"))
    warnings = set()
    for word in (word for rule in rules for word in rule):
        if match := re.fullmatch(rb"filter=([\w.-]+)", word):
            warnings.add(
                f"pyvcs doesn't run git's filter {match[1].decode()}. You get its files as git"
                " stores them (for LFS, pointers), and can't push changes to them to a git host"
            )
        elif word.partition(b"=")[0] in (b"text", b"eol"):
            warnings.add("pyvcs doesn't convert line ends, whatever `text` and `eol` say")
    return warnings
