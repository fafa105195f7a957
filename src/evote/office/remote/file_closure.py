# SPDX-License-Identifier: GPL-3.0-or-later
"""The last step of a hosted election: having its shares destroyed, and purging its voters' data.

Spec: ARC-6
"""

from __future__ import annotations

from collections.abc import Callable, Collection
from dataclasses import dataclass

from evote.office.archive import purge
from evote.office.remote.exchange import Exchange
from evote.office.remote.seat import advance_lock
from evote.office.remote.server_key import erase_server_key
from evote.office.remote.snapshot import Snapshot
from evote.office.remote.stored_shares import erase_shares, stored_keys
from evote.office.remote.stored_state import set_state, state_lock
from evote.office.spare_erasure import detach_spare
from evote.storage.election.file_closure_markers import DESTRUCTION_REQUESTED, is_destruction_requested
from evote.storage.election.record_folder import ElectionFolder
from evote.storage.election.replaced_folder import verify_may_erase
from evote.storage.files import write_durably


@dataclass(frozen=True, slots=True)
class FileClosure:
    """How far the file of an ended, cancelled or abandoned election was closed when `read` was called.

    Attributes:
        exchange: The election's.
        closable_at: When the least time for appeals is over, in POSIX seconds.
        purgeable_at: When the voters' data may go; later for the civil service.
        hold: Why nothing may be destroyed, or "".
        is_requested: Whether the trustees were asked to destroy their shares.
        purged_at: When the purge of the voters' data was completed, or 0.
        awaited: The ids of the trustees who have not stated that their share is destroyed.
        stored: Those of them whose encrypted share the server still has.
    """

    exchange: Exchange
    closable_at: int
    purgeable_at: int
    hold: str
    is_requested: bool
    purged_at: int
    awaited: tuple[str, ...]
    stored: tuple[str, ...]

    @classmethod
    def read(cls, exchange: Exchange) -> FileClosure | None:
        """Return the present state, or None if the vote has not come to an end."""
        directory = exchange.office.folder
        if (times := purge.closure_times(directory)) is None:
            return None
        snapshot, history = Snapshot(directory, exchange.office.clock()), purge.read_purge(directory)
        trustees = () if snapshot.is_server_held else snapshot.trustees
        awaited = tuple(trustee for trustee in trustees if not snapshot.has_destroyed(trustee))
        return cls(
            exchange,
            *times,
            hold=history.hold,
            is_requested=is_destruction_requested(directory),
            purged_at=next((entry.time for entry in history.done if entry.item == purge.VOTER_DATA), 0),
            awaited=awaited,
            stored=tuple(trustee for trustee in awaited if stored_keys(directory, trustee)),
        )

    def close(
        self, *, by: str, keep: Collection[str] = (), purge_elsewhere: Callable[[], object] | None = None
    ) -> None:
        """Ask the trustees to destroy their shares, erase a server-held key, and purge the voters' data if it is due.

        It is safe to repeat. The public record is not touched.

        Args:
            by: Who decided it, for `purge.json`.
            keep: The front end's files in `private/` that hold no voter's data; all its others are deleted.
            purge_elsewhere: Deletes what the front end holds outside the folder, before the purge is recorded.

        Raises:
            StateError: It is too early, or there is a hold (ARC-5); or the vote has no end any more (ARC-6); or it
                was restored elsewhere (BAK-40).
            CouldNotCheck: The spare folder, which would show such a restore, is missing.
        """
        directory, now = self.exchange.office.folder, self.exchange.office.clock()
        with advance_lock(directory):
            purge.verify_closure_due(directory, now, voter_data=False)
            verify_may_erase(ElectionFolder(directory).private)  # a successor needs the trustees' shares too
            write_durably(directory / DESTRUCTION_REQUESTED, b"", mode=0o600)
            erase_server_key(directory)
            if now >= self.purgeable_at and not self.purged_at:
                if purge_elsewhere:
                    purge_elsewhere()
                set_state(directory, remarks=(), failures=())  # unpublished ones may name voters
                detach_spare(directory)
                purge.delete_voter_data(directory, by=by, now=now, keep=keep)

    def set_hold(self, reason: str) -> None:
        """Keep everything while the vote is challenged, and withdraw the request to the trustees; "" lifts the hold."""
        directory = self.exchange.office.folder
        with advance_lock(directory):
            purge.hold_purge(directory, reason)

    def erase_stored_shares(self) -> None:
        """Erase the server's copies of the shares whose trustees do not answer; raises as `close` does."""
        directory = self.exchange.office.folder
        with advance_lock(directory), state_lock(directory):
            purge.verify_closure_due(directory, self.exchange.office.clock(), voter_data=False)
            for trustee in self.stored:
                erase_shares(directory, trustee)
