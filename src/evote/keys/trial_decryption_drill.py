# SPDX-License-Identifier: GPL-3.0-or-later
"""Running the drill: a test decryption of random values that shows, before sealing, that the key works.

Spec: DRL
"""

from __future__ import annotations

import secrets
from collections.abc import Sequence
from functools import partial
from typing import Final

from evote._core.crypto.big_integer_arithmetic import mpz
from evote._core.crypto.shamir import combine_shares, root_from_combination
from evote._core.crypto.thread_pool import parallel_map
from evote._core.protocol.drill_verification import (
    drill_contexts,
    drill_seed,
    drill_share_table,
    required_quorums,
    verify_drill_roots,
    verify_drill_shares,
)
from evote._core.record.key_share import KeyShare, prove_share, verify_own_share
from evote._core.record.keys import Drill, DrillContribution, DrillShares, KeyRecord
from evote._core.record.quorum_text import names_at
from evote.errors import FaultyTrustee, InvalidProof, ParameterError, ProtocolError

_CONTRIBUTION_BYTES: Final = 32


def contribute_to_drill(keys: KeyRecord, share: KeyShare) -> DrillContribution:
    """Return a trustee's 32 random bytes, which help to seed the values of the key's test decryption.

    Spec: DRL-1
    """
    return DrillContribution.make(
        keys=keys.digest(),
        group=share.position.group,
        member=share.position.member,
        value=secrets.token_bytes(_CONTRIBUTION_BYTES),
    )


def make_drill_shares(
    keys: KeyRecord, share: KeyShare, contributions: Sequence[DrillContribution]
) -> DrillShares:
    """Return a trustee's decryption shares, with proofs, of all values of the key's test decryption.

    They are computed on all free cores.

    Args:
        keys: Assumed to have passed `verify_key_record`.
        share: Opened and checked; secret.
        contributions: One from every position, in order, this trustee's own among them.

    Raises:
        StateError: The share belongs to another key (KEY-8).

    Spec: DRL-3
    """
    verify_own_share(keys, share)
    seed = drill_seed(keys, contributions)
    contexts = drill_contexts(keys, seed)
    bits = keys.public_key.n.bit_length()
    values = parallel_map(partial(prove_share, keys, share), contexts, bits)
    return DrillShares.make(
        keys=keys.digest(),
        seed=seed,
        group=share.position.group,
        member=share.position.member,
        values=tuple(values),
    )


def finish_drill(
    keys: KeyRecord, contributions: Sequence[DrillContribution], posted: Sequence[DrillShares]
) -> Drill:
    """Finish the test decryption: decrypt its values with every required quorum, and return the transcript.

    It assumes that `keys` has passed `verify_key_record`.

    `contributions` and the untrusted `posted` each hold one item per position, in order.

    Raises:
        FaultyTrustee: A share's proof fails; `subject` is its position, "group.member" (DEC-1 to DEC-4).
        ProtocolError: Every share is valid but decryption fails, so the dealer cheated; deal again (DRL-4, DRL-5).

    Spec: DRL-1 to DRL-5
    """
    # DRL-3. Every position has posted, in order.
    if [(shares.group, shares.member) for shares in posted] != sorted(keys.positions):
        raise ParameterError("The drill needs the shares of every position, in order.", check="DRL-3")

    # DRL-1, DRL-2. The values derive from one contribution of every position.
    seed = drill_seed(keys, contributions)
    contexts = drill_contexts(keys, seed)

    # DRL-3. Every decryption share has a valid proof.
    try:
        verify_drill_shares(keys, seed, contexts, posted)
    except InvalidProof as error:
        faulty = [(g, member) for g, member in keys.positions if f"{g}.{member}" == error.subject]
        raise FaultyTrustee(
            "A drill share from {names} is invalid; {names} must rerun: evote ceremony check DIR --share FILE",
            names=names_at(keys, faulty),
            check=error.check,
            subject=error.subject,
        ) from error

    # DRL-P3. The base quorum, which comes first, gives the roots.
    table = drill_share_table(keys, posted)
    base = next(required_quorums(keys))
    n = keys.public_key.n

    def open_value(k: int) -> mpz:
        quorum = {g: {i: table[g, i][k] for i in members} for g, members in base.items()}
        combined = combine_shares(quorum, keys.clearing, n)
        return root_from_combination(contexts[k].value, combined, keys.clearing, n)

    roots = parallel_map(open_value, range(len(contexts)), n.bit_length())

    # DRL-4, DRL-5. The roots are right, and every required quorum gives the same.
    try:
        verify_drill_roots(keys, contexts, table, roots)
    except InvalidProof as error:
        raise ProtocolError(
            "Every share is valid but the key does not open: destroy the shares and deal again.",
            check=error.check,
            subject=error.subject,
        ) from error
    return Drill.make(
        keys=keys.digest(),
        contributions=tuple(contributions),
        shares=tuple(posted),
        roots=tuple(keys.public_key.number_bytes(root) for root in roots),
    )
