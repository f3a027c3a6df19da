"""Draw a longer history from machines that commit and sync at random."""

from collections.abc import Iterator
from dataclasses import dataclass
from enum import StrEnum
from random import Random

from small_histories.actions import Kind
from small_histories.steps import Step, heads_of
from small_histories.world import Turn, Verdict, World


class Way(StrEnum):
    """What a machine syncs with."""

    HUB = "hub"  # a server
    PEERS = "peers"  # one other machine
    FOLDER = "folder"  # a folder that a cloud service copies, so that commits may arrive late


@dataclass(frozen=True)
class Network:
    machines: int
    way: Way

    def __str__(self) -> str:
        return f"{self.machines}{self.way}"


def random_history(world: World, network: Network, *, seed: int, commits: int) -> Iterator[Verdict]:
    """Judge each merge that a machine sees, until one has a grave fault."""
    return world.judge_each(_Machines(world, network, Random(seed)).run(commits))


class _Machines:
    """The steps that each machine knows, and those that it has sent in each of its syncs."""

    def __init__(self, world: World, network: Network, random: Random) -> None:
        self._world = world
        self._network = network
        self._random = random
        self._steps = [world.root]
        self._known = [{world.root} for _ in range(network.machines)]
        self._sent = [[set[Step]()] for _ in range(network.machines)]

    def run(self, commits: int) -> Iterator[list[Step]]:
        """Yield what a machine knows after a sync or before a commit, and at last all steps."""
        while len(self._steps) <= commits:
            machine = self._random.randrange(self._network.machines)
            if self._random.random() < 0.5:
                self._sync(machine)
                yield self._history_at(machine)
            else:
                yield self._history_at(machine)
                self._commit(machine)
        yield self._steps

    def _history_at(self, machine: int) -> list[Step]:
        return [step for step in self._steps if step in self._known[machine]]

    def _sync(self, machine: int) -> None:
        known = self._known[machine]
        if self._network.way is Way.PEERS:
            count = self._network.machines
            peer = (machine + self._random.randrange(1, count)) % count
            known.update(self._known[peer])
            self._known[peer].update(known)
            return
        may_be_late = self._network.way is Way.FOLDER
        for syncs in self._sent:
            known.update(self._random.choice(syncs[-2:]) if may_be_late else syncs[-1])
        self._sent[machine].append(set(known))

    def _commit(self, machine: int) -> None:
        """Choose the kind of action first, or many edits would crowd out the resolutions."""
        turn = Turn(heads_of(self._history_at(machine)), writer=machine, number=len(self._steps))
        possible = list(self._world.actions(turn))
        by_kind = [[action for action in possible if action.kind is kind] for kind in Kind]
        actions = self._random.choice([actions for actions in by_kind if actions])
        [action] = self._random.choices(actions, [action.weight for action in actions])
        step = self._world.take(turn, action)
        self._steps.append(step)
        self._known[machine].add(step)
