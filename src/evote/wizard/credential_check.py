# SPDX-License-Identifier: GPL-3.0-or-later
"""The bureau's check of the voting codes: of the keys before the opening, and of the signatures before decrypting.

Spec: ELG-5, ELG-11
"""

from __future__ import annotations

from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass, field
from pathlib import Path
from typing import Final

from evote.box.attendance_and_turnout import export_attendance
from evote.box.shared_box_resources import BoxContext
from evote.credentials import MAX_FILE_BYTES, IssuerNote, VoterKeys, read_notes
from evote.errors import CouldNotCheck, EvoteError, VerificationError
from evote.languages import describe_error, translate
from evote.office.organiser_api import Office
from evote.office.trustee.decisions import add_decisions
from evote.phrases import Phrase, printable
from evote.record import Closing
from evote.record.attendance_list import MAX_LIST_BYTES, read_attendance_list
from evote.record.sealed_election_data import PublicElection
from evote.storage.files import is_folder, read_bounded
from evote.verify import CredentialReport, verify_credentials
from evote.wizard.prompts import ask, choose, confirm, progress_bar, show_lines, tell
from evote.wizard.runner import LATER, QuitSession
from evote.wizard.ui import GoBack, current_ui

ListSource = Callable[[], bytes | Path]
"""Returns the bureau's list as the service gave it, or the file in which the user says it is."""
_CHECK: Final = Phrase("Check with the issuer's folder")
_DECIDE: Final = Phrase("The bureau has decided to go on regardless: enter its decision")


@dataclass(slots=True)
class CredentialCheck:
    """Runs the check for one session or command. A `closing` of None stands for the check before the opening.

    Attributes:
        folder: Where the bureau's decision is kept for the minutes.
    """

    folder: Path
    get_list: ListSource
    _settled: set[tuple[bytes, bool]] = field(default_factory=set)
    _refusals: dict[bytes, str] = field(default_factory=dict)

    def require(self, election: PublicElection, closing: Closing | None = None) -> None:
        """Return once the check has passed or the bureau has decided, or at once if there are no voting codes."""
        stage = election.id, closing is None
        if not election.manifest.issuer or stage in self._settled:
            return
        tell(
            "This election uses voting codes. Checking them needs the newest keys.csv and notes.csv, taken from the "
            "issuer and never from the voting site."
        )
        while stage not in self._settled:
            entries = [_CHECK, LATER, *([_DECIDE] if self.may_decide(election, closing) else [])]
            chosen = entries[choose("What now?", entries)]
            if chosen is LATER:
                raise QuitSession
            with suppress(GoBack):
                if (self._ask_and_verify if chosen is _CHECK else self._ask_decision)(election, closing):
                    self._settled.add(stage)

    def verify(self, election: PublicElection, closing: Closing | None, letters: Path) -> CredentialReport:
        """Check the list against the issuer's folder, and show what was found.

        Raises:
            VerificationError: The check refuses.
            CouldNotCheck: A file is wrong or unreadable, or there is no list; this is no verdict on the service.
        """
        try:
            keys, notes = _read_issuer_folder(letters, election)
            source = self.get_list()
            data = source if isinstance(source, bytes) else read_bounded(source, MAX_LIST_BYTES)
            lines = read_attendance_list(data)
        except EvoteError as error:  # becomes "could not be checked"
            raise _unchecked_error(error, closing) from error
        try:
            with progress_bar("Checking the voting codes") as progress:
                report = verify_credentials(election, closing, lines, keys, notes, progress=progress)
        except VerificationError as error:
            if isinstance(source, Path) and error.check in ("ATT-8", "ATT-9"):  # perhaps an older list
                raise _unchecked_error(error, closing) from error
            self._refusals[election.id] = error.check
            raise VerificationError(
                "The check of the voting codes has failed: {reason}",
                reason=error.phrase,
                check=error.check,
                subject=error.subject,
            ) from error
        self._refusals.pop(election.id, None)
        show_lines(report.describe())
        return report

    def may_decide(self, election: PublicElection, closing: Closing | None) -> bool:
        """Tell whether the bureau may go on regardless. Keys refused before the opening must be sealed again."""
        return closing is not None or election.id not in self._refusals

    def decide(self, election: PublicElection, closing: Closing | None, decision: str) -> None:
        """Keep the bureau's decision for the minutes. A refusal may name a voter, so only its rule is kept."""
        if election.id in self._refusals:
            found = Phrase("The check of the voting codes failed ({rule}).", rule=self._refusals[election.id])
        elif closing is None:
            found = Phrase("On at least one machine, the voting codes were not checked before the opening.")
        else:
            found = Phrase("On at least one machine, the voting codes were not checked before the count.")
        remark = Phrase("{found} The bureau's decision: {text}", found=found, text=" ".join(decision.split()))
        add_decisions(self.folder, election, [translate(current_ui().language, remark)])
        tell("Kept for the minutes: {remark}", remark=remark)

    def _ask_and_verify(self, election: PublicElection, closing: Closing | None) -> bool:
        letters = current_ui().ask_path(Phrase("The issuer's folder:"), "exchange")
        try:
            report = self.verify(election, closing, letters)
        except (VerificationError, CouldNotCheck) as error:
            current_ui().show_failure(Phrase("{text}", text=describe_error(error)))
            return False
        needs_review = report.to_ask or report.replaced or report.by_proxy
        return not needs_review or confirm("Has the bureau reviewed these findings, and does it accept them?")

    def _ask_decision(self, election: PublicElection, closing: Closing | None) -> bool:
        if not confirm("Unless this check passes, the server could vote for abstainers. Go on regardless?"):
            return False
        self.decide(
            election, closing, ask("The bureau's decision and its reason (published; name no voter):")
        )
        return True


def export_list(office: Office) -> bytes:
    """Return the bureau's list from the office's own register; the log of operations records the export."""
    reason = translate(current_ui().language, Phrase("Check of the voting codes"))
    with BoxContext.open(office.folder, clock=office.clock) as context:
        return export_attendance(context, actor=office.actor, reason=reason)


def ask_list_file() -> Path:
    """Ask for the bureau's list, which a trustee's copy lacks because it is secret."""
    path = current_ui().ask_path(Phrase("The bureau's list attendance.csv, or its folder:"), "exchange")
    return path / "attendance.csv" if is_folder(path) else path


def _read_issuer_folder(folder: Path, election: PublicElection) -> tuple[VoterKeys, list[IssuerNote]]:
    keys = VoterKeys.from_csv(read_bounded(folder / "keys.csv", MAX_FILE_BYTES))
    if keys.issuer != election.manifest.issuer:
        raise CouldNotCheck(
            "{folder} is not from the sealed issuer. If it is the right folder, another issuer was sealed: stop, and "
            "tell the whole bureau.",
            folder=printable(folder),
            check="ELG-5",
        )
    return keys, list(read_notes(read_bounded(folder / "notes.csv", MAX_FILE_BYTES), keys.issuer))


def _unchecked_error(error: EvoteError, closing: Closing | None) -> CouldNotCheck:
    return CouldNotCheck(
        "The voting codes could not be checked: {reason}",
        reason=error.phrase,
        check="ELG-5" if closing is None else "ELG-11",
    )
