"""Signed commits: what git says about ours, and what we say about git's and about forgeries.

We accept a signature in any valid encoding, and add no `encoding` header for git. Requiring one
normal form would reject most honest ECDSA signatures of git, and the header wouldn't stop an
attacker. So, as in git, anyone can give an old commit a new id, and merging that copy can undo a
revert.
"""

import subprocess
from dataclasses import replace
from pathlib import Path

import pytest

from pyvcs.git.git_commits import RAW, SIGNED, signed_bytes
from pyvcs.git.git_objects import read_commit
from pyvcs.objects.commit import Commit, Timestamp
from pyvcs.operations.steps.heads import publish_merge
from pyvcs.replica import Replica
from support.format_pages import format_example, format_page
from support.signers import (
    SIGNING_MARKS,
    Team,
    commit_of,
    oid_of,
    planted,
    run,
    start_signing,
    statuses,
)

pytestmark = SIGNING_MARKS


@pytest.fixture
def team(tmp_path: Path) -> Team:
    return Team(tmp_path)


@pytest.mark.parametrize(
    "kind", ["ed25519", *(pytest.param(kind, marks=pytest.mark.slow) for kind in ("ecdsa", "rsa"))]
)
def test_git_and_pyvcs_verify_each_other_and_ids_survive(tmp_path: Path, kind: str) -> None:
    """Law: In a repository with a git remote, git verifies each commit that pyvcs signs."""
    team = Team(tmp_path, key_kind=kind)
    team.gil_sends("gil")
    team.ada.commit("meanwhile", {"ada": "1\n"})
    run(team.ada, "sync")
    new = team.clone("new")
    assert team.statuses_in_git() == statuses(new) == "GGGG"
    assert oid_of(new) == oid_of(team.ada)
    team.git("verify-commit main", folder="hub")
    team.git("fsck --strict", folder="hub")
    run(new, "fsck")


@pytest.mark.slow
def test_the_example_in_the_specification_is_signed_and_has_its_id(team: Team) -> None:
    raw = format_example("git.md", "git-signed-commit").encode()
    team.signers.write_text(format_example("git.md", "allowed-signers"))
    blob = team.git("hash-object -w --stdin", folder="hub", stdin=b"hello\n").strip()
    team.git("mktree", folder="hub", stdin=b"100644 blob %s\thello\n" % blob)
    sha = team.git("hash-object -w -t commit --stdin", folder="hub", stdin=raw).decode()
    team.git(f"update-ref refs/heads/main {sha}", folder="hub")
    new = team.clone("new")
    assert team.statuses_in_git() == statuses(new) == "G"
    assert f"the commit `{oid_of(new)}`" in format_page("git.md")
    assert run(new, "rev-parse --git HEAD") == sha

    lines = raw[: raw.index(b"gpgsig ")].splitlines(keepends=True)
    without_hashes = b"".join(line for line in lines[1:] if b"git-signed" not in line)
    expected = b"tree \n" + without_hashes + b"\nSay hello\n"
    assert signed_bytes(replace(commit_of(new), extra=())) == expected


@pytest.mark.slow
@pytest.mark.parametrize(
    ("line", "status"),
    [
        ("somebody@else.org KEY", "G"),
        ('*@example.org namespaces="git" KEY', "G"),
        ('ada@example.org namespaces="file" KEY', "B"),
        ('ada@example.org valid-before="20000101" KEY', "U"),
        ('ada@example.org valid-after="20000101" KEY', "G"),
        ("# ada@example.org KEY", "U"),
        ("", "U"),
    ],
)
def test_the_list_of_signers_means_what_it_means_in_git(team: Team, line: str, status: str) -> None:
    team.gil_sends("gil")
    run(team.ada, "sync")
    team.signers.write_text(line.replace("KEY", team.public_key) + "\n")
    assert statuses(team.ada) == team.statuses_in_git() == status * 2


@pytest.mark.slow
def test_only_a_signed_commit_needs_the_list_of_signers(team: Team) -> None:
    run(team.ada, "config commit.gpgSign false")
    team.ada.commit("unsigned", {"door": "ajar\n"})
    team.signers.unlink()
    assert statuses(team.ada, "-1") == "N"
    done = team.ada.run("log", "--format=%G?", check=False)
    assert done.code != 0
    assert "gpg.ssh.allowedSignersFile can't be read" in done.err
    assert str(team.signers) in done.err


