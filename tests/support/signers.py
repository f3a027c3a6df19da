"""People who sign their commits with real ssh keys, with pyvcs or with git."""

import shlex
import shutil
import subprocess
from pathlib import Path

import pytest

from pyvcs.objects.commit import Commit
from pyvcs.objects.oid import Oid
from pyvcs.operations.steps.heads import publish_object
from pyvcs.replica import Replica
from support.terminals.terminal import Terminal

SIGNING_MARKS = [
    pytest.mark.posix,
    pytest.mark.git,
    pytest.mark.skipif(not shutil.which("ssh-keygen"), reason="needs OpenSSH"),
]


def run(who: Terminal, *commands: str, check: bool = True) -> str:
    """Run commands of pyvcs, and return all that they print."""
    done = [who.run(*shlex.split(each), check=check) for each in commands]
    return "".join(each.out + each.err for each in done)


def oid_of(who: Terminal, revision: str = "HEAD") -> Oid:
    """Return the id of a revision."""
    return Oid(bytes.fromhex(who.run("rev-parse", revision).out.strip()))


def commit_of(who: Terminal, revision: str = "HEAD") -> Commit:
    """Return the commit of a revision."""
    return Replica.open(who.folder).store.commit(oid_of(who, revision))


def planted(who: Terminal, commit: Commit) -> Oid:
    """Store a commit as it is, as an attacker could send it."""
    return publish_object(Replica.open(who.folder), commit)


def statuses(who: Terminal, revisions: str = "HEAD") -> str:
    """Return `%G?` of some commits, newest first, such as "GGN"."""
    return "".join(who.run("log", "--format=%G?", *revisions.split()).out.split())


def new_key(path: Path, kind: str = "ed25519", passphrase: str = "") -> str:
    """Create an ssh key, and return its public key."""
    subprocess.run(["ssh-keygen", "-q", "-N", passphrase, "-t", kind, "-f", path], check=True)
    return Path(f"{path}.pub").read_text().strip()


def start_signing(who: Terminal) -> str:
    """Let a person sign all commits with a new key, and return its public key."""
    key = Path(f"{who.folder}.key")
    who.run("config", "--global", "user.signingKey", str(key))
    who.run("config", "--global", "commit.gpgSign", "true")
    return new_key(key)


class Team:
    """Ada signs with pyvcs, and has sent one commit to a git repository or a folder remote."""

    def __init__(self, top: Path, remote: str = "git", key_kind: str = "ed25519") -> None:
        self.top, self.key, self.signers = top, top / "key", top / "signers"
        self.public_key = new_key(self.key, key_kind)
        self.signers.write_text(f"ada@example.org {self.public_key}\n")
        self.hub = top / "hub"
        self.ada = self._person("ada")
        if remote == "git":
            self.url = self.new_git_hub()
        else:
            self.url = str(self.hub)
            run(self.ada, f"init --folder {self.hub}")
        run(self.ada, "init", f"remote add origin {self.url}")
        self.ada.commit("first", {"door": "shut\n"})
        run(self.ada, "sync")

    def new_git_hub(self) -> str:
        """Make the hub an empty git repository, and return its URL."""
        shutil.rmtree(self.hub, ignore_errors=True)
        subprocess.run(["git", "init", "-q", "--bare", "-b", "main", self.hub], check=True)
        return self.hub.as_uri()

    def clone(self, name: str) -> Terminal:
        """Return another person with a clone, and with Ada's settings."""
        who = self._person(name)
        run(who, f"clone {self.url} .")
        return who

    def _person(self, name: str) -> Terminal:
        who = Terminal(self.top / name)
        who.environ.pop("SSH_AUTH_SOCK", None)
        who.write(
            f"../{name}-config/pyvcs/config.toml",
            f"user.signingKey = '{self.key}'\ncommit.gpgSign = true\n"
            f"gpg.ssh.allowedSignersFile = '{self.signers}'\n",
        )
        return who

    def git(self, words: str, *, folder: str = "gil", stdin: bytes = b"") -> bytes:
        """Run git with Ada's key, by default in Gil's clone of the hub, and return its output."""
        settings = ["user.name=Gil", "user.email=gil@example.org", "gpg.format=ssh"]
        settings += [f"user.signingKey={self.key}", f"gpg.ssh.allowedSignersFile={self.signers}"]
        if not (self.top / folder).exists():
            subprocess.run(["git", "clone", "-q", self.url, self.top / folder], check=True)
        command = ["git", *(word for each in settings for word in ("-c", each))]
        command += shlex.split(words)
        return subprocess.check_output(command, cwd=self.top / folder, input=stdin)

    def gil_sends(self, name: str) -> None:
        """Add a file with git, and push a signed commit."""
        self.git("pull -q --ff-only")
        (self.top / "gil" / name).write_text("1\n")
        for words in ("add .", f"commit -S -m {name}", "push -q"):
            self.git(words)

    def statuses_in_git(self, revision: str = "main") -> str:
        """Return git's `%G?` of the commits on the hub, newest first."""
        return "".join(self.git(f"log --format=%G? {revision}", folder="hub").decode().split())
