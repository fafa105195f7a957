# SPDX-License-Identifier: GPL-3.0-or-later
"""A question's result as translatable sentences, for documents, the terminal and web pages.

`registered` is always the total weight of the contest's roll.

Spec: DOC-5, SEA-20
"""

from __future__ import annotations

from collections.abc import Collection, Iterator
from fractions import Fraction

from evote._core.manifest.ballot_options import Option
from evote._core.manifest.contest_quorum import QuorumCount
from evote._core.manifest.contests import AnyContest
from evote._core.manifest.motion_answer_recognition import abstention_options
from evote._core.manifest.questions import Question
from evote._core.manifest.result_rules import AGE_RULES, AnswerRule, MostVotesRule, SeatsRule, version_8_rules
from evote._core.record.tally import QuestionOutcome, SeatStep
from evote._core.seats.elected_candidates import order_names
from evote._core.seats.majority_and_motion_results import (
    MotionResult,
    abstention_votes,
    majority_of,
    motion_result,
    run_off_options,
)
from evote.office.documents.identifier_display_names import DECISIONS, display_name
from evote.office.documents.list_rule_text import describe_excluded_lists
from evote.office.documents.preference_text import describe_order, describe_row, standings
from evote.office.documents.question_text import (
    awards_prize,
    chooses_proposals,
    describe_none_of_the_above,
    describe_seats,
    elects_pairs,
    fills_seats,
    quorum_in_words,
    seats_in_words,
)
from evote.office.documents.substitutes_text import describe_missing_substitutes, describe_substitutes
from evote.phrases import Joined, Phrase


def decision_thresholds(question: Question) -> tuple[Fraction, ...]:
    """Return a question's majority, threshold and quorum: limits that rounded percentages must not cross (SEA-21)."""
    rule = question.result
    majority = (rule.majority.fraction,) if isinstance(rule, AnswerRule | MostVotesRule) else ()
    if isinstance(rule, SeatsRule) and rule.threshold:
        return (rule.threshold.fraction, rule.quorum.fraction)
    return (*majority, rule.quorum.fraction) if isinstance(rule, AnswerRule | SeatsRule) else majority


def turnout_thresholds(contest: AnyContest) -> tuple[Fraction, ...]:
    """Return the limits that a contest's rounded turnout must not cross: its quorum, and those of its questions."""
    limits = tuple(limit for question in contest.questions for limit in decision_thresholds(question))
    return (*limits, contest.quorum.fraction) if contest.quorum else limits


def describe_quorum_count(
    contest: AnyContest, count: QuorumCount | None, *, weighted: bool
) -> Iterator[Phrase]:
    """Yield sentences on whether a contest reached the quorum for all its questions, if it has one (SEA-26)."""
    if contest.quorum is None or count is None:
        return
    yield Phrase(
        "The quorum ({part}) is reached."
        if count.is_reached
        else "The quorum ({part}) is not reached, so nothing is decided.",
        part=quorum_in_words(contest.quorum),
    )
    yield Phrase(
        "Votes of those who voted: {present} of {roll}, {needed} needed."
        if weighted and not contest.quorum_of
        else "Voters: {present} of {roll}, {needed} needed.",
        present=count.present,
        roll=count.roll,
        needed=count.needed,
    )


def quorum_needed(question: Question, registered: int) -> int:
    """Return the fewest votes that reach a question's quorum, or 0 if it has none (SEA-15).

    `registered` is the total weight of the contest's roll, as in `QuestionResult`. For a quorum of people, give the
    number of people on the roll, and get a number of people.
    """
    rule = question.result
    return rule.quorum.quorum_needed(registered) if isinstance(rule, SeatsRule | AnswerRule) else 0


def votes_to_win(question: Question, outcome: QuestionOutcome, registered: int) -> int:
    """Return the fewest votes needed to adopt a motion or win a majority; 0 if no majority is required (SEA-16)."""
    rule, motion = question.result, motion_result(question, outcome, registered)
    if motion is not None:
        return motion.needed
    required = isinstance(rule, AnswerRule | MostVotesRule) and rule.majority.numerator
    return majority_of(question, outcome, registered).needed if required else 0


