# SPDX-License-Identifier: GPL-3.0-or-later
"""The question of a guided session on a table whose encoding is a guess."""

from __future__ import annotations

from evote.errors import ParameterError
from evote.office.wizard.prompts import choose, tell
from evote.phrases import Phrase
from evote.storage.tables.reading import TableReader


def ask_about_encoding(reader: TableReader) -> bool:
    """Ask in which encoding the accents are right; return whether there is an answer to try."""
    if not (question := reader.encoding_question):
        return False
    readings = question.spellings
    tell("The file does not say how its accents are encoded.")
    entries = [Phrase("{name}", name=f"{text} ({encoding})") for encoding, text in readings.items()]
    chosen = choose("Which spelling is right?", [*entries, Phrase("None of them")])
    if chosen == len(entries):
        raise ParameterError("In the spreadsheet, save the table as 'CSV UTF-8', and give that file.")
    reader.encoding = list(readings)[chosen]
    return True
