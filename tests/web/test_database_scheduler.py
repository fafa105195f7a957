# SPDX-License-Identifier: GPL-3.0-or-later
"""The scheduler on a database: deadlines, messages to voters, idle votes, and what `check` says of its faults."""

from __future__ import annotations

import re
from asyncio import CancelledError
from collections import Counter
from contextlib import contextmanager
from pathlib import Path
from threading import Event, Thread
from unittest.mock import patch

import pytest
import sqlalchemy as sa

from evote.web._hosting.job_runner import JobRunner
from support.embedded import MEMBERS
from support.embedded_database import NEW_KEY, OLD_KEY, DatabaseHost, dump, load
from support.hosted import GRACE_ENDS, OPENS
from support.waiting import DEADLINE, wait_until


@pytest.fixture
def host(tmp_path: Path) -> DatabaseHost:
    return DatabaseHost(f"sqlite:///{tmp_path}/votes.db", languages=["en"])


def scheduler_of(host: DatabaseHost) -> JobRunner:
    return host.votes._votes.scheduler


def one_round(host: DatabaseHost) -> list[Thread]:
    threads = scheduler_of(host).start_due()
    for thread in threads:
        thread.join()
    return threads


def cancelled(host: DatabaseHost, voters: int) -> list[str]:
    """Return the roll of a vote whose cancellation is still to be announced."""
    roll = {f"{number:05}": f"Member {number}" for number in range(voters)}
    host.open(members=roll).cancel_vote(reason="A candidate is missing.")
    return list(roll)


class Mail:
    """A `notify` that refuses some addresses, and hangs once on another."""

    def __init__(self, refused=(), hanging: str = "") -> None:
        self.refused, self.hanging = set(refused), hanging
        self.sent, self.tried, self.ids = Counter(), Counter(), set()
        self.is_hanging, self.release = Event(), Event()

    def __call__(self, notification) -> None:
        (account,) = notification.accounts
        self.tried[account] += 1
        self.ids.add(notification.id)
        if account in self.refused:
            raise OSError(550, f"No such user: {account}")
        if account == self.hanging and not self.is_hanging.is_set():
            self.is_hanging.set()
            self.release.wait(DEADLINE)
        self.sent[account] += 1


# Messages to voters


@pytest.mark.parametrize("voters", [250, pytest.param(20_000, marks=pytest.mark.e2e)])
def test_one_bad_address_repeats_nobody_elses_mail_and_is_tried_ever_more_rarely(host, voters) -> None:
    roll, mail = cancelled(host, voters), Mail(refused=["00120"])
    for _ in range(20):
        host.clock.now += 30
        one_round(host.another(notify=mail))  # all that it knows is stored
    assert (mail.sent, len(mail.ids)) == (Counter(set(roll) - mail.refused), voters)
    assert mail.tried["00120"] == 5  # after 0, 30, 90, 210 and 450 seconds
    (sentence,) = host.votes.check()
    assert ("notify has raised OSError" in sentence, b"00120" in repr(dump(host.address)).encode()) == (
        True,
        False,
    )
    mail.refused.clear()
    host.clock.now += 3600
    host.another(notify=mail).votes.tick()
    assert (mail.sent, host.votes.check()) == (Counter(roll), [])


def test_mail_server_that_is_down_gets_ten_tries_at_a_time_and_nobody_is_forgotten(host) -> None:
    roll = cancelled(host, 35)
    scheduler = host.another(notify=(mail := Mail(refused=roll)))
    for tries in (10, 20, 30):
        scheduler.votes.tick()
        scheduler.votes.tick()
        assert mail.tried.total() == tries
        scheduler.clock.now += 30
    mail.refused.clear()
    for _ in range(2):
        scheduler.votes.tick()
        scheduler.clock.now += 30
    assert mail.sent == Counter(roll)


