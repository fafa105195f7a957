# SPDX-License-Identifier: GPL-3.0-or-later
"""Showing an election's results as lines of text that the president can read aloud."""

from __future__ import annotations

from pathlib import Path

from evote._core.manifest.contest_quorum import QuorumCount, count_quorum
from evote._core.manifest.contests import AnyContest, title_with_college
from evote._core.manifest.regime import regime_of
from evote._core.manifest.sealed_manifest import Manifest
from evote._core.record import paths
from evote._core.record.minutes import AnyMinutes, minutes_kind
from evote._core.record.tally import AnyOutcome, SeatsRecord
from evote._core.seats.undecided_questions import is_undecided
from evote.office.count.pipeline import Outcome
from evote.office.documents.list_rule_text import describe_excluded_lists, describe_tied_lead
from evote.office.documents.outcome_text import describe_outcome, describe_quorum_count, describe_weighting
from evote.office.documents.paper_results_text import describe_paper_basis
from evote.office.documents.question_text import fills_seats, seats_in_words
from evote.office.documents.substitutes_text import describe_missing_substitutes, describe_substitutes
from evote.office.documents.works_council_results_text import (
    audience_title,
    describe_audience,
    describe_mandates,
)
from evote.office.setup.first_round_winners import NO_FURTHER_ROUND, follows_first_round
from evote.office.wizard.prompts import tell, tell_each, tell_in_terminal
from evote.phrases import Phrase
from evote.storage.election.record_folder import RecordFolder


def show_results(manifest: Manifest, outcome: Outcome, directory: Path) -> None:
    """Show every contest's votes and seats and, in a works council's first round, each union's share of the votes."""
    for contest in manifest.contests:
        show_contest_result(manifest, contest, outcome.seats[contest.id], _quorum(manifest, contest, outcome))
        for sentence in describe_mandates(manifest, outcome.seats, contest.id):
            tell("  {line}", line=sentence)
    if audience := list(describe_audience(manifest, outcome.seats)):
        tell_in_terminal("")
        tell(audience_title())
        tell_each(audience)
    tell_in_terminal("")
    for sentence in describe_paper_basis(manifest):
        tell(sentence)
    results = [
        (question, result)
        for contest in manifest.contests
        if not isinstance(outcome.seats[contest.id], SeatsRecord)
        for question, result in zip(contest.questions, outcome.seats[contest.id].questions, strict=True)
    ]
    vacant = any(result.vacant and fills_seats(question) for question, result in results)
    undecided = any(
        is_undecided(question, result)
        or (question.options and not result.quorum and not fills_seats(question))
        for question, result in results
    )
    if follows_first_round(directory, manifest):
        if vacant:
            tell_in_terminal(NO_FURTHER_ROUND)
    elif (vacant or undecided) and regime_of(manifest).offers_second_round:
        tell_in_terminal(
            "For what is undecided, a second round can be prepared: evote new {folder} --second-round {directory}"
            if undecided
            else "For the vacant seats, a second round can be prepared: evote new {folder} --second-round {directory}",
            folder=f"{directory if directory.name not in ('', '..') else directory.resolve()}-2",
            directory=directory,
        )
    if regime_of(manifest).has_council_forms:
        tell_in_terminal(
            "The figures for the State's form: evote council sheets {directory} --out sheets",
            directory=directory,
        )


def _quorum(manifest: Manifest, contest: AnyContest, outcome: Outcome) -> QuorumCount | None:
    """Return a contest's turnout against its quorum. Only the minutes have it, if the ballots were not opened."""
    if contest.quorum is None:
        return None
    minutes: AnyMinutes = RecordFolder(outcome.folder).read(
        paths.minutes_path(contest.id), minutes_kind(contest)
    )
    return count_quorum(
        contest,
        voters=minutes.voters,
        electors=minutes.registered,
        weight=minutes.weight,
        registered=manifest.weight_of(contest.id),
    )


def show_contest_result(
    manifest: Manifest, contest: AnyContest, seats: AnyOutcome, quorum: QuorumCount | None = None
) -> None:
    """Show a contest's vote totals, then each candidate list's votes, seats and elected candidates."""
    tell_in_terminal("")
    tell(Phrase("{text}", text=title_with_college(contest.title, contest.college)))
    tell_each(describe_quorum_count(contest, quorum, weighted=manifest.is_weighted(contest.id)))
    if seats.withheld and contest.has_candidates:
        tell("  Too few ballots to open, overall or of one weight, under the sealed plan.")
        return
    if manifest.is_weighted(contest.id) and contest.has_candidates:
        tell("  {line}", line=describe_weighting())
    if not isinstance(seats, SeatsRecord):
        is_void = quorum is not None and not quorum.is_reached
        for question, outcome in zip(contest.questions, seats.questions, strict=True):
            if question.title != contest.title:
                tell("  {line}", line=question.title)
            tell_each(
                describe_outcome(
                    question,
                    outcome,
                    manifest.weight_of(contest.id),
                    has_paper=bool(manifest.paper),
                    is_void=is_void,
                )
            )
        return
    tell(
        "  Valid votes: {cast}. Blank and void: {blank}."
        if manifest.paper
        else "  Valid votes: {cast}. Blank: {blank}.",
        cast=seats.votes_cast,
        blank=seats.blank,
    )
    for party, option in zip(contest.questions[0].options, seats.lists, strict=True):
        votes = Phrase("{number} vote", "{number} votes", option.votes)
        tell("  {list}: {votes}, {seats}", list=party.name, votes=votes, seats=seats_in_words(option.seats))
        tell_each([*option.elected, *describe_substitutes([option])])
    question = contest.questions[0]
    outcome = seats.questions[0]
    for sentence in (
        *describe_tied_lead(question, outcome),
        *describe_excluded_lists(question, outcome),
        *describe_missing_substitutes(question, outcome),
    ):
        tell("  {line}", line=sentence)
    if seats.vacant:
        tell("  Vacant: {seats}", seats=seats_in_words(seats.vacant))
