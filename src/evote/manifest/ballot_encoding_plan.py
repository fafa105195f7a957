# SPDX-License-Identifier: GPL-3.0-or-later
"""Ballot layout: how answers are packed into ciphertexts, which clauses prove them valid, and how sums are unpacked.

Each ciphertext holds the plaintext of an earlier one, or 1, times one of a few factors.

Spec: QST
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from itertools import starmap
from math import isqrt
from typing import Final, NamedTuple

from evote.errors import ParameterError
from evote.manifest.contests import AnyContest, Contest, refuse_contest
from evote.manifest.questions import Answer, Question
from evote.params import MAX_CIPHERTEXTS, MAX_FORMS, MAX_SUMS
from evote.proofs.ballot_statement import ONE, Clauses, Form, add_forms

_MAX_SINGLE_CLAUSE: Final = 16  # places that one clause chooses among
Label = tuple[int, ...]
"""What a counter counts: (question, option) with 0 for blank, (question, option, struck name), or () for nothing."""


class PlannedSum(NamedTuple):
    """The layout of one encrypted total that the tally decrypts, which packs several vote counters.

    `form` is its linear form over a ballot's ciphertexts, and `labels` name its counters, lowest first.
    """

    form: Form
    labels: tuple[Label, ...]


@dataclass(frozen=True, slots=True)
class QuestionCount:
    """The decrypted vote counts of one ballot question.

    Attributes:
        valid: The weight of all ballots but the blank ones.
        votes: The marks of each option.
        struck: For each option, how often each of its names was struck out; empty without `strike`.
    """

    blank: int
    valid: int
    votes: tuple[int, ...]
    struck: tuple[tuple[int, ...], ...] = ()

    def adds_up(self, question: Question) -> bool:
        """Tell whether valid ballots of this total weight could have produced this question's vote counts (OPN-4)."""
        weight, marks = self.blank + self.valid, sum(self.votes) + question.most * self.blank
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


def too_large(contest: AnyContest) -> ParameterError:
    """Return the error for a contest whose ballot would exceed the size limits (QST-6)."""
    return refuse_contest(
        "QST-6",
        contest.id,
        "{contest}: its ballot would be too large; offer fewer options or names, or split the contest.",
    )


class _Planner:
    """Builds a contest's ballot layout: the clauses of its validity proof, and the sums that are decrypted.

    Neither depends on the voter's answers. It also records which form of each clause the answers make 0.
    """

    def __init__(self, contest: AnyContest, digit_bits: int, room: int, answers: Sequence[Answer]) -> None:
        self._contest, self._bits, self._room = contest, digit_bits, room
        self._forms = self.ciphertexts = 0
        self.clauses: list[tuple[Form, ...]] = []
        self.picks: list[int] = []
        self.sums: list[PlannedSum] = []
        for number, (question, answer) in enumerate(zip(contest.questions, answers, strict=True)):
            marked = {question.ids.index(option_id) + 1 for option_id in answer.marked} or {0}  # 0 is blank
            if isinstance(contest, Contest):
                vote = self._choose(ONE, self._powers(range(contest.options)), min(marked))
                self._add_counters(vote, [(0, option) for option in range(contest.options)])
            elif question.one_mark:
                self._one_mark(number, question, min(marked), answer.struck)
            else:
                self._marks(number, question, marked)

    def _one_mark(self, number: int, question: Question, marked: int, struck: Sequence[int]) -> None:
        """Add a single-choice question to the ballot layout, with one packed vote counter for each choice.

        A vote is encoded as M^place (see `_powers`), split over several sums if needed.
        """
        first = 0 if question.blank else 1  # the option at place 0
        places, place = len(question.options) + 1 - first, marked - first
        pages = -(-places // (self._room // self._bits))
        length = -(-places // pages)
        left = vote = self._place(length, place % length)
        for page in range(pages):
            here = left if page == pages - 1 else self._choose(left, (0, 1), place // length == page)
            shown = [(number, first + min(page * length + i, places - 1)) for i in range(length)]
            self._add_counters(here, shown)
            left = add_forms(left, here, -1)
        names = [0, *(len(option.candidates) for option in question.options)] if question.strike else [0]
        for name in range(max(names)):
            labels = [(number, option, name) if name < size else () for option, size in enumerate(names)]
            self._add_counters(self._choose(vote, (0, 1), name + 1 in struck), labels)

    def _marks(self, number: int, question: Question, marked: set[int]) -> None:
        """Add a multiple-choice question to the ballot layout: a ciphertext of 0 or 1 per option, and a limit clause.

        The clause constrains the total number of marks.
        """
        total: Form = {}
        for option in range(0 if question.blank else 1, len(question.options) + 1):
            mark = self._choose(ONE, (0, 1), option in marked)
            self._add_counters(mark, [(number, option)])
            total = add_forms(total, mark, 1 if option else question.most)
        if question.blank or question.least > 0 or question.most < len(question.options):
            values = range(question.least, question.most + 1)
            value = len(marked - {0}) or question.blank * question.most
            self._add_clause([add_forms(total, ONE, -marks) for marks in values], value - question.least)

    def _place(self, places: int, place: int) -> Form:
        """Add to the ballot layout a ciphertext that puts one vote into counter number `place` out of `places`.

        Its plaintext is M^place (see `_powers`). With many places, a row is chosen and then a column, to keep the proof
        short.
        """
        if places <= _MAX_SINGLE_CLAUSE:
            return self._choose(ONE, self._powers(range(places)), place)
        length = isqrt(places - 1) + 1
        starts = [min(start, places - length) for start in range(0, places, length)]
        row = self._choose(ONE, self._powers(starts), place // length)
        return self._choose(row, self._powers(range(length)), place - starts[place // length])

    def _powers(self, places: Iterable[int]) -> list[int]:
        """Return the plaintext of one vote in each of these packed counters: M^place, where M = 2^digit_bits."""
        return [1 << self._bits * place for place in places]

    def _choose(self, base: Form, factors: Iterable[int], pick: int) -> Form:
        """Add to the ballot layout a ciphertext of `base` times one of the factors, with the clause that proves it."""
        self.ciphertexts += 1
        made = {self.ciphertexts: 1}
        self._add_clause([add_forms(made, base, -factor) for factor in factors], pick)
        return made

    def _add_clause(self, forms: Sequence[Form], pick: int) -> None:
        """Add a clause to the ballot's validity proof: at least one of these linear forms encrypts 0.

        `pick` is the index of the form that does. The ballot's size limits are enforced.
        """
        self._forms += len(forms)
        if self._forms > MAX_FORMS or self.ciphertexts > MAX_CIPHERTEXTS:
            raise too_large(self._contest)
        self.clauses.append(tuple(forms))
        self.picks.append(int(pick))

    def _add_counters(self, form: Form, labels: Sequence[Label]) -> None:
        """Pack more vote counters into the ballot layout's last encrypted sum, or a new sum if they do not fit."""
        if not self.sums or (len(self.sums[-1].labels) + len(labels)) * self._bits > self._room:
            self.sums.append(PlannedSum({}, ()))
        if len(self.sums) > MAX_SUMS:
            raise too_large(self._contest)
        total, before = self.sums[-1]
        self.sums[-1] = PlannedSum(add_forms(total, form, 1 << self._bits * len(before)), (*before, *labels))
