# SPDX-License-Identifier: GPL-3.0-or-later
"""A table of candidates that no manifest could hold is refused before its lines are read one by one."""

from __future__ import annotations

import pytest

from evote import Contest, ParameterError, toy_draft
from evote.office.readers.candidates import reading, size
from evote.storage.tables.reading import TableReader
from evote.storage.tables.row_errors import Faults

DRAFT = toy_draft(Contest.of_lists("Council", {"Blue": ["Ann"], "Green": ["Bob"]}, seats=1))


def table(lines: int, name: str) -> bytes:
    return (
        "list;candidate\n" + "".join(f"List {line // 20};{name} {line}\n" for line in range(lines))
    ).encode()


@pytest.mark.parametrize(
    ("lines", "name", "words"),
    [(100_001, "A", "limit of 100,000 candidates"), (25_000, "A" * 150, "exceed the 4 MiB")],
)
def test_oversized_table_is_refused_before_its_people_are_read(lines, name, words, monkeypatch) -> None:
    monkeypatch.delattr(reading, "columns_to_ignore")
    with pytest.raises(ParameterError, match=words):
        reading.read_lists(table(lines, name), DRAFT)


def test_large_table_that_may_fit_is_left_to_the_import() -> None:
    faults = Faults("{reason}", "MAN-16", "lists")
    size.verify_can_be_sealed(TableReader(table(22_000, "A" * 150)), faults)
    assert not faults.found
