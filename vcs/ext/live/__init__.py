"""Live documents: JSON files that several programs, pages and people edit at the same time."""

from importlib import import_module
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from pyvcs.ext.live.document import Document, ValueChange
    from pyvcs.ext.live.library import open_document
    from pyvcs.ext.live.reducer import Reducer

__all__ = ["Document", "Reducer", "ValueChange", "open_document"]

_MODULE_OF = {
    "Document": "pyvcs.ext.live.document",
    "Reducer": "pyvcs.ext.live.reducer",
    "ValueChange": "pyvcs.ext.live.document",
    "open_document": "pyvcs.ext.live.library",
}

if not TYPE_CHECKING:  # or type checkers would accept any name

    def __getattr__(name: str) -> object:
        """Import a public name on first use, because commands run this file, too."""
        if name not in __all__:
            raise AttributeError(f"module {__name__!r} has no attribute {name!r}")
        return getattr(import_module(_MODULE_OF[name]), name)


def __dir__() -> list[str]:
    """Return only the public names."""
    return __all__
