# SPDX-License-Identifier: GPL-3.0-or-later
"""The roll of a vote in a database. It is a row of the preparation, and then part of the board's secret."""

from __future__ import annotations

from collections.abc import Container, Iterator

from evote._core.record.ballot import Slot
from evote._core.record.roll import RegisteredVoter
from evote.board.api import context_of
from evote.keys.sealed_election import roll_of
from evote.web.elections.database.on_board import OnBoard
from evote.web.elections.database.preparation import read_roll
from evote.web.elections.database.stage import Stage


def places_of(stage: Stage) -> Iterator[tuple[str, Slot]]:
    """Yield each line of the roll, with its voter's id."""
    if isinstance(stage, OnBoard):
        return ((voter, slot) for (voter, _), slot in roll_of(context_of(stage.board).secret).places.items())
    return ((voter.id, slot) for voter in read_roll(stage.rows) for slot in voter.slots)


def voters_of(stage: Stage, among: Container[str] | None = None) -> list[RegisteredVoter]:
    """Return all voters, or those who have one of these ids."""
    slots: dict[str, list[Slot]] = {}
    for voter, slot in places_of(stage):
        if among is None or voter in among:
            slots.setdefault(voter, []).append(slot)
    return [
        RegisteredVoter(voter, name, tuple(slots[voter]))
        for voter, name in stage.names.items()
        if voter in slots
    ]
