# SPDX-License-Identifier: GPL-3.0-or-later
"""Every page that a signed-in voter can get, found from the routers: it leaves with its voter, and follows the vote."""

from __future__ import annotations

import re
import tarfile
import time
from collections.abc import Callable, Iterator
from io import BytesIO
from itertools import product
from pathlib import Path

import pytest
from playwright.sync_api import Browser, BrowserContext, Page, expect

from evote._core.record.amendments import HoursChange, SuspendChange
from evote.box import BallotBox
from evote.office.amendments import apply_amendment, propose_cancellation
from evote.web.elections.router import _PAGES
from support import honest_server
from support.embedded_site import VOTE, on_both_hosts
from support.hosted_browser import browser_site
from support.local_site import LocalSite
from support.site_browser import LARGE, Person
from support.site_stages import CLOSES
from support.tabs import CHOICES, CONTEST
from support.waiting import wait_until

pytestmark = pytest.mark.e2e
OTHER_CONTEST = "cspm-1"
VOTED = re.compile(
    r"\bVoted\b|You have voted|(vote|ballot) is recorded|You have finished voting|(is|are) final"
)


def site_routes(site: LocalSite) -> Iterator[str]:
    from django.urls import URLResolver, get_resolver

    def walk(resolver: URLResolver, prefix: str) -> Iterator[str]:
        for one in resolver.url_patterns:
            route = prefix + str(one.pattern)
            yield from walk(one, route) if isinstance(one, URLResolver) else [route]

    for route, contest in product(walk(get_resolver(), "/"), (CONTEST, OTHER_CONTEST)):
        known = route.replace("<slug:election>", site.place).replace("<slug:contest>", contest)
        yield re.sub(r"<[^>]+>", "unknown", known)


def embedded_routes() -> Iterator[str]:
    for page, contest in product(_PAGES, (CONTEST, OTHER_CONTEST)):
        yield f"{VOTE}/" + re.sub(r"\([^)]+\)", contest, page.path).replace("\\", "")


def voters_pages(site: LocalSite, context: BrowserContext) -> list[str]:
    """Return one address for each page that the voter gets by a link. Pages that do not exist count as one."""
    found: dict[str, str] = {}
    for route in dict.fromkeys(embedded_routes() if site.is_embedded else site_routes(site)):
        answer = context.request.get(site.url + route, max_redirects=0)
        is_shown = (
            "text/html" in answer.headers.get("content-type", "")
            and "content-disposition" not in answer.headers
        )
        if is_shown and "<main" in answer.text() and not route.startswith("/office/"):
            is_missing = answer.status == 404 and 'id="reference"' not in answer.text()
            found.setdefault("missing" if is_missing else route, site.url + route)
    assert len(found) >= (8 if site.is_embedded else 20), found
    return list(found.values())


def with_every_page_open(site: LocalSite, browser: Browser) -> tuple[Person, str, list[Page]]:
    """Return Anna at her receipt, its reference, and a tab for each page. Where it can be checked, it has been."""
    context = browser.new_context(**LARGE)
    # The stopped clock would hide from a page that it comes from the history.
    context.add_init_script("window.entriesOf = performance.getEntriesByType.bind(performance)")
    context.clock.install()
    context.add_init_script("performance.getEntriesByType = entriesOf")
    anna = site.person(context, "anna", "en")
    anna.sign_in()
    anna.visit(f"/scrutins/{site.place}/{CONTEST}/")
    anna.choose(CHOICES["a"])
    reference, tabs = anna.confirm(), [anna.page]
    with anna.page.expect_download():
        anna.click("Save my receipt")
    for address in voters_pages(site, context):
        tabs.append(tab := context.new_page())
        tab.goto(address)
        if tab.locator("#reference").count():
            tab.fill("#reference", reference)
            tab.click("#check button:enabled")
            expect(tab.locator("[data-fact=title]")).to_be_visible()
    return anna, reference, tabs


def shown_in(tab: Page) -> str:
    """Return what can be read on a page, with what its fields hold; "…" while one page follows another."""
    script = "document.body.innerText + [...document.querySelectorAll('textarea')].map((one) => one.value)"
    try:
        return tab.evaluate(f"document.readyState === 'complete' ? {script} : '…'")
    except Exception as error:
        if "navigat" not in str(error):
            raise
        return "…"


