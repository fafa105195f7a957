# SPDX-License-Identifier: GPL-3.0-or-later
"""A works council's results across contests, as sentences: people elected twice, and the unions' share of the vote.

`outcomes` always has every contest's outcome, by id.

Spec: DOC-5, SEA-19, SEA-21
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping

from evote._core.manifest.contests import AnyContest
from evote._core.manifest.model import Election
from evote._core.manifest.questions import Question
from evote._core.record.tally import AnyOutcome, QuestionOutcome
from evote._core.seats.elected_candidates import double_mandates, elected_names, passed_over_places
from evote._core.seats.list_election import describe_seats_not_passed_on, with_seats_due
from evote._core.seats.reserved_seats import contenders, fill_reserved_seats
from evote._core.seats.trade_union_vote_shares import Audience, UnionAudience, union_audience
from evote.office.documents.outcome_text import describe_list_ties, describe_tied_candidates
from evote.office.documents.question_text import contest_name, join_sentences, percent_in_words
from evote.phrases import Phrase


def full_members_of(contest: AnyContest, outcomes: Mapping[str, AnyOutcome]) -> list[str]:
    """Return the names of those who take no seat in this contest of substitutes, because they are full members."""
    full = outcomes.get(contest.substitutes_of or "")
    return elected_names(full) if full else []


def describe_reserved_seats(
    question: Question, outcome: QuestionOutcome, full_members: Collection[str]
) -> Iterator[Phrase]:
    """Yield a sentence for each reserved seat that changed who is elected, or that stays vacant (SEA-23)."""
    if not (question.reserved and outcome.quorum):
        return
    lists = contenders(question, outcome.votes, outcome.struck, full_members)
    for category, *people in fill_reserved_seats(question, lists, [party.won for party in outcome.lists])[1]:
        entering, leaving = (
            each and f"{each.person.name} ({question.options[each.party].name})" for each in people
        )
        seat = (
            Phrase(
                "A seat reserved for the category '{category}' goes to {name}.",
                category=category,
                name=entering,
            )
            if entering
            else Phrase("A seat reserved for the category '{category}' stays vacant.", category=category)
        )
        yield (
            join_sentences([seat, Phrase("{name} is therefore not elected.", name=leaving)])
            if leaving
            else seat
        )


def describe_passed_over(
    contest: AnyContest, outcome: AnyOutcome, full_members: Collection[str] = ()
) -> Iterator[Phrase]:
    """Yield, per list, a sentence on who loses a substitute's seat by being elected a full member, and who gets it."""
    question, counted = contest.questions[0], outcome.questions[0]
    if contest.passes_on:
        counted = with_seats_due(question, counted, full_members)
    for index, won in enumerate(counted.lists if contest.substitutes_of else ()):
        party = question.options[index]
        places = passed_over_places(question, counted, index, full_members)
        names = [party.candidates[place].name for place in places]
        if not names:
            continue
        why = Phrase(
            "{names} ({list}) is elected as a full member, and so takes no substitute's seat.",
            "{names} ({list}) are elected as full members, and so take no substitute's seat.",
            len(names),
            names=", ".join(names),
            list=party.name,
        )
        if question.reserved:  # the seat need not go to the next on the list
            yield why
            continue
        left = min(won.won, len(party.candidates)) - won.seats
        if contest.passes_on and left > counted.vacant:
            then = Phrase("That list has nobody else, so any further seat passes to the other lists.")
        elif left:
            then = Phrase(
                "That list has nobody else for {number} seat, which stays vacant.",
                "That list has nobody else for {number} seats, which stay vacant.",
                left,
            )
        else:
            then = Phrase(
                "The seat goes to the next on that list.",
                "The seats go to the next on that list.",
                len(names),
            )
        yield join_sentences([why, then])


