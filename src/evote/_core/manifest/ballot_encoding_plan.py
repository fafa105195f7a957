# SPDX-License-Identifier: GPL-3.0-or-later
"""Ballot layout: how answers are packed into ciphertexts, which clauses prove them valid, and how sums are unpacked.

Each ciphertext holds the plaintext of an earlier one, or 1, times one of a few factors.

Spec: QST
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Sequence
from dataclasses import dataclass
from itertools import combinations, starmap
from math import isqrt
from typing import Final

from evote._core.manifest.answers import Answer
from evote._core.manifest.contests import AnyContest, Contest
from evote._core.manifest.plan_builder import Label, PlanBuilder, PlannedSum
from evote._core.manifest.preference_plans import plan_judgment, plan_ranking
from evote._core.manifest.questions import Question
from evote._core.proofs.ballot_statement import ONE, Clauses, Form, add_forms

_MAX_SINGLE_CLAUSE: Final = 16  # places that one clause chooses among


@dataclass(frozen=True, slots=True)
class QuestionCount:
    """The decrypted vote counts of one ballot question.

    Attributes:
        valid: The weight of all ballots but the blank ones.
        votes: The marks of each option, or the sum of its row of `table`.
        struck: For each option, how often each of its names was struck out; empty without `strike`.
        table: A ranking's pairwise table or a judgment's merit profiles, with a row for each option.
    """

    blank: int
    valid: int
    votes: tuple[int, ...]
    struck: tuple[tuple[int, ...], ...] = ()
    table: tuple[tuple[int, ...], ...] = ()

    def adds_up(self, question: Question) -> bool:
        """Tell whether valid ballots of this total weight could have produced this question's vote counts (OPN-4)."""
        if question.ranked:  # RNK-5
            pairs = combinations(range(len(self.table)), 2)
            return all(self.table[i][j] + self.table[j][i] <= self.valid for i, j in pairs)
        if question.scale:
            return all(sum(row) == self.valid for row in self.table)
        weight = self.blank + self.valid
        marks = sum(self.votes) + question.most * self.blank
        lists = zip(self.votes, self.struck, strict=False)
        return question.least * weight <= marks <= question.most * weight and all(
            max(struck) <= votes for votes, struck in lists
        )


@dataclass(frozen=True)
class BallotPlan:
    """A contest's ballot layout: the validity conditions that each ballot proves, and the sums that are decrypted."""

    contest: AnyContest
    room: int
    clauses: Clauses
    sums: tuple[PlannedSum, ...]

    @property
    def version(self) -> int:
        """The format version of the contest's ballots, encrypted sums, decryption shares and results."""
        return 1 if isinstance(self.contest, Contest) else 2

    def sums_of(self, unit: str) -> dict[str, PlannedSum]:
        """Return the layouts of a counting unit's encrypted sums, by name: `<unit>`, `<unit>.2` and so on (SUM-1).

        For merged units, `unit` is the name of their group.
        """
        return {f"{unit}.{rank}" if rank > 1 else unit: total for rank, total in enumerate(self.sums, 1)}

    def picks(self, answers: Sequence[Answer]) -> tuple[int, ...]:
        """Return the secret witness of a ballot's proof: for each clause, which form a voter's answers make 0.

        Forms are given by index. Answers that are not allowed raise `ParameterError`, as in `Question.lawful`.

        Spec: QST-8, SEL-P1
        """
        lawful = list(starmap(Question.lawful, zip(self.contest.questions, answers, strict=True)))
        return tuple(_Planner(self.contest, self.clauses.digit_bits, self.room, lawful).picks)

    def count(self, counters: Counter[Label], weight: int) -> tuple[QuestionCount, ...]:
        """Return each question's vote counts, from the decrypted counters and the total weight of the ballots."""

        def of_question(number: int, question: Question) -> QuestionCount:
            blank, *votes = (counters[number, option] for option in range(len(question.options) + 1))
            if question.preferential:
                rows = range(1, len(votes) + 1)
                columns = range(len(question.scale or question.options))
                table = tuple(tuple(counters[number, row, column] for column in columns) for row in rows)
                return QuestionCount(blank, weight - blank, tuple(map(sum, table)), table=table)
            struck = tuple(
                tuple(counters[number, option, name] for name in range(len(listed.candidates)))
                for option, listed in enumerate(question.options if question.strike else (), 1)
            )
            return QuestionCount(blank, weight - blank, tuple(votes), struck)

        return tuple(starmap(of_question, enumerate(self.contest.questions)))


