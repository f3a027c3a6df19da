"""Import from git, export to git, and merge files for git. See docs/formats/git.md."""

from importlib import import_module
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from pyvcs.ext.git.driver_setup import (
        DriverStatus,
        Installed,
        install_merge_driver,
        merge_driver_status,
        uninstall_merge_driver,
    )
    from pyvcs.ext.git.exchange import export_history, import_from_git, import_history
    from pyvcs.ext.git.export_refs import Exported
    from pyvcs.ext.git.import_refs import Imported
    from pyvcs.ext.git.resolve_in_git import accept_suggestions_in_git
    from pyvcs.ext.git.run_git import git_worktree

__all__ = [
    "DriverStatus",
    "Exported",
    "Imported",
    "Installed",
    "accept_suggestions_in_git",
    "export_history",
    "git_worktree",
    "import_from_git",
    "import_history",
    "install_merge_driver",
    "merge_driver_status",
    "uninstall_merge_driver",
]

_MODULE_OF = {
    "export_history": "exchange",
    "import_from_git": "exchange",
    "import_history": "exchange",
    "Exported": "export_refs",
    "Imported": "import_refs",
    "DriverStatus": "driver_setup",
    "Installed": "driver_setup",
    "install_merge_driver": "driver_setup",
    "merge_driver_status": "driver_setup",
    "uninstall_merge_driver": "driver_setup",
    "accept_suggestions_in_git": "resolve_in_git",
    "git_worktree": "run_git",
}

if not TYPE_CHECKING:  # or type checkers would accept any name

    def __getattr__(name: str) -> object:
        """Import a public name on first use, because git starts the merge driver for each file."""
        if name not in _MODULE_OF:
            raise AttributeError(f"module {__name__!r} has no attribute {name!r}")
        return getattr(import_module(f"{__name__}.{_MODULE_OF[name]}"), name)


def __dir__() -> list[str]:
    """Return only the public names."""
    return __all__
