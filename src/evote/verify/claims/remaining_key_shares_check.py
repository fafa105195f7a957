# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether enough key shares remain for the tally.

Spec: KEY-10, KEY-12
"""

from __future__ import annotations

from collections.abc import Collection, Mapping
from dataclasses import dataclass

from evote._core.record.keys import KeyRecord


@dataclass(frozen=True, slots=True)
class Availability:
    """Which shares of the decryption key are still available, according to the trustees' statements.

    It is true only if the tally is `possible`.

    Attributes:
        checked: Trustee id -> POSIX seconds of their last statement that their share opens.
        destroyed: Ids of those whose shares are destroyed.
        unshown: Group id -> how many more trustees must check their share, since the sealing, for a lawful quorum.
        missing: Group id -> how many trustees are missing for any lawful quorum; empty while the tally is possible.
    """

    checked: Mapping[str, int]
    destroyed: Collection[str]
    unshown: Mapping[str, int]
    missing: Mapping[str, int]

    def __bool__(self) -> bool:
        return self.possible

    @property
    def possible(self) -> bool:
        """Whether the tally is still possible: the key shares that are not destroyed form a lawful quorum."""
        return not self.missing

    @property
    def shown(self) -> bool:
        """Whether a lawful quorum of trustees has checked since sealing that their remaining key shares work."""
        return not self.unshown


def share_availability(
    keys: KeyRecord, checked: Mapping[str, int], destroyed: Collection[str]
) -> Availability:
    """Work out from the trustees' verified statements whether enough key shares remain for the tally.

    Destroying a delegate's share does not affect the substitute's, which is a separate file.

    Spec: KEY-10, KEY-12
    """
    left = [trustee.id for trustee in keys.trustees if trustee.id not in destroyed]
    shown = [trustee_id for trustee_id in left if trustee_id in checked]
    return Availability(
        dict(checked), frozenset(destroyed), keys.still_needed(shown), keys.still_needed(left)
    )
