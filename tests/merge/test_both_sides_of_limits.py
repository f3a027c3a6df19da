"""The limits in merge/ that can change a result, each with a merge at the limit and one beyond it.

See also json/test_json_limits.py, documents/test_limits.py and tree/renames/test_rename_limits.py.
"""

from collections.abc import Callable

import pytest

from pyvcs.merge import merge_json
from pyvcs.merge.conflicts import find_files
from pyvcs.merge.conflicts.names import MAX_NAME, MAX_SUFFIX
from pyvcs.merge.documents.read_yaml import MAX_DIRECTIVES_LENGTH
from pyvcs.merge.file.merged_file import MergedFile
from pyvcs.merge.file_format import BINARY_PROBE, MAX_MERGE_BYTES
from pyvcs.merge.heads.canonical_merge import MAX_HEADS
from pyvcs.merge.heads.virtual_bases import MAX_MERGE_BASES
from pyvcs.merge.json.value import MAX_KEYS_LENGTH, MAX_NUMBER_LENGTH
from pyvcs.merge.json.value_rules import FileRules
from pyvcs.merge.rules.rules_file import MAX_RULES_BYTES
from pyvcs.merge.sequence import myers
from pyvcs.merge.text import conflict_markers
from pyvcs.merge.text.merge_words import MAX_WORDS
from pyvcs.objects.oid import Oid
from support.file_merges import merge_file
from support.generators.drawn_trees import Files
from support.generators.pasts import Past

pytestmark = pytest.mark.parametrize("beyond", [0, 1], ids=["at the limit", "beyond it"])


def merge_texts(path: str, texts: list[str], rules: object = None) -> MergedFile:
    base, ours, theirs = map(str.encode, texts)
    return merge_file(path, base=base, ours=ours, theirs=theirs, rules=rules)


def with_separate_edits(middle: str) -> list[str]:
    """Return base, ours and theirs. One side edits the first character, and the other the last."""
    return [f"a{middle}a", f"b{middle}a", f"a{middle}b"]


def merge_commits(past: Past, versions: list[Files]) -> Oid:
    base, *sides = versions
    root = past.commit(base)
    return past.merge(*(past.commit(side, root) for side in sides))


def conflict_kinds(versions: list[Files]) -> list[str]:
    past = Past()
    return [conflict.kind for conflict in past.conflicts(merge_commits(past, versions))]


# -- files -------------------------------------------------------------------------------------


@pytest.mark.slow
def test_the_size_of_a_file(beyond: int) -> None:
    texts = with_separate_edits("\n" + "x" * (MAX_MERGE_BYTES - 4 + beyond) + "\n")
    assert conflict_kinds([{"a.txt": text} for text in texts]) == (["copy"] if beyond else [])


def test_the_position_of_a_nul_that_makes_a_file_binary(beyond: int) -> None:
    texts = with_separate_edits("\n" + "x" * (BINARY_PROBE - 3 + beyond) + "\0\n")
    assert conflict_kinds([{"a.txt": text} for text in texts]) == ([] if beyond else ["copy"])


def test_the_size_of_all_markers(beyond: int, monkeypatch: pytest.MonkeyPatch) -> None:
    four_markers = 4 * conflict_markers.MARKER_LENGTH
    monkeypatch.setattr(conflict_markers, "MAX_MARKER_BYTES", four_markers - beyond)
    [conflict] = merge_texts("a.txt", ["a\n", "b\n", "c\n"]).conflicts
    assert conflict.kind == ("unmerged" if beyond else "contents")


@pytest.mark.slow
def test_the_number_of_words(beyond: int) -> None:
    """The end of the line counts as a word."""
    texts = [f"{text}\n" for text in with_separate_edits(" " + "x " * (MAX_WORDS - 3 + beyond))]
    merged = merge_texts("a.md", texts, FileRules(driver="words"))
    assert merged.is_clean == (not beyond)


def test_the_size_of_the_rules_file(beyond: int) -> None:
    rule = 'version = 1\n[[file]]\npath = "a.txt"\ndriver = "union"\n'
    rules = rule.ljust(MAX_RULES_BYTES + beyond)
    texts = "a\n", "a\nb\n", "a\nc\n"
    versions: list[Files] = [{".pyvcs.toml": rules, "a.txt": text} for text in texts]
    assert conflict_kinds(versions) == (["contents"] if beyond else [])


