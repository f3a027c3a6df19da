"""Names and contents from others stay data, in each program and loader that gets them."""

import re
import threading
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path

import pytest

from support.terminals.terminal import Terminal

pytestmark = pytest.mark.posix

NAME = "a'$(touch ran)'.x&touch ran"


@pytest.fixture
def me(tmp_path: Path) -> Terminal:
    return Terminal.init(tmp_path / "me")


@pytest.mark.slow
def test_a_merge_tool_never_sees_the_name_of_the_file(me: Terminal) -> None:
    """Guard: A merge tool gets fixed names in a private folder."""
    me.commit("base", {NAME: "1\n"})
    me.run("switch", "-c", "other")
    me.commit("theirs", {NAME: "2\n"})
    me.run("switch", "main")
    me.commit("ours", {NAME: "3\n"})
    me.run("merge", "other", check=False)
    me.run("resolve", NAME, "--tool", 'basename "$OURS" > "$MERGED"')
    assert me.read(NAME) == "ours\n"


def test_an_editor_gets_names_only_in_its_file(me: Terminal) -> None:
    """Guard: An editor gets names only in a file."""
    me.write("../editor", 'echo "$@" > ../arguments; cp "$1" ../text; echo message > "$1"')
    me.environ["PYVCS_EDITOR"] = "sh ../editor"
    me.write(NAME, "1")
    me.run("commit", "-A")
    assert "touch ran" in me.read("../text")
    assert re.fullmatch(r".*/pyvcs-\w+/message\.txt\n", me.read("../arguments"))


@pytest.mark.parametrize("form", ["--short", "--porcelain"])
def test_status_escapes_the_name_of_a_branch(me: Terminal, form: str) -> None:
    me.commit("first", {"a": "1"})
    me.run("switch", "-c", "a\x9b2J\u202e")
    assert me.run("status", form, "-b").out == "## a\\x9b2J\\u202e\n"


@pytest.mark.slow
def test_the_command_imports_no_module_of_the_working_tree(me: Terminal) -> None:
    """Guard: The command `pyvcs` imports nothing from the working tree."""
    for module in ("click", "pyvcs", "blake3", "sitecustomize"):
        me.write(f"{module}.py", "open('ran', 'w')")
    assert me.type_line("env pyvcs status").code == 0
    assert not (me.folder / "ran").exists()


def test_a_yaml_tag_constructs_nothing(me: Terminal) -> None:
    """Guard: YAML, JSON and TOML are read as plain data."""
    tag = "run: !!python/object/apply:os.system [touch ran]\n"
    for side, (a, b) in {"base": (1, 1), "ours": (2, 1), "theirs": (1, 2)}.items():
        me.write(f"{side}.yaml", f"a: {a}\n{tag}b: {b}\n")
    assert tag in me.run("merge-file", "ours.yaml", "base.yaml", "theirs.yaml", check=False).out
    assert not (me.folder / "ran").exists()


@pytest.mark.slow
@pytest.mark.parametrize("paths", [["/"], ["/store", "/store/"]])
def test_a_token_follows_no_redirect(me: Terminal, paths: list[str]) -> None:
    """Guard: pyvcs follows no redirect, and only tries your address again with a final slash."""
    requests = []

    class Redirecting(BaseHTTPRequestHandler):
        def do_POST(self) -> None:
            requests.append((self.path, self.headers["Authorization"]))
            self.send_response(307)
            self.send_header("Location", "/elsewhere")
            self.send_header("Content-Length", "0")
            self.end_headers()
            self.rfile.read()  # Closing with unread bytes would reset the connection.

    with HTTPServer(("127.0.0.1", 0), Redirecting) as server:
        me.run("remote", "add", "origin", f"http://127.0.0.1:{server.server_port}{paths[0]}")
        me.run("config", "remote.origin.token", "sesame")
        threading.Thread(target=server.serve_forever, args=[0.01], daemon=True).start()
        refusal = me.run("sync", check=False)
        server.shutdown()
    assert "307" in refusal.err
    assert requests == [(path, "Bearer sesame") for path in paths]
