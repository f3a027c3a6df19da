"""Load a module only when a short command first uses it (PEP 810).

A short command spends most of its time on imports, and never calls half of what it imports.
An import in a function or in a `try` block still happens at once. So if you import a module for its
side effect, or to see whether it is installed, do that in one of those places.
"""

import sys
from collections.abc import Iterator, Sequence
from contextlib import contextmanager

from pyvcs.cli.command_list import COMMANDS, SERVICES

_LAZY_PACKAGES = sys.stdlib_module_names | {"pyvcs", "click"}
"""The packages whose own imports wait. Other libraries may rely on the side effects of theirs."""


@contextmanager
def importing_lazily(words: Sequence[str]) -> Iterator[None]:
    """Make imports lazy in the block, if these arguments of pyvcs start a short command."""
    if _is_short_command(words):
        old_mode, old_filter = sys.get_lazy_imports(), sys.get_lazy_imports_filter()
        sys.set_lazy_imports_filter(_may_wait)
        sys.set_lazy_imports("all")
        try:
            yield
        finally:
            sys.set_lazy_imports(old_mode)
            sys.set_lazy_imports_filter(old_filter)
    else:
        yield


def _is_short_command(words: Sequence[str]) -> bool:
    """Return whether the arguments name a command that is no service. An alias might be one.

    A service must load its code at the start, because an upgrade may replace the files later.
    """
    match words:
        case ["-C", _, command, *_] | [command, *_]:
            return command in COMMANDS and command not in SERVICES
    return False


def _may_wait(importer: str | None, _imported: str, _names: object) -> bool:
    return importer is not None and importer.partition(".")[0] in _LAZY_PACKAGES
