"""Access tokens for tests. They are built at run time, so that no file of ours has one."""

from random import Random
from string import ascii_letters, digits


def made_up_token(prefix: str, length: int, alphabet: str = ascii_letters + digits) -> str:
    """Return the prefix with random characters, which are the same in each run."""
    return prefix + "".join(Random(prefix).choices(alphabet, k=length))
