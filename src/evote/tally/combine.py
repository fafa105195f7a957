# SPDX-License-Identifier: GPL-3.0-or-later
"""Combining a quorum's decryption shares into the plaintexts of the sums.

Spec: RES
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from itertools import combinations, islice
from typing import Final

from evote._core.crypto.big_integer_arithmetic import mpz
from evote._core.crypto.shamir import Quorum, combine_shares, root_from_combination
from evote._core.proofs.decrypted_sum_verification import decode_counts, open_with_root
from evote._core.protocol.sum_verification import VerifiedClosing, needs_opening, opening_statement
from evote._core.protocol.tally import TallyResult, VerifiedSums, verify_shares
from evote._core.record.keys import KeyRecord
from evote._core.record.quorum_text import describe_need
from evote._core.record.sealed_election_data import PublicElection, verify_usable
from evote._core.record.tally import DecryptionShare, Result, Sum
from evote.errors import InvalidProof, ProtocolError, StateError, verify_type

MAX_QUORUMS: Final = 1024
"""How many quorums are tried for one sum. One forged share takes at most 201, under the largest key policy.

Under one group, the limit also suffices for two forged shares.
"""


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
        ProtocolError: The shares pass their proofs, but no quorum of them opens a sum (OPN-2). Add another trustee's.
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

    Too few trustees raise `StateError`, and a sum that does not open raises `ProtocolError`, as in `open_sums`.
    """
    openings = {
        name: open_sum(sums.election, total, [share for share in shares if share.unit == name])
        for name, total in sums.sums.items()
    }
    return TallyResult.of(sums.election, sums.sums, openings, shares)


def _quorums(keys: KeyRecord, shares: Iterable[DecryptionShare]) -> Iterator[Quorum]:
    """Yield every quorum of these shares, beginning with those that pass over the fewest of the lowest indices.

    In this order a few forged shares are soon left out, whichever they are.
    """
    found: dict[int, dict[int, mpz]] = {g: {} for g in range(1, len(keys.groups) + 1)}
    for share in shares:
        position, _ = keys.trustee(share.trustee)
        found[position.group][position.member] = share.proven.numbers(keys)[0]
    spare = {g: len(found[g]) - group.threshold for g, group in enumerate(keys.groups, 1)}

    def passing_over(count: int, groups: Sequence[int]) -> Iterator[Quorum]:
        """Yield the quorums of these groups that leave out exactly `count` shares below their highest indices."""
        if not groups:
            yield {}
            return
        g, *others = groups
        threshold = keys.groups[g - 1].threshold
        least = max(0, count - sum(spare[other] for other in others))
        for skipped in range(least, min(count, spare[g]) + 1):
            *lower, highest = sorted(found[g])[: threshold + skipped]
            for chosen in combinations(lower, threshold - 1):
                own = {member: found[g][member] for member in (*chosen, highest)}
                for rest in passing_over(count - skipped, others):
                    yield {g: own, **rest}

    for count in range(sum(spare.values()) + 1):
        yield from passing_over(count, list(found))


def open_sum(election: PublicElection, total: Sum, shares: Sequence[DecryptionShare]) -> Result:
    """Decrypt one sum of ballots from verified decryption shares.

    The resulting plaintext and nonce (m, R) prove the vote counts by themselves.

    Raises:
        StateError: The shares do not form a lawful quorum (RES-3).
        ProtocolError: No quorum that was tried opens the sum, so a proof was forged or the key is faulty (OPN-2).

    Spec: RES-3, SHR-6, OPN
    """
    keys = election.keys
    # A sum of no ballots is the ciphertext 1, whose opening needs no share.
    if not needs_opening(total):
        return _make_result(election, total, value=mpz(0), root=mpz(1))

    # RES-3. The shares come from a lawful quorum.
    if need := describe_need(keys, [share.trustee for share in shares]):
        raise StateError("Still needed: {need}.", need=need, check="RES-3", subject=total.unit)

    n = election.key.n
    statement = opening_statement(election, total)
    # SHR-6. c = (1 + n)^m R^n, so c mod n is R^n. The shares give its n-th root R, which reveals m and proves it: no
    # other (m, R) encrypts to c.
    value = statement.ciphertext % n
    # Whoever knows the factors of n can prove a wrong share. They could also make wrong shares that cancel out in one
    # quorum, so a quorum that fails, or opens, says nothing about any one trustee.
    for quorum in islice(_quorums(keys, shares), MAX_QUORUMS):
        root = root_from_combination(value, combine_shares(quorum, keys.clearing, n), keys.clearing, n)
        # OPN-1, OPN-2. The root opens the sum.
        try:
            plaintext = open_with_root(statement, root)
        except InvalidProof:
            continue
        # OPN-3, OPN-4. The plaintext holds lawful counts.
        try:
            return _make_result(election, total, plaintext, root)
        except InvalidProof as error:  # a sum has only one opening, so no other quorum can help
            raise ProtocolError(
                "Every share of {unit} is valid but the sum does not open: keep the record and the shares.",
                unit=total.unit,
                check=error.check,
                subject=total.unit,
            ) from error
    raise ProtocolError(
        "Every share of {unit} passes its proof, but the sum does not open. Have another trustee decrypt, and count "
        "again. If none is left, keep the record and the shares, and call an expert.",
        unit=total.unit,
        check="OPN-2",
        subject=total.unit,
    )


def has_spare_share(keys: KeyRecord, trustees: Iterable[str]) -> bool:
    """Tell whether the key has a share that none of these trustees holds, for a sum that theirs do not open."""
    held = {position for position, _ in map(keys.trustee, trustees)}
    return len(held) < len(keys.positions)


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
