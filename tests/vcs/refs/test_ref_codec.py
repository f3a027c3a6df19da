"""The pages on refs and on repositories: their examples are read, written and joined."""

from __future__ import annotations

import json
import re
from dataclasses import replace
from pathlib import Path

from format_pages import format_example, format_page
from people import ADA

from pyvcs import Repository
from pyvcs.objects.backends.memory import MemoryBackend
from pyvcs.objects.oid import Oid
from pyvcs.operations.heads import merge_branch
from pyvcs.refs.ref import Position, Ref
from pyvcs.refs.ref_codec import decode_refs, encode_refs, remove_checksum
from pyvcs.refs.ref_store import LOG_KEY, RefStore
from pyvcs.state.location import FORMAT, REFS_KEY


def test_the_examples_of_refs_and_of_the_log_belong_together() -> None:
    content = format_example("refs.md", "refs-example").encode()
    line = format_example("refs.md", "operation-example").encode()
    refs = decode_refs(content)
    assert encode_refs(refs) == content
    assert refs.live_branches() == ["main"]
    assert refs.log_bytes == len(line)
    backend = MemoryBackend()
    backend.swap(REFS_KEY, expected=None, new=content)
    backend.swap(LOG_KEY, expected=None, new=line + b"what never came to be")
    (operation,) = RefStore(backend).operations()
    assert operation.number == refs.operation
    assert (
        operation.after["branches"]["main"]
        == json.loads(remove_checksum(content))["branches"]["main"]
    )


def test_a_change_writes_the_line_of_the_format_example() -> None:
    line = format_example("refs.md", "operation-example").encode()
    new = decode_refs(format_example("refs.md", "refs-example").encode())
    branches = {"old": new.branches["old"]}
    old = replace(
        new, position=Position("main"), branches=branches, tips={}, operation=0, log_bytes=0
    )
    backend = MemoryBackend()
    store = RefStore(backend)
    store.create(old)
    assert store.swap(old, new, command="commit Say hello", now_ms=1_700_000_000_200) == new
    assert backend.read(LOG_KEY) == line + encode_refs(new)


def test_the_rows_on_joining_are_what_a_join_gives() -> None:
    replica = Repository.in_memory()
    a = replica.commit("A", changes={"a": b""}, author=ADA)
    b, c = (replica.commit(name, changes={name: b""}, onto=a, author=ADA) for name in ("B", "C"))
    start = Ref().moved([a])
    deleted = start.moved([], deleted=[a])
    again = deleted.moved([a])
    rows: list[tuple[Ref, Ref, tuple[Oid, ...]]] = [
        (start, Ref(), (a,)),
        (start, deleted, ()),
        (start, again, (a,)),
        (start.moved([b]), deleted, (b,)),
        (start.moved([b]), start.moved([c]), tuple(sorted([b, c]))),
    ]
    for here, there, heads in rows:
        assert merge_branch(replica._replica, here, there).oids == heads
        assert merge_branch(replica._replica, there, here).oids == heads
    assert merge_branch(replica._replica, start, again).heads == {a: 1}


def test_the_format_of_a_repository_is_the_line_on_the_page() -> None:
    assert format_example("repository.md", "format-example").encode() == FORMAT


def test_every_file_of_a_repository_is_on_the_page(tmp_path: Path) -> None:
    repository = Repository.init(str(tmp_path))
    (tmp_path / "a").write_text("content")
    repository.commit("m", author=ADA)
    repository._replica.config.set("user.name", "Ada")
    files = {path.relative_to(tmp_path / ".pyvcs") for path in tmp_path.glob(".pyvcs/**/*.*")}
    files |= {path.relative_to(tmp_path / ".pyvcs") for path in tmp_path.glob(".pyvcs/*")}
    rows = set(re.findall(r"^\| `([^`]+)` \|", format_page("repository.md"), re.MULTILINE))
    for path in files:
        name = path.as_posix()
        shape = re.sub(r"^objects/[0-9a-f]{32}", "objects/NAME", name)
        shape = re.sub(r"^lock-.*", "lock-KEY", shape)
        assert shape in rows or shape == "objects"
    assert len(files) > 8
