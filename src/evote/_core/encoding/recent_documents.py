# SPDX-License-Identifier: GPL-3.0-or-later
"""Spares a process the parsing of an election's set-up files, which nearly every operation reads again."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any, Final, TypeVar, cast

_Parsed = TypeVar("_Parsed")
_MAX_DOCUMENTS: Final = 20
_MAX_TOTAL_BYTES: Final = 24 << 20
"""Room for the largest draft beside the largest manifest. A parsed document takes several times its file's size."""
_recent: dict[tuple[object, bytes], Any] = {}
"""The last used comes last. Each operation on it is atomic, so there is no lock that a fork could leave held."""


def parsed_once(parse: Callable[[bytes], _Parsed], data: bytes) -> _Parsed:
    """Return `parse(data)`, or its result for these very bytes if that was recent.

    `parse` must depend on nothing else, and return something immutable. Callers still read the file each time, so a
    change shows at once. Whatever `parse` refuses is examined again.
    """
    key = parse, data
    if (parsed := _recent.pop(key, None)) is None:
        parsed = parse(data)
    _recent[key] = parsed
    total = 0
    for count, kept in enumerate(reversed(list(_recent)), 1):
        total += len(kept[1])
        if count > _MAX_DOCUMENTS or total > _MAX_TOTAL_BYTES:
            _recent.pop(kept, None)
    return cast("_Parsed", parsed)
