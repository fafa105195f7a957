# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks of the bureau's signed acts (seal, opening, closing, amendments), and of the closing's turnout and checkpoint.

They belong to step 7 of verifying.md. Trustees make the same checks on an act before they sign it.

Spec: ACT
"""

from __future__ import annotations

from collections.abc import Container, Mapping, Sequence
from dataclasses import replace
from itertools import pairwise
from typing import LiteralString

from evote._core.crypto.signed_notes import NoteKey
from evote._core.crypto.signing import verify_signature
from evote._core.manifest.sealed_manifest import Manifest
from evote._core.manifest.timetable import Timetable
from evote._core.protocol.encrypted_unit_totals import UnitTally, verify_marks
from evote._core.protocol.sum_verification import ClosingPoint
from evote._core.record import paths
from evote._core.record.amendments import BEFORE_CLOSING, Amendment
from evote._core.record.log_entry import Kind
from evote._core.record.log_tiles import CHECKPOINT
from evote._core.record.sealed_election_data import PublicElection
from evote._core.record.signatures import SignedAct, verify_signed_act
from evote._core.record.signed_acts import (
    BallotsHead,
    Closing,
    ContestTurnout,
    Opening,
    RegisterAct,
    turnout_span,
)
from evote._internal.translatable_count_phrases import ballots_in_words, marks_in_words
from evote.errors import BoardInconsistency, TallyMismatch, VerificationError
from evote.storage.election.record_folder import RecordFolder
from evote.storage.election.witness.quorum import count_cosignatures, verify_cosigned
from evote.verify.report import Report, Step


def verify_bureau_signatures(election: PublicElection, act: SignedAct) -> None:
    """Check that a lawful quorum of the bureau signed an act, such as the seal or the closing of the vote.

    In a test election it may be unsigned.

    Spec: ACT-8
    """
    verify_signed_act(election.keys, act, election.manifest.mode)


def _verify_register_act(
    election: PublicElection, act: RegisterAct, scheduled: int, check: str, *, signed: bool
) -> None:
    """Check the election id, the voter register's signature and the time of the act that opens or closes the vote."""
    # The act belongs to this election.
    if act.election != election.id:
        raise VerificationError("The act belongs to another election.", check=check)

    # The register's key signed it.
    key = NoteKey.from_text(election.seal.register_key)
    verify_signature(key.public, act.register_bytes(), act.register_signature, check=check)

    # `early` tells the truth, and only a test may be early.
    is_early = act.time < scheduled
    if act.early != is_early:
        raise VerificationError("The act misstates its time.", check=check)
    if act.early and election.manifest.mode != "TEST":
        raise VerificationError("The act is dated before the sealed time.", check=check)

    # ACT-8: a quorum of the bureau signed it.
    if signed:
        verify_bureau_signatures(election, act)


def verify_opening_act(election: PublicElection, act: Opening, *, signed: bool = True) -> None:
    """Check the election id, time and signatures of the untrusted act that opens the vote (`open.json`).

    `signed` is False for a proposal.

    Spec: ACT-2, ACT-8
    """
    _verify_register_act(election, act, election.timetable.opens, "ACT-2", signed=signed)
    # ACT-2: unlike the closing, the opening has a latest time.
    if act.time > election.timetable.grace_ends:
        raise VerificationError("The vote was opened after its sealed end.", check="ACT-2")


def verify_closing_form(election: PublicElection, act: Closing, *, signed: bool = True) -> None:
    """Check what needs no ballots in the untrusted act that closes the vote (`close.json`).

    That is its signatures, time, attendance marks and turnout.

    `signed` is False for a proposal.

    Spec: ACT-3, ACT-8, ACT-9
    """
    manifest = election.manifest
    # ACT-3: the manifest's version decides the closing's.
    if act.version != manifest.closing_version:
        raise VerificationError("The closing and the manifest have different versions.", check="ACT-3")
    # ACT-3: the rules of the opening apply, with the closing time.
    _verify_register_act(election, act, election.timetable.closes, "ACT-3", signed=signed)
    # ACT-3: each unit's marks are possible for some subset of its roll.
    verify_marks(manifest, act)
    # ACT-9, PRX-4: the turnout agrees with those marks.
    verify_turnout(manifest, act)


