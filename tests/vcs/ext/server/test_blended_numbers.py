"""People type groups of digits after one number, in any order, and with fixed commit ids."""

from random import Random

import pytest

from pyvcs.ext.live.document_version import DocumentReader
from pyvcs.ext.server.documents import Documents
from pyvcs.ext.server.edit_together import EditRequest, edit_together
from pyvcs.ext.server.typed_edits import MAX_KEYS
from pyvcs.sync.peer.push_rules import ALL_RIGHTS
from support.heads import commit_changes
from support.people import ADA, new_repository
from support.seeds import seed_range
from support.typists import in_turns

ANN, BOB, CLEO = "Ann", "Bob", "Cleo"


class Typing:
    """Everyone types after the 5, and stays on their own line of commits, as a busy page does."""

    def __init__(self, folder, name, *, salt=0, text="pay 5 euro"):
        replica = new_repository(folder)
        replica.makes_server_merges = True
        self.reader, self.path = DocumentReader(replica), name.encode()
        self.pointer = "/text" if name.endswith(".json") else ""
        value = {"text": text} if self.pointer else text
        body = {"id": str(salt), "time": 1_000_000, "value": value}
        request = EditRequest(self.documents(ANN), self.path, body, method="PUT")
        [created] = edit_together(self.reader, [request])
        self.revs = dict.fromkeys([ANN, BOB, CLEO], created["mine"])
        self.carets = dict.fromkeys(self.revs, len("pay 5"))

    def documents(self, person):
        return Documents(self.reader, ALL_RIGHTS, person)

    def create(self, name):
        documents = self.documents(CLEO)
        body = {"id": name, "rev": self.reader.replica.rev(documents.tip()), "value": name}
        [created] = edit_together(
            self.reader, [EditRequest(documents, name.encode(), body, method="PUT")]
        )
        assert "mine" in created

    def in_one_batch(self, *turns):
        requests = []
        for person, keys in turns:
            splice = {"op": "splice", "path": self.pointer, "at": self.carets[person], "remove": 0}
            body = {"id": person, "rev": self.revs[person], "ops": [splice | {"value": keys}]}
            requests.append(EditRequest(self.documents(person), self.path, body))
            self.carets[person] += len(keys)
        for (person, _), news in zip(turns, edit_together(self.reader, requests), strict=True):
            self.revs[person] = news["mine"]

    def in_turns(self, *turns):
        for turn in turns:
            self.in_one_batch(turn)

    def offered(self):
        """Return the text and the sides of its conflicts, with single blanks."""
        now = self.documents(ANN).read(self.path, "", as_text=False)
        texts = [now["value"]["text"] if self.pointer else now["value"]]
        for conflict in now["conflicts"]:
            others = [side["value"] for side in conflict.get("others", ())]
            texts += [conflict["ours"], conflict["theirs"], *others]
        return {" ".join(text.split()) for text in texts}


def assert_unblended(typing, *runs):
    """Each run is offered, and nothing else that its typist didn't have on the way."""
    on_the_way = {f"pay 5{run[:n].rstrip()} euro" for run in runs for n in range(len(run) + 1)}
    assert {f"pay 5{run} euro" for run in runs} <= typing.offered() <= on_the_way


in_text_and_string = pytest.mark.parametrize("name", ["m.md", "m.json"])
in_any_order_of_heads = pytest.mark.parametrize("salt", range(4))
"""The salt changes the ids of all commits, and heads are merged in the order of their ids."""


@pytest.mark.slow
@in_text_and_string
@in_any_order_of_heads
def test_the_last_digits_of_two_people_stay_in_their_sides(tmp_path, name, salt):
    typing = Typing(tmp_path, name, salt=salt)
    typing.in_turns((BOB, " "), (ANN, " 00"), (BOB, "250 "), (BOB, "00"), (ANN, "0"), (BOB, "0"))
    assert_unblended(typing, " 000", " 250 000")


@pytest.mark.slow
@in_any_order_of_heads
def test_a_server_joins_no_numbers_of_two_heads_that_conflict_with_a_third(tmp_path, salt):
    typing = Typing(tmp_path, "m.md", salt=salt)
    typing.in_turns((ANN, " "), (BOB, " 2"), (ANN, "000"), (BOB, "50 "), (BOB, "000"))
    assert_unblended(typing, " 000", " 250 000")


