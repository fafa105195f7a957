# SPDX-License-Identifier: GPL-3.0-or-later
"""The review's checks of the hours and the voting options.

Spec: BOX-17
"""

from __future__ import annotations

from collections.abc import Iterator
from itertools import chain

from evote._core.manifest.voting_options import verify_voting_options
from evote.errors import ParameterError
from evote.office.documents.question_text import with_contest_names
from evote.office.review.committee_checks import server_key
from evote.office.review.list_rule_checks import refused_list_rules
from evote.office.review.paper_checks import paper_ballot_errors, paper_hours_errors
from evote.office.review.set_up import SetUp
from evote.phrases import Phrase


def is_over(set_up: SetUp, mode: str) -> Iterator[Phrase]:
    """Find a closing time that has passed, if the election has this mode."""
    if set_up.draft.mode == mode and set_up.draft.timetable.closes <= set_up.now:
        yield Phrase("The closing time has already passed")


def voting_options(set_up: SetUp) -> Iterator[Phrase]:
    """Yield the first refusal of an option, unless another check has better words for it."""
    if any(
        chain(
            paper_ballot_errors(set_up.draft),
            paper_hours(set_up),
            server_key(set_up),
            refused_list_rules(set_up),
        )
    ):
        return
    try:
        verify_voting_options(set_up.draft)
    except ParameterError as error:
        yield with_contest_names(set_up.draft, error.phrase)


def paper_hours(set_up: SetUp) -> Iterator[Phrase]:
    """Find hours for paper voting that overlap the online vote."""
    if paper := set_up.draft.paper:
        yield from paper_hours_errors(paper, set_up.draft.timetable.grace_ends)
