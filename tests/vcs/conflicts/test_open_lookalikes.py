"""A conflict about look-alikes stays open while people go on adding to its list."""

import json
import re
from pathlib import Path
from typing import Any

import pytest

from pyvcs.cli.exit_codes import CONFLICTS
from support.generators.git_histories import GitHistory
from support.marked_texts import ConflictText, parse_conflicts
from support.terminals.terminal import Terminal

OLD = [f"crow{number}=0" for number in range(40)]
"""With this many hosts, their names still identify them while one is there twice."""


class People:
    """Ann, Bob and Cid, who share a list of hosts. Tests write a host as `name=port`."""

    def __init__(self, folder: Path, *, has_records: bool) -> None:
        self._has_records = has_records
        self.ann = self._named(Terminal.init(folder / "ann"), "Ann")
        self.write(self.ann, OLD)
        self.ann.run("clone", ".", "../bob")
        self.ann.run("clone", ".", "../cid")
        self.bob = self._named(Terminal(folder / "bob"), "Bob")
        self.cid = self._named(Terminal(folder / "cid"), "Cid")

    @staticmethod
    def _named(person: Terminal, name: str) -> Terminal:
        person.environ["PYVCS_AUTHOR_NAME"] = name
        return person

    def text(self, hosts: list[str]) -> str:
        pairs = (host.split("=") for host in hosts)
        records = [{"host": name, "port": int(port)} for name, port in pairs]
        return json.dumps({"hosts": records if self._has_records else hosts}, indent=1)

    def write(self, person: Terminal, hosts: list[str]) -> None:
        person.commit("edit", {"net.json": self.text(hosts)})

    def hosts(self, person: Terminal) -> list[str]:
        items: list[Any] = json.loads(person.read("net.json"))["hosts"]
        return [f"{i['host']}={i['port']}" for i in items] if self._has_records else items

    def add(self, person: Terminal, *hosts: str) -> None:
        self.write(person, [*self.hosts(person), *hosts])

    def new_hosts(self, person: Terminal) -> list[str]:
        return sorted(host for host in self.hosts(person) if host not in OLD)

    def after_each_side(self, person: Terminal) -> list[list[str]]:
        """Return the new hosts that each side of the only conflict gives."""
        [conflict] = json.loads(person.run("conflicts", "--json", check=False).out)
        results = []
        for number in range(1, len(conflict["sides"]) + 1):
            person.run("resolve", "net.json", "--side", str(number))
            results.append(self.new_hosts(person))
            person.run("undo")
        return sorted(results)


def pull(person: Terminal, other: Terminal) -> None:
    done = person.run("sync", "--pull", "--no-stop-on-conflict", str(other.folder), check=False)
    assert done.code in (0, CONFLICTS), done


@pytest.fixture(params=["records", "strings"])
def people(request: pytest.FixtureRequest, tmp_path: Path) -> People:
    made = People(tmp_path, has_records=request.param == "records")
    made.add(made.ann, "heron=1")
    made.add(made.bob, "heron=2")
    return made


@pytest.mark.slow
@pytest.mark.parametrize(
    ("option", "kept"),
    [("--ours", ["heron=2"]), ("--theirs", ["heron=1"]), ("--both", ["heron=1", "heron=2"])],
)
def test_you_are_told_what_they_share_and_can_keep_either_or_both(
    people: People, option: str, kept: list[str]
) -> None:
    stop = people.bob.run("pull", check=False)
    assert stop.code == CONFLICTS
    assert "Ann and Bob both added items to /hosts in net.json that look alike" in stop.out
    assert '"heron"' in stop.out
    assert "--identity" not in stop.err
    _, block, _ = parse_conflicts(people.bob.read("net.json").encode())
    assert isinstance(block, ConflictText)
    assert [re.findall(rb"heron|crow|\d+", side) for side in (block.ours, block.theirs)] == [
        [b"heron", b"2"],
        [b"heron", b"1"],
    ]
    listing = people.bob.run("conflicts", check=False).out
    assert "--both" in listing
    assert "suggested" not in listing
    people.bob.run("resolve", "net.json", option)
    people.bob.run("commit", "--no-edit")
    assert people.new_hosts(people.bob) == kept


@pytest.mark.slow
def test_merge_file_names_the_value(people: People) -> None:
    people.ann.write("base.json", people.text(OLD))
    done = people.ann.run("merge-file", "net.json", "base.json", "../bob/net.json", check=False)
    assert "Both sides added items to /hosts in net.json that look alike" in done.err
    assert '"heron"' in done.err


@pytest.mark.slow
@pytest.mark.git
def test_the_git_driver_names_the_value_and_marks_only_the_two_items(
    people: People, tmp_path: Path
) -> None:
    dan = Terminal(GitHistory(tmp_path / "git").folder)
    for name, added in (("base", []), ("ours", ["heron=1"]), ("theirs", ["heron=2", "swan=3"])):
        dan.write(name, people.text(OLD + added))
    done = dan.run("git", "driver", "base", "ours", "theirs", "--path", "net.json", check=False)
    assert "both sides added items to" in done.err
    assert '"heron"' in done.err
    block = dan.read("ours").partition("<<<<<<<")[2].partition(">>>>>>>")[0]
    assert (block.count("heron"), block.count("swan"), block.count("crow")) == (2, 0, 0)


