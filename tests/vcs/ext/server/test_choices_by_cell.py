"""A request that selects cells is held to the same checks as one for the whole row."""

from pathlib import Path

import pytest

from pyvcs.replica import Replica
from support.conflict_pages import diverged
from support.replication.servers import client_of, serving


def table(fee: int, stock: int) -> dict[str, str]:
    """The fees look like ids, so the merge doesn't recognize a row with a new fee."""
    lines = ["fee,name,sku,stock"]
    for n in range(10):
        first, last = (fee, stock) if n in (2, 7) else (20 + n, 70)
        lines.append(f"{first},Item {n % 9},1.{n},{last}")
    return {"a.csv": "\n".join(lines) + "\n"}


@pytest.mark.slow
@pytest.mark.parametrize("command", ["pull", "watch --once"])
def test_a_pointer_to_the_whole_row_takes_no_side_that_drops_edits(
    tmp_path: Path, command: str
) -> None:
    ada = diverged(tmp_path, [table(12, 40), table(14, 40), table(12, 35)])
    ada.run(*command.split(), check=False)
    with (
        Replica.open(ada.folder) as replica,
        serving(replica, owner_token="secret") as url,
        client_of(url, "secret") as api,
    ):
        before = api.get("/conflicts").json()["conflicts"]
        body = {"branch": "main", "fingerprint": before[0]["fingerprint"], "take": 1}
        for pointer in None, "", "/*", "/*/*":
            refusal = api.post("/conflicts", json=body | {"pointer": pointer}).json()
            assert "would drop the other side's unrelated edits" in refusal["error"], pointer
        assert api.get("/conflicts").json()["conflicts"] == before
