# SPDX-License-Identifier: GPL-3.0-or-later
"""The interfaces that an adapter to another database must implement.

An adapter must pass the suites in `evote.testing`. The two stores never share a transaction. Every change is atomic,
and durable when the method returns. Any failure raises `StorageError`.

Spec: BOX-2, BOX-3, BOX-4
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Sequence
from contextlib import AbstractContextManager
from dataclasses import dataclass, field
from enum import IntEnum
from typing import Final, Literal, Protocol, runtime_checkable

from evote.manifest import Unit
from evote.record.ballot import Slot
from evote.record.roll import RegisteredVoter

NONCE_BYTES: Final = 12


class Attendance(IntEnum):
    """A voter's attendance in a contest: none, connected but not yet voted, or voted."""

    NONE = 0
    IN_PROGRESS = 1
    VOTED = 2


@dataclass(frozen=True, slots=True)
class Entitlement:
    """A voter's right to one ballot.

    Attributes:
        in_flight: A cast has begun but not finished.
        voted_at: Minute of the mark in POSIX seconds; 0 without one.
    """

    slot: Slot
    state: Attendance
    in_flight: bool
    voted_at: int


@dataclass(frozen=True, slots=True)
class InFlight:
    """An unfinished cast: an attendance mark whose ballot may or may not be in the box."""

    voter: str
    contest: str
    ticket: bytes


@dataclass(frozen=True, slots=True)
class MarkCount:
    """How many voters of a unit were marked in an hour, and their total weight."""

    contest: str
    unit: str
    hour: int
    voters: int
    weight: int


@dataclass(frozen=True, slots=True)
class Attendee:
    """A voter on the attendance list, which only the bureau may see. `minute` is in POSIX seconds."""

    voter: str = field(repr=False)
    name: str = field(repr=False)
    minute: int


class RegisterStore(Protocol):
    """Stores who may vote in which contest and who has voted, but nothing about ballots.

    A mark maps (contest, voter) to a state, a minute and a ticket. The ticket is b"" except during a cast.

    Spec: BOX-3
    """

    def import_roll(self, voters: Iterable[RegisteredVoter], salt: bytes) -> None:
        """Replace the roll and its secret salt.

        Raises:
            StateError: Somebody has connected or voted; nothing was changed (BOX-3).
        """

    def roll_salt(self) -> bytes:
        """Return the salt of the roll, b"" before any was imported; secret."""

    def voters(self) -> Iterable[RegisteredVoter]:
        """Return the roll in ascending order of voter ids (by code points)."""

    def assign_units(self, units: Sequence[Unit]) -> None:
        """Record the counting unit of each section of each contest."""

    def rights(self, voter: str) -> dict[str, Entitlement]:
        """Return a voter's entitlements by contest; empty for an unknown voter."""

    def connect(self, voter: str, contest: str, minute: int) -> None:
        """Move a voter from NONE to IN_PROGRESS; no effect in another state."""

    def reserve(self, voter: str, contest: str, ticket: bytes, minute: int) -> bool:
        """Move a voter to VOTED with a ticket; False if already VOTED. Exactly one concurrent call succeeds."""

    def confirm(self, voter: str, contest: str, ticket: bytes) -> None:
        """Finish a cast: erase the ticket and keep the mark. Does nothing if the ticket does not match."""

    def release(self, voter: str, contest: str, ticket: bytes) -> None:
        """Undo a cast: move the voter back to IN_PROGRESS and erase the ticket. Does nothing if it does not match."""

    def in_flight(self) -> list[InFlight]:
        """Return the marks that carry a ticket."""

    def marks(self) -> list[MarkCount]:
        """Count the marks, with or without a ticket, by contest, unit and hour."""

    def confirmed(self) -> int:
        """Count the marks without a ticket: for each of them a ballot is in the box."""

    def attendance(self, contest: str) -> list[Attendee]:
        """Return a contest's attendance list in ascending order of voter ids."""

    def connected(self) -> int:
        """Count the entitlements in state IN_PROGRESS."""

    def untouched(self) -> bool:
        """Tell whether every entitlement is in state NONE."""

    def alone(self) -> AbstractContextManager[None]:
        """Take an exclusive lock across machines. May do nothing if only one machine can reach the store."""

    def role(self) -> str:
        """Return the database user and server of this store, or "" if it has none."""

    def wait_for_others(self) -> None:
        """Wait until all other transactions are durable or rolled back; a dead process may have a commit pending."""

    def rebuild(self) -> None:
        """After closing, erase connection times and rewrite everything in key order to hide the order of arrival."""

    def close(self) -> None:
        """Close the database."""


