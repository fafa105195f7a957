# SPDX-License-Identifier: GPL-3.0-or-later
"""The question "What if very few people vote?": publish the result anyway, or withhold it.

Spec: SUM-2
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import Any, Final

from django.utils.translation import gettext as _

from evote._core.manifest.voter_anonymity_check import rare_weights
from evote._core.record.roll import RegisteredVoter
from evote.manifest import Draft
from evote.office.review.checks import ReviewFinding
from voting_site.desk.election_folders import DeskElection
from voting_site.desk.roll.vote_weight_privacy_check import weights_of
from voting_site.form_validation import FormError, translated

FIELD: Final = "small"
PUBLISH, WITHHOLD = "publish", "withhold"
FINDINGS: Final = ("rare-weights", "small-roll")
"""The findings of the review that rule out withholding."""
CONSENT: Final = "weights-consent"
"""The finding that the answer to publish settles, since the question names the rare weights."""


def is_unanswered(desk_election: DeskElection, draft: Draft) -> bool:
    """Tell whether a real election has no answer, or a yes that was given for a test or for paper voting."""
    if draft.mode != "REAL" or draft.paper:
        return False
    answers = {contest.accept_small for contest in draft.contests}
    return None in answers or (answers == {True} and not desk_election.accepts_small_counts)


def saved_answer(desk_election: DeskElection, draft: Draft) -> str:
    """Return the answer; "" if there is none yet, or if the contests differ."""
    answers = {PUBLISH if draft.accepts_small(contest) else WITHHOLD for contest in draft.contests}
    if len(answers) > 1 or is_unanswered(desk_election, draft):
        return ""
    return answers.pop()


def with_answer(draft: Draft, form: Mapping[str, Any]) -> Draft:
    """Return the draft with the form's answer, if it has one. With paper, every result is published (PAP-5)."""
    if draft.paper or form.get(FIELD) not in (PUBLISH, WITHHOLD):
        return draft
    return draft.with_small_counts(accepted=form[FIELD] == PUBLISH)


def verify_answered(desk_election: DeskElection, draft: Draft, form: Mapping[str, Any]) -> None:
    """Raise a FormError if neither the organiser's earlier answer nor the form's decides."""
    if form.get(FIELD) not in (PUBLISH, WITHHOLD) and is_unanswered(desk_election, draft):
        raise FormError(_("Choose what happens if very few people vote."), FIELD)


def verify_possible(findings: Iterable[ReviewFinding]) -> None:
    """Raise a FormError if, with this roll, withholding could keep no vote secret or would never give a result."""
    for finding in findings:
        if finding.kind in FINDINGS:
            # The manifest's name for the choice only helps those who edit that file.
            raise FormError(translated(finding.text), FIELD)


def note_answer(desk_election: DeskElection, draft: Draft, form: Mapping[str, Any]) -> None:
    """Remember a consent to publish. One that was given for a test does not count for a real election."""
    if form.get(FIELD) in (PUBLISH, WITHHOLD) and not draft.paper:
        desk_election.update_notes(accepts_small_counts=form[FIELD] == PUBLISH and draft.mode == "REAL")
        if form[FIELD] == PUBLISH and draft.mode == "REAL":
            desk_election.office.accept_rare_weights()


def page_context(draft: Draft, voters: Iterable[RegisteredVoter]) -> dict[str, Any]:
    """Return what `small-counts.html` says of the minimum and of the electors' weights."""
    minimum, weights = draft.counting.minimum, weights_of(voters).values()
    rare = sorted({weight for counts in weights for weight in rare_weights(counts, minimum)})
    return {
        "minimum": minimum,
        "weighted": any(len(counts) > 1 for counts in weights),
        "rare": ", ".join(map(str, rare)),
    }
