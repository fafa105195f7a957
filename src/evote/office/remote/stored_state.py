# SPDX-License-Identifier: GPL-3.0-or-later
"""`private/exchange/state.json`: the organiser's decisions, the tokens' hashes and the trustees' remarks.

Everything else about a hosted election is read from its folder. The file is replaced atomically, under a lock that is
never held for long, so any number of server processes can share it.

Spec: RMT-17 to RMT-19
"""

from __future__ import annotations

from collections.abc import Callable
from contextlib import AbstractContextManager
from typing import Annotated, Any, ClassVar, Literal

from evote._core.encoding.canonical_document_base import Document, Part
from evote._core.encoding.fields import Count, Digest, Field, LongRemark, Remark, Text, Time
from evote._core.record.keys import KeyRecord
from evote.storage.election.private_folder import private_folder
from evote.storage.election.record_folder import ElectionFolder
from evote.storage.file_location_type import Location
from evote.storage.files import hold_lock, is_file, make_folder, read_document, storing, write_durably

Meeting = Literal["", "online", "laptop"]
Difference = Literal["", "software", "draft", "key", "roll"]


class TokenHash(Part):
    """The SHA-256 of a participant's token. `name` voids it if the draft gives their id to somebody else."""

    participant: str
    name: str
    digest: Digest


class TrusteeRemarks(Part):
    """What one participant wants written in the minutes, and how often they have changed it in proposed minutes."""

    participant: str
    text: LongRemark
    changes: Count = 0


class Failure(Part):
    """The last failure of one of the server's automatic steps, with its message in each language."""

    step: str
    time: Time
    check: str
    english: str
    french: str


class Lapse(Part):
    """An amendment that was withdrawn because it came too late: the kind of its change, and when that was noticed."""

    what: str
    time: Time


class StoredState(Document):
    """What the server must remember about a hosted election, beyond the files that every election has.

    Attributes:
        meeting: The kind of key meeting that is open, if any.
        attempt: The name of the last attempt at distributed key generation.
        replaces: The hexadecimal digest of the key that existed when the meeting was opened.
        own_copy: Whether the trustees use their own copy of the page (RMT-27). None stands for no, here and in
            `key_own_copy`: it is not encoded, so the states of earlier releases are still canonical.
        key_own_copy: What `own_copy` was when the last key was made.
        has_met: Whether a key meeting was ever opened; None also if only an earlier release did.
        key_changes: How often the key policy has changed or a meeting was opened. The spare has a copy (BAK-4).
        submission: "" until the organiser submits the draft; then `pending`, `proposed` (to the trustees) and `sealed`;
            or `withdrawn`.
        draft: The hexadecimal digest of the submitted draft.
        reason: Why the election is sealed again.
        difference: What differed from the seal at `compared_at`.
        key_registered: Whether the key is in the server's list of used keys.
        sums_published: Whether the count has started.
        lapsed_closing: The number of the last early closing that did not take effect in time, if any.
        lapse: The last other amendment that did not.
    """

    max_bytes: ClassVar[int] = 4 << 20

    type: Literal["evote/exchange-state"] = "evote/exchange-state"
    version: Literal[1] = 1
    tokens: tuple[TokenHash, ...] = ()
    meeting: Meeting = ""
    attempt: str = ""
    replaces: str = ""
    observers: Annotated[tuple[Text, ...], Field(max_length=8)] = ()
    stores_shares: bool = False
    own_copy: Literal[True] | None = None
    key_own_copy: Literal[True] | None = None
    has_met: Literal[True] | None = None
    key_changes: Count | None = None
    submission: Literal["", "pending", "proposed", "sealed", "withdrawn"] = ""
    draft: str = ""
    reason: Remark = ""
    submitted_at: Time = 0
    sealed_at: Time = 0
    compared_at: Time = 0
    difference: Difference = ""
    hold: bool = False
    key_registered: bool = False
    sums_published: bool = False
    lapsed_closing: Count | None = None
    lapse: Lapse | None = None
    remarks: tuple[TrusteeRemarks, ...] = ()
    remarks_closed: bool = False
    failures: tuple[Failure, ...] = ()


def exchange_folder(directory: Location) -> Location:
    """Return the private folder in which the server keeps what concerns remote trustees."""
    return ElectionFolder(directory).hosting_state.parent


def organiser_remarks_path(directory: Location) -> Location:
    """Return the path of the organiser's lines for the minutes."""
    return exchange_folder(directory) / "organiser-remarks.txt"


def server_key_folder(directory: Location) -> Location:
    """Return the private folder of a key that the server holds."""
    return exchange_folder(directory) / "server-key"


def server_share_path(directory: Location, keys: KeyRecord) -> Location:
    """Return the path of the server's share of a key that it holds."""
    return server_key_folder(directory) / f"{keys.digest().hex()}.json"


def make_private_folder(folder: Location) -> None:
    """Create a folder that only its owner may read, if it is missing."""
    with storing(folder):
        make_folder(folder, mode=0o700)


def lock_path(directory: Location, name: str) -> Location:
    """Return the path of one of a hosted election's locks; raise `StateError` outside an office's folder (BOX-12)."""
    private_folder(directory)
    make_private_folder(exchange_folder(directory))
    return exchange_folder(directory) / f"{name}.lock"


def state_lock(directory: Location) -> AbstractContextManager[None]:
    """Lock the stored state, the relay and the stored shares. Take it after the lock of `advance`, never before."""
    return hold_lock(lock_path(directory, "state"))


def read_state(directory: Location) -> StoredState:
    """Read a hosted election's stored state; an election that has none yet gets the defaults."""
    path = ElectionFolder(directory).hosting_state
    return read_document(path, StoredState) if is_file(path) else StoredState.make()


def mark_hosted(directory: Location) -> None:
    """Store the state even if it has only defaults, so that the office knows that a server runs the election."""
    with state_lock(directory):
        write_durably(ElectionFolder(directory).hosting_state, read_state(directory).to_bytes(), mode=0o600)


def update_state(directory: Location, change: Callable[[StoredState], StoredState]) -> None:
    """Replace the stored state with `change(state)`, which is called under the lock and may raise."""
    with state_lock(directory):
        state = read_state(directory)
        if (changed := change(state)) != state:
            write_durably(ElectionFolder(directory).hosting_state, changed.to_bytes(), mode=0o600)


def set_state(directory: Location, **changes: Any) -> None:
    """Set some fields of the stored state."""
    update_state(directory, lambda state: state.replace(**changes))


def retry_failed_steps(directory: Location) -> None:
    """Have the next `Exchange.advance` try failed steps again, and compare the folder with its seal, without delay."""
    update_state(
        directory,
        lambda state: state.replace(
            compared_at=0, failures=tuple(failure.replace(time=0) for failure in state.failures)
        ),
    )


def is_opening_held(directory: Location) -> bool:
    """Tell whether the organiser holds the opening, or has taken the draft back; far cheaper than the status."""
    state = read_state(directory)
    return state.hold or state.submission == "withdrawn"
