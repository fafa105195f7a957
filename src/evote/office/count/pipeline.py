# SPDX-License-Identifier: GPL-3.0-or-later
"""The tally in an election folder: sums, shares from the inbox, openings, outcome, end.

Each stage (sums, shares, results, end) is logged in one append. An interrupted run resumes after the last logged stage
and rewrites the files of any later one.

Spec: SUM-3, SHR, RES, SEA, MIN, END
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from typing import Generic

from evote.board import Entry, Kind, write_durably
from evote.board.damage_check import restore_signed_file
from evote.board.log_writer import open_log
from evote.board.operations_journal import Journal, publish_events
from evote.board.pending_acts import MINUTES, ActsFolder
from evote.board.record_folder import ElectionFolder, RecordFolder
from evote.board.trustee_inbox import post, share_name
from evote.board.witness.collector import cosign_published
from evote.clock import Clock, system_clock
from evote.encoding import Document
from evote.errors import REFUSALS, EvoteError, StateError, VerificationError
from evote.notices import notice
from evote.office.count.decryption_shares import logged_shares, read_posted_shares
from evote.office.count.minutes import adopt_minutes
from evote.office.count.share_destruction import read_destructions
from evote.office.count.share_usage import FileShareUsageLog
from evote.office.count.ties import decide_contests
from evote.phrases import Joined, Phrase
from evote.protocol.counts import count_contests, opened_in_full, verify_counters
from evote.protocol.minutes import MinutesContext, derive_minutes, key_holders
from evote.protocol.sums import VerifiedClosing, needs_opening
from evote.record import layout
from evote.record.acts import End
from evote.record.events import Operation
from evote.record.key_share import KeyShare
from evote.record.quorum import describe_need
from evote.record.tally import AnyOutcome, DecryptionShare, Machine, Result, outcome_kind
from evote.storage.files import checkpoint_lock, remove_tree
from evote.storage.location import Location, LocationT_co
from evote.storage.permissions import protect
from evote.tally.combine import open_sum
from evote.tally.decrypt import decrypt_sums
from evote.verify.audit import verify_closing
from evote.verify.log_audit import Progress
from evote.verify.options import VerifyOptions
from evote.verify.tally_files import committed_files


@dataclass(slots=True)
class Outcome(Generic[LocationT_co]):
    """The result of a count; true only once it has `ended`.

    Attributes:
        seats: Votes, seats and elected candidates, by contest id; see their `questions`.
        results: The opened sums, by group of counting units.
        refused: One sentence for each posted file that was wrong.
        ended: Whether the minutes are adopted and the log has ended.
        unsigned: Who must still sign the minutes (ACT-8), or None.
        unlogged: Why the log could not be written (RES-5), or None.
        folder: Where the results are.
    """

    folder: LocationT_co
    ended: bool
    unsigned: StateError | None = None
    results: dict[str, Result] = field(default_factory=dict)
    seats: dict[str, AnyOutcome] = field(default_factory=dict)
    refused: list[Phrase] = field(default_factory=list)
    unlogged: EvoteError | None = None

    def __bool__(self) -> bool:
        return self.ended


class _Stages:
    """The log after its closing, stage by stage."""

    def __init__(self, directory: Location, closing: VerifiedClosing, clock: Clock) -> None:
        self._clock = clock
        self.record = ElectionFolder(directory).record
        self._private = ElectionFolder(directory).private
        self._directory = directory
        self._start = closing.point.size

    def done(self, kind: Kind) -> set[bytes]:
        """Return the digests of the log's entries of a kind."""
        with open_log(self._directory) as log:
            return {entry.digest for entry in log.entries(self._start, log.size) if entry.kind == kind}

    def publish(self, kind: Kind, documents: Mapping[str, Document]) -> None:
        """Write a stage's files and log them in one append; if they are already logged, repair the files.

        Spec: ANS-4
        """
        with open_log(self._directory) as log:
            if logged := {entry.digest for entry in log.entries(self._start, log.size) if entry.kind == kind}:
                for name, document in documents.items():
                    if document.digest() in logged:
                        restore_signed_file(self.record.path, name, document.to_bytes())
                return
            for folder in {name.split("/")[0] for name in documents if "/" in name}:
                remove_tree(self.record.path / folder)
            files = [self.record.write(name, document) for name, document in documents.items()]
            log.append([(Entry.of(kind, data), b"") for data in files])

    def note(self, operation: Operation, actor: str, detail: str) -> None:
        """Record an operation, once, in the journal and in the log."""
        journal = Journal(self._private)
        journal.record(operation, actor=actor, now=self._clock(), detail=detail, once=True)
        with open_log(self._directory) as log:
            publish_events(self.record, journal, log)


