"""Families of small written merges, each right beside the line between merging and asking.

Drawn merges rarely reach these, and most of them change their result only under some rules.
"""

import json
from itertools import permutations, product

from pyvcs.merge.heads.server_merge import server_merge
from support.generators.pasts import Past
from support.generators.stories import Story
from support.pins.dice import Dice
from support.pins.pinned_files import Family, merged_as_written, rule_for
from support.pins.pinned_histories import described

_TABLES = (
    # A respelled number meets an edit, an equal new row, and the deletion of its row or column.
    ("id,v a,3.10 b,1", "id,v a,3.1 b,1", "id,v a,3.9 b,1"),
    ("id,v a,1", "id,v a,1 b,2.1", "id,v a,1 b,2.10"),
    ("id,v a,3.10 b,1", "id,v a,3.1 b,1", "id,v b,1"),
    ("id,v,n a,3.10,x b,1,y", "id,v,n a,3.1,x b,1,y", "id,n a,x b,y"),
    ("a,3.10 b,1 c,2", "a,3.1 b,1 c,2", "a,3.9 b,1 c,2"),
    # A new column meets a new row, and an edit.
    ("id,n a,1 b,2", "id,n,bin a,1,x b,2,y", "id,n a,1 b,2 c,3"),
    ("id,n a,1 b,2", "id,n,bin a,1,x b,2,y", "id,n a,1 b,5"),
    # A moved row or column is deleted, or moved elsewhere.
    ("id,n a,1 b,2 c,3", "id,n b,2 c,3 a,1", "id,n b,2 c,3 d,4"),
    ("id,n,v,w a,1,x,p", "id,v,w,n a,x,p,1", "id,v,w a,x,p"),
    ("id,n,v,w a,1,x,p", "id,v,n,w a,x,1,p", "id,n,w,v a,1,p,x"),
    ("id,n a,1 b,2 c,3", "id,n b,2 a,1 c,3", "id,n c,3 b,2"),
    ("id,n,v,w a,1,x,p", "id,v,n,w a,x,1,p", "id,w,v a,p,x"),
    ("id,n,v,w a,1,x,p", "id,v,n,w a,x,1,p", "id,v,w,n a,x,p,1"),
    # A moved row is replaced.
    ("id,n,v aa,1,x bb,2,y cc,3,y", "id,n,v cc,3,y aa,1,x bb,2,y", "id,n,v aa,1,x bb,2,y dd,4,y"),
    # Most words of a column change, columns move below a title, or one row changes there.
    ("id,n a,no b,no", "id,n a,off b,off", "id,n a,no b,no c,no"),
    ("Staff, id,last Ann,Lee", "Staff, last,id Lee,Ann", "Staff, id,last Ann,Lee Cy,Orr"),
    ("Staff,May id,last", "Staff,May last,id", "Staff,May id,last Cy,Orr"),
    ("T,, id,v,n aa,3.10,x", "T,, id,v,n aa,3.1,x", "T,, id,n,v aa,x,4"),
    ("Staff, id,n a,1 b,2", "Staff, id,n a,1 b,5", "Staff, id,n a,1 b,2 c,3"),
    # Columns move below a title of two full lines.
    ("T,1 U,2 id,n a,1", "T,1 U,2 n,id 1,a", "T,1 U,2 id,n a,1 b,2"),
    # A header has an empty column, or a save pads short rows. Neither shows a title.
    ("id,n, a,1, b,2,", "id,n, a,1, b,5,", "id,n, a,1, b,2, c,3,"),
    ("id,n,v a,1 b,2", "id,n,v a,1, b,2,", "id,n,v a,1 b,2 c,3"),
)
_DOCUMENTS = (
    # A new entry lacks a new field, or has a removed one.
    ("a:|  n: 1|b:|  n: 2", "a: {n: 1, v: 0}|b: {n: 2, v: 0}", "a:|  n: 1|b:|  n: 2|c:|  n: 3"),
    ("- {id: a, v: 0}|- {id: b, v: 0}", "- {id: a}|- {id: b}", "- {id: c, v: 0}|{base}"),
    # A moved record is deleted, or its move loses against others.
    *(
        tuple("|".join(f"- id: {name}" for name in names) for names in versions)
        for versions in (("abcdef", "afdecb", "bcadef"), ("abcdef", "badefc", "adfcbe"))
    ),
    ("- id: a|- id: b|- id: c", "- id: b|- id: c|- id: a", "- id: b|- id: c"),
    # A new comment at the top meets another first entry, or the deletion of its own.
    ("tea: 1", "# draft|pie: 2|tea: 1", "jam: 3|tea: 1"),
    ("tea: 1", "# MIT||pie: 2|tea: 1", "jam: 3|tea: 1"),
    ("# MIT||- a", "# MIT||# draft|- p|- a", "# MIT||# new|- c|- a"),
    ("# May|a: 1|b: 2|c: 3", "# June|b: 2|c: 3", "# May|a: 1|c: 3"),
)
_LIVE = 'version = 1\nlive = ["/a.json"]\n'
_RULES = [
    rule_for("", "\n".join(settings)) if any(settings) else ""
    for settings in product(
        ("", 'identity = "id"'), ("", 'order = "appended"'), ("", "strict = true")
    )
]


