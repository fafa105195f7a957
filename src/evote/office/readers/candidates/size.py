# SPDX-License-Identifier: GPL-3.0-or-later
"""Refusing a table of candidates that no manifest could hold, before its lines are read one by one.

Spec: MAN-16, ENC-6
"""

from __future__ import annotations

from dataclasses import replace
from typing import Final

from evote._core.manifest.sealed_manifest import Manifest
from evote.errors import ParameterError
from evote.notices import collect_notices
from evote.office.readers.candidates.columns import LIST_COLUMNS, MAX_CANDIDATES, MAX_LISTS_BYTES
from evote.phrases import Phrase
from evote.storage.tables.cell_shapes import cell_at
from evote.storage.tables.reading import TableReader
from evote.storage.tables.row_errors import Faults

TOO_MANY: Final = Phrase(
    "the file exceeds the limit of {most:,} candidates; hold separate elections by body or region",
    most=MAX_CANDIDATES,
)
_SMALL_FILE: Final = 200_000  # bytes; such a table is read quickly anyway
_CANDIDATE_BYTES: Final = len('{"age_rank":1,"name":""},')


def verify_can_be_sealed(reader: TableReader, faults: Faults) -> None:
    """Refuse a table whose names alone are too many, or too long, for a manifest. It errs towards accepting."""
    if len(reader.data) <= _SMALL_FILE:
        return
    count, size = _measure(replace(reader, progress=None))
    if count > MAX_CANDIDATES:
        raise faults.error(TOO_MANY)
    if size > Manifest.max_bytes:
        raise faults.error(
            Phrase(
                "its names exceed the {size} MiB that an election can hold; hold separate elections by body or region",
                size=Manifest.max_bytes >> 20,
            )
        )


def _measure(reader: TableReader) -> tuple[int, int]:
    """Return how many different lines have a name, and the bytes that these names would take in a manifest."""
    columns = [replace(column, optional=column.name != "candidate") for column in LIST_COLUMNS]
    seen: set[int] = set()
    size = 0
    try:
        with collect_notices(alone=True):
            rows = reader.open(columns, Faults("{reason}", "", ""), MAX_LISTS_BYTES)
            last_name = reader.header.positions.get("candidate")
            first_name = reader.header.positions.get("first_name")
            for _, cells in rows:
                words = cell_at(cells, last_name).split()
                line = hash(tuple(cells))
                if not words or line in seen:
                    continue
                seen.add(line)
                size += _CANDIDATE_BYTES + len(" ".join({*words, *cell_at(cells, first_name).split()}))
                if len(seen) > MAX_CANDIDATES:
                    break
    except ParameterError:  # the import itself says why
        return 0, 0
    return len(seen), size
