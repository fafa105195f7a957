# SPDX-License-Identifier: GPL-3.0-or-later
"""Timing of encryption and ballot verification, as functions that return figures.

All figures start from canonical bytes of ballots, are taken on one core, and are compared with the naive way that
was measured in turns with them (`NaiveMethod`).
Ballots for batches are synthetic: they verify and hide nothing.

Spec: SEL (cost)
"""

from __future__ import annotations

import secrets
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from functools import partial
from pathlib import Path
from typing import TypeVar

from benchmarks.synthetic import BallotFactory
from gmpy2 import mpz

from evote._core.crypto.big_integer_arithmetic import random_bits
from evote._core.crypto.modular_multiplication import PlainResidues, Residues, SquareResidues
from evote._core.crypto.multi_exponentiation import plan_product
from evote._core.crypto.paillier_public_key import PublicKey
from evote._core.proofs.ballot_validity import SelectionProof, SelectionStatement
from evote.ballot import base_table
from evote.testing.demo.crypto_benchmarks import Bench, TimingComparison, table_memory, time_interleaved

Element = TypeVar("Element")
_LOOP = 2000  # multiplications whose time is taken at once
_NUMBERS = 50  # different factors in such a loop


class BenchWithBallots(Bench):
    """A benchmark election with pregenerated synthetic ballots."""

    def __init__(self, parameters: str, lists: int, count: int) -> None:
        super().__init__(parameters, lists, count)
        machine = BallotFactory(self.election)
        unit, options = self.slot.unit, self.contest.options
        self.ballots = [machine.ballot(unit, number % options) for number in range(count)]


@dataclass(frozen=True, slots=True)
class CostModel:
    """The predicted and the measured time to verify one ballot in a batch.

    Attributes:
        multiplications: Modulo n squared, as `plan_product` counts them.
        plain: Seconds of one `x * y % n2`.
        halves: Seconds of one in halves.
        seconds: What was measured, reading and hashing included.
    """

    multiplications: float
    plain: float
    halves: float
    seconds: float

    @property
    def over_plain(self) -> float:
        """Measured, as times the count of plain multiplications."""
        return self.seconds / (self.multiplications * self.plain)

    @property
    def over_halves(self) -> float:
        """Measured, as times the count of multiplications in halves."""
        return self.seconds / (self.multiplications * self.halves)


@dataclass(frozen=True, slots=True)
class BallotFigures:
    """Encryption and verification timings for one key size.

    Attributes:
        warm: Encryption with proof by the table.
        cold: Encryption with proof of one ballot.
        cast: Verification of one ballot as at cast.
        alone: Verification by a ballot's own equations.
        read: Seconds to read a ballot from its bytes; part of every verification.
        batches: Number of ballots -> verification in one batch, for each ballot.
        floors: The same against the cost model.
    """

    parameters: str
    options: int
    ballot_bytes: int
    warm: TimingComparison
    cold: TimingComparison
    cast: TimingComparison
    alone: TimingComparison
    read: float
    batches: dict[int, TimingComparison]
    floors: dict[int, CostModel]
    table_seconds: float
    table_bytes: int


@dataclass(frozen=True, slots=True)
class OptionFigures:
    """Proving and batch verification timings for ballots with a given number of options."""

    options: int
    ballots: int
    ballot_bytes: int
    prove: TimingComparison
    batch: TimingComparison


@dataclass(frozen=True, slots=True)
class WorkerMemory:
    """Resident bytes of a process that verifies: before, and at its peak with a batch of so many ballots."""

    ballots: int
    idle: int
    peak: int