def comes_to_show(tab: Page, is_right: Callable[[str], object]) -> None:
    wait_until(
        lambda: (shown := shown_in(tab)) != "…" and is_right(shown), lambda: f"{tab.url}: {shown_in(tab)}"
    )


def tells_nothing(tab: Page, reference: str) -> None:
    comes_to_show(tab, lambda shown: not ("Lemaire" in shown or reference in shown or VOTED.search(shown)))


def by_the_button(anna: Person) -> None:
    anna.click("Sign out")
    anna.heading("Your vote is recorded in:")
    anna.page.wait_for_load_state()
    anna.page.clock.fast_forward(31_000)  # she has that long to read it


def by_a_delayed_sign_out(anna: Person, others: Callable[[], None]) -> None:
    """The other tabs are clear before the server hears of it, and one that is opened meanwhile does not stay."""
    held = []
    anna.page.route("**/sign-out/", lambda route: held.append(route))  # noqa: PLW0108 - no builtin
    anna.run("setTimeout(() => document.querySelector('#sign-out').click())")
    anna.wait_for(lambda: held)
    others()
    late = anna.page.context.new_page()
    late.goto(f"{anna.site.url}/scrutins/", wait_until="commit")
    late.wait_for_url("**/signed-out/*")
    held[0].continue_()
    anna.heading("You are signed out")
    anna.page.wait_for_load_state()
    anna.page.clock.fast_forward(31_000)


def by_inactivity(anna: Person) -> None:
    anna.page.clock.fast_forward(605_000)


def by_inactivity_with_a_delay(
    anna: Person, tabs: list[Page], are_clear: Callable[[list[Page]], None]
) -> None:
    """The tabs that do not sign out themselves are clear before the server hears of it."""
    held = []
    anna.page.context.route("**/sign-out/", lambda route: held.append(route))  # noqa: PLW0108 - no builtin
    named = [tab for tab in tabs if "Lemaire" in shown_in(tab)]
    anna.run("localStorage.setItem('evote:active:/', 0)")

    def waiting() -> list[Page]:
        return [route.request.frame.page for route in held]

    anna.wait_for(lambda: held and all("/left/" in tab.url or tab in waiting() for tab in named))
    are_clear([tab for tab in named if tab not in waiting()])
    for route in held:
        route.continue_()


def by_the_next_voter(anna: Person) -> None:
    anna.site.person(anna.page.context, "paul", "en").sign_in()


def by_the_host(anna: Person) -> None:
    """No script of ours is told."""
    if anna.site.is_embedded:
        anna.page.context.new_page().goto(f"{anna.site.url}/logout")
    else:
        from django.contrib.sessions.models import Session

        Session.objects.all().delete()
    anna.page.clock.fast_forward(16_000)


def by_the_host_with_a_delay(anna: Person) -> None:
    """The pages ask in between, and are told that she is still there."""
    held = []
    anna.page.context.route("**/logout", lambda route: held.append(route))  # noqa: PLW0108 - no builtin
    anna.run("fetch('/logout')")
    anna.wait_for(lambda: held)
    with anna.page.expect_response("**/state"):
        anna.page.clock.fast_forward(6000)
    with anna.page.expect_response("**/logout"):
        held[0].continue_()
    anna.page.clock.fast_forward(6000)


WAYS = {
    "site": ["button", "delayed button", "idle", "delayed idle", "next voter", "host"],
    "embedded": ["idle", "next voter", "host", "delayed host"],
}


