"""`pyvcs commit`."""

from __future__ import annotations

import os
from collections.abc import Mapping

import click

from pyvcs.cli.commit_message import given_message, keep_message, last_message, written_message
from pyvcs.cli.format.json import commit_shape
from pyvcs.cli.format.text import counted, orphaned_line, skipped_lines, waiting_line
from pyvcs.cli.hooks import ask_hook, checked_message, tell_hook
from pyvcs.cli.parser.completion import complete
from pyvcs.cli.parser.dates import parse_time
from pyvcs.cli.parser.parameters import (
    git_defaults,
    quiet_option,
)
from pyvcs.cli.review_changes import choose_changes, review_changes, summary
from pyvcs.cli.session import Session
from pyvcs.cli.terminal.output import info, write, write_json
from pyvcs.errors import InvalidRules, NothingToCommit, NotJson, PyvcsError, Usage
from pyvcs.merge.json.value import parse_json
from pyvcs.merge.rules.rules_file import read_rules
from pyvcs.merge.tree.side import MAX_BYTES, RULES_PATH
from pyvcs.objects.commit import Identity, Timestamp
from pyvcs.objects.oid import Oid
from pyvcs.operations.commit import Contents, changes_to_commit, commit_worktree
from pyvcs.operations.status import count_waiting
from pyvcs.repository import Repository
from pyvcs.worktree.changes import Change


@click.command("commit")
@click.option(
    "-m",
    "--message",
    "messages",
    multiple=True,
    metavar="MSG",
    help="The message (can be repeated, for more paragraphs). Without it, an editor opens.",
)
@click.option(
    "-F",
    "--file",
    metavar="FILE",
    help="Read the message from FILE (- for stdin).",
    shell_complete=complete("paths"),
)
@click.option("--amend", is_flag=True, help="Replace the last commit.")
@click.option("--no-edit", is_flag=True, help="With --amend: keep the message.")
@click.option("--author", metavar="'NAME <EMAIL>'", help="The author, if not you.")
@click.option("--date", metavar="TIME", help="The date of the changes, if not now.")
@click.option("-p", "--patch", is_flag=True, help="Ask about each change: lines, or JSON values.")
@click.option("-v", "--verbose", is_flag=True, help="Show the changes in the editor.")
@click.option("-n", "--no-verify", is_flag=True, help="Skip the pre-commit and commit-msg hooks.")
@quiet_option
@click.option("--json", "as_json", is_flag=True, help="Print the commit as JSON.")
@click.argument("paths", nargs=-1, metavar="[PATH]...", shell_complete=complete("changed", "paths"))
@git_defaults("--all", "-a")
@click.pass_obj
def commit(
    session: Session,
    messages: tuple[str, ...],
    file: str | None,
    amend: bool,
    no_edit: bool,
    author: str | None,
    date: str | None,
    patch: bool,
    verbose: bool,
    no_verify: bool,
    as_json: bool,
    paths: tuple[str, ...],
) -> None:
    """Record your changes: all of them, or only those in PATHs.

    There is no staging area: a commit records every change, and every new file that is not
    ignored. Exits with 1 if there is nothing to commit. You can't amend a commit that was
    synced, because other replicas would keep it. `pyvcs undo` brings back the commit that you
    amended.

    \b
    Example:
      pyvcs commit -m "translate the menu" locale/
    """
    if no_edit and (not amend or messages or file):
        raise Usage("use --no-edit only with --amend, and without another message")
    repository, inside = session.repository, session.paths(paths)
    person = None if author is None else _person(author)
    given = last_message(repository) if no_edit else given_message(session, messages, file)
    if not no_verify:
        ask_hook(session, "pre-commit", *map(os.fsdecode, inside))
    _warn_of_deletion(repository)
    text, counts = given, ""
    if text is None:
        changes = changes_to_commit(repository._replica, inside, author=person, amend=amend)
        if not patch:
            text = written_message(repository, changes, amend=amend, verbose=verbose)

    def choose(changes: list[Change], skipped: Mapping[bytes, str]) -> Contents:
        nonlocal counts, text
        contents, changes = _chosen(repository, changes, skipped, patch=patch)
        counts = summary(changes)
        if text is None:
            text = written_message(repository, changes, amend=amend, verbose=verbose)
        return contents

    def message() -> str:
        assert text is not None
        return text if no_verify else checked_message(session, text)

    try:
        oid = commit_worktree(
            repository._replica,
            message,
            inside,
            author=person,
            time=None if date is None else _time(repository, date),
            amend=amend,
            choose=choose,
        )
    except PyvcsError as error:
        if given is None and text is not None:
            error.hint = keep_message(repository, text, amend=amend) or error.hint
        raise
    _warn_of_rules(session)
    _print(repository, oid, counts, as_json)
    tell_hook(session, "post-commit", str(oid))


