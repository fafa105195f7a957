# SPDX-License-Identifier: GPL-3.0-or-later
"""One copy in memory of a piece that many are downloading, however slowly.

Spec: BBD-12
"""

from __future__ import annotations

from dataclasses import dataclass
from io import BytesIO
from typing import BinaryIO
from weakref import WeakValueDictionary


@dataclass
class _Copy:
    data: bytes


class _Reader(BytesIO):
    def __init__(self, copy: _Copy) -> None:
        super().__init__(copy.data)  # which copies nothing until it is written to
        self._copy = copy


class SharedFiles:
    """The pieces that are being read. Each is forgotten with its last reader."""

    def __init__(self) -> None:
        self._copies: WeakValueDictionary[str, _Copy] = WeakValueDictionary()

    def open(self, name: str, data: bytes) -> BinaryIO:
        """Open these bytes, or the equal ones that another reader has. A restored database may give others."""
        copy = self._copies.get(name)
        if copy is None or copy.data != data:
            copy = _Copy(data)
            self._copies[name] = copy
        return _Reader(copy)
