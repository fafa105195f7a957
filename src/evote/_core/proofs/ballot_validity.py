# SPDX-License-Identifier: GPL-3.0-or-later
"""Zero-knowledge proof that a ballot encrypts a valid selection (Cramer, Damgard and Schoenmakers).

Statement   election, contest, unit, weight, clauses of forms, digit length b, n, ciphertexts c_1 ... c_K
Witness     one form of each clause, and the exponent delta of each ciphertext
Relation    in every clause, one form prod c_k^(x_k) is H^delta mod n^2: it holds 0

Each clause is a disjunction: the prover simulates all forms but the true one, and one challenge fixes the sum of the
partial challenges in every clause. Sound if the larger prime factor of n exceeds 2^256 and every partial challenge
was checked to be below 2^256.

Spec: SEL
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, field

from evote._core.crypto.big_integer_arithmetic import (
    RandomBits,
    fma,
    gcd,
    inverses,
    mpz,
    power,
    product,
    random_bits,
)
from evote._core.crypto.fiat_shamir_transcript import challenge, u32, u64
from evote._core.crypto.fixed_base_exponentiation import PowerOfBase, plain_power
from evote._core.crypto.modular_multiplication import SquareResidues
from evote._core.crypto.multi_exponentiation import multi_power
from evote._core.crypto.paillier_public_key import PublicKey
from evote._core.proofs.ballot_statement import Clauses, Form, evaluate
from evote._core.proofs.small_order_and_bisection import find_invalid, is_equal_up_to_small_order
from evote.errors import InvalidProof, ParameterError

_DOMAIN = "evote/v1/selection"


@dataclass(frozen=True, slots=True)
class SelectionStatement:
    """The public inputs of a ballot's validity proof. A verifier rebuilds them from the manifest and the keys.

    Attributes:
        election: Election id, 32 bytes.
        weight: Weight of the vote, in [1, 2^64).
    """

    key: PublicKey
    election: bytes
    contest: str
    unit: str
    weight: int
    clauses: Clauses
    ciphertexts: tuple[mpz, ...]

    @property
    def options(self) -> int:
        """The number of alternatives (linear forms) in a ballot's validity proof; in a list contest, one per option."""
        return len(self.clauses.forms)

    @property
    def digit_bits(self) -> int:
        """The bit length of each vote counter that is packed into a ballot's plaintext."""
        return self.clauses.digit_bits

    @property
    def ciphertext(self) -> mpz:
        """The ballot's first ciphertext, by which duplicates are detected (BAL-4)."""
        return self.ciphertexts[0]

    def message(self, option: int) -> mpz:
        """Return 2^(digit_bits * option), the plaintext of a vote for this option in a list contest."""
        return mpz(1) << (self.digit_bits * option)

    def encrypted(self, form: Form) -> mpz:
        """Return the encryption of a linear combination of the ballot's plaintexts, computed from its ciphertexts.

        The ciphertexts must be invertible.
        """
        key = self.key
        factors = [power(self.ciphertexts[k - 1], mpz(x), key.square) for k, x in form.items() if k]
        return product((key.message_power(mpz(form.get(0, 0))), *factors), key.square)


@dataclass(frozen=True, slots=True)
class SelectionProof:
    """A ballot's validity proof: a commitment, a partial challenge and a response for every linear form.

    Attributes:
        commitments: a_i in (0, n^2), units.
        challenges: e_i in [0, 2^256).
        responses: z_i in [0, 2^Z).
    """

    commitments: tuple[mpz, ...]
    challenges: tuple[mpz, ...]
    responses: tuple[mpz, ...]


