# SPDX-License-Identifier: GPL-3.0-or-later
"""What the buttons of a hosted election's overview do, and when each is offered."""

from __future__ import annotations

import math
import time
from collections.abc import Callable, Mapping
from contextlib import suppress
from functools import partial
from typing import Any, Final

from django.utils.translation import gettext as _

from evote.errors import ParameterError
from evote.languages import display_zone
from evote.software import software
from evote.web._hosting.jobs.advance import advance_vote
from evote.web._hosting.jobs.job import BusyError
from evote.web._hosting.result_publishing import show_provisional_result, shows_provisional_result
from evote.web._hosting.screens.page_locale import language
from voting_site.desk.election_folders import LAPTOP, SERVER
from voting_site.desk.hosted import contact_form, language_form, lots_form, trustee_mail, voter_invitations
from voting_site.desk.hosted.election import INVITING_STAGES, HostedElection
from voting_site.desk.hosted.scheduler import retry_now
from voting_site.desk.hosted.status import SIGNING_MINUTES, is_checking
from voting_site.desk.hosted.steps import SiteSteps
from voting_site.desk.paper.entry import locked_entry
from voting_site.desk.prepare import paper_fields, timetable_form
from voting_site.desk.rendering import DISPLAYED_ERRORS
from voting_site.desk.status import ElectionStatus
from voting_site.form_validation import FormError, as_form_error, collect_errors, parse_text
from voting_site.mailings.control import repeat_invitations
from voting_site.outbox import status as outbox
from voting_site.votes import using_vote

Form = Mapping[str, Any]
_AFTER_ENDING: Final = {"link", "contact", "withdraw"}
_WHILE_CANCELLABLE: Final = {*_AFTER_ENDING, "remind", "cancel", "abandon"}
_AFTER_ANSWER: Final = {"extend", "close-early", "suspend", "resume", "software", "unfreeze", "hours"}
"""What is refused until a gap is answered."""
_AFTER_RESTORE: Final = {
    "read-only": {"contact"},
    "cancel-only": _WHILE_CANCELLABLE,
    "halted": {*_WHILE_CANCELLABLE, "continue", "extend", "suspend", "resume", "software", "languages"},
}


def offered_actions(status: ElectionStatus) -> set[str]:
    """Return the actions that make sense now. The overview shows only these, and a stale page can take no other."""
    desk_election, notes = status.desk_election, status.notes
    if desk_election.is_copy or notes.away or notes.rehearsal or desk_election.is_duplicate:
        return set()
    if not HostedElection(desk_election).is_managed:
        return set() if status.may_change or status.vote else {"put-online"}
    if desk_election.is_file_closed:  # a trustee may still need a link, to destroy their share
        return {"contact"} if notes.key_holder == SERVER else {"contact", "link"}
    progress = status.progress
    stage, has_trustees = progress.stage, notes.key_holder != SERVER
    is_before = not desk_election.was_opened
    has_bureau = has_trustees and "bureau" not in status.to_do
    has_begun = bool(progress.meeting or progress.frozen or status.has_key)
    terms = desk_election.office.election.in_force if stage == "voting" and not progress.act else None
    contests = {contest.id for contest in status.election.contests if contest.has_candidates}
    may_end = progress.can_end and not progress.remarks_closed
    confirms_paper = progress.server_held and progress.paper
    has_gap = any(alert.kind == "gap" for alert in progress.alerts)
    conditions = {
        "key-meeting": has_bureau and not has_begun,
        "new-key": has_bureau and is_before and bool(progress.meeting or status.has_key),
        "keep-key": progress.meeting and notes.may_keep_key,
        "link": has_bureau and has_begun,
        "remind": bool(set(awaited_trustees(status)) & notes.trustee_emails.keys()),
        "unfreeze": is_before and progress.frozen,
        "hours": is_before and progress.frozen,
        "replace": has_bureau and has_begun and is_before,
        "hold": is_before and progress.frozen and not progress.hold,
        "lift-hold": is_before and progress.hold,
        "languages": status.vote,
        "contact": status.vote,
        "invite": stage in INVITING_STAGES,
        "sealed-roll": has_trustees and is_before and stage in INVITING_STAGES,
        "answer-gap": has_gap,
        "extend": terms and time.time() < terms.timetable.closes,
        "continue": progress.restriction == "halted" and not progress.act,
        "suspend": terms and contests - terms.suspended,
        "resume": terms and terms.suspended,
        "software": stage in (*INVITING_STAGES, "closing", "paper", "decryption")
        and not progress.act.startswith("amend-")
        and desk_election.office.election.in_force.software != software(),
        "withdraw": progress.act.startswith("amend-"),
        "lots": stage == "tie",
        "correct-lots": (status.may_change or (stage == "minutes" and has_trustees))
        and lots_form.correctable(desk_election),
        "end": may_end and not confirms_paper,
        "confirm": may_end and confirms_paper,
        "close-early": terms and progress.can_close_early,
        "cancel": progress.can_cancel and not progress.act.startswith("amend-"),
        # A server-held key signs a cancellation at once, unless the server has lost it.
        "abandon": progress.can_abandon and (has_trustees or progress.alerts or not progress.can_cancel),
        "provisional": stage == "minutes"
        and has_trustees
        and not (progress.can_end or shows_provisional_result(desk_election.folder)),
    }
    offered = {action for action, holds in conditions.items() if holds}
    offered -= _AFTER_ANSWER if has_gap else set()
    offered &= _AFTER_RESTORE.get(progress.restriction, offered)
    return offered & _AFTER_ENDING if status.ending else offered


