# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

import pytest

from evote._core.record.signed_acts import (
    BallotsHead,
    Closing,
    ContestMinutes,
    ContestTurnout,
    MinutesAct,
    TurnoutCell,
    UnitMarks,
)
from evote.storage.election.acts_awaiting_signatures import CLOSE, MINUTES, ActsFolder
from support.simulator import in_memory

HOUR = 3600


@pytest.mark.e2e
def test_closing_proposal_over_one_megabyte_round_trips() -> None:
    """What the record may hold may wait: a thousand units, two hundred contests over a week of hours."""
    cells = tuple(TurnoutCell.make(start=one * HOUR, end=(one + 1) * HOUR, voters=40) for one in range(168))
    act = Closing.make(
        election=bytes(32),
        time=168 * HOUR,
        early=False,
        signatures=(),
        register_signature=bytes(64),
        ballots=BallotsHead.make(size=1, root=bytes(32)),
        marks=tuple(
            UnitMarks.make(unit=f"unit-{one}", voters=40, weight=40, root=bytes(32)) for one in range(1000)
        ),
        turnout=tuple(ContestTurnout.make(contest=f"contest-{one}", cells=cells) for one in range(200)),
    )
    folder = ActsFolder(in_memory())
    folder.propose(CLOSE, act)
    assert len(act.to_bytes()) > 1 << 20
    assert folder.read_any(CLOSE) == act


def test_minutes_proposal_with_longest_remarks_round_trips() -> None:
    act = MinutesAct.make(
        election=bytes(32),
        time=0,
        minutes=(ContestMinutes.make(contest="one", digest=bytes(32)),),
        remarks="é" * 100_000,
        signatures=(),
    )
    folder = ActsFolder(in_memory())
    folder.propose(MINUTES, act)
    assert folder.read_any(MINUTES) == act