def test_scheduler_that_is_killed_repeats_fewer_than_a_hundred_mails(host) -> None:
    roll, mail = cancelled(host, 250), Mail()

    def die(notification) -> None:
        mail(notification)
        if mail.sent.total() == 230:
            raise KeyboardInterrupt

    with pytest.raises(KeyboardInterrupt):
        host.another(notify=die).votes.tick()
    host.another(notify=mail).votes.tick()
    assert (set(mail.sent), mail.sent.total(), len(mail.ids)) == (set(roll), 280, 250)


# Deadlines


@pytest.mark.smoke
@pytest.mark.parametrize("how", ["run", "tick"])
def test_hung_notify_shows_in_check_loses_its_lease_and_delays_nobody_else(host, how, monkeypatch) -> None:
    monkeypatch.setattr("evote.storage.sql_board.leases._RENEWAL_SECONDS", 0.05)
    roll, mail = cancelled(host, 5), Mail(hanging="00001")
    hung = host.another(notify=mail)
    threads = scheduler_of(hung).start_due() if how == "run" else [Thread(target=hung.votes.tick)]
    if how == "tick":
        threads[0].start()
    assert mail.is_hanging.wait(DEADLINE)
    scheduler_of(hung)._deadlines["agm", "announce"] = 0
    wait_until(lambda: "not finished in time" in str(host.votes.check()))
    wait_until(lambda: ("agm", "announce") not in scheduler_of(hung)._runs and b"[1], 0" in notified(host))

    successor = hung if how == "run" else host.another(notify=mail)
    monkeypatch.setattr(
        "evote.storage.sql_board.leases.Leases._now", lambda _: 2**40
    )  # no renewal would help
    successor.clock.now += 30
    wait_until(lambda: one_round(successor) and mail.sent.total() == 4)
    mail.release.set()
    for thread in threads:
        thread.join()
    successor.clock.now += 30
    successor.votes.tick()
    assert (mail.sent, host.votes.check()) == (Counter(roll), [])


def notified(host: DatabaseHost) -> bytes:
    return host.stage().rows.plain.get("notified", b"")


@pytest.mark.smoke
def test_hung_on_change_shows_in_check_and_delays_no_notification(host) -> None:
    cancelled(host, 5)
    entered, release = Event(), Event()
    scheduler = host.another(on_change=lambda *_: entered.set() or release.wait(DEADLINE))
    threads = scheduler_of(scheduler).start_due()
    wait_until(lambda: entered.is_set() and len(scheduler.told) == 5)
    scheduler_of(scheduler)._deadlines["agm", "report"] = 0
    one_round(scheduler)
    assert "on_change has not finished in time" in host.votes.check()[0]
    release.set()
    for thread in threads:
        thread.join()


# Idle votes


@contextmanager
def statements():
    sent = []

    def note(_connection, _cursor, statement, *_) -> None:
        sent.append(statement)

    sa.event.listen(sa.Engine, "before_cursor_execute", note)
    try:
        yield sent
    finally:
        sa.event.remove(sa.Engine, "before_cursor_execute", note)


def test_round_over_idle_votes_makes_a_few_statements_and_wakes_only_what_has_changed(host) -> None:
    for number in range(3):
        host.create(f"vote-{number}")
    host.at(OPENS)
    while one_round(host):
        pass
    host.clock.now += 2
    host.another().cast("1", "together", "vote-0")
    with statements() as sent:
        assert (one_round(host), len(sent)) == ([], 2)
    host.another().votes["vote-1"].cancel_vote(reason="A candidate is missing.")
    assert 0 < len(one_round(host)) <= len(scheduler_of(host).jobs)
    assert {one.vote for one in host.told} == {"vote-1"}
    host.clock.now = GRACE_ENDS + 30
    while one_round(host):
        pass
    assert host.kinds("organiser") == ["result"] * 2


# What check says


def test_only_scheduler_has_another_key(host) -> None:
    host.open()
    host.clock.now = GRACE_ENDS + 1
    host.another(key=NEW_KEY).votes.tick()
    of_host, of_vote = host.another(languages=["en"]).votes.check()
    assert ("Give the scheduler the same EVOTE_KEY" in of_host, "No key of this site" in of_vote) == (
        True,
        True,
    )


