"""A chosen value keeps the quotes and tags that decide its type for other loaders."""

from __future__ import annotations

import tomllib

import pytest
import yaml

from pyvcs.errors import CannotWrite
from pyvcs.merge import merge_file
from pyvcs.merge.documents.read_document import document_with, read_document


class Loader(yaml.SafeLoader):
    pass


Loader.add_constructor("!Ref", lambda _, node: ("Ref", node.value))
Loader.add_constructor("!If", lambda loader, node: ("If", loader.construct_sequence(node)))


def load(path, content):
    return tomllib.loads(content.decode()) if path == b"a.toml" else yaml.load(content, Loader)


def renamed(value):
    return {"new" if key == "old" else key: member for key, member in value.items()}


@pytest.mark.parametrize(
    ("path", "shown", "side"),
    [
        (b"a.yaml", b"new:\n  v: x\n", b"old:\n  v: 'no'\n"),
        (b"a.yaml", b"new:\n  v: 'x'\n", b"old:\n  v: no\n"),
        (b"a.yaml", b"new:\n  v: !Ref x\n", b"old:\n  v: y2\n"),
        (b"a.yaml", b"new:\n- a\n- b\n", b"old:\n- a\n- !Ref c\n"),
        (b"a.yaml", b"new:\n- id: 1\n", b"old:\n- id: 1\n- id: 2\n  v: !If [a, !Ref b]\n"),
        (b"a.toml", b"[new]\nv = 1\n", b'[old]\nv = "2020-01-01"\n'),
        (b"a.toml", b'[new]\nv = "x"\n', b"[old]\nv = 2020-01-01\n"),
    ],
)
def test_a_value_keeps_its_type_under_a_renamed_key(path, shown, side):
    written = document_with(path, shown, renamed(read_document(path, side)), like=[side])
    assert load(path, written) == renamed(load(path, side))


def test_a_new_value_does_not_get_the_tag_of_an_equal_one():
    value = {"a": "db", "b": "db", "c": "z"}
    shown, side = b"a: x\nb: !Ref db\nc: z\n", b"a: w\nb: !Ref db\nc: !Ref db\n"
    assert document_with(b"a.yaml", shown, value, like=[side]) == b"a: db\nb: !Ref db\nc: z\n"


def test_a_value_whose_tag_is_unclear_is_refused():
    sides = [b"old:\n  v: !Ref b\n", b"old:\n  v: !Sub b\n"]
    with pytest.raises(CannotWrite, match="quotes or its tag"):
        document_with(b"a.yaml", b"new:\n  v: x\n", {"new": {"v": "b"}}, like=sides)


def test_a_side_keeps_its_quotes_if_the_other_side_has_renamed_a_key():
    merged = merge_file(
        "a.yaml",
        base=b"old:\n  v: x\n  w: long text\n  u: 3\n",
        ours=b"new:\n  v: x\n  w: long text\n  u: 3\n",
        theirs=b"old:\n  v: 'no'\n  w: long text\n  u: 3\n",
    )
    assert yaml.safe_load(merged.take("theirs"))["new"]["v"] == "no"
