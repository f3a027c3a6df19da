"""Merge documents of all formats: their values with `merge_values`, and their text as well.

If the values conflict, but the lines merge cleanly and pass our checks, the lines are the result.
So we only stop where git doesn't if we can show what is wrong with git's result.
"""

from collections.abc import Callable, Iterable, Sequence
from contextlib import suppress
from dataclasses import replace
from functools import cache, partial
from itertools import permutations
from typing import NamedTuple, cast

from pyvcs.errors import CannotWrite, DuplicateKey, InvalidDocument
from pyvcs.merge.assumptions import Assumption
from pyvcs.merge.documents.check_quotes import check_quotes, with_spellings, without_spellings
from pyvcs.merge.documents.document import Document, DocumentFormat, write_merged
from pyvcs.merge.documents.duplicate_keys import duplicate_keys, new_duplicate_keys
from pyvcs.merge.documents.json_text import JSON
from pyvcs.merge.documents.read_document import first_valid, formats_of
from pyvcs.merge.documents.read_toml import PACKAGES, TOML_SYNTAX, dotted_members
from pyvcs.merge.documents.resolved_document import document_with_value
from pyvcs.merge.documents.spellings import with_spellings_kept
from pyvcs.merge.documents.yaml_aliases import check_copies, reviews_of_aliases
from pyvcs.merge.file.merged_file import FileConflict, MergedFile
from pyvcs.merge.file_format import JSON_FORMATS
from pyvcs.merge.json.check_line_merge import has_both_edits
from pyvcs.merge.json.equality import canonical_text, equal_values
from pyvcs.merge.json.lists.moved_items import is_inside_any
from pyvcs.merge.json.merge_json import merge_values
from pyvcs.merge.json.missed_migrations import is_review_of_new_entry
from pyvcs.merge.json.pointer import join_pointer
from pyvcs.merge.json.pointer_map import PointerMap
from pyvcs.merge.json.toml_keys import TomlKeys
from pyvcs.merge.json.toml_tables import without_rival_keys
from pyvcs.merge.json.value import ABSENT, Json
from pyvcs.merge.json.value_conflict import ValueConflict, choices_of, inside, shown_at, take
from pyvcs.merge.json.value_rules import NO_RULE, FileRules, PointerPattern, ValueRule
from pyvcs.merge.json.walk import MergedValue
from pyvcs.merge.result import ConflictKind, SideName
from pyvcs.merge.text.merge_text import merge_text
from pyvcs.merge.versions import Versions
lazy from pyvcs.merge.documents.stray_aliases import orphaned_aliases, stray_aliases


class _Documents(NamedTuple):
    """The versions of a document, all in one format. There is no base if both sides added it."""

    base: Document | None
    ours: Document
    theirs: Document


def merge_by_value(
    name: str,
    *,
    base: bytes | None,
    ours: bytes,
    theirs: bytes,
    rules: FileRules,
    shown_head: SideName | None = None,
) -> MergedFile:
    """Merge a document by value, even if it has duplicate keys, or JSON has words such as NaN.

    Raises InvalidDocument if a version is invalid, and CannotWrite if only lines can show the
    result.
    """
    contents = base, ours, theirs
    merge_lines = cache(partial(_merge_lines, contents))
    if name not in JSON_FORMATS:
        # These formats nearly always need it. Running it now frees its memory before the parse.
        merge_lines()
    versions = first_valid(formats_of(name, lenient=True), lambda form: _read(form, *contents))
    try:
        merge = _merge_with_aliases if _may_have_aliases(versions) else _merge
        content, merged = merge(versions, merge_lines, rules, shown_head)
    except CannotWrite:
        if not versions.ours.format.is_escaping:
            raise
        try:
            first_valid(formats_of(name), lambda form: _read(form, *contents))
        except InvalidDocument as error:  # the syntax error helps the user more than a pointer
            raise CannotWrite(str(error)) from None
        raise
    conflicts = tuple(FileConflict.of(conflict, merged.value) for conflict in merged.conflicts)

    def with_evidence(assumption: Assumption) -> Assumption:
        """Use a kind that isn't printed, if the file confirms that a record is the same one."""
        doubts_identity = assumption.kind in ("same-record-by-values", "merged-by-lines")
        if doubts_identity and _is_the_only_document(assumption.pointer or "", versions):
            return replace(assumption, kind="same-record-by-id")
        if assumption.kind == "same-record-by-values" and merge_lines() == content:
            return replace(assumption, kind="same-record-by-lines")
        return assumption

    return MergedFile(
        content,
        conflicts,
        versions.ours.format.name,
        settled=merged.settled,
        assumed=tuple(map(with_evidence, merged.assumed)),
        value=merged.value,
        value_conflicts=merged.conflicts,
        parsed=tuple(filter(None, versions)),
    )


