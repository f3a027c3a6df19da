"""The hook `notify` hears once of a problem that lasts, and once of its end."""

from __future__ import annotations

from pathlib import Path

import pytest

from pyvcs.ext.watch.notifier import Notifier
from pyvcs.replica import Replica
from support.terminals.terminal import Terminal

pytestmark = pytest.mark.posix


def test_a_short_outage_is_no_news_and_a_failed_hook_runs_again(tmp_path: Path) -> None:
    ann = Terminal.init(tmp_path / "ann")
    ann.write(".pyvcs/hooks/notify", '#!/bin/sh\nread n; echo $@ $n >> told; test "$n" != 120\n')
    (ann.folder / ".pyvcs/hooks/notify").chmod(0o755)
    times = range(0, 360, 30)
    notifier = Notifier(5, iter(times).__next__)
    for now in times:
        is_away = now not in (30, 300, 330)
        notifier.poll(Replica.open(ann.folder), {"sync": [str(now)] if is_away else []})
        assert notifier.thread
        notifier.thread.join()
    assert ann.read("told") == "sync begin 120\nsync begin 180\nsync end\n"


def test_a_hook_that_hangs_neither_blocks_nor_piles_up(tmp_path: Path) -> None:
    ann = Terminal.init(tmp_path / "ann")
    script = "#!/bin/sh\necho $@ >> told; until test -e go; do sleep 0.01; done\n"
    ann.write(".pyvcs/hooks/notify", script)
    (ann.folder / ".pyvcs/hooks/notify").chmod(0o755)
    notifier = Notifier(0)
    for _ in range(3):
        notifier.poll(Replica.open(ann.folder), {"sync": ["away"]})
    ann.write("go", "")
    assert notifier.thread
    notifier.thread.join()
    assert ann.read("told") == "sync begin\n"
