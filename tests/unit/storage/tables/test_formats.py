# SPDX-License-Identifier: GPL-3.0-or-later
"""Workbooks read alike in every format; other files, and those past the limits, are refused with their cause."""

from __future__ import annotations

import io
import random
import struct
import zipfile

import pytest
import xlrd
from xlrd.compdoc import SIGNATURE

from evote.errors import ParameterError
from evote.storage.tables.common_columns import LAST_NAME, VOTER_ID
from evote.storage.tables.formats import ods, xls, xml_limits
from evote.storage.tables.reading import TableReader
from evote.storage.tables.row_errors import Faults
from support.spreadsheets import TABLES

SHEET = "xl/worksheets/sheet1.xml"
ROWS = [
    (4, ["0012", "Lefèvre  Zoé", "2001-08-02", "60%", "1000", "#N/A"]),
    (5, ["0013", "Masqué", "1999-01-31", "50%", "2", "2"]),
    (6, ["0250", "Roux", "", "50.5%", "3", "1.5"]),
]


def rows_of(data: bytes, **options):
    return list(
        TableReader(data, **options).open([VOTER_ID, LAST_NAME], Faults("{reason}", "", ""), 16 << 20)
    )


def changed(kind: str, part: str, change) -> bytes:
    with (
        zipfile.ZipFile(TABLES / f"formatted.{kind}") as book,
        zipfile.ZipFile(file := io.BytesIO(), "w") as copy,
    ):
        for name in book.namelist():
            copy.writestr(name, change(book.read(name)) if name == part else book.read(name))
    return file.getvalue()


def replaced(kind: str, part: str, old: bytes, new: bytes) -> bytes:
    def change(data: bytes) -> bytes:
        assert old in data
        return data.replace(old, new, 1)

    return changed(kind, part, change)


@pytest.mark.parametrize("kind", ["xlsx", "xls", "ods"])
def test_workbook_keeps_zeros_dates_percentages_errors_and_hidden_rows(kind: str) -> None:
    data = (TABLES / f"formatted.{kind}").read_bytes()
    assert rows_of(data) == ROWS
    assert rows_of(data, skip_hidden=True) == ROWS[::2]
    with pytest.raises(ParameterError, match="no sheet 'Ancien', but Personnel"):
        rows_of(data, sheet="Ancien")


@pytest.mark.parametrize(
    ("part", "old", "new"),
    [
        ("xl/styles.xml", b"<fill>", b"<fill/><fill>"),
        ("xl/styles.xml", b"<font>", b'<font><color rgb="red"/>'),
        ("xl/workbook.xml", b"<workbookView ", b'<workbookView WindowWidth="1" '),
        ("docProps/core.xml", b"</cp:coreProperties>", b"<"),
        (SHEET, b"<pageMargins ", b'<pageMargins other="" '),
    ],
)
def test_xlsx_is_read_despite_faults_outside_its_cells(part: str, old: bytes, new: bytes) -> None:
    assert rows_of(replaced("xlsx", part, old, new)) == ROWS


