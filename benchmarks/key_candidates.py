# SPDX-License-Identifier: GPL-3.0-or-later
"""A fixed batch of key candidates, for `benchmarks.trustee`; its twin is clients/js/bench/key-candidates.js."""

from __future__ import annotations

import hashlib

from evote import KeyPolicy
from evote._core.crypto.signing import SigningKey
from evote.keys.dkg.participant import DkgParticipant
from evote.keys.dkg.session_parameters import Invitation

_SEATS = (1, 2, 3)
_ROUNDS_BEFORE_TESTS = 4


def candidate_batch(parameters: str = "evote-3072") -> str:
    """Let three participants with fixed secrets multiply, sieve and test their first 1,024 candidates.

    Return the SHA-256 of their last messages, whose signatures cover all earlier ones.
    """
    names = {f"t{seat}": f"Trustee {seat}" for seat in _SEATS}
    invitation = Invitation.make(
        nonce=bytes(32),
        event="Benchmark",
        mode="TEST",
        parameters=parameters,
        policy=KeyPolicy.of(names, threshold=2),
        participants=[{"name": name, "trustee": trustee} for trustee, name in names.items()],
        absent=(),
        batch=1024,
        accepts_unreviewed=False,
    )
    participants = [
        DkgParticipant(invitation, seat, bytes([seat] * 32), SigningKey.from_seed(bytes([128 + seat] * 32)))
        for seat in _SEATS
    ]
    for _ in range(_ROUNDS_BEFORE_TESTS):
        messages = [participant.message or b"" for participant in participants]
        for participant in participants:
            participant.receive(messages)
    return hashlib.sha256(b"".join(participant.message or b"" for participant in participants)).hexdigest()
