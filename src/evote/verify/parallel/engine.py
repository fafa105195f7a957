# SPDX-License-Identifier: GPL-3.0-or-later
"""Splitting a log into parts, and verifying them in this process, in local workers or on a cluster.

Parts and results are plain data. A part includes every ballot's digest, so the caller trusts the worker's arithmetic
but not the source of the bytes.

REC-9: The ballots of a log may be verified in parts, by any number of processes. A worker is trusted for its
arithmetic and not for what it reads, and duplicates are detected across all parts.

Spec: BAL, SEL-5, SUM-1
"""

from __future__ import annotations

from collections import Counter, deque
from collections.abc import Callable, Iterator, Mapping
from concurrent.futures import CancelledError, Executor, Future
from dataclasses import dataclass, field, replace
from functools import lru_cache
from math import ceil
from typing import Final

from evote._core.crypto.big_integer_arithmetic import mpz
from evote._core.manifest.sealed_manifest import Manifest
from evote._core.protocol.ballot_verification import BallotFinding, RecordBallotAuditor
from evote._core.protocol.encrypted_unit_totals import Tallies, UnitTally
from evote._core.record import paths
from evote._core.record.keys import KeyRecord
from evote._core.record.log_tiles import TILE_WIDTH
from evote._core.record.sealed_election_data import PublicElection
from evote._core.record.signed_acts import Seal
from evote.errors import REFUSALS, EvoteError, VerificationError
from evote.phrases import Phrase
from evote.software import first_software_digest
from evote.storage.election.ballot_bundle_reader import open_file, read_ballots
from evote.storage.file_location_type import StoragePath
from evote.storage.files import AnyDocument

_MAX_BUNDLES: Final = 16  # per part; bounds a worker's memory
_QUEUED_PER_WORKER: Final = 2
_MAX_WAITS: Final = 180  # half an hour for one part
_POLL_SECONDS: Final = 10  # between checks that the workers are alive


@dataclass(frozen=True, slots=True)
class BundlePart:
    """The log entries of one file that belong to one worker's verification job (a `LogPart`).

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
        known_end: The index below which that is so.
    """

    source: str | StoragePath
    election: bytes
    bundles: tuple[BundlePart, ...] = field(repr=False)
    known: bool = False
    known_end: int = 0

    @property
    def first(self) -> int:
        """The index of the first entry in this range of the log."""
        return self.bundles[0].first

    @property
    def end(self) -> int:
        """The index that follows the last entry in this range of the log."""
        return self.bundles[-1].first + len(self.bundles[-1].digests)


@dataclass(frozen=True, slots=True)
class PartResult:
    """A worker's result of verifying a range of log entries: invalid ballots, encrypted tallies and ballot digests.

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
        """Return the encrypted tallies of a verified log range, with the ciphertexts decoded from bytes to integers."""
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
        auditor = RecordBallotAuditor(election)
    except REFUSALS as failure:  # this worker sees a different record
        return PartResult(error=_as_plain_error(failure, paths.SEAL))
    error: tuple[str, str, Phrase] | tuple[()] = ()
    try:
        for bundle in part.bundles:
            skip = bundle.first % TILE_WIDTH
            # BRD-12: the bytes are compared with the log's digests, even those of known ballots.
            ballots = read_ballots(part.source, bundle.number, bundle.width, skip, bundle.digests)
            for index, ballot in enumerate(ballots, bundle.first):
                if not ballot:  # an entry of another kind
                    continue
                if part.known or index < part.known_end:
                    continue
                # BAL-1 to BAL-3, SEL. The proofs are verified in batches, the last one by `finish`.
                auditor.add(index, ballot)
    except REFUSALS as failure:  # the ballots read so far are still verified
        error = _as_plain_error(failure, "ballots")
    auditor.finish()
    return PartResult(
        tuple(auditor.findings), plain_tallies(election, auditor.tallies), bytes(auditor.squares), error
    )


def plain_tallies(
    election: PublicElection, tallies: Tallies
) -> dict[str, tuple[Mapping[int, int], tuple[bytes, ...]]]:
    """Return encrypted tallies as a `PartResult` holds them."""
    return {
        unit: (dict(tally.weights), tuple(map(election.key.ciphertext_bytes, tally.products)))
        for unit, tally in tallies.items()
        if tally.ballots
    }


def _as_plain_error(failure: EvoteError, subject: str) -> tuple[str, str, Phrase]:
    """Return an error's specification rule, subject and message as a tuple that a worker process can send back."""
    return failure.check or "REC-2", failure.subject or subject, failure.phrase


