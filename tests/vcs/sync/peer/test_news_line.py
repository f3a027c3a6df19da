"""`NewsLine` over ssh and HTTP: what it hears, and how it copes with trouble."""

import sys
from collections.abc import Callable, Iterator
from concurrent.futures import Future, ThreadPoolExecutor
from contextlib import ExitStack, closing
from dataclasses import replace
from pathlib import Path

import pytest
import trustme

from pyvcs.errors import CannotWait, ConnectionLost
from pyvcs.operations.remotes.other_machines import alarms, summaries_to_send
from pyvcs.replica import Replica
from pyvcs.state.remote import Http, Remote, Ssh
from pyvcs.state.watcher import WATCHER
from pyvcs.sync.peer import news_line
from pyvcs.sync.peer.channel import Channel
from pyvcs.sync.peer.news_line import NewsLine
from pyvcs.sync.peer.push_rules import ALL_RIGHTS, READ_ONLY
from pyvcs.sync.peer.transports import pipe
from support.people import commit, new_repository, root_of
from support.real_release import unpack_release, with_release
from support.replication.nginx import NGINX, running_nginx
from support.replication.servers import Server, new_token, serving
from support.replication.stalling_link import StallingLink
from support.terminals.terminal import Terminal
from support.waiting import wait_until


@pytest.fixture(autouse=True)
def no_pause(monkeypatch) -> None:
    monkeypatch.setattr(news_line, "_MIN_QUIET_SECONDS", 0)


@pytest.fixture
def here(tmp_path: Path) -> Replica:
    return new_repository(tmp_path / "here")


@pytest.fixture
def there(tmp_path: Path) -> Replica:
    replica = new_repository(tmp_path / "there")
    commit(replica, {"a": "1"})
    return replica


@pytest.fixture
def start(monkeypatch) -> Iterator[Callable[[NewsLine], Future[bool]]]:
    """Let a line wait in a thread, and return when it has sent its request."""
    sent = []
    encoded = Channel._encoded

    def encode_and_count(channel, request):
        yield from encoded(channel, request)
        sent.append(request)

    def begin(line: NewsLine) -> Future[bool]:
        before = len(sent)
        answer = pool.submit(line.wait)
        wait_until(lambda: len(sent) > before or answer.done(), "the request")
        return answer

    monkeypatch.setattr(Channel, "_encoded", encode_and_count)
    with ThreadPoolExecutor() as pool:
        yield begin


@pytest.fixture
def ssh(there, tmp_path, monkeypatch) -> Callable[..., Remote]:
    """Make a program that stands in for ssh. It runs `before`, and then serves `there`."""

    def remote(before: str = "", options: str = "") -> Remote:
        script = tmp_path / "ssh"
        serve = f"{sys.executable} -m pyvcs serve --stdio {options} {root_of(there)}"
        script.write_text(f"#!/bin/sh\n{before}\n{serve}\n")
        script.chmod(0o755)
        return Ssh("host:notes")

    monkeypatch.setenv("PYVCS_SSH", str(tmp_path / "ssh"))
    return remote


@pytest.fixture(params=["ssh", "http"])
def line_from(request, there, ssh) -> Iterator[Callable[..., NewsLine]]:
    with ExitStack() as stack:
        url = stack.enter_context(serving(there)) if request.param == "http" else None

        def connect(replica: Replica, rights=ALL_RIGHTS) -> NewsLine:
            remote = Http(url) if url else ssh(options="--read-only" if not rights.move else "")
            line = NewsLine(replica, remote, new_token(there, replica.id, rights))
            assert stack.enter_context(closing(line)).wait()
            return line

        yield connect


def fail_watcher(replica: Replica) -> None:
    WATCHER.update(replica.backend, lambda old: replace(old, failure="no space", stopped_ms=1))


def test_a_commit_is_news_and_closing_ends_a_wait(here, there, line_from, start) -> None:
    line = line_from(here)
    answer = start(line)
    commit(there, {"a": "2"})
    assert answer.result(30)
    answer = start(line)
    line.close()
    assert not answer.result(30)
    assert not line.wait()


def test_a_summary_arrives_but_is_no_reason_to_sync(here, there, line_from, start) -> None:
    answer = start(line_from(here))
    fail_watcher(there)
    assert not answer.result(30)
    assert [each.has_stopped for each in alarms(here)] == [True]


