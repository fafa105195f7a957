# SPDX-License-Identifier: GPL-3.0-or-later
"""What `notify`, `on_change` and `check` say of the votes in a database (RMT-15, BBD-23)."""

from __future__ import annotations

from pathlib import Path
from unittest.mock import Mock, patch

import pytest

from evote import StateError
from evote.errors import CouldNotCheck, TooEarly
from evote.storage.sql_board.database import Database
from evote.testing.simulated_trustees import SimulatedTrustees
from evote.web._hosting.job_runner import HUNG
from support.embedded import MEMBERS
from support.embedded_database import DatabaseHost, dump, load
from support.hosted import CLOSES, GRACE_ENDS, OPENS, hosted_draft

RENDER = "evote.web.elections.database.sealed.render_results"


@pytest.fixture
def host(tmp_path: Path) -> DatabaseHost:
    return DatabaseHost(f"sqlite:///{tmp_path}/votes.db")


def test_each_message_is_told_once_by_whichever_scheduler(host, tmp_path) -> None:
    host.create(draft=hosted_draft())
    host.votes.tick()
    assert host.kinds("trustees") == ["link"] * 3 + ["join"] * 3
    (other := host.another()).votes.tick()
    assert (other.told, other.reports) == ([], [])
    other.play(SimulatedTrustees(tmp_path / "trustees"))
    assert other.kinds("trustees") == ["drill"] * 3 + ["sign"] * 6
    assert other.kinds("organiser") == ["no-link"]
    assert other.reports[-1] == ("agm", "scheduled")


def test_failed_request_for_a_link_is_repeated_with_its_id_although_a_token_exists(host) -> None:
    def send(notification) -> None:
        if notification.kind == "link":
            host.votes["agm"].issue_token(notification.accounts[0])
            if notification.accounts == ("bruno",):
                raise ConnectionError

    host.create(draft=hosted_draft())
    host.another(notify=(notify := Mock(side_effect=send))).votes.tick()
    (failed,) = (
        call.args[0]
        for call in notify.call_args_list
        if call.args[0].accounts == ("bruno",) and call.args[0].kind == "link"
    )
    (sentence,) = host.votes.check()
    assert sentence.startswith("agm: A message about this vote could not be sent.")
    assert "notify has raised ConnectionError" in sentence
    host.votes.tick()
    assert (host.told[0], host.votes.check()) == (failed, [])
    assert [(one.kind, one.accounts) for one in host.told[1:]] == [("join", ("bruno",))]  # it has waited


def test_without_notify_a_missing_link_is_an_alert(host) -> None:
    silent = host.another(notify=None)
    vote = silent.create(draft=hosted_draft())
    silent.votes.tick()
    assert [alert.kind for alert in vote.status().alerts] == ["no-link"]
    assert "issue_token" in silent.votes.check()[0]


def test_tie_is_told_and_its_lots_lead_to_the_result(host) -> None:
    vote = host.open()
    host.cast("1", "together")
    host.cast("2", "renewal")
    host.count()
    (tie,) = host.another().votes["agm"].open_ties()
    assert (host.kinds("organiser"), tie.options) == (["tie"], {"renewal": "Renewal", "together": "Together"})
    vote.draw_by_hand(tie.id, ["renewal", "together"], witnesses=["Ada"])
    host.votes.tick()
    assert (host.kinds("organiser"), host.reports[-1]) == (["tie", "result"], ("agm", "ended"))


def test_cancellation_is_announced_to_the_whole_roll(host) -> None:
    vote = host.open()
    host.cast("1", "together")
    vote.cancel_vote(reason="The roll is wrong.")
    host.votes.tick()
    assert [(one.kind, one.recipients, "The roll is wrong." in one.text) for one in host.told] == [
        ("cancelled", (member,), True) for member in MEMBERS
    ]
    assert (vote.state_of("1"), "The roll is wrong." in host.browser("1").get("/agm/").text) == (
        "cancelled",
        True,
    )
    with pytest.raises(StateError, match="without a result"):
        host.votes.results("agm")
    assert vote.close_file(by="Ada") == []
    assert (vote.status().stage, "The roll is wrong." in host.browser().get("/agm/results/").text) == (
        "cancelled",
        True,
    )


def test_extension_moves_the_closing_for_every_server(host) -> None:
    host.open().extend_vote(CLOSES + 3600, reason="A power cut.")
    host.at(GRACE_ENDS + 1)
    assert host.another().votes["agm"].closes.timestamp() == CLOSES + 3600
    assert host.another().votes["agm"].state_of("1") == "can-vote"


