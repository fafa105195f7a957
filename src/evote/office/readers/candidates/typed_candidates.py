# SPDX-License-Identifier: GPL-3.0-or-later
"""The reader of offices and their candidates, as they are typed or pasted from an agenda.

Spec: MAN-16
"""

from __future__ import annotations

import re
from dataclasses import dataclass, field
from itertools import zip_longest
from typing import Final

from evote._core.manifest.option_names import means_none_of_the_above
from evote.notices import notice
from evote.office.readers.agenda.lines import Marker, TypedLine, typed_lines, words_of
from evote.office.readers.agenda.office_headings import has_number, is_office, split_seats
from evote.office.readers.candidates.cells import parse_seats
from evote.office.readers.candidates.typed_names import PastedColumns, names_in, without_contacts
from evote.storage.tables.cell_shapes import NAMES, Shape, is_summary, shape_of
from evote.storage.tables.people.stray_rows import is_total_row
from evote.storage.tables.row_errors import BadLine, Faults

_HEADING: Final = re.compile(
    "(list of |liste des |the |les |sont )?(candidat(e|ure| e )?s?|nominees|nominations)( are| received| [0-9]+)?"
    "|(full )?names?|noms?( (et )?prenoms?)?|prenom nom|elections?( [0-9]+)?"
    "|the following (members |people |candidates )?(have|are|were)( [a-z]+){1,3}|se presentent"
)
_COUNT: Final = re.compile(
    "([0-9]+ (femmes?|hommes?|wom[ae]n|m[ae]n|nominations?|nominees?|candidatures?)( et| and)? ?)+"
)
_NOBODY: Final = re.compile(
    "vacant|tb[acd]|no (candidate|nomination)s?( .*)?|(pas de|aucune) candidat(ure)?s?"
)
_POSTAL_ADDRESS: Final = re.compile(
    r"[0-9]{5} [a-z ]+|[0-9]+[a-z]? (.* )?(street|road|lane|avenue|rue|boulevard|chemin|allee|impasse)\b.*"
)
_BESIDE: Final = re.compile(r"\s[-–—]\s|\t|, |\s?;\s?")


@dataclass(slots=True)
class TypedOffice:
    """An election in a typed text.

    Attributes:
        line: Its first line.
        title: Its heading, or "" if it has none.
        seats: How many people it elects, or 0 if that is not known.
        candidates: Each one's line and name. A date of birth or a rank by age follows the name after " ; ".
    """

    line: int
    title: str = ""
    seats: int = 0
    candidates: list[tuple[int, str]] = field(default_factory=list)


def offices_in(text: str, faults: Faults) -> list[TypedOffice]:
    """Return the offices that have candidates, with only those seats that the text states."""
    reader, raw, lines = _Reader(), text.splitlines(), typed_lines(text, faults)
    for line, following in zip_longest(lines, lines[1:]):
        with faults.on_line(line.number):
            reader.read(line, raw[line.number - 1], following)
    for office in reader.offices.values():
        if office.title and not office.candidates:
            notice("“{text}” has no candidate, and was left off the ballot.", text=office.title)
        _verify_distinct(office, faults)
    return [office for office in reader.offices.values() if office.candidates]


def _verify_distinct(office: TypedOffice, faults: Faults) -> None:
    seen = set()
    for line, candidate in office.candidates:
        name = re.sub(" ; [^ ]+", "", candidate)
        if name.casefold() in seen:
            fault = BadLine(
                "{name} appears twice. If these are two people, add something that tells them apart, such as a town "
                "in brackets.",
                name=name,
            )
            faults.add(line, fault)
        seen.add(name.casefold())


