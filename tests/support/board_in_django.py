# SPDX-License-Identifier: GPL-3.0-or-later
"""The Django tables and view of release 0.5.0, and `SqlBoard`, under races, rollbacks and killed processes.

It is a program, since the tests' own Django is the voting site's. It takes the settings of the database as JSON.
"""

from __future__ import annotations

import itertools
import json
import os
import signal
import sys
import tempfile
import uuid
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, nullcontext, suppress
from pathlib import Path
from unittest.mock import patch
from urllib.parse import quote

import django
import pytest
from django.conf import settings
from django.db import DatabaseError, connection, transaction
from django.test import Client
from django.urls import clear_url_caches, path

from evote import AlreadyVoted, NotOpen, Receipt, Reference, SqlBoard
from evote.board import transactions
from support.board_election import CLOSES, OPENS, RELEASED_TABLES, BoardElection, make_draft

VOTERS = [str(number) for number in range(1, 21)]
urlpatterns = []


def opened(name: str = "", **changes) -> BoardElection:
    import django_tables

    vote, name = BoardElection(make_draft(**changes), VOTERS), name or uuid.uuid4().hex
    Path(settings.VOTE_SECRETS, name).write_bytes(vote.secret.to_secret_bytes())
    vote.board = django_tables.board(name)
    vote.ask_trustees(OPENS)
    return vote


def attempt(call):
    """Return what a call returns on this thread's connection, or None if it is refused or loses a race."""
    with closing(connection), suppress(AlreadyVoted, NotOpen, *LOSES):
        return call()


def race(prefix: str, first, second) -> tuple:
    """Stall `first` before it writes a row with this prefix, while another connection runs `second`."""
    from django_tables import Table

    other, write = [], Table.__setitem__

    def write_late(table, name, data):
        if name.startswith(prefix) and not other:
            other.append(None)
            other.append(pool.submit(attempt, second))
            with suppress(TimeoutError):  # it should be waiting for the lock
                other[1].result(1)
        write(table, name, data)

    with ThreadPoolExecutor(1) as pool, patch.object(Table, "__setitem__", write_late):
        return attempt(first), other[1].result()


def cast_races_the_closing() -> None:
    vote = opened()
    receipt, _ = race("voted/", lambda: vote.cast("1", now=CLOSES - 1), lambda: vote.board.advance(CLOSES))
    vote.finish()
    assert vote.look_up(receipt).confirmed


def one_voter_casts_twice_at_once() -> None:
    vote = opened()
    receipts = race("voted/", lambda: vote.cast("1"), lambda: vote.cast("1"))
    assert vote.finish()["council"]["blue"] == sum(map(bool, receipts)) == 1


def two_writers_never_take_the_log_back() -> None:
    vote, sizes = opened(times=[OPENS + 3600]), []
    vote.cast("1"), vote.cast("2", now=OPENS + 4000)

    def advance(now: int) -> None:
        vote.board.advance(now)
        sizes.append(int(vote.board.record["checkpoint"].split(b"\n")[1]))

    race("record/checkpoint", lambda: advance(OPENS + 3600), lambda: advance(CLOSES))
    advance(OPENS + 3600)
    assert sizes == sorted(sizes)
    assert vote.finish()["council"]["blue"] == 2


def eight_threads_share_one_board() -> None:
    vote = opened()
    ballots = [(voter, vote.encrypt(voter)) for voter in VOTERS for _ in range(2)]
    calls = [lambda ballot=ballot: vote.board.cast(*ballot, OPENS) for ballot in ballots]
    calls[25:25] = [lambda: vote.board.advance(CLOSES) and None] * 3
    with ThreadPoolExecutor(8) as pool:
        receipts = list(filter(None, pool.map(attempt, calls)))
    assert vote.finish()["council"]["blue"] == len(receipts) > 0
    assert all(vote.look_up(receipt).confirmed for receipt in receipts)


