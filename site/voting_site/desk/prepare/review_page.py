# SPDX-License-Identifier: GPL-3.0-or-later
"""The last setup step: shows the draft, with the errors that block sealing and the likely mistakes."""

from __future__ import annotations

from typing import Any, Final

from django.http import HttpRequest
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from evote import Office
from evote._core.manifest.regime import REGIMES
from evote._core.manifest.substitute_contest_pairing import candidates_in_both
from evote._core.record.roll import weighted_contests
from evote.manifest import Draft
from evote.office.review.checks import ReviewFinding
from evote.office.review.key_coalition_check import key_coalition_warnings
from evote.office.setup.body_rules import body_rules
from evote.office.setup.first_round_winners import with_regime
from evote.office.setup.works_council import WorksCouncil
from voting_site.desk.prepare import (
    ballot_summary,
    contest_summary,
    issuer_files,
    small_counts,
    voter_options,
)
from voting_site.desk.prepare.key_policy_form import quorum_in_words, role_in_policy
from voting_site.desk.prepare.optimistic_locking import verify_current
from voting_site.desk.prepare.setup_step_decorator import TITLES, setup_step
from voting_site.desk.roll import voter_import, voter_upload
from voting_site.desk.status import ElectionStatus
from voting_site.form_validation import FormError, translated

_OF_SMALL_COUNTS: Final = (*small_counts.FINDINGS, small_counts.CONSENT)
_SHOWN_ELSEWHERE: Final = (*_OF_SMALL_COUNTS, "list-balance", "key-meeting")
"""Findings that have their own place, on this page or on that of the key."""
_FOR_OPERATOR: Final = ("no-witnesses",)
"""Findings about servers, which only the site's operator can act on; `evote seal --check` shows them."""
_WITHOUT_PAGE: Final = ("departing-rules", "unconfirmed-rules")
"""Findings that their step's page cannot correct."""
_MAX_UNFOLDED: Final = 2
_CORRECT_FIRST: Final = {
    "ballots": gettext_lazy("Correct the candidates first."),
    "hours": gettext_lazy("Change the hours first."),
    "electors": gettext_lazy("Correct the electors first."),
    "bureau": gettext_lazy("First change who holds the key."),
}


def review(request: HttpRequest, status: ElectionStatus, context: dict[str, Any]) -> bool:
    """Fill the review's context; for a submitted form, validate the draft and return True.

    The page asks about small counts only if a change since the step of the key has reopened that question.
    """
    if "regime" in request.POST:
        _declare_regime(request, status)
    desk_election, draft, form = status.desk_election, status.desk_election.office.draft, request.POST
    left = [step_name for step_name in status.to_do if step_name != "review"]
    chosen = small_counts.with_answer(voter_options.permitted(draft), form)
    # A step that is not finished still holds the example's values.
    findings = [finding for finding in _findings(status, chosen) if finding.step not in left]
    is_reopened = any(finding.kind in _OF_SMALL_COUNTS for finding in findings)
    hidden = {*_SHOWN_ELSEWHERE, *_FOR_OPERATOR}
    if draft.policy.is_server_held:
        hidden.add("key-coalition")  # it stands in the summary
    parity = [finding for finding in findings if finding.kind == "list-parity"]
    folded = parity if len(parity) > _MAX_UNFOLDED else []
    context |= _summary(status, draft, left) | {
        "chosen": chosen,
        "options": {"small": form.get("small") or small_counts.saved_answer(desk_election, draft)},
        "asks_small": "small" in form or is_reopened or small_counts.is_unanswered(desk_election, draft),
        "regimes": REGIMES if any(finding.kind == "guessed-regime" for finding in findings) else {},
        "findings": [
            (finding, _is_refused(finding), "" if finding.kind in _WITHOUT_PAGE else TITLES[finding.step])
            for finding in sorted(findings, key=_is_refused, reverse=True)
            if finding.kind not in hidden and finding not in folded
        ],
        "parity_findings": folded,
    }
    if not form or "regime" in form:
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
    small_counts.verify_answered(desk_election, draft, form)
    small_counts.verify_possible(findings)
    voter_options.save(desk_election, chosen, form)
    voter_upload.discard(desk_election)
    return True


review_page = setup_step(review)  # on the laptop; a server adds the submission


def _findings(status: ElectionStatus, draft: Draft) -> list[ReviewFinding]:
    """Return the review's findings. The library does not know yet which key meeting the desk will open."""
    office = status.desk_election.office
    findings = [finding for finding in office.review(draft) if finding.kind != "key-coalition"]
    warnings = key_coalition_warnings(office.folder, draft, status.notes.intended_meeting)
    return findings + [ReviewFinding("bureau", text, blocks=False, kind="key-coalition") for text in warnings]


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
    summary = small_counts.page_context(draft, voters) | {
        "left": left,
        "permits_link": draft.permits("sign_in"),
        "voters": len(voters),
        "people": [
            (
                member.name,
                role_in_policy(draft.policy, member),
                status.notes.trustee_emails.get(member.id, ""),
            )
            for _group, member in draft.policy.members
        ],
        "quorum": quorum_in_words(draft.policy),
        "missing_keys": issuer_files.missing_keys(desk_election),
        "changed_names": issuer_files.changed_names(desk_election),
        "no_account": voter_import.sign_in_warning(desk_election, voters),
    }
    if "ballots" not in left:
        summary |= {
            "balance": WorksCouncil(desk_election.folder).balance(draft),
            "body_rules": body_rules(draft),
            "both": _double_candidates(draft),
        }
        if contest_summary.is_summarised(status):
            summary["summary"] = contest_summary.summary_of(draft)
        else:
            summary["ballots"] = ballot_summary.summarise(draft, weighted_contests(voters))
            if not (voters and "electors" in left):  # or quorums would count a roll that is about to change
                summary["consequences"] = list(map(translated, desk_election.office.consequences()))
    return summary


def _double_candidates(draft: Draft) -> dict[str, str]:
    """Map each contest for substitutes to the names of its candidates who also stand for a seat as full member."""
    return {
        substitutes: ", ".join(candidates_in_both(draft.contest(full), draft.contest(substitutes)))
        for substitutes, full in draft.pairs.items()
    }