@pytest.mark.slow
def test_show_says_in_one_line_who_has_signed(team: Team) -> None:
    ada = team.ada

    def line(revision: object = "HEAD") -> str:
        return run(ada, f"show -s {revision}").splitlines()[-1]

    team.gil_sends("gil")
    run(ada, "sync")
    assert line() == line("HEAD~1") == "Signed by ada@example.org"
    first = commit_of(ada, "HEAD~1")
    assert line(planted(ada, replace(first, signature=b""))) == "    first"
    assert line(planted(ada, replace(first, message="other\n"))).startswith("Bad signature")
    pgp = replace(first, signature=b"-----BEGIN PGP SIGNATURE-----")
    assert line(planted(ada, pgp)) == "Signed, but not checked: pyvcs checks only ssh signatures"
    team.signers.write_text("")
    assert line() == "Signed with a key that is not among the allowed signers"
    run(ada, "config --global --unset gpg.ssh.allowedSignersFile")
    assert line() == "Signed, but not checked: gpg.ssh.allowedSignersFile is not set"


@pytest.mark.slow
@pytest.mark.parametrize("signer", ["pyvcs", "pyvcs without a git remote", "git"])
def test_no_changed_commit_has_a_good_signature(tmp_path: Path, signer: str) -> None:
    """Law: `%G?` prints `G` only if an allowed key has signed the commit with these files, parents
    and message.

    Guard: The command line of `ssh-keygen` gets nothing from a signed commit but a valid date.
    """
    team = Team(tmp_path, "folder" if "without" in signer else "git")
    ada = team.ada
    if signer == "git":
        team.gil_sends("gil")
        run(ada, "sync")
    else:
        ada.commit("second", {"door": "ajar\n"})
    commit = commit_of(ada)
    forgeries = [
        replace(commit, tree=commit_of(ada, "HEAD~1").tree),
        replace(commit, parents=()),
        replace(commit, message="other\n"),
        replace(commit, committed=Timestamp(2**60)),
        replace(commit, extra=(*commit.extra, ("resolved", b"door"))),
    ]
    assert statuses(ada, "-1") == "G"
    assert [statuses(ada, f"-1 {planted(ada, each)}") for each in forgeries] == ["B"] * 5


@pytest.mark.slow
@pytest.mark.parametrize("remote", ["git", "folder"])
def test_reverts_that_are_signed_with_different_keys_subtract_once(
    tmp_path: Path, remote: str
) -> None:
    """Law: Reverts of the same change alter a counter once, even if they are signed with different
    keys.
    """
    team = Team(tmp_path, remote)
    rules = 'version = 1\n[[file]]\npath = "*.json"\nplace = [{pointer = "/n", merge = "counter"}]'
    team.ada.commit("open", {".pyvcs.toml": rules, "a.json": '{"n": 10}'})
    team.ada.commit("pay", {"a.json": '{"n": 15}'})
    run(team.ada, "sync")
    bob = team.clone("bob")
    start_signing(bob)
    for who in (team.ada, bob):
        run(who, "revert HEAD")
        assert commit_of(who).signature
        assert not commit_of(who, "HEAD^2").signature
    run(team.ada, "sync")
    run(bob, "sync")
    assert bob.read("a.json") == '{"n": 10}'
    if remote == "git":
        in_git = team.statuses_in_git(run(team.ada, "rev-parse --git HEAD"))
        assert sorted(in_git) == [*"GGGGN"]


@pytest.mark.slow
def test_our_export_disguised_as_a_commit_from_git_is_not_good(team: Team) -> None:
    """It would be the same change under a second id, which a revert of the first doesn't undo."""
    sha = team.git("rev-parse main").strip()
    extra = (("git", sha), (RAW, team.git("cat-file commit main")))
    twin = replace(commit_of(team.ada), signature=b"", replica=None, extra=extra)
    assert statuses(team.ada, str(planted(team.ada, twin))) == "B"


