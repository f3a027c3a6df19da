"""A merge commit names the files whose conflicts it has resolved."""

from dataclasses import replace

import pytest

from pyvcs.merge.conflicts.resolved_paths import with_resolved_paths
from pyvcs.objects import codec
from pyvcs.objects.commit import RESOLVED, Commit
from support.generators.pasts import Past


def test_only_files_whose_conflicts_are_gone_are_named() -> None:
    past = Past()
    names = ("d/menu.txt", "menu.json", "open.txt")
    root = past.commit(dict.fromkeys(names, "0\n"))
    heads = [past.commit(dict.fromkeys(names, text), root) for text in ("1\n", "2\n")]
    draft = past.merge(*heads)
    still_open = {path: text for path, text in past.files(draft).items() if "open" in path}
    files = {**past.ordinary_files(draft), **still_open, "new.txt": "3\n"}
    merge = past.objects.commit(past.commit(files, *heads))
    named = with_resolved_paths(past.objects, merge, conflicted=past.objects.commit(draft).tree)
    assert named.extra == ((RESOLVED, b"d/menu.txt"), (RESOLVED, b"menu.json"))


@pytest.mark.parametrize("path", [b"caf\xe9", b"two\n\nlines", b" space\n"])
def test_a_named_path_can_have_any_bytes(path: bytes) -> None:
    past = Past()
    commit = replace(past.objects.commit(past.commit({})), extra=((RESOLVED, path),))
    decoded = codec.decode(codec.encode(commit))
    assert isinstance(decoded, Commit)
    assert decoded.resolved_paths == {path}