@pytest.mark.slow
def test_a_side_keeps_what_was_added_since(people: People) -> None:
    pull(people.bob, people.ann)
    people.add(people.bob, "swan=3")
    assert people.after_each_side(people.bob) == [["heron=1", "swan=3"], ["heron=2", "swan=3"]]


@pytest.mark.slow
def test_two_merges_that_find_the_same_pair_ask_once(people: People) -> None:
    pull(people.cid, people.ann)
    pull(people.cid, people.bob)
    people.add(people.cid, "loon=4")
    people.add(people.ann, "swan=3")
    pull(people.bob, people.ann)
    people.bob.commit("other file", {"note": "hi\n"})
    pull(people.bob, people.cid)
    results = people.after_each_side(people.bob)
    assert results == [["heron=1", "loon=4", "swan=3"], ["heron=2", "loon=4", "swan=3"]]


@pytest.mark.slow
def test_a_second_pair_joins_the_first(people: People) -> None:
    pull(people.bob, people.ann)
    pull(people.ann, people.bob)
    people.add(people.ann, "swan=3", "loon=1")
    people.add(people.bob, "loon=2")
    pull(people.bob, people.ann)
    results = people.after_each_side(people.bob)
    assert results == [["heron=1", "loon=1", "swan=3"], ["heron=2", "loon=2", "swan=3"]]


@pytest.mark.slow
def test_a_second_pair_is_missed_in_a_short_list_but_stays(tmp_path: Path) -> None:
    """This is a limit: with the first pair in it, the list seems to allow repeated hosts."""
    people = People(tmp_path, has_records=True)
    people.write(people.ann, OLD[:3])
    pull(people.bob, people.ann)
    for host in ("heron", "loon"):
        people.add(people.ann, f"{host}=1")
        people.add(people.bob, f"{host}=2")
        pull(people.bob, people.ann)
        pull(people.ann, people.bob)
    results = people.after_each_side(people.bob)
    assert results == [["heron=1", "loon=1", "loon=2"], ["heron=2", "loon=1", "loon=2"]]


@pytest.mark.slow
def test_no_side_drops_a_pair_that_other_people_have_added(people: People) -> None:
    pull(people.bob, people.ann)
    pull(people.cid, people.bob)
    people.add(people.cid, "swan=3", "loon=1")
    people.add(people.bob, "loon=2")
    pull(people.bob, people.cid)
    for result in people.after_each_side(people.bob):
        assert {host.partition("=")[0] for host in result} == {"heron", "loon", "swan"}


@pytest.mark.slow
def test_a_side_whose_item_was_deleted_since_does_not_delete_the_other_one(people: People) -> None:
    pull(people.bob, people.ann)
    people.bob.write("net.json", people.text(["swan=3", *OLD, "heron=2"]))
    people.bob.run("add", "net.json")  # To delete all that has arrived looks like a stale save.
    people.bob.run("commit", "-m", "edit")
    people.bob.run("resolve", "net.json", "--side", "Ann", check=False)
    assert people.new_hosts(people.bob) == ["heron=2", "swan=3"]


@pytest.mark.slow
def test_opposed_choices_lose_neither_item(people: People) -> None:
    pull(people.bob, people.ann)
    pull(people.ann, people.bob)
    for person, name in ((people.ann, "Ann"), (people.bob, "Bob")):
        person.run("resolve", "net.json", "--side", name)
        person.run("commit", "-am", "mine")
    pull(people.bob, people.ann)
    assert people.after_each_side(people.bob) == [["heron=1"], ["heron=2"]]


@pytest.mark.slow
def test_keeping_both_does_not_silently_overrule_a_choice(people: People) -> None:
    pull(people.bob, people.ann)
    pull(people.ann, people.bob)
    for person, options in ((people.ann, ["--side", "Ann"]), (people.bob, ["--both"])):
        person.run("resolve", "net.json", *options)
        person.run("commit", "-am", "mine")
    pull(people.bob, people.ann)
    assert people.new_hosts(people.bob) == ["heron=1", "heron=2"]
    assert people.after_each_side(people.bob) == [["heron=1"], ["heron=2"]]


@pytest.mark.slow
@pytest.mark.parametrize("options", [["--both"], ["--side", "Bob"]])
def test_an_answer_is_refused_if_a_new_item_took_the_place_of_one_that_it_keeps(
    people: People, options: list[str]
) -> None:
    pull(people.bob, people.ann)
    people.write(people.bob, [*OLD, "heron=1", "swan=3"])
    assert people.bob.run("resolve", "net.json", *options, check=False).code == CONFLICTS
    assert people.new_hosts(people.bob) == ["heron=1", "swan=3"]


@pytest.mark.slow
def test_keeping_both_keeps_what_was_added_since(people: People) -> None:
    pull(people.bob, people.ann)
    people.add(people.bob, "swan=3")
    people.bob.run("resolve", "net.json", "--both")
    assert people.new_hosts(people.bob) == ["heron=1", "heron=2", "swan=3"]


@pytest.mark.slow
def test_a_long_list_is_described_by_the_items_that_differ(people: People) -> None:
    people.write(people.ann, [*OLD, "heron=0"])
    pull(people.bob, people.ann)
    listing = people.bob.run("conflicts", check=False).out.splitlines()
    sides = [line for line in listing if line.startswith(("  base:", "  ours:", "  theirs:"))]
    assert [line.split()[1] for line in sides] == ["adds", "adds"]
    assert all("heron" in line and OLD[0].partition("=")[0] not in line for line in sides)
