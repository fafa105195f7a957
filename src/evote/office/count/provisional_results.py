# SPDX-License-Identifier: GPL-3.0-or-later
"""The figures that the organiser sees while a tie holds up the count. They are not published.

Spec: SEA-6
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import ClassVar, Literal

from evote._core.encoding.canonical_document_base import Document
from evote._core.encoding.fields import Digest
from evote._core.manifest.lot_drawing_model import Drawing
from evote._core.manifest.sealed_manifest import Manifest
from evote._core.protocol.outcome_derivation import provisional_outcomes
from evote._core.protocol.sum_verification import ContestCount
from evote._core.record.sealed_election_data import PublicElection
from evote._core.record.tally import QuestionOutcome
from evote.office.documents.outcome_text import (
    describe_candidate_tie,
    describe_scores,
    describe_totals,
    describe_verdict,
)
from evote.office.documents.question_text import contest_name, describe_tie_rule, describe_winning_rule
from evote.phrases import Phrase
from evote.storage.election.record_folder import ElectionFolder
from evote.storage.file_location_type import Location, LocationLike, as_location
from evote.storage.files import is_file, read_document, write_durably


class _Saved(Document):
    """The outcome of every question, in the manifest's order, so that showing them needs no second count."""

    max_bytes: ClassVar[int] = 64 << 20

    type: Literal["evote/provisional-results"] = "evote/provisional-results"
    version: Literal[1] = 1
    election: Digest
    outcomes: tuple[QuestionOutcome, ...]
    undecided: tuple[str, ...]
    withheld: tuple[str, ...]


@dataclass(frozen=True, slots=True)
class ProvisionalResult:
    """One question's result while lots are still to be drawn.

    Attributes:
        awaits_lots: Whether its winners depend on a drawing.
        scores: A line for each option.
        sentences: The totals; then the verdict or, if it awaits lots, the rules.
    """

    title: str
    awaits_lots: bool
    scores: tuple[Phrase, ...]
    sentences: tuple[Phrase, ...]


def _path(directory: Location) -> Location:
    return ElectionFolder(directory).private / "provisional-results.json"


def save_provisional_results(
    directory: Location,
    election: PublicElection,
    counts: Sequence[ContestCount],
    drawings: Mapping[str, Drawing],
) -> None:
    """Keep the figures of a count that a tie has stopped."""
    outcomes, undecided = provisional_outcomes(election, counts, drawings)
    saved = _Saved.make(
        election=election.id,
        outcomes=[
            outcome for contest in election.manifest.contests for outcome in outcomes[contest.id].questions
        ],
        undecided=undecided,
        withheld=[
            counted.contest.id for counted in counts if counted.withheld and counted.contest.has_candidates
        ],
    )
    write_durably(_path(directory), saved.to_bytes(), mode=0o600)


def read_provisional_results(directory: LocationLike) -> list[ProvisionalResult]:
    """Return every question's result as it stood when a tie last stopped the count; none if no tie has."""
    folder = as_location(directory)
    if not is_file(_path(folder)):
        return []
    saved, election = read_document(_path(folder), _Saved), ElectionFolder(folder).election()
    return list(_results(election.manifest, saved)) if saved.election == election.id else []


def _results(manifest: Manifest, saved: _Saved) -> Iterator[ProvisionalResult]:
    named = ((contest, *entry) for contest in manifest.contests for entry in contest.by_name.items())
    for (contest, name, question), outcome in zip(named, saved.outcomes, strict=True):
        title, weight = question.title, manifest.weight_of(contest.id)
        if len(manifest.contests) > 1:
            title = contest_name(manifest, contest.id) + f" – {title}" * (title != contest.title)
        if contest.id in saved.withheld:
            yield ProvisionalResult(title, False, (), (Phrase("Too few ballots to open."),))
            continue
        if awaits_lots := name in saved.undecided:
            weighted = weight > manifest.voters_of(contest.id)
            said = (*describe_winning_rule(question, weighted=weighted), *describe_tie_rule(question))
        else:
            # Only the outcomes were saved, and they do not tell which of two quorums was missed.
            verdict = describe_verdict(question, outcome, weight, is_void=contest.quorum is not None)
            said = (*verdict, *describe_candidate_tie(question, outcome))
        scores = tuple(describe_scores(question, outcome))
        totals = describe_totals(question, outcome, has_paper=bool(manifest.paper))
        yield ProvisionalResult(title, awaits_lots, scores, (*totals, *said))
