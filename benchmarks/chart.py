"""Draw the README's chart from the first table of RESULTS.md: `python benchmarks/chart.py`.

A full `make bench` does this, too.
"""

import re
from dataclasses import dataclass
from math import ceil, floor, log10
from pathlib import Path

TITLE = "CPU time or space of pyvcs, divided by that of another program (less is better)"
USES = {
    "Commit, merge and sync": re.compile(r"^(status of|commit 1 of|merge,) "),
    "Merge JSON from Python": re.compile(r" JSON records|^diff3 |^an edit of a .* KB: "),
    "Keep machines in sync": re.compile(r"^sync "),
}
"""The uses that the README names, each with a pattern for the names of its rows."""

OTHER_WORK = "Other work"
ROW = re.compile(r"^\| (?P<work>[^|]+) \|[^|]+\| (?P<ratios>[^|]+) \|", re.MULTILINE)
RATIO = re.compile(r"(?P<ratio>\d[\d.,]*) x (?P<peer>[\w-]+)")
REMARK = re.compile(r" \([^()]*\)$")  # The chart has no room for it.
BLUE = "#2b7bba"
ORANGE = "#d9772b"

# These are in pixels.
WIDTH = 840
PEER_RIGHT = 470
AXIS_LEFT = 480
AXIS_WIDTH = 325
TOP = 56
ROW_HEIGHT = 18


@dataclass(frozen=True)
class Bar:
    """The cost of pyvcs for a piece of work, divided by that of a peer."""

    work: str
    peer: str
    ratio: float


@dataclass(frozen=True)
class Axis:
    """A logarithmic axis, between two powers of ten."""

    min_power: int
    max_power: int

    def position(self, ratio: float) -> int:
        """Return the distance of a ratio from the left edge of the chart, in pixels."""
        fraction = (log10(ratio) - self.min_power) / (self.max_power - self.min_power)
        return round(AXIS_LEFT + AXIS_WIDTH * fraction)


def ratios(results: str) -> dict[str, list[Bar]]:
    """Return the bars for the text of RESULTS.md, by the headings of the chart.

    A row of a use gets a bar for each peer. Any other row gets one for git, or else for its
    first peer. A comparison of pyvcs with itself gets none.
    """
    sections: dict[str, list[Bar]] = {heading: [] for heading in (*USES, OTHER_WORK)}
    for row in ROW.finditer(results):
        work = REMARK.sub("", row["work"]).replace("`", "")
        bars = [
            Bar(work, found["peer"], float(found["ratio"].replace(",", "")))
            for found in RATIO.finditer(row["ratios"])
            if found["peer"] != "pyvcs"
        ]
        use = next((use for use, pattern in USES.items() if pattern.search(work)), None)
        if use:
            sections[use] += bars
        else:
            sections[OTHER_WORK] += [bar for bar in bars if bar.peer == "git"] or bars[:1]
    sections[OTHER_WORK].sort(key=lambda bar: bar.ratio)
    return sections


def chart(sections: dict[str, list[Bar]]) -> str:
    """Return an SVG with the bars under their headings. Bars begin at 1."""
    powers = [log10(bar.ratio) for bars in sections.values() for bar in bars]
    axis = Axis(min_power=floor(min(0, *powers)), max_power=ceil(max(0, *powers)))
    body = []
    bottom = TOP
    for heading, bars in sections.items():
        body += _section(axis, heading, bars, top=bottom)
        bottom += ROW_HEIGHT * (1 + len(bars)) + ROW_HEIGHT // 2
    size = f'width="{WIDTH}" height="{bottom + 10}"'
    elements = [
        f'<svg xmlns="http://www.w3.org/2000/svg" {size} font-family="sans-serif" font-size="13">',
        f'<rect {size} fill="#fff"/>',
        f'<text x="12" y="24" font-weight="bold">{TITLE}</text>',
    ]
    for power in range(axis.min_power, axis.max_power + 1):
        elements += _grid_line(axis, 10**power, bottom)
    return "\n".join([*elements, *body, "</svg>", ""])


def draw(folder: Path) -> None:
    """Write chart.svg from the RESULTS.md in this folder."""
    results = (folder / "RESULTS.md").read_text(encoding="utf-8")
    (folder / "chart.svg").write_text(chart(ratios(results)), encoding="utf-8")


def _grid_line(axis: Axis, ratio: float, bottom: int) -> list[str]:
    x = axis.position(ratio)
    colour = "#222" if ratio == 1 else "#ddd"
    return [
        f'<path d="M{x} {TOP}V{bottom}" stroke="{colour}"/>',
        f'<text x="{x}" y="{TOP - 6}" text-anchor="middle">{ratio:g}</text>',
    ]


def _section(axis: Axis, heading: str, bars: list[Bar], *, top: int) -> list[str]:
    elements = [f'<text x="12" y="{top + 13}" font-weight="bold">{heading}</text>']
    previous_work = None
    for bar in bars:
        top += ROW_HEIGHT
        if bar.work != previous_work:
            elements.append(f'<path d="M12 {top}H{AXIS_LEFT + AXIS_WIDTH}" stroke="#eee"/>')
            elements.append(f'<text x="12" y="{top + 14}">{bar.work}</text>')
        elements += _bar(axis, bar, top=top)
        previous_work = bar.work
    return elements


def _bar(axis: Axis, bar: Bar, *, top: int) -> list[str]:
    left, right = sorted([axis.position(1), axis.position(bar.ratio)])
    colour = BLUE if bar.ratio < 1 else ORANGE
    return [
        f'<text x="{PEER_RIGHT}" y="{top + 14}" text-anchor="end">{bar.peer}</text>',
        f'<rect x="{left}" y="{top + 3}" width="{right - left}" height="13" fill="{colour}"/>',
        f'<text x="{right + 6}" y="{top + 14}">{bar.ratio:g}</text>',
    ]


if __name__ == "__main__":
    draw(Path(__file__).parent)
