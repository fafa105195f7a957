# SPDX-License-Identifier: GPL-3.0-or-later
"""The count of an election folder, from the closed log to the ended one.

`start_tally` publishes the encrypted sums, the trustees post their decryption shares, and `finish_tally` does the rest.
Each opens the log's writer once, after the slow verifications, and can be run again after an interruption.

Spec: SUM-3, SHR, RES, SEA, MIN, END, ACT-8
"""

from __future__ import annotations

from collections.abc import Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from functools import partial
from typing import Generic

from evote._core.encoding.canonical_document_base import Document
from evote._core.protocol.minutes_derivation import MinutesContext, key_holders
from evote._core.protocol.paper_count import add_paper
from evote._core.protocol.record_building.acts import make_end, make_minutes_act
from evote._core.protocol.record_building.count import outcome_files, result_files, share_files, sum_files
from evote._core.protocol.sum_verification import VerifiedClosing, verify_paper_counted
from evote._core.record import paths
from evote._core.record.log_entry import Kind
from evote._core.record.sealed_election_data import verify_not_cancelled
from evote._core.record.signed_acts import MinutesAct
from evote._core.record.tally import AnyOutcome, DecryptionShare, Result, outcome_kind
from evote._internal.clock import Clock, system_clock
from evote.errors import REFUSALS, EvoteError, ProtocolError, StateError, VerificationError
from evote.notices import notice
from evote.office.ceremony.share_check_and_destruction import read_destructions
from evote.office.count.count_stage_publishing import CountLog, UnwritableLog, recovered_log
from evote.office.count.decryption_shares import (
    PostedShares,
    logged_shares,
    note_unopened,
    read_posted_shares,
    verify_quorum,
)
from evote.office.count.paper_acts import apply_paper
from evote.office.count.proposed_paper_act import with_unlogged_paper
from evote.office.count.remarks_for_minutes import Remarks
from evote.office.count.tie_break_drawing_lookup import decide_contests
from evote.phrases import Phrase
from evote.storage.election.acts_awaiting_signatures import MINUTES, ActsFolder
from evote.storage.election.operations_journal import SERVICE, election_detail
from evote.storage.election.record_folder import ElectionFolder, RecordFolder
from evote.storage.election.restore_marker import verify_not_halted
from evote.storage.election.witness.client import cosign_published
from evote.storage.file_location_type import Location, LocationT_co
from evote.storage.files import checkpoint_lock, is_folder, write_durably
from evote.storage.private_folder_permissions import protect
from evote.tally.combine import open_sum, open_with_verified_shares
from evote.verify.audit import verify_closing
from evote.verify.file_inventory import file_digest
from evote.verify.log_audit import Progress
from evote.verify.options_and_state import VerifyOptions
from evote.verify.tally_checks import verify_minutes_act


@dataclass(slots=True)
class Outcome(Generic[LocationT_co]):
    """The result of counting an election; it is truthy only once the minutes are adopted and the log has `ended`.

    Attributes:
        seats: Votes, seats and elected candidates, by contest id; see their `questions`. One that is `withheld` was
            not counted, and reads as zero votes.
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


def start_tally(
    directory: Location,
    progress: Progress,
    means: VerifyOptions | None = None,
    *,
    actor: str = SERVICE,
    signed: bool = False,
    clock: Clock = system_clock,
) -> VerifiedClosing:
    """Start the count: verify the public record up to the closing of the vote, and publish the encrypted sums.

    The sealed counting plan determines which sums are made.

    Raises:
        VerificationError: The record is invalid, or the vote is not closed.
        StateError: The log is unwritable; the count can proceed without it (RES-5).

    Spec: SUM-1 to SUM-3, RES-5
    """
    folder = ElectionFolder(directory)
    verify_not_halted(directory)
    with suppress(UnwritableLog):  # reported below
        apply_paper(directory, actor=actor, now=clock(), signed=signed)
    closing = _verify_closing(folder, progress, means)
    verify_not_cancelled(closing.election)
    try:
        with recovered_log(folder) as writer:
            _publish_sums(CountLog(folder, writer, closing.point.size, actor, clock), closing)
    except UnwritableLog as unwritable:
        raise StateError(
            "The sums cannot be published: {reason} The count can do without: have trustees run 'evote "
            "tally decrypt DIR --share FILE', then run 'evote tally finish DIR'.",
            reason=unwritable.reason,
            check=unwritable.reason.check,
        ) from None
    return closing


def finish_tally(
    directory: Location,
    progress: Progress,
    means: VerifyOptions | None = None,
    *,
    actor: str = SERVICE,
    signed: bool = False,
    remarks: str | None = None,
    clock: Clock = system_clock,
) -> Outcome[Location]:
    """Finish the count: verify the trustees' decryption shares, decrypt the sums, and publish the outcome.

    Once the minutes are adopted, the public log is ended.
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
    folder = ElectionFolder(directory)
    record = folder.record
    verify_not_halted(directory)

    # 1. Publish any paper count, verify the record and add up the ballots.
    with suppress(UnwritableLog):  # step 3 then counts without the log
        apply_paper(directory, actor=actor, now=clock(), signed=signed)
    closing = _verify_closing(folder, progress, means)

    # 2. Verify the posted decryption shares, unless an earlier run has begun to publish them.
    posted = None if is_folder(record.path / "shares") else read_posted_shares(directory, closing)

    try:
        # 3. Open the log. Its lock is held for steps 4 to 8, which verify no ballots and wait for nobody.
        with recovered_log(folder) as writer:
            log = CountLog(folder, writer, closing.point.size, actor, clock)
            if log.logged(Kind.END):
                ActsFolder(directory).clear(MINUTES)
                _repair_ended_count(log, closing)
                return _read_outcome(record, closing)

            # 4. Publish the sums, unless `start_tally` did.
            _publish_sums(log, closing)

            # 5. Take a quorum's shares. Once some are logged, later ones must not change the minutes.
            outcome = Outcome(record.path, ended=False)
            if digests := log.logged(Kind.SHARE):
                shares = logged_shares(directory, closing, digests)
            else:
                shares, outcome.refused = posted or read_posted_shares(directory, closing)
                verify_quorum(closing, shares, outcome.refused)

            # 6. Open the sums and allocate the seats. An undecided tie stops here, before any result is public.
            derived = _derive(directory, closing, shares, outcome)

            # 7. Publish the shares, the results, and the seats and minutes that follow from them.
            log.publish(Kind.SHARE, share_files(shares))
            log.publish(Kind.RESULT, result_files(outcome.results))
            for name, document in derived.items():
                record.write(name, document)

            # 8. End the log, unless the bureau has yet to sign the minutes.
            try:
                act = adopt_minutes(directory, closing, clock(), signed=signed, remarks=remarks)
            except StateError as error:
                if error.subject != MINUTES:
                    raise
                outcome.unsigned = error
                return outcome
            outcome.refused += _end_log(log, closing, act)
    except UnwritableLog as unwritable:
        return _count_outside_record(directory, closing, posted, unwritable.reason)

    # 9. Ask the witnesses to cosign the last checkpoint, and remove the adopted proposal.
    cosign_published(record, closing.election, folder.private)
    ActsFolder(directory).clear(MINUTES)
    outcome.ended = True
    return outcome


