# SPDX-License-Identifier: GPL-3.0-or-later
"""A hosted election in mode REAL, at 2048 bits, whose dealer is spared the search for primes."""

from __future__ import annotations

from pathlib import Path

import pytest

from evote import KeyPolicy
from evote._core.crypto.big_integer_arithmetic import mpz
from support.hosted import HostedElection, hosted_draft
from support.simulator import PRIMES


def real_election(root: Path, policy: KeyPolicy, monkeypatch: pytest.MonkeyPatch) -> HostedElection:
    """Create the election, with its lists in a drawn order."""
    primes = tuple(mpz(int(prime, 16)) for prime in PRIMES["evote-2048"])
    monkeypatch.setattr("evote.keys.dealer.safe_prime_pair", lambda *_: primes)
    draft = hosted_draft(policy, mode="REAL", parameters="evote-2048")
    hosted = HostedElection.create(root, draft.replace(counting=draft.counting.replace(minimum=5)))
    hosted.office.draw_by_hand("council", ["renewal", "together"], witnesses=["Ada", "Bea"])
    return hosted