def _files(_dice: Dice) -> str:
    """Merge each example with and without a key, an order and `strict`."""
    tables = [("a.csv", [f"{text} ".replace(" ", "\n") for text in texts]) for texts in _TABLES]
    documents = [
        ("a.yaml", [f"{text}|".replace("{base}", texts[0]).replace("|", "\n") for text in texts])
        for texts in _DOCUMENTS
    ]
    examples = product(tables + documents, _RULES)
    return " ".join(merged_as_written(path, texts, rules) for (path, texts), rules in examples)


def _doubtful_columns(_dice: Dice) -> str:
    """Rename, replace, swap or convert a column, beside a new row and an edit."""
    base = "id,a,b,c k,n,1,p l,n,2,q m,y,3,r o,n,4,s t,n,5,u"
    changes = (
        base.replace("id,a", "id,x").replace("k,n", "k,y"),
        base.replace(",c ", ",x ").replace(",p", ",P"),
        base.replace("a,b", "b,a"),
        "id,a,b,c k,n,10,p l,n,20,q m,y,30,r o,n,40,s t,n,50,u",
    )
    others = f"{base} v,y,6,w", base.replace("t,n", "t,y"), base.replace("id,a", "id,z")
    return " ".join(
        merged_as_written("a.csv", [f"{text} ".replace(" ", "\n") for text in (base, *sides)], rule)
        for *sides, rule in product(changes, others, _RULES)
    )


def _shifted_edits(_dice: Dice) -> str:
    """Edit one of several equal rows, and a record before which the other side has inserted one."""
    grids = (
        "".join(f"- [0, {tile}]\n" for tile in tiles) for tiles in ("000000", "001000", "200003")
    )
    tasks = (
        json.dumps([{"id": n, "task": task, "size": size} for n, (task, size) in enumerate(each)])
        for each in (("a1", "b2"), ("a1", "x7", "b2"), ("a1", "b3"))
    )
    return merged_as_written("a.yaml", [*grids]) + merged_as_written("a.json", [*tasks])


def _histories(_dice: Dice) -> str:
    """Dispute a cell of a row that is edited again later. Then settle it beside another edit."""
    table = "id,dish,size\na,egg,S\nc,{},{}\n".format
    results = []
    for rule in ("", rule_for("", 'identity = "id"')):
        past, rules = Past(), {".pyvcs.toml": f"version = 1\n{rule}"}
        root = past.commit({**rules, "a.csv": table("old", "S")})
        tea, soup = (past.go_on(root, {"a.csv": table(dish, "S")}) for dish in ("tea", "soup"))
        later = past.merge(past.go_on(tea, {"a.csv": table("tea", "M")}), soup)
        start = past.go_on(past.merge(tea, soup))
        settled = past.commit({**rules, "a.csv": table("wine", "S")}, start)
        left_open = past.go_on(start, {"a.csv": past.files(start)["a.csv"].replace("egg", "ham")})
        results += [described(past, later), described(past, past.merge(settled, left_open))]
    return " ".join(results)


