# SPDX-License-Identifier: GPL-3.0-or-later
"""Forged inputs for attack tests: keys dealt from chosen primes, and tampered ballots."""

from __future__ import annotations

import dataclasses
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager

import gmpy2
import pytest

from evote._core.crypto.big_integer_arithmetic import (
    encode_number,
    inverse,
    is_prime,
    mpz,
    power,
    random_below,
    random_bits,
)
from evote._core.crypto.fiat_shamir_transcript import challenge
from evote._core.crypto.fixed_base_exponentiation import base_table, signed_power
from evote._core.crypto.paillier_public_key import PublicKey, delta, verification_base
from evote._core.crypto.shamir import evaluate, random_polynomial
from evote._core.crypto.signing import SigningKey
from evote._core.manifest.templates import sample_key_policy
from evote._core.params import parameter_set
from evote._core.proofs import ballot_validity
from evote._core.proofs.ballot_statement import Clauses
from evote._core.proofs.ballot_statement import evaluate as evaluate_form
from evote._core.proofs.ballot_validity import (
    SelectionItem,
    SelectionProof,
    SelectionStatement,
    SelectionWitness,
    encrypt_option,
    encrypt_selection,
    exponent_bits,
    prove_selection,
    verify_selection,
)
from evote._core.proofs.modulus_certificate import prove_modulus
from evote._core.record.ballot import Ballot, BallotProof, proof_bytes
from evote._core.record.key_share import KeyShare
from evote._core.record.keys import CertificateRecord, KeyGroup, KeyRecord, TrusteeRecord
from evote._core.record.sealed_election_data import PublicElection
from evote.errors import EvoteError
from evote.manifest import KeyPolicy
from support.toy_keys import restated


@contextmanager
def refused(kind: type[EvoteError], check: str, subject: str | None = None) -> Iterator[None]:
    """Expect exactly this class of error, of this check."""
    with pytest.raises(kind) as caught:
        yield
    assert type(caught.value) is kind
    assert caught.value.check == check
    if subject is not None:
        assert caught.value.subject == subject


def blum_prime(bits: int) -> mpz:
    """Return a prime that is 3 modulo 4, its two top bits set."""
    while True:
        found = gmpy2.next_prime(random_bits(bits) | (mpz(3) << (bits - 2)))
        if found % 4 == 3 and found.bit_length() == bits:
            return found