def _settle(directory: Location) -> EvoteError | None:
    """Complete or discard a log write left by an interrupted run.

    Returns:
        Why the log is unwritable (its key or state is lost, damaged or restored from a backup), or None.

    Raises:
        StateError: Another process is writing the log (BRD-17), or the closing was interrupted (ACT-5).

    Spec: RES-5
    """
    private, record = ElectionFolder(directory).private, ElectionFolder(directory).record
    protect(private)
    try:
        with open_log(directory) as log:
            publish_events(record, Journal(private), log)
    except REFUSALS as error:
        if error.check == "BRD-17":
            raise
        return error
    if record.has(layout.CLOSE) and not record.has(layout.CLOSING_CHECKPOINT):
        raise StateError(
            "The closing was interrupted; run it again: evote close {folder}", folder=directory, check="ACT-5"
        )
    return None


def _sum_files(closing: VerifiedClosing) -> dict[str, Document]:
    return {layout.sum_path(unit): total for unit, total in closing.sums.items()}


def _share_files(shares: Sequence[DecryptionShare]) -> dict[str, Document]:
    return {layout.share_path(one.unit, one.trustee): one for one in shares}


def _publish_sums(stages: _Stages, closing: VerifiedClosing, actor: str) -> None:
    if not stages.done(Kind.SUM):
        stages.note("tally-started", actor, f"Election {closing.election.id.hex()[:16]}.")
    stages.publish(Kind.SUM, _sum_files(closing))


def start_tally(
    directory: Location,
    progress: Progress,
    means: VerifyOptions | None = None,
    *,
    actor: str = "service",
    clock: Clock = system_clock,
) -> VerifiedClosing:
    """Verify the record up to its closing and publish the sums that the sealed plan opens.

    Raises:
        VerificationError: The record is invalid, or the vote is not closed.
        StateError: The log is unwritable; the count can proceed without it (RES-5).

    Spec: SUM-1 to SUM-3, RES-5
    """
    unlogged = _settle(directory)
    closing = _verify_closing(directory, progress, means)
    if unlogged is not None:
        raise StateError(
            "The sums cannot be published: {reason} The count can do without: have trustees run 'evote "
            "tally decrypt', then run 'evote tally finish'.",
            reason=unlogged,
            check=unlogged.check,
        )
    _publish_sums(_Stages(directory, closing, clock), closing, actor)
    return closing


def machine_in_use(directory: Location, mode: str, *, common: bool) -> Machine:
    """Return the kind of machine to declare in a decryption share.

    `common` means that the bureau lets several trustees decrypt here. Without it, the office's machine (the one with
    `private/`) raises `StateError` in REAL mode.

    Spec: SHR-7
    """
    at_office = ElectionFolder(directory).is_office
    if at_office and mode == "REAL" and not common:
        raise StateError(
            "This is the office's machine. Each trustee decrypts on their own machine, with what evote export wrote; "
            "if the bureau decides that everyone uses this one, add --common-machine: the minutes will record this.",
            check="SHR-7",
        )
    return "common" if common or at_office else "own"


