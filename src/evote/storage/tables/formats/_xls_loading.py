# SPDX-License-Identifier: GPL-3.0-or-later
"""Loading an untrusted workbook with xlrd, which some small files would keep busy until memory runs out."""

from __future__ import annotations

import io
import struct
from collections.abc import Callable, Iterable
from contextlib import suppress
from typing import Any, Final

from xlrd import Book, biffh
from xlrd.compdoc import CompDoc

from evote.storage.tables.formats.sheet import DAMAGED, Unreadable

_EXCEL_5: Final = 50  # the first version that was stored in a container
_SKIPPED: Final = {biffh.XL_NAME, biffh.XL_HLINK, biffh.XL_QUICKTIP, biffh.XL_SHEETHDR}
"""They hold no cell. Names can expand exponentially, links cover 2^32 cells, and a header point backwards."""
_SHORT_TABLE: Final = 60  # where the header gives the first sector of the mini FAT, and then its length
_FOLDER: Final = 1  # the kind of directory entry that has children


def load_workbook(data: bytes) -> Any:
    """Return what `xlrd.open_workbook` would; each sheet is parsed on first use."""
    data = _with_true_sector_count(data)
    container = _CheckedContainer(data, io.StringIO())
    if not container.locate_named_stream("Workbook")[0]:
        container.locate_named_stream("Book")
    return _CheckedBook(data)


def _with_true_sector_count(data: bytes) -> bytes:
    """Correct the length of the mini FAT, which some generators misstate. Spreadsheets follow its chain instead."""
    container = _CheckedContainer.__new__(_CheckedContainer)
    with suppress(AssertionError):  # xlrd compares that length last, having read the FAT
        CompDoc.__init__(container, data, io.StringIO())
        return data
    (first,) = struct.unpack_from("<i", data, _SHORT_TABLE)
    length = _verify_tree(first, lambda sector: [container.SAT[sector]])
    return data[: _SHORT_TABLE + 4] + struct.pack("<i", length) + data[_SHORT_TABLE + 8 :]


class _CheckedContainer(CompDoc):  # type: ignore[misc]
    """Refuses the links that xlrd would follow until memory runs out: among sectors, and among directory entries."""

    def _get_stream(
        self, data: bytes, base: int, table: list[int], size: int, first: int, *more: Any, **named: Any
    ) -> bytes:
        _verify_tree(first, lambda sector: [table[sector]])
        stream: bytes = super()._get_stream(data, base, table, size, first, *more, **named)

        def linked(entry: int) -> tuple[int, ...]:
            kind, left, right, child = struct.unpack_from("<Bxiii", stream, 128 * entry + 66)
            return (child,) if entry == 0 else (left, right, child) if kind == _FOLDER else (left, right)

        if named.get("name") == "directory":
            _verify_tree(0, linked)
        return stream


def _verify_tree(root: int, linked: Callable[[int], Iterable[int]]) -> int:
    """Count the nodes; raise if the links reach a node twice. A negative number stands for no node."""
    seen, waiting = set(), [root]
    while waiting:
        if (node := waiting.pop()) in seen:
            raise Unreadable(DAMAGED)
        if node >= 0:
            seen.add(node)
            waiting += linked(node)
    return len(seen)


class _CheckedBook(Book):  # type: ignore[misc]
    def __init__(self, data: bytes) -> None:
        super().__init__()
        self.biff2_8_load(
            file_contents=data, formatting_info=True, on_demand=True, ragged_rows=True, logfile=io.StringIO()
        )
        self.biff_version = self.getbof(biffh.XL_WORKBOOK_GLOBALS)
        if self.biff_version < _EXCEL_5:
            raise Unreadable(DAMAGED)
        self.parse_globals()
        self.nsheets = len(self.sheet_names())
        self._sheet_list = [None] * self.nsheets

    def get_record_parts(self) -> tuple[int, int, bytes]:
        while True:
            kind, length, data = super().get_record_parts()
            if kind not in _SKIPPED:
                return kind, length, _ForwardOnly(data) if kind == biffh.XL_SST else data

    def get_record_parts_conditional(self, wanted: int) -> tuple[int | None, int, bytes]:
        kind, length, data = super().get_record_parts_conditional(wanted)
        return kind, length, _ForwardOnly(data)


class _ForwardOnly(bytes):
    """A part of the table of strings. A negative length in it would have one string read billions of times."""

    _position = 0

    def __getitem__(self, at: Any) -> Any:
        if isinstance(at, slice):
            if (at.start or 0) < self._position:
                raise Unreadable(DAMAGED)
            self._position = at.stop or len(self)
        return super().__getitem__(at)
