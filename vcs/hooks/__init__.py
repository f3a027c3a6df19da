"""Hooks: your programs, which run before and after commands. docs/reference/hooks.md lists them.

    run.py      `Hooks` finds a hook, decides whether it may run, and runs it
    deploy.py   runs the hook `deploy` again until it has succeeded for the checked-out commit

Why don't the operations run their own hooks? The library and the servers call them, too, and must
run none. Only commands and `pyvcs watch` do, and a contract in pyproject.toml keeps it so.
"""
