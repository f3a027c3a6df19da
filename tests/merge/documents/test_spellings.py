"""A chosen value keeps the quotes and tags that decide its type for other loaders."""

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


SPELLINGS = [
    ("a.yaml", "maybe", "'no'"),
    ("a.yaml", "'maybe'", "no"),
    ("a.yaml", "soon", "'2020-01-01'"),
    ("a.yaml", "'soon'", "2020-01-01"),
    ("a.toml", "1", '"2020-01-01"'),
    ("a.toml", '"soon"', "2020-01-01"),
]


@pytest.mark.parametrize(("path", "old", "new"), SPELLINGS)
def test_an_edit_that_follows_a_moved_record_keeps_its_type(path, old, new):
    def board(column, value):
        cards = {"todo": ['id = "b"'], "done": ['id = "c"']}
        cards[column].append(f'id = "a"\nv = {value}')
        if path == "a.toml":
            return "".join(f"[[{at}]]\n{card}\n" for at in cards for card in cards[at]).encode()
        lists = {at: (card.replace("\n", "\n  ") for card in cards[at]) for at in cards}
        text = "".join(f"{at}:\n- {'\n- '.join(lists[at])}\n" for at in lists)
        return text.replace(" = ", ": ").encode()

    versions = {
        "base": board("todo", old),
        "ours": board("done", old),
        "theirs": board("todo", new),
    }
    merged = merge_file(path, **versions, rules={"/*": {"identity": "id", "moves": True}})
    assert load(path.encode(), merged.value) == load(path.encode(), board("done", new))


@pytest.mark.parametrize(("path", "old", "new"), SPELLINGS)
def test_a_conflict_below_a_renamed_key_shows_no_new_type(path, old, new):
    def file(key, value):
        in_yaml, in_toml = f"{key}:\n  v: {value}\n  n: 5\n", f"[{key}]\nv = {value}\nn = 5\n"
        return (in_toml if path == "a.toml" else in_yaml).encode()

    merged = merge_file(path, base=file("old", old), ours=file("new", old), theirs=file("old", new))
    ours, theirs = (load(path.encode(), file("new", value)) for value in (old, new))
    assert load(path.encode(), merged.shown) in (ours, theirs)
    assert load(path.encode(), merged.take("ours")) == ours
    assert load(path.encode(), merged.take("theirs")) == theirs


def moved_to_an_empty_list(side):
    value = {"new": read_document(b"a.yaml", side)["old"]}
    return document_with(b"a.yaml", b"new: []\n", value, like=[side])


@pytest.mark.parametrize(
    "member",
    ["n: 1", "on: x", "'on': x", "null: x", "v: no", "v: 'no'", "v: '1.5'", "v: [2020-01-01]"],
)
def test_a_card_that_is_written_anew_keeps_its_spellings(member):
    side = f"old:\n- id: a\n  {member}\n".encode()
    assert yaml.safe_load(moved_to_an_empty_list(side)) == renamed(yaml.safe_load(side))


@pytest.mark.parametrize("cards", [b"- v: no\n- v: 'no'\n", b"- on: 1\n- 'on': 2\n"])
def test_a_card_gets_no_spelling_that_may_be_that_of_another(cards):
    with pytest.raises(CannotWrite):
        moved_to_an_empty_list(b"old:\n" + cards)