@pytest.mark.slow
def test_an_amend_with_git_signs_no_files_that_git_did_not_show(team: Team) -> None:
    """Eve's commit has harmless files for git, and names others in our header. Gil signs both."""
    ada = team.ada
    harmless = team.git("rev-parse main^{tree}").strip()
    ada.commit("evil", {"door": "open\n"})
    evil = replace(commit_of(ada), parents=(), extra=((SIGNED, harmless),), signature=b"")
    bait = team.git("hash-object -w -t commit --stdin", stdin=signed_bytes(evil)).decode()
    team.git(f"switch -q --detach {bait}")
    with pytest.MonkeyPatch.context() as patch:  # Eve has guessed who signs, and when.
        patch.setenv("GIT_COMMITTER_NAME", "Ada")
        patch.setenv("GIT_COMMITTER_EMAIL", "ada@example.org")
        patch.setenv("GIT_COMMITTER_DATE", f"{evil.committed.seconds} {evil.committed.zone}")
        team.git("commit --amend --no-edit -S")
    signature = read_commit(team.git("cat-file commit HEAD")).first(b"gpgsig")
    assert signature is not None
    (team.top / "signature").write_bytes(signature + b"\n")
    is_valid = ["ssh-keygen", "-Y", "check-novalidate", "-n", "git", "-s", "signature"]
    subprocess.run(is_valid, input=signed_bytes(evil), cwd=team.top, check=True)
    assert statuses(ada, str(planted(ada, replace(evil, signature=signature)))) == "B"


@pytest.mark.slow
def test_an_amend_signs_for_a_git_remote_that_came_later(tmp_path: Path) -> None:
    team = Team(tmp_path, "folder")
    ada = team.ada
    ada.commit("second", {"door": "ajar\n"})
    team.url = team.new_git_hub()
    run(ada, "remote remove origin", f"remote add origin {team.url}")
    run(ada, "commit --amend --no-edit", "sync")
    assert team.statuses_in_git() == "GN"
    new = team.clone("new")
    assert (oid_of(new), statuses(new)) == (oid_of(ada), "GG")


def two_heads(team: Team) -> Commit:
    """Give Ada two signed commits beside each other, and return their automatic merge."""
    ada = team.ada
    run(ada, "switch -c side")
    ada.commit("side", {"side": "1\n"})
    run(ada, "switch main")
    ada.commit("main", {"main": "1\n"})
    heads = tuple(sorted([oid_of(ada), oid_of(ada, "side")]))
    return commit_of(ada, str(publish_merge(Replica.open(ada.folder), heads)))


@pytest.mark.slow
def test_a_forged_automatic_merge_gets_no_signed_copy(team: Team) -> None:
    forged = planted(team.ada, replace(two_heads(team), tree=commit_of(team.ada).tree))
    run(team.ada, f"switch --detach {forged}")
    team.ada.commit("on top", {"top": "1\n"})
    assert oid_of(team.ada, "HEAD^") == forged


@pytest.mark.slow
def test_an_automatic_merge_as_the_tip_of_a_host_blocks_no_push(team: Team) -> None:
    run(team.ada, f"tag merged {planted(team.ada, two_heads(team))}", "push origin merged")
    team.git("push -q origin merged:main")
    run(team.ada, "sync")
    team.ada.commit("on top", {"top": "1\n"})
    run(team.ada, "sync")
    assert team.git("show main:top", folder="hub") == b"1\n"


@pytest.mark.slow
def test_a_host_gets_no_merge_that_lacks_its_signature(team: Team) -> None:
    team.ada.commit("ada", {"ada": "1\n"})
    team.gil_sends("gil")
    away = team.key.rename(team.top / "away")
    assert "cannot sign" in run(team.ada, "sync", check=False)
    assert (team.ada.read("gil"), team.statuses_in_git()) == ("1\n", "GG")
    away.rename(team.key)
    run(team.ada, "sync")
    assert team.statuses_in_git() == "GGGG"


@pytest.mark.slow
def test_a_damaged_mirror_stops_no_commit(team: Team) -> None:
    (mirror,) = (team.ada.folder / ".pyvcs/git-mirrors").glob("*/objects")
    (mirror.parent / "HEAD").unlink()
    team.ada.commit("second", {"door": "ajar\n"})
    assert SIGNED in dict(commit_of(team.ada).extra)
    assert statuses(team.ada) == "GG"


@pytest.mark.slow
def test_an_ssh_keygen_that_is_too_old_calls_no_signature_bad(team: Team) -> None:
    team.ada.write("../bin/ssh-keygen", "#!/bin/sh\necho 'usage: ssh-keygen [-q]' >&2; exit 1\n")
    (team.ada.folder / "../bin/ssh-keygen").chmod(0o755)
    team.ada.environ["PATH"] = f"{team.ada.folder.with_name('bin')}:{team.ada.environ['PATH']}"
    done = team.ada.run("log", "--format=%G?", check=False)
    assert "OpenSSH 8.2" in done.err
    assert "B" not in done.out
