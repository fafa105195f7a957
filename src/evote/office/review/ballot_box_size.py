# SPDX-License-Identifier: GPL-3.0-or-later
"""Estimating, before the sealing, whether trustees could download the full ballot box."""

from __future__ import annotations

import math
from collections import Counter
from collections.abc import Callable, Iterable, Iterator
from contextlib import suppress
from typing import Final

from evote._core.manifest.ballot_encoding_plan import plan_ballot
from evote._core.manifest.contests import AnyContest
from evote._core.manifest.draft import Draft
from evote._core.manifest.question_validation import raw_ballot_size
from evote._core.params import ParameterSet
from evote._core.record.roll import RegisteredVoter
from evote.errors import ParameterError
from evote.phrases import Phrase

MAX_TOTAL_BYTES: Final = 256 << 30
"""The most that a trustee's commands fetch from a server."""
_OVERHEAD: Final = 500  # a ballot's other fields, and its entry in the log


def large_box_warnings(draft: Draft, voters: Callable[[], Iterable[RegisteredVoter]]) -> Iterator[Phrase]:
    """Yield a warning if a full turnout would give more ballots than a trustee's commands fetch from a server."""
    if draft.policy.is_server_held:
        return
    ballots, weights, total = Counter[str](), Counter[str](), 0
    for slot in (slot for voter in voters() for slot in voter.slots):
        ballots[slot.contest] += 1
        weights[slot.contest] += slot.weight
    for contest in draft.contests:
        if contest.has_candidates and ballots[contest.id]:
            with suppress(ParameterError):  # the sealing refuses a ballot that is too large
                total += ballots[contest.id] * _published_size(contest, weights[contest.id], draft.sizes)
    if total > MAX_TOTAL_BYTES:
        yield Phrase(
            "if everybody votes, the ballots take about {size} GiB, but a trustee's commands fetch at most {most} GiB "
            "from a server; shorten the ballots, or split the election",
            size=math.ceil(total / (1 << 30)),
            most=MAX_TOTAL_BYTES >> 30,
        )


def _published_size(contest: AnyContest, weight: int, sizes: ParameterSet) -> int:
    clauses = plan_ballot(contest, weight.bit_length(), sizes.capacity_bits).clauses
    in_base64 = raw_ballot_size(len(clauses.forms), clauses.ciphertexts, sizes) * 4 // 3
    return (
        in_base64 + 4 * (3 * len(clauses.forms) + clauses.ciphertexts) + _OVERHEAD
    )  # with quotes and commas
