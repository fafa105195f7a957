# SPDX-License-Identifier: GPL-3.0-or-later
"""The checking period in a guided session: saving the list for electors, and opening it again.

Spec: CKP-4, CKP-5
"""

from __future__ import annotations

from contextlib import suppress
from pathlib import Path
from typing import Final

from evote.errors import EvoteError
from evote.manifest.voting_options import describe_period
from evote.office.trustee.checking_list import MAX_LIST_BYTES, list_file_name
from evote.office.trustee.task import Task
from evote.phrases import Phrase, printable
from evote.storage.files import is_folder, read_bounded, write_durably
from evote.wizard.prompts import ask_folder, show_failure, tell
from evote.wizard.runner import LATER, choose_or_quit
from evote.wizard.ui import GoBack, current_ui

_SAVE: Final = Phrase("Save the list of tracking codes, to send it to electors")
_OPEN: Final = Phrase("The deadline has passed: open the list as electors received it")


def save_list(task: Task, folder: Path) -> None:
    """Write the list into a folder, and say how to send it."""
    path = folder / list_file_name(task.election)
    write_durably(path, task.checking_list().encode())
    tell(
        "The list is in {path}. Its deadline runs from now: send it at once, on one channel that all electors and "
        "trustees read, and not through the voting site.",
        path=printable(path),
    )


def settle_list(task: Task) -> Task:
    """Offer to save the list until one is opened that passes; raise `QuitSession` if the user waits."""
    tell(
        "Electors have {period} to look for their tracking code before the count. One trustee sends them the list.",
        period=describe_period(task.election.manifest.checking_minutes or 0),
    )
    while "checking-list" in task.needs:
        chosen = choose_or_quit([_SAVE, _OPEN, LATER])
        try:
            with suppress(GoBack):
                if chosen is _SAVE:
                    save_list(task, ask_folder("Folder for the list:", "exchange"))
                else:
                    task = task.with_checking_list(_ask_list(task))
        except (EvoteError, OSError) as error:  # shown as it is, and the menu comes again
            show_failure(error)
    return task


def _ask_list(task: Task) -> bytes:
    name = list_file_name(task.election)
    path = current_ui().ask_path(Phrase("The list {name}, or its folder:", name=name), "exchange")
    return read_bounded(path / name if is_folder(path) else path, MAX_LIST_BYTES)
