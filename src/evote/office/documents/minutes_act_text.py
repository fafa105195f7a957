# SPDX-License-Identifier: GPL-3.0-or-later
"""The text of the result, shown to trustees before they sign the minutes."""

from __future__ import annotations

from evote._core.record.sealed_election_data import PublicElection
from evote._core.record.signed_acts import MinutesAct
from evote._core.record.tally import SeatsRecord
from evote.languages import hour_in_words
from evote.office.documents.list_rule_text import describe_excluded_lists, describe_tied_lead
from evote.office.documents.outcome_text import describe_outcome, describe_weighting
from evote.office.documents.paper_results_text import describe_paper_basis, describe_paper_remarks
from evote.office.documents.question_text import (
    contest_name,
    join_sentences,
    seats_in_words,
)
from evote.office.documents.record_reader import ContestResult, read_contest_result
from evote.office.documents.seal_text import Lines
from evote.office.documents.substitutes_text import (
    describe_missing_substitutes,
    describe_substitutes,
)
from evote.office.documents.works_council_results_text import describe_mandates
from evote.phrases import Joined, Phrase
from evote.storage.election.record_folder import RecordFolder
from evote.verify.lot_drawing_summary import describe_drawings


def _describe_seats(name: str, counted: ContestResult, outcome: SeatsRecord) -> Lines:
    yield Phrase(
        "  {contest}: {voters} of {registered} voted. Valid votes: {cast}. Blank: {blank}.",
        contest=name,
        voters=counted.minutes.voters,
        registered=counted.minutes.registered,
        blank=outcome.blank,
        cast=outcome.votes_cast,
    )
    outcomes = [
        Phrase(
            "{list}: {votes}, {seats}",
            list=party.name,
            votes=Phrase("{number} vote", "{number} votes", won.votes),
            seats=seats_in_words(won.seats),
        )
        for party, won in counted.questions[0].lists
    ]
    yield Phrase("    {lists}", lists=Joined("; ", outcomes))
    if elected := [person for party in outcome.lists for person in party.elected]:
        yield Phrase("    Elected: {names}.", "    Elected: {names}.", len(elected), names=", ".join(elected))
    (result,) = counted.questions
    for sentence in (
        *describe_tied_lead(result.question, result.outcome),
        *describe_excluded_lists(result.question, result.outcome),
        *describe_substitutes(outcome.lists),
        *describe_missing_substitutes(result.question, result.outcome),
    ):
        yield Phrase("    {lists}", lists=sentence)


def _describe_answers(name: str, counted: ContestResult) -> Lines:
    voters, registered = counted.minutes.voters, counted.minutes.registered
    yield Phrase(
        "  {contest}: {voters} of {registered} voted.", contest=name, voters=voters, registered=registered
    )
    if sentences := counted.quorum_verdict:
        yield Phrase("  {line}", line=join_sentences(sentences))
    if counted.is_withheld:
        yield Phrase("  Too few ballots to open, overall or of one weight, under the sealed plan.")
        return
    for result in counted.questions:
        if result.question.title != counted.contest.title:
            yield Phrase("    {lists}", lists=result.question.title)
        for line in describe_outcome(
            result.question,
            result.outcome,
            result.registered,
            has_paper=result.has_paper,
            is_void=result.is_void,
        ):
            yield Phrase("      {line}", line=line)


def describe_minutes_act(act: MinutesAct, election: PublicElection, record: RecordFolder) -> Lines:
    """Yield the result of each contest, the drawings of lots and the committee's observations."""
    yield Phrase("Act: the minutes are adopted, {time}.", time=hour_in_words(act.time))
    contests = [
        read_contest_result(record, election, election.manifest.contest(minutes.contest))
        for minutes in act.minutes
    ]
    outcomes = {counted.contest.id: counted.outcome for counted in contests}
    for counted in contests:
        name, outcome = contest_name(election.manifest, counted.contest.id), counted.outcome
        if isinstance(outcome, SeatsRecord) and not (outcome.withheld or counted.minutes.paper):
            yield from _describe_seats(name, counted, outcome)
        else:
            yield from _describe_answers(name, counted)
        if counted.is_weighted and not counted.outcome.withheld:
            in_votes = Phrase(
                "Turnout in votes: {cast} of {all}.", cast=counted.minutes.weight, all=counted.registered
            )
            yield Phrase("    {lists}", lists=join_sentences([describe_weighting(), in_votes]))
        for sentence in describe_mandates(election.manifest, outcomes, counted.contest.id):
            yield Phrase("    {lists}", lists=sentence)
    yield from describe_paper_basis(election.manifest)
    yield from describe_paper_remarks(election.manifest, contests)
    yield from describe_drawings(
        [drawing for counted in contests for drawing in counted.drawings.values()], election.manifest
    )
    if act.remarks:
        yield Phrase("The committee's observations:")
        for line in act.remarks.split("\n"):
            yield Phrase("  {line}", line=line)
    else:
        yield Phrase("The committee's observations: none.")
