"""A new secret is committed only if you name it, and no update makes it a tracked file.

A commit stops at a new secret, instead of skipping it. In real projects, most such files are test
keys, and a commit without them gives broken clones.
"""

from pathlib import Path

import pytest

from support.terminals.terminal import Terminal

BODY = "A" * 64
KEY = f"-----BEGIN OPENSSH PRIVATE KEY-----\n{BODY}\n"


@pytest.fixture
def ann(tmp_path: Path) -> Terminal:
    ann = Terminal.init(tmp_path / "ann")
    ann.commit("first", {"list": "milk\n"})
    return ann


def commit_by_name(person: Terminal, name: str, content: str) -> None:
    person.write(name, content)
    person.run("commit", "-m", "by name", name)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("name", "content"),
    [
        ("deep/.env.local", "A=1\n"),
        (".env~", "A=1\n"),
        ("#.env#", "A=1\n"),
        (".env-live", "A=1\n"),
        (".env_2", "A=1\n"),
        ("ID_RSA", "in any format\n"),
        ("host.bak", KEY),
        ("old", f"-----BEGIN RSA PRIVATE KEY-----\r\nProc-Type: 4,ENCRYPTED\r\n\r\n{BODY}"),
        ("account.json", f'{{"private_key": "-----BEGIN PRIVATE KEY-----\\n{BODY}\\n"}}'),
        ("values.yaml", f"key: |\n  -----BEGIN EC PRIVATE KEY-----\n  {BODY}\n"),
        ("keys.txt", f"# created today\nAGE-SECRET-KEY-1{BODY}\n"),
        ("putty", "PuTTY-User-Key-File-3: ssh-ed25519\r\nEncryption: none\r\n"),
        ("ta", f"#\n-----BEGIN OpenVPN Static key V1-----\n{BODY}\n"),
        ("ssh2", f'---- BEGIN SSH2 ENCRYPTED PRIVATE KEY ----\nComment: "ann"\n{BODY}\n'),
        ("minisign", f"untrusted comment: minisign encrypted secret key\n{BODY}\n"),
        ("signify", f"untrusted comment: signify secret key\n{BODY}\n"),
        ("pgp.asc", f"-----BEGIN PGP PRIVATE KEY BLOCK-----\n\n{BODY}\n"),
        ("master.key", "0123abcd\n"),
        ("notepad.key", "\ufeff0123abcd\r\n"),
        ("mongo.key", f"{BODY}\n{BODY}\n"),
        ("begun.pem", "-----BEGIN PRIVATE KEY-----\n"),
        ("not written yet.pem", ""),
    ],
)
def test_a_secret_needs_to_be_named(ann: Terminal, name: str, content: str) -> None:
    refused = ann.commit("second", {name: content, "list": "tea\n"}, check=False)
    assert refused.code == 10
    assert name not in refused.err.partition("hint:")[2]  # You can't paste it by mistake.
    assert f"  {name} (may contain passwords" in refused.err
    done = ann.run("commit", "-m", "add", name)
    assert "1 file added" in done.out
    assert f"may publish passwords or private keys: {name}\n" in done.err
    assert ann.commit("an edit", {name: content + "\n"}).err == ""


@pytest.mark.parametrize(
    ("name", "content"),
    [
        (".env.example", "A=\n"),
        (".env-example", "A=\n"),
        (".env_sample", "A=\n"),
        (".envrc", "use nix\n"),
        (".env/lib/x.py", "pass\n"),
        ("id_rsa.pub", f"ssh-rsa {BODY}\n"),
        ("Talk.key", "PK\3\4slides"),
        ("fullchain.pem", f"-----BEGIN CERTIFICATE-----\n{BODY}\n"),
        ("README", "-----BEGIN PRIVATE KEY-----\n...\n"),
    ],
)
def test_other_files_are_no_secrets(ann: Terminal, name: str, content: str) -> None:
    assert ann.commit("second", {name: content}).err == ""


@pytest.mark.slow
@pytest.mark.posix
@pytest.mark.parametrize(
    "line", ["commit -Am all *", "commit -m all *", "add *", "commit -Am all list keys/*"]
)
def test_the_star_of_a_shell_names_no_secret(ann: Terminal, line: str) -> None:
    """Law: A shell's `*` that stands for several paths never counts as naming a secret."""
    folder = "keys/" if "keys" in line else ""
    for name in ("id_rsa", "id_rsa.pub"):
        ann.write(folder + name, "new\n")
    refused = ann.type_line(f"sh -c 'pyvcs {line}'")
    assert refused.code == 10
    assert "id_rsa (may contain passwords" in refused.err
    assert ann.run("ls-files").out == "list\n"


