# SPDX-License-Identifier: GPL-3.0-or-later
"""Verifying the published election key, and the signatures of a distributed key generation.

Spec: KEY-6, KEY-7, KEY-8, KEY-14, MOD, DKG-9
"""

from __future__ import annotations

from collections.abc import Container, Sequence
from typing import Final

from evote._core.crypto.big_integer_arithmetic import is_unit, power, product
from evote._core.crypto.paillier_public_key import verification_base
from evote._core.crypto.signing import is_public_key, verify_signature
from evote._core.manifest.trustee_threshold_policy import KeyPlan
from evote._core.params import INTEGER_SHARE_EXTRA_BITS
from evote._core.proofs.modulus_certificate import verify_modulus
from evote._core.record.keys import CircleRecord, KeyRecord
from evote._core.record.verified_digests import VerifiedDigests
from evote.errors import InvalidProof, VerificationError

_valid_keys: Final = VerifiedDigests()


def verify_key_record(keys: KeyRecord, plan: KeyPlan) -> None:
    """Check that the public record of an election key, `keys.json`, is valid for an election.

    It assumes that `plan` is valid and is the election's: it checks neither the manifest's rules nor the seal. Only the
    test decryption shows that the key can decrypt. A process verifies the certificate of a key once.

    Args:
        keys: Untrusted.
        plan: The manifest, or its draft: parameter set, key policy, mode.

    Raises:
        VerificationError: KEY-8 not the manifest's policy; KEY-14 not its mode; KEY-7 counts, ranges, units.
        InvalidProof: MOD-1 to MOD-8, KEY-6.
        EncodingError: A number has the wrong width (PAR-3).

    Spec: KEY-6, KEY-7, KEY-8, KEY-14, MOD-1 to MOD-8
    """
    verify_key_policy(keys, plan)
    if (digest := keys.digest()) not in _valid_keys:
        _verify_key(KeyRecord.from_bytes(keys.to_bytes()))  # exactly what the digest names
        _valid_keys.add(digest)


def _verify_key(keys: KeyRecord) -> None:
    """Check all of a key record that does not depend on the election: its form, certificate and commitments."""
    key = keys.public_key
    n = key.n
    # KEY-7. Counts, ranges, units; one signing key for each trustee.
    bounds = {key.parameters.share_bits(keys.ceremony)}
    if len(keys.groups) > 1:  # a dealer then shares over the integers, but releases up to 0.3.0 did not
        bounds.add(key.parameters.modulus_bits + INTEGER_SHARE_EXTRA_BITS)
    if keys.share_bits not in bounds:
        raise VerificationError("The bound on key shares does not match the ceremony.", check="KEY-7")
    for g, group in enumerate(keys.groups, 1):
        if len(group.commitments) != group.threshold:
            raise VerificationError(
                "Group {group} has the wrong number of commitments.", group=group.id, check="KEY-7"
            )
        if not all(is_unit(commitment, n) for commitment in keys.commitments(g)):
            raise VerificationError(
                "Group {group} has a commitment that is not a unit.", group=group.id, check="KEY-7"
            )
        # A commitment is v^coefficient, so a square root of 1 means a coefficient 0, which would defeat the threshold.
        if any(commitment * commitment % n == 1 for commitment in keys.commitments(g)):
            raise VerificationError(
                "Group {group} is not shared: a coefficient is 0.", group=group.id, check="KEY-7"
            )
    if len({trustee.key for trustee in keys.trustees}) != len(keys.trustees):
        raise VerificationError("Two trustees have the same signing key.", check="KEY-7")
    for trustee in keys.trustees:
        if not is_public_key(trustee.key):
            raise VerificationError(
                "The signing key of {trustee} is unsafe: anybody could sign with it.",
                trustee=trustee.id,
                check="KEY-7",
                subject=trustee.id,
            )
    verify_modulus(key, keys.modulus_certificate)
    # KEY-6. The committed secrets add up to 1/n in the exponent of v.
    constant_terms = (keys.commitments(g)[0] for g in range(1, len(keys.groups) + 1))
    if power(product(constant_terms, n), n, n) != verification_base(key, keys.clearing):
        raise InvalidProof("The commitments do not belong to the modulus.", check="KEY-6")


def verify_key_policy(keys: KeyRecord, plan: KeyPlan) -> None:
    """Check that an election key has the mode, parameter set, trustee groups and thresholds that the election plans."""
    if keys.mode != plan.mode:
        raise VerificationError(
            "The key was dealt in mode {dealt}, but this election is {mode}; deal a new key here.",
            dealt=keys.mode,
            mode=plan.mode,
            check="KEY-14",
        )
    dealt = [
        (group.id, group.threshold, group.size, [(t.index, t.id, t.name, t.role) for t in group.trustees])
        for group in keys.groups
    ]
    planned = [
        (group.id, group.threshold, group.size, [(m.index, m.id, m.name, m.role) for m in group.members])
        for group in plan.policy.groups
    ]
    if keys.parameters != plan.parameters or dealt != planned:
        raise VerificationError("The keys were dealt for a policy other than the manifest's.", check="KEY-8")


def are_names_distinct(participants: Sequence[tuple[str, str]], trustees: Container[str]) -> bool:
    """Tell whether the participants of a key generation have distinct names, and no observer has a trustee's.

    Args:
        participants: Each one's name and trustee id, which is empty for an observer.
        trustees: The names of all trustees, present or absent.

    Spec: DKG-1, DKG-9
    """
    if any(name in trustees for name, trustee in participants if not trustee):
        return False
    return len({name.casefold() for name, _ in participants}) == len(participants)


def verify_circle(keys: KeyRecord, circle: CircleRecord) -> None:
    """Verify `circle.json`, the attestation that the election key was generated jointly, without a dealer.

    Raises `VerificationError` unless all participants signed for this key, and every other trustee was absent.

    Spec: DKG-9
    """
    people = circle.participants
    expected = {trustee.id: (trustee.name, trustee.key) for trustee in keys.trustees}
    if not keys.is_distributed or circle.keys != keys.digest():
        raise VerificationError("The participants vouch for another key.", check="DKG-9")
    if keys.mode == "REAL" and not circle.accepts_unreviewed:
        raise VerificationError("The committee has not accepted the unreviewed protocol.", check="DKG-9")
    trustees = [person for person in people if person.trustee]
    absent = [absence.trustee for absence in circle.absent]
    observers = {person.key for person in people if not person.trustee}
    if (
        not trustees
        or sorted([person.trustee for person in trustees] + absent) != sorted(expected)
        or any(expected.get(person.trustee) != (person.name, person.key) for person in trustees)
        or len({person.key for person in people}) < len(people)
        or not all(map(is_public_key, observers))
        or observers & {trustee.key for trustee in keys.trustees}
    ):
        raise VerificationError(
            "The participants in the key generation do not match the key's trustees.", check="DKG-9"
        )
    names = [(person.name, person.trustee) for person in people]
    if not are_names_distinct(names, {trustee.name for trustee in keys.trustees}):
        raise VerificationError(
            "An observer of the key generation has a trustee's name, or two participants have the same.",
            check="DKG-9",
        )
    for person in people:
        verify_signature(person.key, circle.statement(), person.signature, check="DKG-9", subject=person.name)
    for away in circle.absent:
        name, key = expected[away.trustee]
        verify_signature(key, away.statement(away.trustee), away.signature, check="DKG-9", subject=name)
