# SPDX-License-Identifier: GPL-3.0-or-later
"""What the checks of the review look at."""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Callable, Iterable
from dataclasses import dataclass
from functools import cached_property

from evote._core.manifest.contests import AnyContest
from evote._core.manifest.draft import Draft
from evote._core.manifest.questions import Question
from evote._core.record.roll import RegisteredVoter
from evote.office.documents.question_text import contest_name
from evote.storage.file_location_type import Location


@dataclass
class SetUp:
    """What the checks look at. The roll is read once, and only if a check asks for it."""

    directory: Location
    draft: Draft
    read_voters: Callable[[], Iterable[RegisteredVoter]]
    now: float

    def voters(self) -> list[RegisteredVoter]:
        """Return the voters on the roll; none if it is not imported yet."""
        return self._voters

    @cached_property
    def _voters(self) -> list[RegisteredVoter]:
        return list(self.read_voters())

    @cached_property
    def weights(self) -> dict[str, Counter[int]]:
        """Contest id -> weight -> the number of its electors who have that weight."""
        found = defaultdict[str, Counter[int]](Counter)
        for voter in self.voters():
            for slot in voter.slots:
                found[slot.contest][slot.weight] += 1
        return found

    @cached_property
    def questions(self) -> dict[str, Question]:
        """The questions by the titles under which people know them, which are made unique."""
        found: dict[str, Question] = {}
        for contest in self.draft.contests:
            for question in contest.questions:
                title = self.title(contest)
                if len(contest.questions) > 1:
                    title += f" – {question.title}"
                while title in found:
                    title += "′"
                found[title] = question
        return found

    def title(self, contest: AnyContest) -> str:
        """Return a contest's title, with its college if another has the same."""
        return contest_name(self.draft, contest.id)

    def weighted_contests(self) -> list[AnyContest]:
        """Return the contests in which somebody has more than one vote."""
        return [contest for contest in self.draft.contests if set(self.weights[contest.id]) - {1}]

    def contests_with_minimum(self) -> list[AnyContest]:
        """Return the contests whose result is withheld if too few people vote (SUM-2)."""
        held = (contest for contest in self.draft.contests if contest.has_candidates)
        return [contest for contest in held if not self.draft.accepts_small(contest)]
