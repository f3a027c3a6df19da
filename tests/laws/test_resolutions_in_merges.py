"""A resolution counts the same, whether it is inside a merge commit or on top of one."""

from dataclasses import replace
from random import Random

import pytest

from pyvcs.merge.heads.canonical_merge import canonical_merge
from pyvcs.merge.heads.virtual_bases import VirtualBases
from pyvcs.objects.commit import RESOLVED
from pyvcs.objects.oid import Oid
from support.counted_work import counted_calls
from support.generators.pasts import Past
from support.seeds import seed_range

TEMPLATES = {"t.txt": "one\ntwo\n%s\nthree\nfour\n", "d.json": '{"v": "%s"}\n', "b.bin": "\0%s"}
WORDS = {"tea", "soup", "rice"}


class Menu(Past):
    """A history in which three people have replaced milk: with tea, soup and rice."""

    def __init__(self, path: str = "t.txt") -> None:
        super().__init__()
        self.path = path
        root = self.commit(self.showing("milk"))
        self.tea, self.soup, self.rice = (
            self.commit(self.showing(word), root) for word in ("tea", "soup", "rice")
        )
        self.draft = self.merge(self.tea, self.soup)

    def showing(self, word: str, *, folder: str = "") -> dict[str, str]:
        return {folder + self.path: TEMPLATES[self.path] % word}

    def choose(self, word: str) -> Oid:
        """Merge tea and soup, and resolve their conflict in the merge commit."""
        return self.finish(self.draft, self.showing(word))

    def naming(self, merge: Oid, *paths: bytes) -> Oid:
        """Return a copy of a merge commit that names other paths."""
        fields = tuple((RESOLVED, path) for path in paths)
        return self.objects.put(replace(self.objects.commit(merge), extra=fields))

    def held_after_rice(self, *heads: Oid) -> set[str]:
        """Let each head meet rice, and return the words that are left when these merge."""
        tip = self.merge(*(self.go_on(self.merge(head, self.rice)) for head in heads))
        told = "".join(self.told(tip))
        return {word for word in WORDS if word in told}


@pytest.mark.parametrize("path", TEMPLATES)
def test_opposed_resolutions_in_merges_both_stay(path: str) -> None:
    """Law: If two people resolve a conflict in opposite ways, a later merge offers both choices."""
    menu = Menu(path)
    assert menu.held_after_rice(menu.choose("tea"), menu.choose("soup")) == WORDS


@pytest.mark.parametrize("path", TEMPLATES)
def test_a_resolution_in_a_merge_is_opposed_to_one_on_top_of_it(path: str) -> None:
    menu = Menu(path)
    on_top = menu.commit(menu.showing("soup"), menu.draft)
    assert menu.held_after_rice(menu.choose("tea"), on_top) == WORDS


@pytest.mark.parametrize("path", TEMPLATES)
def test_a_side_that_both_merges_have_rejected_is_gone(path: str) -> None:
    menu = Menu(path)
    assert menu.held_after_rice(menu.choose("tea"), menu.choose("tea")) == {"tea", "rice"}


@pytest.mark.parametrize("path", TEMPLATES)
@pytest.mark.parametrize(("other", "kept"), [("soup", WORDS), ("tea", {"tea", "rice"})])
def test_a_resolution_counts_in_a_merge_that_git_has_made(
    path: str, other: str, kept: set[str]
) -> None:
    menu = Menu(path)
    by_git = replace(menu.objects.commit(menu.choose("tea")), extra=(), replica=None)
    assert menu.held_after_rice(menu.objects.put(by_git), menu.choose(other)) == kept


@pytest.mark.parametrize("is_moved_in_merge", [False, True])
def test_a_resolution_in_a_merge_follows_a_rename(is_moved_in_merge: bool) -> None:
    menu = Menu()
    moved = menu.showing("tea", folder="new/")
    if is_moved_in_merge:
        ann = menu.finish(menu.draft, moved)
    else:
        ann = menu.commit(moved, menu.choose("tea"))
    assert menu.held_after_rice(ann, menu.choose("soup")) == WORDS


def test_merges_that_name_one_file_by_different_paths_are_opposed() -> None:
    menu = Menu()
    moved = menu.commit(menu.showing("tea", folder="new/"), menu.tea)
    ann = menu.finish(menu.merge(moved, menu.soup), menu.showing("tea", folder="new/"))
    assert menu.objects.commit(ann).resolved_paths == {b"new/t.txt"}
    assert menu.held_after_rice(ann, menu.choose("soup")) == WORDS


@pytest.mark.parametrize(
    "path", [b"", b"/", b"t.txt/", b"t.txt/x", b"../t.txt", b"\xff\0", b"a/" * 5000, b"t.txt"]
)
def test_a_false_path_has_no_effect(path: bytes) -> None:
    menu = Menu()
    still_open = menu.finish(menu.draft, menu.files(menu.draft))
    assert not menu.objects.commit(still_open).resolved_paths
    other = menu.naming(menu.choose("soup"), b"t.txt", path)
    assert menu.held_after_rice(menu.naming(still_open, path), other) == {"soup", "rice"}


@pytest.mark.parametrize("seed", seed_range(5))
def test_no_cache_changes_a_merge_over_resolving_merges(seed: int) -> None:
    rng = Random(seed)
    menu = Menu(rng.choice(sorted(TEMPLATES)))
    cache = VirtualBases()
    commits = [menu.tea, menu.soup, menu.rice]
    for number in range(12):
        heads = menu.heads(rng.sample(commits[-4:], rng.randint(2, 3)))
        tip = canonical_merge(menu.objects, menu, heads, virtual_bases=cache)
        assert tip == menu.merge(*heads)
        files = menu.showing(rng.choice([*sorted(WORDS), f"wine {number}"]))
        is_in_merge = len(heads) > 1 and rng.random() < 0.7
        commits.append(menu.finish(tip, files) if is_in_merge else menu.commit(files, tip))


@pytest.mark.slow
def test_parents_are_not_merged_again_if_the_histories_have_resolved_other_files() -> None:
    past = Past()
    main = topic = past.commit({"f": "0\n", "g": "0\n"})
    for number in range(12):
        side = past.go_on(main, {"g": f"side {number}\n"})
        main = past.go_on(main, {"f": f"main {number}\n", "g": f"main {number}\n"})
        resolved = {"f": f"main {number}\n", "g": f"both {number}\n"}
        main = past.finish(past.merge(main, side), resolved)
        topic = past.go_on(topic, {"f": f"topic {number}\n"})
        with counted_calls() as calls:
            draft = past.merge(topic, main)
        assert calls["merge_trees"] == 1
        topic = past.finish(draft, {**resolved, "f": f"both {number}\n"})
        assert past.objects.commit(topic).resolved_paths == {b"f"}
        assert past.objects.commit(main).resolved_paths == {b"g"}


@pytest.mark.slow
def test_a_long_chain_of_disputes_needs_no_recursion_and_linear_work() -> None:
    menu = Menu()
    cache = VirtualBases()
    disputes = 150
    tip = menu.draft
    for _ in range(disputes):
        heads = menu.finish(tip, menu.showing("tea")), menu.commit(menu.showing("soup"), tip)
        tip = canonical_merge(menu.objects, menu, heads, virtual_bases=cache)
    with counted_calls() as calls:
        assert menu.merge(*heads) == tip
    assert disputes < calls["merge_trees"] < 3 * disputes
