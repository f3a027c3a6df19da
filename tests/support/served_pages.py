"""Fixtures for the pages of a repository that a test fills itself."""

from collections.abc import Callable, Iterator
from contextlib import ExitStack, closing
from pathlib import Path
from typing import Any

import pytest

from pyvcs.replica import Replica
from pyvcs.sync.peer.push_rules import ALL_RIGHTS, Rights
from support.browsers import Person, Proxy
from support.people import new_repository
from support.replication.servers import new_token, serving

type Visit = Callable[..., Person]


@pytest.fixture
def replica(tmp_path: Path) -> Replica:
    return new_repository(tmp_path / "shop")


@pytest.fixture
def visit(browser: Any, replica: Replica, proxy: Proxy) -> Iterator[Visit]:
    """A function that opens the page with a new token, once the repository has a commit."""
    people: list[Person] = []
    with serving(replica) as server, proxy(server) as url, ExitStack() as contexts:

        def open_page(name: str = "ada", rights: Rights = ALL_RIGHTS) -> Person:
            people.append(Person(browser, url, new_token(replica, name, rights)))
            contexts.enter_context(closing(people[-1].context))
            return people[-1]

        yield open_page
    assert [error for person in people for error in person.errors] == []
