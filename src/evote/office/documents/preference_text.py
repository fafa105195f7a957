# SPDX-License-Identifier: GPL-3.0-or-later
"""The order of a ranking or a majority judgment, and sentences that explain it, for documents, terminal and web pages.

Spec: DOC-5, RNK-6 to RNK-9
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from itertools import pairwise, product

from evote._core.manifest.ballot_options import Option
from evote._core.manifest.preference_rules import RankingRule
from evote._core.manifest.questions import Question
from evote._core.record.tally import QuestionOutcome
from evote._core.seats.preference_methods import (
    condorcet_winner,
    majority_cycle,
    majority_grade,
    successive_grades,
)
from evote.office.documents.question_text import chooses_proposals, join_sentences
from evote.phrases import Joined, Phrase


@dataclass(frozen=True, slots=True)
class Standing:
    """One option's result in a ranking or a majority judgment.

    Attributes:
        index: Its position on the ballot, from 0.
        rank: One more than the number of options ahead of it, so equal options share a rank.
        row: Its row of the pairwise table, or its merit profile.
        beats: In a ranking, the indices of the options that it beats.
        points: Its score in a Borda count.
        grade: Its majority grade in a judgment.
        is_none_of_the_above: Whether the option rejects all the others.
    """

    option: Option
    index: int
    rank: int
    wins: bool
    row: tuple[int, ...]
    beats: tuple[int, ...]
    points: int | None
    grade: str | None
    is_none_of_the_above: bool = False

    @property
    def summary(self) -> Phrase:
        """The option's majority grade, its points, or else how many options it beats."""
        if self.grade is not None:
            return Phrase("{text}", text=self.grade)
        if self.points is not None:
            return Phrase("{number} point", "{number} points", self.points)
        return Phrase(
            "{number} pairwise win of {all}",
            "{number} pairwise wins of {all}",
            len(self.beats),
            all=len(self.row) - 1,
        )


def standings(question: Question, outcome: QuestionOutcome) -> tuple[Standing, ...]:
    """Return the options of a ranking or judgment, best first; none without valid votes, or for another question."""
    if not (outcome.votes_cast and outcome.table and outcome.order):
        return ()
    table, rule = outcome.table, question.result
    has_points = isinstance(rule, RankingRule) and rule.method == "borda"
    found: list[Standing] = []
    for tier in outcome.order:
        rank = len(found) + 1
        for option_id in sorted(tier, key=lambda option_id: option_id not in outcome.winners):
            index = question.ids.index(option_id)
            row = table[index]
            grade = majority_grade(row) if question.scale else None
            beats = (other for other, won in enumerate(row) if question.ranked and won > table[other][index])
            found.append(
                Standing(
                    option=question.options[index],
                    index=index,
                    rank=rank,
                    wins=option_id in outcome.winners,
                    row=row,
                    beats=tuple(beats),
                    points=sum(row) if has_points else None,
                    grade=None if grade is None else question.scale[grade],
                    is_none_of_the_above=option_id == question.none_of_the_above,
                )
            )
    return tuple(found)


def describe_table(question: Question) -> Phrase:
    """Say how to read a ranking's pairwise table, or the chart of a judgment's merit profiles."""
    if question.ranked:
        return Phrase(
            "Each figure is the number of voters who ranked the candidate of its row above that of its column. It is "
            "bold if the row beats the column. Candidates are numbered as on the ballot."
            if not chooses_proposals(question)
            else "Each figure is the number of voters who ranked the option of its row above that of its column. It is "
            "bold if the row beats the column. Options are numbered as on the ballot."
        )
    return Phrase(
        "Each bar shows a candidate's grades, from the best on the left to the worst. The 50% line crosses the "
        "majority grade; if it falls between two grades, the worse one counts."
        if not chooses_proposals(question)
        else "Each bar shows an option's grades, from the best on the left to the worst. The 50% line crosses the "
        "majority grade; if it falls between two grades, the worse one counts."
    )


def describe_row(question: Question, outcome: QuestionOutcome, standing: Standing) -> Phrase:
    """Return an option's row of the pairwise table, or its merit profile, as one line."""
    if question.scale:
        grades = zip(question.scale, standing.row, strict=True)
        cells = [Phrase("{name} ({votes})", name=name, votes=votes) for name, votes in grades]
        return Phrase("Grades: {votes}", votes=Joined(", ", cells))
    cells = [
        Phrase(
            "{won} to {lost} against {name}",
            won=won,
            lost=row[standing.index],
            name=Phrase("'{name}'", name=other.name)
            if other.id == question.none_of_the_above
            else other.name,
        )
        for other, won, row in zip(question.options, standing.row, outcome.table or (), strict=True)
        if other != standing.option
    ]
    return Joined(", ", cells)


def describe_order(question: Question, outcome: QuestionOutcome) -> Iterator[Phrase]:
    """Yield paragraphs that explain the order of a ranking or judgment; nothing for another question.

    They say whether the winners beat the others, describe a cycle, and say how equal majority grades were separated.
    """
    order = standings(question, outcome)
    if not (order and outcome.table):
        return
    if question.scale:
        yield from _describe_equal_grades(question.scale, order)
        return
    by_index = {standing.index: standing for standing in order}
    best = condorcet_winner(outcome.table)
    yield join_sentences(_describe_first(order, None if best is None else by_index[best]))
    yield from _describe_winners(order)
    yield from _describe_cycle([by_index[index] for index in majority_cycle(outcome.table)], order[0])
    if order[0].points is None and any(
        len(above.beats) < len(below.beats) for above, below in pairwise(order)
    ):
        yield Phrase("The order follows the strongest chains of wins, not the number of wins.")


