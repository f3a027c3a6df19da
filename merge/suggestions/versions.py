"""Find the versions in manifests and lock files, and compare them as their tools do.

Idea.        We parse a constraint such as `^1.4 || ^2.0` into the lowest version of each
             alternative (1.4 and 2.0), and its *terms*: operators, upper limits and exclusions. One
             side supersedes the other if both have raised the version of the base, its versions are
             higher, and it keeps every term that the other side added. So `^1.10` supersedes
             `^1.9`, but `>=2.0` doesn't supersede `>=1.1 <2`.
Result.      A partial order. If two plausible orders disagree, neither version is higher. For
             example, SemVer sorts `rc10` before `rc9`, while people expect the opposite.
Source.      Semantic Versioning 2.0.0, section 11; PEP 440, by the library `packaging`.
Not handled. Ranges with a hyphen, such as `1.0 - 2.4`, and versions in the URL of an archive.
"""

import re
from collections.abc import Callable
from pathlib import PurePosixPath
from typing import Any, NamedTuple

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


class PackageVersion(NamedTuple):
    """A version. It is at least as high as another one if each of its `ranks` is."""

    major: int
    is_final: bool
    ranks: tuple[Any, ...]

    def reaches(self, other: PackageVersion) -> bool:
        """Return whether this version is at least as high as another one, in all orders."""
        return all(mine >= theirs for mine, theirs in zip(self.ranks, other.ranks, strict=True))


class Constraint(NamedTuple):
    """A version or a range. Only constraints with the same `source` can be compared."""

    source: str
    lowest: tuple[PackageVersion, ...]
    terms: frozenset[str]


type Parse = Callable[[str], Constraint]
"""Parses a version or a range. Raises ValueError if the text is neither."""


def semver(text: str) -> Constraint:
    """Parse a constraint of npm, Cargo or pub, such as `^1.4 || ^2.0` or `pnpm@9.1.0`."""
    return _constraint(text, _semantic_version)


def pep440(text: str) -> Constraint:
    """Parse a constraint whose stages are dev, alpha, beta and rc: of Python or of Composer."""
    return _constraint(text, _python_version)


def requirement(text: str) -> Constraint:
    """Parse a requirement of Python, such as `click[extra]>=8.1; python_version < "3.14"`."""
    parsed = Requirement(text)
    source = f"{canonicalize_name(parsed.name)} {sorted(parsed.extras)} {parsed.marker}"
    return pep440(str(parsed.specifier))._replace(source=source)


def supersedes(parse: Parse, *, base: object, winner: object, loser: object) -> bool:
    """Return whether one side can stand for both, because it raised a version further.

    `base` is None if both sides added the version.

    >>> supersedes(semver, base="^1.0", winner="^1.10", loser="^1.9")
    True
    >>> supersedes(semver, base=">=1.0", winner=">=2.0", loser=">=1.1 <2")
    False
    """
    old, high, low = (_parsed(parse, text) for text in (base, winner, loser))
    if high is None or low is None or not _is_above(high, low):
        return False
    both_raised_it = old is not None and _is_above(low, old) and _is_above(high, old)
    if base is not None and not both_raised_it:
        return False
    is_range = bool(high.terms - {"", "=", "=="})
    if is_range and _is_final(low) and not _is_final(high):
        return False  # the other side would have to use a pre-release
    added_by_loser = low.terms - old.terms if old else low.terms
    keeps_terms = added_by_loser <= high.terms
    keeps_alternatives = len(high.lowest) >= len(low.lowest)
    return keeps_terms and keeps_alternatives


def _is_above(new: Constraint, old: Constraint) -> bool:
    """Return whether each old alternative is still there, or raised, or below all new ones."""
    if new.source != old.source or set(new.lowest) == set(old.lowest):
        return False
    for version in new.lowest:
        is_lowered = not any(version.reaches(old_version) for old_version in old.lowest)
        if is_lowered:
            return False
    for old_version in old.lowest:
        same_major = [version for version in new.lowest if version.major == old_version.major]
        successors = same_major or new.lowest
        if not all(version.reaches(old_version) for version in successors):
            return False
    return True


def _is_final(constraint: Constraint) -> bool:
    return all(version.is_final for version in constraint.lowest)


def _parsed(parse: Parse, text: object) -> Constraint | None:
    try:
        return parse(text) if isinstance(text, str) and len(text) <= MAX_LENGTH else None
    except ValueError, RecursionError:  # a marker may nest its brackets
        return None


def _constraint(text: str, parse_version: Callable[[str], PackageVersion]) -> Constraint:
    """Parse a constraint. Raises ValueError unless each alternative has one lowest version."""
    parts = _SOURCE.fullmatch(text)
    assert parts is not None
    prefix, alternatives, suffix = parts.groups()
    lowest: list[PackageVersion] = []
    terms: set[str] = set()
    for alternative in re.split(r"\|\|?", alternatives):
        lower_bounds = []
        for operator, number in _TERM.findall(alternative):
            if operator in _LIMITS:
                terms.add(operator + number)
                continue
            exact = _WILDCARDS.sub("", number)
            lower_bounds.append(exact)
            terms.add(operator if exact == number else operator + "*")
        if len(lower_bounds) != 1:
            raise ValueError(f"no single lowest version: {alternative!r}")
        lowest.append(parse_version(lower_bounds[0]))
    return Constraint(f"{prefix} {suffix}", tuple(lowest), frozenset(terms))


