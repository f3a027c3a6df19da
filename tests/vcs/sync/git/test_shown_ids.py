"""In a clone from git, messages show git's id of a commit, while your data keeps what you wrote.

cli/output.py replaces our ids in all text for people. If `Oid` chose the id, hooks and stored
messages would depend on your remotes.
"""

import json
import re
import shlex
import shutil
from pathlib import Path
from typing import Any

import httpx
import pytest

from pyvcs.find_replica import find_replica
from support.generators.git_histories import GitHistory
from support.replication.servers import new_token, serving
from support.terminals.terminal import Terminal

pytestmark = [pytest.mark.git, pytest.mark.slow]


def own_id(ann: Terminal, revision: str) -> str:
    return ann.run("rev-parse", revision).out.strip()


def git_id(ann: Terminal, revision: str) -> str:
    return ann.run("rev-parse", "--git", "--short", revision).out.strip()


@pytest.fixture(scope="module")
def template(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """Return a clone in which `main` and `topic` conflict. Both mention our id of `first`."""
    folder = tmp_path_factory.mktemp("ids")
    host = GitHistory(folder / "host")
    host.commit({"text": b"base\n", "a.json": b'{"built": "base"}'})
    ann = Terminal(folder / "ann")
    ann.run("clone", host.folder.as_uri(), ".")
    ann.run("tag", "first")
    ann.run("branch", "topic")
    for branch in ("topic", "main"):
        ann.run("switch", branch)
        text = f"from {own_id(ann, 'first')[:12]} on {branch}"
        ann.commit(text, {"text": f"{text}\n", "a.json": json.dumps({"built": text})})
    return ann.folder


@pytest.fixture
def ann(template: Path, tmp_path: Path) -> Terminal:
    return Terminal(shutil.copytree(template, tmp_path / "ann"))


def last_output(ann: Terminal, commands: str) -> str:
    """Run commands that are separated by semicolons, and return all that the last one prints."""
    for command in commands.split(";"):
        done = ann.run(*shlex.split(command), check=False)
    return done.out + done.err


@pytest.mark.parametrize(
    ("commands", "revision"),
    [
        ("reset --hard first; commit --amend -m other", "first"),
        ("blame main -- missing", "main"),
        ("show main~5", "first"),
        ("heads", "main"),
        ("branch -v", "main"),
        ("merge topic; conflicts", "topic"),
        ("rebase topic; status", "main"),
        ("revert main; undo", "main"),
        ("revert main; op log", "main"),
        ("rm text; stash; stash list", "main"),
        ("switch --detach topic; branch -D topic; switch main", "topic"),
    ],
)
def test_messages_show_the_id_of_the_log(ann: Terminal, commands: str, revision: str) -> None:
    own, in_git = own_id(ann, revision)[:12], git_id(ann, revision)
    output = last_output(ann, commands)
    assert in_git in output
    assert own not in output


@pytest.mark.parametrize(
    "commands",
    [
        # contents, diffs and values
        "cat main:text",
        "blame text",
        "blame a.json --pointer /built",
        "diff topic",
        "show",
        "reset first; add -p",
        "merge topic; conflicts text",
        "merge topic; conflicts a.json",
        "merge topic; conflicts --json",
        # messages
        "log --oneline",
        "log --json",
        "heads",
        "branch -v",
        "reset --hard topic",
        "rebase topic",
        "rebase topic; status",
        "revert main",
        "commit --amend -m 'from ID on'",
        "undo",
        "op log",
        "tag v1 first -m 'from ID on'; show v1",
        "rm text; stash",
        "rm text; stash -m 'from ID on'",
        # names and settings
        "mv text 'from ID on'",
        "config user.name 'from ID on'; config user.name",
    ],
)
def test_an_id_in_your_data_is_printed_as_it_is(ann: Terminal, commands: str) -> None:
    own = own_id(ann, "first")[:12]
    output = last_output(ann, commands.replace("ID", own))
    assert set(re.findall(r"from (\w+) on", output)) == {own}


@pytest.mark.parametrize("pattern", ["ID", "backup-ID", "builds/ID", "ID.1"])
def test_a_tag_that_is_named_after_an_id_keeps_its_name(ann: Terminal, pattern: str) -> None:
    name = pattern.replace("ID", own_id(ann, "first")[:12])
    assert f"{git_id(ann, 'main')} as {name}" in ann.run("tag", name).out


def test_a_server_translates_its_errors_but_reveals_no_hidden_commit(ann: Terminal) -> None:
    replica = find_replica(str(ann.folder))
    headers = {"authorization": f"Bearer {new_token(replica)}"}
    with serving(replica) as url, httpx.Client(base_url=f"{url}api/", headers=headers) as client:
        assert git_id(ann, "main") in client.get("blame/missing").json()["error"]
        edit = {"id": "edit", "rev": own_id(ann, "main"), "patch": []}
        assert git_id(ann, "main") in client.post("documents/b.json", json=edit).json()["error"]
        hidden = own_id(ann, "topic")[:12]
        assert hidden in client.get(f"files/{hidden}").json()["error"]


@pytest.mark.needs("chromium")
def test_pages_show_the_id_of_the_log(ann: Terminal, browser: Any) -> None:
    from support.browsers import Person, expect

    own, in_git = own_id(ann, "topic"), git_id(ann, "topic")
    with serving(find_replica(str(ann.folder)), owner_token="owner") as url:
        person = Person(browser, url, "owner")
        main = person.page.get_by_role("main")
        for view in ("history?rev=", "commit/", "blame/text?rev=", "tree/missing?rev="):
            person.go(f"#/{view}{own}")
            expect(main).to_contain_text(in_git)
            expect(main).not_to_contain_text(own[:12])
        person.go(f"#/compare?rev={own}")
        expect(main.get_by_label("To")).to_have_value(in_git)
        main.get_by_label("From").fill(git_id(ann, "first"))
        main.get_by_role("button", name="Compare").click()
        expect(main).to_contain_text(f"from {own_id(ann, 'first')[:12]} on topic")
        person.context.close()
