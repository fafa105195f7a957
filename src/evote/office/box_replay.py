# SPDX-License-Identifier: GPL-3.0-or-later
"""Bringing a backup's ballot box up to a replayed log: its opening, its publications and its closing.

Spec: BAK-9
"""

from __future__ import annotations

from collections.abc import Sequence
from functools import cached_property
from pathlib import Path
from typing import Final

from evote._core.protocol.slot_key import SlotKey
from evote._core.record import paths
from evote._core.record.log_entry import Kind
from evote.office.box import locks
from evote.office.box.copied_stores import find_damage
from evote.office.box.election_phase import Phase
from evote.office.box.scheduled_ballot_publishing import publish_rest
from evote.office.box.shared_box_resources import BoxContext
from evote.office.box.stores.ballot_sealing_key import held_key, slot_keys_in
from evote.office.box.vote_opening_and_closing import close_vote
from evote.office.log_replay import ReplayedLog
from evote.phrases import Phrase

_CLOSINGS: Final = ("acts/close.json", "record/close.json")


class ReplayedBox:
    """The box of a restored folder, beside the log that will be replayed."""

    def __init__(self, context: BoxContext, sources: Sequence[Path], log: ReplayedLog) -> None:
        self._context, self._sources, self._store = context, sources, context.ballots.store
        self.log = log

    def slot_key(self) -> SlotKey | None:
        """Return the key that the box names, if it can be found."""
        keys = [
            key for folder in (self._context.private, *self._sources) for key in slot_keys_in(folder).values()
        ]
        keys += filter(None, map(held_key, self._sources))
        mark = self._store.state().slot_key
        return next((key for key in keys if key.mark == mark), None)

    @cached_property
    def _waiting(self) -> set[bytes]:
        return {head.key for head in self._store.sealed_heads()}

    @property
    def is_opened(self) -> bool:
        """Whether the log will have the opening."""
        return self._context.phase != Phase.SEALED or any(
            entry.kind == Kind.OPEN for entry in self.log.entries
        )

    @cached_property
    def is_closed(self) -> bool:
        """Whether the closing will be proposed or in force, and the log will have every ballot of the box."""
        if not any(map(self.log.files.has, _CLOSINGS)):
            return False
        if not (self._waiting and (key := self.slot_key())):
            return not self._waiting
        return self._waiting <= {key.name(entry.digest) for entry in self.log.all_entries()}

    def contradicts_log(self) -> bool:
        """Tell whether the log has closed another box, or has a ballot that this one lacks.

        That ballot's voter has no mark here, and could vote again.
        """
        if any(map(self.log.files.adds, _CLOSINGS)) and not self.is_closed:
            return True
        key = self.slot_key()
        return not all(
            (key and key.name(entry.digest) in self._waiting) or self._store.published(entry.digest)
            for entry in self.log.entries
            if entry.kind == Kind.BALLOT
        )

    def damage(self) -> Phrase | None:
        """Return why the vote could not go on with these stores."""
        if self.log.files.has("record/close.json") and not self._store.state().slot_key:
            return None  # they have survived, and the closing has checked and finished them
        return find_damage(self._context, self.slot_key())

    def replay(self) -> None:
        """Write the log with this box's ballots, and sign nothing. Safe to repeat."""
        context, key = self._context, self.slot_key()
        is_opening = context.phase == Phase.SEALED and self.log.files.has("record/open.json")
        if is_opening and not self._store.state().slot_key:
            context.ballots.rotate_key(frozenset(), -1, context.record.log(context.election).checkpoint)

        def read_ballot(digest: bytes) -> bytes:
            if key and (sealed := self._store.sealed([key.name(digest)])):
                return key.open(sealed[0])[1]
            published = self._store.published(digest)
            return published.body if published else b""  # which the log's writer refuses

        self.log.write(read_ballot)

    def finish_closing(self) -> None:
        """Do to the stores what the replayed closing did to those of the lost machine. Safe to repeat."""
        context = self._context
        if any(self._store.sealed_heads()):
            with locks.sequencer_lock(context.private), context.exclusive_lock():
                publish_rest(context)  # the log has them all, so this appends nothing
        if context.record.has(paths.CLOSE):
            close_vote(context)
