"""Conflicts that lose or double an edit, while they are open or when you resolve them."""

import json
from contextlib import suppress

import pytest

from pyvcs.errors import Refused
from pyvcs.merge import merge_file
from support.generators.pasts import Past
from support.generators.stories import Story


def test_a_side_of_a_table_keeps_the_undisputed_edits_if_the_encodings_differ() -> None:
    base = "name,town\nAnn,Köln\nBob,Ayr\nCy,Rye\n"
    ours, theirs = base.replace("Ayr", "Ulm").encode("cp1252"), f"{base}Zoë,Bath\n".encode()
    merged = merge_file("t.csv", base=base.encode(), ours=ours, theirs=theirs)
    assert b"Ulm" in merged.take("theirs")


@pytest.mark.parametrize(
    "theirs",
    [
        "1,docs,ed,8 2,ship,flo,6 3,sing,cy,9 4,test,bo,7 5,sign,al,4",
        "1,docs,flo,8 2,sing,cy,9 3,sign,al,4",
    ],
)
def test_a_side_of_renumbered_rows_is_refused_or_keeps_the_other_edit(theirs):
    base = "1,docs,ed,8 2,ship,flo,6 3,sing,cy,9 4,sign,al,4"
    rows = {"base": base, "ours": base.replace("al,4", "al,44"), "theirs": theirs}
    texts = {name: f"id,task,owner,n {rows[name]} ".replace(" ", "\n").encode() for name in rows}
    with suppress(Refused):
        assert b"sign,al,44" in merge_file("t.csv", **texts).take("theirs")


def test_a_resolution_stays_if_three_have_edited_adjacent_lines() -> None:
    story = Story("t.txt")
    root = story.write("a\nb")
    first, second, third = (story.write(edit, root) for edit in ("a\nx", "b", "a\nb\nz"))
    bystander = story.meet(story.meet(first, second), third)
    merged = story.merge(first, second, third)
    resolved = story.commit(story.ordinary_files(merged), merged)
    tip = story.merge(resolved, bystander)
    assert story.conflicts(tip) or story.files(tip) == story.files(resolved)


def test_keeping_a_record_also_answers_a_second_deletion_of_it() -> None:
    story = Story("d.json", '[{"id": 1}%s]')
    record = ', {{"id": 2, "price": {}, "stock": {}}}'.format
    root = story.write(record(1, 1))
    bob, cy = story.write("", root), story.write("", story.write(record(1, 2), root))
    kept = story.resolve(record(2, 1), story.write(record(2, 1), root), bob)
    tip = story.merge(kept, story.meet(bob, cy))
    assert story.files(tip) == story.files(kept)


def test_an_open_conflict_keeps_its_sides_and_follows_its_card() -> None:
    def board(title: str, column: str = "todo") -> dict[str, str]:
        return {"b.json": json.dumps({"todo": [], "done": [], column: [{"id": 1, "text": title}]})}

    rules = '[[file]]\npath = "*"\n[[file.place]]\npointer = "/*"\nidentity = "id"\nmoves = true'
    past = Past()
    root = past.commit({**board("milk"), ".pyvcs.toml": f"version = 1\n{rules}"})
    disputed = past.merge(*(past.go_on(root, board(title)) for title in ("tea", "soup")))
    moved = past.go_on(root, board("milk", "done"))
    merged = past.files(past.merge(past.go_on(disputed), moved))
    assert '"address": [{"card":{"key":{"/id":1}}},"text"]' in merged["b.json.conflict"]
    assert all(title in merged["b.json.conflict"] for title in ("tea", "soup"))
    assert [len(cards) for cards in json.loads(merged["b.json"]).values()] == [0, 1]


def test_a_choice_stays_if_its_file_is_renamed_and_then_mostly_rewritten() -> None:
    story = Story("t.json", '{\n"v": "%s",\n"notes": "' + "old " * 20 + '"\n}\n')
    base = story.meet(*map(story.write, ["tea", "soup"]))
    moved = story.commit({"u" + path[1:]: text for path, text in story.files(base).items()}, base)
    reopened = story.meet(story.resolve("tea", base), story.resolve("soup", base), moved)
    text = story.files(reopened)["u.json"]
    rewritten = story.go_on(reopened, {"u.json": text.replace("old", "new")})
    cid = story.commit({"u.json": story.template % "soup"}, moved)
    assert story.words(rewritten, cid) == {"tea", "soup"}
