# SPDX-License-Identifier: GPL-3.0-or-later
"""Schedules the message that tells every voter that ballots may have been lost.

Spec: BAK-27, SRV-38
"""

from __future__ import annotations

from functools import cache
from pathlib import Path

from evote.frontend.files import last_continuation, read_restored
from evote.web._hosting.served_election import ELECTION_FAILURES
from voting_site.elections.registry import SiteElection, log_failure, served_elections
from voting_site.mailings import control
from voting_site.outbox.models import Mailing
from voting_site.votes import all_votes, using_vote


def announce_restores() -> None:
    """Schedule one mailing for each lifted halt, and each loss without a halt. Only the sending process may call it."""
    for vote in all_votes():  # finished ones too: past the closing time, the count can follow within seconds
        try:
            if any(map(_was_restored, vote.folders)):
                with using_vote(vote):
                    for served in served_elections():
                        _announce(served)
        except ELECTION_FAILURES as error:
            log_failure(vote, error)


@cache  # no site runs on a folder while it is restored, and a loss is acted on before a term's workers serve
def _was_restored(folder: Path) -> bool:
    return read_restored(folder) is not None


def _occasion(served: SiteElection) -> str:
    """Return a digest of what voters must be told of, or "" if there is nothing."""
    restored = read_restored(served.folder)
    if restored and restored.cause and restored.outcome != "halted":
        return restored.digest().hex()
    amendment = last_continuation(served.public)
    return amendment.digest().hex() if amendment else ""


def _announce(served: SiteElection) -> None:
    if served.is_purged or not (digest := _occasion(served)):
        return
    if not control.vote_mailings(Mailing.Kind.RESTORE).filter(amendment=digest).exists():
        mailing = control.draft(Mailing.Kind.RESTORE)
        mailing.amendment, mailing.stage = digest, Mailing.Stage.SCHEDULED
        mailing.save()
