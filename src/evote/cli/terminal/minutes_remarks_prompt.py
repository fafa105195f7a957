# SPDX-License-Identifier: GPL-3.0-or-later
"""Entering the bureau's observations for the minutes: typed, pasted, from a file or in an editor."""

from __future__ import annotations

import os
import shutil
from contextlib import suppress
from functools import partial
from textwrap import shorten

import click

from evote._core.record.remarks import publishable_remarks, tidy_remarks
from evote.cli.terminal.prompts import ask_path, ask_text, press_enter
from evote.cli.terminal.raw_keyboard_input import keyboard
from evote.cli.terminal.secret_input import read_text
from evote.office.count.remarks_for_minutes import Remarks
from evote.office.wizard.prompts import BACK, MenuEntry, choose, choose_entry, confirm, tell, tell_each
from evote.office.wizard.remote.remarks import RemoteRemarks
from evote.office.wizard.runner import QUIT_ENTRY, run_with_retry
from evote.phrases import Phrase
from evote.storage.file_location_type import local_path


def write_observations(remarks: Remarks | RemoteRemarks) -> str:
    """Let the bureau edit its observations for the minutes until it confirms them, and return the text."""
    if remarks.has_draft():
        tell("These observations were saved earlier; they are not in the minutes yet.")
    elif not remarks.proposed():
        _add_typed(remarks)
    while True:
        lines = _saved_lines(remarks)
        tell("The observations, as they will be published:" if lines else "There are no observations.")
        tell_each(f"({number}) {line}" for number, line in enumerate(lines, 1))
        complete: MenuEntry = (
            Phrase("They are complete and correct"),
            partial(publishable_remarks, "\n".join(lines)),
        )
        entries: list[MenuEntry] = [
            complete,
            (Phrase("Type or paste more"), partial(_add_typed, remarks)),
            (Phrase("Add them from a text file"), partial(_add_file, remarks)),
            (Phrase("Remove one"), partial(_remove, remarks)),
            (Phrase("Correct them in an editor"), partial(_edit, remarks)),
            QUIT_ENTRY,
        ]
        entry = choose_entry("What now?", entries)
        done = run_with_retry(
            entry[1], help_text=Phrase("Your text is saved in {file}.", file=remarks.file), other=BACK
        )
        if done and entry is complete and _saved_lines(remarks) == lines:
            return "\n".join(lines)


def ask_own_remarks() -> str:
    """Let one trustee type or paste their remarks for the minutes, and return them as they would be published."""
    question = Phrase(
        "Type or paste your remarks; finish with an empty line. They replace any that you sent before."
    )
    return tidy_remarks(ask_text(question))[0].strip()


def _saved_lines(remarks: Remarks | RemoteRemarks) -> list[str]:
    """Return the non-empty lines of the bureau's draft observations, after replacing unpublishable characters."""
    text, faulty = tidy_remarks("\n".join(filter(str.strip, remarks.load_draft().splitlines())))
    for line in faulty:
        tell("Line {line} held a character that cannot be published; it was replaced by a space.", line=line)
    remarks.save_draft(text)
    return list(filter(str.strip, text.splitlines()))


def _add_typed(remarks: Remarks | RemoteRemarks) -> None:
    """Append typed or pasted lines to the bureau's draft observations for the minutes, saving after every keystroke."""
    lines = _saved_lines(remarks)
    tell("Type or paste them; finish with an empty line. You can then use a file or an editor.")
    with keyboard() as keys:
        if keys is not None:
            keys.text("> ", lambda typed: remarks.save_draft("\n".join([*lines, typed])))


def _add_file(remarks: Remarks | RemoteRemarks) -> None:
    lines = _saved_lines(remarks)
    remarks.save_draft("\n".join([*lines, read_text(ask_path(Phrase("Text file:")))]))


def _remove(remarks: Remarks | RemoteRemarks) -> None:
    lines = _saved_lines(remarks)
    chosen = choose(
        "Which one?", [*(Phrase("{text}", text=shorten(line, 70, placeholder="…")) for line in lines), BACK]
    )
    if chosen < len(lines) and confirm(Phrase("Remove '{line}'?", line=lines[chosen])):
        remarks.save_draft("\n".join([*lines[:chosen], *lines[chosen + 1 :]]))


def _edit(remarks: Remarks | RemoteRemarks) -> None:
    """Open the bureau's draft observations for the minutes in a text editor, or ask the user to do so."""
    file = local_path(remarks.file).absolute()
    editor = os.environ.get("VISUAL") or os.environ.get("EDITOR") or shutil.which("nano")
    with keyboard() as keys, suppress(click.ClickException):  # the editor did not start
        if editor and keys is not None:
            with keys.released():
                click.edit(editor=editor, filename=str(file))
            return
    press_enter(Phrase("Open {file} in a text editor, save it, then press Enter.", file=file))
