"""An edit never moves to a lookalike of the file in which it was made."""

import pytest
from hypothesis import given
from hypothesis import strategies as st

from pyvcs.merge.tree.renames.similarity import names_in_common, nearest_pairs
from support.generators.drawn_trees import Drawing, Files

PAGE = "".join(f"line {n}\n" for n in range(10))


def merged(base: Files, ours: Files, theirs: Files) -> tuple[dict[str, str], list[str]]:
    """Merge three trees; return the files, and the kinds of the conflicts."""
    drawing = Drawing()
    result = drawing.merge(base, ours, theirs)
    files = {path: str(content) for path, content in drawing.files(result.tree).items()}
    return files, [kind for kind, _ in drawing.outline(result)]


@pytest.mark.parametrize("moved", ["new/{}/conf", "old/{}/etc/conf", "{}/conf", "old/x/{}/conf"])
def test_an_edit_follows_its_own_file_among_equal_ones(moved: str) -> None:
    names = ["ant", "bee", "cat", "dog"]
    base: Files = {f"old/{name}/conf": PAGE for name in names}
    ours: Files = {moved.format(name): PAGE for name in [*names, "aaa", "zzz"]}
    files, kinds = merged(base, ours, {**base, "old/cat/conf": PAGE + "cat\n"})
    assert [path for path, content in files.items() if "cat\n" in content] == [moved.format("cat")]
    assert not kinds


def test_other_files_tell_where_an_equal_one_went() -> None:
    base: Files = {"a/conf": PAGE, "b/conf": PAGE, "a/x": "x\n" * 9, "b/y": "y\n" * 9}
    ours: Files = {"2/conf": PAGE, "1/conf": PAGE, "2/x": "x\n" * 9, "1/y": "y\n" * 9}
    files, kinds = merged(base, ours, {**base, "a/conf": PAGE + "a\n"})
    assert files["2/conf"] == PAGE + "a\n"
    assert not kinds


@pytest.mark.parametrize("copied", [PAGE, PAGE.replace("line 3", "pt 3")])
@pytest.mark.parametrize("name", ["{}/text", "{}.text"])
def test_a_copy_of_a_kept_file_is_no_rename(copied: str, name: str) -> None:
    english, french, portuguese = map(name.format, ("en", "fr", "pt"))
    base: Files = {english: PAGE, french: PAGE}
    ours: Files = {english: PAGE, portuguese: copied}
    files, kinds = merged(base, ours, {**base, french: PAGE.replace("line", "ligne")})
    assert files == {**ours, french: PAGE.replace("line", "ligne")}
    assert kinds == ["modify/delete"]


@pytest.mark.parametrize("added", [["3"], ["3", "4"]])
def test_nobody_can_tell_which_of_two_equal_files_was_renamed(added: list[str]) -> None:
    base: Files = {"1": PAGE, "2": PAGE}
    ours: Files = dict.fromkeys(added, PAGE)
    files, kinds = merged(base, ours, {**base, "2": PAGE + "two\n"})
    assert files == {**ours, "2": PAGE + "two\n"}
    assert kinds == ["modify/delete"]


def test_a_file_of_a_template_moves_with_its_folder() -> None:
    base: Files = {"kept/conf": PAGE, "web/conf": PAGE, "web/main": "main\n" * 9}
    ours: Files = {"kept/conf": PAGE, "site/conf": PAGE, "site/main": "main\n" * 9}
    files, kinds = merged(base, ours, {**base, "web/conf": PAGE + "web\n"})
    assert files == {**ours, "site/conf": PAGE + "web\n"}
    assert not kinds


PATHS = st.lists(st.text("ab/", min_size=1, max_size=7).map(str.encode), max_size=8, unique=True)


@pytest.mark.slow
@given(PATHS, PATHS)
def test_the_nearest_paths_are_paired_first(olds: list[bytes], news: list[bytes]) -> None:
    pairs = list(nearest_pairs({old: old for old in olds}, news)) if olds and news else []
    assert len(pairs) == len({*dict(pairs).values()}) == min(len(olds), len(news))
    for n, (old, new) in enumerate(pairs):
        later_olds, later_news = zip(*pairs[n:], strict=True)
        best = max(names_in_common(a, b) for a in later_olds for b in later_news)
        assert names_in_common(old, new) == best
