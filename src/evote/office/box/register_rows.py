# SPDX-License-Identifier: GPL-3.0-or-later
"""Reading the whole register as plain rows, and checking them against the sealed roll.

Spec: ATT-2, ATT-3
"""

from __future__ import annotations

import hashlib
from collections.abc import Iterator
from typing import Final

from evote._core.crypto.merkle import root_of_entries
from evote._core.manifest.roll_commitment import RollCommitment
from evote._core.record.issuer_note import stored_note
from evote._core.record.roll_hashing import RollRow, UnitHashes, commitments_of, hash_units
from evote.errors import StateError
from evote.office.box.shared_box_resources import BoxContext, outdated_roll_error

_ROWS_PER_UPDATE: Final = 1000


class RegisterRows:
    """One reading of the register's salt and of all its rows; secret."""

    def __init__(self, context: BoxContext) -> None:
        register, self._election = context.register, context.election
        read_rows = getattr(register, "roll_rows", None)
        self.rows: list[RollRow] = read_rows() if read_rows else list(_joined_rows(context))
        self.salt = register.roll_salt()

    def digest(self) -> bytes:
        """Hash everything that the trees depend on. The value has a meaning only within this process."""
        digest = hashlib.sha256(repr((self._election.id, bytes(self.salt))).encode())
        for start in range(0, len(self.rows), _ROWS_PER_UPDATE):
            digest.update(repr(self.rows[start : start + _ROWS_PER_UPDATE]).encode())
        return digest.digest()

    def commitments(self) -> tuple[RollCommitment, ...]:
        """Return the commitments to the roll as it was read."""
        manifest = self._election.manifest
        return commitments_of(
            manifest, hash_units(manifest, self.rows, self.salt, unknown=outdated_roll_error)
        )

    def verified_hashes(self, *, marks: bool) -> dict[str, UnitHashes]:
        """Hash each counting unit's entries, and its marks if asked; refuse a roll that is not the sealed one."""
        manifest, election_id = self._election.manifest, self._election.id if marks else b""
        units = hash_units(manifest, self.rows, self.salt, election_id, outdated_roll_error)
        for _, _, _, _, _, letter, _, _ in self.rows:
            if letter:
                stored_note(letter)  # refuses a damaged note, which no root covers
        for sealed in manifest.roll:
            if root_of_entries(units[sealed.unit].entries()) != sealed.root:
                raise wrong_roll_error(sealed.unit)
        return units


def _joined_rows(context: BoxContext) -> Iterator[RollRow]:
    """Yield the rows of a host's own register, which has only the methods of its public interface."""
    register, manifest = context.register, context.manifest
    marks = {
        (contest.id, found.voter): (found.minute, bytes(found.signature) if manifest.issuer else b"")
        for contest in manifest.contests
        for found in register.attendance(contest.id)
    }
    for voter in register.voters():
        for slot in voter.slots:
            minute, signature = marks.get((slot.contest, voter.id), (0, b""))
            yield slot.contest, slot.section, slot.weight, voter.id, slot.key, slot.letter, minute, signature


def wrong_roll_error(unit: str) -> StateError:
    """Return the error for a register whose roll differs from the sealed one (ATT-3)."""
    return StateError(
        "The register's roll is not the sealed one: was a backup restored, or the register changed?",
        check="ATT-3",
        subject=unit,
    )
