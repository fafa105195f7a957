# SPDX-License-Identifier: GPL-3.0-or-later
"""Takes a vote offline, and deletes what the site's database holds about it."""

from __future__ import annotations

from django.contrib.auth import SESSION_KEY
from django.contrib.sessions.models import Session
from django.db import transaction

from voting_site.accounts.voter_usernames import voter_users
from voting_site.models import AttendanceLookup, HelpDeskAction, IntegrityReport
from voting_site.votes import Vote, stop_serving, using_vote


def take_offline(vote: Vote) -> None:
    """Stop serving a vote that the desk put online, and delete its accounts and logs. Its election folder stays."""
    stop_serving(vote)
    delete_vote_data(vote)


def delete_vote_data(vote: Vote) -> None:
    """Delete a vote's accounts with their passkeys, sign-in codes and sessions, and the logs of its office."""
    with using_vote(vote), transaction.atomic():
        HelpDeskAction.objects.filter(account__vote=vote.key).delete()
        AttendanceLookup.objects.filter(vote=vote.key).delete()
        IntegrityReport.objects.filter(vote=vote.key).delete()
        users = set(map(str, voter_users().values_list("pk", flat=True)))
        for session in Session.objects.all():  # few: they expire within minutes
            if session.get_decoded().get(SESSION_KEY) in users:
                session.delete()
        voter_users().delete()
