# SPDX-License-Identifier: GPL-3.0-or-later
"""The lines of a typed agenda, apart from their numbers and bullets.

Spec: MAN-16
"""

from __future__ import annotations

import re
from dataclasses import dataclass
from enum import IntEnum
from typing import Final

from evote._core.encoding.text_decoding import plain_words, strip_invisible_marks
from evote.notices import notice
from evote.storage.tables.row_errors import BadLine, Faults

MAX_TITLE_LENGTH: Final = 1000
"""How many characters the title of a question may have."""


class Marker(IntEnum):
    """What a line begins with, from the outermost level of a list to the innermost."""

    NONE = 0
    LABEL = 1
    NUMBER = 2
    DECIMAL = 3
    LETTER = 4
    BULLET = 5


# What only looks like a marker belongs to the text: "2027 budget", "1.5% more", "- 5 %", "A. Roy is thanked".
_MARKERS: Final = {
    Marker.LABEL: re.compile(
        r"(?i)((motion|r[eé]solution|question|item|point|proposal) (n[o°º]\.? ?|#)?[0-9]{1,2}"
        r"|(premi[eè]re|seconde|[\w-]+i[eè]me|[0-9]{1,2}[eèrm]+) r[eé]solution) ?([:.)–—-](?![0-9])|\t|$)"
    ),
    Marker.DECIMAL: re.compile(r"[0-9]{1,2}\.[0-9][.)]?\s(?=[A-ZÀ-Ý][a-zà-ÿ])"),
    Marker.NUMBER: re.compile(
        r"\(?[0-9]{1,2}\)|[0-9]{1,2}(\.(?![0-9])\)?|°\)?\s|[/:]\s|\s*[-–—]\s(?!\s*[0-9])|\t)"
    ),
    Marker.LETTER: re.compile(r"\(?([a-zA-Z]|[ivx]{2,4})\)|[a-h]\.\s"),
    Marker.BULLET: re.compile(
        r"[•◦▪■●○‣·☐□➢►→\uf0a7\uf0b7]|o\t|\[ ?\]"  # the escapes and "o" are Word's bullets
        r"|[-–—*]((?=\s|$)(?!\s*[0-9][0-9., ]*\s?[%€$£])|(?=[^\W\d]))"
    ),
}
# These are markers only in a list that counts from its beginning: "I. Roy" is a name, and "2 new courts" a motion.
_SEQUENCES: Final = (
    (re.compile(r"([IVX]{1,5}) ?[.–-]\s"), ["I", "II"]),
    (re.compile(r"([A-Z])\.\s(?!(?:L[ae]|D[aeiu]|V[ao]n|El|Ben) )(?=[A-ZÀ-Ý]\S* \w)"), ["A", "B"]),
    (re.compile(r"([0-9]{1,2}) (?=[A-ZÀ-Ý])(?!Femme|Homme|Wom[ae]n|M[ae]n\b)"), ["1", "2"]),
)
_MEETING: Final = re.compile(
    r"\b(agm|egm|ag[oe]? [0-9d]\w*|general meeting|assemblee generale|agenda|ordre du jour)\b"
)


@dataclass(frozen=True, slots=True)
class TypedLine:
    """A line that is not empty.

    Attributes:
        cells: Its text after the marker, with the tabs.
    """

    number: int
    cells: str
    marker: Marker
    is_after_gap: bool

    @property
    def text(self) -> str:
        """The text, with single spaces."""
        return single_spaced(self.cells)

    @property
    def words(self) -> str:
        """The text in lower case, without accents or punctuation."""
        return words_of(self.cells)

    @property
    def names_meeting(self) -> bool:
        """Whether it is worded like the title of an agenda."""
        return bool(_MEETING.search(self.words)) and not self.text.endswith("?")

    def leave_out(self) -> None:
        """Tell the organiser that the line is not on the ballot."""
        notice("“{text}” was left off the ballot.", text=self.text)


def words_of(text: str) -> str:
    """Return a text in lower case, without accents or punctuation."""
    return " ".join(plain_words(text))


def single_spaced(text: str) -> str:
    """Return a text without tabs or extra spaces. The no-break spaces of French stay."""
    return re.sub("[ \t]+", " ", text).strip()


def too_long(line: int, text: str) -> BadLine:
    """Return the fault of a text that no ballot can hold."""
    return BadLine(
        "Line {line} has {length} characters. Shorten it to {most} at most.",
        line=line,
        length=len(text),
        most=MAX_TITLE_LENGTH,
    )


def typed_lines(text: str, faults: Faults) -> list[TypedLine]:
    """Return the lines that say something."""
    raw = [strip_invisible_marks(line) for line in text.splitlines()]
    markers = list(_MARKERS.items())
    for pattern, start in _SEQUENCES:
        if [found[1] for line in raw if (found := pattern.match(line.strip()))][:2] == start:
            markers.append((Marker.NUMBER, pattern))
    lines: list[TypedLine] = []
    for number, line in enumerate(raw, 1):
        marker, cells = _split_marker(re.sub(r"^#+ |\*\*", "", line.strip()), markers)
        if len(cells) > MAX_TITLE_LENGTH:
            faults.add(number, too_long(number, cells))
        elif marker is Marker.LABEL or cells.strip("-–—_=*;,\t "):
            is_after_gap = not lines or lines[-1].number < number - 1
            lines.append(TypedLine(number, cells, marker, is_after_gap))
    return lines


def _split_marker(text: str, markers: list[tuple[Marker, re.Pattern[str]]]) -> tuple[Marker, str]:
    for marker, pattern in markers:
        if found := pattern.match(re.sub("[\xa0\u202f]", " ", text[:100])):
            return marker, text[found.end() :].strip()
    return Marker.NONE, text
