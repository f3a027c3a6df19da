"""An admin, and a host whose hook `deploy` notes each configuration that it loads."""

from pathlib import Path

from support.terminals.terminal import Terminal

LOAD = "test ! -e ../busy && cat shop >> ../loaded"


def new_admin(folder: Path) -> Terminal:
    """Return a terminal in a new repository with three files."""
    admin = Terminal.init(folder / "admin")
    admin.commit("first", {"shop": "1\n", "blog": "blog\n", "wiki": "wiki\n"})
    return admin


def new_host(admin: Terminal) -> Terminal:
    """Return a terminal in a clone whose hook has not run yet."""
    admin.run("clone", ".", "../host")
    host = Terminal(admin.folder.parent / "host")
    host.write("../loaded", "")
    set_deploy(host, LOAD)
    return host


def set_deploy(host: Terminal, script: str) -> None:
    host.write(".pyvcs/hooks/deploy", f"#!/bin/sh\n{script}\n")
    (host.folder / ".pyvcs/hooks/deploy").chmod(0o755)


def loaded(host: Terminal) -> list[str]:
    """Return the versions of the file `shop` that the hook has loaded, oldest first."""
    return host.read("../loaded").split()
