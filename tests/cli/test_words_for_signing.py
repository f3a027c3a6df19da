"""Git's settings and options for signatures do what they do in git, or are refused with a hint."""

from pathlib import Path

import pytest

from support.signers import SIGNING_MARKS, new_key, run, statuses
from support.terminals.terminal import Terminal

pytestmark = SIGNING_MARKS


@pytest.fixture
def ada(tmp_path: Path) -> Terminal:
    return Terminal.init(tmp_path / "ada")


@pytest.mark.slow
def test_the_case_of_the_keys_does_not_matter(ada: Terminal, tmp_path: Path) -> None:
    ada.environ["HOME"] = str(tmp_path)
    ada.write("../signers", f"ada@example.org {new_key(tmp_path / 'key')}\n")
    settings = ["commit.gpgsign true", "USER.SIGNINGKEY ~/key", "GPG.Format ssh"]
    settings += ["gpg.ssh.allowedsignersfile ../signers"]
    assert run(ada, *(f"config --global {each}" for each in settings)) == ""
    ada.commit("signed", {"a": "1\n"})
    run(ada, "config Commit.GpgSign false")
    ada.commit("unsigned", {"a": "2\n"})
    assert statuses(ada) == "NG"
    run(ada, "config --unset commit.gpgSign")
    assert run(ada, "config commit.GPGSIGN") == "true\n"


@pytest.mark.slow
@pytest.mark.parametrize(
    "setting",
    [
        "commit.gpgsign maybe",
        "gpg.format openpgp",
        "gpg.FORMAT x509",
        "gpg.ssh.program op-ssh-sign",
        "gpg.ssh.revocationFile /revoked",
        "merge.verifySignatures true",
        "tag.gpgSign true",
        "tag.gpgsign true",
    ],
)
def test_a_setting_that_would_be_ignored_is_refused(ada: Terminal, setting: str) -> None:
    key, value = setting.split()
    done = ada.run("config", key, value, check=False)
    assert (done.code != 0, key in done.err, "hint: " in done.err) == (True, True, True)
    assert run(ada, "config --list") == ""


@pytest.mark.slow
def test_a_stored_list_of_revoked_keys_is_not_ignored(ada: Terminal, tmp_path: Path) -> None:
    ada.write("../signers", f"ada@example.org {new_key(tmp_path / 'key')}\n")
    run(ada, "config commit.gpgSign true", f"config user.signingKey {tmp_path}/key")
    run(ada, "config gpg.ssh.allowedSignersFile ../signers")
    ada.commit("signed", {"a": "1\n"})
    ada.write("../ada-config/pyvcs/config.toml", "gpg.ssh.revocationFile = '/revoked'\n")
    unset = "config --unset gpg.ssh.revocationFile"
    assert unset in run(ada, "log --format=%G?", check=False)
    assert unset in ada.commit("next", {"a": "2\n"}, check=False).err
    run(ada, f"{unset} --global")
    assert statuses(ada) == "G"


@pytest.mark.slow
@pytest.mark.parametrize(
    ("key", "reason"),
    [
        ("", "user.signingKey is not set"),
        ("3AA5C34371567BD2", "OpenPGP"),
        ("0x3AA5C34371567BD2!", "OpenPGP"),
        ("12345678", "OpenPGP"),
        ("ada@example.org", "OpenPGP"),
        ("keys/ada", "must be a full path"),
    ],
)
def test_a_key_that_is_no_ssh_key_gets_a_hint(ada: Terminal, key: str, reason: str) -> None:
    run(ada, "config commit.gpgSign true", f"config user.signingKey '{key}'")
    error = ada.commit("first", {"a": "1\n"}, check=False).err
    assert reason in error
    assert "pyvcs config user.signingKey ~/.ssh/" in error
    assert "ssh-add" not in error
    assert run(ada, "branch") == ""


@pytest.mark.slow
@pytest.mark.parametrize(
    ("command", "hint"),
    [
        ("commit -S -m x", "commit.gpgSign true"),
        ("commit -S3AA5C343 -m x", "commit.gpgSign true"),
        ("rebase --gpg-sign=KEY main", "commit.gpgSign true"),
        ("commit --no-gpg-sign", "commit.gpgSign false"),
        ("log --show-signature", "%G?"),
        ("verify-commit HEAD", "%G?"),
        ("pull --verify-signatures", "proves nothing"),
        ("tag -s v1", "only commits"),
    ],
)
def test_an_option_is_refused_with_its_hint(ada: Terminal, command: str, hint: str) -> None:
    done = ada.run(*command.split(), check=False)
    assert done.code != 0
    assert hint in done.err