def post_decryption_shares(
    directory: Location,
    closing: VerifiedClosing,
    share: KeyShare,
    memory: FileShareUsageLog,
    now: float,
    *,
    common: bool = False,
    out: Location | None = None,
) -> tuple[DecryptionShare, ...]:
    """Compute a trustee's decryption shares and post them; see `decrypt_sums` and `machine_in_use` for errors.

    Args:
        directory: The election folder, or a copy with `record/` only.
        closing: Fresh from `verify_closing` on this machine.
        share: Secret.
        out: Where to post if the folder is read-only.

    Spec: SHR-1, SHR-5, SHR-7
    """
    machine = machine_in_use(directory, closing.election.manifest.mode, common=common)
    made = decrypt_sums(closing, share, memory, now, machine)
    for one in made:
        post(out or directory, share.trustee.id, share_name(one.unit), one)
    return made


def _verify_quorum(
    closing: VerifiedClosing, shares: Sequence[DecryptionShare], refused: Sequence[Phrase]
) -> None:
    keys = closing.election.keys
    for unit, total in closing.sums.items():
        given = [share.trustee for share in shares if share.unit == unit]
        if needs_opening(total) and (need := describe_need(keys, given)):
            wrong = Phrase(" Refused: {sentences}.", sentences=Joined("; ", refused)) if refused else ""
            raise StateError(
                "Still needed: {need}.{wrong}", need=need, wrong=wrong, check="RES-3", subject=unit
            )


def finish_tally(
    directory: Location,
    progress: Progress,
    means: VerifyOptions | None = None,
    *,
    actor: str = "service",
    signed: bool = False,
    remarks: str | None = None,
    clock: Clock = system_clock,
) -> Outcome[Location]:
    """Check the shares in the inbox, open the sums, write the outcome; once the minutes are adopted, end the log.

    In REAL mode, or with `signed`, the results are published but the log ends only on a later run, after a lawful
    quorum has signed the minutes. If the log is unwritable, the results go to `opened/` and the log is not ended.

    Args:
        remarks: Observations and complaints for the minutes; None keeps those last proposed.
        clock: Dates the minutes and the operations.

    Raises:
        StateError: There is no lawful quorum yet (RES-3), a tie needs a drawing of lots (SEA-6), or the remarks differ
            from those already signed (ACT-8).
        VerificationError: The record is invalid.

    Spec: SHR, RES, SEA, MIN, END
    """
    unlogged = _settle(directory)
    closing = _verify_closing(directory, progress, means)
    if unlogged is not None:
        return _open_without_log(directory, closing, unlogged)
    stages = _Stages(directory, closing, clock)
    if stages.done(Kind.END):
        ActsFolder(directory).clear(MINUTES)
        _mend_count(directory, stages, closing)
        return _read_outcome(stages.record, closing)
    _publish_sums(stages, closing, actor)
    if logged := stages.done(Kind.SHARE):
        shares = logged_shares(directory, closing, logged)
        refused: list[Phrase] = []
    else:
        shares, refused = read_posted_shares(directory, closing)
        _verify_quorum(closing, shares, refused)
    outcome = Outcome(stages.record.path, ended=False, refused=refused)
    documents = _derive(directory, closing, shares, outcome)
    stages.publish(Kind.SHARE, _share_files(shares))
    stages.publish(Kind.RESULT, {layout.result_path(unit): one for unit, one in outcome.results.items()})
    for name, document in documents.items():
        stages.record.write(name, document)
    try:
        act = adopt_minutes(directory, closing, clock(), signed=signed, remarks=remarks)
    except StateError as error:
        if error.subject != MINUTES:
            raise
        outcome.unsigned = error
        return outcome
    _end_log(directory, stages, closing, act, actor, outcome)
    return outcome


def _end_log(
    directory: Location,
    stages: _Stages,
    closing: VerifiedClosing,
    act: Document,
    actor: str,
    outcome: Outcome[Location],
) -> None:
    """Publish the adopted minutes, the statements of destruction and the last entry."""
    stages.record.write(layout.MINUTES, act)
    destroyed, wrong = read_destructions(directory, closing.election)
    outcome.refused += wrong
    for statement in destroyed:
        stages.record.write(layout.destruction_path(statement.trustee), statement)
        stages.note("share-destroyed", actor, statement.trustee)
    stages.note("tally-finished", actor, f"Election {closing.election.id.hex()[:16]}.")
    with checkpoint_lock(
        ElectionFolder(directory).private
    ):  # from here on no cosignature is added to checkpoints/close
        end = End.make(election=closing.election.id, files=committed_files(stages.record))
        stages.record.write(layout.END, end)
    stages.publish(Kind.END, {layout.END: end})
    cosign_published(stages.record, closing.election, ElectionFolder(directory).private)
    ActsFolder(directory).clear(MINUTES)
    outcome.ended = True


