# SPDX-License-Identifier: GPL-3.0-or-later
"""A hosted election's key meeting: opening it, starting an attempt again, and keeping the key that comes out of it.

The caller of each function holds the lock of `advance`, except those of `restart_attempt` and `read_laptop_key`.

Spec: RMT-1, RMT-4, RMT-18, RMT-27, EXC-5
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence

from evote._core.record import paths
from evote._core.record.key_verification import verify_key_record
from evote._core.record.keys import KeyRecord
from evote.errors import StateError
from evote.keys.dkg.session_parameters import Invitation
from evote.office.ceremony.dealer_key_generation import (
    dealing_lock,
    read_circle,
    save_deal,
    superseded_keys,
    verify_dealable,
)
from evote.office.organiser_api import Office
from evote.office.remote.key_changes import note_key_change
from evote.office.remote.refusal import ExchangeRefusal, judging
from evote.office.remote.relay import FileRelay, remove_other_attempts
from evote.office.remote.snapshot import Snapshot
from evote.office.remote.stored_state import StoredState, read_state, set_state, state_lock, update_state
from evote.office.remote.used_keys import UsedKeys
from evote.storage.election.unsealed_key_record_reader import CIRCLE_FILES, KEYS_FILE, ceremony_folder
from evote.storage.file_location_type import Location, as_location


def open_meeting(
    snapshot: Snapshot, *, on_laptop: bool, store_shares: bool, own_copy: bool, observers: Sequence[str]
) -> None:
    """Open a key meeting, or open it again with a new invitation; see `Exchange.open_key_meeting`."""
    verify_dealable(snapshot.directory, again=True)
    if snapshot.draft.policy.is_server_held:
        raise StateError("The server holds this election's key, so there is no key meeting.", check="RMT-21")
    observers = () if on_laptop else tuple(observers)
    invitation = None if on_laptop else _invite(snapshot, observers)
    changes = {
        "meeting": "laptop" if on_laptop else "online",
        "replaces": _digest_of(snapshot.dealt_keys),
        "observers": observers,
        "stores_shares": store_shares,
        "own_copy": True if own_copy else None,
        "has_met": True,
        "failures": (),
    }
    note_key_change(snapshot.directory)
    update_state(
        snapshot.directory, lambda state: _with_attempt(snapshot, state, invitation).replace(**changes)
    )
    _remove_earlier_attempts(snapshot.directory)


def cancel_meeting(snapshot: Snapshot) -> None:
    """Close the open key meeting, if any, without a new key; see `Exchange.cancel_key_meeting`."""
    if not snapshot.meeting:
        return
    if has_new_key(snapshot):
        close_meeting(snapshot)  # too late: the key was kept just before a crash
        return
    # An own copy cannot protect a former key whose shares the server's page has already seen.
    own_copy = snapshot.state.key_own_copy if snapshot.dealt_keys else snapshot.state.own_copy
    set_state(snapshot.directory, meeting="", attempt="", own_copy=own_copy)


def restart_attempt(snapshot: Snapshot) -> None:
    """Replace the attempt of an open online meeting with a new one."""

    def restarted(state: StoredState) -> StoredState:
        if state.meeting != "online":
            raise no_meeting()
        with judging():
            invitation = _invite(snapshot, state.observers)
        return _with_attempt(snapshot, state, invitation).replace(failures=())

    update_state(snapshot.directory, restarted)
    _remove_earlier_attempts(snapshot.directory)


def no_meeting() -> ExchangeRefusal:
    """Return the refusal of a request that needs a key meeting of another kind, or any."""
    return ExchangeRefusal("The organiser has no such key meeting open.", kind="conflict", check="RMT-18")


def _invite(snapshot: Snapshot, observers: Sequence[str]) -> Invitation:
    # Each participant is shown DKG-9's warning, and consents by joining.
    return Invitation.of(snapshot.draft, observers=observers, accepts_unreviewed=True)


def _with_attempt(snapshot: Snapshot, state: StoredState, invitation: Invitation | None) -> StoredState:
    return state.replace(attempt=FileRelay.create(snapshot.directory, invitation) if invitation else "")


def _remove_earlier_attempts(directory: Location) -> None:
    with state_lock(directory):
        remove_other_attempts(directory, read_state(directory).attempt)


def _digest_of(keys: KeyRecord | None) -> str:
    return keys.digest().hex() if keys else ""


def has_new_key(snapshot: Snapshot) -> bool:
    """Tell whether the folder's key is another than when the meeting was opened."""
    return _digest_of(snapshot.dealt_keys) != snapshot.state.replaces


def keep_generated_key(office: Office[Location], snapshot: Snapshot) -> None:
    """Verify a finished attempt at distributed key generation, and make its key the election's.

    Its last round has every participant's signature, which a trustee gives only after reopening their share (RMT-7).
    """
    result = snapshot.relay.verify_result()
    verify_key_record(result.keys, snapshot.draft)
    _save_key(office, snapshot, result.keys, {paths.CIRCLE: result.circle.to_bytes()})


def read_laptop_key(snapshot: Snapshot, files: Mapping[str, bytes]) -> KeyRecord | None:
    """Parse the key that the station brings, and refuse it unless one is awaited; None if it is already kept."""
    if KEYS_FILE not in files or not files.keys() <= {KEYS_FILE, *CIRCLE_FILES}:
        raise ExchangeRefusal(
            "Send keys.json, with the files of its key generation if it had no dealer.", check="EXC-5"
        )
    with judging():
        keys = KeyRecord.from_bytes(files[KEYS_FILE])
    if keys == snapshot.dealt_keys:  # sent again
        return None
    if snapshot.meeting != "laptop":
        raise no_meeting()
    if keys.digest().hex() in superseded_keys(snapshot.directory):
        raise ExchangeRefusal("This key has already been replaced.", kind="conflict", check="EXC-5")
    return keys


def keep_laptop_key(
    office: Office[Location], snapshot: Snapshot, files: Mapping[str, bytes], used_keys: UsedKeys
) -> None:
    """Verify the untrusted public files of a key that was made on the bureau's laptop, and make it the election's."""
    if (keys := read_laptop_key(snapshot, files)) is None:
        return
    beside = {name: files[name] for name in CIRCLE_FILES if name in files and keys.is_distributed}
    with judging():
        verify_key_record(keys, snapshot.draft)
        read_circle(
            as_location({f"{ceremony_folder('').name}/{name}": beside[name] for name in beside}), keys
        )
        used_keys.verify_unused(keys)
    _save_key(office, snapshot, keys, beside)


def _save_key(
    office: Office[Location], snapshot: Snapshot, keys: KeyRecord, beside: Mapping[str, bytes]
) -> None:
    with dealing_lock(office.folder, again=True):
        save_deal(office.folder, keys, actor=office.actor, beside=beside, clock=office.clock)
    close_meeting(snapshot)


def close_meeting(snapshot: Snapshot) -> None:
    """Close a meeting that has made a key. A draft that was submitted or sealed is then proposed with the new key."""
    state, changes = snapshot.state, dict[str, object]()
    is_sealed = state.submission in ("", "sealed") and snapshot.record.has(paths.SEAL)  # "": by a command
    if snapshot.is_submitted or is_sealed:
        changes = {"submission": "pending", "draft": state.draft or snapshot.draft.digest().hex()}
    set_state(snapshot.directory, meeting="", key_own_copy=state.own_copy, **changes)
