# SPDX-License-Identifier: GPL-3.0-or-later
"""The overview of an election on the server: where it stands, who is awaited, and the organiser's buttons."""

from __future__ import annotations

import time
from contextlib import suppress
from dataclasses import dataclass
from typing import Any, Final

from django.http import HttpRequest, HttpResponse
from django.shortcuts import redirect
from django.utils.translation import gettext as _
from django.views.decorators.http import require_GET, require_POST

from evote._core.encoding.csv_writing import write_table
from evote.box import BallotBox
from evote.office import Exchange
from evote.web._hosting.contest_titles import titles_of
from evote.web._hosting.contest_turnout import closing_warnings
from evote.web._hosting.result_publishing import is_published
from evote.web._hosting.screens.number_formatting import grouped_hex
from evote.web._hosting.screens.suspended_contests import suspension_reasons
from voting_site.accounts.models import active_accounts
from voting_site.accounts.signed_in_voters import signed_in_voters
from voting_site.accounts.voter_usernames import voter_id
from voting_site.desk import encrypted_election_transfer, second_round, views
from voting_site.desk.election_folders import TRUSTEES
from voting_site.desk.hosted import contact_form, language_form, lots_form, trustee_mail, voter_invitations
from voting_site.desk.hosted.actions import (
    ACTIONS,
    NEXT_PAGES,
    awaited_trustees,
    offered_actions,
    out_of_date,
)
from voting_site.desk.hosted.alerts import alerts_of
from voting_site.desk.hosted.amendment_text import describe_pending_amendment
from voting_site.desk.hosted.close_file import closure_of
from voting_site.desk.hosted.election import HostedElection
from voting_site.desk.hosted.scheduler import last_change
from voting_site.desk.hosted.status import SIGNING_MINUTES, HostedStatus
from voting_site.desk.paper.entry import PaperEntry
from voting_site.desk.prepare import paper_fields, timetable_form
from voting_site.desk.prepare.key_policy_form import quorum_in_words, role_in_policy
from voting_site.desk.prepare.optimistic_locking import digest_of
from voting_site.desk.rendering import DISPLAYED_ERRORS, election_view, render_page
from voting_site.desk.roll import voter_import
from voting_site.desk.status import ElectionStatus
from voting_site.desk.turnout import turnout
from voting_site.form_validation import FormError, as_form_error
from voting_site.models import HelpDeskAction
from voting_site.office.voter_page import log_action
from voting_site.outbox import status as outbox
from voting_site.serving.downloads import download
from voting_site.sign_in.codes import letter_password
from voting_site.support import support_for
from voting_site.unfinished_work import unfinished_notice
from voting_site.votes import using_vote

_TURNOUT_SECONDS: Final = 20
"""How often an open page asks for the turnout, which no file's date reveals."""


@dataclass(frozen=True)
class TrusteeRow:
    """One trustee as the overview shows them; `state` is "awaited", "signed", "decrypted" or empty."""

    id: str
    name: str
    role: str
    address: str
    state: str
    contact: trustee_mail.Contact
    remarks: str


@require_GET
@election_view
def overview(request: HttpRequest, status: ElectionStatus) -> HttpResponse:
    """Show where an election stands, with the buttons that apply."""
    if status.desk_election.is_copy:
        return render_page(request, "error", 409, form_error=status.next.text)
    return _render(request, status)


@require_GET
@election_view
def revision(request: HttpRequest, status: ElectionStatus) -> HttpResponse:
    """Return a short text that changes whenever the overview would; the open page polls it."""
    return HttpResponse(_revision(status), content_type="text/plain")


def _revision(status: ElectionStatus) -> str:
    desk_election = status.desk_election
    period = time.time() // _TURNOUT_SECONDS if status.progress.stage == "voting" else 0
    published = is_published(desk_election.folder)
    contacts = trustee_mail.contacts(desk_election).values()
    messages = (
        [(contact.link_state, contact.notice_state) for contact in contacts],
        status.vote and voter_invitations.last_change(status.vote),
        list(outbox.problems()),
    )
    return digest_of((last_change(desk_election), published, period, messages))


