# SPDX-License-Identifier: GPL-3.0-or-later
"""The small election in either ballot box, behind the same few methods."""

from __future__ import annotations

from copy import copy

from evote import Choice, EncryptedBallot, Receipt, TrusteeDevice, encrypt_ballot, verify
from evote._core.record import paths
from evote._core.record.signed_acts import Closing
from evote.office.readers.roll.reading import parse_roll
from support import small_election
from support.board_election import BoardElection
from support.simulator import LAWFUL
from support.small_election import CLOSES, OPENS, ROLL, World


class EitherBox:
    """What tests do with a box. They set `now`."""

    now: float = OPENS + 60

    @property
    def last(self) -> int:
        """The last time of publication, which is the end of any grace period."""
        return self.election.timetable.grace_ends

    def encrypt(self, voter: str, contest: str, choice: str = "blank") -> EncryptedBallot:
        return encrypt_ballot(self.election, self.slot(voter, contest), Choice(choice))

    def vote(self, voter: str, contest: str) -> Receipt:
        return self.cast(voter, self.encrypt(voter, contest).to_bytes())

    def look_up(self, receipt: Receipt):
        return verify.check_reference(self.files(), receipt.reference, self.now, election=self.election.id)


class OfficeBox(EitherBox):
    def __init__(self, world: World) -> None:
        self._world = world
        world.clock = lambda: self.now
        self._box = world.enter()
        self.election, self.slot, self.cast, self.files = (
            self._box.public,
            self._box.slot,
            self._box.cast,
            world.files,
        )

    def has_voted(self, voter: str, contest: str) -> bool:
        return self._box.status(voter)[contest] == "voted"

    def publish(self) -> None:
        self._box.publish()

    def close(self) -> Closing:
        return self._box.close_vote()

    def restarted(self) -> OfficeBox:
        other = OfficeBox(self._world)
        other.now = self.now
        return other


class BoardBox(EitherBox):
    def __init__(self, vote: BoardElection) -> None:
        self._vote, board = vote, vote.board
        self.election, self.slot, self.has_voted = board.election, board.slot, board.has_voted

    def cast(self, voter: str, data: bytes) -> Receipt:
        return self._vote.board.cast(voter, data, self.now)

    def files(self) -> dict[str, bytes]:
        return dict(self._vote.board.record)

    def publish(self) -> None:
        self._vote.board.advance(self.now)

    def close(self) -> Closing:
        self._vote.ask_once(self.now)
        return Closing.from_bytes(self._vote.board.record[paths.CLOSE])

    def restarted(self) -> BoardBox:
        self._vote.use(self._vote.store)
        other = BoardBox(self._vote)
        other.now = self.now
        return other


def open_board() -> BoardElection:
    """Open the small election on a board, which has no grace period."""
    draft = small_election.make_draft()
    draft = draft.replace(timetable=draft.timetable.replace(grace_ends=CLOSES))
    return BoardElection.opened(draft, parse_roll(ROLL.encode(), draft), quorum=LAWFUL)


def copy_of(vote: BoardElection) -> BoardBox:
    other = copy(vote)
    other.use(vote.backup())
    other.trustees = [TrusteeDevice(vote.shares[name]) for name in LAWFUL]
    return BoardBox(other)
