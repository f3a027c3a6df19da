"""Edit a table, or lists without ids, at the same time as a colleague."""

from copy import deepcopy

from simulation.contents import KEY_RULE, RULES, STOCK, WORDS, File, dump, tokens
from simulation.steps.files import commit, edit_file, replace_token
from simulation.steps.resolve import keep_file, take_and_commit
from simulation.steps.sync import sync_with
from simulation.versions import Location
from simulation.world import World


def maybe_declare_key(world: World, name: str) -> None:
    """Declare the key of all tables, in half of the calls."""
    if world.chance(0.5):
        world.write(name, RULES, File(KEY_RULE))
        commit(world, name)


def edit_same_file(world: World, name: str) -> None:
    """Edit a file that a colleague edits too, and sync. Sometimes our edit is not committed."""
    colleague = world.other(name)
    if path := _common_file(world, name, colleague):
        for person in (colleague, name):
            _edit_a_few_times(world, person, path)
        _commit_and_sync(world, name, colleague)


def edit_same_row(world: World, name: str) -> None:
    """Change a cell or a field, while a colleague changes another one beside it, and sync."""
    colleague = world.other(name)
    if not (path := _common_file(world, name, colleague)):
        return
    ours = world.state(name).rows
    rows = ours.get(Location(path)) or ours.get(Location(path, STOCK), [])
    known_to_both = world.state(colleague).shown
    cells = (sorted((tokens(row) & known_to_both) - {row["id"]}) for row in rows)
    if choices := [row for row in cells if len(row) > 1]:
        our_cell, their_cell = world.random.sample(world.random.choice(choices), 2)
        replace_token(world, colleague, their_cell)
        replace_token(world, name, our_cell)
        _commit_and_sync(world, name, colleague)


def change_columns(world: World, name: str) -> None:
    """Change the columns of a table, while a colleague edits it, and bring everybody up to date.

    A conflict about columns is resolved at once. If the table has merged by lines, later edits
    could leave no side that fits.
    """
    colleague = world.other(name)
    path = _common_file(world, name, colleague)
    if not path or any(world.state(person).with_markers for person in world.names):
        return
    _write_other_columns(world, name, path)
    _edit_a_few_times(world, colleague, path)
    if world.chance(0.3):
        _write_other_columns(world, colleague, path)
    for person in world.names:
        commit(world, person)
    others = [person for person in world.names if person != name]
    for other in others:
        sync_with(world, name, other, f"../{other}", ["--pull"])
        _agree_on_columns(world, name)
    for other in others:
        sync_with(world, other, name, f"../{name}", ["--pull"])


def _write_other_columns(world: World, name: str, path: str) -> None:
    old = world.state(name).text(path)
    world.write(name, path, File(world.editor.with_other_columns(old)), old)


def _agree_on_columns(world: World, name: str) -> None:
    """Take a side of each conflict about columns. If none is known as ours, keep the file."""
    for question in world.state(name).questions:
        if question.has_header:
            take_and_commit(world, name, question, world.random.choice(["--ours", "--theirs"]))
    if left := [question for question in world.state(name).questions if question.has_header]:
        keep_file(world, name, left[0])  # That closes all conflicts of the table.
        commit(world, name)


def add_lookalikes(world: World, name: str) -> None:
    """Append an item to a list, while a colleague appends one that may mean the same, and sync."""
    colleague = world.other(name)
    if path := _common_file(world, name, colleague):
        key, label = world.random.choice([WORDS, STOCK]), world.editor.label()
        for person in (colleague, name):
            state = world.state(person)
            document = deepcopy(state.document(path))
            document[key].append(world.editor.new_item(key, label))
            world.write(person, path, File(dump(path, document)), state.text(path))
        _commit_and_sync(world, name, colleague)


def delete_strings(world: World, name: str) -> None:
    """Delete a string, while a colleague edits that list, and sync.

    Sometimes both have first replaced one string, so that the list has an open conflict.
    """
    colleague = world.other(name)
    if not (path := _common_file(world, name, colleague)):
        return
    ours, theirs = (world.state(person).document(path)[WORDS] for person in (name, colleague))
    if (common := sorted(tokens(ours) & tokens(theirs))) and world.chance(0.3):
        string = world.random.choice(common)
        for person in (colleague, name):
            replace_token(world, person, string)
        _commit_and_sync(world, name, colleague)
    _edit_strings(world, colleague, path, deletes=False)
    _edit_strings(world, name, path, deletes=True)
    _commit_and_sync(world, name, colleague)


def _edit_strings(world: World, name: str, path: str, *, deletes: bool) -> None:
    state = world.state(name)
    if not (document := deepcopy(state.document(path))):  # A file with markers is no document.
        return
    if deletes and (strings := document[WORDS]):
        strings.remove(world.random.choice(strings))
    world.editor.edit_list(document, WORDS)
    world.write(name, path, File(dump(path, document)), state.text(path))


def _common_file(world: World, name: str, colleague: str) -> str | None:
    """Choose a file with rows that both people have, without markers."""
    ours, theirs = world.state(name), world.state(colleague)
    paths = {location.path for location in ours.rows.keys() & theirs.rows.keys()}
    return world.choose_path(paths - ours.with_markers - theirs.with_markers)


def _edit_a_few_times(world: World, name: str, path: str) -> None:
    for _ in range(world.random.randint(1, 3)):
        edit_file(world, name, path)


def _commit_and_sync(world: World, name: str, colleague: str) -> None:
    commit(world, colleague)
    if world.chance(0.8):
        commit(world, name)
    sync_with(world, name, colleague, f"../{colleague}")
