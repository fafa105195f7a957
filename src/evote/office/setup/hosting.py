# SPDX-License-Identifier: GPL-3.0-or-later
"""A folder whose election is meant for a site's database.

Spec: BBD-24
"""

from __future__ import annotations

from evote._internal.clock import Clock
from evote.board.features import verify_board_can_hold
from evote.errors import StateError
from evote.office.election_facts import ElectionFacts
from evote.storage.file_location_type import Location


def verify_ready_to_host(directory: Location, clock: Clock) -> None:
    """Refuse what a database cannot hold, and a key that is not tested: its trustees are still in the room."""
    facts = ElectionFacts(directory, clock())
    verify_board_can_hold(facts.draft)
    if facts.draft_keys and not facts.is_drilled:
        raise StateError(
            "This election's key has not been tested yet. Finish its ceremony first: evote ceremony {directory}",
            directory=directory,
            check="BBD-24",
        )
