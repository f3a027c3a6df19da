"""A server loses no move, and no third person's words, when edits of live JSON cross."""

from itertools import count, permutations

import pytest

from pyvcs import Identity, Repository
from pyvcs.errors import WouldDropEdits
from pyvcs.ext.live.document_version import DocumentReader
from pyvcs.ext.server.browse.conflicts import resolve
from pyvcs.ext.server.documents import Documents
from pyvcs.ext.server.edit_together import EditRequest, edit_together
from pyvcs.sync.peer.push_rules import Rights
from support.people import new_repository
from support.terminals.terminal import Terminal

PATH = b"board.json"
DAN = Identity("Dan", "dan@example.org")


class Board:
    """A live document. Everyone stays on their own line of commits, as a busy page does."""

    def __init__(self, folder, value, *, makes_server_merges=True):
        replica = new_repository(folder)
        replica.makes_server_merges = makes_server_merges
        self.reader, self.ids = DocumentReader(replica), count()
        body = {"id": "new", "time": 1_000_000, "value": value}
        request = EditRequest(self.documents("Ann"), PATH, body, method="PUT")
        [created] = edit_together(self.reader, [request])
        self.revs = dict.fromkeys(["Ann", "Bob", "Cleo"], created["mine"])

    def documents(self, person):
        return Documents(self.reader, Rights(move=("*",)), person)

    def in_one_batch(self, *turns, typed=True):
        requests = []
        for person, *ops in turns:
            body = {"id": str(next(self.ids)), "rev": self.revs[person], "ops": ops, "typed": typed}
            requests.append(EditRequest(self.documents(person), PATH, body))
        for (person, *_), news in zip(turns, edit_together(self.reader, requests), strict=True):
            self.revs[person] = news["mine"]

    def in_turns(self, *turns, typed=True):
        for turn in turns:
            self.in_one_batch(turn, typed=typed)

    def catch_up(self, person):
        self.revs[person] = self.now()["rev"]

    def now(self):
        return self.documents("Ann").read(PATH, "", as_text=False)

    def texts(self):
        """Return the sides of the only conflict. The document has to show one of them."""
        now = self.now()
        [conflict] = now["conflicts"]
        others = (side["value"] for side in conflict.get("others", ()))
        texts = {conflict["ours"], conflict["theirs"], *others}
        assert now["value"]["text"] in texts
        return texts

    def side_by(self, person):
        """Resolve the only conflict with the side of a person, and return the document."""
        [conflict] = self.now()["conflicts"]
        is_ours = person in conflict["ours_by"]
        assert is_ours != (person in conflict["theirs_by"])
        take = conflict["numbers"][0 if is_ours else 1]
        answer = {"branch": "main", "fingerprint": conflict["fingerprint"], "take": take}
        resolve(self.documents("Ann"), answer)
        assert not self.now()["conflicts"]
        return self.now()["value"]


def cards(ids):
    return [{"id": each, "text": ""} for each in ids]


def move(source, target):
    return {"op": "move", "from": f"/{source}", "path": f"/{target}"}


def remove(index):
    return {"op": "remove", "path": f"/{index}"}


def splice(at, value, *, remove=0, path="/text"):
    return {"op": "splice", "path": path, "at": at, "remove": remove, "value": value}


@pytest.mark.slow
@pytest.mark.parametrize("send", [Board.in_turns, Board.in_one_batch])
@pytest.mark.parametrize("step", [1, -1])
@pytest.mark.parametrize(
    ("other", "winner", "expected"),
    [
        (move(0, 2), "Ann", "bcdea"),
        (move(0, 2), "Bob", "bcade"),
        (remove(0), "Ann", "bcdea"),
        (remove(0), "Bob", "bcde"),
    ],
)
def test_a_move_conflicts_with_another_move_or_a_deletion(
    tmp_path, *, send, step, other, winner, expected
):
    board = Board(tmp_path, cards("abcde"))
    send(board, *[("Ann", move(0, 4)), ("Bob", other)][::step])
    assert board.side_by(winner) == cards(expected)


@pytest.mark.parametrize("saved", ["bcade", "bcde"])
@pytest.mark.parametrize("winner", ["Ann", "Dan"])
def test_so_does_a_move_that_a_save_has_missed(tmp_path, saved, winner):
    board = Board(tmp_path, cards("abcde"))
    first = board.revs["Ann"]
    board.in_turns(("Ann", move(0, 4)))
    with Repository.open(tmp_path) as repository:
        repository.save({"board.json": cards(saved)}, "edit", onto=first, author=DAN)
    assert board.side_by(winner) == cards(saved if winner == "Dan" else "bcdea")


@pytest.mark.slow
@pytest.mark.parametrize("makes_server_merges", [True, False])
def test_such_a_conflict_outlasts_edits_that_have_missed_it(tmp_path, makes_server_merges):
    board = Board(tmp_path, cards("abcde"), makes_server_merges=makes_server_merges)
    board.in_turns(("Ann", move(0, 4)), ("Bob", move(0, 2)))
    board.in_turns(*((name, splice(0, name, path="/1/text")) for name in ("Ann", "Cleo")))
    texts = {card["id"]: card["text"] for card in board.side_by("Bob")}
    assert list(texts.items()) == [("b", "Cleo"), ("c", "Ann"), ("a", ""), ("d", ""), ("e", "")]


