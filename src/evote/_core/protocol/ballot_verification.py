# SPDX-License-Identifier: GPL-3.0-or-later
"""Checking that ballots are canonical, known, proved and unique.

Spec: BAL
"""

from __future__ import annotations

import hashlib
from collections import Counter
from collections.abc import Callable, Iterable, Iterator
from contextlib import contextmanager
from contextvars import ContextVar
from dataclasses import dataclass
from typing import Final
from weakref import WeakValueDictionary

from evote._core.crypto.big_integer_arithmetic import mpz, power
from evote._core.crypto.fixed_base_exponentiation import PowerOfBase
from evote._core.proofs.ballot_validity import (
    SelectionItem,
    SelectionStatement,
    find_invalid_selections,
    verify_selections,
)
from evote._core.protocol.encrypted_unit_totals import UnitTally, empty_tallies
from evote._core.record.ballot import Ballot
from evote._core.record.sealed_election_data import PublicElection, verify_usable
from evote.errors import REFUSALS, EvoteError, InvalidBallot, verify_type
from evote.phrases import Phrase

# Larger batches gain little, and this size bounds a worker's memory.
_BATCH_BYTES: Final = 80 << 20  # 5,000 ballots of 11 options at 3072 bits
_INDEX_BYTES: Final = 8
_DIGEST_BYTES: Final = 32
_SQUARE_BYTES: Final = _INDEX_BYTES + _DIGEST_BYTES  # one ballot in `BallotAuditor.squares`
_SQUARES_AT_ONCE: Final = 1 << 18  # per pass of the search for duplicates
_verified: Final = WeakValueDictionary[int, Ballot]()
"""What `verify_ballot` has returned, by `id`; a copy or a changed ballot is another object."""
_proved: Final = ContextVar[set[bytes] | None]("proved", default=None)
"""Within `verifying_proofs_once`, the digests of the ballots whose proofs have passed."""


def square_digest(election: PublicElection, ciphertext: mpz) -> bytes:
    """Return the digest of a ballot ciphertext's square modulo n^2, by which copied ballots are detected.

    Squaring detects both a copy of the ciphertext c and its negative, n^2 - c.

    Spec: BAL-4
    """
    key = election.key
    return hashlib.sha256(key.ciphertext_bytes(ciphertext * ciphertext % key.square)).digest()


def verify_ballot(election: PublicElection, data: bytes) -> Ballot:
    """Check that untrusted bytes are a ballot of this election with a valid proof, and return it.

    A ballot names no voter. The service must still check that the voter has not voted, that the ballot's contest,
    unit and weight are theirs, and that it is no copy of another.

    Raises:
        InvalidBallot: It is not; `check` names the rule (ENC, BAL, SEL, PAR-3).
        VerificationError: The election is invalid, as `PublicElection` describes.
    """
    verify_usable(election)
    verify_type("data", data, bytes)
    try:
        # BAL-1. Canonical bytes, before any other check of the ballot.
        ballot = Ballot.from_bytes(data)
        verify_ballot_proof(election, ballot)
    except REFUSALS as error:
        raise invalid_ballot(error) from None
    _verified[id(ballot)] = ballot
    return ballot


def is_verified(ballot: Ballot) -> bool:
    """Tell whether `verify_ballot` returned this very object; it then did so for the election that the ballot names."""
    return _verified.get(id(ballot)) is ballot


def invalid_ballot(cause: EvoteError | BallotFinding) -> InvalidBallot:
    """Wrap the error of a failed ballot check in the `InvalidBallot` error that callers see."""
    return InvalidBallot("The ballot is refused: {error}", error=cause.phrase, check=cause.check)


def verify_ballot_proof(election: PublicElection, ballot: Ballot, powers: PowerOfBase | None = None) -> bytes:
    """Verify one untrusted ballot of a verified election, and return its `square_digest`.

    Raises:
        VerificationError, EncodingError: The ballot is invalid (BAL, SEL, PAR-3).
    """
    # BAL-2, BAL-3. The statement is rebuilt from the election, which must know the contest, unit and weight.
    statement, proof = election.selection_item(ballot)
    # SEL-1 to SEL-4. The proof holds.
    verify_selections([(statement, proof)], powers=powers)
    # BAL-4 is left to the caller, who has the other ballots.
    return square_digest(election, statement.ciphertext)


@dataclass(frozen=True, slots=True)
class BallotFinding:
    """An audit finding: the ballot at some index of the public log failed a check."""

    index: int
    check: str
    phrase: Phrase

    @property
    def detail(self) -> str:
        """The English message that says why the ballot failed its check."""
        return str(self.phrase)


@contextmanager
def verifying_proofs_once() -> Iterator[None]:
    """Within this block, a `BallotAuditor` skips the proof of a ballot whose very bytes have passed in it.

    Those bytes name the election, whose id fixes the manifest and the key. Every other check is repeated.

    Spec: BBD-17
    """
    token = _proved.set(set())
    try:
        yield
    finally:
        _proved.reset(token)


