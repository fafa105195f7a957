# SPDX-License-Identifier: GPL-3.0-or-later
"""The ballots in the box: encrypted under the slot key until they are published, and stored by digest afterwards.

Spec: BOX-4, BOX-9
"""

from __future__ import annotations

import hashlib
import heapq
import sys
import time
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from collections.abc import Set as AbstractSet
from contextlib import contextmanager
from dataclasses import dataclass, field, replace
from itertools import islice
from typing import Final, Literal

from evote._core.protocol.slot_key import SealedBallot, SlotKey, altered_ballot
from evote._core.record.checkpoint import Checkpoint
from evote._internal.progress import reporting_pass, with_progress
from evote.errors import StateError
from evote.office.box.stores.ballot_sealing_key import SlotKeyFiles
from evote.office.box.stores.interfaces import (
    BoxState,
    BoxStore,
    CopiedStore,
    PublishedBallot,
    PutResult,
)
from evote.phrases import Phrase

_BATCH_SIZE: Final = 64  # ballots read or written at once
_SORT_RUN: Final = 512  # sorted at once
_GIL_INTERVAL: Final = 0.0005  # seconds
_ERASING: Final = Phrase("Erasing the temporary copies")


@dataclass(frozen=True, slots=True)
class Resealed:
    """The next key for encrypting unpublished ballots, and those ballots re-encrypted under it.

    They are indexed by their current storage names.
    """

    key: SlotKey
    ballots: dict[bytes, SealedBallot] = field(repr=False)


