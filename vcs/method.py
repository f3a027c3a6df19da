"""Make public methods of operations, so that a signature and its docstring exist only once."""

from __future__ import annotations

import inspect
from collections.abc import Callable
from functools import wraps
from typing import Any, Concatenate, ParamSpec, TypeVar

from pyvcs.replica import Replica

Arguments = ParamSpec("Arguments")
Result = TypeVar("Result")
Class = TypeVar("Class", bound=type)


def method(
    operation: Callable[Concatenate[Replica, Arguments], Result],
) -> Callable[Concatenate[Any, Arguments], Result]:
    """Return a method that calls an operation with `self._replica` as its first argument."""

    @wraps(operation)
    def call(self: Any, /, *args: Arguments.args, **kwargs: Arguments.kwargs) -> Result:
        return operation(self._replica, *args, **kwargs)

    signature = inspect.signature(operation)
    core, *others = signature.parameters.values()
    this = core.replace(name="self", annotation=core.empty)
    vars(call)["__signature__"] = signature.replace(parameters=[this, *others])
    call.__annotations__ = {k: v for k, v in operation.__annotations__.items() if k != core.name}
    return call


def with_methods(cls: Class) -> Class:
    """Give each `method` of a class the name that it has there, for `help` and the reference."""
    for name, member in vars(cls).items():
        if inspect.isfunction(member) and "__signature__" in vars(member):
            member.__name__, member.__qualname__ = name, f"{cls.__name__}.{name}"
            member.__module__ = cls.__module__
    return cls
