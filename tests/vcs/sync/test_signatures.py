"""Signed commits: each way to make one, and what git says about them."""

from __future__ import annotations

import shlex
import shutil
import subprocess
from base64 import b64encode
from dataclasses import replace
from hashlib import sha256, sha512
from pathlib import Path
from typing import Any

import pytest

from pyvcs import Repository
from pyvcs.git.git_commits import RAW
from pyvcs.merge.engine import ENGINE
from pyvcs.merge.server_merge import AUTHOR
from pyvcs.objects.commit import SERVER_MERGE, Commit
from pyvcs.objects.oid import Oid
from pyvcs.operations.common.commit_contents import NewEdit, commit_together
from pyvcs.operations.common.heads import publish, publish_merge, publish_object
from pyvcs.operations.common.trial_merge import trial_merge
from pyvcs.replica import Replica
from pyvcs.state import ssh_signature as ssh
from support.terminals.terminal import Terminal

pytestmark = [
    pytest.mark.posix,
    pytest.mark.skipif(not shutil.which("ssh-keygen"), reason="needs OpenSSH"),
]


def run(who: Terminal, *commands: str, check: bool = True) -> str:
    done = [who.run(*shlex.split(each), check=check) for each in commands]
    return "".join(each.out + each.err for each in done)


def head(who: Terminal, revision: str = "main") -> Oid:
    return Oid(bytes.fromhex(who.run("rev-parse", revision).out.strip()))


class Team:
    """Ada signs, the host only has the list of signers, and Eve has neither."""

    def __init__(self, top: Path, kind: str = "folder", key: str = "ed25519") -> None:
        self.top, self.key = top, top / "key"
        subprocess.run(["ssh-keygen", "-q", "-N", "", "-t", key, "-f", self.key], check=True)
        self.signers = top / "signers"
        self.signers.write_text(f'ada@example.org namespaces="git" {(top / "key.pub").read_text()}')
        self.url = f"file://{top}/hub" if kind == "git" else f"{top}/hub"
        self.ada, self.eve = self.person("ada", signs=True), Terminal(top / "eve")
        self.host = self.person("host")
        if kind == "peer":
            run(Terminal(top / "hub"), "init")
        elif kind == "git":
            subprocess.run(["git", "init", "-q", "--bare", "-b", "main", top / "hub"], check=True)
        else:
            run(self.ada, f"init --{kind} ../hub")
        run(self.ada, "init", f"remote add origin {self.url}")
        self.ada.commit("first", {"door": "shut\n"})
        run(self.ada, "sync")
        run(self.eve, f"clone {self.url} .")
        run(self.eve, "config sync.conflicts continue")
        run(self.host, f"clone {self.url} .")

    def person(self, name: str, *, signs: bool = False) -> Terminal:
        who = Terminal(self.top / name)
        run(who, f"config --global gpg.ssh.allowedSignersFile {self.signers}")
        if signs:
            run(who, f"config --global user.signingKey {self.key}")
            run(who, "config --global commit.gpgSign true")
        return who

    def ada_sends(self, **files: str) -> Oid:
        self.ada.commit(", ".join(files), files)
        run(self.ada, "sync", check=False)
        run(self.eve, "sync")
        return head(self.ada)

    def apart(self, **files: str) -> Oid:
        """Return a signed commit beside main, which Eve has."""
        name = f"side-{'-'.join(files)}"
        run(self.ada, f"switch -c {name} {self.first}")
        self.ada.commit(name, files)
        run(self.ada, f"push origin {name}", "switch main")
        run(self.eve, "fetch")
        return head(self.ada, name)

    @property
    def first(self) -> str:
        return run(self.ada, "log --format=%H").split()[-1]

    @property
    def allowed(self) -> ssh.AllowedSigners:
        with self.host._here(""):
            return ssh.AllowedSigners(Replica.open(self.host.folder).config, None)

    def read(self, oid: Oid) -> Commit:
        return Replica.open(self.eve.folder).store.commit(oid)

    def put(self, commit: Commit) -> Oid:
        return publish_object(Replica.open(self.eve.folder), commit)

    def evil_tree(self) -> Oid:
        run(self.eve, "switch -c evil")
        self.eve.commit("evil", {"door": "open\n"})
        run(self.eve, "switch main")
        return self.read(head(self.eve, "evil")).tree

    def merge(self, *parents: Oid, **changes: Any) -> Oid:
        """Store a true server merge at Eve's, with `changes`."""
        commits, replica = [self.read(oid) for oid in parents], Replica.open(self.eve.folder)
        time = max(each.committed for each in commits)
        order = sorted(parents, key=lambda oid: (not self.read(oid).is_automatic, oid))
        from pyvcs.merge.virtual_bases import merge_commits

        objects = trial_merge(replica, parents[:1]).objects
        merge = Commit(
            tree=merge_commits(objects, replica.history, order[:100]).tree,
            parents=tuple(sorted(parents)),
            message="Merge\n",
            authored=time,
            committed=time,
            clock=max(each.clock for each in commits),
            author=AUTHOR,
            committer=AUTHOR,
            extra=((SERVER_MERGE, b"%d" % ENGINE),),
        )
        oid = objects.put(replace(merge, **changes))
        publish(replica, objects, oid)
        return oid

    def deploy(self) -> str:
        return run(self.host, "sync --pull", check=False)


