"""Two people go on typing in a live document after it has been renamed."""

import pytest

from pyvcs.conflicts.open_conflicts import conflicts_in_commit
from pyvcs.ext.live.document_version import DocumentReader
from pyvcs.ext.server.documents import Documents
from pyvcs.ext.server.edit_together import EditRequest, edit_together
from pyvcs.queries.commit_files import list_files, read_file
from pyvcs.sync.peer.push_rules import ALL_RIGHTS
from support.heads import commit_changes
from support.people import ADA, new_repository


def dropped_words(folder, *, pattern, word="{name}-{turn} "):
    replica = new_repository(folder)
    replica.makes_server_merges = True
    rules, card = f'version = 1\nlive = ["{pattern}"]\n'.encode(), {"text": "end"}
    commit_changes(replica, "start", {".pyvcs.toml": rules, "old.json": card}, author=ADA)
    commit_changes(replica, "rename", {"old.json": None, "new.json": card}, author=ADA)
    reader = DocumentReader(replica)
    pages = {name: Documents(reader, ALL_RIGHTS, name) for name in ("Ann", "Bob")}
    words = []
    for turn in "abcd":
        rev = pages["Ann"].read(b"new.json", "", as_text=False)["rev"]
        for name, page in pages.items():
            words.append(word.format(name=name, turn=turn))
            keys = {"op": "splice", "path": "/text", "at": 0, "remove": 0, "value": words[-1]}
            body = {"id": words[-1], "rev": rev, "ops": [keys]}
            edit_together(reader, [EditRequest(page, b"new.json", body)])
    now = pages["Ann"].read(b"new.json", "", as_text=False)
    kept = str([now["value"], now["conflicts"]])
    return [word for word in words if word not in kept]


@pytest.mark.slow
def test_a_document_stays_live_if_its_pattern_covers_the_new_name(tmp_path):
    assert dropped_words(tmp_path, pattern="*.json") == []


@pytest.mark.slow
@pytest.mark.parametrize("word", ["{name}-{turn} ", "{name}{turn}"])
def test_no_typed_word_is_dropped_after_a_rename(tmp_path, word):
    assert dropped_words(tmp_path, pattern="/old.json", word=word) == []


TEMPLATE = b"# Meeting\n\nWho:\n\nWhat:\n\nWhen:\n"


def after_typing_beside_a_twin(folder, *renaming):
    """Commit some changes to one of two equal notes, and merge them with typing in it."""
    replica = new_repository(folder)
    files = {
        ".pyvcs.toml": b'version = 1\nlive = ["*.md"]\n',
        "a.md": TEMPLATE,
        "twin.md": TEMPLATE,
    }
    commit_changes(replica, "start", files, author=ADA)
    page = Documents(DocumentReader(replica), ALL_RIGHTS, "Ann")
    keys = {"op": "splice", "path": "", "at": 9, "remove": 0, "value": " in May"}
    body = {"id": "1", "rev": replica.rev(page.tip()), "ops": [keys]}
    for changes in renaming:
        commit_changes(replica, "rename", changes, author=ADA)
    edit_together(page.reader, [EditRequest(page, b"a.md", body)])
    return replica


@pytest.mark.parametrize("later", [[], [{"b.md": TEMPLATE + b"Where:\n"}]])
def test_typing_follows_a_renamed_note_that_has_a_twin(tmp_path, later):
    replica = after_typing_beside_a_twin(tmp_path, {"a.md": None, "b.md": TEMPLATE}, *later)
    assert "a.md" not in list_files(replica)
    assert read_file(replica, "main", "b.md").startswith(b"# Meeting in May")
    assert read_file(replica, "main", "twin.md") == TEMPLATE
    assert conflicts_in_commit(replica) == ()


@pytest.mark.parametrize(
    "changes", [{"b.md": TEMPLATE + b"Where:\n"}, {"b.md": TEMPLATE, "twin.md": None}]
)
def test_typing_stays_out_of_a_note_that_may_come_from_the_twin(tmp_path, changes):
    replica = after_typing_beside_a_twin(tmp_path, {"a.md": None} | changes)
    assert read_file(replica, "main", "b.md") == changes["b.md"]
    assert read_file(replica, "main", "a.md").startswith(b"# Meeting in May")
