# SPDX-License-Identifier: GPL-3.0-or-later
"""Reading `.xlsx` workbooks with openpyxl.

It refuses Strict workbooks, and any with a style, property or print setting that it does not know. So it is given a
copy that holds only the cells and their number formats. Making that copy also enforces the limits.
"""

from __future__ import annotations

import io
import re
from collections.abc import Collection, Iterable, Iterator
from functools import reduce
from itertools import chain
from typing import Any, Final, NamedTuple
from xml.etree.ElementTree import Element, SubElement, tostring
from zipfile import ZIP_DEFLATED, ZipFile

from defusedxml.ElementTree import fromstring
from openpyxl import load_workbook
from openpyxl.cell.read_only import EMPTY_CELL

from evote.notices import notice
from evote.storage.tables.formats.merged_cells import Merge, without_covered
from evote.storage.tables.formats.sheet import (
    DAMAGED,
    MAX_CELLS,
    MAX_COLUMNS,
    MAX_ROWS,
    MAX_SHEETS,
    TOO_LARGE,
    Rows,
    Sheet,
    Struck,
    Unreadable,
    cell_text,
    guarded,
    read_part,
)
from evote.storage.tables.formats.xml_limits import verify_items, verify_small

_MAIN: Final = "http://schemas.openxmlformats.org/spreadsheetml/2006/main"
_STRICT: Final = b"http://purl.oclc.org/ooxml/spreadsheetml/main"
_RELATIONS: Final = "http://schemas.openxmlformats.org/officeDocument/2006/relationships"
_TYPE: Final = "application/vnd.openxmlformats-officedocument.spreadsheetml."
_PREFIX: Final = rb"(?:\w{1,20}:)?"
_ROOT: Final = re.compile(rb"<(%b)(worksheet|sst)\b[^<>]*>" % _PREFIX)
_HIDDEN: Final = re.compile(rb"""\shidden=["'](?:1|true)""")
_LINE: Final = re.compile(rb"""\sr=["']([0-9]{1,9})""")
_NOT_COMPUTED: Final = re.compile(rb'>(?<!t="str">)<f\b[^<]*</f>(<v ?/>|<v></v>)?</c>')
_INLINE_TEXT: Final = re.compile(rb't="inlineStr"><is><t(?: xml:space="preserve")?>([^<]*)</t></is>')
_COLUMN: Final = re.compile(rb"""[^<>]*?\sr=["']([A-Z]{1,3})""")
_MERGE: Final = re.compile(rb"""mergeCell\s+ref=["']([A-Z]{1,3})([0-9]{1,7}):([A-Z]{1,3})([0-9]{1,7})""")
_ESCAPE: Final = re.compile("_x([0-9A-Fa-f]{4})_")
_STRUCK_RUN: Final = re.compile(
    rb"""<%bstrike(?:\s+val=["'](?:1|true)["'])?\s*/?>(?>[^<]*+<(?!/%brPr>)){0,40}+[^<]*+</%brPr>\s*+<%bt\b[^<>]*+>"""
    rb"(?=\s*+[^<\s])" % ((_PREFIX,) * 4)
)
"""From the font of a part of a cell that is struck through, to the start of its text, unless that is blank."""
_STRUCK_MARK: Final = "\ufdd0"  # a noncharacter, which Unicode reserves for such internal use
_CHUNK: Final = 1 << 20
_MAX_STRINGS: Final = 3_000_000


class _Layout(NamedTuple):
    """A sheet's last line, hidden lines and merged ranges, and whether most rows reach past the columns read."""

    length: int
    hidden: set[int]
    merges: Iterable[Merge]
    is_wide: bool


def read_sheets(archive: ZipFile) -> dict[str, Sheet]:
    """Return the visible sheets of a workbook, by name."""
    package = _Package(archive)
    struck = _struck_styles(package.styles)
    copy, sheets = io.BytesIO(), {}
    with ZipFile(copy, "w", ZIP_DEFLATED, compresslevel=1) as target:
        for number, (name, path) in enumerate(package.sheets.items()):
            sheets[name] = _copy_sheet(
                _with_struck_marks(read_part(archive, path)), target, f"xl/{number}.xml"
            )
        _copy_strings(_with_struck_marks(package.read("sharedStrings")), target)
        for path, root in package.outline():
            target.writestr(path, tostring(root))
    book = load_workbook(copy, read_only=True, data_only=True)
    return {
        name: Sheet(
            without_covered(guarded(_rows(sheet, layout, struck)), layout.merges),
            layout.length,
            layout.hidden,
        )
        for (name, layout), sheet in zip(sheets.items(), book.worksheets, strict=True)
    }


