"""Short histories in which a simpler rule for open conflicts has lost work, or might have.

Which side a merge shows depends on the words and the ids of commits, so each test varies both.
"""

import json
from collections.abc import Callable
from dataclasses import replace
from inspect import signature
from itertools import permutations
from typing import Any

import pytest

from pyvcs.identity import Identity
from pyvcs.merge.heads.virtual_bases import side_of
from pyvcs.merge.tree.merge_trees import merge_trees
from pyvcs.objects.oid import Oid
from support.generators.drawn_trees import Files
from support.generators.pasts import Past
from support.sample_sizes import sample_sizes

TEXT, DOCUMENT, BINARY = "t.txt", "d.json", "b.bin"
PADDING = [f"filler line {n}" for n in range(9)]
"""These lines let a merge recognize a renamed file."""
TEMPLATES = {
    TEXT: "\n".join(["top", "%s", "end", *PADDING, ""]),
    DOCUMENT: '{"v": "%s",\n"pad": ' + json.dumps(PADDING, indent=1) + "}\n",
    BINARY: "\0%s",
}
WORD_ORDERS = 2 * list(permutations(["apple", "soup", "wine"]))


class History(Past):
    """The history of one file, in which each commit has another author."""

    def __init__(self, path: str, variant: int) -> None:
        super().__init__()
        self.path = path
        self.count = 100 * variant

    def commit(self, files: Files, *parents: Oid) -> Oid:
        commit = self.objects.commit(super().commit(files, *parents))
        return self.objects.put(replace(commit, author=Identity(f"P{self.count}", "p@example.org")))

    def text(self, version: Any) -> str:
        """Return the file for a word in its template, for a JSON value, or for a list of lines."""
        if isinstance(version, str):
            return TEMPLATES[self.path] % version
        return json.dumps(version) if self.path == DOCUMENT else "\n".join([*version, ""])

    def tree(self, version: Any) -> Files:
        return {} if version is None else {self.path: self.text(version)}

    def fork(self, base: Any, *versions: Any) -> list[Oid]:
        """Return a head for each version. None deletes the file."""
        root = self.commit(self.tree(base))
        return [self.commit(self.tree(version), root) for version in versions]

    def edit(self, version: Any, head: Oid) -> Oid:
        return self.go_on(head, self.tree(version))

    def meet(self, *heads: Oid) -> Oid:
        return self.go_on(self.merge(*heads))

    def resolve(self, version: Any, *heads: Oid) -> Oid:
        return self.commit(self.tree(version), self.merge(*heads))

    def resolve_in_merge(self, version: Any, *heads: Oid) -> Oid:
        return self.finish(self.merge(*heads), self.tree(version))

    def resolve_in_git(self, version: Any, *heads: Oid) -> Oid:
        return self.commit(self.tree(version), *heads)

    def rename(self, version: Any, *heads: Oid) -> Oid:
        return self.commit({"x" + self.path: self.text(version)}, self.merge(*heads))

    def rebase(self, commit: Oid, *, onto: Oid) -> Oid:
        [parent] = self.objects.commit(commit).parents
        base, ours, theirs = (side_of(self.objects, oid) for oid in (parent, onto, commit))
        tree = merge_trees(self.objects, base=base, ours=ours, theirs=theirs).tree
        return self.objects.put(replace(self.objects.commit(self.commit({}, onto)), tree=tree))

    def sides(self, *heads: Oid) -> list[str]:
        conflicts = self.conflicts(self.merge(*heads))
        return [side.decode() for conflict in conflicts for side in conflict.hunk.contents]

    def versions(self, *heads: Oid) -> list[str]:
        """Return the sides, files and copies in the merge of some heads."""
        files = self.files(self.merge(*heads))
        return self.sides(*heads) + [
            files[path] for path in files if not path.endswith(".conflict")
        ]

    def words(self, *heads: Oid) -> set[str]:
        text = "".join(self.versions(*heads))
        return {word for word in WORD_ORDERS[0] if word in text}


Story = Callable[..., None]
"""Takes a history, and up to three words."""


