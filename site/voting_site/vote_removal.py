# SPDX-License-Identifier: GPL-3.0-or-later
"""Takes a vote offline, and deletes what the site's database holds about it."""

from __future__ import annotations

from django.contrib.auth import SESSION_KEY
from django.contrib.sessions.models import Session
from django.db import connection, transaction

from voting_site.accounts.models import Account, RateLimitCounter, SignInCode
from voting_site.accounts.voter_usernames import voter_users
from voting_site.backup_state import record_erasure
from voting_site.models import AttendanceLookup, HelpDeskAction, IntegrityReport
from voting_site.outbox.models import CodeReports, Mailing, Message, Priority
from voting_site.votes import Vote, stop_serving, using_vote


def take_offline(vote: Vote) -> None:
    """Stop serving a vote that the desk put online, and delete its accounts and logs. Its election folder stays."""
    stop_serving(vote)
    delete_vote_data(vote)


def forget_voters(vote: Vote, *, keep_officers: bool = False) -> bool:
    """Delete a vote's data, then vacuum the database so that nothing remains in its free pages.

    Return whether the site has no voter left. `keep_officers` spares the sessions of officers even then.
    """
    with transaction.atomic():
        delete_vote_data(vote)
        if is_last := not Account.objects.exists():  # these rows do not say which vote they belong to
            SignInCode.objects.all().delete()
            RateLimitCounter.objects.all().delete()
            for session in Session.objects.all():
                if not (keep_officers and SESSION_KEY in session.get_decoded()):
                    session.delete()
    with connection.cursor() as cursor:
        cursor.execute("VACUUM FULL" if connection.vendor == "postgresql" else "VACUUM")
        if connection.vendor == "sqlite":
            cursor.execute("PRAGMA wal_checkpoint(TRUNCATE)")
    record_erasure()
    return is_last


def delete_vote_data(vote: Vote) -> None:
    """Delete a vote's accounts with their passkeys, sign-in codes, sessions and messages, and its office's logs."""
    with using_vote(vote), transaction.atomic():
        for model in (HelpDeskAction, AttendanceLookup, IntegrityReport, Mailing, CodeReports):
            model.objects.filter(vote=vote.key).delete()
        Message.objects.filter(vote=vote.key).exclude(priority=Priority.BUREAU).delete()
        users = set(map(str, voter_users().values_list("pk", flat=True)))
        for session in Session.objects.all():  # few: they expire within minutes
            if session.get_decoded().get(SESSION_KEY) in users:
                session.delete()
        voter_users().delete()
