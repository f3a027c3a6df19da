"""A folder or bucket prefix with several repositories, and `serve --all` in a thread."""

import os
import shutil
import threading
from collections.abc import Iterator, Mapping
from contextlib import closing, contextmanager
from http.client import HTTPConnection
from pathlib import Path
from typing import Any, NamedTuple

from pyvcs import Repository
from pyvcs.ext.server import add_token
from pyvcs.ext.server.limits import Limits
from pyvcs.ext.server.serve import HttpServer
from pyvcs.sync.storage.bucket import BucketStorage
from pyvcs.sync.storage.file_codec import MAX_FILE_BYTES
from support.people import ADA


class Answer(NamedTuple):
    """A response, without its date."""

    status: int
    body: bytes
    headers: dict[str, str]


class Site:
    """Repositories below `root`. Each has a file d.json that names its owner, and one token."""

    def __init__(self, root: str, *names: str) -> None:
        self.root = root
        self.is_bucket = "://" in root
        self.tokens: dict[str, str] = {}
        for name in names:
            self.create(name)

    def address(self, name: str) -> str:
        prefix, mark, options = self.root.partition("?")
        return f"{prefix}/{name}{mark}{options}"

    def open(self, name: str) -> Repository:
        return Repository.open(self.address(name))

    def create(self, name: str, *, is_empty: bool = False) -> None:
        repository = Repository.init(self.address(name), bare=True)
        if not is_empty:
            repository.save({"d.json": {"owner": f"owned by {name}"}}, "first", author=ADA)
        self.tokens[name] = add_token(repository, "user")

    def delete(self, name: str) -> None:
        if self.is_bucket:
            BucketStorage(self.address(name)).delete(self.files(name))
        else:
            shutil.rmtree(self.address(name))

    def replace(self, name: str, *, by: str) -> None:
        """Delete a repository, and give its name to another one."""
        self.delete(name)
        if self.is_bucket:
            for key, content in self.files(by).items():
                BucketStorage(self.address(name)).put(key, content)
            self.delete(by)
        else:
            os.rename(self.address(by), self.address(name))

    def files(self, name: str) -> dict[str, bytes]:
        """Return all that is stored for a repository, except for its locks."""
        if self.is_bucket:
            storage = BucketStorage(self.address(name))
            keys = [key for folder in ("", *storage.folders()) for key in storage.list(folder)]
            return {key: storage.get(key, limit=MAX_FILE_BYTES) or b"" for key in keys}
        folder = Path(self.address(name))
        paths = [path for path in folder.rglob("*") if path.is_file() and "lock" not in path.name]
        return {path.relative_to(folder).as_posix(): path.read_bytes() for path in paths}

    @contextmanager
    def serving(self, only: str = "", **limits: Any) -> Iterator[None]:
        """Serve all repositories, or `only` one of them, at the root of the server."""
        path = self.address(only) if only else self.root
        server = HttpServer(path, "127.0.0.1:0", limits=Limits(**limits), all_below=not only)
        self.url = server.url
        thread = threading.Thread(target=server.run)
        thread.start()
        try:
            yield
        finally:
            server.stop()
            thread.join()

    def connect(self) -> HTTPConnection:
        return HTTPConnection(self.url.split("/")[2], timeout=120)

    def headers(self, who: str) -> dict[str, str]:
        return {"authorization": f"Bearer {self.tokens[who]}"} if who else {}

    def ask(
        self,
        path: str,
        who: str = "",
        method: str = "GET",
        body: bytes | None = None,
        headers: Mapping[str, str] | None = None,
    ) -> Answer:
        """Send a path exactly as it is written. Of an event stream, read only the first line."""
        with closing(self.connect()) as connection:
            connection.request(method, path, body, {**self.headers(who), **(headers or {})})
            with connection.getresponse() as response:
                is_stream = "event-stream" in response.headers.get("content-type", "")
                content = response.readline() if is_stream else response.read()
                return Answer(response.status, content, dict(response.headers) | {"date": ""})
