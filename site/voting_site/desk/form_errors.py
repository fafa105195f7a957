# SPDX-License-Identifier: GPL-3.0-or-later
"""What is typed into a page, and what is wrong with it."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import dataclass, field
from typing import Any, Final

from django.core.files.uploadedfile import UploadedFile
from django.utils.translation import gettext as _

from evote.encoding.characters import is_visible
from evote.encoding.text import without_marks
from evote.languages import say_in
from evote.phrases import Phrase
from evote.tables import BadLine, Faults
from voting_site.time_formatting import language

_LONGEST: Final = 200


class Wrong(Exception):
    """One sentence about a form, in the reader's language, and the id of the field that it concerns.

    Attributes:
        subject: Tells apart the faults of one field; of those with the same subject, only the first is shown.
        all: This one, and the form's other faults.
    """

    def __init__(self, sentence: str, place: str = "", subject: str = "") -> None:
        super().__init__(sentence)
        self.place, self.subject, self.all = place, subject, [self]

    @staticmethod
    def of(wrongs: Sequence[Wrong]) -> Wrong:
        """Return the first of several, which then carries them all: one for each field and subject."""
        by_place: dict[tuple[str, str], Wrong] = {}
        for one in (each for wrong in wrongs for each in wrong.all):
            by_place.setdefault((one.place or str(one), one.subject), one)
        wrongs[0].all = list(by_place.values())
        return wrongs[0]


def every(*readings: Callable[[], Any]) -> list[Any]:
    """Read every field, so that one refusal names all that are wrong; return the values."""
    values, wrongs = [], []
    for read in readings:
        try:
            values.append(read())
        except Wrong as wrong:
            wrongs.append(wrong)
    if wrongs:
        raise Wrong.of(wrongs)
    return values


def said(text: object) -> str:
    """Return a text of the library, an error or a text of the site in the reader's language."""
    return say_in(language(), text) if isinstance(text, Phrase | Exception) else str(text)


def sentence(text: object) -> str:
    """Make a sentence of part of one."""
    words = said(text)
    return words[:1].upper() + words[1:] + "." * (not words.endswith((".", "?")))


def tidy(typed: str) -> str:
    """Return a line without the marks and spaces that pasting adds."""
    return " ".join(filter(None, without_marks(typed).replace("\t", " ").strip().split(" ")))


def text_of(typed: str, place: str, *, missing: str) -> str:
    """Return a name or title that can be published."""
    if not (text := tidy(typed)):
        raise Wrong(missing, place)
    if len(text) > _LONGEST or not is_visible(text):
        raise Wrong(_("This is longer than 200 characters, or contains an invisible one."), place)
    return text


def number_of(typed: str, place: str, most: int, label: str = "") -> int:
    """Return a whole number from 1."""
    text = typed.strip()
    if not (text.isascii() and text.isdecimal() and len(text) < 6 and 1 <= int(text) <= most):
        raise Wrong(
            f"{label} – " * bool(label) + _("Enter a number from 1 to %(most)s.") % {"most": most}, place
        )
    return int(text)


def bytes_of(file: UploadedFile[bytes] | None, most: int, place: str = "") -> bytes:
    """Return an uploaded file."""
    if file is None:
        raise Wrong(_("First choose a file."), place)
    if len(data := file.read(most + 1)) > most:
        raise Wrong(_("This file is too large: the limit is %(size)s MB.") % {"size": most >> 20}, place)
    return bytes(data)


@dataclass(slots=True)
class EveryFault(Faults):
    """Keeps the first fault of every line, where the library names ten."""

    lines: dict[int, BadLine] = field(default_factory=dict)

    def add(self, line: int, fault: BadLine) -> None:
        """Record a bad line."""
        self.lines.setdefault(line, fault)
        Faults.add(self, line, fault)
