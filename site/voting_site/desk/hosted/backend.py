# SPDX-License-Identifier: GPL-3.0-or-later
"""The backend of the desk on a server."""

from __future__ import annotations

from collections.abc import Mapping
from pathlib import Path
from typing import Any

from django.conf import settings
from django.http import HttpRequest

from evote.office import Exchange
from evote.office.spare_erasure import detach_spare
from evote.web._hosting.opening import may_open
from voting_site import site_settings
from voting_site.backup.replaced_site import verify_site_may_erase
from voting_site.backup_state import record_erasure
from voting_site.desk.backend import DeskBackend
from voting_site.desk.election_folders import DeskElection
from voting_site.desk.encrypted_election_transfer import can_receive, discard
from voting_site.desk.hosted.status import HostedStatus
from voting_site.desk.rehearsal import discard_rehearsal
from voting_site.desk.roll.voter_import import accounts_in, imported_table
from voting_site.votes import Vote, using_vote, vote_of


class HostedBackend(DeskBackend):
    """The desk as a part of the voting site, with its settings, sessions and votes."""

    status, keeps_elections = HostedStatus, True

    def __init__(self) -> None:
        self.host = settings.HOST

    @property
    def zone(self) -> str:
        """The time zone that the site's settings name."""
        return site_settings.current().default_zone

    def page_context(self, request: HttpRequest) -> dict[str, Any]:
        """Return the pending notice and recovery codes, and whether the site has a page of settings."""
        from voting_site.office.organisers.recovery_codes import codes_to_show  # needs the database

        return {
            "local": False,
            "site_notice": request.session.pop("site_notice", ""),
            "recovery_codes": codes_to_show(request),
            "has_settings": bool(settings.SITE_SETTINGS_FILE),
            "can_receive": can_receive,
        }

    def organiser(self, form: Mapping[str, str]) -> str:
        """Return the configured name."""
        return site_settings.current().organiser

    def delete(self, desk_election: DeskElection) -> None:
        """Delete an election with its rehearsal, its address and its voters' accounts.

        The folder goes last, so that after a kill the election is still on the desk, and can be deleted again.
        """
        from voting_site.desk.hosted.rehearsal import remove_server_rehearsal  # these need the database
        from voting_site.desk.hosted.scheduler import jobs_paused
        from voting_site.vote_removal import take_offline

        verify_site_may_erase([desk_election.folder])
        discard_rehearsal(desk_election)
        remove_server_rehearsal(desk_election)
        with jobs_paused(desk_election):  # or the scheduler could put it online again
            if vote := vote_of(desk_election.folder):
                take_offline(vote)
            detach_spare(desk_election.folder)
            discard(desk_election.folder)
        record_erasure()

    def announce(self, request: HttpRequest, notice: str) -> bool:
        """Add the notice to those that wait in the session."""
        request.session["site_notice"] = f"{request.session.get('site_notice', '')} {notice}".strip()
        return True

    def verify_ready(self) -> None:
        """Require backups, and emails that are sent."""
        from voting_site.desk.hosted.host_readiness import verify_site_ready  # needs the database

        verify_site_ready()

    def may_open(self, desk_election: DeskElection) -> bool:
        """Wait until every voter has their account, and the stores can take ballots."""
        from voting_site.desk.hosted.election import HostedElection  # needs the database

        hosted = HostedElection(desk_election)
        return (hosted.has_accounts or not hosted.is_managed) and may_open(desk_election.folder)

    def corrected_contacts(self, desk_election: DeskElection) -> dict[str, dict[str, str]]:
        """Read the corrections from the voters' accounts, as the next sealing would apply them."""
        from voting_site.accounts.models import active_accounts  # these need the database
        from voting_site.accounts.person_keys import roll_ids
        from voting_site.office.corrections import CORRECTABLE_FIELDS, with_corrections

        if not (vote := vote_of(desk_election.folder)):
            return {}
        with using_vote(vote):
            accounts, found = roll_ids(active_accounts().exclude(imported={})), {}
            if not accounts or not (table := imported_table(desk_election)):
                return {}
            for voter, row in accounts_in(table, b"", among=accounts).items():
                merged = with_corrections(row, accounts[voter])
                found[voter] = {
                    name: merged[name] for name in CORRECTABLE_FIELDS if merged[name] != row[name]
                }
            return found

    def paper_office(self, desk_election: DeskElection) -> Exchange:
        """Return the exchange, whose lock keeps the trustees' signatures from arriving meanwhile."""
        return desk_election.exchange

    def vote_of(self, folder: Path) -> Vote | None:
        """Look the folder up among the site's votes."""
        return vote_of(folder)