def plan_ballot(contest: AnyContest, digit_bits: int, room: int) -> BallotPlan:
    """Derive the ballot layout of a contest, which depends only on public values.

    Args:
        digit_bits: Length b of one counter.
        room: The most bits that a sum may have.

    Raises:
        ParameterError: It has too many forms, ciphertexts or sums (QST-6).
    """
    made = _Planner(contest, digit_bits, room, [Answer()] * len(contest.questions))
    clauses = Clauses(digit_bits, made.ciphertexts, tuple(made.clauses))
    return BallotPlan(contest, room, clauses, tuple(made.sums))


class _Planner(PlanBuilder):
    """Builds a contest's ballot layout: the clauses of its validity proof, and the sums that are decrypted.

    Neither depends on the voter's answers. It also records which form of each clause the answers make 0.
    """

    def __init__(self, contest: AnyContest, digit_bits: int, room: int, answers: Sequence[Answer]) -> None:
        super().__init__(contest, digit_bits, room)
        for number, (question, answer) in enumerate(zip(contest.questions, answers, strict=True)):
            marked = {question.ids.index(option_id) + 1 for option_id in answer.marked} or {0}  # 0 is blank
            if isinstance(contest, Contest):
                vote = self.choose(ONE, self.powers(range(contest.options)), min(marked))
                self.add_counters(vote, [(0, option) for option in range(contest.options)])
            elif question.ranked:
                plan_ranking(self, number, question, answer)
            elif question.scale:
                plan_judgment(self, number, question, answer)
            elif question.one_mark:
                self._one_mark(number, question, min(marked), answer.struck)
            else:
                self._marks(number, question, marked)

    def _one_mark(self, number: int, question: Question, marked: int, struck: Sequence[int]) -> None:
        """Add a single-choice question to the ballot layout, with one packed vote counter for each choice.

        A vote is encoded as M^place (see `powers`), split over several sums if needed.
        """
        first = 0 if question.blank else 1  # the option at place 0
        places = len(question.options) + 1 - first
        place = marked - first
        pages = -(-places // (self.room // self.bits))
        length = -(-places // pages)
        left = vote = self._place(length, place % length)
        for page in range(pages):
            here = left if page == pages - 1 else self.choose(left, (0, 1), place // length == page)
            shown = [(number, first + min(page * length + i, places - 1)) for i in range(length)]
            self.add_counters(here, shown)
            left = add_forms(left, here, -1)
        names = [0, *(len(option.candidates) for option in question.options)] if question.strike else [0]
        for name in range(max(names)):
            labels = [(number, option, name) if name < size else () for option, size in enumerate(names)]
            self.add_counters(self.choose(vote, (0, 1), name + 1 in struck), labels)

    def _marks(self, number: int, question: Question, marked: set[int]) -> None:
        """Add a multiple-choice question to the ballot layout: a ciphertext of 0 or 1 per option, and a limit clause.

        The clause constrains the total number of marks.
        """
        total: Form = {}
        for option in range(0 if question.blank else 1, len(question.options) + 1):
            mark = self.choose(ONE, (0, 1), option in marked)
            self.add_counters(mark, [(number, option)])
            total = add_forms(total, mark, 1 if option else question.most)
        if question.blank or question.least > 0 or question.most < len(question.options):
            values = range(question.least, question.most + 1)
            value = len(marked - {0})
            if value == 0 and question.blank:
                # A blank vote counts as `most` marks in `total`, so that no option can be marked beside it.
                value = question.most
            self.add_clause([add_forms(total, ONE, -marks) for marks in values], value - question.least)

    def _place(self, places: int, place: int) -> Form:
        """Add to the ballot layout a ciphertext that puts one vote into counter number `place` out of `places`.

        Its plaintext is M^place (see `powers`). With many places, a row is chosen and then a column, to keep the proof
        short.
        """
        if places <= _MAX_SINGLE_CLAUSE:
            return self.choose(ONE, self.powers(range(places)), place)
        length = isqrt(places - 1) + 1
        starts = [min(start, places - length) for start in range(0, places, length)]
        row = self.choose(ONE, self.powers(starts), place // length)
        return self.choose(row, self.powers(range(length)), place - starts[place // length])
