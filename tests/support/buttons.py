"""Press each button of each conflict card, by the requests that page/conflicts.js sends."""

import csv
import io
import json
from collections import Counter
from collections.abc import Iterator
from typing import Any

import pytest

from pyvcs.conflicts.open_conflicts import conflicts_in_commit
from pyvcs.errors import Refused, WouldDropEdits
from pyvcs.ext.live.document_version import DocumentReader
from pyvcs.ext.server.browse.conflicts import conflicts, resolve
from pyvcs.ext.server.documents import Documents
from pyvcs.merge.conflicts.value_hunks import document_value
from pyvcs.merge.heads.canonical_merge import canonical_merge
from pyvcs.merge.json.equality import equal_values
from pyvcs.merge.json.pointer import resolve_pointer
from pyvcs.objects.kind import Mode
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.object_store import ObjectReader
from pyvcs.objects.store.overlay import OverlayStore
from pyvcs.objects.store.store_writer import StoreWriter
from pyvcs.objects.store.tree_files import content_at, file_at
from pyvcs.operations.steps.heads import with_heads
from pyvcs.replica import Replica
from pyvcs.sync.peer.push_rules import ALL_RIGHTS
from pyvcs.transaction import transaction

type Card = dict[str, Any]
type Button = tuple[str, dict[str, Any], dict[str, Any]]
"""Its kind, the fields of its request, and what the card shows for it."""


def visitor(replica: Replica, name: str = "Cy") -> Documents:
    return Documents(DocumentReader(replica), ALL_RIGHTS, name)


def cards_on(replica: Replica, branch: str = "main") -> list[Card]:
    """Return the cards of a branch, as a browser gets them."""
    return json.loads(json.dumps(conflicts(visitor(replica), branch, 0)))["conflicts"]


def press(replica: Replica, card: Card, by: str = "Cy", branch: str = "main", **fields: Any) -> Oid:
    request = {"branch": branch, "fingerprint": card["fingerprint"], "state": card["state"]}
    resolve(visitor(replica, by), request | fields)
    return replica.refs.tips[branch]


def press_every_button(objects: ObjectReader, commit: Oid, *, reopen: bool = True) -> Counter[str]:
    """Check all buttons on a server whose tip is `commit`, and count them by their kind.

    With `reopen`, do so again after two people have chosen different sides of the first card.
    """
    server = _Server(objects, commit)
    counts: Counter[str] = Counter()
    answers = []
    for card in server.cards:
        assert card["sides"], card["message"]
        counts["reopened"] += card.get("reopened", False)
        for kind, fields, shown in _buttons(card):
            try:
                after = server.press(card, fields)
            except WouldDropEdits as refusal:
                after = server.press(card, fields | {"force": True})
                server.check_refusal(card, kind, refusal)
                counts["refused"] += 1
            except Refused as refusal:
                pytest.fail(f"the card offers {fields}, but: {refusal}\n{card}")
            server.check_result(card, kind, shown, after)
            counts[kind] += 1
            if kind == "side" and card is server.cards[0]:
                answers.append(after)
    if reopen and len(answers) > 1:
        merged = OverlayStore(server.replica.store)
        merge = canonical_merge(merged, server.replica.history, answers[:2])
        counts += press_every_button(merged, merge, reopen=False)
    return counts


def _buttons(card: Card) -> Iterator[Button]:
    yield "current", {"take": "current"}, {}
    for side in filter(lambda side: side["fits"], card["sides"]):
        yield "side", {"take": side["take"]}, side
    for name in "base", "both", "suggestion":
        if card.get(name, {}).get("fits"):
            yield name, {"take": name}, card[name]
    first = next((side for side in card["sides"] if side.get("text") or "value" in side), None)
    if card["accepts_text"] and first:
        yield _typed(card, first)
    if not all(side["fits"] for side in card["sides"]):
        return
    for side in card["sides"]:
        for cell in card["cells"] if len(card.get("cells", ())) > 1 else ():
            shown = {"column": cell["column"], "cell": side["rows"][0][cell["column"]]}
            yield "cell", {"take": side["take"], "pointer": cell["pointer"]}, shown


def _typed(card: Card, side: dict[str, Any]) -> Button:
    """Submit the form of a card as it opens, or with another value."""
    if card["pointer"] is not None:
        value = side["value"] if isinstance(side["value"], dict | list) else "typed"
        return "typed", {"take": {"text": json.dumps(value)}}, {"value": value}
    if "row_columns" in card and len(side["rows"]) == 1:
        row = [None if at is None else side["rows"][0][at] for at in card["row_columns"]]
        return "typed", {"take": {"row": row}}, side
    return "typed", {"take": {"text": side["text"], "exact": "\n" in side["text"]}}, side


def _without_later_lines(result: str, card: Card, old: bytes | None) -> str:
    """A line that was added right below a conflict competes with the new lines of the choice."""
    of_sides = {line for side in card["sides"] for line in side["text"].splitlines()}
    in_diffs = {line[1:] for side in card["sides"] for line in side["lines"]}
    later = set((old or b"").decode().splitlines()) - of_sides - in_diffs
    return "\n".join(line for line in result.splitlines() if line not in later)


