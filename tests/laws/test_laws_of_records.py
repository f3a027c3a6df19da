"""Each format that holds records, against each law, on replicas that sync in a random order.

A new format is a line in `FORMATS`, and a new law a function in `LAWS`. Each cell must hold.
"""

import csv
import json
import tomllib
from collections.abc import Callable, Iterable, Iterator
from dataclasses import dataclass, replace
from random import Random

import pytest
import yaml

from pyvcs.conflicts.open_conflicts import conflicts_in_commit
from pyvcs.merge import merge_json
from pyvcs.merge.conflicts.conflict import OpenConflict
from pyvcs.merge.conflicts.value_hunks import KINDS_THAT_HIDE_NOTHING
from pyvcs.merge.result import ConflictKind
from pyvcs.objects.clock import REPLICA_BYTES, new_replica_id
from pyvcs.queries.commit_files import read_file
from support.replication.replicas import Team, pull_from, settle, tips
from support.sample_sizes import sweep
from support.seeds import seed_range

Records = dict[str, str]
"""The note of each record by its id, in the order of the file."""


@dataclass(frozen=True)
class Format:
    """A file of records. `rule` is a merge rule for the value at `pointer`, which holds them.

    Unless the format `has_ids`, a new record in the place of a deleted one may be an edit of it. If
    another replica seems to have moved the old one, you get a review, which hides nothing.
    """

    path: str
    write: Callable[[Records], str]
    read: Callable[[str], Iterable[dict[str, str]]]
    pointer: str = ""
    rule: str = ""
    has_ids: bool = True

    def rules_file(self) -> dict[str, bytes]:
        place = f'[[file.place]]\npointer = "{self.pointer}"\n{self.rule}\n'
        text = f'version = 1\n[[file]]\npath = "{self.path}"\n{place}'
        return {".pyvcs.toml": text.encode()} if self.rule else {}


def each_as(template: str, header: str = "") -> Callable[[Records], str]:
    return lambda records: header + "".join(template % record for record in records.items())


def write_list(records: Records) -> str:
    return json.dumps([{"id": key, "note": note} for key, note in records.items()], indent=1)


def with_ids_in(field: str, form: Format) -> Format:
    """Return a format whose records have their ids in a field that pyvcs doesn't know as one."""
    return replace(
        form,
        write=lambda records: form.write(records).replace("id", field),
        read=lambda text: form.read(text.replace(field, "id")),
        has_ids=False,
    )


def write_strings(records: Records) -> str:
    return json.dumps([f"{key} {note}" for key, note in records.items()], indent=1)


def read_strings(text: str) -> Iterator[dict[str, str]]:
    for key, note in map(str.split, json.loads(text)):
        yield {"id": key, "note": note}


def write_object(records: Records) -> str:
    return json.dumps({key: {"note": note} for key, note in records.items()}, indent=1)


def read_object(text: str) -> Iterator[dict[str, str]]:
    for key, members in json.loads(text, object_pairs_hook=list):  # keeps a repeated key
        yield dict(members, id=key)


def read_manifests(text: str) -> Iterator[dict[str, str]]:
    for document in yaml.load_all(text, yaml.CSafeLoader):
        yield dict(document["data"], id=document["metadata"]["name"])


MANIFEST = "---\napiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: %s\ndata:\n  note: %s\n"
JSON_LIST = Format("a.json", write_list, json.loads)
YAML_LIST = Format(
    "a.yaml", each_as("- id: %s\n  note: %s\n"), lambda text: yaml.load(text, yaml.CSafeLoader)
)
CSV = Format(
    "a.csv", each_as("%s,%s\n", "id,note\n"), lambda text: csv.DictReader(text.splitlines())
)

