# SPDX-License-Identifier: GPL-3.0-or-later
"""What prevents or weakens paper voting, in an organiser's words; for the review, and for a form before it saves.

Spec: PAP-1
"""

from __future__ import annotations

from collections.abc import Iterator

from evote._core.manifest.draft import Draft
from evote._core.manifest.timetable import PaperVoting
from evote.languages import hour_in_words
from evote.phrases import Phrase

_MIN_STATION_SECONDS = 8 * 3600  # Code général de la fonction publique, R211-560


def paper_ballot_errors(draft: Draft) -> Iterator[Phrase]:
    """Yield an error if the draft has paper voting, and ballots that cannot be cast on paper (PAP-1)."""
    if draft.paper and not draft.permits("paper"):
        yield Phrase(
            "Rankings and grades cannot be counted on paper. Change those questions, or hold the vote online only"
        )


def paper_hours_errors(paper: PaperVoting, grace_ends: int) -> Iterator[Phrase]:
    """Yield an error if paper voting begins before `grace_ends`, the end of the online vote (PAP-1)."""
    if paper.opens >= grace_ends:
        return
    time = hour_in_words(grace_ends + 59)  # never a minute that is too early
    if "station" in paper.channels:
        yield Phrase(
            "Online voters may finish until {time}. Open the polling station then or later, so that nobody votes twice",
            time=time,
        )
    else:
        yield Phrase("Online voters may finish until {time}. End postal voting then or later", time=time)


def short_station_warnings(draft: Draft) -> Iterator[Phrase]:
    """Yield a warning if the polling station is open for less than eight hours (PAP-1)."""
    paper = draft.paper
    if paper and "station" in paper.channels and paper.ends - paper.opens < _MIN_STATION_SECONDS:
        yield Phrase(
            "the polling station is open for less than eight hours, the minimum in the French civil service; check "
            "that your rules allow this"
        )
