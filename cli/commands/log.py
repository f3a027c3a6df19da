"""`pyvcs log`."""

from __future__ import annotations

import os
import re
from collections.abc import Iterator, Sequence
from itertools import islice

from pyvcs.cli.format.colour import paint_for
from pyvcs.cli.format.diff import Form, form_options
from pyvcs.cli.format.log_printer import LogPrinter, commit_options
from pyvcs.cli.parser.command import argument, command, number, option
from pyvcs.cli.parser.dates import parse_time
from pyvcs.cli.parser.revisions_and_paths import ranges_and_paths
from pyvcs.cli.session import Session
from pyvcs.cli.terminal.output import info
from pyvcs.cli.terminal.pager import pager
from pyvcs.objects.errors import Usage
from pyvcs.objects.oid import Oid
from pyvcs.porcelain.log import LogFilter, Step, changing_count_of, fold_live_edits, walk
from pyvcs.repository import Repository


@command("log", with_paths=True)
@argument(
    "arguments",
    nargs=-1,
    metavar="[REVISION...] [-- PATH...]",
    completes="revisions paths",
)
@option("-n", "--max-count", type=number(0), metavar="N", help="Show at most N commits (also -N).")
@option("--graph", is_flag=True, help="Draw the graph of the history.")
@option("-p", "--patch", is_flag=True, help="Show the changes, as `pyvcs diff` does.")
@form_options
@option("-S", "wanted_text", metavar="TEXT", help="Only commits that add or remove TEXT.")
@option("--reverse", is_flag=True, help="Show the oldest commit first.")
@option(
    "--since", "--after", metavar="TIME", help="Only commits since then: 2026-11-23, '3 days ago'."
)
@option("--until", "--before", metavar="TIME", help="Only commits until then.")
@option(
    "--author",
    multiple=True,
    metavar="REGEX",
    help="Only commits by this author (can be repeated).",
)
@option(
    "--grep",
    multiple=True,
    metavar="REGEX",
    help="Only commits with this message (can be repeated).",
)
@option("-i", "--ignore-case", is_flag=True, help="Ignore upper and lower case.")
@option("--merges/--no-merges", default=None, help="Only merges, or no merges.")
@option("--all", "all_branches", is_flag=True, help="Start from all branches and tags.")
@option("--first-parent", is_flag=True, help="Follow only the first parent of a merge.")
@commit_options
@option("--json", "as_json", is_flag=True, help="Print one JSON object per line.")
def log(
    session: Session,
    arguments: tuple[str, ...],
    max_count: int | None,
    graph: bool,
    oneline: bool,
    patch: bool,
    wanted_text: str | None,
    reverse: bool,
    since: str | None,
    until: str | None,
    author: tuple[str, ...],
    grep: tuple[str, ...],
    ignore_case: bool,
    merges: bool | None,
    all_branches: bool,
    first_parent: bool,
    template: str | None,
    color: str,
    as_json: bool,
    after: list[str] | None,
    **form: bool,
) -> None:
    """Show the history, newest commit first.

    By default, you see the current branch, with commits that your files don't have yet. A..B
    shows the commits in B that are not in A, A...B those in only one of them, and ^A excludes
    those in A. With PATHs, you see the commits that changed these files, also under earlier names.

    \b
    Example:
      pyvcs log --graph --oneline -n 10 main
      pyvcs log --since '2 weeks ago' --author Ada -- locale/
    """
    if graph and reverse:
        raise Usage("--graph can't be combined with --reverse")
    graph = graph and not as_json
    repository = session.repository
    look, paint = Form(**form), paint_for(session, color)
    printer = LogPrinter(repository, paint, look, patch=patch, oneline=oneline, template=template)
    tips, hidden, paths = _range(session, arguments, after, all_branches=all_branches)
    shown = _filter(repository, since, until, author, grep, merges, ignore_case=ignore_case)
    is_text = not (graph or as_json or reverse or patch or look.is_summary or template)
    is_whole = (shown, wanted_text) == (None, None) and not (hidden or paths or first_parent)
    with pager(session):
        if oneline and is_text and is_whole and max_count is None:
            printer.print_short(tips)
            return
        steps = walk(
            repository,
            tips,
            hidden=hidden,
            paths=paths,
            shown=shown,
            by_lines=graph,
            first_parent=first_parent,
        )
        if wanted_text is not None:
            steps = changing_count_of(repository, steps, os.fsencode(wanted_text))
        if graph:
            printer.print_graph(_until_shown(steps, max_count))
            return
        steps = (step for step in steps if step.is_shown)
        if is_text and not oneline:
            steps = fold_live_edits(repository.store, steps)
        found = reversed([*islice(steps, max_count)]) if reverse else islice(steps, max_count)
        (printer.print_json if as_json else printer.print)(found)


def _range(
    session: Session,
    words: Sequence[str],
    after: Sequence[str] | None,
    *,
    all_branches: bool,
) -> tuple[list[Oid], list[Oid], list[bytes]]:
    """Return the commits to start from, those to leave out with their ancestors, and the paths."""
    repository = session.repository
    ranges, paths = ranges_and_paths(session, words, after)
    tips = [tip for each in ranges for tip in each.tips]
    if all_branches:
        tips += _all_tips(repository)
    if not tips:
        tips = [repository.tip() or repository.resolve("HEAD")]
    return tips, [oid for each in ranges for oid in each.hidden], paths


def _until_shown(steps: Iterator[Step], most: int | None) -> Iterator[Step]:
    """Yield the steps until `most` of them were visible."""
    shown = 0
    while shown != most:
        step = next(steps, None)
        if step is None:
            return
        shown += step.is_shown
        yield step


def _filter(
    repository: Repository,
    since: str | None,
    until: str | None,
    authors: Sequence[str],
    messages: Sequence[str],
    merges: bool | None,
    *,
    ignore_case: bool,
) -> LogFilter | None:
    """Return a filter for commits, or None if all are shown."""
    if (since, until, merges) == (None, None, None) and not (authors or messages):
        return None
    return LogFilter(
        since=_seconds(repository, since, "--since"),
        until=_seconds(repository, until, "--until"),
        authors=_patterns(authors, "--author", ignore_case=ignore_case),
        messages=_patterns(messages, "--grep", ignore_case=ignore_case),
        merges=merges,
    )


def _seconds(repository: Repository, text: str | None, option_name: str) -> int | None:
    if text is None:
        return None
    return parse_time(text, now=repository.timestamp(), option=option_name).seconds


def _patterns(
    words: Sequence[str], option_name: str, *, ignore_case: bool
) -> tuple[re.Pattern[str], ...]:
    if not words:
        return ()
    flags = re.MULTILINE | (re.IGNORECASE if ignore_case else 0)
    try:
        return tuple(re.compile(word, flags) for word in words)
    except re.error as error:
        raise Usage(f"{option_name}: not a regular expression: {error}") from None


def _all_tips(repository: Repository) -> list[Oid]:
    """Return the commits of HEAD and all branches and tags. Warn of lost ones and skip them."""
    refs = repository.refs
    tagged = [(tag.name, oid) for tag in repository.tags(refs) for oid in tag.targets]
    named = [("HEAD", refs.position.commit), *refs.tips.items(), *tagged]
    found = [(name, oid) for name, oid in named if oid is not None]
    lost = [name for name, oid in found if not repository.store.has(oid)]
    if lost:
        info(f"warning: the last commit of {', '.join(lost)} is lost: run `pyvcs fsck`")
    return [oid for name, oid in found if name not in lost]
