"""Let Python 3.14 run pyvcs, by stripping the keyword `lazy`. Run this file before any other.

Tests need that version under wine, and for its other tables of Unicode. If such imports simply
became eager, each command would load a thousand modules, which takes five seconds under wine.
So they wait in the module's builtins, where Python looks for a global name that is missing.
"""

import ast
import builtins
import re
import sys
from importlib.machinery import SourceFileLoader

LAZY = re.compile(rb"(?m)^lazy (from \S+ import \([^)]*\)|(?:from|import) .*)")


class WaitingImports(dict):
    def __init__(self, module):
        super().__init__(vars(builtins))
        self.globals, self.statements = vars(module), {}

    def add(self, statements):
        self.statements |= statements
        self.globals["__getattr__"] = self.attribute

    def attribute(self, name):
        if name not in self.statements:
            raise AttributeError(name)
        return self[name]

    def __missing__(self, name):
        exec(self.statements[name], self.globals)  # noqa: S102
        return self.globals[name]


def without_keyword(match):
    [node] = ast.parse(match[1]).body
    start = f"from {node.module} import" if isinstance(node, ast.ImportFrom) else "import"
    statements = {
        each.asname or each.name.partition(".")[0]: f"{start} {ast.unparse(each)}"
        for each in node.names
    }
    return f"__builtins__.add({statements})".encode() + b"\n" * match[0].count(b"\n")


def source_to_code(self, data, *rest, real=SourceFileLoader.source_to_code, **named):
    return real(self, LAZY.sub(without_keyword, data), *rest, **named)


def exec_module(self, module, real=SourceFileLoader.exec_module):
    if module.__name__.partition(".")[0] in ("pyvcs", "support"):
        module.__builtins__ = WaitingImports(module)
    real(self, module)


if not hasattr(sys, "set_lazy_imports"):
    sys.get_lazy_imports = lambda: "normal"
    sys.get_lazy_imports_filter = lambda: None
    sys.set_lazy_imports = sys.set_lazy_imports_filter = lambda _: None
    SourceFileLoader.source_to_code = source_to_code
    SourceFileLoader.exec_module = exec_module