@pytest.mark.parametrize(
    ("serve_site", "way"),
    [(host, way) for host, ways in WAYS.items() for way in ways],
    indirect=["serve_site"],
)
def test_no_page_outlives_its_voter(served: LocalSite, browser: Browser, way: str) -> None:
    anna, reference, tabs = with_every_page_open(served, browser)
    assert sum("Lemaire" in shown_in(tab) for tab in tabs) >= (1 if served.is_embedded else 15)
    assert sum(reference in shown_in(tab) for tab in tabs) == 2

    def are_clear(some: list[Page]) -> None:
        for tab in some:
            tells_nothing(tab, reference)

    {
        "button": lambda: by_the_button(anna),
        "delayed button": lambda: by_a_delayed_sign_out(anna, lambda: are_clear(tabs[1:])),
        "idle": lambda: by_inactivity(anna),
        "delayed idle": lambda: by_inactivity_with_a_delay(anna, tabs, are_clear),
        "next voter": lambda: by_the_next_voter(anna),
        "host": lambda: by_the_host(anna),
        "delayed host": lambda: by_the_host_with_a_delay(anna),
    }[way]()
    are_clear(tabs)
    if not served.is_embedded and way != "next voter":
        wait_until(lambda: not anna.page.request.get(f"{served.url}/state").json()["who"])
    history = anna.page.context.new_cdp_session(anna.page)
    for entry in reversed(
        history.send("Page.getNavigationHistory")["entries"][-4:-1]
    ):  # her ballot, and before
        with anna.page.expect_event("framenavigated"):
            history.send("Page.navigateToHistoryEntry", {"entryId": entry["id"]})
        tells_nothing(anna.page, reference)


def amend(site: LocalSite, change: object) -> None:
    honest_server.amend(site.election, change, time.time(), "A burst pipe")


@on_both_hosts
def test_every_page_says_that_the_vote_was_cancelled(served: LocalSite, browser: Browser) -> None:
    anna, reference, tabs = with_every_page_open(served, browser)
    addresses = [tab.url for tab in tabs]
    missing = next((tab.url for tab in tabs if served.is_embedded and "does not exist" in tab.title()), "")
    propose_cancellation(served.election, reason="A burst pipe", now=time.time())
    apply_amendment(served.election, actor="bea", now=time.time())

    def says_so(tab: Page) -> None:
        comes_to_show(tab, lambda shown: "was cancelled" in shown and not VOTED.search(shown))
        expect(tab.locator("#vote-state")).to_contain_text("A burst pipe")

    anna.page.clock.fast_forward(61_000)
    says_so(anna.page)  # without a touch
    assert anna.reference() == reference  # it may be evidence
    says_so(anna.page)
    for tab, address in zip(tabs, addresses, strict=True):
        if address != missing:  # it belongs to no vote
            says_so(tab)
            with anna.page.context.new_page() as fresh:
                fresh.goto(address)
                says_so(fresh)

    record = anna.page.request.get(served.url + anna.find("Download the public record").get_attribute("href"))
    with tarfile.open(fileobj=BytesIO(record.body())) as archive:
        assert b"A burst pipe" in archive.extractfile("record/amendments/1.json").read()
    if not served.is_embedded:
        anna.click("Sign out")
        anna.heading("You are signed out")
        says_so(anna.page)


@on_both_hosts
def test_a_choice_outlasts_a_suspension_and_the_closing_time_that_was_put_off(
    served: LocalSite, browser: Browser
) -> None:
    served.clock.move_to(CLOSES - 30)
    context = browser.new_context(**LARGE)
    context.clock.install()
    anna = served.person(context, "anna", "en")
    anna.sign_in()
    anna.visit(f"/scrutins/{served.place}/{CONTEST}/")
    anna.tick("blank")
    state = anna.page.locator("#vote-state")
    expect(state).to_be_hidden()

    amend(served, SuspendChange.make(contests=(OTHER_CONTEST,)))
    anna.stays_for(16)
    expect(state).to_contain_text("Suspended: CSPM")
    with BallotBox.open(served.election) as box:
        hours = box.public.timetable
    amend(served, HoursChange.make(closes=hours.closes + 7200, grace_ends=hours.grace_ends + 7200))
    for _ in range(0, hours.grace_ends - hours.closes + 400, 400):
        anna.page.keyboard.press("Shift")
        anna.page.request.get(f"{served.url}/state?active")
        served.clock.shift(400)
        anna.stays_for(400)
    expect(state).to_contain_text("Voting has been extended. Reason: A burst pipe")
    anna.stays_for(2)
    expect(anna.page.locator("input[value=blank]")).to_be_checked()
    anna.click("Continue")
    anna.confirm()


