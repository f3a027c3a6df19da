"""Everything that a user needs has a public name, and is described."""

from __future__ import annotations

import importlib
import inspect
import pkgutil
import pydoc
import typing
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest

import pyvcs
import pyvcs.errors
import pyvcs.merge
from pyvcs.ext import git, live, server, watch

PUBLIC = {
    f"{door.__name__}.{name}": getattr(door, name)
    for door in (pyvcs, pyvcs.merge, pyvcs.errors, git, live, server, watch)
    for name in getattr(door, "__all__", dir(door))
    if not name.startswith("_")
}
WITH_OPERATIONS = (
    pyvcs.Repository,
    pyvcs.Remotes,
    pyvcs.Bisect,
    pyvcs.Config,
    live.Document,
    server.HttpServer,
)
"""The classes that do something. The others are values."""


def members(cls: type) -> Iterator[Any]:
    """Yield the public methods of a class, and the getters of its properties."""
    for name, member in vars(cls).items():
        if not name.startswith("_"):
            found = member.fget if isinstance(member, property) else getattr(cls, name)
            if inspect.isfunction(found) or inspect.ismethod(found):
                yield found


def functions_and_classes() -> Iterator[Any]:
    for each in PUBLIC.values():
        if inspect.isfunction(each) or inspect.isclass(each):
            yield each
        if each in WITH_OPERATIONS:
            yield from members(each)


def classes_in(hint: object) -> Iterator[type]:
    origin = typing.get_origin(hint) or hint
    if isinstance(origin, type) and origin.__module__.startswith("pyvcs"):
        yield origin
    for argument in hint if isinstance(hint, list) else typing.get_args(hint):
        yield from classes_in(argument)


def test_every_type_in_a_public_signature_or_field_is_public() -> None:
    private = {
        f"{cls.__module__}.{cls.__name__} in {each.__qualname__}"
        for each in functions_and_classes()
        for name, hint in typing.get_type_hints(each).items()
        for cls in classes_in(hint)
        if not name.startswith("_") and not any(cls is public for public in PUBLIC.values())
    }
    assert sorted(private) == []


def test_the_methods_of_values_have_type_hints_too() -> None:
    classes = filter(inspect.isclass, PUBLIC.values())
    methods = [method for cls in classes for method in members(cls)]
    assert [each for each in methods if "return" not in typing.get_type_hints(each)] == []


def test_every_public_function_and_method_has_an_example() -> None:
    """tests/house/test_doctests.py runs them."""
    getters = [
        it.fget for cls in WITH_OPERATIONS for it in vars(cls).values() if hasattr(it, "fget")
    ]
    functions = [it for it in functions_and_classes() if not inspect.isclass(it)]
    assert [it for it in functions if it not in getters and ">>>" not in it.__doc__] == []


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
