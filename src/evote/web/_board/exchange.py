# SPDX-License-Identifier: GPL-3.0-or-later
"""A `Board` behind the trustees' web API, so that their page, `evote trustee` and `evote sync` work on it.

Spec: BBD-10, RMT-17, RMT-27
"""

from __future__ import annotations

from evote._core.manifest.regime import is_own_copy_advised
from evote.board.api import Board, context_of
from evote.board.context import Context
from evote.board.links import holder_of
from evote.board.notes import read_notes
from evote.languages import zone_by_name
from evote.office.remote.refusal import unknown_link
from evote.web._board.attendance import ReadNames
from evote.web._board.files import BoardFiles
from evote.web._board.request_scheduler import scheduler_of
from evote.web._board.seat import BoardSeat
from evote.web._board.status import participants_of


def uses_own_copy(board: Context) -> bool:
    """Tell whether a link shows only how to save and check the page: as chosen, or else as the mode advises."""
    chosen = read_notes(board).own_copy
    return is_own_copy_advised(board.secret.election.manifest) if chosen is None else chosen


class BoardExchange:
    """The `ServedExchange` of a board. Trustees read times in `zone`, or else in their own."""

    def __init__(self, board: Board, zone: str = "", read_names: ReadNames = lambda: ({}, {})) -> None:
        self._read_names = read_names
        self._board = board
        self._context = context_of(board)
        self._scheduler = scheduler_of(board)
        self._zone = zone and zone_by_name(zone).key
        self._files = BoardFiles(self._context)

    def uses_own_copy(self) -> bool:
        """Tell whether the link shows only how to save and check the page."""
        return uses_own_copy(self._context)

    def identify(self, token: str) -> str:
        """Return the id of the participant who has this untrusted token, or raise `ExchangeRefusal`."""
        if participant := holder_of(self._context, token):
            return participant
        raise unknown_link()

    def seat(self, participant: str) -> BoardSeat:
        """Return the access of a participant who is authenticated."""
        if person := participants_of(self._context).get(participant):
            return BoardSeat(person, self._board, self._scheduler, self._files, self._zone, self._read_names)
        raise unknown_link()

    def advance(self) -> None:
        """Take the steps that a post has made due."""
        self._scheduler.catch_up(self._board, after_post=True)
