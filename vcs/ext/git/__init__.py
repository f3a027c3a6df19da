"""Import from git, export to git, and merge files for git. See docs/formats/git.md."""

from importlib import import_module
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from pyvcs.ext.git.library import export_history, import_history

__all__ = ["export_history", "import_history"]

if not TYPE_CHECKING:  # or type checkers would accept any name

    def __getattr__(name: str) -> object:
        """Import a public name on first use, because commands run this file, too."""
        if name not in __all__:
            raise AttributeError(f"module {__name__!r} has no attribute {name!r}")
        return getattr(import_module("pyvcs.ext.git.library"), name)


def __dir__() -> list[str]:
    """Return only the public names."""
    return __all__
