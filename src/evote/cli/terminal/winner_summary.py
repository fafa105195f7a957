# SPDX-License-Identifier: GPL-3.0-or-later
"""Who won each contest, in few enough lines to fit a terminal's screen."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from typing import Final

from evote._core.manifest.contests import AnyContest
from evote._core.manifest.questions import Question
from evote._core.manifest.sealed_manifest import Manifest
from evote._core.record.tally import QuestionOutcome
from evote.cli.terminal.i18n import translated
from evote.office.count.pipeline import Outcome
from evote.office.documents.outcome_text import describe_verdict
from evote.office.documents.question_text import contest_name, elects_pairs, seats_in_words
from evote.office.documents.works_council_results_text import (
    describe_outdated_seats,
    describe_passed_over,
    full_members_of,
)
from evote.phrases import Phrase

_COLUMNS: Final = 80
_INDENT: Final = "  "


def winner_lines(manifest: Manifest, contests: Iterable[AnyContest], outcome: Outcome) -> Iterator[str]:
    """Yield translated lines on who won: each contest's title, then its seats by list or each question's result."""
    for contest in contests:
        counted = outcome.seats[contest.id]
        yield from _wrapped(contest_name(manifest, contest.id).split(" "), "")
        if counted.withheld and contest.has_candidates:
            yield from _wrapped(_words(Phrase("Too few ballots to open.")), _INDENT)
            continue
        for question, result in zip(contest.questions, counted.questions, strict=True):
            several = len(contest.questions) > 1
            if several:
                yield from _wrapped(question.title.split(" "), _INDENT)
            for pieces in _result_paragraphs(question, result, manifest.weight_of(contest.id)):
                yield from _wrapped(pieces, _INDENT * (2 if several else 1))
        # Ties are left to the minutes: with them the summary would not fit a screen.
        for sentence in (
            *describe_passed_over(contest, counted, full_members_of(contest, outcome.seats)),
            *describe_outdated_seats(manifest, outcome.seats, contest.id),
        ):
            yield from _wrapped(_words(sentence), _INDENT)


def _result_paragraphs(question: Question, result: QuestionOutcome, registered: int) -> list[list[str]]:
    """Return a question's result as paragraphs, each a list of text pieces that must not be split by wrapping."""
    names = {option.id: option.name for option in question.options}
    seats = [
        translated("{name}: {detail}", name=names[won.list], detail=seats_in_words(won.seats))
        for won in sorted(result.lists, key=lambda won: -won.seats)
        if won.seats
    ]
    if not seats:
        lines = list(map(_words, describe_verdict(question, result, registered)))
        return lines if elects_pairs(question) else [[word for line in lines for word in line]]
    if result.vacant:
        seats.append(translated("Vacant: {seats}", seats=seats_in_words(result.vacant)))
    return [[*(f"{piece}," for piece in seats[:-1]), seats[-1]]]


def _words(sentence: Phrase) -> list[str]:
    return translated(sentence).split(" ")


def _wrapped(pieces: Iterable[str], indent: str) -> Iterator[str]:
    """Join text pieces into indented lines of at most 80 columns, never splitting a piece."""
    line = ""
    for piece in pieces:
        if line and len(line) + 1 + len(piece) > _COLUMNS:
            yield line
            line = ""
        line = f"{line} {piece}" if line else indent + piece
    if line:
        yield line
