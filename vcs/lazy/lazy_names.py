"""Import the public names of a package on first use.

Every command runs the `__init__.py` of the packages that it uses. If these imported all that they
export, commands would start slowly.
"""

from collections.abc import Callable, Mapping
from importlib import import_module


def lazy_getattr(package: str, modules: Mapping[str, str]) -> Callable[[str], object]:
    """Return a `__getattr__` for a package (PEP 562).

    `modules` maps each public name to the module that defines it, or a submodule to its full name.
    Hide the assignment from type checkers, or they accept any name.
    """

    def import_name(name: str) -> object:
        if name not in modules:
            raise AttributeError(f"module {package!r} has no attribute {name!r}")
        module = import_module(modules[name])
        is_submodule = modules[name] == f"{package}.{name}"
        return module if is_submodule else getattr(module, name)

    return import_name