def measure_ballots(
    parameters: str, batches: Sequence[int], rounds: int, lists: int = 10
) -> tuple[BallotFigures, BenchWithBallots]:
    """Measure one ballot and batches of ballots; return the ballots too."""
    subject = BenchWithBallots(parameters, lists, max(batches))
    start = time.perf_counter()
    powers = base_table(subject.key)
    table_seconds = time.perf_counter() - start
    first = subject.ballots[0]
    numbers = factors(subject.key)
    names = {size: f"batch {size}" for size in batches}
    least = time_interleaved(
        {
            "prove": subject.naive.prove,
            "warm": partial(subject.encrypt, 1, powers),
            "cold": partial(subject.encrypt, 1),
            "verify": subject.naive.verify,
            "cast": partial(subject.verify_at_cast, first),
            "alone": partial(subject.verify_alone, first),
            "read": lambda: [subject.read(ballot) for ballot in subject.ballots[: min(batches)]],
            "plain": partial(multiply_all, PlainResidues(subject.key.square), numbers),
            "halves": partial(multiply_all, SquareResidues(subject.key.n), halves_of(subject.key, numbers)),
            **{names[size]: partial(subject.verify_batch, subject.ballots[:size]) for size in batches},
        },
        rounds,
    )
    prove, verify = least["prove"], least["verify"]
    plain, halves = least["plain"] / _LOOP, least["halves"] / _LOOP
    items = [subject.read(ballot) for ballot in subject.ballots]
    counts = {size: count_multiplications(items[:size]) / size for size in batches}
    figures = BallotFigures(
        parameters,
        subject.contest.options,
        len(first),
        warm=TimingComparison(least["warm"], prove),
        cold=TimingComparison(least["cold"], prove),
        cast=TimingComparison(least["cast"], verify),
        alone=TimingComparison(least["alone"], verify),
        read=least["read"] / min(batches),
        batches={size: TimingComparison(least[names[size]] / size, verify) for size in batches},
        floors={size: CostModel(counts[size], plain, halves, least[names[size]] / size) for size in batches},
        table_seconds=table_seconds,
        table_bytes=table_memory(subject.key),
    )
    return figures, subject


def product(values: Iterable[mpz], modulus: mpz) -> mpz:
    """Multiply numbers modulo `modulus`: the naive baseline for adding up ballots."""
    result = mpz(1)
    for value in values:
        result = result * value % modulus
    return result


def factors(key: PublicKey) -> list[mpz]:
    """Return random factors modulo n squared for a loop of multiplications."""
    return [mpz(secrets.randbelow(int(key.square))) for _ in range(_NUMBERS)] * (_LOOP // _NUMBERS)


def halves_of(key: PublicKey, numbers: Sequence[mpz]) -> list[tuple[mpz, mpz]]:
    """Split numbers modulo n^2 into their two base-n digits."""
    return [(number % key.n, number // key.n) for number in numbers]


def multiply_all(residues: Residues[Element], elements: Sequence[Element]) -> Element:
    """Multiply and reduce, one element after the other."""
    result = residues.one
    for element in elements:
        result = residues.multiply(result, element)
    return result


def count_multiplications(items: Sequence[tuple[SelectionStatement, SelectionProof]]) -> int:
    """Return the multiplications modulo n squared of a batch by the cost model, with random exponents of its own."""
    lengths: list[int] = []
    for statement, proof in items:
        random = [1 + random_bits(statement.key.parameters.batch_bits) for _ in proof.challenges]
        combined = sum(rho * e for rho, e in zip(random, proof.challenges, strict=True))
        lengths += [rho.bit_length() for rho in random]
        lengths.append(combined.bit_length())
    return plan_product(lengths).multiplications


def measure_options(parameters: str, options: int, ballots: int, rounds: int) -> OptionFigures:
    """Measure proving by the table and a batch for one number of options."""
    subject = BenchWithBallots(parameters, options - 1, ballots)
    powers = base_table(subject.key)
    least = time_interleaved(
        {
            "prove": subject.naive.prove,
            "warm": partial(subject.encrypt, 1, powers),
            "verify": subject.naive.verify,
            "batch": partial(subject.verify_batch, subject.ballots),
        },
        rounds,
    )
    return OptionFigures(
        options,
        ballots,
        len(subject.ballots[0]),
        TimingComparison(least["warm"], least["prove"]),
        TimingComparison(least["batch"] / ballots, least["verify"]),
    )


def measure_worker(subject: BenchWithBallots) -> WorkerMemory:
    """Verify all ballots of a subject in a process of its own and return what memory it took."""
    election = subject.election
    with tempfile.TemporaryDirectory() as folder:
        documents = {"seal": election.seal, "manifest": election.manifest, "keys": election.keys}
        for name, document in documents.items():
            (Path(folder) / name).write_bytes(document.to_bytes())
        (Path(folder) / "ballots").write_bytes(b"\n".join(subject.ballots))
        command = [sys.executable, str(Path(__file__).with_name("verifier_memory.py")), folder]
        output = subprocess.run(command, check=True, capture_output=True, text=True).stdout
    idle, peak = map(int, output.split())
    return WorkerMemory(len(subject.ballots), idle, peak)
