# SPDX-License-Identifier: GPL-3.0-or-later
"""The waiting page: under overload, while a database is away, and in place of a page that is late."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import AbstractContextManager, contextmanager
from pathlib import Path
from threading import Event, Semaphore
from unittest.mock import patch

import httpx
import pytest
from bs4 import BeautifulSoup
from django.db import OperationalError
from django.db.backends.utils import CursorWrapper
from django.http import HttpResponse
from playwright.sync_api import Browser, expect

from evote.box import BallotBox
from evote.errors import CouldNotCheck
from support.accessibility import axe_faults
from support.local_site import LocalSite
from support.site_browser import LARGE, PEOPLE, Person
from support.site_client import Stranger, officer, signed_in, words
from support.waiting import DEADLINE

ROOM = "voting_site.overload.waiting_room"
ANNA = PEOPLE["anna"]


@contextmanager
def overloaded(site: LocalSite) -> Iterator[None]:
    """Keep two requests unanswered, and let that be too many."""
    arrived, released = Semaphore(0), Event()

    def slow(*_: object) -> tuple[bytes, str]:
        arrived.release()
        released.wait(DEADLINE)
        return b"", "image/png"

    with patch.multiple(ROOM, BUSY_REQUESTS=2, BUSY_SECONDS=0), ThreadPoolExecutor(2) as pool:
        with patch("voting_site.pages.custom_pages.emblem_file", slow):
            for _ in range(2):
                pool.submit(Stranger(site).http.get, "/emblem")
                assert arrived.acquire(timeout=DEADLINE)
        try:
            yield
        finally:
            released.set()


def database_away(at: str = "") -> AbstractContextManager[object]:
    """Let those statements of the site's database fail that begin so."""
    execute = CursorWrapper.execute

    def failing(cursor: CursorWrapper, sql: str, params: object = None) -> object:
        if sql.startswith(at):
            raise OperationalError
        return execute(cursor, sql, params)

    return patch.object(CursorWrapper, "execute", failing)


def box_fails(method: str) -> AbstractContextManager[object]:
    return patch.object(BallotBox, method, side_effect=CouldNotCheck("Away.", check="BOX-2"))


def navigating(visitor: Stranger) -> Stranger:
    visitor.http.headers["Accept"] = "text/html"
    return visitor


def submit(visitor: Stranger, path: str, origin: str = "", **fields: str) -> httpx.Response:
    """Post a form, and show the answer even if its status is 503."""
    fields["csrfmiddlewaretoken"] = visitor.cookie("csrftoken")
    visitor.response = visitor.http.post(path, data=fields, headers={"Origin": origin or visitor.site.url})
    visitor.page = BeautifulSoup(visitor.response.text, "html.parser")
    return visitor.response


def test_newcomers_keep_their_places_without_a_database(site: LocalSite) -> None:
    first, second = navigating(Stranger(site)), navigating(Stranger(site, language="fr"))
    with overloaded(site), database_away():
        for path in ("/", "/sign-in/"):
            page = first.http.get(path)
            assert "You are number 1 in the queue. Estimated wait: less than a minute." in words(page)
            assert "numéro 2" in words(second.http.get(path))
        assert "number 2" in words(second.http.get("/?lang=en"))
        assert "numéro 2" in second.http.get("/waiting/").json()["position"]
    assert (page.status_code, page.headers["Retry-After"], page.headers["Cache-Control"]) == (
        503,
        "2",
        "no-store",
    )
    site.clock.shift(1.2)
    assert [one.http.get("/waiting/").status_code for one in (second, first)] == [202, 200]
    assert [one.http.get("/").status_code for one in (second, first)] == [503, 200]


def test_altered_ticket_and_stale_session_go_to_the_end(site: LocalSite) -> None:
    visitor = navigating(Stranger(site))
    with overloaded(site):
        visitor.http.get("/")
        cookies = f"__Host-queue=0{visitor.cookie('queue')[1:]}; __Host-sessionid=stale"
        assert "number 2" in words(visitor.http.get("/sign-in/", headers={"Cookie": cookies}))


@pytest.mark.e2e
def test_voters_under_way_officers_and_checks_are_not_queued(site: LocalSite) -> None:
    anna, president = navigating(Stranger(site)), navigating(officer(site, "president"))
    code = anna.code_of(ANNA)
    with overloaded(site):
        assert anna.enters(code)
        for path in ("/", "/scrutins/", f"/scrutins/{site.place}/cspm-1/", f"/vote/{site.place}/v1/voter"):
            assert anna.http.get(path).status_code == 200
        assert president.http.get("/bureau/").status_code == 200
        check = navigating(Stranger(site)).http.get("/proof/")
        assert (check.status_code, dict(check.cookies)) == (200, {})


