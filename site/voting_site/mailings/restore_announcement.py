# SPDX-License-Identifier: GPL-3.0-or-later
"""Schedules the message that tells every voter that a restored vote has continued.

Spec: BAK-27
"""

from __future__ import annotations

from functools import cache
from pathlib import Path

from evote.frontend.files import last_continuation, read_restored
from voting_site.elections.registry import ELECTION_FAILURES, ServedElection, log_failure, served_elections
from voting_site.mailings import control
from voting_site.outbox.models import Mailing
from voting_site.votes import all_votes, using_vote


def announce_restores() -> None:
    """Schedule one mailing for each halt that was lifted. Only the process that sends may call this."""
    for vote in all_votes():  # finished ones too: past the closing time, the count can follow within seconds
        try:
            if any(map(_was_restored, vote.folders)):
                with using_vote(vote):
                    for served in served_elections():
                        _announce(served)
        except ELECTION_FAILURES as error:
            log_failure(vote, error)


@cache  # no site runs on a folder while it is restored
def _was_restored(folder: Path) -> bool:
    return read_restored(folder) is not None


def _announce(served: ServedElection) -> None:
    if served.is_purged or not (amendment := last_continuation(served.public)):
        return
    digest = amendment.digest().hex()
    if not control.vote_mailings(Mailing.Kind.RESTORE).filter(amendment=digest).exists():
        mailing = control.draft(Mailing.Kind.RESTORE)
        mailing.amendment, mailing.stage = digest, Mailing.Stage.SCHEDULED
        mailing.save()
