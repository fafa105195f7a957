# SPDX-License-Identifier: GPL-3.0-or-later
"""The voting site's pages in a browser: hours, sessions, receipts, and life without JavaScript."""

from __future__ import annotations

import base64
import json
import re
import sqlite3
from collections.abc import Callable
from contextlib import closing
from datetime import UTC, datetime, timedelta
from pathlib import Path
from zoneinfo import ZoneInfo

import pypdfium2
import pytest
from playwright.sync_api import Browser, Route, expect

from evote._core.record.ballot_reference import Reference
from evote.box import BallotBox
from support.local_site import LocalSite
from support.site_browser import LARGE, PHONE, Person, keeping
from support.site_stages import (
    CLOSES,
    DAY_BEFORE,
)

pytestmark = pytest.mark.e2e

SESSION = 300


@pytest.fixture
def sealed_site(serve_site: Callable[..., LocalSite]) -> LocalSite:
    """Serve an election that opens tomorrow, and sign people out sooner than others."""
    return serve_site("sealed", SESSION_SECONDS=str(SESSION))


def test_home_page_counts_down_and_reloads_at_opening(sealed_site: LocalSite, browser: Browser) -> None:
    anna = Person(browser.new_context(**PHONE), sealed_site, "anna", "fr")
    anna.page.clock.install()
    anna.visit()
    anna.reads("Voting opens on")
    countdown = anna.page.locator(".countdown")
    expect(countdown).to_have_text(re.compile(r"(0 jour\s+23 heures|1 jour\s+0 heure)\s+[0-9]+ minute"))
    first = countdown.inner_text()
    anna.page.clock.fast_forward(61_000)
    expect(countdown).not_to_have_text(first)
    anna.sent.clear()
    anna.page.clock.fast_forward(86400_000)
    anna.stays_for(31)  # the server says that nothing has changed
    sealed_site.clock.shift(86400)
    with anna.page.expect_navigation():
        anna.page.clock.run_for(31_000)
    sealed_site.clock.shift(-86400)
    assert [one.url for one in anna.sent if one.is_navigation_request()] == [f"{sealed_site.url}/"]
    anna.sign_in()
    assert anna.page.get_by_role("link", name=re.compile("^Voter –")).count() == 0


def test_opening_time_uses_server_clock_and_shows_both_time_zones(
    sealed_site: LocalSite, browser: Browser
) -> None:
    abroad = browser.new_context(**LARGE, timezone_id="America/Guadeloupe")
    hugo = Person(abroad, sealed_site, "hugo", "en")
    hugo.page.clock.install(time=DAY_BEFORE - 3 * 3600)  # a device that is slow
    hugo.visit()
    expect(hugo.page.locator(".countdown")).to_have_text(re.compile(r"0 days\s+23 hours|1 day\s+0 hours"))
    with BallotBox.open(sealed_site.folder / "election") as box:
        opens = datetime.fromtimestamp(box.public.timetable.opens, UTC)
    there, here = (
        opens.astimezone(ZoneInfo(zone)).strftime("%A %-d %B %Y at %H:%M")
        for zone in ("Europe/Paris", "America/Guadeloupe")
    )
    told = f"Voting opens on {there} (Paris time; {here} on this device) and runs until"
    expect(hugo.page.locator(".lead")).to_contain_text(told)
    anna = Person(browser.new_context(**PHONE, timezone_id="Europe/Brussels"), sealed_site, "anna", "fr")
    anna.visit()
    expect(anna.page.locator(".lead")).to_contain_text("(heure de Paris) au")
    expect(anna.page.locator("footer p")).to_contain_text("00, de 9 h à 18 h (heure de Paris)")


@pytest.fixture
def late_site(serve_site: Callable[..., LocalSite]) -> LocalSite:
    """Serve an election whose hour of closing has just passed; who was connected has twenty minutes."""
    started = serve_site("public-log")
    started.clock.move_to(CLOSES + 60)
    return started


