# SPDX-License-Identifier: GPL-3.0-or-later
"""Contests, questions and their rules as translatable sentences, for documents, the terminal and web pages.

Spec: DOC-5, DOC-8
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator
from fractions import Fraction
from typing import Final

from evote._core.encoding.text_decoding import plain_words
from evote._core.manifest.ballot_options import Candidate, Option
from evote._core.manifest.contests import AnyContest
from evote._core.manifest.model import Election
from evote._core.manifest.preference_rules import RankingRule
from evote._core.manifest.questions import Question
from evote._core.manifest.regime import is_second_round, round_of
from evote._core.manifest.result_rules import AnswerRule, MostVotesRule, SeatsRule
from evote._core.manifest.threshold import HALF, Threshold
from evote.office.documents.formatting import rounded_percent
from evote.office.documents.identifier_display_names import (
    DECISIONS,
    STRIKE_OUT_RULES,
    comma_separated,
    display_name,
)
from evote.office.documents.substitutes_text import describe_substitutes_rule
from evote.phrases import Joined, Phrase

_PARTS: Final = {
    Fraction(1): Phrase("all"),
    Fraction(1, 2): Phrase("half"),
    Fraction(1, 3): Phrase("a third"),
    Fraction(2, 3): Phrase("two thirds"),
    Fraction(1, 4): Phrase("a quarter"),
    Fraction(3, 4): Phrase("three quarters"),
    Fraction(1, 5): Phrase("a fifth"),
    Fraction(2, 5): Phrase("two fifths"),
    Fraction(3, 5): Phrase("three fifths"),
    Fraction(4, 5): Phrase("four fifths"),
}
_BASES: Final = {
    "valid": Phrase("of the valid votes"),
    "voters": Phrase("of all who vote, including blank votes and abstentions"),
    "registered": Phrase("of the electorate"),
}
_WEIGHTED_BASES: Final = _BASES | {
    "voters": Phrase("of the votes of all who vote, including blank votes and abstentions"),
    "registered": Phrase("of the electorate's votes"),
}
_RESERVED_SEAT_RULES: Final = {
    "oldest-candidate": Phrase(
        "If several lists could fill a reserved seat, the oldest of their candidates takes it (Cass. soc. "
        "14 December 2015, 14-26.992)."
    ),
    "most-votes": Phrase(
        "If several lists could fill a reserved seat, their candidate with the most votes takes it."
    ),
}
_TENTHS_OF_A_PERCENT: Final = (8, 40, 125, 200, 250, 500, 1000)  # the denominators of shares such as 2.5%
_PRIZE: Final = re.compile(r"(grand )?(prix|trophee)( .*)?|(\w+ ){0,2}(prize|award)( \d+)?")


def join_sentences(sentences: Iterable[Phrase]) -> Phrase:
    """Join sentences into a paragraph."""
    return Joined(" ", sentences)


def contest_name(election: Election, contest_id: str) -> str:
    """Return a contest's title, with its college if another contest has the same title."""
    contest = election.contest(contest_id)
    alike = sum(other.title == contest.title for other in election.contests)
    return f"{contest.title}, {contest.college}" if alike > 1 else contest.title


def unit_name(election: Election, unit_id: str) -> str:
    """Return a counting unit's name: that of its contest, plus its sections if the contest has several units."""
    unit = next(unit for unit in election.counting.units if unit.id == unit_id)
    name = contest_name(election, unit.contest)
    sections = [
        section.name for section in election.contest(unit.contest).sections if section.id in unit.sections
    ]
    return f"{name} ({', '.join(sections)})" if len(election.units_of(unit.contest)) > 1 else name


