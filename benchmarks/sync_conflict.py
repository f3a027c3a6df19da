"""Sync a large YAML file in which both machines changed the same value, beside `git pull`.

The file is a list of nested records with quoted dates, and the remote is a folder. git only
compares lines, while pyvcs parses the file.
"""

from pathlib import Path
from random import Random

from measure import THREE_PARSES, Row, Scale, check, measure_command_floor, python_program, run
from replication import SCRIPTS
from sample_data import WORDS, write_files

FILE = "legislators.yaml"
PERSON = """\
- id:
    bioguide: B{number:06}
    thomas: '{number:05}'
    govtrack: {govtrack}
    fec:
    - H{number:04}{state}
  name:
    first: {first}
    last: {last}
    official_full: {first} {last}
  bio:
    birthday: '{born}-{month:02}-{day:02}'
  terms:
"""
TERM = """\
  - type: rep
    start: '{start}-01-03'
    end: '{end}-01-03'
    state: {state}
    district: {district}
    party: {party}
    url: https://{last}.example.org
    address: {room} House Office Building; Washington DC 20515
    phone: {phone}
"""
PHONES = {"base": "202-555-0100", "ours": "202-555-0111", "theirs": "202-555-0122"}
"""The value that both machines change, in each version."""

PUSH = {"pyvcs": ["sync", "../stick"], "git": ["push", "../stick", "main"]}
PULL = {"pyvcs": ["sync"], "git": ["pull", "--no-rebase"]}


def benchmark(folder: Path, scale: Scale) -> list[Row]:
    """Measure the command with which the desktop receives the laptop's edit."""
    size = scale.size(1_000_000)
    versions = {side: _legislators(size, phone) for side, phone in PHONES.items()}
    write_files(folder, {f"{side}.yaml": content for side, content in versions.items()})

    row = Row(f"{size / 1e6:g} MB of YAML with one conflict: `sync`")
    for number in scale.runs(3):
        for program, arguments in PULL.items():
            machines = folder / f"{program}{number}"
            _edit_on_both_machines(machines, program, versions)
            with row.cpu_time(program):
                run(machines / "desktop", program, *arguments, exit_code=1)
            _check_conflict((machines / "desktop" / FILE).read_text(), program, versions)
        measure_command_floor(row)
        with row.cpu_time(THREE_PARSES):
            run(folder, *python_program("parse_versions.py"), "yaml", "1")
    return [row]


def _edit_on_both_machines(machines: Path, program: str, versions: dict[str, bytes]) -> None:
    write_files(machines / "laptop", {FILE: versions["base"]})
    run(machines, "sh", "-ec", SCRIPTS[program].connect)
    for machine, side in {"laptop": "theirs", "desktop": "ours"}.items():
        write_files(machines / machine, {FILE: versions[side]})
        run(machines / machine, program, "commit", "-am", side)
    run(machines / "laptop", program, *PUSH[program])


def _check_conflict(merged: str, program: str, versions: dict[str, bytes]) -> None:
    """Check that both new values are between markers, and that the rest of the file is intact."""
    before, _, rest = merged.partition("<<<<<<<")
    conflict, _, rest = rest.partition(">>>>>>>")
    _label, _, after = rest.partition("\n")
    has_both_values = PHONES["ours"] in conflict and PHONES["theirs"] in conflict
    check(has_both_values, f"{program} does not show the conflict")
    restored = f"{before}    phone: {PHONES['base']}\n{after}"
    check(restored.encode() == versions["base"], f"{program} changed other lines")


def _legislators(size: int, phone: str) -> bytes:
    """Return about `size` bytes of records. One term in the middle has this phone number."""
    random = Random(1)
    parts: list[str] = []
    length = 0
    while length < size:
        parts.append(_person(random, number=len(parts)))
        length += len(parts[-1])
    middle = len(parts) // 2
    up_to_last_phone, _, _ = parts[middle].rpartition("phone: ")
    parts[middle] = f"{up_to_last_phone}phone: {phone}\n"
    return "".join(parts).encode()


def _person(random: Random, *, number: int) -> str:
    """Return a record with up to twelve terms of office, which are nearly alike."""
    fields = {
        "number": number,
        "govtrack": 400_000 + number,
        "first": random.choice(WORDS).title(),
        "last": random.choice(WORDS).title(),
        "born": random.randint(1940, 1975),
        "month": random.randint(1, 12),
        "day": random.randint(1, 28),
        "state": random.choice(["CA", "FL", "NY", "OH", "TX", "WA"]),
        "district": random.randint(1, 30),
        "party": random.choice(["Democrat", "Republican"]),
        "phone": f"202-225-{random.randrange(10_000):04}",
    }
    first_year = 2025 - 2 * random.randint(1, 12)
    terms = (
        TERM.format(start=year, end=year + 2, room=random.randint(100, 2500), **fields)
        for year in range(first_year, 2025, 2)
    )
    return PERSON.format_map(fields) + "".join(terms)
