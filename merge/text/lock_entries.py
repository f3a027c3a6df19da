"""Merge lock files that consist of paragraphs, such as Cargo.lock, uv.lock and yarn.lock.

Idea.        Group the entries by the name of their package, and merge each group on its own, so
             that neighbours never conflict. A package may have several entries. Those that share a
             version or one of Yarn's specifiers (`fern@^2.1.0`) are a family: one entry through its
             versions. If both sides changed an entry but kept its source and hash, as for the
             project itself, it merges by lines. So does the text before and after the entries.
Invariant.   An entry never combines the source or hash of one side with a change of the other one.
Cost.        Linear, plus diff3 of the names and of the lines that both sides changed.
Result.      Chunks of lines. If both sides are sorted as their tool sorts, the result is, too.
Not handled. Whether the result has exactly the packages that the project needs.
"""

import re
from collections.abc import Callable, Iterable, Iterator, Sequence
from itertools import chain

from pyvcs.merge.result import Chunk, ChunkKind, MergedSequence
from pyvcs.merge.sequence.diff3 import diff3, diff3_as_git
from pyvcs.merge.text.lines import LF, line_ending, split_lines
from pyvcs.merge.text.merge_text import resolve_conflicts

# An entry includes the blank line above it.
_ENTRY = re.compile(rb"(?m)^(?=\r?\n(?:\[\[package\]\]|\? |(?!__metadata)[^\s#\[].*:\r?$))")
_TAIL = re.compile(rb"(?m)(?<=\n)\r?\n(?:\[(?!\[?package\b)|\Z)|\Z")
_TOML_NAME = re.compile(rb'(?m)^name = "(.*)"')
_YARN_KEY = re.compile(rb'\s*+(?:\? )?(?:"([^"]*)"|([^,\n]*?)(?:,|:\r?\n))|')
_YARN_NAME = re.compile(rb"@?[^@]*@?")
_RELEASE = re.compile(rb"(?m)^(?:version =|  resolved |  resolution:).*")
_PIN = re.compile(rb"(?m)^ {0,2}(?:checksum|integrity|resolved|resolution|source).*|\bhash = .*")
# As uv, Cargo and Yarn write it. A string with quotes inside is a condition of uv.
_DEPENDENCY = re.compile(rb"""(?: +\{ name = "| +"(?=[^']*,\s*$)| {4}"?(?=[^ ]+: ))([^": ]+)""")

type _Parts = Sequence[bytes]
"""The entries, names or lines of one version."""


def merge_lock_entries(*, base: _Parts, ours: _Parts, theirs: _Parts) -> MergedSequence[bytes]:
    r"""Merge the lines of a lock file by its entries; `merge_blocks` takes this instead of diff3.

    A file merges by lines if it has no base, or irregular line endings.

    >>> fern, oak, ash = ([b"\n", b"%s@1:\n" % name] for name in (b"fern", b"oak", b"ash"))
    >>> b"".join(merge_lock_entries(base=fern, ours=fern + oak, theirs=ash).result)
    b'\nash@1:\n\noak@1:\n'
    """
    texts = [b"".join(lines) for lines in (base, ours, theirs)]
    have_final_newline = all(text.endswith(LF) for text in texts)
    line_endings = {line_ending(text) for text in texts}
    if not have_final_newline or len(line_endings) > 1:
        return diff3_as_git(base=base, ours=ours, theirs=theirs)
    blank = line_ending(texts[0]) or LF  # so that an entry in the first line has one above it
    heads, entries, tails = zip(*(_split(blank + text) for text in texts), strict=True)
    packages = chain.from_iterable(map(_merge_package, _by_name(entries, _package_name)))
    chunks = chain(_by_lines(*heads), packages, _by_lines(*tails))
    return MergedSequence(tuple(_without_first_line(chunks)))


def _split(text: bytes) -> tuple[bytes, list[bytes], bytes]:
    """Return the text before the entries, the entries, and the text after them."""
    head, *entries = _ENTRY.split(text)
    if not entries:
        return head, [], b""
    last = entries.pop()
    end = next(_TAIL.finditer(last, 1)).start()
    return head, [*entries, last[:end]], last[end:]


def _without_first_line(chunks: Iterable[Chunk[bytes]]) -> Iterator[Chunk[bytes]]:
    """Remove the blank line that `merge_lock_entries` has put in front of each version."""
    visible = (chunk for chunk in chunks if chunk.is_conflict or chunk.result)
    first = next(visible, None)
    if first is not None:
        yield Chunk(first.kind, first.base[1:], first.ours[1:], first.theirs[1:])
        yield from visible


def _by_name(sides: Iterable[_Parts], name_of: Callable[[bytes], bytes]) -> Iterator[Chunk[bytes]]:
    """Yield the parts of each name, in the order of the sides; where that is open, sorted."""
    groups: list[dict[bytes, list[bytes]]] = [{}, {}, {}]
    for group, parts in zip(groups, sides, strict=True):
        for part in parts:
            group.setdefault(name_of(part), []).append(part)
    base, ours, theirs = groups
    kept = [name for name in base if name in ours and name in theirs]
    names: list[bytes] = []
    for chunk in diff3(base=kept, ours=list(ours), theirs=list(theirs)).chunks:
        names += sorted({*chunk.ours, *chunk.theirs}) if chunk.is_conflict else chunk.result
    for name in dict.fromkeys(names):
        yield Chunk.unstable(*(group.get(name, ()) for group in groups))


