# SPDX-License-Identifier: GPL-3.0-or-later
"""Real votes of `Elections` with the smallest real key, whose dealer is spared the search for primes."""

from __future__ import annotations

from typing import Any

import pytest

from evote import Draft, KeyPolicy
from evote._core.crypto.big_integer_arithmetic import mpz
from evote.manifest import Question, QuestionContest, real_draft
from support.hosted import CLOSES, OPENS
from support.simulator import PRIMES

SERVER_HELD = KeyPolicy.server_held("The choir")
SINGERS = {str(number): f"Singer {number}" for number in range(12)}


@pytest.fixture
def known_primes(monkeypatch: pytest.MonkeyPatch) -> None:
    primes = tuple(mpz(int(prime, 16)) for prime in PRIMES["evote-2048"])
    monkeypatch.setattr("evote.keys.dealer.safe_prime_pair", lambda *_: primes)


def choir_draft(policy: KeyPolicy = SERVER_HELD, *, accept_small: bool = False, **options: Any) -> Draft:
    contest = QuestionContest.of_questions(
        "Choir", [Question.of_candidates("Tour", ["Oslo", "Porto"], seats=1)]
    )
    draft = real_draft(
        contest.replace(accept_small=accept_small),
        title="Choir",
        origin="choir.example.net/tour",
        opens=OPENS,
        closes=CLOSES,
        policy=policy,
        **options,
    )
    return draft.replace(parameters="evote-2048", languages=["en"])
