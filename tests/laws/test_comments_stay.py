"""After a clean merge of a list, each comment is still at its item."""

import re
from collections import Counter
from itertools import count
from typing import NamedTuple

import pytest
from hypothesis import given
from hypothesis import strategies as st

from pyvcs.merge import merge_file
from support.sample_sizes import sweep


class Item(NamedTuple):
    value: str
    comment: str


class Layout(NamedTuple):
    """How to write a list. In an item, `<...>` is left out if it has no comment."""

    path: str
    opening: str
    item: str
    closing: str
    comma: str = ","
    has_final_comma: bool = False

    def written(self, items: list[Item]) -> bytes:
        commas = [self.comma] * (len(items) - 1) + [self.comma if self.has_final_comma else ""]
        texts = (self._item(item, comma) for item, comma in zip(items, commas, strict=True))
        return (self.opening + "".join(texts) + self.closing).encode()

    def _item(self, item: Item, comma: str) -> str:
        template = re.sub(r"(?s)<(.*?)>", r"\1" if item.comment else "", self.item)
        return template.format(value=f'"{item.value}"', comma=comma, comment=item.comment)

    def comments_in(self, text: str) -> dict[str, str]:
        """Return the value that each comment is next to. This uses no parser of ours."""
        value, comment = r'"(?P<value>\w+)"', r"(?P<comment>note\d+)"
        if self.item.index("{comment}") < self.item.index("{value}"):
            pattern = rf"{comment}(?: \*/ |\n *(?:- |\[\[x]]\nv = )?){value}"
        else:  # After the comma, a comment only describes the value if it ends the line.
            pattern = rf"{value}(?: *,(?=[^\"]*\n))? +(?:#|//|/\*) {comment}"
        return {match["comment"]: match["value"] for match in re.finditer(pattern, text)}


def layouts(path: str, opening: str, sign: str, closing: str) -> dict[str, Layout]:
    beside = "\n  {value}{comma}<  " + sign + " {comment}>"
    lines = Layout(path, opening, beside, "\n" + closing)
    one_line = "{value}{comma} < " + sign + " {comment}\n  >"  # Only a comment ends the line.
    return {
        f"{path}, beside": lines._replace(has_final_comma=True),
        f"{path}, no final comma": lines,
        f"{path}, space before the comma": lines._replace(comma=" ,"),
        f"{path}, comma first": lines._replace(item=" {value}<  " + sign + " {comment}>\n {comma}"),
        f"{path}, above": lines._replace(item="<\n  " + sign + " {comment}>\n  {value}{comma}"),
        f"{path}, one line": Layout(path, opening, one_line, closing),
    }


JSON = Layout("a.jsonc", '{"x": [', "", "]}\n")
LAYOUTS = {
    **layouts("a.toml", "x = [", "#", "]\n"),
    **layouts("a.yaml", "x: [", "#", " ]\n"),
    **layouts("a.jsonc", '{"x": [', "//", "]}\n"),
    "array of tables": Layout("a.toml", "a = 1\n", "\n<# {comment}\n>[[x]]\nv = {value}\n", ""),
    "dashes": Layout("a.yaml", "x:\n", "<# {comment}\n>- {value}\n", ""),
    "one line, block before": JSON._replace(item="</* {comment} */ >{value}{comma}", comma=", "),
    "one line, block after": JSON._replace(item="{value}< /* {comment} */>{comma}", comma=", "),
    "block before the comma": JSON._replace(
        item="\n  {value}< /* {comment} */>{comma}", closing="\n]}\n"
    ),
    "block after the comma": JSON._replace(
        item="\n  {value}{comma}< /* {comment} */>", closing="\n]}\n"
    ),
}
RULES = [None, None, {"/x": {"order": "free"}}, {"/x": "sorted"}]
EDITS = ["append", "append", "insert", "insert", "delete", "move", "comment"]


class Editor:
    """Draws lists and edits. All values differ, and so do all comments."""

    def __init__(self, data: st.DataObject) -> None:
        self._draw = data.draw
        self._numbers = count()

    def new_item(self) -> Item:
        value = self._draw(st.sampled_from("abcdef")) + str(next(self._numbers))
        return Item(value, "" if self._draw(st.booleans()) else self._new_comment())

    def _new_comment(self) -> str:
        return f"note{next(self._numbers)}"

    def edited(self, base: list[Item]) -> list[Item]:
        items = list(base)
        for edit in self._draw(st.lists(st.sampled_from(EDITS), min_size=1, max_size=2)):
            index = self._draw(st.integers(0, len(items) - 1))
            if edit == "append":
                items.append(self.new_item())
            elif edit == "insert":
                items.insert(index, self.new_item())
            elif edit == "delete":
                del items[index]
            elif edit == "move":
                items.append(items.pop(index))
            else:
                items[index] = items[index]._replace(comment=self._new_comment())
        return items


@pytest.mark.parametrize("name", sweep(LAYOUTS, quick=1))
def test_each_comment_is_still_at_its_item(name: str) -> None:
    """Law: After a clean merge of a list of distinct strings, each comment is still beside or above
    its item. That holds for a document that has no rules, not even built-in ones, and that doesn't
    have to merge by lines.
    """
    layout = LAYOUTS[name]
    seen = Counter[str]()

    @given(st.data(), st.sampled_from(RULES))
    def check(data: st.DataObject, rules: dict[str, object] | None) -> None:
        editor = Editor(data)
        base = [editor.new_item() for _ in range(3)]
        ours, theirs = editor.edited(base), editor.edited(base)
        merged = merge_file(
            layout.path,
            base=layout.written(base),
            ours=layout.written(ours),
            theirs=layout.written(theirs),
            rules=rules,
        )
        seen["merges"] += 1
        if merged.is_clean:
            kept = {*ours} & {*theirs} | {*ours, *theirs} - {*base}
            expected = {item.comment: item.value for item in kept if item.comment}
            assert layout.comments_in(merged.value.decode()) == expected, merged.value.decode()
            seen["clean, with a new comment"] += any(item.comment for item in kept - {*base})

    check()
    assert seen["clean, with a new comment"] > seen["merges"] / 3


@pytest.mark.parametrize(
    ("path", "top", "item"),
    [(b"a.toml", "a = 1\n\n", '[[x]]\nv = "%s"\n'), (b"a.yaml", "x:\n", "- v: %s\n")],
    ids=["array of tables", "dashes"],
)
@pytest.mark.parametrize("lists", ["bc c abc ac", "bdf df bndf ndf", "bc abc bcd abcd"])
def test_a_heading_that_both_sides_leave_on_top_stays_there(
    path: bytes, top: str, item: str, lists: str
) -> None:
    base, ours, theirs, merged = (
        (top + "# Servers\n" + "".join(item % name for name in names)).encode()
        for names in lists.split()
    )
    assert merge_file(path, base=base, ours=ours, theirs=theirs).value == merged