def test_a_hub_passes_on_a_summary_that_changes_during_a_wait(
    here, line_from, start, tmp_path
) -> None:
    desktop = new_repository(tmp_path / "desktop")
    desktop_line, laptop_waits = line_from(desktop), start(line_from(here))
    desktop_waits = start(desktop_line)
    fail_watcher(desktop)
    desktop_line.pass_on(summaries_to_send(desktop))
    assert not desktop_waits.result(30)
    start(desktop_line)
    assert not laptop_waits.result(30)
    assert [each.has_stopped for each in alarms(here)] == [True]


def test_a_reader_neither_gets_nor_gives_summaries(here, there, line_from) -> None:
    """Guard: A client that may only read neither gets nor gives summaries."""
    fail_watcher(here)
    fail_watcher(there)
    line_from(here, READ_ONLY)
    assert alarms(here) == alarms(there) == []


def test_an_old_login_carries_no_summary_and_ends_with_news(
    here, there, ssh, start, monkeypatch
) -> None:
    with closing(NewsLine(here, ssh())) as line:
        assert line.wait()
        ssh("echo 'ada@host: Permission denied (publickey).' >&2; exit 255")
        monkeypatch.setattr(pipe, "_MAX_KEPT_SECONDS", -1)
        answer = start(line)
        fail_watcher(there)
        assert not answer.result(30)
        assert alarms(here) == []
        with pytest.raises(CannotWait, match="Permission denied"):
            line.wait()


def test_a_host_that_is_off_is_an_outage(here, ssh) -> None:
    with closing(NewsLine(here, ssh("exit 255"))) as line, pytest.raises(ConnectionLost):
        line.wait()


def test_ssh_has_no_way_to_ask_for_a_password(here, ssh) -> None:
    has_terminal = "(: </dev/tty) 2>/dev/null"
    check = f'{has_terminal} && exit 1; test "$SSH_ASKPASS_REQUIRE" = never || exit 1'
    with closing(NewsLine(here, ssh(check))) as line:
        assert line.wait()
    command = pipe.SshUrl.parse("ssh://host/notes").command({}, is_kept=True, may_prompt=False)
    assert "-oBatchMode=yes" in command


def test_a_frozen_peer_is_lost(here, there, ssh, monkeypatch) -> None:
    monkeypatch.setattr(news_line, "SILENT_SECONDS", 0.2)
    with serving(there) as url, StallingLink(int(url.split(":")[2][:-1])) as link:
        link.bytes_left = 0
        for remote in (Http(f"http://127.0.0.1:{link.port}/"), ssh("read -r line; sleep 60")):
            with closing(NewsLine(here, remote)) as line, pytest.raises(ConnectionLost):
                line.wait()


@pytest.mark.slow
@pytest.mark.root
@pytest.mark.needs(NGINX)
def test_the_timeout_of_a_proxy_is_no_error(here, there, start, tmp_path, monkeypatch) -> None:
    """This proxy also has TLS, under which closing must end a wait, too."""
    monkeypatch.setattr(news_line, "_MIN_CUT_SECONDS", 0.5)
    authority, pem = trustme.CA(), tmp_path / "server.pem"
    authority.cert_pem.write_to_path(tmp_path / "authority.pem")
    authority.issue_cert("127.0.0.1").private_key_and_cert_chain_pem.write_to_path(pem)
    monkeypatch.setenv("SSL_CERT_FILE", str(tmp_path / "authority.pem"))
    with serving(there) as url:
        directives = f"ssl_certificate {pem}; ssl_certificate_key {pem};"
        directives += f"location / {{ proxy_pass {url}; proxy_read_timeout 3s; }}"
        with running_nginx(tmp_path, directives, listen="ssl") as port:
            line = NewsLine(here, Http(f"https://127.0.0.1:{port}"), new_token(there))
            assert [line.wait(), line.wait()] == [True, False]
            commit(there, {"a": "2"})
            assert line.wait()
            answer = start(line)
            line.close()
            assert not answer.result(30)


@pytest.mark.slow
def test_rc6_cannot_wait_but_syncs_in_both_roles(here, there, ssh, tmp_path, monkeypatch) -> None:
    release = unpack_release("1.0.0rc6", tmp_path / "release")
    token = new_token(there)
    with Server(root_of(there), within=["env", f"PYTHONPATH={release}"]) as server:
        for remote in (Http(server.url), ssh(f"export PYTHONPATH={release}")):
            with closing(NewsLine(here, remote, token)) as line, pytest.raises(CannotWait):
                line.wait()

    old = with_release(Terminal(tmp_path / "old"), release)
    remote = ssh("unset PYTHONPATH")
    with closing(NewsLine(here, remote)) as line:
        assert line.wait()
        old.run_process("clone", remote.address, ".")
        old.commit("second", {"a": "2"})
        old.run_process("sync")
        assert line.wait()
