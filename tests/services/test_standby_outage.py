# SPDX-License-Identifier: GPL-3.0-or-later
"""While the standby is down, casts wait, the cause is logged, and a cancelled wait gives no receipt."""

from __future__ import annotations

import os
import signal
from collections.abc import Iterator
from concurrent.futures import Future, ThreadPoolExecutor
from contextlib import contextmanager
from threading import Event

import pytest
from sqlalchemy.engine import make_url

from evote.errors import StorageError
from evote.office.box.stores import postgresql
from evote.office.box.stores.sql_box import SqlBox
from evote.office.box.stores.sql_voter_register import SqlRegister
from support.concurrent_voting import encrypted, entered, name, polling_place, verify_kept
from support.postgres import Cluster, url_of
from support.waiting import wait_until

STEPS = ((SqlRegister, "reserve"), (SqlBox, "put"), (SqlRegister, "confirm"))
WAITING = "SELECT pid FROM pg_stat_activity WHERE wait_event = 'SyncRep'"


def waiting(primary: Cluster, answer: Future) -> int:
    """Wait for a commit that waits for the standby, and return its process."""
    wait_until(lambda: answer.done() or primary.sql(WAITING), "a commit that waits")
    assert not answer.done(), answer.exception() or "acknowledged without the standby"
    return primary.sql(WAITING)[0][0]


@contextmanager
def woken_at_last(process: int) -> Iterator[None]:
    """Let a stopped process go on, so that whoever waits for it ends too."""
    try:
        yield
    finally:
        os.kill(process, signal.SIGCONT)


@pytest.mark.resilience
def test_no_receipt_is_issued_until_standby_database_confirms_commit(
    tmp_path, servers, monkeypatch, caplog
) -> None:
    """At each of the three commits of a cast; the same ballot sent again gets its receipt once the standby is back."""
    monkeypatch.setattr(postgresql, "_SLOW_SECONDS", 0.1)
    monkeypatch.setattr(
        "evote.office.box.stores.throttled_problem_logging._logged_at", {}
    )  # what another test has logged is not logged again
    primary = servers.new("primary")
    databases = [make_url(url) for url in primary.fresh_urls()]
    standby = servers.standby_of(primary)
    folder = polling_place(
        tmp_path / "e", 3, tuple(url_of(url.username, url.database, primary, standby) for url in databases)
    )
    ballots, references = encrypted(folder, 3), []
    receiver = standby.sql("SELECT pid FROM pg_stat_wal_receiver")[0][0]
    with entered(folder) as box, ThreadPoolExecutor(1) as thread, woken_at_last(receiver):
        for number, (store, step) in enumerate(STEPS):
            with monkeypatch.context() as patched:
                done, has_left = getattr(store, step), Event()

                def leave_first(*arguments: object, done=done, has_left=has_left) -> object:
                    os.kill(receiver, signal.SIGSTOP)
                    has_left.set()
                    return done(*arguments)

                patched.setattr(store, step, leave_first)
                answer = thread.submit(box.cast, name(number), ballots[number])
                wait_until(has_left.is_set, "the standby to leave")  # the earlier commits wait too, briefly
                primary.sql("SELECT pg_cancel_backend(%s)", [waiting(primary, answer)])
                with pytest.raises(StorageError, match="standby"):
                    answer.result()
            answer = thread.submit(box.cast, name(number), ballots[number])
            waiting(primary, answer)
            wait_until(lambda: "Is the standby away?" in caplog.text, "the operator to be told")
            os.kill(receiver, signal.SIGCONT)
            references.append(str(answer.result().reference))
    primary.kill()
    standby.promote()
    verify_kept(folder, references)
