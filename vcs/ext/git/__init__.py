"""Import from git, export to git, and merge files for git. See docs/formats/git.md."""

from typing import TYPE_CHECKING

from pyvcs.lazy_names import lazy_getattr

if TYPE_CHECKING:
    from pyvcs.ext.git.library import export_history, import_history

__all__ = ["export_history", "import_history"]

if not TYPE_CHECKING:  # or type checkers would accept any name
    __getattr__ = lazy_getattr(__name__, dict.fromkeys(__all__, "pyvcs.ext.git.library"))


def __dir__() -> list[str]:
    """Return only the public names."""
    return __all__
