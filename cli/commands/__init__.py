"""The commands. `command_list.py` says which file has which.

merging.py has --continue, --skip and --abort, for all commands that stop at a conflict.
"""
