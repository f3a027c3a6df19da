"""A save is stale if it has an own edit, nothing of what arrived, and all that this replaced."""

import json

import pytest

from pyvcs.merge.file.stale_save import old_copy_of


def tasks(*titles: str, **others: object) -> str:
    return json.dumps(
        {"tasks": [{"day": "2027-01-10", "title": title} for title in titles], **others}
    )


STALE = {
    "new line": ("a.md", "tent\n", "tent\npassports\n", "big tent\n"),
    "changed line": ("a.md", "x 1\ny 1\n", "x 2\ny 1\n", "x 1\ny 2\n"),
    "removed line": ("a.md", "tent\nstove\n", "tent\n", "tent\nstove\nmap\n"),
    "a common word": ("a.md", "tent\n", "tent\nbuy milk\n", "tent\nboil milk\n"),
    "known words": ("a.md", "buy tea\nboil milk\n", "buy tea\nboil milk\nbuy milk\n", "tea\n"),
    "record": ("a.json", tasks("bike"), tasks("bike", "kettle"), tasks("bike", "books")),
    "first record": ("a.json", tasks(), tasks("kettle"), tasks("books")),
    "time stamp": ("a.json", tasks(at=1), tasks("kettle", at=2), tasks("books", at=3)),
    "value": ("a.json", '{"a": 1, "b": 1}', '{"a": 1, "b": 2}', '{"a": 2, "b": 1}'),
    "unknown name": ("db", '{"a": 1, "b": 1}', '{"a": 1, "b": 2}', '{"b":1,"a":2}'),
    "comment": ("a.yaml", "a: 1\n", "# in grams\na: 1\n", "a: 2\n"),
    "same row": ("a.csv", "n,x,y\na,1,1\n", "n,x,y\na,2,1\n", '"n";"x";"y"\n"a";1;3\n'),
    "same day": ("a.csv", "d,x\nMo,tea\n", "d,x\nMo,tea\nMo,gas\n", "d,x\nMo,tea\nMo,bus\n"),
}
ORDINARY = {
    "no edit": ("a.md", "tent\n", "tent\npassports\n", "tent\n"),
    "emptied": ("a.md", "tent\n", "tent\npassports\n", ""),
    "a part is kept": ("a.md", "tent\n", "tent\nmap\nrope\nlamp\n", "big tent\nmap\n"),
    "ticked off": ("a.md", "- [ ] tea\n", "- [ ] tea\n- [ ] call Ann\n", "- [x] call Ann\n"),
    "reworded": ("a.md", "tent\n", "tent\nbuy milk\n", "big tent\nbuy bread\n"),
    "next version": ("v", "1.0\nx\n", "1.1\nx\n", "1.2\ny\n"),
    "record removed": ("a.json", tasks("bike"), tasks("bike", "kettle"), tasks("bike")),
    "record reworded": ("a.json", tasks(), tasks("call Ann"), tasks("call Ann today")),
    "and time stamp": ("a.json", tasks(at=1), tasks("kettle", at=2), tasks(at=3)),
    "value edited": ("a.yaml", "a: 1\n", "a: 1\nnote: call the bank\n", "a: 2\nnote: done\n"),
    "cell edited": ("a.csv", "n,x\na,1\n", "n,x\na,1\nb,2\n", "n,x\na,5\nb,7\n"),
    "binary": ("a.odt", "\0\ntent\n", "\0\ntent\npassports\n", "\0\nbig tent\n"),
}


@pytest.mark.parametrize("name", [*STALE, *ORDINARY])
def test_the_rule(name: str) -> None:
    path, old, arrived, save = (text.encode() for text in (STALE | ORDINARY)[name])
    assert (old_copy_of(path, olds=[old], arrived=arrived, save=save) == 0) == (name in STALE)


@pytest.mark.parametrize("encoding", ["utf-8", "utf-8-sig", "utf-16", "cp1252"])
@pytest.mark.parametrize("is_stale", [False, True])
def test_the_editor_may_save_in_another_form(encoding: str, *, is_stale: bool) -> None:
    old, arrived = "Käse\nÖl\n", "Käsebrot\nÖl\n"
    save = ((old if is_stale else arrived) + "Tee").replace("\n", "\r\n").encode(encoding)
    found = old_copy_of(b"a.txt", olds=[old.encode()], arrived=arrived.encode(), save=save)
    assert (found == 0) == is_stale


def test_the_old_copy_is_the_nearest_version() -> None:
    olds = [b"tent\n", b"tent\nmap\n", b"tent\nmap\nrope\n"]
    assert old_copy_of(b"a", olds=olds, arrived=olds[2] + b"lamp\n", save=b"hut\nmap\n") == 1


def test_an_own_edit_may_bring_the_save_nearer_to_an_older_version() -> None:
    olds = [b"tent\n", b"tent\nmap\nrope\n"]
    arrived, save = b"lamp\n" + olds[1], b"tent\nmap\nstove\n"
    assert old_copy_of(b"a", olds=olds, arrived=arrived, save=save) == 1
