"""Work through a real Gitea. Ann uses pyvcs over https, Bob over ssh, and Gus uses plain git."""

import os
import subprocess
import sys
from collections.abc import Iterator
from functools import cached_property
from http import HTTPStatus
from pathlib import Path

import pytest

from support.replication.gitea import USER, Gitea, running_gitea
from support.signers import new_key, oid_of, start_signing, statuses
from support.terminals.terminal import Terminal
from support.waiting import wait_until

pytestmark = pytest.mark.gitea


class Team:
    """A new private repository with a README, and the people who have cloned it."""

    def __init__(self, gitea: Gitea, folder: Path) -> None:
        name = os.urandom(8).hex()
        gitea.post("user/repos", name=name, private=True, auto_init=True)
        self.gitea = gitea
        self.folder = folder
        self.api_path = f"repos/{USER}/{name}"
        self.https = f"{gitea.url}/{USER}/{name}.git"
        self.ssh = f"git@127.0.0.1:{USER}/{name}.git"
        self._gus = self.person("gus")
        with_login = self.https.replace("//", f"//{USER}:{gitea.token}@")
        self.git(f"clone -c user.name=Gus -c user.email=gus@example.org {with_login} .")

    def person(self, name: str) -> Terminal:
        person = Terminal(self.folder / name)
        person.environ.update(self.gitea.environ, PYVCS_AUTHOR_NAME=name)
        return person

    @cached_property
    def ann(self) -> Terminal:
        ann = self.person("ann")
        ann.environ.update(PYVCS_HOST=self.gitea.url, PYVCS_TOKEN=self.gitea.token)
        ann.run("clone", self.https, ".")
        del ann.environ["PYVCS_TOKEN"]
        ann.run("config", "remote.origin.token", self.gitea.token)
        return ann

    @cached_property
    def bob(self) -> Terminal:
        bob = self.person("bob")
        bob.run("clone", self.ssh, ".")
        return bob

    def git(self, arguments: str) -> str:
        """Run git in Gus's clone, and return its output."""
        done = self._gus.type_line(f"git {arguments}")
        assert done.code == 0, done
        return done.out

    def gus_adds(self, name: str) -> None:
        self.git("pull --ff-only")
        self._gus.write(name, name)
        self.git(f"add {name}")
        self.git(f"commit -m {name}")
        self.git("push")

    def hosted_files(self) -> set[str]:
        """Return the files on the host's main, which must not have been rewritten."""
        self.git("pull --ff-only")
        self.git("fsck --strict")
        return set(self.git("ls-files").split()) - {"README.md"}

    def merge_pull_request(self, branch: str, style: str) -> None:
        """Open a pull request, merge it, and delete its branch."""
        api, path = self.gitea.api, self.api_path
        wait_until(lambda: api.get(f"{path}/branches/{branch}").is_success, "Gitea has the branch")
        self.gitea.post(f"{path}/pulls", head=branch, base="main", title=branch)

        def is_merged() -> bool:
            response = api.post(f"{path}/pulls/1/merge", json={"Do": style})
            is_still_checking = response.status_code == HTTPStatus.METHOD_NOT_ALLOWED
            assert response.is_success or is_still_checking, response.text
            return response.is_success

        wait_until(is_merged, "Gitea merges the pull request")
        api.delete(f"{path}/branches/{branch}").raise_for_status()


@pytest.fixture(scope="module")
def gitea() -> Iterator[Gitea]:
    with running_gitea() as running:
        yield running


@pytest.fixture
def team(gitea: Gitea, tmp_path: Path) -> Team:
    return Team(gitea, tmp_path)


def add(person: Terminal, name: str) -> None:
    person.write(name, name)
    person.run("add", name)
    person.run("commit", "-m", name)


