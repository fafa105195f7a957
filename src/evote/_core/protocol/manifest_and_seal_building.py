# SPDX-License-Identifier: GPL-3.0-or-later
"""Building the manifest and the seal from a draft, a roll and keys.

Spec: ACT-1, ATT-2, BOX-5
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Mapping
from dataclasses import dataclass
from typing import Final

from evote._core.crypto.signed_notes import NoteSigner
from evote._core.manifest.candidate_ages import verify_ages
from evote._core.manifest.draft import Draft
from evote._core.manifest.explicit_rule_defaults import complete_draft, format_version
from evote._core.manifest.roll_commitment import RollCommitment
from evote._core.manifest.sealed_manifest import Manifest, Software
from evote._core.manifest.small_unit_merging import join_small_rolls
from evote._core.manifest.validation import verify_manifest
from evote._core.manifest.voter_anonymity_check import verify_result_possible
from evote._core.manifest.voting_options import verify_voting_options
from evote._core.record.roll import Roll, roll_weights
from evote._core.record.signed_acts import Seal

UNSPECIFIED_SOFTWARE: Final = Software.make(name="unspecified", release="unspecified", digest=bytes(32))
"""What the manifest of an election names if it was sealed with the core alone."""
_SEAL_VERSION: Final = 1
_SEAL_VERSION_WITH_CIRCLE: Final = 3  # whatever the manifest's version (ACT-1)


@dataclass(frozen=True, slots=True)
class ServiceKeys:
    """The voting service's three secret signing keys: for the log, ballot references and the voter register.

    Attributes:
        log: Signs checkpoints; its name is the origin.
        reference: Signs ballot references.
        register: Signs opening, closing and proofs of attendance.
    """

    log: NoteSigner
    reference: NoteSigner
    register: NoteSigner


def generate_service_keys(origin: str) -> ServiceKeys:
    """Generate the voting service's signing keys, named after the election's origin as the seal requires (ACT-1)."""
    return ServiceKeys(
        log=NoteSigner.generate(origin),
        reference=NoteSigner.generate(origin + "/reference"),
        register=NoteSigner.generate(origin + "/register"),
    )


def commit_to_roll(draft: Draft, roll: Roll, salt: bytes) -> tuple[Draft, tuple[RollCommitment, ...]]:
    """Commit to the voter roll of a draft election, after merging counting units that have too few voters.

    Returns the changed draft and each unit's salted roll commitment.

    Spec: ATT-2, WGT-7
    """
    planned = _with_joined_units(draft, roll)
    return planned, roll.commitments(planned, salt)


def verify_sealable_with(draft: Draft, roll: Roll, software: Software) -> None:
    """Raise what `make_manifest` would for a draft with this roll, without the cost of hashing the roll.

    The rules of a manifest concern each unit's voters and weights, and never its root.
    """
    planned = _with_joined_units(draft, roll)
    commitments = tuple(
        RollCommitment.of(unit, weights, bytes(32), sealed=planned.seals_weights)
        for unit, weights in roll_weights(planned, roll).items()
    )
    make_manifest(complete_draft(planned), commitments, software)


def _with_joined_units(draft: Draft, roll: Roll) -> Draft:
    voters = Counter(slot.unit for voter in roll.entries for slot in voter.slots)
    return draft.replace(counting=join_small_rolls(draft, voters))


def make_manifest(draft: Draft, roll: tuple[RollCommitment, ...], software: Software) -> Manifest:
    """Build an election's manifest from its completed draft, the voter roll's commitments and the software's digest.

    Raises `ParameterError` if the manifest breaks a rule.
    """
    verify_voting_options(draft)
    verify_ages(draft)
    fields = {name: getattr(draft, name) for name in Draft.model_fields if name not in ("type", "version")}
    made = Manifest.make(**fields, version=format_version(draft), roll=roll, software=software)
    manifest = Manifest.from_bytes(made.to_bytes())  # what a verifier could not read must not be sealed
    verify_manifest(manifest)
    verify_result_possible(manifest)
    return manifest


def make_seal(
    digests: Mapping[str, bytes], signers: ServiceKeys, *, supersedes: bytes = b"", reason: str = ""
) -> Seal:
    """Build the unsigned seal, the document that fixes an election's setup by the digests of its files.

    They are the manifest, the key record, the test decryption (`drill`) and, after distributed key generation, its
    attestation (`circle`).
    """
    return Seal.make(
        version=_SEAL_VERSION_WITH_CIRCLE if "circle" in digests else _SEAL_VERSION,
        **digests,
        log_key=signers.log.note_key.to_text(),
        reference_key=signers.reference.note_key.to_text(),
        register_key=signers.register.note_key.to_text(),
        supersedes=(supersedes,) if supersedes else (),
        reason=reason,
        signatures=(),
    )
