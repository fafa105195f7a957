# SPDX-License-Identifier: GPL-3.0-or-later
"""The reader of a box in which one line is one item: a motion, an answer or a candidate.

It knows no words, and never splits, joins or omits a line. What a line means is said by the field that holds it. Only
the shape of a box can raise a doubt, and a doubt changes nothing.

Spec: MAN-16
"""

from __future__ import annotations

import re
from collections.abc import Collection, Sequence
from itertools import pairwise
from string import ascii_lowercase
from typing import Final, NamedTuple

from evote._core.encoding.allowed_characters import is_visible_title
from evote._core.encoding.text_decoding import strip_invisible_marks
from evote.notices import notice
from evote.office.readers.agenda.lines import MAX_TITLE_LENGTH, single_spaced, too_long
from evote.storage.tables.birth_date_parsing import parse_birth_date
from evote.storage.tables.row_errors import BadLine, Faults

# The escapes and "o" are Word's bullets. A dash that touches a number is a minus sign.
_BULLET: Final = re.compile(r"(?:[•◦▪■●○‣·☐□➢►→\uf0a7\uf0b7]|o\t|[-–—*](?=\s|[^\W\d]))\s*")
# A number needs a sign after it, since "2 new courts" is a motion; and neither "1.5% more" nor "1 - 2 days" is
# numbered.
_NUMBER: Final = re.compile(
    r"\(?([0-9]{1,3})(?:\.(?![0-9])\)?|\)|°\)?(?=\s)|[/:](?=\s)|\s[-–—](?=\s+[^\s0-9])|\t)\s*"
)
_ORDINAL: Final = re.compile(r"[0-9]+\.[^\t)]")  # as in «2. Vorsitzender»; a tab follows only a list's number
_LETTER: Final = re.compile(r"\(?([a-zA-Z](?=\))|[a-z](?=\.\s))[.)]\s*")  # "A. Roy" is a name
_DASH_AND_NUMBER: Final = re.compile(r"[-–—]\s+(?![0-9]+\.\s)[€$£]?[0-9]")
_AGE: Final = re.compile(
    r"[0-9][0-9/.,:\s-]*$|(?=[0-9])(.*\b(19[0-9]|20[01])[0-9]\b|[0-9]{1,2}[/.-][0-9]{1,2}[/.-])"
)
_FINAL_DATE: Final = re.compile(r"[ ,][0-9]{1,4}[-/.][0-9]{1,2}[-/.][0-9]{2,4}$")
_ADDRESS: Final = re.compile(r"[^\s@]@[\w-]+\.\w")
_COLONS: Final = (":", "：")


class Item(NamedTuple):
    """A line that is not empty. A candidate's `text` keeps its tabs, since one may stand before an age."""

    line: int
    text: str


class HeadingAmongCandidates(BadLine):
    """A line that ends in a colon. Each page says where the name of an office belongs."""


def read_items(
    text: str, faults: Faults, *, known: Collection[str] = (), are_people: bool = False
) -> list[Item]:
    """Return one item for each line that is not empty, without the bullets, numbers or letters that all lines have.

    Args:
        faults: Collects the bad lines, each with a whole sentence.
        known: The lines that the draft already has. A box of only such lines is not read again.
    """
    lines = (strip_invisible_marks(line).strip() for line in text.splitlines())
    typed = [Item(number, line) for number, line in enumerate(lines, 1) if line]
    is_unchanged = all(item.text in known for item in typed)
    items = typed if is_unchanged else _without_markers(typed, are_people=are_people)
    _note_shapes(items, typed, known, are_people=are_people)
    if not are_people:
        items = [item if item.text in known else Item(item.line, single_spaced(item.text)) for item in items]
    for item in items:
        if item.text not in known:
            with faults.on_line(item.line):
                _verify_line(item, are_people=are_people)
    if not are_people:  # two people may share a name, which needs other advice
        _verify_distinct(items, faults)
    return items


def is_meant_as_age(cell: str) -> bool:
    """Tell whether a cell after a name is a rank or a date of birth. Even a mistyped one must not be published."""
    return bool(_AGE.match(cell) or parse_birth_date(cell))


def note_unused_ages(lines: Sequence[str], known: Collection[str]) -> None:
    """Name the first new candidate whose line loses its end as an age. Call it where no tie is settled by age."""
    for person in (person for line in lines if line not in known for person in line.split(" + ")):
        (name,) = _names_in(person)
        if name != person.strip("; \t,"):
            notice(
                "The date or number after “{subject}” was read as an age, and is not on the ballot.",
                subject=single_spaced(name.replace(";", " ")),
            )
            return


