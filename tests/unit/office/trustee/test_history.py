# SPDX-License-Identifier: GPL-3.0-or-later
"""What a trustee's memory refuses, beyond the vectors of `trustee-memory.json`."""

from __future__ import annotations

import dataclasses
from pathlib import Path

import pytest

from evote._core.record.log_entry import Kind
from evote.errors import BoardInconsistency
from evote.office.trustee.history import ShownRecord, remember_record
from evote.office.trustee.memory import TrusteeMemory
from support.simulator import LAWFUL, PLAN, World, sealed_manifest, signed_by


def test_remembered_seal_is_refused_under_another_election_id(tmp_path: Path) -> None:
    """RMT-9: one more signature gives the same seal a new id, under which it could open a second time."""
    first = World(tmp_path / "first", sealed_manifest(PLAN, {"one-all": (9, 9)}), LAWFUL)
    twin, known = first.copy(tmp_path / "twin"), first.election
    everybody = sorted({*LAWFUL, "lefevre"})
    seal = signed_by(known.seal.replace(signatures=()), known.keys, first.shares, everybody)
    twin.election = dataclasses.replace(known, seal=seal)
    twin.carry_upwards([(Kind.SEAL, twin.record.write("seal.json", seal))])

    def show(world: World) -> None:
        remember_record(ShownRecord(world.folder, world.election), TrusteeMemory(world.election, None))

    show(first)
    with pytest.raises(BoardInconsistency) as refusal:
        show(twin)
    assert refusal.value.check == "RMT-9"
    show(first)
