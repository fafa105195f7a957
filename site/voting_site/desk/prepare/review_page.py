# SPDX-License-Identifier: GPL-3.0-or-later
"""The last setup step: lists errors that block sealing and likely mistakes, and asks about very small counts."""

from __future__ import annotations

from typing import Any, Final

from django.http import HttpRequest
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from evote import Office
from evote.frontend.drafts import (
    REGIMES,
    WorksCouncil,
    candidates_in_both,
    rare_weights,
    weighted_contests,
    with_regime,
)
from evote.manifest import Draft
from evote.office import ReviewFinding
from evote.web._hosting.screens.question_text import question_texts
from voting_site.desk.prepare import contest_summary, issuer_files, voter_options
from voting_site.desk.prepare.key_policy_form import quorum_in_words, role_label
from voting_site.desk.prepare.optimistic_locking import verify_current
from voting_site.desk.prepare.setup_step_decorator import TITLES, setup_step
from voting_site.desk.roll import voter_import, voter_upload
from voting_site.desk.roll.vote_weight_privacy_check import weights_of
from voting_site.desk.status import ElectionStatus
from voting_site.form_validation import FormError, translated

_OF_SMALL_COUNTS: Final = ("rare-weights", "small-roll")
"""Findings that refuse an answer to the page's question on very small counts, and are shown only then."""
_WITHOUT_PAGE: Final = ("no-witnesses",)
"""Findings that no page of the desk can correct."""
_CORRECT_FIRST: Final = {
    "ballots": gettext_lazy("Correct the candidates first."),
    "hours": gettext_lazy("Change the hours first."),
    "electors": gettext_lazy("Correct the electors first."),
    "bureau": gettext_lazy("First change who holds the key."),
}


def review(request: HttpRequest, status: ElectionStatus, context: dict[str, Any]) -> bool:
    """Fill the review's context; for a submitted form, validate the draft, save the answers and return True."""
    if "regime" in request.POST:
        _declare_regime(request, status)
    desk_election, draft = status.desk_election, status.desk_election.office.draft
    left = [step_name for step_name in status.to_do if step_name != "review"]
    small = {frozenset({True}): "publish", frozenset({False}): "withhold"}.get(
        frozenset(contest.accept_small for contest in draft.contests), ""
    )
    # Until the organiser has answered, «publish» is only the example's value.
    must_choose = small == "publish" and "review" in status.notes.to_do and not status.is_test
    small = "publish" if draft.paper else request.POST.get("small", "" if must_choose else small)
    chosen = _with_small_count_choice(voter_options.chosen(draft, request.POST), small)
    # A step that is not finished still holds the example's values.
    findings = [finding for finding in desk_election.office.review(chosen) if finding.step not in left]
    context |= _summary(status, draft, left) | {
        "voter_options": chosen,
        "small": small,
        "asks_audit": voter_options.is_audit_undecided(status, request.POST),
        "regimes": REGIMES if any(finding.kind == "guessed-regime" for finding in findings) else {},
        "findings": [
            (finding, _is_refused(finding), "" if finding.kind in _WITHOUT_PAGE else TITLES[finding.step])
            for finding in sorted(findings, key=_is_refused, reverse=True)
            if finding.kind
            not in (*_OF_SMALL_COUNTS, "list-balance")  # `balance` has those, and the right lists
        ],
    }
    voter_options.verify_permitted(draft, request.POST)
    if "preview" in request.POST:
        voter_options.save_for_preview(request, desk_election)
    if not request.POST or "preview" in request.POST or "regime" in request.POST:
        return False
    if left:
        raise FormError(_("Some steps are not finished yet."))
    for finding in filter(_is_refused, findings):
        if finding.kind.startswith("paper-"):
            raise FormError(_("First correct what prevents voting on paper."))
        raise FormError(str(_CORRECT_FIRST[finding.step]))
    if context["missing_keys"]:
        raise FormError(_("Every elector needs a voting code first."))
    verify_current(request, desk_election, "review")
    if must_choose and small not in ("publish", "withhold"):
        raise FormError(_("Choose what happens if very few people vote."), "small")
    if context["asks_audit"]:
        raise FormError(_("Choose whether voters are offered the ballot audit."), "ballot_audit")
    for finding in findings:
        if finding.kind in _OF_SMALL_COUNTS:
            raise FormError(translated(finding.text), "small")
    if chosen != draft:
        desk_election.office.revise(chosen)
    voter_upload.discard(desk_election)
    return True


review_page = setup_step(review)  # on the laptop; a server adds the submission


def _declare_regime(request: HttpRequest, status: ElectionStatus) -> None:
    """Declare the regime of a draft that was made without one, by an earlier release or by command."""
    office = status.desk_election.office
    verify_current(request, status.desk_election, "review")
    for regime in REGIMES:
        if regime == request.POST["regime"] and not office.draft.regime:
            office.revise(with_regime(office.folder, office.draft, regime))


def _is_refused(finding: ReviewFinding) -> bool:
    """Tell whether a finding must be corrected on its step's page before the review can be confirmed."""
    if finding.kind == "past-closing":  # the library allows it for a test
        return True
    return finding.blocks and finding.kind not in _OF_SMALL_COUNTS


def _summary(status: ElectionStatus, draft: Draft, left: list[str]) -> dict[str, Any]:
    """Return what the page says of the election, and the desk's own checks of accounts and voting codes."""
    desk_election = status.desk_election
    voters = Office(desk_election.folder).voters()
    weights = {} if left else weights_of(voters)
    rare = sorted(
        {weight for counts in weights.values() for weight in rare_weights(counts, draft.counting.minimum)}
    )
    weighted = weighted_contests(voters)
    summary = {
        "left": left,
        "permits_link": draft.permits("sign_in"),
        "texts": {contest.id: question_texts(contest, contest.id in weighted) for contest in draft.contests},
        "voters": len(voters),
        "people": [
            (member.name, role_label(member.role), status.notes.trustee_emails.get(member.id, ""))
            for _group, member in draft.policy.members
        ],
        "quorum": quorum_in_words(draft.policy),
        "minimum": draft.counting.minimum,
        "weighted": any(len(counts) > 1 for counts in weights.values()),
        "rare": ", ".join(map(str, rare)),
        "missing_keys": issuer_files.missing_keys(desk_election),
        "changed_names": issuer_files.changed_names(desk_election),
        "no_account": voter_import.sign_in_warning(desk_election, voters),
    }
    if "ballots" not in left:
        summary |= {
            "balance": WorksCouncil(desk_election.folder).balance(draft),
            "both": _double_candidates(draft),
        }
        if contest_summary.is_summarised(status):
            summary["summary"] = contest_summary.summary_of(draft)
            summary["tie_rules"] = list(
                dict.fromkeys(question.tie_rule for question in draft.questions.values())
            )
    return summary


def _with_small_count_choice(draft: Draft, answer: str) -> Draft:
    """Apply the organiser's choice to publish or withhold results that have too few ballots to keep votes secret."""
    if answer not in ("publish", "withhold"):
        return draft
    return draft.replace(
        contests=[contest.replace(accept_small=answer == "publish") for contest in draft.contests]
    )


def _double_candidates(draft: Draft) -> dict[str, str]:
    """Map each contest for substitutes to the names of its candidates who also stand for a seat as full member."""
    return {
        substitutes: ", ".join(candidates_in_both(draft.contest(full), draft.contest(substitutes)))
        for substitutes, full in draft.pairs.items()
    }
