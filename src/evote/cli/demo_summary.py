# SPDX-License-Identifier: GPL-3.0-or-later
"""Who won, in a few lines for the last screen of `evote demo`."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from typing import Final

from evote.cli.terminal.voice import spoken_text
from evote.documents.telling import seats_in_words, verdict
from evote.manifest import Question
from evote.manifest.contests import AnyContest
from evote.phrases import Phrase
from evote.record.tally import QuestionOutcome
from evote.tally.session import Outcome

_COLUMNS: Final = 80
_INDENT: Final = "  "


def winner_lines(contests: Iterable[AnyContest], outcome: Outcome) -> Iterator[str]:
    """Yield each contest's title, then seats by list or a verdict per question, in the language in use."""
    for contest in contests:
        counted = outcome.seats[contest.id]
        yield from _wrapped(contest.title.split(" "), "")
        if counted.withheld:
            yield from _wrapped(_words(Phrase("Too few ballots to open.")), _INDENT)
            continue
        for question, result in zip(contest.questions, counted.questions, strict=True):
            several = len(contest.questions) > 1
            if several:
                yield from _wrapped(question.title.split(" "), _INDENT)
            yield from _wrapped(_result(question, result), _INDENT * (2 if several else 1))


def _result(question: Question, result: QuestionOutcome) -> list[str]:
    """Return the pieces of a result; a list and its seats are one piece, so that they stay on one line."""
    names = {option.id: option.name for option in question.options}
    seats = [
        spoken_text("{name}: {detail}", name=names[one.list], detail=seats_in_words(one.seats))
        for one in sorted(result.lists, key=lambda one: -one.seats)
        if one.seats
    ]
    if not seats:
        return [word for sentence in verdict(question, result) for word in _words(sentence)]
    if result.vacant:
        seats.append(spoken_text("Vacant: {seats}", seats=seats_in_words(result.vacant)))
    return [*(f"{piece}," for piece in seats[:-1]), seats[-1]]


def _words(sentence: Phrase) -> list[str]:
    return spoken_text(sentence).split(" ")


def _wrapped(pieces: Iterable[str], indent: str) -> Iterator[str]:
    line = ""
    for piece in pieces:
        if line and len(line) + 1 + len(piece) > _COLUMNS:
            yield line
            line = ""
        line = f"{line} {piece}" if line else indent + piece
    if line:
        yield line
