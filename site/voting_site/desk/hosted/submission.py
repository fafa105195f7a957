# SPDX-License-Identifier: GPL-3.0-or-later
"""What the server adds to an election's review, and the submission of the draft from it."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from django.http import HttpRequest
from django.utils.translation import gettext as _

from evote._core.manifest.regime import is_own_copy_advised
from evote.errors import StateError
from evote.office.remote.snapshot import Snapshot
from evote.web._hosting.screens.page_locale import language
from voting_site.desk.election_folders import LAPTOP, SERVER
from voting_site.desk.hosted import (
    contact_form,
    language_form,
    lots_form,
    simple_vote,
    voter_invitations,
)
from voting_site.desk.hosted.backup_warning import backup_warning
from voting_site.desk.hosted.election import HostedElection
from voting_site.desk.hosted.host_readiness import host_refusals
from voting_site.desk.hosted.opening_warning import opening_warning, opens_when_sealed
from voting_site.desk.prepare.review_page import review
from voting_site.desk.prepare.setup_step_decorator import setup_step
from voting_site.desk.roll import voter_import, voter_numbers
from voting_site.desk.status import ElectionStatus
from voting_site.form_validation import FormError, clean_line, parse_text
from voting_site.office import legal_facts_form

_MAX_VOTERS_SHOWN = 300


@setup_step
def review_page(request: HttpRequest, status: ElectionStatus, context: dict[str, Any]) -> bool:
    """Show the whole draft for a final review; return whether the organiser submitted it."""
    form, address = request.POST, contact_form.shown_address(request, status)
    context |= _review_context(status, form) | {
        "support_email": address,
        "asks_contact": "support_email" in form or not contact_form.is_usable(address),
    }
    if not status.is_test:
        context |= legal_facts_form.review_context(status.election, form)
    is_confirmed = review(request, status, context)
    if is_confirmed:
        if context["host_refusals"]:
            raise FormError(" ".join(context["host_refusals"]))
        contact_form.save(status, {"support_email": address})
        if not status.notes.invitation_language:
            language_form.save_defaults(status)
        if not status.is_test:
            legal_facts_form.require_facts(status.election, form)
        if context["opens_at_once"]:
            simple_vote.open_from_now(status.desk_election)
        # The review has just compared the roll with the table.
        _submit(status, form, None if context["no_account"] else [0, context["voters"]])
    return is_confirmed


def _review_context(status: ElectionStatus, form: Mapping[str, Any]) -> dict[str, Any]:
    desk_election, notes = status.desk_election, status.notes
    table = voter_import.imported_table(desk_election)
    table = table and voter_numbers.with_present_contacts(desk_election, table)
    is_simple = simple_vote.is_simple(desk_election)
    refusals = list(host_refusals(Snapshot(desk_election.folder, desk_election.office.clock())))
    return {
        "typed": form,
        "simple": is_simple,
        "opens_at_once": is_simple and notes.key_holder == SERVER,
        "sealing": desk_election.is_sealed and desk_election.office.election.id.hex(),
        "opening_warning": opening_warning(status),
        "opens_when_sealed": opens_when_sealed(status),
        "host_refusals": refusals,
        "backup_warning": "" if refusals else backup_warning(status),
        "server_held": notes.key_holder == SERVER,
        "is_own_copy_advised": is_own_copy_advised(status.election),
        "draws": [] if "ballots" in status.to_do else lots_form.order_to_draw(desk_election),
        "first": list(table.rows.values())[:_MAX_VOTERS_SHOWN] if table else [],
        "invites": voter_invitations.is_inviting(status),
        "needs_meeting": notes.key_holder != SERVER and not status.has_key and not status.progress.meeting,
    }


def _submit(status: ElectionStatus, form: Mapping[str, Any], without_account: list[int] | None) -> None:
    """Record the order of the lists and submit the draft for sealing."""
    desk_election, reason = status.desk_election, clean_line(form.get("reason", ""))
    reason = reason and parse_text(reason, "reason", missing="")
    lots_form.record(desk_election, lots_form.order_to_draw(desk_election), form)
    lots_form.apply_earlier_orders(desk_election)
    desk_election.update_notes(
        key_holder=status.notes.key_holder or LAPTOP,
        invites_voters=voter_invitations.is_inviting(status),
        language=language(),
    )
    try:
        HostedElection(desk_election).submit(reason, without_account)
    except StateError as error:
        if error.check == "ACT-1" and not reason and not desk_election.was_opened:
            raise FormError(_("Give a reason. It will be published."), "reason") from None
        raise
