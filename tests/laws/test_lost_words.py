"""While people edit, sync and resolve one file, a word only goes if somebody removes it.

Each edit writes a unique word. After each sync, we compare the files with what people have seen
and done. This check never merges, so it shares no mistake with the engine.
"""

import json
import re
from collections import Counter
from collections.abc import Iterator
from dataclasses import dataclass, replace
from random import Random
from typing import Any

import pytest

from pyvcs.identity import Identity
from pyvcs.merge.conflicts.conflict import ConflictForm, ConflictHunk
from pyvcs.merge.conflicts.conflict_file import parse_conflict_file
from pyvcs.merge.conflicts.take_sides import take_sides
from pyvcs.merge.result import ConflictKind
from pyvcs.objects.oid import Oid
from support.generators.pasts import Past
from support.seeds import IS_EXHAUSTIVE, seed_range

HISTORIES = 150 if IS_EXHAUSTIVE else 8
RULES = 'version = 1\n[[file]]\npath = "*.md"\ndriver = "sentences"\n'
SECTION = "## {}\n\nWe met {}. It was {}.\n\n- [ ] buy {}\n- [ ] call {}\n- [ ] book {}\n"


def words(value: object) -> list[str]:
    return re.findall(r"w\d{5}", repr(value))


class Editor:
    """Writes and edits a note, or a board of cards."""

    def __init__(self, path: str, random: Random) -> None:
        self.path = path
        self.random = random
        self.unused = [f"w{n}" for n in random.sample(range(10_000, 100_000), 500)]

    def first(self) -> str:
        new = self.unused.pop
        if self.path.endswith(".json"):
            return json.dumps({"cards": [self._card(), self._card()]}, indent=1)
        return "\n".join(SECTION.format(*(new() for _ in range(6))) for _ in range(2))

    def edited(self, text: str) -> str:
        return self._edited_board(text) if self.path.endswith(".json") else self._edited_note(text)

    def _card(self) -> dict[str, Any]:
        new = self.unused.pop
        card = {"title": new(), "due": new(), "open": True, "tags": [new()]}
        card["text"] = f"{new()}\n\n{new()}\n"
        return {"id": new().replace("w", "c"), **card} if self.path == "ids.json" else card

    def _edited_note(self, text: str) -> str:
        lines, word = text.splitlines(), self.unused.pop()
        at = self.random.choice([n for n, line in enumerate(lines) if words(line)])
        match self.random.choice(["reword", "reword", "tick", "insert", "append", "delete"]):
            case "reword":
                lines[at] = lines[at].replace(self.random.choice(words(lines[at])), word)
            case "tick":
                lines[at] = lines[at].replace("[ ]", "[x]") + self.random.choice(
                    ["", f" Then {word}."]
                )
            case "insert":
                lines.insert(at + 1, f"- [ ] get {word}")
            case "append":
                lines += self.random.choice([[f"- [ ] ask {word}"], ["", f"Today was {word}."]])
            case "delete" if len(lines) > 6:
                del lines[at]
        return "\n".join([*lines, ""])

    def _edited_board(self, text: str) -> str:
        cards, word = json.loads(text)["cards"] or [self._card()], self.unused.pop()
        card = self.random.choice(cards)
        match self.random.choice(
            [*["set", "append"] * 3, "add", "tag", "reword", "move", "delete"]
        ):
            case "set":
                card[self.random.choice(["title", "due"])] = word
            case "append":
                card["text"] += f"{word}\n"
            case "add":
                cards.append(self._card())
            case "tag":
                card["tags"].append(word)
            case "reword":
                card["text"] = card["text"].replace(self.random.choice(words(card["text"])), word)
            case "move":
                cards.insert(0, cards.pop(cards.index(card)))
            case "delete":
                cards.remove(card)
        return json.dumps({"cards": cards}, indent=1)


class View:
    """The words that a commit shows in its file, and those that it lists in conflicts."""

    def __init__(self, past: Past, commit: Oid, path: str) -> None:
        files = past.files(commit)
        self.shown = Counter(words(files[path]))
        self.by_hunk: dict[ConflictHunk, list[str]] = {}
        for conflict in past.conflicts(commit):
            hunk = conflict.hunk
            if hunk.kind is ConflictKind.COPY:
                self.by_hunk[hunk] = words([files[name.decode()] for name in hunk.contents])
            elif hunk.kind is not ConflictKind.ORDER:
                self.by_hunk[hunk] = words(hunk.contents)
        self.listed = {word for listed in self.by_hunk.values() for word in listed}
        self.held = self.listed.union(self.shown)


@dataclass(frozen=True, eq=False)
class Step:
    """What a person did in one commit, and the `earlier` steps that they had received."""

    person: int
    earlier: frozenset[Step]
    is_resolution: bool
    shown: set[str]
    written: set[str]
    removed: set[str]
    hidden: set[str]
    undecided: set[str]
    """The words that a resolved conflict offered, and that an open one still offers."""


