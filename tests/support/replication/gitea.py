"""Run a real Gitea on loopback, with https and ssh. It has one user, who owns all repositories."""

import getpass
import os
import shutil
import sqlite3
import ssl
import subprocess
from collections.abc import Iterator
from contextlib import closing, contextmanager, suppress
from pathlib import Path
from tempfile import TemporaryDirectory

import httpx
import trustme

from support.replication.ports import reserved_ports
from support.replication.storage_services import PATIENCE_SECONDS, WITH_PARENT
from support.waiting import wait_until

USER = "ann"

_SETTINGS = """\
RUN_USER = {account}
[server]
PROTOCOL = https
HTTP_ADDR = 127.0.0.1
HTTP_PORT = {https_port}
ROOT_URL = https://127.0.0.1:{https_port}/
CERT_FILE = {data}/server.pem
KEY_FILE = {data}/server.pem
START_SSH_SERVER = true
BUILTIN_SSH_SERVER_USER = git
SSH_LISTEN_HOST = 127.0.0.1
SSH_PORT = {ssh_port}
SSH_SERVER_HOST_KEYS = {data}/host-key
[database]
DB_TYPE = sqlite3
PATH = {data}/gitea.db
SQLITE_JOURNAL_MODE = WAL
SQLITE_TIMEOUT = 60000
# Queues and indexes on the disk might not survive a kill.
[queue]
TYPE = channel
[indexer]
ISSUE_INDEXER_TYPE = db
[security]
INSTALL_LOCK = true
[log]
LEVEL = Warn
[cron.update_checker]
ENABLED = false
"""


@contextmanager
def running_gitea() -> Iterator[Gitea]:
    """Set up a new Gitea, and run it during the block."""
    with TemporaryDirectory() as folder, reserved_ports(2) as (https_port, ssh_port):
        gitea = Gitea(Path(folder), https_port=https_port, ssh_port=ssh_port)
        try:
            gitea.start()
            gitea.post("user/keys", title="test", key=Path(folder, "key.pub").read_text())
            yield gitea
        finally:
            gitea.stop()
            gitea.api.close()


class Gitea:
    """A server. With the variables of `environ`, git trusts it, and can log in over ssh."""

    def __init__(self, folder: Path, *, https_port: int, ssh_port: int) -> None:
        self._data = folder / "data"
        self._process: subprocess.Popen[bytes] | None = None
        # Gitea refuses to run as root.
        self._account = "nobody" if os.geteuid() == 0 else getpass.getuser()
        self._write_files(folder, https_port=https_port, ssh_port=ssh_port)
        self.url = f"https://127.0.0.1:{https_port}"
        self.token = self._create_user()
        self.environ = {
            "no_proxy": "127.0.0.1",
            "GIT_SSL_CAINFO": f"{folder}/authority.pem",
            "GIT_SSH_COMMAND": f"ssh -F none -p {ssh_port} -i {folder}/key -o LogLevel=error"
            f" -o UserKnownHostsFile={folder}/hosts -o StrictHostKeyChecking=accept-new",
        }
        self.api = httpx.Client(
            base_url=f"{self.url}/api/v1/",
            headers={"Authorization": f"token {self.token}", "Connection": "close"},
            verify=ssl.create_default_context(cafile=folder / "authority.pem"),
            timeout=PATIENCE_SECONDS,
            trust_env=False,
        )

    def start(self) -> None:
        """Start the server, and wait until it answers."""
        self._process = subprocess.Popen(self._command("web"), cwd=self._data, user=self._account)
        wait_until(self._answers, "Gitea answers", patience=PATIENCE_SECONDS)

    def stop(self) -> None:
        """Kill the server."""
        if self._process is not None:
            self._process.kill()
            self._process.wait()

    def post(self, path: str, **fields: object) -> None:
        """Send a request to the API, which must succeed."""
        response = self.api.post(path, json=fields)
        assert response.is_success, response.text

    def add_signer(self, email: str, public_key: str) -> None:
        """Give the user another address, and a key that may sign commits."""
        self.post("user/emails", emails=[email])
        self.post("user/keys", title=email, key=public_key)
        # People prove on a web page that a key is theirs. The API has no call for that.
        with closing(
            sqlite3.connect(self._data / "gitea.db", timeout=PATIENCE_SECONDS)
        ) as database:
            database.execute("UPDATE public_key SET verified = 1 WHERE name = ?", [email])
            database.commit()

    def _answers(self) -> bool:
        assert self._process is not None
        assert self._process.poll() is None, "Gitea has exited"
        with suppress(httpx.TransportError):
            return self.api.get("version").is_success
        return False

    def _write_files(self, folder: Path, **ports: int) -> None:
        data = self._data
        folder.chmod(0o755)
        data.mkdir()
        authority = trustme.CA()
        authority.cert_pem.write_to_path(folder / "authority.pem")
        certificate = authority.issue_cert("127.0.0.1")
        certificate.private_key_and_cert_chain_pem.write_to_path(data / "server.pem")
        for key in (folder / "key", data / "host-key"):
            subprocess.run(["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", key], check=True)
        (data / "app.ini").write_text(_SETTINGS.format(account=self._account, data=data, **ports))
        for path in (data, *data.iterdir()):
            shutil.chown(path, self._account)

    def _create_user(self) -> str:
        """Create the database and the user, and return a token with all rights."""
        self._run("migrate")
        details = ("--email=ann@example.org", "--random-password", "--must-change-password=false")
        self._run("admin", "user", "create", f"--username={USER}", *details)
        options = (f"--username={USER}", "--scopes=all", "--raw")
        return self._run("admin", "user", "generate-access-token", *options).split()[-1]

    def _run(self, *arguments: str) -> str:
        command = self._command(*arguments)
        return subprocess.check_output(command, cwd=self._data, user=self._account, text=True)

    def _command(self, *arguments: str) -> list[str]:
        program = shutil.which("gitea")
        assert program, "gitea is not installed; see .ci/install"
        environ = ("env", "-i", "PATH=/usr/bin:/bin", f"HOME={self._data}", f"USER={self._account}")
        options = (f"--work-path={self._data}", f"--config={self._data}/app.ini")
        return [*WITH_PARENT, *environ, program, *options, *arguments]