def verify_closing_act(
    election: PublicElection,
    opening: Opening | None,
    act: Closing,
    ballots: BallotsHead | None,
    tallies: Mapping[str, UnitTally],
    *,
    signed: bool = True,
) -> None:
    """Check the untrusted act that closes the vote, including that its attendance marks match the published ballots.

    The act is `close.json`.

    Args:
        opening: `open.json`, if it could be read.
        act: Untrusted.
        ballots: The log up to its last ballot; None if an earlier step found the log or a ballot invalid.
        signed: False for a proposal.

    Raises:
        VerificationError: As `verify_closing_form`; closed before it was opened (ACT-3); turnout
            outside the hours (ACT-9).
        InvalidSignature: As `verify_closing_form`.
        BoardInconsistency: The log's ballots do not match the closing (ACT-10).
        TallyMismatch: A unit's marks and ballots differ in total (ACT-4) or for one weight (WGT-3).

    Spec: ACT-3, ACT-4, ACT-8 to ACT-10, WGT-3
    """
    verify_closing_form(election, act, signed=signed)

    if opening is not None:
        # ACT-3: the closing is not earlier than the opening.
        if act.time < opening.time:
            raise VerificationError("The vote was closed before it was opened.", check="ACT-3")
        # ACT-9: the turnout covers the whole vote.
        verify_turnout_span(election.timetable, opening, act)

    if ballots is None:  # step 5 or 6 has a finding, so the tallies may lack ballots
        return

    for marks in act.marks:
        tally = tallies[marks.unit]
        # ACT-4: the unit has as many ballots as marks, of the same total weight.
        if (marks.voters, marks.weight) != (tally.ballots, tally.weight):
            raise TallyMismatch(
                "{unit}: {marks} of weight {marks_weight}, but {ballots} of weight {weight}.",
                unit=marks.unit,
                marks=marks_in_words(marks.voters),
                marks_weight=marks.weight,
                ballots=ballots_in_words(tally.ballots),
                weight=tally.weight,
                check="ACT-4",
                subject=marks.unit,
            )
        # WGT-3: where weights are sealed, that holds for each weight.
        if marks.weights is not None and marks.voters_by_weight != tally.weights:
            raise TallyMismatch(
                "{unit}: ballots and attendance marks differ in number for some weight.",
                unit=marks.unit,
                check="WGT-3",
                subject=marks.unit,
            )

    # ACT-10: the committee signs which ballots were cast, and not just how many.
    if act.ballots != ballots:
        raise BoardInconsistency("The ballots in the log do not match the closing.", check="ACT-10")


def audit_bureau_signatures(
    election: PublicElection, acts: Mapping[str, SignedAct | None], step: Step
) -> None:
    """Check the bureau's signatures on each signed act, given by file name; None (absent or unreadable) is skipped.

    Spec: ACT-8
    """
    for name, act in acts.items():
        if act is not None:
            with step.finding(name):
                verify_bureau_signatures(election, act)


def verify_amendment_in_time(act: Amendment, logged: Container[Kind]) -> None:
    """Refuse an untrusted amendment to the election that comes too late, given the kinds of log entry before it.

    Spec: AMD-4
    """
    # AMD-4: no change of hours, suspension or resumption comes after `close`.
    if act.change.what in BEFORE_CLOSING and Kind.CLOSE in logged:
        raise VerificationError(
            "Times and suspensions cannot be changed once the vote is closed.", check="AMD-4"
        )

    # CAN-2: no `share` or `paper` comes before a cancellation.
    if act.change.what == "cancel" and Kind.SHARE in logged:
        raise VerificationError(
            "Decryption has begun, so the vote can no longer be cancelled.", check="CAN-2"
        )
    if act.change.what == "cancel" and Kind.PAPER in logged:
        raise VerificationError(
            "The paper count may be known, so the vote can no longer be cancelled.", check="CAN-2"
        )

    # AMD-4: no amendment comes after the first `result`.
    if Kind.RESULT in logged or Kind.END in logged:
        raise VerificationError("Nothing can be amended once the result is published.", check="AMD-4")