def test_only_already_connected_voter_can_vote_after_closing_time(
    late_site: LocalSite, browser: Browser
) -> None:
    hugo = Person(browser.new_context(**LARGE), late_site, "hugo", "en")
    with BallotBox.open(late_site.folder / "election") as box:
        closes = box.public.timetable.closes
    with BallotBox.open(late_site.folder / "election", clock=lambda: closes - 60) as box:
        box.slot(voter=hugo.identity["voter"], contest="csn")
    hugo.visit()
    hugo.reads("Voting closed on %(closes)s. If")
    assert hugo.page.get_by_role("link", name="Vote", exact=True).count() == 0
    hugo.click("Finish voting")
    hugo.sign_in()
    expect(hugo.page.locator(".cards a:visible")).to_have_text("Vote – CSN, Médecine")
    hugo.open_ballot("csn")
    hugo.open_ballot("cspm-2")
    hugo.reads("Voting closed on %(closes)s. It is too late")
    expect(hugo.page.locator("#choice")).to_have_count(0)
    hugo.open_ballot("csn")
    hugo.choose("blank")
    reference = hugo.confirm()

    two_days = timedelta(days=2)  # by which this device is ahead
    ahead = Person(browser.new_context(**LARGE), late_site, "hugo", "en")
    ahead.page.clock.install(time=CLOSES + 60 + two_days.total_seconds())

    def set_clock(route: Route) -> None:
        set_it = f"Date.now = () => {1000 * (CLOSES + 60 + two_days.total_seconds())};\n"
        answer = route.fetch()
        route.fulfill(response=answer, body=set_it + answer.text())

    ahead.page.context.route("**/bundles/*/worker.js", set_clock)
    ahead.visit("/proof/")
    ahead.write("Tracking code or ballot reference", reference)
    ahead.follow("#check button:enabled")
    ahead.reads("Your ballot was found")
    ahead.page.context.route("**/v1/reference", lambda route: route.fulfill(json={"presence": "pending"}))
    ahead.follow("#check button:enabled")  # the service does not say whether it holds the ballot
    ahead.reads("This device’s clock is fast.")
    assert ahead.page.locator("#verdict .missing").count() == 0


def alone(person: Person, seconds: int) -> None:
    """Do nothing for some time."""
    person.page.wait_for_load_state()  # its programs count from then
    person.page.clock.fast_forward(1000 * seconds)


@pytest.mark.parametrize("device", [PHONE, LARGE], ids=["phone", "large"])
def test_idle_voter_is_signed_out_even_on_scrolled_page(
    served: LocalSite, browser: Browser, device: dict[str, object]
) -> None:
    hugo = Person(browser.new_context(**device | {"locale": "en-GB"}), served, "hugo", "en")
    hugo.page.clock.install()
    hugo.sign_in()
    hugo.visit("/lists/")
    hugo.page.locator("main li a").first.click()
    hugo.page.wait_for_url("**/lists/*/*/")
    hugo.page.evaluate("scrollTo(0, 900)")
    alone(hugo, 545)
    hugo.reads("You will be signed out in")  # which moves the page
    hugo.page.screenshot()  # scrolling is reported with the next frame
    alone(hugo, 60)
    hugo.reads("For your safety, the session ended")
    assert hugo.page.locator("#sign-out").count() == 0
    hugo.visit("/scrutins/")
    hugo.heading("Sign in")


def test_session_can_be_extended_and_ends_when_another_tab_changes_user(
    served: LocalSite, browser: Browser
) -> None:
    anna = Person(browser.new_context(**LARGE), served, "anna", "en")
    anna.page.clock.install()
    anna.sign_in()
    for _ in range(3):
        alone(anna, 545)
        anna.click("Stay signed in")
        anna.reads("Hello")
        expect(anna.find("Stay signed in")).to_be_hidden()
    hugo = Person(anna.page.context, served, "hugo", "en")
    hugo.sign_in()
    expect(anna.page).to_have_url(f"{served.url}/left/")  # the page named her
    anna.reads("Somebody signed in or out")
    other = anna.page.context.new_page()
    other.goto(f"{served.url}/scrutins/")
    expect(other.get_by_role("link", name=hugo.identity["name"])).to_be_visible()
    other.locator("#sign-out").click()
    expect(other).to_have_url(f"{served.url}/signed-out/")
    expect(hugo.page).to_have_url(f"{served.url}/left/")


def test_slow_sign_out_is_not_mistaken_for_sign_out_in_another_tab(
    served: LocalSite, browser: Browser
) -> None:
    """The answer erases the browser's storage while the page is still there, waiting for the next one."""
    anna = Person(browser.new_context(**LARGE), served, "anna", "en")
    anna.sign_in()
    anna.page.wait_for_load_state()
    slow = {"offline": False, "latency": 1500, "downloadThroughput": -1, "uploadThroughput": -1}
    anna.page.context.new_cdp_session(anna.page).send("Network.emulateNetworkConditions", slow)
    with anna.page.expect_navigation(wait_until="commit"):
        anna.click("Sign out")
    assert anna.page.url == f"{served.url}/signed-out/"


def test_page_marked_to_stay_open_hides_voter_name_after_idle_sign_out(
    served: LocalSite, browser: Browser
) -> None:
    lina = Person(browser.new_context(**LARGE), served, "lina", "en")
    lina.page.clock.install()
    lina.sign_in()
    lina.page.evaluate("document.body.dataset.keep = ''")
    with lina.page.expect_response("**/sign-out/"):
        alone(lina, 605)
    expect(lina.page.get_by_text(lina.identity["name"])).to_have_count(0)
    expect(lina.page.locator("[name=page_voter]")).to_have_count(0)
    expect(lina.page).to_have_url(f"{served.url}/scrutins/")
    lina.page.context.new_page().goto(f"{served.url}/scrutins/")
    expect(lina.page.context.pages[1].get_by_role("heading", name="Sign in")).to_be_visible()
    lina.page.evaluate("delete document.body.dataset.keep")
    alone(lina, 605)
    expect(lina.page).to_have_url(f"{served.url}/signed-out/?idle")


