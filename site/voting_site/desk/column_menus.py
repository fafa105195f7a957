# SPDX-License-Identifier: GPL-3.0-or-later
"""The preview of an uploaded table, with a menu above each column that says what it holds."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any, Final, NamedTuple, Self

from django.utils.translation import gettext as _

from evote.office.readers.swapped_tables import swap_hint
from evote.storage.tables.header import column_letter
from evote.storage.tables.line_report import LineReason, LineReport, NotedLine
from evote.storage.tables.people.column_cells import describe_group
from evote.storage.tables.reading import TableReader
from voting_site.desk import line_questions, open_questions
from voting_site.form_validation import FormError, parse_number, translated
from voting_site.languages import language_column

_PART_OF_NAME: Final = "name+"
_OPTIONS: Final = (
    "choices",
    "sheet",
    "header_line",
    "skip_hidden",
    "no_header",
    "encoding",
    "ignore_other_columns",
)
_ASKED_BY_LIBRARY: Final = ("weight", "position", "voter_id")


class Menu(NamedTuple):
    """One column of the preview: where it is, what it is read as, and whether it is in doubt."""

    place: int
    letter: str
    heading: str
    chosen: str
    is_in_doubt: bool


def _heading_as(heading: str, meaning: str) -> str:
    """Name a column, and its meaning unless the heading already says it."""
    if heading.casefold() == meaning.casefold():
        return _("“%(heading)s”") % {"heading": heading}
    return _("“%(heading)s” as %(meaning)s") % {"heading": heading, "meaning": meaning}


@dataclass
class TablePreview:
    """How a table was understood. It can be stored as JSON; the attributes are those of `TableReader` and `Header`.

    Attributes:
        name_column: The column that holds people's names, and `name_parts` all the indices that are joined for it.
        noted: The lists of `LineReport`, by name.
        spellings: While the encoding is a guess, some names as each encoding reads them.
        questions: The reader's open questions, as `open_questions.as_stored` gives them.
    """

    columns: list[str]
    headings: list[str]
    positions: dict[str, int]
    doubts: dict[str, list[int]]
    missing: list[str]
    rows: list[list[str]]
    line: int
    sheets: list[str]
    is_sheet_unclear: bool
    hidden_rows: int
    options: dict[str, Any]
    has_headings: bool = True
    is_start_unclear: bool = False
    first_line: int = 0
    name_column: str = ""
    name_parts: list[int] = field(default_factory=list)
    noted: dict[str, list[Any]] = field(default_factory=dict)
    people: int = 0
    added_places: list[int] = field(default_factory=list)
    unread_values: list[tuple[int, str, int]] = field(default_factory=list)
    spellings: dict[str, str] = field(default_factory=dict)
    questions: list[open_questions.Stored] = field(default_factory=list)

    @classmethod
    def of(cls, reader: TableReader) -> Self:
        """Describe a reader that has been opened."""
        header, width = reader.header, len(reader.header.headings)
        name_place = header.place_of("name")
        # Those who were left out for a value get a box like any other line, by which they can be taken back.
        skipped = {noted.line for noted in reader.lines.left_out if noted.reason is LineReason.SKIPPED}
        lines = {
            "skip_lines": sorted({*reader.skip_lines, *skipped}),
            "keep_lines": sorted(reader.keep_lines),
        }
        return cls(
            [column.name for column in reader.columns],
            header.headings,
            header.positions,
            header.doubts,
            header.missing,
            [[*row, *[""] * width][:width] for row in reader.preview],
            header.line,
            reader.sheets,
            reader.is_sheet_unclear,
            reader.hidden_rows,
            {name: getattr(reader, name) for name in _OPTIONS} | lines,
            header.has_headings,
            header.is_start_unclear,
            header.first_line,
            next((column.name for column in reader.columns if column.holds == "name"), ""),
            [] if name_place is None else header.parts.get(name_place, []),
            {name: getattr(reader.lines, name) for name in ("left_out", "doubts", "kept")},
            reader.lines.people,
            header.added_places,
            unread_values=reader.lines.unread_values,
            spellings=dict(reader.encoding_question.spellings) if reader.encoding_question else {},
            questions=open_questions.as_stored(reader.questions),
        )

    @property
    def report(self) -> LineReport:
        """What became of the table's lines."""
        lists = {
            name: [NotedLine(line, LineReason(reason), text, first) for line, reason, text, first in lines]
            for name, lines in self.noted.items()
        }
        return LineReport(
            self.people, lists.get("left_out", []), lists.get("doubts", []), lists.get("kept", [])
        )

    @property
    def questions_on_lines(self) -> list[line_questions.Question]:
        """The boxes for the lines that may be no people."""
        report = self.report
        skipped = [noted for noted in report.left_out if noted.reason is LineReason.SKIPPED]
        return line_questions.questions(report.doubts, skipped=skipped, kept=report.kept)

    @property
    def value_boxes(self) -> list[tuple[str, list[tuple[str, str]]]]:
        """Each unread column that has few values: its heading, and each value's field and label."""
        boxes: dict[int, list[tuple[str, str]]] = {}
        for number, (place, value, people) in enumerate(self.unread_values):
            boxes.setdefault(place, []).append(
                (f"skip-value-{number}", translated(describe_group(value, people)))
            )
        return [(self.headings[place] or column_letter(place), own) for place, own in boxes.items()]

    def ticked_values(self, form: Mapping[str, Any]) -> list[tuple[int, str]]:
        """Return the `skip_values` that the submitted `value_boxes` stand for."""
        return [
            (place, value)
            for number, (place, value, _people) in enumerate(self.unread_values)
            if f"skip-value-{number}" in form
        ]

    @property
    def is_unclear(self) -> bool:
        """Whether the organiser must choose something before the table can be read."""
        return self.are_columns_unclear or bool(self.noted.get("doubts") or self.spellings or self.questions)

    @property
    def are_columns_unclear(self) -> bool:
        """Whether the sheet, the first line or a column is to be chosen."""
        return self.is_sheet_unclear or self.is_start_unclear or bool(self.missing or self.doubts)

    @property
    def unread(self) -> list[str]:
        """The headings of the columns that are ignored."""
        unchosen = (
            menu for menu in self.menus if (menu.heading or not self.has_headings) and not menu.chosen
        )
        return [menu.heading or menu.letter for menu in unchosen if menu.place != self._language_place]

    @property
    def _language_place(self) -> int | None:
        """The place of a roll's column of languages, which is read by its heading alone."""
        return language_column(self.headings) if "voter_id" in self.columns else None

    @property
    def menus(self) -> list[Menu]:
        """The file's columns, in order."""
        chosen = {place: name for name, place in reversed(self.positions.items())}  # a substitute comes last
        chosen = dict.fromkeys(self.name_parts, _PART_OF_NAME) | chosen
        doubts = (self.doubts, *(question["columns"] for question in self.questions))
        doubted = {place for columns in doubts for places in columns.values() for place in places}
        doubted |= {place for question in self.questions for place, _values in question.get("samples", ())}
        return [
            Menu(place, column_letter(place), heading, chosen.get(place, ""), place in doubted)
            for place, heading in enumerate(self.headings)
        ]

    def describe(self, labels: Mapping[str, object]) -> str:
        """Say which heading was read as what; nothing of a plain list of addresses."""
        if not self.has_headings and len(self.headings) - len(self.added_places) == 1:
            return ""
        read = (
            _heading_as(
                menu.heading or menu.letter, str(labels[menu.chosen]) if menu.chosen else _("Language")
            )
            for menu in self.menus
            if (menu.chosen and menu.place not in self.added_places) or menu.place == self._language_place
        )
        return _("Columns read: %s.") % ", ".join(read)

    def context(self, labels: Mapping[str, object]) -> dict[str, Any]:
        """Return the context of `desk/parts/column-menus.html`; `labels` has the name to show for each column."""
        labels = {name: labels.get(name, name) for name in self.columns}
        if self.name_column:
            labels[_PART_OF_NAME] = _("Further part of the last name")
        questions = [_("Several sheets hold such a table. Choose one.")] * self.is_sheet_unclear
        if hint := swap_hint(self.columns, self.headings, lacks_column=bool(self.missing)):
            questions.append(translated(hint))
        if self.is_start_unclear:
            words = _("No heading is known. Is line %(line)s a person? Say so in the box below the columns.")
            questions.append(words % {"line": self.first_line})
        for name in dict.fromkeys([*self.missing, *self.doubts]):
            perhaps = ", ".join(
                f"{self.headings[place]} ({column_letter(place)})".lstrip()
                for place in self.doubts.get(name, ())
            )
            words = (
                _("Which column is “%(meaning)s”? Perhaps: %(perhaps)s.")
                if perhaps
                else _("No column was recognised as “%(meaning)s”.")
            )
            questions.append(words % {"meaning": labels[name], "perhaps": perhaps})
        return {
            "preview": self,
            "meanings": labels,
            "column_questions": questions,
            "open_questions": [open_questions.shown(each, self.headings, labels) for each in self.questions],
            "columns_read": self.describe(labels),
            "lines_left_out": list(map(translated, self.report.describe_left_out())),
        }

    def options_from(self, form: Mapping[str, Any]) -> dict[str, Any]:
        """Return the keyword arguments of `TableReader` that the submitted menus and answers stand for."""
        if self.spellings:  # it is asked alone, since the headings and the lines depend on it
            if form.get("encoding") not in self.spellings:
                raise FormError(
                    _("Choose the spelling that is right, or save the file as “CSV UTF-8”."), "encoding"
                )
            return self.options | {"encoding": form["encoding"]}
        options = self._options_from_menus(form)
        if options["choices"]:
            options["skip_values"] = self.ticked_values(form)
            return open_questions.with_answers(options, self.questions, form)
        # The columns are looked for afresh, so an answer about them no longer applies.
        return options | {"ignore_other_columns": False}

    def _options_from_menus(self, form: Mapping[str, Any]) -> dict[str, Any]:
        options = self.options | {"sheet": form.get("sheet", ""), "skip_hidden": "skip_hidden" in form}
        # On another sheet or line, the menus no longer stand above the same headings.
        if options["sheet"] not in ("", *self.sheets[:1]):
            return {"sheet": options["sheet"], "choices": {}, "skip_hidden": options["skip_hidden"]}
        options |= line_questions.decisions(self.questions_on_lines, form)
        line = (
            parse_number(typed, "header_line", 100) if (typed := form.get("header_line", "").strip()) else 0
        )
        if "no_header" in form:
            options |= {"no_header": True}
        elif line not in (0, self.line if self.has_headings else self.first_line):
            return options | {"choices": {}, "header_line": line, "no_header": False}
        elif self.is_start_unclear or not self.has_headings or options.get("no_header"):
            options |= {"header_line": self.first_line, "no_header": False}
        return options | {"choices": self._choices_from(form)}

    def _choices_from(self, form: Mapping[str, Any]) -> dict[str, str | int]:
        choices: dict[str, str | int] = dict.fromkeys(self.columns, "")
        parts = []
        for menu in self.menus:
            name = form.get(field_id := f"column-{menu.place}", "")
            # A menu that was changed takes its meaning from the column that had it before.
            if name in choices and (choices[name] == "" or name != menu.chosen):
                if choices[name] in ("", self.positions.get(name)):
                    choices[name] = menu.place
                elif name == self.name_column:
                    parts.append(menu.place)
                else:
                    raise FormError(_("Two columns have the same meaning. Ignore one of them."), field_id)
            elif name == _PART_OF_NAME and self.name_column:
                parts.append(menu.place)
        # Ids that are addresses are also the email, which their one menu cannot say.
        place = self.positions.get("email")
        if choices.get("email") == "" and place is not None:
            shown = self.menus[place].chosen
            if shown != "email" and choices.get(shown) == place:
                del choices["email"]
        # A menu that was left as it was answers no question of the library's, which may not even be asked yet.
        for name in set(_ASKED_BY_LIBRARY).difference(self.doubts, self.missing, self.options["choices"]):
            is_unchanged = choices.get(name) == self.positions.get(name, "")
            if is_unchanged and (name != "voter_id" or name not in self.positions):
                del choices[name]
        if parts:
            main = choices[self.name_column]
            places = sorted([*parts, main] if isinstance(main, int) else parts)
            choices[self.name_column] = "+".join(map(column_letter, places)) if len(places) > 1 else places[0]
        return choices