def winning_options(question: Question, outcome: QuestionOutcome) -> tuple[str, ...]:
    """Return the ids of a question's winning options, leaving out "abstain", which old records may list as a winner."""
    return tuple(option_id for option_id in outcome.winners if option_id not in abstention_options(question))


def _counts_abstentions(question: Question) -> bool:
    return not question.abstentions and bool(abstention_options(question))


def valid_votes_label(question: Question) -> Phrase:
    """Return the label "Valid votes" for a question, adding whether that includes empty ballots or abstentions.

    An empty ballot selects no option, where the question allows that; it differs from an explicit blank vote.
    """
    if not question.least:
        return Phrase("Valid votes, including empty ballots")
    if _counts_abstentions(question):
        return Phrase("Valid votes, including abstentions")
    return Phrase("Valid votes")


def describe_valid_votes(question: Question) -> Iterator[Phrase]:
    """Yield sentences that say so if a question counts abstentions, or ballots that select nothing, as valid votes."""
    if question.empty_ballots_raise_majority:
        yield Phrase("Under the sealed rule, empty ballots count as valid votes and raise the majority.")
    elif not question.least:
        yield Phrase("Under the sealed rule, empty ballots count as valid votes.")
    if _counts_abstentions(question):
        yield Phrase("Under the sealed rule, abstentions count as valid votes.")


def describe_verdict(
    question: Question, outcome: QuestionOutcome, registered: int, *, is_void: bool = False
) -> Iterator[Phrase]:
    """Yield sentences that state a question's result: adopted or rejected, who is elected, which seats are vacant.

    The arguments are the fields of a `QuestionResult`. Do not call it for a contest that `is_withheld`.
    """
    if not question.options:
        yield Phrase("No candidate stood.")
    elif not outcome.quorum:
        if is_void or not quorum_needed(question, registered):  # the contest's figures are stated once
            yield Phrase("Not decided, for lack of a quorum.")
        else:
            yield _describe_missed_quorum(question, outcome, registered)
    elif isinstance(question.result, AnswerRule) and not (outcome.blank or any(outcome.votes)):
        is_motion = motion_result(question, outcome, registered) is not None
        yield Phrase("Not adopted: nobody voted." if is_motion else "Nothing is decided: nobody voted.")
    elif (motion := motion_result(question, outcome, registered)) is not None:
        yield _describe_motion(motion)
        if (least := majority_of(question, outcome, registered).needed) < motion.needed:
            yield Phrase(
                "The motion needs at least {votes}, and also more votes for than against.",
                votes=_votes(least),
            )
    elif isinstance(question.result, AnswerRule):
        yield _describe_winning_answer(question, outcome, registered)
    elif question.preferential and not outcome.votes_cast:
        yield Phrase("There are no valid votes.")
    yield from describe_excluded_lists(question, outcome)
    yield from _describe_seats(question, outcome)
    for option_id in outcome.median:
        yield Phrase("Median grade: {grade}.", grade=_option(question, option_id).name)


def _describe_seats(question: Question, outcome: QuestionOutcome) -> Iterator[Phrase]:
    tied = run_off_options(question, outcome)
    if tied and not outcome.winners:
        yield _describe_run_off(question, tied)
        return
    if question.preferential:
        yield from _describe_chosen(question, outcome)
    elif question.options and question.seats:
        yield from _describe_elected(question, outcome)
        yield from describe_substitutes(outcome.lists)
        yield from describe_missing_substitutes(question, outcome)
    if tied:
        yield _describe_run_off(question, tied)
        return
    if (
        outcome.quorum
        and outcome.vacant
        and outcome.votes_cast
        and len(outcome.winners) < len(question.contenders)
    ):
        yield from describe_none_of_the_above(question)
    if outcome.vacant and fills_seats(question):
        yield describe_vacancies(question, outcome.vacant)


