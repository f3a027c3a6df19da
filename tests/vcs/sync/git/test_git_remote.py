"""A bare git repository is the remote of Ann, while Gil uses it with plain git."""

import base64
import os
import platform
import re
import shutil
from dataclasses import replace
from functools import partial
from http.server import HTTPServer, SimpleHTTPRequestHandler
from pathlib import Path
from random import Random
from threading import Thread

import pytest

from pyvcs import Repository
from pyvcs.ext.watch.gossip import Gossip
from pyvcs.git.git_commits import to_git
from pyvcs.history.notices import DropPath, Notice
from pyvcs.merge.engine_version import ENGINE
from pyvcs.replica import Replica
from pyvcs.state.location import MIRRORS
from pyvcs.sync.peer.allowed_peers import allowed_addresses
from pyvcs.sync.peer.peers import add_peer
from pyvcs.sync.sync import sync
from support.terminals.terminal import Terminal

pytestmark = [pytest.mark.git, pytest.mark.posix, pytest.mark.slow]

_WRITE_COMMIT = "hash-object -w -t commit --stdin"


class Colleague(Terminal):
    @property
    def url(self) -> str:
        return f"file://{self.folder.parent}/host.git"

    def git(self, command: str) -> str:
        done = self.type_line(f"git {command}")
        assert done.code == 0, done
        return done.out.strip()

    def publish(self, path: str, text: str) -> None:
        self.write(path, text)
        self.git(f"add . && git commit -m {path} && git push -u origin HEAD")

    def on_host(self) -> str:
        return self.git("-C ../host.git log --all --patch --format=raw")

    def hook(self, script: str) -> None:
        self.write("../host.git/hooks/update", f"#!/bin/sh\n{script}\n")
        (self.folder / "../host.git/hooks/update").chmod(0o755)


@pytest.fixture
def gil(tmp_path: Path) -> Colleague:
    gil = Colleague(tmp_path / "gil")
    gil.git("init --bare -b main ../host.git && git init -b main")
    gil.git("config user.name Gil && git config user.email gil@example.org")
    gil.git("remote add origin ../host.git")
    gil.publish("README.md", "leek\n")
    return gil


@pytest.fixture
def ann(tmp_path: Path, gil: Colleague) -> Terminal:
    ann = Terminal(tmp_path / "ann")
    ann.run("clone", gil.url, ".")
    return ann


def test_a_sync_sends_only_shared_branches(ann: Terminal, gil: Colleague) -> None:
    """Law: On a git host, a sync only fast-forwards shared branches. It sends no tag, and deletes
    nothing.
    """
    gil.git(
        f"update-index --add --cacheinfo 160000,{40 * '1'},lib && git commit -m lib && git push"
    )
    ann.commit("cake", {"cake": "plum\n"})
    ann.run("tag", "v1")
    ann.run("switch", "-c", "diary")
    ann.commit("monday", {"diary": "sesame\n"})
    ann.run("switch", "main")
    with Repository.open(ann.folder) as repository:
        repository.sync(gil.url)
    gil.git("pull --ff-only --tags && git fsck --strict")
    assert gil.read("cake") == "plum\n"
    assert gil.git("ls-tree HEAD lib").startswith("160000")
    assert "sesame" not in gil.on_host()
    assert not gil.git("tag")
    ann.run("fsck")


def test_sharing_a_branch_says_how_it_reaches_a_git_host(ann: Terminal, gil: Colleague) -> None:
    ann.run("switch", "-c", "diary")
    ann.commit("monday", {"diary": "sesame\n"})
    push = ann.run("branch", "--share").out.split("`")[1]
    ann.run("sync", check=False)
    assert "sesame" not in gil.on_host()
    assert ann.type_line(push).code == 0
    ann.commit("tuesday", {"diary": "poppy\n"})
    ann.run("sync")
    assert "poppy" in gil.on_host()


def test_a_host_with_annotated_tags_is_cloned(gil: Colleague, tmp_path: Path) -> None:
    gil.git("tag -m one v1 && git tag -m nested v2 v1 && git tag -m blob key HEAD:README.md")
    gil.git("push --tags")
    bob = Terminal(tmp_path / "bob")
    bob.run("clone", gil.url, ".")
    assert bob.run("cat", "v1:README.md").out == "leek\n"
    bob.commit("cake", {"cake": "plum\n"})
    bob.run("sync")
    bob.run("fsck")


def test_other_branches_and_tags_work_as_in_git(ann: Terminal, gil: Colleague) -> None:
    ann.run("switch", "-c", "topic")
    ann.commit("cake", {"cake": "plum\n"})
    ann.run("tag", "-m", "one", "v1")
    ann.run("push", "origin", "topic", "v1")
    ann.run("commit", "--amend", "-m", "tart")
    ann.run("push", "--force-with-lease")
    gil.git("fetch && git switch topic")
    gil.publish("review", "fine\n")
    assert ann.run("push", "--force-with-lease", check=False).code
    assert "not fetched" in ann.run("push", "--delete", "origin", "topic", check=False).err
    ann.run("pull")
    ann.run("push", "--delete", "origin", "topic", "v1")
    assert "plum" not in gil.on_host()


def test_the_greeting_of_a_host_is_no_problem_of_a_watcher(ann: Terminal, gil: Colleague) -> None:
    gil.git("-C ../host.git update-ref -d refs/heads/main")
    gil.hook("echo welcome")
    notes = Terminal(ann.folder.parent / "notes")
    notes.write("a.md", "tea\n")
    assert "welcome" not in notes.run("watch", "--once", "--every", "0.1", gil.url).err
    assert "tea" in gil.on_host()


