# SPDX-License-Identifier: GPL-3.0-or-later
"""What a host chose for a vote's key meeting. Later meetings repeat it.

Spec: RMT-27
"""

from __future__ import annotations

from dataclasses import dataclass

from evote._core.manifest.regime import advises_stored_shares, is_own_copy_advised
from evote._core.manifest.trustee_threshold_policy import SERVER
from evote.office.remote import key_meeting
from evote.office.remote.exchange import Exchange
from evote.office.remote.seat import advance_lock
from evote.office.remote.snapshot import Snapshot


@dataclass(frozen=True)
class MeetingChoices:
    """The arguments of `Exchange.open_key_meeting` that protect the key."""

    store_shares: bool
    own_copy: bool
    observers: tuple[str, ...] = ()

    @classmethod
    def chosen(cls, snapshot: Snapshot) -> MeetingChoices | None:
        """Return the choices of a vote's last key meeting, if it has had one."""
        state, keys = snapshot.state, snapshot.dealt_keys
        has_trustees_key = keys is not None and [one.id for one in keys.trustees] != [SERVER]
        if not (state.has_met or state.meeting or state.attempt or state.own_copy or has_trustees_key):
            return None
        return cls(state.stores_shares, bool(state.own_copy), state.observers)

    @classmethod
    def of(cls, snapshot: Snapshot) -> MeetingChoices:
        """Return those choices, or else the defaults for its draft."""
        draft = snapshot.draft
        return cls.chosen(snapshot) or cls(advises_stored_shares(draft), is_own_copy_advised(draft))

    def at_least(self, other: MeetingChoices | None) -> MeetingChoices:
        """Return these choices, with every protection that the others have."""
        if other is None:
            return self
        return MeetingChoices(
            self.store_shares and other.store_shares,
            self.own_copy or other.own_copy,
            self.observers or other.observers,
        )

    def open_meeting(self, snapshot: Snapshot, *, on_laptop: bool = False) -> None:
        """Open a key meeting with these choices. The caller holds the lock of `advance`, or builds the vote."""
        key_meeting.open_meeting(
            snapshot,
            on_laptop=on_laptop,
            store_shares=self.store_shares,
            own_copy=self.own_copy,
            observers=self.observers,
        )


def repeat_meeting(exchange: Exchange) -> None:
    """Open a vote's next key meeting as its last one was opened."""
    folder = exchange.office.folder
    with advance_lock(folder):
        snapshot = Snapshot(folder, exchange.office.clock())
        if not snapshot.meeting:  # the host may have opened one meanwhile
            MeetingChoices.of(snapshot).open_meeting(snapshot)


def inherit_meeting(choices: MeetingChoices | None, second: Snapshot) -> None:
    """Give a second round the choices of the first, unless `prepare` has made its own."""
    if choices and choices != MeetingChoices.of(second) and not (second.meeting or second.is_server_held):
        choices.open_meeting(second)


def choices_after_change(before: Snapshot, prepared: Snapshot) -> tuple[MeetingChoices, bool]:
    """Return the choices of a changed vote, given its trial copy, and whether they need another meeting."""
    present = MeetingChoices.chosen(before)
    # A trial's defaults were nobody's choice for a real vote.
    becomes_real = present is not None and (before.draft.mode, prepared.draft.mode) == ("TEST", "REAL")
    if not (prepared.meeting or becomes_real):
        return present or MeetingChoices.of(prepared), False
    wanted = MeetingChoices.of(prepared).at_least(present)
    return wanted, wanted != present
