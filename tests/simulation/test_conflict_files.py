"""The simulation reads conflict files with code of its own, which must agree with pyvcs."""

import json

from simulation.conflict_files import questions_in
from simulation.contents import File
from support.generators.pasts import Past

RULES = """version = 1
[[file]]
path = "a.json"
place = [{pointer = "/*", identity = "id", moves = true}]
"""


def board(column: str, text: str) -> dict[str, str]:
    lists = {"todo": [], "doing": [], "done": []} | {column: [{"id": "t1q", "v": text}]}
    return {"a.json": json.dumps(lists), ".pyvcs.toml": RULES}


def test_a_disputed_move_is_one_question_that_hides_no_token() -> None:
    past = Past()
    root = past.commit(board("todo", "t2q"))
    heads = past.commit(board("doing", "t3q"), root), past.commit(board("done", "t4q"), root)
    merge = past.merge(*heads)
    files = {path: File(text) for path, text in past.files(merge).items()}
    questions = questions_in(files)
    assert [each.held for each in questions if each.kind == "move"] == [set()]
    assert all(each.record_ids == ["t1q"] for each in questions)
    pointers = [each.pointer_in(json.loads(files["a.json"].text)) for each in questions]
    assert sorted(pointers) == sorted(each.pointer for each in past.conflicts(merge))