@dataclass(frozen=True, slots=True)
class SelectionWitness:
    """The secret inputs of a ballot's validity proof, known only to the voter's device.

    Attributes:
        picks: For each clause, the index of the form that encrypts 0.
        nonces: For each ciphertext, delta in [0, 2^A).
    """

    picks: tuple[int, ...] = field(repr=False)
    nonces: tuple[mpz, ...] = field(repr=False)

    def openings(self, clauses: Clauses) -> tuple[list[mpz], list[mpz]]:
        """Return the secret plaintexts and encryption exponents of a ballot's ciphertexts, derived from this witness.

        Both lists start with those of the generator g. Raises `ParameterError` if the witness does not satisfy the
        clauses.

        Spec: SEL-P1, SEL-P2
        """
        # SEL-P1. One form of each clause is picked, and each ciphertext has its delta.
        if not self._fits(clauses):
            raise ParameterError("This option is not in the contest.", check="SEL-1")
        # SEL-P2. A clause that brings in a ciphertext fixes it, so that the picked form is H^delta. In any other
        # clause, the picked form must hold 0 already.
        plaintexts = [mpz(1)]
        exponents = [mpz(0)]
        for clause, pick in zip(clauses.clauses, self.picks, strict=True):
            known = {k: multiple for k, multiple in clause[pick].items() if k < len(plaintexts)}
            if len(known) < len(clause[pick]):  # the clause determines the next ciphertext
                exponents.append(self.nonces[len(plaintexts) - 1] - evaluate(known, exponents))
                plaintexts.append(-evaluate(known, plaintexts))
            elif evaluate(known, plaintexts):
                raise ParameterError("The marks do not add up to the total that was picked.", check="SEL-4")
        return plaintexts, exponents

    def _fits(self, clauses: Clauses) -> bool:
        if (len(self.picks), len(self.nonces)) != (len(clauses.clauses), clauses.ciphertexts):
            return False
        return all(0 <= pick < len(clause) for pick, clause in zip(self.picks, clauses.clauses, strict=True))


def exponent_bits(key: PublicKey, clauses: Clauses) -> int:
    """Return a bit length s such that every exponent used to make a ballot's proof lies between -2^s and 2^s."""
    return key.parameters.response_bits + clauses.multiple_bits


def encrypt_option(key: PublicKey, message: mpz, nonce: mpz, powers: PowerOfBase) -> mpz:
    """Paillier-encrypt a vote's plaintext m with the secret random exponent alpha: return g^m H^alpha mod n^2.

    Spec: KEY-1
    """
    return key.message_power(message) * powers(nonce) % key.square


def encrypt_selection(
    key: PublicKey, clauses: Clauses, witness: SelectionWitness, powers: PowerOfBase
) -> tuple[mpz, ...]:
    """Encrypt a voter's secret selection, and return the ballot's ciphertexts.

    It assumes a key that has passed `verify_key_record`; another key may hide nothing.

    On them, the linear forms that the witness picks encrypt 0.

    `powers` is as in `prove_selection`. Raises `ParameterError` if the witness does not fit the clauses.

    Spec: SEL-P2
    """
    plaintexts, exponents = witness.openings(clauses)
    return tuple(
        encrypt_option(key, *opening, powers) for opening in zip(plaintexts[1:], exponents[1:], strict=True)
    )


def selection_challenge(statement: SelectionStatement, commitments: Sequence[mpz]) -> mpz:
    """Return the Fiat-Shamir challenge of a ballot's validity proof; each clause's partial challenges add up to it.

    Spec: SEL-3
    """
    key = statement.key
    items = [
        statement.election,
        statement.contest.encode(),
        statement.unit.encode(),
        u64(statement.weight),
        u32(statement.options),
        u32(statement.digit_bits),
        key.n_bytes,
    ]
    return challenge(
        _DOMAIN, items + [key.ciphertext_bytes(x) for x in (*statement.ciphertexts, *commitments)]
    )


def prove_selection(
    statement: SelectionStatement, witness: SelectionWitness, powers: PowerOfBase, randomness: RandomBits
) -> SelectionProof:
    """Make a ballot's zero-knowledge validity proof, which does not reveal the vote.

    It assumes a key that has passed `verify_key_record`; another key may hide nothing.

    It proves that in every clause at least one linear form encrypts 0, without revealing which.

    Args:
        statement: With the ciphertexts that `encrypt_selection` made from this witness.
        witness: Secret.
        powers: Must take negative exponents; see `signed_power` and `exponent_bits`.
        randomness: The operating system's source, or the stream of a fresh seed (CHK-1).

    Raises:
        ParameterError: The witness does not fit the clauses.

    Spec: SEL-P3, SEL-P4
    """
    key = statement.key
    sizes = statement.key.parameters
    clauses = statement.clauses
    plaintexts, exponents = witness.openings(clauses)
    form_plaintexts = [evaluate(form, plaintexts) for form in clauses.forms]
    form_exponents = [evaluate(form, exponents) for form in clauses.forms]
    # For each clause: the index of its picked form -> the indices of all its forms.
    picked = {span.start + pick: span for span, pick in zip(clauses.spans, witness.picks, strict=True)}
    while True:
        # SEL-P3. Simulate every form; the partial challenge of a picked one is still open (0 for now).
        challenges = [
            mpz(0) if i in picked else randomness(sizes.challenge_bits) for i in range(statement.options)
        ]
        # A true response is at least e delta, so simulated ones are drawn from the same range.
        responses = [
            _random_at_least(e * form_exponents[i], sizes.response_bits, randomness)
            for i, span in picked.items()
            for e in challenges[span]
        ]
        # This equals H^z F^-e, but needs powers of the fixed base H only.
        commitments = tuple(
            encrypt_option(key, -e * message, z - e * exponent, powers)
            for message, exponent, e, z in zip(
                form_plaintexts, form_exponents, challenges, responses, strict=True
            )
        )
        # SEL-P4. The challenge fixes the partial challenges of the picked forms.
        total = selection_challenge(statement, commitments)
        for i, span in picked.items():
            challenges[i] = (total - sum(challenges[span])) % (mpz(1) << sizes.challenge_bits)
            responses[i] += challenges[i] * form_exponents[i]
        # A response out of range would reveal a pick, so start again.
        if all(z >= 0 and z.bit_length() <= sizes.response_bits for z in responses):
            return SelectionProof(commitments, tuple(challenges), tuple(responses))


