"""The hook `notify` hears once of a problem that lasts, and once of its end."""

from __future__ import annotations

from pathlib import Path

from pyvcs.ext.watch.notifier import Notifier
from pyvcs.replica import Replica
from support.terminals.terminal import Terminal


def test_a_short_outage_is_no_news_and_a_failed_hook_runs_again(tmp_path: Path) -> None:
    ann = Terminal.init(tmp_path / "ann")
    ann.write(".pyvcs/hooks/notify", '#!/bin/sh\nread n; echo $@ $n >> told; test "$n" != 120\n')
    (ann.folder / ".pyvcs/hooks/notify").chmod(0o755)
    times = range(0, 360, 30)
    notifier = Notifier(5, iter(times).__next__)
    for now in times:
        is_away = now not in (30, 300, 330)
        notifier.poll(Replica.open(ann.folder), {"sync": [str(now)] if is_away else []})
    assert ann.read("told") == "sync begin 120\nsync begin 180\nsync end\n"
