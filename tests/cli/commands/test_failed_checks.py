"""A failed check stops the driver and `merge-file`, and is a warning after `merge` and `sync`."""

from __future__ import annotations

import json
import subprocess
import sys
from collections.abc import Mapping
from pathlib import Path

import pytest
from git_histories import GitHistory
from servers import Server, new_token
from terminal import Terminal
from waiting import wait_until

from pyvcs import Repository
from pyvcs.merge import merge_file, read_rules


def lock(**packages: object) -> str:
    return json.dumps({"packages": {f"node_modules/{k}": v for k, v in packages.items()}}, indent=2)


LOG = "## Unreleased\n\n- a\n\n## 1.0\n\n- first\n"
FILES = {
    "package-lock.json": (
        lock(log={}, mid={}),
        lock(mid={}),
        lock(log={}, mid={}, **{"web\x1b": {"dependencies": {"log": "^1"}}}),
    ),
    "CHANGELOG.md": (LOG, LOG.replace("Unreleased", "1.1"), LOG.replace("- a\n", "- a\n- b\n")),
    "team.yaml": ("bob: 1\n", "ada: 1\nbob: 1\n", "bob: 1\ncy: 1\n"),
}
"""Base, ours and theirs. Each merge is clean, but wrong."""

REASONS = {
    "package-lock.json": "needs log, which is missing",
    "CHANGELOG.md": "'- b' is in the published release '## 1.1'",
    "team.yaml": "(maxProperties)",
}
RULES = {
    ".pyvcs.toml": "version = 1\n[[file]]\npath = 'team.yaml'\nschema = 'team.schema'\n",
    "team.schema": '{"maxProperties": 2}',
}
CORRECTED = "## Unreleased\n\n- b\n\n## 1.1\n\n- a\n\n## 1.0\n\n- first\n"


def version(number: int) -> Mapping[str, str]:
    return {**RULES, **{name: versions[number] for name, versions in FILES.items()}}


@pytest.mark.parametrize("name", FILES)
def test_merge_file_stops(tmp_path: Path, name: str) -> None:
    terminal = Terminal(tmp_path)
    for number in range(3):
        for path, content in version(number).items():
            terminal.write(f"{number}/{path}", content)
    command = "merge-file", *(f"{n}/{name}" for n in range(3)), "--rules", "0/.pyvcs.toml"
    done = terminal.run(*command, check=False)
    assert done.code == 1
    assert REASONS[name] in done.err
    assert "hint: " in done.err
    assert "\x1b" not in done.err
    found = json.loads(terminal.run(*command, "--json", check=False).out)
    assert [each["kind"] for each in found["conflicts"]] == ["check"]
    assert REASONS[name] in found["conflicts"][0]["reason"]
    assert found["suggested"] == (CORRECTED if name == "CHANGELOG.md" else None)


@pytest.mark.parametrize("name", FILES)
def test_the_library_reports_a_conflict(name: str) -> None:
    rules = read_rules(RULES[".pyvcs.toml"].encode(), lambda path: RULES[path.decode()].encode())
    base, ours, theirs = (each.encode() for each in FILES[name])
    [conflict] = merge_file(name, base=base, ours=ours, theirs=theirs, rules=rules).conflicts
    assert REASONS[name] in conflict.reason


def test_git_stops_except_for_a_changelog_that_the_driver_corrects(tmp_path: Path) -> None:
    git = GitHistory(tmp_path / "git")
    for number, checkout in enumerate([("-b", "base"), ("-b", "topic"), ("base",)]):
        git.git("checkout", "--quiet", *checkout)
        git.commit({path: content.encode() for path, content in version(number).items()})
    terminal = Terminal(git.folder)
    terminal.environ |= git.environ
    terminal.run("git", "install-driver")
    done = terminal.type_line("git merge topic")
    assert done.code == 1
    assert all(reason in done.err for reason in REASONS.values())
    unmerged = git.git("diff", "--name-only", "--diff-filter=U").split()
    assert unmerged == ["package-lock.json", "team.yaml"]
    assert terminal.read("CHANGELOG.md") == CORRECTED
    assert terminal.read("team.yaml") == "ada: 1\nbob: 1\ncy: 1\n"
    assert terminal.run("resolve", "--suggested", check=False).code == 1
    assert git.git("diff", "--name-only", "--diff-filter=U").split() == unmerged


def test_a_merge_warns_once(tmp_path: Path) -> None:
    terminal = Terminal.init(tmp_path)
    terminal.commit("base", version(0))
    terminal.run("switch", "-c", "topic")
    terminal.commit("theirs", version(2))
    terminal.run("switch", "main")
    terminal.commit("ours", version(1))
    said = terminal.run("merge", "topic").err
    assert all(reason in said for reason in REASONS.values())
    assert "\x1b" not in said
    assert "warning" not in terminal.run("merge", "topic").err


def diverged(tmp_path: Path) -> tuple[Terminal, Terminal]:
    ada = Terminal.init(tmp_path / "ada")
    ada.commit("base", version(0))
    ada.run("clone", ".", "../bob")
    bob = ada.at(tmp_path / "bob")
    ada.commit("ours", version(1))
    bob.commit("theirs", version(2))
    return ada, bob


def test_a_sync_warns_but_never_loads_the_library_for_schemas(tmp_path: Path) -> None:
    _, bob = diverged(tmp_path)
    bob.environ["PYTHONPROFILEIMPORTTIME"] = "1"  # this process is both ends of the sync
    said = bob.run_process("sync").err
    assert [name for name, reason in REASONS.items() if reason in said] == [*FILES][:2]
    assert "check_lock_file" in said
    assert "jsonschema" not in said


def test_the_watcher_and_the_server_never_load_it_either(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("PYTHONPROFILEIMPORTTIME", "1")
    ada, bob = diverged(tmp_path)
    log = tmp_path / "log"
    with Server(ada.folder) as server, log.open("w") as stderr:
        environ = {**bob.environ, "PYVCS_TOKEN": new_token(Repository.open(ada.folder))}
        command = [sys.executable, "-m", "pyvcs", "sync", "--watch", server.url]
        with subprocess.Popen(command, cwd=bob.folder, env=environ, stderr=stderr) as watcher:
            try:
                wait_until(lambda: "pulled 1 commit" in log.read_text(), "a sync")
            finally:
                watcher.terminate()
    assert bob.read("team.yaml") == "ada: 1\nbob: 1\ncy: 1\n"
    for said in (log.read_text(), "".join(server.said)):
        assert "pyvcs.sync" in said
        assert "jsonschema" not in said