def test_posted_form_is_kept_as_text_and_ticket_ends_at_sign_in(site: LocalSite) -> None:
    anna, markup = navigating(Stranger(site)).visit("/sign-in/"), '"><script>{{ é }}'
    with overloaded(site):
        assert submit(anna, "/sign-in/", "https://other.example").status_code == 403
        submit(anna, "/sign-in/", identifier=ANNA["identifier"], number=ANNA["number"], note=markup)
    assert anna.field("note")["value"] == markup
    assert not site.texts_to(ANNA["phone"])
    site.clock.shift(2)
    assert anna.press("Try again").path == "/sign-in/code/"
    (text,) = site.texts_to(ANNA["phone"])
    assert anna.cookie("queue")
    assert anna.fill(code=text).press("Sign in").path == "/scrutins/"
    assert not anna.cookie("queue")


@pytest.mark.resilience
@pytest.mark.parametrize("statement", ["", "INSERT", "UPDATE django_session"])
def test_sign_in_code_is_kept_while_the_database_is_away(site: LocalSite, statement: str) -> None:
    anna = navigating(Stranger(site)).visit("/sign-in/")
    code = anna.code_of(ANNA)
    with database_away(statement):
        assert "The site cannot answer at the moment." in words(submit(anna, "/sign-in/code/", code=code))
    assert anna.http.get(anna.page.main["data-poll"]).status_code == 200
    assert anna.press("Try again").path == "/scrutins/"


def test_only_an_outage_gives_the_waiting_page(site: LocalSite) -> None:
    with box_fails("open"):
        assert "Please wait" in words(navigating(Stranger(site)).http.get("/"))
    anna = navigating(signed_in(site, ANNA))
    with box_fails("status"):
        assert "Please wait" in words(anna.http.get("/scrutins/"))
    with database_away():
        assert anna.http.get(f"/vote/{site.place}/v1/voter").status_code == 503
    with patch.object(BallotBox, "status", side_effect=KeyError):
        assert anna.http.get("/scrutins/").status_code == 500


def test_late_page_is_replaced_by_the_waiting_page(site: LocalSite) -> None:
    from voting_site.overload.waiting_page import Visit

    replaced, waiting_page = Event(), Visit.waiting_page
    with (
        patch(f"{ROOM}.DEADLINE_SECONDS", 0),
        patch.object(Visit, "waiting_page", lambda visit: replaced.set() or waiting_page(visit)),
        patch(
            "voting_site.pages.views.render", lambda *_: replaced.wait(DEADLINE) and HttpResponse("belated")
        ),
    ):
        page = navigating(Stranger(site)).http.get("/")
    assert "Please wait" in words(page)
    assert "belated" not in page.text


def test_static_files_are_compressed_and_revalidated(site: LocalSite) -> None:
    http, path = Stranger(site).http, "/static/site/waiting.js"
    plain, packed = http.get(path), http.get(path, headers={"Accept-Encoding": "gzip"})
    assert (packed.content, packed.headers["Content-Encoding"]) == (plain.content, "gzip")
    assert http.get(path).headers == plain.headers
    assert http.get(path, headers={"If-None-Match": plain.headers["ETag"]}).status_code == 304
    assert http.get("/static/site/%2e%2e/settings.py").status_code == 404
    assert http.post(path).status_code == 405


@pytest.mark.e2e
def test_chromium_keeps_place_form_and_ballot_through_overload_and_outage(
    serve_site: Callable[..., LocalSite], browser: Browser, axe: Path
) -> None:
    site = serve_site()
    anna, hugo = (
        Person(browser.new_context(**LARGE | {"locale": language}), site, name, language)
        for name, language in (("anna", "en"), ("hugo", "fr"))
    )
    anna.sign_in()
    with box_fails("status"):
        anna.open_ballot("cspm-1")
        anna.reads("The site cannot answer at the moment.")
        assert axe_faults(anna.page, axe) == []
    anna.choose("olivier")
    hugo.visit("/sign-in/")
    hugo.page.locator("[name=identifier]").fill(hugo.identity["identifier"])
    hugo.page.locator("[name=number]").fill(hugo.identity["number"])
    before = site.now()

    with overloaded(site):
        navigating(Stranger(site)).http.get("/")
        hugo.click("Send me a sign-in code")
        expect(hugo.page.locator("#position")).to_contain_text("numéro 2")
        assert axe_faults(hugo.page, axe) == []
        with box_fails("cast"):
            anna.click("Confirm my vote")
            anna.reads("There is no answer yet.")
        anna.run("dispatchEvent(new Event('online'))")  # spares the pause
        anna.heading("You have voted!")
        hugo.heading("Please wait")
    sent = [request.post_data for request in anna.sent if request.url.endswith("/v1/ballot")]
    assert len(sent) > len(set(sent)) == 1
    with BallotBox.open(site.election) as box:
        assert box.turnout()["cspm-1"] == 1

    site.clock.shift(2)
    hugo.heading("Enter your sign-in code")
    hugo.write("Sign-in code", hugo.code_sent(before))
    hugo.click("Sign in")
    hugo.heading("Hello")