class _Reader:
    """Sorts lines into offices, from the top down."""

    def __init__(self) -> None:
        self.offices: dict[str, TypedOffice] = {}
        self._title = ""
        self._is_under_heading = False
        self._columns: PastedColumns | None = None

    def read(self, line: TypedLine, raw: str, following: TypedLine | None) -> None:
        """Take in a line. `raw` has all its cells, even a first one that is empty or a number."""
        if columns := PastedColumns.headed_by(raw[:2000]):
            self._columns = columns
        elif _HEADING.fullmatch(line.words):
            return
        elif (
            _is_count(line)
            or _NOBODY.fullmatch(line.words)
            or (not self._columns and _POSTAL_ADDRESS.fullmatch(line.words) and "\t" not in raw)
        ):
            line.leave_out()
        elif self._columns and self._columns.delimiter in raw.strip():
            name, title, seats = self._columns.read(raw[:2000])
            self._begin(line, *split_seats(title, is_heading=True))
            self._begin(line, "", parse_seats(seats) if seats else None)
            self._add(line, [without_contacts(name)])
        elif text := without_contacts(line.cells):
            self._read_text(line, text, following)
        elif "@" in line.text and not self._office(line).candidates:
            raise BadLine(
                "Line {line} has an address but no name. Write the candidate’s name.", line=line.number
            )
        elif "@" in line.text:
            line.leave_out()

    def _read_text(self, line: TypedLine, text: str, following: TypedLine | None) -> None:
        before, colon, after = (part.strip() for part in text.replace("：", ":").rpartition(":"))
        if after and (after.rstrip(")").isdecimal() or not split_seats(after, is_heading=False)[0]):
            before, after = f"{before} ({after})" if after.isdecimal() and is_office(before) else text, ""
        if colon and before.count("(") <= before.count(")"):
            title, seats = split_seats(before, is_heading=True)
            if after and seats is None and not is_office(title) and not _HEADING.fullmatch(words_of(title)):
                if shape_of(title) is Shape.WHOLE_NAME and shape_of(after) not in NAMES:
                    notice("“{text}” was left off the ballot.", text=after)
                    self._add(line, [title])
                    return
                notice("“{text}” was read as an office, not as a candidate.", text=title)
            self._head(line, title, seats, has_names=bool(after))
            if after and not _NOBODY.fullmatch(words_of(after)):
                self._add(line, names_in(after, is_list=True))
        elif not self._read_office_beside(line, text):
            self._read_bare(line, text, following)

    def _read_office_beside(self, line: TypedLine, text: str) -> bool:
        """Read "Chair – Ada Roy" or "Ada Roy – Chair". Under a heading, the latter only describes a candidate."""
        first, *others = parts = _BESIDE.split(text)
        if not others or not split_seats(others[-1], is_heading=False)[0] or all(map(is_office, parts)):
            return False
        if is_office(split_seats(first, is_heading=True)[0]):
            self._begin(line, *split_seats(first, is_heading=True))
            self._add(line, names_in(_BESIDE.split(text, 1)[1], is_list=True))
        elif is_office(others[-1]) and not self._is_under_heading:
            notice("“{text}” was read as an office, not as a candidate.", text=others[-1])
            self._begin(line, others[-1].strip(), None)
            self._add(line, names_in("\t".join(parts[:-1])))
        else:
            return False
        return True

    def _read_bare(self, line: TypedLine, text: str, following: TypedLine | None) -> None:
        """Read a line that has no colon to say whether it is a heading."""
        title, seats = split_seats(text, is_heading=True)
        is_above_list = following is not None and following.marker > line.marker
        is_new_group = line.is_after_gap and following is not None and not following.is_after_gap
        if is_office(title) or split_seats(text, is_heading=False)[1] is not None:
            if seats is None:
                notice("“{text}” was read as an office, not as a candidate.", text=title)
            self._head(line, title, seats)
        elif line.names_meeting:
            line.leave_out()
        elif is_above_list and (shape_of(text) is not Shape.WHOLE_NAME or (self._title and is_new_group)):
            notice("“{text}” was read as an office, not as a candidate.", text=title)
            self._head(line, title, seats)
        else:
            is_prose = shape_of(text.partition("(")[0]) is Shape.TEXT and not re.search("[;\t+]", text)
            names = names_in(text)
            if len(names) == 1 and (
                is_above_list
                or (is_new_group and self._office(line).candidates)
                or (is_prose and _is_long(line))
            ):
                notice(
                    "“{text}” was read as one candidate. If it is an office, put a colon after it.", text=text
                )
            self._add(line, names)

    def _head(self, line: TypedLine, title: str, seats: int | None, *, has_names: bool = False) -> None:
        title = "" if _HEADING.fullmatch(words_of(title)) else title
        earlier = self.offices.get(title.casefold())
        # "Chair: Ada Roy" may be followed by "Chair: Bo Duc", unless they are numbered as a first and a second chair.
        continues = (
            has_names and title.casefold() == self._title.casefold() and line.marker is not Marker.NUMBER
        )
        if title and earlier and earlier.candidates and not continues:
            raise BadLine(
                "Line {line} repeats the office “{office}” of line {first}. Put its candidates together, or give the "
                "two offices different names.",
                line=line.number,
                office=title,
                first=earlier.line,
            )
        if seats is None and has_number(title):
            notice("The number in “{text}” was not read as its number of seats.", text=title)
        self._is_under_heading |= bool(title)
        self._begin(line, title, seats)

    def _begin(self, line: TypedLine, title: str, seats: int | None) -> None:
        self._title = title or self._title
        office = self._office(line)
        if seats is not None:
            office.seats = parse_seats(str(seats))

    def _office(self, line: TypedLine) -> TypedOffice:
        return self.offices.setdefault(self._title.casefold(), TypedOffice(line.number, self._title))

    def _add(self, line: TypedLine, names: list[str]) -> None:
        if not any(names):
            line.leave_out()
        self._office(line).candidates += [(line.number, name) for name in names if name]


def _is_long(line: TypedLine) -> bool:
    return line.words.count(" ") > 2 and not means_none_of_the_above(line.text)


def _is_count(line: TypedLine) -> bool:
    if line.words in ("femmes", "hommes", "women", "men"):
        return True
    if line.text.endswith(":") or split_seats(line.text, is_heading=False)[1] is not None:
        return False
    return (
        line.text.isdecimal()
        or bool(_COUNT.fullmatch(line.words))
        or is_summary([line.text])
        or is_total_row({"name": line.text})
    )
