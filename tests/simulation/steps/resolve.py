"""Answer conflicts with `pyvcs resolve`, and check the answer."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Any

from pyvcs.cli.exit_codes import CONFLICTS, DONE
from pyvcs.objects.oid import Oid
from pyvcs.repository import Repository
from simulation.checks.command import Outcome, checked
from simulation.checks.history import ancestors
from simulation.contents import BLOCK, MARKER, NOTE, Tokens, tokens
from simulation.shell import KILLED
from simulation.steps.files import commit
from simulation.versions import State
from simulation.world import World


@dataclass(frozen=True)
class Listed:
    """A conflict of `pyvcs conflicts --json`, with the tokens of each side."""

    oid: str
    path: str
    pointer: str | None
    kind: str
    sides: tuple[Tokens, ...]
    ours: int | None
    theirs: int | None
    other_paths: tuple[str, ...]
    """The paths of the sides that have the file elsewhere."""
    has_erased_side: bool


def resolve(world: World, name: str) -> None:
    """Take a side for a file or for one value in it, and mostly commit."""
    if not world.state(name).conflicts or not (listed := _listed(world, name)):
        return
    chosen = world.random.choice(listed)
    asked = [each for each in listed if f"{each.path}/".startswith(f"{chosen.path}/")]
    place = [chosen.path]
    if chosen.pointer is not None and world.chance(0.5):
        asked = [each for each in asked if each.pointer == chosen.pointer]
        place += ["--pointer", chosen.pointer]
    answer, side = _choose_answer(world, asked)
    if answer == ["--both"]:
        world.model.copied |= _in_sides(asked)
    removed = Tokens(world.model.removed)
    outcome = checked(world, name, "resolve", *place, *answer, removes=True)
    what = " ".join([*place, *answer])
    before = outcome.before
    may_refuse = answer == ["--both"] or not before.is_clean
    if outcome.has_run:
        _check_tokens(world, what, asked, outcome, removed)
        _check_exit_code(world, name, what, asked, listed, outcome.done.code)
        if side is not None and asked[0].pointer is not None and asked[0].kind != "order":
            _check_side(world, what, asked[0].sides[side], outcome)
    elif not may_refuse and outcome.done.code != KILLED:
        # The hint says to keep the current path, or to rename what is there.
        is_hidden = (
            any(x.kind == "name" for x in listed) and "not in the working" in outcome.done.err
        )
        is_alias = "the same name on this disk" in outcome.done.err
        is_erased = "erased" in outcome.done.err and (
            any(x.has_erased_side for x in asked)  # or the answer restores an old version:
            or any(blob.short() in outcome.done.err for blob in world.model.listed)
        )
        is_unplaced = "not one of the sides" in outcome.done.err and _has_weak_merge(world, before)
        if _is_path_taken(asked, before) or is_hidden or is_alias or is_erased or is_unplaced:
            if MARKER.search(before.text(chosen.path)):
                return  # nobody keeps the file as it is
            outcome = checked(world, name, "resolve", *place, removes=True)
        if not outcome.has_run:
            world.fault("unresolvable", f"{what}: {outcome.done.err}")
    if world.chance(0.7):
        commit(world, name)


def _has_weak_merge(world: World, state: State) -> bool:
    """Return whether a merge could not read a blob. It keeps conflicts that it can't place."""
    history = ancestors(world.versions, filter(None, [state.refs.position.commit]))
    return any(world.versions.commits[oid].missed for oid in history)


def _listed(world: World, name: str) -> list[Listed]:
    def in_side(side: Any) -> Tokens:
        is_blob = side["mode"] not in (None, "tree")
        store = repository._replica.store
        return tokens(world.versions.text(store, Oid.from_hex(side["oid"])) if is_blob else "")

    def is_erased(side: Any) -> bool:
        return bool(side["oid"]) and repository._replica.store.is_stub(Oid.from_hex(side["oid"]))

    with Repository.open(name) as repository:
        return [
            Listed(
                *(each["oid"], each["path"], each["pointer"], each["kind"]),
                *(tuple(map(in_side, each["sides"])), each["ours"], each["theirs"]),
                tuple({side["path"] for side in each["sides"]} - {None, each["path"]}),
                any(map(is_erased, [each["base"], *each["sides"]])),
            )
            for each in world.shell.json(name, "conflicts")
        ]


