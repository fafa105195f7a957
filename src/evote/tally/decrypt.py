# SPDX-License-Identifier: GPL-3.0-or-later
"""A trustee's part of the tally: decrypting only the sums that the trustee has recomputed.

No function here accepts an outside ciphertext: the sums come from a freshly verified record.

Spec: SHR
"""

from __future__ import annotations

from functools import partial

from evote.crypto.thread_pool import parallel_map
from evote.errors import StateError
from evote.phrases import utc
from evote.protocol.sums import VerifiedClosing, needs_opening, sum_context
from evote.record.key_share import KeyShare, prove_share, verify_own_share
from evote.record.tally import DecryptionShare, Machine
from evote.tally.usage_log import ShareUsageLog


def decrypt_sums(
    closing: VerifiedClosing,
    share: KeyShare,
    memory: ShareUsageLog,
    now: float,
    machine: Machine = "own",
) -> tuple[DecryptionShare, ...]:
    """Return a trustee's signed decryption share of every non-empty sum that the sealed plan opens.

    Args:
        closing: Recomputed from the record by `verify_closing`.
        share: Secret.
        memory: The share's usage history, updated before anything is computed.
        now: This machine's clock; in REAL mode nothing is opened before the closing time in force.

    Raises:
        StateError: The share was used for another election or closing, or it is too early (SHR-5).
        StorageError: The history cannot be saved (SHR-5).

    Spec: SHR-1, SHR-5, SHR-7
    """
    election = closing.election
    verify_own_share(election.keys, share)
    if election.manifest.mode == "REAL" and now < election.timetable.closes:
        raise StateError(
            "By this machine's clock it is {now}, and the vote closes {closes}; nothing can be opened "
            "before then. If the clock is wrong, correct it and run the command again.",
            now=utc(now),
            closes=utc(election.timetable.closes),
            check="SHR-5",
        )
    memory.bind(election.keys.digest(), election.id, closing.point.root)
    made, totals = [], list(filter(needs_opening, closing.sums.values()))
    contexts = [sum_context(election, total) for total in totals]
    proofs = parallel_map(partial(prove_share, election.keys, share), contexts, election.key.n.bit_length())
    for total, proven in zip(totals, proofs, strict=True):
        bare = DecryptionShare.make(
            version=total.version,
            election=election.id,
            closing_size=closing.point.size,
            closing_root=closing.point.root,
            unit=total.unit,
            trustee=share.trustee.id,
            machine=machine,
            proven=proven,
            signature=b"",
        )
        made.append(bare.replace(signature=share.signing_key.sign(bare.signed_bytes())))
    return tuple(made)
