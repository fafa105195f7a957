# SPDX-License-Identifier: GPL-3.0-or-later
"""The drill in an election folder: a test decryption that shows, before sealing, that every quorum can decrypt.

Each trustee posts a random contribution, then decryption shares of the values derived from all contributions. A
*position* is a share's index (group, member); a delegate and their substitute have the same one.

Spec: DRL-P1 to DRL-P3
"""

from __future__ import annotations

from collections.abc import Sequence
from contextlib import suppress
from dataclasses import dataclass
from itertools import product
from typing import TypeVar

from evote._core.protocol.drill_verification import (
    drill_contexts,
    drill_seed,
    remember_valid,
    verify_drill,
    verify_drill_shares,
)
from evote._core.record.key_share import KeyShare
from evote._core.record.keys import Drill, DrillContribution, DrillShares, KeyRecord
from evote._core.record.quorum_text import names_at
from evote._internal.clock import Clock, system_clock
from evote.errors import REFUSALS, EncodingError, StateError, VerificationError, WrongFile
from evote.keys.trial_decryption_drill import contribute_to_drill, finish_drill, make_drill_shares
from evote.office.ceremony.dealer_key_generation import read_circle, record_key_operation
from evote.office.ceremony.replaced_keys import KeyNotes
from evote.storage.election.operations_journal import SERVICE
from evote.storage.election.trustee_inbox import DRILL_CONTRIBUTION, DRILL_SHARES, inbox_folder, post
from evote.storage.election.unsealed_key_record_reader import DRILL_FILE, ceremony_folder
from evote.storage.file_location_type import Location
from evote.storage.files import is_file, read_document, remove_file, write_durably

PositionIndex = tuple[int, int]
DrillDocument = TypeVar("DrillDocument", DrillContribution, DrillShares)


@dataclass(frozen=True, slots=True)
class DrillProgress:
    """What trustees have posted so far for the test decryption (drill): random contributions and decryption shares.

    Both are ordered by the index of the trustee's key share.
    Damaged files, files for another key and shares for another seed are left out.
    """

    keys: KeyRecord
    contributions: dict[PositionIndex, DrillContribution]
    shares: dict[PositionIndex, DrillShares]

    @property
    def without_contribution(self) -> tuple[PositionIndex, ...]:
        """The key share indices (group, member) whose trustee has not posted randomness for the test decryption."""
        return tuple(sorted(set(self.keys.positions) - set(self.contributions)))

    @property
    def without_shares(self) -> tuple[PositionIndex, ...]:
        """The key share indices (group, member) whose trustee has not posted their shares of the test decryption."""
        return tuple(sorted(set(self.keys.positions) - set(self.shares)))

    @property
    def ordered(self) -> tuple[DrillContribution, ...]:
        """The trustees' random contributions to the test decryption, sorted by key share index."""
        return tuple(self.contributions[index] for index in sorted(self.contributions))


def position_of(keys: KeyRecord, trustee: str) -> PositionIndex:
    """Return the index (group number, member number) of a trustee's key share.

    A substitute has the index of the trustee they stand in for.
    """
    position, _ = keys.trustee(trustee)
    return position.group, position.member


def read_drill_progress(directory: Location, keys: KeyRecord, out: Location | None = None) -> DrillProgress:
    """Read what trustees have posted so far for the test decryption of a verified key.

    `out` is also read: trustees post there if their copy of the folder is read-only.

    Spec: DRL-P1, DRL-P2
    """
    folders = (directory,) if out is None else (out, directory)
    contributed = _read_posted(folders, keys, DRILL_CONTRIBUTION, DrillContribution)
    contributions = {index: found[-1] for index, found in contributed.items()}
    if set(contributions) != set(keys.positions):
        return DrillProgress(keys, contributions, {})
    seed = drill_seed(keys, [contributions[index] for index in sorted(contributions)])
    shares = {}
    for index, posted in _read_posted(folders, keys, DRILL_SHARES, DrillShares).items():
        found = [candidate for candidate in posted if candidate.seed == seed]
        if len(found) > 1:  # both delegate and substitute posted: prefer a valid one
            found = [candidate for candidate in found if has_valid_proofs(keys, candidate)] or found
        if found:
            shares[index] = found[-1]
    return DrillProgress(keys, contributions, shares)


