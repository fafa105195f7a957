# SPDX-License-Identifier: GPL-3.0-or-later
"""How printed lists name and sort electors. The trustee's page does the same in `alphabetical_order.js`.

Spec: DOC-11
"""

from __future__ import annotations

from typing import Final

from evote._core.encoding.text_decoding import plain_words
from evote._core.record.attendance import AttendanceLine

# Unicode does not take these letters apart. An apostrophe does not end a word: N'Diaye is beside Ndiaye.
_PLAIN: Final = str.maketrans("øłđðħı", "olddhi", "'’ʼ")


def listed_name(line: AttendanceLine) -> str:
    """Return an elector's name as “Last, First” if the last name is known, and otherwise as it is on the roll."""
    return ", ".join(_name_parts(line))


def alphabetical_key(line: AttendanceLine) -> tuple[list[str], int, str]:
    """Return the key that sorts electors by last name, then by first name, then by number (9 before 10)."""
    parts = [" ".join(plain_words(part.lower().translate(_PLAIN))) for part in _name_parts(line)]
    return parts, len(line.voter), line.voter


def _name_parts(line: AttendanceLine) -> list[str]:
    """Only the whole name can be checked against the roll, so a last name counts only if it is the end of that."""
    ending = f" {line.last_name}"
    if line.last_name and line.name.endswith(ending):
        return [line.last_name, line.name.removesuffix(ending)]
    return [line.name]