def _describe_run_off(question: Question, tied: tuple[str, ...]) -> Phrase:
    names = Joined("; ", [_option(question, option_id).name for option_id in tied])
    return Phrase("Tied: {names}. A run-off must decide between them.", names=names)


def describe_weighting() -> Phrase:
    """Return the sentence that goes with the result of a contest in which some voters have several votes."""
    return Phrase("Votes are weighted: the totals for each choice count votes, not people.")


def describe_list_ties(question: Question, outcome: QuestionOutcome) -> Iterator[Phrase]:
    """Yield a sentence for each seat for which candidate lists were tied, unless each of them won a seat anyway."""
    for step in _decisive_ties(outcome):
        yield Phrase(
            "{tie}: {tied}. It goes to {list} ({rule}).",
            tie=_equal_claims(question, step.seat),
            tied=" / ".join(_option(question, option_id).name for option_id in step.tied),
            list=_option(question, step.winner).name,
            rule=display_name(DECISIONS, step.decided_by),
        )


def describe_tied_candidates(
    question: Question, outcome: QuestionOutcome, full_members: Collection[str]
) -> Iterator[Phrase]:
    """Name the next candidate of each tied list, for every seat that age or lots decided.

    `full_members` are passed over, in a contest for their substitutes (SEA-19).
    """
    rule = question.result
    for step in _decisive_ties(outcome):
        if not isinstance(rule, SeatsRule) or step.decided_by not in (*AGE_RULES, "lot"):
            continue
        people = []
        ranks = []
        for index in map(question.ids.index, step.tied):
            party, won = question.options[index], outcome.lists[index]
            struck = outcome.struck[index] if outcome.struck else [0] * len(party.candidates)
            in_order = (party.candidates[place] for place in order_names(struck, won.votes, rule.struck))
            free = [person for person in in_order if person.name not in full_members]
            taken = won.won - sum(each.winner == party.id for each in outcome.steps if each.seat >= step.seat)
            if taken < len(free):
                people.append(f"{free[taken].name} ({party.name})")
                ranks.append(str(free[taken].age_order))
        if people:
            yield Phrase("In line for seat {seat}: {names}.", seat=step.seat, names=" / ".join(people))
        if (
            people and step.decided_by in AGE_RULES and version_8_rules(rule)
        ):  # earlier minutes keep their text
            yield Phrase("Ranks by age, where 1 is the oldest: {ranks}.", ranks=" / ".join(ranks))


def _decisive_ties(outcome: QuestionOutcome) -> Iterator[SeatStep]:
    for place, step in enumerate(outcome.steps):
        served = {later.winner for later in outcome.steps[place:]}
        if step.decided_by != "no-effect" and not served.issuperset(step.tied):
            yield step


def _equal_claims(question: Question, seat: int) -> Phrase:
    """Say what was equal, since the lists' votes need not be. The two forms are for French ordinals: 1er, 2e."""
    if isinstance(question.result, SeatsRule) and question.result.method == "largest-remainder":
        return Phrase("Same remainder for seat {number}", "Same remainder for seat {number}", seat)
    return Phrase("Same average for seat {number}", "Same average for seat {number}", seat)


def describe_candidate_tie(question: Question, outcome: QuestionOutcome) -> Iterator[Phrase]:
    """Yield a sentence on which candidates or proposals tied for the last seats, and how that was settled."""
    if outcome.tied and not run_off_options(question, outcome):  # the verdict announces a run-off
        tied = ", ".join(_option(question, option_id).name for option_id in outcome.tied)
        how = Phrase("Lots were drawn." if outcome.lots else "The oldest candidate goes first.")
        yield Joined(" ", [describe_tied(question, tied), how])


