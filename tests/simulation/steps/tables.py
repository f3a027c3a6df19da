"""Work on tables: declare their key, and edit them at the same time as a colleague."""

from __future__ import annotations

from simulation.contents import KEY_RULE, RULES, File, is_table
from simulation.steps.files import commit, edit_file, replace_token
from simulation.steps.sync import sync_with
from simulation.world import World


def maybe_declare_key(world: World, name: str) -> None:
    """Declare the key of all tables, in half of the calls."""
    if world.chance(0.5):
        world.write(name, RULES, File(KEY_RULE))
        commit(world, name)


def edit_same_table(world: World, name: str) -> None:
    """Edit a table that a colleague edits too, and sync. Sometimes our edit is not committed."""
    colleague = world.other(name)
    if path := _common_table(world, name, colleague):
        for person in (colleague, name):
            for _ in range(world.random.randint(1, 3)):
                edit_file(world, person, path)
        _commit_and_sync(world, name, colleague)


def edit_same_row(world: World, name: str) -> None:
    """Change a cell, while a colleague changes another one in the same row, and sync."""
    colleague = world.other(name)
    path = _common_table(world, name, colleague)
    if path and (rows := world.state(name).tables[path]):
        row = world.random.choice(rows)
        replace_token(world, colleague, row["owner"])
        replace_token(world, name, row["note"])
        _commit_and_sync(world, name, colleague)


def _common_table(world: World, name: str, colleague: str) -> str | None:
    """Choose a table that both people have, without markers."""
    ours, theirs = world.state(name), world.state(colleague)
    paths = (ours.files.keys() - ours.with_markers) & (theirs.files.keys() - theirs.with_markers)
    return world.choose_path(filter(is_table, paths))


def _commit_and_sync(world: World, name: str, colleague: str) -> None:
    commit(world, colleague)
    if world.chance(0.8):
        commit(world, name)
    sync_with(world, name, colleague, f"../{colleague}")
