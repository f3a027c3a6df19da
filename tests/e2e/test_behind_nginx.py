"""A server behind Debian's nginx with its default settings, on a link that dies after 3 MB."""

import random
import re
import subprocess
from collections.abc import Iterator
from itertools import count
from pathlib import Path

import httpx
import pytest

from pyvcs import Repository
from pyvcs.ext.server import add_token
from support.people import ADA
from support.replication.dying_link import DyingLink
from support.replication.nginx import NGINX_MARKS, running_nginx
from support.replication.servers import Server
from support.terminals.terminal import Terminal
from support.waiting import PATIENCE_SECONDS

pytestmark = NGINX_MARKS

BYTES_EACH = 3_000_000
MAX_ATTEMPTS = 8

LOCATIONS = """\
location / {{ proxy_pass {server}; }}
location /guarded/ {{
    auth_basic home;
    auth_basic_user_file {folder}/passwords;
    if ($http_x_gate != open) {{ return 403; }}
    proxy_pass {server};
}}
"""


@pytest.fixture
def store(tmp_path: Path) -> Repository:
    store = Repository.init(tmp_path / "store", bare=True)
    store.save({"a.json": {"n": 1}}, "start", author=ADA)
    return store


@pytest.fixture
def token(store: Repository) -> str:
    return add_token(store, "tablet")


@pytest.fixture
def url(store: Repository, tmp_path: Path) -> Iterator[str]:
    """The address of nginx."""
    with Server(tmp_path / "store") as server:
        locations = LOCATIONS.format(folder=tmp_path, server=server.url)
        with running_nginx(tmp_path, locations) as port:
            yield f"http://127.0.0.1:{port}/"


def add_12_megabytes(repository: Repository) -> None:
    for number in range(6):
        photo = random.Random(number).randbytes(2_000_000)
        repository.save({f"{number}.jpg": photo}, "photo", author=ADA)


@pytest.mark.parametrize("is_busy", [False, True])
def test_a_push_finishes(
    store: Repository, url: str, token: str, tmp_path: Path, is_busy: bool
) -> None:
    tablet = Repository.clone(tmp_path / "store", tmp_path / "tablet", bare=True)
    other = Repository.clone(tmp_path / "store", tmp_path / "other", bare=True)
    add_12_megabytes(tablet)
    numbers = count()

    def commit_everywhere() -> None:
        if is_busy:
            other.save({"other.json": {"n": next(numbers)}}, "other", onto="main", author=ADA)
            other.sync(url, token=token)
            tablet.save({"tablet.json": {"n": next(numbers)}}, "more", onto="main", author=ADA)

    with DyingLink(url) as link:
        attempts = link.attempts(
            lambda: tablet.sync(link.url, token=token),
            bytes_each=BYTES_EACH,
            between=commit_everywhere,
        )
    assert 4 < attempts <= MAX_ATTEMPTS
    assert store.lookup() == tablet.lookup()
    assert store.fsck() == []


def test_a_pull_finishes(store: Repository, url: str, token: str, tmp_path: Path) -> None:
    tablet = Repository.clone(tmp_path / "store", tmp_path / "tablet", bare=True)
    add_12_megabytes(store)
    with DyingLink(url) as link:
        attempts = link.attempts(lambda: tablet.sync(link.url, token=token), bytes_each=BYTES_EACH)
    assert 4 < attempts <= MAX_ATTEMPTS
    assert tablet.lookup() == store.lookup()
    assert tablet.fsck() == []


def test_live_events_arrive(store: Repository, url: str, token: str) -> None:
    headers = {"authorization": f"Bearer {token}"}
    with httpx.stream(
        "GET",
        f"{url}api/events/a.json",
        headers=headers,
        timeout=PATIENCE_SECONDS,
        trust_env=False,
    ) as stream:
        data = (line for line in stream.iter_lines() if line.startswith("data: "))
        events = (line for line in data if not line.startswith('data: {"people"'))
        assert store.lookup().id in next(events)
        store.save({"a.json": {"n": 2}}, "edit", onto="main", author=ADA)
        assert store.lookup().id in next(events)


def test_a_guard_lets_us_pass_with_its_header_and_password(
    store: Repository, url: str, token: str, tmp_path: Path
) -> None:
    (tmp_path / "passwords").write_text("ann:{PLAIN}sesame\n")
    ann = Terminal(tmp_path / "ann")
    ann.environ |= {"PYVCS_HOST": url, "PYVCS_TOKEN": token}

    def follow_hint(*replacements: tuple[str, str]) -> str:
        said = ann.run("clone", f"{url}guarded/", ".", check=False).err
        [command] = re.findall("`(pyvcs config .*)`", said)
        for placeholder, value in replacements:
            command = command.replace(placeholder, value)
        subprocess.run(["sh", "-ec", command], env=ann.environ, check=True)
        return said

    both = ('"Authorization', '"X-Gate: open\nAuthorization')
    follow_hint(("NAME: VALUE", "X-Gate: open"))
    assert "asks for a password" in follow_hint(both, ("USER:PASSWORD", "ann:wrong"))
    assert "refused your password" in follow_hint(both, ("USER:PASSWORD", "ann:sesame"))
    ann.run("clone", f"{url}guarded/", ".")
    (ann.folder / "photo").write_bytes(random.randbytes(3_000_000))  # It is uploaded in parts.
    ann.run("watch", "--once", "--every", "0.1")
    assert store.lookup().id == ann.run("rev-parse", "HEAD").out.strip()