def _python_version(text: str) -> PackageVersion:
    version = PythonVersion(text)
    return PackageVersion(version.major, not version.is_prerelease, (version,))


def _semantic_version(text: str) -> PackageVersion:
    """Rank a version as SemVer does, as people read it, and by its build number.

    App stores refuse a build number that doesn't grow.
    """
    if not (match := _SEMVER.fullmatch(text)):
        raise ValueError(f"not a version: {text!r}")
    release, stage, build = match.groups("")
    numbers = (*map(int, release.split(".")), 0, 0, 0)[:4]
    is_final = not stage
    semver_stage = tuple(map(_identifier, stage.split(".")))
    natural_stage = tuple(map(_identifier, re.findall("[0-9]+|[a-z]+", stage.lower())))
    build_number = int(build) if build.isdecimal() else 0
    ranks = (numbers, is_final, semver_stage), (numbers, is_final, natural_stage), build_number
    return PackageVersion(numbers[0], is_final, ranks)


def _identifier(text: str) -> tuple[bool, int, str]:
    """Return a part of a pre-release as a sort key: numbers are lower than words."""
    return (False, int(text), "") if text.isdecimal() else (True, 0, text)


class VersionFields(NamedTuple):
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
    VersionFields(
        "package.json bower.json",
        semver,
        "/*ependencies/* /overrides/** /resolutions/* /pnpm/overrides/* /engines/* /packageManager",
        "/version",
    ),
    VersionFields("lerna.json manifest.json jsr.json", semver, "", "/version"),
    VersionFields("deno.json deno.jsonc", semver, "/imports/*", "/version"),
    VersionFields("pnpm-workspace.yaml", semver, "/catalog/* /catalogs/*/*"),
    VersionFields(_NPM_LOCKS, semver, "/packages/*/*ependencies/*", "/version /packages//version"),
    VersionFields(
        _NPM_LOCKS, semver, "/packages/*node_modules* /**/dependencies/*", is_locked=True
    ),
    VersionFields("composer.json", pep440, "/require/* /require-dev/*", "/version"),
    VersionFields("composer.lock", pep440, "/packages/* /packages-dev/*", is_locked=True),
    VersionFields(
        "Cargo.toml",
        semver,
        "/**/*dependencies/* /**/*dependencies/*/version",
        "/package/version /workspace/package/version",
    ),
    VersionFields(
        "pyproject.toml",
        requirement,
        "/project/dependencies/* /project/optional-dependencies/*/* /dependency-groups/*/*"
        " /build-system/requires/* /tool/uv/dev-dependencies/*",
    ),
    VersionFields(
        "pyproject.toml",
        pep440,
        "/project/requires-python /tool/poetry/**/*dependencies/*"
        " /tool/poetry/**/*dependencies/*/version",
        "/project/version /tool/poetry/version",
    ),
    VersionFields("Pipfile.lock", pep440, "/default/* /develop/*", is_locked=True),
    VersionFields("pubspec.yaml", semver, "/*dependencies/* /environment/*", "/version"),
    VersionFields("Chart.yaml", semver, "/dependencies/* /dependencies/*/version", "/version"),
    VersionFields("*.versions.toml", pep440, "/versions/* /libraries/*/version /plugins/*/version"),
    VersionFields(".pre-commit-config.yaml", pep440, "/repos/*/rev"),
    VersionFields("workflows/*.yml workflows/*.yaml", semver, "/jobs/*/uses /jobs/*/steps/*/uses"),
)


def versions_at(path: bytes, pointer: str) -> VersionFields | None:
    """Return the row of the table for a value, or None if its format doesn't make it a version.

    >>> versions_at(b"web/package.json", "/dependencies/tide").parse is semver
    True
    >>> versions_at(b"web/package.json", "/config/port")
    """
    file = PurePosixPath(path.decode("utf-8", "replace"))
    for row in _TABLE:
        is_for_file = any(file.match(pattern) for pattern in row.files.split())
        if is_for_file and _matches(f"{row.dependencies} {row.own}", path, pointer):
            return row
    return None


def _matches(patterns: str, path: bytes, pointer: str) -> bool:
    spellings = [pointer]
    if path.endswith(b".toml"):  # `tool.poetry` is two steps, but a package's name may have a dot
        table, slash, key = pointer.rpartition("/")
        spellings = [pointer.replace(".", "/"), table.replace(".", "/") + slash + key]
    return any(
        PointerPattern.parse(pattern).matches(tuple(split_pointer(spelling)))
        for pattern in patterns.split()
        for spelling in spellings
    )
