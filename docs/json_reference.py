"""Write docs/reference/json.md from the code that builds the output of `--json`: `make docs`.

The fields are the keys of the dicts in that code. The meaning of a field is the comment that begins
with `#:`, at the end of its line or on the lines above it.
"""

import ast
import sys
from collections.abc import Iterator
from dataclasses import dataclass
from functools import cache
from pathlib import Path

ROOT = Path(__file__).parents[1]
PAGE = ROOT / "docs/reference/json.md"

HEAD = """\
# The fields of `--json`

<!-- Written by `make docs` from the code that prints the fields. Change that, not this page. -->

[Output for scripts](scripting.md#json-output) has an example, and says how ids, times and paths are
written. A time that is marked "ms" counts milliseconds since 1970. Objects that several commands
print come [last](#commit-object).
"""


class Section:
    """A command or an object, the form of its output, and the code that has its fields.

    A source is `FILE:NAME`, where NAME is a function or a dataclass. FILE lacks its `.py`.
    """

    def __init__(self, title: str, form: str, *sources: str) -> None:
        self.title, self.form, self.sources = title, form, sources

    @property
    def link(self) -> str:
        """A link to this section, in Markdown."""
        anchor = self.title.lower().replace("`", "").replace(",", "").replace(" ", "-")
        return f"[{self.title.lower()}](#{anchor})"


SHARED, COMMANDS = "cli/format/json", "cli/commands"
A_COMMIT = "[commit](#commit-object)"
CONFLICTS = "A list of [conflicts](#conflict-object)"

OF_COMMANDS = (
    Section(
        "`status`",
        "One object.",
        f"{SHARED}:status_shape",
        f"{COMMANDS}/status:_staging_shape",
        f"{COMMANDS}/status:status_command",
    ),
    Section("`sync`", "One object.", f"{COMMANDS}/sync:_shape"),
    Section(
        "`fetch`, `push`",
        "One object, with a [transfer](#transfer-object) as `fetched` or `pushed`."
        " `fetch --all` prints one line for each remote.",
        "cli/reports/sync:step_shape",
    ),
    Section("`pull`", "What [`fetch`](#fetch-push) prints, and:", f"{COMMANDS}/pull:pull_command"),
    Section("`log`", f"One {A_COMMIT} on each line, and:", "cli/format/log:print_json"),
    Section(
        "`log --pointer`",
        f"One line for each [change](#change-object), with the fields of its {A_COMMIT}, and:",
        "cli/format/log:print_values",
    ),
    Section("`show`", f"One {A_COMMIT}, and:", f"{COMMANDS}/show:_shape"),
    Section(
        "`diff`",
        "A list of files, each with its [counts](#counts-object), and:",
        "cli/format/diff:file_diff_shape",
    ),
    Section(
        "`blame`",
        "A list of lines or values, each with its [origin](#origin-object), and:",
        f"{COMMANDS}/blame:_row_shape",
    ),
    Section(
        "`commit`",
        f"The new {A_COMMIT}, or null if resolving a conflict has left nothing to commit.",
        "cli/reports/commit:print_commit",
    ),
    Section("`merge`", "One object.", f"{SHARED}:merge_shape"),
    Section(
        "`cherry-pick`, `revert`, `rebase`",
        "A list of the new commits, parents first.",
        "cli/reports/pick:_commit_shape",
    ),
    Section("`conflicts`", f"{CONFLICTS}, and:", "cli/format/conflict:details_shape"),
    Section(
        "`resolve`",
        f"{CONFLICTS}. With `--suggested`, or in a git repository, a list of these:",
        f"{COMMANDS}/resolve:_acceptance_shape",
    ),
    Section(
        "`check`", "A list of [violations](api.md#violation).", "merge/values/violations:Violation"
    ),
    Section("`merge-file`", "One object.", f"{COMMANDS}/merge_file:_shape"),
    Section(
        "`branch`",
        "A list of branches, or the branch that you have changed.",
        *(f"{COMMANDS}/branch:{name}" for name in ("_branch_shape", "_delete", "_rename")),
    ),
    Section(
        "`tag`",
        "A list of tags, or the tag that you have changed.",
        f"{COMMANDS}/tag:_tag_shape",
        f"{COMMANDS}/tag:_delete",
    ),
    Section("`heads`", "One object.", f"{COMMANDS}/heads:heads_command"),
    Section("`merge-base`", "One object.", f"{COMMANDS}/merge_base:merge_base_command"),
    Section("`ls-files`", "A list.", f"{COMMANDS}/ls_files:ls_files_command"),
    Section("`stash list`", "A list, newest first.", f"{COMMANDS}/stash:_stash_shape"),
    Section("`op log`", "One operation on each line, newest first.", f"{SHARED}:operation_shape"),
    Section("`remote`", "A list.", f"{COMMANDS}/remote:remote_command"),
    Section("`config`", "An object with all settings, or for one:", f"{COMMANDS}/config:_get"),
    Section("`token`", "A list.", f"{COMMANDS}/token:_token_shape"),
    Section("`peers`", "A list.", f"{COMMANDS}/peers:peers_command", "vcs/sync/peer/peers:as_json"),
    Section("`fsck`", "One object.", f"{COMMANDS}/fsck:fsck_command"),
    Section("`git driver-status`", "One object.", f"{COMMANDS}/git/install_driver:_status_shape"),
)
OF_OBJECTS = (
    Section("Commit object", "", f"{SHARED}:commit_shape"),
    Section("Conflict object", "", "vcs/conflicts/messages:conflict_json"),
    Section("Side object", "", "vcs/conflicts/messages:_side_json"),
    Section("Suggestion object", "", "cli/format/suggestion:suggestion_shape"),
    Section(
        "Assumption object",
        "[`Assumption`](api.md#assumption) explains these fields, and lists the kinds.",
        "merge/assumptions:Assumption",
    ),
    Section(
        "Change object",
        "The change of one value, cell, row or column. A field that doesn't apply is left out.",
        "cli/format/json_changes:value_change_shape",
        "cli/format/diff:_changes_shape",
    ),
    Section("Transfer object", "", "cli/reports/sync:received_shape"),
    Section("Stop object", "", f"{SHARED}:stop_shape"),
    Section("Deferred object", "", f"{COMMANDS}/sync:_deferred_shape"),
    Section("Counts object", "", "cli/format/diff:stat_shape"),
    Section("Origin object", "", f"{COMMANDS}/blame:_commit_shape"),
)
ALIASES = {
    "conflict_shape": "conflict_json",
    "assumed_shape": "Assumption",
    "_changes_shape": "value_change_shape",
}
"""Functions that only pass on the objects of another source."""


