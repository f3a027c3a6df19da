"""Check the files of a commit or a working tree, and the places of their conflicts."""

from __future__ import annotations

from collections import Counter
from collections.abc import Collection

from simulation.contents import MARKER, TOKEN, is_document, parse, tokens, value_at
from simulation.model import homes_in
from simulation.versions import State, Version
from simulation.world import World


def check_worktree(world: World, name: str, state: State) -> None:
    """Check the files of a working tree."""
    in_conflict = paths_in_conflict(state)
    if in_conflict - state.files.keys():  # a file may have moved, with its conflicts
        for conflict in world.shell.json(name, "conflicts"):
            in_conflict |= {conflict["path"], *(side["path"] for side in conflict["sides"])}
    check_files(world, state, in_conflict)


def paths_in_conflict(version: Version) -> set[str]:
    return {path.decode() for conflict in version.conflicts for path in conflict.paths}


def check_files(world: World, version: Version, in_conflict: Collection[str]) -> None:
    """Check that documents are valid, and that only conflicts leave markers or copies."""
    for path, (text, _) in version.files.items():
        if is_document(path):
            _check_document(world, path, text)
        if path in in_conflict:
            continue
        if MARKER.search(text):
            world.fault("stray-markers", path)
        twice = {token for token, times in Counter(TOKEN.findall(text)).items() if times > 1}
        if twice := twice - world.model.copied:
            world.fault("doubled", f"{path} {sorted(twice)}")


def _check_document(world: World, path: str, text: str) -> None:
    if (document := parse(path, text)) is None:
        world.fault("unparseable", path)
    for token, home in homes_in(document).items():
        if world.model.homes.get(token, home) != home:
            world.fault("misplaced", f"{path}: {token} of {world.model.homes[token]} is at {home}")


def check_conflicts(world: World, version: Version) -> None:
    """Check that each conflict of a commit points at the value that it is about."""
    for conflict in version.conflicts:
        path, pointer, sides = (
            conflict.path.decode(),
            conflict.pointer,
            version.in_sides([conflict]),
        )
        if conflict.kind != "order":
            world.model.copied |= sides & world.model.moved
        if conflict.kind == "unmerged" and not world.has_weak_merges:
            world.fault("crash", f"the merge of {path} failed")
        if path not in version.files:  # another conflict hides the file
            continue
        if any(side.oid in world.model.listed for side in (conflict.base, *conflict.sides)):
            continue  # a replica that can't read the sides can't follow their place
        if not pointer or (document := parse(path, version.text(path))) is None:
            continue
        is_elsewhere = sides & tokens(document) and not sides & tokens(value_at(document, pointer))
        if conflict.kind == "value" and is_elsewhere:
            world.fault("misplaced", f"{path} at {pointer}: its side is elsewhere")
        _, top, *steps = pointer.split("/")
        ids = {world.model.homes[token][0] for token in sides if token in world.model.homes}
        if top == "items" and steps and ids - {value_at(document, f"/items/{steps[0]}/id")}:
            world.fault("misplaced", f"{path} at {pointer}: its sides belong to {sorted(ids)}")
