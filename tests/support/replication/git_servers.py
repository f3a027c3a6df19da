"""Git's own servers for `git://` and HTTP, on loopback. Anyone may push."""

import os
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager
from http.server import BaseHTTPRequestHandler
from pathlib import Path
from socketserver import BaseRequestHandler, ThreadingTCPServer
from threading import Thread

from support.replication.lossy_link import LOOPBACK


@contextmanager
def git_daemon(folder: Path) -> Iterator[int]:
    """Serve the repositories in a folder by `git://`, and yield the port."""
    options = ["--inetd", "--export-all", "--enable=receive-pack", f"--base-path={folder}"]

    class Handler(BaseRequestHandler):
        def handle(self) -> None:
            command = ["git", "daemon", "--log-destination=none", *options]
            subprocess.run(command, stdin=self.request, stdout=self.request, check=False)

    with _listening(Handler) as port:
        yield port


@contextmanager
def git_http_server(folder: Path) -> Iterator[int]:
    """Serve the repositories in a folder by HTTP, and yield the port. A push must be below 1 MB."""

    class Handler(BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            path, _, query = self.path.partition("?")
            variables = {
                "GIT_PROJECT_ROOT": os.fspath(folder),
                "GIT_HTTP_EXPORT_ALL": "1",
                "GIT_PROTOCOL": self.headers.get("Git-Protocol", ""),
                "REMOTE_USER": "ann",
                "REQUEST_METHOD": self.command,
                "PATH_INFO": path,
                "QUERY_STRING": query,
                "CONTENT_TYPE": self.headers.get("Content-Type", ""),
            }
            response = subprocess.run(
                ["git", "http-backend"],
                input=self.rfile.read(int(self.headers.get("Content-Length", 0))),
                env=os.environ | variables,
                capture_output=True,
                check=False,
            )
            self.wfile.write(b"HTTP/1.0 200 OK\r\n" + response.stdout)

        def do_POST(self) -> None:
            self.do_GET()

    with _listening(Handler) as port:
        yield port


@contextmanager
def _listening(handler: type[BaseRequestHandler]) -> Iterator[int]:
    with ThreadingTCPServer((LOOPBACK, 0), handler) as server:
        Thread(target=server.serve_forever, args=[0.01]).start()
        try:
            yield server.server_address[1]
        finally:
            server.shutdown()