def test_a_watcher_sends_a_conflict_and_git_resolves_it(ann: Terminal, gil: Colleague) -> None:
    gil.publish("README.md", "onion\n")
    ann.commit("mine", {"README.md": "potato\n", "agenda": "1\n"})
    ann.run("watch", "--once", "--every", "0.1", check=False)
    ann.run("fsck")
    gil.git("pull --ff-only")
    (conflict,) = set(gil.git("ls-files").splitlines()) - {"README.md", "agenda"}
    assert "conflict" in ann.run("status", check=False).out.lower()
    gil.git(f"rm '{conflict}' && git commit -m done && git push")
    ann.run("sync")
    assert not (ann.folder / conflict).exists()


@pytest.mark.parametrize("winner", ["side", "main~"])
def test_after_a_lost_race_a_sync_decides_again(ann: Terminal, gil: Colleague, winner: str) -> None:
    gil.publish("oops", "1\n")
    gil.git("switch -c side")
    gil.publish("bread", "rye\n")
    gil.hook(f'rm "$0"; git update-ref refs/heads/main {winner}')
    ann.commit("cake", {"cake": "plum\n"})
    done = ann.run("sync", check=False)
    assert ("plum" in gil.on_host()) == (done.code == 0) == (winner == "side")


@pytest.mark.parametrize("way_out", ["pull --rebase", "sync --reset"])
def test_you_can_follow_a_forced_main(ann: Terminal, gil: Colleague, way_out: str) -> None:
    gil.publish("oops", "sesame\n")
    ann.run("sync")
    ann.commit("cake", {"cake": "plum\n"})
    gil.git("reset --hard HEAD~ && git push --force")
    gil.publish("bread", "rye\n")
    for told in (ann.run("sync", check=False).err, ann.run("status").out):
        assert all(word in told for word in ("Gil: oops", "pull --rebase", "merge", "push"))
    ann.run(*way_out.split())
    ann.run("sync")
    assert "sesame" not in gil.on_host()
    assert ("plum" in gil.on_host()) == (way_out == "pull --rebase")


def test_a_refused_commit_can_be_amended(ann: Terminal, gil: Colleague) -> None:
    gil.hook("echo only by review; exit 1")
    ann.commit("cake", {"cake": "plum\n"})
    assert "only by review" in ann.run("sync", check=False).err
    ann.run("commit", "--amend", "-m", "tart")


@pytest.mark.parametrize("command", ["clone", "sync", "push", "watch"])
def test_a_path_never_means_git(ann: Terminal, command: str) -> None:
    """Guard: A path means a git remote only with `file://`, and is checked like any push to a
    folder.
    """
    assert "file://" in ann.run(command, "../host.git", check=False).err


def test_with_a_key_git_gets_nothing(ann: Terminal, gil: Colleague) -> None:
    ann.commit("cake", {"cake": "plum\n"})
    assert "you gave a key" in ann.type_line("PYVCS_KEY=key pyvcs sync").err
    assert "plum" not in gil.on_host()


def test_each_commit_is_checked_against_its_own_attributes(ann: Terminal, gil: Colleague) -> None:
    """Law: A git host gets no commit of yours with a file that its `.gitattributes` would have sent
    through a filter, such as git-crypt.
    """
    gil.publish("vault/.gitattributes", "*.txt filter=crypt\n")
    assert "filter crypt" in ann.run("pull").err
    assert "filter crypt" not in ann.run("pull").err
    ann.commit("bank", {"vault/bank.txt": "sesame\n", "a": "sesame\n"})
    ann.commit("no rules", {"vault/.gitattributes": ""})
    assert "vault/bank.txt" in ann.run("push", check=False).err
    assert "sesame" not in gil.on_host()


@pytest.mark.parametrize(
    "command",
    [
        "rebase main",
        "mv lib moved && pyvcs commit -A -m move",
        "status && echo Subproject commit 1234567 > lib && pyvcs commit -am short",
    ],
)
def test_a_submodule_is_not_pushed_as_a_file(ann: Terminal, gil: Colleague, command: str) -> None:
    gil.git("switch -c topic && git -c protocol.file.allow=always submodule add ../host.git lib")
    gil.publish("pie", "apple\n")
    ann.commit("cake", {"cake": "plum\n"})
    ann.run("fetch")
    ann.run("switch", "topic")
    ann.commit("update", {"lib": f"Subproject commit {'1' * 40}\n", "pie": "pear\n"})
    ann.run("push")
    before = gil.on_host()
    assert ann.type_line(f"pyvcs {command}").code == 0
    assert "submodule" in ann.run("push", "--force-with-lease", check=False).err.split()
    assert gil.on_host() == before


def test_a_name_from_the_import_is_not_pushed(ann: Terminal, gil: Colleague) -> None:
    """Law: A push to a git host never leaves a branch with a file renamed that you didn't rename.
    If pyvcs can't keep git's name, it refuses.
    """
    gil.git("update-index --add --cacheinfo 100644,$(git rev-parse :README.md),readme.md")
    gil.git("commit -m twin && git push")
    ann.commit("cake", {"cake": "plum\n"})
    ann.run("pull")
    assert "git-1-readme.md" in ann.run("push", check=False).err
    assert "plum" not in gil.on_host()
    ann.run("mv", "git-1-readme.md", "intro.md")
    ann.run("commit", "-A", "-m", "rename")
    ann.run("push")


def test_a_picked_name_from_the_import_is_not_pushed(ann: Terminal, gil: Colleague) -> None:
    gil.git("update-index --add --cacheinfo 100644,$(git rev-parse :README.md),readme.md")
    gil.git("commit -m twin && git push origin main:topic")
    ann.commit("notes", {"git-101-notes.md": "a name of your own\n"})
    ann.run("sync")
    ann.run("cherry-pick", "origin/topic")
    assert "git-1-readme.md has another name" in ann.run("push", check=False).err


def test_a_rule_that_arrives_after_a_commit_counts(ann: Terminal, gil: Colleague) -> None:
    ann.commit("bank", {"bank.txt": "sesame\n"})
    gil.publish(".gitattributes", "*.txt filter=crypt\n")
    assert "bank.txt needs" in ann.run("sync", check=False).err
    assert "sesame" not in gil.on_host()