def in_files(*paths: object) -> Callable[[Story], Callable[[str, int], None]]:
    """Return a decorator that runs a story in each of these files, with its words in any order."""

    def as_test(story: Story) -> Callable[[str, int], None]:
        @sample_sizes("variants", quick=1, slow=len(WORD_ORDERS))
        @pytest.mark.parametrize("path", paths)
        def test(path: str, variants: int) -> None:
            count = len(signature(story).parameters) - 1
            for variant, words in enumerate(WORD_ORDERS[:variants]):
                story(History(path, variant), *words[:count])

        return test

    return as_test


@in_files(TEXT, DOCUMENT, BINARY)
def test_opposed_resolutions_both_stay(history: History, a: str, b: str) -> None:
    heads = history.fork("milk", a, b)
    assert history.words(history.resolve(a, *heads), history.resolve(b, *heads)) == {a, b}


@in_files(TEXT, DOCUMENT, BINARY)
def test_opposed_resolutions_in_merge_commits_both_stay(history: History, a: str, b: str) -> None:
    heads = history.fork("milk", a, b)
    assert history.words(*(history.resolve_in_merge(word, *heads) for word in (a, b))) == {a, b}


@in_files(TEXT, DOCUMENT, BINARY)
def test_opposed_resolutions_from_git_both_stay(history: History, a: str, b: str) -> None:
    heads = history.fork("milk", a, b)
    assert history.words(*(history.resolve_in_git(word, *heads) for word in (a, b))) == {a, b}


@in_files(TEXT, DOCUMENT, BINARY)
def test_opposed_resolutions_stay_if_one_renames_the_file(history: History, a: str, b: str) -> None:
    heads = history.fork("milk", a, b)
    assert history.words(history.rename(a, *heads), history.resolve(b, *heads)) == {a, b}


@in_files(TEXT, DOCUMENT, BINARY)
def test_opposed_resolutions_stay_if_the_file_is_renamed_later(
    history: History, a: str, b: str
) -> None:
    heads = history.fork("milk", a, b)
    renamed = history.rename(a, history.resolve(a, *heads))
    assert history.words(renamed, history.resolve(b, *heads)) == {a, b}


@in_files(TEXT, DOCUMENT, BINARY)
def test_opposed_resolutions_stay_in_a_rebase(history: History, a: str, b: str) -> None:
    met = history.meet(*history.fork("milk", a, b))
    rebased = history.rebase(history.resolve(a, met), onto=history.resolve(b, met))
    assert history.words(rebased) == {a, b}


@in_files(TEXT, DOCUMENT, BINARY)
def test_a_resolution_that_is_rebased_onto_a_third_side_still_rejects(
    history: History, a: str, b: str, c: str
) -> None:
    ann, bob, cid = history.fork("milk", a, b, c)
    met = history.meet(ann, bob)
    rebased = history.rebase(history.resolve(a, met), onto=history.meet(met, cid))
    assert history.words(rebased) == {a, c}


@in_files(TEXT, DOCUMENT, BINARY)
def test_three_opposed_resolutions_all_stay(history: History, a: str, b: str, c: str) -> None:
    heads = history.fork("milk", a, b, c)
    assert history.words(*(history.resolve(word, *heads) for word in (a, b, c))) == {a, b, c}


@in_files(TEXT, DOCUMENT, BINARY)
def test_equal_resolutions_close_the_conflict(history: History, a: str, b: str, c: str) -> None:
    heads = history.fork("milk", a, b, c)
    assert not history.sides(history.resolve(a, *heads), history.resolve_in_merge(a, *heads))


@in_files(TEXT, DOCUMENT, BINARY)
def test_an_edit_after_equal_resolutions_merges_cleanly(
    history: History, a: str, b: str, c: str
) -> None:
    heads = history.fork("milk", a, b)
    resolved = history.resolve(a, *heads), history.edit(c, history.resolve(a, *heads))
    assert not history.sides(*resolved)
    assert history.words(*resolved) == {c}


@in_files(TEXT, DOCUMENT, BINARY)
def test_keeping_a_file_conflicts_with_accepting_its_deletion(history: History, a: str) -> None:
    heads = history.fork("milk", a, None)
    tip = history.merge(history.resolve(a, *heads), history.resolve(None, *heads))
    assert history.words(tip) == {a}
    assert history.conflicts(tip)


