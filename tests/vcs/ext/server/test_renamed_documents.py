"""Two people go on typing in a live document after it has been renamed."""

from __future__ import annotations

from pyvcs.ext.live.document_version import DocumentReader
from pyvcs.ext.server.documents import Documents
from pyvcs.ext.server.edit_together import EditRequest, edit_together
from pyvcs.sync.peer.push_rules import ALL_RIGHTS
from support.heads import commit_changes
from support.people import ADA, new_repository


def dropped_words(folder, *, pattern):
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
            words.append(f"{name}-{turn} ")
            keys = {"op": "splice", "path": "/text", "at": 0, "remove": 0, "value": words[-1]}
            body = {"id": words[-1], "rev": rev, "ops": [keys]}
            edit_together(reader, [EditRequest(page, b"new.json", body)])
    now = pages["Ann"].read(b"new.json", "", as_text=False)
    kept = str([now["value"], now["conflicts"]])
    return [word for word in words if word not in kept]


def test_a_document_stays_live_if_its_pattern_covers_the_new_name(tmp_path):
    assert dropped_words(tmp_path, pattern="*.json") == []


def test_no_typed_word_is_dropped_after_a_rename(tmp_path):
    assert dropped_words(tmp_path, pattern="/old.json") == []
