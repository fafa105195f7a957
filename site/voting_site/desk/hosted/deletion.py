# SPDX-License-Identifier: GPL-3.0-or-later
"""Deletes a draft or a test election from the server, with its rehearsal, its address and its voters' accounts."""

from __future__ import annotations

from voting_site.desk.election_folders import DeskElection
from voting_site.desk.encrypted_election_transfer import discard
from voting_site.desk.hosted.rehearsal import remove_server_rehearsal
from voting_site.desk.hosted.scheduler import jobs_paused
from voting_site.vote_removal import take_offline
from voting_site.votes import vote_of


def delete_from_server(desk_election: DeskElection) -> None:
    """Delete an election for which `ElectionStatus.may_be_deleted` holds.

    The folder goes last, so that after a kill the election is still on the desk, and can be deleted again.
    """
    remove_server_rehearsal(desk_election)
    with jobs_paused(desk_election):  # or the scheduler could put it online again
        if vote := vote_of(desk_election.folder):
            take_offline(vote)
        discard(desk_election.folder)
