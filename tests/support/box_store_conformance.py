# SPDX-License-Identifier: GPL-3.0-or-later
"""Conformance tests for a `BoxStore`.

Spec: BOX-4, BOX-9, BAL-4
"""

from __future__ import annotations

from contextlib import suppress
from dataclasses import replace
from functools import partial
from hashlib import sha256
from typing import Final

from evote._core.protocol.slot_key import SealedBallot
from evote.office.box.stores.interfaces import BoxState, BoxStore, PublishedBallot, PutResult
from evote.testing.assertions import require, require_equal, run_concurrently

_KEY: Final = b"slot-key"
_STATE: Final = BoxState(_KEY, 11, 10, 2, b"r" * 32)
_MANY: Final = 600


def _digest(text: str) -> bytes:
    return sha256(text.encode()).digest()


def _sealed(name: str, slot: int = 20) -> SealedBallot:
    sealed = f"sealed in twelve bytes and more: {name}".encode()
    return SealedBallot(_digest(f"key {name}"), _digest(f"square {name}"), slot, sealed)


def _published(name: str, slot: int = 20) -> PublishedBallot:
    body = f"ballot {name}"
    return PublishedBallot(_digest(body), _digest(f"plain square {name}"), slot, body.encode())


def _put(box: BoxStore, name: str, slot_key: bytes = _KEY) -> PutResult:
    plain = _published(name)
    return box.put(_sealed(name), plain.digest, plain.square, slot_key)


def _sealed_keys(box: BoxStore) -> list[bytes]:
    return [head.key for head in box.sealed_heads()]


def _open_with(box: BoxStore, *names: str) -> None:
    box.set_state(BoxState(), _STATE)
    for name in names:
        _put(box, name)


