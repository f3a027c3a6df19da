"""The defences of the guide to deploying: the script that checks signatures, and the ssh key."""

import re
import subprocess
import sys
from collections.abc import Callable
from dataclasses import replace
from pathlib import Path

import pytest

from pyvcs.objects.commit import REQUEST, Commit
from pyvcs.objects.oid import Oid
from pyvcs.operations.steps.commit_contents import NewEdit, commit_together
from pyvcs.operations.steps.heads import publish_merge
from pyvcs.replica import Replica
from support.project_files import ROOT
from support.replication.ports import reserved_ports
from support.replication.sshd import running_sshd
from support.signers import commit_of, oid_of, planted, start_signing, statuses
from support.terminals.restored_set_up import restored_set_up
from support.terminals.terminal import Done, Terminal

pytestmark = [pytest.mark.slow, pytest.mark.posix, pytest.mark.needs("ssh-keygen", "git")]

DEPLOY = (ROOT / "docs/guides/deploy.md").read_text(encoding="utf-8")
SCRIPT = (ROOT / "examples/update-nginx").read_text(encoding="utf-8")
SET_UP, CHOOSE = (re.sub("(?m)^# +", "", it) for it in re.findall(r"(?m)(?:^# {5}.*\n)+", SCRIPT))
"""The indented commands of the script's usage text."""
QUIET = Done(0, "", "")


class Site:
    """Ada signs, and a server runs the script. Eve can write to the remote, under Ada's name."""

    def __init__(self, top: Path, kind: str) -> None:
        self.top, self.kind = top, kind
        self.url = f"file://{top}/hub" if kind == "git" else f"{top}/hub"
        self.ada, self.eve, self.server = (Terminal(top / name) for name in ("ada", "eve", "etc"))
        if kind == "git":
            subprocess.run(["git", "init", "-q", "--bare", "-b", "main", top / "hub"], check=True)
        else:
            self.ada.run("init", f"--{kind}", self.url)
        (top / "allowed_signers").write_text(f"ada@example.org {start_signing(self.ada)}\n")
        self.ada.run("init")
        self.ada.run("remote", "add", "origin", self.url)
        self.ada.commit("first", {"door": "shut\n"})
        self.ada.run("sync")
        self.eve.run("clone", self.url, ".")
        assert self.follow(SET_UP).code == 0
        assert self.choose(oid_of(self.ada)).code == 0

    def follow(self, script: str) -> Done:
        """Run commands of the example on the server. A reload only notes what it would load."""
        for shown, real in {
            "/usr/sbin/nginx -qt": "test ! -e ../broken",
            'kill -HUP "$(cat /run/nginx.pid)"': "cat door >> ../loaded",
            "/run/nginx.commit": "../reloaded",
            "/etc/nginx": str(self.server.folder),
            "/etc/allowed_signers": f"{self.top}/allowed_signers",
            "/usr/local/bin": f"{self.top}/bin",
            "attic:nginx": self.url,
        }.items():
            script = script.replace(shown, real)
        self.server.write("../script", script)
        return self.server.type_line("sh ../script")

    def choose(self, commit: Oid) -> Done:
        chosen = self.follow(CHOOSE.replace("ID", str(commit)))
        return chosen if chosen.code else self.follow(SCRIPT)

    @property
    def files(self) -> dict[str, str]:
        """The server's files, and all that it has loaded."""
        names = [path.name for path in self.server.folder.iterdir() if path.is_file()]
        return {name: self.server.read(name) for name in (*names, "../loaded")}

    def refuses(self, reason: str) -> None:
        before, done = self.files, self.follow(SCRIPT)
        assert self.files == before
        assert done.code != 0
        assert reason in done.err

    def deploys(self, door: str) -> None:
        """Let Ada push a change, which the server must load."""
        self.ada.commit(door, {"door": door})
        self.ada.run("push")
        assert self.follow(SCRIPT) == QUIET
        assert self.server.read("../loaded").endswith(door)

    def eve_sends(self, commit: Commit) -> None:
        """Put a handmade commit on the remote's main."""
        oid = planted(self.eve, commit)
        if self.kind == "git":
            self.eve.run("tag", "handmade", str(oid))
            self.eve.run("push", "origin", "handmade")
            self.git("update-ref", "refs/heads/main", "handmade")
        else:
            self.eve.run("merge", str(oid))
            self.eve.run("sync")

    def evil_tree(self) -> Oid:
        self.eve.run("switch", "-c", "evil")
        self.eve.commit("evil", {"door": "open\n"})
        self.eve.run("switch", "main")
        return commit_of(self.eve, "evil").tree

    def git(self, *words: str) -> None:
        subprocess.run(["git", "-C", self.top / "hub", *words], check=True)


