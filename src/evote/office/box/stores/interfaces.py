# SPDX-License-Identifier: GPL-3.0-or-later
"""What the ballot box needs of its two stores, in SQL and in memory.

The two stores never share a transaction. Every change is atomic, and durable when the method returns. Any failure
raises `StorageError`.

Spec: BOX-2, BOX-3, BOX-4
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from contextlib import AbstractContextManager
from dataclasses import dataclass, field
from enum import IntEnum
from typing import Literal, Protocol, runtime_checkable

from evote._core.manifest.counting_plan import Unit
from evote._core.protocol.slot_key import SealedBallot, SealedHead
from evote._core.record.ballot import Slot
from evote._core.record.roll import RegisteredVoter
from evote.board.turnout import MarkCount


class Attendance(IntEnum):
    """A voter's attendance in a contest: none, connected but not yet voted, or voted."""

    NONE = 0
    IN_PROGRESS = 1
    VOTED = 2


@dataclass(frozen=True, slots=True)
class Entitlement:
    """A voter's right to cast one ballot in a contest, with their attendance so far.

    Attributes:
        in_flight: A cast has begun but not finished.
        voted_at: Minute of the mark in POSIX seconds; 0 without one.
        signature: With voting codes, the mark's signature.
    """

    slot: Slot
    state: Attendance
    in_flight: bool
    voted_at: int
    signature: bytes = field(default=b"", repr=False)


@dataclass(frozen=True, slots=True)
class InFlight:
    """An unfinished cast: a voter is marked as having voted, but their ballot may or may not be in the box."""

    voter: str
    contest: str
    ticket: bytes


@dataclass(frozen=True, slots=True)
class Attendee:
    """A voter on the attendance list, which only the committee may see. `minute` is in POSIX seconds."""

    voter: str = field(repr=False)
    name: str = field(repr=False)
    minute: int
    signature: bytes = field(default=b"", repr=False)


class RegisterStore(Protocol):
    """Stores who may vote in which contest and who has voted, but nothing about ballots.

    A mark maps (contest, voter) to a state, a minute and a ticket. The ticket is b"" except during a cast.

    Spec: BOX-3
    """

    def import_roll(self, voters: Iterable[RegisteredVoter], salt: bytes) -> None:
        """Replace the electoral roll and its secret salt.

        Raises:
            StateError: Somebody has connected or voted; nothing was changed (BOX-3).
        """

    def roll_salt(self) -> bytes:
        """Return the secret salt of the electoral roll; b"" before any roll was imported."""

    def voters(self) -> Iterable[RegisteredVoter]:
        """Return the roll in ascending order of voter ids (by code points)."""

    def voters_among(self, ids: Iterable[str]) -> Iterable[RegisteredVoter]:
        """Return those of `voters` who have these ids, and read no other."""

    def assign_units(self, units: Sequence[Unit]) -> None:
        """Record the counting unit of each section of each contest."""

    def rights(self, voter: str) -> dict[str, Entitlement]:
        """Return a voter's right to vote and attendance in each contest, by contest id; empty for an unknown voter."""

    def connect(self, voter: str, contest: str, minute: int) -> None:
        """Mark a voter as connected in a contest (from NONE to IN_PROGRESS); no effect in another state."""

    def reserve(self, voter: str, contest: str, ticket: bytes, minute: int) -> bool:
        """Begin a cast: mark a voter as VOTED, with a ticket that identifies the cast; False if already VOTED.

        Exactly one concurrent call succeeds.
        """

    def confirm(self, voter: str, contest: str, ticket: bytes) -> None:
        """Finish the cast of a ballot: keep the voter marked as VOTED, and erase the cast's ticket.

        Does nothing if the ticket does not match.
        """

    def reserve_signed(self, voter: str, contest: str, ticket: bytes, minute: int, signature: bytes) -> bool:
        """Do `reserve`, and store the mark's signature in the same transaction (ELG-9)."""

    def set_letters(self, letters: Mapping[str, str]) -> None:
        """Set these voters' `letter` in each contest in which they have not voted (ELG-8)."""

    def release(self, voter: str, contest: str, ticket: bytes) -> None:
        """Undo the cast of a ballot: move the voter back to IN_PROGRESS, and erase the cast's ticket.

        Does nothing if the ticket does not match.
        """

    def in_flight(self) -> list[InFlight]:
        """Return the unfinished casts: the attendance marks that still carry their cast's ticket."""

    def marks(self) -> list[MarkCount]:
        """Count the voters marked as having voted, unfinished casts included, by contest, counting unit and hour."""

    def confirmed(self) -> int:
        """Count the attendance marks of finished casts (those without a ticket): each has a ballot in the box."""

    def attendance(self, contest: str) -> list[Attendee]:
        """Return a contest's attendance list in ascending order of voter ids."""

    def connected(self) -> int:
        """Count the voters who have connected but not yet voted (state IN_PROGRESS), once per contest."""

    def untouched(self) -> bool:
        """Tell whether no voter has connected or voted in any contest."""

    def alone(self) -> AbstractContextManager[None]:
        """Take an exclusive lock on the voter register across machines.

        May do nothing if only one machine can reach the store.
        """

    def role(self) -> str:
        """Return the database user and server of this store, or "" if it has none."""

    def wait_for_others(self) -> None:
        """Wait until all other transactions are durable or rolled back; a dead process may have a commit pending."""

    def rebuild(self) -> None:
        """After the vote closes, erase connection times and rewrite the register in key order.

        This hides the order of arrival.
        """

    def close(self) -> None:
        """Close the database."""


