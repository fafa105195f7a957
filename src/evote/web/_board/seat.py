# SPDX-License-Identifier: GPL-3.0-or-later
"""What one trustee may read from and post to a board.

Spec: BBD-10, RMT-17, RMT-19
"""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass, field
from typing import Any, BinaryIO, Final, NoReturn

from evote.board.api import Board, context_of
from evote.board.last_signatures import end_log
from evote.board.links import receive_file
from evote.board.remarks import set_remarks
from evote.board.tables import State
from evote.errors import CouldNotCheck, EvoteError
from evote.languages import Language
from evote.office.remote.refusal import absent, forbidden, judging
from evote.record.keys import TrusteeRecord
from evote.web._board.clock import RequestClock, serve_pass
from evote.web._board.files import BoardFiles
from evote.web._board.state import describe_state, is_chair

_OWN_FAULTS: Final = ("ANS-4", "BBD-1", "BBD-2", "BRD-18")
"""The rules that the tables or their wiring can break, whatever a trustee posts."""


@dataclass(frozen=True, slots=True)
class BoardSeat:
    """The `ServedSeat` of a board. Every argument is untrusted."""

    participant: TrusteeRecord
    _board: Board = field(repr=False)
    _clock: RequestClock = field(repr=False)
    _files: BoardFiles = field(repr=False)

    def state(self, language: Language = "en") -> dict[str, Any]:
        """Return the election's stage and this trustee's duties."""
        self._clock.catch_up(self._board)
        board = context_of(self._board)
        # If a step comes between two of its reads, this raises, and the route calls it again.
        return describe_state(board, board.tables.state(), self.participant, self._clock, language)

    def files(self) -> dict[str, tuple[int, str]]:
        """Return the size and tag of every file that trustees may read."""
        return self._files.listing()

    def open_file(self, name: str) -> BinaryIO:
        """Open one of `files`."""
        file = self._files.open(name)
        if file is None:
            raise absent()
        return file

    def read_minutes(self, language: Language = "en", *, draft: bool = False) -> bytes:
        """Return the final minutes, or the draft that awaits signatures."""
        return self._files.minutes(language, draft=draft)

    def post_file(self, name: str, data: bytes, *, trustee: str = "") -> None:
        """Verify and store a file of this trustee's own."""
        if trustee not in ("", self.participant.id):
            raise forbidden()
        board = context_of(self._board)

        def receive(state: State) -> None:
            receive_file(board, state, self.participant.id, name, data)

        self._post(receive)
        if name.startswith("sign-amend-"):
            # Before the trustee is told that it has arrived: an extension lapses unless it is in force in time.
            state = board.tables.state()
            if state.stage == "vote" and state.pending:
                serve_pass(self._board)
            self._post(receive)  # refuses if it has lapsed

    def post_remarks(self, text: str) -> None:
        """Add the new lines of this text to the minutes."""
        board = context_of(self._board)
        self._post(lambda state: set_remarks(board, state, self.participant, text))

    def end_log(self) -> None:
        """As the chair, end the log without waiting for those who have not signed the minutes."""
        board = context_of(self._board)
        if not is_chair(board, self.participant):
            raise forbidden()
        self._post(lambda state: end_log(board, state))

    def _post(self, step: Callable[[State], None]) -> None:
        with judging():
            try:
                context_of(self._board).tables.retrying(step)
            except EvoteError as error:
                if (
                    error.check in _OWN_FAULTS
                ):  # no verdict on the trustee's file, which their tool would set aside
                    raise CouldNotCheck(error.phrase, check=error.check) from None
                raise

    def _absent(self, *_: object, **__: object) -> NoReturn:
        raise absent()

    # A board keeps no share files, has no voting codes, and holds no key meeting.
    read_share = store_share = post_key = export_attendance = _absent
    invitation = restart_attempt = senders = read_message = post_message = _absent
