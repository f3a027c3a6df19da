"""The samples that each release has written. fixtures/releases has one archive for each."""

import atexit
import shutil
import tempfile
from pathlib import Path
from zipfile import ZIP_DEFLATED, ZipFile, ZipInfo

from support.project_files import ROOT

ARCHIVES = ROOT / "fixtures" / "releases"


def pack(folder: Path, version: str) -> None:
    """Write the archive of a release. It has no times or modes, and is never replaced."""
    with ZipFile(ARCHIVES / f"{version}.zip", "x") as archive:
        for path in sorted(filter(Path.is_file, folder.rglob("*"))):
            entry = ZipInfo(path.relative_to(folder).as_posix())
            archive.writestr(entry, path.read_bytes(), ZIP_DEFLATED)


def _unpack_all() -> Path:
    folder = Path(tempfile.mkdtemp(prefix="pyvcs-releases-"))
    atexit.register(shutil.rmtree, folder, ignore_errors=True)
    for archive in ARCHIVES.glob("*.zip"):
        shutil.unpack_archive(archive, folder / archive.stem)
    return folder


RELEASES = _unpack_all()
"""A folder for each version. It is no fixture of pytest, because its paths are parameters."""