@pytest.fixture(scope="module")
def fresh_site(tmp_path_factory: pytest.TempPathFactory) -> Callable[[str], Site]:
    return restored_set_up(Site, tmp_path_factory)


@pytest.fixture(params=["folder", "git"])
def site(request: pytest.FixtureRequest, fresh_site: Callable[[str], Site]) -> Site:
    return fresh_site(request.param)


@pytest.fixture
def folder_site(fresh_site: Callable[[str], Site]) -> Site:
    return fresh_site("folder")


def unsigned_commit(site: Site) -> None:
    site.eve.commit("routine", {"door": "open\n"})
    site.eve.run("push")


def commit_with_another_key(site: Site) -> None:
    start_signing(site.eve)
    unsigned_commit(site)


def copied_signature(site: Site) -> None:
    site.ada.commit("withheld", {"door": "locked\n"})
    site.eve_sends(replace(commit_of(site.ada), tree=site.evil_tree()))


def forged_automatic_merge(site: Site) -> None:
    """Both parents have good signatures, but the merge has Eve's files."""
    site.ada.run("switch", "-c", "topic")
    site.ada.commit("topic", {"topic": "1\n"})
    site.ada.run("push", "origin", "topic")
    site.ada.run("switch", "main")
    site.ada.commit("main", {"main": "1\n"})
    site.ada.run("push")
    site.eve.run("pull")
    parents = sorted([oid_of(site.ada), oid_of(site.ada, "topic")])
    with Replica.open(site.eve.folder) as replica:
        merge = replica.store.commit(publish_merge(replica, tuple(parents)))
    assert merge.engine
    site.eve_sends(replace(merge, tree=site.evil_tree(), engine=merge.engine + 1))


def forgery_below_a_signed_merge(site: Site) -> None:
    site.ada.commit("honest", {"honest": "1\n"})
    unsigned_commit(site)
    site.ada.run("sync")
    signers = str(site.top / "allowed_signers")
    site.ada.run("config", "gpg.ssh.allowedSignersFile", signers)
    assert statuses(site.ada, "-1 --merges") == "G"


def forgery_below_a_signed_edit_of_a_page(site: Site) -> None:
    """A plain `log` shows such a run of edits as one entry."""
    for now, person in enumerate([site.eve, site.ada], 1):
        person.run("pull")
        changed, extra = {b"door": b"%d" % now}, ((REQUEST, b"%d" % now),)
        edit = NewEdit("edit door", changed, oid_of(person), extra=extra, request_ms=now)
        with person._here(""), Replica.open(person.folder) as replica:
            commit_together(replica, [edit])
        person.run("push")
    assert "1 edit before it" in site.ada.run("log").out


@pytest.mark.parametrize(
    "forge",
    [
        unsigned_commit,
        commit_with_another_key,
        copied_signature,
        forged_automatic_merge,
        forgery_below_a_signed_merge,
        forgery_below_a_signed_edit_of_a_page,
    ],
)
def test_no_forgery_reaches_the_server(site: Site, forge: Callable[[Site], None]) -> None:
    """Law: The script for signed deploys only moves a server forward, and only if every new commit
    has a good signature.
    """
    forge(site)
    site.refuses("has no good signature")


def test_signed_commits_and_merges_are_deployed_quietly(site: Site) -> None:
    laptop = site.ada.at(site.top / "laptop")
    laptop.run("clone", site.url, ".")
    laptop.commit("window", {"window": "shut\n"})
    site.deploys("locked\n")
    laptop.run("pull")
    laptop.run("push")
    for _ in range(2):
        assert site.follow(SCRIPT) == QUIET
    assert site.files == {
        "door": "locked\n",
        "window": "shut\n",
        "../loaded": "shut\nlocked\nlocked\n",
    }


def test_a_rewound_remote_rolls_nothing_back(site: Site) -> None:
    site.server.type_line("cp -a ../hub ../old-hub")
    site.deploys("locked\n")
    site.server.type_line("rm -rf ../hub && mv ../old-hub ../hub")
    site.refuses("doesn't contain")
    # Another signed commit on the old state would also unlock the door.
    laptop = site.ada.at(site.top / "laptop")
    laptop.run("clone", site.url, ".")
    laptop.commit("window", {"window": "shut\n"})
    laptop.run("push")
    site.refuses("doesn't contain")
    site.ada.run("fetch")
    site.ada.run("merge", "origin/main")
    site.ada.run("push", "--force-with-lease")
    site.deploys("bolted\n")