def _in_sides(conflicts: list[Listed]) -> Tokens:
    return Tokens().union(*(side for each in conflicts for side in each.sides))


def _choose_answer(world: World, asked: list[Listed]) -> tuple[list[str], int | None]:
    """Return the options of an answer. For a single conflict, also the index of that side."""
    first, is_single = asked[0], len(asked) == 1
    if is_single and len(first.sides) > 2 and world.chance(0.6):
        side = world.random.randrange(len(first.sides))
        return ["--side", str(side + 1)], side
    option = world.random.choice(["--ours", "--theirs", "--both"])
    sides = {"--ours": first.ours, "--theirs": first.theirs if len(first.sides) == 2 else None}
    return [option], sides.get(option) if is_single else None


def _is_path_taken(asked: list[Listed], state: State) -> bool:
    """Return whether another file is, or may go, where a side has a new file. It must stay."""
    moves = (each for each in asked if each.kind == "location")
    renamed = (path for x in asked if x.kind == "rename/rename" for path in x.other_paths)
    taken = {*state.files, *renamed}
    return any(path in taken for each in moves for path in each.other_paths)


def _check_tokens(
    world: World, what: str, asked: list[Listed], outcome: Outcome, removed: Tokens
) -> None:
    """Only the places in conflict change, and an answer to an order only reorders."""
    before, after = outcome.before, outcome.after
    at_stake = _in_sides([each for each in asked if each.kind != "order"]) | before.uncommitted
    if not what.endswith("--both"):  # what people wrote between the markers is in no listed side
        blocks = (block for each in asked for block in BLOCK.findall(before.text(each.path)))
        at_stake |= tokens(*NOTE.findall("\n".join(blocks)))
    if all(each.pointer is not None for each in asked):
        is_order = any(each.kind == "order" for each in asked)
        if changed := (before.shown ^ after.shown) - at_stake:
            world.fault("order-answer" if is_order else "misplaced", f"{what}: {sorted(changed)}")
    is_inside = all(each.pointer is not None or each.kind == "contents" for each in asked)
    if is_inside and (lost := before.shown - after.shown - at_stake - removed):
        world.fault("lost-on-resolve", f"{what}: {sorted(lost)}")


def _check_exit_code(
    world: World, name: str, what: str, asked: list[Listed], before: list[Listed], code: int
) -> None:
    """`resolve` exits with 1 exactly if a place is open afterwards.

    That needs three or more sides, or an answer that brings another conflict to the path: it
    undoes an edit which had resolved that one, or removes its file under another name.
    """
    listed = _listed(world, name)
    left = [each for each in listed if each.oid in {one.oid for one in asked}]
    many = [each for each in asked if len(each.sides) > 2]
    if code == DONE and left:
        world.fault("resolve-exit", f"{what} exits with 0, but {left[0].kind} stays open")
    known = {each.oid for each in before if each.path == asked[0].path}
    reopened = [x for x in listed if x.path == asked[0].path and x.oid not in known]
    if code == CONFLICTS and not (many and listed) and not reopened:
        world.fault("resolve-exit", f"{what} exits with 1")
    is_value = len(asked) == 1 and many and many[0].pointer is not None
    if is_value and what.endswith("--theirs") and not left:
        world.fault("resolve-exit", f"{what} chose one of {len(many[0].sides)} sides")
    if is_value and "--side" in what and left:
        world.fault("unresolvable", what)


def _check_side(world: World, what: str, side: Tokens, outcome: Outcome) -> None:
    if outcome.before.is_clean and (missing := side - outcome.after.shown):
        world.fault("wrong-side", f"{what}: {sorted(missing)} is missing")
