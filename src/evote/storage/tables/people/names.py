# SPDX-License-Identifier: GPL-3.0-or-later
"""Making a person's name from the cells that hold it."""

from __future__ import annotations

import re
from typing import Final

from evote._core.encoding.text_decoding import plain_words

_NAME_AND_ADDRESS: Final = re.compile(r'"?([^<>@"]*?)"? ?<([^<>@]+@[^<>]+)>')
_FORMS_OF_ADDRESS: Final = re.compile(
    r"(?i)((m|mr|mme|mlle|melle|mrs|ms|mx|miss|monsieur|madame|mademoiselle|dre?|docteure?|doctor|pr|prof|professeure?"
    r"|me|ma[iî]tre|herr|frau|dhr|mevr|mw|sra?|sig(\.?ra)?)(\. ?| )(?=\S))+"
)


def without_form_of_address(name: str) -> str:
    """Return a name without the «Mme», «M.» or «Dr» before it, to compare it with another."""
    found = _FORMS_OF_ADDRESS.match(name)
    return name[found.end() :] if found else name


def name_parts(first_name: str, name: str) -> tuple[str, str]:
    """Return a person's first and last name. `name` may begin with the first name, or be `Name <address>`."""
    if name.endswith(">") and (found := _NAME_AND_ADDRESS.fullmatch(name)):
        name = found[1] or found[2]
    name = name.removeprefix("mailto:")
    return first_name, name.removeprefix(f"{first_name} ") if first_name else name


def whole_name(first_name: str, name: str) -> str:
    """Return a person's name as rolls, ballots and letters show it. The arguments are those of `name_parts`."""
    first_name, name = name_parts(first_name, name)
    return f"{first_name} {name}".strip()


def split_whole_name(first_name: str, name: str) -> tuple[str, str]:
    """Return first and last name, from a table that has first names beside whole names, in either order."""
    words, given = name.split(), plain_words(first_name)
    length = len(first_name.split())
    if len(words) > length:
        if plain_words(" ".join(words[:length])) == given:
            return first_name, " ".join(words[length:])
        if plain_words(" ".join(words[-length:])) == given:
            return first_name, " ".join(words[:-length]).rstrip(",")
        if set(given) <= set(plain_words(name)):  # as in «Dr Maëlle Aubert»
            return "", name
    return first_name, name
