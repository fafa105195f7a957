# SPDX-License-Identifier: GPL-3.0-or-later
"""Appending the stages of a count to the log: sums, decryption shares, results, end.

A stage's files are written first and then logged in one append, so an interrupted count resumes after the last logged
stage and rewrites the files of any later one.

Spec: SUM-3, RES-5, ANS-4
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass

from evote._core.encoding.canonical_document_base import Document
from evote._core.record import paths
from evote._core.record.log_entry import Entry, Kind
from evote._core.record.operations_audit_log import Operation
from evote._core.record.sealed_election_data import PublicElection, verify_not_cancelled
from evote._internal.clock import Clock
from evote.errors import REFUSALS, EvoteError, StateError
from evote.office.box import locks
from evote.office.box.other_software import record_other_software
from evote.storage.election.file_repair import restore_signed_file
from evote.storage.election.log_writer import LogWriter, open_log
from evote.storage.election.operations_journal import Journal, publish_events
from evote.storage.election.record_folder import ElectionFolder
from evote.storage.files import remove_tree


class UnwritableLog(Exception):
    """The public log cannot be appended to: its key, state or journal is lost, damaged or out of date (RES-5).

    They are out of date when restored from a backup. `reason` gives the cause.
    """

    def __init__(self, reason: EvoteError) -> None:
        self.reason = reason


@contextmanager
def recovered_log(folder: ElectionFolder) -> Iterator[LogWriter]:
    """Yield a writer for the public log, after completing or discarding any write that a crash interrupted.

    Raises:
        UnwritableLog: The count can only be made outside the record.
        StateError: Another process is writing the log (BRD-17), or the closing was interrupted (ACT-5).
    """
    with ExitStack() as held:
        try:
            if folder.is_office:  # `evote status` and the server then wait for the writer, instead of failing
                held.enter_context(locks.sequencer_lock(folder.private))
            writer = held.enter_context(open_log(folder.path))
            publish_events(folder.record, Journal(folder.private), writer)
            if folder.record.is_cancelled():
                verify_not_cancelled(folder.election())
        except REFUSALS as error:
            if error.check == "BRD-17":
                raise
            raise UnwritableLog(error) from None
        if folder.record.has(paths.CLOSE) and not folder.record.has(paths.CLOSING_CHECKPOINT):
            raise StateError(
                "The closing was interrupted; run it again: evote close {folder}",
                folder=folder.path,
                check="ACT-5",
            )
        yield writer


@dataclass(frozen=True, slots=True)
class CountLog:
    """Reads and appends the count's entries in the public log, which follow the closing of the vote.

    Attributes:
        closing_size: The number of entries up to the closing.
        actor: Who counts; published in the log of operations.
        clock: Dates the operations.
    """

    folder: ElectionFolder
    writer: LogWriter
    closing_size: int
    actor: str
    clock: Clock

    def logged(self, kind: Kind) -> set[bytes]:
        """Return the digests in the count's log entries of one kind (sums, shares, results); empty if it has none."""
        entries = self.writer.entries(self.closing_size, self.writer.size)
        return {entry.digest for entry in entries if entry.kind == kind}

    def publish(self, kind: Kind, documents: Mapping[str, Document]) -> None:
        """Write the files of one stage of the count (sums, shares or results) and add them to the public log at once.

        If they are already logged, only repair the files.

        Spec: ANS-4
        """
        record = self.folder.record
        if logged := self.logged(kind):
            for name, document in documents.items():
                if document.digest() in logged:
                    restore_signed_file(record.path, name, document.to_bytes())
            return
        for subfolder in {name.split("/")[0] for name in documents if "/" in name}:
            remove_tree(record.path / subfolder)  # an interrupted run may have used other trustees' shares
        files = [record.write(name, document) for name, document in documents.items()]
        self.writer.append([(Entry.of(kind, data), b"") for data in files])

    def record_operation(self, operation: Operation, detail: str) -> None:
        """Record an event of the count in the private journal and in the public log, unless an earlier run did."""
        journal = Journal(self.folder.private)
        journal.record(operation, actor=self.actor, now=self.clock(), detail=detail, once=True)
        publish_events(self.folder.record, journal, self.writer)

    def record_other_software(self, election: PublicElection) -> None:
        """Publish an alert if the software that counts is not the election's, unless an earlier run did."""
        journal = Journal(self.folder.private)
        record_other_software(journal, election, "Counted", self.clock())
        publish_events(self.folder.record, journal, self.writer)