def _mend_count(directory: Location, stages: _Stages, closing: VerifiedClosing) -> None:
    """Rewrite any damaged sums, shares and results of an ended record.

    Spec: ANS-4
    """
    with suppress(*REFUSALS):  # verification reports any remaining damage
        stages.publish(Kind.SUM, _sum_files(closing))
        shares = logged_shares(directory, closing, stages.done(Kind.SHARE))
        stages.publish(Kind.SHARE, _share_files(shares))
        for unit, total in closing.sums.items():
            result = open_sum(closing.election, total, [one for one in shares if one.unit == unit])
            stages.publish(Kind.RESULT, {layout.result_path(unit): result})


def _verify_closing(directory: Location, progress: Progress, means: VerifyOptions | None) -> VerifiedClosing:
    try:
        return verify_closing(ElectionFolder(directory).record.path, progress=progress, means=means)
    except VerificationError as error:
        if error.subject.startswith(("tile/", "ballots/", "events/")):
            notice("The office may be able to rewrite that file: evote integrity {folder}", folder=directory)
        raise


def _derive(
    directory: Location,
    closing: VerifiedClosing,
    shares: Sequence[DecryptionShare],
    outcome: Outcome[Location],
) -> dict[str, Document]:
    """Open every sum, fill the outcome, and return drawings of lots, seats and minutes by file name."""
    election = closing.election
    for unit, total in closing.sums.items():
        outcome.results[unit] = open_sum(election, total, [share for share in shares if share.unit == unit])
    holders = key_holders(election, shares)
    course = MinutesContext(closing.opening, closing.closing, closing.point, holders)
    for group in opened_in_full(election, closing.sums, outcome.results):
        verify_counters(election, group, outcome.results)
    counts = count_contests(election, closing.sums, outcome.results)
    outcome.seats, drawings = decide_contests(directory, election, counts)
    documents: dict[str, Document] = {layout.lots_path(name): one for name, one in drawings.items()}
    for contest in election.manifest.contests:
        seats = outcome.seats[contest.id]
        documents[layout.seats_path(contest.id)] = seats
        documents[layout.minutes_path(contest.id)] = derive_minutes(election, contest, course, seats)
    return documents


def _read_outcome(record: RecordFolder, closing: VerifiedClosing) -> Outcome[Location]:
    return Outcome(
        record.path,
        ended=True,
        results={unit: record.read(layout.result_path(unit), Result) for unit in closing.sums},
        seats={
            contest.id: record.read(layout.seats_path(contest.id), outcome_kind(contest))
            for contest in closing.election.manifest.contests
        },
    )


def _open_without_log(
    directory: Location, closing: VerifiedClosing, unlogged: EvoteError
) -> Outcome[Location]:
    """Open the box into `opened/`, unless the log has ended.

    Spec: RES-5
    """
    record = ElectionFolder(directory).record
    if any(entry.kind == Kind.END for _, entry in record.log(closing.election).entries()):
        return _read_outcome(record, closing)
    shares, refused = read_posted_shares(directory, closing)
    _verify_quorum(closing, shares, refused)
    outcome = Outcome(directory / layout.OPENED, ended=False, refused=refused, unlogged=unlogged)
    derived = _derive(directory, closing, shares, outcome)
    results = {layout.result_path(unit): one for unit, one in outcome.results.items()}
    documents = {**_sum_files(closing), **_share_files(shares), **results, **derived}
    for name, document in documents.items():  # `fallback_count_folder` looks for the last one
        write_durably(outcome.folder / name, document.to_bytes())
    return outcome
