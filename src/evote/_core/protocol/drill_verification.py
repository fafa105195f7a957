# SPDX-License-Identifier: GPL-3.0-or-later
"""Verifying the drill: a test decryption of random values by every required quorum, held before sealing.

Spec: DRL
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from itertools import product

from evote._core.crypto.big_integer_arithmetic import is_unit, mpz, power
from evote._core.crypto.fiat_shamir_transcript import framed_digest, hash_to_unit
from evote._core.crypto.shamir import combine_shares
from evote._core.crypto.thread_pool import parallel_map
from evote._core.params import DRILL_VALUES
from evote._core.proofs.decryption import (
    DecryptionContext,
    DecryptionItem,
    drill_context,
    find_invalid_decryptions,
)
from evote._core.record.keys import Drill, DrillContribution, DrillShares, KeyRecord
from evote.errors import InvalidProof, VerificationError

SelectedMembers = Mapping[int, Sequence[int]]
"""group index -> member indices."""
_valid: set[bytes] = set()  # digests of the transcripts that this process has verified


def drill_seed(keys: KeyRecord, contributions: Sequence[DrillContribution]) -> bytes:
    """Hash all trustees' random contributions into the seed of the test decryption, so nobody chooses its values.

    Args:
        contributions: One from every position, in order of (group, member).

    Raises:
        VerificationError: A position is missing, is repeated or out of order, or drilled another key (DRL-1).

    Spec: DRL-1, DRL-2
    """
    digest = keys.digest()
    # DRL-1. Exactly one contribution from every position, in order, and all for this key.
    positions = [(contribution.group, contribution.member) for contribution in contributions]
    key_digests = {contribution.keys for contribution in contributions}
    if positions != sorted(keys.positions) or key_digests - {digest}:
        raise VerificationError(
            "The drill needs one contribution from every position, in order.", check="DRL-1"
        )
    # DRL-2. The seed depends on every contribution.
    values = (contribution.value for contribution in contributions)
    return framed_digest("evote/v1/drill-values", (digest, *values))


def drill_contexts(keys: KeyRecord, seed: bytes) -> list[DecryptionContext]:
    """Derive the 48 values of the key's test decryption from a seed, each with the context that binds its proofs.

    Spec: DRL-2
    """
    key = keys.public_key
    digest = keys.digest()
    return [
        drill_context(key, digest, k, hash_to_unit(key.n, key.parameters.number_bytes, seed, k))
        for k in range(1, DRILL_VALUES + 1)
    ]


def required_quorums(keys: KeyRecord) -> Iterator[SelectedMembers]:
    """Yield the sets of trustees that must each succeed in the key's test decryption.

    They are the base quorum (the lowest indices of each group) and all quorums that differ from it in one member.

    Spec: DRL-5
    """
    base = {g: tuple(range(1, group.threshold + 1)) for g, group in enumerate(keys.groups, 1)}
    yield base
    for g, group in enumerate(keys.groups, 1):
        others = range(group.threshold + 1, group.size + 1)
        for leaves, joins in product(base[g], others):
            yield base | {g: tuple(sorted({*base[g], joins} - {leaves}))}


def drill_items(
    keys: KeyRecord, shares: DrillShares, contexts: Sequence[DecryptionContext]
) -> list[DecryptionItem]:
    """Return the statements and proofs to verify for one trustee's decryption shares in the test decryption."""
    position = keys.positions[shares.group, shares.member]
    pairs = zip(contexts, shares.values, strict=True)
    return [proven.item(keys, position, context) for context, proven in pairs]


def verify_drill_shares(
    keys: KeyRecord, seed: bytes, contexts: Sequence[DecryptionContext], posted: Iterable[DrillShares]
) -> None:
    """Verify, in one batch, the decryption shares that several trustees gave in the key's test decryption.

    Raises:
        VerificationError: Shares of another drill (DRL-3).
        InvalidProof: A share is invalid; `subject` is its position "group.member" (DEC-1 to DEC-4).

    Spec: DRL-3
    """
    items: list[DecryptionItem] = []
    for shares in posted:
        # DRL-3. The shares are for this key and seed, and from a position of the key.
        if (
            shares.keys != keys.digest()
            or shares.seed != seed
            or (shares.group, shares.member) not in keys.positions
        ):
            raise VerificationError(
                "Shares were made in another drill.", check="DRL-3", subject=f"{shares.group}.{shares.member}"
            )
        items += drill_items(keys, shares, contexts)
    # DRL-3. Each share satisfies DEC.
    for index, error in find_invalid_decryptions(items).items():
        position = items[index][0].position
        raise InvalidProof(error.phrase, check=error.check, subject=f"{position.group}.{position.member}")


