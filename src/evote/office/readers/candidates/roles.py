# SPDX-License-Identifier: GPL-3.0-or-later
"""Finding a column that marks candidates as substitutes, although they would stand for full members' seats.

Spec: MAN-16
"""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from typing import Final

from evote.notices import notice
from evote.office.readers.candidates.cells import Row
from evote.office.readers.candidates.targets import SUBSTITUTES, CandidateTarget
from evote.phrases import Phrase
from evote.storage.tables.cell_shapes import cell_at
from evote.storage.tables.header import Header, column_letter, heading_words
from evote.storage.tables.row_errors import Faults

_SUBSTITUTE: Final = re.compile(r"\b(supp?l+eante?|suppl?|substitute|alternate)s?\b")
# These may as well be a job or an initial.
_PERHAPS_SUBSTITUTE: Final = re.compile("s|sup|sub|subst|alt|deputy|reserve|stand in|remplacante?s?")
_FULL: Final = re.compile(r"\b(titulaire|tit|t|full|f|regular|principale?|main|titular|effecti(f|ve))s?\b")
_FILLERS: Final = re.compile(
    r"\d+\w*|\b(membres?|members?|candidate?s?|deleguee?|representante?|elue?|premiere?|first|second|no?|e)\b"
)
_ROLE_HEADING: Final = re.compile(r"\b(qualite|role|mandat|siege|seat|capacity|t s|titulaire|suppleant)s?\b")
_PAST_HEADING: Final = re.compile(
    r"\b(actuel|sortant|precedent|ancien|en cours|current|outgoing|previous|former)"
)
_TICKS: Final = frozenset({"x", "oui", "o", "yes", "y", "1", "vrai", "true", "✓", "✔"})
_NO_NAME: Final = re.compile(r"[\d ]*|non?|n|n a|faux|false|aucune?|neant|none")


def verify_no_ignored_roles(
    header: Header,
    cells: Mapping[int, Sequence[str]],
    placed: Mapping[CandidateTarget, Sequence[Row]],
    faults: Faults,
) -> None:
    """Refuse a table whose substitutes would take full seats. `cells` holds its raw rows, by line."""
    as_full_members = {
        line
        for target, rows in placed.items()
        if not _elects_substitutes(target)
        for line, row in rows
        if target.kind or not row["list"]  # people on one ticket share one seat
    }
    understood = set(header.places_read) - {header.positions.get(name) for name in ("category", "position")}
    for place, heading in enumerate(header.headings):
        if place in understood:
            continue
        column = {line: cell for line, row in cells.items() if (cell := cell_at(row, place))}
        marks = _marks_of_substitutes(heading_words(heading), set(column.values()))
        if lines := [line for line, cell in column.items() if cell in marks and line in as_full_members]:
            header.doubts.clear()  # or a front end would ask about columns, and hide the refusal
            raise faults.error(_refusal(header, heading or column_letter(place), min(lines)))
        if _names_substitutes(
            heading_words(heading), {column[line] for line in as_full_members & column.keys()}
        ):
            if header.doubts.get("seat") == [place]:  # names are no kinds of seat
                del header.doubts["seat"]
            notice(
                "The column {heading!r} seems to name substitutes, but it was not read. Only people who have a line "
                "of their own are candidates.",
                heading=heading,
            )


def _names_substitutes(heading: str, values: set[str]) -> bool:
    if not _SUBSTITUTE.search(heading) or _FULL.search(heading) or _PAST_HEADING.search(heading):
        return False
    return any(
        not (_NO_NAME.fullmatch(words) or _FULL.fullmatch(words)) for words in map(heading_words, values)
    )


def _elects_substitutes(target: CandidateTarget) -> bool:
    return target.kind == SUBSTITUTES or any(
        _SUBSTITUTE.search(words) and not _FULL.search(words) for words in map(heading_words, target.titles)
    )


def _marks_of_substitutes(heading: str, values: set[str]) -> set[str]:
    """Return those of a column's values that say that a candidate stands as a substitute."""
    if _PAST_HEADING.search(heading):
        return set()
    if _SUBSTITUTE.search(heading) and (ticks := {value for value in values if value.casefold() in _TICKS}):
        return ticks
    roles = {value: " ".join(_FILLERS.sub("", heading_words(value)).split()) for value in values}
    marks = {value for value, role in roles.items() if _SUBSTITUTE.fullmatch(role)}
    likely = {
        value
        for value, role in roles.items()
        if _PERHAPS_SUBSTITUTE.fullmatch(role) or _SUBSTITUTE.search(role)
    }
    others = [roles[value] for value in values - likely]
    has_only_roles = any(others) and all(not role or _FULL.search(role) for role in others)
    return likely if has_only_roles or _ROLE_HEADING.search(heading) else marks


def _refusal(header: Header, heading: str, line: int) -> Phrase:
    reason = Phrase(
        "the column {heading!r} marks substitutes, as on line {line}, but they would be elected as full members; "
        "put each list in its order of election, full members first, and delete that column",
        heading=heading,
        line=line,
    )
    if "body" in header.positions:
        return reason
    return Phrase("{reason}, or give the substitutes a contest of their own", reason=reason)
