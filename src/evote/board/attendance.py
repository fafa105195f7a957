# SPDX-License-Identifier: GPL-3.0-or-later
"""Who has voted on a board: the marks, a voter's signed note, and the attendance list. All of it is secret.

Spec: ATT-7, ATT-11, ATT-12, BBD-3, PRX-3
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace

from evote._core.manifest.model import Election
from evote._core.protocol.casting_rules import export_while_open_error, not_voted_error
from evote._core.record.attendance import AttendanceLine, AttendanceNote
from evote._core.record.attendance_list import in_list_order, write_attendance_list
from evote.board.casting import mark_name
from evote.board.context import Context
from evote.board.endings import read_abandonment
from evote.board.mark_signatures import Marks, minute_part, minutes_of, signatures_of, signed_lines
from evote.board.paper import note_sheets
from evote.board.proxies import Proxies, after_revocation, holder_of
from evote.board.state import State
from evote.board.stored_proxies import change_proxies, current_proxies
from evote.board.tables import VOTED
from evote.keys.sealed_election import place_of, roll_of


def read_marks(board: Context) -> Marks:
    """Return each mark, by contest and voter. It takes a keyed hash for each line of the roll."""
    # The rows are read in the order of their names: the roll's order would tell the database whose each mark is.
    rows = board.tables.private.rows(VOTED)
    marks = {}
    for voter, contest in board.secret.slots:
        if mark := rows.get(mark_name(board, voter, contest)):
            marks[contest, voter] = mark
    return marks


def voted(board: Context) -> Mapping[tuple[str, str], int]:
    """Return the minute of each vote, likewise."""
    return minutes_of(read_marks(board))


def contests_of(board: Context, voter: str) -> list[str]:
    """Return the ids of the contests that have a voter on their roll."""
    places = roll_of(board.secret).places
    return [one.id for one in board.secret.election.manifest.contests if (voter, one.id) in places]


def marks_of(board: Context, voter: str) -> dict[str, bool]:
    """Tell for each of these whether the voter's ballot is cast, from one query."""
    marks = {contest: mark_name(board, voter, contest) for contest in contests_of(board, voter)}
    found = board.tables.private.present(marks.values()) if marks else ()
    return {contest: mark in found for contest, mark in marks.items()}


def letters_of_marks(board: Context, voter: str) -> dict[str, str]:
    """With voting codes, return the note under which each of a voter's ballots was cast, or "", by contest."""
    cast = [contest for contest, is_cast in marks_of(board, voter).items() if is_cast]
    marks = {(contest, voter): board.tables.private[mark_name(board, voter, contest)] for contest in cast}
    return {contest: letter for (contest, _), (letter, _) in signatures_of(board, marks).items()}


def revoke_proxy(board: Context, giver: str, now: int, *, by_organiser: bool = False) -> None:
    """Give an elector back the ballots that their holder has not cast (PRX-3)."""

    def revoke(state: State, proxies: Proxies) -> Proxies:
        is_open = state.stage == "vote" and now < board.election_at(state).timetable.grace_ends
        return after_revocation(
            proxies,
            giver,
            has_note=bool(board.secret.election.manifest.issuer),
            is_opened=state.is_opened,
            is_closed=state.is_opened and not is_open,
            voted=[contest for contest, is_cast in marks_of(board, giver).items() if is_cast],
        )

    change_proxies(board, now, revoke, is_logged=by_organiser)


def attendance_note(board: Context, voter: str, contest: str) -> bytes:
    """Return the register's signed note that a voter has voted; raise as `BallotBox.attendance_note` does."""
    place_of(board.secret, voter, contest)
    mark = board.tables.private.get(mark_name(board, voter, contest))
    if mark is None:
        raise not_voted_error(contest)
    board.tables.confirm()  # the cast that wrote the mark may still be waiting for a standby
    note = AttendanceNote.make(contest=contest, voter=voter, minute=int(minute_part(mark)))
    return note.sign(board.election, board.secret.service_keys.register)


def attendance_list(board: Context, names: Mapping[str, str]) -> bytes:
    """Return the list as CSV, given the voters' names by id; raise `StateError` while the vote is open (ATT-11)."""
    note_sheets(board)
    _verify_not_open(board)
    marks = read_marks(board)
    _verify_not_open(board)  # it may have opened meanwhile
    manifest = board.secret.election.manifest
    lines = in_list_order(
        manifest, signed_lines(board, marks, roll_of(board.secret).lines(minutes_of(marks), names))
    )
    return write_attendance_list(with_holders(manifest, lines, current_proxies(board)))


def with_holders(election: Election, lines: list[AttendanceLine], proxies: Proxies) -> list[AttendanceLine]:
    """With paper voting, name who casts each ballot by proxy: the polling station must know."""
    if not (election.paper and proxies):
        return lines
    return [replace(line, holder=holder_of(proxies, line.voter, line.contest) or "") for line in lines]


def _verify_not_open(board: Context) -> None:
    state = board.tables.state()
    is_open = state.stage == "vote" or (state.stage == "close" and not state.sheets)
    if is_open and not read_abandonment(board, state):  # which follows the last ballot
        raise export_while_open_error()