def awaited_trustees(status: ElectionStatus) -> list[str]:
    """Return the ids of those who are awaited, but for a chair who has signed the minutes and may only end the log."""
    progress = status.progress
    if status.ending or status.desk_election.is_file_closed or (is_checking(progress) and not progress.act):
        return []
    return [trustee for trustee in progress.awaited if not (progress.can_end and trustee in progress.signers)]


def out_of_date() -> FormError:
    """Return the error for a button that was pressed on a page which no longer shows the present state."""
    return FormError(_("This is no longer possible. See below where the election stands."))


def parse_reason(form: Form, action: str) -> str:
    """Return the reason that was typed for an action."""
    field_id = f"{action}-reason"
    return parse_text(form.get(field_id, ""), field_id, missing=_("Give a reason. It will be published."))


def _retry(status: ElectionStatus, form: Form) -> None:
    outbox.resume_all()
    if HostedElection(status.desk_election).is_managed:
        retry_now(status.desk_election)


def _put_online(status: ElectionStatus, form: Form) -> None:
    """Take over an election that an earlier release received, or that commands sealed."""
    holder = SERVER if status.election.policy.is_server_held else LAPTOP
    status.desk_election.update_notes(key_holder=holder, language=language())
    with suppress(BusyError):  # the scheduler is already at it
        advance_vote(SiteSteps(status.desk_election))


def _open_key_meeting(status: ElectionStatus, form: Form) -> None:
    status.desk_election.update_notes(language=language())
    HostedElection(status.desk_election).open_key_meeting()


def _replace_key(status: ElectionStatus, form: Form) -> None:
    if not status.progress.meeting:
        status.desk_election.update_notes(may_keep_key=True)
    HostedElection(status.desk_election).open_key_meeting(again=True)


def _send_link(status: ElectionStatus, form: Form) -> None:
    if form.get("trustee") not in status.notes.trustee_emails:
        raise FormError(_("This trustee has no email address."))
    trustee_mail.forget_link(status.desk_election, form["trustee"])
    trustee_mail.send_due_links(status)


def _invite(status: ElectionStatus, form: Form) -> None:
    """Send the invitations that are due, and on request those that were not confirmed; or stop sending."""
    if not status.vote:
        raise out_of_date()
    voter_invitations.set_inviting(status.vote, wanted="stop" not in form)
    if "repeat" in form:
        with using_vote(status.vote):
            repeat_invitations()


def _extend(status: ElectionStatus, form: Form) -> None:
    office = status.desk_election.office
    old = office.election.timetable.closes
    closes, reason = collect_errors(
        partial(timetable_form.parse_time, form, "closes", display_zone(), old),
        partial(parse_reason, form, "extend"),
    )
    grace_ends = office.election.timetable.grace_ends + closes - old
    paper = paper_fields.postponed(office.election.in_force.paper, form, grace_ends)
    try:
        status.desk_election.exchange.extend_vote(closes, reason=reason, paper=paper)
    except ParameterError as error:
        if error.argument == "closes":
            raise FormError(str(as_form_error(error)), "closes_day") from None
        raise


def _close_early(status: ElectionStatus, form: Form) -> None:
    reason, closes = parse_reason(form, "close-early"), None
    if not status.progress.server_held:
        minutes = form.get("close-in", "")
        if minutes not in map(str, SIGNING_MINUTES):
            raise out_of_date()
        closes = (math.ceil(time.time() / 60) + int(minutes)) * 60
        if closes >= status.desk_election.office.election.timetable.closes:
            raise FormError(_("The vote closes by itself before then."), "close-in")
    office = status.desk_election.office
    before = office.election.timetable.closes
    try:
        status.desk_election.exchange.close_early(closes, reason=reason)
    except DISPLAYED_ERRORS as error:
        if office.election.timetable.closes == before and time.time() < before:
            raise FormError(_("The vote is still open.") + f" {as_form_error(error)}") from None
        raise


