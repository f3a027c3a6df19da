"""Deleting a TOML table conflicts with a change inside it, however the table is spelled."""

import tomllib

import pytest

from pyvcs.merge import merge_file
from support.mirrored import merge_texts

OTHER = "[other]\nx = 1\n\n"


@pytest.mark.parametrize(
    ("base", "ours", "theirs"),
    [
        ("[s.a]\nip = 1\n@", "@", "[s.a]\nip = 1\n[s.a.tls]\nn = 2\n@"),
        ("[a]\nip = 1\n@", "@", "[a]\nip = 1\n@[a.tls]\nn = 2\n"),
        ("[s.a.net]\n[s.b.net]\n@", "[s.b.net]\n@", "[s.a.net]\n[s.b.net]\n@[s.a.tls]\n"),
        ("a.x = [1]\nb = 1\n@", "b = 1\n@", "a.x = [1]\nb = 1\na.y = [2]\n@"),
        ("[a]\n@", "@", "[a]\n@[[a.ports]]\nn = 2\n"),
        ("[a.web]\nip = 1\n@", "@", "[a.web]\nip = 1\n@[a]\nn = 2\n"),
        ("a.ip = 1\nb = 1\n@", "b = 1\n@", "a.ip = 1\nb = 1\na.n = 2\n@"),
        ("[s]\na.ip = 1\nb = 1\n@", "[s]\nb = 1\n@", "[s]\na.ip = 1\nb = 1\na.n = 2\n@"),
        ("[s]\na.ip = 1\n@", "[s]\n@", "[s]\na.ip = 1\n@[s.a.tls]\nn = 2\n"),
        ("[a]\nip = 1\n[a.tls]\nn = 1\n@", "@", "[a]\nip = 1\n[a.tls]\nn = 2\n@"),
        ('["a.org"]\nip = 1\n@', "@", '["a.org"]\nip = 1\n@["a.org".tls]\nn = 2\n'),
        ("@[[s]]\nid = 1\n[s.a]\n", "@[[s]]\nid = 1\n", "@[[s]]\nid = 1\n[s.a]\n[s.a.tls]\n"),
    ],
)
def test_each_side_of_the_conflict_has_all_of_the_table_or_nothing(
    base: str, ours: str, theirs: str
) -> None:
    base, ours, theirs = (text.replace("@", OTHER) for text in (base, ours, theirs))
    assert not merge_texts("a.toml", base, ours, theirs).is_clean
    merged = merge_file("a.toml", base=base.encode(), ours=ours.encode(), theirs=theirs.encode())
    assert tomllib.loads(merged.take("ours").decode()) == tomllib.loads(ours)
    assert tomllib.loads(merged.take("theirs").decode()) == tomllib.loads(theirs)


def test_an_unrelated_new_table_does_not_make_a_deletion_a_rename() -> None:
    base, theirs = b"[a]\nn = 1\n[a.b]\nm = 1\n", b"[a]\nn = 1\n[a.b]\nm = 2\n"
    merged = merge_file("a.toml", base=base, ours=b"[z]\nq = 1\n", theirs=theirs)
    assert tomllib.loads(merged.take("ours").decode()) == {"z": {"q": 1}}
    whole_table = {"n": 1, "b": {"m": 2}}
    assert tomllib.loads(merged.take("theirs").decode()) == {"a": whole_table, "z": {"q": 1}}


@pytest.mark.parametrize(
    "texts",
    [
        ("[s.a]\n[s.b]\n", "[s.b]\n", "[s.a]\n[s.b]\n[s.c]\n", "[s.b]\n[s.c]\n"),
        ("[t.a]\n[b]\n", "[b]\n", "[t.a]\n[b]\n[t.c]\n", "[b]\n[t.c]\n"),
        ("[t.a]\n[b]\n", "[b]\n", "[t.a]\n[b]\n[[t.c]]\n", "[b]\n[[t.c]]\n"),
        ("[a]\nn = 1\n", "[a]\n", "[a]\nn = 1\n[a.b]\n", "[a]\n[a.b]\n"),
        ("[a]\n[a.b]\n[c]\n", "[c]\n", "[a]\n[c]\n", "[c]\n"),
        (
            '"a.org" = 1\nb = 1\n',
            "b = 1\n",
            '"a.org" = 1\nb = 1\n"a.de" = 1\n',
            'b = 1\n"a.de" = 1\n',
        ),
        (
            "[a]\n[a.b]\nm = 1\nn = 1\n",
            "[c]\n[c.b]\nm = 1\nn = 1\n",
            "[a]\n[a.b]\nm = 1\nn = 2\n",
            "[c]\n[c.b]\nm = 1\nn = 2\n",
        ),
    ],
    ids=["sibling", "only sibling", "array", "emptied", "deleted part", "quoted dot", "renamed"],
)
def test_other_changes_of_nested_tables_merge(texts: tuple[str, str, str, str]) -> None:
    *versions, expected = texts
    merged = merge_texts("a.toml", *versions)
    assert merged.is_clean
    assert merged.content.decode() == expected
