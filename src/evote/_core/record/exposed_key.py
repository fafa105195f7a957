# SPDX-License-Identifier: GPL-3.0-or-later
"""The notice for a key that an earlier release dealt in a way that can leak it to less than a quorum.

Spec: KEY-15
"""

from __future__ import annotations

from typing import Final, Literal

from evote._core.manifest.model import Election
from evote._core.manifest.regime import regime_of
from evote._core.record.keys import KeyGroup, KeyRecord
from evote.phrases import Joined, Phrase

KeyState = Literal["dealt", "sealed", "in-use", "finished"]
"""A key is in use from the opening until the vote is counted, cancelled or abandoned."""

_ADVICE: Final[dict[KeyState, Phrase]] = {
    "dealt": Phrase("Upgrade the machine that dealt it, deal a new key, and repeat the drill."),
    "sealed": Phrase(
        "Before the vote opens, upgrade the machine that dealt it, deal a new key, repeat the drill and seal again. "
        "The election id then changes, and trustees who use their own copy of the page need the new file."
    ),
    "in-use": Phrase(
        "The key cannot be replaced now, and the election goes on. Tell the committee, and keep the shares apart. "
        "Cancelling protects no ballot that is already cast."
    ),
    "finished": Phrase(
        "If the election is challenged or on hold, put any remaining shares under seal, apart from their activation "
        "codes. Otherwise destroy them. Include those of substitutes."
    ),
}
_KEEP_SHARES: Final = Phrase(
    "For as long as the shares must be kept, put them under seal, apart from their activation codes. Include those of "
    "substitutes."
)


class ExposedKeyNotice(Joined):
    """The warning and its advice. The minutes leave it out, since they must print as they were signed."""


def exposed_group(keys: KeyRecord) -> KeyGroup | None:
    """Return the group of which the fewest members may be able to factor the key; None unless the key is exposed."""
    if keys.is_distributed or keys.share_bits != 8 * len(keys.modulus) or len(keys.groups) == 1:
        return None
    leaking = (group for group in keys.groups if 1 < group.threshold < group.size)
    return min(leaking, key=lambda group: group.threshold, default=None)


def exposed_key_notice(
    keys: KeyRecord, plan: Election, state: KeyState, *, must_keep: bool = False
) -> ExposedKeyNotice | None:
    """Return what the holders of an exposed key must know and do; None for any other key.

    Args:
        plan: The manifest, or its draft.
        must_keep: Whether the shares may still be needed, because of a legal hold or a record that does not verify.
    """
    if (group := exposed_group(keys)) is None:
        return None
    names = {planned.id: planned.name for planned in plan.policy.groups}
    warning = Phrase(
        "This key was dealt by an earlier release. Trustees who are no quorum, such as {count} of the group "
        "'{group}', may be able to read every ballot. They cannot change the count.",
        count=group.threshold + 1,
        group=names.get(group.id, group.id),
    )
    if state == "finished" and (must_keep or regime_of(plan).keeps_shares):
        return ExposedKeyNotice(" ", [warning, _KEEP_SHARES])
    return ExposedKeyNotice(" ", [warning, _ADVICE[state]])
