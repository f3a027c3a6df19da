"""Make Python's garbage collector run less often during a short command, to save time.

A process that keeps running, such as a watcher, restores Python's default.
"""

import gc

_PYTHON_DEFAULT = gc.get_threshold()

_OBJECTS_PER_COLLECTION = 50_000
"""Python looks for cycles after 700 or 2,000 new objects, far fewer than our imports create."""


def collect_rarely() -> None:
    """Save the time of collections, in a process that ends soon."""
    gc.set_threshold(_OBJECTS_PER_COLLECTION)


def collect_as_usual() -> None:
    """Restore Python's default, in a process that opens repositories again and again.

    A reference cycle can keep the packs of a store open until the next collection. With rare
    collections, a busy watcher would soon reach the limit of open files.
    """
    gc.set_threshold(*_PYTHON_DEFAULT)