def with_contest_names(election: Election, text: Phrase) -> Phrase:
    """Return a sentence of the log or of the verifier with the names of contests and units in place of their ids."""
    names = {contest.id: contest_name(election, contest.id) for contest in election.contests}
    names.setdefault("all", ", ".join(names.values()))
    units = {unit.id for unit in election.counting.units}

    def named(placeholder: str, value: str) -> str:
        if placeholder in ("unit", "units"):
            return re.sub(
                r"[\w-]+",
                lambda found: (
                    unit_name(election, found[0]) if found[0] in units else names.get(found[0], found[0])
                ),
                value,
            )
        if placeholder not in ("contest", "contests"):
            return value
        return ", ".join(names.get(part, part) for part in value.split(", "))

    return text.reworded(named)


def describe_second_round(election: Election) -> Iterator[Phrase]:
    """Yield a note that the results cover only an election's second round; nothing if this is not a second round."""
    if is_second_round(election) and not all(question.seats for question in election.questions.values()):
        yield Phrase(
            "This is round {number}, for what was left undecided. Earlier decisions are in the minutes of their round.",
            number=round_of(election),
        )
    elif round_of(election) > 2:
        yield Phrase(
            "This is round {number}, for the seats that are still vacant. Anybody elected in an earlier round is named "
            "in that round's minutes.",
            number=round_of(election),
        )
    elif is_second_round(election):
        yield Phrase(
            "This is a second round, for the seats that the first left vacant. Anybody elected in the first round is "
            "named in that round's minutes."
        )


def percent_in_words(share: Fraction, *, places: int = 2) -> Phrase:
    """Format a fraction as a percentage, with extra decimals if rounding would reach a legal threshold (SEA-21)."""
    whole, _, decimals = f"{rounded_percent(share, places=places):f}".partition(".")
    if not decimals:
        return Phrase("{whole}%", whole=whole)
    return Phrase("{whole}.{decimals}%", whole=whole, decimals=decimals)


def _exact_share(share: Fraction) -> Phrase | str:
    """Format a fraction as a whole percentage if that is exact, and otherwise as "4/7"."""
    return percent_in_words(share, places=0) if 100 % share.denominator == 0 else str(share)


def fraction_in_words(part: Fraction) -> Phrase | str:
    """Format a majority or quorum exactly: "two thirds", "55%" or "4/7"."""
    return _PARTS.get(part) or _exact_share(part)


def quorum_in_words(quorum: Threshold) -> Phrase | str:
    """Format a quorum exactly: "a quarter", "more than half" or "at least 7"."""
    if quorum.minimum:
        return Phrase("at least {minimum}", minimum=quorum.minimum)
    if not quorum.strict:
        return fraction_in_words(quorum.fraction)
    if quorum.fraction == HALF.fraction:
        return Phrase("more than half")
    # In figures, since several languages would contract "than" with the fraction's article.
    return Phrase("more than {share}", share=str(quorum.fraction))


def seats_in_words(number: int) -> Phrase:
    """Format a number of seats, as in "3 seats"."""
    return Phrase("{number} seat", "{number} seats", number)


def elects_pairs(question: Question) -> bool:
    """Tell whether the candidates of a question stand in pairs, so that each seat goes to two people."""
    sizes = {len(option.candidates) for option in question.contenders}
    return isinstance(question.result, MostVotesRule) and sizes == {2}


def chooses_proposals(question: Question) -> bool:
    """Tell whether a ranking or judgment has no people among its options, so that nobody is elected to a seat."""
    return question.preferential and not any(option.candidates for option in question.options)


def awards_prize(question: Question) -> bool:
    """Tell whether people are ranked or graded for a prize, as a title like «Prix du jury» says. Only words change."""
    is_prize = bool(_PRIZE.fullmatch(" ".join(plain_words(question.title))))
    return is_prize and question.preferential and not chooses_proposals(question)


def fills_seats(question: Question) -> bool:
    """Tell whether a question elects people."""
    return bool(question.seats) and not (chooses_proposals(question) or awards_prize(question))


def describe_seats(question: Question, number: int | None = None) -> Phrase:
    """Return "3 seats", "3 pairs" or "3 options to be chosen"; `number` defaults to all the question's seats."""
    number = question.seats if number is None else number
    if elects_pairs(question):
        return Phrase("{number} pair", "{number} pairs", number)
    if chooses_proposals(question):
        return Phrase("{number} option to be chosen", "{number} options to be chosen", number)
    if awards_prize(question):
        return Phrase("{number} prizewinner", "{number} prizewinners", number)
    return seats_in_words(number)


