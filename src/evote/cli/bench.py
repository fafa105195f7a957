# SPDX-License-Identifier: GPL-3.0-or-later
"""`evote bench`: timings on this machine, compared with the naive method."""

from __future__ import annotations

import time
from dataclasses import dataclass
from functools import partial
from typing import Final

import click
from rich.table import Table

from evote._core.crypto.big_integer_arithmetic import product
from evote._core.crypto.fixed_base_exponentiation import base_table
from evote._core.params import DEFAULT_PARAMETERS, MAX_OPTIONS, PARAMETER_NAMES
from evote.cli.terminal.console import console, progress_bar, say, say_json
from evote.cli.terminal.i18n import translated
from evote.cli.terminal.options import json_option
from evote.phrases import Phrase
from evote.testing.demo.crypto_benchmarks import (
    Bench,
    Progress,
    Task,
    TimingComparison,
    machine,
    table_memory,
    time_interleaved,
)

_BATCHES: Final = (100, 1000)
_LARGEST_BATCH: Final = 10_000
_ROUNDS: Final = 5
_SUMMED: Final = 1000
_TITLES: Final = {
    "encrypt_table": Phrase("Encryption with proof, using the table"),
    "encrypt_cold": Phrase("Encryption with proof, one ballot without the table"),
    "verify_cast": Phrase("Verification of one ballot when cast"),
    "verify_alone": Phrase("Verification one by one, the reference"),
    "sum": Phrase("Sum, per ballot"),
    "share": Phrase("Decryption share with proof"),
}


@dataclass(frozen=True, slots=True)
class _Results:
    """The measurements of `evote bench`; `naive` holds the seconds of the unoptimised `prove` and `verify`."""

    figures: dict[str, TimingComparison]
    naive: dict[str, float]
    table_bytes: int
    table_seconds: float
    ballot_bytes: int


@click.command()
@click.option(
    "--parameters", default=DEFAULT_PARAMETERS, show_default=True, type=click.Choice(PARAMETER_NAMES)
)
@click.option(
    "--lists", default=10, show_default=True, type=click.IntRange(1, MAX_OPTIONS - 1),
    help="Lists in the contest, besides blank.",
)  # fmt: skip
@click.option(
    "--ballots", "batches", multiple=True, default=_BATCHES, show_default=True,
    type=click.IntRange(2, _LARGEST_BATCH), metavar="N", help="Ballots in a batch; may be given several times.",
)  # fmt: skip
@click.option(
    "--rounds", default=_ROUNDS, show_default=True, type=click.IntRange(1, 1000),
    help="Runs per measurement; the fastest counts."
)  # fmt: skip
@json_option
def bench(parameters: str, lists: int, batches: tuple[int, ...], rounds: int, *, as_json: bool) -> None:
    """Measure encryption and verification on one core of this machine, with a stand-in key.

    The naive way takes, for each option of a ballot, one power with a full and one with a 256-bit exponent modulo n
    squared. It is measured alternately with everything else, and every figure is also given relative to it.

    Example: evote bench --ballots 1000
    """
    sizes = tuple(sorted(set(batches)))
    subject = Bench(parameters, lists, max(sizes))
    with progress_bar("Measuring") as progress:
        results = _measure(subject, sizes, rounds, progress)
    if as_json:
        say_json(_as_dict(results, parameters, lists, rounds))
    else:
        _print_results(results, parameters, lists)


