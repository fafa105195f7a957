# SPDX-License-Identifier: GPL-3.0-or-later
"""The library's open questions on a table's columns (BOX-24) as a form, and the answers as options of its reader."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from typing import Any, Final, NamedTuple

from django.utils.translation import gettext as _

from evote.office.readers.doubts import in_all_languages
from evote.phrases import Translated
from evote.storage.tables.header import column_letter
from evote.storage.tables.open_questions import OpenQuestion
from evote.storage.tables.reading import TableReader
from voting_site.form_validation import translated

_NONE: Final = "none"
Stored = Mapping[str, Any]


class ShownQuestion(NamedTuple):
    """A question, in the page's language.

    Attributes:
        answers: The value and the label of each radio button of the field `answer-columns`, but for "none".
        columns: Each column that is asked about: its heading, and a few values.
    """

    text: str
    answers: list[tuple[str, str]]
    columns: list[tuple[str, str]]
    otherwise: str


def as_stored(questions: Iterable[OpenQuestion]) -> list[Stored]:
    """Return the questions on columns, for JSON. An encoding is asked before them."""
    return [
        {
            "text": in_all_languages(each.text),
            "columns": dict(each.columns),
            "samples": [(place, in_all_languages(values)) for place, values in each.samples.items()],
            "otherwise": in_all_languages(each.otherwise),
        }
        for each in questions
        if each.kind == "columns"
    ]


def needs_columns(reader: TableReader) -> bool:
    """Tell whether the sheet, the first line or a column must be chosen before the rows can be read."""
    header = reader.header
    return reader.is_sheet_unclear or header.is_start_unclear or bool(header.missing or header.doubts)


def shown(question: Stored, headings: Sequence[str], labels: Mapping[str, object]) -> ShownQuestion:
    """Word a question and its answers; `labels` has the name to show for each column."""

    def heading(place: int) -> str:
        return f"{headings[place]} ({column_letter(place)})".lstrip()

    words = _("Read “%(heading)s” as “%(meaning)s”")
    answers = [
        (f"{name}={place}", words % {"heading": heading(place), "meaning": labels.get(name, name)})
        for name, places in question["columns"].items()
        for place in places
    ]
    # A preview that 0.7.0 stored has only the text and the columns.
    columns = [(heading(place), _worded(values)) for place, values in question.get("samples", ())]
    otherwise = _worded(question["otherwise"]) if columns else ""
    return ShownQuestion(_worded(question["text"]), answers, columns, otherwise)


def _worded(text: Mapping[str, str]) -> str:
    return translated(Translated(text["en"], text["fr"]))


def with_answers(
    options: dict[str, Any], questions: Sequence[Stored], form: Mapping[str, Any]
) -> dict[str, Any]:
    """Return the keyword arguments of `TableReader` with the submitted answers. A question without one stays open."""
    if (answer := form.get("answer-columns")) == _NONE:
        # A question that 0.7.0 stored named fewer columns, so the file is read again, and meets the whole one.
        return options | {"ignore_other_columns": all("samples" in question for question in questions)}
    chosen = {
        name: place
        for question in questions
        for name, places in question["columns"].items()
        for place in places
        if answer == f"{name}={place}"
    }
    return options | {"choices": options["choices"] | chosen}
