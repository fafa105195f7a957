# SPDX-License-Identifier: GPL-3.0-or-later
"""Workers that race each other, freeze, or have a wrong clock."""

from __future__ import annotations

import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack

import httpx
import psycopg
import pytest

from evote.board.tables import LOCK
from support.hosted import GRACE_ENDS
from support.two_servers import Server, Site
from support.voter_client import check_receipt
from support.waiting import DEADLINE, wait_until

pytestmark = pytest.mark.resilience
WEEK = 7 * 86_400
LOG_OF_WRITES = """
    CREATE TABLE writes AS SELECT * FROM evote_board WITH NO DATA;
    CREATE FUNCTION log_write() RETURNS trigger SECURITY DEFINER LANGUAGE plpgsql
        AS 'BEGIN INSERT INTO writes SELECT NEW.*; RETURN NULL; END';
    CREATE TRIGGER log_write AFTER INSERT OR UPDATE ON evote_board FOR EACH ROW EXECUTE FUNCTION log_write()
"""


def test_four_workers_publish_a_server_held_vote_once(site: Site):
    """No scheduler helps them."""
    servers = site.serve("django_wsgi", "plain_asgi", "django_asgi", "plain_wsgi")
    site.open_vote()
    for number, server in enumerate(servers * 2, 1):
        site.cast("agm", str(number), "together" if number <= 5 else "renewal", server=server)
    site.sql(LOG_OF_WRITES)
    site.set_time(GRACE_ENDS + 60)

    def await_results(server: Server) -> bytes:
        with httpx.Client(base_url=f"{server.url}/agm", timeout=DEADLINE) as visitor:
            wait_until(lambda: "record.tar" in visitor.get("/results/").raise_for_status().text)
            return visitor.get("/published/record.tar").raise_for_status().content

    with ThreadPoolExecutor(4) as threads:
        assert len(set(threads.map(await_results, servers))) == 1
    assert site.votes_for("agm") == {"together": 5, "renewal": 3}
    written = site.sql(
        "SELECT name, count(*) FROM writes WHERE piece = 0 AND (part = 'results' OR name ~ '^record/(ballots|checkpoints)/') "
        "GROUP BY name"
    )
    assert {times for _, times in written} == {1}
    assert {name.split("/")[1] for name, _ in written if "/" in name} == {"ballots", "checkpoints"}
    holders = site.sql("SELECT DISTINCT substring(data FROM 9) FROM writes WHERE name = 'lease/results'")
    assert len(holders) == 1


def test_a_clock_that_is_a_week_ahead_ends_nothing(site: Site):
    """First a worker's and the scheduler's, and then the database's own."""
    vote = site.open_vote(mode="REAL", opens=(opens := int(time.time()) // 60 * 60))
    ahead, scheduler = (site.start(kind, CLOCK_AHEAD=str(WEEK)) for kind in ("django_wsgi", "scheduler"))
    site.servers = [ahead, site.start("plain_asgi")]
    site.set_time(opens + 120)
    passed = "SELECT 1 FROM evote_board WHERE name = 'scheduled' AND data = int8send(%s::bigint)"
    wait_until(lambda: site.sql(passed, [opens + 120]), scheduler.log.read_text)
    for member, server in zip("12", site.servers, strict=True):
        assert site.cast("agm", member, "together", server=server).reference.publish_by < opens + WEEK
    assert (vote.status().stage, vote.status().alerts) == ("voting", ())
    for process in (ahead, scheduler):
        assert "This machine's clock differs from the database's" in process.log.read_text()

    site.set_time(opens + WEEK)
    site.votes.tick()
    assert [site.get("agm/results/").status_code for _ in site.servers] == [200, 200]
    assert [alert.kind for alert in vote.status().alerts] == ["gap"]
    assert not site.has("record/close.json")

    site.set_time(opens + 180)
    site.votes.tick()
    assert (vote.status().stage, vote.status().alerts) == ("voting", ())
    site.cast("agm", "3", "together")


@pytest.mark.exhaustive
def test_a_worker_that_freezes_with_the_lock_delays_no_ballot_by_35_seconds(site: Site):
    """It has four more ballots in its queue. Time passes by the true clock."""
    frozen, other = site.serve()
    vote = site.open_vote(opens=int(time.time()) // 60 * 60 - 60)
    site.sql("UPDATE clock SET stopped_at = NULL")
    sessions = "SELECT 1 FROM pg_stat_activity WHERE datname = current_database() AND "
    with ExitStack() as stack, ThreadPoolExecutor(5) as threads:
        devices = [stack.enter_context(site.device("agm", member, frozen)) for member in "12345"]
        ballots = [device.encrypt("council", "together") for device in devices]
        site.cast("agm", "6", "renewal", server=other)
        with psycopg.connect(site.address) as first_in_line:
            first_in_line.execute("SELECT 1 FROM evote_board WHERE name = %s FOR UPDATE", [LOCK])
            sent = [
                threads.submit(one.post, "/ballot", its.to_bytes())
                for one, its in zip(devices, ballots, strict=True)
            ]
            wait_until(lambda: site.sql(sessions + "wait_event_type = 'Lock'"))
            thaw = stack.enter_context(ExitStack())
            thaw.enter_context(frozen.frozen())
        with thaw:
            wait_until(
                lambda: site.sql(sessions + "state = 'idle in transaction' AND backend_xid IS NOT NULL")
            )
            started = time.monotonic()
            site.cast("agm", "7", "renewal", server=other)
            print(f"The ballot took {(delay := time.monotonic() - started):.1f} s.")
        assert delay < 35
        for device, ballot, answer in zip(devices, ballots, sent, strict=True):
            if answer.result().status_code == 503:
                device.cast(ballot)
            else:
                check_receipt(ballot, answer.result())
    site.set_time(vote.draft.timetable.grace_ends + 60)
    assert site.votes_for("agm") == {"together": 5, "renewal": 2}
