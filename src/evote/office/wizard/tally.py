# SPDX-License-Identifier: GPL-3.0-or-later
"""From the closing to the verified result as a guided session.

Progress is read from the folder alone, so the session resumes after any interruption.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, field
from functools import partial

from evote._core.protocol.sum_verification import needs_opening
from evote._core.record import paths
from evote._core.record.keys import TrusteeRecord
from evote._core.record.quorum_text import advances_quorum, describe_need, describe_replacements
from evote._core.record.sealed_election_data import PublicElection, verify_not_cancelled
from evote._internal.translatable_count_phrases import ballots_in_words, marks_in_words
from evote.errors import StateError
from evote.languages import hour_in_words
from evote.office.count.decryption_shares import SPARE_SHARE, awaits_spare_share, trustees_with_valid_shares
from evote.office.documents.bureau_members_text import describe_member
from evote.office.documents.signed_act_text import describe_box
from evote.office.organiser_api import Office
from evote.office.status_and_next_step import Agenda
from evote.office.trustee.task import Task
from evote.office.trustee.task_building import make_task
from evote.office.wizard.closing_question import agrees_to_close
from evote.office.wizard.duty_dialogue import CHECK_RECEIPTS, check_receipts
from evote.office.wizard.open_shares import close_shares, keeping_shares_open
from evote.office.wizard.paper_steps import PaperSteps
from evote.office.wizard.prompts import (
    BACK,
    MenuEntry,
    choose,
    confirm,
    offer,
    progress_bar,
    show_lines,
    tell,
    waiting,
)
from evote.office.wizard.result_steps import ResultSteps
from evote.office.wizard.runner import (
    QUIT_ENTRY,
    GuidedStep,
    QuitSession,
    SessionPlan,
    run_session,
    run_with_retry,
)
from evote.office.wizard.share_operations import decrypt_at_common_machine
from evote.office.wizard.share_prompt import SharePrompt
from evote.office.wizard.signing import (
    AT_THIS_MACHINE,
    DECRYPT_BOX,
    HELP_SHARES,
    OTHER_TRUSTEE,
    usb_drive_entry,
    with_signatures,
)
from evote.office.wizard.ui import WizardUI, current_ui, using_ui
from evote.phrases import Phrase
from evote.storage.election.acts_awaiting_signatures import CLOSE
from evote.storage.election.record_folder import RecordFolder
from evote.storage.election.witness.quorum import count_cosignatures
from evote.verify import VerifiedClosing


def run_tally(office: Office, ui: WizardUI) -> None:
    """Guide the committee from the closing to the verified record: decryption, result, minutes and the end of the log.

    It resumes at the first unfinished step. A step that fails is reported through `ui`, with an offer to try again.

    Args:
        office: A sealed election, in a folder on a disk.
        ui: Shows the steps and asks the questions.

    Raises:
        QuitSession: The committee stopped early; call again to continue.
        StateError: The election is not sealed (ACT-1), or is cancelled (CAN-4).
    """
    verify_not_cancelled(office.election)
    with using_ui(ui), keeping_shares_open():
        TallySession(office, office.election, SharePrompt.at(office)).run()


@dataclass(slots=True)
class TallySession:
    """The guided session in which the bureau closes the vote and counts it, with the state that is not saved on disk.

    Attributes:
        closing: Set once this session has verified it.
        common: Whether the bureau lets trustees type their codes on this machine.
        lost: Trustees whose share or code was reported lost.
    """

    office: Office
    election: PublicElection
    share_prompt: SharePrompt
    closing: VerifiedClosing | None = None
    common: bool = False
    lost: set[str] = field(default_factory=set)
    counted: ResultSteps = field(init=False)
    _task: Task | None = None
    _paper: PaperSteps = field(init=False)
    _figures: bytes = b""

    def __post_init__(self) -> None:
        self.share_prompt.accepts_machine = self._accepts_this_machine
        self.counted = ResultSteps(self.office, self.election, self.share_prompt)
        self._paper = PaperSteps(self.office, self.share_prompt, self._close_vote)
        if self.election.manifest.paper:
            self.counted.corrections = self._paper.correction_entries

    def run(self) -> None:
        """Run the guided tally's unfinished steps, then mention any observations that came too late for the minutes."""
        run_session(self.office, self.plan)
        if self.election.manifest.paper:
            tell("Done: the count is finished and verified, except for the paper ballots.")
        else:
            tell("Done: the count is finished, and its record is VERIFIED.")
        self.counted.show_late_remarks()

    def plan(self, agenda: Agenda) -> SessionPlan:
        """Return the manifest and all steps of the guided tally, each marked as done or not."""
        manifest, done = self.election.manifest, agenda.done
        return manifest, (
            *self._closing_steps(closed="closing" in done),
            *((self._witness_step(done="witnesses" in done),) if manifest.witness_quorum else ()),
            self._verify_and_add_step(done=self.closing is not None or "end" in done),
            self._decrypt_step(counted="decryption" in done),
            *self.counted.steps(ended="end" in done),
        )

    def _closing_steps(self, *, closed: bool) -> tuple[GuidedStep, ...]:
        if not self.election.manifest.paper:
            return (self._close_step(done=closed),)
        status = self.office.paper_status()
        figures = status.latest.signed_bytes() if status.latest else b""
        if figures != self._figures:  # a correction is verified, counted and read out again
            self._figures, self.closing, self.counted.shown = figures, None, None
        return self._close_step(done=status.closing is not None), *self._paper.steps(status)

    def _close_step(self, *, done: bool) -> GuidedStep:
        def close() -> None:
            if not agrees_to_close(self.office):
                raise QuitSession
            if self.election.manifest.paper:
                self._propose_closing()
            else:
                with_signatures(self.share_prompt, self._close_vote)

        return GuidedStep(
            title=Phrase("The closing of the vote"),
            description=Phrase(
                "The box accepts no more ballots. Every ballot is published, and in every counting unit "
                "there must be as many ballots as attendance marks. Closing is set for {time}.",
                time=hour_in_words(self.election.timetable.closes),
            ),
            done=done,
            perform=close,
            help=Phrase("In a real election the vote is closed at the sealed time, not before."),
        )

    def _propose_closing(self) -> None:
        """Stop online voting. The closing is signed with the paper count, since it publishes the turnout."""
        try:
            self._close_vote()
        except StateError as error:
            if (error.check, error.subject) != ("ACT-8", CLOSE):
                raise

    def _close_vote(self) -> None:
        with waiting("Closing"):
            act = self.office.close_vote()
        voters = sum(unit.voters for unit in act.marks)
        ballots, marks = ballots_in_words(voters), marks_in_words(voters)
        tell("Closed {time}: {ballots}, {marks}.", time=hour_in_words(act.time), ballots=ballots, marks=marks)

    def _witness_step(self, *, done: bool) -> GuidedStep:
        def say_how() -> None:
            current_ui().show_command(
                Phrase("evote board cosign {directory} FILE", directory=self.office.folder)
            )
            tell("Type this in another terminal, then come back and ask again.")

        def wait() -> None:
            close_shares()
            offer("What now?", entries)

        entries: list[MenuEntry] = [
            (Phrase("Ask them again now"), self._close_vote),
            (Phrase("Show how to import cosignatures from a file"), say_how),
            QUIT_ENTRY,
        ]
        found = count_cosignatures(
            RecordFolder(self.office.record), self.election.manifest, paths.CLOSING_CHECKPOINT
        )
        return GuidedStep(
            title=Phrase("The witnesses of the closing"),
            description=Phrase(
                "Independent witnesses certify that they have seen the whole log. The trustees' tools wait for them."
            ),
            missing="" if found.complete else found.phrase,
            # The stage `paper` lasts until the next step has published the paper count.
            done=done or (self.election.manifest.paper is not None and found.complete),
            perform=wait,
            help=Phrase("Is the network up, and are the witnesses running? They can also cosign by file."),
        )

    def _verify_and_add_step(self, *, done: bool) -> GuidedStep:
        def start() -> None:
            with progress_bar("Verifying the record") as progress:
                self.closing = self.office.start_count(progress=progress)
            closed = hour_in_words(self.closing.closing.time)
            tell("The record is valid up to the closing, {time}.", time=closed)
            show_lines(describe_box(self.closing))

        return GuidedStep(
            title=Phrase("The record is verified, and the ballots are added up"),
            description=Phrase(
                "Everything that was published is verified once more, ballot by ballot. Then the encrypted ballots of "
                "each counting unit are multiplied: the product is the encrypted count."
            ),
            done=done,
            perform=start,
            help=Phrase("The failed checks are listed; nothing can be counted until they are resolved."),
        )

    def _decrypt_step(self, *, counted: bool) -> GuidedStep:
        given: tuple[str, ...] = ()
        need: Phrase | str = ""
        if self.closing is not None and not counted:
            given, refused = trustees_with_valid_shares(self.office.folder, self.closing)
            for sentence in refused:
                tell("Refused: {sentence}", sentence=sentence)
            if any(map(needs_opening, self.closing.sums.values())):
                need = describe_need(self.election.keys, given, self.lost)
            if not need and awaits_spare_share(self.office.folder, self.election.keys, given):
                need = SPARE_SHARE
        return GuidedStep(
            title=Phrase("The trustees decrypt the counts"),
            description=Phrase(
                "Each trustee decrypts their part of each count, on their own machine or on this one."
            ),
            missing=need,
            done=counted or (self.closing is not None and not need),
            perform=lambda: self._next_trustee(given),
            help=HELP_SHARES,
        )

    def _next_trustee(self, given: Sequence[str]) -> None:
        self._task = self.share_prompt.dialogue.settle(self._decryption())
        keys = self.election.keys
        left = [trustee for trustee in keys.trustees if trustee.id not in given]
        due = sorted(left, key=lambda who: not advances_quorum(keys, who, given)) if self.common else []
        here = Phrase("Trustees work at this machine: a common machine, which the minutes will record")
        lost = Phrase("A share or a code is lost or faulty: who can act instead?")
        decrypt = partial(self._decrypt_with_retry, given=given)
        needed = [who for who in due if advances_quorum(keys, who, given) and who.id not in self.lost]
        with_open_share = partial(decrypt_at_common_machine, self._task)
        if self.share_prompt.use_open_share(self._task, needed, DECRYPT_BOX, with_open_share):
            return
        if self.share_prompt.call_next(keys, needed, Phrase("Next to decrypt: {who}."), decrypt):
            return
        entries: list[MenuEntry] = [
            *((AT_THIS_MACHINE.filled(who=describe_member(who)), partial(decrypt, who)) for who in due),
            usb_drive_entry(self.office.folder, Phrase("evote tally FOLDER")),
            *(() if self.common else ((here, self._accepts_this_machine),)),
            (lost, partial(self._declare_lost, [who for who in left if who.id not in self.lost], given)),
            (CHECK_RECEIPTS, self._check_receipts),
            QUIT_ENTRY,
        ]
        offer("Who is next?", entries)

    def _decryption(self) -> Task:
        """Return the task of every trustee who decrypts here; its warnings are shown the first time."""
        if self.closing is None:
            raise StateError("The record is not verified yet.", check="SUM-1")
        if self._task is None or self._task.closing is not self.closing:
            self._task = make_task(self.office.folder, self.closing)
            show_lines(self._task.lines)
        return self._task

    def _check_receipts(self) -> None:
        self._task = check_receipts(self._decryption())

    def _accepts_this_machine(self) -> bool:
        """Ask until the committee has agreed once. A code that is typed only to sign opens the same share."""
        self.common = self.common or confirm(
            "A common machine could record what is typed into it. Does the committee want everyone to use this one?"
        )
        if not self.common:
            close_shares()
        return self.common

    def _decrypt_with_retry(self, trustee: TrusteeRecord, given: Sequence[str]) -> bool:
        instead = describe_replacements(self.election.keys, trustee.id, given, self.lost)
        return run_with_retry(
            partial(self._decrypt_here, trustee), help_text=HELP_SHARES, other=OTHER_TRUSTEE, instead=instead
        )

    def _declare_lost(self, holders: Sequence[TrusteeRecord], given: Sequence[str]) -> None:
        """Ask which trustee lost their key share or code, and say who can replace them, or that no quorum is left."""
        close_shares()
        keys = self.election.keys
        entries = [*map(describe_member, holders), BACK]
        if entries[chosen := choose("Whose share or code?", entries)] is BACK:
            return
        self.lost.add(holders[chosen].id)
        tell(describe_replacements(keys, holders[chosen].id, given, self.lost))
        if keys.still_needed(
            {*given, *(trustee.id for trustee in keys.trustees if trustee.id not in self.lost)}
        ):
            tell(
                "No lawful quorum is left: as it stands, nobody can open the box. Do not end anything now. Look for "
                "every copy of every share and code first; a share that is found can still be used here. Further "
                "steps are in the manual that comes with the sources, in docs/trustee.md."
            )

    def _decrypt_here(self, trustee: TrusteeRecord) -> None:
        unlocked = self.share_prompt.open_share(self.election.keys, trustee)
        decrypt_at_common_machine(self._decryption(), unlocked)