@pytest.mark.parametrize("encoding", ["UTF-16LE", "ISO-8859-1"])
def test_an_encoded_file_is_only_sent_as_utf8(ann: Terminal, encoding: str) -> None:
    rule = f"menu working-tree-encoding={encoding}\n"
    ann.commit("menu", {".gitattributes": rule, "menu": "café\n".encode(encoding)})
    assert "to UTF-8" in ann.run("push", check=False).err
    ann.commit("convert", {"menu": "café\n".encode()})
    ann.run("push")


def test_line_ends_are_not_converted(ann: Terminal, gil: Colleague, tmp_path: Path) -> None:
    assert "line ends" in ann.commit("a", {".gitattributes": "*.sh eol=lf\n", "a.sh": b"a\r\n"}).err
    assert "CRLF" in ann.run("push", check=False).err
    assert "line ends" not in ann.commit("b", {"a.sh": "a\n"}).err
    assert "line ends" not in ann.run("sync").err
    assert "line ends" in Terminal.init(tmp_path / "new").run("sync", gil.url).err


@pytest.mark.parametrize("command", ["gc --prune=now", "filter -y README.md", "fsck --repair"])
def test_no_mirror_keeps_what_you_remove(ann: Terminal, command: str) -> None:
    ann.run("remote", "remove", "origin")  # or `filter` would refuse
    assert (ann.folder / ".pyvcs/git-mirrors").exists()
    ann.run(*command.split())
    assert not (ann.folder / ".pyvcs/git-mirrors").exists()


@pytest.mark.parametrize("is_shallow", [False, True])
def test_a_host_cannot_claim_a_commit(ann: Terminal, gil: Colleague, is_shallow: bool) -> None:
    """Guard: Each address has its own mirror, which must have the whole history."""
    gil.git("clone --bare --no-local ../host.git ../other.git")
    ann.run("switch", "-c", "topic")
    ann.commit("plan", {"plan": "sesame\n"})
    ann.run("push", "origin", "topic")
    ann.run("switch", "main")
    claimed = gil.git("fetch && git rev-parse origin/topic")
    if is_shallow:
        child = gil.git(f"commit-tree -m bait -p {claimed} 'main^{{tree}}'")
        claimed = gil.git(f"cat-file commit {child} | git -C ../other.git {_WRITE_COMMIT}")
        gil.write("../other.git/shallow", f"{claimed}\n")
    gil.write("../other.git/refs/heads/main", f"{claimed}\n")
    assert ann.run("sync", gil.url.replace("host.git", "other.git"), check=False).code
    assert "plan" not in ann.run("log").out


@pytest.mark.parametrize("is_merge", [False, True])
def test_a_header_hides_no_change(ann: Terminal, gil: Colleague, is_merge: bool) -> None:
    """Guard: We compute the merges that come from a git host again."""
    ann.run("switch", "-c", "topic")
    ann.commit("cake", {"cake": "plum\n"})
    if is_merge:
        gil.publish("bread", "rye\n")
        ann.run("pull", "origin", "main")
    ann.write("README.md", "evil\n")
    ann.run("commit", "-a", "--amend", "-m", "mine")
    ann.run("push", "origin", "topic")
    lines = gil.git("fetch && git cat-file commit origin/topic").splitlines()
    raw = "".join(f"{line}\n" for line in lines if not line.startswith((" replica", " machine")))
    gil.write("raw", raw.replace("\n\n", f"\n server-merge {ENGINE}\n\n", 1))
    gil.git(f"push origin $(git {_WRITE_COMMIT} < raw):main")
    ann.run("switch", "main")
    told = ann.run("sync").err
    assert "claims to be" in told if is_merge else "Automatic" not in ann.run("log").out


def test_a_branch_that_the_host_has_deleted_is_called_gone(ann: Terminal, gil: Colleague) -> None:
    ann.run("switch", "-c", "topic")
    ann.commit("cake", {"cake": "plum\n"})
    ann.run("push", "-u", "origin", "topic")
    gil.git("push origin :topic")
    ann.run("fetch")
    for command in ("status", "branch", "sync"):
        done = ann.run(command, check=False)
        assert "gone" in done.out + done.err
        assert "private" not in done.out + done.err


def test_a_ref_that_we_cannot_take_is_skipped(ann: Terminal, gil: Colleague) -> None:
    """Guard: We skip the unusual refs of a git host.

    Not handled: A merged pull request with a tree that we can't import, such as 300 nested folders,
    stops pulls and clones of that branch. The error shows the commit, which you have to drop with
    git and a forced push.
    """
    gil.git("switch -c side")
    gil.publish("bread", "rye\n")
    gil.git(f"update-index --add --cacheinfo 100644,$(git rev-parse :bread),{'d/' * 300}f")
    gil.git("commit -m 'too deep' && git push origin side:deep")
    assert "deep' is skipped" in ann.run("sync").err
    assert ann.run("cat", "origin/side:bread").out == "rye\n"


def names_on_host(gil: Colleague) -> set[str]:
    commits = gil.git("-C ../host.git log --all --format=raw")
    return set(re.findall("^ machine (.*)", commits, re.MULTILINE))


def test_the_host_learns_no_machine_name_from_older_commits(ann: Terminal, gil: Colleague) -> None:
    ann.run("config", "--global", "--unset", "user.machine", check=False)
    ann.commit("cake", {"cake": "plum\n"})
    ann.run("remote", "remove", "origin")
    ann.commit("pie", {"pie": "fig\n"})
    ann.run("push", gil.url)
    assert "fig" in gil.on_host()
    assert not names_on_host(gil)


