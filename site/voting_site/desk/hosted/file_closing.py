# SPDX-License-Identifier: GPL-3.0-or-later
"""Closes an election's file on the server, and finishes a closing that was interrupted (ARC-6)."""

from __future__ import annotations

from functools import partial
from typing import Final

from django.conf import settings
from django.utils import translation

from evote.frontend.files import remove_file
from evote.office.remote.file_closure import FileClosure
from voting_site.backup.replaced_site import verify_site_may_erase
from voting_site.backup_state import record_erasure
from voting_site.desk.archive import remove_archive
from voting_site.desk.election_folders import CLOSING_FILE, DeskElection, desk_file, read_json, write_json
from voting_site.desk.hosted import trustee_mail
from voting_site.desk.hosted.election import ACCOUNTS_FILE
from voting_site.desk.hosted.rehearsal import remove_server_rehearsal
from voting_site.desk.hosted.status import HostedStatus
from voting_site.desk.rehearsal import discard_rehearsal
from voting_site.desk.status import ElectionStatus
from voting_site.vote_removal import forget_voters

_KEPT: Final = tuple(
    f"desk/{name}" for name in ("notes.json", "trustee-mail.json", ACCOUNTS_FILE, CLOSING_FILE)
)


def close(status: ElectionStatus, closure: FileClosure, *, by: str) -> None:
    """Erase the voters' data if it is due, and ask the trustees to destroy their shares. No job may run meanwhile."""
    verify_site_may_erase()
    closure.close(by=by, keep=_KEPT, purge_elsewhere=partial(_purge_site, status, by))
    record_erasure()
    trustee_mail.notify(status, closure.awaited, "destroy", "destroy")
    abandon(status.desk_election)


def resume(desk_election: DeskElection) -> None:
    """Finish an interrupted closing in the name of the organiser who began it, unless there is a hold."""
    by, closure = read_json(desk_election.desk_path(CLOSING_FILE)), FileClosure.read(desk_election.exchange)
    if by and closure and not closure.hold:
        with translation.override(desk_election.notes.language or settings.LANGUAGE_CODE):
            close(HostedStatus(desk_election), closure, by=by)


def abandon(desk_election: DeskElection) -> None:
    """Keep the site from resuming a closing by itself."""
    remove_file(desk_election.desk_path(CLOSING_FILE))


def _purge_site(status: ElectionStatus, by: str) -> None:
    """Delete what the site holds about the voters, and the purge of the election's folder would not reach."""
    desk_election = status.desk_election
    write_json(desk_election.desk_path(CLOSING_FILE), by)
    remove_archive(desk_election)
    discard_rehearsal(desk_election)
    remove_server_rehearsal(desk_election)
    sealed = desk_election.office.election.id.hex()[:12]
    remove_file(desk_file(f"invited-{sealed}.json"))  # an earlier release wrote it
    if status.vote:
        forget_voters(status.vote, keep_officers=True)
