"""Print a table of the faults in small histories. `test_fault_counts.py` has their limits."""

import sys
import textwrap
import warnings

from small_histories.faults import KINDS
from small_histories.survey import parse_options, survey


def main() -> None:
    options = parse_options(sys.argv[1:])
    warnings.simplefilter("error")  # or a merge that failed would look like a conflict
    print(f"{'all':>29}" + "".join(f"{kind:>9}" for kind in KINDS))
    for row in survey(options):
        cells = "".join(f"{row.faults[kind] or '.':>9}" for kind in KINDS)
        print(f"{row.shape:12}{row.group!s:10}{row.histories:>7}{cells}", flush=True)
        if options.show:
            for kind, verdict in sorted(row.smallest.items()):
                print(f"    {kind}:", textwrap.indent(str(verdict), "      "), sep="\n")


if __name__ == "__main__":
    main()