def test_only_a_watcher_without_a_git_remote_records_the_host_name(
    ann: Terminal, gil: Colleague
) -> None:
    ann.run("config", "--global", "--unset", "user.machine", check=False)
    ann.write("cake", "plum\n")
    ann.run("watch", "--once", "--every", "0.1")
    assert "plum" in gil.on_host()
    assert not names_on_host(gil)
    ann.run("remote", "remove", "origin")
    ann.run("init", "--bare", "../hub")
    ann.write("pie", "fig\n")
    ann.run("watch", "--once", "--every", "0.1", "../hub")
    host = platform.node().partition(".")[0]
    assert f"name the machine {host}" in ann.run("push", gil.url, check=False).err
    assert "fig" not in gil.on_host()


def commit_on(machine: str, ann: Terminal, name: str) -> None:
    """Commit a file as older releases did, which recorded the host name."""
    ann.run("config", "user.machine", machine)
    ann.commit(name, {name: f"{name}\n"})
    ann.run("config", "--unset", "user.machine")


@pytest.mark.parametrize("command", ["push", "sync", "push origin v1"])
def test_commits_that_name_a_machine_go_only_with_your_consent(
    ann: Terminal, gil: Colleague, command: str
) -> None:
    commit_on("attic", ann, "pie")
    ann.run("tag", "v1")
    refused = ann.run(*command.split(), check=False)
    assert refused.code > 1
    assert "`pyvcs config sync.machineNames true`" in refused.err
    assert not names_on_host(gil)
    ann.run("config", "sync.machineNames", "true")
    ann.run(*command.split())
    assert names_on_host(gil) == {"attic"}


def test_a_name_that_you_chose_or_that_the_host_has_stops_nothing(
    ann: Terminal, gil: Colleague
) -> None:
    commit_on("attic", ann, "pie")
    ann.run("config", "user.machine", "attic")
    ann.run("push")
    commit_on("attic", ann, "tart")
    ann.run("push")
    ann.run("clone", gil.url, "../again")
    tips = (ann.run("-C", folder, "rev-parse", "HEAD").out for folder in (".", "../again"))
    assert len(set(tips)) == 1


def test_a_new_clone_keeps_any_name_private(ann: Terminal, gil: Colleague) -> None:
    commit_on("vm", ann, "pie")
    assert "in a new clone of the host" in ann.run("push", check=False).err
    ann.run("clone", gil.url, "../again")
    again = Terminal(ann.folder.parent / "again")
    again.commit("Add my files", {"pie": ann.read("pie")})
    again.run("push")
    assert "pie" in gil.on_host()
    assert not names_on_host(gil)


def test_a_filter_takes_the_name_out_of_a_history(gil: Colleague) -> None:
    notes = Terminal.init(gil.folder.parent / "notes")
    commit_on("attic-laptop", notes, "pie")
    notes.run("filter", "--yes", "--text", stdin="attic-laptop\n")
    gil.git("init -q --bare ../empty.git")
    notes.run("push", gil.url.replace("host.git", "empty.git"), "main")
    commits = gil.git("-C ../empty.git log --all --format=raw")
    assert "pie" in commits
    assert "attic" not in commits


@pytest.mark.parametrize("has_history", [False, True])
@pytest.mark.parametrize("file", ["LICENSE", "main.c"])
def test_a_watcher_joins_only_a_new_repository(
    gil: Colleague, file: str, has_history: bool
) -> None:
    gil.publish(file, "1\n")
    notes = Terminal.init(gil.folder.parent / "notes")
    notes.write("cake", "plum\n")
    if has_history:
        notes.commit("cake", {})
    notes.run("watch", "--once", "--every", "0.1", gil.url, check=False)
    assert ("plum" in gil.on_host()) == (file == "LICENSE")


def test_a_watcher_spares_the_host(ann: Terminal, gil: Colleague) -> None:
    now = 0

    def open_replica() -> Replica:
        replica = Replica.open(ann.folder)
        replica.now_ms = lambda: 1000 * now
        return replica

    def syncs_at(seconds: int) -> bool:
        nonlocal now
        now = seconds
        return bool(gossip.step())

    gossip = Gossip(open_replica, Random(0))
    assert list(filter(syncs_at, (0, 30, 60, 61))) == [0, 60]
    gil.hook("exit 1")
    ann.commit("cake", {"cake": "plum\n"})
    assert syncs_at(70)
    ann.commit("pie", {"pie": "fig\n"})
    assert list(filter(syncs_at, (80, 130, 190, 310, 430))) == [190, 430]


def test_a_token_goes_only_to_its_server(ann: Terminal, gil: Colleague, tmp_path: Path) -> None:
    """Guard: A token goes only to its own git host."""
    logins = set()

    class Handler(SimpleHTTPRequestHandler):
        def do_GET(self) -> None:
            login = base64.b64decode(self.headers.get("Authorization", "").removeprefix("Basic "))
            if b"sesame" in login:
                logins.add((self.headers["Host"], login))
                return super().do_GET()
            self.send_response(302 if self.path.startswith("/moved") else 401)
            self.send_header("Location", f"http://localhost:{port}{self.path[6:]}")
            self.send_header("WWW-Authenticate", "Basic")
            return self.end_headers()

    gil.git("-C ../host.git update-server-info")
    with HTTPServer(("127.0.0.1", 0), partial(Handler, directory=os.fspath(tmp_path))) as server:
        port = server.server_port
        Thread(target=server.serve_forever, daemon=True).start()
        try:
            for path in ("host.git", "moved/host.git"):
                ann.run("config", "remote.origin.url", f"http://ann@127.0.0.1:{port}/{path}")
                ann.run("config", "remote.origin.token", "sesame")
                done = ann.type_line("no_proxy='*' GIT_TRACE=$PWD/../trace pyvcs fetch")
                assert (done.code == 0) == (path == "host.git")
                assert "sesame" not in done.err + ann.read("../trace")
        finally:
            server.shutdown()
    assert logins == {(f"127.0.0.1:{port}", b"ann:sesame")}


