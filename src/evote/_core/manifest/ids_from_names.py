# SPDX-License-Identifier: GPL-3.0-or-later
"""Making ids from the names of options, contests and people."""

from __future__ import annotations

from collections.abc import Iterable
from itertools import chain, count

from evote._core.encoding.text_decoding import plain_words


def id_of(name: str) -> str:
    """Derive an id from a name: «List A» gives `list-a`, and a name without Latin letters or digits gives ""."""
    return "-".join(filter(str.isascii, plain_words(name)))[:64].rstrip("-")


def option_ids(names: Iterable[str], stem: str) -> dict[str, str]:
    """Return an id for each name. One that gives none, or another's as «C++» does after «C», is numbered."""
    found: dict[str, str] = {}
    taken = {"", "blank"}
    for at, name in enumerate(dict.fromkeys(names), 1):
        ids = chain([id_of(name)], (f"{stem}-{number}" for number in count(at)))
        found[name] = next(each for each in ids if each not in taken)
        taken.add(found[name])
    return found
