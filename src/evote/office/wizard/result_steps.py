# SPDX-License-Identifier: GPL-3.0-or-later
"""The last steps of the tally: the result, the minutes, the end; in a later session, the shares' destruction."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass
from functools import partial
from pathlib import Path
from typing import Final

from evote._core.manifest.regime import regime_of
from evote._core.record.keys import KeyRecord, TrusteeRecord
from evote._core.record.sealed_election_data import PublicElection
from evote.errors import ProtocolError, StateError
from evote.languages import translate
from evote.office.archive.declared_shares import HOW_TO_DECLARE, describe_declared_shares
from evote.office.archive.hold import read_hold
from evote.office.ceremony.quorum_decryption_drill import position_of
from evote.office.ceremony.share_check_and_destruction import read_destructions
from evote.office.count.pipeline import Outcome
from evote.office.count.provisional_results import read_provisional_results
from evote.office.count.remarks_for_minutes import Remarks
from evote.office.count.tie_break_drawing_lookup import open_ties, tie_subjects
from evote.office.documents.bureau_members_text import describe_members
from evote.office.lifecycle import ElectionStage
from evote.office.organiser_api import Office
from evote.office.wizard.announcement import show_announcement
from evote.office.wizard.lot_drawing_steps import run_drawings
from evote.office.wizard.manual_lots import correction_menu
from evote.office.wizard.open_shares import close_shares
from evote.office.wizard.prompts import (
    MenuEntry,
    confirm,
    offer,
    progress_bar,
    show_failure,
    show_lines,
    tell,
)
from evote.office.wizard.results_summary import show_results
from evote.office.wizard.runner import GuidedStep
from evote.office.wizard.share_operations import RETENTION_ADVICE, advise_keeping_shares, destroy_share
from evote.office.wizard.share_prompt import SharePrompt
from evote.office.wizard.signing import (
    AT_THIS_MACHINE,
    HELP_SHARES,
    collect_signatures,
    trustee_menu,
    turn_with_retry,
    usb_drive_entry,
)
from evote.office.wizard.ui import GoBack, current_ui
from evote.phrases import Phrase
from evote.storage.election.acts_awaiting_signatures import MINUTES, ActsFolder
from evote.storage.election.trustee_inbox import DESTROYED, inbox_folder
from evote.storage.files import is_file

DESTRUCTION_DESCRIPTION: Final = Phrase(
    "The result can be verified without the key. Once no appeal is possible, each trustee destroys their share in "
    "front of the committee, and signs a statement for the archive. Until then, they keep it under seal."
)
KEEP_SHARES: Final = Phrase("Keep the remaining shares for now")
_DESTROYS_NEXT: Final = Phrase("Next to destroy their share: {who}.")
_HELP_DESTROY: Final = Phrase(
    "{first}\n{second}",
    first=Phrase("A read-only stick must be destroyed by hand: evote share destroy --help"),
    second=HOW_TO_DECLARE,
)


def undestroyed(directory: Path, keys: KeyRecord) -> list[TrusteeRecord]:
    """Return the trustees who have not yet submitted a statement that their key share is destroyed."""
    return [
        trustee for trustee in keys.trustees if not is_file(inbox_folder(directory, trustee.id) / DESTROYED)
    ]


def verify_finished_record(office: Office) -> None:
    """Verify the whole record and show the report; raise `StateError` if it does not verify."""
    with progress_bar("Verifying the finished record") as progress:
        report = office.verify(progress=progress)
    current_ui().show_report(report)
    if not report.verified:
        raise StateError("The record does not verify; keep it as it is and call the experts.", check="END-1")


class _LeaveDrawing(Exception):
    """The paper count may have changed, and the tie with it."""


def _leave_drawing_after(action: Callable[[], object]) -> None:
    action()
    raise _LeaveDrawing


@dataclass(slots=True)
class ResultSteps:
    """The last steps of the guided tally, from decrypting the totals to verifying the finished record.

    Attributes:
        shown: The result shown in this session.
        asked: Whether this session has asked for observations.
        signed: Whether this session has offered every trustee to sign the minutes.
        destroys_in_turn: Whether the bureau wants every trustee called to destroy their share.
        destroyed: Whether the bureau has finished destroying shares for now.
        expert_agrees: Whether the bureau says that a works council's shares may be destroyed.
        verified: Whether this session has verified the finished record.
        was_ended: Whether the log had ended before this session; None until that is known.
        corrections: Returns the menu entries that correct a paper count.
    """

    office: Office
    election: PublicElection
    share_prompt: SharePrompt
    shown: Outcome | None = None
    asked: bool = False
    signed: bool = False
    destroys_in_turn: bool = False
    destroyed: bool = False
    expert_agrees: bool = False
    verified: bool = False
    was_ended: bool | None = None
    corrections: Callable[[], list[MenuEntry]] = list

    def steps(self, *, ended: bool) -> tuple[GuidedStep, ...]:
        """Return the tally's steps from showing the result to the last verification; `ended` if the log is complete.

        Only a later session offers to destroy the shares: on the evening of the count, an appeal is still possible.
        """
        if self.was_ended is None:
            self.was_ended = ended
        return (
            self._result_step(),
            self._sign_step(ended=ended),
            self._end_step(ended=ended),
            self._verify_step(),
            *(self._shares_steps() if self.was_ended else ()),
        )

    def _count(self, remarks: str | None = None) -> Outcome:
        with progress_bar("Opening the counts") as progress:
            return self.office.count(remarks=remarks, progress=progress)

    def _count_with_lots(self) -> Outcome:
        """Decrypt the totals and count the votes, first drawing lots for any tied seats."""
        while True:
            try:
                return self._count()
            except StateError as error:
                ties = open_ties(self.office.folder, self.election) if error.check == "SEA-6" else ()
                if not ties:
                    raise
                tell("There is a tie. Lots are drawn first; then the whole result is shown.")
            for result in read_provisional_results(self.office.folder):
                show_lines([Phrase("{text}", text=result.title)])
                show_lines(Phrase("  {line}", line=line) for line in (*result.scores, *result.sentences))
            corrections = [
                (label, partial(_leave_drawing_after, action)) for label, action in self.corrections()
            ]
            run_drawings(self.office.folder, ties, corrections)

    def _result_step(self) -> GuidedStep:
        def open_box() -> None:
            close_shares()  # if there was nothing to decrypt, or somebody else has done it
            try:
                outcome = self._count_with_lots()
            except _LeaveDrawing:  # the plan is made again
                return
            except ProtocolError as error:
                if self.office.stage() is not ElectionStage.DECRYPTION:
                    raise
                show_failure(error)  # the plan goes back to the trustees who have not decrypted
                return
            for sentence in outcome.refused:
                tell("Refused: {sentence}", sentence=sentence)
            tell("The box is open. This is the result:")
            show_results(self.election.manifest, outcome, self.office.folder)
            self.shown = outcome

        return GuidedStep(
            title=Phrase("The box is opened: the result"),
            description=Phrase(
                "A quorum's parts are combined, each count is opened, and the seats are computed. The "
                "president reads the result aloud."
            ),
            done=self.shown is not None
            or Remarks(self.office.folder).are_final(),  # to open it again would end the log
            perform=open_box,
            help=HELP_SHARES,
        )

    def _sign_step(self, *, ended: bool) -> GuidedStep:
        folder, keys = ActsFolder(self.office.folder), self.election.keys
        waits = folder.has(MINUTES) and not ended
        missing = folder.signatures_received(MINUTES, keys).need if waits else None

        def sign() -> None:
            if folder.has(MINUTES) and folder.is_withdrawn(MINUTES):  # the withdrawal was interrupted
                folder.clear(MINUTES)
            if not folder.has(MINUTES):
                self._count()
            ask = not self.asked and not folder.is_signed(MINUTES, keys)
            if Remarks(self.office.folder).has_draft() or (
                ask and confirm("Are there observations or complaints to enter in the minutes?")
            ):
                self._enter_remarks()
            self.asked = True
            if Remarks(self.office.folder).are_final():
                if self._unsigned():
                    collect_signatures(MINUTES, self.share_prompt, others=self._unsigned)
                self.signed = True
                return
            tell("Raise any objection now: once a quorum has signed, the minutes are final.")
            tell("Until then, observations and corrections are among the other choices of each turn.")
            again = Phrase("Add or correct observations; anyone who has signed must sign again")
            ties = tie_subjects(self.office.folder, self.election).values()
            changes = [
                (again, self._enter_remarks),
                *correction_menu(self.office.folder, ties, self.office.actor),
                *self.corrections(),
            ]
            self.signed = collect_signatures(MINUTES, self.share_prompt, changes, others=self._unsigned)

        return GuidedStep(
            title=Phrase("The minutes are signed"),
            description=Phrase(
                "The minutes of every contest hold the figures, the seats with every average, incidents, and the "
                "trustees. The committee enters its observations and the complaints that it received, and signs."
            ),
            missing=missing or "",
            done=ended or (waits and not missing and (self.signed or not self._unsigned())),
            perform=sign,
            help=HELP_SHARES,
        )

    def _unsigned(self) -> list[TrusteeRecord]:
        """Return the trustees who can still add their signature to the minutes; one person signs for each share."""
        folder, keys = ActsFolder(self.office.folder), self.election.keys
        if folder.is_in_force(MINUTES) or not keys.still_needed(folder.read_any(MINUTES).signers):
            return []  # the act's bytes are fixed (ACT-8)
        signers = folder.signatures_received(MINUTES, keys).act.signers
        signed = {position_of(keys, trustee) for trustee in signers}
        able = undestroyed(self.office.folder, keys)
        return [trustee for trustee in able if position_of(keys, trustee.id) not in signed]

    def _enter_remarks(self) -> None:
        """Let the bureau write its observations, and propose minutes that include them for signing."""
        folder, remarks = ActsFolder(self.office.folder), Remarks(self.office.folder)
        with remarks.editing():
            text = current_ui().ask_remarks(remarks)
            if remarks.are_final() or any(read_destructions(self.office.folder, self.election)):
                remarks.move_draft_to_annex()
                self.show_late_remarks()
                return
            if text != remarks.proposed():
                if folder.has(MINUTES) and folder.is_signed(MINUTES, self.election.keys):
                    reason = translate(current_ui().language, Phrase("The observations are corrected."))
                    self.office.withdraw(MINUTES, reason=reason)
                self._count(remarks=text)
            remarks.discard_draft()

    def show_late_remarks(self) -> None:
        """Tell the bureau which files hold observations that came too late for the minutes, to attach by hand."""
        remarks = Remarks(self.office.folder)
        for file in filter(is_file, (remarks.late, remarks.file)):
            tell(
                "The observations in {file} came too late: a quorum had signed, or a signer had destroyed their "
                "share. Print them, sign them by hand, and attach them to the minutes.",
                file=file,
            )

    def _shares_steps(self) -> list[GuidedStep]:
        if not undestroyed(self.office.folder, self.election.keys) or read_hold(self.office.folder):
            return []
        if regime_of(self.election.manifest).keeps_shares and not self.expert_agrees:
            return [self._keep_shares_step()]
        return [self._destroy_shares_step()]

    def _note_expert_agrees(self) -> None:
        self.expert_agrees = True

    def _keep_shares_step(self) -> GuidedStep:
        entries: list[MenuEntry] = [
            (Phrase("Each trustee keeps their share under seal (recommended)"), self._keep_shares),
            (Phrase("The expert has agreed: destroy the shares"), self._note_expert_agrees),
        ]
        return GuidedStep(
            title=Phrase("The key shares are kept under seal"),
            description=RETENTION_ADVICE,
            done=self.destroyed,
            perform=lambda: offer("What becomes of the shares?", entries),
            help=RETENTION_ADVICE,
        )

    def _destroy_shares_step(self) -> GuidedStep:
        def destroy() -> None:
            keys = self.election.keys
            left = undestroyed(self.office.folder, keys)
            turn = turn_with_retry(self._destroy_here, _HELP_DESTROY)
            if self.destroys_in_turn and self.share_prompt.call_next(keys, left, _DESTROYS_NEXT, turn):
                return
            in_turn = (Phrase("Every trustee in turn, at this machine"), self._destroy_in_turn)
            entries: list[MenuEntry] = [
                (KEEP_SHARES, self._keep_shares),
                *([in_turn] if self.share_prompt.can_call(keys, left) else []),
                *trustee_menu(AT_THIS_MACHINE, left, self._destroy_here, _HELP_DESTROY),
                usb_drive_entry(
                    self.office.folder, Phrase("evote share destroy FOLDER --share FILE"), _HELP_DESTROY
                ),
            ]
            offer("Whose share is to be destroyed?", entries)

        return GuidedStep(
            title=Phrase("The key shares are destroyed"),
            description=DESTRUCTION_DESCRIPTION,
            done=self.destroyed,
            perform=destroy,
            help=_HELP_DESTROY,
        )

    def _destroy_here(self, trustee: TrusteeRecord) -> None:
        if not confirm(Phrase("Destroy the share of {name} for good?", name=trustee.name)):
            raise GoBack
        unlocked = self.share_prompt.open_share(self.election.keys, trustee)
        destroy_share(unlocked, by_hand=current_ui().is_temporary_copy(unlocked.file))

    def _destroy_in_turn(self) -> None:
        self.destroys_in_turn = True
        self.share_prompt.call_everybody_again()

    def _keep_shares(self) -> None:
        left = undestroyed(self.office.folder, self.election.keys)
        declared = describe_declared_shares(self.office.folder)
        for trustee in left:
            if trustee.id in declared:
                tell("  share of {name}: {declared}", name=trustee.name, declared=declared[trustee.id])
        if kept := [trustee for trustee in left if trustee.id not in declared]:
            tell("Shares not yet destroyed: {who}.", who=describe_members(kept))
        self.destroyed = True

    def _end_step(self, *, ended: bool) -> GuidedStep:
        def end() -> None:
            outcome = self._count()
            if not outcome.ended and outcome.unsigned is None:
                raise StateError(
                    "The log's key is not here: the result stands, but the log is not ended.", check="END-1"
                )

        return GuidedStep(
            title=Phrase("The log is ended"),
            description=Phrase(
                "The signed minutes are added to the record, and its last entry is written. Nothing can follow it."
            ),
            done=ended,
            perform=end,
            help=Phrase("The step resumes where it was interrupted: try again."),
        )

    def _verify_step(self) -> GuidedStep:
        def verify() -> None:
            verify_finished_record(self.office)
            show_announcement(self.office.folder)
            if not self.was_ended:
                advise_keeping_shares(self.election)
            self.verified = True

        return GuidedStep(
            title=Phrase("Everything is verified once more"),
            description=Phrase(
                "The record is verified from its files alone, as anyone can do. The result must be VERIFIED."
            ),
            done=self.verified,
            perform=verify,
            help=Phrase("The report lists the failed checks."),
        )