def _merge_package(package: Chunk[bytes]) -> Sequence[Chunk[bytes]]:
    """Return the chunks of lines for the entries of one package."""
    if not package.is_conflict:
        return [_resolved(package.result)]
    if _keeps_pins(package):
        return _by_lines(*package.base, *package.ours, *package.theirs)
    families = _families(package)
    merged_families = [_merge_family(family) for family in families]
    if None not in merged_families and not _are_rivals(package, families):
        entries = [entry for family in merged_families if family for entry in family]
        entries.sort(key=lambda entry: (_rank(entry), entry))
        return [_resolved(entries)]
    sides = package.base, package.ours, package.theirs
    return [Chunk.unstable(*(split_lines(b"".join(side)) for side in sides))]


def _resolved(entries: _Parts) -> Chunk[bytes]:
    lines = tuple(split_lines(b"".join(entries)))
    return Chunk(ChunkKind.BOTH, (), lines, lines)


def _keeps_pins(entries: Chunk[bytes]) -> bool:
    """Whether each version has one entry, with the same source and hashes."""
    versions = entries.base, entries.ours, entries.theirs
    if any(len(version) != 1 for version in versions):
        return False
    base_pins, our_pins, their_pins = (_PIN.findall(version[0]) for version in versions)
    return base_pins == our_pins == their_pins


def _families(package: Chunk[bytes]) -> list[Chunk[bytes]]:
    """Split the entries of a package into those that share no specifier and no version."""
    # This is union-find: each entry is joined with its version and with each of its specifiers.
    parents: dict[bytes, bytes] = {}

    def root(key: bytes) -> bytes:
        while (parent := parents.setdefault(key, key)) != key:
            parents[key] = parents[parent]
            key = parent
        return key

    sides = package.base, package.ours, package.theirs
    for entry in chain(*sides):
        for release_or_specifier in (*_RELEASE.findall(entry), *_specifiers(entry)):
            parents[root(release_or_specifier)] = root(entry)
    families: dict[bytes, tuple[list[bytes], ...]] = {}
    for side_index, side in enumerate(sides):
        for entry in side:
            family = families.setdefault(root(entry), ([], [], []))
            family[side_index].append(entry)
    return [Chunk.unstable(*family) for family in families.values()]


def _merge_family(family: Chunk[bytes]) -> _Parts | None:
    """Return the merged entries of a family, or None if they conflict."""
    if not family.is_conflict:
        return family.result
    if not _keeps_pins(family):
        return None
    lines = MergedSequence(_by_lines(*family.base, *family.ours, *family.theirs))
    return [b"".join(lines.result)] if lines.is_clean else None


def _are_rivals(package: Chunk[bytes], families: Sequence[Chunk[bytes]]) -> bool:
    """Whether different new entries of the sides may be two choices for the same dependency.

    They are if both sides removed an entry. Without specifiers, they also are if both added one.
    """
    new_entries_differ = any(family.ours != family.theirs for family in families if not family.base)
    if not new_entries_differ:
        return False
    both_removed_one = any(not family.ours and not family.theirs for family in families)
    if both_removed_one:
        return True
    both_grew = min(len(package.ours), len(package.theirs)) > len(package.base)
    return both_grew and not any(map(_specifiers, package.ours + package.theirs))


def _by_lines(base: bytes, ours: bytes, theirs: bytes) -> tuple[Chunk[bytes], ...]:
    lines = diff3_as_git(base=split_lines(base), ours=split_lines(ours), theirs=split_lines(theirs))
    return tuple(resolve_conflicts(lines.chunks, _merge_dependencies, LF))


def _merge_dependencies(*sides: list[bytes]) -> list[bytes] | None:
    """Merge lines that each name a dependency; return None for others, or for a conflict."""
    names = {line: match[1] for line in chain(*sides) if (match := _DEPENDENCY.match(line))}
    if any(line not in names for line in chain(*sides)):
        return None
    merged = MergedSequence(tuple(_by_name(sides, names.__getitem__)))
    return list(merged.result) if merged.is_clean else None


def _package_name(entry: bytes) -> bytes:
    """Return the name that an entry is sorted by. For Yarn, it includes the `@` after it."""
    match = _TOML_NAME.search(entry)
    return match[1] if match else next(_YARN_NAME.finditer(_rank(entry)))[0]


def _rank(entry: bytes) -> bytes:
    """Return what sorts the entries of a package: Yarn's first key, or the version by numbers."""
    if _specifiers(entry):
        return b"".join(next(_YARN_KEY.finditer(entry)).groups(b""))
    return re.sub(rb"[0-9]+", lambda number: number[0].zfill(20), b"".join(_RELEASE.findall(entry)))


def _specifiers(entry: bytes) -> list[bytes]:
    """Return the specifiers in the first line of an entry of Yarn; other tools have none."""
    header = entry.lstrip().partition(LF)[0]
    if header.startswith(b"["):
        return []
    return [specifier.strip(b'?": \r') for specifier in header.split(b", ")]
