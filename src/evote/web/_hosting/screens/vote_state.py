# SPDX-License-Identifier: GPL-3.0-or-later
"""What every page says of the vote's present state, and what an open page is told when it asks again.

Spec: WEB-9
"""

from __future__ import annotations

import hashlib
import json
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from datetime import datetime
from typing import Any

from evote.office.documents.question_text import contest_name
from evote.web._hosting.screens.rendering import render_screen
from evote.web._hosting.screens.shown_election import ShownElection
from evote.web._hosting.screens.suspended_contests import suspension_reasons
from evote.web._hosting.screens.vote_status import VOTING_PHASES, vote_status_of


@dataclass(frozen=True)
class VoteState:
    """The variables of `parts/vote-state.html`, for the elections that a host shows together."""

    elections: Sequence[ShownElection]

    @property
    def digest(self) -> str:
        """Changes when a page that was made earlier may no longer be true."""
        facts: list[object] = []
        for served in self.elections:
            status = vote_status_of(served)
            by_the_clock = status.late, status.missed, bool(status.open_paper)
            flags = status.held, status.provisional, status.awaits_organiser, bool(status.ending)
            facts += [
                served.name,
                len(served.public.amendments),
                status.phase,
                status.restore,
                flags,
                by_the_clock,
            ]
        return hashlib.sha256(repr(facts).encode()).hexdigest()[:16]

    @property
    def until(self) -> datetime | None:
        """When the clock next ends a phase."""
        return min(filter(None, (vote_status_of(served).until for served in self.elections)), default=None)

    @property
    def ended(self) -> list[ShownElection]:
        """The elections that have ended without a result."""
        return [served for served in self.elections if vote_status_of(served).ending]

    @property
    def suspended(self) -> dict[str, list[str]]:
        """For each published reason, the contests that would take ballots now if they were not suspended."""
        found: dict[str, list[str]] = {}
        for served in self.elections:
            if vote_status_of(served).phase in VOTING_PHASES:
                for contest, reason in suspension_reasons(served.public).items():
                    found.setdefault(reason, []).append(contest_name(served.manifest, contest))
        return found


def state_answer(who: str, context: Mapping[str, Any]) -> str:
    """Return the JSON that tells an open page who is signed in, and the vote's state if `context` has one."""
    state = render_screen("parts/vote-state.html", None, context) if "vote_state" in context else ""
    return json.dumps({"who": who, "state": state})
