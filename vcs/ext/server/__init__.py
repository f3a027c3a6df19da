"""The HTTP server, for syncs and for pages that edit documents."""

from typing import TYPE_CHECKING

from pyvcs.lazy_names import lazy_getattr

if TYPE_CHECKING:
    from pyvcs.ext.server.library import add_token, create_app

__all__ = ["add_token", "create_app"]

if not TYPE_CHECKING:  # or type checkers would accept any name
    __getattr__ = lazy_getattr(__name__, dict.fromkeys(__all__, "pyvcs.ext.server.library"))


def __dir__() -> list[str]:
    """Return only the public names."""
    return __all__