def audit_amendments(
    election: PublicElection, entries: Sequence[tuple[Kind, bytes]], step: Step
) -> PublicElection:
    """Verify the amendments in order, and return the election with only those before the first invalid one.

    `entries` holds the kind and digest of every non-ballot log entry, in order.

    Spec: ACT-7, AMD
    """
    logged = _kinds_up_to_amendments(entries)
    checks = election.course()
    valid = 0
    for number, act in enumerate(election.amendments, 1):
        with step.finding(paths.amendment_path(number)):
            # ACT-7, AMD: each `next` verifies one more amendment, against those before it.
            next(checks)
            # AMD-4, CAN-2. Step 8 reports an amendment that the log does not name.
            verify_amendment_in_time(act, logged.get(act.digest(), ()))
            valid = number
        if valid < number:  # the later ones build on it
            break
    return replace(election, amendments=election.amendments[:valid])


def _kinds_up_to_amendments(entries: Sequence[tuple[Kind, bytes]]) -> dict[bytes, set[Kind]]:
    """Map the digest of each logged amendment to the kinds of entry in the log up to its own."""
    logged: dict[bytes, set[Kind]] = {}
    seen: set[Kind] = set()
    for kind, digest in entries:
        seen.add(kind)
        if kind == Kind.AMEND:
            logged.setdefault(digest, set(seen))
    return logged


def verify_amendment_order(election: PublicElection, logged: Sequence[bytes]) -> None:
    """Raise BoardInconsistency unless the `logged` digests match the untrusted amendments, in order.

    Spec: ACT-7
    """
    if list(logged) != [amendment.digest() for amendment in election.amendments]:
        raise BoardInconsistency("The amendments, or their order, do not match the log.", check="ACT-7")


def verify_turnout(manifest: Manifest, act: Closing) -> None:
    """Check that untrusted hourly turnout has no gaps, no period with too few voters, and adds up to the attendance.

    The attendance marks must already name each counting unit once, in order.

    Spec: ACT-9
    """
    # ACT-9, "contests".
    if [turnout.contest for turnout in act.turnout] != [contest.id for contest in manifest.contests]:
        raise VerificationError("Turnout by hour must name each contest once, in order.", check="ACT-9")
    voters = {marks.unit: marks.voters for marks in act.marks}
    for turnout in act.turnout:
        # ACT-9, "contiguous" and "none too small".
        _verify_cells(turnout, manifest.counting.minimum)
        # ACT-9, "sum".
        marked = sum(voters[unit.id] for unit in manifest.units_of(turnout.contest))
        if sum(cell.voters for cell in turnout.cells) != marked:
            raise _turnout_error(
                turnout, "Turnout by hour does not add up to the number of attendance marks."
            )
        _verify_represented(manifest, turnout, marked)


def _verify_represented(manifest: Manifest, turnout: ContestTurnout, marked: int) -> None:
    """Check that the ballots cast by proxy are stated if proxies are allowed, and that holders can have cast them.

    Spec: PRX-4
    """
    limit = manifest.proxy_limit
    represented = turnout.represented

    # The number is stated if, and only if, proxies are allowed.
    if not limit:
        if represented is not None:
            raise _proxy_error(turnout)
        return
    if represented is None:
        raise _proxy_error(turnout)

    # A giver whose holder voted is marked like any voter.
    if represented > marked:
        raise _proxy_error(turnout)

    # No holder exceeds the limit. No giver holds a proxy, which bounds the number of holders.
    most_holders = manifest.voters_of(turnout.contest) - represented
    if represented > limit * most_holders:
        raise _proxy_error(turnout)