def _answer_gap(status: ElectionStatus, form: Form) -> None:
    if form.get("restored") not in ("yes", "no"):
        raise FormError(_("Say whether earlier data was put back."), "restored")
    reason, restored = parse_reason(form, "answer-gap"), form["restored"] == "yes"
    status.desk_election.exchange.continue_vote(reason=reason, restored=restored, gap=form.get("gap") or None)


def _cancel(status: ElectionStatus, form: Form) -> None:
    status.desk_election.exchange.cancel_vote(reason=parse_reason(form, "cancel"))


def _abandon(status: ElectionStatus, form: Form) -> None:
    status.desk_election.exchange.abandon_vote(reason=parse_reason(form, "abandon"))


def _suspend_or_resume(action: str, status: ElectionStatus, form: Form) -> None:
    """Take the action on the contest that was chosen, or on all to which it applies."""
    office, resumes = status.desk_election.office, action == "resume"
    suspended = office.election.in_force.suspended
    possible = [contest.id for contest in status.election.contests if (contest.id in suspended) == resumes]
    chosen = form.get(f"{action}-contest", "")
    if chosen and chosen not in possible:
        raise out_of_date()
    amend = office.resume if resumes else office.suspend
    amend(*([chosen] if chosen else possible), reason=parse_reason(form, action))


def _accept_software(status: ElectionStatus, form: Form) -> None:
    status.desk_election.exchange.accept_software(reason=parse_reason(form, "software"))


def _withdraw(status: ElectionStatus, form: Form) -> None:
    if form.get("act") != status.progress.act:
        raise out_of_date()
    status.desk_election.office.withdraw(status.progress.act)


def _record_lots(status: ElectionStatus, form: Form) -> None:
    lots_form.record(status.desk_election, lots_form.ties_to_draw(status.desk_election), form)


def _correct_lots(status: ElectionStatus, form: Form) -> None:
    desk_election = status.desk_election
    lots_form.correct(
        desk_election, lots_form.correctable(desk_election), form, parse_reason(form, "correct-lots")
    )
    if desk_election.was_opened:
        trustee_mail.notify(status, status.notes.trustee_emails, "minutes")


def _confirm_minutes(status: ElectionStatus, form: Form) -> None:
    """Let the server sign the minutes, unless the paper count has changed since the organiser read the result."""
    with locked_entry(status) as entry:
        if form.get("figures") != entry.act_revision:
            raise out_of_date()
        if entry.has_unsent_changes:
            raise FormError(_("First finish or discard your changes to the paper count."))
        status.desk_election.exchange.end_log()


ACTIONS: Final[dict[str, Callable[[ElectionStatus, Form], object]]] = {
    "put-online": _put_online,
    "key-meeting": _open_key_meeting,
    "new-key": _replace_key,
    "keep-key": lambda status, _form: status.desk_election.exchange.cancel_key_meeting(),
    "link": _send_link,
    "remind": lambda status, _form: trustee_mail.notify(status, awaited_trustees(status), "reminder"),
    "unfreeze": lambda status, _form: status.desk_election.exchange.unfreeze(),
    "hours": lambda status, _form: status.desk_election.exchange.unfreeze(),
    "retry": _retry,
    "hold": lambda status, _form: status.desk_election.exchange.hold(True),
    "lift-hold": lambda status, _form: status.desk_election.exchange.hold(False),
    "contact": contact_form.save,
    "languages": language_form.save,
    "invite": _invite,
    "continue": lambda status, _form: status.desk_election.exchange.continue_vote(),
    "answer-gap": _answer_gap,
    "extend": _extend,
    "close-early": _close_early,
    "cancel": _cancel,
    "abandon": _abandon,
    "provisional": lambda status, _form: show_provisional_result(status.desk_election.folder),
    "suspend": partial(_suspend_or_resume, "suspend"),
    "resume": partial(_suspend_or_resume, "resume"),
    "software": _accept_software,
    "withdraw": _withdraw,
    "lots": _record_lots,
    "correct-lots": _correct_lots,
    "confirm": _confirm_minutes,
    "end": lambda status, _form: status.desk_election.exchange.end_log(),
}
NEXT_PAGES: Final = {"unfreeze": "review", "hours": "hours"}
"""Where an action leads, if not back to the overview."""