def at_the_recap(person: Person, contest: str) -> None:
    person.page.clock.install()
    person.sign_in()
    person.open_ballot(contest)
    person.choose("blank")


def signed_out_while_sending(person: Person, *, arrives: bool) -> Route:
    """Confirm, and wait for the answer until the page signs out; return the request."""
    held: list[Route] = []
    person.page.context.route("**/v1/ballot", held.append)
    person.click("Confirm my vote")
    person.wait_for(lambda: held)
    assert not arrives or held[0].fetch().ok
    with person.page.expect_response("**/sign-out/"):
        alone(person, 605)
    return held[0]


def stays_to_be_read(person: Person, text: str) -> None:
    person.reads(text)
    person.stays_for(400)
    person.reads(text)
    alone(person, 205)
    expect(person.page).to_have_url(f"{person.site.url}/signed-out/?idle")


def test_ballot_rejection_stays_visible_after_automatic_sign_out(served: LocalSite, browser: Browser) -> None:
    anna = Person(browser.new_context(**LARGE), served, "anna", "en")
    at_the_recap(anna, "csn")
    expect(anna.page.locator(".as:visible")).to_have_text("Voter: Anna Lemaire, no. 1001 on the roll.")
    expect(anna.page.locator(".rare")).to_be_hidden()
    signed_out_while_sending(anna, arrives=False).continue_()
    stays_to_be_read(anna, "This choice was not recorded.")


def test_unsaved_receipt_leaves_at_idle_sign_out_and_is_back_after_sign_in(
    served: LocalSite, browser: Browser
) -> None:
    hugo = Person(browser.new_context(**LARGE), served, "hugo", "en")
    at_the_recap(hugo, "cd")
    signed_out_while_sending(hugo, arrives=True)
    hugo.page.close()
    hugo = Person(hugo.page.context, served, "hugo", "en")
    hugo.sign_in()
    alone(hugo, 605)  # on a page that holds no ballot
    expect(hugo.page).to_have_url(f"{served.url}/signed-out/?idle")
    hugo.sign_in()
    hugo.click("Get my receipt")
    hugo.reads("This device has checked the receipt of the ballot that you sent")
    alone(hugo, 605)
    expect(hugo.page).to_have_url(f"{served.url}/signed-out/?idle")
    assert hugo.run("return sessionStorage.length") == 0
    hugo.sign_in()
    hugo.click("Get my receipt")
    hugo.reads("Save it to check your vote later")


def test_receipt_that_comes_after_the_sign_out_is_not_shown(served: LocalSite, browser: Browser) -> None:
    hugo = Person(browser.new_context(**LARGE), served, "hugo", "en")
    at_the_recap(hugo, "cd")
    signed_out_while_sending(hugo, arrives=True).continue_()
    hugo.reads("Your ballot is recorded.")
    expect(hugo.page.locator("#receipt")).to_be_hidden()
    stays_to_be_read(hugo, "Your session has ended.")


CLIENT = """{
  const answers = %s;
  const { postMessage } = Worker.prototype;
  Worker.prototype.postMessage = function (asked) {
    const answer = answers[asked.method]?.shift();
    if (answer) this.dispatchEvent(new MessageEvent("message", { data: { call: asked.call, ...answer } }));
    else postMessage.call(this, asked);
  };
}"""


@pytest.mark.parametrize(
    ("check", "text"),
    [
        ("ACT-7", "The voting service’s answer fails a check"),
        ("WGT-4", "The voting service cannot show that this entry on the roll is yours."),
    ],
)
def test_ballot_page_shows_voter_weight_and_reason_for_ballot_rejection(
    served: LocalSite, browser: Browser, check: str, text: str
) -> None:
    answers = {
        "place": [{"result": {"voter": "1004", "weight": 64, "rare": True}}],
        "cast": [{"error": {"name": "Refused", "check": check}}],
    }
    paul = Person(browser.new_context(**LARGE), served, "paul", "en")
    paul.page.add_init_script(CLIENT % json.dumps(answers))
    at_the_recap(paul, "csn")
    expect(paul.page.locator(".as:visible")).to_have_text(
        "Voter: Paul Besson, no. 1004 on the roll, with 64 votes."
    )
    paul.reads("Few voters have the same voting weight as you")
    paul.click("Confirm my vote")
    paul.reads(text)
    assert "was sent" not in paul.text("#alert")