@in_files(TEXT, DOCUMENT, BINARY)
def test_keeping_a_file_in_git_conflicts_with_accepting_its_deletion(
    history: History, a: str
) -> None:
    heads = history.fork("milk", a, None)
    tip = history.merge(history.resolve_in_git(a, *heads), history.resolve_in_git(None, *heads))
    assert history.words(tip) == {a}
    assert history.conflicts(tip)


@in_files(TEXT, DOCUMENT, BINARY)
def test_a_side_stays_if_the_other_writer_deletes_the_file(
    history: History, a: str, b: str
) -> None:
    ann, bob = history.fork("milk", a, b)
    tip = history.merge(history.meet(ann, bob), history.commit({}, ann))
    assert b in history.words(tip)
    assert history.conflicts(tip)


@in_files(TEXT, DOCUMENT, BINARY)
def test_a_conflict_closes_if_one_writer_adopts_the_other_side(
    history: History, a: str, b: str
) -> None:
    ann, bob = history.fork("milk", a, b)
    assert not history.sides(history.meet(ann, bob), history.edit(b, ann))


@in_files(TEXT, DOCUMENT, BINARY)
def test_an_edit_of_a_side_replaces_it(history: History, a: str, b: str, c: str) -> None:
    ann, bob = history.fork("milk", a, b)
    assert history.words(history.meet(ann, bob), history.edit(c, ann)) == {b, c}


@in_files(TEXT, DOCUMENT)
def test_the_sides_of_a_reopened_conflict_have_authors(
    history: History, a: str, b: str, c: str
) -> None:
    heads = history.fork("milk", a, b)
    [conflict] = history.conflicts(
        history.merge(history.resolve(a, *heads), history.resolve(c, *heads))
    )
    assert all(side.origins or side.commit for side in conflict.hunk.sides)


@in_files(TEXT)
def test_a_hidden_deletion_survives_an_edit_of_the_next_line(
    history: History, a: str, b: str, c: str
) -> None:
    ann, bob, cid = history.fork("one\ntwo", "one", f"{a}\ntwo {b}", f"{c}\ntwo")
    assert any("two" not in text for text in history.versions(history.meet(ann, bob), cid))


def assert_three_sides_stay(history: History, base: str, *sides: str) -> None:
    ann, bob, cid = history.fork(base, *sides)
    versions = history.versions(history.meet(ann, bob), cid)
    for side in sides:
        assert any(side in text for text in versions)


@in_files(TEXT)
def test_two_orders_of_the_same_lines_survive_a_third_side(
    history: History, a: str, b: str, c: str
) -> None:
    assert_three_sides_stay(history, "x", f"{a}\n{b}", f"{b}\n{a}", c)


@in_files(TEXT)
def test_two_pairings_of_the_same_lines_survive_a_third_side(
    history: History, a: str, b: str, c: str
) -> None:
    assert_three_sides_stay(history, "x", f"{a}\nallow\n{b}\ndeny", f"{b}\nallow\n{a}\ndeny", c)


@in_files(TEXT)
def test_a_side_stays_although_other_sides_have_all_its_lines(
    history: History, a: str, b: str
) -> None:
    sides = f"host {a}\nport 1", f"host {a}\nport 2", f"host {b}\nport 2"
    assert_three_sides_stay(history, "host x\nport 0", *sides)


@in_files(DOCUMENT)
def test_a_hidden_deletion_of_a_member_survives_a_third_side(
    history: History, a: str, b: str
) -> None:
    ann, bob, cid = history.fork({"v": "x", "k": 1}, {"k": 1}, {"v": a, "k": 1}, {"v": b, "k": 1})
    assert set(history.sides(history.meet(ann, bob), cid)) == {"", f'"{a}"', f'"{b}"'}


@in_files(DOCUMENT)
def test_a_hidden_deletion_in_a_string_survives_a_third_side(
    history: History, a: str, b: str, c: str
) -> None:
    values = "one\ntwo\n", "one\n", f"{a}\ntwo {b}\n", f"{c}\ntwo\n"
    ann, bob, cid = history.fork(*({"v": value} for value in values))
    assert any("two" not in text for text in history.versions(history.meet(ann, bob), cid))