def _random_at_least(minimum: mpz, bits: int, randomness: RandomBits) -> mpz:
    """Return a uniform random integer below 2^bits that is at least `minimum`."""
    while True:
        value = randomness(bits)
        if value >= minimum:
            return value


def check_selection_ranges(statement: SelectionStatement, proof: SelectionProof) -> None:
    """Check everything in a ballot's validity proof but its equations: counts, ranges and the sums of challenges.

    Units are checked with the equations: a batch inverts the product of all its numbers.

    Raises:
        InvalidProof: SEL-1 counts, SEL-2 ranges, SEL-3 sum of the partial challenges.

    Spec: SEL-1, SEL-2, SEL-3
    """
    key = statement.key
    sizes = statement.key.parameters
    # SEL-1. The plan's ciphertexts, and one of each move for every form.
    proof_parts = {len(proof.commitments), len(proof.challenges), len(proof.responses)}
    if proof_parts != {statement.options} or len(statement.ciphertexts) != statement.clauses.ciphertexts:
        raise InvalidProof("The proof has the wrong number of options for the contest.", check="SEL-1")
    # SEL-2. Ranges. An unchecked partial challenge makes the proof forgeable (e = n k).
    if not all(0 < value < key.square for value in (*statement.ciphertexts, *proof.commitments)):
        raise InvalidProof("A ciphertext or commitment is out of range.", check="SEL-2")
    if not all(e >= 0 and e.bit_length() <= sizes.challenge_bits for e in proof.challenges):
        raise InvalidProof("A partial challenge is out of range.", check="SEL-2")
    if not all(z >= 0 and z.bit_length() <= sizes.response_bits for z in proof.responses):
        raise InvalidProof("A response is out of range.", check="SEL-2")
    # SEL-3. In every clause, the partial challenges add up to the hash of statement and commitments.
    modulus = mpz(1) << sizes.challenge_bits
    totals = {sum(proof.challenges[span]) % modulus for span in statement.clauses.spans}
    if totals != {selection_challenge(statement, proof.commitments)}:
        # SEL-2 is reported before SEL-3, and the equations, which otherwise check units, will not be reached.
        _check_units(statement, proof)
        raise InvalidProof("The partial challenges do not add up to the challenge.", check="SEL-3")


def verify_selection(statement: SelectionStatement, proof: SelectionProof) -> None:
    """Verify one ballot's validity proof, equation by equation.

    It assumes a key that has passed `verify_key_record`; under another key, a false proof can pass.

    This is the reference for the batch test. Not constant time; handles no secret.

    Args:
        statement: Rebuilt by the caller.
        proof: Untrusted.

    Raises:
        InvalidProof: Not proven; `check` is the step, SEL-1 to SEL-4.

    Spec: SEL-1 to SEL-4
    """
    check_selection_ranges(statement, proof)
    _verify_equations((statement, proof))


SelectionItem = tuple[SelectionStatement, SelectionProof]


def _check_units(statement: SelectionStatement, proof: SelectionProof) -> None:
    """Raise `InvalidProof` unless a ballot's ciphertexts and proof commitments are all invertible (SEL-2).

    One gcd tests them all.
    """
    n = statement.key.n
    if gcd(product((*statement.ciphertexts, *proof.commitments), n), n) != 1:
        raise InvalidProof("A ciphertext or commitment is not a unit modulo n squared.", check="SEL-2")