def _moves_after_a_criss_cross(_dice: Dice) -> str:
    """Move a row or record that the other side moves elsewhere, or deletes."""

    def files(ids: str) -> dict[str, str]:
        table = "id,n\n" + "".join(f"{each},1\n" for each in ids)
        return {"a.csv": table, "a.json": json.dumps([{"id": each} for each in ids])}

    results = []
    for order, theirs in product(("kept", "appended"), ("bcade", "bcde")):
        rule = rule_for("", f'identity = "id"\nstrict = true\norder = "{order}"')
        past = Past()
        merges = past.criss_cross({".pyvcs.toml": f"version = 1\n{rule}", **files("abcde")})
        heads = map(past.go_on, merges, map(files, ("bcdea", theirs)))
        results.append(described(past, past.merge(*heads)))
    return " ".join(results)


def _moved_id(_dice: Dice) -> str:
    """Move a plain id to another list, while a conflict elsewhere mentions it."""
    texts = (
        '{"lists": {"todo": [7], "done": []}, "log": {"last": null}}',
        '{"lists": {"todo": [], "done": [7]}, "log": {"last": 7}}',
        '{"lists": {"todo": [7], "done": []}}',
    )
    return merged_as_written("a.json", texts, rule_for("/lists/*", 'identity = ""\nmoves = true'))


def _new_keys(_dice: Dice) -> str:
    """Respell or correct a key, while the other side edits, quotes or deletes that row."""
    base = "id,name,qty 010,ash,1 011,box,2 012,elm,3 "
    changes = [base.replace("011,box,2", row) for row in ("11,box,2", "101,box,2", "11,oak,2")]
    others = [base.replace("011,box,2 ", row) for row in ("011,box,5 ", '011,"box",2 ', "")]
    rules = [rule_for("", f'identity = "id"\n{more}') for more in ("", "strict = true")]
    return " ".join(
        merged_as_written("a.csv", [text.replace(" ", "\n") for text in (base, *sides)], rule)
        for *sides, rule in product(changes, others, rules)
    )


def _moved_namesakes(_dice: Dice) -> str:
    """Move a card to two lists and vote for it, perhaps while a user has the same number."""

    def board(user: int, column: str, votes: int) -> str:
        lists = {"users": [{"id": user, "name": "Ann"}], "a": [], "b": [], "c": []}
        card = {"id": 1, "text": "tea", "size": votes, "who": "Bob", "due": "May", "votes": votes}
        return json.dumps(lists | {column: [card]})

    return " ".join(
        merged_as_written("a.json", [board(n, "a", 1), board(n, "b", 1), board(n, "c", 3)], rule)
        for n, rule in product((1, 2), ("", rule_for("/*/*/votes", 'merge = "counter"')))
    )


def _placeholders(_dice: Dice) -> str:
    """Take the larger or smaller of two amounts and a text that is none."""
    return " ".join(
        merged_as_written("a.json", [*map(json.dumps, texts)], rule_for("", f'merge = "{name}"'))
        for name, other in product(("max", "min"), ("", "none"))
        for texts in permutations(("95", "120", other))
    )


def _short_lists(_dice: Dice) -> str:
    """Add two records to lists of each length. One has all values of the other, or only some."""
    old = [{"host": "crow", "port": 80}, {"host": "swan", "port": 80}]
    ours = {"port": 80}
    rivals = {"port": 80, "user": "ann"}, {"port": 80, "jobs": [{"id": 1}]}, {"port": 81}
    lists = (
        (old[:count], [*old[:count], ours], [*old[:count], theirs])
        for count, theirs in product(range(3), rivals)
    )
    return " ".join(merged_as_written("a.json", [*map(json.dumps, each)]) for each in lists)


