# SPDX-License-Identifier: GPL-3.0-or-later
"""Telling people from the totals, head counts and group headings that reports put among them.

Spec: BOX-1
"""

from __future__ import annotations

import re
from array import array
from collections import Counter, defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import Final

from evote._core.encoding.text_decoding import plain_words
from evote.storage.tables.cell_shapes import NAMES, Shape, cell_at, is_summary, shape_of
from evote.storage.tables.cell_text_cleaning import Verbatim
from evote.storage.tables.header import Header
from evote.storage.tables.line_report import MAX_QUOTED
from evote.storage.tables.row_errors import BadLine

NO_PERSON: Final = BadLine("it looks like a heading or a count; leave it out or, if it is a person, keep it")

_FOOTER: Final = re.compile(
    r"(sous |sub ?)total.*|(grand |effectif |nombre )?(total|totaux|effectif)( general)?( [0-9].*)?|nombre de? .*"
    r"|[0-9]+ (adherent|candidate?|salarie|membre|personne|agent|electeur|ligne"
    r"|enregistrement|member|row|record)s?( .*)?"
    r"|(total|nombre)( des?)? candidat(e|ure)?s( .*)?"
    r"|page [0-9]+( .*)?|(edite|imprime|exporte|genere|printed|exported|generated)e? (le|par|on|by) .*"
)
_TOTAL_STEM: Final = re.compile(
    r"tota|effectif|nombre|nb|somme|page|dit|imprim|export|g\w\W?n\w\W?r|printed|[0-9]\W+[^\W\d]"
)
_TOTAL_LABEL: Final = re.compile("((sous |sub ?)?total|nombre|nb|effectif|somme)( .*)?|.* total")
_NUMBER: Final = re.compile(r"\(?[0-9][0-9\s.,/%()-]*")
_COUNT: Final = re.compile(r"\(?[0-9]{1,5}([\s.,][0-9]{1,3})?(\s?%|\s[^0-9@\s]+)?\)?")
_LABEL_AND_COUNT: Final = re.compile(r"[^0-9]+[:=(]\s?[0-9]{1,5}(\s[^0-9]+)?\)?")
_LABEL: Final = re.compile(r"[-=*\s]*[^\W\d_]{2,}+([\s:'’].*|[^0-9@]*)")
_LOGIN: Final = re.compile("[a-z._-]+")
# A heading such as «Section judo» has the shape of a person without an address, so only its word can tell.
_GROUP: Final = re.compile(
    r"(?i)(section|service|site|b[aâ]t(iment)?|escalier|[eé]tablissement|[eé]quipe|d[eé]part(e?)ment|coll[eè]ge|agence"
    r"|cat[eé]gorie|secteur|p[oô]le|team|building|branch|division)\b"
)
_OWN: Final[Sequence[str]] = ("voter_id", "name", "first_name")
_MIN_DETAILS: Final = 3  # cells beside the names, from which a row that has none stands out
_SIGNS: Final = {
    "count as first name": 3,
    "label as id": 2,
    "number as name": 2,
    "lone name": 2,
    "count beside name": 2,
    "capitals": 2,
    "few details": 2,
    "bare": 1,
    "group": 0,  # enough for a warning, but it never adds up to a refusal
    "unlike a name": 0,
    "summary": 0,
}
"""What each sign weighs. Two points give a warning and three a refusal, so a firm without a first name passes."""
_Sign = tuple[str, bool]
"""A sign, and whether it counts against its row. If not, it only shows that the sign is usual in the table."""
_Own = tuple[str, str, str]


def may_be_total(cells: Iterable[str]) -> bool:
    """Tell quickly whether a row has a trace of the words that `is_total_row` looks for. Most rows have none."""
    return bool(_TOTAL_STEM.search("_".join(cells).lower()))


def is_total_row(row: Mapping[str, str]) -> bool:
    """Tell whether a row, given by column name, is a total, a subtotal or a footer rather than a person."""
    name = row.get("name", "")
    has_first_name = row.get("first_name", "")[:1].isalpha() and not name[:1].isdigit()
    if has_first_name or row.get("contests") or "@" in row.get("email", ""):
        return False
    if not may_be_total(row.values()):
        return False
    words = {
        column: " ".join(plain_words(cell)) for column, cell in row.items() if not isinstance(cell, Verbatim)
    }
    if any(_FOOTER.fullmatch(words.get(column, "")) for column in ("voter_id", "name")):
        return True
    if name[:1].isalpha():  # «Total Immobilier» may be a member
        return words.get("name", "").startswith("total ") and not all(row.values())
    return any(map(_TOTAL_LABEL.fullmatch, words.values()))  # a label beside a count


