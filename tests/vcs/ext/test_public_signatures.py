"""The public names of the core and of the extensions are complete, typed and have examples."""

import inspect
import pkgutil
import typing
from collections.abc import Iterator
from typing import Any

import pyvcs
import pyvcs.errors
import pyvcs.merge
from pyvcs.ext import live, server, watch

PUBLIC = {
    f"{door.__name__}.{name}": getattr(door, name)
    for door in (pyvcs, pyvcs.merge, pyvcs.errors, live, server, watch)
    for name in getattr(door, "__all__", dir(door))
    if not name.startswith("_")
}
WITH_OPERATIONS = (
    pyvcs.Repository,
    pyvcs.merge.Merged,
    pyvcs.Config,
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


def classes_in(hint: object, aliases: tuple[object, ...] = ()) -> Iterator[type]:
    if isinstance(hint, typing.TypeAliasType) and hint not in aliases:  # `Json` contains itself.
        yield from classes_in(hint.__value__, (*aliases, hint))
    origin = typing.get_origin(hint) or hint
    if isinstance(origin, type) and origin.__module__.startswith("pyvcs"):
        yield origin
    for argument in hint if isinstance(hint, list) else typing.get_args(hint):
        yield from classes_in(argument, aliases)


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
    """tests/project/test_doctests.py runs them."""
    getters = [
        it.fget for cls in WITH_OPERATIONS for it in vars(cls).values() if hasattr(it, "fget")
    ]
    functions = [it for it in functions_and_classes() if not inspect.isclass(it)]
    assert [it for it in functions if it not in getters and ">>>" not in it.__doc__] == []


def test_no_submodule_hides_a_public_name() -> None:
    for package in (pyvcs, pyvcs.merge, live, server, watch):
        modules = {module.name for module in pkgutil.iter_modules(package.__path__)}
        assert modules.intersection(package.__all__) <= {"errors", "merge"}
