# SPDX-License-Identifier: GPL-3.0-or-later
"""The guided count's steps for paper votes: the sheets, entering or correcting the figures, and signing them.

Spec: PAP-2, PAP-3
"""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass
from functools import partial
from typing import Final

from evote._core.protocol.paper_count import PaperStatus
from evote._core.record import paths
from evote.errors import ParameterError, StateError
from evote.office.documents.paper_table import MAX_TABLE_BYTES, read_count_table, write_count_table
from evote.office.organiser_api import Office
from evote.office.wizard.paper_vote import (
    HELP_PAPER,
    PAPER_DESCRIPTION,
    PAPER_VOTE,
    PRINT_SHEETS,
    checking_entries,
    is_closing_awaited,
    save_sheets,
)
from evote.office.wizard.prompts import (
    BACK,
    MenuEntry,
    ask,
    ask_folder,
    confirm,
    offer,
    show_failure,
    tell,
    tell_each,
    tell_in_terminal,
)
from evote.office.wizard.runner import QUIT_ENTRY, GuidedStep, run_with_retry
from evote.office.wizard.share_prompt import SharePrompt
from evote.office.wizard.signing import HELP_SHARES, collect_signatures, with_signatures
from evote.office.wizard.typed_time import TimeReader
from evote.office.wizard.ui import current_ui
from evote.phrases import Phrase, printable
from evote.storage.election.acts_awaiting_signatures import CLOSE, ActsFolder, paper_name
from evote.storage.election.record_folder import RecordFolder
from evote.storage.files import exists, is_folder, read_bounded, write_durably

ENTER_ANYWAY: Final = Phrase("Enter these figures all the same?")
_STATE_HOURS: Final = Phrase(
    "State the actual hours of the paper vote; anyone who has signed must sign again"
)
_REASON: Final = Phrase("Reason for the correction (published; name no elector):")
_SIGN_EARLY: Final = Phrase(
    "Sign the closing now, to begin the checking period; this publishes the online turnout"
)


