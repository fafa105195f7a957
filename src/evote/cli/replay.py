# SPDX-License-Identifier: GPL-3.0-or-later
"""The election of June 2024 at its real size, with the published figures and made-up ones in between."""

from __future__ import annotations

from evote.cli.terminal.console import say
from evote.cli.terminal.results import say_result
from evote.manifest import Draft
from evote.manifest.figures_2024 import COLLEGES, College
from evote.phrases import Phrase
from evote.record.tally import SeatsRecord
from evote.tally.session import Outcome

REPLAYS = ("cspm-2024",)
MADE_UP = Phrase("""\
Published: 94,379 electors, a turnout of about one in ten, the lists, the votes of CSPM college 2, the percentages
of the first two lists of CSPM college 1, the seats of both. Made up, in proportion: the sizes of colleges and
disciplines, all blank votes, the split of the last 591 votes of college 2, the other votes of college 1, all of
CSPM college 3, of the CSN and of the CD. The candidates' names are invented, and so are the voters.""")


def print_replay(draft: Draft, outcome: Outcome) -> bool:
    """Print the CSPM in full and every other contest in a line; tell whether the seats are those proclaimed."""
    for contest, seats in outcome.seats.items():
        if not contest.startswith("cspm"):
            say(_in_a_line(seats))
    for college in COLLEGES:
        say_result(draft.contest(college.contest), outcome.seats[college.contest])
    verdicts = [_compare(college, outcome) for college in COLLEGES if college.proclaimed]
    return all(verdicts)


def _in_a_line(seats: SeatsRecord) -> Phrase:
    won = ", ".join(f"{one.list} {one.seats}" for one in seats.lists if one.seats)
    return Phrase(
        "{contest}: votes cast {votes}, blank {blank}; seats: {seats}.",
        contest=seats.contest,
        votes=seats.votes_cast,
        blank=seats.blank,
        seats=won or Phrase("none"),
    )


def _compare(college: College, outcome: Outcome) -> bool:
    """Say whether a college's seats are those that were proclaimed."""
    lists = outcome.seats[college.contest].lists
    same = tuple(one.seats for one in lists) == college.proclaimed
    proclaimed = ", ".join(f"{one.list} {n}" for one, n in zip(lists, college.proclaimed, strict=True) if n)
    say(
        "{contest}: as proclaimed in 2024 ({seats})."
        if same
        else "{contest}: NOT as proclaimed in 2024 ({seats}).",
        contest=college.contest,
        seats=proclaimed,
    )
    return same