def _verify_closing(
    folder: ElectionFolder, progress: Progress, means: VerifyOptions | None
) -> VerifiedClosing:
    """Verify the public record up to the closing of the vote; on failure, repair any interrupted write and retry."""
    protect(folder.private)
    verify = partial(verify_closing, folder.record.path, progress=progress, means=means)
    try:
        try:
            return verify()
        except EvoteError:  # a half-written log fails too; only then is the writer needed this early
            if not _recover(folder):
                raise
        return verify()
    except VerificationError as error:
        if error.subject.startswith(("tile/", "ballots/", "events/")):
            notice(
                "The office may be able to rewrite that file: evote integrity {folder}", folder=folder.path
            )
        raise


def _recover(folder: ElectionFolder) -> bool:
    """Complete or discard an interrupted log write, and tell whether that changed the record."""
    before = folder.record.head(), set(folder.record.files())
    with suppress(UnwritableLog), recovered_log(folder):
        pass
    return before != (folder.record.head(), set(folder.record.files()))


def _publish_sums(log: CountLog, closing: VerifiedClosing) -> None:
    """Publish the start of the count and the encrypted sums in the log; if already logged, repair the sums' files."""
    verify_paper_counted(closing.election, closing.paper)
    if closing.paper and (
        len(log.logged(Kind.PAPER)) != len(closing.paper) or ActsFolder(log.folder.path).paper_proposal()
    ):
        raise StateError("A correction of the paper count has just been entered; count again.", check="PAP-3")
    if not log.logged(Kind.RESULT):
        log.record_other_software(closing.election)
    if not log.logged(Kind.SUM):
        log.record_operation("tally-started", election_detail(closing.election.id))
    log.publish(Kind.SUM, sum_files(closing.sums))


def _end_log(log: CountLog, closing: VerifiedClosing, minutes: Document) -> list[Phrase]:
    """Publish the adopted minutes, the statements that key shares were destroyed, and the public log's last entry.

    Return a message for each statement that was refused.
    """
    record = log.folder.record
    record.write(paths.MINUTES, minutes)
    statements, refused = read_destructions(log.folder.path, closing.election)
    for statement in statements:
        record.write(paths.destruction_path(statement.trustee), statement)
        log.record_operation("share-destroyed", statement.trustee)
    log.record_operation("tally-finished", election_detail(closing.election.id))
    # `end.json` fixes the digest of checkpoints/close, so no cosignature may be added to it meanwhile.
    with checkpoint_lock(log.folder.private):
        end = make_end(closing.election, record.files(), partial(file_digest, record))
        record.write(paths.END, end)
    log.publish(Kind.END, {paths.END: end})
    return refused