def _chosen(
    repository: Repository, changes: list[Change], skipped: Mapping[bytes, str], *, patch: bool
) -> tuple[Contents, list[Change]]:
    """Return what to record, and the changes in it. Warns of files that are there by mistake."""
    contents: Contents = {change.path: change.found for change in changes}
    if patch:
        contents = choose_changes(repository, changes)
        if changes and not contents and not repository._replica.refs.position.resolved:
            raise NothingToCommit("nothing to commit: you left out all changes")
        changes = [change for change in changes if change.path in contents]
    review_changes(changes)
    for line in skipped_lines(skipped.items()):
        info(line)
    return contents, changes


def _print(repository: Repository, oid: Oid, counts: str, as_json: bool) -> None:
    commit = repository._replica.store.commit(oid)
    if as_json:
        write_json(commit_shape(oid, commit, repository.branches_at(oid)))
        return
    refs = repository._replica.refs
    branch = refs.position.branch
    write(f"[{branch or 'detached'} {oid.short()}] {commit.subject}")
    if counts:
        write(f" {counts}")
    if branch is not None and refs.is_behind:
        info(f"hint: {waiting_line(branch, count_waiting(repository._replica, refs))}")
    if commit.conflicts:
        info(f"{counted(len(commit.conflicts), 'conflict')} still to resolve (`pyvcs conflicts`)")


def _time(repository: Repository, text: str) -> Timestamp:
    return parse_time(text, now=repository._replica.timestamp(), option="--date")


def _person(text: str) -> Identity:
    name, separator, rest = text.partition("<")
    if not separator or not rest.endswith(">"):
        raise Usage("--author: write it as 'NAME <EMAIL>'")
    return Identity(name.strip(), rest[:-1].strip())


def _warn_of_deletion(repository: Repository) -> None:
    refs = repository._replica.refs
    if refs.position.branch is not None and refs.is_orphaned:
        info(f"hint: {orphaned_line(refs.position.branch)}")


def _warn_of_rules(session: Session) -> None:
    """Warn if the merge rules are invalid, because merges would ignore them."""
    worktree = session.repository._replica.worktree
    found = worktree.look(b".pyvcs.toml")
    if found is None:
        return

    def load(schema: bytes) -> bytes | None:
        content = worktree.read(schema)
        if content is None:
            info(f"warning: .pyvcs.toml names a schema that is missing: {schema.decode()!r}")
        return content

    try:
        if not found.mode.is_file or found.stat.size > MAX_BYTES:
            raise InvalidRules(f"it is not a file, or is larger than {MAX_BYTES:,} bytes")
        rules = read_rules(worktree.read(RULES_PATH) or b"", load)
    except InvalidRules as error:
        info(f"warning: .pyvcs.toml is ignored: {error}")
        return
    for schema in {each.rules.schema for each in rules.paths if each.rules.schema is not None}:
        try:
            parse_json(schema)
        except NotJson as error:
            info(f"warning: .pyvcs.toml has a schema that checks nothing: {error}")