def sides_by_value(
    name: str, texts: Versions[bytes], rules: FileRules
) -> tuple[Versions[Document], Versions[Json]]:
    """Return the versions, and for each the merged value in which it wins all conflicts.

    A side that has only changed the quotes or zeros of a value has edited it.
    """
    versions = first_valid(formats_of(name, lenient=True), lambda form: _read(form, *texts))
    documents = Versions(*filter(None, versions))
    rules = with_toml_keys(rules, documents)
    spelled = zip(documents, with_spellings(documents, rules), strict=True)
    merged = _merge_values(_Documents(*(replace(d, value=v) for d, v in spelled)), rules, None)
    choices = choices_of(merged.conflicts)
    values = [without_spellings(cast("Json", take(merged.value, own))) for own in choices]
    for n in range(3) if rules.toml_keys is not None else ():
        kept = [conflict.path for conflict, side in choices[n] if side is not ABSENT]
        values[n] = without_rival_keys(rules, values[n], documents[n].value, kept)
    for side in (0, 1) if _may_have_aliases(versions) else ():
        like = [texts.heads[1 - side]]
        own = document_with_value(documents.heads[side], values[1 + side], like)
        reviews = reviews_of_aliases(own, documents, is_clean=False)
        values[1 + side] = cast("Json", take(own.value, [(r, r.sides[side]) for r in reviews]))
    return documents, Versions(*values)


def _may_have_aliases(versions: _Documents) -> bool:
    if versions.base is None or versions.base.format.name != "yaml":
        return False
    return any("*" in each.text and "&" in each.text for each in versions if each)


def _merge_with_aliases(
    versions: _Documents,
    merge_lines: Callable[[], bytes | None],
    rules: FileRules,
    shown_head: SideName | None,
) -> tuple[bytes, MergedValue]:
    """Merge YAML, and add a review wherever an alias may not load what a side has meant."""
    base, ours, theirs = filter(None, versions)
    try:
        content, merged = _merge(versions, merge_lines, rules, shown_head)
    except CannotWrite:
        strays = [orphaned_aliases(a, base=base, other=b) for a, b in permutations((ours, theirs))]
        if not any(each.anchors for each in strays):
            raise
    else:
        result = ours.read_like(content, parsed=[theirs])
        strays = [stray_aliases(side, base=base, result=result) for side in (ours, theirs)]
        if not any(each.anchors for each in strays):
            return _with_reviews_of_aliases(merged, result, Versions(base, ours, theirs))
    sides = [each.written_out() for each in strays]
    sides = [side.as_stream() if base.is_stream else side for side in sides]
    content, merged = _merge_with_aliases(_Documents(base, *sides), lambda: None, rules, shown_head)
    for each, side in zip(strays, sides, strict=True):
        reviews = _beside_conflicts(each.reviews(side.value, merged.value), merged, side)
        merged = replace(merged, conflicts=(*merged.conflicts, *reviews))
    return content, merged


def _with_reviews_of_aliases(
    merged: MergedValue, result: Document, versions: Versions[Document]
) -> tuple[bytes, MergedValue]:
    """Add the reviews of changed aliases. Return the text, too, since they may change it."""
    found = reviews_of_aliases(result, versions, is_clean=not merged.conflicts)
    reviews = _beside_conflicts(found, merged, result)
    if not (reviews or merged.conflicts):
        check_copies(result, versions)
    for review in reviews:
        shown = shown_at(merged.value, review)
        is_wrong_for_both = not any(equal_values(shown, side) for side in review.sides)
        if is_wrong_for_both and not inside(review.path, merged.conflicts):
            value = take(merged.value, [(review, max(review.sides, key=canonical_text))])
            merged = replace(merged, value=value)
            result = document_with_value(result, merged.value, ())
    return result.content, replace(merged, conflicts=(*merged.conflicts, *reviews))


def _beside_conflicts(
    reviews: Iterable[ValueConflict], merged: MergedValue, version: Document
) -> list[ValueConflict]:
    """Return the reviews of aliases, except those inside a value that is in conflict anyway."""
    disputed = {conflict.path for conflict in merged.conflicts if not conflict.is_order}
    left = [r for r in reviews if r.path not in disputed and not is_inside_any(r.path, disputed)]
    if left and not _has_pointers(version, merged.value):
        raise CannotWrite("one side has changed aliases, and the other has edited their anchors")
    return left


def _is_the_only_document(pointer: str, versions: _Documents) -> bool:
    """Return whether a pointer names all that a YAML file has, beside empty documents.

    A last line `---` is enough to make the file a list of documents.
    """
    streams = (each.value if each and each.is_stream else None for each in versions)
    return pointer.count("/") == 1 and all(
        isinstance(each, list) and len(each) - each.count(None) == 1 for each in streams
    )


