# SPDX-License-Identifier: GPL-3.0-or-later
"""A folder and a board behind one interface, for the rule on gaps. The fixture `as_if_real` lets toy keys meet it."""

from __future__ import annotations

import json
import shutil
from pathlib import Path

import pytest

from evote import Choice, KeyPolicy, encrypt_ballot, verify
from evote.storage import read_files
from support import board_election
from support.board_election import BoardElection, make_draft
from support.embedded import Host
from support.hosted import OPENS, START, hosted_draft

MINUTE, HOUR, YEAR = 60, 3600, 365 * 86_400
VOTERS = [str(number) for number in range(12)]
LOSS = "ballots may have been lost"


@pytest.fixture
def as_if_real(monkeypatch) -> None:
    monkeypatch.setattr("evote._core.protocol.gaps._MODES", ("REAL", "TEST"))


class FolderVote:
    """A vote of `Elections` that lasts three hours, and publishes after one and after two."""

    def __init__(self, root: Path, **options) -> None:
        self.root, self.told, self.opens, self._options = root, [], OPENS, options
        self._start()
        draft = hosted_draft(KeyPolicy.server_held("The club"))
        hours = draft.timetable.replace(closes=OPENS + 3 * HOUR, grace_ends=OPENS + 3 * HOUR + 5 * MINUTE)
        times = draft.publication.replace(times=(OPENS + HOUR, OPENS + 2 * HOUR))
        self.host.open(
            "agm",
            draft.replace(timetable=hours, publication=times, languages=["en"]),
            dict.fromkeys(VOTERS, ""),
        )

    def _start(self) -> None:
        self.host = Host(self.root / "votes", notify=self.told.append, languages=["en"], **self._options)
        self.host.clock.now = START

    def stop(self) -> None:
        self.host.votes._votes.sealed_votes._cache.close_idle(lambda _: False, idle_seconds=0)

    @property
    def vote(self):
        return self.host.votes["agm"]

    @property
    def closes(self) -> int:
        return int(self.vote.closes.timestamp())

    def tick(self, now: int) -> str:
        self.host.at(now)
        status = self.vote.status()
        if any(alert.kind == "gap" for alert in status.alerts):
            return "gap"
        return "voters" if status.stage == "voting" else status.stage

    def cast(self, voter: str, now: int):
        self.host.clock.now = now
        box = self.host.votes.box("agm")
        return box.cast(
            voter, encrypt_ballot(box.public, box.slot(voter, "council"), Choice.list("together")).to_bytes()
        )

    def extend(self, closes: int, now: int) -> None:
        self.host.clock.now = now
        self.vote.extend_vote(closes, reason="A power cut.")

    def answer(self, now: int, *, reason="An outage.", restored: bool) -> None:
        self.host.clock.now = now
        self.vote.continue_vote(reason=reason, restored=restored)

    def save(self) -> None:
        shutil.rmtree(self.root / "saved", ignore_errors=True)
        shutil.copytree(self.root / "votes", self.root / "saved")

    def restore(self) -> None:
        self.stop()
        shutil.rmtree(self.root / "votes")
        shutil.copytree(self.root / "saved", self.root / "votes")
        self._start()

    def restore_backup(self, now: int) -> str:
        self.stop()
        shutil.rmtree(self.root / "votes")
        self._start()
        self.host.clock.now = now
        return self.host.votes.restore("agm")

    def record(self) -> dict[str, bytes]:
        return read_files(self.vote.office.folder / "record")

    def look_up(self, receipt, now: int) -> str:
        election = self.vote.office.election.id
        return verify.check_reference(self.record(), receipt.reference, now, election=election).presence


class BoardVote:
    """The same on a board, whose trustees answer at once."""

    def __init__(self, root: Path) -> None:
        self.opens = opens = board_election.OPENS
        draft = make_draft(times=(opens + HOUR, opens + 2 * HOUR), languages=["en"])
        hours = draft.timetable.replace(closes=opens + 3 * HOUR, grace_ends=opens + 3 * HOUR)
        self.election = BoardElection.opened(draft.replace(timetable=hours), VOTERS)

    def stop(self) -> None:
        pass

    @property
    def closes(self) -> int:
        return self.election.board.election.timetable.closes

    def tick(self, now: int) -> str:
        return self.election.ask_trustees(now)

    def cast(self, voter: str, now: int):
        return self.election.cast(voter, now=now)

    def extend(self, closes: int, now: int) -> None:
        self.election.board.extend_vote(closes, now, reason="A power cut.")
        self.election.ask_trustees(now)

    def answer(self, now: int, *, reason="An outage.", restored: bool) -> None:
        self.election.board.continue_vote(now, reason=reason, restored=restored)

    def save(self) -> None:
        self._saved = self.election.backup()

    def restore(self) -> None:
        """The trustees are new too. Those who remembered would be a second guard."""
        election = self.election
        election.use({name: dict(rows) for name, rows in self._saved.items()})
        election.trustees = [
            board_election.TrusteeDevice(election.shares[name]) for name in ("chair", "clerk")
        ]

    def record(self) -> dict[str, bytes]:
        return dict(self.election.board.record.items())

    def look_up(self, receipt, now: int) -> str:
        return self.election.look_up(receipt, now).presence


def remarks_of(vote) -> str:
    return json.loads(vote.record()["minutes.json"])["remarks"]


def run(vote, start: int, end: int) -> str:
    """Let a scheduler that is just often enough pass from one time to another."""
    return [vote.tick(now) for now in (*range(start, end, 14 * MINUTE), end)][-1]
