# SPDX-License-Identifier: GPL-3.0-or-later
"""Verifying a log in one pass: entries and Merkle tiles in this process, ballots in parts that workers can take.

These are steps 5 and 6 of verifying.md. `LogReader` checks the entries, and `verify_part` the ballots.

Spec: BRD, BAL, SEL, SUM-1
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator
from contextlib import suppress
from dataclasses import dataclass, field, replace
from tempfile import SpooledTemporaryFile
from typing import Final, Self

from evote._core.protocol.ballot_verification import BallotFinding, find_duplicates
from evote._core.protocol.encrypted_unit_totals import Tallies, UnitTally, empty_tallies
from evote._core.record.log_entry import Kind
from evote._core.record.sealed_election_data import PublicElection
from evote.errors import REFUSALS, CouldNotCheck, EncodingError, VerificationError
from evote.phrases import Phrase
from evote.storage.election.log_reader import Bundle, LogPrefix, LogReader
from evote.storage.file_location_type import StoragePath
from evote.storage.tar_storage import is_on_disk
from evote.verify.parallel.cache import (
    Certificate,
    FileEntry,
    PartJournal,
    VerificationCache,
    VerifiedPart,
    part_name,
    tallies_of,
    unit_sums,
)
from evote.verify.parallel.engine import BundlePart, Engine, LogPart, PartQueue, PartResult, plain_tallies
from evote.verify.report import Report, Step

Progress = Callable[[str, int, int], None]
"""A progress callback, called with the name of the task, the items done and their total."""
_SQUARES_IN_MEMORY: Final = 8 << 20  # bytes; more go to a file
_NEVER_SPILL: Final = 0  # as a `max_size` of `SpooledTemporaryFile`


@dataclass(slots=True)
class LogAudit:
    """One verification pass over a log and its ballots, with the tallies and entries that it finds.

    Attributes:
        certificate: Covers a verified prefix, which is not read again.
        journal: Saves finished parts.
        files: Entries that are not ballots.
        resumed: Number of parts reused from an interrupted run.
        redone: Number of parts verified here after a worker failed.
    """

    election: PublicElection
    reader: LogReader
    engine: Engine
    progress: Progress
    certificates: VerificationCache | None = None
    certificate: Certificate | None = None
    journal: PartJournal | None = None
    files: list[FileEntry] = field(default_factory=list)
    tallies: Tallies = field(default_factory=dict)
    resumed: int = 0
    redone: int = 0
    _squares: DuplicateFinder = field(init=False)
    _findings: dict[int, BallotFinding] = field(default_factory=dict)
    _parts: list[str] = field(default_factory=list)
    _beginnings: dict[int, VerifiedPart] = field(default_factory=dict)
    _last: LogPrefix = field(default_factory=LogPrefix)

    def run(self, log_step: Step, ballot_step: Step) -> None:
        """Verify the log, recording faults of its structure in `log_step` and invalid ballots in `ballot_step`."""
        self.tallies = empty_tallies(self.election)
        if self.certificate is not None:
            self._resume_from(self.certificate)
        self.engine = self.engine.for_entries(self.reader.checkpoint.size - self._last.size)
        queue = PartQueue(self.engine, self.election)
        with DuplicateFinder(self._earlier_squares, spill=is_on_disk(self.reader.folder)) as self._squares:
            # BRD: the entries are those of the checkpoint. The first fault ends the reading.
            with log_step.finding("checkpoint"):
                self._submit_all(queue, log_step, ballot_step)
            # BAL-1 to BAL-3, SEL: each ballot is valid by itself.
            for part, root, result in queue.drain():
                self._merge_result(part, root, result, log_step)
            # BAL-4: no ballot repeats another, in any part. A duplicate is reported only as such.
            self._findings |= {finding.index: finding for finding in self._squares.duplicates()}
        self.redone = queue.redone
        for _, finding in sorted(self._findings.items()):
            ballot_step.fail(
                VerificationError(finding.phrase, check=finding.check, subject=f"ballot {finding.index}")
            )
        self._update_cache(clean=not log_step.failures and not ballot_step.failures)

    def _earlier_squares(self) -> Iterator[bytes]:
        """Yield the cached digests of ballots verified by an earlier run, so that duplicates of them are found."""
        if self.certificates is not None and self.certificate is not None:
            yield from self.certificates.squares(self.certificate)

    def size_after(self, kind: Kind) -> int:
        """Return the size of the log right after its first entry of this kind, which must be among `files`."""
        return next(file.index + 1 for file in self.files if file.kind == kind)

    def add_notes(self, report: Report) -> None:
        """Note in the report any reuse of cached verification, conflict with an earlier run, or failure of workers."""
        if self.certificate is not None:
            report.note(
                "Keys, drill and the first {size} entries were verified before: your own certificate, root {root}.",
                size=self.certificate.size,
                root=self.certificate.root.hex()[:16],
            )
        self._note_other_history(report)
        if self.resumed:
            report.note(
                Phrase(
                    "{number} part was verified by an interrupted run; its bytes were compared again.",
                    "{number} parts were verified by an interrupted run; their bytes were compared again.",
                    self.resumed,
                )
            )
        if self.redone:
            report.note(
                Phrase(
                    "{number} part was verified here: workers were lost, cannot read it, or run other software.",
                    "{number} parts were verified here: workers were lost, cannot read them, or run other software.",
                    self.redone,
                )
            )

    def _note_other_history(self, report: Report) -> None:
        """Note if this user has verified a root that this log never had (REC-7)."""
        if self.certificates is None:
            return
        try:
            other = self.certificates.fork(self.election.id, self.reader)
        except CouldNotCheck as error:  # ANS-1: an unreadable cache does not withhold the verdict
            report.note("It could not be checked against what you verified before: {error}", error=error)
            return
        if other is not None:
            report.note(
                "You have verified ANOTHER HISTORY of this log before: {size} entries with root {root}. The log's "
                "key has signed both; keep both records.",
                size=other.size,
                root=other.root.hex()[:16],
            )

    def _resume_from(self, certificate: Certificate) -> None:
        """Resume verifying the log from the encrypted tallies and entries of a prefix that an earlier run verified."""
        for unit, tally in tallies_of(certificate.sums).items():
            self.tallies[unit].add(tally, self.election.key.square)
        self.files += certificate.entries
        self._parts += certificate.parts
        self._last = certificate.prefix

    def _submit_all(self, queue: PartQueue, log_step: Step, ballot_step: Step) -> None:
        """Read the log's unverified entries and submit their ballots for verification, in parts."""
        size = self.reader.checkpoint.size
        saved_ends = self.journal.ends() if self.journal else {}
        part_size = self.engine.part_entries(size - self._last.size)
        batch: list[Bundle] = []
        try:
            for bundle in self.reader.bundles(self._last):
                files = _file_entries(bundle)
                self.files += files
                log_step.count += len(bundle.entries)
                ballot_step.count += len(bundle.entries) - len(files)
                self._last = LogPrefix(bundle.end, bundle.root, bundle.phase)
                batch.append(bundle)
                first = batch[0].first
                is_full = bundle.end - first >= part_size
                # A saved result is found by its exact bounds, so parts also end where saved ones begin or end.
                is_at_saved_bound = bundle.end in saved_ends or bundle.end == saved_ends.get(first)
                if is_full or is_at_saved_bound:
                    # The batch is emptied first, or the handler below would submit it again if `_submit` raises.
                    ready = batch
                    batch = []
                    self._submit(queue, ready, log_step)
        except REFUSALS:  # still verify the entries before the fault
            if batch:
                self._submit(queue, batch, log_step)
            raise
        if batch:
            self._submit(queue, batch, log_step)

    def _submit(self, queue: PartQueue, batch: list[Bundle], log_step: Step) -> None:
        """Submit consecutive files of log entries for verification as one job, and merge the results that are ready."""
        root = batch[-1].root
        bundles = tuple(
            BundlePart(bundle.number, bundle.width, bundle.first, bundle.digests) for bundle in batch
        )
        folder = self.reader.folder
        source = folder if isinstance(folder, StoragePath) else str(folder)
        part = self._mark_known(LogPart(source, self.election.id, bundles), root)
        for done, done_root, result in queue.submit(part, root):
            self._merge_result(done, done_root, result, log_step)

    def _mark_known(self, part: LogPart, root: bytes) -> LogPart:
        """Mark the ballots of a part that an earlier run verified, so that only their bytes are compared again."""
        if self.journal is None:
            return part
        if self.journal.find(part.election, part.first, part.end, root) is not None:
            part = replace(part, known=True)
        begun = self.journal.find_beginning(part.election, part.first, part.end, self.reader)
        if begun is not None:
            self._beginnings[part.first] = begun
            part = replace(part, known_end=begun.end)
        return part

    def _merge_result(self, part: LogPart, root: bytes, result: PartResult, log_step: Step) -> None:
        """Add the tallies, ballot digests and findings of a verified log range to the totals; cache them if valid."""
        self._parts.append(part_name(part.first, part.end, root))
        # Ballots that are missing, or are not the logged ones, are a fault of the log.
        if result.error:
            check, subject, sentence = result.error
            log_step.fail(VerificationError(sentence, check=check, subject=subject))

        # The result leaves out the ballots that `_mark_known` marked, so their totals come from the journal.
        if begun := self._beginnings.pop(part.first, None):
            result = self._with_beginning(begun, result)
        tallies = result.numbers()
        squares = result.squares
        is_valid = not result.error and not result.findings
        has_new_entries = part.known_end < part.end
        if self.journal is not None and part.known:
            saved = self.journal.find(self.election.id, part.first, part.end, root)
            if saved is None:
                raise CouldNotCheck("A verified part was removed while in use; verify again.")
            self.resumed += 1
            tallies = tallies_of(saved.sums)
            squares = saved.squares
        elif self.journal is not None and has_new_entries and is_valid:
            self.journal.save(part, root, result)

        # SUM-1: the product over all ballots is that of the parts' products.
        for unit, tally in tallies.items():
            self.tallies[unit].add(tally, self.election.key.square)
        self._squares.add(squares)
        self._findings |= {finding.index: finding for finding in result.findings}
        self.progress("ballots", part.end, self.reader.checkpoint.size)

    def _with_beginning(self, begun: VerifiedPart, rest: PartResult) -> PartResult:
        """Join the saved result for a range's beginning and the new one for its rest."""
        tallies = tallies_of(begun.sums)
        for unit, tally in rest.numbers().items():
            tallies.setdefault(unit, UnitTally()).add(tally, self.election.key.square)
        return replace(
            rest, tallies=plain_tallies(self.election, tallies), squares=begun.squares + rest.squares
        )

    def _update_cache(self, *, clean: bool) -> None:
        """Cache the result if the log verified without findings; otherwise discard the saved partial results."""
        if self.journal is None:
            return
        if not clean:
            self.journal.forget()
            return
        with suppress(EncodingError):  # impossible weights are not certified
            self.journal.certify(
                Certificate.make(
                    software=self.journal.certificates.software,
                    election=self.election.id,
                    size=self._last.size,
                    root=self._last.root,
                    phase=self._last.phase,
                    entries=tuple(self.files),
                    sums=unit_sums(self.tallies, self.election.key.parameters.ciphertext_bytes),
                    parts=tuple(self._parts),
                ),
                self.reader,
            )


