# SPDX-License-Identifier: GPL-3.0-or-later
"""Allocates the seats of a list contest from its counts, blank first; None means a withheld contest."""

from __future__ import annotations

from collections.abc import Sequence

from evote._core.manifest.ballot_encoding_plan import QuestionCount
from evote._core.manifest.lot_drawing_model import Drawing
from evote._core.protocol.outcome_derivation import _ties_of, derive_outcome
from evote._core.protocol.sum_verification import ContestCount
from evote._core.record.sealed_election_data import PublicElection
from evote._core.record.tally import SeatsRecord
from evote.manifest import Contest


def counted(contest: Contest, counts: Sequence[int] | None) -> ContestCount:
    blank, *votes = counts or [0] * contest.options
    return ContestCount(
        contest, (QuestionCount(blank, sum(votes), tuple(votes)),), 0, withheld=counts is None
    )


def tied_lists(election: PublicElection, contest: Contest, counts: Sequence[int] | None) -> tuple[str, ...]:
    return tuple(item for one in _ties_of(election, counted(contest, counts)).values() for item in one.items)


def derive_seats(
    election: PublicElection, contest: Contest, counts: Sequence[int] | None, drawing: Drawing | None
) -> SeatsRecord:
    return derive_outcome(election, counted(contest, counts), {contest.id: drawing} if drawing else {})
