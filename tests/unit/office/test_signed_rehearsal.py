# SPDX-License-Identifier: GPL-3.0-or-later
"""ACT-8: a rehearsal with `signed` treats amendments as a real election does."""

from __future__ import annotations

from collections.abc import Callable
from pathlib import Path

import pytest

from evote import Office, StateError
from evote.office.box import store_consistency
from evote.software import software
from support.small_election import World


def test_amendment_in_signed_rehearsal_requires_bureau_signatures(world: World) -> None:
    office = Office(world.directory, signed=True, clock=world.clock)
    office.suspend("board", reason="A mistake")
    with pytest.raises(StateError) as caught:
        office.amend()
    assert (caught.value.check, office.election.amendments) == ("ACT-8", ())
    assert (office.agenda().step, office.agenda().who) == ("sign", "trustees")
    world.sign("amend-1")
    assert office.agenda().step == "amend"
    assert office.amend().signatures


def test_opening_with_changed_software_suggests_amend_command(
    sealed: Path, world_of: Callable[[Path], World], monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(store_consistency, "software", lambda: software().replace(digest=bytes(32)))
    with pytest.raises(StateError, match="evote amend software") as caught:
        world_of(sealed).enter().open_vote()
    assert caught.value.check == "ACT-2"
