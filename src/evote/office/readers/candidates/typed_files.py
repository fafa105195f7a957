# SPDX-License-Identifier: GPL-3.0-or-later
"""A file of candidates that is written like an agenda, and not like a table.

Spec: MAN-16
"""

from __future__ import annotations

import re
from collections.abc import Sequence
from typing import Final

from evote._core.encoding.text_decoding import decode
from evote.notices import collect_notices, notice
from evote.office.readers.agenda.lines import single_spaced
from evote.office.readers.candidates.cells import Row
from evote.office.readers.candidates.columns import LIST_COLUMNS
from evote.office.readers.candidates.targets import PROPOSALS, CandidateTarget
from evote.office.readers.candidates.typed_candidates import offices_in
from evote.storage.tables.reading import TableReader
from evote.storage.tables.row_errors import Faults

_MAX_BYTES: Final = 100_000
_EMPTY_CELL: Final = re.compile('(?m)^""$')


def agenda_rows(reader: TableReader, targets: Sequence[CandidateTarget], faults: Faults) -> list[Row]:
    """Return the candidates of such a file as a table's rows; none for a table. `reader` has sought the header."""
    is_directed = reader.header_line or reader.no_header or reader.skip_lines or reader.keep_lines
    is_for_people = any(not target.kind and target.options != PROPOSALS for target in targets)
    is_table = reader.sheets or (
        reader.header.has_headings and reader.header.is_known and not _has_title(reader)
    )
    if is_directed or is_table or not is_for_people or len(reader.data) > _MAX_BYTES:
        return []
    text = decode(reader.data, reader.encoding).text  # the reader has asked about a guess
    is_csv = bool(_EMPTY_CELL.search(text))
    text = _EMPTY_CELL.sub("", text)
    if not _is_agenda(text, is_csv=is_csv):
        return []
    notice(
        "The file is not a table, and was read as an agenda. Check each office, its seats and its candidates."
    )
    offices, rows = offices_in(text, faults), []
    for office in offices:
        shared = {column.name: "" for column in LIST_COLUMNS} | {
            "contest": office.title if len(offices) > 1 or len(targets) > 1 else "",
            "seats": str(office.seats or ""),
        }
        for line, candidate in office.candidates:
            name, _, age = candidate.partition(" ; ")
            rows.append((line, shared | {"candidate": name, "age": age}))
    return rows


def _has_title(reader: TableReader) -> bool:
    return any(heading.endswith(":") for heading in reader.header.headings[:1])


def _is_agenda(text: str, *, is_csv: bool) -> bool:
    """Tell whether a text has offices, or else a single column with more in it than names."""
    with collect_notices(alone=True):
        offices = offices_in(text, Faults("{reason}", "", ""))
    lines = text.splitlines()
    if any(delimiter in text for delimiter in "\t;,"):
        return any(office.title and ":" in lines[office.line - 1] for office in offices)
    lines = list(map(single_spaced, lines))
    names = [name for office in offices for _, name in office.candidates]
    is_plain = set(names) <= set(lines) and not any(office.title or office.seats for office in offices)
    # The table's reader knows a title that stands apart, which this one takes for a candidate.
    has_misread_title = lines[:2] == [*names[:1], ""] and all(lines[2:4])
    if is_plain and (is_csv or has_misread_title):
        return False
    return bool(names) and names != list(filter(None, lines))
