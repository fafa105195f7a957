# SPDX-License-Identifier: GPL-3.0-or-later
"""The sealed choices that are asked with the key: checking period, sign-in, small counts, audit and order of names."""

from __future__ import annotations

from collections.abc import Mapping
from functools import partial
from typing import Any, Final

from django.utils.translation import gettext as _

from evote import Office
from evote.manifest import Draft
from voting_site.desk.election_folders import DeskElection
from voting_site.desk.prepare import small_counts, timetable_form
from voting_site.desk.status import ElectionStatus
from voting_site.form_validation import FormError, collect_errors

_AUDIT: Final = "ballot_audit"


def saved_fields(status: ElectionStatus) -> dict[str, str]:
    """Return the form's values for the stored draft. A question that awaits its answer has none."""
    draft = status.desk_election.office.draft
    fields = {
        "checking": str(draft.checking_minutes or ""),
        "sign_in": draft.sign_in or "",
        "shuffled_names": "on" if draft.shuffled_names else "",
        small_counts.FIELD: small_counts.saved_answer(status.desk_election, draft),
    }
    if not (_must_decide_on_audit(draft) and status.desk_election.holds_samples("bureau")):
        fields[_AUDIT] = "off" if draft.ballot_audit is False else "on"
    return fields


def page_context(status: ElectionStatus, form: Mapping[str, Any]) -> dict[str, Any]:
    """Return what `voter-options.html` shows."""
    draft = status.desk_election.office.draft
    return small_counts.page_context(draft, Office(status.desk_election.folder).voters()) | {
        "options": form or saved_fields(status),
        "periods": timetable_form.checking_choices(draft),
        "permits_link": draft.permits("sign_in"),
        "permits_shuffling": draft.permits("shuffled_names"),
        "asks_audit": _must_decide_on_audit(draft),
    }


def _must_decide_on_audit(draft: Draft) -> bool:
    """The civil service is asked in the open. Elsewhere the audit is off unless chosen."""
    return draft.regime == "fr-civil-service"


def with_options(status: ElectionStatus, draft: Draft, form: Mapping[str, Any]) -> Draft:
    """Return the draft, which has its new key policy already, with the form's choices; or raise a FormError."""
    if form.get("sign_in") == "link" and not draft.permits("sign_in"):
        raise FormError(
            _("In a works council or civil service election, a link alone cannot sign a voter in.")
        )
    changed = small_counts.with_answer(timetable_form.with_checking(draft, form), form).replace(
        sign_in="link" if form.get("sign_in") == "link" else None,
        ballot_audit=None if form.get(_AUDIT) == "on" else False,
        shuffled_names=True if form.get("shuffled_names") else None,
    )
    changed = permitted(changed)
    if form.get(small_counts.FIELD) == small_counts.WITHHOLD and "electors" not in status.to_do:
        small_counts.verify_possible(status.desk_election.office.review(changed))
    return changed


def save(desk_election: DeskElection, draft: Draft, form: Mapping[str, Any]) -> None:
    """Store the draft that `with_options` made from this form."""
    if draft != desk_election.office.draft:
        desk_election.office.revise(draft)
    small_counts.note_answer(desk_election, draft, form)


def verify_answered(status: ElectionStatus, form: Mapping[str, Any]) -> None:
    """Raise a FormError for the questions that have no default, if the form leaves them open."""
    draft = status.desk_election.office.draft
    collect_errors(
        partial(small_counts.verify_answered, status.desk_election, draft, form),
        partial(_verify_audit_answered, draft, form),
    )


def _verify_audit_answered(draft: Draft, form: Mapping[str, Any]) -> None:
    if _must_decide_on_audit(draft) and form.get(_AUDIT) not in ("on", "off"):
        raise FormError(_("Choose whether voters are offered the ballot audit."), _AUDIT)


def permitted(draft: Draft) -> Draft:
    """Return the draft without the options that its present ballots or key rule out, which no page then shows."""
    if draft.checking_minutes and not draft.permits("checking_minutes"):
        draft = draft.replace(checking_minutes=None)
    if draft.sign_in and not draft.permits("sign_in"):
        draft = draft.replace(sign_in=None)
    if draft.shuffled_names and not draft.permits("shuffled_names"):
        draft = draft.replace(shuffled_names=None)
    return draft
