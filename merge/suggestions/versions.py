"""Find the versions in manifests and lock files, and compare them as their tools do.

Idea.        A constraint is the lowest version of each of its alternatives, and its terms:
             operators, upper limits and exclusions. One side wins if both raised the base, its
             versions are higher, and it drops no term that the other side chose.
Result.      A partial order. If two plausible orders disagree, as about `rc9` and `rc10` in SemVer,
             neither version is higher.
Source.      Semantic Versioning 2.0.0, section 11; PEP 440, by the library `packaging`.
Not handled. Ranges with a hyphen, such as `1.0 - 2.4`, and versions in the URL of an archive.
"""

from __future__ import annotations

import re
from collections.abc import Callable
from pathlib import PurePosixPath
from typing import Any, NamedTuple, TypeAlias

from packaging.requirements import Requirement
from packaging.utils import canonicalize_name
from packaging.version import Version as PythonVersion

from pyvcs.merge.json.pointer import split_pointer
from pyvcs.merge.json.value_rules import PointerPattern

MAX_LENGTH = 500
"""A longer text is not a version."""

_SEMVER = re.compile(
    r"v?([0-9]{1,9}(?:\.[0-9]{1,9}){0,3})(?:-([0-9A-Za-z.-]+))?(?:\+([0-9A-Za-z.-]+))?"
)
_SOURCE = re.compile(r"(?s)(workspace:|.*[@#](?=[v0-9^~<>=])|)(.*?)(@[a-zA-Z]+|)")
_TERM = re.compile(r"([\^~<>=!]*) *([^ ,\^~<>=]+)[ ,]*")
_WILDCARDS = re.compile(r"(?:\.[*x])+$")
_LIMITS = ("<", "<=", "!=")


class Version(NamedTuple):
    """A version. It is at least as high as another one if each of its `ranks` is."""

    major: int
    is_final: bool
    ranks: tuple[Any, ...]

    def reaches(self, other: Version) -> bool:
        """Return whether this version is at least as high as another one, in all orders."""
        return all(mine >= theirs for mine, theirs in zip(self.ranks, other.ranks, strict=True))


class Constraint(NamedTuple):
    """A version or a range. Only constraints with the same `source` can be compared."""

    source: str
    lowest: tuple[Version, ...]
    terms: frozenset[str]


Parse: TypeAlias = Callable[[str], Constraint]
"""Parses a version or a range. Raises ValueError if the text is neither."""


def semver(text: str) -> Constraint:
    """Parse a constraint of npm, Cargo or pub, such as `^1.4 || ^2.0` or `pnpm@9.1.0`."""
    return _constraint(text, _semantic_version)


def pep440(text: str) -> Constraint:
    """Parse a constraint whose stages are dev, alpha, beta and rc: of Python or of Composer."""
    return _constraint(text, _python_version)


def requirement(text: str) -> Constraint:
    """Parse a requirement of Python, such as `click[extra]>=8.1; python_version < "3.14"`."""
    found = Requirement(text)
    source = f"{canonicalize_name(found.name)} {sorted(found.extras)} {found.marker}"
    return pep440(str(found.specifier))._replace(source=source)


def is_raised(parse: Parse, *, old: object, new: object) -> bool:
    """Return whether `new` is a higher version than `old`; False if one of them is no version.

    >>> is_raised(pep440, old="2.0rc9", new="2.0rc10"), is_raised(semver, old="<2", new="<3")
    (True, False)
    """
    before, after = _parsed(parse, old), _parsed(parse, new)
    return before is not None and after is not None and _is_above(after, before)


def supersedes(parse: Parse, *, base: object, winner: object, loser: object) -> bool:
    """Return whether one side can stand for both, because it raised a version further.

    `base` is None if both sides added the version.

    >>> supersedes(semver, base="^1.0", winner="^1.10", loser="^1.9")
    True
    >>> supersedes(semver, base=">=1.0", winner=">=2.0", loser=">=1.1 <2")
    False
    """
    old, high, low = (_parsed(parse, each) for each in (base, winner, loser))
    if high is None or low is None or not _is_above(high, low):
        return False
    if base is not None and not (old and _is_above(low, old) and _is_above(high, old)):
        return False
    is_range = bool(high.terms - {"", "=", "=="})
    if is_range and _is_final(low) and not _is_final(high):
        return False  # the other side would have to use a pre-release
    chosen = low.terms - (old.terms if old else frozenset())
    return chosen <= high.terms and len(high.lowest) >= len(low.lowest)


def _is_above(new: Constraint, old: Constraint) -> bool:
    """Return whether each old alternative is still there, or raised, or below all new ones."""

    def is_covered(version: Version) -> bool:
        same_major = [each for each in new.lowest if each.major == version.major]
        return all(each.reaches(version) for each in same_major or new.lowest)

    if new.source != old.source or set(new.lowest) == set(old.lowest):
        return False
    is_lowered = not all(any(map(each.reaches, old.lowest)) for each in new.lowest)
    return not is_lowered and all(map(is_covered, old.lowest))


def _is_final(constraint: Constraint) -> bool:
    return all(version.is_final for version in constraint.lowest)


def _parsed(parse: Parse, text: object) -> Constraint | None:
    try:
        return parse(text) if isinstance(text, str) and len(text) <= MAX_LENGTH else None
    except (ValueError, RecursionError):  # a marker may nest its brackets
        return None


def _constraint(text: str, version: Callable[[str], Version]) -> Constraint:
    parts = _SOURCE.fullmatch(text)
    assert parts is not None
    lowest: list[Version] = []
    terms: set[str] = set()
    for alternative in re.split(r"\|\|?", parts[2]):
        found = _TERM.findall(alternative)
        [(sign, number)] = [term for term in found if term[0] not in _LIMITS]  # or ValueError
        exact = _WILDCARDS.sub("", number)
        lowest.append(version(exact))
        terms |= {sign + "*" * (exact != number), *("".join(t) for t in found if t[0] in _LIMITS)}
    return Constraint(f"{parts[1]} {parts[3]}", tuple(lowest), frozenset(terms))


def _python_version(text: str) -> Version:
    version = PythonVersion(text)
    return Version(version.major, not version.is_prerelease, (version,))


def _semantic_version(text: str) -> Version:
    """Rank a version as SemVer does, as people read it, and by its build number.

    App stores refuse a build number that doesn't grow.
    """
    if not (found := _SEMVER.fullmatch(text)):
        raise ValueError(f"not a version: {text!r}")
    release, stage, build = found.groups("")
    numbers = (*map(int, release.split(".")), 0, 0, 0)[:4]
    orders = stage.split("."), re.findall("[0-9]+|[a-z]+", stage.lower())
    ranks = ((numbers, not stage, tuple(map(_identifier, parts))) for parts in orders)
    return Version(numbers[0], not stage, (*ranks, int(build) if build.isdecimal() else 0))


def _identifier(text: str) -> tuple[bool, int, str]:
    """Return a part of a pre-release as a sort key: numbers are lower than words."""
    return (False, int(text), "") if text.isdecimal() else (True, 0, text)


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
