# SPDX-License-Identifier: GPL-3.0-or-later
"""A second round on the desk. The library copies the roll; the addresses and the desk's notes follow here."""

from __future__ import annotations

import secrets
from contextlib import suppress

from evote.board.record_folder import ElectionFolder
from evote.documents.record_data import read_contest_result
from evote.errors import EvoteError
from evote.manifest.candidate_checks import SECOND_ROUND
from evote.office.setup.second_round import create_second_round
from voting_site.desk import voter_import
from voting_site.desk.elections import Dossier, dossiers, free_folder


def vacant_seats(dossier: Dossier) -> int:
    """Return how many seats a counted first round left vacant."""
    record = ElectionFolder(dossier.folder).record
    public = record.election()
    if dossier.notes.rehearsal or dossier.is_second_round:
        return 0
    contests = (read_contest_result(record, public, one) for one in public.manifest.contests)
    return sum(each.outcome.vacant for one in contests for each in one.questions)


def _with_origin(origin: str) -> Dossier | None:
    """Return the desk's latest copy of an election."""
    found = []
    for one in dossiers():
        with suppress(EvoteError, OSError):  # the list of elections names an unreadable one
            if not one.is_copy and one.election.origin == origin:
                found.append((one.notes.journey, one))
    return max(found, key=lambda one: one[0])[1] if found else None


def second_round_of(first: Dossier) -> Dossier | None:
    """Return an election's second round, if the desk has it."""
    found = _with_origin(first.election.origin + SECOND_ROUND)
    return found if found and found.is_second_round else None


def create(first: Dossier) -> Dossier:
    """Make the second round of a counted election; its candidates and hours are still to be checked."""
    second = Dossier(free_folder(f"{first.election.event[:30]} 2"))
    create_second_round(second.folder, first.folder)
    second.note(to_do=["ballots", "hours", "review"])
    _carry_over(first, second)
    return second


def adopt(dossier: Dossier) -> None:
    """Complete a second round that a command has made, or whose making was interrupted."""
    if dossier.is_copy or dossier.notes.id or dossier.notes.rehearsal:
        return
    origin = dossier.election.origin.removesuffix(SECOND_ROUND)
    if origin != dossier.election.origin and dossier.is_second_round and (first := _with_origin(origin)):
        _carry_over(first, dossier)


def _carry_over(first: Dossier, second: Dossier) -> None:
    voter_import.carry_over(first, second)
    notes = first.notes
    second.note(
        id=secrets.token_hex(16), zone=notes.zone, organiser=notes.organiser, number_name=notes.number_name
    )
