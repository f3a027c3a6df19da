"""People type at one position while their server is killed, has a twin, or uses a bucket."""

from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, suppress
from pathlib import Path
from random import Random

import httpx
import pytest

from pyvcs import Repository
from pyvcs.ext.server import add_token
from pyvcs.replica import Replica
from support.people import ADA
from support.replication.moto_service import moto_bucket
from support.replication.servers import Server, client_of, new_token, serving
from support.seeds import seed_range
from support.typists import Page, in_turns, result

pytestmark = pytest.mark.slow

RUNS = ["alpha echo", "bravo fox", "kilo lima"]
URL = "documents/a.md"
FILES = {".pyvcs.toml": b'version = 1\nlive = ["*.md"]\n', "a.md": b"Go.\n"}


def new_store(address: Path | str) -> Repository:
    store = Repository.init(address)
    store.save(FILES, "start", author=ADA)
    return store


def assert_whole(text: str, runs: list[str]) -> None:
    assert all(run in text for run in runs), text
    assert sorted(text.split()) == sorted(" ".join(["Go.", *runs]).split())


def test_a_killed_server_loses_and_doubles_no_key(tmp_path: Path) -> None:
    token, chance = add_token(new_store(tmp_path), "ada"), Random(0)
    with ExitStack() as stack, ThreadPoolExecutor(1) as background:
        server = stack.enter_context(Server(tmp_path))
        api = stack.enter_context(client_of(server.url, token))
        keys = {Page(api, URL, 3): f" {run}" for run in RUNS}
        for turn, (page, some) in enumerate(in_turns(keys, chance)):
            page.edit(some)
            if turn % 5 == 2:
                sent = background.submit(api.post, URL, json=page.body)
                if turn % 2:
                    sent.result()  # Only the response is lost.
                server.kill()
                with suppress(httpx.TransportError):
                    sent.result()
                server = stack.enter_context(Server(tmp_path))
                api.base_url = httpx.URL(server.url + "api/")
            page.send()
        assert_whole(result(api, URL), RUNS)


@pytest.mark.parametrize("seed", seed_range(6))
def test_two_replicas_end_equal_with_every_word_or_a_conflict(tmp_path: Path, seed: int) -> None:
    chance = Random(seed)
    new_store(tmp_path / "first")
    second = Repository.clone(tmp_path / "first", tmp_path / "second")
    with ExitStack() as stack:
        apis = [
            stack.enter_context(client_of(stack.enter_context(serving(each)), new_token(each)))
            for each in map(Replica.open, (tmp_path / "first", tmp_path / "second"))
        ]
        keys = {Page(apis[n % 2], URL, 3): f" {run}" for n, run in enumerate(RUNS)}
        for page, some in in_turns(keys, chance):
            page.type(some)
            if chance.random() < 0.3:
                second.sync(tmp_path / "first")
            if chance.random() < 0.3:
                page.repeat()
        second.sync(tmp_path / "first")
        one, other = (api.get(URL).json() for api in apis)
    assert one == other
    if not one["conflicts"]:
        assert sorted(one["value"].split()) == sorted(" ".join(["Go.", *RUNS]).split())


def test_sixteen_typists_share_the_uploads_to_a_bucket(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path))
    address = moto_bucket().address()
    token = add_token(new_store(address), "ada")
    runs = [f"{letter}lpha {letter}cho" for letter in "abcdefghijklmnop"]

    def type_run(page: Page, run: str) -> None:
        for start in range(0, len(run) + 1, 2):
            page.type(f" {run}"[start : start + 2])

    with Server(address) as server, client_of(server.url, token) as api:
        pages = [Page(api, URL, 3) for _ in runs]
        moto_bucket().requests.clear()
        with ThreadPoolExecutor(len(runs)) as threads:
            list(threads.map(type_run, pages, runs))
        uploads = [method for method, _ in moto_bucket().requests if method == "PUT"]
        assert_whole(result(api, URL), runs)
    assert len(uploads) <= 6 * len(runs) / 2
