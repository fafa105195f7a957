# SPDX-License-Identifier: GPL-3.0-or-later
"""The checking period in a guided session: saving the list for electors, and opening it again.

Spec: CKP-4, CKP-5
"""

from __future__ import annotations

from pathlib import Path

from evote._core.manifest.model import Election
from evote.languages import translate
from evote.office.trustee.checking_list import MAX_LIST_BYTES, list_file_name
from evote.office.trustee.task import Task
from evote.office.wizard.prompts import tell
from evote.office.wizard.ui import current_ui
from evote.phrases import Joined, Phrase, printable
from evote.storage.files import is_folder, read_bounded, write_durably


def save_list(task: Task, folder: Path) -> None:
    """Write the list into a folder, say how to send it, and draft the message that goes with it."""
    path = folder / list_file_name(task.election)
    write_durably(path, task.checking_list().encode())
    tell(
        "The list is in {path}. Its deadline runs from now: send it at once, on one channel that all electors and "
        "trustees read, and not through the voting site.",
        path=printable(path),
    )
    tell("Attach the file unchanged, to a message such as this one:")
    tell(Phrase("{text}", text=_covering_message(task.election.manifest)))


def _covering_message(election: Election) -> str:
    """Name the election and its trustees, which the list cannot (CKP-5), in the list's language."""
    event, title = election.event, election.title
    message = Phrase(
        "{election}: the attached file lists the tracking codes of the ballots in the closed box. Look for yours in "
        "that file. If it is missing, tell two trustees before the deadline in the file. The trustees are: {names}.",
        election=title if title.startswith(event) else f"{event} – {title}",
        names=Joined(", ", (member.name for _group, member in election.policy.members)),
    )
    return translate(election.languages[0], message)


def ask_list(task: Task) -> bytes:
    """Ask for the file that electors received, and return its untrusted contents."""
    name = list_file_name(task.election)
    path = current_ui().ask_path(Phrase("The list {name}, or its folder:", name=name), "exchange")
    return read_bounded(path / name if is_folder(path) else path, MAX_LIST_BYTES)
