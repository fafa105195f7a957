# SPDX-License-Identifier: GPL-3.0-or-later
"""Step 3: the key record, the drill and every decryption share, from n alone."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from fractions import Fraction
from itertools import count, islice
from random import Random

from evote._core.crypto.big_integer_arithmetic import jacobi, mpz, power
from evote._core.crypto.paillier_public_key import PublicKey, verification_base
from evote._core.crypto.signing import SigningKey
from evote._core.params import INTEGER_SHARE_EXTRA_BITS, MOD_ROOTS, MOD_SQUARES
from evote._core.proofs.decryption import (
    DecryptionContext,
    DecryptionProof,
    DecryptionStatement,
    decryption_challenge,
)
from evote._core.protocol.drill_verification import drill_contexts, drill_seed
from evote._core.protocol.sum_verification import sum_context
from evote._core.record.key_share import KeyShare, prove_share
from evote._core.record.keys import (
    CertificateRecord,
    Drill,
    DrillContribution,
    DrillShares,
    KeyGroup,
    KeyRecord,
    ProvenShare,
    TrusteeRecord,
)
from evote._core.record.sealed_election_data import PublicElection
from evote._core.record.tally import DecryptionShare, Sum

from .game import Coalition
from .oracle import Oracle, query_of
from .polynomials import evaluate, simulate_sharings


@dataclass(frozen=True)
class ProgrammedUnits:
    """The values of `hash_to_unit`. Each is uniform, but made from the root that only the factors could give.

    A uniform number below n stands for a uniform unit: any other would factor n.

    Attributes:
        x: The value of the label `h`, which step 5 chooses.
    """

    n: mpz
    x: mpz
    seed: str

    def __call__(self, label: bytes, index: int) -> mpz | None:
        """Return the value for a label and an index, or None if the proof leaves it alone."""
        if (label, index) == (b"h", 0):
            return self.x
        if label in (b"gcd", b"v") or len(label) == 32:  # the seed of any drill
            return power(self.r(label, index), self.n, self.n)
        if label == b"blum":
            coins = Random(f"{self.seed}/blum/{index}")
            value = mpz(coins.randrange(int(self.n)))
            if jacobi(value, self.n) == 1:
                value = coins.choice((1, -1)) * self.r(label, index) ** 4 % self.n
            return value
        return None

    def r(self, label: bytes, index: int) -> mpz:
        """Return the uniform unit r from which a value is made."""
        return mpz(Random(f"{self.seed}/r/{label.hex()}/{index}").randrange(int(self.n)))


class SimulatedKey:
    """The dealer and the trustees. They can decrypt a value only if they are given its root.

    Attributes:
        record: `keys.json`.
        shares: The coalition's key shares, by trustee id. No others exist.
        signing_keys: Those of all trustees, by id.
    """

    def __init__(self, key: PublicKey, coalition: Coalition, units: ProgrammedUnits, coins: Random) -> None:
        self._key, self._units, self._delta = key, units, coalition.delta
        self._sharings = simulate_sharings(int(key.n), coalition, *coalition.coverage(), coins)
        members = coalition.policy.members
        self.signing_keys = {member.id: SigningKey.from_seed(coins.randbytes(32)) for _, member in members}
        self.record = self._key_record(coalition)
        self.shares = {
            member.id: KeyShare(
                *self.record.trustee(member.id),
                mpz(int(evaluate(self._sharings[g - 1].known, member.index))),
                self.signing_keys[member.id],
            )
            for g, member in coalition.policy.members
            if member.index in coalition.groups[g - 1].held
        }

    def _power(self, root: mpz, known: Fraction, unknown: Fraction) -> mpz:
        """The equation of step 3: X^(2 Delta (K + d U)) = X^(2 Delta K) R^(2 Delta U), where X = R^n."""
        n = self._key.n
        return power(root, 2 * int(self._delta * known) * n + 2 * int(self._delta * unknown), n)

    def _key_record(self, coalition: Coalition) -> KeyRecord:
        """Make `keys.json`. The commitments come from the equation for v's base, coefficient by coefficient."""
        key, root = self._key, self._units.r(b"v", 0)
        groups = [
            KeyGroup.make(
                id=group.id,
                threshold=group.threshold,
                size=group.size,
                commitments=[
                    key.number_bytes(self._power(root, k, u)) for k, u in zip(*sharing, strict=True)
                ],
                trustees=[
                    TrusteeRecord.make(**dict(member), key=self.signing_keys[member.id].public)
                    for member in group.members
                ],
            )
            for group, sharing in zip(coalition.policy.groups, self._sharings, strict=True)
        ]
        return KeyRecord.make(
            mode="TEST",
            parameters=key.parameters.name,
            ceremony="dealer",
            modulus=key.n_bytes,
            share_bits=key.parameters.modulus_bits
            + (INTEGER_SHARE_EXTRA_BITS if coalition.is_integer_deal else 0),
            groups=groups,
            certificate=self._certificate(),
        )

    def _certificate(self) -> CertificateRecord:
        """Make the certificate of n: sigma_i = r, and s_j = r^2, the square root that is itself a square (MOD-P2)."""
        key, units = self._key, self._units
        asked = islice((j for j in count() if jacobi(units(b"blum", j), key.n) == 1), MOD_SQUARES)
        return CertificateRecord.make(
            roots=[key.number_bytes(units.r(b"gcd", i)) for i in range(1, MOD_ROOTS + 1)],
            square_roots=[key.number_bytes(units.r(b"blum", j) ** 2 % key.n) for j in asked],
        )

    def drill(self, oracle: Oracle, contributions: Sequence[DrillContribution]) -> Drill:
        """Run a drill. Whatever its seed, its values are programmed, so their roots are known."""
        digest, seed = self.record.digest(), drill_seed(self.record, contributions)
        contexts = drill_contexts(self.record, seed)
        roots = {context: self._units.r(seed, k) for k, context in enumerate(contexts, 1)}
        shares = [
            DrillShares.make(
                keys=digest,
                seed=seed,
                group=g,
                member=trustee.index,
                values=[
                    self._proven_share(oracle, trustee.id, context, root) for context, root in roots.items()
                ],
            )
            for g, group in enumerate(self.record.groups, 1)
            for trustee in group.trustees
        ]
        written = [self._key.number_bytes(root) for root in roots.values()]
        return Drill.make(keys=digest, contributions=contributions, shares=shares, roots=written)

    def decrypt(
        self, oracle: Oracle, election: PublicElection, total: Sum, root: mpz
    ) -> list[DecryptionShare]:
        """Return every trustee's signed decryption share of a sum with this root."""
        shares = []
        for trustee, signing_key in self.signing_keys.items():
            share = DecryptionShare.make(
                version=total.version,
                election=election.id,
                closing_size=total.closing_size,
                closing_root=total.closing_root,
                unit=total.unit,
                trustee=trustee,
                machine="own",
                proven=self._proven_share(oracle, trustee, sum_context(election, total), root),
                signature=b"",
            )
            shares.append(share.replace(signature=signing_key.sign(share.signed_bytes())))
        return shares

    def _proven_share(
        self, oracle: Oracle, trustee: str, context: DecryptionContext, root: mpz
    ) -> ProvenShare:
        """Return one decryption share with its proof."""
        record, n = self.record, self._key.n
        if trustee in self.shares:
            # The game does not ask for these. The library's prover makes them, to show that they fit the others.
            return prove_share(
                record, self.shares[trustee], context, lambda bits: mpz(oracle.coins.getrandbits(bits))
            )
        position, _ = record.trustee(trustee)
        known, unknown = self._sharings[position.group - 1]
        value = self._power(root, evaluate(known, position.member), evaluate(unknown, position.member))
        share = min(value, n - value)  # DEC-2
        statement = DecryptionStatement(self._key, self._delta, record.share_bits, position, context, share)
        return ProvenShare.of(record, share, _simulate_proof(oracle, statement))


def _simulate_proof(oracle: Oracle, statement: DecryptionStatement) -> DecryptionProof:
    """Step 2. Draw e and z, solve DEC-3 and DEC-4 for the commitments, and program the challenge."""
    key, n, delta = statement.key, statement.key.n, statement.clearing
    e = mpz(oracle.coins.getrandbits(key.parameters.challenge_bits))
    z = mpz(oracle.coins.getrandbits(key.parameters.mask_bits(statement.share_bits)))
    t1 = power(statement.context.value, 4 * delta * z, n) * power(statement.share, -2 * e, n) % n
    t2 = power(verification_base(key, delta), z, n) * power(statement.position.verification_key, -e, n) % n
    oracle.program(query_of(lambda: decryption_challenge(statement, t1, t2)), e)
    return DecryptionProof(t1, t2, z)
