# SPDX-License-Identifier: GPL-3.0-or-later
"""An election that was sealed without weights (version 1) goes on to its closing."""

from __future__ import annotations

from collections.abc import Callable
from pathlib import Path

import pytest

from evote.manifest import Manifest
from evote.office.setup import sealing
from evote.office.setup.election_folder_creation import roll_commitments
from evote.office.setup.sealing import seal_election
from evote.office.setup.validation import StoredRoll, build_manifest
from evote.verify import audit_record
from support.small_election import World, encrypt


def _without_weights(roll: StoredRoll) -> Manifest:
    made = build_manifest(roll)
    return made.replace(version=1, roll=tuple(one.replace(weights=None) for one in made.roll))


@pytest.mark.on_disk
def test_version_1_election_without_sealed_weights_accepts_ballots_and_closes(
    world_of: Callable[[Path], World], drafted: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    world = world_of(drafted)
    monkeypatch.setattr(sealing, "build_manifest", _without_weights)
    seal_election(world.directory)
    box = world.enter()
    box.open_vote()
    assert roll_commitments(world.directory) == box.public.manifest.roll  # its digest was read aloud
    assert box.slot("bea", "council").voter == ""
    box.cast("bea", encrypt(box, "bea", "council").to_bytes())
    assert box.close_vote().version == 1
    assert audit_record(world.record, until="closed").verified
