# SPDX-License-Identifier: GPL-3.0-or-later
"""Saving the draft or final minutes from a trustee's own copy of the record, so that the server is not trusted."""

from __future__ import annotations

from pathlib import Path
from typing import Final

from evote._core.record import paths
from evote.errors import EvoteError
from evote.office.wizard.prompts import show_failure, tell
from evote.phrases import Phrase, printable
from evote.storage.election.record_folder import ElectionFolder
from evote.storage.files import write_durably

READ_DRAFT: Final = Phrase("Read the draft minutes first")


def save_minutes(copy: Path) -> None:
    """Write the minutes into the copy, in the election's first language, and say where. A failure ends no session."""
    from evote.office.documents.render import render_trustees_minutes

    folder = ElectionFolder(copy)
    try:
        is_final = folder.record.has(paths.END)
        document = render_trustees_minutes(copy, folder.election().manifest.languages[0])
        suffix = "pdf" if document.startswith(b"%PDF") else "html"
        file = copy / f"minutes-{'final' if is_final else 'draft'}.{suffix}"
        write_durably(file, document)
    except EvoteError as error:  # shown, with its own verdict or none
        show_failure(error)
    else:
        tell(
            "The final minutes are in {file}" if is_final else "The draft is in {file}", file=printable(file)
        )