def _proxy_error(turnout: ContestTurnout) -> VerificationError:
    return VerificationError(
        "The number of ballots cast by proxy does not fit the sealed limit or the attendance.",
        check="PRX-4",
        subject=turnout.contest,
    )


def _turnout_error(turnout: ContestTurnout, sentence: LiteralString) -> VerificationError:
    return VerificationError(sentence, check="ACT-9", subject=turnout.contest)


def _verify_cells(turnout: ContestTurnout, minimum: int) -> None:
    """Check that a contest's turnout periods are consecutive and, if there are several, each has enough voters."""
    cells = turnout.cells
    if any(cell.start >= cell.end for cell in cells):
        raise _turnout_error(turnout, "Turnout by hour: a period ends before it begins.")
    if any(before.end != after.start for before, after in pairwise(cells)):
        raise _turnout_error(turnout, "Turnout by hour: its periods are not consecutive.")
    if len(cells) > 1 and any(cell.voters < minimum for cell in cells):
        raise _turnout_error(turnout, "Turnout by hour: a period has fewer voters than the sealed minimum.")


def verify_turnout_span(hours: Timetable, opening: Opening, act: Closing) -> None:
    """Check that hourly turnout runs from the opening to the closing, under the timetable in force.

    The closing must have passed `verify_turnout` and must not predate the opening.

    Spec: ACT-9
    """
    # ACT-9, "the whole vote".
    span = turnout_span(opening.time, act.time, hours.grace_ends)
    for turnout in act.turnout:
        if (turnout.cells[0].start, turnout.cells[-1].end) != span:
            raise _turnout_error(turnout, "Turnout by hour does not run from the opening to the closing.")


def audit_closing_checkpoint(
    folder: RecordFolder, election: PublicElection, point: ClosingPoint, report: Report, step: Step
) -> None:
    """Check the log checkpoint saved when the vote closed, and the witnesses' cosignatures on it.

    Their quorum is required from the stage "closed" on, except to end a cancelled vote.

    Spec: ACT-5, ACT-6, WIT-3
    """
    # ACT-5: it is the log's checkpoint at the entry `close`.
    with step.finding(paths.CLOSING_CHECKPOINT, "ACT-5"):
        saved = folder.closing_checkpoint(election)
        if (saved.size, saved.root) != (point.size, point.root):
            raise VerificationError("The closing checkpoint does not match the log.", check="ACT-5")

    with step.finding(paths.CLOSING_CHECKPOINT, "ACT-6"):
        # WIT-3: an invalid cosignature is refused at any stage.
        found = count_cosignatures(folder, election.manifest, paths.CLOSING_CHECKPOINT)
        if report.until not in ("closed", "end"):
            return
        # CAN-2: losing the witnesses is one reason to cancel.
        if report.until == "end" and election.cancellation:
            return
        # ACT-6: a quorum of witnesses has seen the ballots that are to be opened.
        verify_cosigned(folder, election.manifest)
        if election.manifest.witnesses and not step.failures:
            report.note("Witnesses: {found}.", found=found.phrase)


def audit_cosignatures(folder: RecordFolder, election: PublicElection, report: Report, step: Step) -> None:
    """Check the witnesses' cosignatures on the log's current checkpoint; before the vote closes, note their number.

    Spec: WIT-3
    """
    with step.finding(CHECKPOINT):
        # WIT-3: an invalid cosignature is refused at any stage.
        found = count_cosignatures(folder, election.manifest, CHECKPOINT)
        # From the stage "closed" on, the note is about the closing checkpoint instead.
        if not election.manifest.witnesses or report.until not in ("sealed", "open"):
            return
        report.note("Witnesses: {found}.", found=found.phrase)
        if not found.complete and folder.has(paths.OPEN):
            report.note(
                "Too few witnesses vouch for this log: others may be shown another history. Ask them."
            )