@dataclass(eq=False)
class SealedBallots:
    """The ballot store together with the slot key, which encrypts the ballots until they are published.

    Reading an altered sealed ballot raises `StateError` (BOX-4).

    `pause` sleeps for the given seconds between batches to let casts run.
    """

    store: BoxStore
    keys: SlotKeyFiles
    pause: Callable[[float], None] = time.sleep

    # Casting

    def put(self, key: SlotKey, ballot: SealedBallot, body: bytes, square: bytes) -> PutResult:
        """Store a ballot durably; see `BoxStore.put`.

        Spec: BAL-4, BOX-4
        """
        return self.store.put(ballot, hashlib.sha256(body).digest(), square, key.mark)

    def get(self, digest: bytes) -> PublishedBallot | None:
        """Return a ballot by the SHA-256 of its bytes, decrypting it if it is not published yet; or None."""
        if (published := self.store.published(digest)) is not None:
            return published
        if not self.store.state().slot_key:
            return None
        key = self.keys.current()
        if not (found := self.store.sealed([key.name(digest)])):
            return None
        if isinstance(self.store, CopiedStore):
            self.store.wait_for_copy()  # visible here, but perhaps not yet on the standby
        square, body = key.open(found[0])
        return PublishedBallot(digest, square, found[0].slot, body)

    def waiting(self, leaf: bytes) -> bytes | Literal["absent", "unknown"]:
        """Return the bytes of the unpublished ballot with this leaf hash, or why there are none.

        It takes no lock, so that voters' checks neither wait for a closing nor delay one.

        Spec: REF-4
        """
        key = self.keys.find()
        if key is None or (name := key.name_of_leaf(leaf)) is None:
            return "unknown"
        if found := self.store.sealed([name]):
            return key.open(found[0])[1]
        is_renamed = self.store.state().slot_key != key.mark  # by a publication
        return "unknown" if is_renamed else "absent"

    # Under the exclusive lock

    def is_settled(self) -> bool:
        """Tell whether the file `slot.key` holds the key for unpublished ballots that the box's state names, if any."""
        mark, key = self.store.state().slot_key, self.keys.find()
        return not mark or (key is not None and key.mark == mark)

    def settle(self) -> None:
        """Keep only the key for unpublished ballots that the box's state names, and erase any other.

        Raises `StateError` if that slot key is missing (BOX-15).
        """
        if mark := self.store.state().slot_key:
            self.keys.settle(mark)

    def tickets(self) -> set[bytes]:
        """Return the tickets of all unpublished ballots; a ticket links a stored ballot to an unfinished cast."""
        if not self.store.state().slot_key:
            return set()
        key = self.keys.current()
        return {key.ticket(head) for head in self.store.sealed_heads()}

    def sealed(self, known: AbstractSet[bytes] = frozenset()) -> Iterator[tuple[bytes, PublishedBallot]]:
        """Yield the storage name and decrypted contents of each unpublished ballot whose name is not in `known`.

        Only the names are kept in memory.
        """
        yield from self._opened([head.key for head in self.store.sealed_heads() if head.key not in known])

    def _opened(
        self, names: Sequence[bytes], *, pausing: bool = False
    ) -> Iterator[tuple[bytes, PublishedBallot]]:
        """Yield the storage name and decrypted contents of these unpublished ballots, a batch at a time."""
        counted = with_progress(Phrase("Reading the unpublished ballots"), names, len(names))
        for batch in self._batches(counted, pausing=pausing):
            yield from zip(batch, self.open(batch), strict=True)

    def find(self, digests: Collection[bytes]) -> Iterator[bytes]:
        """Yield those of the given ballot digests that belong to a sealed (not yet published) ballot in the box."""
        key = self.keys.current()
        names = {key.name(digest): digest for digest in digests}
        for batch in self._batches(list(names)):
            yield from (names[ballot.key] for ballot in self.store.sealed(batch))

    def open(self, names: Sequence[bytes]) -> list[PublishedBallot]:
        """Remove the storage encryption from these unpublished ballots, and return them in the order given.

        Raises `StateError` if one is altered or missing (BOX-4).
        """
        key = self.keys.current()
        found = {ballot.key: ballot for ballot in self.store.sealed(names)}
        opened = []
        for name in names:
            square, body = key.open(found[name]) if name in found else (b"", b"")
            digest = hashlib.sha256(body).digest()
            if key.name(digest) != name:
                raise altered_ballot(name)
            opened.append(PublishedBallot(digest, square, found[name].slot, body))
        return opened

    def close_slots(self, until: int) -> None:
        """Stop assigning new ballots to publication times up to `until`. No cast may be running.

        Raises `StateError` if another machine has written to the box (BOX-4).

        Spec: BOX-9
        """
        old = self.store.state()
        if until > old.closed_until:
            self._set_state(old, replace(old, closed_until=until))

    def due(self, until: int, *, pausing: bool = True) -> dict[bytes, bytes]:
        """Map the digest of each unpublished ballot that is due for publication by `until` to its storage name.

        `pausing` leaves time for casts.
        """
        keys = (head.key for head in self.store.sealed_heads() if head.slot <= until)
        names = [name for batch in self._batches(keys, _SORT_RUN, pausing=pausing) for name in batch]
        return {ballot.digest: name for name, ballot in self._opened(names, pausing=pausing)}

    def add(self, due: Mapping[bytes, bytes], *, pausing: bool = True) -> None:
        """Store ballots that were appended to the log as published, in digest order.

        `due` maps their digests to their storage names.

        Spec: BOX-9
        """
        ordered = self.sort_in_batches(due, pausing=pausing)
        counted = with_progress(Phrase("Storing the published ballots"), ordered, len(due))
        for batch in self._batches(counted, pausing=pausing):
            self.store.add(self.open([due[digest] for digest in batch]))

    def forget(self, names: Collection[bytes]) -> None:
        """Remove the leftover encrypted copies of published ballots, in batches sorted by name, during voting.

        Their casts must already be settled.

        Spec: BOX-9
        """
        counted = with_progress(_ERASING, self.sort_in_batches(names), len(names))
        for batch in self._batches(counted, pausing=True):
            self.store.forget(batch)

    def reseal(self, published: AbstractSet[bytes], done: Resealed | None = None) -> Resealed:
        """Re-encrypt the unpublished ballots under the next slot key while voting continues, to shorten `rotate_key`.

        Continues from `done` if it is given, and otherwise generates the key.
        """
        done = done or Resealed(SlotKey.generate(), {})
        names = [head.key for head in self.store.sealed_heads() if head.key not in published]
        fresh = self._opened([name for name in names if name not in done.ballots], pausing=True)
        sealed = {name: done.key.seal(ballot.body, ballot.square, ballot.slot) for name, ballot in fresh}
        return Resealed(done.key, done.ballots | sealed)

    def rotate_key(
        self, published: AbstractSet[bytes], until: int, head: Checkpoint, ready: Resealed | None = None
    ) -> None:
        """Replace the key that encrypts unpublished ballots: re-encrypt them under a new key, and erase the old one.

        The sealed copies of published ballots are dropped.

        No cast may be running. Safe to repeat after an interruption.

        Args:
            published: Names of sealed ballots that are both logged and stored as published.
            until: The last completed publication time.
            ready: An earlier result of `reseal`.

        Raises:
            StateError: Another machine has written to the box (BOX-4).

        Spec: BOX-9
        """
        old, rest = self.store.state(), self.reseal(published, ready)
        # The new key is durable before the store names it; the old key is erased only afterwards.
        self.keys.prepare(rest.key)
        done = max(until, old.published_until)
        new = BoxState(rest.key.mark, max(done, old.closed_until), done, head.size, head.root)
        with reporting_pass(_ERASING):
            if not self.store.turn(old, new, list(rest.ballots.values())):
                raise _written_by_another()
        self.keys.settle(rest.key.mark)

    def reset_state(self) -> None:
        """Reset the state of an empty ballot box when its election is sealed again.

        An interrupted opening of the vote may have set that state.

        Raises `StateError` if another machine has written to the box (BOX-4).

        Spec: BOX-12
        """
        self._set_state(self.store.state(), BoxState())

    def finish(self, head: Checkpoint) -> None:
        """After the vote closes, erase publication times, traces of arrival and the key for unpublished ballots.

        Every ballot must be published (BOX-9).

        Spec: BOX-10
        """
        if next(self.store.sealed_heads(), None) is not None:
            raise StateError("A ballot in the box is not published.", check="BOX-9")
        old = self.store.state()
        self._set_state(old, replace(old, slot_key=b"", log_size=head.size, log_root=head.root))
        self.store.rebuild()
        self.keys.destroy()

    def _set_state(self, old: BoxState, new: BoxState) -> None:
        """Replace the box's state; raise `StateError` if another machine has changed it (BOX-4)."""
        if not self.store.set_state(old, new):
            raise _written_by_another()

    def sort_in_batches(self, items: Iterable[bytes], *, pausing: bool = True) -> Iterator[bytes]:
        """Sort in short runs that are merged lazily; one long `sorted` would hold the GIL and block casts."""
        return heapq.merge(*map(sorted, self._batches(items, _SORT_RUN, pausing=pausing)))

    def _batches(
        self, items: Iterable[bytes], size: int = _BATCH_SIZE, *, pausing: bool = False
    ) -> Iterator[Sequence[bytes]]:
        """Yield items in batches, optionally pausing after each so that voters can cast ballots."""
        rest = iter(items)
        for first in rest:
            with self.throttled(pausing=pausing):
                yield [first, *islice(rest, size - 1)]

    @contextmanager
    def throttled(self, *, pausing: bool = True) -> Iterator[None]:
        """After the block, pause for half as long as it took, leaving the database, disk and processor to voters."""
        began = time.monotonic()
        yield
        if pausing:
            self.pause((time.monotonic() - began) / 2)


@contextmanager
def short_gil_interval() -> Iterator[None]:
    """Switch threads ten times as often within the block, so that concurrent ballot casts get the GIL sooner.

    A cast needs it at each of its many steps.
    """
    usual = sys.getswitchinterval()
    sys.setswitchinterval(min(usual, _GIL_INTERVAL))
    try:
        yield
    finally:
        if usual > _GIL_INTERVAL:  # otherwise another thread lowered it and will restore it
            sys.setswitchinterval(usual)


def _written_by_another() -> StateError:
    return StateError(
        "Another machine has written to the register and the box: only one machine may serve an election.",
        check="BOX-4",
    )
