"""Merge the versions in the current folder, and print the result: merge_records.py LIBRARY TIMES.

Each function imports its own library, so that a process doesn't pay for loading the others.
"""

import json
import sys
from pathlib import Path
from typing import Any


def merge_with_pyvcs() -> object:
    """Compare the three versions, and merge them."""
    from pyvcs.merge import merge_json

    return merge_json(base=_read("base"), ours=_read("ours"), theirs=_read("theirs")).shown


def merge_with_nbdime() -> object:
    """Compare the three versions, and apply nbdime's decisions to the base."""
    from nbdime.merging.decisions import apply_decisions
    from nbdime.merging.generic import decide_merge

    base = _read("base")
    return apply_decisions(base, decide_merge(base, _read("ours"), _read("theirs")))


def merge_with_loro() -> object:
    """Load our document, and apply their recorded edits."""
    from loro import LoroDoc

    document = LoroDoc()
    document.import_(Path("ours.loro").read_bytes())
    document.import_(Path("theirs.loro").read_bytes())
    return document.get_deep_value()["records"]


def merge_with_dictdiffer() -> object:
    """Compare the three versions, and apply the changes of both sides to the base."""
    from dictdiffer import patch
    from dictdiffer.merge import Merger

    base = _read("base")
    merger = Merger(base, _read("ours"), _read("theirs"), actions={})
    merger.run()
    return patch(merger.unified_patches, base, in_place=True)


def _read(side: str) -> Any:
    return json.loads(Path(f"{side}.json").read_bytes())


MERGE_WITH = {
    "pyvcs": merge_with_pyvcs,
    "nbdime": merge_with_nbdime,
    "Loro": merge_with_loro,
    "dictdiffer": merge_with_dictdiffer,
}

if __name__ == "__main__":
    library, times = sys.argv[1:]
    for _ in range(int(times)):
        merged = MERGE_WITH[library]()
    print(json.dumps(merged))