@pytest.mark.parametrize(
    ("kind", "part", "old", "new", "cause"),
    [
        ("xlsx", SHEET, b'<row r="6"', b'<row r="2"', "damaged"),
        ("xlsx", SHEET, b'<row r="6"', b'<row r="999999999"', "damaged"),
        ("xlsx", SHEET, b"</row>", b"<c/>" * 2000 + b"</row>", "too many"),
        ("xlsx", "xl/sharedStrings.xml", b"<si>", b"<si>" + b"<r/>" * 2000, "too many"),
        ("xlsx", "xl/styles.xml", b"</cellXfs>", b"<xf/>" * 2000 + b"</cellXfs>", "too many"),
        (
            "ods",
            "content.xml",
            b"<table:table-row ",
            b'<table:table-row table:number-rows-repeated="999999999" ',
            "too many",
        ),
        ("ods", "content.xml", b"<text:p>", b"<text:p>" + b"<text:s/>" * 2000, "too many"),
        ("ods", "content.xml", b"?>", b'?><!DOCTYPE a [<!ENTITY b "c">]>', "damaged"),
        ("ods", ods.MANIFEST, b"</manifest:manifest>", b"<manifest:encryption-data/>", "password"),
        ("xlsx", SHEET, b"</row>", b"<!--</row><row>--></row>", "damaged"),
        ("xlsx", SHEET, b"</row>", (b"<a/>" * 400 + b"</row><row>") * 9 + b"</row>", "too many"),
        (
            "ods",
            "content.xml",
            b"<office:body>",
            b'<a b="" c="" d="" e=""/>' * 300 + b"<office:body>",
            "too many",
        ),
    ],
    ids=range(12),
)
def test_hostile_workbook_is_refused(kind, part, old, new, cause, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(xml_limits, "MAX_ELEMENTS", 1000)
    assert rows_of(changed(kind, part, bytes)) == ROWS
    with pytest.raises(ParameterError, match=cause):
        rows_of(replaced(kind, part, old, new))


def xls_sector(data: bytes, header_field: int) -> int:
    """Return the offset of the sector that a field of the container's header names."""
    return 512 * (1 + struct.unpack_from("<i", data, header_field)[0])


def test_xls_whose_short_sectors_form_a_loop_is_refused() -> None:
    data = bytearray((TABLES / "formatted.xls").read_bytes())
    struct.pack_into("<i", data, xls_sector(data, 60) + 4, 0)  # the first follows the second
    with pytest.raises(ParameterError, match="damaged"):
        rows_of(bytes(data))


def test_xls_whose_directory_links_an_entry_twice_is_refused() -> None:
    """Each such entry would double the time and memory."""
    data = bytearray((TABLES / "formatted.xls").read_bytes())
    struct.pack_into("<ii", data, xls_sector(data, 48) + 128 + 68, 2, 2)  # both siblings of entry 1
    with pytest.raises(ParameterError, match="damaged"):
        rows_of(bytes(data))


def xls_record(kind: int, layout: str = "", *fields: object) -> bytes:
    return struct.pack(f"<HH{layout}", kind, struct.calcsize(f"<{layout}"), *fields)


def xls_of(common: bytes = b"", sheet: bytes = b"") -> bytes:
    """Return a workbook of one sheet, with these records before the sheet and in it."""
    book_start, sheet_start = (xls_record(0x809, "4H8x", 0x600, kind, 0, 1997) for kind in (5, 16))
    end, place = xls_record(10), xls_record(0x85, "i2xHc", 37 + len(common), 1, b"S")
    stream = book_start + place + common + end + sheet_start + sheet + end
    header = struct.pack("<16x5H10x117i", 62, 3, 0xFFFE, 9, 6, 1, 1, 0, 4096, -2, 0, -2, 0, 0, *[-1] * 108)
    sectors = struct.pack("<128i", -3, -2, *range(3, 10), -2, *[-1] * 118)
    directory = b"".join(
        struct.pack("<64sHBx3i36x2i4x", name.encode("utf-16-le"), 2 * len(name) + 2, kind, -1, -1, *links)
        for name, kind, *links in (("Root Entry", 5, 1, -2, 0), ("Workbook", 2, -1, 2, 4096))
    )
    return SIGNATURE + header + sectors + directory.ljust(512, b"\0") + stream.ljust(4096, b"\0")


@pytest.mark.parametrize("is_continued", [False, True])
def test_xls_string_of_negative_length_is_refused(is_continued: bool) -> None:
    def strings(count: int, phonetic_length: int) -> bytes:
        if is_continued:
            return xls_record(0xFC, "ii3x", 1, count + 1) + xls_record(0x3C, "HBi", 0, 4, phonetic_length)
        return xls_record(0xFC, "iiHBi", 1, count, 0, 4, phonetic_length)

    assert [*xls.read_sheets(xls_of(strings(1, 0)))] == ["S"]
    with pytest.raises(ParameterError, match="damaged"):
        rows_of(xls_of(strings(1000, -7)))


def test_xls_names_and_hyperlinks_are_not_expanded() -> None:
    name = xls_record(0x18, "3xBH9xc4s", 1, 4, b"n", b"\x17\1\0a")
    link = xls_record(0x1B8, "4H16sii", 0, 9, 0, 9, bytes.fromhex("d0c9ea79f9bace118c8200aa004ba90b"), 2, 0)
    data = xls_of(name, link)
    books = xlrd.open_workbook(file_contents=data, logfile=io.StringIO()), xls.load_workbook(data)
    assert [(len(one.name_obj_list), len(one[0].hyperlink_map)) for one in books] == [(1, 100), (0, 0)]


@pytest.mark.parametrize("kind", ["xlsx", "xls", "ods"])
@pytest.mark.parametrize("trials", [30, pytest.param(3000, marks=pytest.mark.exhaustive)])
def test_fuzzed_workbook_is_read_or_refused(kind: str, trials: int) -> None:
    dice, refused = random.Random(kind), 0

    def damage(data: bytes) -> bytes:
        damaged = bytearray(data)
        for _ in range(3 if kind == "xls" else 1):
            damaged[dice.randrange(len(data))] = dice.choice(b'\x00\xff09-<"')
        return bytes(damaged)

    for _ in range(trials):
        part = SHEET if kind == "xlsx" else "content.xml"
        try:
            rows_of(
                damage((TABLES / "formatted.xls").read_bytes())
                if kind == "xls"
                else changed(kind, part, damage)
            )
        except ParameterError:
            refused += 1
    assert 0 < refused < trials