@in_files(DOCUMENT)
def test_a_hidden_deletion_of_an_item_survives_a_third_side(
    history: History, a: str, b: str, c: str
) -> None:
    values = ["one", "two"], ["one"], [a, "two" + b, "k"], [c, "two"]
    ann, bob, cid = history.fork(*({"v": value} for value in values))
    assert any("two" not in text for text in history.versions(history.meet(ann, bob), cid))


def assert_opposed_resolutions_conflict(history: History, base: Any, *sides: Any) -> None:
    heads = history.fork(base, *sides)
    assert history.sides(*heads)
    assert history.sides(*(history.resolve(side, *heads) for side in sides))


@in_files(DOCUMENT)
def test_opposed_orders_conflict(history: History, a: str, b: str, c: str) -> None:
    orders = [a, b, c, "d"], [b, a, c, "d"], [a, c, "d", b]
    assert_opposed_resolutions_conflict(
        history, *([{"id": name} for name in order] for order in orders)
    )


@in_files(DOCUMENT)
def test_opposed_values_conflict_although_other_records_have_both(
    history: History, a: str, b: str
) -> None:
    others = [{"id": 2, "v": a}, {"id": 3, "v": b}]
    assert_opposed_resolutions_conflict(
        history, *([{"id": 1, "v": v}, *others] for v in ("x", a, b))
    )


@in_files(DOCUMENT)
def test_keeping_a_record_conflicts_with_accepting_its_deletion(history: History, a: str) -> None:
    old, new, other = {"id": 1, "v": "x"}, {"id": 1, "v": a}, {"id": 2, "v": a}
    assert_opposed_resolutions_conflict(history, [old, other], [new, other], [other])


@in_files(DOCUMENT)
def test_keeping_a_record_without_an_id_conflicts_with_accepting_its_deletion(
    history: History,
) -> None:
    old, new = ({"what": "desk", "room": "east", "n": n} for n in (1, 2))
    others = [{"what": "desk", "room": "west", "n": 2}, {"what": "lamp", "room": "east", "n": 7}]
    assert_opposed_resolutions_conflict(history, [old, *others], [new, *others], others)


@in_files(DOCUMENT)
def test_a_syntax_error_drops_no_side(history: History, a: str, b: str) -> None:
    ann, bob = history.fork("milk", a, b)
    broken = history.go_on(ann, {DOCUMENT: history.text(a)[:-3]})
    assert history.words(history.meet(ann, bob), broken) == {a, b}


def far_apart(history: History, first: str, last: str) -> Any:
    return {"p": first, "q": last} if history.path == DOCUMENT else [first, *PADDING, last]


@in_files(TEXT, DOCUMENT)
def test_branches_that_resolved_different_conflicts_merge_cleanly(
    history: History, a: str, b: str, c: str
) -> None:
    pairs = ("x", "y"), (a, "y1"), (b, "y"), ("x", "y2")
    main, topic, other = history.fork(*(far_apart(history, *pair) for pair in pairs))
    topic = history.resolve_in_merge(far_apart(history, a, "y1"), topic, main)
    main = history.resolve_in_merge(far_apart(history, a, "y2"), main, other)
    assert not history.sides(topic, history.edit(far_apart(history, c, "y2"), main))


@in_files(TEXT, DOCUMENT)
def test_a_resolution_merges_with_an_edit_elsewhere(
    history: History, a: str, b: str, c: str
) -> None:
    met = history.meet(*history.fork(*(far_apart(history, word, "old") for word in ("x", a, b))))
    edited = history.go_on(met, {history.path: history.files(met)[history.path].replace("old", c)})
    assert not history.sides(history.resolve(far_apart(history, a, "old"), met), edited)


@in_files(TEXT, DOCUMENT)
def test_a_resolution_merges_with_an_edit_of_the_next_line(
    history: History, a: str, b: str, c: str
) -> None:
    met = history.meet(*history.fork("milk", a, b))
    shown = history.files(met)[history.path]
    edited = history.go_on(met, {history.path: shown.replace("end", c).replace("pad", c)})
    assert not history.sides(history.commit({history.path: shown}, met), edited)
