"""A short command makes all imports lazy. Elsewhere, only those that say `lazy` wait.

Only a short command makes all imports lazy. In the library, the setting would affect your whole
process, and servers and watchers would load new modules after an upgrade. Dataclasses are the
standard ones, and regular expressions compile on import. Home-made lazy versions would save up to a
quarter of the time of a short command, but would put special code into hundreds of files.
"""

import subprocess
import sys

import pytest

from support.terminals.terminal import Done, Terminal
from support.waiting import PATIENCE_SECONDS

AS_A_COMMAND = "main()"
IN_A_PROGRAM = "main(sys.argv[1:])"

PROGRAM = """
import sys
from pyvcs.cli.main import main, run
{before}
try:
    {call}
finally:
    {after}
"""


@pytest.fixture
def terminal(tmp_path):
    made = Terminal.init(tmp_path / "here")
    made.commit("first", {"soup.yaml": "salt: 1\nleek: 1\n"})
    return made


def start(terminal, call, line, *, before="", after="pass"):
    """Run a command line in a new Python, through this call."""
    program = PROGRAM.format(before=before, call=call, after=after)
    done = subprocess.run(
        [sys.executable, "-c", program, *line.split()],
        cwd=terminal.folder,
        env=terminal.environ,
        capture_output=True,
        text=True,
        check=False,
        timeout=PATIENCE_SECONDS,
    )
    return Done(done.returncode, done.stdout, done.stderr)


def loaded_by(terminal, call, line):
    done = start(terminal, call, line, after="print(*sys.modules)")
    assert done.code == 0, done
    return set(done.out.splitlines()[-1].split())


def without(module):
    return f"sys.modules[{module!r}] = None"


@pytest.mark.slow
@pytest.mark.parametrize("line", ["status", "-C . log -1"])
def test_a_short_command_loads_fewer_modules(terminal, line):
    assert loaded_by(terminal, AS_A_COMMAND, line) < loaded_by(terminal, IN_A_PROGRAM, line)


@pytest.mark.slow
def test_status_loads_neither_completions_nor_the_encoding_of_commits(tmp_path):
    # No file, because one that is so new would be hashed.
    loaded = loaded_by(Terminal.init(tmp_path), AS_A_COMMAND, "status")
    assert "pyvcs.objects.store.tree_files" in loaded
    assert not loaded & {"click.shell_completion", "pyvcs.objects.commit"}


@pytest.mark.slow
@pytest.mark.parametrize(
    "call", [IN_A_PROGRAM, "run()", "import pyvcs; pyvcs.Repository.open('.').status()"]
)
def test_the_imports_of_another_program_never_wait(terminal, call):
    change = "sys.set_lazy_imports = sys.set_lazy_imports_filter = None"
    done = start(terminal, call, "status", before=change)
    assert done.code == 0, done
    assert start(terminal, AS_A_COMMAND, "status", before=change).code != 0


READ_EVERY_NAME = """
import contextlib, pyvcs, unittest.mock
with unittest.mock.patch("pyvcs.Repository"):
    pass
assert isinstance(pyvcs.Repository, type)
seen = set()
while new := {name for name in sys.modules if name.startswith("pyvcs")} - seen:
    seen |= new
    for module in filter(None, map(sys.modules.get, new)):
        for name in list(vars(module)):
            with contextlib.suppress(ImportError):
                getattr(module, name)
"""


@pytest.mark.slow
def test_tools_for_tests_can_read_every_name_although_extras_are_missing(terminal):
    extras = ["obstore", "cryptography", "starlette", "uvicorn", "markdown_it", "pygments"]
    before = "\n".join([*map(without, extras), READ_EVERY_NAME])
    done = start(terminal, "print(*seen)", "", before=before)
    assert done.code == 0, done
    assert "pyvcs.sync.storage.open_storage" in done.out.split()


@pytest.mark.slow
def test_a_program_that_goes_on_after_the_command_imports_as_usual(terminal):
    settings = "print(sys.get_lazy_imports(), sys.get_lazy_imports_filter())"
    assert start(terminal, AS_A_COMMAND, "status", after=settings).out.endswith("normal None\n")


@pytest.mark.slow
@pytest.mark.parametrize("command", ["watch", "-C . watch", "-C. watch", "guard", "serve", "ui"])
def test_a_service_loads_its_code_before_an_upgrade_can_replace_it(terminal, command):
    terminal.run("config", "alias.guard", "watch")
    line = f"{command} --help"
    assert loaded_by(terminal, AS_A_COMMAND, line) == loaded_by(terminal, IN_A_PROGRAM, line)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("module", "extra", "line"),
    [
        ("obstore", "s3", "clone s3://notes/team copy"),
        ("obstore", "s3", "remote add cloud s3://notes/team"),
        ("obstore", "s3", "-C s3://notes/team log"),
        ("obstore", "s3", "init --folder s3://notes/team"),
        ("cryptography", "encrypt", "init --folder --encrypt ../stick"),
        ("uvicorn", "server", "serve --http 127.0.0.1:0"),
        ("starlette", "server", "ui"),
    ],
)
def test_a_missing_extra_is_reported_at_once(terminal, tmp_path, module, extra, line):
    paths = {*tmp_path.rglob("*")}
    done = start(terminal, AS_A_COMMAND, line, before=without(module))
    assert f"pip install '.[{extra}]'" in done.err
    assert {*tmp_path.rglob("*")} == paths
    assert done == start(terminal, IN_A_PROGRAM, line, before=without(module))


@pytest.mark.slow
def test_a_commit_works_without_a_module_that_pyvcs_only_tries_to_import(terminal):
    for number in range(100):
        terminal.write(f"notes/{number}.txt", f"{number}\n")
    for line in ("commit -A -m notes", "clone . ../copy"):
        done = start(terminal, AS_A_COMMAND, line, before=without("_ctypes"))
        assert done.code == 0, done
    assert terminal.read("../copy/notes/99.txt") == "99\n"


@pytest.mark.slow
def test_other_libraries_keep_the_side_effects_of_their_imports(terminal):
    terminal.write("ours.yaml", "salt: 2\nleek: 1\n")
    terminal.write("theirs.yaml", "salt: 1\nleek: 2\n")
    line = "merge-file ours.yaml soup.yaml theirs.yaml -o merged.yaml"
    lazy, eager = (
        {name for name in loaded_by(terminal, call, line) if name.startswith("yaml.")}
        for call in (AS_A_COMMAND, IN_A_PROGRAM)
    )
    assert "yaml.cyaml" in lazy
    assert lazy == eager
    assert terminal.read("merged.yaml") == "salt: 2\nleek: 2\n"


@pytest.mark.slow
@pytest.mark.parametrize("command", ["git", "git driver", "git install-driver", "op", "stash"])
def test_subcommands_are_registered_as_their_modules_load(tmp_path, command):
    terminal = Terminal(tmp_path)
    done = start(terminal, AS_A_COMMAND, f"{command} --help")
    assert done.out.startswith(f"Usage: pyvcs {command}")
    assert done == start(terminal, IN_A_PROGRAM, f"{command} --help")
