"""Ask the user, on the terminal or in an editor. Start with commit_dialog.py.

    choose_changes.py   which changes to record, for `--patch`
    commit_message.py   the message of a commit
    todo_list.py        the steps of `rebase -i`

Tests: tests/cli/dialogs/, tests/cli/commands/.
"""
