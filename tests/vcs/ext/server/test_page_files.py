"""The files of the page, and what `serve --browser` adds to them."""

from __future__ import annotations

import gzip
from pathlib import Path

import httpx
import pytest
from people import ADA, new_repository, root_of
from servers import Server

from pyvcs.errors import Usage
from pyvcs.ext.server.page_files import page_routes


def policy_of(response: httpx.Response) -> str:
    return response.headers["content-security-policy"]


def test_only_the_worker_of_the_browser_folder_may_compile_webassembly(tmp_path: Path) -> None:
    notes = new_repository(tmp_path / "notes")
    notes.commit("first", changes={"a.json": b"{}"}, author=ADA)
    built = tmp_path / "browser"
    built.mkdir()
    for name in ("worker.js", "keep.js"):
        (built / f"{name}.gz").write_bytes(gzip.compress(b"export {}"))
    with Server(root_of(notes), "--browser", str(built)) as server:
        page = httpx.get(server.url, headers={"accept": "text/html"})
        worker, button = (httpx.get(f"{server.url}browser/{n}.js") for n in ("worker", "keep"))
        assert httpx.get(f"{server.url}browser/../../notes/.pyvcs/refs").status_code == 404
    assert "browser/keep.js" in page.text
    assert (worker.text, button.text) == ("export {}", "export {}")
    assert "'wasm-unsafe-eval'" in policy_of(worker)
    assert "unsafe" not in policy_of(page) + policy_of(button)


def test_another_folder_is_refused(tmp_path: Path) -> None:
    for folder in (tmp_path, tmp_path / "missing"):
        with pytest.raises(Usage, match="make browser"):
            page_routes(str(folder))
