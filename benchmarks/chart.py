"""Draw the README's chart from the first table of RESULTS.md: `python benchmarks/chart.py`.

A full `make bench` does this, too.
"""

from __future__ import annotations

import re
from dataclasses import dataclass
from math import ceil, floor, log10
from pathlib import Path

TITLE = "CPU time or space of pyvcs, divided by that of git (less is better)"
RATIO_TO_GIT = re.compile(r"^\| (?P<work>[^|]+) \|.*?(?P<ratio>[\d.,]+) x git\b", re.MULTILINE)
BLUE = "#2b7bba"
ORANGE = "#d9772b"

# These are in pixels.
WIDTH = 720
AXIS_LEFT = 290
AXIS_WIDTH = 390
TOP = 44
ROW_HEIGHT = 22


@dataclass(frozen=True)
class Axis:
    """A logarithmic axis, between two powers of ten."""

    min_power: int
    max_power: int

    def position(self, ratio: float) -> int:
        """Return the distance of a ratio from the left edge of the chart, in pixels."""
        fraction = (log10(ratio) - self.min_power) / (self.max_power - self.min_power)
        return round(AXIS_LEFT + AXIS_WIDTH * fraction)


def ratios(results: str) -> dict[str, float]:
    """Return the ratios to git in the text of RESULTS.md, by the name of the work."""
    return {
        row["work"].replace("`", ""): float(row["ratio"].replace(",", ""))
        for row in RATIO_TO_GIT.finditer(results)
    }


def chart(bars: dict[str, float]) -> str:
    """Return an SVG with a bar for each ratio, the smallest first. Bars begin at 1."""
    powers = [log10(ratio) for ratio in (1, *bars.values())]
    axis = Axis(min_power=floor(min(powers)), max_power=ceil(max(powers)))
    bottom = TOP + ROW_HEIGHT * len(bars)
    size = f'width="{WIDTH}" height="{bottom + 30}"'
    elements = [
        f'<svg xmlns="http://www.w3.org/2000/svg" {size} font-family="sans-serif" font-size="13">',
        f'<rect {size} fill="#fff"/>',
        f'<text x="12" y="24" font-weight="bold">{TITLE}</text>',
    ]
    for power in range(axis.min_power, axis.max_power + 1):
        elements += _grid_line(axis, 10**power, bottom)
    for number, work in enumerate(sorted(bars, key=lambda work: bars[work])):
        elements += _bar(axis, work, bars[work], top=TOP + ROW_HEIGHT * number)
    return "\n".join([*elements, "</svg>", ""])


def draw(folder: Path) -> None:
    """Write chart.svg from the RESULTS.md in this folder."""
    results = (folder / "RESULTS.md").read_text(encoding="utf-8")
    (folder / "chart.svg").write_text(chart(ratios(results)), encoding="utf-8")


def _grid_line(axis: Axis, ratio: float, bottom: int) -> list[str]:
    x = axis.position(ratio)
    label = "1 = git" if ratio == 1 else f"{ratio:g}"
    colour = "#222" if ratio == 1 else "#ddd"
    return [
        f'<path d="M{x} {TOP}V{bottom}" stroke="{colour}"/>',
        f'<text x="{x}" y="{bottom + 18}" text-anchor="middle">{label}</text>',
    ]


def _bar(axis: Axis, work: str, ratio: float, *, top: int) -> list[str]:
    left, right = sorted([axis.position(1), axis.position(ratio)])
    colour = BLUE if ratio < 1 else ORANGE
    return [
        f'<text x="12" y="{top + 16}">{work}</text>',
        f'<rect x="{left}" y="{top + 4}" width="{right - left}" height="16" fill="{colour}"/>',
        f'<text x="{right + 6}" y="{top + 16}">{ratio:g}</text>',
    ]


if __name__ == "__main__":
    draw(Path(__file__).parent)