def _file_entries(bundle: Bundle) -> list[FileEntry]:
    """Return the entries of a bundle that are not ballots."""
    return [
        FileEntry.make(index=index, kind=entry.kind, digest=entry.digest)
        for index, entry in enumerate(bundle.entries, bundle.first)
        if entry.kind != Kind.BALLOT
    ]


class DuplicateFinder:
    """Collects the ciphertext digests of a log's ballots to find duplicates, in a temporary file if there are many.

    Args:
        earlier: Yields the digests of ballots that an earlier run verified.
        spill: False keeps everything in memory.
    """

    def __init__(self, earlier: Callable[[], Iterable[bytes]] = tuple, *, spill: bool = True) -> None:
        self._earlier = earlier
        max_size = _SQUARES_IN_MEMORY if spill else _NEVER_SPILL
        self._file = SpooledTemporaryFile(max_size=max_size)  # noqa: SIM115 - closed by __exit__
        self._lengths: list[int] = []

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self._file.close()

    def add(self, squares: bytes) -> None:
        """Add the log indices and ciphertext digests of the ballots in one range of the log."""
        self._file.write(squares)
        self._lengths.append(len(squares))

    def __iter__(self) -> Iterator[bytes]:
        yield from self._earlier()
        self._file.seek(0)
        for length in self._lengths:
            yield self._file.read(length)

    def duplicates(self) -> Iterator[BallotFinding]:
        """Yield a finding for each ballot that duplicates an earlier one, in bounded memory.

        Spec: BAL-4
        """
        if any(self._lengths):  # otherwise there are no new ballots since the last comparison
            yield from find_duplicates(self.__iter__)