@dataclass(frozen=True, slots=True)
class SealedBallot:
    """An unpublished ballot, which cannot be read or identified without the slot key.

    Attributes:
        key: HMAC of its digest under the slot key.
        square: HMAC of the digest of its c^2 under the slot key.
        slot: The time at which it is published.
        sealed: Square digest and bytes of the ballot, encrypted with the slot key.
    """

    key: bytes
    square: bytes
    slot: int
    sealed: bytes = field(repr=False)

    @property
    def head(self) -> SealedHead:
        """The name, slot and nonce of this sealed ballot, as `sealed_heads` yields them."""
        return SealedHead(self.key, self.slot, self.sealed[:NONCE_BYTES])


@dataclass(frozen=True, slots=True)
class SealedHead:
    """The name and slot of a sealed ballot, and the nonce unique to its cast (the first bytes of `sealed`)."""

    key: bytes
    slot: int
    nonce: bytes


@dataclass(frozen=True, slots=True)
class PublishedBallot:
    """A ballot that is in the log.

    Attributes:
        digest: SHA-256 of its bytes.
        square: Digest of c^2 mod n^2.
        slot: The time at which it was published; 0 once the box was rebuilt.
        body: Its bytes.
    """

    digest: bytes
    square: bytes
    slot: int
    body: bytes = field(repr=False)


@dataclass(frozen=True, slots=True)
class BoxState:
    """The box's slot key, publication progress and last log checkpoint; `BoxState()` if it was never used.

    Attributes:
        slot_key: Mark of the slot key that seals the ballots.
        closed_until: The last publication time whose slot takes no more ballots; -1 before the first.
        published_until: The last completed publication time; -1 before the first.
        log_size: Number of entries of the log when it was last written.
        log_root: Its root then.
    """

    slot_key: bytes = b""
    closed_until: int = -1
    published_until: int = -1
    log_size: int = 0
    log_root: bytes = b""


PutResult = Literal["stored", "copy", "stale"]


class BoxStore(Protocol):
    """Stores the ballots, without voters, times or order of arrival.

    Spec: BOX-4
    """

    def state(self) -> BoxState:
        """Return the current state."""

    def set_state(self, old: BoxState, new: BoxState) -> bool:
        """Replace the state if it still equals `old`; return whether it did."""

    def put(self, ballot: SealedBallot, digest: bytes, square: bytes, slot_key: bytes) -> PutResult:
        """Store a ballot.

        Args:
            ballot: The sealed ballot.
            digest: SHA-256 of its bytes, to be compared with those published, not to be stored.
            square: Digest of its c^2, likewise.
            slot_key: Mark of the key that sealed it.

        Returns:
            "copy" if `key` or `square` is taken, or a published ballot has this digest or square; "stale" if
            the box's state names another slot key. In both cases nothing is stored.
        """

    def sealed(self, keys: Sequence[bytes]) -> list[SealedBallot]:
        """Return the sealed ballots for up to 256 keys, in any order, skipping unknown keys."""

    def sealed_heads(self) -> Iterator[SealedHead]:
        """Yield name, slot and nonce of every sealed ballot, in key order."""

    def add(self, ballots: Sequence[PublishedBallot]) -> None:
        """Add up to 256 published ballots, skipping those already present. Their sealed forms stay until `turn`."""

    def turn(self, old: BoxState, new: BoxState, rest: Sequence[SealedBallot]) -> bool:
        """Set the state and replace all sealed ballots with `rest`; do nothing and return False unless it was `old`."""

    def published(self, digest: bytes) -> PublishedBallot | None:
        """Return a published ballot by the SHA-256 of its bytes, or None."""

    def digests(self) -> Iterator[bytes]:
        """Yield the digest of every published ballot in ascending order; constant memory."""

    def bodies(self) -> Iterator[tuple[bytes, bytes]]:
        """Yield digest and bytes of every published ballot in ascending order of digests; constant memory."""

    def count(self) -> int:
        """Return the number of ballots, sealed and published."""

    def role(self) -> str:
        """Return the database user and server of this store, or "" if it has none."""

    def wait_for_others(self) -> None:
        """Wait until all other transactions are durable or rolled back; a dead process may have a commit pending."""

    def rebuild(self) -> None:
        """After closing, erase the slots and rewrite everything in key order to hide the order of arrival."""

    def close(self) -> None:
        """Close the database."""


@runtime_checkable
class ForgettingBox(Protocol):
    """Optional for a `BoxStore`: removing sealed ballots in batches, so that casts need not wait for `turn`.

    Spec: BOX-9
    """

    def forget(self, keys: Sequence[bytes]) -> None:
        """Remove up to 256 sealed ballots, ignoring unknown keys."""


@runtime_checkable
class CopiedStore(Protocol):
    """Optional for a store with a standby: waiting for replication without blocking others."""

    def wait_for_copy(self) -> None:
        """Wait until the standby has everything that can be read here."""


@runtime_checkable
class SnapshotStore(Protocol):
    """Optional for a store: counting marks or ballots as of one moment, so that casts need not wait for the count."""

    def snapshot(self) -> AbstractContextManager[Callable[[], int]]:
        """Yield a function that returns `confirmed` or `count` as of now, whatever is written afterwards."""