@lru_cache(maxsize=4)
def read_election(source: str | StoragePath, election_id: bytes) -> PublicElection:
    """Read and cache an election's seal, manifest and public keys, checking them against the election id."""

    def read(name: str, kind: type[AnyDocument]) -> AnyDocument:
        with open_file(source, name) as file:
            return kind.from_bytes(file.read(kind.max_bytes + 1))

    seal = read(paths.SEAL, Seal)
    manifest = read(paths.MANIFEST, Manifest)
    election = PublicElection(seal, manifest, read(paths.KEYS, KeyRecord))
    if election.id != election_id:
        raise VerificationError("The record is from another election.", check="ACT-1", subject=paths.SEAL)
    return election


def verify_part_in_worker(software: bytes, part: LogPart) -> PartResult | None:
    """Verify the ballots of a range of log entries in a worker; None if its software differs from the caller's.

    Spec: REC-9
    """
    if software != first_software_digest():
        return None
    return verify_part(part)


def _always_alive() -> bool:
    return True


@dataclass(frozen=True, slots=True)
class Engine:
    """The workers that verify a log's ballots: this process by default, or a process pool or cluster.

    Attributes:
        executor: Any `concurrent.futures` executor, including a cluster's; None for this process.
        workers: How many parts it works on at once.
        source: Folder or address at which the workers find the record; "" for the path that is verified.
        least: Logs with fewer new entries are verified by this process: workers take time to start.
        alive: Tells whether the workers are still running; called when a part takes a long time.
    """

    executor: Executor | None = None
    workers: int = 1
    source: str = ""
    least: int = 0
    alive: Callable[[], bool] = _always_alive

    def for_entries(self, entries: int) -> Engine:
        """Return this verification engine, or one without workers if the log has too few new entries to need them."""
        return self if entries >= self.least else Engine()

    def part_entries(self, entries: int) -> int:
        """Return how many log entries to put in each verification job: whole files, with work for every worker."""
        bundles = ceil(entries / TILE_WIDTH)
        bundles_per_worker = ceil(bundles / self.workers)
        return TILE_WIDTH * max(1, min(_MAX_BUNDLES, bundles_per_worker))


@dataclass(slots=True)
class PartQueue:
    """A queue that sends ranges of log entries (parts) to workers for verification and returns the results in order.

    If a worker dies, cannot read the record or runs other software, its part is verified here and counted in `redone`.
    `election` spares this process from reading it again for such parts.
    """

    engine: Engine
    election: PublicElection | None = None
    redone: int = 0
    _waiting: deque[tuple[LogPart, bytes, Future[PartResult | None] | None]] = field(default_factory=deque)

    def submit(self, part: LogPart, root: bytes) -> Iterator[tuple[LogPart, bytes, PartResult]]:
        """Submit a range of log entries for verification, and yield finished results until the queue has room again."""
        future = None
        if self.engine.executor is not None:
            try:
                remote = replace(part, source=self.engine.source or part.source)
                future = self.engine.executor.submit(verify_part_in_worker, first_software_digest(), remote)
            except Exception:  # noqa: BLE001 - the executor is broken, shut down or gone, each kind in its own words
                self.redone += 1
        self._waiting.append((part, root, future))
        while len(self._waiting) > self._capacity():
            yield self._next_result()

    def _capacity(self) -> int:
        """Return how many parts may wait; none if there are no workers, or no longer any."""
        if not self.engine.executor:
            return 0
        return self.engine.workers * _QUEUED_PER_WORKER

    def drain(self) -> Iterator[tuple[LogPart, bytes, PartResult]]:
        """Wait for the log ranges still queued for verification, and yield their results in order."""
        while self._waiting:
            yield self._next_result()

    def _next_result(self) -> tuple[LogPart, bytes, PartResult]:
        """Return the result for the oldest queued log range, verifying the range in this process if no worker did."""
        part, root, future = self._waiting.popleft()
        if future is not None:
            result = self._wait_for(future)
            if result is not None and not result.error:
                return part, root, result
            # The worker is lost, or could not read the bundles. Its failure is no finding on the record.
            self.redone += 1
        return part, root, verify_part(part, self.election)

    def _wait_for(self, future: Future[PartResult | None]) -> PartResult | None:
        """Wait for a worker's result; return None if it failed in any way, even one that would end this process."""
        for _ in range(_MAX_WAITS):
            try:
                if future.exception(_POLL_SECONDS) is not None:
                    return None
                result = future.result()
                return result if isinstance(result, PartResult) else None
            except CancelledError:
                return None
            except TimeoutError:
                if not self.engine.alive():
                    break
        self.engine = Engine()  # this process does the rest
        self._waiting = deque((part, root, None) for part, root, _ in self._waiting)
        self.redone += len(self._waiting)
        return None
