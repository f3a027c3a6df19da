"""What the buttons of an editor make of the markers that `pyvcs merge` writes into a document."""

from collections import Counter
from collections.abc import Iterator
from itertools import product

import pytest

from pyvcs.merge.conflicts.conflict import ConflictForm, ConflictSide
from pyvcs.merge.conflicts.conflict_file import ConflictFile
from pyvcs.merge.conflicts.value_hunks import leaves_of, value_hunk
from pyvcs.merge.display.editable_markers import with_markers, without_markers
from pyvcs.merge.documents.read_document import read_document
from pyvcs.merge.file.merge_file import merge_versions
from pyvcs.merge.file.merged_file import MergedFile
from pyvcs.merge.json.value_rules import NO_RULES
from pyvcs.merge.tree.new_hunks import hunks_without_authors
from support.generators.edited_documents import FAMILIES, Author
from support.generators.true_merges import Node
from support.marked_texts import ConflictText, parse_conflicts
from support.pins.pinned_writers import write_json, write_jsonc, write_toml, write_yaml
from support.seeds import seed_range

WRITERS = {
    b"a.json": write_json,
    b"a.jsonc": write_jsonc,
    b"a.yaml": write_yaml,
    b"a.toml": write_toml,
}


def drawn_versions() -> Iterator[tuple[bytes, list[bytes]]]:
    """Yield a path with base, ours and theirs, in all formats and styles."""
    families = [name for name, family in FAMILIES.items() if not family.path]
    for name, seed in product(families, seed_range(40)):
        document, edit = FAMILIES[name].draw(Author(f"markers {name} {seed}"))
        base = Node(document)
        sides = [base.copy(), base.copy()]
        for side in sides * 3:
            edit(side)
        path = [*WRITERS][seed % 4]
        yield path, [WRITERS[path](each.plain(), seed % 5).encode() for each in (base, *sides)]


def conflict_file(merged: MergedFile) -> ConflictFile:
    hunks = (
        value_hunk(
            new.kind,
            address=new.address,
            base=new.base,
            shown=new.shown,
            sides=[ConflictSide(new.ours), ConflictSide(new.theirs)],
        )
        for new in hunks_without_authors(merged.value, merged.value_conflicts, NO_RULES)
    )
    return ConflictFile(ConflictForm.VALUES, tuple(hunks))


def choices_of_sides(content: bytes) -> Iterator[bytes]:
    """Yield the text with one side in the first block, and one side in all others."""
    pieces = parse_conflicts(content)
    first = next(piece for piece in pieces if isinstance(piece, ConflictText))
    for in_first, in_others in product(("ours", "theirs"), repeat=2):
        yield b"".join(
            getattr(piece, in_first if piece is first else in_others)
            if isinstance(piece, ConflictText)
            else piece.content
            for piece in pieces
        )


@pytest.mark.slow
def test_any_choice_of_sides_is_valid_and_the_markers_come_out_again() -> None:
    """Law: In a document, markers surround whole items, so any choice of sides gives a valid
    document.
    """
    came_out: Counter[str] = Counter()
    for path, (base, ours, theirs) in drawn_versions():
        merged = merge_versions(path, base=base, ours=ours, theirs=theirs)
        file = conflict_file(merged)
        if all(len(set(hunk.contents)) == 1 for hunk in file.hunks):
            continue
        upper = {hunk.id: index % 2 for index, hunk in enumerate(file.hunks)}
        marked = with_markers(path, merged.content, [file], upper, like=[ours, theirs])
        assert marked.conflict_ids, merged.content
        for content in choices_of_sides(marked.content):
            read_document(path, content)
        # This may refuse, for example if an item without an id can't be found in both sides.
        if unmarked := without_markers(path, marked.content, [file]):
            assert leaves_of(read_document(path, unmarked.content)) == leaves_of(merged.value)
            assert unmarked.hunks == marked.conflict_ids
            came_out.update(hunk.kind.value for hunk in file.hunks)
    assert min(came_out[kind] for kind in ("value", "value/delete", "order", "review")) >= 5