def test_edits_and_tags_arrive_over_https_and_ssh(team: Team) -> None:
    ann, bob = team.ann, team.bob
    add(ann, "a")
    add(bob, "b")
    team.gus_adds("g")
    assert ann.run("push", check=False).code != 0
    ann.run("sync", "../bob")
    bob.run("sync")
    ann.run("sync")
    assert team.hosted_files() == {"a", "b", "g"}

    ann.run("tag", "-m", "one", "v1")
    ann.run("push", "origin", "v1")
    bob.run("pull")
    for person in (ann, bob):
        assert person.run("rev-parse", "--git", "main").out == team.git("rev-parse main")
        assert "v1" in person.run("tag").out
        person.run("fsck")


@pytest.mark.parametrize("style", ["merge", "squash", "rebase"])
def test_a_pull_request_is_merged_and_its_branch_stays_deleted(team: Team, style: str) -> None:
    ann = team.ann
    ann.run("switch", "-c", "topic")
    add(ann, "a")
    add(ann, "b")
    ann.run("push", "-u", "origin", "topic")
    team.gus_adds("g")
    team.merge_pull_request("topic", style)
    merged = team.git("ls-remote --heads")

    ann.run("switch", "main")
    ann.run("pull")
    ann.run("sync")
    assert [ann.read(name) for name in "abg"] == ["a", "b", "g"]
    assert team.git("ls-remote --heads") == merged


def test_the_command_for_checking_out_a_pull_request_leads_to_its_branch(team: Team) -> None:
    bob = team.bob
    team.git("switch -c fix")
    team.git("push -u origin fix")
    team.gus_adds("g")
    for command in bob.type_line("pyvcs fetch -u origin fix:fix").err.split("`")[1::2]:
        assert bob.type_line(command).code == 0
    bob.run("checkout", "fix")
    add(bob, "b")
    bob.run("push")
    assert team.hosted_files() == {"b", "g"}


def test_a_commit_that_a_protected_main_refuses_arrives_by_a_pull_request(team: Team) -> None:
    ann = team.ann
    team.gitea.post(f"{team.api_path}/branch_protections", rule_name="main")
    add(ann, "a")
    for command in ("push", "sync"):
        refused = ann.run(command, check=False)
        assert refused.code != 0
        assert "protected branch" in refused.err
    assert team.hosted_files() == set()

    ann.run("switch", "-c", "fix")
    ann.run("push", "-u", "origin", "fix")
    ann.run("commit", "--amend", "-m", "after the review")
    ann.run("push", "--force-with-lease")
    ann.run("switch", "-C", "main", "origin/main")
    team.merge_pull_request("fix", "squash")
    ann.run("sync")
    assert ann.read("a") == "a"


