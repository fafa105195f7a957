# SPDX-License-Identifier: GPL-3.0-or-later
"""What one participant may read from and post to a board.

Spec: BBD-10, RMT-7, RMT-17, RMT-19
"""

from __future__ import annotations

from collections.abc import Callable, Iterator
from contextlib import contextmanager, nullcontext
from dataclasses import dataclass, field
from typing import Any, BinaryIO, Final, NoReturn

from evote._core.record.key_share import ShareCheck
from evote.board.api import Board, context_of
from evote.board.destruction import DESTROYED, has_destroyed
from evote.board.erasable_keys import encrypted_rows
from evote.board.last_signatures import end_log
from evote.board.links import receive_file
from evote.board.notes import read_notes
from evote.board.remarks import set_remarks
from evote.board.state import State
from evote.board.stored_shares import CHECKED, read_share_file, receive_check, share_row
from evote.errors import CouldNotCheck, EvoteError, StateError
from evote.languages import Language, using_zone
from evote.office.archive.hold import KEEP_SHARES, hold_in
from evote.office.remote import stored_shares
from evote.office.remote.refusal import absent, forbidden, judging, verify_check_not_ahead
from evote.office.remote.snapshot import Participant
from evote.web._board.attendance import ReadNames, export_list
from evote.web._board.files import BoardFiles
from evote.web._board.request_scheduler import RequestScheduler, board_time, serve_pass
from evote.web._board.state import describe_state

_OWN_FAULTS: Final = ("ANS-4", "BBD-1", "BBD-2", "BRD-18")
"""The rules that the tables or their wiring can break, whatever a trustee posts."""


@contextmanager
def _judging() -> Iterator[None]:
    with judging():
        try:
            yield
        except EvoteError as error:
            # No verdict on the trustee's file, which their tool would set aside.
            if error.check in _OWN_FAULTS:
                raise CouldNotCheck(error.phrase, check=error.check) from None
            raise


@dataclass(frozen=True, slots=True)
class BoardSeat:
    """The `ServedSeat` of a board. Every argument is untrusted."""

    participant: Participant
    _board: Board = field(repr=False)
    _scheduler: RequestScheduler = field(repr=False)
    _files: BoardFiles = field(repr=False)
    _zone: str = field(repr=False)
    _read_names: ReadNames = field(repr=False)

    def _require_role(self, *roles: str) -> None:
        if self.participant.role not in roles:
            raise forbidden()

    def state(self, language: Language = "en") -> dict[str, Any]:
        """Return the election's stage and this participant's duties."""
        self._scheduler.catch_up(self._board)
        board, has_failed = context_of(self._board), bool(self._scheduler.failure)
        return board.tables.reading(
            lambda state: describe_state(
                board, state, self.participant, language, zone=self._zone, has_failed=has_failed
            )
        )

    def files(self) -> dict[str, tuple[int, str]]:
        """Return the size and tag of every file that trustees may read."""
        self._require_role("trustee", "station")
        return self._files.listing()

    def open_file(self, name: str) -> BinaryIO:
        """Open one of `files`."""
        self._require_role("trustee", "station")
        file = self._files.open(name)
        if file is None:
            raise absent()
        return file

    def read_minutes(self, language: Language = "en", *, draft: bool = False) -> bytes:
        """Return the final minutes, or the draft that awaits signatures."""
        self._require_role("trustee", "station")
        with using_zone(self._zone) if self._zone else nullcontext():
            return self._files.minutes(language, draft=draft)

    def export_attendance(self) -> bytes:
        """Return the committee's secret list, for a paper vote's sheets or to check the voters' signatures."""
        self._require_role("trustee", "station")
        with _judging():
            return export_list(context_of(self._board), self._read_names, self.participant.id)

    def post_file(self, name: str, data: bytes, *, trustee: str = "") -> None:
        """Verify and store a file of this trustee's own; the station names any trustee."""
        trustee = trustee or self.participant.id
        self._require_role("trustee" if trustee == self.participant.id else "station")
        board = context_of(self._board)
        if all(trustee != one.id for one in board.secret.election.keys.trustees):
            raise absent()

        def receive(state: State) -> None:
            if name == DESTROYED and hold_in(board.tables.private):  # it would erase the stored share
                raise StateError(KEEP_SHARES, check="ARC-5")
            if name == CHECKED:
                verify_check_not_ahead(check := ShareCheck.from_bytes(data), board_time(board))
                receive_check(board, state, trustee, check)
            else:
                receive_file(board, state, trustee, name, data)

        self._post(receive)
        if name.startswith("sign-amend-"):
            # Before the trustee is told that it has arrived: an amendment lapses unless it is in force in time.
            if board.tables.state().amending:
                serve_pass(self._board)
            self._post(receive)  # refuses if it has lapsed

    def read_share(self, keys: str = "") -> bytes:
        """Return this trustee's stored share file. A board has none of another key than its own."""
        self._require_role("trustee")
        board = context_of(self._board)
        data = read_share_file(board, self.participant.id)
        if data is None or keys not in ("", board.secret.election.keys.digest().hex()):
            raise stored_shares.none_stored()
        return data

    def store_share(self, data: bytes) -> None:
        """Store this trustee's share file (KEY-9), unless there is one, which a stolen token could destroy."""
        self._require_role("trustee")
        board, trustee = context_of(self._board), self.participant.id
        file = stored_shares.parse_own_share(data, trustee)
        with board.tables.locked():
            if (stored := read_share_file(board, trustee)) == data:
                return
            if not read_notes(board).stores_shares or has_destroyed(board, trustee):
                raise stored_shares.not_kept()
            if file.header.keys != board.secret.election.keys.digest():
                raise stored_shares.of_another_key()
            if stored is not None:
                raise stored_shares.another_stored()
            board.tables.write(private=encrypted_rows(board, share_row(trustee), data))

    def post_remarks(self, text: str) -> None:
        """Add the new lines of this text to the minutes. The station's are the committee's, and bear no name."""
        self._require_role("trustee", "station")
        board, author = context_of(self._board), self.participant
        self._post(lambda state: set_remarks(board, state, author.id, author.name, text))

    def end_log(self) -> None:
        """As the chair or the station, end the log without waiting for those who have not signed the minutes."""
        if not self.participant.chair:
            self._require_role("station")
        self._post(lambda state: end_log(context_of(self._board), state))

    def _post(self, step: Callable[[State], None]) -> None:
        with _judging():
            context_of(self._board).tables.retrying(step)

    def _absent(self, *_: object, **__: object) -> NoReturn:
        raise absent()

    # A board holds no key meeting.
    post_key = _absent
    invitation = restart_attempt = senders = read_message = post_message = _absent