def merges_swapped_lines_with_an_edit(*, length: int, swaps: int) -> bool:
    """Return whether a merge is right if ours swaps pairs of lines, and theirs edits among them."""

    def text(*, swaps: int, word: str) -> str:
        lines = [f"{number}\n" for number in range(length)]
        starts = [number * length // swaps for number in range(swaps)]
        for start in starts:
            lines[start], lines[start + 1] = lines[start + 1], lines[start]
        lines[4] = f"{word}\n"
        return "".join(lines)

    texts = [text(swaps=0, word="old"), text(swaps=swaps, word="old"), text(swaps=0, word="new")]
    merged = merge_texts("a.txt", texts)
    return merged.is_clean and merged.content.decode() == text(swaps=swaps, word="new")


@pytest.mark.slow
def test_a_merge_is_right_whether_or_not_the_diff_stops_early(beyond: int) -> None:
    swaps = myers.MAX_ROUNDS * 2 if beyond else myers.MAX_ROUNDS // 2
    assert merges_swapped_lines_with_an_edit(length=5_000, swaps=swaps)


def test_a_merge_is_right_whether_or_not_the_diff_has_steps_left(
    beyond: int, monkeypatch: pytest.MonkeyPatch
) -> None:
    if beyond:
        monkeypatch.setattr(myers, "MAX_STEPS", 0)
    assert merges_swapped_lines_with_an_edit(length=1_000, swaps=100)


@pytest.mark.slow
def test_a_merge_is_right_whether_or_not_the_diff_splits_the_file(beyond: int) -> None:
    length = myers.LONG * 2 if beyond else myers.LONG
    assert merges_swapped_lines_with_an_edit(length=length, swaps=50)


# -- documents ---------------------------------------------------------------------------------

DOCUMENTS: dict[str, tuple[str, int, Callable[[int], str]]] = {
    "keys": ("a.json", MAX_KEYS_LENGTH, lambda length: f'{{"{"k" * length}": [@]}}'),
    "TOML key": ("a.toml", MAX_NUMBER_LENGTH, lambda length: "k" * length + " = @"),
    "TOML number": ("a.toml", MAX_NUMBER_LENGTH, lambda length: "k = " + "@" * length),
    "directives": (
        "a.yaml",
        MAX_DIRECTIVES_LENGTH,
        lambda length: "%TAG !a! ".ljust(length, "x") + "\n---\nk: @\n",
    ),
}
"""A path, a limit, and a document with a part of some length. The versions differ at each `@`."""


@pytest.mark.parametrize("name", DOCUMENTS)
def test_the_length_of_a_part_of_a_document(name: str, beyond: int) -> None:
    path, limit, document = DOCUMENTS[name]
    merged = merge_texts(path, [document(limit + beyond).replace("@", digit) for digit in "123"])
    assert (merged.format == "text") == bool(beyond)


def test_the_digits_of_a_counter(beyond: int) -> None:
    texts = [f'{{"n": {digit}e{MAX_NUMBER_LENGTH - 1 + beyond}}}' for digit in "123"]
    merged = merge_texts("a.json", texts, {"/n": {"merge": "counter"}})
    assert merged.is_clean == (not beyond)


def test_the_length_of_an_id_that_may_be_renumbered(beyond: int) -> None:
    def panels(titles: str, *, wide: str = "") -> list[object]:
        return [
            {"id": str(number).rjust(19 + beyond, "x"), "title": title, "wide": title in wide}
            for number, title in enumerate(titles)
        ]

    merged = merge_json(base=panels("ab"), ours=panels("ba"), theirs=panels("ab", wide="a"))
    assert merged.is_clean == bool(beyond)


# -- histories and conflicts -------------------------------------------------------------------


@pytest.mark.slow
def test_the_number_of_heads(beyond: int) -> None:
    past = Past()
    sides: list[Files] = [{f"f{number}": "new"} for number in range(MAX_HEADS + beyond)]
    merged = past.files(merge_commits(past, [{}, *sides]))
    assert merged.keys() == {f"f{number}" for number in range(MAX_HEADS)}


@pytest.mark.slow
def test_the_number_of_merge_bases(beyond: int) -> None:
    """Each base adds a file, and ours edits all. Without its base, a file seems added twice."""
    past = Past()
    root = past.commit({})
    paths = [f"f{number}" for number in range(MAX_MERGE_BASES + beyond)]
    bases = [past.commit({path: "old\n"}, root) for path in paths]
    ours, theirs = (past.commit(dict.fromkeys(paths, text), *bases) for text in ("new\n", "old\n"))
    kinds = [conflict.kind for conflict in past.conflicts(past.merge(ours, theirs))]
    assert kinds == (["add/add"] if beyond else [])


@pytest.mark.parametrize("limit", ["MAX_CONFLICT_FILES", "MAX_BYTES_OF_PATHS"])
def test_the_search_for_conflict_files(
    limit: str, beyond: int, monkeypatch: pytest.MonkeyPatch
) -> None:
    past = Past()
    merge = merge_commits(past, [dict.fromkeys("abc"[: 2 + beyond], text) for text in "123"])
    tree = past.objects.commit(merge).tree
    first_two = list(find_files.find_conflict_files(past.objects, tree))[:2]
    size = 2 if limit == "MAX_CONFLICT_FILES" else sum(map(len, first_two))
    monkeypatch.setattr(find_files, limit, size)
    assert list(find_files.find_conflict_files(past.objects, tree)) == first_two


def test_the_length_of_a_name_that_its_conflict_file_keeps(beyond: int) -> None:
    past = Past()
    name = "n" * (MAX_NAME + beyond)
    [conflict] = past.conflicts(merge_commits(past, [{name: text} for text in "123"]))
    assert conflict.path.decode() == name[:MAX_NAME]


def test_the_length_of_an_extension_that_a_conflict_copy_keeps(beyond: int) -> None:
    past = Past()
    extension = "." + "e" * (MAX_SUFFIX + beyond)
    merge = merge_commits(past, [{f"a{extension}": f"\0{text}"} for text in "123"])
    [conflict] = past.conflicts(merge)
    assert conflict.file.decode().endswith(extension) == (not beyond)
