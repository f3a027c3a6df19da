"""Find out where an edit ends up if the other side has moved files."""

from collections.abc import Mapping

from support.generators.drawn_trees import Drawing

EDIT = "debug = yes\n"


def follow_edit(base: Mapping[str, str], ours: Mapping[str, str], edited: str) -> str:
    """Merge ours with an edit of one file. Return the path that has the edit, or "conflict"."""
    drawing = Drawing()
    result = drawing.merge({**base}, {**ours}, {**base, edited: base[edited] + EDIT})
    if drawing.outline(result):
        return "conflict"
    [path] = [path for path, text in drawing.files(result.tree).items() if EDIT in str(text)]
    return path
