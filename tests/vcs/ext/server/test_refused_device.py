"""A device with a wrong token learns why its commits stay unsent."""

from pathlib import Path

import pytest

from pyvcs import Identity, Repository
from pyvcs.errors import InvalidToken
from support.people import new_repository
from support.replication.servers import new_token, serving


@pytest.mark.slow
def test_commits_stay_unsent_until_the_token_is_right(tmp_path: Path) -> None:
    server = new_repository(tmp_path / "server")
    tablet = Repository.init(tmp_path / "tablet", bare=True)
    with serving(server) as url:
        token = new_token(server)
        for level in range(2):
            tablet.save(
                {"mill.json": {"level": level}}, "edit", onto="main", author=Identity("Ann", "")
            )
            with pytest.raises(InvalidToken):
                tablet.sync(url, token=token[:-1])
            assert tablet.has_unsent_commits(url)
            tablet.sync(url, token=token)
            assert not tablet.has_unsent_commits(url)