def _rows(sheet: Any, layout: _Layout, struck: Collection[int]) -> Rows:
    sheet.reset_dimensions()
    gap = None  # openpyxl repeats one object for all the rows that the file omits
    for line, row in enumerate(sheet.iter_rows(max_col=MAX_COLUMNS if layout.is_wide else None), 1):
        if row is not gap and any(cell is not EMPTY_CELL for cell in row):
            cells = ["" if cell is EMPTY_CELL else _text(cell) for cell in row[:MAX_COLUMNS]]
            if struck:
                cells = [
                    Struck(text) if text and cell._style_id in struck else text  # noqa: SLF001 - the copy has no fonts
                    for text, cell in zip(cells, row, strict=False)
                ]
            yield line, cells
        else:
            gap = row


def _unescaped(text: str) -> str:
    """Decode the `_xHHHH_` escapes of ECMA-376, once. Each stands for one UTF-16 code unit."""
    units = _ESCAPE.sub(lambda found: chr(int(found[1], 16)), text).replace("\r", "")
    return units.encode("utf-16-le", "surrogatepass").decode("utf-16-le", "replace")


def _text(cell: Any) -> str:
    value = cell.value
    if isinstance(value, str) and _STRUCK_MARK in value:
        return Struck(_unescaped(value.replace(_STRUCK_MARK, "")))
    if value is None or isinstance(value, str):
        return _unescaped(value) if value and "_x" in value else value or ""
    return cell_text(value, cell.number_format)


class _Package:
    """Finds the parts of a workbook by their relationships, in either namespace.

    Attributes:
        sheets: The path of each visible sheet, by name.
        styles: Its style sheet.
    """

    def __init__(self, archive: ZipFile) -> None:
        self._archive = archive
        self._names = {name.replace("\\", "/").lower(): name for name in archive.namelist()}
        path = dict(self._relations("").values())["officeDocument"]
        self._workbook, self._parts = _parse(read_part(archive, path)), self._relations(path)
        self.sheets: dict[str, str] = {}
        for sheet in self._workbook.iterfind("{*}sheets/{*}sheet"):
            relation = next(value for key, value in sheet.items() if key.endswith("}id"))
            kind, path = self._parts.get(relation, ("", ""))
            if kind == "worksheet" and sheet.get("state", "visible") == "visible":
                self.sheets[_unescaped(sheet.attrib["name"])] = path
        if len(self.sheets) > min(MAX_SHEETS, len(set(self.sheets.values()))):
            raise Unreadable(TOO_LARGE)
        self.styles = _parse(self.read("styles") or b"<styleSheet/>")

    def _relations(self, path: str) -> dict[str, tuple[str, str]]:
        """Return the type and the path of each part that a part refers to, by the relationship's id."""
        folder, slash, name = path.replace("\\", "/").lower().rpartition("/")
        found = {}
        for relation in _parse(read_part(self._archive, self._names[f"{folder}{slash}_rels/{name}.rels"])):
            target = relation.attrib["Target"].lower().removeprefix("./")
            target = target[1:] if target.startswith("/") else f"{folder}{slash}{target}"
            found[relation.attrib["Id"]] = (
                relation.attrib["Type"].rpartition("/")[2],
                self._names.get(target, ""),
            )
        return found

    def read(self, kind: str) -> bytes:
        """Return the workbook's part of this type; empty if it has none."""
        path = dict(self._parts.values()).get(kind) or self._names.get(f"xl/{kind.lower()}.xml")
        return read_part(self._archive, path) if path else b""

    def outline(self) -> Iterator[tuple[str, Element]]:
        """Yield the parts of the copy that hold no cells: its index, its list of sheets and its number formats."""
        types, relations, workbook = Element("Types"), Element("Relationships"), Element("workbook")
        for name, kind in (("workbook", "sheet.main"), ("strings", "sharedStrings")):
            SubElement(types, "Override", PartName=f"/xl/{name}.xml", ContentType=f"{_TYPE}{kind}+xml")
        from_1904 = any(
            found.get("date1904") in ("1", "true") for found in self._workbook.iterfind("{*}workbookPr")
        )
        SubElement(workbook, "workbookPr", date1904=str(int(from_1904)))
        sheets = SubElement(workbook, "sheets")
        for number in map(str, range(len(self.sheets))):
            SubElement(sheets, "sheet", {f"{{{_RELATIONS}}}id": number}, name=number, sheetId=number)
            SubElement(relations, "Relationship", Id=number, Type="worksheet", Target=f"{number}.xml")
        yield "[Content_Types].xml", types
        yield "xl/_rels/workbook.xml.rels", relations
        yield "xl/workbook.xml", workbook
        yield "xl/styles.xml", _number_formats(self.styles)


def _struck_styles(styles: Element) -> set[int]:
    """Return the indices of the cell styles whose font is struck through."""
    fonts = {
        str(number)
        for number, font in enumerate(styles.iterfind("{*}fonts/{*}font"))
        if any(strike.get("val", "1") in ("1", "true") for strike in font.iterfind("{*}strike"))
    }
    return {
        number
        for number, style in enumerate(styles.iterfind("{*}cellXfs/{*}xf"))
        if style.get("fontId") in fonts
    }


