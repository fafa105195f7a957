# SPDX-License-Identifier: GPL-3.0-or-later
"""The files of a count by their names in the record, and the decision of every contest.

Spec: SUM-3, SHR-1, RES-1, SEA-6, SEA-12, MIN-1
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass, field

from evote._core.encoding.canonical_document_base import Document
from evote._core.manifest.lot_drawing_model import Drawing, DrawingSubject
from evote._core.protocol.minutes_derivation import MinutesContext, derive_minutes
from evote._core.protocol.outcome_derivation import counting_order, derive_outcome, find_ties
from evote._core.protocol.sum_verification import ContestCount
from evote._core.record import paths
from evote._core.record.sealed_election_data import PublicElection
from evote._core.record.tally import AnyOutcome, DecryptionShare, Result, Sum


def sum_files(sums: Mapping[str, Sum]) -> dict[str, Document]:
    """Return the encrypted sums by file name."""
    return {paths.sum_path(unit): total for unit, total in sums.items()}


def share_files(shares: Iterable[DecryptionShare]) -> dict[str, Document]:
    """Return the decryption shares by file name."""
    return {paths.share_path(share.unit, share.trustee): share for share in shares}


def result_files(results: Mapping[str, Result]) -> dict[str, Document]:
    """Return the opened sums by file name."""
    return {paths.result_path(unit): result for unit, result in results.items()}


@dataclass(frozen=True, slots=True)
class Decided:
    """The contests that could be decided.

    Attributes:
        outcomes: By contest id.
        drawings: The drawings of lots that were found, by the name of their question.
        ties: The subjects of those that are still missing, likewise.
    """

    outcomes: dict[str, AnyOutcome] = field(default_factory=dict)
    drawings: dict[str, Drawing] = field(default_factory=dict)
    ties: dict[str, DrawingSubject] = field(default_factory=dict)


def decide(
    election: PublicElection,
    counts: Sequence[ContestCount],
    find_drawing: Callable[[str, DrawingSubject], Drawing | None],
) -> Decided:
    """Decide every contest whose ties have their drawing of lots.

    A tie among substitutes is only known once their full members are.

    Raises:
        VerificationError: A drawing is invalid or has another subject (LOT).
    """
    decided = Decided()
    for counted in counting_order(counts, decided.outcomes):
        ties = find_ties(election, counted, decided.outcomes)
        for name, subject in ties.items():
            drawing = find_drawing(name, subject)
            if drawing is None:
                decided.ties[name] = subject
            else:
                decided.drawings[name] = drawing
        # SEA-6. A contest waits until each of its ties has a drawing.
        if ties.keys() <= decided.drawings.keys():
            outcome = derive_outcome(election, counted, decided.drawings, decided.outcomes)
            decided.outcomes[counted.contest.id] = outcome
    return decided


def outcome_files(
    election: PublicElection,
    course: MinutesContext,
    outcomes: Mapping[str, AnyOutcome],
    drawings: Mapping[str, Drawing],
) -> dict[str, Document]:
    """Return the drawings that broke ties, and each contest's seats and minutes, by file name."""
    documents: dict[str, Document] = {paths.lots_path(name): lots for name, lots in drawings.items()}
    for contest in election.manifest.contests:
        seats = outcomes[contest.id]
        documents[paths.seats_path(contest.id)] = seats
        documents[paths.minutes_path(contest.id)] = derive_minutes(election, contest, course, seats)
    return documents