@dataclass(frozen=True, slots=True)
class PaperSteps:
    """The steps from the proposed closing until a quorum has signed it, and the last paper act.

    Attributes:
        close_vote: Puts the closing into force, or raises for lack of signatures.
    """

    office: Office
    share_prompt: SharePrompt
    close_vote: Callable[[], None]

    def steps(self, status: PaperStatus) -> tuple[GuidedStep, GuidedStep]:
        """Return the steps. A correction undoes the second."""
        unsigned = self._unsigned(status)
        closed = RecordFolder(self.office.record).has(paths.CLOSING_CHECKPOINT)
        return (
            GuidedStep(
                title=PAPER_VOTE,
                description=PAPER_DESCRIPTION,
                done=status.latest is not None,
                perform=partial(self._await_figures, status),
                help=HELP_PAPER,
            ),
            GuidedStep(
                title=Phrase("The paper count is signed"),
                description=Phrase(
                    "Read the figures aloud, and compare each one with the count sheets. No program can check them "
                    "against the ballots: they rest on your signatures."
                ),
                done=closed and not unsigned,
                perform=partial(self._sign, unsigned)
                if unsigned
                else partial(with_signatures, self.share_prompt, self.close_vote),
                help=HELP_SHARES,
            ),
        )

    def correction_entries(self) -> list[MenuEntry]:
        """Return the menu entries that correct the paper count, while that is possible."""
        return (
            []
            if self.office.paper_status().refusal
            else self._figure_entries(Phrase("Correct the paper count"))
        )

    def _unsigned(self, status: PaperStatus) -> str:
        """Return the name of the paper act that lacks a quorum, or ""."""
        if status.proposed is None:
            return ""
        name = paper_name(status.proposed.number)
        return (
            name
            if ActsFolder(self.office.folder).signatures_received(name, self.office.election.keys).need
            else ""
        )

    def _await_figures(self, status: PaperStatus) -> None:
        folder = self.office.folder
        entries = _retried(
            (PRINT_SHEETS, partial(save_sheets, folder, self.office.paper_sheets)), *checking_entries(folder)
        )
        if is_closing_awaited(folder):
            entries.append((_SIGN_EARLY, partial(with_signatures, self.share_prompt, self.close_vote)))
        if status.refusal:
            tell(status.refusal)
        else:
            entries += self._figure_entries(Phrase("Enter the paper count"))
        offer("What now?", [*entries, QUIT_ENTRY])

    def _figure_entries(self, label: Phrase) -> list[MenuEntry]:
        table = Phrase("Save the paper count as a table, to fill in with a spreadsheet"), self._save_table
        if not current_ui().is_terminal:  # its form has the figures and the hours
            return _retried((label, self._enter))
        hours = [(_STATE_HOURS, self._state_hours)] if self.office.paper_status().latest else []
        return _retried(table, (label, self._enter), *hours)

    @property
    def _table_name(self) -> str:
        return f"paper-count-{self.office.election.id.hex()[:8]}.csv"

    def _save_table(self) -> None:
        path = ask_folder("Folder for the table:", "exchange") / self._table_name
        if not exists(path):  # it may hold typed figures
            latest = self.office.paper_status().latest
            counts = latest.contests if latest else ()
            write_durably(path, write_count_table(self.office.election, counts, current_ui().language))
        tell("Fill in {path} from the count sheets, save it, and come back here.", path=printable(path))

    def _enter(self) -> None:
        path = current_ui().ask_path(
            Phrase("The table {name}, or its folder:", name=self._table_name), "paper"
        )
        data = read_bounded(path / self._table_name if is_folder(path) else path, MAX_TABLE_BYTES)
        status = self.office.paper_status()
        if status.refusal or status.closing is None:  # changed in another window; the plan is made again
            return
        counts, problems = read_count_table(self.office.election, status.closing, data)
        if problems:
            tell_each(problems)
            raise ParameterError("Nothing was entered. Correct the table, and save it again.", check="PAP-4")
        if warnings := self.office.paper_warnings(counts):
            tell_each(warnings)
            if not confirm(ENTER_ANYWAY):
                tell("Nothing was entered.")
                return
        reason = ask(_REASON) if status.acts else ""
        self.office.enter_paper(counts, reason=reason)
        tell_in_terminal(
            "If the paper vote had other hours than those read out next, change them before anyone signs."
        )

    def _state_hours(self) -> None:
        tell("Write the date and time as in 2024-06-18 18:00.")
        paper = self.office.election.manifest.paper
        has_station = paper is not None and "station" in paper.channels
        times = TimeReader(may_ask=True)
        opened = times.parse(ask("When did the paper vote open?")) if has_station else None
        closed = times.parse(ask("When did the paper vote close?"))
        status = self.office.paper_status()
        if status.latest:
            reason = status.proposed.reason if status.proposed else ask(_REASON)
            self.office.enter_paper(status.latest.contests, opened=opened, closed=closed, reason=reason)

    def _sign(self, name: str) -> None:
        changes: list[MenuEntry] = [
            *self._figure_entries(Phrase("Change the figures; anyone who has signed must sign again")),
            (Phrase("Withdraw these figures"), partial(self.office.withdraw, name)),
        ]
        closing = [CLOSE] if CLOSE in ActsFolder(self.office.folder).proposed() else []
        try:
            collect_signatures(name, self.share_prompt, changes, before=closing)
        except StateError as error:
            if error.check != "PAP-3":
                raise
            show_failure(error)  # usually, the figures are not those of the sheets
            offer("What now?", [*changes, (Phrase("Try again"), lambda: None), QUIT_ENTRY])


def _retried(*entries: MenuEntry) -> list[MenuEntry]:
    return [
        (label, partial(run_with_retry, action, help_text=HELP_PAPER, other=BACK))
        for label, action in entries
    ]
