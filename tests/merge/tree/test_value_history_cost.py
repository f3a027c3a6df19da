"""Finding the writer of a side doesn't parse all of each version since."""

import pytest

from pyvcs.merge.documents.read_document import parse_document
from support.counted_work import counted_calls
from support.generators.pasts import Past


def text_of(line: str, disputed: int, counter: int) -> str:
    values = [disputed, counter, *range(300)]
    return "".join(line.format(key, value) for key, value in enumerate(values))


def calls_of_a_conflict(path: str, line: str, *, later_commits: int) -> int:
    def files(disputed: int, counter: int) -> dict[str, str]:
        return {path: text_of(line, disputed, counter)}

    past = Past()
    base = past.commit(files(0, 0))
    ours = writer = past.commit(files(1, 0), base)
    for counter in range(later_commits):
        ours = past.commit(files(1, counter), ours)
    theirs = past.commit(files(2, 0), base)
    with counted_calls() as calls:
        merge = past.merge(ours, theirs)
    assert writer.short() in "".join(past.files(merge).values())
    return calls.total()


@pytest.mark.slow
@pytest.mark.parametrize(("path", "line"), [("a.yaml", "k{}: {}\n"), ("a.toml", "k{} = {}\n")])
def test_later_versions_are_parsed_only_where_they_differ(path: str, line: str) -> None:
    calls_of_a_conflict(path, line, later_commits=1)  # The first merge also imports modules.
    many = calls_of_a_conflict(path, line, later_commits=30)
    few = calls_of_a_conflict(path, line, later_commits=1)
    with counted_calls() as whole_parse:
        parse_document(path.encode(), text_of(line, 0, 0).encode())
    assert (many - few) / 29 < whole_parse.total() * 3 / 4
