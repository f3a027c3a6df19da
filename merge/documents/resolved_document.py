"""Write the value that resolves a conflict into its document, spelled as the sides spell it."""

from collections.abc import Iterable

from pyvcs.errors import CannotWrite
from pyvcs.merge.documents.check_quotes import best_models_first
from pyvcs.merge.documents.document import Document, replace_value
from pyvcs.merge.documents.spellings import with_spellings_kept
from pyvcs.merge.json.equality import identical_values
from pyvcs.merge.json.value import Json
from pyvcs.merge.text.lines import LF, line_ending


def document_with_value(document: Document, value: Json, like: Iterable[bytes]) -> Document:
    """Return a document with a chosen value, which has the quotes and tags of the versions `like`.

    Raises CannotWrite if it can't hold it.
    """
    like = list(like)
    written = _written(document, value, like)
    return with_spellings_kept(written, document, like) if like else written


def _written(document: Document, value: Json, like: Iterable[bytes]) -> Document:
    if identical_values(value, document.value):
        return document
    try:
        return replace_value(document, value, best_models_first(like, document, value))
    except CannotWrite:
        # A block of YAML that becomes the last value needs the final newline that the file lacks.
        newline = line_ending(document.content) or LF
        return replace_value(document.read_like(document.content + newline), value)
