# SPDX-License-Identifier: GPL-3.0-or-later
"""The constants that front ends import agree with what the library does."""

from __future__ import annotations

from pathlib import Path

import pytest

from evote import (
    Office,
    board,
    errors,
    languages,
    manifest,
    office,
    params,
    record,
    storage,
)
from evote.record.roll import Roll

DRAFT = manifest.toy_draft(manifest.Contest.of_lists("Council", {"A": ["First"], "B": ["Second"]}, seats=1))


def test_draft_is_stored_under_the_exported_file_name() -> None:
    created = Office.create(storage.MemoryStorage(), DRAFT)
    assert board.DRAFT_FILE in storage.read_files(created.folder)


def test_exported_columns_are_the_headings_that_imports_read() -> None:
    created = Office.create(storage.MemoryStorage(), DRAFT)
    required = [column.name for column in office.ROLL_COLUMNS[:2]]
    assert created.import_roll([dict.fromkeys(required, "x")]).voters == 1
    assert {"contest", "list"} <= {column.name for column in office.LIST_COLUMNS}


def test_imports_refuse_what_exceeds_the_exported_limits() -> None:
    assert Roll.of(DRAFT, ["x" * record.MAX_VOTER_ID_LENGTH]).voters == 1
    with pytest.raises(errors.ParameterError):
        Roll.of(DRAFT, ["x" * (record.MAX_VOTER_ID_LENGTH + 1)])
    created = Office.create(storage.MemoryStorage(), DRAFT)
    with pytest.raises(errors.REFUSALS):
        created.import_lists(bytes(office.MAX_LISTS_BYTES + 1))
    with pytest.raises(errors.ParameterError, match="exceeds the limit"):
        created.import_roll(bytes(office.MAX_ROLL_BYTES + 1))
    files = storage.MemoryStorage({"a.pdf": b"%PDF-".ljust(office.MAX_PROFESSION_BYTES + 1)})
    with pytest.raises(errors.REFUSALS, match=str(office.MAX_PROFESSION_BYTES)):
        created.add_profession("council", "a", storage.StoragePath(files) / "a.pdf")


def test_every_exported_parameter_name_and_language_is_accepted() -> None:
    assert [params.parameter_set(name).name for name in params.PARAMETER_NAMES] == list(
        params.PARAMETER_NAMES
    )
    assert DRAFT.replace(languages=languages.LANGUAGES).languages == ("fr", "en")


def test_origin_with_exported_suffix_marks_a_second_round() -> None:
    second = DRAFT.replace(origin=DRAFT.origin + manifest.SECOND_ROUND_SUFFIX)
    assert (manifest.is_second_round(DRAFT), manifest.is_second_round(second)) == (False, True)


def test_attendance_note_header_is_the_specified_one() -> None:
    specification = Path(__file__).parents[2] / "docs" / "spec" / "attendance.md"
    assert record.ATTENDANCE_NOTE_HEADER in specification.read_text(encoding="utf-8")
