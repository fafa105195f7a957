# SPDX-License-Identifier: GPL-3.0-or-later
"""Measure everything and update docs/measurements.md.

python -m benchmarks.report             # several minutes on one core
python -m benchmarks.report --quick     # smaller batches, fewer rounds; prints and leaves the page alone

Times include encoding or parsing, hashing and range checks. Keys use ordinary primes, and batches use synthetic
ballots, neither of which affects the timing.

For each option, the naive baseline makes two bare GMP exponentiations modulo n², with exponents of |n| and 256 bits,
and when it proves it also makes one `phe` encryption. It parses and hashes nothing. evote and the baseline take turns
in one process, and the fastest round counts.
"""

from __future__ import annotations

import argparse
import re
import sys
from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from pathlib import Path

import gmpy2
from benchmarks.crypto_timings import (
    BallotFigures,
    BenchWithBallots,
    OptionFigures,
    WorkerMemory,
    measure_ballots,
    measure_options,
    measure_worker,
)

from evote.testing.demo.crypto_benchmarks import TimingComparison, machine

PAGE = Path(__file__).resolve().parent.parent / "docs" / "measurements.md"
_SIZES = ("evote-3072", "evote-2048")


@dataclass(frozen=True, slots=True)
class Extent:
    """How much is measured."""

    batches: dict[str, tuple[int, ...]]
    options: tuple[int, ...]
    option_ballots: int
    rounds: int
    option_rounds: int


FULL = Extent(
    {"evote-3072": (100, 1000, 5000), "evote-2048": (100, 1000, 5000)},
    (2, 5, 10, 20, 40, 60),
    option_ballots=1000,
    rounds=5,
    option_rounds=3,
)
QUICK = Extent(
    {"evote-3072": (100, 300), "evote-2048": (100, 300)},
    (2, 10, 20),
    option_ballots=100,
    rounds=2,
    option_rounds=1,
)


def tables(extent: Extent) -> dict[str, str]:
    """Measure everything and return the tables by name."""
    measured: dict[str, tuple[BallotFigures, BenchWithBallots]] = {}
    memory: dict[str, WorkerMemory] = {}
    for parameters in _SIZES:
        _note(f"{parameters}: one ballot, batches of {', '.join(map(str, extent.batches[parameters]))}")
        measured[parameters] = measure_ballots(parameters, extent.batches[parameters], extent.rounds)
        memory[parameters] = measure_worker(measured[parameters][1])
    figures = [one for one, _ in measured.values()]
    options = []
    for count in extent.options:
        _note(f"{count} options")
        options.append(measure_options(_SIZES[0], count, extent.option_ballots, extent.option_rounds))
    return {
        "machine": machine_line(),
        "ballots": ballot_table(figures),
        "model": model_table(figures),
        "options": option_table(options),
        "memory": memory_table(figures, memory),
    }


def machine_line() -> str:
    """Describe the processor and library versions of this benchmark run."""
    it = machine()
    return (
        f"Measured on one core of {it['processor']} ({sys.platform}), Python {it['python']}, "
        f"gmpy2 {it['gmpy2']}, {gmpy2.mp_version()}."
    )


def ballot_table(figures: Sequence[BallotFigures]) -> str:
    """Format encryption and verification timings per ballot as a Markdown table."""
    rows: list[list[str]] = [
        ["Encryption with proof, naive", *_naive(one.warm for one in figures)],
        ["… with the table", *_both(one.warm for one in figures)],
        ["… one ballot, with a new chain of squares", *_both(one.cold for one in figures)],
        ["Verification, naive", *_naive(one.cast for one in figures)],
        ["… equation by equation (the reference)", *_both(one.alone for one in figures)],
        ["… one ballot, as when casting", *_both(one.cast for one in figures)],
    ]
    rows += [
        [f"… in a batch of {size:,}", *_both(one.batches[size] for one in figures)]
        for size in figures[0].batches
    ]
    rows.append(["Bytes per ballot", *(cell for one in figures for cell in (f"{one.ballot_bytes:,}", ""))])
    heads = ["milliseconds per ballot"]
    for one in figures:
        heads += [one.parameters, "speed-up"]
    return markdown_table(heads, rows)


