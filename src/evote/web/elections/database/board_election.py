# SPDX-License-Identifier: GPL-3.0-or-later
# ruff: noqa: D102 - `ShownElection` documents them
"""A vote that a board runs, as its pages and its web API see it."""

from __future__ import annotations

import hmac
from collections.abc import Mapping
from contextlib import suppress
from functools import cached_property
from typing import TYPE_CHECKING, Final

from evote._core.record.ballot_reference import Receipt
from evote.board.alerts import AlertKind
from evote.board.api import context_of
from evote.board.grace import connect_voter
from evote.board.proxies import Proxies
from evote.errors import EvoteError, InvalidBallot, ParameterError, StateError
from evote.office.box.attendance_and_turnout import VoterStatus
from evote.office.box.election_phase import Phase
from evote.office.remote.saved_problems import JobProblems
from evote.web._board.box import BoardBox
from evote.web._hosting.integrity.problems import box_problem
from evote.web._hosting.page_memo import once_per_page
from evote.web._hosting.screens.restore_notices import RestoreState
from evote.web.arrival import arrival_time
from evote.web.elections.database.job_rows import save_problems
from evote.web.elections.database.near_misses import NearMisses
from evote.web.elections.database.sealed import DatabaseElection

if TYPE_CHECKING:
    from evote.web.elections.database.on_board import OnBoard

BOX_ALERTS: Final = "box"
"""The name under which a cast saves a problem. It stands until the next integrity check."""


class _WatchedBox(BoardBox):
    """Tells the organiser of a copied ballot. It is no event, so nobody can fill the log with copies (BOX-13)."""

    def __init__(self, stage: OnBoard) -> None:
        super().__init__(stage.board)
        self._rows = stage.rows

    def cast(
        self, voter: str, ballot: bytes, /, *, holder: str | None = None, signature: bytes = b""
    ) -> Receipt:
        try:
            return super().cast(voter, ballot, holder=holder, signature=signature)
        except InvalidBallot as error:
            if error.check == "BAL-4":
                with suppress(EvoteError):  # the voter gets the refusal in any case
                    save_problems(self._rows, BOX_ALERTS, JobProblems((box_problem(AlertKind.COPY_REFUSED),)))
            raise


class BoardElection(DatabaseElection):
    """The vote under one seal."""

    is_purged = False
    _box: BoardBox

    def __init__(self, stage: OnBoard) -> None:
        super().__init__(stage, _WatchedBox(stage))
        self._board, self._organiser = stage.board, stage.organiser
        self._tables = context_of(stage.board).tables
        self._near_misses = NearMisses(stage.rows, lambda: stage.names)

    @cached_property
    def _secret(self) -> bytes:
        return hmac.digest(self._stage.rows.key.secret, b"evote.web.Elections", "sha256")

    @property
    def names(self) -> Mapping[str, str]:
        return self._stage.names

    def note_visit(self, voter: str) -> None:
        self._near_misses.note(voter)
        board = context_of(self._board)
        if self.manifest.early_closing and voter in self.names:
            with suppress(EvoteError):  # they can still vote
                connect_voter(board, voter, int(arrival_time()))

    @property
    @once_per_page
    def all_proxies(self) -> Proxies:
        return self._box.proxies()

    def read_status(self, voter: str) -> dict[str, VoterStatus]:
        return self._box.read_status(voter, is_in_grace=self.phase == Phase.GRACE)

    def status_of_giver(self, giver: str) -> dict[str, VoterStatus]:
        return {
            one: state for one, state in self.read_status(giver).items() if self.contest(one).has_candidates
        }

    def revoke_proxy(self, giver: str) -> None:
        with suppress(ParameterError, StateError):  # pressed twice, or too late
            self._box.revoke_proxy(giver)

    def _abandonment(self) -> str:
        return self._organiser.abandonment()

    @property
    def is_opening_held(self) -> bool:
        return self._organiser.is_opening_held()

    @property
    @once_per_page
    def restore_state(self) -> RestoreState:
        state = self._tables.state()
        if state.is_cancel_only:
            return "stopped"
        if state.is_interrupted:
            return "halted"
        return "continued" if self._organiser.last_loss() else ""

    @property
    def is_held_up(self) -> bool:
        return self._tables.state().is_held
