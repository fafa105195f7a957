# SPDX-License-Identifier: GPL-3.0-or-later
"""Building the manifest and the seal from a draft, a roll and keys.

Spec: ACT-1, ATT-2, BOX-5
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Mapping
from dataclasses import dataclass

from evote.crypto.signed_notes import NoteSigner
from evote.manifest.implied_rules import format_version
from evote.manifest.model import Draft, Manifest, Software
from evote.manifest.roll_commitment import RollCommitment
from evote.manifest.small_unit_merging import join_small_rolls
from evote.manifest.validation import verify_manifest
from evote.record.roll import Roll
from evote.record.signed_acts import Seal


@dataclass(frozen=True, slots=True)
class ServiceKeys:
    """The three signing keys of the service; secret.

    Attributes:
        log: Signs checkpoints; its name is the origin.
        reference: Signs ballot references.
        register: Signs opening, closing and proofs of attendance.
    """

    log: NoteSigner
    reference: NoteSigner
    register: NoteSigner


def commit_to_roll(draft: Draft, roll: Roll, salt: bytes) -> tuple[Draft, tuple[RollCommitment, ...]]:
    """Merge the draft's undersized counting units; return that draft and each unit's salted roll commitment.

    Spec: ATT-2, WGT-7
    """
    voters = Counter(slot.unit for voter in roll.entries for slot in voter.slots)
    planned = draft.replace(counting=join_small_rolls(draft, voters))
    return planned, roll.commitments(planned, salt)


def make_manifest(draft: Draft, roll: tuple[RollCommitment, ...], software: Software) -> Manifest:
    """Add the roll's commitments and the software to a completed draft; raise `ParameterError` if it breaks a rule."""
    fields = {name: getattr(draft, name) for name in Draft.model_fields if name not in ("type", "version")}
    made = Manifest.make(**fields, version=format_version(draft), roll=roll, software=software)
    manifest = Manifest.from_bytes(made.to_bytes())  # what a verifier could not read must not be sealed
    verify_manifest(manifest)
    return manifest


def make_seal(
    digests: Mapping[str, bytes], signers: ServiceKeys, *, supersedes: bytes = b"", reason: str = ""
) -> Seal:
    """Return the unsigned seal over the digests of `manifest`, `keys`, `drill` and, after a DKG, `circle`."""
    return Seal.make(
        version=3 if "circle" in digests else 1,
        **digests,
        log_key=signers.log.note_key.to_text(),
        reference_key=signers.reference.note_key.to_text(),
        register_key=signers.register.note_key.to_text(),
        supersedes=(supersedes,) if supersedes else (),
        reason=reason,
        signatures=(),
    )
