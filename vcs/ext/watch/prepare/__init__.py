"""Get a folder ready for its first round. Start with prepare_watch.py.

    scope.py               is this the folder that was meant?
    first_contact.py       does the address work, and has it a history for us?
    new_storage.py         if nothing is there, may we create a folder to sync through?
    check_same_folder.py   if both sides have files, are they copies of one folder?
    dotfiles.py            would a home folder replace the files of the others?
    blank_history.py       has an empty folder started a history that it can give up?
    advice.py              what should the user know before the first sync?

Tests: tests/vcs/ext/watch/prepare/, tests/vcs/ext/watch/.
"""
