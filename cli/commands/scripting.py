"""`pyvcs cat`, `rev-parse`, `describe`, `heads`, `merge-base` and `archive`: for scripts."""

from __future__ import annotations

import os
import sys
from contextlib import suppress

import click

from pyvcs.cli.exit_codes import CONFLICTS, DONE
from pyvcs.cli.format.json import commit_shape, oid_shape
from pyvcs.cli.format.text import counted, left_out_lines, some_paths
from pyvcs.cli.parser.completion import complete
from pyvcs.cli.parser.parameters import (
    CommandWithPaths,
    git_defaults,
)
from pyvcs.cli.parser.revisions_and_paths import commit_and_paths
from pyvcs.cli.session import Session
from pyvcs.cli.terminal.output import info, write, write_bytes, write_json
from pyvcs.errors import PathUnknown, RevisionUnknown, Usage, WouldOverwrite
from pyvcs.objects.kind import Kind, Mode
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.tree_files import entry_at
from pyvcs.operations.tag import tags_by_commit
from pyvcs.queries.archive import FORMATS, write_archive
from pyvcs.repository import Repository
from pyvcs.state.atomic_write import replacing_file
from pyvcs.worktree.path_text import quoted_path


@click.command("cat")
@click.argument("what", metavar="REV:PATH|OID", shell_complete=complete("revisions"))
@click.pass_obj
def cat(session: Session, what: str) -> None:
    """Print a file or an object as it is stored.

    For a folder, print the names in it.

    \b
    Example:
      pyvcs cat HEAD~1:package.json
    """
    print_stored(session, what)


def names_a_file(word: str) -> bool:
    """Return whether a word is REV:PATH, not a revision like `:/text`."""
    return ":" in word and not word.startswith(":/")


def print_stored(session: Session, what: str) -> None:
    """Print the file at REV:PATH, or the object that a revision or an oid names."""
    repository = session.repository
    if names_a_file(what):
        _print(repository, oid_at(session, what))
        return
    try:
        _print(
            repository, repository._replica.store.one_by_prefix(what) or repository.resolve(what)
        )
    except RevisionUnknown as error:
        error.hint = f"to print a file, name a commit, too: `pyvcs cat HEAD:./{what}`"
        raise


def oid_at(session: Session, what: str) -> Oid:
    """Return the oid of the file or folder at REV:PATH.

    PATH is relative to the root, or with `./` to the current folder, as in git. Raises PathUnknown
    or RevisionUnknown.
    """
    repository = session.repository
    revision, _, path = what.partition(":")
    is_typed_here = path.startswith(("./", "../"))
    where = session.path(path) if is_typed_here else os.fsencode(path.strip("/"))
    tree = repository._replica.store.commit(repository.resolve(revision)).tree
    entry = entry_at(repository._replica.store, tree, where)
    if entry is None:
        raise PathUnknown(
            f"{quoted_path(where)} does not exist in {revision or 'HEAD'}",
            hint=f"`{revision}:./PATH` starts at the current folder, `{revision}:PATH` at the top",
        )
    return entry.oid


def _print(repository: Repository, oid: Oid) -> None:
    store = repository._replica.store
    kind = store.kind(oid)
    if kind is Kind.BLOB:
        for piece in store.blob_stream(oid):
            write_bytes(piece)
    elif kind is Kind.TREE:
        for entry in store.tree(oid):
            write(quoted_path(entry.name) + ("/" if entry.mode is Mode.TREE else ""))
    else:
        write_bytes(store.canonical(oid).partition(b"\0")[2])


@click.command("rev-parse")
@click.argument(
    "revisions", nargs=-1, required=True, metavar="REV...", shell_complete=complete("revisions")
)
@git_defaults("--verify")
@click.pass_obj
def rev_parse(session: Session, revisions: tuple[str, ...]) -> None:
    """Print the full id of each revision, or of a file: REV:PATH.

    \b
    Example:
      pyvcs rev-parse main HEAD~2
    """
    resolve = session.repository.resolve
    oids = [oid_at(session, word) if names_a_file(word) else resolve(word) for word in revisions]
    for oid in oids:
        write(str(oid))


@click.command("describe")
@click.argument("revision", default="HEAD", shell_complete=complete("revisions"))
@click.option("--always", is_flag=True, help="Without a tag, print the short id.")
@git_defaults("--tags")
@click.pass_obj
def describe(session: Session, revision: str, always: bool) -> None:
    """Name a commit after the latest tag before it.

    v1.0-3-g3f2a9c000000 is the third commit after v1.0; the digits after g are its id. A commit
    with a tag has the name of the tag.

    \b
    Example:
      pyvcs describe main
    """
    repository = session.repository
    oid = repository.resolve(revision)
    tags = tags_by_commit(repository.tags())
    tagged = next(
        (each.oid for each in repository._replica.history.log([oid]) if each.oid in tags), None
    )
    if tagged is None and not always:
        raise RevisionUnknown(
            f"there is no tag before {oid.short()}", hint="`pyvcs tag NAME` sets one"
        )
    if tagged is None:
        write(oid.short())
        return
    name = tags[tagged][-1].name
    count = len(repository._replica.history.missing(wants=[oid], haves=[tagged]))
    write(f"{name}-{count}-g{oid.short()}" if count else name)


