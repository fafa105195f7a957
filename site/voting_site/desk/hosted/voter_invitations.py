# SPDX-License-Identifier: GPL-3.0-or-later
"""Connects an election on the desk with its vote's invitation and corrected accounts."""

from __future__ import annotations

import time
from typing import Any, Final

from django.conf import settings
from django.db import transaction
from django.db.models import Count
from django.utils import timezone

from voting_site.accounts.models import active_accounts
from voting_site.accounts.person_keys import key_of, roll_keys
from voting_site.accounts.voter_usernames import username_of
from voting_site.batches import in_batches, paced
from voting_site.desk import second_round
from voting_site.desk.election_folders import DeskElection, desk_file, read_json
from voting_site.desk.roll import voter_import
from voting_site.desk.roll.provider_warning import describe_unmatched
from voting_site.desk.status import ElectionStatus
from voting_site.mailings import control, reach, scheduling
from voting_site.mailings.progress import progress_of
from voting_site.mailings.summary import describe, latest_mailings
from voting_site.models import HelpDeskAction
from voting_site.office import corrections
from voting_site.outbox.models import EMAIL, Mailing, Message, Priority, State
from voting_site.sign_in.openid_matching import unmatched_accounts
from voting_site.unfinished_work import unfinished_notice
from voting_site.votes import Vote, using_vote, vote_of

_LONG_QUEUE: Final = 1000
_LONG_QUEUE_SECONDS: Final = 20


def prepare(desk_election: DeskElection) -> None:
    """Set up the current vote's invitation once a sealing's accounts are loaded. Safe to repeat."""
    table, notes = voter_import.imported_table(desk_election), desk_election.notes
    control.change_invitation(gives_number=bool(table and table.numbered))
    if control.invitation().language:  # it is set the first time
        return
    _note_earlier_invitations(desk_election)
    _carry_corrections(desk_election)
    with transaction.atomic():
        control.change_invitation(
            language=notes.invitation_language or notes.language or settings.LANGUAGE_CODE,
            subject=notes.invitation_subject,
            text=notes.invitation_text,
        )
        if notes.invites_voters:
            control.change_invitation(stage=Mailing.Stage.SCHEDULED)


def _note_earlier_invitations(desk_election: DeskElection) -> None:
    """Count as sent the invitations that an earlier release recorded in a file."""
    earlier = read_json(desk_file(f"invited-{desk_election.office.election.id.hex()[:12]}.json")) or {}
    sent = set(map(username_of, earlier.get("sent", ())))
    fields = {"channel": EMAIL, "priority": Priority.BULK, "state": State.SENT, "is_tracked": True}
    messages = [
        Message(vote=account.vote, account=account, provider=reach.provider_of(account), **fields)
        for account in (active_accounts().filter(invitation=None) if sent else ())
        if account.user.username in sent
    ]
    for batch in in_batches(messages):
        Message.objects.bulk_create(batch)


def _carry_corrections(desk_election: DeskElection) -> None:
    """Give a second round the first's corrections, wherever its table still has the value that was corrected."""
    first = second_round.other_round_of(desk_election) if desk_election.is_second_round else None
    if not (vote := first and vote_of(first.folder)):
        return
    with using_vote(vote):
        corrected = {key_of(account): account for account in active_accounts().exclude(imported={})}
    ids = {key: voter for voter, key in roll_keys().items()}
    for key, before in paced(corrected.items()):
        voter = ids.get(key, key)
        if account := active_accounts().filter(user__username=username_of(voter)).first():
            merged = corrections.with_corrections(corrections.as_imported(account), before)
            corrections.correct(account, {name: merged[name] for name in corrections.CORRECTABLE_FIELDS})


def is_inviting(status: ElectionStatus) -> bool:
    """Tell whether the site invites the election's voters, or will once it is online."""
    if not status.vote:
        is_new = not (status.desk_election.is_sealed or status.notes.holds_invitations)
        return status.notes.invites_voters or is_new
    with using_vote(status.vote):
        return control.invitation().stage != Mailing.Stage.STOPPED


def set_inviting(vote: Vote, *, wanted: bool) -> None:
    """Start or stop a vote's invitations. Those that are already scheduled keep their date."""
    with using_vote(vote):
        if not wanted:
            control.recall(control.invitation())
        elif control.invitation().stage == Mailing.Stage.STOPPED:
            control.change_invitation(stage=Mailing.Stage.SCHEDULED, start=timezone.now())
        else:
            control.invite_newcomers()


def summary(vote: Vote) -> dict[str, Any]:
    """Return what the election's overview says of the invitations."""
    with using_vote(vote):
        invitation = describe(control.invitation())
        return {
            "totals": reach.totals(),
            "counts": reach.channel_counts(),
            "unmatched": describe_unmatched(unmatched_accounts()),
            "untold": scheduling.untold_news(),
            "invitation": invitation,
            "is_inviting": invitation["progress"].is_pending,
        }


def other_mailings(vote: Vote) -> list[dict[str, Any]]:
    """Return what the election's overview says of its reminders and announcements."""
    with using_vote(vote):
        return [*map(describe, latest_mailings())]


def are_results_announced(vote: Vote) -> bool:
    """Tell whether a mailing has told the voters of the results, or is going to."""
    with using_vote(vote):
        return control.vote_mailings(Mailing.Kind.RESULTS).exclude(stage=Mailing.Stage.STOPPED).exists()


def last_change(vote: Vote) -> object:
    """Return a value that changes with the `summary`, and is cheap enough to ask for every few seconds.

    A long queue changes for hours without a pause, so it is followed by the clock and not message by message.
    """
    invitations = Message.objects.filter(vote=vote.key, account__isnull=False)
    is_long = Message.objects.filter(vote=vote.key, state=State.QUEUED)[_LONG_QUEUE:].exists()
    by_state = invitations.values_list("state").annotate(Count("pk")).order_by("state")
    with using_vote(vote):
        mailings = latest_mailings()
    return (
        time.time() // _LONG_QUEUE_SECONDS if is_long else (list(by_state), [*map(progress_of, mailings)]),
        list(Mailing.objects.filter(vote=vote.key).order_by("pk").values_list("stage", "start")),
        HelpDeskAction.objects.filter(vote=vote.key).count(),
        unfinished_notice(vote),
    )
