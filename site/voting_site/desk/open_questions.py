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
    """A question, with the value and the label of each radio button of the field `answer-columns`."""

    text: str
    answers: list[tuple[str, str]]


def as_stored(questions: Iterable[OpenQuestion]) -> list[Stored]:
    """Return the questions on columns, for JSON. An encoding is asked before them, and a bonus with its ballot."""
    return [
        {"text": in_all_languages(each.text), "columns": dict(each.columns)}
        for each in questions
        if each.columns
    ]


def column_doubts(reader: TableReader) -> dict[str, list[int]]:
    """Return the header's doubts, without those that the library settles by the cells, or by an open question."""
    header, judged = reader.header, {"weight", "position", *["voter_id"] * reader.ignore_other_columns}
    return {
        name: places for name, places in header.doubts.items() if name not in judged or name in header.twice
    }


def needs_columns(reader: TableReader) -> bool:
    """Tell whether the sheet, the first line or a column must be chosen before the rows can be read."""
    header = reader.header
    return reader.is_sheet_unclear or header.is_start_unclear or bool(header.missing or column_doubts(reader))


def shown(question: Stored, headings: Sequence[str], labels: Mapping[str, object]) -> ShownQuestion:
    """Word a question and its answers; `labels` has the name to show for each column."""
    answers = []
    for name, places in question["columns"].items():
        for place in places:
            heading = f"{headings[place]} ({column_letter(place)})".lstrip()
            words = _("Read “%(heading)s” as “%(meaning)s”")
            answers.append(
                (f"{name}={place}", words % {"heading": heading, "meaning": labels.get(name, name)})
            )
    answers.append((_NONE, _("None of them: ignore these columns")))
    text = Translated(question["text"]["en"], question["text"]["fr"])
    return ShownQuestion(translated(text), answers)


def with_answers(
    options: dict[str, Any], questions: Iterable[Stored], form: Mapping[str, Any]
) -> dict[str, Any]:
    """Return the keyword arguments of `TableReader` with the submitted answers. A question without one stays open."""
    if (answer := form.get("answer-columns")) == _NONE:
        return options | {"ignore_other_columns": True}
    chosen = {
        name: place
        for question in questions
        for name, places in question["columns"].items()
        for place in places
        if answer == f"{name}={place}"
    }
    return options | {"choices": options["choices"] | chosen}