def _is_count(first_name: str) -> bool:
    return bool(_NUMBER.match(first_name) or _LABEL_AND_COUNT.fullmatch(first_name))


class RowShapes:
    """Finds the rows of a table of people whose shape is unlike the others', whatever their words."""

    def __init__(self, header: Header) -> None:
        self._has_contests = "contests" in header.positions
        self._has_weights = header.place_of("weight") is not None
        self._has_first_names = header.place_of("first_name") is not None
        self._groups = header.group_places
        self._name_shape = header.name_shape
        self._shapes = Counter[tuple[_Sign, ...]]()
        self._lines = defaultdict[tuple[_Sign, ...], "array[int]"](lambda: array("I"))
        self._texts: dict[int, Sequence[str]] = {}

    def add(self, line: int, cells: list[str], own: _Own) -> None:
        """Note the shape of a row, whose `own` cells are the id, the name and the first name."""
        if self._has_contests:  # no heading or total names its ballots
            return
        voter_id, name, first_name = own
        if voter_id.isdigit() and name.isalpha() and first_name.isalpha():  # most rows, and they have no sign
            self._shapes[()] += 1
            return
        if not name and not _is_count(first_name):
            own = voter_id, first_name, ""  # an elector would be shown under it, so it is judged as the name
        self._shapes[signs := tuple(self._signs(own, cells))] += 1
        if signs and (name or first_name or ("summary", True) in signs):
            self._lines[signs].append(line)
            if self._shapes[signs] <= MAX_QUOTED:
                self._texts[line] = own if own[1] else cells

    def _signs(self, own: _Own, cells: list[str]) -> Iterator[_Sign]:
        voter_id, name, first_name = own
        if name.startswith("'") or voter_id.startswith("'"):
            return
        if _LABEL.fullmatch(voter_id):
            yield "label as id", not (first_name[:1].isalpha() or _LOGIN.fullmatch(voter_id))
        if _GROUP.match(voter_id or name):
            yield "group", "@" not in "".join(cells)
        is_count = not voter_id and (
            _LABEL_AND_COUNT.fullmatch(name) or (name.islower() and _COUNT.fullmatch(name))
        )
        if is_count or _NUMBER.fullmatch(name):
            yield "number as name", True
        if _is_count(first_name):
            yield "count as first name", True
        if not (name and first_name) and is_summary(cells):
            yield "summary", True
        if (voter_id and first_name) or self._has_weights:
            return
        others = [cell for cell in map(str.strip, cells) if cell and cell not in own]
        is_bare = not first_name and all(map(_COUNT.fullmatch, others))
        if voter_id:
            if is_bare:
                yield "bare", True
        elif self._has_first_names:
            if is_bare or (
                not first_name and set(others) <= {cell_at(cells, place) for place in self._groups}
            ):
                yield "lone name", True
            elif len(others) < _MIN_DETAILS:
                yield "few details", not others
        else:  # under «Nom» and «Courriel» alone, a name by itself is somebody without an address
            if any(map(_COUNT.fullmatch, others)):
                yield "count beside name", is_bare
            if name.isupper():
                yield "capitals", not others
            if not others and self._is_unlike_a_name(name):
                yield "unlike a name", True

    def _is_unlike_a_name(self, name: str) -> bool:
        """Tell whether a cell is a phrase among names, or one word among whole names."""
        if self._name_shape not in NAMES:
            return False
        return shape_of(name) not in (Shape.WHOLE_NAME, self._name_shape, Shape.ADDRESS)

    def strays(self) -> list[tuple[int, bool, Sequence[str]]]:
        """Return the line of each row that stands out, whether it is surely nobody, and its own cells if kept."""
        rows, times = self._shapes.total(), Counter[str]()
        for signs, number in self._shapes.items():
            times.update({sign: number for sign, _ in signs})
        found: list[tuple[int, bool, Sequence[str]]] = []
        for signs, lines in self._lines.items():
            # What most rows have is how this table is written.
            unusual = [sign for sign, counts in signs if counts and 3 * times[sign] <= 2 * rows]
            points = sum(_SIGNS[sign] for sign in unusual)
            is_doubtful = points == 2 or any(_SIGNS[sign] == 0 for sign in unusual)
            # Headings never outnumber people.
            if points > 2 or (is_doubtful and 2 * times[unusual[0]] <= rows):
                found += ((line, points > 2, self._texts.get(line, ())) for line in lines)
        return sorted(found)