@pytest.mark.slow
@in_text_and_string
@in_any_order_of_heads
def test_numbers_that_arrive_in_one_batch_are_not_joined(tmp_path, name, salt):
    typing = Typing(tmp_path, name, salt=salt)
    typing.in_one_batch((BOB, " "), (ANN, " "))
    typing.in_one_batch((BOB, "250"), (ANN, "000"))
    assert_unblended(typing, " 000", " 250")


@pytest.mark.slow
@in_text_and_string
@in_any_order_of_heads
def test_a_word_stays_with_your_side_if_that_has_a_blank_of_somebody_else(tmp_path, name, salt):
    typing = Typing(tmp_path, name, salt=salt)
    typing.in_turns((ANN, " "), (BOB, " 250"), (BOB, " "), (ANN, "000 "))
    typing.in_turns((BOB, "gross"), (ANN, "net"))
    assert_unblended(typing, " 000 net", " 250 gross")


@pytest.mark.slow
@in_text_and_string
@in_any_order_of_heads
def test_a_word_stays_with_your_side_while_a_third_person_types(tmp_path, name, salt):
    typing = Typing(tmp_path, name, salt=salt)
    typing.in_turns((ANN, " 00 "), (BOB, " "), (CLEO, " "), (BOB, "2"), (ANN, "net"))
    typing.in_turns((CLEO, "75 "), (BOB, " "), (BOB, "gro"), (CLEO, "tax"), (BOB, "ss"))
    assert_unblended(typing, " 00 net", " 2 gross", " 75 tax")


