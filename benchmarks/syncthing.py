"""Run Syncthings that share a folder. They use only loopback, and contact no one else."""

from collections.abc import Iterator, Sequence
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass
from pathlib import Path
from xml.sax.saxutils import quoteattr

from measure import daemon, free_port, run

# Without this variable, the process would only be a monitor, and a child would do the work.
SERVE = ["env", "STMONITORED=yes", "syncthing", "serve", "--no-browser", "--no-upgrade"]

CONFIG = """\
<configuration version="36">
  <folder id="shared" path={path} fsWatcherEnabled="true" fsWatcherDelayS="1">
    {members}
  </folder>
  {peers}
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
MEMBER = '<device id="{0.id}"/>'
PEER = '<device id="{0.id}"><address>{0.address}</address></device>'


@dataclass(frozen=True)
class Device:
    """One Syncthing. It shares `folder`, and keeps its keys, settings and database in `home`."""

    id: str
    address: str
    folder: Path
    home: Path


@contextmanager
def syncthings(folders: Sequence[Path]) -> Iterator[list[int]]:
    """Keep the folders in sync, each directly with all others, and yield the process ids."""
    devices = [_create_device(folder) for folder in folders]
    for device in devices:
        _configure(device, devices)
    with ExitStack() as running:
        yield [
            running.enter_context(daemon(device.home, *SERVE, "--home", device.home))
            for device in devices
        ]


def _create_device(folder: Path) -> Device:
    folder.mkdir(parents=True, exist_ok=True)
    home = folder.with_suffix(".home")
    run(folder, "syncthing", "generate", "--skip-port-probing", "--home", home)
    device_id = run(folder, "syncthing", "serve", "--device-id", "--home", home).strip()
    return Device(id=device_id, address=f"tcp://127.0.0.1:{free_port()}", folder=folder, home=home)


def _configure(device: Device, devices: Sequence[Device]) -> None:
    config = CONFIG.format(
        path=quoteattr(str(device.folder)),
        device=device,
        members="".join(MEMBER.format(each) for each in devices),
        peers="".join(PEER.format(each) for each in devices if each != device),
    )
    (device.home / "config.xml").write_text(config)