FORMATS = {
    "JSON list": JSON_LIST,
    "JSON list with names": with_ids_in("name", JSON_LIST),
    "JSON list without ids": with_ids_in("code", JSON_LIST),
    "JSON list of strings": Format("a.json", write_strings, read_strings),
    "YAML list": YAML_LIST,
    "YAML list without ids": with_ids_in("code", YAML_LIST),
    "TOML list": Format(
        "a.toml",
        each_as('[[items]]\nid = "%s"\nnote = "%s"\n\n'),
        lambda text: tomllib.loads(text)["items"],
        pointer="/items",
    ),
    "object": Format("a.json", write_object, read_object),
    "Kubernetes": Format("a.yaml", each_as(MANIFEST), read_manifests),
    "JSON Lines": Format(
        "a.jsonl",
        each_as('{"id": "%s", "note": "%s"}\n'),
        lambda text: map(json.loads, text.splitlines()),
    ),
    "CSV": CSV,
    "CSV with a key": replace(CSV, rule='identity = "id"'),
}


class Story:
    """Three to five people who share a file. Each record has one owner, who alone changes it.

    So `expected`, which has everybody's changes, doesn't depend on the order of the syncs.
    """

    def __init__(self, form: Format, seed: int, rounds: int = 5) -> None:
        self._format, self._random, self._rounds = form, Random(seed), rounds
        self._people = range(3 + seed % 3)
        self._team = Team(len(self._people))
        for replica in self._team.replicas:  # Its id is in its commits, whose ids order a merge.
            replica.id = new_replica_id(self._random.randbytes(REPLICA_BYTES))
        owners = [*self._people] * 3
        self._owners = {self._word(): person for person in owners}
        self.expected = {key: self._word() for key in self._owners}
        self._team.commit(0, {form.path: form.write(self.expected).encode(), **form.rules_file()})
        settle(self._team.replicas)

    def add(self, person: int) -> None:
        key = self._word()
        self._owners[key] = person
        self.expected[key] = self._word()
        self._commit(person, key, self.expected[key])

    def edit(self, person: int) -> None:
        key = self._random.choice(self._owned_by(person))
        self.expected[key] = self._word()
        self._commit(person, key, self.expected[key])

    def delete(self, person: int) -> None:
        if len(owned := self._owned_by(person)) > 1:
            key = self._random.choice(owned)
            del self.expected[key]
            self._commit(person, key, None)

    def dispute(self, ours: str | None, theirs: str, key: str = "") -> str:
        """Let two people change a record, by default a random one. Return its id.

        From then on, it has no owner.
        """
        key = key or self._random.choice(list(self.expected))
        del self.expected[key]
        self._commit(0, key, ours)
        self._commit(1, key, theirs)
        pull_from(*self._team.replicas[:2])
        return key

    def play(self, *changes: Callable[[int], None]) -> None:
        """In each round, everybody makes a change, and some pull. In the end, all must agree."""
        replicas = self._team.replicas
        for _ in range(self._rounds):
            for person in self._random.sample(self._people, len(self._people)):
                self._random.choice(changes)(person)
            for _ in self._people:
                pull_from(*self._random.sample(replicas, 2))
        settle(replicas)
        assert len(set(tips(replicas))) == 1

    def records(self, person: int = 0, *, without: str = "") -> Records:
        """Return the records in someone's file, which must have each id once."""
        text = read_file(self._team.replicas[person], "main", self._format.path).decode()
        records = list(self._format.read(text))
        assert len({record["id"] for record in records}) == len(records), text
        return {record["id"]: record["note"] for record in records if record["id"] != without}

    def conflicts(self) -> list[OpenConflict]:
        return list(conflicts_in_commit(self._team.replicas[0]))

    def disputes(self) -> list[bytes]:
        """Return the joined sides of each conflict, except those that only ask about a position."""
        left_out = (ConflictKind.ORDER,) if self._format.has_ids else KINDS_THAT_HIDE_NOTHING
        conflicts = (each for each in self.conflicts() if each.kind not in left_out)
        return [b"".join(conflict.hunk.contents) for conflict in conflicts]

    def only_dispute(self) -> bytes:
        disputes = self.disputes()
        assert len(disputes) == 1
        return disputes[0]

    def _commit(self, person: int, key: str, note: str | None) -> None:
        """Set the note of a record, or delete the record if that is None."""
        records = self.records(person)
        if note is None:
            assert key in records
            del records[key]
        else:
            records[key] = note
        self._team.commit(person, {self._format.path: self._format.write(records).encode()})

    def _owned_by(self, person: int) -> list[str]:
        return [key for key in self.expected if self._owners[key] == person]

    def _word(self) -> str:
        return f"w{self._random.getrandbits(48):012x}"


