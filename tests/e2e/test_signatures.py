"""Signed commits and tags, with the real ssh-keygen."""

from __future__ import annotations

import base64
import json
import re
import shutil
import subprocess
from pathlib import Path

import pytest
from house import ROOT
from terminal import Terminal

from pyvcs import Identity, Repository
from pyvcs.state.ssh_keygen import sign, signing_key

pytestmark = pytest.mark.skipif(not shutil.which("ssh-keygen"), reason="ssh-keygen is missing")


def new_key(path: Path, kind: str = "ed25519") -> str:
    """Create a key, and return its public half."""
    size = ["-b", "1024"] if kind == "rsa" else []
    subprocess.run(["ssh-keygen", "-q", "-t", kind, *size, "-N", "", "-f", path], check=True)
    return path.with_suffix(".pub").read_text()


@pytest.fixture
def ada(tmp_path: Path) -> Terminal:
    """Ada, with a key that she trusts, and one signed commit."""
    terminal = Terminal.init(tmp_path / "ada")
    terminal.environ |= {"PYVCS_AUTHOR_EMAIL": "ada@example.org"}
    (tmp_path / "signers").write_text(f"ada@example.org {new_key(tmp_path / 'key')}")
    terminal.run("config", "--global", "user.signingKey", f"{tmp_path}/key")
    terminal.run("config", "--global", "sign.allowedSigners", f"{tmp_path}/signers")
    terminal.commit("first", {"a": "1\n"})
    return terminal


def statuses(terminal: Terminal, *words: str) -> list[str]:
    lines = terminal.run("log", "--show-signature", "--json", *words).out.splitlines()
    return [json.loads(line)["signature"]["status"] for line in lines]


def test_every_commit_of_a_person_is_signed_but_no_automatic_merge(ada: Terminal) -> None:
    for name in ("picked", "merged", "joined"):
        ada.run("switch", "-c", name, "main")
        ada.write(name, "x\n")
        ada.run("commit", "-m", name, "--author", "Ben <ben@example.org>")
    ada.run("switch", "main")
    ada.commit("second", {"a": "2\n"})
    for words in (
        "commit --amend -m 2nd",
        "cherry-pick picked",
        "revert HEAD",
        "merge merged -m m",
    ):
        ada.run(*words.split())
    ada.run("switch", "joined")
    ada.commit("fix", {"joined": "y\n"})
    for words in ("rebase main~1", "squash", "switch main"):
        ada.run(*words.split())
    assert set(statuses(ada, "--all")) == {"good"}
    ada.run("merge", "joined")
    assert "an automatic merge" in ada.run("show", "--show-signature").out


def test_a_program_signs_its_commits_but_not_the_edits_of_documents(tmp_path: Path) -> None:
    repository = Repository.init(tmp_path / "store", bare=True)
    (tmp_path / "signers").write_text(f"* {new_key(tmp_path / 'key')}")
    settings = {"user.name": "Ada", "user.email": "a@b", "user.signingKey": "../key"}
    for key, value in {**settings, "sign.allowedSigners": "../signers"}.items():
        repository.config.set(key, value)
    made = repository.commit("one", changes={"a.json": b"{}"}, author=Identity("Ben", "ben@b"))
    found = repository.verify_commit(made)
    assert found.status == "good"
    assert found.signer != "ben@b"
    with repository.document("a.json").change("two") as document:
        document["x"] = 1
    assert repository.verify_commit("main").status == "none"


@pytest.mark.parametrize(
    "line",
    ["ben@example.org", 'ada@example.org namespaces="git"', 'ada@* valid-before="20200101"'],
)
def test_a_key_counts_only_as_the_allowed_signers_say(ada: Terminal, line: str) -> None:
    ada.run("tag", "-s", "v1", "-m", "one")
    ada.write("../signers", f"{line} {ada.read('../key.pub')}")
    assert statuses(ada) == ["untrusted"]
    done = ada.run("tag", "-v", "v1", check=False)
    assert (done.code, "must include pyvcs" in done.out) == (1, True)


def test_a_key_that_is_missing_commits_nothing(ada: Terminal) -> None:
    (ada.folder.parent / "key").unlink()
    ada.write("a", "2\n")
    for words in ("commit -m two", "tag v1 -m one"):
        done = ada.run(*words.split(), check=False)
        assert (done.code, "can't sign with" in done.err) == (5, True)
    ada.run("config", "user.signingKey", "false")
    ada.run("commit", "-m", "two")
    assert statuses(ada) == ["none", "good"]
    assert ada.run("tag", "-s", "v1", "-m", "one", check=False).code == 2


