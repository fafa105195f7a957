# SPDX-License-Identifier: GPL-3.0-or-later

"""The organiser's side of a board's paper vote, and the list for its polling station.

Spec: BBD-30, PAP-2, PAP-3, PAP-5
"""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime

from evote._core.protocol.paper_count import PaperStatus, paper_hours
from evote._core.record.paper import PaperAct, PaperContest
from evote.board import paper
from evote.board.context import Context
from evote.board.gaps import note_pass
from evote.board.state import State
from evote.languages import hour_in_words
from evote.notices import notice
from evote.office.trustee.paper_sheets import PaperSheets, own_sheets
from evote.phrases import Phrase
from evote.storage.file_location_type import as_location
from evote.verify.paper_text import describe_small_paper_changes
from evote.web._board.attendance import ReadNames, station_lines
from evote.web._board.request_scheduler import board_time
from evote.web._board.row_storage import RowStorage


class BoardPaper:
    """The paper count of a sealed vote."""

    def __init__(self, board: Context, read_names: ReadNames) -> None:
        self._board = board
        self._read_names = read_names

    def paper_status(self) -> PaperStatus:
        board = self._board
        return board.tables.reading(
            lambda state: paper.paper_status(board, state, board_time(board), hour_in_words)
        )

    def paper_warnings(self, contests: Sequence[PaperContest]) -> tuple[Phrase, ...]:
        return self._warnings(self.paper_status(), contests)

    def _warnings(self, status: PaperStatus, contests: Sequence[PaperContest]) -> tuple[Phrase, ...]:
        manifest = self._board.secret.election.manifest
        return tuple(describe_small_paper_changes(manifest, contests, status.entered))

    def paper_sheets(self, roll: bytes | None) -> PaperSheets:
        public = as_location(RowStorage(self._board.tables.public))
        return own_sheets(public, lambda: station_lines(self._board, self._read_names, "office"), roll)

    def enter_paper(
        self,
        contests: Sequence[PaperContest],
        opened: datetime | int | None,
        closed: datetime | int | None,
        reason: str,
    ) -> PaperAct:
        board, hours = self._board, paper_hours(opened, closed)
        note_pass(board, board_time(board))

        def step(state: State) -> tuple[PaperStatus, PaperAct]:
            status = paper.paper_status(board, state, now := board_time(board), hour_in_words)
            act = paper.propose_paper(board, state, status, contests, hours=hours, reason=reason, now=now)
            return status, act

        before, act = board.tables.retrying(step)
        for warning in self._warnings(before, act.contests):
            notice("{text}", text=warning)
        return act

    def withdraw_paper(self) -> None:
        self._board.tables.retrying(lambda state: paper.withdraw_paper(self._board, state))