def _names_in(line: str) -> list[str]:
    """Return the people of a candidate's line without their ages, and with a tab between the cells of a name."""
    names = []
    for person in line[:MAX_TITLE_LENGTH].split(" + "):
        name, *ages = re.split("[;\t](?=[^;\t]*$)", person.strip("; "))
        has_age = any(is_meant_as_age(cell.strip()) for cell in ages)
        names.append(_FINAL_DATE.sub("", name if has_age else person).strip("; \t,"))
    return names


def _without_markers(items: list[Item], *, are_people: bool) -> list[Item]:
    """Drop the marker of every line, or of none."""
    if len(items) == 1 and not are_people and _NUMBER.match(items[0].text):
        return items  # one line is no numbered list, and «1. Mai» is a date
    numbers = [str(number) for number in range(1, len(items) + 1)]
    for pattern, expected in (
        (_BULLET, None),
        (_NUMBER, numbers),
        (_LETTER, list(ascii_lowercase[: len(items)])),
    ):
        markers = [
            found for item in items if (found := pattern.match(item.text)) and found.end() < len(item.text)
        ]
        if len(markers) == len(items) and (
            not expected or [found[1].lower() for found in markers] == expected
        ):
            return [
                Item(item.line, item.text[found.end() :]) for item, found in zip(items, markers, strict=True)
            ]
    return items


def _verify_line(item: Item, *, are_people: bool) -> None:
    line, text = item.line, single_spaced(item.text)
    if len(text) > MAX_TITLE_LENGTH:
        raise too_long(line, text)
    if not is_visible_title(text):
        raise BadLine("Line {line} contains an invisible character. Type it again.", line=line)
    if are_people and text.endswith(_COLONS):
        raise HeadingAmongCandidates(
            "Line {line}, “{text}”, ends in a colon like a heading, but this box takes only candidates.",
            line=line,
            text=text,
        )
    if are_people and _ADDRESS.search(text):
        raise BadLine(
            "Line {line} has an email address, which would be published on the ballot. Write only the name.",
            line=line,
        )


def _verify_distinct(items: Sequence[Item], faults: Faults) -> None:
    first_lines: dict[str, int] = {}
    for line, text in items:
        if (first := first_lines.setdefault(text.casefold(), line)) != line:
            fault = BadLine(
                "Line {line} repeats line {first}. Remove it, or word it differently.", line=line, first=first
            )
            faults.add(line, fault)


def _note_shapes(
    items: Sequence[Item], typed: Sequence[Item], known: Collection[str], *, are_people: bool
) -> None:
    """Quote the first new line of each shape that a pasted agenda has, and a plain list has not."""

    def first(found: Sequence[Item]) -> str:
        text = next((item.text[:MAX_TITLE_LENGTH] for item in found if item.text not in known), "")
        return single_spaced(_names_in(text)[0] if are_people else text)

    if are_people:
        names = [Item(line, name) for line, text in items if text not in known for name in _names_in(text)]
        if quoted := first([name for name in names if re.search("[:：\t]", name.text)]):
            notice(
                "“{subject}” has a colon or several cells, and was read as the name of one candidate. Each office "
                "needs its own fields, and each candidate their own line.",
                subject=quoted,
            )
    elif quoted := first([item for item in items if item.text.endswith(_COLONS)]):
        notice(
            "“{subject}” ends in a colon. It was not joined to the lines below it, since each line is read by itself.",
            subject=quoted,
        )
    marked = [item for item in items if any(each.match(item.text) for each in (_BULLET, _NUMBER, _LETTER))]
    # Motions that are all numbered are an agenda's, whatever its first number.
    is_agenda = not are_people and all(_NUMBER.match(item.text) for item in items)
    if not is_agenda and (quoted := first(marked)):
        notice(
            "“{subject}” keeps its number or bullet, since the lines are neither all bulleted nor numbered from 1 "
            "without a gap. Each line stands on the ballot by itself.",
            subject=quoted,
        )
    shortened = [(item, line.text) for item, line in zip(items, typed, strict=True) if item != line]
    if quoted := first([item for item, text in shortened if _DASH_AND_NUMBER.match(text)]):
        notice("The dash before “{subject}” was read as a bullet, not as a minus sign.", subject=quoted)
    if not are_people and (quoted := first([item for item, text in shortened if _ORDINAL.match(text)])):
        notice(
            "The lines’ numbers were dropped, as before “{subject}”. If they belong to the text, begin every line "
            "with a dash.",
            subject=quoted,
        )
    after_gap = [item for above, item in pairwise(items) if item.line > above.line + 1]
    if are_people and len(after_gap) < len(items) - 1 and (quoted := first(after_gap)):
        notice(
            "“{subject}” follows an empty line, but was read like the lines above it. If another office or question "
            "begins there, give it its own fields.",
            subject=quoted,
        )
