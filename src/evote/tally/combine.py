# SPDX-License-Identifier: GPL-3.0-or-later
"""Combining a quorum's decryption shares into the plaintexts of the sums.

Spec: RES
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence

from evote.crypto.big_integer_arithmetic import mpz
from evote.crypto.shamir import Quorum, combine_shares, root_from_combination
from evote.errors import InvalidProof, ProtocolError, StateError, verify_type
from evote.proofs.decrypted_sum_verification import decode_counts, open_with_root
from evote.protocol.sum_verification import VerifiedClosing, needs_opening, opening_statement
from evote.protocol.tally import TallyResult, VerifiedSums, verify_shares
from evote.record.keys import KeyRecord
from evote.record.quorum_text import describe_need
from evote.record.sealed_election_data import PublicElection, verify_usable
from evote.record.tally import DecryptionShare, Result, Sum


def open_sums(
    sums: VerifiedSums | VerifiedClosing, shares: Iterable[Iterable[DecryptionShare]]
) -> TallyResult:
    """Verify the trustees' decryption shares, and combine them to decrypt the sums of ballots into vote counts.

    Args:
        sums: From `add_ballots` or `verify_closing`.
        shares: For each trustee of a quorum, what `decrypt_sums` returned; untrusted.

    Raises:
        VerificationError: A share is invalid; `subject` is "sum/trustee" (SHR, DEC). Try again without that trustee.
        StateError: The trustees are no lawful quorum (RES-3).
        ProtocolError: The shares are valid but a sum does not open, so the key is faulty (OPN-2).
    """
    verify_type("sums", sums, VerifiedSums, VerifiedClosing)
    verify_usable(sums.election)
    posted = [share for of_trustee in shares for share in of_trustee]
    for share in posted:
        verify_type("shares", share, DecryptionShare)
    verify_shares(sums.election, sums.sums, posted)
    return open_with_verified_shares(sums, posted)


def open_with_verified_shares(
    sums: VerifiedSums | VerifiedClosing, shares: Sequence[DecryptionShare]
) -> TallyResult:
    """Combine decryption shares that the caller has already verified into the vote counts.

    Too few trustees raise `StateError`, and a faulty key raises `ProtocolError`, as in `open_sums`.
    """
    openings = {
        name: open_sum(sums.election, total, [share for share in shares if share.unit == name])
        for name, total in sums.sums.items()
    }
    return TallyResult.of(sums.election, sums.sums, openings, shares)


def _select_quorum(keys: KeyRecord, shares: Iterable[DecryptionShare]) -> Quorum:
    """Select just enough trustees' decryption shares to decrypt: those with the lowest indices in each group."""
    found: dict[int, dict[int, mpz]] = {g: {} for g in range(1, len(keys.groups) + 1)}
    for share in shares:
        position, _ = keys.trustee(share.trustee)
        found[position.group][position.member] = share.proven.numbers(keys)[0]
    return {
        g: {member: found[g][member] for member in sorted(found[g])[: group.threshold]}
        for g, group in enumerate(keys.groups, 1)
    }


def open_sum(election: PublicElection, total: Sum, shares: Sequence[DecryptionShare]) -> Result:
    """Decrypt one sum of ballots from verified decryption shares.

    The resulting plaintext and nonce (m, R) prove the vote counts by themselves.

    Raises:
        StateError: The shares do not form a lawful quorum (RES-3).
        ProtocolError: The shares are valid but the sum does not open, so the deal was faulty (OPN-2).

    Spec: RES-3, OPN
    """
    keys = election.keys
    if not needs_opening(total):
        return _make_result(election, total, mpz(0), mpz(1))
    if need := describe_need(keys, [share.trustee for share in shares]):
        raise StateError("Still needed: {need}.", need=need, check="RES-3", subject=total.unit)
    n = election.key.n
    statement = opening_statement(election, total)
    # c = (1 + n)^m R^n, so c mod n is R^n. The shares give its n-th root R, which reveals m and proves it: no
    # other (m, R) encrypts to c.
    value = statement.ciphertext % n
    combined = combine_shares(_select_quorum(keys, shares), keys.clearing, n)
    root = root_from_combination(value, combined, keys.clearing, n)
    try:
        return _make_result(election, total, open_with_root(statement, root), root)
    except InvalidProof as error:
        raise ProtocolError(
            "Every share of {unit} is valid but the sum does not open: keep the record and the shares.",
            unit=total.unit,
            check=error.check,
            subject=total.unit,
        ) from error


def _make_result(election: PublicElection, total: Sum, value: mpz, root: mpz) -> Result:
    """Build the published result, with its vote counts, from a decrypted sum's plaintext and nonce."""
    statement = opening_statement(election, total)
    return Result.make(
        version=total.version,
        election=election.id,
        contest=total.contest,
        unit=total.unit,
        value=election.key.number_bytes(value),
        nonce=election.key.number_bytes(root),
        counts=decode_counts(statement, value),
    )
