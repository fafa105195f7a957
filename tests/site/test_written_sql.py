# SPDX-License-Identifier: GPL-3.0-or-later
"""The site's written SQL on both kinds of database: times to the microsecond, booleans, and simultaneous requests."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack
from datetime import UTC, datetime, timedelta
from itertools import product
from pathlib import Path
from unittest.mock import Mock

import pytest
import time_machine
from django.contrib.sessions.backends.base import CreateError
from django.core.management import call_command
from django.db import DatabaseError, connection
from django.db.models import QuerySet
from django.forms import model_to_dict
from django.test import RequestFactory, override_settings
from django.utils import timezone

from support.site_on_postgresql import create_service, using_service

pytestmark = pytest.mark.resilience
NOW, INSTANT = datetime(2030, 7, 1, 23, 30, tzinfo=UTC), timedelta(microseconds=1)
AROUND = (NOW - INSTANT, NOW, NOW + INSTANT)  # SQLite compares texts, and writes a whole second shorter


@pytest.fixture(params=["sqlite", "postgresql"], autouse=True)
def database(request, django_alone: None, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[None]:
    with ExitStack() as stack:
        if request.param == "postgresql":
            create_service(request.getfixturevalue("servers"), tmp_path, monkeypatch)
            stack.enter_context(using_service())
            call_command("migrate", verbosity=0)
        assert connection.vendor == request.param
        with time_machine.travel(NOW, tick=False), timezone.override("Indian/Reunion"):
            yield


def together(call: Callable[[], object], times: int) -> list:
    def run(_: int) -> object:
        try:
            return call()
        finally:
            connection.close()

    connection.close()
    with ThreadPoolExecutor(times) as pool:
        return list(pool.map(run, range(times)))


def test_outbox_finds_exactly_the_work_that_is_due() -> None:
    from voting_site.outbox import channels, due_work, outcomes
    from voting_site.outbox.models import PENDING, Channel, Mailing, Message, State
    from voting_site.sending import dispatcher

    for state, due, expires in product(State, AROUND, (None, *AROUND)):
        message = Message.objects.create(channel="email", priority=1, state=state, due=due, expires=expires)
        is_queued, has_expired = state == State.QUEUED, expires == NOW - INSTANT
        assert due_work.is_message_due() == (
            state == State.SENDING or has_expired or (is_queued and due <= NOW)
        )
        found = dispatcher._if_queued(message.pk)
        assert (found and model_to_dict(found)) == (model_to_dict(message) if is_queued else None)
        assert outcomes._delete_pending(message) == (state in PENDING)
        message.delete()
    for stage, start in product(Mailing.Stage, AROUND):
        mailing = Mailing.objects.create(stage=stage, start=start)
        assert due_work.is_mailing_due() == (stage == Mailing.Stage.SCHEDULED and start <= NOW)
        mailing.delete()
    channels.stop("email", "535")
    assert model_to_dict(channels.health_of("email")) == model_to_dict(Channel.objects.get())


def test_sign_in_codes_expire_on_time_and_simultaneous_attempts_all_count() -> None:
    from django.contrib.auth.models import User

    from voting_site.accounts.models import Account, RateLimitCounter, SignInCode, known_kinds
    from voting_site.accounts.rate_limits import within_limit
    from voting_site.outbox.models import Message
    from voting_site.sign_in import codes

    user, request = User.objects.create(username="5", email="a@example.org"), RequestFactory().get("/")
    account = Account.objects.create(user=user, rpps="1", professional_number="2", imported={"a": "é"})
    for made in AROUND:
        code, digits = codes.new_code(request, account, long=False)
        SignInCode.objects.update(made=made - codes.CODE_LIFETIME)
        Message.objects.create(channel="email", priority=1, reference=code.reference)
        is_valid = made > NOW
        assert codes.is_code_queued(request, account) == is_valid
        assert codes.last_valid_code(request) == (code if is_valid else None)
        assert bool(used := codes.use_code(request, digits)) == is_valid
        SignInCode.objects.all().delete()
    assert (model_to_dict(used.account), used.account.user) == (model_to_dict(account), user)
    assert used.long is False

    _, digits = codes.new_code(request, account, long=False)
    assert not any(together(lambda: codes.use_code(request, "wrong"), codes.MAX_ATTEMPTS - 1))
    assert SignInCode.objects.get().trials == codes.MAX_ATTEMPTS - 1
    assert not codes.is_out_of_attempts(request)
    assert codes.use_code(request, digits)
    assert SignInCode.objects.get().made == NOW - codes.CODE_LIFETIME + codes.REPLAY_WINDOW
    assert all(together(lambda: codes.use_code(request, digits), codes.MAX_ATTEMPTS - 1))
    assert not any(together(lambda: codes.use_code(request, digits), 8))
    assert codes.is_out_of_attempts(request)

    assert sum(together(lambda: within_limit("key", 5), 12)) <= 5
    assert RateLimitCounter.objects.get().count == 12
    assert [within_limit("key", limit, count=0) for limit in (11, 12)] == [False, True]

    assert known_kinds() == ["rpps", "professional_number"]
    Account.objects.update(needs_ordre_number=True)
    assert known_kinds() == ["professional_number"]


def test_upgrade_hashes_each_session_once_or_none_and_signs_nobody_out(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    from django.contrib.sessions.backends.db import SessionStore as ReleasedStore
    from django.contrib.sessions.models import Session

    from voting_site.accounts.session_rows import stored_key
    from voting_site.sign_in.sessions import SessionStore

    def released_session(user: str) -> str:
        session = ReleasedStore()
        session["user"] = user
        session.save()
        return session.session_key

    def migrate_again() -> None:
        call_command("migrate", "voting_site", "0009", verbosity=0)
        call_command("migrate", verbosity=0)

    def rows() -> set[tuple]:
        return set(Session.objects.values_list())

    cookies = {released_session(user): user for user in ("anna", "hugo")}
    with override_settings(SECRET_KEY="a former secret"):
        ended = released_session("lina")
    before = rows()
    call_command("migrate", "voting_site", "0009", verbosity=0)
    with monkeypatch.context() as failing:  # once the table has been emptied
        failing.setattr(QuerySet, "bulk_create", Mock(side_effect=DatabaseError))
        with pytest.raises(DatabaseError):
            call_command("migrate", verbosity=0)
    assert rows() == before

    for _ in range(2):
        migrate_again()
        assert {(key, expiry) for key, _, expiry in rows()} == {
            (stored_key(key), expiry) for key, _, expiry in before
        }
        assert {cookie: SessionStore(cookie)["user"] for cookie in cookies} == cookies
        assert SessionStore(ended).load() == {}
        # Nor on a server that still has the earlier release.
        for store, (key, *_) in product((SessionStore, ReleasedStore), rows()):
            assert store(key).load() == {}

    session = SessionStore(cookie := next(iter(cookies)))
    session.cycle_key()
    with pytest.raises(CreateError):
        session.save(must_create=True)
    assert (SessionStore(cookie).load(), SessionStore(session.session_key).load()) == ({}, {"user": "anna"})
