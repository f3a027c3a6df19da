"""Check a merged document against a JSON Schema that may be hostile.

Idea.        The `jsonschema` library validates, and we wrap each of its keywords. A keyword that
             would run a pattern or fetch something is skipped, so more documents are valid, never
             fewer. Keywords such as `not` would reverse that: if anything inside them is skipped,
             they are skipped too.
Cost.        At most MIN_STEPS steps, plus STEPS_PER_BYTE for each byte of the document.
"""

from __future__ import annotations

import json
import tomllib
from collections.abc import Iterator, Sequence
from datetime import date, time
from functools import partial
from typing import Any

from jsonschema import Draft202012Validator, ValidationError, validators
from referencing import Registry
from referencing.exceptions import Unresolvable

from pyvcs.merge.documents.read_document import first_valid, formats_of
from pyvcs.merge.json.equality import ValueKeys
from pyvcs.merge.json.pointer import join_pointer
from pyvcs.merge.json.value import Number

MIN_STEPS, STEPS_PER_BYTE = 20_000, 2
"""A step is one keyword at one value, or about as much work."""

MAX_NESTING = 100
"""Keywords inside more keywords than this are skipped, so that Python's stack is enough."""

MAX_MESSAGE_LENGTH = 200

# The library runs the patterns of other keywords to find out what is unevaluated.
_SKIPPED = {"pattern", "patternProperties", "format", "unevaluatedProperties", "unevaluatedItems"}
_REVERSING = {"not", "oneOf", "if", "contains", "disallow"}


def schema_faults(
    schema: bytes, file_format: str, *, sides: Sequence[bytes], merged: bytes
) -> list[tuple[str, str]]:
    """Return a pointer and a sentence for each value that breaks a schema which all sides match.

    Returns [] if the schema or a version is invalid, or if the check needs too many steps.

    >>> schema_faults(b'{"maxItems": 1}', "json", sides=(b"[1]", b"[2]"), merged=b"[1, 2]")
    [('', '[1, 2] is too long (maxItems)')]
    """
    try:
        faults = [*_faults(schema, file_format, merged)]
        if faults and not any(any(_faults(schema, file_format, side)) for side in sides):
            return [*dict.fromkeys(faults)]
    except Exception:  # noqa: BLE001 - an invalid schema makes the library raise any error
        return []
    return []


def _faults(schema: bytes, file_format: str, content: bytes) -> Iterator[tuple[str, str]]:
    guard = _Guard(MIN_STEPS + STEPS_PER_BYTE * len(content), len(schema))
    validator = guard.validator(json.loads(schema))
    for prefix, value in _documents(file_format, content):
        for error in validator.iter_errors(value):
            message = error.message
            if len(message) > MAX_MESSAGE_LENGTH:
                message = (
                    f"{message[: MAX_MESSAGE_LENGTH // 2]}...{message[-MAX_MESSAGE_LENGTH // 2 :]}"
                )
            pointer = prefix + join_pointer([*map(str, error.absolute_path)])
            yield pointer, f"{message} ({error.validator})"


def _documents(file_format: str, content: bytes) -> list[tuple[str, Any]]:
    """Return the values to validate, each with its pointer: a YAML file may have several."""
    if file_format == "toml":  # our own parser doesn't nest tables
        return [("", _plain(tomllib.loads(content.decode())))]
    document = first_valid(formats_of(file_format), lambda form: form.read(content))
    value = _plain(document.value)
    return (
        [(f"/{n}", each) for n, each in enumerate(value)] if document.is_stream else [("", value)]
    )


def _plain(value: Any) -> Any:
    """Return a value with only the types that `json.loads` returns."""
    if isinstance(value, dict):
        return {key: _plain(each) for key, each in value.items()}
    if isinstance(value, list):
        return [*map(_plain, value)]
    if isinstance(value, Number):
        return json.loads(value.spelling)
    return value.isoformat() if isinstance(value, (date, time)) else value


class _Guard:
    """Runs the keywords of one validation. It counts their steps, and those that it skips."""

    def __init__(self, steps: int, schema_size: int) -> None:
        self._steps = steps
        self._schema_size = schema_size
        self._skipped = 0
        self._depth = 0

    def validator(self, schema: Any) -> Any:
        """Return a validator whose keywords all run through this guard."""
        draft = validators.validator_for(schema, default=Draft202012Validator)
        checks: dict[str, Any] = {**draft.VALIDATORS, "uniqueItems": _unique_items}
        keywords = {name: partial(self._run, name, check) for name, check in checks.items()}
        guarded = validators.extend(draft, keywords)  # type: ignore[no-untyped-call]
        evolve = guarded.evolve

        def keep_guard(validator: Any, **changes: Any) -> Any:
            """Hide `$schema`, for which the library would switch to a class of its own."""
            inner = changes.get("schema", validator.schema)
            if isinstance(inner, dict):
                self._spend(len(inner) // 10)
                changes["schema"] = {key: each for key, each in inner.items() if key != "$schema"}
            return evolve(validator, **changes)

        guarded.evolve = keep_guard
        return guarded(schema, registry=Registry())  # an empty registry fetches nothing

    def _run(
        self, name: str, check: Any, validator: Any, value: Any, instance: Any, schema: Any
    ) -> list[ValidationError]:
        """Return the errors of one keyword that are certain."""
        self._spend(self._cost(name, value, instance))
        needs_patterns = name == "additionalProperties" and "patternProperties" in schema
        if name in _SKIPPED or needs_patterns or _has_alias(instance) or self._depth > MAX_NESTING:
            self._skipped += 1
            return []
        skipped, errors = self._skipped, []
        self._depth += 1
        try:
            for error in check(validator, value, instance, schema) or ():
                self._spend(1 + len(error.message) // 100)
                errors.append(error)
        except Unresolvable:
            self._skipped += 1
        finally:
            self._depth -= 1
        return [] if name in _REVERSING and self._skipped > skipped else errors

    def _cost(self, name: str, value: Any, instance: Any) -> int:
        if name in ("const", "enum", "uniqueItems"):
            return 1 + len(repr(instance if name == "uniqueItems" else value)) // 100
        if name.lower().endswith("ref") and not str(value).startswith("#/"):
            return 1 + self._schema_size // 100  # the library searches the whole schema
        return (
            1 + sum(len(each) for each in (value, instance) if isinstance(each, (dict, list))) // 10
        )

    def _spend(self, steps: int) -> None:
        self._steps -= steps
        if self._steps < 0:
            raise OverflowError("the schema needs too many steps")


def _has_alias(value: Any) -> bool:
    """Return whether a value is, or takes members from, an alias of YAML, which we don't expand."""
    return (
        "<<" in value if isinstance(value, dict) else isinstance(value, str) and value[:2] == "\0*"
    )


def _unique_items(
    _validator: Any, is_wanted: Any, items: Any, _schema: Any
) -> list[ValidationError]:
    """Check `uniqueItems` in linear time. The library compares all pairs of objects."""
    if is_wanted and isinstance(items, list) and len({*map(ValueKeys().of, items)}) < len(items):
        return [ValidationError(f"{items!r} has an item twice")]
    return []