def describe_tied(question: Question, names: Phrase | str) -> Phrase:
    """Return a sentence that names the tied options of which only some can win."""
    if chooses_proposals(question) or awards_prize(question):
        return Phrase("Tied, and not all can be chosen: {tied}.", tied=names)
    if question.seats == 1:
        return Phrase("Tied for the seat: {tied}.", tied=names)
    return Phrase("Tied for the last seats: {tied}.", tied=names)


def describe_vacancies(question: Question, number: int) -> Phrase:
    """Return a sentence that says how many seats, or pairs of candidates, remain to be filled."""
    if elects_pairs(question):
        return Phrase("{number} pair remains to be elected.", "{number} pairs remain to be elected.", number)
    return Phrase("{number} seat remains vacant.", "{number} seats remain vacant.", number)


def _option(question: Question, option_id: str) -> Option:
    return question.options[question.ids.index(option_id)]


def _votes(number: int) -> Phrase:
    return Phrase("{number} vote", "{number} votes", number)


def _needed(number: int) -> Phrase:
    return Phrase("{number} needed", "{number} needed", number)


def _describe_missed_quorum(question: Question, outcome: QuestionOutcome, registered: int) -> Phrase:
    if isinstance(question.result, AnswerRule) and question.quorum_counts_people:
        if minimum := question.result.quorum.minimum:
            return Phrase("The quorum ({part}) is not reached, so nothing is decided.", part=minimum)
        return Phrase(
            "Nothing is decided, as the quorum is not reached: those who voted do not make up {part} of the electors.",
            part=quorum_in_words(question.result.quorum),
        )
    needed = quorum_needed(question, registered)
    if isinstance(question.result, SeatsRule):
        valid = Phrase("{number} valid vote", "{number} valid votes", outcome.votes_cast)
        return Phrase("The quorum is not reached: {valid}, {needed} needed.", valid=valid, needed=needed)
    return Phrase(
        "Nothing is decided, as the quorum is not reached: a turnout of {votes}, {needed}.",
        votes=_votes(outcome.blank + outcome.votes_cast + abstention_votes(question, outcome.votes)),
        needed=_needed(needed),
    )


def _describe_motion(motion: MotionResult) -> Phrase:
    if not (motion.votes_for or motion.votes_against):
        return Phrase("Not adopted: nobody voted for or against.")
    parts = [Phrase("{yes} for, {no} against", yes=motion.votes_for, no=motion.votes_against)]
    if motion.abstentions:
        parts.append(Phrase("{number} abstention", "{number} abstentions", motion.abstentions))
    figures = Joined(", ", [*parts, _needed(motion.needed)])
    return Phrase("Adopted: {figures}." if motion.adopted else "Rejected: {figures}.", figures=figures)


def _describe_winning_answer(question: Question, outcome: QuestionOutcome, registered: int) -> Phrase:
    needed = majority_of(question, outcome, registered).needed
    votes = {
        option_id: number
        for option_id, number in zip(question.ids, outcome.votes, strict=True)
        if option_id not in abstention_options(question)
    }
    for option_id in winning_options(question, outcome):
        return Phrase(
            "Result: {answer}, with {votes}; {needed}.",
            answer=_option(question, option_id).name,
            votes=_votes(votes[option_id]),
            needed=_needed(needed),
        )
    if max(votes.values(), default=0) >= needed:
        return Phrase("Nothing is decided: no answer has more votes than every other.")
    return Phrase("No answer has the majority required: {votes}.", votes=_votes(needed))


def _candidate_names(option: Option) -> str:
    """Return the names of a ballot option's candidates, or just the option's own name if that contains them all."""
    names = [candidate.name for candidate in option.candidates]
    return option.name if all(name in option.name for name in names) else " / ".join(names)


