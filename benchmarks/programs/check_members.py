"""Print each repeated email in members.csv, and each of its teams that teams.csv lacks."""

import csv


def main() -> None:
    """Read each table once."""
    with open("teams.csv", newline="") as file:
        teams = {row["id"] for row in csv.DictReader(file)}
    emails = set()
    with open("members.csv", newline="") as file:
        rows = csv.reader(file)  # It is faster than a DictReader.
        header = next(rows)
        email, team = header.index("email"), header.index("team")
        for row in rows:
            if row[email] in emails:
                print(f"line {rows.line_num}: {row[email]} is repeated")
            emails.add(row[email])
            if row[team] not in teams:
                print(f"line {rows.line_num}: {row[team]} doesn't exist")


if __name__ == "__main__":
    main()
