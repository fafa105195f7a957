# SPDX-License-Identifier: GPL-3.0-or-later
"""The values on both sides of a verification equation, for one example from a record (`evote verify --explain`).

The example is the ballot, share or file that failed the check, or else the first one.

Spec: REC-6
"""

from __future__ import annotations

from collections.abc import Callable, Iterator
from typing import Final

from evote._core.crypto.big_integer_arithmetic import mpz, power
from evote._core.crypto.fixed_base_exponentiation import plain_power
from evote._core.crypto.merkle import leaf_hash, root_of
from evote._core.crypto.paillier_public_key import verification_base
from evote._core.proofs.ballot_validity import SelectionProof, SelectionStatement, selection_challenge
from evote._core.proofs.decrypted_sum_verification import decode_counts
from evote._core.proofs.decryption import DecryptionProof, DecryptionStatement, decryption_challenge
from evote._core.protocol.sum_verification import expected_sums, needs_opening, opening_statement, share_item
from evote._core.record import paths
from evote._core.record.ballot import Ballot
from evote._core.record.tally import DecryptionShare, Result, Sum
from evote.errors import REFUSALS
from evote.verify.file_inventory import file_digest
from evote.verify.options_and_state import AuditState
from evote.verify.report import Report

NamedValue = tuple[str, object]
"""A label in the specification's notation, and a number, digest or text."""


def equation_values(rule: str, report: Report, state: AuditState) -> Iterator[NamedValue]:
    """Yield the labelled values that a specification rule such as `SEL-4` compares in a record, as a worked example.

    Raises EvoteError if they are unreadable.

    Spec: REC-6
    """
    subject = next((finding.subject for finding in report.failures if finding.check == rule), "")
    if rule in _VALUES_BY_RULE:
        yield from _VALUES_BY_RULE[rule](state, subject)


def _seal_values(state: AuditState, _subject: str) -> Iterator[NamedValue]:
    seal = state.election.seal
    yield "SHA-256 of seal.json, the election id", state.election.id
    digests = dict(zip(paths.SET_UP_FILES, (seal.manifest, seal.keys, seal.drill), strict=True))
    if seal.circle:
        digests[paths.CIRCLE] = seal.circle
    for name, sealed in digests.items():
        yield f"{name}, as sealed", sealed
        yield f"SHA-256 of {name}", file_digest(state.folder, name)


def _merkle_root_values(state: AuditState, _subject: str) -> Iterator[NamedValue]:
    log = state.folder.log(state.election)
    yield "size of the checkpoint", log.checkpoint.size
    yield "root of the checkpoint", log.checkpoint.root
    yield "root over the entries", root_of([leaf_hash(entry.to_bytes()) for _, entry in log.entries()])


def _attendance_values(state: AuditState, _subject: str) -> Iterator[NamedValue]:
    if not state.closing:
        return
    for marks in state.closing.marks:
        tally = state.tallies[marks.unit]
        yield f"{marks.unit}: marks, their weight", f"{marks.voters}, {marks.weight}"
        yield f"{marks.unit}: ballots, their weight", f"{tally.ballots}, {tally.weight}"


def _example_ballot(
    state: AuditState, subject: str
) -> Iterator[tuple[SelectionStatement, SelectionProof, NamedValue]]:
    """Yield the proof statement, proof and label of the ballot named by `subject`, or else of the first ballot."""
    items = (logged for logged in state.folder.log(state.election).items() if logged.ballot)
    item = next((logged for logged in items if subject in ("", f"ballot {logged.index}")), None)
    if item is not None:
        statement, proof = state.election.selection_item(Ballot.from_bytes(item.ballot))
        where = f"entry {item.index} of the log, contest {statement.contest}, unit {statement.unit}"
        yield statement, proof, ("ballot", where)


def _challenge_values(state: AuditState, subject: str) -> Iterator[NamedValue]:
    for statement, proof, name in _example_ballot(state, subject):
        yield name
        modulus = mpz(1) << statement.key.parameters.challenge_bits
        for span in statement.clauses.spans:
            yield "Σ e_i mod 2^256", sum(proof.challenges[span]) % modulus
        yield "H(evote/v1/selection, …)", selection_challenge(statement, proof.commitments)