@pytest.fixture
def team(tmp_path: Path) -> Team:
    return Team(tmp_path)


def signed_in_git(team: Team) -> str:
    """Return git's `%G?` for each commit on the host."""
    signers = f"gpg.ssh.allowedSignersFile={team.signers}"
    command = ["git", "-c", signers, "log", "--format=%G?", "main"]
    return "".join(subprocess.check_output(command, cwd=team.top / "hub", text=True).split())


@pytest.mark.parametrize("kind", ["folder", "git"])
def test_each_way_signs(tmp_path: Path, kind: str) -> None:
    team = Team(tmp_path, kind)
    ada, bob = team.ada, team.person("bob", signs=True)
    run(bob, f"clone {team.url} .")
    for name in ("merged", "picked", "squashed", "rebased", "clash"):
        run(ada, f"switch -c {name} main")
        ada.commit(name, {name: "1\n", **({"door": "ajar\n"} if name == "clash" else {})})
    run(ada, "switch main")
    ada.commit("plain", {"door": "locked\n", "x.json": '{"a": 1, "b": 1}'})
    run(ada, "commit --amend -m amended", "merge merged", "cherry-pick picked", "revert HEAD")
    run(ada, "merge --squash squashed", "commit -m squash")
    run(ada, "merge clash", "resolve door --ours", "merge --continue", check=False)
    assert Replica.open(ada.folder).store.commit(head(ada)).resolved_paths
    run(ada, "switch rebased", "rebase main", "switch main", "merge rebased")
    ada.write("door", "stashed\n")
    run(ada, "stash", "stash pop", "watch --once --every 0.01")
    with ada._here(""), Repository.open(ada.folder) as repository:
        old = repository.lookup()
        repository.save({"x.json": b'{"a": 2, "b": 1}'}, "save", onto=old)
        repository.save({"x.json": b'{"a": 1, "b": 2}'}, "stale save", onto=old)
        edit = NewEdit(
            changed={b"web": b"1"}, message="edit web", onto=head(ada), request_ms=2 * 10**12
        )
        assert len(set(commit_together(Replica.open(ada.folder), [edit, edit]))) == 1
    bob.commit("meanwhile", {"bob": "1\n"})
    run(bob, "sync")
    run(ada, "merge")
    ada.commit("last", {"last": "1\n"})
    run(ada, "sync")
    lines = run(ada, "log --format='%G? %s'").splitlines()
    assert len(lines) > 15
    unsigned = [line for line in lines if line[0] != "G"]
    assert unsigned == ([] if kind == "git" else ["N Merge of concurrent heads"])
    team.deploy()
    assert head(team.host) == head(ada)
    if kind == "git":
        assert signed_in_git(team) == "G" * len(lines)
        run(team.host, "fsck")