def test_a_forgery_that_arrives_after_the_check_is_not_deployed(site: Site) -> None:
    site.ada.commit("locked", {"door": "locked\n"})
    site.ada.run("push")
    site.eve.run("pull")
    site.eve.commit("routine", {"door": "open\n"})
    # After `log`, Eve pushes, and a second run of the script fetches that.
    pyvcs = f"{sys.executable} -m pyvcs"
    race = f"{pyvcs} -C ../eve push -q && {pyvcs} fetch -q"
    wrapper = f'#!/bin/sh\n{pyvcs} "$@" || exit\n[ "$1" != log ] || {{ {race}; }}\n'
    site.server.write("../bin/pyvcs", wrapper)
    (site.top / "bin/pyvcs").chmod(0o755)
    assert site.follow(SCRIPT) == QUIET
    assert oid_of(site.server, "origin/main") == oid_of(site.eve)
    assert site.files == {"door": "locked\n", "../loaded": "shut\nlocked\n"}


def test_no_tag_or_branch_passes_for_a_commit_id(fresh_site: Callable[[str], Site]) -> None:
    site = fresh_site("git")
    site.ada.commit("locked", {"door": "locked\n"})
    site.evil_tree()
    site.eve.run("push", "origin", "evil")
    old, new = oid_of(site.server), oid_of(site.ada)
    for name in (old, new, "HEAD", "origin/main", "refs/remotes/origin/main"):
        for kind in ("heads", "tags"):
            site.git("update-ref", f"refs/{kind}/{name}", "evil")
    assert site.choose(new).code != 0  # The remote doesn't have it yet.
    site.ada.run("push")
    assert site.follow(SCRIPT).code == 0
    assert site.files == {"door": "locked\n", "../loaded": "shut\nlocked\n"}


def test_a_failed_reload_fails_the_script_until_it_has_worked(folder_site: Site) -> None:
    site = folder_site
    (site.top / "broken").touch()
    site.ada.commit("locked", {"door": "locked\n"})
    site.ada.run("push")
    assert [site.follow(SCRIPT).code for _ in range(2)] == [1, 1]
    (site.top / "broken").unlink()
    assert [site.follow(SCRIPT) for _ in range(2)] == [QUIET, QUIET]
    assert site.server.read("../loaded") == "shut\nlocked\n"


def test_a_commit_with_a_conflict_is_not_loaded_until_it_is_resolved(folder_site: Site) -> None:
    site, ada = folder_site, folder_site.ada
    laptop = ada.at(site.top / "laptop")
    laptop.run("clone", site.url, ".")
    for person in (laptop, ada):
        person.write("door", f"{person.folder.name}\n")
        person.run("watch", "--once", "--every", "0.01", check=False)
    done = site.choose(oid_of(ada, "origin/main"))
    assert (done.code, site.server.read("../loaded")) == (1, "shut\n")
    assert "has a conflict" in done.err
    ada.run("resolve", "door", "--ours")
    site.deploys("bolted\n")


def test_a_sync_from_habit_deploys_no_forgery(folder_site: Site) -> None:
    unsigned_commit(folder_site)
    folder_site.refuses("has no good signature")
    before = folder_site.files
    for command in ("watch --once --pull", "sync --reset", "pull origin main", "sync"):
        done = folder_site.server.run(*command.split(), check=False)
        assert done.code != 0, command
        assert folder_site.files == before, command


def test_without_the_list_of_signers_nothing_is_deployed(folder_site: Site) -> None:
    commit_with_another_key(folder_site)
    (folder_site.top / "allowed_signers").unlink()
    folder_site.refuses("allowed_signers")


@pytest.mark.parametrize("forge", [unsigned_commit, forged_automatic_merge])
def test_updates_go_on_after_a_forgery_is_undone(site: Site, forge: Callable[[Site], None]) -> None:
    forge(site)
    site.ada.run("pull")
    site.ada.commit("repair", {"door": "repaired\n"})
    site.ada.run("push")
    if site.ada.run("pull", check=False).code:  # The repair conflicts with the forgery.
        site.ada.write("door", "repaired\n")
        site.ada.run("resolve", "door")
        site.ada.run("commit", "-am", "resolve")
        site.ada.run("push")
    site.refuses("has no good signature")
    assert site.choose(oid_of(site.ada, "origin/main")).code == 0
    assert site.files["door"] == "repaired\n"
    site.deploys("locked\n")


