"""Use a git repository as a remote. Start with connection.py.

    host.py                       talks to the remote
    mirror.py                     keeps its commits in a local git repository
    import_git.py, export_git.py  copy objects from and to that mirror
    host_merge.py                 makes each push a fast-forward
    attributes.py                 refuses to push a file that git would have converted
    machine_names.py              refuses to push commits that name a machine
    export_target.py              refuses to push to a folder that commits can change

`pyvcs.git` converts the objects.
Tests: tests/vcs/sync/git/.
"""