def describe_seat_changes(contest: AnyContest, outcomes: Mapping[str, AnyOutcome]) -> Iterator[Phrase]:
    """Yield why a contest's elected are not simply the first of their lists: full members, and reserved seats."""
    full_members, outcome = full_members_of(contest, outcomes), outcomes[contest.id]
    yield from describe_passed_over(contest, outcome, full_members)
    for question, counted in zip(contest.questions, outcome.questions, strict=True):
        yield from describe_reserved_seats(question, counted, full_members)


def describe_outdated_seats(
    election: Election, outcomes: Mapping[str, AnyOutcome], contest_id: str = ""
) -> Iterator[Phrase]:
    """Yield a warning where an earlier rule elected somebody twice, or left a substitute's seat vacant (SEA-22).

    With `contest_id`, only the cases that involve that contest are reported.
    """
    for mandate in double_mandates(election, outcomes):
        if not contest_id or contest_id in mandate.contests:
            yield Phrase(
                "Caution: {name} is elected both in '{first}' and in '{second}', which were counted separately. The "
                "result is given as counted, but nobody may be both a full member and a substitute: the full seat "
                "prevails, and the committee must settle the other.",
                name=mandate.name,
                first=contest_name(election, mandate.contests[0]),
                second=contest_name(election, mandate.contests[1]),
            )
    yield from describe_seats_not_passed_on(election, outcomes, contest_id)


def describe_mandates(
    election: Election, outcomes: Mapping[str, AnyOutcome], contest_id: str, *, ties: bool = True
) -> Iterator[Phrase]:
    """Yield notes on a contest's seats: ties, skipped substitutes, reserved seats, and people elected twice.

    `outcomes` has the outcomes, by contest id, of this contest and of the others in its college. Without `ties`,
    the caller shows those itself.
    """
    contest, outcome = election.contest(contest_id), outcomes[contest_id]
    for question, counted in zip(contest.questions, outcome.questions, strict=True):
        people = describe_tied_candidates(question, counted, full_members_of(contest, outcomes))
        for tie in (*describe_list_ties(question, counted), *people) if ties else ():
            several = len(contest.questions) > 1
            yield Phrase("{name}: {detail}", name=question.title, detail=tie) if several else tie
    yield from describe_seat_changes(contest, outcomes)
    yield from describe_outdated_seats(election, outcomes, contest_id)


def audience_title() -> Phrase:
    """Return the heading for the unions' audience, their share of a works council's first-round votes."""
    return Phrase("Audience of the unions: first round, full members, all colleges")


def describe_audience_basis(election: Election, audience: Audience) -> Phrase:
    """Return a sentence on how many votes the unions' shares in a works council rest on, or why that is unknown."""
    if audience.withheld:
        return Phrase(
            "The audience cannot be stated, because too few ballots were cast to open: {contests}.",
            contests="; ".join(contest_name(election, contest_id) for contest_id in audience.withheld),
        )
    return Phrase(
        "Valid votes: {valid}, whether or not the quorum was reached. A union's weight is its share of the votes "
        "for the unions that reach 10%.",
        valid=audience.valid,
    )


def describe_union_audience(union: UnionAudience) -> Phrase:
    """Return a sentence with a union's share of the votes and the legal thresholds that it reaches."""
    share = percent_in_words(union.share)
    if not union.reaches_10:
        return Phrase("{union}: {share}, less than 10%.", union=union.union, share=share)
    if union.exceeds_50:
        level = Phrase("more than 50%")
    else:
        level = Phrase("more than 30% but not more than 50%" if union.exceeds_30 else "not more than 30%")
    return Phrase(
        "{union}: {share}, at least 10%; weight {weight}, {level}.",
        union=union.union,
        share=share,
        weight=percent_in_words(union.weight),
        level=level,
    )


def describe_audience(election: Election, outcomes: Mapping[str, AnyOutcome]) -> Iterator[Phrase]:
    """Yield lines that give each union's share of the votes; nothing unless this is a works council's first round."""
    audience = union_audience(election, outcomes)
    if audience is not None:
        yield describe_audience_basis(election, audience)
        yield from map(describe_union_audience, audience.unions if audience.valid else ())