LONG_RUN = " 000" + " net" * (MAX_KEYS // 4)


@in_text_and_string
@pytest.mark.parametrize("is_first", [True, False])
def test_a_long_edit_joins_no_numbers(tmp_path, name, is_first):
    typing = Typing(tmp_path, name)
    turns = [(ANN, LONG_RUN), (BOB, " 250")]
    typing.in_turns(*(turns if is_first else reversed(turns)))
    assert_unblended(typing, LONG_RUN, " 250")


@in_text_and_string
def test_a_long_edit_still_merges_with_another_word_of_its_line(tmp_path, name):
    typing = Typing(tmp_path, name, text="pay 5 euro by May")
    typing.carets[BOB] = len("pay 5 euro by May")
    typing.in_turns((BOB, " 12"), (ANN, LONG_RUN))
    assert typing.offered() == {f"pay 5{LONG_RUN} euro by May 12"}


@pytest.mark.slow
@in_text_and_string
def test_typing_in_another_paragraph_stays_out_of_the_conflict(tmp_path, name):
    typing = Typing(tmp_path, name, text="pay 5 euro\n\nEnd")
    typing.carets[CLEO] = len("pay 5 euro\n\nEnd")
    typing.in_turns((BOB, " "), (ANN, " 00"), (BOB, "250 "), (CLEO, " here"))
    assert typing.offered() == {"pay 5 00 euro End here", "pay 5 250 euro End here"}


def splice(pointer, at, value, *, remove=0):
    return {"op": "splice", "path": pointer, "at": at, "remove": remove, "value": value}


def card_after(folder, ann, bob, *, in_one_batch=False):
    """Return the card and its conflicts after two edits of its first version."""
    replica = new_repository(folder)
    replica.makes_server_merges = True
    reader = DocumentReader(replica)

    def request(person, body, method="POST"):
        documents = Documents(reader, ALL_RIGHTS, person)
        return EditRequest(documents, b"m.json", {"id": person, **body}, method=method)

    card = {"text": "pay 5 euro now by May", "title": "Rent", "done": False, "notes": []}
    [created] = edit_together(reader, [request(ANN, {"value": card}, "PUT")])
    base = {"rev": created["mine"]}
    edits = [request(ANN, base | ann), request(BOB, base | bob)]
    for batch in [edits] if in_one_batch else [edits[:1], edits[1:]]:
        assert all("mine" in news for news in edit_together(reader, batch))
    now = Documents(reader, ALL_RIGHTS, ANN).read(b"m.json", "", as_text=False)
    return now["value"], now["conflicts"]


DIGITS = splice("/text", 5, " 500")
DONE = {"op": "replace", "path": "/done", "value": True}
NEW_NOTE = [
    {"op": "add", "path": "/notes/-", "value": {"text": ""}},
    splice("/notes/0/text", 0, "2"),
]


@pytest.mark.slow
@pytest.mark.parametrize("in_one_batch", [False, True])
@pytest.mark.parametrize("is_first", [False, True])
@pytest.mark.parametrize(
    ("edit", "kept"),
    [
        ({"ops": [DIGITS], "message": "raise it"}, {}),
        ({"ops": [DIGITS, DONE]}, {"done": True}),
        ({"ops": [splice("/title", 4, " due"), DIGITS]}, {"title": "Rent due"}),
        ({"ops": [*NEW_NOTE, DIGITS]}, {"notes": [{"text": "2"}]}),
        ({"ops": [DIGITS, splice("/text", 15, "now or by", remove=6)]}, {}),
    ],
    ids=["message", "checkbox", "two fields", "new item", "several words"],
)
def test_an_edit_with_more_than_typing_joins_no_numbers(
    tmp_path, edit, kept, is_first, in_one_batch
):
    """While a page is offline, all that you do becomes one edit."""
    typed = {"ops": [splice("/text", 5, " 000")]}
    edits = (edit, typed) if is_first else (typed, edit)
    card, [conflict] = card_after(tmp_path, *edits, in_one_batch=in_one_batch)
    amounts = {conflict[side].partition(" euro")[0] for side in ("ours", "theirs")}
    assert amounts == {"pay 5 000", "pay 5 500"}
    assert kept.items() <= card.items()


@pytest.mark.parametrize("in_one_batch", [False, True])
def test_such_an_edit_still_merges_with_other_words_of_its_strings(tmp_path, in_one_batch):
    ann = {"ops": [splice("/text", 21, " 12"), splice("/title", 0, "The ")]}
    bob = {"ops": [DIGITS, DONE, splice("/title", 4, " due")]}
    card, conflicts = card_after(tmp_path, ann, bob, in_one_batch=in_one_batch)
    assert (card["text"], card["title"]) == ("pay 5 500 euro now by May 12", "The Rent due")
    assert (card["done"], conflicts) == (True, [])


def test_numbers_from_two_replicas_are_not_joined(tmp_path):
    typing = Typing(tmp_path, "m.md")
    typing.in_turns((ANN, " 000"))
    synced = {"m.md": b"pay 5 500 euro"}
    commit_changes(typing.reader.replica, "edit", synced, onto=typing.revs[BOB], author=ADA)
    assert_unblended(typing, " 000", " 500")


@pytest.mark.slow
@in_text_and_string
def test_a_conflict_offers_no_half_typed_number(tmp_path, name):
    typing = Typing(tmp_path, name)
    typing.in_turns((BOB, " "), (ANN, " 00"), (BOB, "500"), (BOB, " "), (ANN, "0"))
    assert typing.offered() == {"pay 5 000 euro", "pay 5 500 euro"}


@pytest.mark.slow
@in_text_and_string
def test_a_side_has_no_digit_of_somebody_else(tmp_path, name):
    typing = Typing(tmp_path, name)
    typing.in_turns((ANN, " 000 net"), (BOB, " "), (BOB, "5"), (BOB, "00"))
    assert_unblended(typing, " 000 net", " 500")


RUNS = [
    (" 000", " 500"),
    (" 000 net", " 500"),
    (" 000", " 250 000"),
    (",000 net", ",500 gross"),
    ("00", "25 gross"),
    (" 000 net", " 250 gross", " 75 tax"),
]


@pytest.mark.slow
@in_text_and_string
@pytest.mark.parametrize("is_busy", [False, True])
@pytest.mark.parametrize("seed", seed_range(12))
def test_any_order_of_keys_offers_just_what_each_person_typed(tmp_path, name, is_busy, seed):
    """Law: If people type digits after one number on one server, the text gets no number that
    nobody wrote.

    On a busy server, a commit of another file builds on the conflict while people still type.
    """
    chance, runs = Random(seed), RUNS[seed % len(RUNS)]
    typing = Typing(tmp_path, name, salt=seed)
    turns = list(in_turns(dict(zip([ANN, BOB, CLEO], runs, strict=False)), chance, most=2))
    for number, turn in enumerate(turns):
        typing.in_turns(turn)
        if is_busy and chance.random() < 0.4:
            typing.create(f"{number}.md")
    # A side may have the blank or the comma that somebody typed before their first digit.
    offered = {text.replace(", ", " ") for text in typing.offered()}
    assert offered == {f"pay 5{run} euro" for run in runs}, turns
