# SPDX-License-Identifier: GPL-3.0-or-later
"""The review's checks of the electors and their weights.

Spec: BOX-17
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator

from evote._core.manifest.voter_anonymity_check import rare_weights
from evote.office.review.set_up import SetUp
from evote.office.setup.doubts import describe_doubts
from evote.office.setup.roll_details import read_doubtful_lines
from evote.phrases import Joined, Phrase


def forbidden_weights(set_up: SetUp) -> Iterator[Phrase]:
    """Find the weights of a roll that was imported before the ballots changed (QST-5)."""
    for contest in set_up.weighted_contests():
        title = set_up.title(contest)
        if any(question.ranked for question in contest.questions):
            yield Phrase("“{title}” has a ranking, so every voter must have exactly one vote", title=title)
        if any(question.strike for question in contest.questions):
            yield Phrase(
                "In “{title}”, names can be struck out, so every voter must have exactly one vote",
                title=title,
            )


def paper_weights(set_up: SetUp) -> Iterator[Phrase]:
    """Find weights in a vote with paper ballots."""
    if set_up.draft.paper:
        for contest in set_up.weighted_contests():
            yield Phrase(
                "In “{title}”, some electors have several votes, which a paper envelope cannot show. Give everybody "
                "one vote, or hold the vote online only",
                title=set_up.title(contest),
            )


def revealing_weights(set_up: SetUp) -> Iterator[Phrase]:
    """Find weights that so few electors share that their votes would show."""
    minimum = set_up.draft.counting.minimum
    for contest in set_up.contests_with_minimum():
        if rare_weights(set_up.weights[contest.id], minimum):
            yield Phrase(
                "In “{title}”, fewer than {minimum} electors share some weights, so their votes cannot be kept "
                "secret. Change the weights, or choose to publish the result anyway and tell the voters",
                title=set_up.title(contest),
                minimum=minimum,
            )


def small_roll(set_up: SetUp) -> Iterator[Phrase]:
    """Find contests with too few electors to have a result."""
    minimum = set_up.draft.counting.minimum
    for contest in set_up.contests_with_minimum():
        if 0 < set_up.weights[contest.id].total() < minimum:
            yield Phrase(
                "“{title}” has fewer than {minimum} electors, so it could never have a result. Choose to publish "
                "the result anyway, which may reveal how people voted",
                title=set_up.title(contest),
                minimum=minimum,
            )


def small_real_roll(set_up: SetUp) -> Iterable[Phrase]:
    """Find them in a real election, whose sealing refuses them."""
    return small_roll(set_up) if set_up.draft.mode == "REAL" else ()


def small_test_roll(set_up: SetUp) -> Iterable[Phrase]:
    """Find them in a test, which may be meant to rehearse a withheld result."""
    return () if set_up.draft.mode == "REAL" else small_roll(set_up)


def doubtful_lines(set_up: SetUp) -> Iterator[Phrase]:
    """Find lines of the roll on which nobody has decided."""
    if lines := read_doubtful_lines(set_up.directory):
        advice = Phrase(
            "The roll was imported with lines in doubt, which may be doubles or no people: {lines}. Import it again, "
            "and decide on them with --skip-line or --keep-line",
            lines=lines,
        )
        yield Joined(" ", [*describe_doubts(set_up.directory, "roll-lines"), advice])
