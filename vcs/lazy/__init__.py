"""Put off work until its result is needed.

    lazy_names.py   imports the public names of a package on first use
    lazy_tuple.py   computes the items of a result on first use

Tests: tests/merge/, tests/vcs/api/.
"""