def verify_drill(keys: KeyRecord, drill: Drill, *, trusting: bool = False) -> None:
    """Verify the transcript of the test decryption, which shows that every required quorum of trustees can decrypt.

    Args:
        keys: Assumed to have passed `verify_key_record`.
        drill: Untrusted.
        trusting: Accept the very transcript that this process has verified before, for the same key (REC-7).

    Raises:
        VerificationError: DRL-1 contributions, DRL-3 shares.
        InvalidProof: DEC-1 to DEC-4 a share, DRL-4 a root, DRL-5 a quorum.

    Spec: DRL-1 to DRL-5
    """
    # DRL-1. The drill is of this key.
    if drill.keys != keys.digest():
        raise VerificationError("The drill was run with another key.", check="DRL-1")
    # REC-7. The digest covers the key's, so a remembered transcript was verified for this very key.
    if trusting and drill.digest() in _valid:
        return
    # DRL-1, DRL-2. The values are recomputed from the contributions.
    seed = drill_seed(keys, drill.contributions)
    contexts = drill_contexts(keys, seed)
    # DRL-3. Every position gave its shares, and their proofs hold.
    if [(shares.group, shares.member) for shares in drill.shares] != sorted(keys.positions):
        raise VerificationError("The drill needs the shares of every position, in order.", check="DRL-3")
    verify_drill_shares(keys, seed, contexts, drill.shares)
    # DRL-4, DRL-5. The roots are right, and every required quorum obtains them.
    roots = [keys.public_key.read_number(root) for root in drill.roots]
    verify_drill_roots(keys, contexts, drill_share_table(keys, drill.shares), roots)
    remember_valid(drill)


def remember_valid(drill: Drill) -> None:
    """Cache that this process has verified a test decryption's transcript (DRL-1 to DRL-5) for the key it names."""
    _valid.add(drill.digest())


ShareTable = Mapping[tuple[int, int], Sequence[mpz]]
"""(group, member) -> X_gi of all drill values."""


def drill_share_table(keys: KeyRecord, posted: Iterable[DrillShares]) -> ShareTable:
    """Decode the trustees' decryption shares from the test decryption into numbers, by (group, member) index."""
    return {
        (shares.group, shares.member): [proven.numbers(keys)[0] for proven in shares.values]
        for shares in posted
    }


def verify_drill_roots(
    keys: KeyRecord, contexts: Sequence[DecryptionContext], table: ShareTable, roots: Sequence[mpz]
) -> None:
    """Check the test decryption's results: each value's n-th root is right, and every required quorum obtains it.

    Raises:
        InvalidProof: A root is invalid (DRL-4), or the quorum in `subject` gives a different one (DRL-5).

    Spec: DRL-4, DRL-5
    """
    n = keys.public_key.n
    # DRL-4. R_k is a unit, and R_k^n = X_k. A root that is no unit gives None, which equals no X_k.
    raised = parallel_map(lambda root: power(root, n, n) if is_unit(root, n) else None, roots, n.bit_length())
    if raised != [context.value for context in contexts]:
        raise InvalidProof("The committee's root of a drill value is wrong.", check="DRL-4")
    # DRL-5. The shares of a quorum combine to R_k^(4 Delta^2): it opens X_k to R_k.
    exponent = mpz(4 * keys.clearing**2)
    expected = [power(root, exponent, n) for root in roots]
    for quorum in required_quorums(keys):
        for k, power_of_root in enumerate(expected):
            shares = {g: {i: table[g, i][k] for i in members} for g, members in quorum.items()}
            if combine_shares(shares, keys.clearing, n) != power_of_root:
                names = " ".join(f"{g}.{i}" for g, members in quorum.items() for i in members)
                raise InvalidProof("A quorum does not open a drill value.", check="DRL-5", subject=names)
