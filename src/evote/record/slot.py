# SPDX-License-Identifier: GPL-3.0-or-later
"""A voter's place in a contest: what the device needs to know to encrypt a choice.

Spec: BAL-3, WGT-4
"""

from __future__ import annotations

from dataclasses import dataclass, field


@dataclass(frozen=True, slots=True)
class Slot:
    """Where a voter's ballot is counted, and what shows that it is theirs.

    The last four are the voter's alone, and `repr` shows none of them: their entry on the sealed roll. They are empty
    in an election that seals no weights. In one that does, `encrypt_ballot` takes a slot without them only if all
    voters of the contest have one unit and one weight: pass on all that the service answered, as `Slot(**answer)`.

    Attributes:
        contest: Contest id.
        section: Section id.
        unit: Counting unit id.
        weight: Weight of the vote, at least 1.
        voter: Voter id.
        salt: The voter's salt in this contest, 32 bytes as base64url.
        place: Index of their entry.
        roll_path: Inclusion proof of the entry: hashes of 32 bytes as base64url.
    """

    contest: str
    section: str
    unit: str
    weight: int
    voter: str = field(default="", repr=False)
    salt: str = field(default="", repr=False)
    place: int = field(default=0, repr=False)
    roll_path: tuple[str, ...] = field(default=(), repr=False)
