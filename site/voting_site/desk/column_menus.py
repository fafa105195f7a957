# SPDX-License-Identifier: GPL-3.0-or-later
"""The preview of an uploaded table, with a menu above each column that says what it holds."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any, NamedTuple, Self

from django.utils.translation import gettext as _

from evote.frontend.tables import TableReader, column_letter
from voting_site.form_validation import FormError, parse_number
from voting_site.languages import language_column


class Menu(NamedTuple):
    """One column of the preview: where it is, what it is read as, and whether it is in doubt."""

    place: int
    letter: str
    heading: str
    chosen: str
    is_in_doubt: bool


@dataclass
class TablePreview:
    """How a table was understood. It can be stored as JSON; the attributes are those of `TableReader` and `Header`."""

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

    @classmethod
    def of(cls, reader: TableReader) -> Self:
        """Describe a reader that has been opened."""
        header, width = reader.header, len(reader.header.headings)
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
            {name: getattr(reader, name) for name in ("choices", "sheet", "header_line", "skip_hidden")},
        )

    @property
    def is_unclear(self) -> bool:
        """Whether the organiser must choose something before the table can be read."""
        return self.is_sheet_unclear or bool(self.missing or self.doubts)

    @property
    def unread(self) -> list[str]:
        """The headings of the columns that are ignored."""
        unchosen = (menu for menu in self.menus if menu.heading and not menu.chosen)
        return [menu.heading for menu in unchosen if menu.place != self._language_place]

    @property
    def _language_place(self) -> int | None:
        """The place of a roll's column of languages, which is read by its heading alone."""
        return language_column(self.headings) if "voter_id" in self.columns else None

    @property
    def menus(self) -> list[Menu]:
        """The file's columns, in order."""
        chosen = {place: name for name, place in reversed(self.positions.items())}  # a substitute comes last
        doubted = {place for places in self.doubts.values() for place in places}
        return [
            Menu(place, column_letter(place), heading, chosen.get(place, ""), place in doubted)
            for place, heading in enumerate(self.headings)
        ]

    def describe(self, labels: Mapping[str, object]) -> str:
        """Say which heading was read as what."""
        words = _("“%(heading)s” as %(meaning)s")
        read = (
            words
            % {"heading": menu.heading, "meaning": labels[menu.chosen] if menu.chosen else _("Language")}
            for menu in self.menus
            if menu.chosen or menu.place == self._language_place
        )
        return _("Columns read: %s.") % ", ".join(read)

    def context(self, labels: Mapping[str, object]) -> dict[str, Any]:
        """Return the context of `desk/parts/column-menus.html`; `labels` has the name to show for each column."""
        labels = {name: labels.get(name, name) for name in self.columns}
        questions = [_("Several sheets hold such a table. Choose one.")] * self.is_sheet_unclear
        for name in dict.fromkeys([*self.missing, *self.doubts]):
            perhaps = ", ".join(
                f"{self.headings[place]} ({column_letter(place)})" for place in self.doubts.get(name, ())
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
            "columns_read": self.describe(labels),
        }

    def options_from(self, form: Mapping[str, Any]) -> dict[str, Any]:
        """Return the keyword arguments of `TableReader` that the submitted menus stand for."""
        options = self.options | {"sheet": form.get("sheet", ""), "skip_hidden": "skip_hidden" in form}
        # On another sheet or line, the menus no longer stand above the same headings.
        if options["sheet"] not in ("", *self.sheets[:1]):
            return options | {"choices": {}, "header_line": 0}
        if (line := parse_number(form.get("header_line", ""), "header_line", 100)) != self.line:
            return options | {"choices": {}, "header_line": line}
        choices: dict[str, str | int] = dict.fromkeys(self.columns, "")
        for menu in self.menus:
            name = form.get(field_id := f"column-{menu.place}", "")
            # A menu that was changed takes its meaning from the column that had it before.
            if name in choices and (choices[name] == "" or name != menu.chosen):
                if choices[name] not in ("", self.positions.get(name)):
                    raise FormError(_("Two columns have the same meaning. Ignore one of them."), field_id)
                choices[name] = menu.place
        return options | {"choices": choices}
