# SPDX-License-Identifier: GPL-3.0-or-later
"""Schedules a mailing for each of the library's announcements to all voters.

Spec: BAK-27, SRV-38
"""

from __future__ import annotations

from functools import cache
from pathlib import Path

from evote.storage.election.restore_marker import read_restored
from evote.web._hosting.announcements import Announcement, announcements
from evote.web._hosting.screens.time_formatting import from_timestamp
from evote.web._hosting.served_election import ELECTION_FAILURES
from voting_site.elections.registry import log_failure, served_elections
from voting_site.mailings import control
from voting_site.outbox.models import Mailing
from voting_site.votes import all_votes, using_vote


def announce_decisions() -> None:
    """Schedule the mailing about the current vote's early closing, or its end without a result, unless there is one."""
    for news in _announcements():
        if news.kind == "early-closing":
            proposed = from_timestamp(news.proposed)
            if not control.vote_mailings(Mailing.Kind.CLOSING).filter(start__gte=proposed).exists():
                mailing = control.draft(Mailing.Kind.CLOSING)
                mailing.start = max(mailing.start, proposed)  # a clock that was set back must not repeat it
                control.schedule(mailing, since=proposed)
        elif news.kind != "loss" and not control.vote_mailings(Mailing.Kind.NO_RESULT).exists():
            control.schedule(control.draft(Mailing.Kind.NO_RESULT))


def announce_restores() -> None:
    """Schedule one mailing for each lifted halt, and each loss without a halt. Only the sending process may call it."""
    for vote in all_votes():  # finished ones too: past the closing time, the count can follow within seconds
        try:
            if any(map(_was_restored, vote.folders)):
                with using_vote(vote):
                    _announce_losses()
        except ELECTION_FAILURES as error:
            log_failure(vote, error)


@cache  # no site runs on a folder while it is restored, and a loss is acted on before a term's workers serve
def _was_restored(folder: Path) -> bool:
    return read_restored(folder) is not None


def _announce_losses() -> None:
    mailings = control.vote_mailings(Mailing.Kind.RESTORE)
    for news in _announcements():
        if news.kind == "loss" and not mailings.filter(amendment=news.occasion).exists():
            mailing = control.draft(Mailing.Kind.RESTORE)
            mailing.amendment, mailing.stage = news.occasion, Mailing.Stage.SCHEDULED
            mailing.save()


def _announcements() -> list[Announcement]:
    return [news for served in served_elections() for news in announcements(served)]