def _writers(_dice: Dice) -> str:
    """Dispute a row that got a new cell since, and values that a server or a person has blended."""
    past = Past()
    files = {"a.csv": "id,n,v\na,1,5\nb,2,6\n", "a.json": '{"text": "a b c d e f"}'}
    root = past.commit({**files, ".pyvcs.toml": _LIVE})
    cell = past.go_on(root, {"a.csv": "id,n,v\na,5,5\nb,2,6\n"})
    column = past.go_on(cell, {"a.csv": "id,n,v,w\na,5,5,x\nb,2,6,y\n"})
    rival = past.go_on(root, {"a.csv": "id,n,v\nb,2,6\n", "a.json": '{"text": 0}'})
    typed = [
        past.go_on(root, {"a.json": f'{{"text": "{v}"}}'}) for v in ("A b c d e f", "a b c d e F")
    ]
    by_server = server_merge(past.objects, past.history, typed)
    assert by_server
    by_hand = past.commit(past.files(by_server), *typed)
    heads = column, by_server, by_hand
    return " ".join(described(past, past.merge(head, rival)) for head in heads)


def _typing(_dice: Dice) -> str:
    """Let two people go on with the shown word of a conflict, in a live document and another."""
    results = []
    for rules in ("version = 1\n", _LIVE):
        story = Story("a.json", '{"v": %s}')
        tip = story.commit({".pyvcs.toml": rules, story.path: '{"v": "x"}'})
        for _ in range(2):
            shown = json.loads(story.files(tip)[story.path])["v"]
            tip = story.merge(*(story.write_as(name, f'"{shown}{name}"', tip) for name in "AB"))
        results.append(described(story, tip))
    return " ".join(results)


def _live_moves(_dice: Dice) -> str:
    """Move an item of a live list, while the other side moves it elsewhere or deletes it."""

    def cards(ids: str) -> dict[str, str]:
        return {"a.json": json.dumps([{"id": each} for each in ids])}

    past = Past()
    root = past.commit(cards("abcde") | {".pyvcs.toml": _LIVE})
    moved, *others = (past.go_on(root, cards(ids)) for ids in ("bcdea", "bcade", "bcde"))
    return " ".join(described(past, past.merge(moved, other)) for other in others)


def _moved_word(_dice: Dice) -> str:
    """Move one word of a live text to two positions."""
    past = Past()
    root = past.commit({"a.json": '{"text": "tea a b c d e"}', ".pyvcs.toml": _LIVE})
    texts = "a b tea c d e", "a b c d tea e"
    heads = (past.go_on(root, {"a.json": json.dumps({"text": text})}) for text in texts)
    return described(past, past.merge(*heads))


def _shared_word(_dice: Dice) -> str:
    """Merge two servers that have both received a word, and have put it at different positions."""

    def files(words: str) -> dict[str, str]:
        return {"a.json": json.dumps({"text": f"We will pay{words}"}), ".pyvcs.toml": _LIVE}

    past = Past()
    root = past.commit(files(""))
    bases = [past.commit(files(words), root) for words in (" annx", " bobx boby")]
    heads = " bobx boby cleox annx", " annx anny bobx boby"
    return described(past, past.merge(*(past.commit(files(words), *bases) for words in heads)))


FAMILIES: dict[str, tuple[Family, int]] = {
    "close calls": (_files, 1),
    "doubtful columns": (_doubtful_columns, 1),
    "shifted edits": (_shifted_edits, 1),
    "close calls in histories": (_histories, 1),
    "moves after a criss-cross": (_moves_after_a_criss_cross, 1),
    "moves in a live list": (_live_moves, 1),
    "a word that moves twice": (_moved_word, 1),
    "a word on two servers": (_shared_word, 1),
    "a moved id": (_moved_id, 1),
    "new keys": (_new_keys, 1),
    "moved namesakes": (_moved_namesakes, 1),
    "placeholders": (_placeholders, 1),
    "writers of sides": (_writers, 1),
    "typing in a word": (_typing, 1),
    "look-alikes in short lists": (_short_lists, 1),
}
"""Each family, with its number of merges."""
