"""An app opens or creates its repository in one call."""

import subprocess
import sys
from contextlib import ExitStack
from pathlib import Path

import pytest

from pyvcs import Identity, Repository
from pyvcs.errors import LocationTaken, Usage

ADA = Identity("Ada", "ada@example.org")

WORKER = """
import sys
from pyvcs import Identity, Repository
name = sys.argv[1]
ada = Identity("Ada", "ada@example.org")
print("ready", flush=True)
for line in sys.stdin:
    folder = line.strip()
    with Repository.init(folder, bare="bare" in folder, exist_ok=True) as store:
        store.save({f"{name}.json": {"n": 0}}, name, author=ada)
        store.set_rules("*.json", {"/n": "counter"}, author=ada)
    print("saved", flush=True)
"""


@pytest.mark.slow
def test_workers_that_start_at_once_share_one_repository(tmp_path: Path) -> None:
    names = ["a", "b", "c", "d"]
    with ExitStack() as stack:
        inputs, outputs = [], []
        for name in names:
            command = [sys.executable, "-c", WORKER, name]
            worker = subprocess.Popen(
                command, cwd=tmp_path, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True
            )
            stack.enter_context(worker)
            assert worker.stdin is not None
            assert worker.stdout is not None
            inputs.append(worker.stdin)
            outputs.append(worker.stdout)
        assert {output.readline() for output in outputs} == {"ready\n"}
        for folder in (f"{kind}-{number}" for kind in ("bare", "tree") for number in range(2)):
            for pipe in inputs:
                pipe.write(f"{folder}\n")
                pipe.flush()
            assert {output.readline() for output in outputs} == {"saved\n"}
            with Repository.open(tmp_path / folder) as store:
                messages = sorted(commit.message for commit in store.log())
                assert messages == ["Set merge rules for *.json", *names]
                assert store.fsck() == []


@pytest.mark.parametrize("bare", [True, False])
def test_an_existing_repository_is_opened_as_it_is(tmp_path: Path, bare: bool) -> None:
    saved = Repository.init(tmp_path, bare=bare).save({"a": b""}, "add", author=ADA).merged
    again = Repository.init(tmp_path, bare=not bare, branch="other", exist_ok=True)
    assert again.branches() == {"main": saved}


def test_a_repository_further_up_is_not_opened(tmp_path: Path) -> None:
    Repository.init(tmp_path).save({"a": b""}, "add", author=ADA)
    (tmp_path / "data").mkdir()
    assert Repository.init(tmp_path / "data", exist_ok=True).files() == []


def test_a_file_in_the_way_is_still_an_error(tmp_path: Path) -> None:
    (tmp_path / "store").write_text("mine")
    with pytest.raises(LocationTaken, match="not a folder"):
        Repository.init(tmp_path / "store", bare=True, exist_ok=True)


SLOW_WORKER = """
import sys
from pyvcs import Repository
def pause(event, _arguments):
    if event == "os.mkdir":
        print("creating", flush=True)
        sys.stdin.read()
sys.addaudithook(pause)
print(Repository.init("store", bare=True, exist_ok=True).files())
"""


@pytest.mark.slow
def test_a_slow_worker_keeps_what_a_faster_one_has_saved(tmp_path: Path) -> None:
    command = [sys.executable, "-B", "-c", SLOW_WORKER]  # -B: no folders for bytecode
    with subprocess.Popen(
        command, cwd=tmp_path, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True
    ) as slow:
        assert slow.stdout is not None
        assert slow.stdout.readline() == "creating\n"
        store = Repository.init(tmp_path / "store", bare=True, exist_ok=True)
        store.save({"a": b""}, "add", author=ADA)
        assert slow.communicate()[0].endswith("['a']\n")


@pytest.mark.parametrize("address", [Path("gs://bucket/a"), "https://host/a"])
def test_an_address_does_not_become_a_folder(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, address: str | Path
) -> None:
    monkeypatch.chdir(tmp_path)
    Repository.init("source").close()
    with pytest.raises(Usage, match="is an address"):
        Repository.init(address, bare=True)
    with pytest.raises(Usage, match="is an address"):
        Repository.clone("source", address)
    with pytest.raises(Usage, match="is an address"):
        Repository.clone("source", "s3://bucket/a")
    assert [path.name for path in tmp_path.iterdir()] == ["source"]
