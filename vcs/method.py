"""Make public methods of operations, so that a signature and its docstring exist only once.

An operation is imported when its method is first used, so that a command loads only what it needs.
"""

from __future__ import annotations

import inspect
from collections.abc import Callable
from functools import wraps
from importlib import import_module
from types import ModuleType
from typing import Any, Concatenate, ParamSpec, TypeVar, cast

from pyvcs.replica import Replica

Arguments = ParamSpec("Arguments")
Result = TypeVar("Result")


class LazyPackage:
    """A package whose modules are imported on first use."""

    def __init__(self, name: str) -> None:
        self._name = name

    def __getattr__(self, module: str) -> ModuleType:
        if module.startswith("_"):
            raise AttributeError(module)
        return import_module(f"{self._name}.{module}")


def method(
    load: Callable[[], Callable[Concatenate[Replica, Arguments], Result]],
) -> Callable[Concatenate[Any, Arguments], Result]:
    """Return a method that calls the operation `load()` with `self._replica` as first argument."""
    return cast("Callable[Concatenate[Any, Arguments], Result]", _LazyMethod(load))


class _LazyMethod:
    """A descriptor that replaces itself with the method on first use."""

    def __init__(self, load: Callable[[], Callable[..., Any]]) -> None:
        self._load = load

    def __set_name__(self, owner: type, name: str) -> None:
        self._owner, self._name = owner, name

    def __get__(self, instance: object, owner: type | None = None) -> Any:
        function = _as_method(self._load())
        function.__name__, function.__module__ = self._name, self._owner.__module__
        function.__qualname__ = f"{self._owner.__name__}.{self._name}"
        setattr(self._owner, self._name, function)
        return function.__get__(instance, owner)


def _as_method(operation: Callable[..., Any]) -> Any:
    """Return a function with the docstring and signature of an operation, but for `self`."""

    @wraps(operation)
    def call(self: Any, /, *args: Any, **kwargs: Any) -> Any:
        return operation(self._replica, *args, **kwargs)

    signature = inspect.signature(operation)
    core, *others = signature.parameters.values()
    this = core.replace(name="self", annotation=core.empty)
    vars(call)["__signature__"] = signature.replace(parameters=[this, *others])
    call.__annotations__ = {k: v for k, v in operation.__annotations__.items() if k != core.name}
    return call
