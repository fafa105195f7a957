# SPDX-License-Identifier: GPL-3.0-or-later
"""Random changes of right bytes, and of values in right JSON, so that a parser meets what is almost right."""

from __future__ import annotations

import json
from collections.abc import Iterator, Sequence
from random import Random
from typing import Any

from evote._core.encoding.canonical_document_base import canonical_json

NASTY: Sequence[Any] = (
    0, 1, -1, 2**31, 2**53 - 1, 2**53, 2**64, 10**30, True, "", "A", "AA", "A" * 86, "0", "é\u0301", "\u202e", "a" * 2000,
    "2024-06-11T09:00:00+02:00", "0001-01-01T00:00:00+14:00", [], {}, [[]], ["A", "A"],
)  # fmt: skip
TOKENS = (
    b"\x00",
    b"\xff",
    b"\n",
    b"\n\n",
    b"\r",
    b'"',
    b"+",
    b"/",
    b"#",
    b"-",
    b"9" * 30,
    "é".encode(),
    "\u2028".encode(),
)


def change(data: bytes, others: Sequence[bytes], source: Random) -> bytes:
    """Flip, cut, insert, duplicate, splice; or put another value into the JSON that the bytes hold."""
    if source.random() < 0.5 and (changed := change_json(data, source)) is not None:
        return changed
    start, end = sorted(source.randrange(len(data) + 1) for _ in range(2))
    kind = source.choice(("flip", "cut", "insert", "duplicate", "splice"))
    if kind == "flip" and data:
        place = source.randrange(len(data))
        return data[:place] + bytes([data[place] ^ 1 << source.randrange(8)]) + data[place + 1 :]
    if kind == "cut":
        return data[:start] + data[end:]
    if kind == "duplicate":
        return data[:end] + data[start:end] * source.choice((1, 1, 1, 30)) + data[end:]
    if kind == "splice":
        other = source.choice(others)
        return data[:start] + other[source.randrange(len(other) + 1) :]
    return data[:start] + source.choice((*TOKENS, source.randbytes(4))) + data[start:]


def places(value: Any) -> Iterator[tuple[Any, Any]]:
    """Yield container and key of every value in a JSON value."""
    for key, inner in list(value.items() if isinstance(value, dict) else enumerate(value)):
        yield value, key
        if isinstance(inner, dict | list):
            yield from places(inner)


def change_json(data: bytes, source: Random) -> bytes | None:
    """Replace, remove or repeat a value in the JSON object that data ends with; None if there is none."""
    start = data.find(b"{")
    if start < 0:
        return None
    try:
        value = json.loads(data[start:])
        found = list(places(value))
        if not found:
            return None
        container, key = source.choice(found)
        kind = source.choice(("nasty", "nasty", "other", "remove", "repeat"))
        if kind == "remove":
            del container[key]
        elif kind == "repeat" and isinstance(container, list):
            container.insert(key, container[key])
        else:
            inner, place = source.choice(found)
            container[key] = json.loads(json.dumps(inner[place])) if kind == "other" else source.choice(NASTY)
        return data[:start] + canonical_json(value)
    except (ValueError, LookupError, RecursionError):
        return None