class _Server:
    """A repository in memory, in which each press gets a branch of its own."""

    def __init__(self, objects: ObjectReader, commit: Oid) -> None:
        self.replica = Replica.in_memory()
        _copy(objects, commit, self.replica)
        self._commit = commit
        self.cards = cards_on(self.replica, self._new_branch())
        for side in (side for card in self.cards for side in card["sides"]):
            side.pop("commit", None)  # It would only make failures hard to read.

    def press(self, card: Card, fields: dict[str, Any]) -> Oid:
        branch = self._new_branch()
        return press(self.replica, card, by=f"Visitor {branch}", branch=branch, **fields)

    def check_refusal(self, card: Card, kind: str, refusal: WouldDropEdits) -> None:
        """Only a side can drop edits, and only if its card shows more than one row or word."""
        assert kind in ("side", "typed", "base"), (card, refusal)  # The others may equal a side.
        is_one_row = all("rows" in side and len(side["rows"]) < 2 for side in card["sides"])
        is_plain = any(isinstance(side.get("value"), str | int) for side in card["sides"])
        assert "renumber" in str(refusal) or not (is_one_row or is_plain), (card, refusal)

    def check_result(self, card: Card, kind: str, shown: dict[str, Any], after: Oid) -> None:
        """The conflict is closed, and the file has what the button has shown."""
        path, told = card["path"].encode(), (kind, shown, card)
        if kind == "cell":
            branch = next(name for name, tip in self.replica.refs.tips.items() if tip == after)
            [rest] = (each for each in cards_on(self.replica, branch) if each["id"] == card["id"])
            assert {side["rows"][0][shown["column"]] for side in rest["sides"]} == {shown["cell"]}
            return
        left = conflicts_in_commit(self.replica, after)
        assert card["fingerprint"] not in {each.fingerprint for each in left}, told
        old, new = self._read(self._commit, path), self._read(after, path)
        if kind == "current":
            assert new == old, told
        elif "file" in shown or card["kind"].startswith(("modify/", "rename/", "file/", "name")):
            self._check_file(card, shown, after)
        elif "current" in card:
            return  # The choice is merged with a later edit.
        elif card["pointer"] is not None:
            _check_value(card, shown, *(document_value(path, each) for each in (old, new)))
        elif "columns" in card:
            _check_rows(card, shown, old, new)
        elif "text" in shown and "table" not in shown:
            text, result = shown["text"].rstrip("\n"), (new or b"").decode()
            assert text in result or text in _without_later_lines(result, card, old), told

    def _check_file(self, card: Card, shown: dict[str, Any], after: Oid) -> None:
        store, path = self.replica.store, card["path"].encode()
        before, now = (store.commit(each).tree for each in (self._commit, after))
        if "path" not in shown:
            assert file_at(store, now, path) is None, card
        elif "file" in shown:
            assert file_at(store, now, path) == file_at(store, before, shown["path"].encode()), card
        elif card["kind"].startswith("rename/"):
            assert file_at(store, now, shown["path"].encode()) == file_at(store, before, path), card

    def _read(self, commit: Oid, path: bytes) -> bytes | None:
        return content_at(self.replica.store, self.replica.store.commit(commit).tree, path)

    def _new_branch(self) -> str:
        with transaction(self.replica, "branch") as tx:
            name = f"b{len(tx.refs.tips)}"
            tx.commit(with_heads(self.replica, tx.refs, name, [self._commit]), "branch")
        return name


def _check_value(card: Card, shown: dict[str, Any], old: Any, new: Any) -> None:
    pointer, told = card["pointer"], (shown, card, new)
    if card["kind"] == "move":
        item = resolve_pointer(old, pointer)
        if "{" not in shown["value"]:  # Otherwise, that list is gone, and has no pointer yet.
            assert item in resolve_pointer(new, shown["value"]), told
        assert json.dumps(new).count(json.dumps(item)) == 1, told
    elif card["kind"] == "order" or card["lookalikes"]:
        items = [item for item in resolve_pointer(new, pointer) if item in shown["value"]]
        assert items == shown["value"], told
    elif "value" in shown:
        assert equal_values(resolve_pointer(new, pointer), shown["value"]), told
    else:
        parent = pointer.rpartition("/")[0]
        assert len(resolve_pointer(new, parent)) == len(resolve_pointer(old, parent)) - 1, told


def _check_rows(card: Card, shown: dict[str, Any], *texts: bytes | None) -> None:
    """The chosen rows replace those that the file had for this conflict, and no others."""
    old, new = (list(csv.reader(io.StringIO((text or b"").decode()))) for text in texts)
    had = next((side["rows"] for side in card["sides"] if side["take"] == card["in_file"]), None)
    assert all(row in new for row in shown["rows"]), (shown, card, new)
    if had is not None:
        assert sorted(new + had) == sorted(old + shown["rows"]), (shown, card, new)


def _copy(objects: ObjectReader, commit: Oid, replica: Replica) -> None:
    seen: set[Oid] = set()

    def copy_tree(oid: Oid) -> None:
        for entry in objects.tree(oid):
            if entry.oid not in seen:
                seen.add(entry.oid)
                if entry.mode is Mode.TREE:
                    copy_tree(entry.oid)
                else:
                    writer.put(objects.blob(entry.oid))
        writer.put(objects.tree(oid))

    def copy_commit(oid: Oid) -> None:
        if oid not in seen:
            seen.add(oid)
            for parent in objects.commit(oid).parents:
                copy_commit(parent)
            copy_tree(objects.commit(oid).tree)
            writer.put(objects.commit(oid))

    with StoreWriter(replica.store) as writer:
        copy_commit(commit)
        writer.publish()
