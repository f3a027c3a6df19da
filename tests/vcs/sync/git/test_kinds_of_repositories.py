"""Git URLs, SHA-256 and partial clones either work, or say what to do instead."""

import os
import shlex
from collections.abc import Iterator
from functools import partial
from http.server import HTTPServer, SimpleHTTPRequestHandler
from pathlib import Path
from threading import Thread

import pytest

from pyvcs.state.remote import Git, parse_remote
from support.generators.git_histories import ENVIRON, GitHistory
from support.terminals.terminal import Terminal

pytestmark = pytest.mark.git


def person_in(folder: Path) -> Terminal:
    person = Terminal(folder)
    person.environ.update(ENVIRON)
    return person


def sh(person: Terminal, command: str) -> str:
    done = person.type_line(command)
    assert done.code == 0, done
    return done.out.strip()


def server_in(tmp_path: Path, commits: int = 2) -> GitHistory:
    server = GitHistory(tmp_path / "server")
    server.git("config", "uploadpack.allowFilter", "true")
    for number in range(commits):
        server.commit({"d/a": b"%d\n" % number}, str(number))
    return server


def follow_hint(person: Terminal, *words: str) -> None:
    """Run a command that fails, and then the last command in its hint."""
    refused = person.run(*words, check=False)
    assert refused.code != 0
    sh(person, refused.err.split("`")[-2])


def clone_as_hinted(person: Terminal, source: str) -> None:
    """Try a clone that fails, and then the address at the end of its hint."""
    person.run("clone", person.run("clone", source, check=False).err.split()[-1])


@pytest.mark.slow
@pytest.mark.parametrize("source", ["../soup.git", "../soup"])
def test_the_hint_for_a_clone_of_git_works(tmp_path: Path, source: str) -> None:
    server = server_in(tmp_path)
    server.git("clone", "--quiet", "--bare", ".", "../soup.git")
    server.git("clone", "--quiet", ".", "../soup")
    person = person_in(tmp_path / "home")
    clone_as_hinted(person, source)
    assert person.read("soup/d/a") == "1\n"


@pytest.mark.parametrize("url", ["git@host:soup", "ada@host:soup.git", "https://host/a/soup.git"])
def test_a_git_url_is_recognized_without_a_network(url: str) -> None:
    assert isinstance(parse_remote(url), Git)


@pytest.mark.slow
@pytest.mark.parametrize("line", ["-C d status", "status"])
def test_the_hint_in_a_working_tree_of_git_works(tmp_path: Path, line: str) -> None:
    person = person_in(server_in(tmp_path / "my projects").folder)
    follow_hint(person, *line.split())
    assert person.read("../server-pyvcs/d/a") == "1\n"
    assert sorted(os.listdir(person.folder)) == [".git", "d"]


@pytest.mark.slow
@pytest.mark.parametrize("name", ["origin", "work"])
def test_after_the_hint_in_a_checkout_a_push_reaches_its_host(tmp_path: Path, name: str) -> None:
    server = server_in(tmp_path)
    server.git("clone", "--quiet", "--origin", name, ".", "../soup")
    server.git("-C", "../soup", "remote", "set-url", name, "../server")
    server.git("-C", "../soup", "remote", "add", "another", "https://host/another.git")
    follow_hint(person_in(tmp_path / "soup/d"), "status")
    person = person_in(tmp_path / "soup-pyvcs")
    person.run("switch", "-c", "topic")
    person.commit("cake", {"cake": "plum\n"})
    person.run("push", "-u", "origin", "topic")
    assert sh(person, "git -C ../server show topic:cake") == "plum"


@pytest.mark.posix
@pytest.mark.parametrize(
    ("url", "address"),
    [
        ("https://ada:sesame@host/soup.git", "https://host/soup.git"),
        ("https://sesame@host/soup.git", "https://host/soup.git"),
        ("https://host/soup?private_token=sesame", "git+https://host/soup"),
        ("short:soup", "git+https://host/soup"),
        ("ssh://ada:sesame@host:22/soup", "git+ssh://ada@host:22/soup"),
        ("git@host:soup", "git@host:soup"),
        ("host:soup.git", "host:soup.git"),
        ("ada@host:soup", "git+ssh://ada@host/~/soup"),
        ("host:/srv/soup", "git+ssh://host/srv/soup"),
        ("ftp://ada:sesame@host/soup.git", None),
        ("helper::sesame", None),
    ],
)
def test_the_hint_in_a_checkout_has_a_git_address_and_no_credential(
    tmp_path: Path, url: str, address: str | None
) -> None:
    person = person_in(tmp_path)
    sh(person, f"git init && git remote add origin '{url}'")
    sh(person, "git config url.https://sesame@host/.insteadOf short:")
    hinted = shlex.split(person.run("status", check=False).err.split("`")[1])[2]
    assert hinted == (address or f"file://{tmp_path}")
    assert isinstance(parse_remote(hinted), Git)


@pytest.fixture
def web(tmp_path: Path) -> Iterator[str]:
    """The address of a web server for plain files, from which git can clone."""
    server = HTTPServer(("127.0.0.1", 0), partial(SimpleHTTPRequestHandler, directory=tmp_path))
    Thread(target=partial(server.serve_forever, 0.01)).start()
    yield f"http://127.0.0.1:{server.server_port}"
    server.shutdown()
    server.server_close()


@pytest.mark.slow
def test_git_is_suggested_if_a_web_server_is_not_pyvcs(tmp_path: Path, web: str) -> None:
    server_in(tmp_path).git("clone", "--quiet", "--bare", ".", "../soup")
    sh(person_in(tmp_path / "soup"), "git update-server-info")
    person = person_in(tmp_path / "home")
    refused = person.run("clone", f"{web}/soup", check=False)
    assert f"hint: for a git repository, write git+{web}/soup;" in refused.err
    person.run("clone", f"git+{web}/soup")
    assert person.read("soup/d/a") == "1\n"
    assert "responded with 501" in person.run("clone", f"{web}/nothing", check=False).err
    assert os.listdir(person.folder) == ["soup"]


def test_sha256_is_named_as_the_reason_and_nothing_is_left(tmp_path: Path) -> None:
    person = person_in(tmp_path / "home")
    sh(person, "git init -q --object-format=sha256 g && git -C g commit -q --allow-empty -m 1")
    sh(person, "pyvcs init ours")
    url = f"file://{person.folder}/g"
    for command in (f"clone {url} new", f"-C ours sync {url}"):
        assert "uses SHA-256" in person.run(*command.split(), check=False).err
    assert sorted(os.listdir(person.folder)) == ["g", "ours"]


def test_a_git_that_is_too_old_for_a_repository_gives_its_reason(tmp_path: Path) -> None:
    server = server_in(tmp_path)
    server.git("config", "core.repositoryFormatVersion", "1")
    server.git("config", "extensions.future", "true")
    for command in (["install-driver"],):
        done = person_in(server.folder).run("git", *command, check=False)
        assert "unknown repository extension" in done.err
