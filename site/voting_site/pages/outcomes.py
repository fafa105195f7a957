# SPDX-License-Identifier: GPL-3.0-or-later
"""The outcome of one question, as the page of results shows it."""

from __future__ import annotations

from dataclasses import dataclass
from fractions import Fraction
from functools import cached_property
from itertools import cycle
from math import ceil
from typing import Any

from django.utils.translation import ngettext

from evote.board.record_folder import RecordFolder
from evote.documents.reading import QuestionReading, read_contest
from evote.documents.verdicts import verdict
from evote.documents.words import TENTHS
from evote.languages import say_in
from evote.manifest import AnswerRule, MostVotesRule, Option, SeatsRule
from evote.manifest.contests import AnyContest
from evote.record.election import PublicElection
from evote.record.tally import ListOutcome, QuestionOutcome
from voting_site.asking import Asked, asked
from voting_site.hours import language
from voting_site.pages.chamber import chamber

SHADES = ("first", "second", "third", "fourth")


@dataclass(frozen=True)
class Name:
    """A candidate on a list whose names could be struck out."""

    name: str
    struck: int
    votes: int
    elected: bool


@dataclass(frozen=True)
class Row:
    """An option and its votes. A list also has what it `won`, the `shade` of its seats, and perhaps `names`."""

    option: Option
    votes: int
    wins: bool = False
    won: ListOutcome | None = None
    shade: str = ""
    names: tuple[Name, ...] = ()

    @property
    def mean(self) -> Fraction:
        """The mean of its names' votes (SEA-13)."""
        return Fraction(sum(one.votes for one in self.names), len(self.names))


@dataclass(frozen=True)
class Shown:
    """An opened question."""

    asked: Asked
    reading: QuestionReading

    @property
    def outcome(self) -> QuestionOutcome:
        """Its figures."""
        return self.reading.outcome

    @property
    def level(self) -> int:
        """The level of its lists' headings."""
        return 4 if self.asked.title else 3

    @property
    def verdict(self) -> list[str]:
        """What it has decided, sentence by sentence."""
        return [
            say_in(language(), one)
            for one in verdict(self.reading.question, self.outcome, self.reading.registered)
        ]

    @property
    def decided(self) -> bool:
        """Whether it has decided anything."""
        return any(row.wins for row in self.rows)

    @property
    def rules(self) -> str:
        """How the verdict follows from the votes."""
        rule = self.reading.question.result
        if isinstance(rule, SeatsRule) and rule.struck:
            return f"{self.asked.rules} {say_in(language(), TENTHS[rule.struck])}"
        return self.asked.rules

    @property
    def quorum(self) -> int:
        """The fewest votes that are a quorum; 0 if none is required."""
        rule = self.reading.question.result
        part = rule.quorum.fraction if isinstance(rule, SeatsRule | AnswerRule) else 0
        return ceil(part * self.reading.registered)

    @property
    def majority(self) -> int:
        """The fewest votes that are a majority; 0 if none is required."""
        rule = self.reading.question.result
        required = isinstance(rule, MostVotesRule | AnswerRule) and rule.majority.numerator
        return self.reading.needed if required else 0

    @property
    def tied(self) -> str:
        """Who had equal votes for the last seats."""
        return ", ".join(one.name for one in self.reading.question.options if one.id in self.outcome.tied)

    @cached_property
    def rows(self) -> list[Row]:
        """Its options: by votes where most votes win, otherwise in the order of the ballot."""
        if self.reading.lists:
            shades = cycle(SHADES)
            return [
                Row(one, won.votes, won.seats > 0, won, next(shades) if won.seats else "", self._names(index))
                for index, (one, won) in enumerate(self.reading.lists)
            ]
        question, winners = self.reading.question, (*self.outcome.winners, *self.outcome.median)
        both = zip(question.options, self.outcome.votes, strict=True)
        rows = [Row(one, votes, one.id in winners) for one, votes in both]
        return sorted(rows, key=lambda row: (-row.votes, not row.wins)) if question.seats else rows

    @cached_property
    def chamber(self) -> str:
        """The picture of its seats, if lists share them."""
        if not self.reading.lists or not self.outcome.quorum:
            return ""
        won = [(at, row, row.won.seats) for at, row in enumerate(self.rows, 1) if row.won and row.wins]
        seats = [(str(at), row.shade) for at, row, number in won for _seat in range(number)]
        seats += [("–", "vacant")] * self.outcome.vacant
        noun = ngettext("seat", "seats", len(seats))
        parts = ", ".join(f"{row.option.name} ({number})" for _at, row, number in won)
        return chamber(seats, f"{len(seats)} {noun}. {parts}", noun)

    def _names(self, index: int) -> tuple[Name, ...]:
        if not self.reading.question.strike:
            return ()
        ballots, elected = self.outcome.votes[index], self.reading.elected_places(index)
        both = zip(self.reading.question.options[index].candidates, self.reading.struck(index), strict=True)
        return tuple(
            Name(one.name, struck, ballots - struck, place in elected)
            for place, (one, struck) in enumerate(both)
        )


def shown_contest(
    record: RecordFolder, election: PublicElection, contest: AnyContest, suffix: str = ""
) -> dict[str, Any]:
    """Return a contest's minutes and, if it was opened, its questions; `suffix` ends its anchor."""
    reading = read_contest(record, election, contest)
    questions = [] if reading.outcome.withheld else list(map(Shown, asked(contest), reading.questions))
    return {
        "anchor": contest.id + suffix,
        "contest": contest,
        "minutes": reading.minutes,
        "questions": questions,
    }
