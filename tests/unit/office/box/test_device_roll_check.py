# SPDX-License-Identifier: GPL-3.0-or-later
"""WGT-4: a voter's device encrypts only for that voter's entry in the sealed roll."""

from __future__ import annotations

import dataclasses
from pathlib import Path

import pytest

from evote._core.record.ballot import Slot
from evote.ballot import Choice, encrypt_ballot
from evote.errors import VerificationError
from evote.office.setup.sealing import seal_election
from support.honest_server import ROLL, enter, set_up
from support.small_election import World


def refused(box, slot: Slot) -> str:
    with pytest.raises(VerificationError) as caught:
        encrypt_ballot(box.public, slot, Choice.blank())
    return caught.value.check


def test_device_encrypts_only_for_voters_own_sealed_roll_entry(world: World) -> None:
    box = world.enter()
    own, heavy = box.slot("ada-lovelace", "council"), box.slot("bea", "council")
    assert (own.voter, own.weight, heavy.weight) == ("ada-lovelace", 1, 3)
    assert encrypt_ballot(box.public, own, Choice.blank()).ballot.weight == 1

    exchanged = dataclasses.replace(own, weight=heavy.weight)  # of the roll, and not of this voter
    moved = dataclasses.replace(own, unit="council-south", section="south")
    nobody = dataclasses.replace(own, voter="", salt="", roll_path=())
    in_the_name = dataclasses.replace(heavy, voter=own.voter)
    for slot in (exchanged, moved, nobody, in_the_name):
        assert refused(box, slot) == "WGT-4"


def test_device_requires_roll_proof_when_contest_has_several_units(tmp_path: Path) -> None:
    """A service that does not show the place could name a unit of its choice, though all weigh the same."""
    roll = ROLL.replace("two:y:3", "two:y")
    with enter(set_up(tmp_path / "election", roll=roll)) as box:
        seal_election(tmp_path / "election")
        assert refused(box, Slot("two", "y", "two-y", 1)) == "WGT-4"
        assert encrypt_ballot(box.public, Slot("one", "all", "one-all", 1), Choice.blank()).ballot.weight == 1


@pytest.mark.parametrize(
    "change",
    [
        {"salt": "QR"},
        {"salt": ""},
        {"key": "AA"},  # this election has no voting codes
        {"place": -1},
        {"place": 1 << 70},
        {"roll_path": ("AA",)},
        {"voter": "x" * 9999},
    ],
)
def test_device_rejects_malformed_roll_proof(world: World, change) -> None:
    box = world.enter()
    assert refused(box, dataclasses.replace(box.slot("bea", "council"), **change)) == "WGT-4"


def test_repr_of_voter_ballot_parameters_hides_voter_identity() -> None:
    slot = Slot("one", "all", "one-all", 1, "ada", "salt", 7, ("hash",))
    assert repr(slot) == "Slot(contest='one', section='all', unit='one-all', weight=1)"
