# SPDX-License-Identifier: GPL-3.0-or-later
"""The committee's list for a board's trustees, who check the voters' keys and signatures with it.

Spec: BBD-28, RMT-17, ATT-11
"""

from __future__ import annotations

from collections.abc import Callable, Mapping

from evote._core.record import paths
from evote.board.attendance import attendance_list
from evote.board.context import Context
from evote.board.state import State
from evote.office.remote.attendance import export_reason
from evote.web._board.request_scheduler import log


def export_list(board: Context, names: Callable[[], Mapping[str, str]], participant: str) -> bytes:
    """Return the secret list as CSV, or raise `ExchangeRefusal`."""

    def read(state: State) -> bytes:
        is_closed = paths.CLOSE in board.tables.record and state.stage != "cancelled"
        is_due = bool(state.election) and (is_closed or not state.is_opened)
        reason = export_reason(board.secret.election.manifest if is_due else None, is_closed=is_closed)
        listed = attendance_list(board, names())
        log.warning("The attendance list was exported by %s: %s", participant, reason)
        return listed

    return board.tables.reading(read)