@on_both_hosts
def test_activity_in_any_tab_counts_and_a_hidden_tab_asks_less(served: LocalSite, browser: Browser) -> None:
    context = browser.new_context(**LARGE)
    context.clock.install()
    forgotten, reading = (served.person(context, "anna", "en") for _ in range(2))
    forgotten.sign_in()
    forgotten.page.wait_for_load_state("networkidle")
    forgotten.run("window.asked = 0; window.fetch = async () => { asked++; throw new TypeError() }")
    reading.visit(f"/lists/{served.place}/{CONTEST}/")
    for _ in range(3):
        reading.page.keyboard.press("Shift")
        forgotten.stays_for(400)

    def questions_in_a_minute() -> int:
        reading.page.keyboard.press("Shift")
        forgotten.run("asked = 0")
        forgotten.page.clock.run_for(61_000)
        return forgotten.run("return asked")

    assert 3 <= questions_in_a_minute() <= 13
    forgotten.run("Object.defineProperty(document, 'hidden', { value: true })")
    assert questions_in_a_minute() == 1


@on_both_hosts
def test_receipt_outlives_a_look_at_the_check_page_and_a_cancelled_print_but_not_the_visit(
    served: LocalSite, browser: Browser
) -> None:
    anna = served.person(browser.new_context(**LARGE), "anna", "en")
    anna.sign_in()
    anna.visit(f"/scrutins/{served.place}/{CONTEST}/")
    anna.choose(CHOICES["a"])
    reference, ballot = anna.confirm(), anna.page.url
    anna.run("dispatchEvent(new Event('afterprint'))")
    anna.click("Go to the next ballot")
    anna.reads("Have you printed or photographed your receipt?")
    anna.copy_reference()
    with anna.page.expect_download():
        anna.click("Save my receipt")
    key = anna.run("return JSON.parse(settings.textContent).receiptKey")

    anna.page.clock.install()
    anna.visit("/proof/")
    with anna.page.expect_request("**/state") as question:
        anna.page.clock.fast_forward(61_000)
    assert ("cookie" in question.value.all_headers()) == served.is_embedded  # the site is not told who checks
    expect(anna.page.locator("#menu").get_by_text("My ballots")).to_be_visible()
    anna.page.goto(ballot)
    assert anna.reference() == reference

    anna.page.context.clear_cookies()
    anna.sign_in()
    anna.page.goto(ballot)
    assert anna.run("return JSON.parse(settings.textContent).receiptKey") != key


def test_a_forgotten_tab_does_not_sign_out_an_organiser_who_works_on_the_desk(
    browser: Browser, tmp_path: Path
) -> None:
    with browser_site(browser, tmp_path) as site:
        working = site.organiser.page
        working.context.clock.install()
        working.goto(f"{site.address}/office/desk/")
        forgotten = Person(working.context, site, "anna", "en")
        forgotten.page.goto(f"{site.address}/legal-notice/")
        expect(forgotten.page.locator("#sign-out")).to_be_visible()
        for _ in range(3):
            working.keyboard.press("Shift")
            forgotten.stays_for(400)

        working.click("#sign-out")
        forgotten.page.wait_for_url("**/left/?office")


@pytest.mark.parametrize("kiosk", [{}, {"KIOSK": "1"}], ids=["site", "kiosk"])
def test_the_receipts_own_button_signs_out_and_the_other_tab_leaves_once(
    serve_site: Callable[..., LocalSite], browser: Browser, kiosk: dict[str, str]
) -> None:
    site, context = serve_site(**kiosk), browser.new_context(**LARGE)
    context.clock.install()
    lina, other = (site.person(context, "lina", "en") for _ in range(2))
    lina.sign_in()
    other.visit("/scrutins/")
    lina.click("Vote")
    lina.choose("blank")
    lina.confirm()
    held = []
    lina.page.route("**/sign-out/", lambda route: held.append(route))  # noqa: PLW0108 - no builtin
    lina.follow("#receipt .onward")  # which asks about the receipt
    lina.run("setTimeout(() => document.querySelector('#receipt .onward').click())")
    lina.wait_for(lambda: held)
    other.heading("This page was closed")
    other.page.wait_for_load_state("networkidle")
    other.run("window.isSamePage = true")
    other.page.evaluate("new Promise((go) => setTimeout(go, 1500))")
    assert other.run("return window.isSamePage")
    with lina.page.expect_navigation():
        held[0].continue_()
    assert not context.request.get(f"{site.url}/state").json()["who"]
