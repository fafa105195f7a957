# SPDX-License-Identifier: GPL-3.0-or-later
"""Takes a vote offline, and deletes what the site's database holds about it."""

from __future__ import annotations

import secrets
from collections.abc import Callable, Container
from typing import Final

from django.contrib.auth import SESSION_KEY
from django.contrib.sessions.models import Session
from django.db import connection, transaction

from voting_site.accounts.models import Account, RateLimitCounter, SignInCode
from voting_site.accounts.session_rows import decode_session
from voting_site.accounts.voter_usernames import voter_users
from voting_site.backup_state import record_erasure
from voting_site.batches import Progress, delete_in_batches, in_batches, pause_for_writers, rows_in_batches
from voting_site.models import AttendanceLookup, HelpDeskAction, IntegrityReport, UnfinishedWork
from voting_site.outbox.models import CodeReports, Mailing, Message, Priority
from voting_site.sqlite_checkpoints import empty_log
from voting_site.unfinished_work import unfinished_work
from voting_site.votes import Vote, stop_serving, using_vote, vote_with_key

_CHECKPOINT_ATTEMPTS: Final = 500
"""About a minute's worth."""


def take_offline(vote: Vote) -> None:
    """Stop serving a vote that the desk put online, and delete its accounts and logs. Its election folder stays."""
    _mark(vote, UnfinishedWork.Kind.REMOVAL)  # first: afterwards nothing else knows the vote's key
    stop_serving(vote)
    _delete_vote_data(vote)
    UnfinishedWork.objects.filter(vote=vote.key).delete()


def finish_removals() -> None:
    """Finish every `take_offline` that was interrupted."""
    for key in list(
        UnfinishedWork.objects.filter(kind=UnfinishedWork.Kind.REMOVAL).values_list("vote", flat=True)
    ):
        if (vote := vote_with_key(key)) and vote.desk_id:
            stop_serving(vote)
        _delete_vote_data(Vote(key=key))
        record_erasure()
        UnfinishedWork.objects.filter(vote=key).delete()


def forget_voters(vote: Vote, *, keep_officers: bool = False, progress: Progress | None = None) -> bool:
    """Delete a vote's data, then vacuum the database so that nothing remains in its free pages.

    Until then the vote has `unfinished_work`; after an interruption, the same call does the rest. Return whether the
    site has no voter left. `keep_officers` spares the sessions of officers even then.
    """
    _mark(vote, UnfinishedWork.Kind.ERASURE)
    _delete_vote_data(vote, progress)
    if is_last := not Account.objects.exists():  # these rows do not say which vote they belong to
        delete_in_batches(SignInCode.objects.all())
        delete_in_batches(RateLimitCounter.objects.all())
        _delete_sessions(lambda user: not (keep_officers and user))
    _vacuum()
    record_erasure()
    UnfinishedWork.objects.filter(vote=vote.key).delete()
    return is_last


def _mark(vote: Vote, kind: UnfinishedWork.Kind) -> None:
    """Mark the vote as half erased. That also stops its mailings, and an import that is under way."""
    with using_vote(vote):
        before, left = unfinished_work(), voter_users().count()
    done = before.done if before and before.kind == kind else 0
    UnfinishedWork(
        vote=vote.key, kind=kind, revision=secrets.token_hex(8), done=done, total=done + left
    ).save()


def _delete_vote_data(vote: Vote, progress: Progress | None = None) -> None:
    """Delete a vote's accounts with their passkeys, sign-in codes, sessions and messages, and its office's logs."""
    with using_vote(vote):
        keys = set(map(str, voter_users().values_list("pk", flat=True)))
        _delete_traces(vote, keys)
        for users in rows_in_batches(voter_users()):
            with transaction.atomic():
                # One that was made meanwhile would protect its account.
                HelpDeskAction.objects.filter(account__user__in=users).delete()
                deleted = users.delete()[1].get("auth.User", 0)
                if work := unfinished_work():
                    work.done = min(work.done + deleted, work.total)
                    UnfinishedWork.objects.filter(vote=vote.key).update(done=work.done)
            if progress and work:
                progress(work.done, work.total)
        _delete_traces(vote, keys)  # what voters and officers have caused meanwhile


def _delete_traces(vote: Vote, users: Container[str]) -> None:
    """Delete a vote's messages and logs, and the sessions of the users with these primary keys."""
    # Before the mailings, each of which would take all its messages along in one transaction.
    delete_in_batches(Message.objects.filter(vote=vote.key).exclude(priority=Priority.BUREAU))
    _delete_sessions(lambda user: user in users)
    for model in (HelpDeskAction, AttendanceLookup, IntegrityReport, Mailing, CodeReports):
        delete_in_batches(model.objects.filter(vote=vote.key))


def _delete_sessions(is_erased: Callable[[str], bool]) -> None:
    """Delete sessions by their user's primary key, which is "" if nobody is signed in."""
    rows = Session.objects.values_list("pk", "session_data")  # few: they expire within minutes
    erased = [key for key, data in rows if is_erased(decode_session(data).get(SESSION_KEY, ""))]
    for keys in in_batches(erased):
        Session.objects.filter(pk__in=keys).delete()


def _vacuum() -> None:
    """Rewrite the database. This cannot be divided, and takes as long as copying what the other votes have in it."""
    pause_for_writers()
    with connection.cursor() as cursor:
        cursor.execute("VACUUM FULL" if connection.vendor == "postgresql" else "VACUUM")
    for _ in range(_CHECKPOINT_ATTEMPTS):
        pause_for_writers()
        if empty_log():
            return
