# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

import hashlib
from collections.abc import Iterator
from pathlib import Path

import pytest

from evote._core.protocol.slot_key import SealedBallot
from evote._core.record.checkpoint import Checkpoint
from evote.errors import StateError
from evote.office.box.stores.ballot_sealing_key import SlotKeyFiles
from evote.office.box.stores.connect import connect, sqlite_url
from evote.office.box.stores.encrypted_ballot_store import SealedBallots
from evote.office.box.stores.interfaces import BoxState
from evote.office.box.stores.sql_box import SqlBox
from support.honest_server import put

HEAD = Checkpoint("vote.example/urn", 3, b"r" * 32)
BODIES = [b"ballot %d" % number for number in range(5)]


@pytest.fixture
def urn(tmp_path: Path) -> Iterator[SealedBallots]:
    store = SqlBox(connect(sqlite_url(tmp_path / "box.db")))
    found = SealedBallots(store, SlotKeyFiles(tmp_path), pause=lambda _: None)
    found.rotate_key(frozenset(), -1, HEAD)
    yield found
    store.close()


def _put(urn: SealedBallots, body: bytes, slot: int = 10) -> str:
    return put(urn, body, hashlib.sha256(b"square" + body).digest(), slot)


def _names(urn: SealedBallots) -> list[bytes]:
    return [name for name, _ in urn.sealed()]


def _publish(urn: SealedBallots, names: list[bytes]) -> None:
    urn.store.add(urn.open(names))
    urn.rotate_key(set(names), 10, HEAD)


def test_stored_ballot_is_found_by_digest_before_and_after_publication(urn: SealedBallots) -> None:
    assert [_put(urn, body) for body in BODIES] == ["stored"] * 5
    digests = {hashlib.sha256(body).digest(): body for body in BODIES}
    for digest, body in digests.items():
        found = urn.get(digest)
        assert found is not None
        assert (found.slot, found.body) == (10, body)
    assert {ballot.digest: ballot.body for _, ballot in urn.sealed()} == digests
    _publish(urn, _names(urn)[:2])
    assert (sum(1 for _ in urn.store.digests()), len(_names(urn)), urn.store.count()) == (2, 3, 5)
    assert all(urn.get(digest) is not None for digest in digests)
    assert urn.get(bytes(32)) is None


def test_interrupted_publication_duplicates_no_stored_ballot(urn: SealedBallots) -> None:
    for body in BODIES:
        _put(urn, body)
    names = _names(urn)
    urn.store.add(urn.open(names[:2]))
    assert len(_names(urn)) == 5
    _publish(urn, names)
    assert sorted(body for _, body in urn.store.bodies()) == sorted(BODIES)
    assert not _names(urn)


def test_duplicate_ballot_is_rejected_before_and_after_publication(urn: SealedBallots) -> None:
    _put(urn, BODIES[0])
    assert _put(urn, BODIES[0]) == "copy"
    _publish(urn, _names(urn))
    assert _put(urn, BODIES[0]) == "copy"


def test_publication_slot_key_rotation_reencrypts_unpublished_ballots_and_invalidates_old_key(
    urn: SealedBallots,
) -> None:
    for body in BODIES:
        _put(urn, body)
    old = urn.keys.current()
    before = {head.key for head in urn.store.sealed_heads()}
    urn.rotate_key(frozenset(), 10, HEAD)
    rows = urn.store.sealed([head.key for head in urn.store.sealed_heads()])
    assert urn.keys.current() != old
    assert len(rows) == 5
    assert not before & {row.key for row in rows}
    for row in rows:
        with pytest.raises(StateError):
            old.open(row)
    assert urn.put(old, old.seal(b"late", bytes(32), 20), b"late", bytes(32)) == "stale"


def test_reading_unpublished_ballot_swapped_in_database_raises_state_error(urn: SealedBallots) -> None:
    key = urn.keys.current()
    row = key.seal(BODIES[0], bytes(32), 10)
    other = key.seal(BODIES[1], bytes(32), 10)  # another good ballot under this one's name
    swapped = SealedBallot(row.key, row.square, 10, other.sealed)
    assert urn.store.put(swapped, bytes(32), bytes(32), key.mark) == "stored"
    for action in (lambda: _names(urn), lambda: urn.open([row.key]), lambda: urn.open([other.key])):
        with pytest.raises(StateError) as caught:
            action()
        assert caught.value.check == "BOX-4"


class _Behind(SqlBox):
    """The box as a machine sees it whose reading of the state is old."""

    def __init__(self, path: Path, state: BoxState) -> None:
        super().__init__(connect(sqlite_url(path)))
        self._seen = state

    def state(self) -> BoxState:
        return self._seen


def test_writer_with_stale_state_cannot_update_ballot_database(urn: SealedBallots, tmp_path: Path) -> None:
    behind = SealedBallots(_Behind(tmp_path / "box.db", urn.store.state()), urn.keys)
    _put(urn, BODIES[0])
    _publish(urn, _names(urn))
    state = urn.store.state()
    for action in (
        lambda: behind.rotate_key(frozenset(), 20, HEAD),
        lambda: behind.close_slots(30),
        lambda: behind.finish(HEAD),
    ):
        with pytest.raises(StateError) as caught:
            action()
        assert caught.value.check == "BOX-4"
    assert urn.store.state() == state
    behind.store.close()


def test_ballot_database_is_finalized_only_after_all_ballots_are_published(urn: SealedBallots) -> None:
    _put(urn, BODIES[0])
    with pytest.raises(StateError) as caught:
        urn.finish(HEAD)
    assert caught.value.check == "BOX-9"
    _publish(urn, _names(urn))
    urn.finish(HEAD)
    urn.finish(HEAD)
    found = urn.get(hashlib.sha256(BODIES[0]).digest())
    assert found is not None
    assert found.slot == 0
    with pytest.raises(StateError):
        urn.keys.current()