def _number_formats(styles: Element) -> Element:
    """Return a style sheet with nothing but the number formats."""
    kept = Element("styleSheet")
    formats, cell_styles = SubElement(kept, "numFmts"), SubElement(kept, "cellXfs")
    for found in styles.iterfind("{*}numFmts/{*}numFmt"):
        SubElement(
            formats,
            "numFmt",
            numFmtId=found.get("numFmtId", "0"),
            formatCode=found.get("formatCode", "")[:255],
        )
    for found in styles.iterfind("{*}cellXfs/{*}xf"):
        SubElement(cell_styles, "xf", numFmtId=found.get("numFmtId", "0"))
    SubElement(SubElement(kept, "fonts"), "font")
    SubElement(SubElement(kept, "fills"), "fill").append(Element("patternFill"))
    SubElement(SubElement(kept, "borders"), "border")
    return kept


def _parse(data: bytes) -> Element:
    verify_small(data, 0, len(data))
    root: Element = fromstring(data)
    return root


def _root_of(data: bytes) -> re.Match[bytes]:
    if (root := _ROOT.search(data, 0, 1 << 16)) is None:
        raise Unreadable(DAMAGED)
    return root


def _write(target: ZipFile, path: str, root: re.Match[bytes], pieces: Iterable[bytes | memoryview]) -> None:
    with target.open(path, "w") as part:
        for piece in chain([root[0].replace(_STRICT, _MAIN.encode())], pieces):
            part.write(piece)


def _with_struck_marks(data: bytes) -> bytes:
    """Mark the text that is struck through inside a cell. openpyxl drops such fonts, or else reads far more slowly."""
    if b"strike" not in data:
        return data
    return _STRUCK_RUN.sub(lambda run: run[0] + b"&#%d;" % ord(_STRUCK_MARK), data)


def _copy_strings(data: bytes, target: ZipFile) -> None:
    # openpyxl decodes this one escape, in upper case only; `_unescaped` would then decode a second time.
    root = _root_of(data := data.replace(b"_x005F_", b"_x005f_") or b"<sst/>")
    verify_items(data, root.end(), len(data), item=root[1] + b"si", cell=root[1] + b"si", most=_MAX_STRINGS)
    _write(target, "xl/strings.xml", root, [memoryview(data)[root.end() :]])


def _copy_sheet(data: bytes, target: ZipFile, path: str) -> _Layout:
    """Copy a sheet's cells, and return what else is needed of it."""
    data = data.replace(b' s=""', b"")  # some generators write this for the default style
    root = _root_of(data)
    prefix = root[1]
    start = data.index(b">", data.index(b"<%bsheetData" % prefix)) + 1
    end = start if data[start - 2] == ord("/") else data.rindex(b"</%bsheetData>" % prefix)
    verify_items(data, start, end, item=prefix + b"row", cell=prefix + b"c", most=MAX_ROWS)
    if b"</f>" in data and _NOT_COMPUTED.search(data):
        notice(
            "Some formulas were never computed, and read as empty; open the workbook in a spreadsheet and save it."
        )
    layout = _layout(data, prefix, start, end)
    # Without a dimension, openpyxl parses the whole sheet once more to look for one.
    before = b'<%bdimension ref="A1"/><%bsheetData>' % (prefix, prefix)
    # It reads a plain value much faster than inline text. A cell that two chunks share just stays as it is.
    chunks = (data[first : min(first + _CHUNK, end)] for first in range(start, end, _CHUNK))
    cells = (_INLINE_TEXT.sub(lambda text: b't="str"><v>%b</v>' % text[1], chunk) for chunk in chunks)
    _write(target, path, root, chain([before], cells, [b"</%bsheetData></%bworksheet>" % (prefix, prefix)]))
    return layout


def _layout(data: bytes, prefix: bytes, start: int, end: int) -> _Layout:
    """Scan the rows. A cell far to the right takes a few bytes, but openpyxl makes all those before it."""
    line, hidden, cell = 0, set(), b"<%bc " % prefix
    rows = spanned = read = 0
    for row in re.compile(rb"<%brow\b[^<>]*" % prefix).finditer(data, start, end):
        previous, line = line, int(found[1]) if (found := _LINE.search(row[0])) else line + 1
        if not previous < line <= MAX_ROWS:  # openpyxl would drop a row that is out of order
            raise Unreadable(DAMAGED)
        if _HIDDEN.search(row[0]):
            hidden.add(line)
        last_above, start, rows = data.rfind(cell, start, row.start()), row.end(), rows + 1
        if last_above >= 0 and (found := _COLUMN.match(data, last_above + 1)):
            spanned += (width := _column_number(found[1]))
            if (read := read + min(width, MAX_COLUMNS)) > MAX_CELLS:
                raise Unreadable(TOO_LARGE)
    merges = (
        Merge(int(found[2]), int(found[4]), _column_number(found[1]) - 1, _column_number(found[3]))
        for found in _MERGE.finditer(data[end:])
    )
    return _Layout(line, hidden, merges, spanned > rows * MAX_COLUMNS)


def _column_number(letters: bytes) -> int:
    return reduce(lambda number, letter: 26 * number + letter - ord("A") + 1, letters, 0)