def additions_arrive_without_a_conflict(story: Story) -> None:
    story.play(story.add)
    assert story.records() == story.expected
    assert not story.conflicts()


def additions_arrive_around_an_open_conflict(story: Story) -> None:
    first = next(iter(story.expected))
    story.dispute("tea", "soup", key=first)
    story.play(story.add)
    assert story.records(without=first) == story.expected
    assert len(story.conflicts()) == 1


def edits_of_different_records_arrive(story: Story) -> None:
    story.play(story.edit)
    assert story.records() == story.expected
    assert not story.conflicts()


def deleted_records_stay_deleted(story: Story) -> None:
    story.play(story.add, story.edit, story.delete)
    assert story.records() == story.expected
    assert not story.disputes()


def deletion_against_an_edit_asks(story: Story) -> None:
    disputed = story.dispute(None, "soup")
    story.play(story.add, story.edit, story.delete)
    assert story.records(without=disputed) == story.expected
    sides = story.only_dispute()
    assert b"soup" in sides


def open_conflict_hides_no_other_change(story: Story) -> None:
    disputed = story.dispute("tea", "soup")
    story.play(story.add, story.edit, story.delete)
    assert story.records(without=disputed) == story.expected
    sides = story.only_dispute()
    assert b"tea" in sides
    assert b"soup" in sides


Law = Callable[[Story], None]

LAWS: list[Law] = [
    additions_arrive_without_a_conflict,
    additions_arrive_around_an_open_conflict,
    edits_of_different_records_arrive,
    deleted_records_stay_deleted,
    deletion_against_an_edit_asks,
    open_conflict_hides_no_other_change,
]


each_team_size = pytest.mark.parametrize("seed", sweep(seed_range(3), quick=1))
"""Checks a law with three, four and five replicas in turn."""


@pytest.mark.slow
@pytest.mark.parametrize("name", FORMATS)
def test_records_merge_around_a_conflict_in_a_short_story(name: str) -> None:
    open_conflict_hides_no_other_change(Story(FORMATS[name], seed=0, rounds=2))


@pytest.mark.slow
@pytest.mark.parametrize("law", LAWS)
@pytest.mark.parametrize("name", FORMATS)
@each_team_size
def test_each_format_keeps_each_law(name: str, law: Law, seed: int) -> None:
    """Law: If people add, edit or delete different records, everybody gets each of these changes
    once. An open conflict about another record hides none of them.

    The law covers the lists and objects of documents, JSON Lines and tables, in whichever order the
    replicas sync. A record without an id needs a string that no other record has. If you add such a
    record where you delete another, that can count as an edit. You still get a conflict if the rows
    of a table seem to depend on each other.
    """
    law(Story(FORMATS[name], seed))


@pytest.mark.slow
@pytest.mark.parametrize("name", ["JSON list", "JSON Lines", "CSV", "CSV with a key"])
@pytest.mark.parametrize(
    "law", [additions_arrive_without_a_conflict, additions_arrive_around_an_open_conflict]
)
@each_team_size
def test_additions_to_a_strict_ledger_arrive_if_it_is_appended(
    name: str, law: Law, seed: int
) -> None:
    form = FORMATS[name]
    law(Story(replace(form, rule=f'{form.rule}\nstrict = true\norder = "appended"'), seed))


@pytest.mark.parametrize(
    ("field", "kinds"), [("id", []), ("name", ["review"]), ("code", ["review"])]
)
def test_without_ids_a_move_against_a_deletion_can_need_a_review(
    field: str, kinds: list[str]
) -> None:
    """This is why a format without ids may have reviews. Stories only rarely lead to one."""
    base, ours, theirs = ([{field: key} for key in keys] for keys in ("abcd", "adbc", "abcxy"))
    merged = merge_json(base=base, ours=ours, theirs=theirs)
    assert [conflict.kind for conflict in merged.conflicts] == ["value/delete", *kinds]
    assert merged.shown == [*ours, *theirs[3:]]
    assert merged.take("theirs") == theirs
