"""Make conflicts between two clones, and resolve them in the owner's page."""

from collections.abc import Iterator, Mapping, Sequence
from contextlib import closing, contextmanager
from pathlib import Path
from typing import Any

from pyvcs.replica import Replica
from support.browsers import Person
from support.replication.servers import serving
from support.terminals.terminal import Terminal


def diverged(folder: Path, versions: Sequence[Mapping[str, Any]], other: str = "Ada") -> Terminal:
    """Given base, ours and theirs, return a clone with ours, whose origin has theirs."""
    base, ours, theirs = versions
    ben, ada = Terminal.init(folder / "ben"), Terminal(folder / "ada")
    ben.environ["PYVCS_AUTHOR_NAME"] = other
    ben.commit("Start", base)
    ada.run("clone", "../ben", ".")
    ben.commit("His change", theirs)
    ada.commit("Her change", ours)
    return ada


@contextmanager
def owners_page(browser: Any, terminal: Terminal) -> Iterator[Any]:
    with Replica.open(terminal.folder) as replica, serving(replica, owner_token="secret") as url:
        owner = Person(browser, url, "secret")
        with closing(owner.context):
            yield owner.page
        assert owner.errors == []


def type_into(card: Any, **fields: str) -> None:
    if not card.locator("form").is_visible():
        card.locator("summary").click()
    for label, text in fields.items():
        card.get_by_label(label).fill(text)


def submit(card: Any) -> None:
    card.get_by_role("button", name="Resolve with this").click()
