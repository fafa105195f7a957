# SPDX-License-Identifier: GPL-3.0-or-later
"""Reading the progress of a drill from the trustees' posted files.

Spec: DRL-P1, DRL-P2
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from itertools import product
from typing import TypeVar

from evote.board.ceremony_folder import (
    DRILL_FILE,
    ceremony_folder,
)
from evote.board.operations_journal import SERVICE
from evote.board.trustee_inbox import DRILL_CONTRIBUTION, DRILL_SHARES, inbox_folder, post
from evote.clock import Clock, system_clock
from evote.errors import (
    REFUSALS,
    EncodingError,
    StateError,
    VerificationError,
    WrongFile,
)
from evote.keys.drill import contribute_to_drill, finish_drill, make_drill_shares
from evote.office.ceremony.dealing import read_circle, record_key_operation
from evote.protocol.drill import drill_contexts, drill_seed, remember_valid, verify_drill, verify_drill_shares
from evote.record.key_share import KeyShare
from evote.record.keys import Drill, DrillContribution, DrillShares, KeyRecord
from evote.record.quorum import names_at
from evote.storage.files import (
    is_file,
    read_document,
    remove_file,
    write_durably,
)
from evote.storage.location import Location

PositionIndex = tuple[int, int]
Posted = TypeVar("Posted", DrillContribution, DrillShares)


@dataclass(frozen=True, slots=True)
class DrillProgress:
    """The contributions and shares posted for a drill, in order of position.

    Damaged files, files for another key and shares for another seed are left out.
    """

    keys: KeyRecord
    contributions: dict[PositionIndex, DrillContribution]
    shares: dict[PositionIndex, DrillShares]

    @property
    def without_contribution(self) -> tuple[PositionIndex, ...]:
        """The positions that have not contributed."""
        return tuple(sorted(set(self.keys.positions) - set(self.contributions)))

    @property
    def without_shares(self) -> tuple[PositionIndex, ...]:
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
            found = [one for one in found if has_valid_proofs(keys, one)] or found
        if found:
            shares[place] = found[-1]
    return DrillProgress(keys, contributions, shares)


def has_valid_proofs(keys: KeyRecord, shares: DrillShares) -> bool:
    """Tell whether the proofs of these drill shares verify."""
    try:
        verify_drill_shares(keys, shares.seed, drill_contexts(keys, shares.seed), [shares])
    except REFUSALS:
        return False
    return True


def _posted(
    folders: Sequence[Location], keys: KeyRecord, name: str, kind: type[Posted]
) -> dict[PositionIndex, list[Posted]]:
    """Return the posted documents by position, in the order of `folders`."""
    found: dict[PositionIndex, list[Posted]] = {}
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


def take_part_in_drill(
    directory: Location,
    keys: KeyRecord,
    share: KeyShare,
    progress: DrillProgress,
    out: Location | None = None,
) -> tuple[bool, bool]:
    """Post a trustee's drill contribution, then their shares once everyone has contributed.

    Args:
        keys: Already verified.
        share: Opened and checked; secret.
        progress: Freshly read for this key.
        out: Where to post if `directory` is a read-only copy.

    Returns:
        Whether this call posted the contribution, and whether it posted the shares.

    Spec: DRL-P1, DRL-P2, DKG-9
    """
    read_circle(directory, keys)  # a caller may have opened the share with a key record of its own
    place = (share.position.group, share.position.member)
    contributed = place not in progress.contributions
    if contributed:
        post(out or directory, share.trustee.id, DRILL_CONTRIBUTION, contribute_to_drill(keys, share))
        progress = read_drill_progress(directory, keys, out)
    mine = progress.shares.get(place)
    due = not progress.without_contribution and (mine is None or not has_valid_proofs(keys, mine))
    if due:
        shares = make_drill_shares(keys, share, progress.ordered)
        post(out or directory, share.trustee.id, DRILL_SHARES, shares)
    return contributed, due


def complete_drill(
    directory: Location, keys: KeyRecord, *, actor: str = SERVICE, clock: Clock = system_clock
) -> Drill:
    """Open the drill's values with every required quorum of a verified key, and save the transcript.

    Raises:
        StateError: A position has not posted (DRL-1, DRL-3), or the log of operations is damaged or full (EVT-1).
        FaultyTrustee: A share's proof fails (DEC); `subject` is its position, "group.member".
        ProtocolError: Every share is valid but decryption fails (DRL-4, DRL-5).

    Spec: DRL-P3, EVT-2
    """
    progress = read_drill_progress(directory, keys)
    if progress.without_contribution:
        raise StateError(
            "The drill lacks the contribution of {names}; each must run: evote ceremony check",
            names=names_at(keys, progress.without_contribution),
            check="DRL-1",
        )
    if progress.without_shares:
        raise StateError(
            "The drill lacks the shares of {names}; each must run: evote ceremony check",
            names=names_at(keys, progress.without_shares),
            check="DRL-3",
        )
    transcript = finish_drill(keys, progress.ordered, list(progress.shares.values()))
    remember_valid(transcript)  # `progress` has every position, in order, and `finish_drill` checked the rest
    record_key_operation(directory, "drill-passed", keys, actor, clock())
    write_durably(ceremony_folder(directory) / DRILL_FILE, transcript.to_bytes())
    return transcript


def remove_drill_shares(directory: Location, keys: KeyRecord, position: str) -> None:
    """Remove the drill shares of a position ("group.member") so that its trustee posts them again.

    Spec: DRL-P2
    """
    for trustee in keys.trustees:
        place, _ = keys.trustee(trustee.id)
        if f"{place.group}.{place.member}" == position:
            remove_file(inbox_folder(directory, trustee.id) / DRILL_SHARES)


def is_drilled(directory: Location, keys: KeyRecord) -> bool:
    """Tell whether the folder holds a valid drill transcript for this key."""
    path = ceremony_folder(directory) / DRILL_FILE
    if not is_file(path):
        return False
    try:
        drill = read_document(path, Drill)
        verify_drill(keys, drill, trusting=True)
    except (EncodingError, VerificationError):
        return False
    return True
