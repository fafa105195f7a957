# SPDX-License-Identifier: GPL-3.0-or-later
"""Who has voted on a board: the marks, a voter's signed note, and the attendance list. All of it is secret.

Spec: ATT-7, ATT-11, ATT-12, BBD-3
"""

from __future__ import annotations

from collections.abc import Mapping

from evote._core.protocol.casting_rules import export_while_open_error, not_voted_error
from evote._core.record.attendance import AttendanceNote
from evote._core.record.attendance_list import in_list_order, write_attendance_list
from evote.board.casting import mark_name
from evote.board.context import Context
from evote.board.tables import VOTED
from evote.keys.sealed_election import place_of, roll_of


def voted(board: Context) -> Mapping[tuple[str, str], int]:
    """Return the minute of each vote, by contest and voter. It takes a keyed hash for each line of the roll."""
    # The rows are read in the order of their names: the roll's order would tell the database whose each mark is.
    marks = board.tables.private.rows(VOTED)
    minutes = {}
    for voter, contest in board.secret.slots:
        if mark := marks.get(mark_name(board, voter, contest)):
            minutes[contest, voter] = int(mark)
    return minutes


def attendance_note(board: Context, voter: str, contest: str) -> bytes:
    """Return the register's signed note that a voter has voted; raise as `BallotBox.attendance_note` does."""
    place_of(board.secret, voter, contest)
    mark = board.tables.private.get(mark_name(board, voter, contest))
    if mark is None:
        raise not_voted_error(contest)
    board.tables.confirm()  # the cast that wrote the mark may still be waiting for a standby
    note = AttendanceNote.make(contest=contest, voter=voter, minute=int(mark))
    return note.sign(board.election, board.secret.service_keys.register)


def attendance_list(board: Context, names: Mapping[str, str]) -> bytes:
    """Return the list as CSV, given the voters' names by id; raise `StateError` while the vote is open (ATT-11)."""
    _verify_not_open(board)
    minutes = voted(board)
    _verify_not_open(board)  # it may have opened meanwhile
    lines = roll_of(board.secret).lines(minutes, names)
    return write_attendance_list(in_list_order(board.secret.election.manifest, lines))


def _verify_not_open(board: Context) -> None:
    if board.tables.state().stage in ("vote", "close"):
        raise export_while_open_error()
