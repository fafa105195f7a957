# SPDX-License-Identifier: GPL-3.0-or-later
"""The names in one typed or pasted line of candidates, without what must not be published beside them.

Spec: MAN-16
"""

from __future__ import annotations

import csv
import re
from dataclasses import dataclass, replace
from typing import Final, Self

from evote.notices import notice
from evote.office.readers.agenda.lines import single_spaced, words_of
from evote.office.readers.candidates.columns import LIST_COLUMNS
from evote.storage.tables.cell_shapes import DATA, Shape, cell_at, shape_of
from evote.storage.tables.common_columns import read_sex
from evote.storage.tables.header import Column
from evote.storage.tables.header_search import find_header
from evote.storage.tables.people.names import whole_name

_COLUMNS: Final = (
    *(
        replace(column, similar=(*column.similar, "name|nominee")) if column.name == "candidate" else column
        for column in LIST_COLUMNS
        if column.name in ("candidate", "first_name", "born", "age", "seats")
    ),
    Column(
        "office", ("post", "position", "role", "standing for", "poste", "contest", "scrutin"), optional=True
    ),
)
_NAME_HEADING: Final = re.compile(
    "(last |full |family |sur|candidate )?name|nom( complet| de famille| (et )?prenom| du candidat)?"
    "|candidat ?e?|nominee"
)
_CONTACT: Final = re.compile(
    r"(?i)(\b(e-?mail|courriel|t[eé]l\.?|phone|mobile)\s?:?\s?)?"
    r"((?<![^\s<(\[,;])[^\s@<(\[,;]+@[^\s>)\],;]+|(?<![0-9/.-])\(?\+?[0-9]([ .()-]{0,2}[0-9]){8,14})"
)
_REMARK: Final = re.compile(
    r"(?i)(^|[(,;\t–—]|\s-)\s?((proposed|nominated|seconded)( by|:)|(proposer|seconder):|(propos|parrain)ée? par"
    r"|(?<=.)[0-9]{1,5}(\s?bis|[a-z])?,? [^\W\d]{2,}\.? [^\W\d][^)]*$).*"
)
_LIST_SEPARATOR: Final = re.compile(r", (?![^(]*\))(?:and |et )?| ?; ?| / ")


@dataclass(frozen=True, slots=True)
class PastedColumns:
    """The columns of cells that were pasted with their headings."""

    delimiter: str
    positions: dict[str, int]

    @classmethod
    def headed_by(cls, line: str) -> Self | None:
        """Return the columns that a line names, if it is a row of headings."""
        delimiter = max("\t;,|", key=line.count)
        cells = next(csv.reader([line], delimiter=delimiter))
        if len(cells) < 2 or not any(_NAME_HEADING.fullmatch(words_of(cell)) for cell in cells):
            return None
        header = find_header(iter([(1, cells)]), columns=_COLUMNS, choices={}, line=1, no_header=False)
        return cls(delimiter, dict(header.positions)) if "candidate" in header.positions else None

    def read(self, line: str) -> tuple[str, str, str]:
        """Return a row's candidate, office and seats."""
        cells = next(csv.reader([line], delimiter=self.delimiter))
        row = {
            column.name: single_spaced(cell_at(cells, self.positions.get(column.name))) for column in _COLUMNS
        }
        name, age = whole_name(row["first_name"], row["candidate"]), row["born"] or row["age"]
        office = "" if row["office"].isdecimal() else row["office"]
        return f"{name} ; {age}" if name and age else name, office, row["seats"]


def without_contacts(text: str) -> str:
    """Return a line without addresses, telephone numbers and sponsors."""
    rest = _CONTACT.sub("", text)
    if remark := _REMARK.search(rest):
        notice("“{text}” was left off the ballot.", text=single_spaced(remark[0]).strip("(),;–—- "))
        rest = rest[: remark.start()]
    return text if rest == text else re.sub(r'[<(\[][\s,;/]*[>)\]]|"', "", rest).strip(" \t\xa0,;:/|–—-")


def names_in(text: str, *, is_list: bool = False) -> list[str]:
    """Return a line's candidates, each perhaps with " ; " and an age. `is_list` says that several are expected."""
    text = text.strip(",; ")
    parts = _LIST_SEPARATOR.split(text)
    if is_list or len(parts) > 1:
        parts[-1:] = re.split(" (?:and|et|&|or|ou) ", parts[-1])
    parts = list(filter(None, map(single_spaced, parts)))
    shapes = {shape_of(part.partition("(")[0]) for part in parts}
    is_even = shapes == {Shape.WHOLE_NAME} or (is_list and shapes <= {Shape.NAME, Shape.WHOLE_NAME})
    if len(parts) > 1 and "\t" not in text and is_even:
        if not is_list or Shape.NAME in shapes:
            notice("“{text}” was read as several candidates.", text=text)
        return parts
    if text.count(",") > (not is_list):
        notice("“{text}” was read as one candidate. If it is an office, put a colon after it.", text=text)
    return list(filter(None, [" + ".join(map(_joined_cells, text.split(" + ")))]))


def _joined_cells(text: str) -> str:
    """Join a name that is split over cells without headings."""
    cells = list(filter(None, map(single_spaced, re.split("[;\t]", text))))
    if len(cells) < 2:
        return "".join(cells)
    dates = [cell for cell in cells if shape_of(cell) is Shape.DATE]
    ages = [cells.pop()] if cells[-1][0].isdigit() and not dates else dates[:1]
    words = [cell for cell in cells if shape_of(cell) not in DATA and not (len(cell) == 1 and read_sex(cell))]
    if words[2:]:
        notice("“{text}” was left off the ballot.", text=" ".join(words[2:]))
    name = " ".join(words[:2]) or cells[0]
    if words[1:]:
        notice("Two cells were read as one name: “{text}”.", text=name)
    return " ; ".join([name, *ages])
