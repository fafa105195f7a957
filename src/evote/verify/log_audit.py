# SPDX-License-Identifier: GPL-3.0-or-later
"""One pass over the log, checking entries and tiles here and handing the ballots to the engine in parts.

Spec: BRD, BAL, SEL, SUM-1
"""

from __future__ import annotations

from collections.abc import Callable, Iterator
from contextlib import suppress
from dataclasses import dataclass, field

from evote.board.log_reader import Bundle, LogPrefix, LogReader
from evote.errors import REFUSALS, CouldNotCheck, EncodingError, VerificationError
from evote.phrases import Phrase
from evote.protocol.ballots import BallotFinding
from evote.protocol.unit_tally import Tallies, empty_tallies
from evote.record.election import PublicElection
from evote.record.log_entry import Kind
from evote.storage.location import StoragePath
from evote.verify.parallel.cache import (
    Certificate,
    FileEntry,
    PartJournal,
    VerificationCache,
    part_name,
    tallies_of,
    unit_sums,
)
from evote.verify.parallel.duplicates import DuplicateFinder
from evote.verify.parallel.engine import Engine, PartQueue
from evote.verify.parallel.work_units import BundlePart, LogPart, PartResult
from evote.verify.report import Report, Step

Progress = Callable[[str, int, int], None]
"""Called with (what, done, total)."""


@dataclass(slots=True)
class LogAudit:
    """A pass over a log, and its results.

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
    _last: LogPrefix = field(default_factory=LogPrefix)

    def run(self, log_step: Step, ballot_step: Step) -> None:
        """Read the log once; findings go into the two steps."""
        self.tallies = empty_tallies(self.election)
        if self.certificate is not None:
            self._take_up(self.certificate)
        self.engine = self.engine.for_entries(self.reader.checkpoint.size - self._last.size)
        queue = PartQueue(self.engine, self.election)
        with DuplicateFinder(self._earlier_squares) as self._squares:
            with log_step.finding("checkpoint"):
                self._hand_out(queue, log_step, ballot_step)
            for done in queue.drain():
                self._take(*done, log_step)
            self._findings |= {one.index: one for one in self._squares.duplicates()}
        self.redone = queue.redone
        for _, one in sorted(self._findings.items()):  # a duplicate is reported only as such
            ballot_step.fail(VerificationError(one.phrase, check=one.check, subject=f"ballot {one.index}"))
        self._conclude(clean=not log_step.failures and not ballot_step.failures)

    def _earlier_squares(self) -> Iterator[bytes]:
        if self.certificates is not None and self.certificate is not None:
            yield from self.certificates.squares(self.certificate)

    @property
    def closing_size(self) -> int:
        """Size of the log right after `close`; 0 without one."""
        return next((one.index + 1 for one in self.files if one.kind == Kind.CLOSE), 0)

    def add_notes(self, report: Report) -> None:
        """Note reused work, conflicts with earlier runs, and parts that had to be redone."""
        if self.certificate is not None:
            report.note(
                "Keys, drill and the first {size} entries were verified before: your own certificate, root {root}.",
                size=self.certificate.size,
                root=self.certificate.root.hex()[:16],
            )
        try:
            if self.certificates and (other := self.certificates.fork(self.election.id, self.reader)):
                report.note(
                    "You have verified ANOTHER HISTORY of this log before: {size} entries with root {root}. The log's "
                    "key has signed both; keep both records.",
                    size=other.size,
                    root=other.root.hex()[:16],
                )
        except CouldNotCheck as error:
            report.note("It could not be checked against what you verified before: {error}", error=error)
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

    def _take_up(self, certificate: Certificate) -> None:
        """Resume from a certificate."""
        for unit, tally in tallies_of(certificate.sums).items():
            self.tallies[unit].add(tally, self.election.key.square)
        self.files += certificate.entries
        self._parts += certificate.parts
        self._last = certificate.prefix

    def _hand_out(self, queue: PartQueue, log_step: Step, ballot_step: Step) -> None:
        """Read the entries and submit them in parts."""
        size, left = self.reader.checkpoint.size, self.journal.ends() if self.journal else {}
        usual = self.engine.part_entries(size - self._last.size)
        held: list[Bundle] = []
        try:
            for bundle in self.reader.bundles(self._last):
                log_step.count += len(bundle.entries)
                ballot_step.count += sum(entry.kind == Kind.BALLOT for entry in bundle.entries)
                self.files += [
                    FileEntry.make(index=index, kind=entry.kind, digest=entry.digest)
                    for index, entry in enumerate(bundle.entries, bundle.first)
                    if entry.kind != Kind.BALLOT
                ]
                self._last = LogPrefix(bundle.end, bundle.root, bundle.phase)
                held.append(bundle)
                first = held[0].first
                if bundle.end - first >= usual or bundle.end in (left.get(first), *left):
                    ready, held = held, []
                    self._submit(queue, ready, log_step)
        except REFUSALS:  # still verify the entries before the fault
            if held:
                self._submit(queue, held, log_step)
            raise
        if held:
            self._submit(queue, held, log_step)

    def _submit(self, queue: PartQueue, held: list[Bundle], log_step: Step) -> None:
        root = held[-1].root
        bundles = tuple(
            BundlePart(one.number, one.width, one.first, tuple(entry.ballot_digest for entry in one.entries))
            for one in held
        )
        kept = self.journal and self.journal.find(self.election.id, held[0].first, held[-1].end, root)
        folder = self.reader.folder
        source = folder if isinstance(folder, StoragePath) else str(folder)
        part = LogPart(source, self.election.id, bundles, known=kept is not None)
        for done in queue.submit(part, root):
            self._take(*done, log_step)

    def _take(self, part: LogPart, root: bytes, result: PartResult, log_step: Step) -> None:
        """Merge the result of a part."""
        self._parts.append(part_name(part.first, part.end, root))
        if result.error:
            check, subject, sentence = result.error
            log_step.fail(VerificationError(sentence, check=check, subject=subject))
        tallies, squares = result.numbers(), result.squares
        if part.known and self.journal is not None:
            kept = self.journal.find(self.election.id, part.first, part.end, root)
            if kept is None:
                raise CouldNotCheck("A verified part was removed while in use; verify again.")
            self.resumed += 1
            tallies, squares = tallies_of(kept.sums), kept.squares
        elif self.journal is not None and not result.error and not result.findings:
            self.journal.save(part, root, result)
        for unit, tally in tallies.items():
            self.tallies[unit].add(tally, self.election.key.square)
        self._squares.add(squares)
        self._findings |= {one.index: one for one in result.findings}
        self.progress("ballots", part.end, self.reader.checkpoint.size)

    def _conclude(self, *, clean: bool) -> None:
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