def _repair_ended_count(log: CountLog, closing: VerifiedClosing) -> None:
    """Rewrite any damaged files of encrypted sums, decryption shares and results in a finished election's record.

    Spec: ANS-4
    """
    with suppress(*REFUSALS):  # verification reports any remaining damage
        log.publish(Kind.SUM, sum_files(closing.sums))
        shares = logged_shares(log.folder.path, closing, log.logged(Kind.SHARE))
        log.publish(Kind.SHARE, share_files(shares))
        for unit, total in closing.sums.items():
            result = open_sum(closing.election, total, [share for share in shares if share.unit == unit])
            log.publish(Kind.RESULT, result_files({unit: result}))


def _derive(
    directory: Location,
    closing: VerifiedClosing,
    shares: Sequence[DecryptionShare],
    outcome: Outcome[Location],
) -> dict[str, Document]:
    """Decrypt every sum and allocate the seats into `outcome`; return the documents to publish, by file name.

    They are the tie-break drawings, the seat allocations and the minutes.
    """
    election = closing.election
    try:
        tally = open_with_verified_shares(closing, shares)
    except ProtocolError as error:
        if error.check == "OPN-2":
            note_unopened(directory, shares)
        raise
    outcome.results = dict(tally.openings)
    holders = key_holders(election, shares)
    counts = add_paper(tally.counts, closing.paper[-1]) if closing.paper else tally.counts
    course = MinutesContext(closing.opening, closing.closing, closing.point, holders, closing.paper, counts)
    outcome.seats, drawings = decide_contests(directory, election, counts)
    return outcome_files(election, course, outcome.seats, drawings)


def _read_outcome(record: RecordFolder, closing: VerifiedClosing) -> Outcome[Location]:
    """Read the decrypted results and the seat allocations from a finished election's public record."""
    return Outcome(
        record.path,
        ended=True,
        results={unit: record.read(paths.result_path(unit), Result) for unit in closing.sums},
        seats={
            contest.id: record.read(paths.seats_path(contest.id), outcome_kind(contest))
            for contest in closing.election.manifest.contests
        },
    )


def _count_outside_record(
    directory: Location, closing: VerifiedClosing, posted: PostedShares | None, unlogged: EvoteError
) -> Outcome[Location]:
    """Count the votes when the public log is unwritable, writing the results to `opened/` instead of the record.

    If the log has already ended, read the results from the record.

    Spec: RES-5
    """
    record = ElectionFolder(directory).record
    if any(entry.kind == Kind.END for _, entry in record.log(closing.election).entries()):
        return _read_outcome(record, closing)
    shares, refused = posted or read_posted_shares(directory, closing)
    if not shares:  # only trustees who dispute a cancellation count after it
        verify_not_cancelled(closing.election)
    closing = with_unlogged_paper(directory, closing)
    verify_paper_counted(closing.election, closing.paper)
    verify_quorum(closing, shares, refused)
    outcome = Outcome(directory / paths.OPENED, ended=False, refused=refused, unlogged=unlogged)
    derived = _derive(directory, closing, shares, outcome)
    paper = {paths.paper_path(act.number): act for act in closing.paper}
    documents = {
        **paper,
        **sum_files(closing.sums),
        **share_files(shares),
        **result_files(outcome.results),
        **derived,
    }
    for name, document in documents.items():  # `fallback_count_folder` looks for the last one
        write_durably(outcome.folder / name, document.to_bytes())
    return outcome


def adopt_minutes(
    directory: Location, closing: VerifiedClosing, now: float, *, signed: bool, remarks: str | None
) -> MinutesAct:
    """Propose that the bureau adopt the published minutes; return that act once a lawful quorum has signed it.

    It is returned unsigned if it needs no signatures; see `ActsFolder.needs_signatures`.

    Args:
        signed: Require signatures in TEST mode too.
        remarks: None keeps those of the pending or withdrawn act.

    Raises:
        StateError: Signatures are missing (`subject` is "minutes"), or different minutes or remarks were signed.

    Spec: MIN-2, ACT-8
    """
    acts, election = ActsFolder(directory), closing.election
    if acts.record.has(paths.MINUTES):  # interrupted before the end
        act = acts.record.read(paths.MINUTES, MinutesAct)
        verify_minutes_act(acts.record, election, closing.closing, act)
        return act
    pending = acts.read(MINUTES, MinutesAct) if acts.has(MINUTES) else None
    remarks = Remarks(directory).proposed() if remarks is None else remarks
    act = make_minutes_act(election, closing.closing, now, partial(file_digest, acts.record), remarks)
    act = acts.first_not_withdrawn(MINUTES, lambda time: act.replace(time=time), act.time)
    if not acts.needs_signatures(MINUTES, election.manifest.mode, requested=signed):
        return act
    if pending is None or pending.replace(time=act.time, signatures=()) != act:
        if pending is not None and acts.is_signed(MINUTES, election.keys):
            raise StateError(
                "Somebody has signed the minutes with different observations or figures. To change them, "
                "withdraw them first: evote withdraw {directory} minutes",
                directory=directory,
                check="ACT-8",
            )
        acts.propose(MINUTES, act)
    acts.require(MINUTES, election.keys)
    return acts.read(MINUTES, MinutesAct)
