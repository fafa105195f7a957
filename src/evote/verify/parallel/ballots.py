# SPDX-License-Identifier: GPL-3.0-or-later
"""Checking that ballots are canonical, known, proved and unique, and adding them up.

Spec: BAL, SUM-1
"""

from __future__ import annotations

import hashlib
from collections import Counter
from collections.abc import Callable, Iterable, Iterator
from dataclasses import dataclass, field
from itertools import zip_longest
from tempfile import SpooledTemporaryFile
from typing import Final, Self

from evote.crypto.integers import mpz, power, product
from evote.errors import REFUSALS, EvoteError
from evote.manifest.roll_commitment import total_weight
from evote.phrases import Phrase
from evote.proofs.clauses import Form
from evote.proofs.selection import SelectionItem, SelectionStatement, find_invalid_selections
from evote.record.ballot import Ballot
from evote.record.election import PublicElection

_BATCH_BYTES: Final = 80 << 20  # 5,000 ballots of 11 options at 3072 bits
_INDEX_BYTES: Final = 8
_SQUARE_BYTES: Final = _INDEX_BYTES + 32
_SQUARES_AT_ONCE: Final = 1 << 18  # per pass of the search for duplicates
_SQUARES_IN_MEMORY: Final = 8 << 20  # bytes; more go to a file


@dataclass(slots=True)
class UnitTally:
    """The running total of a unit's ballots.

    Attributes:
        weights: Weight -> number of ballots.
        products: For each ciphertext of a ballot, the product of c^weight modulo n^2; empty without ballots.
    """

    weights: Counter[int] = field(default_factory=Counter)
    products: tuple[mpz, ...] = ()

    @property
    def ballots(self) -> int:
        """The number of ballots."""
        return self.weights.total()

    @property
    def weight(self) -> int:
        """Their total weight."""
        return total_weight(self.weights)

    def add(self, other: UnitTally, modulus: mpz) -> None:
        """Add another tally of the same unit."""
        self.weights += other.weights
        pairs = zip_longest(self.products, other.products, fillvalue=mpz(1))
        self.products = tuple(one * another % modulus for one, another in pairs)

    def encrypted(self, form: Form, modulus: mpz) -> mpz:
        """Return the ciphertext of one of the plan's sums (SUM-1)."""
        factors = (power(one, mpz(form.get(k, 0)), modulus) for k, one in enumerate(self.products, 1))
        return product(factors, modulus)


Tallies = dict[str, UnitTally]
"""Tallies by unit id."""


def empty_tallies(election: PublicElection) -> Tallies:
    """Return an empty tally for every unit."""
    return {unit.id: UnitTally() for unit in election.manifest.counting.units}


def square_digest(election: PublicElection, ciphertext: mpz) -> bytes:
    """Return the digest of c^2 mod n^2, which detects both a copy of c and n^2 - c.

    Spec: BAL-4
    """
    key = election.key
    return hashlib.sha256(key.ciphertext_bytes(ciphertext * ciphertext % key.square)).digest()


@dataclass(frozen=True, slots=True)
class BallotFinding:
    """A failed check of the ballot at a log index."""

    index: int
    check: str
    phrase: Phrase

    @property
    def detail(self) -> str:
        """The sentence in English."""
        return str(self.phrase)


class BallotAuditor:
    """Takes ballots one by one and verifies them in batches of bounded memory.

    Copies are found afterwards by `Squares`, which sees all ballots.

    Attributes:
        tallies: Totals of the valid ballots; complete after `finish`.
        squares: Index and square digest of every readable ballot, for `Squares`.
    """

    def __init__(self, election: PublicElection, batch_bytes: int = _BATCH_BYTES) -> None:
        self._election, self._batch_bytes = election, batch_bytes
        self._pending: list[tuple[int, SelectionItem]] = []
        self._held = 0
        self.tallies = empty_tallies(election)
        self.squares = bytearray()
        self.findings: list[BallotFinding] = []

    def add(self, index: int, data: bytes) -> None:
        """Queue the untrusted ballot at a log index.

        Spec: BAL-1 to BAL-3
        """
        try:
            ballot = Ballot.from_bytes(data)
            item = self._election.selection_item(ballot)
        except REFUSALS as error:
            self._refuse(index, error)
            return
        square = square_digest(self._election, item[0].ciphertext)
        self.squares += index.to_bytes(_INDEX_BYTES, "big") + square
        self._pending.append((index, item))
        self._held += len(data)
        if self._held >= self._batch_bytes:
            self.finish()

    def finish(self) -> None:
        """Verify the queued ballots."""
        pending, self._pending, self._held = self._pending, [], 0
        invalid = find_invalid_selections([item for _, item in pending])
        for place, (index, (statement, _)) in enumerate(pending):
            if place in invalid:
                self._refuse(index, invalid[place])
            else:
                self._count(statement)

    def _refuse(self, index: int, error: EvoteError) -> None:
        self.findings.append(BallotFinding(index, error.check, error.phrase))

    def _count(self, statement: SelectionStatement) -> None:
        modulus, weighted, weight = self._election.key.square, statement.ciphertexts, statement.weight
        if weight > 1:
            weighted = tuple(power(one, mpz(weight), modulus) for one in weighted)
        self.tallies[statement.unit].add(UnitTally(Counter((weight,)), weighted), modulus)


class Squares:
    """The square digests of all ballots, spilled to a temporary file when large."""

    def __init__(self, earlier: Callable[[], Iterable[bytes]] = tuple) -> None:
        self._earlier = earlier
        self._file = SpooledTemporaryFile(max_size=_SQUARES_IN_MEMORY)  # noqa: SIM115 - closed by __exit__
        self._lengths: list[int] = []

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self._file.close()

    def add(self, squares: bytes) -> None:
        """Add the squares of one part."""
        self._file.write(squares)
        self._lengths.append(len(squares))

    def __iter__(self) -> Iterator[bytes]:
        yield from self._earlier()
        self._file.seek(0)
        for length in self._lengths:
            yield self._file.read(length)

    def copies(self) -> Iterator[BallotFinding]:
        """Find duplicates of earlier ballots, in bounded memory.

        Spec: BAL-4
        """
        if not any(self._lengths):  # no new ballots since the last comparison
            return
        passes = 1 + sum(map(len, self)) // _SQUARE_BYTES // _SQUARES_AT_ONCE
        for turn in range(passes):
            seen: dict[bytes, int] = {}
            for part in self:
                for start in range(0, len(part), _SQUARE_BYTES):
                    digest = part[start + _INDEX_BYTES : start + _SQUARE_BYTES]
                    if digest[0] % passes != turn:
                        continue
                    index = int.from_bytes(part[start : start + _INDEX_BYTES], "big")
                    first = seen.setdefault(digest, index)
                    if first != index:
                        seen[digest], later = sorted((first, index))
                        copy = Phrase("The ballot is a copy of ballot {first}.", first=seen[digest])
                        yield BallotFinding(later, "BAL-4", copy)
