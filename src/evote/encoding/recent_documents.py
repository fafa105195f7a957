# SPDX-License-Identifier: GPL-3.0-or-later
"""Spares a process the parsing of an election's set-up files, which nearly every operation reads again."""

from __future__ import annotations

from collections.abc import Callable
from functools import lru_cache
from typing import Final, TypeVar

_Parsed = TypeVar("_Parsed")
_MAX_DOCUMENTS: Final = 20
_MAX_BYTES: Final = 1 << 20  # a parsed document takes several times the memory of its file


def parsed_once(parse: Callable[[bytes], _Parsed], data: bytes) -> _Parsed:
    """Return `parse(data)`, or its result for these very bytes if that was recent.

    `parse` must depend on nothing else, and return something immutable. Callers still read the file each time, so a
    change shows at once. Whatever `parse` refuses is examined again.
    """
    return _remembered(parse, data) if len(data) <= _MAX_BYTES else parse(data)  # type: ignore[return-value]


@lru_cache(_MAX_DOCUMENTS)
def _remembered(parse: Callable[[bytes], object], data: bytes) -> object:
    return parse(data)
