# SPDX-License-Identifier: GPL-3.0-or-later
"""The set-up of an election as a guided session, from the lists to the open vote.

Progress is read from the folder alone, so the session resumes after any interruption.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field
from functools import partial

from evote._core.manifest.candidate_ages import verify_ages
from evote._core.manifest.candidate_checks import verify_candidates
from evote._core.manifest.draft import Draft
from evote._core.manifest.explicit_rule_defaults import complete_draft
from evote._core.manifest.validation import undrawn
from evote._core.manifest.voter_anonymity_check import ballots_to_cast
from evote._core.record.keys import KeyRecord, TrusteeRecord
from evote._core.record.quorum_text import names_at
from evote._core.record.sealed_election_data import verify_not_cancelled
from evote._internal.translatable_count_phrases import ballots_in_words, voters_in_words
from evote.errors import FaultyTrustee, ProtocolError, StateError
from evote.office.ceremony.dealer_key_generation import describe_trustee_change, read_verified_keys
from evote.office.ceremony.quorum_decryption_drill import position_of, remove_drill_shares
from evote.office.ceremony.share_handover import common_folders, unclaimed_share_files
from evote.office.documents.bureau_members_text import describe_quorum
from evote.office.organiser_api import Office
from evote.office.setup.candidate_list_editing import drawing_tables
from evote.office.setup.election_folder_creation import roll_commitments
from evote.office.setup.first_round_winners import verify_none_barred
from evote.office.status_and_next_step import Agenda
from evote.office.trustee.api import Trustee
from evote.office.wizard.dealer_key_generation_steps import (
    HANDOVER_DESCRIPTION,
    current_keys,
    deal_guided,
    hand_over_guided,
    remind_of_handover,
)
from evote.office.wizard.dkg_steps import HELP_WRITING, show_key_fingerprint
from evote.office.wizard.draft_display import show_draft
from evote.office.wizard.lot_drawing_steps import run_drawings
from evote.office.wizard.manual_lots import correction_menu
from evote.office.wizard.open_shares import keeping_shares_open
from evote.office.wizard.prompts import (
    MenuEntry,
    confirm,
    offer,
    tell,
    tell_in_terminal,
    waiting,
    wording_for_ui,
)
from evote.office.wizard.regime_choice import mention_missing_regime, offer_regimes
from evote.office.wizard.roll_reading import read_roll_asking
from evote.office.wizard.runner import QUIT_ENTRY, GuidedStep, QuitSession, SessionPlan, run_session
from evote.office.wizard.sealing import SealingSteps, show_review
from evote.office.wizard.share_operations import take_part_in_drill
from evote.office.wizard.share_prompt import ConcurrentChange, SharePrompt
from evote.office.wizard.signing import AT_THIS_MACHINE, trustee_menu, turn_with_retry, usb_drive_entry
from evote.office.wizard.ui import WizardUI, current_ui, using_ui
from evote.phrases import Phrase
from evote.storage.election.manifest_draft_file import DRAFT_FILE
from evote.storage.election.record_folder import RecordFolder
from evote.storage.election.unsealed_key_record_reader import read_keys


def run_ceremony(office: Office, ui: WizardUI) -> None:
    """Guide the committee through setting up an election, from its draft manifest to the open vote.

    The steps are the roll, the order of the lists, the key, a test decryption, the sealing and the opening.

    It resumes at the first unfinished step, and returns once the vote is open, or sealed and not yet due to open.
    An election that is meant for `evote host` is only taken through the sealing's checklist.
    A step that fails is reported through `ui`, with an offer to try again.

    Args:
        office: The election, in a folder on a disk.
        ui: Shows the steps and asks the questions.

    Raises:
        QuitSession: The committee stopped early; call again to continue.
    """
    if RecordFolder(office.record).is_cancelled():
        verify_not_cancelled(office.election)
    with using_ui(ui), keeping_shares_open():
        CeremonySession(office, SharePrompt.at(office)).run()


@dataclass(slots=True)
class CeremonySession:
    """The guided session in which the bureau sets up an election, with the state that is not saved on disk."""

    office: Office
    share_prompt: SharePrompt
    looked_at: bool = False
    handing_over: bool = True
    sealing: SealingSteps = field(init=False)

    def __post_init__(self) -> None:
        self.sealing = SealingSteps(self.office, self.share_prompt, self._change_menu)

    def run(self) -> None:
        """Run the unfinished set-up steps, then remind the bureau of key share files not yet taken by trustees."""
        run_session(self.office, self.plan)
        remind_of_handover(unclaimed_share_files(self.office.folder))

    def plan(self, agenda: Agenda) -> SessionPlan:
        """Return the draft manifest and the steps of the guided set-up, each marked as done or not."""
        draft, done = self.office.draft, agenda.done
        for wait in (wait for wait in agenda.waits if wait.kind == "service"):
            raise StateError("Still missing: {what}", what=wait.text)
        if "opening" in done:
            return draft, ()
        keys = current_keys(self.office.folder)
        return draft, (
            self._review_step(draft, done=self.looked_at or "key" in done),
            self._roll_step(draft, done="roll" in done),
            *((self._list_order_step(draft, done="order" in done),) if _needs_list_order(draft) else ()),
            self._deal_step(draft, keys, done="key" in done),
            *((self._handover_step(draft),) if common_folders(self.office.folder) else ()),
            *self._drill_steps(draft, keys, agenda),
            *self.sealing.steps(draft, agenda),
        )

    def _review_step(self, draft: Draft, *, done: bool) -> GuidedStep:
        def look() -> None:
            show_draft(draft, self.office.voters())
            findings = self.office.review()
            show_review(findings)
            # Other mistakes can be corrected in the later steps.
            verify_candidates(complete_draft(draft))
            verify_ages(draft)
            verify_none_barred(self.office.folder, draft)
            mention_missing_regime(self.office)
            if not confirm("Is all of this correct?"):
                if offer_regimes(self.office):
                    return  # the draft is shown again, with its rules
                tell_in_terminal(
                    "To correct the lists, the committee or the hours, run evote setup {directory} with --candidates, "
                    "--bureau, --opens or --closes. Anything else can be corrected in {path} with a text editor.",
                    directory=self.office.folder,
                    path=self.office.folder / DRAFT_FILE,
                )
                raise QuitSession
            self.looked_at = True
            self.sealing.accepted = {str(finding.text) for finding in findings}

        return GuidedStep(
            title=Phrase("The election as it is set up"),
            description=Phrase(
                "Everybody reads what will be sealed: contests, lists, times, committee and quorum. Correct "
                "the committee and the quorum now; later that will take a new key."
            ),
            done=done,
            perform=look,
            help=Phrase("Compare with the decision that organises the election."),
        )

    def _change_menu(self, draft: Draft) -> list[MenuEntry]:
        """Return menu entries for what can still change before sealing: the roll, the key, or lots drawn by hand."""
        return [
            (Phrase("Import another electoral roll"), self._import_roll),
            (_NEW_KEY, partial(self._deal_anew, draft, current_keys(self.office.folder))),
            *correction_menu(
                self.office.folder, [drawing.subject for drawing in draft.drawings], self.office.actor
            ),
        ]

    def _import_roll(self) -> None:
        path = current_ui().ask_path(Phrase("Electoral roll file (CSV or .xlsx):"), "roll")
        counted = self.office.import_roll(read_roll_asking(self.office, path))
        ballots = ballots_to_cast(self.office.draft, roll_commitments(self.office.folder))
        voters = voters_in_words(counted.voters)
        tell("On the roll: {voters}, {ballots} to cast.", voters=voters, ballots=ballots_in_words(ballots))

    def _roll_step(self, draft: Draft, *, done: bool) -> GuidedStep:
        return GuidedStep(
            title=Phrase("The electoral roll"),
            description=Phrase(
                "The roll is read from a spreadsheet with the columns voter_id, name, contests. If a line "
                "is invalid, it is reported and nothing is imported."
            ),
            done=done,
            perform=self._import_roll,
            help=Phrase(
                "Check the file's name and location, and correct any lines reported. A roll begins like "
                "this, with the contests in which each person votes:\n"
                "    voter_id,name,contests\n"
                "    1001,Ada Martin,{contests}",
                contests=_sample_contests_cell(draft),
            ),
        )

    def _list_order_step(self, draft: Draft, *, done: bool) -> GuidedStep:
        waiting = undrawn(draft)

        def draw() -> None:
            run_drawings(self.office.folder, drawing_tables(self.office.folder, list(waiting)))

        return GuidedStep(
            title=Phrase("The order of the lists is drawn by lot"),
            description=Phrase(
                "On every ballot the lists appear in an order drawn by lot in front of everyone. Each participant "
                "types secret words; the order follows from all of them together, and anybody can check it later."
            ),
            done=done,
            perform=draw,
            help=Phrase("An interrupted drawing resumes where it stopped. It can also be made from a hat."),
        )

    def _deal_step(self, draft: Draft, keys: KeyRecord | None, *, done: bool) -> GuidedStep:
        def deal() -> None:
            if keys is None:
                deal_guided(self.office.folder, draft, self.share_prompt, self.office.actor, None)
                return
            change = describe_trustee_change(keys, draft)
            tell("{change} Every trustee needs a share of a new key.", change=change)
            restored = Phrase("That was a mistake, and the committee is as before: check again")
            anew = partial(self._deal_anew, draft, keys)
            offer("What now?", [(Phrase("Deal a new key"), anew), (restored, lambda: None), QUIT_ENTRY])

        return GuidedStep(
            title=Phrase("The key is created and handed out"),
            description=Phrase(
                "The election key is created and split among the trustees. If this machine deals it, turn its "
                "network off first. Each trustee chooses an activation code and leaves with their own share file. "
                "Opening the box will require: {quorum}.",
                quorum=describe_quorum(draft.policy),
            ),
            done=done,
            perform=deal,
            help=Phrase("An interrupted deal is void; the next one creates a new key and new shares."),
        )

    def _handover_step(self, draft: Draft) -> GuidedStep:
        def hand_over() -> None:
            self.handing_over = hand_over_guided(self.office.folder, draft, self.share_prompt)

        left = unclaimed_share_files(self.office.folder)
        return GuidedStep(
            title=Phrase("Each trustee takes their share"),
            description=HANDOVER_DESCRIPTION,
            missing=", ".join(file.header.name for file in left.values()),
            done=not (left and self.handing_over),
            perform=hand_over,
            help=HELP_WRITING,
        )

    def _drill_steps(self, draft: Draft, keys: KeyRecord | None, agenda: Agenda) -> Iterator[GuidedStep]:
        """Yield a guided step for each of the two rounds of the test decryption, naming the trustees still awaited."""
        due = agenda.missing("drill")
        names = names_at(keys, sorted({position_of(keys, who) for who in due})) if keys and due else ""
        next_turn = partial(self._offer_drill_turn, draft, due)
        yield GuidedStep(
            title=Phrase("Each share is checked: first round"),
            description=Phrase(
                "Each trustee opens their share once. It is compared with the key and provides a random number for the "
                "drill, which tests the key before anybody votes. Any missing or faulty share shows up now."
            ),
            missing=names,
            done="contributions" in agenda.done,
            perform=next_turn,
            help=_HELP_DRILL,
        )
        yield GuidedStep(
            title=Phrase("Each share is checked: second round, and the drill"),
            description=Phrase(
                "Each trustee opens their share once more, for the drill: with every quorum that may be "
                "needed, the key decrypts random test values."
            ),
            missing=names,
            done="drill" in agenda.done,
            perform=next_turn if due else partial(self._open_drill, draft),
            help=_HELP_DRILL,
        )

    def _offer_drill_turn(self, draft: Draft, missing: Sequence[str]) -> None:
        """Call the next trustee to the test decryption, or offer other trustees, files by USB drive and a new key."""
        keys = read_verified_keys(self.office.folder, draft)
        due = [trustee for trustee in keys.trustees if trustee.id in missing]
        spare = [trustee for trustee in keys.trustees if trustee.role == "substitute" and trustee not in due]
        absent = wording_for_ui(terminal=_ABSENT, page=_ABSENT_ON_A_PAGE)
        open_share = partial(self._open_share, keys)

        def take_part(trustee: TrusteeRecord) -> None:
            take_part_in_drill(open_share(trustee))

        entries: list[MenuEntry] = [
            *trustee_menu(AT_THIS_MACHINE, due, take_part, _HELP_DRILL),
            *trustee_menu(_TO_CHECK, spare, open_share, _HELP_DRILL),
            usb_drive_entry(self.office.folder, Phrase("evote ceremony FOLDER"), _HELP_DRILL),
            (_NEW_KEY, partial(self._deal_anew, draft, keys)),
            (Phrase("A trustee is absent"), partial(tell, absent)),
            QUIT_ENTRY,
        ]
        try:
            if not self.share_prompt.call_next(keys, due, _NEXT, turn_with_retry(take_part, _HELP_DRILL)):
                offer("Who is next?", entries)
        except ConcurrentChange:
            tell("A key has been dealt in another window; the session continues with that one.")
            self.share_prompt.files.clear()

    def _open_share(self, keys: KeyRecord, trustee: TrusteeRecord) -> Trustee:
        def verify_same_key() -> None:
            if read_keys(self.office.folder) != keys:
                raise ConcurrentChange

        return self.share_prompt.open_share(keys, trustee, verify_same_key)

    def _open_drill(self, draft: Draft) -> None:
        keys = read_keys(self.office.folder)
        try:
            with waiting("Opening the drill with every required quorum"):
                self.office.drill()
        except ProtocolError as error:
            self._recover_from_failed_drill(draft, keys, error)
            return
        tell("The key opens with every required quorum.")
        show_key_fingerprint(keys)

    def _recover_from_failed_drill(self, draft: Draft, keys: KeyRecord, error: ProtocolError) -> None:
        """After a failed test decryption, offer to generate a new key or have the faulty trustee redo their part."""
        tell("The drill failed: {reason}", reason=error)
        entries: list[MenuEntry] = [(Phrase("Deal a new key"), partial(self._deal_anew, draft, keys))]
        if isinstance(error, FaultyTrustee):
            forget = partial(remove_drill_shares, self.office.folder, keys, error.subject)
            entries.append((Phrase("The trustee named redoes their drill shares"), forget))
        offer("What now?", [*entries, QUIT_ENTRY])

    def _deal_anew(self, draft: Draft, keys: KeyRecord | None) -> None:
        if confirm("Deal a new key? Once it is tested, the trustees' tools refuse the old one."):
            self.looked_at = True
            deal_guided(self.office.folder, draft, self.share_prompt, self.office.actor, keys)


_NEXT = Phrase("Next for the drill: {who}.")
_TO_CHECK = Phrase("{who}, at this machine: only to check the share")
_NEW_KEY = Phrase("A share or a code is lost or faulty: deal a new key")
_ABSENT = Phrase(
    "Every share must take part in the drill. The substitute can act for an absent trustee, or you can take them the "
    "files on a USB stick. Otherwise, replace the trustee, with evote setup --bureau or in manifest.json: this "
    "session then offers a new key."
)
_ABSENT_ON_A_PAGE = Phrase(
    "Every share must take part in the drill. The substitute can act for an absent trustee, or you can take them the "
    "files on a USB stick. Otherwise, pause the session and change the committee: a new key is then offered."
)
_HELP_DRILL = Phrase(
    "Is the USB stick plugged in, and is it this trustee's own? Type the code exactly as it was chosen: check Caps "
    "Lock and the keyboard layout. If a share or code is lost, no harm is done yet: deal a new key."
)


def _needs_list_order(draft: Draft) -> bool:
    """Tell whether this is a real election in which the ballot order of some candidate lists must be drawn by lot."""
    return draft.mode == "REAL" and any(question.needs_drawing for question in draft.questions.values())


def _sample_contests_cell(draft: Draft) -> str:
    """Return an example value for the `contests` column of an electoral roll file, naming up to two contests."""
    return ";".join(
        f"{contest.id}:{contest.sections[0].id}" if len(contest.sections) > 1 else contest.id
        for contest in draft.contests[:2]
    )
