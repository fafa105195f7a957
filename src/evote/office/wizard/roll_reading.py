# SPDX-License-Identifier: GPL-3.0-or-later
"""Reading the electoral roll in a guided session, which asks wherever the file is unclear."""

from __future__ import annotations

from pathlib import Path

from evote._core.manifest.draft import Draft
from evote.errors import ParameterError
from evote.notices import Notices, collect_notices, notice
from evote.office.organiser_api import Office
from evote.office.readers.roll.prepared_roll import PreparedRoll
from evote.office.readers.roll.reading import MAX_ROLL_BYTES, read_roll
from evote.office.readers.roll.unknown_labels import UnknownLabelsError
from evote.office.readers.table_input import table_reader
from evote.office.setup.roll_details import default_rules
from evote.office.wizard.label_questions import LabelQuestions
from evote.office.wizard.number_questions import with_earlier_numbers
from evote.office.wizard.prompts import choose, tell, tell_each
from evote.office.wizard.table_questions import ask_about_columns, ask_about_lines, ask_open_questions
from evote.phrases import Phrase
from evote.storage.tables.open_questions import OpenQuestionError
from evote.storage.tables.reading import TableReader


def read_roll_asking(office: Office, file: Path) -> PreparedRoll:
    """Read a roll and show its effect. Ask about whatever is unclear."""
    reader = table_reader(file, MAX_ROLL_BYTES)
    draft = office.draft
    labels = LabelQuestions(default_rules(office.folder, reader, draft), office.folder, asks=True)
    return with_earlier_numbers(office, read_roll_for_draft(reader, draft, labels), {}, asks=True)


def read_roll_for_draft(reader: TableReader, draft: Draft, labels: LabelQuestions) -> PreparedRoll:
    """Do as `read_roll_asking`, for a draft that need not be stored yet."""
    month_first = None
    while True:
        try:
            with collect_notices(alone=True) as notices:  # those of a reading that is given up would mislead
                prepared = read_roll(reader, draft, labels.rules, numbering=True, month_first=month_first)
        except OpenQuestionError:
            if not labels.asks:
                raise
            if not (ask_about_columns(reader) or ask_about_lines(reader)):
                ask_open_questions(reader)
            continue
        except ParameterError as error:
            if ask_about_columns(reader) or ask_about_lines(reader):
                continue
            try:
                if not isinstance(error, UnknownLabelsError):
                    raise
                labels.settle(error)
            except ParameterError:
                _pass_on(notices)  # so that one correction of the file is enough
                raise
            continue
        if ask_about_lines(reader):
            continue
        if dates := prepared.describe_dates():
            tell(dates)
            days = [Phrase("9 March: the day comes first"), Phrase("3 September: the month comes first")]
            month_first = bool(choose("In this file, which day is 9/3?", days))
            continue
        tell(reader.describe_columns())
        if weights := prepared.describe_weights():
            tell(weights)
        tell_each([*prepared.describe_colleges(draft), *prepared.describe_exclusions()])
        _pass_on(notices)
        return prepared


def _pass_on(notices: Notices) -> None:
    for remark in notices.sentences.values():
        notice("{remark}", remark=remark)
