# SPDX-License-Identifier: GPL-3.0-or-later
"""Replaces damaged signatures in the register with their copies in a backup, while voting goes on.

The backup need not be trusted, nor say which of its elections this is: only the voter can make a valid signature.

Spec: ELG-10
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from io import BytesIO
from itertools import groupby
from operator import itemgetter
from typing import cast

from evote._core.record.attendance import is_mark_signed
from evote.office.box import locks
from evote.office.box.mark_signatures import unsigned_marks
from evote.office.box.shared_box_resources import BoxContext
from evote.office.box.stores.sql_voter_register import SqlRegister, dumped_signatures
from evote.storage.file_location_type import Location


def repair_signatures(directory: Location, backup: Iterable[tuple[str, bytes]]) -> tuple[int, int]:
    """Return how many signatures were repaired and how many are still wrong, given a backup's named chunks."""
    with BoxContext.open(directory) as context, locks.sequencer_lock(context.private):
        election = context.election
        register = cast("SqlRegister", context.register)
        marks = unsigned_marks(context)
        damaged = {(mark.voter, mark.contest): mark for mark in marks}
        found = {
            (voter, contest): signature
            for voter, contest, signature in _signatures_in(backup)
            if (mark := damaged.get((voter, contest)))
            and is_mark_signed(election.id, mark.entry, mark.key, signature)
        }
        for (voter, contest), signature in found.items():
            register.replace_signature(voter, contest, signature)
    return len(found), len(damaged) - len(found)


def _signatures_in(backup: Iterable[tuple[str, bytes]]) -> Iterator[tuple[str, str, bytes]]:
    for name, chunks in groupby(backup, itemgetter(0)):
        if name.endswith("private/snapshot/entitlements"):
            yield from dumped_signatures(BytesIO(b"".join(map(itemgetter(1), chunks))))