def test_amend_signs_for_a_git_remote_that_came_later(team: Team) -> None:
    ada, hub = team.ada, team.top / "hub"
    shutil.rmtree(hub)
    subprocess.run(["git", "init", "-q", "--bare", "-b", "main", hub], check=True)
    ada.commit("second", {"door": "ajar\n"})
    run(ada, "remote remove origin", f"remote add origin file://{hub}")
    run(ada, "commit --amend --no-edit", "sync")
    assert signed_in_git(team) == "GN"
    run(new := team.person("new"), f"clone file://{hub} .")
    assert head(new) == head(ada)
    assert run(new, "log --format=%G?").split() == ["G", "G"]


def test_the_export_of_a_signed_commit_is_no_twin(tmp_path: Path) -> None:
    team = Team(tmp_path, "git")
    opened = team.read(team.ada_sends(door="open\n"))
    raw = subprocess.check_output(["git", "cat-file", "commit", "main"], cwd=tmp_path / "hub")
    sha = run(team.ada, "rev-parse --git main").strip().encode()
    extra = (("git", sha), (RAW, raw))
    twin = team.put(replace(opened, signature=b"", replica=None, extra=extra))
    run(team.eve, f"config gpg.ssh.allowedSignersFile {team.signers}")
    assert run(team.eve, f"log -1 --format=%G? {twin}") == "N\n"


def test_a_forged_canonical_merge_is_not_signed(tmp_path: Path) -> None:
    team = Team(tmp_path, "git")
    parents = tuple(sorted([team.apart(a="1\n"), team.apart(b="1\n")]))
    true = team.read(team.merge(*parents))
    nobody: dict[str, Any] = {"author": None, "committer": None, "extra": (), "engine": ENGINE}
    forged = team.put(replace(true, tree=team.evil_tree(), **nobody))
    run(team.eve, f"config user.signingKey {team.key}", "config commit.gpgSign true")
    run(team.eve, f"switch --detach {forged}")
    team.eve.commit("on top", {"c": "1\n"})
    assert head(team.eve, "HEAD^") == forged


def test_without_the_key_nothing_is_committed_but_a_sync_merges(team: Team) -> None:
    bob = team.person("bob", signs=True)
    run(bob, f"clone {team.url} .")
    bob.commit("bob", {"bob": "1\n"})
    team.ada_sends(ada="1\n")
    team.key.unlink()
    assert "cannot sign" in bob.commit("more", {"bob": "2\n"}, check=False).err
    run(bob, "stash", "sync")
    team.deploy()
    assert team.host.read("bob") == team.host.read("ada") == "1\n"


WAYS = {
    "clone": ["clone URL ../copy"],
    "bare": ["clone --bare URL ../bare", "clone ../bare ../copy"],
    "fetch": ["fetch", "merge origin/main"],
    "pull": ["pull"],
    "rebase": ["pull --rebase"],
    "sync": ["sync"],
    "reset": ["sync --reset"],
    "watch": ["watch --once --every 0.01"],
    "gossip": [],
    "library": [],
}


def gil(team: Team, words: str, *, check: bool = True, given: bytes | None = None) -> bytes:
    """Run git in a clone of the host, with Ada's key."""
    settings = ["user.name=Gil", "user.email=ada@example.org", "gpg.format=ssh"]
    settings += [f"user.signingKey={team.key}", f"gpg.ssh.allowedSignersFile={team.signers}"]
    if not (folder := team.top / "gil").exists():
        subprocess.run(["git", "clone", "-q", team.url, folder], check=True)
    command = ["git", *(word for each in settings for word in ("-c", each)), *shlex.split(words)]
    return subprocess.run(command, cwd=folder, input=given, capture_output=True, check=check).stdout