def test_signatures_survive_a_clone_and_git(ada: Terminal) -> None:
    ada.run("tag", "v1", "-m", "one")
    ada.run("clone", ".", "../copy")
    ada.run("-C", "../copy", "git", "export", "../out.git")
    assert ada.type_line("git -C ../out.git fsck --strict").code == 0
    ada.run("git", "import", "../out.git", "../back")
    back = ada.at(ada.folder.parent / "back")
    back.run("fsck")
    assert back.run("tag", "--json").out == ada.run("tag", "--json").out
    assert back.run("show", "--show-signature", "v1").out.count("good signature by ada@") == 2

    assert ada.type_line("git -C ../out.git update-ref refs/tags/v2 refs/tags/v1").code == 0
    back.run("git", "import", "../out.git")
    assert "made for the tag v1" in back.run("tag", "-v", "v2", check=False).out


def armoured(blob: bytes, width: int = 70) -> bytes:
    lines = re.findall(b".{1,%d}" % width, base64.b64encode(blob))
    return b"\n".join([b"-----BEGIN SSH SIGNATURE-----", *lines, b"-----END SSH SIGNATURE-----"])


def packed(*strings: bytes) -> bytes:
    return b"".join(len(each).to_bytes(4, "big") + each for each in strings)


def unpacked(data: bytes) -> list[bytes]:
    end = 4 + int.from_bytes(data[:4], "big")
    return [data[4:end], *unpacked(data[end:])] if data else []


@pytest.mark.parametrize("kind", ["ed25519", "rsa", "ecdsa"])
def test_only_the_form_that_ssh_keygen_writes_is_good(tmp_path: Path, kind: str) -> None:
    new_key(tmp_path / "key", kind)
    good = sign(b"content", f"{tmp_path}/key")
    assert signing_key(b"content", good) is not None
    assert signing_key(b"other", good) is None
    blob = base64.b64decode(b"".join(good.split(b"\n")[1:-1]))
    magic, (key, space, _, hashed, proof) = blob[:10], unpacked(blob[10:])
    (name, *numbers), (algorithm, value) = unpacked(key), unpacked(proof)

    def form(key: bytes = key, reserved: bytes = b"", proof: bytes = proof) -> bytes:
        return armoured(magic + packed(key, space, reserved, hashed, proof))

    assert form() == good
    others = [good + b"\n", good + b"\ntext", armoured(blob, 64), good[:40], b"\xff"]
    others += [armoured(blob[:9] + b"\0" + blob[10:]), form(reserved=b"x")]
    others += [form(packed(name + b"\0", *numbers)), form(proof=packed(algorithm + b"\0", value))]
    if kind == "ed25519":
        order = 2**252 + 27742317777372353535851937790883648493
        larger = (int.from_bytes(value[32:], "little") + order).to_bytes(32, "little")
        others.append(form(proof=packed(algorithm, value[:32] + larger)))
    elif kind == "rsa":
        others.append(form(packed(name, b"\0" + numbers[0], numbers[1])))
    else:
        r, s = unpacked(value)
        others.append(form(proof=packed(algorithm, packed(b"\0" + r, s))))
    assert [other for other in others if signing_key(b"content", other)] == []


def test_names_what_git_would_have_signed(tmp_path: Path) -> None:
    terminal = Terminal(tmp_path / "project")
    terminal.type_line("git init -q; git config user.name A; git config user.email a@b; touch a")
    terminal.type_line("git add a; git commit -qm a; git config commit.gpgSign yes")
    assert "gpgSign" not in terminal.run("git", "import", ".").err
    terminal.write("a", "1\n")
    done = terminal.run("commit", "-q", "-m", "one")
    assert f"as unsigned: {terminal.run('rev-parse', 'HEAD').out[:12]};" in done.err
    assert "gpgSign" not in terminal.run("tag", "v1").err
    terminal.type_line("git config tag.gpgSign true")
    assert "as unsigned: v2;" in terminal.run("tag", "v2", "-m", "two").err


def test_the_example_of_the_page_runs(tmp_path: Path) -> None:
    page = (ROOT / "docs" / "security.md").read_text(encoding="utf-8")
    [script] = re.findall(r"## Signatures.*?```sh\n(.*?)```", page, re.DOTALL)
    terminal = Terminal.init(tmp_path / "ada")
    terminal.environ |= {"HOME": str(tmp_path), "PYVCS_AUTHOR_EMAIL": "ada@example.org"}
    (tmp_path / ".ssh").mkdir()
    new_key(tmp_path / ".ssh" / "id_ed25519")
    terminal.write("a", "1\n")
    done = [terminal.type_line(line) for line in script.splitlines()]
    assert [each for each in done if each.code] == []
    assert all("good signature by ada@example.org" in each.out for each in done[-2:])
