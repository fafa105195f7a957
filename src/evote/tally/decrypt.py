# SPDX-License-Identifier: GPL-3.0-or-later
"""A trustee's part of the tally: decrypting only the sums that the trustee has recomputed, for one set of ballots.

No function here accepts an outside ciphertext: the sums come from ballots that this process has verified. A usage
log refuses a second set of ballots, because subtracting two results would reveal the votes in which the sets differ.

Spec: SHR
"""

from __future__ import annotations

from functools import partial
from typing import Protocol

from evote.crypto.thread_pool import parallel_map
from evote.errors import ParameterError, StateError, verify_type
from evote.phrases import utc
from evote.protocol.sum_verification import VerifiedClosing, needs_opening, sum_context
from evote.protocol.tally import VerifiedSums
from evote.record.key_share import KeyShare, prove_share, verify_own_share
from evote.record.tally import DecryptionShare, Machine


class ShareUsageLog(Protocol):
    """Remembers which ballots a trustee's key share has decrypted, so that it never decrypts another set.

    For a real election, it must outlast the process.
    """

    def bind(self, keys: bytes, election: bytes, closing_root: bytes) -> None:
        """Record, before decrypting, that an election key is used for this election id and this set of ballots.

        The key is identified by its digest, and the ballots by their Merkle root.

        Raises:
            StateError: The key was used for another election or root (SHR-5).
        """


class MemoryUsageLog:
    """An in-memory record of what a trustee's key share has decrypted, for tests and notebooks."""

    def __init__(self) -> None:
        self._used: dict[bytes, tuple[bytes, bytes]] = {}

    def bind(self, keys: bytes, election: bytes, closing_root: bytes) -> None:
        """Record the election and ballots that a key first decrypts; raise `StateError` for any others (SHR-5)."""
        if self._used.setdefault(keys, (election, closing_root)) != (election, closing_root):
            raise StateError(
                "This key share has decrypted the sums of other ballots; it opens one box only.",
                check="SHR-5",
            )


def decrypt_sums(
    sums: VerifiedSums | VerifiedClosing,
    share: KeyShare,
    usage: ShareUsageLog,
    now: float | None = None,
    machine: Machine = "own",
) -> tuple[DecryptionShare, ...]:
    """Return a trustee's signed and proved decryption share of every encrypted sum that holds at least one ballot.

    The decryption shares are public.

    Args:
        sums: From `add_ballots` or `verify_closing`, on the trustee's own machine.
        share: Secret.
        usage: What the share has decrypted before; updated before anything is computed.
        now: The time in POSIX seconds. Mode REAL needs it, and decrypts nothing before the closing time.
        machine: "common" declares that several trustees decrypt on this machine (SHR-7).

    Raises:
        StateError: The share is of another key (KEY-8), was used for other ballots, or it is too early (SHR-5).
        StorageError: `usage` cannot be saved (SHR-5).

    Spec: SHR-1, SHR-5, SHR-7
    """
    verify_type("sums", sums, VerifiedSums, VerifiedClosing)
    verify_type("share", share, KeyShare)
    election = sums.election
    verify_own_share(election.keys, share)
    if election.manifest.mode == "REAL":
        verify_closed(election.timetable.closes, now)
    usage.bind(election.keys.digest(), election.id, sums.point.root)
    totals = list(filter(needs_opening, sums.sums.values()))
    contexts = [sum_context(election, total) for total in totals]
    proofs = parallel_map(partial(prove_share, election.keys, share), contexts, election.key.n.bit_length())
    signed = []
    for total, proven in zip(totals, proofs, strict=True):
        unsigned = DecryptionShare.make(
            version=total.version,
            election=election.id,
            closing_size=sums.point.size,
            closing_root=sums.point.root,
            unit=total.unit,
            trustee=share.trustee.id,
            machine=machine,
            proven=proven,
            signature=b"",
        )
        signed.append(unsigned.replace(signature=share.signing_key.sign(unsigned.signed_bytes())))
    return tuple(signed)


def verify_closed(closes: int, now: float | None) -> None:
    """Refuse to decrypt unless the current time is given and is not before the close of voting (SHR-5)."""
    if now is None:
        raise ParameterError("To decrypt a real election, pass the current time as now.", check="SHR-5")
    if now < closes:
        raise StateError(
            "By this machine's clock it is {now}, and the vote closes {closes}; nothing can be opened "
            "before then. If the clock is wrong, correct it and run the command again.",
            now=utc(now),
            closes=utc(closes),
            check="SHR-5",
        )
