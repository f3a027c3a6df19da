"""Check the signature of a commit, whether pyvcs or git has signed it."""

from functools import cached_property

from pyvcs.errors import InvalidConfig
from pyvcs.git.git_commits import signature_of
from pyvcs.git.git_hashes import git_id_lookup
from pyvcs.objects.oid import Oid
from pyvcs.replica import Replica
from pyvcs.state.ssh_signature import BEGIN, AllowedSigners, Status, Verdict

_SENTENCES = {
    Status.BAD: "Bad signature: it is not valid for this commit",
    Status.UNKNOWN_KEY: "Signed with a key that is not among the allowed signers",
    Status.UNCHECKED: "Signed, but not checked: pyvcs checks only ssh signatures",
    Status.UNSIGNED: "",
}


def signature_sentence(replica: Replica, oid: Oid) -> str:
    """Return a line that says whether a commit is signed, and by whom; "" if it isn't signed."""
    try:
        verdict = Signatures(replica).check(oid)
    except InvalidConfig as error:
        return f"Signed, but not checked: {error.message}"
    if verdict.status is Status.GOOD:
        return f"Signed by {verdict.signer}"
    return _SENTENCES[verdict.status]


class Signatures:
    """Checks the signatures of commits against gpg.ssh.allowedSignersFile."""

    def __init__(self, replica: Replica) -> None:
        self._replica = replica
        self._git_id = git_id_lookup(replica)

    def check(self, oid: Oid) -> Verdict:
        """Return whether a commit has a good signature, and whose. This runs ssh-keygen twice.

        Raises InvalidConfig if it has an ssh signature, but the allowed signers can't be read.
        """
        commit = self._replica.store.commit(oid)
        signed = signature_of(commit)
        if signed is None:
            return Verdict(Status.UNSIGNED)
        if not signed.signature.startswith(BEGIN):
            return Verdict(Status.UNCHECKED)
        signers = self._signers
        # A user of git signs only git's hashes, and anyone can attach that to other files.
        if signed.sha is not None and signed.sha != self._git_id(oid):
            return Verdict(Status.BAD)
        return signers.check(signed.content, signed.signature, seconds=commit.committed.seconds)

    @cached_property
    def _signers(self) -> AllowedSigners:
        return AllowedSigners(self._replica.config, self._replica.root or self._replica.directory)
