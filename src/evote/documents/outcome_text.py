# SPDX-License-Identifier: GPL-3.0-or-later
"""What a question has decided, in plain sentences, for paper, terminal and web pages alike.

`registered` is always the total weight of the contest's roll.

Spec: DOC-5, SEA-20
"""

from __future__ import annotations

from collections.abc import Iterator
from fractions import Fraction
from math import ceil

from evote.documents.labels import DECISIONS, display_name
from evote.documents.question_text import describe_seats, elects_pairs, seats_in_words
from evote.manifest import AnswerRule, MostVotesRule, Option, Question, SeatsRule
from evote.manifest.motions import abstentions
from evote.phrases import Joined, Phrase
from evote.record.tally import QuestionOutcome
from evote.seats.majority import counted_apart, majority_of
from evote.seats.motions import MotionResult, motion_result


def decision_thresholds(question: Question) -> tuple[Fraction, ...]:
    """Return a question's majority and quorum, across which no percentage may be rounded (SEA-21)."""
    rule = question.result
    majority = (rule.majority.fraction,) if isinstance(rule, AnswerRule | MostVotesRule) else ()
    return (*majority, rule.quorum.fraction) if isinstance(rule, AnswerRule | SeatsRule) else majority


def quorum_needed(question: Question, registered: int) -> int:
    """Return the fewest votes that are a quorum; 0 if none is required (SEA-15)."""
    rule = question.result
    return ceil(rule.quorum.fraction * registered) if isinstance(rule, SeatsRule | AnswerRule) else 0


def votes_to_win(question: Question, outcome: QuestionOutcome, registered: int) -> int:
    """Return the fewest votes that adopt a motion or are a majority; 0 if no majority is required (SEA-16)."""
    rule, motion = question.result, motion_result(question, outcome, registered)
    if motion is not None:
        return motion.needed
    required = isinstance(rule, AnswerRule | MostVotesRule) and rule.majority.numerator
    return majority_of(question, outcome, registered).needed if required else 0


def winning_options(question: Question, outcome: QuestionOutcome) -> tuple[str, ...]:
    """Return the ids of the options that win. An earlier record may name an abstention, which decides nothing."""
    return tuple(one for one in outcome.winners if one not in abstentions(question))


def _counts_abstentions(question: Question) -> bool:
    return not question.abstentions and bool(abstentions(question))


def valid_votes_label(question: Question) -> Phrase:
    """Name an outcome's `votes_cast`, with what it includes that a reader would not expect."""
    if not question.least:
        return Phrase("Valid votes, including empty ballots")
    return (
        Phrase("Valid votes, including abstentions")
        if _counts_abstentions(question)
        else Phrase("Valid votes")
    )


def describe_valid_votes(question: Question) -> Iterator[Phrase]:
    """Say what the sealed rule counts as a valid vote, where a reader would not expect it."""
    if question.empty_ballots_raise_majority:
        yield Phrase("Under the sealed rule, empty ballots count as valid votes and raise the majority.")
    elif not question.least:
        yield Phrase("Under the sealed rule, empty ballots count as valid votes.")
    if _counts_abstentions(question):
        yield Phrase("Under the sealed rule, abstentions count as valid votes.")


def describe_verdict(question: Question, outcome: QuestionOutcome, registered: int) -> Iterator[Phrase]:
    """Say, line by line, what a question has decided; it was opened, or has no candidates."""
    if not question.options:
        yield Phrase("No candidate stood.")
    elif not outcome.quorum:
        yield _describe_missed_quorum(question, outcome, registered)
    elif (motion := motion_result(question, outcome, registered)) is not None:
        yield _describe_motion(motion)
        if (least := majority_of(question, outcome, registered).needed) < motion.needed:
            yield Phrase(
                "The motion needs at least {votes}, and also more votes for than against.",
                votes=_votes(least),
            )
    elif isinstance(question.result, AnswerRule):
        yield _describe_winning_answer(question, outcome, registered)
    if question.options and question.seats:
        yield from _describe_elected(question, outcome)
    if outcome.vacant:
        yield describe_vacancies(question, outcome.vacant)
    for one in outcome.median:
        yield Phrase("Median grade: {grade}.", grade=_option(question, one).name)


def describe_list_ties(question: Question, outcome: QuestionOutcome) -> Iterator[Phrase]:
    """Say which seats a tie between lists decided: not those after which every tied list won a seat anyway."""
    for place, step in enumerate(outcome.steps):
        served = {later.winner for later in outcome.steps[place:]}
        if step.decided_by != "no-effect" and not served.issuperset(step.tied):
            yield Phrase(
                "Tied for seat {seat}: {tied}. It goes to {list} ({rule}).",
                seat=step.seat,
                tied=" / ".join(_option(question, one).name for one in step.tied),
                list=_option(question, step.winner).name,
                rule=display_name(DECISIONS, step.decided_by),
            )


