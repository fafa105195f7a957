# SPDX-License-Identifier: GPL-3.0-or-later
"""The scheduler's problems, deadlines and heartbeat, and the contract of `notify` and `on_change` (RMT-15)."""

from __future__ import annotations

import errno
import sys
from collections.abc import Iterator
from pathlib import Path
from threading import Event
from unittest.mock import Mock, patch

import pytest

from evote.manifest import Contest
from evote.office.remote.file_closure import FileClosure
from evote.phrases import Phrase
from evote.storage.files import hold_lock
from evote.storage.server_term import not_active
from evote.web import Notification
from evote.web._hosting.problems import Problem
from support.embedded import Host, hosting
from support.hosted import GRACE_ENDS, OPENS, START, hosted_draft

ADVANCE = "evote.web._hosting.jobs.advance"
FULL = OSError(errno.ENOSPC, "No space left on device", "/srv/votes")


@pytest.fixture
def notify() -> Mock:
    return Mock()


@pytest.fixture
def on_change() -> Mock:
    return Mock()


@pytest.fixture
def host(tmp_path: Path, notify: Mock, on_change: Mock) -> Iterator[Host]:
    with hosting(tmp_path / "votes", notify=notify, on_change=on_change) as made:
        yield made


def told(notify: Mock) -> list[Notification]:
    return [call.args[0] for call in notify.call_args_list]


def kinds(notify: Mock) -> list[str]:
    return [one.kind for one in told(notify)]


def last_report(on_change: Mock) -> tuple[str, set[str]]:
    status = on_change.call_args.args[1]
    return status.stage, {alert.kind for alert in status.alerts}


def run_threads(host: Host) -> None:
    for thread in host.votes._votes.scheduler.start_due():
        thread.join()


def test_damaged_state_is_told_once_by_two_schedulers_and_again_if_it_comes_back(
    host, notify, on_change
) -> None:
    state = host.open().office.folder / "private/exchange/state.json"
    sound = state.read_bytes()
    state.write_text("{")
    on_change.reset_mock()
    with hosting(host.folder, notify=notify, on_change=on_change) as restarted:
        for scheduler in (restarted, host, restarted):
            scheduler.at(OPENS)
    assert (kinds(notify), on_change.call_count) == (["failure"], 1)
    assert last_report(on_change) == ("voting", {"failure"})
    state.write_bytes(sound)
    host.at(OPENS + 3600)
    assert last_report(on_change)[1] == set()
    state.write_text("{")
    host.at(OPENS + 3600)
    assert len({one.id for one in told(notify) if one.kind == "failure"}) == 2


def test_problem_is_told_once_when_no_file_can_be_written_or_locked(host, notify, on_change) -> None:
    host.create().submit()
    host.at(START)
    on_change.reset_mock()
    with (
        patch("evote.web._hosting.vote_scheduler.try_lock", side_effect=FULL),
        patch("os.replace", side_effect=FULL),
        patch("os.rename", side_effect=FULL),
    ):
        for _ in range(3):
            host.at(OPENS)
    assert not host.votes["agm"].status().alerts
    assert (kinds(notify).count("failure"), on_change.call_count) == (1, 1)
    host.at(OPENS)
    assert last_report(on_change) == ("voting", set())


def test_failure_is_told_without_its_cause_once_nothing_explains_it(host, notify) -> None:
    vote, problems = host.create(), host.votes._votes.scheduler.problems
    problems.report(vote.office.folder, "test", [Problem("disk", Phrase("The disk is full."))])
    with patch(f"{ADVANCE}.advance_vote", side_effect=FULL):
        host.at(START)
        problems.report(vote.office.folder, "test", [])
        host.at(START + 10)
        assert kinds(notify) == ["disk"]
        host.at(START + 70)
    (alert,) = vote.status().alerts
    assert kinds(notify) == ["disk", "failure"]
    assert ["/srv" in text for text in (alert.detail("fr"), str(alert.text), told(notify)[1].text)] == [
        True,
        False,
        False,
    ]


def test_hung_job_and_frozen_lock_holder_are_reported_but_a_standby_is_not(host, notify) -> None:
    vote, scheduler, release = host.create(), host.votes._votes.scheduler, Event()
    with patch(f"{ADVANCE}.advance_vote", side_effect=not_active(host.folder)):
        host.at(START)
    assert not vote.status().alerts
    scheduler.jobs["advance"].deadline, entered = -1, Event()
    with patch(f"{ADVANCE}.advance_vote", lambda *_, **__: entered.set() or (release.wait() and [])):
        threads = scheduler.start_due()
        hung = scheduler._threads[vote.office.folder, "advance"]
        entered.wait()
        for thread in set(threads) - {hung}:
            thread.join()
        run_threads(host)
        run_threads(host)
        release.set()
        hung.join()
    assert (kinds(notify), vote.status().alerts) == (["failure"], ())
    with hold_lock(host.folder / "locks/agm.advance.lock"):
        host.at(START)
    assert "not finished in time" in vote.status().alerts[0].detail()


