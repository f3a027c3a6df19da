"""An extension of griffe for the API reference: examples as code, methods without their core."""

from __future__ import annotations

import re
from typing import Any

import griffe

_EXAMPLE = re.compile(r"^>>> .*(?:\n.+)*", re.MULTILINE)


class AsUsersSeeIt(griffe.Extension):
    """Adjusts what griffe has read."""

    def on_instance(self, *, obj: griffe.Object, **_others: Any) -> None:
        """Put each example between fences, because Markdown would take `>>>` for a quotation."""
        if obj.docstring is not None:
            obj.docstring.value = _EXAMPLE.sub("```pycon\n\\g<0>\n```", obj.docstring.value)

    def on_function_instance(self, *, func: griffe.Function, **_others: Any) -> None:
        """Call the first parameter of a bound operation `self`: griffe reads the operation."""
        if func.parameters and func.parameters[0].name == "replica":
            func.parameters[0].name, func.parameters[0].annotation = "self", None
