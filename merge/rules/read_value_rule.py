"""Read the merge rule for values of a JSON document. docs/reference/rules.md lists the keys."""

from collections.abc import Callable, Mapping
from dataclasses import replace
from functools import partial
from typing import Any

from pyvcs.arguments import check_type
from pyvcs.errors import InvalidRules
from pyvcs.merge.json.check_value import check_argument
from pyvcs.merge.json.mergers import MERGERS, register_by
from pyvcs.merge.json.value import ABSENT, Json, SideValue
from pyvcs.merge.json.value_rules import FileRules, PointerPattern, ValueRule

RULE_KEYS = {
    *("pointer", "identity", "content", "order", "sort-by", "merge", "by", "whole", "together"),
    *("moves", "ordered", "strict"),
}
ORDERS = ("kept", "free", "sorted", "appended", "fixed")
MERGES = (*MERGERS, "register")
_SHORT_ORDERS = ("appended", "sorted", "fixed")
"""The orders that a program can give by name alone, like a merger."""


type _Call = Callable[[str, Callable[..., Any], SideValue, Json, Json], SideValue]


def _call_with_json(
    name: str, function: Callable[..., SideValue], base: SideValue, ours: Json, theirs: Json
) -> SideValue:
    result = function(base=base, ours=ours, theirs=theirs)
    return result if result is ABSENT else check_argument(name, result)


def rules_of_mapping(rules: Mapping[str, Any], call: _Call = _call_with_json) -> FileRules:
    """Return the rules in a mapping from pointers to rules for the values there.

    `call` runs a rule that is a function, and checks its result: by default, that it is JSON.

    >>> rules = rules_of_mapping({"/tags": "set", "/people": {"identity": "email"}})
    >>> rules.rule_for(("tags",)).name
    'set'
    """
    check_type("rules", rules, Mapping)
    value_rules = tuple(_rule_of_program(pointer, rule, call) for pointer, rule in rules.items())
    return FileRules(value_rules=value_rules)


def with_strict(rules: FileRules, *, strict: bool) -> FileRules:
    """Return the rules, with the one that a caller's argument `strict` stands for."""
    check_type("strict", strict, bool)
    if not strict:
        return rules
    everywhere = rules_of_mapping({"/**": {"strict": True}})
    return replace(rules, value_rules=rules.value_rules + everywhere.value_rules)


def _rule_of_program(pointer: str, rule: Any, call: _Call) -> tuple[PointerPattern, ValueRule]:
    """Read a name, a table, or a function, which no rules file can contain."""
    where = f"rules[{pointer!r}]"
    if callable(rule):
        pattern, _ = read_value_rule({"pointer": pointer}, where)
        merger = partial(call, f"the result of {where}", rule)
        return pattern, ValueRule(merger=merger, name="function", is_declared=True)
    return read_value_rule(rule_table(pointer, rule), where)


def rule_table(pointer: str, rule: Any) -> dict[str, Any]:
    """Return a program's rule, a name or a mapping, as the keys of a `[[file.place]]`.

    >>> rule_table("/tags", "appended")
    {'order': 'appended', 'pointer': '/tags'}
    """
    where = f"rules[{pointer!r}]"
    check_type(where, rule, str, Mapping)
    if isinstance(rule, Mapping):
        return {**rule, "pointer": pointer}
    if rule in _SHORT_ORDERS:
        return {"order": rule, "pointer": pointer}
    if rule in MERGERS or rule == "register":  # A register gets the error that asks for `by`.
        return {"merge": rule, "pointer": pointer}
    known = ", ".join([*MERGERS, *_SHORT_ORDERS])
    raise InvalidRules(
        f"{where}: unknown rule {rule!r}; use one of {known}, or a dict such as {{'whole': True}}"
    )


def read_value_rule(
    table: Mapping[str, Any], where: str, known_keys: set[str] = RULE_KEYS
) -> tuple[PointerPattern, ValueRule]:
    """Return the rule that the keys of a table describe, and the pointers that it applies to.

    Errors begin with `where`.
    """
    check_keys(table, known_keys, where)
    pointer = text_value(table, "pointer", where)
    if pointer is None:
        raise InvalidRules(f"{where} needs a pointer, such as pointer = '/items'")
    try:
        pattern = PointerPattern.parse(pointer)
    except ValueError as error:
        raise InvalidRules(f"{where}: {error}") from None
    order = table.get("order", "kept")
    if order not in ORDERS:
        known = "kept, free, sorted, appended or fixed"
        raise InvalidRules(f"{where}: unknown order {order!r}; use {known}")
    name = text_value(table, "merge", where) or ""
    by = text_value(table, "by", where)
    if name == "register" and by is None:
        raise InvalidRules(f"{where}: a register needs by = FIELD, the field with its time")
    if name and name not in MERGES:
        known = ", ".join(MERGES)
        raise InvalidRules(f"{where}: unknown merge {name!r}; use one of {known}")
    identity, together = (text_values(table, key, where) for key in ("identity", "together"))
    moves = bool(_flag(table, "moves", where))
    if moves and not identity:
        raise InvalidRules(f"{where}: moves needs an identity, such as identity = 'id'")
    return pattern, ValueRule(
        identity=identity[0] if len(identity) == 1 else identity or None,
        content=text_values(table, "content", where),
        moves=moves,
        whole=_flag(table, "whole", where),
        ordered=bool(_flag(table, "ordered", where)),
        together=(together,) if together else (),
        strict=bool(_flag(table, "strict", where)),
        transient=name == "either",
        sorted_by=(text_value(table, "sort-by", where) or "") if order == "sorted" else None,
        unordered=order == "free",
        appended=order == "appended",
        fixed=order == "fixed",
        merger=register_by(by or "") if name == "register" else MERGERS.get(name),
        name=name,
        is_declared=True,
    )


def check_keys(table: Mapping[str, Any], known: set[str], where: str) -> None:
    """Raise InvalidRules if a table has an unknown key."""
    for key in table:
        if key not in known:
            raise InvalidRules(
                f"{where}: unknown key {key!r}; use one of {', '.join(sorted(known))}"
            )


def text_value(table: Mapping[str, Any], key: str, where: str) -> str | None:
    """Return the text of a key, or None. Raises InvalidRules for another type."""
    value = table.get(key)
    if value is not None and not isinstance(value, str):
        raise InvalidRules(f"{where}: {key} must be a string")
    return value


def _flag(table: Mapping[str, Any], key: str, where: str) -> bool | None:
    value = table.get(key)
    if value is not None and not isinstance(value, bool):
        raise InvalidRules(f"{where}: {key} must be true or false")
    return value


def text_values(table: Mapping[str, Any], key: str, where: str) -> tuple[str, ...]:
    """Return the strings of a key, which may have one or a list."""
    value = table.get(key, [])
    texts = value if isinstance(value, list) else [value]
    if not all(isinstance(text, str) for text in texts):
        raise InvalidRules(f"{where}: {key} must be a string, or a list of strings")
    return tuple(texts)