def _name(standing: Standing) -> Phrase | str:
    """Return an option's name for a sentence. Unquoted, "None of the above beats…" would say the opposite."""
    name = standing.option.name
    return Phrase("'{name}'", name=name) if standing.is_none_of_the_above else name


def _are_people(order: Sequence[Standing]) -> bool:
    return any(standing.option.candidates for standing in order)


def _comparison(first: Standing, second: Standing) -> Phrase:
    """Say which of two options beats the other, with the votes."""
    if first.index in second.beats:
        first, second = second, first
    won, lost = first.row[second.index], second.row[first.index]
    return Phrase(
        "{first} ties with {second} ({won} to {lost})"
        if won == lost
        else "{first} beats {second} ({won} to {lost})",
        first=_name(first),
        second=_name(second),
        won=won,
        lost=lost,
    )


def _describe_first(order: Sequence[Standing], beats_all: Standing | None) -> Iterator[Phrase]:
    first, *others = order
    if beats_all is None:
        yield Phrase(
            "No candidate beats every other head to head."
            if _are_people(order)
            else "No option beats every other head to head."
        )
    else:
        yield Phrase(
            "{name} beats every other candidate head to head."
            if _are_people(order)
            else "{name} beats every other option head to head.",
            name=_name(beats_all),
        )
    if beats_all is first:
        return
    if beats_all is not None and first.points != beats_all.points:
        yield Phrase("But in a Borda count the points decide.")
    if rival := next((other for other in others if other.index not in first.beats), None):
        yield Phrase(
            "{name} shares first place; {result}."
            if others[0].rank == 1
            else "{name} comes first, although {result}.",
            name=_name(first),
            result=_comparison(first, rival),
        )


def _describe_winners(order: Sequence[Standing]) -> Iterator[Phrase]:
    """Say whether each of several winners beats every option that did not win."""
    winners = [standing for standing in order if standing.wins]
    losers = [standing for standing in order if not standing.wins]
    if len(winners) < 2 or not losers:
        return
    for winner, loser in product(reversed(winners), losers):
        if loser.index not in winner.beats:
            yield Phrase(
                "Not every winner beats all the candidates who did not win: for example, {result}."
                if _are_people(order)
                else "Not every winner beats all the options that did not win: for example, {result}.",
                result=_comparison(winner, loser),
            )
            return
    yield Phrase(
        "Every winner beats all the candidates who did not win."
        if _are_people(order)
        else "Every winner beats all the options that did not win."
    )


def _describe_cycle(cycle: Sequence[Standing], first: Standing) -> Iterator[Phrase]:
    if not cycle:
        return
    yield Phrase(
        "The preferences form a cycle, so no order can agree with all of these wins:"
        if first in cycle
        else "Among the other candidates, the preferences form a cycle, so no order can agree with all of these wins:"
        if _are_people(cycle)
        else "Among the other options, the preferences form a cycle, so no order can agree with all of these wins:"
    )
    for step, pair in enumerate(pairwise([*cycle, cycle[0]]), 1):
        yield Phrase("({step}) {result}.", step=step, result=_comparison(*pair))
    if first.points is not None:
        yield Phrase("The order follows the points alone.")
        return
    if cycle[0].rank == cycle[-1].rank:
        yield Phrase(
            "The last is no stronger than the others, and the Schulze method leaves {last} and {first} tied.",
            last=_name(cycle[-1]),
            first=_name(cycle[0]),
        )
        return
    yield Phrase(
        "None of them is weaker than the last, so the Schulze method sets that one aside: {last} does not come ahead "
        "of {first}. A win is weaker if it has fewer votes for it or, with as many, more against it.",
        last=_name(cycle[-1]),
        first=_name(cycle[0]),
    )


def _describe_equal_grades(scale: Sequence[str], order: Sequence[Standing]) -> Iterator[Phrase]:
    pairs = [(first, second) for first, second in pairwise(order) if first.grade == second.grade]
    separated = [(first, second) for first, second in pairs if first.row != second.row]
    if separated:
        yield Phrase(
            "Where two candidates have the same majority grade, one vote of that grade is set aside from each and "
            "their majority grades are found again, until they differ."
            if _are_people(order)
            else "Where two options have the same majority grade, one vote of that grade is set aside from each and "
            "their majority grades are found again, until they differ."
        )
    yield from (_describe_separation(scale, first, second) for first, second in separated if first.wins)
    if len(separated) < len(pairs):
        yield Phrase(
            "Candidates with exactly the same grades share a rank."
            if _are_people(order)
            else "Options with exactly the same grades share a rank."
        )


def _describe_separation(scale: Sequence[str], first: Standing, second: Standing) -> Phrase:
    """Say after how many steps of RNK-8 two different merit profiles get different majority grades."""
    successive = successive_grades([first.row, second.row]).items()
    steps, better, worse = next((taken, one, other) for taken, (one, other) in successive if one != other)
    return Phrase(
        "With {number} vote set aside, {first} has '{better}' and {second} has '{worse}'.",
        "With {number} votes set aside, {first} has '{better}' and {second} has '{worse}'.",
        steps,
        first=_name(first),
        second=_name(second),
        better=scale[better],
        worse=scale[worse],
    )
