# SPDX-License-Identifier: GPL-3.0-or-later
"""Checking a seal together with the test decryption and the attestation of distributed key generation that it names.

Spec: ACT-1, ACT-8, DKG-9
"""

from __future__ import annotations

from evote._core.manifest.validation import verify_manifest
from evote._core.protocol.drill_verification import verify_drill
from evote._core.record.key_verification import verify_circle, verify_key_record
from evote._core.record.keys import CircleRecord, Drill
from evote._core.record.sealed_election_data import PublicElection
from evote._core.record.setup_verification import verify_seal, verify_sealed_ceremony
from evote.errors import VerificationError


def verify_proposed_seal(election: PublicElection, drill: Drill, circle: CircleRecord | None = None) -> None:
    """Check a proposed seal, the act that fixes an election's setup, before signing it.

    Its manifest, public keys, test decryption and `circle.json` (distributed key generation) are checked with it.

    Args:
        election: Untrusted.
        drill: Untrusted.
        circle: Untrusted. Needed if the trustees made the key together.

    Raises:
        ParameterError: The manifest breaks a rule (MAN).
        VerificationError: Manifest, keys, drill or circle are invalid or not bound by the seal (ACT-1, KEY, MOD, DRL,
            DKG-9); or the manifest is version 1, which has no rules on weights and small rolls (ACT-1).

    Spec: ACT-1, ACT-8
    """
    # ACT-1. The seal and the service keys in it are well formed. A proposal needs no quorum yet (ACT-8).
    verify_seal(election, signed=False)
    # ACT-1. A version 1 manifest still verifies in a record, but no tool signs its seal.
    if not election.manifest.seals_weights:
        raise VerificationError(
            "This seal does not fix the voters' weights (version 1 manifest), so the service could tell "
            "votes apart. The office must propose it again with this release: evote seal DIR",
            check="ACT-1",
        )
    # MAN. The manifest keeps its rules.
    verify_manifest(election.manifest)
    # KEY, MOD. The key is well formed. The checks of the circle and of the drill assume that.
    verify_key_record(election.keys, election.manifest)
    # DKG-9. If the trustees made the key together, they vouch for it.
    verify_sealed_circle(election, circle)
    # ACT-1. Nor does a tool sign a seal that leaves `circle.json` unbound, as earlier releases did.
    if election.keys.is_distributed and election.seal.circle is None:
        raise VerificationError(
            "This seal does not fix who made the key, so that could be rewritten afterwards. The office must "
            "propose it again with this release: evote seal DIR",
            check="ACT-1",
        )
    # ACT-1. The seal names this drill.
    if drill.digest() != election.seal.drill:
        raise VerificationError("The seal names another drill.", check="ACT-1")
    # DRL-1 to DRL-5. Every required quorum can decrypt.
    verify_drill(election.keys, drill)


def verify_sealed_circle(election: PublicElection, circle: CircleRecord | None) -> None:
    """Check the untrusted record of distributed key generation (`circle.json`), or its absence, against the seal.

    It is also checked against the election key, which must be verified.

    Raises:
        VerificationError: The seal binds another file, or binds one to a dealer's key (ACT-1); the file is missing or
            does not vouch for the key (DKG-9).
    """
    # ACT-1. The seal of a dealer's key binds no circle.
    verify_sealed_ceremony(election)
    if not election.keys.is_distributed:
        return
    # DKG-9. Any other key needs the file.
    if circle is None:
        raise VerificationError(
            "The key was made without a dealer, but circle.json is missing.", check="DKG-9"
        )
    # ACT-1. The digest is compared first. A seal of an earlier release has none.
    if election.seal.circle not in (None, circle.digest()):
        raise VerificationError("The seal names another circle.json.", check="ACT-1")
    # DKG-9. The file vouches for this key.
    verify_circle(election.keys, circle)