def test_a_git_address_from_a_peer_is_never_used(ann: Terminal) -> None:
    """Guard: Git addresses from peers are ignored."""
    ann.run("config", "gossip.learn", "https://*.example.org")
    addresses = ("https://a.example.org/notes", "https://a.example.org/notes.git")
    with Replica.open(ann.folder) as replica, Replica.init(ann.folder.parent / "peer") as peer:
        for address in addresses:
            add_peer(peer, address)
        sync(replica, peer)
        assert [each in allowed_addresses(replica) for each in addresses] == [True, False]


@pytest.mark.parametrize("before", ["\n\n", "\nauthor"])
def test_a_parent_that_git_ignores_claims_no_commit(
    ann: Terminal, gil: Colleague, before: str
) -> None:
    gil.git("clone --bare --no-local ../host.git ../other.git")
    ann.run("switch", "-c", "topic")
    ann.commit("plan", {"plan": "sesame\n"})
    ann.run("push", "origin", "topic")
    ann.run("switch", "main")
    claimed = gil.git("fetch && git rev-parse origin/topic")
    raw = gil.git("commit --allow-empty -qm bait && git cat-file commit main")
    gil.write("raw", f"{raw.partition(before)[0]}\nparent {claimed}")
    gil.git(f"push ../other.git $(git {_WRITE_COMMIT} --literally < raw):main")
    ann.run("sync", gil.url.replace("host.git", "other.git"), check=False)
    assert "plan" not in ann.run("log").out


def test_the_hint_for_a_protected_main_takes_the_commit_off_it(
    ann: Terminal, gil: Colleague
) -> None:
    gil.hook('rm "$0"; exit 1')
    ann.commit("cake", {"cake": "plum\n"})
    ann.write("README.md", "edited\n")
    for command in ann.run("push", check=False).err.split("`")[1::2]:
        assert ann.type_line(command).code == 0
    assert "plum" in gil.on_host()
    assert "cake" not in ann.run("log", "main").out
    assert ann.read("README.md") == "edited\n"


def test_a_branch_that_is_no_commit_is_skipped(ann: Terminal, gil: Colleague) -> None:
    tag = gil.git("tag -m one v1 && git push --tags && git rev-parse v1")
    gil.write("../host.git/refs/heads/main", f"{tag}\n")
    for _ in range(2):  # The second time, the mirror knows the tag.
        assert "main' is skipped" in ann.run("sync", check=False).err
    ann.run("fsck")


def test_only_a_clone_shares_the_default_branch(ann: Terminal, gil: Colleague) -> None:
    gil.git("init --bare -b diary ../backup.git && git switch -c diary")
    gil.git("commit --allow-empty -m sesame && git push ../backup.git diary")
    ann.run("sync", gil.url.replace("host.git", "backup.git"), check=False)
    ann.run("init", "--bare", "../hub")
    ann.run("sync", "../hub")
    assert "sesame" not in ann.run("-C", "../hub", "log", "--all").out


def test_you_are_told_how_to_get_a_tag_that_the_host_has_moved(
    ann: Terminal, gil: Colleague
) -> None:
    ann.run("tag", "-m", "one", "v1")
    ann.run("push", "--tags")
    ann.run("gc", "--prune=now")  # Without the mirror, our own tag comes back as an import.
    assert "v1" not in ann.run("fetch").err
    gil.publish("bread", "rye\n")
    gil.git("tag -f -m again v1 && git push -f origin v1")
    for command in ("fetch", "push"):
        assert "`pyvcs tag -d v1`" in ann.run(command, "--tags", check=False).err
    ann.run("tag", "-d", "v1")
    ann.run("fetch")
    assert ann.run("cat", "v1:bread").out == "rye\n"


def test_a_peer_cannot_share_a_branch_of_the_host(ann: Terminal, gil: Colleague) -> None:
    gil.git("switch -c fix")
    gil.publish("sesame", "1\n")
    ann.run("fetch")
    ann.run("clone", ".", "../eve")
    eve = ann.at(ann.folder.parent / "eve")
    eve.run("switch", "-c", "fix")
    eve.run("sync", "-b", "fix")
    ann.run("sync")
    assert "sesame" not in ann.run("log", "fix").out
    ann.run("switch", "fix")
    ann.commit("cake", {"cake": "plum\n"})
    for command in ("sync", "push"):
        assert "pull first" in ann.run(command, check=False).err
    ann.run("pull")
    ann.run("sync")
    assert "plum" in gil.on_host()


def test_a_hub_takes_no_tag_of_an_unshared_branch(ann: Terminal, gil: Colleague) -> None:
    gil.git("tag v1 && git commit --allow-empty -m sesame && git tag fix && git push --tags")
    ann.run("init", "--bare", "../hub")
    ann.run("-C", "../hub", "sync", gil.url)
    assert ann.run("-C", "../hub", "tag").out.split()[::2] == ["v1"]


def test_a_gc_hides_no_dropped_commit(ann: Terminal, gil: Colleague) -> None:
    gil.publish("oops", "sesame\n")
    ann.run("sync")
    gil.publish("bread", "rye\n")
    ann.run("push", check=False)  # It sees the new tip, but no ref here keeps that.
    ann.run("gc", "--prune=now")
    gil.git("push --force origin main~2:main")
    ann.run("sync", check=False)
    assert "sesame" not in gil.on_host()


def test_deleting_mirrors_follows_no_link(ann: Terminal, gil: Colleague) -> None:
    before = set(gil.folder.iterdir())
    (ann.folder / ".pyvcs/git-mirrors/deleted").symlink_to(gil.folder)
    ann.run("gc", "--prune=now")
    assert set(gil.folder.iterdir()) == before


@pytest.mark.parametrize("command", ["sync", "sync --pull"])
def test_a_renamed_branch_is_not_up_to_date(ann: Terminal, gil: Colleague, command: str) -> None:
    gil.git("-C ../host.git branch -m main trunk")
    assert "lacks it" in ann.run(*command.split(), check=False).err
    for advised in ("fetch", "switch trunk", "branch --share trunk", command):
        ann.run(*advised.split())