def option_label(option: Option) -> Phrase | str:
    """Return a ballot option's name, with its affiliation and candidates unless the name already gives them."""
    name = option.name if option.affiliation == option.name else f"{option.name} ({option.affiliation})"
    names = [candidate.name for candidate in option.candidates]
    if all(name in option.name for name in names):
        return name
    return Phrase("{name}: {detail}", name=name, detail=", ".join(names))


def describe_joint_list(option: Option) -> Iterator[Phrase]:
    """Yield a sentence on how a joint list's votes are divided among its unions; nothing for other options."""
    total = sum(union.parts for union in option.unions)
    if option.unions:
        shares = (
            Phrase("{union} {parts}", union=union.name, parts=_exact_share(Fraction(union.parts, total)))
            for union in option.unions
        )
        yield Phrase("Joint list; its votes are divided as follows: {shares}.", shares=Joined(", ", shares))


def describe_affiliation(option: Option) -> Iterator[Phrase]:
    """Yield sentences on a candidate list's union, unless it is named after it, and on a joint list's vote split."""
    if option.affiliation != option.name:
        yield Phrase("Affiliation: {union}.", union=option.affiliation)
    yield from describe_joint_list(option)


def describe_no_candidates() -> Phrase:
    """Return the sentence to show instead of the ballot of a contest without candidates (QST-9)."""
    return Phrase("There are no candidates, so there is no vote.")


def how_to_vote(question: Question) -> Phrase:
    """Return the instruction that tells a voter how many options they may choose."""
    least, most = question.least, question.most
    if not question.options:
        return describe_no_candidates()
    if question.ranked:
        return Phrase(
            "Rank the candidates, or vote blank. Equal ranks are allowed, and unranked candidates come last."
            if not chooses_proposals(question)
            else "Rank the options, or vote blank. Equal ranks are allowed, and unranked options come last."
        )
    if question.scale:
        return Phrase(
            "Give each candidate a grade, or vote blank. A candidate without a grade gets the lowest: {grade}."
            if not chooses_proposals(question)
            else "Give each option a grade, or vote blank. An option without a grade gets the lowest: {grade}.",
            grade=question.scale[-1],
        )
    if question.strike:
        return Phrase("Choose one list, or vote blank. You may strike out names on that list.")
    if not least:
        return Phrase("Choose up to {most}, or none.", most=most)
    if least == most:
        number = Phrase("one") if most == 1 else Phrase("exactly {most}", most=most)
    else:
        number = Phrase("from {least} to {most}", least=least, most=most)
    if question.blank:
        return Phrase("Choose {number}, or vote blank.", number=number)
    return Phrase("Choose {number}.", number=number)


def candidate_label(candidate: Candidate) -> str:
    """Return a candidate's name, with their category if seats are reserved for it."""
    return f"{candidate.name} ({candidate.category})" if candidate.category else candidate.name


def describe_reservations(question: Question) -> Iterator[Phrase]:
    """Yield a sentence for each category of staff for which seats are reserved, and one on who takes them."""
    for category, seats in question.reserved.items():
        yield Phrase(
            "{number} seat is reserved for the category '{category}'.",
            "{number} seats are reserved for the category '{category}'.",
            seats,
            category=category,
        )
    if question.reserved_to:
        yield _RESERVED_SEAT_RULES[question.reserved_to]


def describe_none_of_the_above(question: Question) -> Iterator[Phrase]:
    """Yield a sentence on what "None of the above" does, if the question has it (SEA-24)."""
    for option in question.options:
        if option.id == question.none_of_the_above:
            yield Phrase("Only those who come ahead of '{name}' can win.", name=option.name)


