# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads who has voted without settling a cast, and so without waiting for the box's lock or writing anything."""

from __future__ import annotations

from contextlib import closing, suppress

from evote._internal.clock import Clock
from evote.errors import StateError
from evote.office.box.attendance_and_turnout import VoterStatus
from evote.office.box.proxy_connections import for_whoever_casts
from evote.office.box.service import BallotBox
from evote.office.box.shared_box_resources import BoxContext
from evote.office.box.stores.ballot_sealing_key import SlotKeyFiles
from evote.office.box.stores.connect import open_stores, resolve_locations
from evote.office.box.stores.database_locations import StoreLocations, has_database_owner
from evote.office.box.stores.encrypted_ballot_store import SealedBallots
from evote.office.box.stores.interfaces import Attendance
from evote.storage.file_location_type import Location


class AttendanceReader:
    """The register of a sealed election. An unfinished cast counts as a vote only if its ballot is in the box."""

    def __init__(self, box: BallotBox) -> None:
        self._context = box._context  # noqa: SLF001 - part of the box, but kept out of its public methods

    def status(self, voter: str) -> dict[str, VoterStatus]:
        """Return a voter's status by contest id; empty for an unknown voter."""
        found: dict[str, VoterStatus] = {}
        for contest, right in self._context.rights(voter).items():
            state = for_whoever_casts(self._context, voter, contest, right).state
            if right.in_flight:
                is_stored = self._unfinished_casts(voter).get((voter, contest), False)
                found[contest] = "voted" if is_stored else "in progress"
            elif state == Attendance.IN_PROGRESS:
                found[contest] = "in progress"
            else:
                found[contest] = "voted" if state == Attendance.VOTED else "not voted"
        return found

    def uncast(self, contests: set[str]) -> list[tuple[str, str]]:
        """Return the voter and contest of each ballot that is still to be cast in these contests."""
        register = self._context.register
        voted = {contest: {one.voter for one in register.attendance(contest)} for contest in contests}
        for (caster, contest), is_stored in self._unfinished_casts().items():
            if not is_stored:
                voted.get(contest, set()).discard(caster)
        return [
            (voter.id, slot.contest)
            for voter in register.voters()
            for slot in voter.slots
            if slot.contest in voted and voter.id not in voted[slot.contest]
        ]

    def _unfinished_casts(self, voter: str | None = None) -> dict[tuple[str, str], bool]:
        """Tell for each unfinished cast, by voter and contest, whether its ballot is stored. Settling then keeps it."""
        casts = [cast for cast in self._context.register.in_flight() if voter in (None, cast.voter)]
        stored: set[bytes] = set()
        if casts:
            with suppress(StateError):  # without the slot key, nothing shows that a ballot arrived
                stored = self._context.ballots.tickets()
        return {(cast.voter, cast.contest): cast.ticket in stored for cast in casts}


def open_for_reading(folder: Location, clock: Clock) -> BallotBox:
    """Open a box without the repairs and checks of `BallotBox.open`, which write. Never cast into it."""
    private = folder / "private"
    register, box = open_stores(private, resolve_locations(private, StoreLocations()), create=False)
    return BallotBox(BoxContext(folder, register, SealedBallots(box, SlotKeyFiles(private, None)), clock))


def is_on_draft_roll(private: Location, voter: str) -> bool:
    """Tell whether an unsealed election has this voter. Opening its `BallotBox` would create missing databases."""
    if not has_database_owner(private):
        return False
    register, box = open_stores(private, resolve_locations(private, StoreLocations()), create=False)
    with closing(register), closing(box):
        return bool(register.rights(voter))
