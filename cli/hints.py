"""Translate the hints of the library, which name arguments, into options of the command line."""

from __future__ import annotations

import re

TRANSLATIONS = {
    "`allow_unrelated=True`": "`--allow-unrelated-histories`",
    "an `HttpServer`": "`pyvcs serve --http`",
    "`blame_values({})`": "`pyvcs blame {} --pointer ''`",
    "`branches=[NAME]`": "`--branch NAME`",
    "`commit('{}')`": "`pyvcs commit -m {}`",
    "`delete_branch('{}', force=True)`": "`pyvcs branch --delete --force {}`",
    "`delete_tag('{}', force=True)`": "`pyvcs tag --delete --force {}`",
    "`fixed_strings=True`": "-F",
    "`init_folder(PATH)`": "`pyvcs init --folder PATH`",
    "`is_global=True`": "--global",
    "`kind=KIND`": "--format",
    "`parent=N`": "--parent N",
    "`push=False`": "`--pull`",
    "`rename_branch('{}', NEW)`": "`pyvcs branch --move {} NEW`",
    "`repair()`": "`pyvcs fsck --repair`",
    "`resolve_conflicts(take=N)`": "`pyvcs resolve --side N`",
    "`resolve_conflicts(PATH, take='ours')`": "`pyvcs resolve PATH --ours`",
    "`rm(force=True)`": "`pyvcs rm --force`",
    "`rm(recursive=True)`": "`pyvcs rm -r`",
    "`share_branch(NAME)`": "`pyvcs branch --share NAME`",
    "`source=REMOTE`": "`--from REMOTE`",
    "`switch('{}', create=True)`": "`pyvcs switch --create {}`",
    "`switch('{}', detach=True)`": "`pyvcs switch --detach {}`",
    "`switch(NAME, create=True, start='{}')`": "`pyvcs switch --create NAME {}`",
    "`sync(push=False)`": "`pyvcs sync --pull`",
    "`tag('{}', COMMIT, force=True)`": "`pyvcs tag --force {} COMMIT`",
    "`take='ours'`": "--ours",
    "`take='theirs'`": "--theirs",
    "`value=b{}`": "--value {}",
    "set safe.directory to {} in `pyvcs.user_config()`": (
        "run: pyvcs config --global safe.directory {}"
    ),
    "set user.name and user.email in `pyvcs.user_config()`": (
        'run: pyvcs config --global user.name "Your Name"'
        " && pyvcs config --global user.email you@example.org"
    ),
}
"""What a program passes, and what a person types for it. `{}` stands for a name or a value."""


def with_options(hint: str) -> str:
    """Return a hint of the library as the command line prints it.

    >>> with_options("`switch('topic', create=True)` creates it")
    '`pyvcs switch --create topic` creates it'
    """
    for argument, option in TRANSLATIONS.items():
        pattern = re.escape(argument).replace(r"\{\}", "(.+?)")
        hint = re.sub(pattern, option.replace("{}", r"\1"), hint)
    return hint