@dataclass(frozen=True, slots=True)
class PublishedBallot:
    """A ballot that has been published in the election's log, as the ballot store keeps it.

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
    """The ballot store's state: which key encrypts unpublished ballots, publication progress, last log checkpoint.

    It is `BoxState()` if the store was never used.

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
    """The interface of a store of encrypted ballots, which keeps no voters, casting times or order of arrival.

    Spec: BOX-4
    """

    def state(self) -> BoxState:
        """Return the ballot store's state: its slot key's identifier, publication progress and last log checkpoint."""

    def set_state(self, old: BoxState, new: BoxState) -> bool:
        """Replace the ballot store's state if it still equals `old`; return whether it did."""

    def put(self, ballot: SealedBallot, digest: bytes, square: bytes, slot_key: bytes) -> PutResult:
        """Store a newly cast ballot until its publication, unless it is a duplicate or its slot key is outdated.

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
        """Return the unpublished ballots with these storage keys (up to 256), in any order, skipping unknown keys."""

    def sealed_heads(self) -> Iterator[SealedHead]:
        """Yield the storage key, publication time and nonce of every unpublished ballot, in key order."""

    def add(self, ballots: Sequence[PublishedBallot]) -> None:
        """Add up to 256 published ballots, skipping those already present. Their sealed forms stay until `turn`."""

    def forget(self, keys: Sequence[bytes]) -> None:
        """Remove the sealed copies of up to 256 published ballots, so that casts need not wait for `turn` (BOX-9)."""

    def turn(self, old: BoxState, new: BoxState, rest: Sequence[SealedBallot]) -> bool:
        """Atomically replace the ballot store's state with `new`, and all its unpublished ballots with `rest`.

        Does nothing and returns False unless the state was `old`.
        """

    def published(self, digest: bytes) -> PublishedBallot | None:
        """Return a published ballot by the SHA-256 of its bytes, or None."""

    def digests(self) -> Iterator[bytes]:
        """Yield the digest of every published ballot in ascending order; constant memory."""

    def bodies(self) -> Iterator[tuple[bytes, bytes]]:
        """Yield digest and bytes of every published ballot in ascending order of digests; constant memory."""

    def count(self) -> int:
        """Return the number of stored ballots, unpublished (sealed) and published."""

    def role(self) -> str:
        """Return the database user and server of this store, or "" if it has none."""

    def wait_for_others(self) -> None:
        """Wait until all other transactions are durable or rolled back; a dead process may have a commit pending."""

    def rebuild(self) -> None:
        """After the vote closes, erase the ballots' publication times and rewrite them in key order.

        This hides the order of arrival.
        """

    def close(self) -> None:
        """Close the database."""


@runtime_checkable
class CopiedStore(Protocol):
    """An optional interface of a store with a standby database: waiting for replication without blocking others."""

    def wait_for_copy(self) -> None:
        """Wait until the standby database server has everything that can be read here."""


@runtime_checkable
class SnapshotStore(Protocol):
    """An optional store interface: counting attendance marks or ballots as of one moment, without blocking voters."""

    def snapshot(self) -> AbstractContextManager[Callable[[], int]]:
        """Yield a function that counts the confirmed attendance marks, or the ballots, as of now.

        It returns what `confirmed` or `count` would return now, whatever is written afterwards.
        """