class BoxStoreSuite:
    """Conformance tests for an implementation of the ballot store, `BoxStore`.

    Subclass it and provide a `box` fixture that returns an empty store.

    Spec: BOX-4
    """

    def test_new_box_is_empty(self, box: BoxStore) -> None:
        """A new ballot store has the default state and no ballots."""
        require_equal(box.state(), BoxState(), "A new box must have the default state.")
        require_equal(
            (box.count(), list(box.digests()), list(box.sealed_heads())),
            (0, [], []),
            "A new box must hold no ballots.",
        )
        require_equal(box.sealed([_digest("x")]), [], "sealed must skip an unknown key.")
        require(box.published(_digest("x")) is None, "published must return None for an unknown digest.")

    def test_state_is_replaced_by_compare_and_set(self, box: BoxStore) -> None:
        """Replacing the ballot store's state has no effect if the caller's copy of it is outdated."""
        require(box.set_state(BoxState(), _STATE), "set_state must replace the default state.")
        require_equal(box.state(), _STATE, "state must return the state that was set.")
        newer = replace(_STATE, log_size=5, log_root=b"s" * 32)
        require(not box.set_state(BoxState(), newer), "set_state must reject the outdated default state.")
        require(not box.set_state(replace(_STATE, log_size=1), newer), "set_state must compare every field.")
        require_equal(box.state(), _STATE, "A rejected set_state must change nothing.")
        require(box.set_state(_STATE, newer), "The call must succeed if `old` is the current state.")
        tries = [partial(box.set_state, newer, replace(newer, published_until=i)) for i in range(20, 28)]
        require_equal(sum(run_concurrently(tries)), 1, "Exactly one concurrent set_state must succeed.")

    def test_duplicate_ballot_is_rejected(self, box: BoxStore) -> None:
        """`put` rejects a ballot whose storage key or ciphertext digest (`square`) is already stored."""
        box.set_state(BoxState(), _STATE)
        require_equal(_put(box, "a"), "stored", "put must store a new ballot.")
        require_equal(_put(box, "a"), "copy", "put must reject the same ballot as a copy.")
        plain = _published("b")
        twin = replace(_sealed("b"), square=_sealed("a").square)
        require_equal(
            box.put(twin, plain.digest, plain.square, _KEY),
            "copy",
            "put must reject a second ballot with the same ciphertext digest (`square`).",
        )
        require_equal(
            box.sealed([_sealed("a").key]), [_sealed("a")], "sealed must return the ballot unchanged."
        )
        require_equal(box.count(), 1, "count must not include rejected ballots.")

    def test_ballot_under_stale_slot_key_is_rejected(self, box: BoxStore) -> None:
        """A ballot is stored only if it is encrypted under the slot key that the store's state names."""
        require_equal(_put(box, "a"), "stale", "put must reject ballots until a slot key is set.")
        box.set_state(BoxState(), _STATE)
        require_equal(_put(box, "a", b"old key."), "stale", "put must reject another slot key as stale.")
        require_equal(box.count(), 0, "A stale ballot must not be stored.")

    def test_concurrent_duplicates_store_one_ballot(self, box: BoxStore) -> None:
        """Of eight threads that put the same ballot, exactly one stores it."""
        box.set_state(BoxState(), _STATE)
        results = run_concurrently([partial(_put, box, "a") for _ in range(8)])
        require_equal(sorted(results), ["copy"] * 7 + ["stored"], "Exactly one concurrent put must succeed.")

    def test_published_ballots_are_stored_and_their_duplicates_rejected(self, box: BoxStore) -> None:
        """Adding published ballots is idempotent, and their sealed (pre-publication) copies stay until `turn`."""
        _open_with(box, "a", "b", "c")
        two = sorted((_published("a"), _published("b")), key=lambda ballot: ballot.digest)
        for _ in range(2):
            box.add(two)
        require_equal(len(_sealed_keys(box)), 3, "add must keep the sealed ballots.")
        require_equal(
            list(box.digests()), [ballot.digest for ballot in two], "digests must be in ascending order."
        )
        require_equal(
            list(box.bodies()),
            [(ballot.digest, ballot.body) for ballot in two],
            "bodies must be in the order of their digests.",
        )
        require_equal(box.published(two[0].digest), two[0], "published must return the ballot unchanged.")
        a = _published("a")
        for digest, square in ((a.digest, _digest("new")), (_digest("new"), a.square)):
            require_equal(
                box.put(_sealed("d"), digest, square, _KEY),
                "copy",
                "put must reject the digest or square of a published ballot.",
            )
        box.turn(_STATE, replace(_STATE, slot_key=b"next key"), [_sealed("c")])
        require_equal(
            _sealed_keys(box), [_sealed("c").key], "Only the unpublished ballot must remain sealed."
        )
        require_equal(box.count(), 3, "count must include each ballot exactly once.")

    def test_turn_replaces_state_and_sealed_ballots_atomically(self, box: BoxStore) -> None:
        """`turn` replaces the ballot store's state and its unpublished ballots atomically."""
        _open_with(box, "a", "b")
        newer = replace(_STATE, slot_key=b"next key", published_until=20)
        require(not box.turn(BoxState(), newer, []), "turn must reject an outdated state.")
        require_equal((box.state(), box.count()), (_STATE, 2), "A rejected turn must change nothing.")
        rest = [replace(_sealed("a"), key=_digest("key anew"), sealed=b"sealed anew, with another nonce")]
        require(box.turn(_STATE, newer, rest), "The call must succeed if `old` is the current state.")
        require_equal(box.state(), newer, "turn must set the new state.")
        require_equal(
            list(box.sealed_heads()), [rest[0].head], "turn must replace all sealed ballots with `rest`."
        )

    def test_forget_removes_only_named_ballots(self, box: BoxStore) -> None:
        """`forget` removes the named unpublished ballots, and ignores unknown keys."""
        _open_with(box, "a", "b", "c")
        for _ in range(2):
            box.forget([_sealed(name).key for name in "abx"])
        require_equal(
            _sealed_keys(box), [_sealed("c").key], "Only the unpublished ballot must remain sealed."
        )
        require_equal(box.state(), _STATE, "The box's state must not change.")

    def test_ballots_are_listed_in_key_order(self, box: BoxStore) -> None:
        """The order in which ballots are listed does not depend on their order of arrival."""
        box.set_state(BoxState(), _STATE)
        ballots = sorted((_published(str(i)) for i in range(_MANY)), key=lambda ballot: ballot.digest)
        for start in range(0, _MANY, 100):
            box.add(ballots[start : start + 100])
        for i in range(20):
            _put(box, f"late {i}")
        require_equal(
            list(box.digests()),
            [ballot.digest for ballot in ballots],
            "digests must yield every digest in order.",
        )
        require_equal(sum(1 for _ in box.bodies()), _MANY, "bodies must yield every published ballot.")
        keys = _sealed_keys(box)
        require_equal(keys, sorted(keys), "sealed_heads must be in key order.")
        require_equal(box.count(), _MANY + 20, "count must include sealed and published ballots.")

    def test_rebuild_erases_only_slots(self, box: BoxStore) -> None:
        """`rebuild` erases the ballots' publication times, and keeps the ballots and the store's state."""
        box.set_state(BoxState(), _STATE)
        box.add([_published("a", 7)])
        box.rebuild()
        require_equal(
            box.published(_published("a").digest), _published("a", 0), "rebuild must set the slot to 0."
        )
        require_equal(box.state(), _STATE, "The box's state must not change.")
        require_equal(_put(box, "a"), "copy", "put must still reject a copy after rebuild.")

    def test_failed_add_stores_nothing(self, box: BoxStore) -> None:
        """`add` rejects a whole batch in which two ballots have the same ciphertext digest (`square`)."""
        twins = [_published("a"), replace(_published("b"), square=_published("a").square)]
        with suppress(OSError):  # any adapter's StorageError
            box.add(twins)
            raise AssertionError(
                "The store must reject a second published ballot with the same ciphertext digest (`square`)."
            )
        require_equal(list(box.digests()), [], "A failed add must store none of its ballots.")
