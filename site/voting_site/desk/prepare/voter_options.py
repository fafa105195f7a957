# SPDX-License-Identifier: GPL-3.0-or-later
"""The review's two sealed choices about the voter's way: how they sign in, and whether they are offered an audit."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any, Final, Literal

from django.http import HttpRequest
from django.utils.translation import gettext as _

from evote.manifest import Draft
from voting_site.desk.election_folders import DeskElection
from voting_site.desk.prepare.optimistic_locking import verify_current
from voting_site.desk.status import ElectionStatus
from voting_site.form_validation import FormError

_AUDIT_CHOICES: Final[dict[str, Literal[False] | None]] = {"on": None, "off": False}


def chosen(draft: Draft, form: Mapping[str, Any]) -> Draft:
    """Return the draft with the form's choices. It loses a link that its present ballots no longer permit."""
    by_link = form.get("sign_in", draft.sign_in) == "link" and draft.permits("sign_in")
    audit = _AUDIT_CHOICES.get(form.get("ballot_audit", ""), draft.ballot_audit)
    if (by_link, audit) == (bool(draft.sign_in), draft.ballot_audit):
        return draft
    return draft.replace(sign_in="link" if by_link else None, ballot_audit=audit)


def is_audit_undecided(status: ElectionStatus, form: Mapping[str, Any]) -> bool:
    """Tell whether the organiser has yet to answer. A civil service template has no audit only until they do."""
    election = status.election
    is_default = election.regime == "fr-civil-service" and election.ballot_audit is False
    return is_default and "review" in status.notes.to_do and form.get("ballot_audit") not in _AUDIT_CHOICES


def verify_permitted(draft: Draft, form: Mapping[str, Any]) -> None:
    """Raise a FormError if the form asks for the link where the page does not offer it."""
    if form.get("sign_in") == "link" and not draft.permits("sign_in"):
        raise FormError(
            _("In a works council or civil service election, a link alone cannot sign a voter in.")
        )


def save_for_preview(request: HttpRequest, desk_election: DeskElection) -> None:
    """Save the choices before the election is submitted, so that a rehearsal has them."""
    draft = desk_election.office.draft
    if (changed := chosen(draft, request.POST)) != draft:
        verify_current(request, desk_election, "review")
        desk_election.office.revise(changed)
