# SPDX-License-Identifier: GPL-3.0-or-later
"""Reading OpenDocument spreadsheets (`.ods`) as a stream of XML. ADR 13 says why no spreadsheet library does it."""

from __future__ import annotations

import re
from collections.abc import Iterator
from typing import Final
from xml.etree.ElementTree import Element
from zipfile import ZipFile

from defusedxml.ElementTree import iterparse

from evote.storage.tables.formats.merged_cells import MAX_MERGES, Merge, without_covered
from evote.storage.tables.formats.sheet import (
    ENCRYPTED,
    MAX_CELLS,
    MAX_COLUMNS,
    MAX_ROWS,
    MAX_SHEETS,
    TOO_LARGE,
    Sheet,
    Struck,
    Unreadable,
    cell_text,
    read_part,
)
from evote.storage.tables.formats.xml_limits import verify_items

MANIFEST: Final = "META-INF/manifest.xml"
_OFFICE, _STYLE, _TABLE, _TEXT = (
    f"{{urn:oasis:names:tc:opendocument:xmlns:{name}:1.0}}" for name in ("office", "style", "table", "text")
)
_SHEET, _ROW, _DEFINITION = f"{_TABLE}table", f"{_TABLE}table-row", f"{_STYLE}style"
_COVERED, _HEIGHT = f"{_TABLE}covered-table-cell", f"{_TABLE}number-rows-spanned"
_SPACES: Final = {f"{_TEXT}s": " ", f"{_TEXT}tab": " ", f"{_TEXT}line-break": "\n"}
_ZERO_PADDED: Final = re.compile(r"[^0-9]*0(?![.,]0*$)[-0-9 ./]+")


def read_sheets(archive: ZipFile, limit: int) -> dict[str, Sheet]:
    """Return the visible sheets of a workbook, by name. With their repetitions, they may have `limit` characters."""
    if b"encryption-data" in read_part(archive, MANIFEST):
        raise Unreadable(ENCRYPTED)
    sheets: dict[str, Sheet] = {}
    hidden_styles, struck_styles = set(), set[str | None]()
    rows: list[tuple[int, list[str]]] = []
    hidden: set[int] = set()
    merges: list[Merge] = []
    line = cells_read = 0
    for element in _elements(archive):
        if element.tag == _ROW:
            cells = _cells(element, line + 1, merges, struck_styles)
            times = max(1, int(element.get(f"{_TABLE}number-rows-repeated", 1)))
            lines, line = range(line + 1, line + 1 + times * bool(cells)), line + times
            cells_read += len(lines) * max(len(cells), 10)  # a row takes as much memory as ten cells
            limit -= len(lines) * sum(map(len, cells))
            if cells_read > MAX_CELLS or limit < 0 or (cells and line > MAX_ROWS) or len(sheets) > MAX_SHEETS:
                raise Unreadable(TOO_LARGE)
            rows += ((number, cells) for number in lines)
            if element.get(f"{_TABLE}visibility", "visible") != "visible":
                hidden.update(lines)
        elif element.tag == _SHEET:
            if element.get(f"{_TABLE}style-name") not in hidden_styles:
                sheets[element.get(f"{_TABLE}name", "")] = Sheet(
                    without_covered(iter(rows), merges), rows[-1][0] if rows else 0, hidden
                )
            rows, merges, hidden, line = [], [], set(), 0
        elif any(properties.get(f"{_TABLE}display") == "false" for properties in element):
            hidden_styles.add(element.get(f"{_STYLE}name"))
        elif any(
            properties.get(f"{_STYLE}text-line-through-style", "none") != "none" for properties in element
        ):
            struck_styles.add(element.get(f"{_STYLE}name", ""))
    return sheets


def _elements(archive: ZipFile) -> Iterator[Element]:
    """Yield each style, row and sheet as it ends, and then free it."""
    _verify_limits(read_part(archive, "content.xml"))
    with archive.open("content.xml") as content:
        for _event, element in iterparse(content):
            if element.tag in (_ROW, _SHEET, _DEFINITION):
                yield element
                element.clear()


def _verify_limits(data: bytes) -> None:
    verify_items(data, 0, len(data), item=b"table:table-row", cell=b"table:table-cell", most=MAX_ROWS)


def _cells(row: Element, line: int, merges: list[Merge], struck_styles: set[str | None]) -> list[str]:
    """Return a row's visible cells, and add to `merges` the ranges that go on below it."""
    cells: list[str] = []
    place = 0
    for cell in row:
        times = min(max(1, int(cell.get(f"{_TABLE}number-columns-repeated", 1))), MAX_COLUMNS - place)
        if times and cell.tag != _COVERED and (text := _cell_text(cell)):
            style = cell.get(f"{_TABLE}style-name", row.get(f"{_TABLE}default-cell-style-name"))
            if struck_styles and (style in struck_styles or _has_struck_text(cell, struck_styles)):
                text = Struck(text)
            cells += [""] * (place - len(cells)) + [text] * times
            if (height := int(cell.get(_HEIGHT, 1))) > 1 and len(merges) <= MAX_MERGES:
                merges.append(Merge(line, line + height - 1, place, place + 1))
        place += times
    return cells


def _has_struck_text(cell: Element, struck_styles: set[str | None]) -> bool:
    parts = (part for paragraph in cell.iterfind(f"{_TEXT}p") for part in paragraph.iter())
    return any(part.get(f"{_TEXT}style-name") in struck_styles and _text(part).strip() for part in parts)


def _cell_text(cell: Element) -> str:
    shown = "\n".join(
        _text(child) for child in cell if child.tag == f"{_TEXT}p"
    )  # not a comment's paragraphs
    match cell.get(f"{_OFFICE}value-type"):
        case "date":
            return cell.attrib[f"{_OFFICE}date-value"][:10]
        case "boolean":
            return str(cell.get(f"{_OFFICE}boolean-value") == "true")
        case "float" | "currency" | "percentage" as kind if not shown.startswith(("#", "Err")):
            value = float(cell.attrib[f"{_OFFICE}value"])
            is_code = _ZERO_PADDED.fullmatch(shown) or re.fullmatch("[A-Za-z]+-?[0-9]+", shown)
            return (
                shown if is_code and not value % 1 else cell_text(value, "0%" if kind == "percentage" else "")
            )
    return shown or cell.get(f"{_OFFICE}string-value", "")


def _text(element: Element) -> str:
    children = (_SPACES.get(child.tag, "") + _text(child) + (child.tail or "") for child in element)
    return (element.text or "") + "".join(children)
