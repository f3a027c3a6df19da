"""Check two tables with `pyvcs check`, beside a script with the module `csv`.

The email of a member must be unique, and the team must exist. One member breaks each rule. The
script has these two rules built in, and compares cells as plain text.
"""

import json
from pathlib import Path

from measure import Row, Scale, check, measure_command_floor, python_program, run

RULES = """\
version = 1

[[file]]
path = "members.csv"

[[file.place]]
pointer = ""
unique = "email"

[[file.place]]
pointer = "/*/team"
refers-to = "teams.csv#/*/id"
"""

REPEATED_EMAIL = "member0@example.org"
MISSING_TEAM = "nowhere"


def benchmark(folder: Path, scale: Scale) -> list[Row]:
    """Measure a check of all rows, after someone has added two bad ones."""
    count, team_count = scale.size(100_000), scale.size(1_000)
    teams = [f"team{n},Team {n}\n" for n in range(team_count)]
    members = [f"{n},Member {n},member{n}@example.org,team{n % team_count}\n" for n in range(count)]
    (folder / ".pyvcs.toml").write_text(RULES)
    (folder / "teams.csv").write_text("id,name\n" + "".join(teams))
    (folder / "members.csv").write_text("id,name,email,team\n" + "".join(members))
    run(folder, "pyvcs", "init")
    run(folder, "pyvcs", "commit", "-A", "-m", "add")
    with (folder / "members.csv").open("a") as file:
        file.write(f"{count},Ada,{REPEATED_EMAIL},team0\n")
        file.write(f"{count + 1},Bob,bob@example.org,{MISSING_TEAM}\n")

    row = Row(f"`check` two rules in {count:,} rows of CSV")
    by_script = python_program("check_members.py")
    for _ in scale.runs(3):
        output = row.cpu_time_and_memory("pyvcs", folder, "pyvcs", "check", "--json", exit_code=1)
        _check_findings("pyvcs", [violation["message"] for violation in json.loads(output)])
        output = row.cpu_time_and_memory("csv-script", folder, *by_script)
        _check_findings("csv-script", output.splitlines())
        measure_command_floor(row)
    return [row]


def _check_findings(program: str, findings: list[str]) -> None:
    has_both = all(value in "\n".join(findings) for value in (REPEATED_EMAIL, MISSING_TEAM))
    check(has_both and len(findings) == 2, f"{program} found other violations: {findings}")
