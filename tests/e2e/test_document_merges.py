"""Merges of YAML and lock files, as a person types them."""

from pathlib import Path

import pytest

from support.terminals.terminal import Terminal
from support.terminals.transcripts import check

TWO_NEW_SERVICES = """
```console
$ cat > compose.yaml
services:
  web:
    image: nginx
    ports: ["80:80"]   # public
$ pyvcs commit -A -qm "a shop"
$ pyvcs switch -qc cache
$ cat > compose.yaml
services:
  web:
    image: caddy
    ports: ["80:80"]   # public
  cache: {image: redis}
$ pyvcs commit -A -qm "a cache"
$ pyvcs switch -q main
$ cat > compose.yaml
services:
  web:
    image: nginx
    ports: ["443:443"]   # public
  db: {image: postgres}
$ pyvcs commit -A -qm "a database"
$ pyvcs merge -q cache
$ cat compose.yaml
services:
  web:
    image: caddy
    ports: ["443:443"]   # public
  cache: {image: redis}
  db: {image: postgres}
```
"""


@pytest.mark.slow
def test_neighbouring_edits_of_yaml_merge_and_keep_their_comment(tmp_path: Path) -> None:
    check(TWO_NEW_SERVICES, Terminal.init(tmp_path))


@pytest.mark.slow
@pytest.mark.posix
def test_a_merge_names_the_command_that_updates_a_lock_file(tmp_path: Path) -> None:
    """Only if the merge made the file, and not one of the sides."""
    ada = Terminal(tmp_path)
    package = '[[package]]\nname = "{0}"\nversion = "1.0"\nsource = "s"\nchecksum = "{0}"\n\n'
    start = "".join(map(package.format, "bdf"))
    ada.write("app/Cargo.lock", start)
    ada.write("uv.lock", start)
    ada.type_line("pyvcs init")
    ada.type_line("pyvcs commit -A -m start")
    ada.type_line("pyvcs switch -c topic")
    ada.write("app/Cargo.lock", start + package.format("z"))
    ada.write("uv.lock", start + package.format("z"))
    ada.type_line("pyvcs commit -A -m theirs")
    ada.type_line("pyvcs switch main")
    ada.write("app/Cargo.lock", package.format("a") + start)
    ada.type_line("pyvcs commit -A -m ours")
    done = ada.type_line("pyvcs merge topic")
    assert done.code == 0
    assert done.err == "hint: `cargo check` updates the merged app/Cargo.lock\n"


@pytest.mark.slow
@pytest.mark.posix
def test_a_lock_file_in_conflict_starts_again_from_one_side(tmp_path: Path) -> None:
    """No package manager can read the markers."""
    ada = Terminal(tmp_path)
    package = '[[package]]\nname = "{0}"\nversion = "1.0"\nsource = "s"\nchecksum = "{0}"\n\n'
    ada.write("uv.lock", package.format("b"))
    ada.type_line("pyvcs init")
    ada.type_line("pyvcs commit -A -m start")
    ada.type_line("pyvcs switch -c topic")
    ada.write("uv.lock", package.format("b").replace("1.0", "1.1"))
    ada.type_line("pyvcs commit -A -m theirs")
    ada.type_line("pyvcs switch main")
    ada.write("uv.lock", package.format("b").replace("1.0", "2.0"))
    ada.type_line("pyvcs commit -A -m ours")
    done = ada.type_line("pyvcs merge topic")
    assert done.code == 1
    assert "hint: take either side with `pyvcs resolve uv.lock --ours`; " in done.err
    assert "once no file has markers, `uv lock` updates it\n" in done.err