@pytest.mark.parametrize("lost", ["elections/agm", "elections", ""])
def test_vote_that_vanishes_is_reported_until_it_is_back(host, notify, on_change, tmp_path, lost) -> None:
    host.open()
    away = (host.folder / lost).rename(tmp_path / "away")
    for _ in range(3):
        host.at(OPENS)
    assert (kinds(notify), last_report(on_change)) == (["missing"], ("voting", {"missing"}))
    (host.folder / lost).mkdir()  # an empty mount point
    host.at(OPENS)
    with hosting(host.folder, languages=["en"]) as worker:
        assert any(line.startswith("agm: The vote's files are missing") for line in worker.votes.check())
        (host.folder / lost).rename(tmp_path / "mount point")
        away.rename(host.folder / lost)
        host.at(OPENS)
        assert last_report(on_change) == ("voting", set())
        worker.votes.delete("agm")
    host.at(OPENS)
    assert kinds(notify) == ["missing"]
    assert "agm" not in str(host.votes.check())


def test_scheduler_finishes_a_deletion_and_spares_the_next_vote_of_that_name(host, notify) -> None:
    host.open()
    with patch("evote.web.elections.deletion.drop_shared_stores", side_effect=FULL):
        with pytest.raises(OSError, match="No space"):
            host.votes.delete("agm")
        host.at(OPENS)
        host.at(OPENS)
    assert "agm: " in str(host.votes.check())
    host.open()
    assert (kinds(notify), list((host.folder / "deleted").iterdir())) == (["deletion"], [])


@pytest.mark.parametrize(("job", "now"), [("publish", OPENS + 60), ("advance", GRACE_ENDS)])
def test_publication_or_count_may_take_hours(host, notify, job, now) -> None:
    host.open()
    with hold_lock(host.folder / f"locks/agm.{job}.lock"):
        for hours, expected in ((0, []), (2, []), (13, ["failure"])):
            with patch("evote.web._hosting.job_runner.monotonic", return_value=hours * 3600):
                host.at(now)
            assert kinds(notify) == expected


def test_scheduler_that_stops_can_wait_for_its_publication(host) -> None:
    host.create()
    scheduler, release = host.votes._votes.scheduler, Event()
    with patch.object(scheduler.jobs["publish"], "run", lambda _: release.wait()):
        threads = scheduler.start_due()
        scheduler.wait_for("publish", 0)
        release.set()
        scheduler.wait_for("publish", 60)
        assert not scheduler._threads[host.folder / "elections/agm", "publish"].is_alive()
        for thread in threads:
            thread.join()


def test_worker_sees_the_heartbeat_stop(host) -> None:
    host.create()
    host.at(START)
    with hosting(host.folder) as worker:
        assert not worker.votes._votes.scheduler.heartbeat.problems()
        worker.clock.now += 300
        assert worker.votes._votes.scheduler.heartbeat.problems()


def test_trustees_are_told_of_each_duty_and_a_failing_message_delays_no_other(host, notify) -> None:
    contest = Contest.of_lists("Council", {"Together": ["First"], "Renewal": ["Second"]}, seats=1)
    vote, trustees = host.create(draft=hosted_draft(contests=[contest])), host.trustees("agm")
    for person in vote.status().participants:
        vote.issue_token(person.id)
    vote.submit()
    notify.side_effect = [ConnectionError, *[None] * 99]
    host.at(START)
    people = [(person.id,) for person in vote.status().participants]
    assert [(one.kind, one.audience, one.recipients) for one in told(notify)] == [
        ("join", "trustees", one) for one in people
    ]
    assert [alert.kind for alert in vote.status().alerts] == ["delivery"]
    run_threads(host)  # which waits for 30 seconds
    assert notify.call_count == len(people)
    host.at(START)
    assert told(notify)[len(people) :] == told(notify)[:1]
    trustees.deal_on_laptop()
    for stage, kind in (("seal", "sign"), ("decryption", "decrypt"), ("tie", "tie")):
        trustees.run_until(stage, votes=("together", "renewal"))
        notify.reset_mock()
        host.at(host.clock.now)
        host.at(host.clock.now)
        assert kinds(notify) == [kind] * (len(vote.status().awaited) or 1)


def test_result_is_told_once_it_verifies_but_not_after_an_upgrade_or_a_purge(host, notify, on_change) -> None:
    vote = host.open()
    deliveries = vote.office.folder / "private/notified.json"
    with patch(f"{ADVANCE}.publish", return_value=False):
        host.count()
    assert last_report(on_change) == ("minutes", {"record"})
    for _ in range(2):  # an upgrade just before the result, and one after it
        deliveries.unlink()
        with hosting(host.folder, notify=notify) as upgraded:
            upgraded.count()
        assert kinds(notify) == ["record", "result"]

    (kept := deliveries.with_name("own.json")).touch()
    with (
        patch("evote.office.archive.purge.drop_shared_stores", side_effect=FULL),
        pytest.raises(OSError, match="No space"),
    ):
        FileClosure.read(vote).close(by="Ada Roy", keep=[kept.name])
    host.at(GRACE_ENDS + 2)
    assert FileClosure.read(vote).purged_at
    assert (kept.exists(), deliveries.exists(), kinds(notify)) == (True, False, ["record", "result"])


def test_callback_may_delete_its_vote_whose_successor_gets_other_ids(host, notify) -> None:
    notify.side_effect = lambda notification: host.votes.delete(notification.vote)
    for _ in range(2):
        host.create(draft=hosted_draft()).submit()
        host.at(START)
        assert not list((host.folder / "elections").iterdir())
    first, second = told(notify)
    assert first.id != second.id


def test_django_connections_are_closed_only_in_the_threads_of_run(host, monkeypatch) -> None:
    host.create()
    monkeypatch.setitem(sys.modules, "django.db", django := Mock())
    host.at(START)
    assert not django.connections.close_all.called
    run_threads(host)
    assert django.connections.close_all.called
