# SPDX-License-Identifier: GPL-3.0-or-later
"""The session store keeps no cookie. The upgrade, on both databases, is in test_written_sql.py."""

from __future__ import annotations

import hashlib
from datetime import timedelta
from pathlib import Path

import pytest
from asgiref.sync import async_to_sync
from django.core.management import call_command
from django.db import connection, transaction
from django.test import override_settings
from django.utils import timezone

from support.django_in_process import start_django

start_django()

from django.contrib.sessions.backends.db import SessionStore as ReleasedStore  # noqa: E402
from django.contrib.sessions.models import Session  # noqa: E402

from voting_site.sign_in.sessions import SessionStore  # noqa: E402

pytestmark = pytest.mark.usefixtures("django_alone")
DATA = {"user": "anna"}


def call(session: SessionStore, method: str, *arguments: object) -> object:
    """Call a method, which may be asynchronous."""
    function = getattr(session, method)
    return (async_to_sync(function) if method.startswith("a") else function)(*arguments)


def new_cookie(store: type = SessionStore, prefix: str = "") -> str:
    session = store()
    session.update(DATA)
    call(session, f"{prefix}save")
    return session.session_key


@pytest.mark.parametrize("prefix", ["", "a"], ids=["sync", "async"])
def test_only_the_cookie_reaches_a_session_and_no_row_holds_it(prefix: str) -> None:
    first = new_cookie(prefix=prefix)
    call(session := SessionStore(first), f"{prefix}cycle_key")
    cookie, (row,) = session.session_key, Session.objects.values_list()
    assert cookie not in repr(row)
    for wrong in (row[0], first):
        assert call(SessionStore(wrong), f"{prefix}load") == {}
        assert not call(SessionStore(), f"{prefix}exists", wrong)
        call(SessionStore(wrong), f"{prefix}save")
        call(SessionStore(wrong), f"{prefix}delete")
    assert call(SessionStore(), f"{prefix}exists", cookie)
    assert call(SessionStore(cookie), f"{prefix}load") == DATA
    call(SessionStore(cookie), f"{prefix}flush")
    assert not Session.objects.filter(pk=row[0]).exists()


def test_neither_release_takes_a_row_of_the_other_for_a_cookie() -> None:
    """As when a standby takes over before it is upgraded."""
    new_cookie()
    assert ReleasedStore(Session.objects.get().pk).load() == {}
    assert SessionStore(new_cookie(ReleasedStore)).load() == {}


def test_upgrade_leaves_no_cookie_in_the_files(tmp_path: Path) -> None:
    call_command("migrate", "voting_site", "0009", verbosity=0)
    # Rows that grow, as those of real sessions do: SQLite moves them between pages, and leaves some copies behind.
    cookies = [hashlib.sha256(b"%d" % number).hexdigest()[:32] for number in range(1000)]
    data, expiry = "x" * 80, timezone.now() + timedelta(minutes=10)
    Session.objects.bulk_create(Session(cookie, "", expiry) for cookie in cookies)
    with transaction.atomic(), connection.cursor() as cursor:
        cursor.executemany(
            "UPDATE django_session SET session_data = %s WHERE session_key = %s",
            [(data * (1 + ord(cookie[-1]) % 4), cookie) for cookie in sorted(cookies)],
        )
    call_command("migrate", verbosity=0)
    SessionStore.clear_expired()  # as the site does when it starts
    stored = b"".join(file.read_bytes() for file in tmp_path.glob("site.db*"))
    assert Session.objects.count() == len(cookies)
    assert [cookie for cookie in cookies if cookie.encode() in stored] == []


def test_new_secret_ends_sessions() -> None:
    cookie = new_cookie()
    with override_settings(SECRET_KEY="another"):
        assert not SessionStore().exists(cookie)


def test_request_that_a_sign_out_overtakes_is_answered_and_revives_nothing() -> None:
    from django.conf import settings
    from django.http import HttpResponse
    from django.test import RequestFactory

    from voting_site.sign_in.session_middleware import SessionMiddleware
    from voting_site.sign_in.sessions import SessionStore

    session = SessionStore()
    session["voter"] = 1
    session.save()

    def view(request):
        assert request.session["voter"] == 1
        SessionStore().delete(session.session_key)
        return HttpResponse("the page")

    request = RequestFactory().get("/")
    request.COOKIES[settings.SESSION_COOKIE_NAME] = session.session_key
    response = SessionMiddleware(view)(request)
    assert (response.content, list(response.cookies)) == (b"the page", [])
    assert not SessionStore().exists(session.session_key)
