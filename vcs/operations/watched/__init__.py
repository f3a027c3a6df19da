"""What only watched folders need. Nobody reviews their commits, and each is sent within seconds.

Start with waiting_list.py, which lists the guards. A guard is a function that takes a `Review`
(queries/taken_changes.py), and yields each `Hold`: paths, a reason, and its notes.

    private_changes.py    ignored edits, pasted secrets, and filtered texts
    ignored_copies.py     copies of ignored files; archives.py finds them in archives
    unguarded_files.py    new files, while an ignore file is not in force
    lost_zeros.py         tables that a spreadsheet has damaged
    released_paths.py     what you have named in `add`, so that a watcher sends it
    accepted_links.py     commits a symlink that has replaced files, once you name it
    vanished_content.py   the files that an accident may have destroyed

This is not in ext/watch/, because `add` and `commit` in such a folder need it, too.
Tests: tests/vcs/ext/watch/.
"""