def test_scanned_ballot_reference_stays_out_of_browser_history(
    served: LocalSite, browser: Browser, tmp_path: Path
) -> None:
    reference = Reference(b"keyi", b"election", 0, b"l" * 32, 1_700_000_000, b"s" * 64)
    device = keeping(browser, tmp_path, **PHONE)
    anna = Person(device, served, "anna", "fr")
    anna.visit(f"/r#{reference}")
    anna.reads("This reference is incomplete")
    expect(anna.page).to_have_url(f"{served.url}/r")
    device.close()
    with closing(sqlite3.connect(tmp_path / "Default" / "History")) as history:
        shown = {address for (address,) in history.execute("SELECT url FROM urls WHERE NOT hidden")}
    assert shown == {f"{served.url}/r"}


def printed(voter: Person) -> str:
    margins = {"displayHeaderFooter": True}  # as people print
    pdf = voter.page.context.new_cdp_session(voter.page).send("Page.printToPDF", margins)
    with pypdfium2.PdfDocument(base64.b64decode(pdf["data"])) as document:
        (paper,) = (page.get_textpage().get_text_range() for page in document)
    return paper


def test_printed_or_saved_receipt_omits_voter_name_and_time(served: LocalSite, browser: Browser) -> None:
    paul = Person(browser.new_context(**LARGE), served, "paul", "en")
    paul.sign_in()
    paul.click("Vote")
    paul.choose("blank")
    reference = paul.confirm()
    assert reference in "".join(printed(paul).split())  # though it was folded away
    paul.unfold_receipt()
    shown = paul.text("#receipt dl")
    assert paul.identity["name"] in shown
    assert re.search(r"[0-9]:[0-9]{2} \(Paris time", shown)
    paul.click("Send the proof")
    paul.reads("Your proof of voting was sent to")
    with paul.page.expect_download() as saved:
        paul.click("Save my receipt")
    file = saved.value.path().read_text()
    for text in (one.replace(served.url, "") for one in (file, printed(paul))):
        assert reference in "".join(text.split())
        for own in ("Paul", "Besson", "1004", "example.org", ":"):
            assert own not in text
    assert "Number of votes" not in shown
    draw = "given => import('/static/site/receipt.js').then(one => one.draw(given))"  # the bundle's source
    paul.page.evaluate(draw, {"code": "", "reference": "", "sections": [], "weight": 100})
    expect(paul.page.locator("#receipt .weighs:visible")).to_have_text("Number of votes100")
    expect(paul.page.locator("#receipt .counted")).to_be_hidden()
    for hyphens in (
        "a-" * 79 + "a",
        "a" + "a-" * 78 + "aa",
        "aa" + "a--" * 52 + "a",
    ):  # one at the end of a line was lost
        given = {"code": "", "reference": hyphens, "sections": [], "weight": 1}
        paul.page.evaluate(draw, given)
        assert hyphens in "".join(printed(paul).split())
    paul.visit("/proof/")
    for pasted in (file, f"{served.url}/r#{reference}"):
        paul.write("Tracking code or ballot reference", pasted)
        paul.follow("#check button:enabled")
        paul.reads("The site’s signature is valid.")


def test_pages_explain_javascript_requirement_when_disabled(served: LocalSite, browser: Browser) -> None:
    lina = Person(browser.new_context(**LARGE, java_script_enabled=False), served, "anna", "en")
    lina.visit("/proof/")
    expect(lina.page.locator("noscript p").filter(visible=True)).to_have_text(
        lina.word("Your device does the checking")
    )
    lina.page.get_by_role("button", name="A very large").click()
    expect(lina.page.locator("html")).to_have_attribute("data-text", "3")
    lina.sign_in()
    expect(lina.page.locator("html")).to_have_attribute("data-text", "3")
    lina.open_ballot("cspm-1")
    expect(lina.page.locator("noscript p").filter(visible=True)).to_have_text(
        lina.word("Your ballot is encrypted on this device. That needs")
    )
    served.clock.shift(600)
    lina.visit("/scrutins/")  # the server forgets by itself
    lina.heading("Sign in")


def test_browser_formats_times_correctly_across_daylight_saving_change(
    served: LocalSite, browser: Browser
) -> None:
    reader = Person(browser.new_context(**LARGE, timezone_id="Europe/Paris"), served, "anna", "en")
    reader.visit("/")
    told = "return import('/static/site/time.js').then((time) => time.written(new Date(arguments[0])))"
    assert reader.run(told, "2024-03-31T00:59Z") == "Sunday 31\u00a0March 2024 at 01:59 (Paris time)"
    assert reader.run(told, "2024-03-31T01:00Z") == "Sunday 31\u00a0March 2024 at 03:00 (Paris time)"
