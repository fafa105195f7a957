# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs the searches over many scenarios, and words what they find as Markdown."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass, field
from itertools import combinations
from typing import Final

from .attacks import Trace, find_attacks
from .election import ADVERSARIES, Scenario, Step
from .honest import Event, find_dead_end
from .logs import FEATURES, Features, Log, Time
from .properties import PROPERTIES
from .trustee import Tool

TOOLS: Final[dict[Tool, str]] = {"page": "page", "python": "Python"}
_TIMES: Final = {
    Time.EARLY_HOUR: "the early hour passes",
    Time.SEALED_HOUR: "the sealed hour passes",
    Time.LATE_HOUR: "the late hour passes",
}
_VERBS: Final = {"result": "decrypts", "list": "sends the list of", "announce": "announces"}


@dataclass
class Column:
    """What one adversary achieves against one tool, with any of the features tried."""

    tool: Tool
    adversary: str
    traces: dict[str, Trace] = field(default_factory=dict)
    states: int = 0
    cut_short: list[Features] = field(default_factory=list)

    def verdict(self, name: str) -> str:
        """A property holds only if every search ran to its end."""
        if name in self.traces:
            return "**broken**"
        return "unknown" if self.cut_short else "holds"


def feature_sets(most: int) -> list[Features]:
    """Return every choice of one feature, then of two, and so on."""
    return [frozenset(chosen) for size in range(1, most + 1) for chosen in combinations(FEATURES, size)]


def search_column(
    tool: Tool,
    adversary: str,
    choices: Iterable[Features],
    without: frozenset[str] = frozenset(),
    limit: int | None = None,
) -> Column:
    """Search each choice of features, and keep the shortest trace for each property."""
    column = Column(tool, adversary)
    for features in choices:
        findings = find_attacks(Scenario(features, tool, ADVERSARIES[adversary], without), limit=limit)
        column.states += findings.states
        if not findings.is_complete:
            column.cut_short.append(features)
        for name, trace in findings.traces.items():
            column.traces[name] = min(column.traces.get(name, trace), trace, key=len)
    return column


def table(columns: Sequence[Column]) -> Iterator[str]:
    """Yield the table of verdicts, and a line for each column that is incomplete."""
    yield _row("property", *map(_heading, columns))
    yield "|---" * (1 + len(columns)) + "|"
    for name in PROPERTIES:
        yield _row(f"`{name}`", *(column.verdict(name) for column in columns))
    yield _row("states", *(f"{column.states:,}" for column in columns))
    for column in columns:
        if column.cut_short:
            yield ""
            yield f"CUT SHORT ({_heading(column)}): {'; '.join(map(_names, column.cut_short))}."


def attack_traces(columns: Sequence[Column]) -> Iterator[str]:
    """Yield a trace for each broken property. One that a weaker adversary or the page already shows is left out."""
    for name in PROPERTIES:
        shown: list[Column] = []
        for column in columns:
            if name in column.traces and not any(_includes(column, earlier) for earlier in shown):
                shown.append(column)
                yield f"- `{name}` ({_heading(column)}): {words(column.traces[name])}."


def dead_ends(choices: Sequence[Features], without: frozenset[str] = frozenset()) -> Iterator[str]:
    """Yield a trace for each scenario in which two trustees may be unable to end an honest vote."""
    for tool, label in TOOLS.items():
        blocked: list[Features] = []
        for features in choices:
            if any(fewer < features for fewer in blocked):
                continue
            if found := find_dead_end(Scenario(features, tool, without=without)):
                blocked.append(features)
                yield f"- {_names(features)} ({label}): {words(found.trace)}; {'ABC'[found.absent]} leaves."


def words(trace: Iterable[Event]) -> str:
    """Return a trace as a sentence."""
    return "; ".join(map(_event_words, trace))


def _event_words(event: Event) -> str:
    if isinstance(event, Time):
        return _TIMES[event]
    if not isinstance(event, Step):
        return f"the server logs {event}"
    log, name, receipt = event.request
    parts = ["ABC"[event.who]]
    if event.on_new_device:
        parts.append("(new device)")
    if receipt:
        parts.append(f"(given a receipt under the {receipt.replace('-', ' ')})")
    return " ".join([*parts, _VERBS.get(name, f"signs {name} on"), _log_words(log)])


def _log_words(log: Log) -> str:
    """Leave out the usual beginning."""
    if len(log) > 2 and log[:2] == ("seal", "open"):
        log = log[2:]
    return f"`[{' '.join(log)}]`"


def _includes(column: Column, other: Column) -> bool:
    """Tell whether a column's adversary has all the help that another's has."""
    pairs = zip(ADVERSARIES[column.adversary], ADVERSARIES[other.adversary], strict=True)
    return all(has or not other_has for has, other_has in pairs)


def _heading(column: Column) -> str:
    return f"{TOOLS[column.tool]}, {column.adversary}"


def _names(features: Features) -> str:
    return " and ".join(name for name in FEATURES if name in features)


def _row(*cells: str) -> str:
    return f"| {' | '.join(cells)} |"
