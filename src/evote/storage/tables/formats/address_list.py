# SPDX-License-Identifier: GPL-3.0-or-later
"""Reading a list of names and email addresses that has no columns, as people type it or copy it from a message."""

from __future__ import annotations

import csv
import io
import re
from collections.abc import Iterator, Sequence
from itertools import dropwhile, islice, takewhile
from typing import Final

from evote.storage.tables.cell_shapes import Shape, shape_of
from evote.storage.tables.common_columns import EMAIL, FIRST_NAME, LAST_NAME, PHONE, VOTER_ID
from evote.storage.tables.formats.recipients import (
    LABEL,
    LIKE_DOMAIN,
    Recipient,
    clean_line,
    read_recipients,
    sole_owner,
)
from evote.storage.tables.formats.sheet import MAX_LINES, TOO_MANY_LINES, SeveralAddresses, Sheet, Unreadable
from evote.storage.tables.header import Header
from evote.storage.tables.header_search import TITLE_LINES
from evote.storage.tables.voter_files import is_helios_line

_LONGEST_ROW: Final = 4000
_SEPARATORS: Final = ",;\t|"
_SEPARATOR: Final = re.compile(f"[{_SEPARATORS}]")
_BARE_ADDRESS: Final = re.compile(r'[^\s@,;|<>"()\[\]]++@[^\s@,;|<>.]++\.[^\s@,;|<>\']++\s*')
_BARE_ADDRESSES: Final = re.compile(r"(?>[\w.+-]++@[\w.-]++(?:\n++|\Z))++")
_ONE_CELL: Final = re.compile(r"((?>[^\W\d_][\w’-]*+ )++<)?[\w.+-]++@[\w.-]++(?(1)>)\n?")


def is_address_list(text: str) -> bool:
    """Tell whether a text gives addresses, perhaps with names, in a way that makes no columns."""
    if "@" not in text or _BARE_ADDRESSES.fullmatch(text):
        return False
    sample = list(islice(_lines(text), TITLE_LINES))
    people = [clean_line(line) for line in sample if "@" in line]
    if not people or is_helios_line(people[0].split(",")):
        return False
    if 2 * sum(map(_has_more_columns, people)) >= len(people):
        return False
    if len(list(dropwhile(lambda line: "@" not in line, sample))) > 2 * len(people):
        return False  # a title may give the secretary's address
    has_separators = 2 * sum(bool(_SEPARATOR.search(line)) for line in people) >= len(people)
    for header in map(_as_header, takewhile(lambda line: "@" not in line, sample)):
        has_columns = has_separators and len(header.headings) > 1
        if header.positions and (has_columns or EMAIL.name not in header.positions):
            return False
    return not any(_is_grid(sample, sign) or _has_column_of_addresses(text, sign) for sign in _SEPARATORS)


def _lines(text: str) -> Iterator[str]:
    return (line[0][:_LONGEST_ROW] for line in re.finditer(".+", text) if not line[0].isspace())


def _cells(line: str) -> list[str]:
    return [cell.strip() for cell in _SEPARATOR.split(line) if cell.strip()]


def _as_header(line: str) -> Header:
    return Header(1, _cells(line[:_LONGEST_ROW]), [VOTER_ID, LAST_NAME, FIRST_NAME, EMAIL, PHONE])


def _has_more_columns(line: str) -> bool:
    """Tell whether a line has cells that say more than a name and addresses."""
    if "\t" not in line and "<" in line:
        return any(map(str.isdigit, _cells(line)))
    cells = _cells(line)
    others = [cell for cell in cells if "@" not in cell and not LIKE_DOMAIN.search(cell)]
    if any(character.isdigit() for cell in others for character in cell):
        return True
    if ", " not in line and line.count("@") == 1 and len(cells) > 1:
        has_login = _BARE_ADDRESS.fullmatch(cells[0]) and shape_of(cells[1]) is Shape.LOGIN
        if has_login or len(others) > 1:
            return True
    columns = [cell for cell in re.split("[\t;|]", line) if cell.strip(" ,") and "@" not in cell]
    return len(columns) > 1 or len(others) > 2


