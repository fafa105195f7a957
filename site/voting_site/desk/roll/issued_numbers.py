# SPDX-License-Identifier: GPL-3.0-or-later
"""Remembers whose number each letter was made for. A voting code works only with that number (ELG-2)."""

from __future__ import annotations

from collections.abc import Iterable
from typing import Final

from voting_site.desk.election_folders import DeskElection, read_json, write_json
from voting_site.desk.roll.voter_table import Row, comparable_name, full_name

_FILE: Final = "issued-numbers.json"
_FIELDS: Final = ("voter_id", "name", "first_name", "email", "phone")


def issued(desk_election: DeskElection) -> dict[str, Row]:
    """Return, by number, everybody who was ever given to the issuer, also if they have left the roll."""
    return read_json(desk_election.desk_path(_FILE)) or {}


def remember(desk_election: DeskElection, rows: Iterable[Row]) -> None:
    """Note these electors as given to the issuer. A number stays with its first holder."""
    if new := {row["voter_id"]: {name: row.get(name, "") for name in _FIELDS} for row in rows}:
        write_json(desk_election.desk_path(_FILE), new | issued(desk_election))


def renamed(desk_election: DeskElection, rows: Iterable[Row]) -> list[str]:
    """Describe each number that the issuer was given with another name."""
    known = issued(desk_election)
    return [
        f"{row['voter_id']} ({full_name(first)} → {full_name(row)})"
        for row in rows
        if (first := known.get(row["voter_id"])) and comparable_name(first) != comparable_name(row)
    ]
