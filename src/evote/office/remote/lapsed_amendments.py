# SPDX-License-Identifier: GPL-3.0-or-later
"""What a server does with an amendment that has come too late, and how it tells of it.

An act states its closing time before it is checked and signed, and nobody knows in advance how long that takes.

Spec: AMD-1, RMT-18, RMT-21
"""

from __future__ import annotations

from contextlib import suppress
from typing import Final

from evote._core.record.amendments import Amendment
from evote.board.changes import time_for_another_attempt
from evote.office.amendments import NoLongerProposed, propose_early_closing
from evote.office.lifecycle import ElectionStage
from evote.office.organiser_api import Office
from evote.office.remote.snapshot import Snapshot
from evote.office.remote.stored_state import Lapse, set_state
from evote.phrases import Phrase
from evote.storage.file_location_type import Location

_ALERT_SECONDS: Final = 86_400  # nothing can repair a lapse, so its alert must end by itself
_LAPSES: Final = {
    "hours": Phrase("The extension did not take effect in time. The closing time has not changed."),
    "cancel": Phrase("The cancellation did not take effect in time. The vote is not cancelled."),
}
_OTHER_LAPSE: Final = Phrase("An amendment did not take effect in time, and was withdrawn.")


def drop_lapsed_amendment(office: Office[Location], snapshot: Snapshot) -> None:
    """Withdraw the proposed amendment. A server that holds the key replaces an early closing with a later one."""
    name = snapshot.next_amendment
    act = snapshot.acts.read(name, Amendment)
    if act.closes_early:  # first, so that no crash or failure leaves the organiser without a word
        set_state(office.folder, lapsed_closing=act.number)
    else:
        set_state(office.folder, lapse=Lapse.make(what=act.change.what, time=int(snapshot.now)))
    may_retry = act.closes_early and snapshot.stage is ElectionStage.VOTING and not snapshot.restriction
    seconds = time_for_another_attempt(snapshot.election, act.time, snapshot.now) if may_retry else 0
    is_replaced = bool(seconds) and not snapshot.acts.is_signed(name, snapshot.election.keys)
    if not is_replaced:
        office.withdraw(name)
    if seconds:
        with suppress(NoLongerProposed):  # the organiser has withdrawn it meanwhile
            propose_early_closing(
                office.folder,
                None,
                reason=act.reason,
                clock=office.clock,
                time_to_sign=seconds,
                replacing=is_replaced,
            )
        set_state(office.folder, lapsed_closing=None)


def end_of_lapse_alert(snapshot: Snapshot) -> int:
    """Return when the alert about the last lapse ends; 0 if there was none."""
    return lapse.time + _ALERT_SECONDS if (lapse := snapshot.state.lapse) else 0


def describe_lapse(snapshot: Snapshot) -> Phrase | None:
    """Say which amendment has recently lapsed, if any. For an early closing, see `has_closing_lapsed`."""
    lapse = snapshot.state.lapse
    return describe_recent_lapse(lapse.what, lapse.time, snapshot.now) if lapse else None


def describe_recent_lapse(what: str, time: int, now: float) -> Phrase | None:
    """Word the lapse of an amendment of this kind at this time, while it is an alert."""
    return _LAPSES.get(what, _OTHER_LAPSE) if now < time + _ALERT_SECONDS else None


def has_closing_lapsed(snapshot: Snapshot) -> bool:
    """Tell whether voting goes on although an early closing was proposed, and no change of hours has followed it."""
    number = snapshot.state.lapsed_closing
    if number is None or snapshot.stage is not ElectionStage.VOTING:
        return False
    later = list(snapshot.election.amendments[number - 1 :])
    if snapshot.is_proposed(snapshot.next_amendment):
        later.append(snapshot.acts.read(snapshot.next_amendment, Amendment))
    return not any(act.change.what == "hours" for act in later)