def test_finished_vote_costs_a_new_scheduler_no_secret(host) -> None:
    host.open()
    host.count()
    with patch("evote.web.elections.database.on_board.open_board") as opened:
        (other := host.another()).votes.tick()
        assert other.votes.check() == []
    opened.assert_not_called()


def test_record_that_does_not_verify_shows_no_result_and_is_an_alert(host) -> None:
    vote = host.open()
    host.cast("1", "together")
    with patch(RENDER, return_value=None) as render:
        host.count()
        host.votes.tick()
        page = host.browser().get("/agm/results/").text
    assert (render.call_count, "Together" in page) == (1, False)
    assert (
        [alert.kind for alert in host.another().votes["agm"].status().alerts]
        == host.kinds("organiser")
        == ["record"]
    )
    assert host.reports[-1] == ("agm", "minutes")
    with pytest.raises(TooEarly):
        vote.export_results()
    host.at(GRACE_ENDS + 700)
    assert (vote.status().alerts, host.reports[-1]) == ((), ("agm", "ended"))


def test_machine_that_fails_on_the_results_is_no_verdict_on_the_record(host) -> None:
    vote = host.open()
    with patch(RENDER, side_effect=MemoryError):
        host.count()
    (alert,) = vote.status().alerts
    assert (alert.kind, "MemoryError" in alert.detail(), host.kinds("organiser")) == (
        "failure",
        True,
        ["failure"],
    )
    host.votes.tick()
    assert (vote.status().alerts, host.kinds("organiser")) == ((), ["failure", "result"])


def test_organiser_hears_once_that_the_database_is_away(host) -> None:
    host.open()
    away = CouldNotCheck("The database has failed: no answer.", check="BBD-11")
    with patch.object(Database, "_using", side_effect=away):
        host.votes.tick()
        host.votes.tick()
        assert host.votes.check() == ["The database has failed: no answer. [BBD-11]"]
        assert host.browser("1").get("/agm/").status_code == 503
    assert (host.kinds("organiser"), host.reports[-1]) == (["failure"], ("agm", "voting"))
    assert host.told[0].text.startswith("Council election")
    assert host.told[0].text.endswith("call votes.check().")
    host.votes.tick()
    assert (host.votes.check(), len(host.told)) == ([], 1)


def test_job_that_hangs_on_that_database_is_no_further_news(host) -> None:
    host.open()
    with patch.object(Database, "_using", side_effect=CouldNotCheck("The database has failed: no answer.")):
        host.votes.tick()
        host.votes._votes.scheduler._fail("agm", "check", HUNG)
        host.votes.tick()
    assert host.kinds("organiser") == ["failure"]


def test_silent_scheduler_is_seen_from_a_web_worker(host) -> None:
    host.open()
    worker = host.another()
    assert worker.votes.check() == []
    worker.clock.now = OPENS + 301
    assert "scheduler is not running" in worker.votes.check()[0]


def test_callback_may_delete_its_vote(host) -> None:
    host.open()
    host.clock.now = GRACE_ENDS + 1
    other = host.another(on_change=lambda name, status: status.stage == "ended" and other.votes.delete(name))
    other.votes.tick()
    assert {row["part"] for row in dump(host.address)} <= {"keys", "clock", "served"}


def test_worker_follows_a_database_that_is_put_back_to_the_preparation(host) -> None:
    host.create()
    before = dump(host.address)
    host.at(OPENS)
    first = host.browser("1").get("/agm/v1/election").json()["id"]
    load(host.address, before)
    host.votes.tick()
    assert host.browser("1").get("/agm/v1/election").json()["id"] != first


def test_run_gives_each_vote_its_own_threads(host) -> None:
    host.create()
    host.create("other")
    for _ in range(2):
        for thread in host.votes._votes.scheduler.start_due():
            thread.join()
    assert {("agm", "scheduled"), ("other", "scheduled")} <= set(host.reports)


def test_tick_passes_over_a_vote_whose_long_step_another_process_is_taking(host, monkeypatch) -> None:
    monkeypatch.setattr("evote.web.elections.database.stage._PATIENCE_SECONDS", 0)
    host.open()
    host.open("other")
    with host.another().stage().leases.holding("lease", "program"):
        host.count()
    assert [host.votes[name].status().stage for name in host.votes] == ["voting", "ended"]