def prime_of_order(bits: int, factor: int) -> mpz:
    """Return p = 2 factor p1 + 1 with p1 prime; `factor` odd."""
    while True:
        p1 = gmpy2.next_prime((mpz(3) << (bits - 2)) // (2 * factor) + random_below(mpz(1) << (bits - 20)))
        p = 2 * factor * p1 + 1
        if p.bit_length() == bits and is_prime(p):
            return p


def deal_by_hand(
    p: mpz,
    q: mpz,
    *,
    secret: mpz | None = None,
    shifts: Mapping[str, mpz] | None = None,
    policy: KeyPolicy | None = None,
) -> tuple[KeyRecord, dict[str, KeyShare]]:
    """Deal a toy key to the bureau from any primes; nothing is checked.

    Args:
        p: A prime that is 3 modulo 4.
        q: Another.
        secret: The exponent that is shared; by default the right one.
        shifts: Trustee id -> what the dealer adds to this trustee's share.
        policy: By default the bureau's.
    """
    key, policy = PublicKey(parameter_set("toy-512"), p * q), policy or sample_key_policy()
    order = (p >> 1) * (q >> 1)
    clearing = delta(max(group.size for group in policy.groups))
    v = verification_base(key, clearing)
    exponent = inverse(key.n, order) if secret is None else secret
    *parts, last = [random_below(order) for _ in policy.groups]
    last = (exponent - sum(parts)) % order
    groups, held = [], {}
    for group, part in zip(policy.groups, (*parts, last), strict=True):
        polynomial = random_polynomial(part, group.threshold - 1, order)
        trustees = []
        for member in group.members:
            signer = SigningKey.generate()
            shift = (shifts or {}).get(member.id, mpz(0))
            held[member.id] = ((evaluate(polynomial, member.index, order) + shift) % order, signer)
            fields = {"index": member.index, "id": member.id, "name": member.name, "role": member.role}
            trustees.append(TrusteeRecord.make(**fields, key=signer.public))
        groups.append(
            KeyGroup.make(
                id=group.id,
                threshold=group.threshold,
                size=group.size,
                commitments=tuple(key.number_bytes(power(v, one, key.n)) for one in polynomial),
                trustees=tuple(trustees),
            )
        )
    certificate = prove_modulus(key, p, q)
    record = KeyRecord.make(
        mode="TEST",
        parameters="toy-512",
        ceremony="dealer",
        modulus=key.n_bytes,
        share_bits=512,
        groups=tuple(groups),
        certificate=CertificateRecord.make(
            roots=tuple(map(key.number_bytes, certificate.roots)),
            square_roots=tuple(map(key.number_bytes, certificate.square_roots)),
        ),
    )
    return record, {name: KeyShare(*record.trustee(name), *one) for name, one in held.items()}


def opened(election: PublicElection, data: bytes) -> tuple[Ballot, mpz, SelectionProof]:
    """Return a ballot with its numbers."""
    ballot = Ballot.from_bytes(data)
    return ballot, *ballot.numbers(election.key)


def written(election: PublicElection, ballot: Ballot, ciphertext: mpz, proof: SelectionProof) -> bytes:
    """Return the canonical bytes of a ballot with other numbers, whatever they are."""
    key = election.key
    sizes = key.parameters
    moves = (
        (proof.commitments, sizes.ciphertext_bytes),
        (proof.challenges, sizes.challenge_bytes),
        (proof.responses, sizes.response_bytes),
    )
    a, e, z = (tuple(encode_number(move, width) for move in of) for of, width in moves)
    return ballot.replace(
        ciphertext=key.ciphertext_bytes(ciphertext), proof=BallotProof.make(a=a, e=e, z=z)
    ).to_bytes()


def changed(proof: SelectionProof, field: str, index: int, value: mpz) -> SelectionProof:
    """Return the proof with one of its numbers replaced."""
    values = list(getattr(proof, field))
    values[index] = value
    return dataclasses.replace(proof, **{field: tuple(values)})


def ballot_of(election: PublicElection, unit: str, ciphertext: mpz, proof: SelectionProof) -> bytes:
    """Return the bytes of a ballot of weight 1 with these numbers."""
    key = election.key
    return Ballot.make(
        election=election.id,
        contest=election.manifest.unit(unit).contest,
        unit=unit,
        weight=1,
        ciphertext=key.ciphertext_bytes(ciphertext),
        proof=proof_bytes(key, proof),
    ).to_bytes()


def made_with(election: PublicElection, option: int, nonce: mpz, unit: str = "one-x") -> bytes:
    """Return a ballot whose nonce is known: what a voter's own device could keep."""
    key, contest = election.key, election.manifest.unit(unit).contest
    powers = base_table(key)
    message = mpz(1) << (election.manifest.digit_bits(contest) * option)
    ciphertext = encrypt_option(key, message, nonce, powers)
    statement = election.statement(contest, unit, 1, ciphertext)
    proof = prove_selection(statement, SelectionWitness((option,), (nonce,)), powers, random_bits)
    verify_selection(statement, proof)
    return ballot_of(election, unit, ciphertext, proof)


def prove_another(statement: SelectionStatement, proven: mpz, witness: SelectionWitness) -> SelectionProof:
    """Run the honest prover on another ciphertext, under the challenge of this statement."""
    honest = ballot_validity.selection_challenge
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(
            ballot_validity, "selection_challenge", lambda _, commitments: honest(statement, commitments)
        )
        other = restated(statement, ciphertext=proven)
        return prove_selection(other, witness, base_table(statement.key), random_bits)


@dataclasses.dataclass(frozen=True)
class FalseWitness(SelectionWitness):
    """Ciphertexts that hold anything. The prover picks a form that is 0 wherever there is one, and else the first."""

    held: tuple[mpz, ...] = ()

    @classmethod
    def of(cls, clauses: Clauses, held: Sequence[int], modulus: mpz) -> FalseWitness:
        numbers = [mpz(1), *map(mpz, held)]
        zeros = (
            [evaluate_form(form, numbers) % modulus == 0 for form in clause] for clause in clauses.clauses
        )
        picks = tuple(one.index(True) if any(one) else 0 for one in zeros)
        return cls(picks, tuple(random_bits(200) for _ in held), tuple(numbers))

    def openings(self, _clauses: Clauses) -> tuple[list[mpz], list[mpz]]:
        return list(self.held), [mpz(0), *self.nonces]


def holding(election: PublicElection, held: Sequence[int], unit: str = "one-all") -> SelectionItem:
    """Return the best proof that the honest prover can make for ciphertexts with these plaintexts."""
    key, contest = election.key, election.manifest.unit(unit).contest
    clauses = election.plan(contest).clauses
    witness = FalseWitness.of(clauses, held, key.n)
    powers = signed_power(key, exponent_bits(key, clauses), base_table(key))
    statement = election.statement(contest, unit, 1, *encrypt_selection(key, clauses, witness, powers))
    return statement, prove_selection(statement, witness, powers, random_bits)


def hash_of_the_commitments_alone(domain: str, items: Sequence[bytes]) -> mpz:
    """Return a selection's challenge by the weak Fiat-Shamir transform: the statement is not hashed."""
    return challenge(domain, items[8:])
