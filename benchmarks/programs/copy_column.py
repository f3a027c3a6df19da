"""Give a column of a table the values that git has committed: `copy_column.py TABLE KEY COLUMN`."""

import csv
import io
import subprocess
import sys
from pathlib import Path


def main(table: Path, key: str, column: str) -> None:
    """Match the rows by their key, and write the table anew."""
    committed = subprocess.check_output(["git", "show", f"HEAD:{table}"], text=True)
    values = {row[key]: row[column] for row in csv.DictReader(io.StringIO(committed))}
    with table.open(newline="") as file:
        rows = list(csv.DictReader(file))
    for row in rows:
        row[column] = values.get(row[key], row[column])
    with table.open("w", newline="") as file:
        writer = csv.DictWriter(file, list(rows[0]), lineterminator="\n")
        writer.writeheader()
        writer.writerows(rows)


if __name__ == "__main__":
    main(Path(sys.argv[1]), key=sys.argv[2], column=sys.argv[3])
