"""Run two Syncthings that share a folder. They use only loopback, and contact no one else."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from xml.sax.saxutils import quoteattr

from measure import daemon, free_port, run

# Without this variable, the process would only be a monitor, and a child would do the work.
SERVE = ["env", "STMONITORED=yes", "syncthing", "serve", "--no-browser", "--no-upgrade"]

CONFIG = """\
<configuration version="36">
  <folder id="shared" path={path} fsWatcherEnabled="true" fsWatcherDelayS="1">
    <device id="{device.id}"/>
    <device id="{peer.id}"/>
  </folder>
  <device id="{peer.id}"><address>{peer.address}</address></device>
  <gui enabled="false"/>
  <options>
    <listenAddress>{device.address}</listenAddress>
    <globalAnnounceEnabled>false</globalAnnounceEnabled>
    <localAnnounceEnabled>false</localAnnounceEnabled>
    <relaysEnabled>false</relaysEnabled>
    <natEnabled>false</natEnabled>
    <stunKeepaliveStartS>0</stunKeepaliveStartS>
    <autoUpgradeIntervalH>0</autoUpgradeIntervalH>
    <urAccepted>-1</urAccepted>
    <crashReportingEnabled>false</crashReportingEnabled>
    <reconnectionIntervalS>5</reconnectionIntervalS>
    <setLowPriority>false</setLowPriority>
  </options>
</configuration>
"""


@dataclass(frozen=True)
class Device:
    """One Syncthing. It shares `folder`, and keeps its keys, settings and database in `home`."""

    id: str
    address: str
    folder: Path
    home: Path


@contextmanager
def syncthing_pair(folder: Path) -> Iterator[list[int]]:
    """Keep `laptop` and `desktop` in `folder` in sync, and yield the ids of both processes."""
    laptop = _create_device(folder / "laptop")
    desktop = _create_device(folder / "desktop")
    _configure(laptop, peer=desktop)
    _configure(desktop, peer=laptop)
    with (
        daemon(folder, *SERVE, "--home", laptop.home) as laptop_process,
        daemon(folder, *SERVE, "--home", desktop.home) as desktop_process,
    ):
        yield [laptop_process, desktop_process]


def _create_device(folder: Path) -> Device:
    folder.mkdir(exist_ok=True)
    home = folder.with_suffix(".home")
    run(folder, "syncthing", "generate", "--skip-port-probing", "--home", home)
    device_id = run(folder, "syncthing", "serve", "--device-id", "--home", home).strip()
    return Device(id=device_id, address=f"tcp://127.0.0.1:{free_port()}", folder=folder, home=home)


def _configure(device: Device, *, peer: Device) -> None:
    config = CONFIG.format(path=quoteattr(str(device.folder)), device=device, peer=peer)
    (device.home / "config.xml").write_text(config)
