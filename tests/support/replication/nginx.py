"""Debian's nginx as a reverse proxy, with its default settings."""

import socket
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from tempfile import TemporaryDirectory

import pytest
import trustme

from support.replication.ports import reserved_ports
from support.waiting import wait_until

NGINX = "/usr/sbin/nginx"
NGINX_MARKS = [pytest.mark.slow, pytest.mark.root, pytest.mark.needs(NGINX)]

# Only the lines about its process and its files differ from the defaults.
CONFIG = """\
daemon off;
master_process off;
user root;
pid {folder}/nginx.pid;
events {{}}
http {{
    access_log off;
    client_body_temp_path {folder}/bodies;
    proxy_temp_path {folder}/responses;
    server {{
        listen 127.0.0.1:{port} {listen};
        {directives}
    }}
}}
"""


@contextmanager
def running_nginx(folder: Path, directives: str, *, listen: str = "") -> Iterator[int]:
    """Start nginx with the directives of its `server` block, and yield its port."""
    with reserved_ports(1) as [port]:
        config = folder / "nginx.conf"
        config.write_text(
            CONFIG.format(folder=folder, port=port, listen=listen, directives=directives)
        )
        with subprocess.Popen([NGINX, "-e", "stderr", "-c", config]) as nginx:
            try:
                wait_until(lambda: is_listening(port), "nginx to listen")
                yield port
            finally:
                nginx.terminate()


def is_listening(port: int) -> bool:
    with socket.socket() as client:
        return client.connect_ex(("127.0.0.1", port)) == 0


@contextmanager
def nginx_with_tls(server: str) -> Iterator[str]:
    """Yield the URL of an nginx that speaks HTTP/2, with a certificate that nobody trusts."""
    with TemporaryDirectory() as folder:
        pem = Path(folder, "server.pem")
        trustme.CA().issue_cert("127.0.0.1").private_key_and_cert_chain_pem.write_to_path(pem)
        directives = f"ssl_certificate {pem}; ssl_certificate_key {pem};"
        directives += f"location / {{ proxy_pass {server}; }}"
        with running_nginx(Path(folder), directives, listen="ssl http2") as port:
            yield f"https://127.0.0.1:{port}/"
