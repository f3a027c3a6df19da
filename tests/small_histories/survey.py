"""Count the faults in the histories that a command line asks for."""

import argparse
from collections import Counter
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, field
from random import Random

from small_histories import bystanders, opponents
from small_histories.dense import dense_history
from small_histories.every_history import every_history
from small_histories.faults import KINDS
from small_histories.machines import Network, Way, random_history
from small_histories.shapes import NARROW_SHAPES, SHAPES
from small_histories.world import ResolveIn, Verdict, World


@dataclass
class Row:
    """The histories of one shape, and of one number of commits or one network."""

    shape: str
    group: int | Network
    histories: int = 0
    faults: Counter[str] = field(default_factory=Counter)
    """For each kind of fault, how many of the histories have it."""
    smallest: dict[str, Verdict] = field(default_factory=dict)
    """For each kind of fault, the first of its shortest examples."""

    def add_history(self, *verdicts: Verdict) -> None:
        self.histories += 1
        self.faults.update({kind for verdict in verdicts for kind in verdict.faults})
        for verdict in verdicts:
            for kind in verdict.faults:
                if kind not in self.smallest or len(verdict.steps) < len(self.smallest[kind].steps):
                    self.smallest[kind] = verdict


def parse_options(words: Sequence[str]) -> argparse.Namespace:
    parser = argparse.ArgumentParser(
        prog="python -m small_histories",
        description="Count the histories whose merge has a fault.",
        epilog="\n".join(f"{kind:10}{meaning}" for kind, meaning in KINDS.items()),
        formatter_class=argparse.RawDescriptionHelpFormatter,
    )
    add = parser.add_argument
    modes = (
        "every small history; random syncs; work on one conflict; merges one by one;"
        " or edits that arrive after opposed resolutions"
    )
    add("mode", choices=["all", "machines", "dense", "bystanders", "opponents"], help=modes)
    add("size", type=int, help="all: the most commits after the root; else the number of runs")
    add("--shapes", type=_shapes, default=list(NARROW_SHAPES), help=f"some of {','.join(SHAPES)}")
    add("--core", action="store_true", help="leave out earlier values and most deletions")
    where = "where people resolve a conflict between heads: after their merge, or in it"
    add("--resolve-in", type=ResolveIn, choices=ResolveIn, default=ResolveIn.COMMITS, help=where)
    add("--show", action="store_true", help="print the smallest history for each fault of a row")
    add("--seed", type=int, default=0, help="the first variant or run")
    add("--variants", type=int, default=2, help="all: how many orders of tokens and commit ids")
    add("--commits", type=int, help="the length of a run (machines: 14, dense: 8)")
    ways = "2hub,2folder,3hub,3folder,3peers"
    add("--ways", type=_networks, default=ways, help=f"machines: how many sync, and how ({ways})")
    options = parser.parse_args(words)
    if options.commits is None:
        options.commits = 8 if options.mode == "dense" else 14
    return options


def survey(options: argparse.Namespace) -> Iterator[Row]:
    """Yield each row as soon as it is complete."""
    for shape in options.shapes:
        if options.mode == "all":
            yield from _rows_by_size(shape, options)
        elif options.mode == "dense":
            yield _dense_row(shape, options)
        elif options.mode == "bystanders":
            row = Row(shape, bystanders.COMMITS)
            yield _drawn_row(row, bystanders.bystander_histories, options)
        elif options.mode == "opponents":
            row = Row(shape, opponents.COMMITS)
            yield _drawn_row(row, opponents.opponent_histories, options)
        else:
            yield from (_row_of_network(shape, network, options) for network in options.ways)


def _rows_by_size(shape: str, options: argparse.Namespace) -> list[Row]:
    rows = {commits: Row(shape, commits) for commits in range(2, options.size + 1)}
    for variant in range(options.seed, options.seed + options.variants):
        world = _world(shape, variant, options)
        for verdict in every_history(world, options.size):
            rows[len(verdict.steps) - 1].add_history(verdict)
    return list(rows.values())


def _row_of_network(shape: str, network: Network, options: argparse.Namespace) -> Row:
    row = Row(shape, network)
    for seed in range(options.seed, options.seed + options.size):
        world = _random_world(shape, seed, options)
        row.add_history(*random_history(world, network, seed=seed, commits=options.commits))
    return row


def _dense_row(shape: str, options: argparse.Namespace) -> Row:
    row = Row(shape, options.commits)
    for seed in range(options.seed, options.seed + options.size):
        world = _random_world(shape, seed, options)
        row.add_history(*dense_history(world, Random(f"{shape}{seed}"), commits=options.commits))
    return row


def _drawn_row(
    row: Row, draw: Callable[[World, Random], Iterator[Verdict]], options: argparse.Namespace
) -> Row:
    """Fill a row with the histories that `draw` yields for each seed."""
    for seed in range(options.seed, options.seed + options.size):
        world = _random_world(row.shape, seed, options)
        for verdict in draw(world, Random(seed)):
            row.add_history(verdict)
    return row


def _random_world(shape: str, seed: int, options: argparse.Namespace) -> World:
    variant = seed + 2  # the first two variants have their tokens in order
    return _world(shape, variant, options)


def _world(shape: str, variant: int, options: argparse.Namespace) -> World:
    return World(SHAPES[shape], variant, core=options.core, resolve_in=options.resolve_in)


def _shapes(text: str) -> list[str]:
    names = text.split(",")
    if not set(names) <= SHAPES.keys():
        raise argparse.ArgumentTypeError(f"choose from {','.join(SHAPES)}")
    return names


def _networks(text: str) -> list[Network]:
    return [Network(int(word[:1]), Way(word[1:])) for word in text.split(",")]