def _verify_equations(item: SelectionItem) -> None:
    """Check the equations of one ballot's validity proof (SEL-4), and that its numbers are invertible (SEL-2).

    Each equation H^z = a F^e must hold up to a factor of small order, which is an n-th power.
    """
    statement, proof = item
    key = statement.key
    modulus = statement.key.square
    # SEL-2. The one part that `check_selection_ranges` leaves open.
    _check_units(statement, proof)
    # SEL-4. H^z = a F^e for every form.
    powers = plain_power(key)
    proof_parts = proof.commitments, proof.challenges, proof.responses
    for form, a, e, z in zip(statement.clauses.forms, *proof_parts, strict=True):
        left = powers(z)
        right = a * power(statement.encrypted(form), e, modulus) % modulus
        if not is_equal_up_to_small_order(left, right, modulus):
            raise InvalidProof("The equation of an option does not hold.", check="SEL-4")


def find_invalid_selections(
    items: Sequence[SelectionItem], randomness: RandomBits = random_bits, powers: PowerOfBase | None = None
) -> dict[int, InvalidProof]:
    """Verify ballots' validity proofs in a batch, and return the index and error of each invalid one.

    It assumes a key that has passed `verify_key_record`; under another key, a false proof can pass.

    Args:
        items: Statements of one key, with untrusted proofs; all fixed before this call.
        randomness: For the batch's own exponents; nobody may know them beforehand.
        powers: Powers of H, of which a batch needs one; by default plain exponentiation.

    Returns:
        Empty if all hold. Under a key of safe primes, a proof that `verify_selection` refuses passes each batch
        test with probability at most 2^-127. For other keys, see SEL-5.

    Spec: SEL-5
    """
    return find_invalid(
        items,
        lambda item: check_selection_ranges(*item),
        lambda batch: _batch_holds(batch, randomness, powers),
        _verify_equations,
    )


def verify_selections(
    items: Sequence[SelectionItem], randomness: RandomBits = random_bits, powers: PowerOfBase | None = None
) -> None:
    """Verify ballots' validity proofs in a batch, and raise if any is invalid.

    It assumes a key that has passed `verify_key_record`; under another key, a false proof can pass.

    This is faster even for a single proof.

    Args:
        items: As in `find_invalid_selections`.
        randomness: Likewise.
        powers: Likewise; a service that verifies ballot after ballot gives `base_table(key)`.

    Raises:
        InvalidProof: The first invalid proof.

    Spec: SEL-5
    """
    item_list = list(items)
    if not item_list:
        return
    # SEL-1 to SEL-3. They are checked for each ballot, in a batch or not.
    for statement, proof in item_list:
        check_selection_ranges(statement, proof)
    # SEL-5. All equations at once.
    if _batch_holds(item_list, randomness, powers):
        return
    # SEL-4. The single check decides: a batch can fail on a factor of small order, which the rule accepts.
    for item in item_list:
        _verify_equations(item)


def _batch_holds(
    items: Sequence[SelectionItem], randomness: RandomBits, powers: PowerOfBase | None = None
) -> bool:
    """Tell whether a batch of ballot proofs holds, by testing a random combination of all their equations.

    With random exponents rho, the test is (H^(sum rho z))^2 = (prod a^rho prod c_k^(sum rho e x_k))^2.

    Spec: SEL-5
    """
    key = items[0][0].key
    bits = key.parameters.batch_bits
    bases: list[mpz] = []
    exponents: list[mpz] = []
    response = mpz(0)
    message = mpz(0)
    # Each equation gets its own rho. The exponents of H, of g and of each ciphertext are added up, so that each of
    # these bases is raised only once.
    for statement, proof in items:
        combined = [message, *[mpz(0)] * len(statement.ciphertexts)]  # of g, c_1, c_2, ...
        for form, e, z in zip(statement.clauses.forms, proof.challenges, proof.responses, strict=True):
            # An exponent of 0 would leave this equation out of the test.
            rho = randomness(bits) or mpz(1)
            exponents.append(rho)
            response = fma(rho, z, response)
            weighted = rho * e
            for k, multiple in form.items():
                combined[k] += weighted * multiple
        message = combined[0]
        bases += (*proof.commitments, *statement.ciphertexts)
        exponents += combined[1:]
    # A negative exponent takes the inverse of its base.
    negative = [i for i, exponent in enumerate(exponents) if exponent < 0]
    try:
        for i, inverted in zip(negative, inverses([bases[i] for i in negative], key.square), strict=True):
            bases[i] = inverted
            exponents[i] = -exponents[i]
        product_of_powers = multi_power(bases, exponents, SquareResidues(key.n))
    except ParameterError:  # SEL-2. A base is not a unit.
        return False
    left = (powers or plain_power(key))(response)
    right = product_of_powers * key.message_power(message) % key.square
    # Squaring removes factors of order two, which the random exponents would cancel half the time.
    return bool(left * left % key.square == right * right % key.square)
