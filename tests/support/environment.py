"""Keep all tests away from the repositories, settings and clouds of the person who runs them."""

import os
from pathlib import Path

from support.terminals.terminal import IDENTITY

# `git rebase --exec` sets GIT_DIR, for example. With it, tests would commit to your own repository.
_PERSONAL_PREFIXES = ("GIT_", "PYVCS_", "XDG_", "JJ_", "HG")
_PERSONAL = {"EDITOR", "VISUAL", "PAGER", "NO_COLOR", "AWS_PROFILE", "SSH_AUTH_SOCK"}
_CLOUD_PREFIXES = ("AWS_", "AZURE_", "GOOGLE_")

NOWHERE = "http://127.0.0.1:0"
"""No program can listen on this port."""

_NO_CLOUD = {
    "AWS_ENDPOINT_URL": NOWHERE,
    # Without keys, a client asks the metadata service of a cloud machine for some.
    "AWS_METADATA_ENDPOINT": NOWHERE,
    "AZURE_MSI_ENDPOINT": NOWHERE,
    "GCE_METADATA_HOST": NOWHERE.removeprefix("http://"),
    "GCE_METADATA_IP": NOWHERE.removeprefix("http://"),
}
"""Keeps a test that forgets its endpoint or its keys on this machine."""

_KEPT = {
    "GIT_EXEC_PATH",
    # These are options of the tests, and not of pyvcs.
    "PYVCS_EXHAUSTIVE",
    "PYVCS_ROUNDS",
    "PYVCS_SEED",
    "PYVCS_SOAK",
    "PYVCS_TEST_DISK",
    "PYVCS_TEST_STORAGE",
    "PYVCS_TYPING",
}

_TOOLS_AT_HOME = {
    "PYENV_ROOT": ".pyenv",
    "RUSTUP_HOME": ".rustup",
    "NPM_CONFIG_USERCONFIG": ".npmrc",
    "PIP_CONFIG_FILE": ".config/pip/pip.conf",
}
"""Where other programs find their installations and package registries, in the real home."""


def isolate_environment(home: str) -> None:
    """Give this process and its children a new home folder, and no personal variables."""
    for name, path in _TOOLS_AT_HOME.items():
        os.environ.setdefault(name, os.fspath(Path.home() / path))
    has_storage_service = "PYVCS_TEST_STORAGE" in os.environ  # Then the keys are for that one.
    prefixes = _PERSONAL_PREFIXES + (() if has_storage_service else _CLOUD_PREFIXES)
    for name in os.environ.keys() - _KEPT:
        if name.startswith(prefixes) or name in _PERSONAL:
            del os.environ[name]
    os.environ.update(_NO_CLOUD)
    os.environ.update(HOME=home, USERPROFILE=home)
    os.environ.update(GIT_CONFIG_GLOBAL=os.devnull, GIT_CONFIG_SYSTEM=os.devnull)
    os.environ.update(PYVCS_HOST="http://127.0.0.1:*")  # The servers of tests get PYVCS_TOKEN.
    os.environ.update(IDENTITY)  # Otherwise, every commit would start git to ask for one.