def has_valid_proofs(keys: KeyRecord, shares: DrillShares) -> bool:
    """Tell whether the proofs of a trustee's decryption shares for the test decryption are valid."""
    try:
        verify_drill_shares(keys, shares.seed, drill_contexts(keys, shares.seed), [shares])
    except REFUSALS:
        return False
    return True


def _read_posted(
    folders: Sequence[Location], keys: KeyRecord, name: str, kind: type[DrillDocument]
) -> dict[PositionIndex, list[DrillDocument]]:
    """Read the trustees' files of one name for this key's test decryption, grouped by key share index.

    Each group follows the order of `folders`.
    """
    found: dict[PositionIndex, list[DrillDocument]] = {}
    for folder, trustee in product(folders, keys.trustees):
        index = position_of(keys, trustee.id)
        path = inbox_folder(folder, trustee.id) / name
        if is_file(path):
            with suppress(EncodingError, WrongFile):  # damaged in transit; the trustee posts it again
                posted = read_document(path, kind)
                if (posted.keys, (posted.group, posted.member)) == (keys.digest(), index):
                    found.setdefault(index, []).append(posted)
    return dict(sorted(found.items()))


def take_part_in_drill(
    directory: Location,
    keys: KeyRecord,
    share: KeyShare,
    progress: DrillProgress,
    out: Location | None = None,
) -> tuple[bool, bool]:
    """Post a trustee's part of the test decryption: randomness first, then decryption shares once all have posted it.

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
    index = (share.position.group, share.position.member)
    contributed = index not in progress.contributions
    if contributed:
        post(out or directory, share.trustee.id, DRILL_CONTRIBUTION, contribute_to_drill(keys, share))
        progress = read_drill_progress(directory, keys, out)
    posted = progress.shares.get(index)
    due = not progress.without_contribution and (posted is None or not has_valid_proofs(keys, posted))
    if due:
        shares = make_drill_shares(keys, share, progress.ordered)
        post(out or directory, share.trustee.id, DRILL_SHARES, shares)
    return contributed, due


def complete_drill(
    directory: Location, keys: KeyRecord, *, actor: str = SERVICE, clock: Clock = system_clock
) -> Drill:
    """Finish the test decryption of a verified key with every required quorum, and save its transcript.

    Raises:
        StateError: A position has not posted (DRL-1, DRL-3), or the log of operations is damaged or full (EVT-1).
        FaultyTrustee: A share's proof fails (DEC); `subject` is its position, "group.member".
        ProtocolError: Every share is valid but decryption fails (DRL-4, DRL-5).

    Spec: DRL-P3, EVT-2
    """
    progress = read_drill_progress(directory, keys)
    if progress.without_contribution:
        raise StateError(
            "The drill lacks the contribution of {names}; each must run: evote ceremony check DIR --share FILE",
            names=names_at(keys, progress.without_contribution),
            check="DRL-1",
        )
    if progress.without_shares:
        raise StateError(
            "The drill lacks the shares of {names}; each must run: evote ceremony check DIR --share FILE",
            names=names_at(keys, progress.without_shares),
            check="DRL-3",
        )
    transcript = finish_drill(keys, progress.ordered, list(progress.shares.values()))
    remember_valid(transcript)  # `progress` has every position, in order, and `finish_drill` checked the rest
    record_key_operation(directory, "drill-passed", keys, actor, clock())
    write_durably(ceremony_folder(directory) / DRILL_FILE, transcript.to_bytes())
    KeyNotes(directory, keys).note_if_passed()
    return transcript


def remove_drill_shares(directory: Location, keys: KeyRecord, position: str) -> None:
    """Delete the test decryption shares made with one key share ("group.member"), so that they are posted again.

    Spec: DRL-P2
    """
    for trustee in keys.trustees:
        held, _ = keys.trustee(trustee.id)
        if f"{held.group}.{held.member}" == position:
            remove_file(inbox_folder(directory, trustee.id) / DRILL_SHARES)


def is_drilled(directory: Location, keys: KeyRecord) -> bool:
    """Tell whether the election folder holds a valid transcript of this key's test decryption."""
    path = ceremony_folder(directory) / DRILL_FILE
    if not is_file(path):
        return False
    try:
        drill = read_document(path, Drill)
        verify_drill(keys, drill, trusting=True)
    except (EncodingError, VerificationError):
        return False
    return True
