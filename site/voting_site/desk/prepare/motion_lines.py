# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads a box of motions, one to a line, as they are typed or pasted from an agenda."""

from __future__ import annotations

import re
from collections.abc import Collection
from typing import Final

from django.utils.translation import gettext as _

from evote.frontend.text import is_visible
from voting_site.form_validation import MAX_TEXT_LENGTH, FormError, clean_line

MAX_QUESTIONS: Final = 50
"""How many questions a ballot of the manifest holds."""

# What only looks like a list's marker belongs to the motion: "2027 budget", "1.5% more", "- 5 %", "A. Roy is thanked".
_MARKER: Final = re.compile(
    r"""\s*(?:
        [•◦▪■●‣·\uf0a7\uf0b7]                  # the last two are Word's bullets
      | [-–—*](?=\s|$)(?!\s*[0-9][0-9., ]*\s?[%€$£])
      | \(?(?:[0-9]{1,2}|[a-z])\)
      | [0-9]{1,2}(?:\.(?![0-9]) | °\)?(?=\s) | /(?=\s) | \s*[-–—]\s(?!\s*[0-9]) | \t)
    )""",
    re.VERBOSE,
)


def read_motions(text: str, field_id: str, *, known: Collection[str] = (), others: int = 0) -> list[str]:
    """Return the motions in a box, without numbering, bullets or blank lines; an empty box has none.

    A line among the `known` titles, which the draft already has, keeps its numbering. `others` is the number of the
    ballot's other questions. Raise a FormError at `field_id` that names each faulty line.
    """
    lines = [
        (number, clean_line(without_marker(line, known))) for number, line in enumerate(text.splitlines(), 1)
    ]
    lines = [(number, title) for number, title in lines if title]
    if len(lines) > (most := max(0, MAX_QUESTIONS - others)):
        words = _("There are %(motions)s motions, and this ballot holds at most %(most)s.")
        raise FormError(words % {"motions": len(lines), "most": most}, field_id)
    _verify_no_heading(text, field_id, known)
    first_lines: dict[str, int] = {}
    errors = []
    for number, title in lines:
        first = first_lines.setdefault(title.casefold(), number)
        if len(title) > MAX_TEXT_LENGTH:
            words = _("Line %(line)s has %(length)s characters. Shorten it to %(most)s at most.")
        elif not is_visible(title):
            words = _("Line %(line)s contains an invisible character. Type it again.")
        elif first != number:
            words = _("Line %(line)s repeats line %(first)s. Remove it, or word it differently.")
        else:
            continue
        values = {"line": number, "length": len(title), "most": MAX_TEXT_LENGTH, "first": first}
        errors.append(FormError(words % values, field_id, str(number)))
    if errors:
        raise FormError.combine(errors)
    return [title for _number, title in lines]


def _verify_no_heading(text: str, field_id: str, known: Collection[str]) -> None:
    """Refuse a first line without a marker above a marked list, such as "Agenda"."""
    first, *others = list(filter(clean_line, text.splitlines())) or [""]
    is_above_list = len(others) > 1 and all(map(_MARKER.match, others))
    if is_above_list and not _MARKER.match(first) and clean_line(first) not in known:
        words = _("The first line looks like a heading. Remove it, or number it like the motions below it.")
        raise FormError(words, field_id)


def without_marker(line: str, known: Collection[str]) -> str:
    """Return a line without a list's number or bullet, unless it is `known` with it."""
    marker = _MARKER.match(line)
    if marker and clean_line(line) not in known:
        line = line[marker.end() :]
    return line.strip()
