"""Where files of a known name have versions: of their dependencies, and of the package itself."""

from __future__ import annotations

from pathlib import PurePosixPath
from typing import NamedTuple

from pyvcs.merge.json.pointer import split_pointer
from pyvcs.merge.json.value_rules import PointerPattern
from pyvcs.merge.suggestions.versions import Parse, pep440, requirement, semver


class Versions(NamedTuple):
    """Pointers at which some files have versions. Names and pointers are separated by spaces.

    A value there is a version, or an object with the member `version`. With `is_locked`, the other
    members follow from the version, such as the hash of a package.
    """

    files: str
    parse: Parse
    dependencies: str
    own: str = ""
    is_locked: bool = False


_NPM_LOCKS = "package-lock.json npm-shrinkwrap.json"

_TABLE = (
    Versions(
        "package.json bower.json",
        semver,
        "/*ependencies/* /overrides/** /resolutions/* /pnpm/overrides/* /engines/* /packageManager",
        "/version",
    ),
    Versions("lerna.json manifest.json jsr.json", semver, "", "/version"),
    Versions("deno.json deno.jsonc", semver, "/imports/*", "/version"),
    Versions("pnpm-workspace.yaml", semver, "/catalog/* /catalogs/*/*"),
    Versions(_NPM_LOCKS, semver, "/packages/*/*ependencies/*", "/version /packages//version"),
    Versions(_NPM_LOCKS, semver, "/packages/*node_modules* /**/dependencies/*", is_locked=True),
    Versions("composer.json", pep440, "/require/* /require-dev/*", "/version"),
    Versions("composer.lock", pep440, "/packages/* /packages-dev/*", is_locked=True),
    Versions(
        "Cargo.toml",
        semver,
        "/**/*dependencies/* /**/*dependencies/*/version",
        "/package/version /workspace/package/version",
    ),
    Versions(
        "pyproject.toml",
        requirement,
        "/project/dependencies/* /project/optional-dependencies/*/* /dependency-groups/*/*"
        " /build-system/requires/* /tool/uv/dev-dependencies/*",
    ),
    Versions(
        "pyproject.toml",
        pep440,
        "/project/requires-python /tool/poetry/**/*dependencies/*"
        " /tool/poetry/**/*dependencies/*/version",
        "/project/version /tool/poetry/version",
    ),
    Versions("Pipfile.lock", pep440, "/default/* /develop/*", is_locked=True),
    Versions("pubspec.yaml", semver, "/*dependencies/* /environment/*", "/version"),
    Versions("Chart.yaml", semver, "/dependencies/* /dependencies/*/version", "/version"),
    Versions("*.versions.toml", pep440, "/versions/* /libraries/*/version /plugins/*/version"),
    Versions(".pre-commit-config.yaml", pep440, "/repos/*/rev"),
    Versions("workflows/*.yml workflows/*.yaml", semver, "/jobs/*/uses /jobs/*/steps/*/uses"),
)


def versions_at(path: bytes, pointer: str) -> Versions | None:
    """Return the row of the table for a value, or None if its format doesn't make it a version.

    >>> versions_at(b"web/package.json", "/dependencies/tide").parse is semver
    True
    >>> versions_at(b"web/package.json", "/config/port")
    """
    file = PurePosixPath(path.decode("utf-8", "replace"))
    rows = (row for row in _TABLE if any(map(file.match, row.files.split())))
    found = (row for row in rows if _matches(f"{row.dependencies} {row.own}", path, pointer))
    return next(found, None)


def is_dependency(row: Versions, path: bytes, pointer: str) -> bool:
    """Return whether a value is a dependency as a whole, and not only its version."""
    is_version = pointer.endswith(("/version", ".version"))
    return _matches(row.dependencies, path, pointer) and not is_version


def _matches(patterns: str, path: bytes, pointer: str) -> bool:
    readings = [pointer]
    if path.endswith(b".toml"):  # `tool.poetry` is two steps, but a package's name may have a dot
        table, slash, key = pointer.rpartition("/")
        readings = [pointer.replace(".", "/"), table.replace(".", "/") + slash + key]
    return any(
        PointerPattern.parse(pattern).matches(tuple(split_pointer(reading)))
        for pattern in patterns.split()
        for reading in readings
    )