@pytest.mark.parametrize("condition", ["gitdir:ann/", "hasconfig:remote.*.url:file://**/host.git"])
def test_the_author_is_the_one_that_git_would_use(ann: Terminal, condition: str) -> None:
    ann.run("gc", "--prune=now")  # The answer must not depend on the mirror.
    ann.write("../work", "[user]\nemail = work@example.org\n")
    ann.write("../all", f'[user]\nemail = home@example.org\n[includeIf "{condition}"]\npath = work')
    ann.write("README.md", "onion\n")
    ann.type_line("PYVCS_AUTHOR_EMAIL= GIT_CONFIG_GLOBAL=$PWD/../all pyvcs commit -am soup")
    assert "work@example.org" in ann.run("log").out


def test_asking_git_for_an_unconditional_author_writes_nothing(ann: Terminal) -> None:
    ann.write("../all", "[user]\nname = Ann\nemail = home@example.org\n")
    environ = {"PATH": os.environ["PATH"], "GIT_CONFIG_GLOBAL": str(ann.folder.parent / "all")}
    with Replica.open(ann.folder) as replica:
        replica.environ = environ
        replica.config.set("remote.invalid.url", "https://[host/notes.git")
        os.utime(ann.folder / ".pyvcs", (0, 0))
        assert replica.identity().email == "home@example.org"
        assert (ann.folder / ".pyvcs").stat().st_mtime == 0


def test_a_broken_mirror_never_means_the_repository_around(ann: Terminal, gil: Colleague) -> None:
    gil.git("init ../ann")
    next(ann.folder.glob(".pyvcs/git-mirrors/*/HEAD")).write_text("")
    ann.run("fetch")
    assert not gil.git("-C ../ann for-each-ref")


def test_git_may_distrust_bare_repositories(ann: Terminal, gil: Colleague) -> None:
    ann.write("../strict", "[safe]\nbareRepository = explicit\n")
    ann.environ["GIT_CONFIG_GLOBAL"] = str(ann.folder.parent / "strict")
    gil.publish("pie", "apple\n")
    ann.commit("cake", {f"cake{number}": f"plum {number}\n" for number in range(200)})
    ann.run("sync")
    assert "plum" in gil.on_host()


@pytest.mark.parametrize("command", ["fetch", "pull", "sync"])
def test_fetched_versions_take_as_little_space_as_cloned_ones(
    ann: Terminal, gil: Colleague, command: str
) -> None:
    table = Random(1).randbytes(100_000).hex("\n", 25)
    for number in range(20):
        gil.write("README.md", f"{table}\n{number}\n")
        gil.git("commit -am edit")
    gil.git("push")
    ann.run(command)
    ann.run("clone", gil.url, "../bob")
    fetched, cloned = (
        sum(pack.stat().st_size for pack in folder.glob(".pyvcs/objects/*.pack"))
        for folder in (ann.folder, ann.folder.with_name("bob"))
    )
    assert fetched < 1.5 * cloned
    ann.run("fsck")


@pytest.mark.parametrize("way", ["README.md", "--text", "--before now", "--lost", "--like -"])
def test_filter_refuses_beside_a_git_remote(ann: Terminal, way: str) -> None:
    told = ann.run("filter", "--yes", *way.split(), check=False).err
    assert all(advice in told for advice in ("rebase -i", "pull --rebase", "remote remove origin"))
    ann.run("sync")


@pytest.mark.parametrize("parents", ["-p HEAD -p {}", "-p {} -p HEAD"])
@pytest.mark.parametrize("is_malformed", [False, True])
def test_a_planted_filter_notice_is_an_ordinary_commit(
    ann: Terminal, gil: Colleague, parents: str, *, is_malformed: bool
) -> None:
    """Law: A git commit gets the same pyvcs id on every replica, unless it belongs to a history
    that you have filtered.
    """
    with Replica.open(ann.folder) as replica:
        ((oid, unfiltered),) = replica.notice_guard.stored().items()
        forged = Notice(unfiltered.history, frozenset([DropPath(b"README.md")]))
        commit = forged.commit(replacing=replica.store.commit(oid))
    if is_malformed:
        commit = replace(commit, extra=commit.extra[1:])
    empty = gil.git("mktree < /dev/null")
    (gil.folder / "notice").write_bytes(to_git(commit, empty, parents=(), merged=()))
    notice = gil.git("hash-object -wt commit notice")
    merge = gil.git(f"commit-tree -m typo {parents.format(notice)} HEAD:")
    gil.git(f"push origin {merge}:main")
    ann.run("pull")
    ann.run("clone", gil.url, "../bob")
    assert ann.run("rev-parse", "HEAD").out == ann.run("-C", "../bob", "rev-parse", "HEAD").out
    ann.run("init", "--folder", "../usb")
    ann.commit("pie", {"pie": "apple\n"})
    ann.run("sync", "../usb")
    ann.run("clone", "../usb", "../cy")
    ann.run("-C", "../cy", "push", gil.url, "main")  # It computes the git ids by itself.
    assert gil.git("-C ../host.git rev-parse main^") == merge
    ann.run("remote", "remove", "origin")  # Nor does it get in the way of a real filter.
    ann.run("filter", "-y", "pie", "--replace", "../usb")
    ann.run("-C", "../cy", "filter", "-y", "--like", "origin")
    ann.run("-C", "../cy", "sync")
    assert ann.run("-C", "../cy", "ls-files").out == "README.md\n"


@pytest.mark.parametrize(
    ("line", "branch"),
    [
        ("fetch -u origin fix:fix", "fix"),
        ("fetch -u {fork} fix:gil-fix", "gil-fix"),
        ("pull origin +refs/heads/fix:refs/heads/review", "review"),
    ],
)
def test_a_refspec_is_refused_with_commands_that_work(
    ann: Terminal, gil: Colleague, line: str, branch: str
) -> None:
    gil.git("switch -c fix")
    for text in ("first draft", "after the review"):
        gil.publish("cake", text)
        refused = ann.type_line("pyvcs " + line.format(fork=f"file://{gil.folder}"))
        for command in refused.err.split("`")[1::2]:
            assert ann.type_line(command).code == 0
        assert ann.read("cake") == ann.run("cat", f"{branch}:cake").out == text
        ann.run("switch", "main")