class BallotAuditor:
    """Takes ballots one by one, verifies them in batches of bounded memory, and adds up the valid ones.

    Duplicates are found afterwards by `find_duplicates`, which sees all ballots.

    Attributes:
        tallies: Totals of the valid ballots; complete after `finish`.
        squares: Index and square digest of every readable ballot, for `find_duplicates`.
    """

    def __init__(self, election: PublicElection, batch_bytes: int = _BATCH_BYTES) -> None:
        self._verify_election(election)
        self._election = election
        self._batch_bytes = batch_bytes
        self._proved = _proved.get()
        self._pending: list[tuple[int, bytes, SelectionItem]] = []
        self._pending_bytes = 0
        self.tallies = empty_tallies(election)
        self.squares = bytearray()
        self.findings: list[BallotFinding] = []

    def _verify_election(self, election: PublicElection) -> None:
        verify_usable(election)

    def add(self, index: int, data: bytes) -> None:
        """Queue an untrusted ballot, found at this index of the public log, for verification in a batch.

        Spec: BAL-1 to BAL-3
        """
        try:
            # BAL-1. Canonical bytes.
            ballot = Ballot.from_bytes(data)
            # BAL-2, BAL-3. This election, and a contest, unit and weight that it has.
            statement, proof = self._election.selection_item(ballot)
        except REFUSALS as error:
            self._add_finding(index, error)
            return
        # BAL-4 is left to `find_duplicates`.
        square = square_digest(self._election, statement.ciphertext)
        self.squares += index.to_bytes(_INDEX_BYTES, "big") + square
        # BBD-17. Within `verifying_proofs_once`, the same bytes need no second proof. Elsewhere, save the hashing.
        digest = b""
        if self._proved is not None:
            digest = hashlib.sha256(data).digest()
            if digest in self._proved:
                self._add_to_tally(statement)
                return
        # SEL-1 to SEL-4 wait for a full batch.
        self._pending.append((index, digest, (statement, proof)))
        self._pending_bytes += len(data)
        if self._pending_bytes >= self._batch_bytes:
            self.finish()

    def finish(self) -> None:
        """Verify the queued ballots."""
        pending = self._pending
        self._pending = []
        self._pending_bytes = 0
        invalid = find_invalid_selections([item for _, _, item in pending])
        for position, (index, digest, (statement, _)) in enumerate(pending):
            if position in invalid:
                self._add_finding(index, invalid[position])
                continue
            self._add_to_tally(statement)
            if self._proved is not None:
                self._proved.add(digest)

    def _add_finding(self, index: int, error: EvoteError) -> None:
        """Record that the ballot at this index of the public log is invalid."""
        self.findings.append(BallotFinding(index, error.check, error.phrase))

    def _add_to_tally(self, statement: SelectionStatement) -> None:
        """Add a valid ballot to its counting unit's encrypted total, multiplied by the voter's weight.

        Raising a ciphertext to the weight multiplies its vote.
        """
        modulus = self._election.key.square
        weighted = statement.ciphertexts
        weight = statement.weight
        if weight > 1:
            weighted = tuple(power(ciphertext, mpz(weight), modulus) for ciphertext in weighted)
        self.tallies[statement.unit].add(UnitTally(Counter((weight,)), weighted), modulus)


class RecordBallotAuditor(BallotAuditor):
    """The `BallotAuditor` of `audit_record` and its workers, which checks the election in steps of its own."""

    def _verify_election(self, election: PublicElection) -> None:
        """Check nothing: a seal with bad signatures is a finding, after which the ballots are still examined."""


def find_duplicates(parts: Callable[[], Iterable[bytes]]) -> Iterator[BallotFinding]:
    """Yield an audit finding for each ballot that is a copy of an earlier one.

    `parts` returns the `BallotAuditor.squares` of all ballots. To bound memory, it is called once for each slice of
    the digests.

    Spec: BAL-4
    """
    ballots = sum(map(len, parts())) // _SQUARE_BYTES
    passes = 1 + ballots // _SQUARES_AT_ONCE
    for current_pass in range(passes):
        seen: dict[bytes, int] = {}
        for part in parts():
            for start in range(0, len(part), _SQUARE_BYTES):
                digest = part[start + _INDEX_BYTES : start + _SQUARE_BYTES]
                if digest[0] % passes != current_pass:
                    continue
                index = int.from_bytes(part[start : start + _INDEX_BYTES], "big")
                first = seen.setdefault(digest, index)
                if first == index:
                    continue
                # The parts may come in any order, and the ballot with the higher index is the copy.
                earlier, later = sorted((first, index))
                seen[digest] = earlier
                copy = Phrase("The ballot is a copy of ballot {first}.", first=earlier)
                yield BallotFinding(later, "BAL-4", copy)
