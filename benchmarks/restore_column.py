"""Restore a damaged column of a large table, beside git and a script with the module `csv`.

Every cell of the column has lost a leading zero, and a few cells of another column were edited.
pyvcs has to guess the key. With `--spelling`, it also has to find the damage, and tell it from the
edits. The script is told the key and the column, writes the whole table anew, and can't be undone.
git restores the whole file, and so loses the edits.
"""

from pathlib import Path

from measure import Row, Scale, check, python_program, run
from sample_data import record

TABLE = "table.csv"


def benchmark(folder: Path, scale: Scale) -> list[Row]:
    """A spreadsheet has dropped the zeros of all zip codes, while someone edited a few prices."""
    count = scale.size(100_000)
    edited = range(0, count, 1000)
    committed = _table(count, has_zeros=True, edited=range(0))
    damaged = _table(count, has_zeros=False, edited=edited)
    repaired = _table(count, has_zeros=True, edited=edited)
    for program in ("pyvcs", "git"):
        run(folder, program, "init", program)
        (folder / program / TABLE).write_text(committed)
        run(folder / program, program, "add", TABLE)
        run(folder / program, program, "commit", "-m", "add")

    column = Row(f"restore a column in {count:,} rows of CSV")
    spelling = Row(f"`restore --spelling` in {count:,} rows of CSV")

    def measure(row: Row, program: str, clone: Path, *command: str | Path, expected: str) -> None:
        (clone / TABLE).write_text(damaged)
        row.cpu_time_and_memory(program, clone, *command)
        check((clone / TABLE).read_text() == expected, f"{program} restored the table wrongly")

    by_script = *python_program("copy_column.py"), TABLE, "id", "zip"
    for row, options in ((column, ["--pointer", "/*/zip"]), (spelling, ["--spelling"])):
        by_pyvcs = "pyvcs", "restore", TABLE, *options
        for _ in scale.runs(3):
            measure(row, "pyvcs", folder / "pyvcs", *by_pyvcs, expected=repaired)
            measure(row, "csv-script", folder / "git", *by_script, expected=repaired)
            measure(row, "git", folder / "git", "git", "restore", TABLE, expected=committed)
    return [column, spelling]


def _table(count: int, *, has_zeros: bool, edited: range) -> str:
    lines = ["id,name,zip,price\n"]
    for number in range(count):
        fields = record(number)
        zip_code = 1000 + number % 9000
        fields["zip"] = f"0{zip_code}" if has_zeros else zip_code
        if number in edited:
            fields["price"] += 1
        lines.append("{id},{name},{zip},{price}\n".format_map(fields))
    return "".join(lines)
