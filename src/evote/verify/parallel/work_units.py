# SPDX-License-Identifier: GPL-3.0-or-later
"""Parts of a log: units of work that any local or remote process can verify independently.

Parts and results are plain data. A part includes every ballot's digest, so the caller trusts the worker's arithmetic
but not the source of the bytes.

Spec: BAL, SEL-5, SUM-1
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Mapping
from dataclasses import dataclass, field
from functools import lru_cache

from evote.board.ballot_bundles import open_file, read_ballots
from evote.crypto.integers import mpz
from evote.errors import REFUSALS, EvoteError, VerificationError
from evote.manifest import Manifest
from evote.phrases import Phrase
from evote.protocol.ballots import BallotAuditor, BallotFinding
from evote.protocol.unit_tally import Tallies, UnitTally
from evote.record import paths
from evote.record.acts import Seal
from evote.record.election import PublicElection
from evote.record.keys import KeyRecord
from evote.record.log_tiles import TILE_WIDTH
from evote.storage.files import AnyDocument
from evote.storage.location import StoragePath


@dataclass(frozen=True, slots=True)
class BundlePart:
    """The entries of one bundle file that belong to a `LogPart`.

    Attributes:
        width: Number of entries in the whole bundle.
        first: Index in the log of the first entry of the part.
        digests: Ballot digests from `first` on; b"" for other entries.
    """

    number: int
    width: int
    first: int
    digests: tuple[bytes, ...]


@dataclass(frozen=True, slots=True)
class LogPart:
    """A unit of work: consecutive log entries whose ballots one worker verifies.

    Attributes:
        source: Folder or address of the record.
        election: Election id, which pins manifest and keys.
        known: Whether the ballots were verified before, so that only their bytes are compared.
    """

    source: str | StoragePath
    election: bytes
    bundles: tuple[BundlePart, ...] = field(repr=False)
    known: bool = False

    @property
    def first(self) -> int:
        """The log index of the part's first entry."""
        return self.bundles[0].first

    @property
    def end(self) -> int:
        """The log index that follows the part's last entry."""
        return self.bundles[-1].first + len(self.bundles[-1].digests)


@dataclass(frozen=True, slots=True)
class PartResult:
    """A worker's result for one part of a log: invalid ballots, encrypted tallies and ballot digests.

    Attributes:
        tallies: Unit id -> (ballots of each weight, products as |n|/4 bytes each); only units that have ballots.
        squares: Index and square digest of every readable ballot.
        error: Check, subject and message of the error that stopped reading, or ().
    """

    findings: tuple[BallotFinding, ...] = ()
    tallies: Mapping[str, tuple[Mapping[int, int], tuple[bytes, ...]]] = field(default_factory=dict)
    squares: bytes = field(default=b"", repr=False)
    error: tuple[str, str, Phrase] | tuple[()] = ()

    def numbers(self) -> Tallies:
        """Return the part's encrypted tallies, with the ciphertexts decoded from bytes to integers."""
        return {
            unit: UnitTally(Counter(weights), tuple(mpz.from_bytes(product, "big") for product in products))
            for unit, (weights, products) in self.tallies.items()
        }


def verify_part(part: LogPart, election: PublicElection | None = None) -> PartResult:
    """Verify and add up the ballots of one part of a log; never raises on bad evidence.

    Without `election`, the seal, manifest and keys are read from the part's source.

    Spec: BRD-12, BAL-1 to BAL-3, SEL-5
    """
    try:
        election = election or read_election(part.source, part.election)
        auditor = BallotAuditor(election)
        error = _feed_ballots(part, auditor)
    except REFUSALS as failure:  # this worker sees a different record
        return PartResult(error=_as_plain_error(failure, paths.SEAL))
    auditor.finish()
    tallies = {
        unit: (dict(tally.weights), tuple(map(election.key.ciphertext_bytes, tally.products)))
        for unit, tally in auditor.tallies.items()
        if tally.ballots
    }
    return PartResult(tuple(auditor.findings), tallies, bytes(auditor.squares), error)


def _feed_ballots(part: LogPart, auditor: BallotAuditor) -> tuple[str, str, Phrase] | tuple[()]:
    """Feed the bundles' ballots to the auditor; return the error that stopped reading, if any."""
    try:
        for bundle in part.bundles:
            skip = bundle.first % TILE_WIDTH
            ballots = read_ballots(part.source, bundle.number, bundle.width, skip, bundle.digests)
            for index, ballot in enumerate(ballots, bundle.first):
                if ballot and not part.known:
                    auditor.add(index, ballot)
    except REFUSALS as failure:
        return _as_plain_error(failure, "ballots")
    return ()


def _as_plain_error(failure: EvoteError, subject: str) -> tuple[str, str, Phrase]:
    """Return an error's rule, subject and message as a tuple that a worker can send back."""
    return failure.check or "REC-2", failure.subject or subject, failure.phrase


@lru_cache(maxsize=4)
def read_election(source: str | StoragePath, election_id: bytes) -> PublicElection:
    """Read and cache the seal, manifest and keys, checking them against the election id."""
    election = PublicElection(
        _read_document(source, paths.SEAL, Seal),
        _read_document(source, paths.MANIFEST, Manifest),
        _read_document(source, paths.KEYS, KeyRecord),
    )
    if election.id != election_id:
        raise VerificationError("The record is from another election.", check="ACT-1", subject=paths.SEAL)
    return election


def _read_document(source: str | StoragePath, name: str, kind: type[AnyDocument]) -> AnyDocument:
    with open_file(source, name) as file:
        return kind.from_bytes(file.read(kind.max_bytes + 1))
