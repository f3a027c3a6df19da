"""pyvcs: a version store whose merges converge.

>>> import pyvcs
>>> repository = pyvcs.Repository.in_memory()

`help(pyvcs.Repository)` describes all methods. `pyvcs.merge` merges without a repository.
"""

from __future__ import annotations

from importlib import import_module
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from pyvcs.errors import PyvcsError
    from pyvcs.history.relation import Relation
    from pyvcs.objects.commit import Identity
    from pyvcs.objects.oid import Oid
    from pyvcs.repository import Repository

__all__ = ["Identity", "Oid", "PyvcsError", "Relation", "Repository", "__version__"]

__version__ = "0.1.0"

_HOMES = {
    "Identity": "pyvcs.objects.commit",
    "Oid": "pyvcs.objects.oid",
    "PyvcsError": "pyvcs.errors",
    "Relation": "pyvcs.history.relation",
    "Repository": "pyvcs.repository",
}


def __getattr__(name: str) -> object:
    """Import a public name on first use, because `pyvcs --help` needs none of them."""
    if name not in _HOMES:
        raise AttributeError(f"module 'pyvcs' has no attribute {name!r}")
    return getattr(import_module(_HOMES[name]), name)


def __dir__() -> list[str]:
    """Return only the public names."""
    return __all__