class Team:
    """Some replicas of one file, each with its heads and the steps that it knows."""

    def __init__(self, editor: Editor, size: int) -> None:
        self.editor, self.path, self.past = editor, editor.path, Past()
        text = editor.first()
        self.first_words = set(words(text))
        self.tips = [self.past.commit({self.path: text, ".pyvcs.toml": RULES})] * size
        self.heads = [{tip} for tip in self.tips]
        self.known: list[frozenset[Step]] = [frozenset()] * size

    def edit(self, person: int) -> None:
        files = self.past.files(self.tips[person])
        files[self.path] = self.editor.edited(files[self.path])
        self._commit(person, files, is_resolution=False)

    def resolve(self, person: int) -> None:
        """Take any side of the innermost conflict. If it doesn't fit, keep the file as it is."""
        conflicts = self.past.conflicts(self.tips[person])
        if not conflicts:
            return
        conflict = max(conflicts, key=lambda each: len(each.hunk.address))
        files, name = self.past.files(self.tips[person]), conflict.file.decode()
        file = parse_conflict_file(conflict.file, files.pop(name).encode())
        assert file
        if file.form is not ConflictForm.COPY:
            choice = {conflict.hunk.id: self.editor.random.choice(conflict.hunk.contents)}
            if taken := take_sides(file, self.path.encode(), files[self.path].encode(), choice):
                files[self.path] = taken.decode()
        if (rest := file.without({conflict.hunk.id})).hunks:
            files[name] = rest.encode().decode()
        self._commit(person, files, is_resolution=True)

    def _commit(self, person: int, files: dict[str, str], *, is_resolution: bool) -> None:
        objects, parent = self.past.objects, self.tips[person]
        commit = objects.commit(self.past.commit(dict(files), parent))
        tip = objects.put(replace(commit, author=Identity(f"P{person}", "p@example.org")))
        before, after = (View(self.past, oid, self.path) for oid in (parent, tip))
        closed = before.by_hunk.keys() - after.by_hunk.keys()
        offered = {word for hunk in closed for word in before.by_hunk[hunk]}
        step = Step(
            person,
            self.known[person],
            is_resolution,
            shown=set(after.shown),
            written=after.shown.keys() - before.held,
            removed=offered.difference(after.shown).union(before.shown - after.shown),
            hidden=before.listed.difference(before.shown),
            undecided=offered & after.listed,
        )
        self.tips[person], self.heads[person] = tip, {tip}
        self.known[person] |= {step}

    def sync(self, one: int, other: int) -> None:
        if self.known[one] == self.known[other]:
            return
        heads = self.past.heads(sorted(self.heads[one] | self.heads[other]))
        self.heads[one] = self.heads[other] = set(heads)
        self.tips[one] = self.tips[other] = self.past.merge(*heads)
        self.known[one] = self.known[other] = self.known[one] | self.known[other]

    def faults(self, person: int) -> Iterator[str]:
        """Name each word that is wrongly missing from a replica, or wrongly back in its file."""
        view, steps = View(self.past, self.tips[person], self.path), self.known[person]
        for word in self.first_words.union(*(step.written for step in steps)) - view.held:
            if not any(word in step.removed or self._may_overwrite(step, word) for step in steps):
                yield f"{word} is lost"
        for word in view.shown.keys() - view.listed:
            removals = [
                step for step in steps if word in step.removed - step.shown - step.undecided
            ]
            choices = {step for step in steps if step.is_resolution and word in step.shown}
            if removals and not choices.difference(*(step.earlier for step in removals)):
                yield f"{word} is back without a conflict"

    def _may_overwrite(self, step: Step, word: str) -> bool:
        """Return whether the writer of a hidden word has set a value, which replaces their side."""
        is_own = any(each.person == step.person and word in each.written for each in step.earlier)
        sets_a_value = self.path.endswith(".json") and bool(step.removed) and not step.is_resolution
        return is_own and sets_a_value and word in step.hidden


@pytest.mark.slow
@pytest.mark.parametrize("path", ["note.md", "lines.text", "ids.json", "no-ids.json"])
def test_a_word_goes_only_if_somebody_removes_it_and_never_returns_silently(path: str) -> None:
    for seed in seed_range(HISTORIES):
        random = Random(seed)
        people = hub = random.choice([3, 4])
        partners = random.choice([[hub], list(range(people))])
        team = Team(Editor(path, random), people + 1)
        for action in random.choices(["edit", "sync", "resolve"], [5, 4, 2], k=60):
            person = random.randrange(people)
            if action == "edit":
                team.edit(person)
            elif action == "resolve":
                for _ in range(random.choice([1, 10])):
                    team.resolve(person)
            else:
                team.sync(person, random.choice(partners))
                assert not list(team.faults(person)), f"seed {seed}"
        for person in range(people):
            team.sync(person, hub)
            assert not list(team.faults(hub)), f"seed {seed}"
