# SPDX-License-Identifier: GPL-3.0-or-later
"""The failure of a hosted board's last pass, as a row, so that every process can show it.

Spec: BBD-16
"""

from __future__ import annotations

from collections.abc import Mapping
from contextlib import suppress
from typing import Final

from evote.board.context import Context
from evote.board.notes import read_notes
from evote.errors import EvoteError

_FAILURE: Final = "failure"
DAMAGE_RULES: Final = ("BOX-4", "ACT-4", "ANS-4")
"""Those under which a pass fails on a ballot that is lost or altered."""


def read_failure(private: Mapping[str, bytes]) -> tuple[str, str] | None:
    """Return the rule and the English text of the failure, unless a pass has succeeded since."""
    if (row := private.get(_FAILURE)) is None:
        return None
    check, _, text = row.decode(errors="replace").partition(" ")
    return check, text


def note_failure(board: Context, error: Exception) -> None:
    """Store why a pass has failed, if an organiser reads this board's status and the tables still answer."""
    # The text of an unforeseen error may hold anything, so only its type is kept.
    failure = ("", type(error).__name__)
    if isinstance(error, EvoteError):
        if error.check == "BBD-11":  # the database does not answer, and the caller would wait for it twice
            return
        failure = (error.check, str(error))
    with suppress(EvoteError):  # the caller reports the first error, which this one must not replace
        if read_notes(board).submitted_at and read_failure(board.tables.private) != failure:
            with board.tables.locked():
                board.tables.write(private={_FAILURE: " ".join(failure).encode(errors="replace")})
                board.on_news()


def clear_failure(board: Context) -> None:
    """Forget the failure, after a pass that has left nothing to do."""
    if _FAILURE in board.tables.private:
        with board.tables.locked():
            board.tables.write(private={_FAILURE: None})
            board.on_news()
