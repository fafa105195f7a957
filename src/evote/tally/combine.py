# SPDX-License-Identifier: GPL-3.0-or-later
"""Opening sums from the shares of a quorum.

Spec: RES
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence

from evote.crypto.integers import encode_number, mpz
from evote.crypto.threshold_roots import Quorum, combine_shares, root_from_combination
from evote.errors import InvalidProof, ProtocolError, StateError
from evote.proofs.opening import decode_counts, open_with_root
from evote.protocol.sums import needs_opening, opening_statement
from evote.record.election import PublicElection
from evote.record.keys import KeyRecord
from evote.record.quorum import describe_need
from evote.record.tally import DecryptionShare, Result, Sum


def _quorum(keys: KeyRecord, shares: Iterable[DecryptionShare]) -> Quorum:
    """Return the shares of a lawful quorum: the lowest indices of each group."""
    found: dict[int, dict[int, mpz]] = {g: {} for g in range(1, len(keys.groups) + 1)}
    for share in shares:
        position, _ = keys.trustee(share.trustee)
        found[position.group][position.member] = share.proven.numbers(keys)[0]
    return {
        g: {member: found[g][member] for member in sorted(found[g])[: group.threshold]}
        for g, group in enumerate(keys.groups, 1)
    }


def open_sum(election: PublicElection, total: Sum, shares: Sequence[DecryptionShare]) -> Result:
    """Open a sum from verified shares; the opening (m, R) proves its own counts.

    Raises:
        StateError: The shares do not form a lawful quorum (RES-3).
        ProtocolError: The shares are valid but the sum does not open, so the deal was faulty (OPN-2).

    Spec: RES-3, OPN
    """
    keys = election.keys
    if not needs_opening(total):
        return _result(election, total, mpz(0), mpz(1))
    if need := describe_need(keys, [share.trustee for share in shares]):
        raise StateError("Still needed: {need}.", need=need, check="RES-3", subject=total.unit)
    n = election.key.n
    statement = opening_statement(election, total)
    value = statement.ciphertext % n
    combined = combine_shares(_quorum(keys, shares), keys.clearing, n)
    root = root_from_combination(value, combined, keys.clearing, n)
    try:
        return _result(election, total, open_with_root(statement, root), root)
    except InvalidProof as error:
        raise ProtocolError(
            "Every share of {unit} is valid but the sum does not open: keep the record and the shares.",
            unit=total.unit,
            check=error.check,
            subject=total.unit,
        ) from error


def _result(election: PublicElection, total: Sum, value: mpz, root: mpz) -> Result:
    statement = opening_statement(election, total)
    width = election.key.parameters.number_bytes
    return Result.make(
        version=total.version,
        election=election.id,
        contest=total.contest,
        unit=total.unit,
        value=encode_number(value, width),
        nonce=encode_number(root, width),
        counts=decode_counts(statement, value),
    )
