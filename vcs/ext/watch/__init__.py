"""Keep a repository in sync with its remotes and peers, in the background."""

from typing import TYPE_CHECKING

from pyvcs.lazy_names import lazy_getattr

if TYPE_CHECKING:
    from pyvcs.ext.watch.library import watch

__all__ = ["watch"]

if not TYPE_CHECKING:  # or type checkers would accept any name
    __getattr__ = lazy_getattr(__name__, dict.fromkeys(__all__, "pyvcs.ext.watch.library"))


def __dir__() -> list[str]:
    """Return only the public names."""
    return __all__
