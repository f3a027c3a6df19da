"""Choose the one hint with which a command ends when it stops at conflicts.

The git driver uses this module too, so it must not load a repository.
"""

from collections.abc import Callable, Iterable, Sequence

from pyvcs.cli.format.suggestion import MAX_SUGGESTIONS
from pyvcs.merge.file_format import REFRESH
from pyvcs.merge.result import Suggestion
from pyvcs.paths.tree_paths import base_name


def stop_hint(
    merged_paths: Iterable[bytes],
    *,
    suggestions: Sequence[Suggestion | None],
    take_side: Callable[[bytes], str],
    by_hand: str,
) -> str:
    """Return the hint for a stop: the least work that resolves its conflicts.

    `merged_paths` are the files whose content is in conflict, and `suggestions` has an entry for
    each conflict. The rest differs between pyvcs and git: `take_side` returns the command that
    takes a side of a file, and `by_hand` says how to resolve the conflicts yourself.
    """
    # Any other suggestion guesses what the writers meant, so a person has to look first.
    are_versions = all(each and each.name == "higher-version" for each in suggestions)
    if are_versions and len(suggestions) <= MAX_SUGGESTIONS:
        return "hint: `pyvcs resolve --suggested` accepts what is suggested above"
    for path in merged_paths:
        # A lock file comes first, because its markers are not safe; see `refresh_hints`.
        if refresh := REFRESH.get(base_name(path)):
            return (
                f"hint: take either side with `{take_side(path)}`;"
                f" once no file has markers, `{refresh}` updates it"
            )
    return f"hint: {by_hand}"
