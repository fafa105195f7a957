# SPDX-License-Identifier: GPL-3.0-or-later
"""Finding damage in a copy of an open vote's register and box, before anything relies on that copy.

Unlike the integrity check, this settles no cast and writes nothing, not even to the spare folder.

Spec: BAK-5
"""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import nullcontext, suppress
from hashlib import sha256
from typing import Final

from evote._core.protocol.slot_key import SlotKey, altered_ballot
from evote._core.record.log_entry import Kind, LogPhase
from evote._internal.translatable_count_phrases import ballots_in_words, marks_in_words
from evote.errors import BoardInconsistency, StateError
from evote.office.box import locks
from evote.office.box.election_phase import log_phase
from evote.office.box.shared_box_resources import BoxContext
from evote.office.box.stores.ballot_sealing_key import slot_keys_in
from evote.office.box.stores.interfaces import BoxStore
from evote.phrases import Phrase
from evote.storage.file_location_type import Location

_BATCH: Final = 64


def find_damage_during_casts(directory: Location) -> Phrase | None:
    """Return the damage that a snapshot of a served vote would have. Casts stop only for the counting."""
    with BoxContext.open(directory) as context, locks.sequencer_lock(context.private):
        return find_damage(context, named_slot_key(context), during_casts=True)


def named_slot_key(context: BoxContext) -> SlotKey | None:
    """Return the slot key that the box names, if the private folder has it."""
    mark = context.ballots.store.state().slot_key
    return next((key for key in slot_keys_in(context.private).values() if key.mark == mark), None)


def find_damage(context: BoxContext, key: SlotKey | None, *, during_casts: bool = False) -> Phrase | None:
    """Return why an open vote could not go on with these stores. `key` is the slot key that the box names."""
    if log_phase(context.private) != LogPhase.VOTING or context.record.is_cancelled():
        return None
    box = context.ballots.store
    if not box.state().slot_key:
        return Phrase("the box was never opened, but the log was")
    names = [head.key for head in box.sealed_heads()]
    try:
        stored = set(_verified_digests(box, key, names))
    except StateError:
        return Phrase("a ballot in the box was altered")
    if lost := sum(digest not in stored for digest in _logged_digests(context)):
        return Phrase("the log holds {ballots} that the box does not", ballots=ballots_in_words(lost))
    with locks.exclusive_lock(context.private) if during_casts else nullcontext():
        heads = list(box.sealed_heads())
        tickets = set(map(key.ticket, heads)) if key else set()
        return _wrong_count(context, len(stored) + len(heads) - len(names), tickets)


def _wrong_count(context: BoxContext, stored: int, tickets: set[bytes]) -> Phrase | None:
    marks = context.register.confirmed() + sum(
        cast.ticket in tickets for cast in context.register.in_flight()
    )
    if marks != stored:
        return Phrase(
            "the register holds {marks}, the box {ballots}",
            marks=marks_in_words(marks),
            ballots=ballots_in_words(stored),
        )
    if (most := context.high_water.read()) > stored:
        return Phrase("the box held {most}, but now holds {now}", most=ballots_in_words(most), now=stored)
    return None


def _verified_digests(box: BoxStore, key: SlotKey | None, names: list[bytes]) -> Iterator[bytes]:
    for digest, body in box.bodies():
        if sha256(body).digest() != digest:
            raise altered_ballot(digest)
        yield digest
    for start in range(0, len(names), _BATCH):
        for ballot in box.sealed(names[start : start + _BATCH]):
            if not key:
                raise altered_ballot(ballot.key)
            yield sha256(key.open(ballot)[1]).digest()


def _logged_digests(context: BoxContext) -> Iterator[bytes]:
    with suppress(
        BoardInconsistency
    ):  # an interrupted append leaves an extra file; only the stores are judged here
        for _, entry in context.record.log(context.election).entries():
            if entry.kind == Kind.BALLOT:
                yield entry.digest