def test_a_branch_that_requires_signatures_takes_ours_and_those_of_git(team: Team) -> None:
    ann, bob, signers = team.ann, team.bob, team.folder / "signers"
    team.git("config gpg.format ssh")
    team.git("config commit.gpgSign true")
    team.git(f"config user.signingKey {team.folder}/gus.key")
    team.git(f"config gpg.ssh.allowedSignersFile {signers}")
    start = team.git("rev-parse main").strip()
    protection = {"rule_name": "main", "enable_push": True, "require_signed_commits": True}
    team.gitea.post(f"{team.api_path}/branch_protections", **protection)
    add(ann, "a")
    assert "commit.gpgSign" in ann.run("push", check=False).err
    assert team.hosted_files() == set()

    keys = {
        "ada@example.org": start_signing(ann),
        "bob@example.org": start_signing(bob),
        "gus@example.org": new_key(team.folder / "gus.key"),
    }
    bob.environ["PYVCS_AUTHOR_EMAIL"] = "bob@example.org"
    signers.write_text("".join(f"{email} {key}\n" for email, key in keys.items()))
    for email, key in keys.items():
        team.gitea.add_signer(email, key)

    # An amend, a merge and a rebase, first with pyvcs.
    ann.run("commit", "--amend", "--no-edit")
    team.gus_adds("g")
    ann.run("pull")
    ann.run("push")
    add(bob, "b")
    bob.run("pull", "--rebase")
    bob.run("push")

    # The same with git, which rewrites a commit that pyvcs has signed.
    bob.run("switch", "-c", "topic")
    add(bob, "t")
    bob.run("push", "origin", "topic")
    bob.run("switch", "main")
    team.gus_adds("h")
    team.git("switch topic")
    team.git("commit --amend -m reviewed")
    team.git("rebase main")
    team.git("switch main")
    team.git("merge --no-ff --no-edit topic")
    team.git("push")

    # Nobody signs an automatic merge, so the host needs a signed one in its place.
    for person, name in ((ann, "c"), (bob, "d")):
        person.run("config", "sync.conflicts", "continue")
        add(person, name)
    ann.run("sync", "../bob")
    add(ann, "e")
    ann.run("sync")
    bob.run("sync")

    assert team.hosted_files() == set("abcdeght")
    commits = team.git(f"rev-list {start}..main").split()
    assert len(team.git("rev-list --merges main").split()) == 4
    team.git(f"verify-commit {' '.join(commits)}")
    for commit in commits:
        shown = team.gitea.api.get(f"{team.api_path}/git/commits/{commit}").json()
        assert shown["commit"]["verification"]["verified"]

    carl = team.person("carl")
    carl.run("clone", team.ssh, ".")
    for person in (ann, bob, carl):
        person.run("config", "gpg.ssh.allowedSignersFile", str(signers))
        assert oid_of(person, "main") == oid_of(ann, "main")
        assert person.run("rev-parse", "--git", "main").out == team.git("rev-parse main")
        assert statuses(person, f"{start}..main") == "G" * len(commits)


def test_a_wrong_token_is_refused_and_never_printed(team: Team) -> None:
    ann, wrong = team.ann, "0123456789" * 4
    add(ann, "a")
    ann.run("config", "remote.origin.token", wrong)
    refused = ann.run("push", check=False)
    assert refused.code != 0
    assert "token" in refused.err
    assert wrong not in refused.out + refused.err
    assert team.hosted_files() == set()

    ann.run("config", "remote.origin.token", team.gitea.token)
    accepted = ann.run("push")
    assert team.gitea.token not in accepted.out + accepted.err
    assert team.hosted_files() == {"a"}


def test_a_login_that_git_has_stored_works_without_a_token(team: Team) -> None:
    home = team.person("home")
    home.write("logins", team.gitea.url.replace("//", f"//{USER}:{team.gitea.token}@") + "\n")
    home.write("config", f"[credential]\nhelper = store --file {home.folder}/logins\n")
    home.environ["GIT_CONFIG_GLOBAL"] = f"{home.folder}/config"
    home.run("clone", team.https.replace("//", f"//{USER}@"), "clone")
    assert home.read("clone/README.md")


def test_a_watcher_and_a_sync_catch_up_after_an_outage(team: Team) -> None:
    ann, bob, log = team.ann, team.bob, team.folder / "watch.log"
    team.gus_adds("before")
    command = [sys.executable, "-m", "pyvcs", "watch", "--every", "0.2"]
    with log.open("wb") as file:
        watcher = subprocess.Popen(command, cwd=bob.folder, env=bob.environ, stderr=file)
    try:
        wait_until((bob.folder / "before").exists, "the watcher pulls")
        team.gitea.stop()
        try:
            bob.write("b", "b")
            add(ann, "a")
            failed = ann.run("sync", check=False)
            wait_until(lambda: "git can't" in log.read_text(), "the watcher reports the outage")
        finally:
            team.gitea.start()
        assert failed.code != 0
        assert team.https in failed.err
        wait_until(lambda: "b" in team.hosted_files(), "the watcher sends the edit")
        ann.run("sync")
        wait_until((bob.folder / "a").exists, "the watcher pulls again")
    finally:
        watcher.terminate()
        watcher.wait()
    assert team.hosted_files() == {"before", "a", "b"}
