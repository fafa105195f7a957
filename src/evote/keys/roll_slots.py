# SPDX-License-Identifier: GPL-3.0-or-later
"""Each voter's slot, derived from the roll and its secret salt when it is asked for.

Every web worker holds one, so a line of the roll costs no object but its key, and the trees are packed.

Spec: ATT-1 to ATT-3, WGT-4
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Iterator, Mapping
from functools import cached_property
from types import MappingProxyType

from evote._core.encoding.base64url import decode_base64url, encode_base64url
from evote._core.manifest.roll_commitment import RollCommitment
from evote._core.manifest.sealed_manifest import Manifest
from evote._core.record.attendance import AttendanceLine, roll_entry, units_by_section, unknown_section_error
from evote._core.record.ballot import Slot
from evote._core.record.packed_tree import PackedTree, pack_tree
from evote._core.record.roll import voter_salt
from evote._core.record.roll_hashing import RollRow, UnitHashes, hash_units

Right = tuple[str, str, str, int, str]
"""A voter's id, contest, section and weight, and the key of their voting code or ""."""
Minutes = Mapping[tuple[str, str], int]
"""(contest, voter) -> the time of voting, for those who have voted."""
Signatures = Mapping[tuple[str, str], tuple[str, bytes]]
"""With voting codes, the same for the issuer's note that was in force or "", and the signature."""


class RollSlots(Mapping[tuple[str, str], Slot]):
    """(voter id, contest id) -> slot, with its Merkle proof against the sealed roll.

    Attributes:
        places: The same without the proofs.
        salt: The roll salt; secret.
    """

    def __init__(self, manifest: Manifest, rights: Iterable[Right], salt: bytes) -> None:
        self._manifest = manifest
        self.salt = salt
        self.places: dict[tuple[str, str], Slot] = {}
        units = units_by_section(manifest)
        shared: dict[tuple[str, str, int, str], Slot] = {}  # voters with the same place share one object
        for voter, contest, section, weight, key in rights:
            place = shared.get((contest, section, weight, key))
            if place is None:
                unit = units.get((contest, section))
                if unit is None:
                    raise unknown_section_error(contest, section)
                place = Slot(contest, section, unit, weight, key=key)
                shared[contest, section, weight, key] = place
            self.places[voter, place.contest] = place

    def __getitem__(self, key: tuple[str, str]) -> Slot:
        place = self.places[key]
        voter, contest = key
        salt = voter_salt(self.salt, contest, voter)
        entry = roll_entry(place.unit, voter, place.section, place.weight, salt, decode_base64url(place.key))
        tree, _ = self._trees[place.unit]
        index = tree.find(entry)  # the entries are sorted (ATT-2)
        return Slot(
            place.contest,
            place.section,
            place.unit,
            place.weight,
            voter=voter,
            salt=encode_base64url(salt),
            place=index,
            roll_path=tuple(map(encode_base64url, tree.path(index))),
            key=place.key,
        )

    def __iter__(self) -> Iterator[tuple[str, str]]:
        return iter(self.places)

    def __len__(self) -> int:
        return len(self.places)

    @cached_property
    def _trees(self) -> dict[str, tuple[PackedTree, Counter[int]]]:
        """Each counting unit's tree of registered voters, and how many of them have each weight."""
        return {
            unit: (PackedTree(pack_tree(found.entries()).__getitem__, len(found.hashes)), found.weights)
            for unit, found in self.hashes({}).items()
        }

    def commitments(self) -> tuple[RollCommitment, ...]:
        """Return what a manifest holds of this roll."""
        return tuple(
            RollCommitment.of(unit, weights, tree.root(), sealed=self._manifest.seals_weights)
            for unit, (tree, weights) in self._trees.items()
        )

    def hashes(
        self, minutes: Minutes, election_id: bytes = b"", signatures: Signatures = MappingProxyType({})
    ) -> dict[str, UnitHashes]:
        """Return each counting unit's entries; with `election_id`, its marks too."""
        return hash_units(self._manifest, self.rows(minutes, signatures), self.salt, election_id)

    def rows(self, minutes: Minutes, signatures: Signatures) -> Iterator[RollRow]:
        """Yield the roll as a register has it."""
        for (voter, contest), place in self.places.items():
            minute = minutes.get((contest, voter), 0)
            letter, signature = signatures.get((contest, voter), ("", b""))
            yield contest, place.section, place.weight, voter, place.key, letter, minute, signature

    def lines(self, minutes: Minutes, names: Mapping[str, str]) -> Iterator[AttendanceLine]:
        """Yield the lines of the attendance list, given the voters' names by id."""
        for (voter, contest), place in self.places.items():
            yield AttendanceLine(
                voter=voter,
                name=names.get(voter, ""),
                contest=contest,
                section=place.section,
                weight=place.weight,
                minute=minutes.get((contest, voter), 0),
                salt=voter_salt(self.salt, contest, voter),
                key=decode_base64url(place.key),
            )
