# SPDX-License-Identifier: GPL-3.0-or-later
"""From the rows of a whole roll to the entries and marks of its Merkle trees, in one pass.

`voter_salt`, `roll_entry` and `attendance_mark` define these hashes for one voter, and verifiers use those. Here, the
items that voters have in common are framed once, and no object is made for a voter.

Spec: ATT-1 to ATT-3, FS-1
"""

from __future__ import annotations

import hmac
from collections import Counter, defaultdict
from collections.abc import Callable, Iterable, Iterator
from dataclasses import dataclass, field
from hashlib import sha256

from evote._core.crypto.fiat_shamir_transcript import u32, u64
from evote._core.crypto.merkle import HASH_BYTES, root_of_entries
from evote._core.encoding.base64url import decode_base64url
from evote._core.manifest.model import Election
from evote._core.manifest.roll_commitment import RollCommitment
from evote._core.record.attendance import units_by_section, unknown_section_error
from evote.errors import EvoteError

RollRow = tuple[str, str, int, str, str | None, str | None, int, bytes | None]
"""Contest, section, weight, voter, key, issuer's note, minute of voting or 0, and the mark's signature; secret."""


@dataclass(slots=True)
class UnitHashes:
    """What a counting unit's two trees are made of.

    Attributes:
        weights: The number of registered voters of each weight.
        marked: The same for those who have voted.
        hashes: Each voter's entry followed by their mark, if marks were asked for; in the order of the leaves.
    """

    weights: Counter[int] = field(default_factory=Counter)
    marked: Counter[int] = field(default_factory=Counter)
    hashes: list[bytes] = field(default_factory=list, repr=False)

    def entries(self) -> list[bytes]:
        """Return the entries of the roll's tree."""
        return [both[:HASH_BYTES] for both in self.hashes]

    def marks(self) -> list[bytes]:
        """Return the entries of the attendance tree."""
        return [both[HASH_BYTES:] for both in self.hashes]


def hash_units(
    election: Election,
    rows: Iterable[RollRow],
    salt: bytes,
    election_id: bytes = b"",
    unknown: Callable[[str, str], EvoteError] = unknown_section_error,
) -> dict[str, UnitHashes]:
    """Hash a roll by counting unit, in the plan's order; with `election_id`, its marks too.

    Raises `unknown(contest, section)` for a row that no unit counts.
    """
    groups: defaultdict[tuple[str, str, int], list[RollRow]] = defaultdict(list)
    for row in rows:
        groups[row[:3]].append(row)
    unit_of = units_by_section(election)
    units = {unit.id: UnitHashes() for unit in election.counting.units}
    for (contest, section, weight), group in groups.items():
        if (unit := unit_of.get((contest, section))) is None:
            raise unknown(contest, section)
        units[unit].hashes.extend(_hash_group(unit, group, salt, election_id))
        units[unit].weights[weight] += len(group)
        if voted := sum(map(has_voted, group)):
            units[unit].marked[weight] += voted
    for found in units.values():
        found.hashes.sort()
    return units


def has_voted(row: RollRow) -> bool:
    """Tell whether a row's voter is marked as having voted."""
    return row[6] > 0


def commitments_of(election: Election, units: dict[str, UnitHashes]) -> tuple[RollCommitment, ...]:
    """Return the commitment to each counting unit's registered voters (ATT-2, MAN-12)."""
    return tuple(
        RollCommitment.of(
            unit, found.weights, root_of_entries(found.entries()), sealed=election.seals_weights
        )
        for unit, found in units.items()
    )


def _hash_group(unit: str, rows: list[RollRow], salt: bytes, election_id: bytes) -> Iterator[bytes]:
    """Yield the hashes of rows that have the same contest, section and weight."""
    contest, section, weight = rows[0][:3]
    keyed = hmac.new(salt, digestmod="sha256")
    salt_length = u32(HASH_BYTES)
    salt_start = _frame_start("evote/v1/voter-salt", 2, contest.encode())
    entry_start = _frame_start("evote/v1/roll-entry", 5, unit.encode())
    keyed_entry_start = _frame_start("evote/v1/roll-entry", 6, unit.encode())
    mark_start = _frame_start("evote/v1/attendance", 5, election_id, unit.encode())
    right = _item(section.encode()) + _item(u64(weight))
    absent, present = _item(b"\0"), _item(b"\1")
    for _, _, _, voter_id, key, _, minute, signature in rows:
        voter = _item(voter_id.encode())
        mac = keyed.copy()
        mac.update(sha256(salt_start + voter).digest())
        own_salt = salt_length + mac.digest()
        if key:
            entry = sha256(
                keyed_entry_start + voter + right + own_salt + _item(decode_base64url(key))
            ).digest()
            status = _item(signature or b"")
        else:
            entry = sha256(entry_start + voter + right + own_salt).digest()
            status = present if minute > 0 else absent
        yield entry + sha256(mark_start + voter + own_salt + status).digest() if election_id else entry


def _frame_start(domain: str, count: int, *first: bytes) -> bytes:
    """Return the start of the `frame` of `count` items, up to the end of the `first` ones."""
    return _item(domain.encode()) + u32(count) + b"".join(map(_item, first))


def _item(data: bytes) -> bytes:
    return len(data).to_bytes(4, "big") + data