@dataclass(frozen=True)
class Field:
    """A key of a dict, and the expression that gives its value."""

    name: str
    line: int
    value: ast.AST | None


@dataclass(frozen=True)
class Module:
    """The source of a module, and its functions and classes by name."""

    path: str
    lines: list[str]
    definitions: dict[str, ast.FunctionDef | ast.ClassDef]

    def comment(self, line: int) -> str:
        """Return the `#:` comment at the end of a line, or else on the lines above it."""
        if at_the_end := self.lines[line - 1].partition("  #: ")[2]:
            return at_the_end
        above: list[str] = []
        while (text := self.lines[line - 2 - len(above)].strip()).startswith("#: "):
            above.insert(0, text.removeprefix("#: "))
        return " ".join(above)


def page() -> str:
    """Return the complete page as Markdown."""
    return "\n".join([HEAD, *map(_section, OF_COMMANDS + OF_OBJECTS)])


@cache
def _module(path: str) -> Module:
    text = (ROOT / f"{path}.py").read_text(encoding="utf-8")
    kinds = ast.FunctionDef, ast.ClassDef
    definitions = {node.name: node for node in ast.walk(ast.parse(text)) if isinstance(node, kinds)}
    return Module(path, text.splitlines(), definitions)


def _section(section: Section) -> str:
    rows: dict[str, str] = {}
    for source in section.sources:
        path, _, name = source.partition(":")
        module = _module(path)
        for names, meaning in _rows(module, list(_fields(module.definitions[name]))):
            rows[names] = rows.get(names) or meaning
    table = [f"| {names} | {meaning} |" for names, meaning in rows.items() if meaning]
    if obvious := ", ".join(names for names, meaning in rows.items() if not meaning):
        table.insert(0, f"| {obvious} | |")
    blocks = (
        f"## {section.title}",
        section.form,
        "\n".join(["| field | meaning |", "|---|---|", *table]),
    )
    return "\n\n".join(filter(None, blocks)) + "\n"


def _fields(node: ast.AST | None) -> Iterator[Field]:
    """Yield the fields of the outermost dicts below a node, or those of a dataclass."""
    match node:
        case ast.ClassDef(body=body):
            for each in body:
                if isinstance(each, ast.AnnAssign):
                    yield Field(ast.unparse(each.target), node.lineno, None)
        case ast.Dict(keys=keys, values=values):
            for key, value in zip(keys, values, strict=True):
                if isinstance(key, ast.Constant):
                    yield Field(str(key.value), key.lineno, value)
        case ast.Assign(targets=[ast.Subscript(slice=ast.Constant(value=str(name)))]):
            yield Field(name, node.lineno, node.value)
        case ast.AST():
            for child in ast.iter_child_nodes(node):
                yield from _fields(child)


def _rows(module: Module, fields: list[Field], prefix: str = "") -> Iterator[tuple[str, str]]:
    """Yield the names and the meaning of the fields on each line of code."""
    for line in dict.fromkeys(field.line for field in fields):
        on_the_line = [field for field in fields if field.line == line]
        inner = [each for field in on_the_line for each in _fields(field.value)]
        explained = any(each.line != line and module.comment(each.line) for each in inner)
        parts = [module.comment(line)]
        if inner and not explained:
            parts.append(f"with {_names(inner)}")
        for field in on_the_line:
            parts += _objects_in(module, field.value)
        yield _names(on_the_line, prefix), "; ".join(filter(None, dict.fromkeys(parts)))
        if explained:
            yield from _rows(module, inner, f"{prefix}{on_the_line[0].name}.")


def _objects_in(module: Module, value: ast.AST | None) -> Iterator[str]:
    """Yield a link to each object that a value is made of, or the fields of a small one."""
    for node in ast.walk(value) if value else ():
        if isinstance(node, ast.Name) and node.id.endswith(("_shape", "_json")):
            name = ALIASES.get(node.id, node.id)
            home = module if name in module.definitions else _module(SHARED)
            if section := _section_of(module, name):
                yield f"see {section.link}"
            elif fields := list(_fields(home.definitions.get(name))):
                yield f"with {_names(fields)}"


def _section_of(module: Module, name: str) -> Section | None:
    """Return the section of a function that a module defines or imports."""
    source = f"{module.path}:{name}" if name.startswith("_") else f":{name}"
    sections = OF_COMMANDS + OF_OBJECTS
    return next((each for each in sections if any(s.endswith(source) for s in each.sources)), None)


def _names(fields: list[Field], prefix: str = "") -> str:
    return ", ".join(f"`{prefix}{field.name}`" for field in fields)


if __name__ == "__main__":
    PAGE.write_text(page(), encoding="utf-8")
    sys.stdout.write(f"wrote {PAGE.name}\n")
