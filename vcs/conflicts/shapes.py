"""Conflicts as JSON, for scripts and the page. docs/scripting.md lists the fields."""

from __future__ import annotations

from typing import Any

from pyvcs.conflicts.sentences import conflict_sentence
from pyvcs.merge.conflicts.conflict import ConflictSide, Form, StoredConflict
from pyvcs.merge.conflicts.value_places import decode_content
from pyvcs.merge.json.value import ABSENT


def conflict_json(conflict: StoredConflict) -> dict[str, Any]:
    """Return what the conflict file says about a conflict.

    `base` and the `text` of a side are JSON text, lines or a path, depending on the `form`. They
    are None where a side has no such value or file.
    """
    return {
        "id": conflict.place.id,
        "path": _text(conflict.path),
        "pointer": conflict.pointer,
        "kind": conflict.kind.value,
        "form": conflict.form.value,
        "file": _text(conflict.file),
        "message": conflict_sentence(conflict),
        "base": _content(conflict.form, conflict.place.base),
        "sides": [_side_json(conflict.form, side) for side in conflict.place.sides],
    }


def _side_json(form: Form, side: ConflictSide) -> dict[str, Any]:
    shape = {"text": _content(form, side.content), "label": side.label}
    if not side.origins:
        return shape | dict.fromkeys(("person", "machine", "time", "commit"))
    latest = max(side.origins, key=lambda origin: origin.time)
    return shape | {
        "person": latest.author,
        "machine": latest.machine or None,
        "time": f"{latest.time.replace(' ', 'T')}:00+00:00" if latest.time else None,
        "commit": latest.commit,
    }


def _content(form: Form, content: bytes) -> str | None:
    return None if decode_content(form, content) is ABSENT else _text(content)


def _text(content: bytes) -> str:
    return content.decode("utf-8", "surrogateescape")
