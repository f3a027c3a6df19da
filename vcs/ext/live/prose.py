"""Tell prose, in which two people's keys may be united, from values, which must not be mixed."""

from contextlib import suppress

from pyvcs.conflicts.undisputed_words import guards_whole_file, is_prose
from pyvcs.ext.live.document_version import DocumentVersion
from pyvcs.merge.json.json_diff import JsonChange, compare_json
from pyvcs.merge.json.json_patch import PatchOperation
from pyvcs.merge.json.pointer import resolve_pointer, split_pointer
from pyvcs.merge.json.value import Json
from pyvcs.merge.json.value_rules import FileRules
from pyvcs.merge.rules.rules import merge_format
from pyvcs.merge.versions import Versions


def is_prose_file(version: DocumentVersion, rules: FileRules) -> bool:
    """Return whether a whole file is prose. A table or YAML has values, also as a text."""
    has_no_format = merge_format(version.path, rules, version.content) is None
    has_words = rules.driver == "words" or (rules.driver == "auto" and has_no_format)
    return has_words and not guards_whole_file(rules)


def is_prose_string(old: Json, new: Json, pointer: str, rules: FileRules) -> bool:
    """Return whether a pointer leads to the same string of prose in two versions of a document."""
    is_same = _is_in_same_record(old, new, pointer)
    return is_same and is_prose(resolve_pointer(old, pointer), pointer, rules)


def edited_string(old: DocumentVersion, new: DocumentVersion) -> str | None:
    """Return the pointer of a string, if that is all that differs between two versions of JSON."""
    if old.is_text or new.is_text:
        return None
    match compare_json(old.value, new.value):
        case [JsonChange(PatchOperation("replace", pointer, str()), str())]:
            return pointer
    return None


def prose_versions(values: Versions[Json], pointer: str, rules: FileRules) -> Versions[str] | None:
    """Return the versions of a string, if a pointer leads to the same prose in three documents."""
    with suppress(KeyError):
        if all(is_prose_string(values.base, side, pointer, rules) for side in values.heads):
            match [resolve_pointer(value, pointer) for value in values]:
                case [str(base), str(ours), str(theirs)]:
                    return Versions(base=base, ours=ours, theirs=theirs)
    return None


def _is_in_same_record(old: Json, new: Json, pointer: str) -> bool:
    """Return whether a pointer leads through the same items of lists in two versions.

    An item without an id is known only by the items around it.
    """
    for step in split_pointer(pointer):
        if isinstance(old, dict) and isinstance(new, dict) and step in new:
            old, new = old[step], new[step]
        elif isinstance(old, list) and isinstance(new, list) and int(step) < len(new):
            index = int(step)
            has_same_others = old[:index] == new[:index] and old[index + 1 :] == new[index + 1 :]
            old, new = old[index], new[index]
            if _id_of(old) != _id_of(new) or (_id_of(old) is None and not has_same_others):
                return False
        else:
            return False
    return True


def _id_of(item: Json) -> Json:
    return item.get("id") if isinstance(item, dict) else None
