# SPDX-License-Identifier: GPL-3.0-or-later
"""What guided sessions offer while people vote on paper: the sheets, and the checks of a checking period.

Spec: PAP-2, PAP-3, CKP-4
"""

from __future__ import annotations

from collections.abc import Callable
from functools import partial
from pathlib import Path
from typing import Final

from evote._core.record import paths
from evote.errors import CouldNotCheck, StateError
from evote.office.remote_client.server_state import RemoteState
from evote.office.trustee.credentials import ListSource
from evote.office.trustee.duties import DECRYPT
from evote.office.trustee.paper_sheets import prepare_paper_sheets
from evote.office.wizard.checking_period import save_list
from evote.office.wizard.duty_dialogue import CHECK_RECEIPTS, SAVE_LIST, check_receipts
from evote.office.wizard.prompts import BACK, MenuEntry, ask_folder, choose_entry, progress_bar, tell
from evote.office.wizard.runner import run_with_retry
from evote.office.wizard.share_operations import verify_duty
from evote.office.wizard.ui import current_ui
from evote.phrases import Phrase, printable
from evote.storage.election.record_folder import MAX_FILE_BYTES, ElectionFolder
from evote.storage.files import read_bounded, write_durably

PAPER_VOTE: Final = Phrase("The paper vote")
PAPER_DESCRIPTION: Final = Phrase(
    "Online voting is over. The attendance list shows who may still vote on paper. Paper ballots are counted by "
    "hand, and nothing is decrypted until the trustees have signed that count."
)
HELP_PAPER: Final = Phrase("Correct what is reported, then try again. Nothing is lost.")
PRINT_SHEETS: Final = Phrase("Print the attendance list and count sheets")
_WITH_ROLL: Final = Phrase("The same, after comparing the names with the committee's own roll file")
_NOT_NOW: Final = Phrase("Not now")


def save_sheets(directory: Path, render: Callable[..., bytes]) -> None:
    """Ask for a folder, and write the sheets into it: as a PDF, or as a web page if this machine makes no PDF."""
    folder, election = (
        ask_folder("Folder for the file to print:", "exchange"),
        ElectionFolder(directory).election(),
    )
    try:
        document, suffix = render(pdf=True), "pdf"
    except (StateError, CouldNotCheck) as error:
        if error.check != "DOC-3":
            raise
        document, suffix = render(pdf=False), "html"
    write_durably(path := folder / f"paper-sheets-{election.id.hex()[:8]}.{suffix}", document, mode=0o600)
    tell("Print {path} once, then delete the file: it shows who has voted.", path=printable(path))


def printing_entries(directory: Path, get_list: ListSource, workers: int | None = None) -> list[MenuEntry]:
    """Return the menu entries that make the sheets from a trustee's copy, and the untrusted attendance list."""

    def save(roll: bytes | None = None) -> None:
        with progress_bar("Verifying the record") as progress:
            sheets = prepare_paper_sheets(directory, get_list, roll=roll, workers=workers, progress=progress)
        save_sheets(directory, sheets.render)

    def compare_and_save() -> None:
        save(
            read_bounded(
                current_ui().ask_path(Phrase("The committee's roll file:"), "exchange"), MAX_FILE_BYTES
            )
        )

    return [(PRINT_SHEETS, save), (_WITH_ROLL, compare_and_save)]


def is_closing_awaited(directory: Path) -> bool:
    """Tell whether a checking period waits for the closing to be in force."""
    folder = ElectionFolder(directory)
    return bool(folder.election().manifest.checking_minutes) and not folder.record.has(
        paths.CLOSING_CHECKPOINT
    )


def awaits_signatures(state: RemoteState, copy: Path) -> bool:
    """Tell whether the stage `paper` waits for trustees, as it does in a meeting, and not for the paper vote."""
    return state.stage == "paper" and (state.paper != "awaited" or is_closing_awaited(copy))


def checking_entries(directory: Path, workers: int | None = None) -> list[MenuEntry]:
    """Return the menu entries of a checking period, if there is one and it can begin."""
    if not ElectionFolder(directory).election().manifest.checking_minutes or is_closing_awaited(directory):
        return []
    task = partial(verify_duty, directory, DECRYPT, None, workers)
    return [
        (SAVE_LIST, lambda: save_list(task(), ask_folder("Folder for the list:", "exchange"))),
        (CHECK_RECEIPTS, lambda: check_receipts(task())),
    ]


def offer_during_paper_vote(entries: list[MenuEntry]) -> None:
    """Offer each entry until it has succeeded, or the user wants no more."""
    printing = (PRINT_SHEETS, _WITH_ROLL)
    while entries:
        label, action = choose_entry("What now?", [*entries, (_NOT_NOW, lambda: None)])
        if label is _NOT_NOW:
            return
        if run_with_retry(action, help_text=HELP_PAPER, other=BACK):
            entries = [
                entry for entry in entries if entry[0] not in (printing if label in printing else (label,))
            ]
