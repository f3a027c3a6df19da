"""Runs in which everybody signs their commits, with the real ssh-keygen."""

from pathlib import Path

from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PrivateKey
from cryptography.hazmat.primitives.serialization import (
    Encoding,
    NoEncryption,
    PrivateFormat,
    PublicFormat,
)

from pyvcs.objects.commit import REVERT_AUTHOR
from pyvcs.objects.oid import Oid
from pyvcs.refs.ref import STASH_FIELD
from simulation.server import CLIENT, HUB
from simulation.world import World


def start_signing(world: World) -> None:
    """Give everybody one fixed key. Ed25519 needs no random bytes, so a seed keeps its commits."""
    key = Ed25519PrivateKey.from_private_bytes(bytes(32))
    private, signers = Path("key").absolute(), Path("signers").absolute()
    private.touch(0o600)
    private.write_bytes(key.private_bytes(Encoding.PEM, PrivateFormat.OpenSSH, NoEncryption()))
    public = key.public_key().public_bytes(Encoding.OpenSSH, PublicFormat.OpenSSH)
    signers.write_bytes(b"* %s\n" % public)
    world.shell.look(".", "config", "--global", "user.signingKey", str(private))
    world.shell.look(".", "config", "--global", "gpg.ssh.allowedSignersFile", str(signers))
    world.shell.look(".", "config", "--global", "commit.gpgSign", "true")
    world.shell.script.append("# everybody signs their commits; see simulation/signing.py")
    world.signs = True


def check_signature(world: World, name: str, oid: Oid) -> None:
    """Check that a person's commit has a good signature, and that no commit has a bad one."""
    commit = world.versions.commits[oid]
    # The server's commits are first seen there. A person who picks one must sign the copy.
    is_from_a_page = name == HUB and commit.author is not None and commit.author.name == CLIENT
    if commit.signature or not (
        commit.is_automatic
        or commit.committer == REVERT_AUTHOR  # Every replica must make the same one.
        or world.excuse("unsigned-stash", applies=STASH_FIELD in dict(commit.extra))
        or world.excuse("unsigned-page-edit", applies=is_from_a_page)
    ):
        done = world.shell.look(name, "log", "-1", "--format=%G?", str(oid))
        if done.out != "G\n":
            world.fault("bad-signature", f"{oid.short()} {commit.subject}: {done.out}{done.err}")
