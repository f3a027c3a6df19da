"""Programs that run while someone filters forget the content, and go on."""

import subprocess
from collections.abc import Iterable, Iterator
from pathlib import Path

import httpx
import pytest

from pyvcs import PyvcsError, Repository
from pyvcs.errors import ConnectionLost
from pyvcs.replica import Replica
from support.leaks import SECRET, Team, leaking_team, own_files_with, run_filter
from support.people import ADA
from support.processes import STOPPABLE_PYVCS, ask_to_stop
from support.replication.exchanges import run_over
from support.replication.servers import Server
from support.replication.wires import Wire
from support.waiting import wait_until


@pytest.fixture
def team(tmp_path: Path) -> Team:
    return leaking_team(tmp_path)


@pytest.mark.slow
def test_an_open_repository_stops_returning_the_content(team: Team) -> None:
    app = Repository.open(team.hub.folder)
    old = app.save({"d.json": {"key": SECRET}}, f"it is {SECRET}", author=ADA).merged
    assert app.read_json("d.json", at=old.rev) == {"key": SECRET}
    assert SECRET in app.lookup(old.rev).message
    run_filter(team.hub, "--text", texts=SECRET)
    for revision in (old, old.rev):
        with pytest.raises(PyvcsError):
            app.read_json("d.json", at=revision)
        with pytest.raises(PyvcsError):
            app.save({"d.json": {"key": SECRET, "more": 1}}, "stale", onto=revision, author=ADA)
    with pytest.raises(PyvcsError):
        app.lookup(old.rev)
    assert app.read_json("d.json") == {"key": "REMOVED"}
    assert SECRET not in str([commit.message for commit in app.log()])
    app.save({"d.json": {"key": "new"}}, "later", onto="main", author=ADA)
    assert own_files_with(team.hub) == []
    team.hub.run("fsck")


@pytest.mark.slow
def test_a_download_that_breaks_off_after_a_filter_is_not_kept(team: Team) -> None:
    class BreakingWire(Wire):
        def exchange(self, turn: Iterable[bytes]) -> Iterator[bytes]:
            *beginning, _end = super().exchange(turn)
            yield from beginning
            run_filter(team.ben, "--text", texts=SECRET)

    team.ann.commit("again", {"other": f"{SECRET} once more\n"})
    with (
        Replica.open(team.ann.folder) as ann,
        Replica.open(team.ben.folder) as ben,
        pytest.raises(ConnectionLost),
    ):
        run_over(ben, BreakingWire(ann), push=False)
    assert own_files_with(team.ben) == []


@pytest.mark.slow
def test_a_running_server_stops_returning_the_content(team: Team) -> None:
    """Law: After a filter, no running server returns what you have removed."""
    hub = team.hub
    old = hub.run("rev-parse", "main").out.strip()
    with Server(hub.folder, "--public-read") as server, httpx.Client(base_url=server.url) as web:
        paths = ["api/raw/login", f"api/raw/login?rev={old}", f"api/commits/{old}"]
        assert all(SECRET in web.get(path).text for path in paths)
        run_filter(hub, "--text", texts=SECRET)
        assert web.get(paths[0]).text == "password REMOVED\n"
        assert [web.get(path).status_code for path in paths[1:]] == [404, 404]


@pytest.mark.slow
@pytest.mark.parametrize("hub_kind", ["--bare", "--folder"])
def test_a_watcher_pauses_and_goes_on_by_itself(tmp_path: Path, hub_kind: str) -> None:
    ann, ben, hub = leaking_team(tmp_path, hub_kind)

    def has_arrived(name: str) -> bool:
        ann.run("sync")
        return (ann.folder / name).exists()

    command = [*STOPPABLE_PYVCS, "watch", "--every", "0.2"]
    with subprocess.Popen(
        command, cwd=ben.folder, env=ben.environ, stdin=subprocess.PIPE
    ) as watcher:
        try:
            ben.write("before", "1")
            wait_until(lambda: has_arrived("before"), "the watcher syncs")
            if hub_kind == "--folder":
                run_filter(ann, "login", "--replace", "origin")
            else:
                run_filter(ann, "login")
                run_filter(hub, "--like", "../ann")
            ben.write("during", "2")

            def status() -> str:
                done = ben.run("status")
                return done.out + done.err

            wait_until(lambda: "run `pyvcs filter --like " in status(), "status says why")
            run_filter(ben, "--like", "origin")
            wait_until(lambda: has_arrived("during"), "the watcher goes on")
            wait_until(
                lambda: "filter" not in status().replace(str(tmp_path), ""), "status is calm"
            )
        finally:
            ask_to_stop(watcher)
    assert watcher.returncode == 0
    assert own_files_with(hub) == own_files_with(ben) == []
