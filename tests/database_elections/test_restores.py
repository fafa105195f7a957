# SPDX-License-Identifier: GPL-3.0-or-later
"""A real vote whose database was put back, or whose site was down, is counted only after `continue_vote`."""

from __future__ import annotations

import pytest

from evote import TooEarly
from evote.web import Vote
from support.hosted import CLOSES, GRACE_ENDS
from support.two_servers import Site
from support.waiting import wait_until

pytestmark = pytest.mark.resilience
BACK_UP = (
    "CREATE TABLE backup AS SELECT * FROM evote_board; CREATE TABLE keys_backup AS SELECT * FROM evote_keys"
)
PUT_BACK = (
    "BEGIN; LOCK evote_board; DELETE FROM evote_board; INSERT INTO evote_board SELECT * FROM backup; "
    "DELETE FROM evote_keys; INSERT INTO evote_keys SELECT * FROM keys_backup; COMMIT"
)
LOSS = "earlier data was put back, so ballots may have been lost"


@pytest.fixture
def vote(site: Site) -> Vote:
    """Five have voted, and two hours and five minutes are left."""
    site.serve()
    made = site.open_vote(mode="REAL")
    site.live_until(CLOSES - 7500)
    for member in "12345":
        site.cast("agm", member, "together")
    return made


def has_gap(vote: Vote) -> bool:
    return {alert.kind for alert in vote.status().alerts} == {"gap"}


def answer_each(vote: Vote, reason: str) -> None:
    for alert in vote.status().alerts:
        vote.continue_vote(gap=alert.gap, reason=reason, restored=True)


def verify_nothing_is_counted(site: Site, vote: Vote) -> None:
    site.votes.tick()
    for _ in site.servers:
        assert "record.tar" not in site.get("agm/results/").raise_for_status().text
    assert has_gap(vote)
    assert any("continue_vote(gap=" in sentence for sentence in site.votes.check())
    assert not site.has("record/close.json")
    with pytest.raises(TooEarly):
        site.votes.results("agm")


def remarks_in(site: Site) -> str:
    (minutes,) = site.folder.glob("agm-record/**/minutes.json")
    return minutes.read_text()


def test_a_database_that_is_put_back_by_two_hours(site: Site, vote: Vote):
    """Both servers are new, so only the database and the time tell."""
    site.sql(BACK_UP)
    site.live_until(CLOSES - 300)
    site.cast("agm", "6", "renewal")
    for server in site.servers:
        server.kill()
    site.sql(PUT_BACK)
    site.serve()
    site.cast("agm", "7", "together")
    site.live_until(GRACE_ENDS + 60)
    verify_nothing_is_counted(site, vote)

    answer_each(vote, "Last backup")
    site.live_until(GRACE_ENDS + 180)
    site.votes.tick()
    assert site.votes_for("agm") == {"together": 6, "renewal": 0}
    assert LOSS in remarks_in(site)


@pytest.mark.exhaustive
def test_a_database_that_is_put_back_by_one_commit(site: Site, vote: Vote):
    """The worker that took the ballot can tell, at its next request."""
    site.live_until(CLOSES - 900)
    server = site.servers[0]
    with site.device("agm", "6", server) as device:
        ballot = device.encrypt("council", "renewal")
        site.sql(BACK_UP)
        device.cast(ballot)
    site.sql(PUT_BACK)
    site.cast("agm", "7", "together", server=server)
    wait_until(lambda: has_gap(vote), vote.status)
    site.live_until(GRACE_ENDS + 60)
    verify_nothing_is_counted(site, vote)

    answer_each(vote, "Failover")
    site.live_until(GRACE_ENDS + 180)
    site.votes.tick()
    assert site.votes_for("agm") == {"together": 6, "renewal": 0}
    assert LOSS in remarks_in(site)


@pytest.mark.exhaustive
def test_one_call_ends_a_server_held_vote_after_an_outage_across_the_closing(site: Site, vote: Vote):
    site.set_time(GRACE_ENDS + 3600)  # no process has passed meanwhile
    verify_nothing_is_counted(site, vote)

    vote.continue_vote(reason="Power cut", restored=False)
    assert vote.status().stage == "ended"
    assert site.has("record/close.json")
    site.votes.tick()  # the workers leave the results to a scheduler that runs
    assert site.votes_for("agm") == {"together": 5, "renewal": 0}
    assert "no earlier data was put back: Power cut" in remarks_in(site)
