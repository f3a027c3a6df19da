"""Keep a repository in sync with its remotes and peers, in the background."""

from importlib import import_module
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from pyvcs.ext.watch.library import watch

__all__ = ["watch"]

if not TYPE_CHECKING:  # or type checkers would accept any name

    def __getattr__(name: str) -> object:
        """Import a public name on first use, because commands run this file, too."""
        if name not in __all__:
            raise AttributeError(f"module {__name__!r} has no attribute {name!r}")
        return getattr(import_module("pyvcs.ext.watch.library"), name)


def __dir__() -> list[str]:
    """Return only the public names."""
    return __all__