def _is_grid(lines: Sequence[str], separator: str) -> bool:
    """Tell whether lines have equally many cells, and either a row without an address or only pairs of them."""
    if len(lines) < 2 or separator not in lines[0] or len({line.count(separator) for line in lines}) > 1:
        return False
    return any("@" not in line for line in lines) or all(
        line.count(separator) == 1 and all(map(_BARE_ADDRESS.fullmatch, line.split(separator)))
        for line in lines
    )


def _has_column_of_addresses(text: str, separator: str) -> bool:
    """Tell whether all addresses stand alone in their cells, in one column."""
    if separator not in text:
        return False
    places = set[int]()
    for line in _lines(text):
        if "@" not in line:
            continue
        cells = next(csv.reader([line], delimiter=separator)) if '"' in line else line.split(separator)
        place = next(place for place, cell in enumerate(cells) if "@" in cell)
        places.add(place)
        is_alone = line.count("@") == 1 and _BARE_ADDRESS.fullmatch(cells[place].lstrip())
        if len(places) > 1 or not is_alone or LABEL.match(line):
            return False
    return True


def read_address_list(text: str) -> Sheet:
    """Return one row for each person, with the single cell `Name <address>`. Other text stays as it is written."""
    if text.count("@") > MAX_LINES:
        raise Unreadable(TOO_MANY_LINES)
    source_lines: dict[int, int] = {}

    def rows() -> Iterator[tuple[int, list[str]]]:
        for row, (line, cell) in enumerate(_people(text), 1):
            if row != line:
                source_lines[row] = line
            yield row, [cell]

    return Sheet(rows(), text.count("\n") + 1, source_lines=source_lines)


def _people(text: str) -> Iterator[tuple[int, str]]:
    sample = [clean_line(line) for line in islice(_lines(text), TITLE_LINES) if "@" in line]
    is_one_to_a_line = _is_one_to_a_line(sample)
    title, is_above = _title(sample), True
    if _has_names_above(text):
        lines = ((number, line.strip()) for number, line in enumerate(io.StringIO(text), 1) if line.strip())
        for (number, name), (_, address) in zip(lines, lines, strict=True):
            yield number, Recipient(name, address).cell
        return
    for number, written in enumerate(io.StringIO(text), 1):
        if _ONE_CELL.fullmatch(written):  # long lists are exports, which need no splitting
            is_above = False
            yield number, written.rstrip()
            continue
        line = clean_line(written)
        is_above &= "@" not in line
        if is_above and not LIKE_DOMAIN.search(line) and _as_header(line).positions:
            yield number, _as_header(line).heading_of(EMAIL.name) or EMAIL.name
        elif "@" not in line or line == title:
            yield number, line.strip(" ,;\t")
        elif owner := sole_owner(line, is_one_to_a_line=is_one_to_a_line):
            yield number, SeveralAddresses(owner.cell)
        else:
            yield from ((number, person.cell) for person in read_recipients(line))


def _has_names_above(text: str) -> bool:
    """Tell whether a text has nothing but names, each with an address alone on the next line."""
    count = 0
    for count, line in enumerate(_lines(text), 1):
        is_name = count % 2 == 1
        if not (
            shape_of(line.strip()) is Shape.WHOLE_NAME if is_name else _BARE_ADDRESS.fullmatch(line.lstrip())
        ):
            return False
    return count > 2 and count % 2 == 0


def _is_one_to_a_line(lines: Sequence[str]) -> bool:
    """Tell whether most lines have one address, or each of several lines has one name."""
    people = list(map(read_recipients, lines))
    if 2 * sum(len(found) == 1 for found in people) > len(people):
        return True
    return len(people) > 1 and all(sum(bool(each.name) for each in found) == 1 for found in people)


def _title(lines: Sequence[str]) -> str:
    """Return the first line with an address if it alone is worded like a title, as «Contact: ada@example.org» is."""

    def is_worded(line: str) -> bool:
        if "<" in line or line.count("@") != 1:
            return False
        shape = shape_of(read_recipients(line)[0].name)
        return shape is Shape.TEXT or (":" in line and shape is not Shape.WHOLE_NAME)

    return lines[0] if len(lines) > 1 and is_worded(lines[0]) and not any(map(is_worded, lines[1:])) else ""
