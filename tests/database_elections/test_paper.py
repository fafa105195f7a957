# SPDX-License-Identifier: GPL-3.0-or-later
"""A vote with a polling station and a corrected count, run in turn by two servers (BBD-30)."""

from __future__ import annotations

from pathlib import Path

import pytest

from evote.testing.simulated_trustees import SimulatedTrustees
from support.embedded_database import DatabaseHost
from support.hosted import GRACE_ENDS, OPENS
from support.paper import PAPER
from support.paper_on_board import sheet, station_draft
from support.postgres import Cluster
from support.second_verifier import second_report
from support.sql_boards import address_on
from support.two_servers import verified_download

pytestmark = pytest.mark.e2e


def test_three_verifiers_accept_a_corrected_paper_count(postgres: Cluster, tmp_path: Path) -> None:
    one, trustees = DatabaseHost(address_on(postgres, "postgresql")), SimulatedTrustees(tmp_path / "trustees")
    vote, other = one.create(draft=station_draft()), one.another()

    def at(now: int) -> None:
        other.clock.now = now
        one.at(now)

    one.play(trustees)
    at(OPENS)
    other.cast("1", "a")
    at(GRACE_ENDS + 60)
    assert b"Ada Roy" in other.votes["agm"].paper_sheets()

    at(PAPER.ends)
    vote.enter_paper(sheet(0, 1, 0))
    other.play(trustees)
    vote.draw_by_hand("council", ["b", "a"], witnesses=["One", "Two"])
    assert (vote.status().stage, vote.status().sheets_fetched) == ("minutes", True)
    other.votes["agm"].enter_paper(sheet(0, 1, 2), reason="A station was left out.")
    one.play(trustees)

    archive = other.browser().get("/agm/published/record.tar")
    record = verified_download(archive, tmp_path, vote.election_id)
    assert not (record / "lots").exists()
    assert second_report(record).paper_ballots() == 3
    for host in (one, other):
        host.votes._votes.close()
