# SPDX-License-Identifier: GPL-3.0-or-later
"""Reading the progress of a drill from the trustees' posted files.

Spec: DRL-P1, DRL-P2
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from itertools import product
from typing import TypeVar

from evote.board.trustee_inbox import DRILL_CONTRIBUTION, DRILL_SHARES, inbox_folder
from evote.errors import REFUSALS, EncodingError, WrongFile
from evote.protocol.drill import drill_contexts, drill_seed, verify_drill_shares
from evote.record.keys import DrillContribution, DrillShares, KeyRecord
from evote.storage.files import is_file, read_document
from evote.storage.location import Location

Place = tuple[int, int]
Posted = TypeVar("Posted", DrillContribution, DrillShares)


@dataclass(frozen=True, slots=True)
class DrillProgress:
    """The contributions and shares posted for a drill, in order of position.

    Damaged files, files for another key and shares for another seed are left out.
    """

    keys: KeyRecord
    contributions: dict[Place, DrillContribution]
    shares: dict[Place, DrillShares]

    @property
    def without_contribution(self) -> tuple[Place, ...]:
        """The positions that have not contributed."""
        return tuple(sorted(set(self.keys.positions) - set(self.contributions)))

    @property
    def without_shares(self) -> tuple[Place, ...]:
        """The positions that have not posted their shares."""
        return tuple(sorted(set(self.keys.positions) - set(self.shares)))

    @property
    def ordered(self) -> tuple[DrillContribution, ...]:
        """All contributions, in order of position."""
        return tuple(self.contributions[place] for place in sorted(self.contributions))


def read_drill_progress(directory: Location, keys: KeyRecord, out: Location | None = None) -> DrillProgress:
    """Read the drill files posted for a verified key, including those in `out` if the copy is read-only.

    Spec: DRL-P1, DRL-P2
    """
    folders = (directory,) if out is None else (out, directory)
    contributions = {
        place: found[-1]
        for place, found in _posted(folders, keys, DRILL_CONTRIBUTION, DrillContribution).items()
    }
    if set(contributions) != set(keys.positions):
        return DrillProgress(keys, contributions, {})
    seed = drill_seed(keys, [contributions[place] for place in sorted(contributions)])
    shares = {}
    for place, posted in _posted(folders, keys, DRILL_SHARES, DrillShares).items():
        found = [one for one in posted if one.seed == seed]
        if len(found) > 1:  # both delegate and substitute posted: prefer a valid one
            found = [one for one in found if is_right(keys, one)] or found
        if found:
            shares[place] = found[-1]
    return DrillProgress(keys, contributions, shares)


def is_right(keys: KeyRecord, shares: DrillShares) -> bool:
    """Tell whether the proofs of these drill shares verify."""
    try:
        verify_drill_shares(keys, shares.seed, drill_contexts(keys, shares.seed), [shares])
    except REFUSALS:
        return False
    return True


def _posted(
    folders: Sequence[Location], keys: KeyRecord, name: str, kind: type[Posted]
) -> dict[Place, list[Posted]]:
    """Return the posted documents by position, in the order of `folders`."""
    found: dict[Place, list[Posted]] = {}
    for folder, trustee in product(folders, keys.trustees):
        position, _ = keys.trustee(trustee.id)
        place = (position.group, position.member)
        path = inbox_folder(folder, trustee.id) / name
        if not is_file(path):
            continue
        try:
            posted = read_document(path, kind)
        except (EncodingError, WrongFile):
            continue  # damaged in transit; the trustee posts it again
        if (posted.keys, (posted.group, posted.member)) == (keys.digest(), place):
            found.setdefault(place, []).append(posted)
    return dict(sorted(found.items()))
