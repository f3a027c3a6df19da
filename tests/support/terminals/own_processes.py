"""A plugin of pytest, with which each command of a `Terminal` runs as a process of its own.

`make newest` uses it, because only such a command imports lazily.
"""

import pytest

from support.terminals.terminal import Terminal


@pytest.fixture(autouse=True)
def own_processes(request):
    """Leave out the tests that patch pyvcs, since another process wouldn't see that."""
    with pytest.MonkeyPatch.context() as patch:
        if "monkeypatch" not in request.fixturenames:
            patch.setattr(Terminal, "run", Terminal.run_process)
        yield
