# SPDX-License-Identifier: GPL-3.0-or-later
"""The draft from which `evote setup` starts, before the candidates and the bureau are read.

Spec: BOX-12
"""

from __future__ import annotations

from datetime import datetime
from typing import Final

from evote._core.manifest.draft import Draft
from evote._core.manifest.hospital_election_drafts import hospital_draft
from evote._core.manifest.templates import sample_key_policy, small_list_election
from evote.languages import display_zone
from evote.office.setup.origins import unique_origin

HOSPITAL: Final = "cspm-2024"
OTHER_BODY: Final = "civil-service"


def first_draft(template: str, opens: int, closes: int, title: str, *, is_test: bool) -> Draft:
    """Return a first round under the civil service's rules: the doctors' 24 contests, or one that a table replaces."""
    if template == HOSPITAL:
        draft = hospital_draft(opens)
        year = datetime.fromtimestamp(opens, display_zone()).year
        draft = draft.replace(event=title or f"Élections des praticiens hospitaliers {year}")
    else:
        draft = small_list_election(opens).replace(event=title, title=title, policy=sample_key_policy())
        # A table that names a single contest fills this one, and does not rename it.
        draft = draft.replace(contests=[draft.contests[0].replace(title=title, body=title)])
    draft = draft.replace(
        origin=unique_origin(draft.event),
        mode="TEST" if is_test else "REAL",
        regime="fr-civil-service",
        round=1,
    )
    return with_hours(draft, opens, closes)


def with_hours(draft: Draft, opens: int | None, closes: int | None) -> Draft:
    """Move the opening, the closing or both. The grace period keeps its length."""
    before = draft.timetable
    opens, closes = opens or before.opens, closes or before.closes
    grace_ends = closes + before.grace_ends - before.closes
    return draft.replace(timetable=before.replace(opens=opens, closes=closes, grace_ends=grace_ends))


def with_title(draft: Draft, title: str) -> Draft:
    """Rename the election. A title that only repeated its name follows."""
    return draft.replace(event=title, title=title if draft.title == draft.event else draft.title)


def has_civil_service_bureau(draft: Draft) -> bool:
    """Tell whether a draft declares the civil service's rules, or already has its rule on delegates."""
    return draft.regime == "fr-civil-service" or "delegates-two-thirds" in draft.policy.shape_rules


def has_sample_bureau(draft: Draft) -> bool:
    """Tell whether a draft still has a template's invented committee."""
    return draft.policy in (sample_key_policy(), hospital_draft(draft.timetable.opens).policy)


def is_hospital(draft: Draft) -> bool:
    """Tell whether a draft has the doctors' contests."""
    return {contest.id for contest in draft.contests} >= {
        contest.id for contest in hospital_draft(draft.timetable.opens).contests
    }