def test_a_forgery_that_switch_main_has_checked_out_is_not_loaded(site: Site) -> None:
    """For other servers, the guide ends a rollback with this command."""
    unsigned_commit(site)
    site.refuses("has no good signature")
    site.server.run("switch", "main")
    site.refuses("a branch is checked out")
    site.ada.run("pull")
    site.ada.commit("repair", {"door": "repaired\n"})
    site.ada.run("push")
    assert site.choose(oid_of(site.ada)).code == 0
    assert site.files["../loaded"] == "shut\nrepaired\n"


def test_the_check_by_hand_shows_what_hides_in_a_conflict_file(folder_site: Site) -> None:
    """A plain `diff` sums up such a file in one line, but a server may load a whole folder."""
    site, eve = folder_site, folder_site.eve
    eve.run("switch", "-c", "evil")
    eve.commit("evil", {"door": "wide open\n"})
    eve.run("switch", "main")
    eve.commit("routine", {"door": "locked\n"})
    eve.run("merge", "evil", check=False)
    [conflict] = eve.folder.glob("*.conflict")
    content = conflict.read_text()
    eve.run("merge", "--abort")
    site.ada.commit("routine", {conflict.name: content})
    [check] = re.findall("`pyvcs (diff.*?)`", SCRIPT)
    check = check.replace("OLD", str(oid_of(site.server))).replace("ID", str(oid_of(site.ada)))
    assert "+wide open" in site.ada.run(*check.split()).out


def test_updates_go_on_after_an_honest_automatic_merge(folder_site: Site) -> None:
    site, ada = folder_site, folder_site.ada
    laptop = ada.at(site.top / "laptop")
    laptop.run("clone", site.url, ".")
    for person in (ada, laptop):
        person.write(person.folder.name, "1\n")
        person.run("watch", "--once", "--every", "0.01")
    site.refuses("has no good signature")
    ada.run("pull")
    assert site.choose(oid_of(ada, "origin/main")).code == 0
    site.deploys("locked\n")


def test_a_server_with_other_files_keeps_them_until_you_move_them(tmp_path: Path) -> None:
    site = Site(tmp_path, "folder")  # `fresh_site` needs the folder that this test deletes.
    site.server.type_line("rm -r .pyvcs; echo default > door; echo secret > key")
    assert site.follow(SET_UP).code == 0
    site.refuses("no commit yet")
    assert site.choose(oid_of(site.ada)).code != 0
    site.server.type_line("mv door ..")
    assert site.choose(oid_of(site.ada)).code == 0
    site.deploys("locked\n")
    assert site.server.read("key") == "secret\n"


@pytest.mark.needs("/usr/sbin/sshd", "ssh")
def test_the_restricted_ssh_key_can_only_read(tmp_path: Path) -> None:
    ada, server = Terminal.init(tmp_path / "ada"), Terminal(tmp_path / "etc")
    ada.commit("first", {"door": "shut\n"})
    ada.run("clone", "--bare", ".", "../hub")
    [options] = re.findall("^restrict,.*", DEPLOY, re.MULTILINE)
    with reserved_ports(1) as [port], running_sshd(tmp_path, port, home=tmp_path) as sshd:
        (tmp_path / ".local").mkdir()
        (tmp_path / "bin").rename(tmp_path / ".local/bin")  # That is not in PATH.
        keys = tmp_path / "user.pub"
        keys.write_text(f"{options.replace('nginx', f'{tmp_path}/hub')} {keys.read_text()}")
        server.environ["PYVCS_SSH"] = sshd.command()
        server.run("clone", sshd.url(tmp_path / "hub"), ".")
        server.commit("break in", {"door": "open\n"})
        assert "not write" in server.run("push", check=False).err
    assert ada.run("-C", "../hub", "cat", "main:door").out == "shut\n"


def test_a_hotfix_stays_until_you_discard_it(folder_site: Site) -> None:
    site = folder_site
    site.server.write("door", "hotfix\n")
    site.ada.commit("locked", {"door": "locked\n"})
    site.ada.run("push")
    site.refuses("door")
    site.server.run("reset", "--hard")
    site.deploys("bolted\n")
