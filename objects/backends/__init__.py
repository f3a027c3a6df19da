"""Storage of bytes by key, for packs and refs. Start with the contract in base.py.

    base.py           Backend, and BackendWriter for keys that are written once
    directory.py      DirectoryBackend: each key is a file
    folder.py         opens, renames and removes files without following links
    memory.py         MemoryBackend, for tests and temporary data
    flush.py          makes writes survive a power failure
    file_lock.py      locks against other processes and threads
    files_in_use.py   retries while Windows has a file open elsewhere

Why not simply overwrite a file? A crash would leave half of it, and one process could undo the
update of another. So a new file gets its name only when it is complete, and `swap` replaces a value
only if it is still the one that the caller has read.
Tests: tests/objects/backends/, tests/faults/.
"""
