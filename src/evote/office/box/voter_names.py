# SPDX-License-Identifier: GPL-3.0-or-later
"""The names and contests of a sealed election's voters, for the pages and messages that address them."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Final
from weakref import WeakKeyDictionary

from evote.office.box.service import BallotBox
from evote.storage.election.file_closure_markers import is_voter_data_purged

_KNOWN: Final = WeakKeyDictionary[BallotBox, tuple[bytes, Mapping[str, str]]]()
_SORTED: Final = WeakKeyDictionary[BallotBox, tuple[Mapping[str, str], tuple[str, ...]]]()


def voter_names(box: BallotBox) -> Mapping[str, str]:
    """Return the name of everybody on the roll, by voter id; a name may be "". It is empty after a purge.

    The roll is read once for each box and seal. Raises `StateError` before the sealing (ACT-1).
    """
    context = box._context  # noqa: SLF001 - part of the box, but kept out of its public methods
    if is_voter_data_purged(context.directory):
        _KNOWN.pop(box, None)
        _SORTED.pop(box, None)
        return {}
    election = context.election.id
    known = _KNOWN.get(box)
    if known is None or known[0] != election:
        known = _KNOWN[box] = election, {voter.id: voter.name for voter in context.register.voters()}
    return known[1]


def sorted_voter_ids(box: BallotBox) -> tuple[str, ...]:
    """Return the ids of `voter_names`, in an order that is the same in every process."""
    names, known = voter_names(box), _SORTED.get(box)
    if known is None or known[0] is not names:
        known = _SORTED[box] = names, tuple(sorted(names))
    return known[1]


def contest_ids_of(box: BallotBox, voter: str) -> frozenset[str]:
    """Return the contests that have this voter on their roll. Unlike `BallotBox.status`, it settles no cast."""
    return frozenset(box._context.rights(voter))  # noqa: SLF001 - as above