def gil_sends(team: Team, name: str, text: str = "1\n") -> None:
    gil(team, "pull --ff-only")
    (team.top / "gil" / name).write_text(text)
    for words in ("add .", f"commit -S -m {name}", "push"):
        gil(team, words)


def test_a_canonical_merge_as_the_tip_of_a_host_blocks_no_push(tmp_path: Path) -> None:
    team = Team(tmp_path, "git")
    heads = tuple(sorted([team.ada_sends(a="1\n"), team.apart(b="1\n")]))
    run(team.eve, f"tag t {publish_merge(Replica.open(team.eve.folder), heads)}", "push origin t")
    gil(team, "push origin t:main")
    run(team.ada, "sync")
    team.ada.commit("c", {"c": "1\n"})
    run(team.ada, "sync")
    team.deploy()
    assert team.host.read("c") == "1\n"


@pytest.mark.parametrize("curve", ["ed25519", "ecdsa"])
def test_the_signature_of_a_hardware_key_survives_the_normal_form(team: Team, curve: str) -> None:
    """We play the device, after PROTOCOL.u2f."""
    from cryptography.hazmat.primitives import hashes, serialization
    from cryptography.hazmat.primitives.asymmetric import ec, ed25519, utils

    message = b"SSHSIG" + ssh._join(b"git", b"", b"sha512", sha512(b"content").digest())
    flags_and_counter = b"\1\0\0\0\7"
    shown = sha256(b"ssh:").digest() + flags_and_counter + sha256(message).digest()
    if curve == "ed25519":
        kind, edwards = b"sk-ssh-ed25519@openssh.com", ed25519.Ed25519PrivateKey.generate()
        key = ssh._join(kind, edwards.public_key().public_bytes_raw(), b"ssh:")
        value = edwards.sign(shown)
    else:
        kind, nist = b"sk-ecdsa-sha2-nistp256@openssh.com", ec.generate_private_key(ec.SECP256R1())
        form = serialization.Encoding.X962, serialization.PublicFormat.UncompressedPoint
        key = ssh._join(kind, b"nistp256", nist.public_key().public_bytes(*form), b"ssh:")
        r, s = utils.decode_dss_signature(nist.sign(shown, ec.ECDSA(hashes.SHA256())))
        value = ssh._join(r.to_bytes(33), max(s, ssh._P256_ORDER - s).to_bytes(33))
    inner = ssh._join(kind, value) + flags_and_counter
    blob = ssh._START + ssh._join(key, b"git", b"", b"sha512", inner)
    signature, _ = ssh._normal_form(b64encode(blob))
    team.signers.write_bytes(b"ada@example.org %s %s\n" % (kind, b64encode(key)))
    assert team.allowed.lists_key_of(signature)
    assert team.allowed.verify(b"content", signature, "ada@example.org")


def test_a_host_gets_no_merge_that_lacks_its_signature(tmp_path: Path) -> None:
    team = Team(tmp_path, "git")
    team.ada.commit("a", {"a": "1\n"})
    gil_sends(team, "first")
    team.key.rename(tmp_path / "away")
    assert "cannot sign" in run(team.ada, "sync", check=False)
    assert team.ada.read("first") == "1\n"
    (tmp_path / "away").rename(team.key)
    run(team.ada, "sync")
    assert signed_in_git(team) == "GGGG"


def test_we_agree_with_git_about_its_signatures(tmp_path: Path) -> None:
    team = Team(tmp_path, "git", key="ecdsa")
    for number in range(8):
        gil_sends(team, "count", f"{number}\n")
    run(team.eve, "sync", f"config gpg.ssh.allowedSignersFile {team.signers}")
    assert run(team.eve, "log --format=%G?").split() == ["G"] * 9
    for revision in ("main", "main~8"):  # from git, and from pyvcs
        forged = replace(
            team.read(head(team.eve, revision)), tree=team.read(head(team.eve, "main~1")).tree
        )
        assert run(team.eve, f"log -1 --format=%G? {team.put(forged)}") in ("B\n", "N\n")
