"""The help and the errors of the library."""

from __future__ import annotations

import importlib
import inspect
import pkgutil
import pydoc
from pathlib import Path
from typing import Any

import pytest

import pyvcs
import pyvcs.errors
import pyvcs.merge


def test_help_shows_each_method_under_its_name_without_the_core() -> None:
    text = pydoc.plain(pydoc.render_doc(pyvcs.Repository))
    assert "rm(self,paths:" in "".join(text.replace("|", "").split())  # 3.13 wraps signatures
    assert "Remove files at `paths`" in text
    assert "(replica: " not in text.replace("Repository(replica: ", "")
    assert list(inspect.signature(pyvcs.Repository.in_memory().gc).parameters) == [
        "prune",
        "expire",
    ]
    assert "class Status" in pydoc.plain(pydoc.render_doc(pyvcs))


@pytest.mark.extension
def test_every_error_is_a_pyvcs_error_in_pyvcs_errors() -> None:
    names = (each.name for each in pkgutil.walk_packages(pyvcs.__path__, "pyvcs."))
    packages = (pyvcs.merge, importlib.import_module("pyvcs.objects"))
    more = (it.name for p in packages for it in pkgutil.walk_packages(p.__path__, f"{p.__name__}."))
    modules = [importlib.import_module(it) for it in {*names, *more} - {"pyvcs.__main__"}]
    errors = {
        each
        for module in modules
        for name, each in vars(module).items()
        if inspect.isclass(each) and issubclass(each, Exception) and not name.startswith("_")
        if each.__module__.startswith("pyvcs") and not issubclass(each, Warning)
    }
    assert {each.__module__ for each in errors} == {"pyvcs.errors"}
    assert all(issubclass(each, pyvcs.PyvcsError) for each in errors)


def test_a_misspelled_side_resolves_no_conflict(tmp_path: Path) -> None:
    ada = pyvcs.Identity("Ada", "ada@example.org")
    with pyvcs.Repository.init(tmp_path) as repository:
        base = repository.commit("base", changes={"a.json": b'{"a": 0}'}, author=ada)
        for content in (b'{"a": 1}', b'{"a": 2}'):
            repository.commit("edit", changes={"a.json": content}, onto=base, author=ada)
        repository.merge()
        side: Any = "mine"
        with pytest.raises(pyvcs.errors.Usage, match="not 'mine'"):
            repository.resolve_conflicts("a.json", take=side)
        assert len(repository.open_conflicts()) == 1


def test_one_name_to_accept_must_be_in_a_list() -> None:
    with pytest.raises(TypeError, match="accept must be a list"):
        pyvcs.Repository.in_memory().merge(accept="words")


def test_the_top_folder_is_not_a_file_to_commit() -> None:
    with pytest.raises(pyvcs.errors.Usage, match="top folder"):
        pyvcs.Repository.in_memory().commit("edit", changes={".": b""})


def test_invalid_inputs_of_merges_are_pyvcs_errors() -> None:
    with pytest.raises(pyvcs.PyvcsError, match="not a JSON value"):
        pyvcs.merge.merge_json(base={1}, ours=2, theirs=3)
    with pytest.raises(pyvcs.PyvcsError, match="does not apply"):
        pyvcs.merge.patch("a", pyvcs.merge.diff("abc", "abd"))
