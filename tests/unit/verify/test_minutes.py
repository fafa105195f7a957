# SPDX-License-Identifier: GPL-3.0-or-later
"""The minutes must match the record in every field."""

from __future__ import annotations

import pytest

from evote._core.record import paths
from evote._core.record.minutes import Minutes, Ratio
from evote._core.record.tally import SeatsRecord
from support.simulator import CLOSES, OPENS, World, in_memory, small_world


@pytest.fixture(scope="module")
def finished() -> World:
    votes = {"one-all": ["a", "a", "b", "blank"], "two-x": ["a"], "two-y": ["blank"]}
    world = small_world(in_memory(), votes=votes)
    world.amend(world.amendment("lost"))
    world.close()
    world.tally()
    return world


def test_minutes_fields_match_election_record(finished) -> None:
    election = finished.election
    minutes = finished.record.read(paths.minutes_path("one"), Minutes)
    assert (minutes.mode, minutes.opened, minutes.closed) == ("TEST", OPENS, CLOSES)
    assert (minutes.registered, minutes.voters, minutes.weight) == (6, 4, 4)
    assert minutes.participation == Ratio.make(numerator=4, denominator=6)
    assert minutes.quotient == Ratio.make(numerator=3, denominator=5)
    assert [(one.list, one.share.numerator, one.share.denominator) for one in minutes.shares] == [
        ("a", 2, 3),
        ("b", 1, 3),
        ("c", 0, 3),
    ]
    assert [cell.voters for cell in minutes.turnout] == [4]
    assert minutes.outcome == finished.record.read(paths.seats_path("one"), SeatsRecord)
    assert (minutes.manifest, minutes.keys) == (election.manifest.digest(), election.keys.digest())
    assert [(one.what, one.number, one.reason) for one in minutes.incidents] == [("reference-key", 1, "why")]
    assert [one.trustee for one in minutes.key_holders] == ["garnier", "moreau", "roux"]


@pytest.mark.parametrize(
    "change",
    [
        {"mode": "REAL"},
        {"registered": 7},
        {"voters": 3},
        {"participation": Ratio.make(numerator=2, denominator=3)},
        {"quotient": Ratio.make(numerator=3, denominator=4)},
        {"shares": ()},
        {"incidents": ()},
        {"key_holders": ()},
        {"keys": b"k" * 32},
        {"title": "Another contest"},
        {"turnout": None},
    ],
    ids=lambda one: next(iter(one)),
)
def test_minutes_differing_from_record_fail_audit(finished, change) -> None:
    world = finished.copy(in_memory())
    name = paths.minutes_path("one")
    minutes = world.record.read(name, Minutes)
    if change == {"turnout": None}:
        change = {"turnout": (minutes.turnout[0].replace(voters=5),)}
    world.record.write(name, minutes.replace(**change))
    report = world.audit()
    assert {one.check for one in report.failures} == {"MIN-1", "MIN-2", "END-2"}
    assert finished.audit().verified
