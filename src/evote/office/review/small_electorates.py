# SPDX-License-Identifier: GPL-3.0-or-later
"""Where few electors put the secrecy of their votes at risk."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Iterable, Iterator

from evote._core.manifest.draft import Draft
from evote._core.record.roll import RegisteredVoter
from evote.office.documents.question_text import contest_name
from evote.phrases import Phrase

FEW_RANKING_VOTERS = 20
"""With fewer voters than this, a pairwise table often reveals something of their rankings."""
_MIN_VOTERS_PER_PUBLICATION = 30  # proofs/security.md


def small_ranking_warnings(draft: Draft, voters: Callable[[], Iterable[RegisteredVoter]]) -> Iterator[Phrase]:
    """Yield a warning for each contest with a ranking and few voters; `voters` is called only if there is a ranking."""
    ranked = [contest for contest in draft.contests if any(question.ranked for question in contest.questions)]
    sizes = Counter(slot.contest for voter in (voters() if ranked else ()) for slot in voter.slots)
    for contest in ranked:
        if 0 < sizes[contest.id] < FEW_RANKING_VOTERS:
            yield Phrase(
                "“{title}” has a ranking and only {number} voter; with fewer than {few}, the published pairwise "
                "table may reveal how they ranked the options",
                "“{title}” has a ranking and only {number} voters; with fewer than {few}, the published pairwise "
                "table may reveal how they ranked the options",
                sizes[contest.id],
                title=contest_name(draft, contest.id),
                few=FEW_RANKING_VOTERS,
            )


def small_publication_warnings(
    draft: Draft, voters: Callable[[], Iterable[RegisteredVoter]]
) -> Iterator[Phrase]:
    """Yield a warning if ballots are published during the vote, and a contest has under 30 voters per publication.

    It names the smallest contest. `voters` is called only if the draft has publication times.
    """
    if not draft.publication.times:
        return
    publications = len(draft.publication.times) + 1  # the closing is one
    sizes = Counter(slot.contest for voter in voters() for slot in voter.slots)
    contests = [contest for contest in draft.contests if contest.has_candidates and sizes[contest.id]]
    smallest = min(contests, key=lambda contest: sizes[contest.id], default=None)
    if smallest and sizes[smallest.id] < publications * _MIN_VOTERS_PER_PUBLICATION:
        yield Phrase(
            "ballots are published in {batches} batches, and “{title}” has fewer than {few} voters per batch, so the "
            "attendance list may show who cast an encrypted ballot; publish ballots only at the closing",
            batches=publications,
            title=contest_name(draft, smallest.id),
            few=_MIN_VOTERS_PER_PUBLICATION,
        )
