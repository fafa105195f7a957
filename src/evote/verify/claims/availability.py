# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether the tally is still possible: which shares were shown to open since the sealing, and which are destroyed.

Spec: KEY-10, KEY-12
"""

from __future__ import annotations

from collections.abc import Collection, Mapping
from dataclasses import dataclass

from evote.record.keys import KeyRecord


@dataclass(frozen=True, slots=True)
class Availability:
    """What the trustees' statements say of the shares.

    Attributes:
        checked: Trustee id -> POSIX seconds of their last statement that their share opens.
        destroyed: Ids of those whose shares are destroyed.
        unshown: Group id -> how many more holders must show their share since the sealing for a lawful quorum.
        missing: Group id -> how many holders are missing for any lawful quorum; empty while the tally is possible.
    """

    checked: Mapping[str, int]
    destroyed: Collection[str]
    unshown: Mapping[str, int]
    missing: Mapping[str, int]

    @property
    def possible(self) -> bool:
        """Whether shares of a lawful quorum are left."""
        return not self.missing

    @property
    def shown(self) -> bool:
        """Whether a lawful quorum of the shares that are left was shown to open since the sealing."""
        return not self.unshown


def share_availability(
    keys: KeyRecord, checked: Mapping[str, int], destroyed: Collection[str]
) -> Availability:
    """Say from verified statements whether the tally is still possible.

    A destroyed share of a delegate does not take the substitute's from them: it is another file.

    Args:
        keys: The election's key record, drilled before it was sealed.
        checked: Trustee id -> time of a statement that verified (KEY-10).
        destroyed: Ids of trustees whose statement of destruction verified (KEY-12).

    Spec: KEY-10, KEY-12
    """
    left = [one.id for one in keys.trustees if one.id not in destroyed]
    shown = [one for one in left if one in checked]
    return Availability(
        dict(checked), frozenset(destroyed), keys.still_needed(shown), keys.still_needed(left)
    )
