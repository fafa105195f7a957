# SPDX-License-Identifier: GPL-3.0-or-later
"""Telling people from the totals, head counts and group headings that reports put among them.

Spec: BOX-1
"""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Collection, Iterator, Mapping
from typing import Final

from evote.encoding.text_decoding import plain_words
from evote.notices import notice
from evote.phrases import Joined, Phrase, printable
from evote.tables import BadLine, Faults, Header
from evote.tables.cell_text_cleaning import Verbatim

_FOOTER: Final = re.compile(
    r"(sous |sub ?)total.*|(grand |effectif |nombre )?(total|totaux|effectif)( general)?( [0-9].*)?|nombre de? .*"
    r"|[0-9]+ (adherent|candidate?|salarie|membre|personne|agent|electeur|ligne"
    r"|enregistrement|member|row|record)s?( .*)?"
    r"|page [0-9]+( .*)?|(edite|imprime|exporte|genere|printed|exported|generated)e? (le|par|on|by) .*"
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
_MAX_KEPT: Final = 1000  # rows with the same signs
_MAX_NAMED: Final = 10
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
}
"""What each sign weighs. Two points give a warning and three a refusal, so a firm without a first name passes."""
_Sign = tuple[str, bool]
"""A sign, and whether it counts against its row. If not, it only shows that the sign is usual in the table."""


def is_total_row(row: Mapping[str, str]) -> bool:
    """Tell whether a row, given by column name, is a total, a subtotal or a footer rather than a person."""
    name = row.get("name", "")
    if row.get("first_name", "")[:1].isalpha() or row.get("contests") or "@" in row.get("email", ""):
        return False
    words = {
        column: " ".join(plain_words(cell)) for column, cell in row.items() if not isinstance(cell, Verbatim)
    }
    if any(_FOOTER.fullmatch(words.get(column, "")) for column in ("voter_id", "name")):
        return True
    if name[:1].isalpha():  # «Total Immobilier» may be a member
        return words.get("name", "").startswith("total ") and not all(row.values())
    return any(map(_TOTAL_LABEL.fullmatch, words.values()))  # a label beside a count


class StrayRows:
    """Finds the rows of a table of people whose shape is unlike the others', whatever their words.

    Pass the rows of `TableReader.open` through `watch`, and then call `find` or `refuse`.
    """

    def __init__(self, header: Header) -> None:
        self._positions = header.positions
        self._places = [header.positions.get(name, -1) for name in ("voter_id", "name", "first_name")]
        self._shapes = Counter[tuple[_Sign, ...]]()
        self._kept: list[tuple[int, tuple[_Sign, ...], list[str]]] = []

    def watch(self, rows: Iterator[tuple[int, list[str]]]) -> Iterator[tuple[int, list[str]]]:
        """Pass on the rows, noting the shape of each."""
        if "contests" in self._positions:  # no heading or total names its ballots
            yield from rows
            return
        for line, cells in rows:
            own = [cells[place].strip() if 0 <= place < len(cells) else "" for place in self._places]
            self._shapes[signs := tuple(self._signs(own, cells))] += 1
            if signs and self._shapes[signs] <= _MAX_KEPT:
                self._kept.append((line, signs, own))
            yield line, cells

    def _signs(self, own: list[str], cells: list[str]) -> Iterator[_Sign]:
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
        if _NUMBER.match(first_name) or _LABEL_AND_COUNT.fullmatch(first_name):
            yield "count as first name", True
        if (voter_id and first_name) or "weight" in self._positions:
            return
        others = [cell for cell in map(str.strip, cells) if cell and cell not in own]
        is_bare = not first_name and all(map(_COUNT.fullmatch, others))
        if voter_id:
            if is_bare:
                yield "bare", True
        elif "first_name" in self._positions:
            if is_bare:
                yield "lone name", True
            elif len(others) < _MIN_DETAILS:
                yield "few details", not others
        else:  # under «Nom» and «Courriel» alone, a name by itself is somebody without an address
            if any(map(_COUNT.fullmatch, others)):
                yield "count beside name", is_bare
            if name.isupper():
                yield "capitals", not others

    def find(self, ignored: Collection[int] = ()) -> list[int]:
        """Return the lines that are no people, apart from these and from plain totals. A notice names the doubtful."""
        rows, times = self._shapes.total(), Counter[str]()
        for signs, number in self._shapes.items():
            times.update({sign: number for sign, _ in signs})
        stray, doubtful = [], []
        for line, signs, own in self._kept:
            # What most rows have is how this table is written.
            unusual = [sign for sign, counts in signs if counts and 3 * times[sign] <= 2 * rows]
            points = sum(_SIGNS[sign] for sign in unusual)
            row = dict(zip(("voter_id", "name", "first_name"), own, strict=True))
            if (points < 2 and "group" not in unusual) or line in ignored or not row["name"]:
                continue
            if is_total_row({name: cell for name, cell in row.items() if name in self._positions}):
                continue
            if points > 2:
                stray.append(line)
            elif 2 * times[unusual[0]] <= rows:  # headings never outnumber people
                cells = printable(" ".join(filter(None, own))[:60])
                doubtful.append(Phrase("line {line}: {fault}", line=line, fault=cells))
        if doubtful:
            notice(
                "These lines are unlike the others; check that they are people, not headings or counts: {lines}.",
                lines=Joined("; ", [*doubtful[:_MAX_NAMED], *["…"] * (len(doubtful) > _MAX_NAMED)]),
            )
        return stray

    def refuse(self, faults: Faults, ignored: Collection[int] = ()) -> None:
        """Add the lines that `find` returns to the faults."""
        fault = BadLine(
            "it looks like a heading or a count; leave it out or, if it is a person, put an apostrophe before the id "
            "or a one-word name"
        )
        for line in self.find({*ignored, *(line for line, _ in faults.found)}):
            faults.add(line, fault)
