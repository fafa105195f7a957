# SPDX-License-Identifier: GPL-3.0-or-later
"""A site on SQLite whose votes are organised from the command line. Its clock is the machine's, which a test moves."""

from __future__ import annotations

import secrets
from datetime import UTC, datetime
from pathlib import Path

import pytest
from click.testing import CliRunner

from evote import Choice, Contest, Draft, KeyPolicy, Office, encrypt_ballot
from evote.cli import main
from evote.manifest import real_draft
from evote.testing.simulated_trustees import SimulatedTrustees
from evote.web import Elections, Vote
from evote.web.elections.database.on_board import OnBoard
from support.hosted import CLOSES, OPENS, START, TRUSTEES, hosted_draft
from support.known_primes import known_primes

SITE = "https://example.org/votes"
URL = f"{SITE}/agm"


def refused(*arguments: object) -> str:
    """Run a command that must fail without a traceback, and return what it printed, on one line."""
    result = CliRunner().invoke(main, list(map(str, arguments)), catch_exceptions=False)
    assert result.exit_code, result.output
    return " ".join(result.output.split())


class Site:
    def __init__(self, root: Path, machine) -> None:
        self.path, self.file, self._machine = root / "agm", root / "votes.db", machine
        address, key = f"sqlite:///{self.file}", secrets.token_hex(32)
        self.environment = {"EVOTE_DATABASE": address, "EVOTE_KEY": key}
        self.votes = Elections(address, key=key, url=SITE, sign_in="/")
        self._trustees = SimulatedTrustees(root / "trustees")

    @property
    def vote(self) -> Vote:
        return self.votes["agm"]

    def folder(self, policy: KeyPolicy | None = None) -> Path:
        """Make a folder without a key, a week before its vote."""
        self.move_to(START)
        office = Office.create(self.path, hosted_draft(policy))
        office.import_roll([{"voter_id": str(number), "name": f"Voter {number}"} for number in range(1, 9)])
        return self.path

    def real_draft(self) -> Draft:
        return real_draft(
            Contest.of_lists("Council", {"Together": ["First", "Second"]}, seats=1),
            title="Meeting",
            origin="vote.example.org/council",
            opens=datetime.fromtimestamp(OPENS, UTC),
            closes=datetime.fromtimestamp(CLOSES, UTC),
            policy=KeyPolicy.of(TRUSTEES, threshold=2),
            minimum=5,
        )

    def move_to(self, now: float) -> None:
        self._machine.move_to(now, tick=False)
        self._now = now

    def play(self, until=lambda status: False) -> None:
        """Run the scheduler, and have the trustees do what awaits them."""
        with known_primes("toy-512"):
            while True:
                self.votes.tick()
                stage = self.votes._votes.stage("agm")
                if until(status := stage.status()):
                    return
                if isinstance(stage, OnBoard):
                    has_acted = self._trustees.act_on_board(stage.board, status, self._now)
                else:
                    has_acted = stage.prepare(self._trustees.act)
                if not has_acted:
                    return

    def open(self) -> None:
        self.play()
        self.move_to(OPENS)
        self.play()

    def cast(self, *lists: str) -> None:
        board = self.votes._votes.stage("agm").board
        for number, name in enumerate(lists, 1):
            ballot = encrypt_ballot(
                board.election, board.slot(str(number), "council", self._now), Choice.list(name)
            )
            board.cast(str(number), ballot.to_bytes(), self._now)


@pytest.fixture
def site(tmp_path, monkeypatch, time_machine) -> Site:
    found = Site(tmp_path, time_machine)
    for name, value in found.environment.items():
        monkeypatch.setenv(name, value)
    return found
