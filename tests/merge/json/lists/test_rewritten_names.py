"""Records whose names and texts were all rewritten leave nothing to recognize them by."""

from pyvcs.merge import merge_json

ENGLISH = [
    {"name": "tea", "text": "hot and green"},
    {"name": "soup", "text": "made of leek"},
    {"name": "rice", "text": "white grains"},
]
GERMAN = [
    {"name": "Tee", "text": "heiß und grün"},
    {"name": "Suppe", "text": "aus Lauch"},
    {"name": "Reis", "text": "weiße Körner"},
]
FREE = {"": {"order": "free"}}


def test_a_deletion_conflicts_with_the_translation() -> None:
    assert not merge_json(base=ENGLISH, ours=GERMAN, theirs=ENGLISH[::2]).is_clean


def test_a_deletion_conflicts_with_the_translation_if_the_order_is_free() -> None:
    assert not merge_json(base=ENGLISH, ours=GERMAN, theirs=ENGLISH[::2], rules=FREE).is_clean


def test_ids_reveal_the_conflict_if_the_order_is_free() -> None:
    base, ours = ([{"id": n, **row} for n, row in enumerate(rows)] for rows in (ENGLISH, GERMAN))
    assert not merge_json(base=base, ours=ours, theirs=base[::2], rules=FREE).is_clean


def test_a_queue_that_one_side_has_emptied_and_refilled_merges_with_a_deletion() -> None:
    mop, iron, dust = ({"task": task, "room": task.upper()} for task in ("mop", "iron", "dust"))
    assert merge_json(base=[mop, iron], ours=[dust], theirs=[iron], rules=FREE).value == [dust]