def _read(form: DocumentFormat, base: bytes | None, ours: bytes, theirs: bytes) -> _Documents:
    """Parse all versions. If one has several YAML documents, all become a list of documents."""
    base_document = None if base is None else form.read(base)
    versions = _Documents(
        base_document, form.read(ours, like=base_document), form.read(theirs, like=base_document)
    )
    if not any(version.is_stream for version in versions if version):
        return versions
    base_stream = versions.base.as_stream() if versions.base else None
    return _Documents(base_stream, versions.ours.as_stream(), versions.theirs.as_stream())


def _merge(
    versions: _Documents,
    merge_lines: Callable[[], bytes | None],
    rules: FileRules,
    shown_head: SideName | None,
) -> tuple[bytes, MergedValue]:
    """Merge documents of one format. Return the text and the value."""
    base, ours, theirs = versions
    rules = with_toml_keys(rules, [version for version in versions if version])
    merged = _merge_values(versions, rules, shown_head)
    # Without conflicts, lines only supply the text with its comments, and strict JSON has none.
    if (merged.conflicts or ours.format is not JSON) and (lines := merge_lines()):
        merged_by_lines = _check_line_merge(lines, versions, merged, rules)
        if merged_by_lines:
            return lines, merged_by_lines
    content = _write(merged, versions)
    if base and ours.format.name in ("yaml", "toml"):
        written, sides = ours.read_like(content, parsed=[theirs]), [ours.content, theirs.content]
        content = with_spellings_kept(written, base, sides, parsed=[ours, theirs]).content
    check_quotes(content, merged, base=base, ours=ours, theirs=theirs, rules=rules)
    return content, merged


def _merge_values(
    versions: _Documents, rules: FileRules, shown_head: SideName | None
) -> MergedValue:
    """Merge only the values of documents. Raises DuplicateKey if that repeats a key."""
    base, ours, theirs = versions
    if ours.format.name == "jsonl" and not rules.is_join:
        rules = _like_a_log(rules)
    merged = merge_values(
        base=ABSENT if base is None else base.value,
        ours=ours.value,
        theirs=theirs.value,
        rules=rules,
        shown_head=shown_head,
    )
    if not ours.format.is_strict:
        _check_keys(base, ours, theirs, merged.value)
    return merged


def _like_a_log(rules: FileRules) -> FileRules:
    """Return rules that keep all new records of JSON Lines, unless their order is declared."""
    rule = rules.rule_for(())
    if rule.appended or rule.ordered or not rule.has_positions:
        return rules
    keep_all_records = PointerPattern.parse(""), ValueRule(appended=True, is_order_assumed=True)
    return replace(rules, value_rules=(keep_all_records, *rules.value_rules))


def with_toml_keys(rules: FileRules, versions: Sequence[Document]) -> FileRules:
    """Return rules that find the values in the versions of a TOML file by their loaded keys."""
    if versions[0].format.name != "toml":
        return replace(rules, toml_keys=None)
    members = (member for each in versions for member in dotted_members(each.node(each.style)))
    return replace(rules, toml_keys=TomlKeys.of(members))


def _write(merged: MergedValue, versions: _Documents) -> bytes:
    """Return the text of a merged value. Raises CannotWrite if only lines can show it."""
    base, ours, theirs = versions
    write = partial(write_merged, merged.value, merged.origins, base=base, ours=ours, theirs=theirs)
    if not merged.conflicts:
        return write()
    if _has_pointers(ours, merged.value):
        with suppress(CannotWrite):
            return write(is_clean=False)
    pointers = ", ".join(join_pointer(conflict.path) or "/" for conflict in merged.conflicts[:3])
    raise CannotWrite(f"only lines can show the changes of both sides at {pointers}")


def _check_keys(base: Document | None, ours: Document, theirs: Document, merged: Json) -> None:
    """Raise DuplicateKey if a merge has duplicated or mixed a key."""
    keys = new_duplicate_keys(base.value if base else {}, ours.value, theirs.value, merged)
    if keys:
        raise DuplicateKey(f"it contains the key {keys[0]!r} twice")


def _has_pointers(version: Document, value: Json) -> bool:
    """Whether a pointer can name every value of a merged document.

    It can't name a duplicate key, nor what isn't JSON. And if only one of several YAML documents
    is left, the file no longer reads as a list, so the pointers of the merge don't fit it.
    """
    if version.format.is_strict:
        return True
    has_one_document_left = version.is_stream and isinstance(value, list) and len(value) == 1
    if version.format.is_escaping or has_one_document_left:
        return False
    return not duplicate_keys(value)


def _merge_lines(contents: tuple[bytes | None, bytes, bytes]) -> bytes | None:
    """Return a clean merge by lines, or None."""
    base, ours, theirs = contents
    if base is None:
        return None
    lines = merge_text(base=base, ours=ours, theirs=theirs)
    return lines.content if lines.is_clean else None