@click.command("heads")
@click.argument("branch", required=False, shell_complete=complete("branches"))
@click.option("--json", "as_json", is_flag=True, help="Print branch, tip and heads as JSON.")
@click.pass_obj
def heads(session: Session, branch: str | None, as_json: bool) -> None:
    """List the heads of a branch (by default the current one).

    A branch usually has one head. If people commit to it on different replicas at the same time,
    it has several; its tip is then their canonical merge.

    \b
    Example:
      pyvcs heads main --json
    """
    repository = session.repository
    refs = repository._replica.refs
    name = branch or refs.position.branch
    if name is None:
        raise Usage("you are not on a branch; name one")
    if branch is not None and branch not in refs.tips:
        raise RevisionUnknown(f"there is no branch {branch!r}", hint="`pyvcs branch` lists them")
    commits = [(oid, repository._replica.store.commit(oid)) for oid in refs.branch(name).oids]
    if as_json:
        heads = [
            commit_shape(oid, commit, repository.branches_at(oid), repository.tags_at(oid))
            for oid, commit in commits
        ]
        write_json({"branch": name, "tip": oid_shape(refs.tips.get(name)), "heads": heads})
        return
    for oid, commit in commits:
        write(f"{oid} {commit.subject}")


@click.command("merge-base")
@click.argument(
    "revisions", nargs=-1, required=True, metavar="A B...", shell_complete=complete("revisions")
)
@click.option("-a", "--all", "show_all", is_flag=True, help="Print all merge bases, not only one.")
@click.option(
    "--is-ancestor", is_flag=True, help="Exit with 0 if A is an ancestor of B, else with 1."
)
@click.option("--json", "as_json", is_flag=True, help="Print the merge bases as JSON.")
@click.pass_obj
def merge_base(
    session: Session,
    revisions: tuple[str, ...],
    show_all: bool,
    is_ancestor: bool,
    as_json: bool,
) -> int:
    """Find the merge bases (best common ancestors) of commits.

    Several Bs count as one side. Exits with 1 if there is no merge base. With one B, --json
    also says how A relates to it: before, after, equal or concurrent.

    \b
    Example:
      pyvcs merge-base --all main topic
    """
    if len(revisions) < 2 or (is_ancestor and len(revisions) > 2):
        raise Usage("give two revisions")
    repository = session.repository
    ours, *theirs = (repository.resolve(revision) for revision in revisions)
    if is_ancestor:
        found = repository._replica.history.is_ancestor(ours, theirs[0])
        if as_json:
            write_json({"is_ancestor": found})
        return DONE if found else CONFLICTS
    bases = repository._replica.history.merge_bases([ours], theirs)
    shown = bases if show_all else bases[:1]
    if as_json:
        relation = (
            repository._replica.history.relation(ours, theirs[0]).value if not theirs[1:] else None
        )
        write_json({"merge_bases": [str(oid) for oid in shown], "relation": relation})
    for oid in () if as_json else shown:
        write(str(oid))
    return DONE if bases else CONFLICTS


@click.command("archive", cls=CommandWithPaths)
@click.argument(
    "words", nargs=-1, metavar="[REVISION] [PATH]...", shell_complete=complete("revisions", "paths")
)
@click.option(
    "-o",
    "--output",
    default="-",
    show_default=True,
    metavar="FILE",
    help="The file (- for stdout).",
)
@click.option(
    "--format",
    "form",
    type=click.Choice(("tar", "tar.gz", "zip")),
    help="The format (default: by the name of FILE, or tar).",
)
@click.option("--prefix", default="", metavar="FOLDER/", help="Put this before every path.")
@click.pass_obj
def archive(
    session: Session,
    words: tuple[str, ...],
    output: str,
    form: str | None,
    prefix: str,
    after: list[str] | None,
) -> None:
    """Write the files of a commit to a tar or zip file.

    REVISION is HEAD by default. With PATHs, write only these. The same commit always gives the
    same bytes. FILE is overwritten only if it is an archive itself.

    \b
    Example:
      pyvcs archive v1.0 -o soup-1.0.tar.gz --prefix soup-1.0/
      pyvcs archive HEAD | tar x -C /srv/soup
    """
    repository = session.repository
    commit, paths = commit_and_paths(session, words, after)
    named = (name for name, ends in FORMATS.items() if output.lower().endswith(ends))
    found = form or next(named, "tar" if output == "-" else None)
    if output == "-" and sys.stdout.isatty():
        raise Usage("a terminal can't show an archive", hint="write it to a file: `-o FILE`")
    if found is None:
        raise Usage(f"{output} is not a .tar, .tar.gz, .tgz or .zip: use --format")
    where = session.output(output)
    _check_replaceable(where)
    with replacing_file(where) as stream:
        count = write_archive(
            repository._replica.store, commit, stream, form=found, prefix=prefix, paths=paths
        )
        if paths and not count:
            raise PathUnknown(f"{commit.short()} has no files at {some_paths(paths)}")
    for line in left_out_lines(
        repository._replica.store, repository._replica.store.commit(commit).tree
    ):
        info(line)
    say = info if output == "-" else write
    say(f"wrote {counted(count, 'file')} of {commit.short()} to {output}")


def _check_replaceable(path: str) -> None:
    """Raise WouldOverwrite if the file exists and is neither empty nor an archive."""
    import tarfile
    import zipfile

    if os.path.isfile(path) and os.path.getsize(path):
        with suppress(EOFError):  # if a compressed file is cut off
            if tarfile.is_tarfile(path) or zipfile.is_zipfile(path):
                return
        raise WouldOverwrite(
            f"{path} exists, and is not an archive",
            hint="move the file away, or choose another name",
        )