def test_database_that_is_full_is_named_with_its_remedy(host) -> None:
    host.open()
    with host.stage().rows.database.begin() as connection:
        connection.exec_driver_sql(
            "CREATE TRIGGER is_full BEFORE INSERT ON evote_board BEGIN SELECT raise(ABORT, 'full'); END"
        )
    (sentence,) = host.another(languages=["en"]).votes.check()
    assert sentence.startswith("The database takes no write, so nobody can vote. Make room")


@pytest.mark.parametrize("is_known", [True, False])
def test_scheduler_without_notify_leaves_messages_to_one_that_has_it(host, is_known) -> None:
    first = host if is_known else host.another(notify=None)
    first.open().cancel_vote(reason="A candidate is missing.")
    silent = first.another(notify=None)
    for _ in range(3 if is_known else 1):  # however long the other is down
        silent.votes.tick()
        silent.clock.now += 3600 * is_known
    silent.votes.tick()
    assert "No running scheduler has notify" in silent.another(languages=["en"]).votes.check()[0]
    (back := silent.another()).votes.tick()
    assert back.kinds("voters") == ["cancelled"] * len(MEMBERS)


def test_notify_that_is_added_later_announces_nothing_old(host) -> None:
    silent = host.another(notify=None)
    silent.open().cancel_vote(reason="A candidate is missing.")
    for _ in range(2):
        silent.votes.tick()
        silent.clock.now += 300
    (later := silent.another()).votes.tick()
    assert later.told == []


def test_tie_is_named_until_lots_are_drawn(host) -> None:
    host.open()
    host.cast("1", "together")
    host.cast("2", "renewal")
    host.count()
    assert "open_ties()" in host.votes.check()[0]


def test_check_opens_no_board(host) -> None:
    host.open()
    with patch("evote.web.elections.database.on_board.open_board", side_effect=AssertionError):
        assert host.another().votes.check() == []


def test_scheduler_that_has_missed_a_step_of_a_keys_replacement_frees_no_key(host, caplog) -> None:
    host.open()
    host.open("other")
    lagging = host.another(key=f"{OLD_KEY},{NEW_KEY}")
    host.another(key=f"{NEW_KEY},{OLD_KEY}").cast("1", "together")
    lagging.votes.tick()
    assert "no longer needed" not in caplog.text
    (updated := host.another(key=f"{NEW_KEY},{OLD_KEY}")).votes.tick()
    assert re.findall(r"key whose id is (\w+)", caplog.text) == [updated.votes._votes.settings.key.keys[0].id]


def test_damaged_entry_of_one_vote_is_no_trouble_of_another(host) -> None:
    host.open()
    host.open("other")
    rows = [
        row | {"data": b"x"} if (row["part"], row["name"]) == ("votes", "agm") else row
        for row in dump(host.address)
    ]
    load(host.address, rows)
    host.votes._votes._next_review = 0
    assert host.browser("1").get("/other/").status_code == 200
    host.clock.now = GRACE_ENDS + 1
    host.votes.tick()
    assert ([one[:5] for one in host.votes.check()], host.votes["other"].status().stage) == (
        ["agm: "],
        "ended",
    )


def test_vote_whose_lock_cannot_be_taken_is_named(host) -> None:
    host.open()
    with host.stage().rows.database.begin() as connection:
        connection.exec_driver_sql(
            "CREATE TRIGGER is_stuck BEFORE UPDATE ON evote_board BEGIN SELECT raise(ABORT, 'no'); END"
        )
    assert [sentence[:5] for sentence in host.another().votes.check()] == ["agm: "]


@pytest.mark.parametrize("interruption", [CancelledError, SystemExit])
def test_notify_that_is_interrupted_has_failed_like_any_other(host, interruption) -> None:
    roll, mail = cancelled(host, 5), Mail()

    def notify(notification) -> None:
        if notification.accounts == (roll[2],):
            raise interruption
        mail(notification)

    scheduler = host.another(notify=notify)
    for _ in range(3):
        one_round(scheduler)
    assert (mail.sent, len(host.votes.check())) == (Counter(set(roll) - {roll[2]}), 1)
