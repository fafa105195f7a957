# SPDX-License-Identifier: GPL-3.0-or-later
"""A toy election that is prepared in a folder, and then handed over to a board in two dicts or in a database."""

from __future__ import annotations

from collections.abc import Sequence
from pathlib import Path
from typing import Any
from unittest.mock import patch

from time_machine import TimeMachineFixture

from evote import Board, Choice, SqlBoard, encrypt_ballot, verify
from evote.errors import StateError
from evote.office.remote.host_key import HostKey
from evote.office.trustee.server_answer import answer_as_server
from evote.web import create_trustee_app
from evote.web._board.handover import first_rows
from evote.web._board.organiser import BoardOrganiser
from support.hosted import VOTES, HostedElection
from support.second_verifier import second_report


class _MachineClock:
    """A clock like `HostedElection.clock`, that moves the system's."""

    def __init__(self, machine: TimeMachineFixture, now: float) -> None:
        self._machine = machine
        self.now = now

    @property
    def now(self) -> float:
        return self._now

    @now.setter
    def now(self, now: float) -> None:
        self._now = now
        self._machine.move_to(now, tick=False)

    def __call__(self) -> float:
        return self._now


def prepared(hosted: HostedElection) -> HostedElection:
    """Take an election to where its seal would be proposed."""
    if not hosted.office.draft.policy.is_server_held:
        return hosted.run_until("ready")
    hosted.exchange.submit()
    with patch("evote.office.remote.submission.seal_submitted", side_effect=StateError("Not here.")):
        hosted.exchange.advance()
    return hosted


class HostedBoard(HostedElection):
    """The same trustees with the same links, after the handover. `organiser` is new each time, as in another process."""

    def __init__(self, hosted: HostedElection, machine: TimeMachineFixture, url: str = "") -> None:
        self.__dict__.update(hosted.__dict__)
        self.clock, self.over_http, self._database = _MachineClock(machine, hosted.clock.now), True, url
        self.secret = hosted.office.propose_secret()
        public, private = first_rows(hosted.exchange, self.secret, HostKey.of())
        self._tables = {"public": public, "private": private}
        if url:
            SqlBoard.create(self.secret, url, **self._tables)
        self.board = self.reopened()
        self.app = create_trustee_app(self.board)

    def reopened(self) -> Board:
        board = (
            SqlBoard(self.secret, self._database) if self._database else Board(self.secret, **self._tables)
        )
        board._context.server_trustee = answer_as_server
        return board

    @property
    def organiser(self) -> BoardOrganiser:
        return BoardOrganiser(self.reopened(), "Europe/Paris")

    @property
    def stage(self) -> str:
        return self.organiser.status().stage

    def remark(self, participant: str, text: str) -> None:
        self.client(participant).post("remarks", json={"text": text}).raise_for_status()

    def alerts(self) -> list[str]:
        return [alert.kind for alert in self.organiser.status().alerts]

    def rows(self, prefix: str) -> list[str]:
        return self.board._context.tables.private.names(prefix)

    def at(self, now: float) -> Any:
        self.clock.now = now
        return self.board.advance(now)

    def token(self, participant: str) -> str:
        if participant not in self._tokens:
            self._tokens[participant] = self.organiser.issue_token(participant)
        return self._tokens[participant]

    def cast(
        self, votes: Sequence[str | Choice] = VOTES, *, first: int = 1, contest: str = "council"
    ) -> None:
        for number, vote in enumerate(votes, first):
            slot = self.board.slot(str(number), contest, self.clock())
            ballot = encrypt_ballot(self.board.election, slot, Choice.list(vote))
            self.board.cast(str(number), ballot.to_bytes(), self.clock())

    def play(self, *trustees: str, steps: Sequence[str] = ("sign", "decrypt", "check", "end")) -> bool:
        """Let each trustee do their first duty among `steps`."""
        has_acted = False
        for trustee in trustees:
            self.seat(trustee).state()
            for duty in [one for one in self.organiser.status().duties[trustee] if one.step in steps][:1]:
                self.do(trustee, duty)
                has_acted = True
        self.at(self.clock())
        return has_acted

    def run_until(self, stage: str, *, votes: Sequence[str | Choice] = VOTES, **_: Any) -> HostedBoard:
        """Act as two trustees, the scheduler and the voters, until a stage is reached."""
        for _round in range(20):
            self.at(self.clock())
            if (status := self.organiser.status()).stage == stage:
                return self
            if status.stage == "scheduled":
                self.clock.now = self.board.election.timetable.opens
            elif status.stage == "voting":
                self.cast(votes)
                self.clock.now = self.board.election.timetable.grace_ends
            else:
                assert self.play("alice", "bruno"), status
        raise AssertionError(status)

    def verified(self, folder: Path, until: str = "end") -> Any:
        """Return the report on the record, which the second verifier accepts too."""
        for name, data in self.board.record.items():
            (folder / name).parent.mkdir(parents=True, exist_ok=True)
            (folder / name).write_bytes(data)
        assert not second_report(folder, until).findings
        report = verify.audit_record(folder, election=self.board.election.id, until=until)
        assert not report.failures
        assert until != "end" or report.stage == "end"
        return report
