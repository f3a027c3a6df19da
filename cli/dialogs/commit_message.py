"""Commit messages: from the command line, a file, or an editor, which also edits todo lists."""

import os
import sys
from collections.abc import Sequence
lazy import subprocess
lazy import tempfile

from pyvcs.cli.format.colour import Paint
from pyvcs.cli.format.text import change_lines
from pyvcs.cli.session import Session
from pyvcs.errors import Usage
from pyvcs.hooks import Hooks
from pyvcs.merge.text.lines import decode_text, is_utf8
from pyvcs.objects.backends.folder import Folder
from pyvcs.paths.tree_paths import file_argument
from pyvcs.queries.branches import head
from pyvcs.queries.commit_files import read_commit
from pyvcs.replica import Replica
from pyvcs.state.config import git_settings
from pyvcs.state.programs import find_program, shell_command
lazy from pyvcs.cli.format.diff import OutputFormat, file_lines
lazy from pyvcs.queries.diff import FileDiff

_INSTRUCTIONS = (
    "Enter a message. Lines starting with '#' are ignored; an empty message aborts the commit."
)
_SET_EDITOR = "this rebase needs an editor: set EDITOR"


def given_message(session: Session, messages: tuple[str, ...], file: str | None) -> str | None:
    """Return the message given with -m or -F, or None."""
    if file is not None:
        if messages:
            raise Usage("use either -m or -F")
        messages = (_read(session, file),)
    if not messages:
        return None
    text = "\n\n".join(message.rstrip("\n") for message in messages)
    if not text.strip():
        raise Usage("the message is empty; give one with -m")
    return text


def last_message(replica: Replica) -> str:
    """Return the message of the current commit; an empty one if there is no commit."""
    here = head(replica).commit
    return "" if here is None else read_commit(replica, here).message


def written_message(
    replica: Replica, files: Sequence[FileDiff], *, amend: bool, verbose: bool
) -> str:
    """Open an editor that also lists the changes, and return the message.

    Raises Usage if it is empty. A template that was not edited counts as empty.
    """
    has_message = amend or (replica.refs.merging is not None and not replica.refs.is_editing)
    start = last_message(replica).rstrip("\n") if has_message else _template(replica)
    advice = "give a message with -m, or set EDITOR"
    editor = _editor(replica, advice)
    notes = [_INSTRUCTIONS, "", f"On {head(replica).branch or 'no branch'}:"]
    renames = {file.path: file.source for file in files if file.source}
    notes += change_lines({file.path: file.letter for file in files}, renames)
    if verbose or replica.config.get("commit.verbose") is True:
        notes += ["", *file_lines(files, OutputFormat(), Paint(is_on=False))]
    comments = "".join(f"# {note}".rstrip() + "\n" for note in notes)
    message = without_comments(_edited(f"{start}\n\n{comments}", editor, advice))
    is_unedited_template = not has_message and message == without_comments(start)
    if not message.strip() or is_unedited_template:
        raise Usage("the message is empty: nothing was committed")
    return message


def reworded_message(replica: Replica, hooks: Hooks, old: str) -> str:
    """Open an editor for a `reword` or `squash`. Raises Usage if you leave the message empty."""
    text = f"{old.rstrip()}\n\n# {_INSTRUCTIONS}\n"
    message = without_comments(_edited(text, _editor(replica, _SET_EDITOR), _SET_EDITOR))
    if not message.strip():
        merging = replica.refs.merging
        raise Usage("the message is empty", hint=merging.hint if merging else "nothing was changed")
    return hooks.checked_message(message)


def edited_todo_list(replica: Replica, text: str) -> str:
    """Open an editor for the todo list of `rebase -i`. Raises Usage if it fails."""
    editor = _configured_editor(replica, "SEQUENCE_EDITOR", "sequence.editor")
    # Editors know this file name, and highlight the list.
    return _edited(text, editor or _editor(replica, _SET_EDITOR), _SET_EDITOR, "git-rebase-todo")


def keep_message(replica: Replica, message: str, options: Sequence[str]) -> str:
    """Save a message whose commit failed. Return a hint to commit it with the same `options`."""
    if replica.directory is None:
        return ""
    folder = Folder(replica.directory)
    name = "message.txt"
    with open(name, "w", encoding="utf-8", errors="surrogateescape", opener=folder.open) as file:
        file.write(message)
    command = " ".join(["commit", *options])
    return f"your message is saved: `pyvcs {command} -F {file_argument(folder.path(name))}`"


def without_comments(text: str) -> str:
    """Return a message without comment lines, and without empty lines at the start and the end."""
    lines = [line.rstrip() for line in text.splitlines() if not line.startswith("#")]
    return "\n".join(lines).strip("\n") + "\n"


def _edited(text: str, editor: str, advice: str, name: str = "message.txt") -> str:
    """Return a text after an editor has changed it. Raises Usage if the editor fails."""
    with tempfile.TemporaryDirectory(prefix="pyvcs-") as folder:
        path = os.path.join(folder, name)
        with open(path, "w", encoding="utf-8", errors="surrogateescape") as file:
            file.write(text)
        code = subprocess.run(shell_command(editor, path), check=False).returncode
        if code:
            raise Usage(f"the editor {editor!r} exited with {code}", hint=advice)
        with open(path, encoding="utf-8-sig", errors="surrogateescape") as file:
            return file.read()


def _editor(replica: Replica, advice: str) -> str:
    """Return your editor. Raises Usage with the `advice` if you have none, and no terminal."""
    configured = _configured_editor(replica, "EDITOR", "core.editor")
    if editor := configured or os.environ.get("VISUAL") or os.environ.get("EDITOR"):
        return editor
    if not sys.stdin.isatty():
        raise Usage(advice)
    return next(filter(find_program, ("notepad", "sensible-editor", "vim", "nano")), "vi")


def _configured_editor(replica: Replica, variable: str, key: str) -> str | None:
    """Return the editor that a variable or a setting of pyvcs names, or else one of git."""
    editor = (
        os.environ.get(f"PYVCS_{variable}")
        or replica.config.get(key)
        or os.environ.get(f"GIT_{variable}")
        # Inside the working tree, an old git could take synced files for a repository's settings.
        or (git_settings(key, os.environ, folder=os.sep) or {}).get(key)
    )
    return str(editor) if editor else None


def _template(replica: Replica) -> str:
    path = replica.config.get("commit.template")
    if not path:
        return ""
    top = replica.root or replica.directory or ""
    return _text_of(os.path.join(top, os.path.expanduser(str(path)))).rstrip("\n")


def _read(session: Session, file: str) -> str:
    if file == "-":
        return _decoded(sys.stdin.buffer.read(), source="the message on the standard input")
    return _text_of(session.resolve_path(file))


def _text_of(path: str) -> str:
    with open(path, "rb") as file:
        return _decoded(file.read(), source=file_argument(path))


def _decoded(content: bytes, *, source: str) -> str:
    """Return a message with LF as its line ending. Raises Usage unless it is in UTF-8."""
    # UTF-16 without a byte order mark would pass as UTF-8 with a NUL after each letter.
    if b"\0" in content or not is_utf8(content):
        raise Usage(f"{source} is not in UTF-8", hint="save it in that encoding, and try again")
    return decode_text(content)
