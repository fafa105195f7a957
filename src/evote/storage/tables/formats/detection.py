# SPDX-License-Identifier: GPL-3.0-or-later
"""Telling a file's format from its content, since exports are often named after a format that they do not have."""

from __future__ import annotations

import re
from typing import Final

from evote.phrases import Phrase
from evote.storage.tables.formats.sheet import DAMAGED, Sheet, Unreadable, open_archive, parsing

_SIGNATURES: Final = {b"%PDF": "PDF", b"{\\rtf": "RTF", b"\x1f\x8b": "gzip"}
_PARTS: Final = {"xl/workbook.bin": ".xlsb", "word/document.xml": "Word", "Index/Document.iwa": "Numbers"}
_MARKUP: Final = re.compile(
    r"(?i)[\s\ufeff]*(?:(<\?xml|<workbook)|<(?:!doctype|html|head|meta|style|div|table)\b|mime-version:)"
)


def read_workbook(data: bytes, limit: int) -> dict[str, Sheet] | None:
    """Return a workbook's visible sheets by name, or None for text; raise `Unreadable` for any other format."""
    with parsing():
        if data.startswith(b"PK\x03\x04"):
            sheets = _read_archive(data, limit)
        elif data.startswith(b"\xd0\xcf\x11\xe0"):
            from evote.storage.tables.formats import xls

            sheets = xls.read_sheets(data)
        else:
            _verify_signature(data)
            return None
    if not sheets:
        raise Unreadable(DAMAGED)
    return sheets


def _read_archive(data: bytes, limit: int) -> dict[str, Sheet]:
    from evote.storage.tables.formats import ods, xlsx

    with open_archive(data, limit) as archive:
        for part in _PARTS.keys() & archive.namelist():
            raise _other_format(_PARTS[part])
        return (
            ods.read_sheets(archive, limit)
            if ods.MANIFEST in archive.namelist()
            else xlsx.read_sheets(archive)
        )


def _verify_signature(data: bytes) -> None:
    for signature, name in _SIGNATURES.items():
        if data.startswith(signature):
            raise _other_format(name)


def verify_no_markup(text: str) -> None:
    """Raise `Unreadable` if a text is HTML or XML."""
    if found := _MARKUP.match(text, 0, 400):
        raise _other_format("XML" if found[1] else "HTML")


def _other_format(name: str) -> Unreadable:
    return Unreadable(
        Phrase(
            "whatever its name, the file is in {format} format; open its table in a spreadsheet, and save it as .xlsx",
            format=name,
        )
    )
