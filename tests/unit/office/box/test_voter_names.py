# SPDX-License-Identifier: GPL-3.0-or-later
"""The names of a sealed election's voters."""

from evote import BallotBox, KeyPolicy
from evote.office.box import voter_names as names
from support.hosted import HostedElection, hosted_draft


def test_names_follow_the_seal_and_go_with_the_purge(monkeypatch):
    hosted = HostedElection.create(draft=hosted_draft(KeyPolicy.server_held("The club")), voters=2)
    hosted.run_until("scheduled")
    with BallotBox.open(hosted.folder, clock=hosted.clock) as box:
        assert names.voter_names(box) == {"1": "Voter 1", "2": "Voter 2"}
        assert names.voter_names(box) is names.voter_names(box)

        hosted.exchange.unfreeze()
        hosted.office.import_roll([{"voter_id": 3}])
        hosted.exchange.submit("Another roll.")
        hosted.exchange.advance()
        assert names.voter_names(box) == {"3": ""}

        monkeypatch.setattr(names, "is_voter_data_purged", lambda _: True)
        assert names.voter_names(box) == {}