def _measure(bench: Bench, sizes: tuple[int, ...], rounds: int, progress: Progress) -> _Results:
    """Time each cryptographic operation and its unoptimised baseline, keeping the fastest of `rounds` runs."""
    start = time.perf_counter()
    powers = base_table(bench.key)
    table_seconds = time.perf_counter() - start
    ballots = []
    for number in range(max(sizes)):
        ballots.append(bench.encrypt(number, powers))
        progress("ballots", number + 1, max(sizes))
    ciphertexts = [bench.read(ballot)[0].ciphertext for ballot in ballots[:_SUMMED]]
    batches = {f"verify_batch_{size}": size for size in sizes}
    tasks: dict[str, Task] = {
        "naive_prove": bench.naive.prove,
        "encrypt_table": partial(bench.encrypt, 1, powers),
        "encrypt_cold": partial(bench.encrypt, 1),
        "naive_verify": bench.naive.verify,
        "verify_cast": partial(bench.verify_at_cast, ballots[0]),
        "verify_alone": partial(bench.verify_alone, ballots[0]),
        **{name: partial(bench.verify_batch, ballots[:size]) for name, size in batches.items()},
        "naive_sum": partial(product, ciphertexts, bench.key.square),
        "sum": partial(bench.add_up, ciphertexts),
        "naive_share": partial(bench.decrypt_naively, ciphertexts[0]),
        "share": partial(bench.decrypt, ciphertexts[0]),
    }
    least = time_interleaved(tasks, rounds, progress)
    prove, verify = least["naive_prove"], least["naive_verify"]
    figures = {
        "encrypt_table": TimingComparison(least["encrypt_table"], prove),
        "encrypt_cold": TimingComparison(least["encrypt_cold"], prove),
        "verify_cast": TimingComparison(least["verify_cast"], verify),
        "verify_alone": TimingComparison(least["verify_alone"], verify),
        **{name: TimingComparison(least[name] / size, verify) for name, size in batches.items()},
        "sum": TimingComparison(least["sum"] / len(ciphertexts), least["naive_sum"] / len(ciphertexts)),
        "share": TimingComparison(least["share"], least["naive_share"]),
    }
    naive = {"prove": prove, "verify": verify}
    return _Results(figures, naive, table_memory(bench.key), table_seconds, len(ballots[0]))


def _print_results(results: _Results, parameters: str, lists: int) -> None:
    table = Table(
        title=translated(
            "{parameters}, {number} list and blank, one core",
            "{parameters}, {number} lists and blank, one core",
            lists,
            parameters=parameters,
        ),
        title_justify="left",
    )
    table.add_column(translated("For one ballot or share"))
    table.add_column("ms", justify="right")
    table.add_column(translated("times naive"), justify="right")
    naive = results.naive
    table.add_row(
        translated("Encryption with proof, the naive way"), _format_number(naive["prove"] * 1000), "1"
    )
    table.add_row(translated("Verification, the naive way"), _format_number(naive["verify"] * 1000), "1")
    for name, figure in results.figures.items():
        size = int(name.rpartition("_")[2]) if name not in _TITLES else 0
        title = _TITLES.get(name) or Phrase("Verification in a batch of {size:,}", size=size)
        table.add_row(translated(title), _format_number(figure.seconds * 1000), _format_number(figure.times))
    console.print(table)
    built, once = results.table_seconds, results.table_seconds / naive["prove"]
    say(
        "Table: {megabytes:.0f} MB, built in {built} ms, as long as {once} ballots take the naive way. A "
        "ballot is {bytes:,} bytes.",
        megabytes=results.table_bytes / 1e6,
        built=_format_number(built * 1000),
        once=_format_number(once),
        bytes=results.ballot_bytes,
    )
    console.print(", ".join(f"{name} {value}" for name, value in machine().items()), markup=False)


def _format_number(value: float) -> str:
    """Format a number with at least three significant digits."""
    return f"{value:,.0f}" if value >= 100 else f"{value:#.3g}".rstrip(".")


def _as_dict(results: _Results, parameters: str, lists: int, rounds: int) -> dict[str, object]:
    return {
        "parameters": parameters,
        "lists": lists,
        "rounds": rounds,
        "ballot_bytes": results.ballot_bytes,
        "machine": machine(),
        "naive": {f"{name}_ms": seconds * 1000 for name, seconds in results.naive.items()},
        "figures": {
            name: {"ms": figure.seconds * 1000, "times": figure.times}
            for name, figure in results.figures.items()
        },
        "table": {
            "bytes": results.table_bytes,
            "build_ms": results.table_seconds * 1000,
            "naive_ballots": results.table_seconds / results.naive["prove"],
        },
    }