@pytest.mark.parametrize("command", [["commit", "-Am", "all"], ["add"]], ids=["commit", "add"])
@pytest.mark.parametrize(
    ("typed", "wanted"),
    [
        ("alone/id_rsa", "alone/id_rsa"),
        ("id_rsa list", "id_rsa"),
        ("--force alone id_rsa list plan", "alone/id_rsa id_rsa plan"),
        ("app/.env app/a app/b", "app/.env app/a app/b"),
        ("app/a app/b", "app/a app/b"),
    ],
)
def test_you_can_still_name_a_secret_and_a_star_takes_no_hidden_file(
    ann: Terminal, command: list[str], typed: str, wanted: str
) -> None:
    has_app = "app" in typed
    for name in ("app/.env", "app/a", "app/b") if has_app else ("alone/id_rsa", "id_rsa", "plan"):
        ann.write(name, "new\n")
    ann.run(*command, *typed.split())
    assert set(ann.run("ls-files").out.split()) == {"list", *wanted.split()}


def test_a_key_that_powershell_has_written_is_a_secret(ann: Terminal) -> None:
    (ann.folder / "deploy").write_text(KEY, encoding="utf-16")
    assert "deploy (may contain passwords" in ann.run("status").out


@pytest.mark.slow
def test_force_takes_all_secrets_below_the_paths_but_no_ignored_one(ann: Terminal) -> None:
    keys = {f"tests/{number}.key": KEY for number in range(9)}
    refused = ann.commit("all", {**keys, "web/.env": "PASSWORD=hunter2\n"}, check=False)
    assert "web/.env" in refused.err
    assert "web/.env" in ann.run("status").out
    assert "9 files added" in ann.run("commit", "-Am", "keys", "--force", "tests").out
    ann.write(".gitignore", ".env\n")
    ann.run("commit", "-A", "-m", "the rest", "--force")
    assert "hunter2" not in ann.run("log", "-p").out


@pytest.mark.slow
def test_the_stop_also_lists_a_secret_in_a_bare_repository(ann: Terminal) -> None:
    ann.run("init", "--bare", "hub")
    assert "  hub/.env (" in ann.commit("all", {"hub/.env": "A=1\n"}, check=False).err
    assert "private keys: hub/.env" in ann.run("commit", "-A", "-m", "all", "--force").err


def test_what_no_commit_takes_is_no_change(ann: Terminal) -> None:
    ann.write(".env", "A=1\n")
    assert ann.run("status", "--porcelain").out == ""


@pytest.mark.slow
def test_only_an_exception_of_this_machine_allows_secrets(ann: Terminal) -> None:
    rules = {".gitignore": "!.env\n", ".pyvcs/exclude": "!/tests/**\n"}
    ann.commit("second", {**rules, ".env": "A=1\n", "tests/keys/id_rsa": KEY}, check=False)
    ann.run("commit", "-Am", "keys", "tests")
    assert ann.run("cat", "main:tests/keys/id_rsa").out == KEY
    assert ann.run("cat", "main:.env", check=False).code != 0


@pytest.mark.slow
@pytest.mark.parametrize(
    ("old", "new", "content", "is_taken"),
    [
        ("old.key", "new.key", KEY, True),
        (".env", "app/.env", "A=1\n", True),
        (".env.defaults", ".env", "A=\n", False),
        ("tls.key.example", "tls.key", "changeme\n", False),
        (".keep", "tls.key", "", False),
    ],
)
def test_a_committed_secret_may_move_but_no_template_becomes_one(
    ann: Terminal, old: str, new: str, content: str, is_taken: bool
) -> None:
    commit_by_name(ann, old, content)
    (ann.folder / old).unlink()
    ann.commit("move", {new: content, "list": "tea\n"}, check=False)
    assert (ann.run("cat", f"main:{new}", check=False).code == 0) == is_taken


@pytest.mark.slow
def test_an_equal_incoming_secret_does_not_publish_your_later_edits(ann: Terminal) -> None:
    ann.run("clone", ".", "../ben")
    ben = ann.at(ann.folder.parent / "ben")
    commit_by_name(ann, ".env", "PASSWORD=\n")
    ben.write(".env", "PASSWORD=\n")
    assert "in the way: .env" in ben.run("sync", check=False).err
    assert "you don't track would be overwritten: '.env'" in ben.run("merge", check=False).err
    ben.commit("second", {".env": "PASSWORD=hunter2\n", "list": "tea\n"}, check=False)
    assert "hunter2" not in ben.run("log", "-p").out


@pytest.mark.slow
@pytest.mark.parametrize("join", ["sync ../ann", "watch ../ann --once"])
def test_if_you_join_with_a_copy_an_equal_key_stops_nothing(ann: Terminal, join: str) -> None:
    commit_by_name(ann, "tls.key", KEY)
    ben = Terminal.init(ann.folder.parent / "ben")
    ben.write("tls.key", KEY)
    ben.run(*join.split())
    assert ben.read("list") == "milk\n"
    assert "the working tree is clean" in ben.run("status").out


@pytest.mark.slow
def test_if_you_join_with_another_key_it_is_neither_merged_nor_sent(ann: Terminal) -> None:
    commit_by_name(ann, ".env", "HOST=a\n")
    ben = Terminal.init(ann.folder.parent / "ben")
    ben.write(".env", "HOST=a\nPASSWORD=hunter2\n")
    assert "in the way: .env" in ben.run("sync", "../ann", check=False).err
    assert ben.run("commit", "-A", "-m", "mine", check=False).code != 0