@pytest.mark.parametrize(
    ("ann", "bob", "expected"),
    [
        (move(0, 2), move(0, 2), "bcadef"),
        (move(0, 2), move(5, 3), "bcafde"),
        (move(0, 1), move(3, 4), "bacedf"),
        (move(0, 1), remove(1), "acdef"),
        (move(0, 4), remove(2), "bdeaf"),
        (move(0, 5), {"op": "add", "path": "/-", "value": cards("g")[0]}, "bcdefag"),
        (remove(0), remove(0), "bcdef"),
    ],
)
def test_edits_that_leave_a_move_alone_still_merge(tmp_path, ann, bob, expected):
    board = Board(tmp_path, cards("abcdef"))
    board.in_turns(("Ann", ann), ("Bob", bob))
    assert (board.now()["value"], board.now()["conflicts"]) == (cards(expected), [])


def test_a_new_card_needs_no_review_beside_a_removal(tmp_path):
    board = Board(tmp_path, cards("abc"))
    board.in_turns(
        ("Ann", {"op": "add", "path": "/-", "value": cards("d")[0]}),
        ("Bob", remove(0), *({"op": "add", "path": f"/{n}/due", "value": 1} for n in (0, 1))),
    )
    assert not board.now()["conflicts"]


@pytest.mark.slow
def test_two_answers_cannot_delete_both_copies_of_a_moved_card(tmp_path):
    a, b, c, d = ({"text": f"task {each}"} for each in "abcd")  # With an id, it is there once.
    board = Board(tmp_path, {"todo": [a, b], "doing": [c], "done": [d]})
    board.in_turns(("Ann", move("todo/0", "doing/0")), ("Bob", move("todo/0", "done/0")))

    def delete_one_copy():
        now = board.now()
        conflict = now["conflicts"][0]
        ops, resolved = [remove(conflict["pointer"][1:])], [conflict["fingerprint"]]
        body = {"id": "answer", "rev": now["rev"], "ops": ops, "resolved": resolved}
        return edit_together(board.reader, [EditRequest(board.documents("Ann"), PATH, body)])[0]

    assert "mine" in delete_one_copy()
    assert isinstance(delete_one_copy(), WouldDropEdits)
    assert board.now()["value"] == {"todo": [b], "doing": [c], "done": [a, d]}


@pytest.mark.slow
@pytest.mark.parametrize("typed", [True, False])
@pytest.mark.parametrize("order", list(permutations(range(3))), ids=str)
def test_each_side_has_the_words_of_a_third_person(tmp_path, typed, order):
    board = Board(tmp_path, {"text": "pay 5 euro by May"})
    turns = [("Ann", splice(5, " 000")), ("Bob", splice(5, " 250")), ("Cleo", splice(17, " or"))]
    board.in_turns(*(turns[index] for index in order), ("Cleo", splice(20, " so")), typed=typed)
    assert board.texts() == {"pay 5 000 euro by May or so", "pay 5 250 euro by May or so"}


@pytest.mark.slow
def test_that_person_may_have_seen_one_of_the_sides(tmp_path):
    board = Board(tmp_path, {"text": "pay 5 euro by May"})
    board.in_turns(("Ann", splice(4, "6", remove=1)))
    board.catch_up("Cleo")
    board.in_turns(("Cleo", splice(17, " ox")), ("Bob", splice(4, "7", remove=1)))
    board.in_turns(("Cleo", splice(19, "r so", remove=1)), ("Ann", splice(5, " net")))
    assert board.texts() == {"pay 6 net euro by May or so", "pay 7 euro by May or so"}


@pytest.mark.slow
def test_a_third_side_gets_those_words_too(tmp_path):
    board = Board(tmp_path, {"text": "pay 5 euro by May"})
    board.revs["Dan"] = board.revs["Ann"]
    board.in_turns(("Cleo", splice(17, " or so")))
    amounts = zip(["Ann", "Bob", "Dan"], "678", strict=True)
    board.in_turns(*((name, splice(4, digit, remove=1)) for name, digit in amounts))
    assert board.texts() == {f"pay {digit} euro by May or so" for digit in "678"}


@pytest.mark.slow
def test_a_conflict_about_another_value_copies_no_words(tmp_path):
    board = Board(tmp_path, {"due": 1, "details": "pay the rent by May"})
    ann, bob = ({"op": "replace", "path": "/due", "value": day} for day in (2, 3))
    board.in_turns(("Cleo", splice(19, " or so", path="/details")), ("Ann", ann), ("Bob", bob))
    board.in_turns(("Cleo", splice(0, "Do ", path="/details")))
    now = board.now()
    assert now["value"]["details"] == "Do pay the rent by May or so"
    assert [conflict["pointer"] for conflict in now["conflicts"]] == ["/due"]


def with_a_late_save(folder):
    """Return a board on which Dan's save disputes Ann's amount, and lacks Cleo's words."""
    board = Board(folder, {"text": "pay 5 euro by May"})
    first = board.revs["Ann"]
    board.in_turns(("Ann", splice(4, "6", remove=1)), ("Cleo", splice(17, " or so")))
    with Repository.open(folder) as repository:
        late = {"board.json": {"text": "pay 7 euro by May"}}
        repository.save(late, "7", onto=first, author=DAN)
    return board


def test_a_page_takes_a_side_with_the_words_that_a_save_has_missed(tmp_path):
    board = with_a_late_save(tmp_path)
    [conflict] = board.now()["conflicts"]
    assert {conflict["ours"], conflict["theirs"]} == {f"pay {n} euro by May or so" for n in "67"}
    assert not conflict["overwrites"]
    assert board.side_by("Dan") == {"text": "pay 7 euro by May or so"}


@pytest.mark.slow
def test_so_does_the_command(tmp_path):
    board = with_a_late_save(tmp_path)
    terminal = Terminal(tmp_path)
    assert "pay 7 euro by May or so" in terminal.run("conflicts", check=False).out
    terminal.run("merge", check=False)
    terminal.run("resolve", "board.json", "--side", "Dan")
    terminal.run("commit", "-m", "resolve")
    assert board.now()["value"] == {"text": "pay 7 euro by May or so"}