def describe_winning_rule(question: Question, *, weighted: bool = False) -> Iterator[Phrase]:
    """Yield sentences for voters on a question's seats, quorum and required majority.

    `weighted` says that some voters have several votes, so that votes and people must be told apart.
    """
    rule = question.result
    if elects_pairs(question):
        yield Phrase("{number} pair is to be elected.", "{number} pairs are to be elected.", question.seats)
    elif chooses_proposals(question):
        yield Phrase("{number} option is to be chosen.", "{number} options are to be chosen.", question.seats)
    elif awards_prize(question):
        yield Phrase(
            "{number} prizewinner is to be chosen.", "{number} prizewinners are to be chosen.", question.seats
        )
    elif question.seats:
        yield Phrase("{number} seat is to be filled.", "{number} seats are to be filled.", question.seats)
    yield from describe_reservations(question)
    if not question.options:
        return
    yield from describe_substitutes_rule(question)
    if isinstance(rule, MostVotesRule) and rule.majority.numerator:
        yield Phrase("Among those who reach the required majority, those with the most votes are elected.")
    elif isinstance(rule, MostVotesRule):
        yield Phrase("Those with the most votes are elected.")
    if isinstance(rule, SeatsRule | AnswerRule) and not rule.quorum.is_zero:
        yield _quorum(rule, weighted=weighted)
    yield from describe_threshold_and_bonus(question)
    yield from _method(question, weighted=weighted)
    for option in question.options:
        if option.id == question.adopting:
            yield Phrase("“{answer}” is a vote to adopt.", answer=option.name)
    yield from describe_none_of_the_above(question)


def describe_threshold_and_bonus(question: Question) -> Iterator[Phrase]:
    """Yield sentences on the share that a list needs, and on the seats that the leading list wins first."""
    rule = question.result
    if not isinstance(rule, SeatsRule):
        return
    if rule.threshold:
        share = rule.threshold.fraction
        yield Phrase(
            "To win seats, a list needs more than {share} of the valid votes."
            if rule.threshold.strict
            else "To win seats, a list needs at least {share} of the valid votes.",
            share=percent_in_words(share, places=1)
            if share.denominator in _TENTHS_OF_A_PERCENT
            else _exact_share(share),
        )
    if rule.bonus_seats:
        yield Phrase(
            "The list with the most votes first wins a bonus of {seats}. If several lists tie for the most votes, "
            "nobody is elected.",
            seats=seats_in_words(rule.bonus_seats),
        )


def _strict_or_fixed_quorum(quorum: Threshold, *, of_votes: bool) -> Phrase:
    part = quorum_in_words(quorum)
    if quorum.minimum:
        return Phrase(
            "Quorum: the number of votes, including blank votes, must be at least {minimum}."
            if of_votes
            else "Quorum: the number of people who vote, even blank, must be at least {minimum}.",
            minimum=quorum.minimum,
        )
    return Phrase(
        "Quorum: those who vote, even blank, must hold {part} of the electorate's votes."
        if of_votes
        else "Quorum: {part} of the electors must vote, even blank.",
        part=part,
    )


def _quorum(rule: SeatsRule | AnswerRule, *, weighted: bool) -> Phrase:
    if isinstance(rule, AnswerRule) and not rule.quorum.is_plain:
        return _strict_or_fixed_quorum(rule.quorum, of_votes=weighted and not rule.quorum_of)
    part, base = (
        fraction_in_words(rule.quorum.fraction),
        (_WEIGHTED_BASES if weighted else _BASES)["registered"],
    )
    if isinstance(rule, SeatsRule):
        return Phrase("Quorum: the valid votes must reach {part} {base}.", part=part, base=base)
    if rule.quorum_of == "people":
        return Phrase(
            "Quorum: those who vote, even blank, must make up {part} of the electors, whatever their number of votes.",
            part=part,
        )
    return Phrase("Quorum: turnout, including blank votes, must reach {part} {base}.", part=part, base=base)