def describe_candidate_tie(question: Question, outcome: QuestionOutcome) -> Iterator[Phrase]:
    """Say who was tied where the most votes win, and what decided between them."""
    if outcome.tied:
        tied = ", ".join(_option(question, one).name for one in outcome.tied)
        how = Phrase("Lots were drawn." if outcome.lots else "The oldest candidate goes first.")
        yield Joined(" ", [Phrase("Tied for the last seats: {tied}.", tied=tied), how])


def describe_vacancies(question: Question, number: int) -> Phrase:
    """Say how many seats are not filled."""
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
    needed = quorum_needed(question, registered)
    if isinstance(question.result, SeatsRule):
        valid = Phrase("{number} valid vote", "{number} valid votes", outcome.votes_cast)
        return Phrase("The quorum is not reached: {valid}, {needed} needed.", valid=valid, needed=needed)
    return Phrase(
        "Nothing is decided, as the quorum is not reached: a turnout of {votes}, {needed}.",
        votes=_votes(outcome.blank + outcome.votes_cast + counted_apart(question, outcome.votes)),
        needed=_needed(needed),
    )


def _describe_motion(motion: MotionResult) -> Phrase:
    parts = [Phrase("{yes} for, {no} against", yes=motion.votes_for, no=motion.votes_against)]
    if motion.abstentions:
        parts.append(Phrase("{number} abstention", "{number} abstentions", motion.abstentions))
    figures = Joined(", ", [*parts, _needed(motion.needed)])
    return Phrase("Adopted: {figures}." if motion.adopted else "Rejected: {figures}.", figures=figures)


def _describe_winning_answer(question: Question, outcome: QuestionOutcome, registered: int) -> Phrase:
    needed = majority_of(question, outcome, registered).needed
    votes = {
        one: number
        for one, number in zip(question.ids, outcome.votes, strict=True)
        if one not in abstentions(question)
    }
    for one in winning_options(question, outcome):
        return Phrase(
            "Result: {answer}, with {votes}; {needed}.",
            answer=_option(question, one).name,
            votes=_votes(votes[one]),
            needed=_needed(needed),
        )
    if max(votes.values(), default=0) >= needed:
        return Phrase("Nothing is decided: no answer has more votes than every other.")
    return Phrase("No answer has the majority required: {votes}.", votes=_votes(needed))


def _candidate_names(option: Option) -> str:
    """Return who an option stands for: its name, unless that is only a label."""
    names = [one.name for one in option.candidates]
    return option.name if all(name in option.name for name in names) else " / ".join(names)


def _describe_elected(question: Question, outcome: QuestionOutcome) -> Iterator[Phrase]:
    names = [_candidate_names(_option(question, one)) for one in outcome.winners]
    names += [name for one in outcome.lists for name in one.elected]
    if not names:
        yield Phrase("Nobody is elected.")
    elif elects_pairs(question):
        yield Phrase("Elected ({pairs}):", pairs=describe_seats(question, len(names)))
        yield from (Phrase("{text}", text=one) for one in names)
    else:
        yield Phrase("Elected: {names}.", "Elected: {names}.", len(names), names=", ".join(names))


def describe_outcome(question: Question, outcome: QuestionOutcome, registered: int) -> Iterator[Phrase]:
    """Yield a question's votes and verdict, in lines to read aloud; it was opened, or has no candidates."""
    if question.options:
        totals = [Phrase("{name}: {detail}.", name=valid_votes_label(question), detail=outcome.votes_cast)]
        if question.blank:
            totals.append(Phrase("Blank: {blank}.", blank=outcome.blank))
        yield Joined(" ", totals)
    for index, (one, number) in enumerate(zip(question.options, outcome.votes, strict=True)):
        parts = [_votes(number)]
        if outcome.struck:
            parts = [Phrase("{number} ballot", "{number} ballots", number)]
            parts.append(Phrase("{number} strike-out", "{number} strike-outs", sum(outcome.struck[index])))
        if outcome.lists:
            parts.append(seats_in_words(outcome.lists[index].seats))
        yield Phrase("{name}: {detail}", name=one.name, detail=Joined(", ", parts))
    yield from describe_candidate_tie(question, outcome)
    yield from describe_verdict(question, outcome, registered)
