# SPDX-License-Identifier: GPL-3.0-or-later
"""The electors' last names, kept privately beside the roll to sort printed lists. Nothing sealed depends on them.

They are in `private/last-names.json`, which is replaced with the roll, passed to a second round, and purged with the
voters' data. A last name is used only if it is the end of the whole name, so it cannot rename anybody.

Spec: DOC-11
"""

from __future__ import annotations

import json
from collections.abc import Iterable, Mapping
from dataclasses import replace
from typing import Final

from evote._core.record.attendance import AttendanceLine
from evote.errors import REFUSALS
from evote.notices import notice
from evote.phrases import printable
from evote.storage.file_location_type import Location
from evote.storage.files import is_file, read_bounded, write_durably

LAST_NAMES_FILE: Final = "last-names.json"
_MAX_BYTES: Final = 256 << 20


def save_last_names(private: Location, last_names: Mapping[str, str]) -> None:
    """Keep the last names by voter id, if any is known."""
    if last_names:
        data = json.dumps(dict(last_names), ensure_ascii=False).encode()
        write_durably(private / LAST_NAMES_FILE, data, mode=0o600)


def read_last_names(private: Location) -> dict[str, str]:
    """Return the known last names by voter id. A damaged file gives none: it must not keep a polling station shut."""
    if not is_file(path := private / LAST_NAMES_FILE):
        return {}
    try:
        found = json.loads(read_bounded(path, _MAX_BYTES))
    except (*REFUSALS, RecursionError, ValueError):
        found = None
    if isinstance(found, dict) and all(isinstance(name, str) for name in found.values()):
        return found
    notice("{path} is damaged, so electors are not sorted by last name.", path=printable(path))
    return {}


def with_last_names(lines: Iterable[AttendanceLine], private: Location) -> list[AttendanceLine]:
    """Return the lines of an attendance list, each with its elector's last name if that is known."""
    return add_last_names(lines, read_last_names(private))


def add_last_names(lines: Iterable[AttendanceLine], last_names: Mapping[str, str]) -> list[AttendanceLine]:
    """Do the same wherever the vote is kept, given the last names by voter id."""
    return [
        replace(line, last_name=last_names[line.voter]) if line.voter in last_names else line
        for line in lines
    ]
