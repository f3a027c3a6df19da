"""The version number of the merge algorithms.

Replicas with the same number must compute identical merges. An automatic merge commit records the
number, so a replica can tell whether it should be able to reproduce that commit.
"""

from pyvcs.objects.commit import Commit

ENGINE = 53
"""Version of the merge engine. It goes up whenever any merge would have a different result.

`tests/laws/test_pinned_results.py` compares thousands of generated merges, but can't notice every
change. If you change a result, add a family of merges that shows it. CONTRIBUTING.md says when the
number may go up."""

NO_ENGINE = 0
"""The engine recorded in an automatic merge whose files a filter has changed.

No engine can reproduce such a commit."""


def is_reproducible(merge: Commit) -> bool:
    """Return whether a merge commit says that this engine made it, and could read all blobs."""
    return merge.engine == ENGINE and not merge.missed