def _check_line_merge(
    lines: bytes, versions: _Documents, merged: MergedValue, rules: FileRules
) -> MergedValue | None:
    """Return the value of a clean merge by lines, or None if that merge can't be trusted.

    Its text has to be valid, and to have the `merged` value. If the merge by value has conflicts,
    it has to contain all edits of both sides instead.
    """
    if merged.conflicts and not _may_lines_settle(merged, rules):
        return None
    base, ours, theirs = versions
    try:
        result = ours.read_like(lines, parsed=[theirs]).value
        if not ours.format.is_strict:
            _check_keys(base, ours, theirs, result)
    except InvalidDocument:
        return None
    if not merged.conflicts or base is None:
        return merged if equal_values(result, merged.value) else None
    if not has_both_edits(base=base.value, ours=ours.value, theirs=theirs.value, result=result):
        return None
    return replace(merged, value=result, conflicts=(), assumed=_assumed_by_lines(merged, result))


def _assumed_by_lines(merged: MergedValue, result: Json) -> tuple[Assumption, ...]:
    """Return the assumptions of a merge by lines that settles the conflicts of a merge by value.

    Their pointers lead into its `result`, in which the items of a list may have other indices.
    """
    settled = (Assumption("merged-by-lines", join_pointer(each.path)) for each in merged.conflicts)
    pointers = PointerMap(before=merged.value, after=result)
    assumed = (
        replace(each, pointer=pointers.follow(each.pointer or ""))
        for each in (*merged.assumed, *settled)
    )
    return tuple(dict.fromkeys(assumed))


def _may_lines_settle(merged: MergedValue, rules: FileRules) -> bool:
    """Return whether a merge by lines may settle conflicts. It knows neither rules nor moves."""
    if rules.has_declared_rules or merged.settled or merged.has_rival_moves:
        return False
    if any(is_review_of_new_entry(each.kind, each.base, each.sides) for each in merged.conflicts):
        return False
    return not any(_comes_from_rule(conflict, rules) for conflict in merged.conflicts)


def _comes_from_rule(conflict: ValueConflict, rules: FileRules) -> bool:
    """Return whether a built-in rule identifies the value of a conflict, or links its parts."""
    rule = rules.rule_for(conflict.path)
    list_rule = rules.rule_for(conflict.path[:-1]) if conflict.path else NO_RULE
    has_identity = any(map(list_rule.has_key_for, (conflict.base, *conflict.sides)))
    # The review of a list asks how its items match. That of an object is about linked members.
    is_review_of_object = conflict.kind is ConflictKind.REVIEW and isinstance(conflict.base, dict)
    return bool(has_identity or is_review_of_object or rule.whole or rule.together or rule.outputs)


def with_conflict_if_invalid(
    name: str, lines: MergedFile, contents: tuple[bytes | None, bytes, bytes]
) -> MergedFile:
    """Return a clean merge by lines, in conflict if it is invalid or has a new duplicate key.

    `contents` are the three versions of a document that doesn't merge by value. An invalid result
    is replaced by the greater side, so that it doesn't matter which is ours.
    """
    formats = formats_of(name, lenient=True)
    if name == "lock":
        with suppress(InvalidDocument):
            if not duplicate_keys(PACKAGES.read(lines.content).value):
                return lines  # The versions only matter to excuse a fault of the result.
        formats = iter([PACKAGES])
    elif name == "toml":
        formats = iter([*formats, TOML_SYNTAX])
    _, ours, theirs = contents
    content = lines.content
    # Java's properties are often in Latin-1, and can repeat a key, too.
    if name in ("ini", "yaml"):
        old = contents[0] and _escaped(contents[0])
        contents, content = (old, _escaped(ours), _escaped(theirs)), _escaped(content)
    try:
        versions = first_valid(
            (form for form in formats if not form.is_strict), lambda form: _read(form, *contents)
        )
    except InvalidDocument:
        return lines  # a version is invalid itself
    base = versions.base.value if versions.base else {}
    try:
        merged = versions.ours.read_like(content).value
        keys = new_duplicate_keys(base, versions.ours.value, versions.theirs.value, merged)
    except InvalidDocument as error:
        problem = f"the merge is invalid, so the file has only one side: {error}"
        lines = replace(lines, content=max(ours, theirs))
    else:
        if not keys:
            return lines
        problem = f"the merge contains {keys[0]!r} twice"
    note = f"{lines.note}; {problem}".removeprefix("; ")
    return replace(lines, conflicts=(FileConflict(ConflictKind.KEY),), note=note)


def _escaped(content: bytes) -> bytes:
    """Return a text in UTF-8 to check its syntax. Other bytes become escapes, and stay distinct."""
    return content.decode(errors="backslashreplace").encode()
