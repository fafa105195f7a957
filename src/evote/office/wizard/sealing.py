# SPDX-License-Identifier: GPL-3.0-or-later
"""The last steps of the ceremony: check list, sealing and opening."""

from __future__ import annotations

import time
from collections.abc import Callable, Collection, Iterable, Sequence
from dataclasses import dataclass, field
from functools import partial

from evote._core.manifest.draft import Draft
from evote._core.record.sealed_election_data import PublicElection
from evote.languages import hour_in_words
from evote.office.box.election_phase import Phase
from evote.office.documents.seal_text import describe_warnings
from evote.office.organiser_api import Office
from evote.office.review.changes_since_seal import changes_since_seal
from evote.office.review.checklist import CheckItem
from evote.office.review.checks import ReviewFinding
from evote.office.status_and_next_step import Agenda
from evote.office.trustee.task_building import make_task
from evote.office.wizard.open_shares import close_shares
from evote.office.wizard.prompts import (
    BACK,
    MenuEntry,
    ask,
    confirm,
    offer,
    show_fingerprint,
    show_lines,
    tell,
    tell_in_terminal,
)
from evote.office.wizard.runner import QUIT_ENTRY, GuidedStep
from evote.office.wizard.share_prompt import SharePrompt
from evote.office.wizard.signing import with_signatures
from evote.office.wizard.ui import current_ui
from evote.phrases import Phrase
from evote.storage.election.acts_awaiting_signatures import SEAL, ActsFolder
from evote.storage.election.hosting_note import read_hosting_note


def show_review(findings: Iterable[ReviewFinding]) -> None:
    """Show the findings of `Office.review`, marking those that block the sealing."""
    for finding in findings:
        if finding.blocks:
            tell("  [WRONG] {fault}", fault=finding.text)
        else:
            show_lines(describe_warnings([finding.text]))


def show_check_list(items: Iterable[CheckItem], accepted: Collection[str] = ()) -> None:
    """Show each check that comes before the sealing, with its outcome and any warnings not yet `accepted`."""
    for item in items:
        current_ui().show_check(item.name, item.found if item.right else item.failure, right=item.right)
        show_lines(describe_warnings(doubt for doubt in item.doubts if str(doubt) not in accepted))


@dataclass(slots=True)
class SealingSteps:
    """The last steps of the guided set-up: the final checks, sealing the election, and opening the vote.

    Attributes:
        changes: Returns menu entries for the changes still possible.
        listed: Whether the bureau has approved the check list in this session.
        accepted: The warnings that it has read and accepted at the start of this session.
    """

    office: Office
    share_prompt: SharePrompt
    changes: Callable[[Draft], Sequence[MenuEntry]]
    listed: bool = False
    accepted: set[str] = field(default_factory=set)

    def steps(self, draft: Draft, agenda: Agenda) -> tuple[GuidedStep, ...]:
        """Return the guided steps for the final checks, sealing and opening the vote, each marked as done or not."""
        if read_hosting_note(self.office.folder):  # the trustees will seal and open it through their links
            return (self._check_list_step(draft, done=self.listed),)
        sealed = "seal" in agenda.done
        due = draft.mode == "TEST" or time.time() >= draft.timetable.opens
        proposed = ActsFolder(self.office.folder).has(SEAL)
        return (
            self._check_list_step(draft, done=sealed or self.listed or proposed),
            self._seal_step(draft, again=agenda.phase == Phase.SEALED, done=sealed),
            self._open_step(draft, done=sealed and not due),
        )

    def _check_list_step(self, draft: Draft, *, done: bool) -> GuidedStep:
        def go_through() -> None:
            show_lines(changes_since_seal(self.office.folder))
            items = self.office.check_list()
            show_check_list(items, self.accepted)
            if not all(item.right for item in items):
                tell("Some checks failed; the election is not sealed.")
            elif confirm("Does the committee agree to seal this?"):
                self.listed = True
                return
            tell_in_terminal("The lists, the committee and the hours are corrected with evote setup.")
            again = Phrase("Something was corrected: check again")
            offer("What now?", [(again, lambda: None), *self.changes(draft), QUIT_ENTRY])

        return GuidedStep(
            title=Phrase("The sealing checklist"),
            description=Phrase(
                "The president reads every item aloud: lists, roll, times, key, drill, counting plan, "
                "software, empty box. Nothing is sealed until they are all correct."
            ),
            done=done,
            perform=go_through,
            help=Phrase("Fix the items marked as wrong, then check the list again."),
        )

    def _seal_step(self, draft: Draft, *, again: bool, done: bool) -> GuidedStep:
        def seal() -> None:
            reason, folder = "", ActsFolder(self.office.folder)
            if again and SEAL not in folder.proposed():
                tell(
                    "The manifest, roll, key or software has changed since sealing. A new seal gives a new election id."
                )
                show_lines(changes_since_seal(self.office.folder))
                reason = ask("Reason for sealing again (published):")
            with_signatures(self.share_prompt, partial(self._seal_signed, reason), self.changes(draft))

        return GuidedStep(
            title=Phrase("The sealing"),
            description=Phrase(
                "The lists, roll, times, key and counting plan get one fingerprint, the election id. It is "
                "signed by as many trustees as it takes to open the box."
            ),
            done=done,
            perform=seal,
            help=Phrase("Either nothing is sealed yet, or sealing will resume where it stopped: try again."),
        )

    def _seal_signed(self, reason: str) -> None:
        show_election_id(self.office.seal(reason=reason))

    def _open_signed(self) -> None:
        act = self.office.open_vote()
        tell(
            "The vote has been open since {time}: 0 ballots, 0 attendance marks.",
            time=hour_in_words(act.time),
        )

    def _open_step(self, draft: Draft, *, done: bool) -> GuidedStep:
        def open_vote() -> None:
            if not confirm("Open the vote now?"):
                close_shares()
                self.listed = False
                offer("What now?", [QUIT_ENTRY, *self.changes(draft), (BACK, lambda: None)])
                return
            # Before the opening is proposed, since a test may open without signatures.
            self.share_prompt.dialogue.settle(make_task(self.office.folder, self.office.election))
            with_signatures(self.share_prompt, self._open_signed)

        return GuidedStep(
            title=Phrase("The opening of the vote"),
            description=Phrase(
                "The box and the attendance list are empty; the committee signs to confirm it. Voters can then "
                "vote until {time}.",
                time=hour_in_words(draft.timetable.closes),
            ),
            done=done,
            perform=open_vote,
            help=Phrase("In a real election the vote opens at the sealed time, not before."),
        )


def show_election_id(election: PublicElection) -> None:
    """Show the election id, for everybody to write down and compare."""
    show_fingerprint(
        "Election id",
        election.id,
        "Everybody writes it down. Every copy of the record carries it: a different id means a different election.",
    )
