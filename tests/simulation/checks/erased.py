"""Check that erased content stays gone, and that only the owner of a replica destroys any."""

from __future__ import annotations

from pyvcs.objects.oid import Oid
from pyvcs.replica import Replica
from simulation.world import World


def check_erased(world: World, name: str) -> None:
    """Check the blobs that any replica has erased or lost, at one replica."""
    model = world.model
    if not model.listed:
        return
    with Replica.open(name, search=False) as replica:
        store = replica.store
        copies = {oid: {x.is_stub for _, x in store.copies(oid)} for oid in model.listed}
    here = {oid for oid, are_stubs in copies.items() if False in are_stubs}
    stubs = {oid for oid, are_stubs in copies.items() if are_stubs == {True}}
    if back := here & model.erased.get(name, set()):
        world.fault("unerased", f"{name} has {min(back).short()}")
    if destroyed := stubs & model.intact.get(name, set()):
        world.fault("destroyed", f"{name} lost {min(destroyed).short()}")
    model.intact[name] = here


def note_absent(world: World, name: str, blobs: set[Oid], *, for_good: bool) -> None:
    """Note that a replica has erased or lost some blobs."""
    model = world.model
    model.listed |= blobs
    model.intact[name] = model.intact.get(name, set()) - blobs
    if for_good:
        model.erased[name] = model.erased.get(name, set()) | blobs
    for each in world.names:  # before a request reaches them
        check_erased(world, each)