def _selection_values(state: AuditState, subject: str) -> Iterator[NamedValue]:
    for statement, proof, name in _example_ballot(state, subject):
        yield name
        yield from ((f"c_{k}", ciphertext) for k, ciphertext in enumerate(statement.ciphertexts, 1))
        square = statement.key.square
        powers = plain_power(statement.key)
        moves = proof.commitments, proof.challenges, proof.responses
        for i, (form, a, e, z) in enumerate(zip(statement.clauses.forms, *moves, strict=True)):
            yield f"(H^z_{i})²", power(powers(z), mpz(2), square)
            right = a * power(statement.encrypted(form), e, square)
            yield f"(a_{i}·F_{i}^e_{i})²", power(right, mpz(2), square)


def _recomputed_sums(state: AuditState) -> dict[str, Sum]:
    return expected_sums(state.election, state.point, state.tallies) if state.point else {}


def _sum_values(state: AuditState, _subject: str) -> Iterator[NamedValue]:
    for unit, total in _recomputed_sums(state).items():
        yield f"{unit}: units, ballots, weight", f"{', '.join(total.units)}; {total.ballots}; {total.weight}"
        yield f"C_{unit}, recomputed", total.ciphertext
        yield f"C_{unit}, published", state.folder.read(paths.sum_path(unit), Sum).ciphertext


def _example_share(
    state: AuditState, subject: str
) -> Iterator[tuple[DecryptionStatement, DecryptionProof, NamedValue]]:
    """Yield the statement, proof and label of the decryption share named by `subject`, or else of the first one."""
    if not state.point:
        return
    names = [name for name in state.folder.names_in("shares") if subject in name]
    if not names:
        return
    share = state.folder.read(names[0], DecryptionShare)
    if total := _recomputed_sums(state).get(share.unit):
        statement, proof = share_item(state.election, total, share)
        yield statement, proof, ("share", names[0])


def _decryption_values(state: AuditState, subject: str) -> Iterator[NamedValue]:
    for statement, proof, name in _example_share(state, subject):
        n = statement.key.n
        two = mpz(2)
        e = decryption_challenge(statement, proof.value_commitment, proof.key_commitment)
        left = power(statement.context.value, 4 * statement.clearing * proof.response, n)
        yield name
        yield "((X^4Δ)^z)²", power(left, two, n)
        yield "(t₁·(X_gi²)^e)²", power(proof.value_commitment * power(statement.share, 2 * e, n), two, n)


def _verification_key_values(state: AuditState, subject: str) -> Iterator[NamedValue]:
    for statement, proof, name in _example_share(state, subject):
        n = statement.key.n
        two = mpz(2)
        key = statement.position.verification_key
        e = decryption_challenge(statement, proof.value_commitment, proof.key_commitment)
        yield name
        yield "(v^z)²", power(verification_base(statement.key, statement.clearing), 2 * proof.response, n)
        yield "(t₂·v_gi^e)²", power(proof.key_commitment * power(key, e, n), two, n)


def _decrypted_sums(state: AuditState) -> Iterator[tuple[str, Sum, Result]]:
    for unit, total in _recomputed_sums(state).items():
        if needs_opening(total):
            yield unit, total, state.folder.read(paths.result_path(unit), Result)


def _opening_values(state: AuditState, _subject: str) -> Iterator[NamedValue]:
    key = state.election.key
    for unit, total, result in _decrypted_sums(state):
        value = key.read_number(result.value)
        root = key.read_number(result.nonce)
        opened = key.message_power(value) * power(root, key.n, key.square) % key.square
        yield f"{unit}: (1 + mn)·R^n mod n²", opened
        yield f"C_{unit}", opening_statement(state.election, total).ciphertext


def _count_values(state: AuditState, _subject: str) -> Iterator[NamedValue]:
    for unit, total, result in _decrypted_sums(state):
        value = state.election.key.read_number(result.value)
        try:
            digits = ", ".join(map(str, decode_counts(opening_statement(state.election, total), value)))
        except REFUSALS as error:
            digits = str(error)
        yield f"{unit}: digits of m", digits
        yield f"{unit}: counts, as published", ", ".join(map(str, result.counts))
        yield f"{unit}: weight of its ballots", total.weight


_VALUES_BY_RULE: Final[dict[str, Callable[[AuditState, str], Iterator[NamedValue]]]] = {
    "ACT-1": _seal_values,
    "ACT-4": _attendance_values,
    "BRD-13": _merkle_root_values,
    "DEC-3": _decryption_values,
    "DEC-4": _verification_key_values,
    "OPN-2": _opening_values,
    "OPN-4": _count_values,
    "RES-2": _count_values,
    "SEL-3": _challenge_values,
    "SEL-4": _selection_values,
    "SUM-3": _sum_values,
}