def view_is_safe_under_atomic_requests() -> None:
    from django.contrib.auth.models import User
    from django_views import cast

    vote, client = opened("council"), Client()
    client.force_login(User.objects.create(pk=1, username="first"))
    urlpatterns[:] = [path("cast", cast), path("forgetful", lambda request: cast(request))]  # noqa: PLW0108
    clear_url_caches()
    with patch("django_views.timezone") as clock:
        clock.now.return_value = OPENS
        with pytest.raises(RuntimeError, match="durable"):
            client.post("/forgetful", vote.encrypt("1"), "application/json")
        assert not vote.board.has_voted("1", "council")
        given = client.post("/cast", vote.encrypt("1"), "application/json").json()
        assert client.post("/cast", vote.encrypt("1"), "application/json").json()["check"] == "BOX-7"
    vote.finish()
    assert vote.look_up(Receipt(Reference.parse(given["reference"]), given["code"])).confirmed


def rollback_of_the_host_loses_no_ballot_of_sql_board() -> None:
    from django.contrib.auth.models import User

    vote = BoardElection()
    vote.board = SqlBoard.create(vote.secret, _address_beside(connection.settings_dict))
    vote.ask_trustees(OPENS)
    with transaction.atomic():
        User.objects.create(pk=2, username="undone")
        receipt = vote.cast("voter-a")
        transaction.set_rollback(True)
    assert not User.objects.filter(username="undone").exists()
    assert vote.finish()["council"]["blue"] == 1
    assert vote.look_up(receipt).confirmed


def _address_beside(database: dict) -> str:
    """Return the address of Django's own PostgreSQL database, or of another file of SQLite."""
    if connection.vendor == "sqlite":
        return "sqlite:///board.db"
    account = f"{database['USER']}:{quote(database['PASSWORD'], safe='')}"
    return f"postgresql://{account}@{database['HOST']}:{database['PORT']}/{database['NAME']}"


def killed_until_done(call) -> int:
    """Run a call in child processes, each killed at a later write than the one before; return how many were."""
    from django_tables import Table

    def dying(method, writes, at):
        def write(*arguments):
            method(*arguments)
            if next(writes) == at:
                os.kill(os.getpid(), signal.SIGKILL)

        return write

    for at in itertools.count():
        connection.close()
        if not (child := os.fork()):
            writes = itertools.count()
            for name in ("__setitem__", "__delitem__"):
                setattr(Table, name, dying(getattr(Table, name), writes, at))
            call()
            os._exit(0)
        if (status := os.waitstatus_to_exitcode(os.waitpid(child, 0)[1])) != -signal.SIGKILL:
            assert status == 0
            return at
    raise AssertionError


def processes_are_killed_in_every_step() -> None:
    vote = opened()
    ballot = vote.encrypt("1")
    killed = killed_until_done(lambda: vote.board.cast("1", ballot, OPENS))
    for _ in ("close", "decrypt", "minutes"):
        killed += killed_until_done(lambda: vote.board.advance(CLOSES))
        for answer in vote.answers(CLOSES):
            killed += killed_until_done(lambda answer=answer: vote.board.receive(answer))
    killed += killed_until_done(lambda: vote.board.advance(CLOSES))
    assert killed > 50
    assert vote.finish()["council"]["blue"] == 1


if __name__ == "__main__":
    database = json.loads(sys.argv[1])
    LOSES = (DatabaseError,) if "isolation_level" in database.get("OPTIONS", {}) else ()
    sys.path.append(str(RELEASED_TABLES))
    # Threads stand for processes here, so only the database's lock may order them.
    patch.object(transactions, "_PROCESS_LOCK", nullcontext()).start()
    settings.configure(
        DATABASES={"default": database | {"ATOMIC_REQUESTS": True}},
        INSTALLED_APPS=[f"django.contrib.{name}" for name in ("auth", "contenttypes", "sessions")],
        MIDDLEWARE=[
            "django.contrib.sessions.middleware.SessionMiddleware",
            "django.contrib.auth.middleware.AuthenticationMiddleware",
        ],
        ROOT_URLCONF=__name__,
        ALLOWED_HOSTS=["testserver"],
        SECRET_KEY="for this test alone",
        VOTE_SECRETS=tempfile.mkdtemp(dir="."),
    )
    django.setup()
    from django.core.management import call_command
    from django_tables import Row

    call_command("migrate", verbosity=0)
    with connection.schema_editor() as editor:
        editor.create_model(Row)
    for scenario in sys.argv[2:]:
        globals()[scenario]()