def describe_contest_quorum(contest: AnyContest, *, weighted: bool = False) -> Iterator[Phrase]:
    """Yield one sentence on the quorum that holds for all of a contest's questions; nothing if there is none (SEA-26).

    `weighted` says that some voters have several votes, so that votes and people must be told apart.
    """
    if not (contest.quorum and contest.has_candidates):
        return
    part = fraction_in_words(contest.quorum.fraction)
    if not contest.quorum.is_plain:
        yield _strict_or_fixed_quorum(contest.quorum, of_votes=weighted and not contest.quorum_of)
    elif contest.quorum.fraction == 1:
        yield Phrase("Quorum: nothing is decided unless all the electors vote, even blank.")
    elif weighted and not contest.quorum_of:
        yield Phrase(
            "Quorum: nothing is decided unless those who vote, even blank, hold at least {part} of the electorate's "
            "votes.",
            part=part,
        )
    else:
        yield Phrase(
            "Quorum: nothing is decided unless at least {part} of the electors vote, even blank.", part=part
        )


def _method(question: Question, *, weighted: bool) -> Iterator[Phrase]:
    rule, of_people = question.result, not chooses_proposals(question)
    if isinstance(rule, MostVotesRule | AnswerRule):
        yield from _majority(question, rule, weighted=weighted)
    elif isinstance(rule, RankingRule) and rule.method == "schulze":
        yield Phrase(
            "Schulze method: the candidates are compared in pairs, and one who beats all others comes first."
            if of_people
            else "Schulze method: the options are compared in pairs, and one that beats all others comes first."
        )
    elif isinstance(rule, RankingRule):
        yield Phrase(
            "Borda count: on each ballot, a candidate gets one point for every candidate ranked below them."
            if of_people
            else "Borda count: on each ballot, an option gets one point for every option ranked below it."
        )
    elif question.scale:
        yield Phrase(
            "Majority judgment: the candidates are ordered by their majority grade, the best grade that more than half "
            "of the valid votes reach."
            if of_people
            else "Majority judgment: the options are ordered by their majority grade, the best grade that more than "
            "half of the valid votes reach."
        )
    elif not isinstance(rule, SeatsRule) and rule.grades:
        yield Phrase("The result is the median: the best grade that more than half of the valid votes reach.")


def _majority(question: Question, rule: MostVotesRule | AnswerRule, *, weighted: bool) -> Iterator[Phrase]:
    part, base = rule.majority.fraction, (_WEIGHTED_BASES if weighted else _BASES)[rule.of]
    if part == HALF.fraction:
        yield Phrase("The majority required is more than half {base}.", base=base)
    elif part == 1:
        yield Phrase("The majority required is all {base}.", base=base)
    elif part:
        yield Phrase(
            "The majority required is at least {part} {base}.", part=fraction_in_words(part), base=base
        )
    if question.minority_wins:
        yield Phrase("To win, an answer needs more votes than every other.")
    if isinstance(rule, AnswerRule) and rule.abstentions and rule.of == "valid":
        yield Phrase("Abstentions are not valid votes.")


def describe_question(question: Question, *, weighted: bool = False) -> Iterator[Phrase]:
    """Yield a question's voting instruction, winning rule and strike-out rule, or its grades and tie rule."""
    yield how_to_vote(question)
    if question.scale:
        yield Phrase("Grades, best first: {grades}.", grades=Joined("; ", question.scale))
    yield from describe_winning_rule(question, weighted=weighted)
    yield from describe_strike_out_rule(question)
    if question.preferential:
        yield from describe_tie_rule(question)


def describe_tie_rule(question: Question) -> Iterator[Phrase]:
    """Yield a sentence on how a tie is broken, if the question has a rule for that."""
    if question.options and question.tie_rule:
        steps = comma_separated([display_name(DECISIONS, step) for step in question.tie_rule])
        yield Phrase("Rule in case of a tie: {steps}.", steps=steps)


def describe_strike_out_rule(question: Question) -> Iterator[Phrase]:
    """Yield a sentence on how striking out names affects who on a list is elected; nothing if that is not allowed."""
    if isinstance(question.result, SeatsRule) and question.strike and question.options:
        yield STRIKE_OUT_RULES[question.result.struck]
