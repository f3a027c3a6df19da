"""Build the package, or link it for an editable install. All settings are in pyproject.toml."""

import shutil
import sys
from contextlib import suppress
from pathlib import Path

from setuptools import setup
from setuptools.command.build_py import build_py
from setuptools.command.editable_wheel import editable_wheel

LINKS = Path(f"build/editable-{sys.platform}")
"""Two systems can share a checkout, and wine would follow the links of Linux as it deletes them."""


class CleanBuild(build_py):
    """A build without the files of the last one, some of which may be gone from the project."""

    def run(self) -> None:
        """Copy the modules."""
        if not self.editable_mode:
            shutil.rmtree(self.build_lib, ignore_errors=True)
        super().run()


class LinkedInstall(editable_wheel):
    """An editable install with the layout of the wheel, so that editors can follow its imports."""

    def run(self) -> None:
        """Link whole folders, so that a new file in one of them needs no new install."""
        shutil.rmtree(LINKS, ignore_errors=True)
        (LINKS / "pyvcs").mkdir(parents=True)
        parts = [*Path("vcs").iterdir(), Path("merge"), Path("objects"), Path("cli")]
        with suppress(OSError):  # Without symlinks, as on Windows, setuptools uses an import hook.
            for part in parts:
                if part.name != "__pycache__":
                    (LINKS / "pyvcs" / part.name).symlink_to(part.resolve())
            if (LINKS / "pyvcs/cli").exists():
                self.package_dir = {"": str(LINKS)}
        super().run()


setup(cmdclass={"build_py": CleanBuild, "editable_wheel": LinkedInstall})