def _render(request: HttpRequest, status: ElectionStatus, **more: Any) -> HttpResponse:
    desk_election, notes = status.desk_election, status.notes
    context: dict[str, Any] = {"revision": _revision(status)}  # first, so that no later change goes unnoticed
    status = HostedStatus(desk_election)
    progress, offered = status.progress, offered_actions(status)
    context |= views.results_context(desk_election) | {
        "offered": offered,
        "closure": closure_of(status),
        "typed": request.POST,
        "paper": progress.paper and PaperEntry.of(status),
        "signing_minutes": SIGNING_MINUTES,
        "server_held": status.election.policy.is_server_held,
        "alerts": list(alerts_of(status, offered)),
        "problems": list(outbox.problems()),
        "unfinished": status.vote and unfinished_notice(status.vote),
        "amendment": describe_pending_amendment(status),
        "awaited": [person.name for person in progress.participants if person.id in awaited_trustees(status)],
    }
    if notes.away:
        context["password"] = encrypted_election_transfer.password_of(desk_election)
    elif desk_election.was_opened and not status.ending and "results" not in context:
        with suppress(*DISPLAYED_ERRORS):  # a vote whose database is lost must still be cancellable
            context["turnout"] = turnout(desk_election)
    if offered & {"end", "confirm", "provisional"}:
        context["results"] = views.contest_results(desk_election)
        context["unsigned"] = [
            member.name
            for _group, member in status.election.policy.members
            if member.id not in progress.signers
        ]
    if "documents" in context and status.vote:
        context["offers_announcement"] = not voter_invitations.are_results_announced(status.vote)
    if status.stage.is_sealed and not notes.away:
        context["election_id"] = grouped_hex(desk_election.office.election.id)
    if "link" in offered:
        station = trustee_mail.contacts(desk_election).get(Exchange.STATION)
        context |= {
            "trustees": _trustee_rows(status),
            "quorum": quorum_in_words(status.election.policy),
            "station": notes.key_holder != TRUSTEES and Exchange.STATION,
            "station_has_link": station and station.link,
        }
    # Totals of half a roll would mislead.
    if "invite" in offered and status.vote and not context["unfinished"]:
        context |= voter_invitations.summary(status.vote)
    if status.vote and not notes.away:
        with suppress(*DISPLAYED_ERRORS):  # as for the turnout
            context["mailings"] = voter_invitations.other_mailings(status.vote)
    if "languages" in offered:
        context |= language_form.page_context(status, request.POST)
    if "contact" in offered:
        context["support_email"] = contact_form.shown_address(request, status)
        context["lacks_contact"] = progress.stage != "ended" and not support_for(status.vote)
    if "close-early" in offered:
        context["closing_warnings"] = closing_warnings(status.election, context.get("turnout", ()))
    if "close-early" in offered and status.vote:
        with using_vote(status.vote):  # with those who have voted, so that the number tells nothing of that
            context["signed_in"] = len(signed_in_voters(until=time.time()))
    if "lots" in offered:
        context["draws"] = lots_form.ties_to_draw(desk_election)
        context["provisional"] = lots_form.provisional_results(desk_election)
    if "correct-lots" in offered:
        context["recorded_draws"] = lots_form.correctable(desk_election)
    if progress.stage == "voting":
        context |= _voting_context(status)
        context |= {} if status.ending else _folding(status, context, more.get("failed_action"))
    return render_page(request, "hosted-election", status=status, **context, **more)


def _folding(status: ElectionStatus, context: dict[str, Any], failed_action: str | None) -> dict[str, bool]:
    """Return what an open vote's page folds away, which is never something that needs the organiser."""
    needs_action = (
        status.progress.restriction
        or context["offered"] & {"resume", "software"}
        or context.get("lacks_contact")
        or failed_action not in (None, "close-early")
    )
    has_lost_mail = any(
        {row.contact.link_state, row.contact.notice_state} & {"failed", "bounced", "unknown"}
        for row in context.get("trustees", ())
    )
    return {
        "is_open": True,
        "folds_actions": not needs_action,
        "folds_trustees": not (context["awaited"] or has_lost_mail),
    }


def _trustee_rows(status: ElectionStatus) -> list[TrusteeRow]:
    progress, contacts = status.progress, trustee_mail.contacts(status.desk_election)
    states = (
        dict.fromkeys(progress.decrypted if progress.stage == "decryption" else (), "decrypted")
        | dict.fromkeys(awaited_trustees(status), "awaited")
        | dict.fromkeys(progress.signers, "signed")
    )
    return [
        TrusteeRow(
            member.id,
            member.name,
            role_in_policy(status.election.policy, member),
            status.notes.trustee_emails.get(member.id, ""),
            states.get(member.id, ""),
            contacts.get(member.id, trustee_mail.Contact()),
            progress.remarks.get(member.id, ""),
        )
        for _group, member in status.election.policy.members
    ]