def _describe_elected(question: Question, outcome: QuestionOutcome) -> Iterator[Phrase]:
    names = [_candidate_names(_option(question, option_id)) for option_id in outcome.winners]
    names += [name for party in outcome.lists for name in party.elected]
    if not names:
        yield Phrase("Nobody is elected.")
    elif elects_pairs(question):
        yield Phrase("Elected ({pairs}):", pairs=describe_seats(question, len(names)))
        yield from (Phrase("{text}", text=name) for name in names)
    else:
        yield Phrase("Elected: {names}.", "Elected: {names}.", len(names), names=", ".join(names))


def _describe_chosen(question: Question, outcome: QuestionOutcome) -> Iterator[Phrase]:
    """Name the winners of a ranking or judgment, where people may stand beside proposals."""
    winners = [_option(question, option_id) for option_id in outcome.winners]
    if awards_prize(question):
        names = ", ".join(map(_candidate_names, winners))
        yield (
            Phrase("Prizewinner: {names}.", "Prizewinners: {names}.", len(winners), names=names)
            if winners
            else Phrase("The prize is not awarded.")
        )
        return
    if not winners:
        yield Phrase("No option is chosen." if chooses_proposals(question) else "Nobody is elected.")
    if people := [_candidate_names(option) for option in winners if option.candidates]:
        yield Phrase("Elected: {names}.", "Elected: {names}.", len(people), names=", ".join(people))
    if others := [option.name for option in winners if not option.candidates]:
        yield Phrase("Chosen: {names}.", "Chosen: {names}.", len(others), names=Joined("; ", others))


def describe_outcome(
    question: Question,
    outcome: QuestionOutcome,
    registered: int,
    *,
    has_paper: bool = False,
    is_void: bool = False,
) -> Iterator[Phrase]:
    """Yield a question's votes per option and its result, as lines to read aloud.

    Do not call it for a contest that was left undecrypted for having too few ballots.
    """
    yield from describe_totals(question, outcome, has_paper=has_paper)
    yield from (_describe_standings if question.preferential else _describe_votes)(question, outcome)
    yield from describe_candidate_tie(question, outcome)
    yield from describe_verdict(question, outcome, registered, is_void=is_void)


def describe_totals(
    question: Question, outcome: QuestionOutcome, *, has_paper: bool = False
) -> Iterator[Phrase]:
    """Yield a line with a question's valid and blank votes, unless nobody stood."""
    if question.options:
        totals = [Phrase("{name}: {detail}.", name=valid_votes_label(question), detail=outcome.votes_cast)]
        if has_paper:
            totals.append(Phrase("Blank and void: {blank}.", blank=outcome.blank))
        elif question.blank:
            totals.append(Phrase("Blank: {blank}.", blank=outcome.blank))
        yield Joined(" ", totals)


def describe_scores(question: Question, outcome: QuestionOutcome) -> Iterator[Phrase]:
    """Yield each option's votes, or its standing in a ranking or judgment. No drawing of lots changes these."""
    if not question.preferential:
        yield from _describe_votes(question, outcome.replace(lists=()))
        return
    for standing in standings(question, outcome):
        yield Phrase("{name}: {detail}", name=standing.option.name, detail=standing.summary)


def _describe_standings(question: Question, outcome: QuestionOutcome) -> Iterator[Phrase]:
    for standing in standings(question, outcome):
        yield Phrase(
            "{name}: {detail}", name=f"{standing.rank}. {standing.option.name}", detail=standing.summary
        )
        yield Phrase("  {line}", line=describe_row(question, outcome, standing))
    yield from describe_order(question, outcome)


def _describe_votes(question: Question, outcome: QuestionOutcome) -> Iterator[Phrase]:
    for index, (option, number) in enumerate(zip(question.options, outcome.votes, strict=True)):
        parts = [_votes(number)]
        if outcome.struck:
            parts = [Phrase("{number} ballot", "{number} ballots", number)]
            parts.append(Phrase("{number} strike-out", "{number} strike-outs", sum(outcome.struck[index])))
        if outcome.lists:
            parts.append(seats_in_words(outcome.lists[index].seats))
        yield Phrase("{name}: {detail}", name=option.name, detail=Joined(", ", parts))
