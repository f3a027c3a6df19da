"""A pytest plugin that fails a page if its Python examples warn, since doctest sees only stdout.

The hooks of conftest.py can't do this: they don't apply to the pages, which are outside of tests/.
"""

import warnings
from collections.abc import Iterator

import pytest


@pytest.fixture(autouse=True)
def _page_gives_no_warning(request: pytest.FixtureRequest) -> Iterator[None]:
    if not isinstance(request.node, pytest.DoctestItem):
        yield
        return
    log = request.getfixturevalue("caplog")
    with warnings.catch_warnings(action="error", category=UserWarning):
        yield
    assert not log.get_records("call")