def _voting_context(status: ElectionStatus) -> dict[str, Any]:
    election = status.desk_election.office.election
    titles, suspended = titles_of(status.election), election.in_force.suspended
    contests = [
        (contest.id, titles[contest.id]) for contest in status.election.contests if contest.has_candidates
    ]
    return {
        "running": [contest for contest in contests if contest[0] not in suspended],
        "suspended": [contest for contest in contests if contest[0] in suspended],
        "suspensions": [
            (titles[contest], reason) for contest, reason in suspension_reasons(election).items()
        ],
        "paper_hours": paper_fields.to_fields(election.in_force.paper),
        "closing": timetable_form.fields_of("closes", election.timetable.closes),
    }


@election_view
def run_action(request: HttpRequest, status: ElectionStatus, action: str) -> HttpResponse:
    """Handle a button of the overview. On an error, show the overview again with what was typed."""
    if request.method != "POST":  # the language was changed on such a page
        return redirect(status.desk_election.url)
    try:
        if action not in ACTIONS.keys() & {"retry", *offered_actions(status)}:
            raise out_of_date()
        ACTIONS[action](status, request.POST)
    except DISPLAYED_ERRORS as error:
        return _render(request, status, form_error=as_form_error(error), failed_action=action)
    return redirect(status.desk_election.page(NEXT_PAGES.get(action, "election")))


@election_view
def show_link(request: HttpRequest, status: ElectionStatus) -> HttpResponse:
    """Make a new link for a trustee or for the laptop, and show it this once."""
    if request.method != "POST":
        return redirect(status.desk_election.url)
    names = {member.id: member.name for _group, member in status.election.policy.members}
    participant = request.POST.get("trustee", "")
    is_station = participant == Exchange.STATION and status.notes.key_holder != TRUSTEES
    if "link" not in offered_actions(status) or not (is_station or participant in names):
        raise FormError(_("This is no longer possible."))
    link = trustee_mail.show_link(status, participant)
    return render_page(request, "trustee-link", status=status, link=link, name=names.get(participant))


@require_GET
@election_view
def letters(request: HttpRequest, status: ElectionStatus) -> HttpResponse:
    """Download what the voters' letters need, as CSV: their secret IDs, and a password for those reached by letter."""
    if status.vote and (notice := unfinished_notice(status.vote)):
        raise FormError(notice)
    if status.vote and HostedElection(status.desk_election).has_accounts:  # which may have been corrected
        with using_vote(status.vote):
            rows = [
                (
                    voter_id(one.user),
                    one.user.last_name,
                    one.user.first_name,
                    one.identifier or "",
                    letter_password(one),
                )
                for one in active_accounts().order_by("pk")
            ]
            log_action(request, HelpDeskAction.Kind.EXPORTED, detail=str(len(rows)))
    else:
        rows = [
            (voter, fields["last_name"], fields["first_name"], fields["identifier"], "")
            for voter, fields in voter_import.accounts_of(status.desk_election).items()
        ]
    header = (_("Number"), _("Last name"), _("First name"), _("Voter ID"), _("Password"))
    return download(write_table([header, *rows], separator=";", mark=True), "identifiers.csv", "text/csv")


@require_POST
@election_view
def sealed_roll(request: HttpRequest, status: ElectionStatus) -> HttpResponse:
    """Download the sealed roll for the trustees to check (ATT-8); only before the opening, when nobody has voted."""
    if "sealed-roll" not in offered_actions(status):
        raise FormError(_("This is no longer possible."))
    with BallotBox.open(status.desk_election.folder) as box:
        data = box.export_attendance(
            actor="organiser", reason=_("For the trustees to check, before the opening.")
        )
    return download(data, "sealed-roll.csv", "text/csv")


@require_POST
@election_view
def begin_second_round(request: HttpRequest, status: ElectionStatus) -> HttpResponse:
    """Create the second round; with `meeting`, open its key meeting while the trustees are together (RMT-22)."""
    second = second_round.existing_or_new(request, status.desk_election)
    if second is None:
        return redirect(status.desk_election.url)
    if "meeting" in request.POST and "key-meeting" in offered_actions(HostedStatus(second)):
        HostedElection(second).open_key_meeting()
        return redirect(second.url)
    return redirect(second.page("ballots") if "ballots" in second.notes.to_do else second.url)