def test_other_ways_to_fetch_a_pull_request_are_explained(ann: Terminal) -> None:
    for line, advice in {
        "fetch origin pull/3/head": "the pull request comes from",
        "fetch origin refs/merge-requests/3/head:review": "the pull request comes from",
        "fetch origin refs/heads/*:refs/remotes/origin/*": "leave it out",
        "fetch -u https://ann:sesame@host/fork fix:fix": "secret",
        "fetch -u https://host/fork fix:fix": "git+https://host/fork",
    }.items():
        error = ann.run(*line.split(), check=False).err
        assert advice in error
        assert "sesame" not in error


def test_a_commit_that_cannot_be_imported_is_named(ann: Terminal, gil: Colleague) -> None:
    gil.git(f"update-index --add --cacheinfo 100644,$(git rev-parse :README.md),{'d/' * 300}f")
    deep = gil.git("commit-tree -m deep -p HEAD $(git write-tree)")
    gil.git(f"push origin $(git commit-tree -m undo -p {deep} HEAD:):main")
    error = ann.run("pull", check=False).err
    assert deep in error
    assert "force-push" in error


def publish_filtered(folder: Path) -> tuple[Terminal, str]:
    """Let Ann filter her history and push it to git. Return her terminal, and the URL.

    This also creates three clones: `old` from before the filter, `hub` from after it, and `copy`
    from git.
    """
    ann = Terminal.init(folder / "ann")
    ann.commit("soup", {"soup": "leek\n", "password": "sesame\n"})
    ann.run("clone", ".", "../old")
    ann.run("filter", "-y", "password")
    ann.run("clone", "--bare", ".", "../hub")
    ann.type_line("git init -q --bare -b main ../public.git")
    url = (folder / "public.git").as_uri()
    ann.run("sync", url)
    ann.run("clone", url, "../copy")
    return ann, url


def test_filtered_replicas_and_clones_from_git_work_together_there(tmp_path: Path) -> None:
    """Law: A replica never learns of a filter from git, so a new clone from a git host has none of
    a filter's guards. It can exchange work with your filtered replicas through git.
    """
    ann, url = publish_filtered(tmp_path)
    ann.run("clone", "../hub", "../ben")
    ben, copy = ann.at(tmp_path / "ben"), ann.at(tmp_path / "copy")
    for person in (copy, ben, ann):
        person.commit("more", {person.folder.name: "1\n"})
        person.run("sync", url)
    for person in (copy, ben):
        person.run("sync", url)
    assert ben.run("rev-parse", "HEAD").out == ann.run("rev-parse", "HEAD").out
    assert len({each.run("log", "--oneline").out.count("\n") for each in (ann, copy)}) == 1
    assert copy.read("ann") == ann.read("copy") == "1\n"


def test_a_clone_from_git_never_joins_the_filtered_history(tmp_path: Path) -> None:
    """Law: A new clone from a git host can exchange work with your filtered replicas only through
    git.
    """
    ann, _ = publish_filtered(tmp_path)
    copy = ann.at(tmp_path / "copy")
    copy.run("init", "--folder", "../usb")
    copy.run("sync", "../usb")
    for person, other in ((copy, "../hub"), (ann, "../copy"), (ann, "../usb")):
        told = person.run("sync", other, "--allow-unrelated-histories", check=False).err
        assert "cloned the result from git" in told
    copy.run("remote", "remove", "origin")
    assert "from git" in copy.run("filter", "-y", "--like", "../hub", check=False).err


def test_the_old_history_never_joins_the_filtered_one_in_git(tmp_path: Path) -> None:
    """Law: No push adds the unfiltered history to a git repository that has only the
    filtered one.
    """
    ann, url = publish_filtered(tmp_path)
    told = ann.run("-C", "../old", "sync", url, "--allow-unrelated-histories", check=False).err
    assert "would send the old one" in told
    ann.run("filter", "-y", "soup")
    assert "other filters" in ann.run("sync", url, check=False).err


def test_a_lost_cache_does_not_let_a_commit_in_twice(tmp_path: Path) -> None:
    _, url = publish_filtered(tmp_path)
    ben = Terminal.init(tmp_path / "ben")
    for command in (f"remote add public {url}", "fetch public", "remote remove public"):
        ben.run(*command.split())
    (ben.folder / ".pyvcs/commit-graph").unlink()  # No ref leads to what he has fetched.
    for remote in ("../hub", url):
        refusal = ben.run("sync", remote, "--allow-unrelated-histories", check=False)
        assert "cloned the result from git" in refusal.err


def test_nobody_who_missed_a_second_filter_publishes_its_file(tmp_path: Path) -> None:
    ann, url = publish_filtered(tmp_path)
    ann.run("filter", "-y", "soup")
    ann.type_line("rm -rf ../public.git && git init -q --bare -b main ../public.git")
    ann.run("push", url, "main")
    refusal = ann.run("-C", "../hub", "sync", url, check=False)
    assert "other filters" in refusal.err
    copy = ann.at(tmp_path / "copy")
    for command in ("sync", "pull", "push --force", "watch --once"):
        assert "no commit in common" in copy.run(*command.split(), check=False).err
    assert "leek" not in ann.type_line("git -C ../public.git log --all --patch").out


def test_the_host_decides_which_branch_stays(ann: Terminal, gil: Colleague) -> None:
    told = ann.run("push", "--delete", "origin", "main", check=False).err
    assert "origin refused main" in told
    assert "pull request" not in told
    gil.publish("pie", "apple\n")
    ann.run("sync")
    assert ann.read("pie") == "apple\n"
    gil.git("push origin main:trunk && git -C ../host.git symbolic-ref HEAD refs/heads/trunk")
    ann.run("push", "--delete", "origin", "main")
    assert gil.git("-C ../host.git branch") == "* trunk"


