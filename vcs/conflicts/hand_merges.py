"""Use the text that a person has merged by hand in a conflict file, if that is unambiguous."""

from codecs import BOM_UTF8

from pyvcs.conflicts.plan_resolutions import check_stays_valid
from pyvcs.conflicts.planned_files import PlannedFiles
from pyvcs.conflicts.removed_markers import count_marker_lines
from pyvcs.errors import Refused
from pyvcs.merge.conflicts.conflict import ConflictForm
from pyvcs.merge.conflicts.conflict_file import NO_NEWLINE, load_conflict_file
from pyvcs.merge.conflicts.names import HEADERS, subject_of
from pyvcs.merge.text.lines import line_ending, with_line_ending
from pyvcs.merge.text.merge_text import merge_text
from pyvcs.objects.oid import Oid
from pyvcs.paths.path_text import in_quotes


def plan_hand_merge(files: PlannedFiles, edited: bytes, original: Oid) -> None:
    """Plan to apply the edits of a conflict file to the file in conflict, or raise Refused."""
    path, file = subject_of(edited), load_conflict_file(files.replica.store, edited, original)
    assert file is not None
    base, current = file.text_with({}), files.read(path) or b""
    text = _text(files.read(edited) or b"", like=base)
    undisputed_words = set(file.text_with({hunk.id: b"" for hunk in file.hunks}).split())
    merged = merge_text(base=base, ours=current, theirs=text)
    has_markers = count_marker_lines(text) > count_marker_lines(base) or NO_NEWLINE in text
    is_text = file.form is ConflictForm.LINES and text.strip() and b"\0" not in text
    is_fragment = 2 * len(undisputed_words.intersection(text.split())) < len(undisputed_words)
    if has_markers or not is_text or is_fragment or merged.conflicts or not current:
        why = "it still has markers" if has_markers else f"it doesn't fit {in_quotes(path)}"
        raise Refused(
            f"your edit of {in_quotes(edited)} can't be used, because {why}",
            hint=f"put your text into {in_quotes(path)}, and then delete the conflict file",
        )
    files.write(path, merged.content)
    check_stays_valid(files, path, before=current)


def _text(content: bytes, *, like: bytes) -> bytes:
    """Return a conflict file without its header, and with the BOM and line endings of `like`."""
    text = content.removeprefix(BOM_UTF8)
    if text.startswith(HEADERS):
        text = text.partition(b"\n")[2].removeprefix(BOM_UTF8)
    if ending := line_ending(like):
        text = with_line_ending(text, ending)
    return BOM_UTF8 + text if like.startswith(BOM_UTF8) else text
