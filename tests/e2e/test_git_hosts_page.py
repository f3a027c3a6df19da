"""The git host of docs/guides/git.md, whose URL git redirects to a folder."""

from pathlib import Path

import pytest

from support.generators.git_histories import GitHistory
from support.project_files import ROOT
from support.terminals.terminal import Terminal
from support.terminals.transcripts import check

AFTER_A_REVIEW = """
```console
$ pyvcs commit -q --amend -m "Serve six guests"
$ pyvcs push --force-with-lease
pushed 1 commit to origin
  guests: ... -> ...
note: dropped from guests: ... more guests
```
"""


@pytest.mark.git
@pytest.mark.slow
def test_the_page_runs_as_it_is_shown(tmp_path: Path) -> None:
    host = GitHistory(tmp_path / "host")
    host.commit({"soup.json": b'{"serves": 4}\n'}, "a recipe")
    ann = Terminal(tmp_path / "ann")
    url = "https://git.example.org/ann/soup.git"
    ann.write("gitconfig", f'[url "{host.folder.as_uri()}"]\ninsteadOf = {url}\n')
    ann.environ["GIT_CONFIG_GLOBAL"] = str(ann.folder / "gitconfig")
    page = (ROOT / "docs/guides/git.md").read_text(encoding="utf-8")
    section = page.partition("\n## Use a git host")[2].partition("\n## ")[0]
    check(section + AFTER_A_REVIEW, ann)
    assert host.git("log", "--format=%s", "guests") == "Serve six guests\na recipe"