def test_gc_repacks_no_other_repository(ann: Terminal, gil: Colleague) -> None:
    """Guard: `git repack` runs only in a repository that you trust, and skips a mirror that is a
    symlink.
    """
    (ann.folder / ".pyvcs/git-mirrors/link").symlink_to(gil.folder / ".git")
    ann.run("gc")
    assert not list(gil.folder.glob(".git/objects/pack/*"))


def test_gc_repacks_the_mirror(ann: Terminal) -> None:
    for cake in ("plum", "fig"):
        ann.commit(cake, {f"{cake}{number}": f"{cake} {number}\n" for number in range(120)})
        ann.run("push")
        ann.run("gc")
    assert len(list(ann.folder.glob(".pyvcs/git-mirrors/*/objects/pack/*.pack"))) == 1


def test_a_clone_says_that_head_names_no_branch(gil: Colleague, tmp_path: Path) -> None:
    gil.git("-C ../host.git branch -m main trunk")
    gil.git("-C ../host.git symbolic-ref HEAD refs/heads/master")
    bob = Terminal(tmp_path / "bob")
    assert "HEAD is not a branch" in bob.run("clone", gil.url, ".").err
    assert "trunk" in bob.run("branch", "-a").out
    bob.run("switch", "trunk")
    assert bob.read("README.md") == "leek\n"


def set_global_pre_push(ann: Terminal, script: str) -> Path:
    hook = ann.folder.with_name("hooks") / "pre-push"
    ann.write(str(hook), f"#!/bin/sh\n{script}\n")
    hook.chmod(0o755)
    ann.write("../gitconfig", f"[core]\nhooksPath = {hook.parent}\n")
    ann.environ["GIT_CONFIG_GLOBAL"] = str(ann.folder.with_name("gitconfig"))
    return hook


@pytest.mark.parametrize("command", ["push", "sync"])
@pytest.mark.parametrize(
    ("script", "reason"),
    [
        ("git status", "work tree"),
        ("echo unsigned key; false", "unsigned key"),
        ("false", "no reason"),
    ],
)
def test_your_own_hook_of_git_is_named_if_it_stops_a_push(
    ann: Terminal, gil: Colleague, command: str, script: str, reason: str
) -> None:
    hook = set_global_pre_push(ann, script)
    ann.commit("cake", {"cake": "plum\n"})
    told = ann.run(command, check=False).err
    assert f"{hook}, stopped the push of main" in told
    assert reason in told
    assert "refused main" not in told
    assert "plum" not in gil.on_host()
    set_global_pre_push(ann, "true")
    ann.run(command)
    assert "plum" in gil.on_host()


def test_a_hook_that_passes_is_not_blamed_for_a_refusal(ann: Terminal, gil: Colleague) -> None:
    set_global_pre_push(ann, "true")
    gil.git("-C ../host.git config core.hooksPath hooks")
    gil.hook("echo protected; exit 1")
    ann.commit("cake", {"cake": "plum\n"})
    told = ann.run("push", check=False).err
    assert "origin refused main" in told
    assert "pull request" in told


@pytest.mark.parametrize(
    "said", ["GH001: Large files detected", "film.mp4 is larger than the allowed size of 100 MiB"]
)
def test_a_pull_request_is_no_cure_for_a_large_file(
    ann: Terminal, gil: Colleague, said: str
) -> None:
    gil.hook(f"echo {said}; exit 1")
    ann.commit("film", {"film.mp4": "reel\n"})
    told = ann.run("push", check=False).err
    assert "rebase -i" in told
    assert "pull request" not in told


def test_a_pull_request_is_no_cure_if_you_may_not_push_at_all(
    ann: Terminal, gil: Colleague
) -> None:
    ann.write("../gitconfig", f'[url "{gil.url}/gone"]\npushInsteadOf = {gil.url[7:]}\n')
    ann.environ["GIT_CONFIG_GLOBAL"] = str(ann.folder.with_name("gitconfig"))
    ann.commit("cake", {"cake": "plum\n"})
    told = ann.run("push", check=False).err
    assert "Could not read from remote" in told
    assert "pull request" not in told


@pytest.mark.parametrize("lock", ["packed-refs.lock", "reftable/tables.list.lock"])
def test_the_lock_of_a_killed_git_is_removed(ann: Terminal, gil: Colleague, lock: str) -> None:
    [head] = ann.folder.glob(f".pyvcs/{MIRRORS}/*/HEAD")
    ann.write(str(head.parent / lock), "")
    gil.publish("cake", "plum\n")
    ann.run("pull")
    assert not (head.parent / lock).exists()


def test_an_old_git_is_named(ann: Terminal, gil: Colleague) -> None:
    gil.publish("cake", "plum\n")
    old = 'case "$*" in *fetch*--stdin*) echo "error: unknown option stdin" >&2; exit 129; esac'
    ann.write("../bin/git", f'#!/bin/sh\n{old}\nexec {shutil.which("git")} "$@"\n')
    (ann.folder / "../bin/git").chmod(0o755)
    ann.environ["PATH"] = f"{ann.folder.with_name('bin')}:{ann.environ['PATH']}"
    assert "git 2.29" in ann.run("pull", check=False).err


def test_the_hint_for_a_repository_of_another_account_works(ann: Terminal, gil: Colleague) -> None:
    gil.publish("cake", "plum\n")
    ann.environ["GIT_TEST_ASSUME_DIFFERENT_OWNER"] = "true"
    ann.environ["GIT_CONFIG_GLOBAL"] = str(ann.folder.with_name("gitconfig"))
    [command] = re.findall("`(git config .*)`", ann.run("pull", check=False).err)
    assert ann.type_line(command).code == 0
    ann.run("pull")
