"""The pages on formats in docs/formats/, and the examples that tests read from them."""

import re
from pathlib import Path

FORMATS = Path(__file__).parents[2] / "docs" / "formats"


def format_page(name: str) -> str:
    """Return the text of a page: `format_page("refs.md")`."""
    return (FORMATS / name).read_text(encoding="utf-8")


def format_example(page: str, marker: str) -> str:
    """Return the only code block of a page with this marker, with its final newline."""
    block = re.compile(rf"^```{marker}\n(.*?\n)```$", re.MULTILINE | re.DOTALL)
    (found,) = block.findall(format_page(page))
    return str(found)