def model_table(figures: Sequence[BallotFigures]) -> str:
    """Format measured batch timings and the cost model's predictions as a Markdown table."""
    rows = [
        [
            one.parameters,
            f"{size:,}",
            f"{floor.multiplications:.0f}",
            f"{floor.plain * 1e6:.2f}",
            f"{floor.halves * 1e6:.2f}",
            format_number(floor.multiplications * floor.plain * 1000),
            f"{floor.over_plain:.2f}",
            f"{floor.over_halves:.2f}",
            format_number(one.read * 1000),
        ]
        for one in figures
        for size, floor in one.floors.items()
    ]
    heads = [
        "key", "batch", "multiplications per ballot", "µs plain", "µs in halves", "floor, ms",
        "measured / floor", "measured / floor in halves", "reading a ballot, ms",
    ]  # fmt: skip
    return markdown_table(heads, rows)


def option_table(figures: Sequence[OptionFigures]) -> str:
    """Format timings by number of options as a Markdown table."""
    rows = [
        [
            str(one.options),
            format_number(one.prove.naive * 1000),
            format_number(one.prove.seconds * 1000),
            format_number(one.prove.times),
            format_number(one.batch.naive * 1000),
            format_number(one.batch.seconds * 1000),
            format_number(one.batch.times),
            f"{one.ballot_bytes:,}",
        ]
        for one in figures
    ]
    heads = [
        "options", "prove, naive", "prove with the table", "times", "verify, naive",
        f"verify in a batch of {figures[0].ballots:,}", "times", "bytes per ballot",
    ]  # fmt: skip
    return markdown_table(heads, rows)


def memory_table(figures: Sequence[BallotFigures], memory: dict[str, WorkerMemory]) -> str:
    """Format the memory use of the power table and of a verifier as a Markdown table."""
    rows = [
        [
            one.parameters,
            f"{one.table_bytes / 1e6:.0f} MB",
            f"{one.table_seconds:.2f} s",
            f"{one.table_seconds / one.warm.naive:.1f}",
            f"{memory[one.parameters].idle / 1e6:.0f} MB",
            f"{memory[one.parameters].peak / 1e6:.0f} MB",
            f"{memory[one.parameters].ballots:,}",
        ]
        for one in figures
    ]
    heads = [
        "key", "table", "built in", "as long as … naive ballots", "worker, idle", "worker, peak", "with … ballots",
    ]  # fmt: skip
    return markdown_table(heads, rows)


def _both(figures: Iterable[TimingComparison]) -> list[str]:
    return [cell for one in figures for cell in (format_number(one.seconds * 1000), format_number(one.times))]


def _naive(figures: Iterable[TimingComparison]) -> list[str]:
    return [cell for one in figures for cell in (format_number(one.naive * 1000), "1")]


def format_number(value: float) -> str:
    """Format a number with three significant digits."""
    return f"{value:,.0f}" if value >= 100 else f"{value:#.3g}".rstrip(".")


def markdown_table(heads: Sequence[str], rows: Iterable[Sequence[str]]) -> str:
    """Format headings and rows as a Markdown table."""
    lines = [heads, ["---", *["---:"] * (len(heads) - 1)], *rows]
    return "\n".join(f"| {' | '.join(line)} |" for line in lines)


def write_page(page: str, found: dict[str, str]) -> str:
    """Return the page with every measured part replaced."""
    for name, text in found.items():
        pattern = re.compile(rf"(<!-- measured: {name} -->\n).*?(<!-- end -->)", re.DOTALL)
        page, places = pattern.subn(lambda match, text=text: f"{match[1]}{text}\n{match[2]}", page)
        if places != 1:
            raise SystemExit(f"{PAGE.name} has {places} places for «{name}»; give it one.")
    return page


def _note(text: str) -> None:
    sys.stderr.write(f"measuring {text}\n")


def main() -> None:
    """Measure, then rewrite the tables of the page."""
    parser = argparse.ArgumentParser(description="Measure, and write the page of measurements.")
    parser.add_argument("--quick", action="store_true", help="measure less; print, and leave the page alone")
    if parser.parse_args().quick:
        for name, text in tables(QUICK).items():
            sys.stdout.write(f"{name}\n{text}\n\n")
        return
    page = PAGE.read_text(encoding="utf-8")
    PAGE.write_text(write_page(page, tables(FULL)), encoding="utf-8")


if __name__ == "__main__":
    main()
