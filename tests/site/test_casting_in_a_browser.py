# SPDX-License-Identifier: GPL-3.0-or-later
"""The model-based test's minimal scenarios in Chromium, and ballot page behaviour that needs a browser."""

from __future__ import annotations

import re
from collections.abc import Callable

import pytest
from bs4 import BeautifulSoup
from playwright.sync_api import Browser, BrowserContext, Route, expect

from evote.box import BallotBox
from support import vote_status_checks
from support.casting_scenarios import SHORTEST
from support.embedded_site import on_both_hosts_if_exhaustive
from support.local_site import LocalSite
from support.site_browser import LARGE, PHONE, Person
from support.tabs import CHOICES, CONTEST, Fault

pytestmark = pytest.mark.e2e


class RealTabs:
    """The rules of the model that the shortest scenarios use, in a real browser."""

    def __init__(self, site: LocalSite, context: BrowserContext, box: BallotBox) -> None:
        self.site, self.context, self.box = site, context, box
        self.tabs: dict[str, Person] = {}
        self.sent: dict[str, bytes] = {}
        self._confirming = ""
        context.clock.install()
        context.route("**/v1/ballot", self._note)

    def _note(self, route: Route) -> None:
        self.sent[self._confirming] = route.request.post_data_buffer
        route.continue_()

    def _tab(self, name: str) -> Person:
        self.tabs[name] = person = Person(self.context, self.site, "anna", "en")
        if len(self.tabs) == 1:
            person.sign_in()
        return person

    def _fail(self, route: Route) -> None:
        route.fulfill(status=503)

    def _lose_answer(self, route: Route) -> None:
        self.sent[self._confirming] = route.request.post_data_buffer
        route.fetch()
        route.abort()

    def review(self, tab: str) -> None:
        person = self._tab(tab)
        person.visit(f"/scrutins/{self.site.place}/{CONTEST}/")
        person.choose(CHOICES[tab])
        expect(person.page.locator(".confirm")).to_be_visible()

    def confirm(self, tab: str, fault: Fault | None = None) -> None:
        if tab not in self.tabs:
            self.review(tab)
        if fault:
            self.context.route(
                f"**/v1/{fault.route}", {"fails": self._fail, "answer lost": self._lose_answer}[fault.fate]
            )
        self._confirming = tab
        self.tabs[tab].click("Confirm my vote")
        expect(self.tabs[tab].page.locator("#alert:visible, #receipt:visible").first).to_be_visible()

    def confirm_in_both(self) -> None:
        self.review("b")
        self.confirm("a")
        self.confirm("b")
        expect(self.tabs["b"].page.locator("#receipt .code")).to_have_text(
            self.tabs["a"].text("#receipt .code")
        )

    def wait(self, seconds: int) -> None:
        self.site.clock.shift(seconds)
        with self.context.expect_event("response", lambda answer: answer.url.endswith("/sign-out/")):
            self.context.clock.fast_forward(1000 * seconds)

    def network_recovers(self) -> None:
        self.context.unroute("**/v1/ballot", self._fail)
        person = self.tabs[self._confirming]
        person.run("dispatchEvent(new Event('online'))")  # spares the pause
        expect(person.page.locator("#sent")).to_be_hidden()

    def sign_out(self, tab: str) -> None:
        self._tab(tab).click("Sign out")
        self.tabs[tab].heading("You are signed out")

    def check(self) -> None:
        states = self.box.status("1001")
        in_box = {tab: vote_status_checks.holds(self.box, ballot) for tab, ballot in self.sent.items()}
        for tab, person in self.tabs.items():
            if "/signed-out/" in person.page.url:
                voted = {
                    self.box.public.manifest.contest(one).title: states[one] == "voted" for one in states
                }
                vote_status_checks.check_signed_out_page(
                    BeautifulSoup(person.page.content(), "html.parser").main, voted
                )
                continue
            shown = [
                person.text(".ballot"),
                *person.page.locator("nav [aria-current] + .state").all_inner_texts(),
            ]
            said = " ".join(" ".join(shown).split())
            facts = (
                tab in self.sent,
                in_box.get(tab, False),
                tuple(in_box.values()),
                states[CONTEST] == "voted",
            )
            vote_status_checks.check_sentences(said, vote_status_checks.Facts(*facts, voted_before=False))
            vote_status_checks.check_outcome_is_told(said)


@pytest.mark.parametrize("name", SHORTEST)
def test_casting_fault_scenarios_show_true_vote_status_in_chromium(
    served: LocalSite, browser: Browser, name: str
) -> None:
    steps, told = SHORTEST[name]
    with BallotBox.open(served.election) as box:
        real = RealTabs(served, browser.new_context(**LARGE), box)
        for rule, *given in steps:
            getattr(real, rule)(*given)
            real.check()
        last = real.tabs["b" if "b" in real.tabs else "a"]
        expect(last.page.locator("main")).to_contain_text(told, use_inner_text=True)
        real.check()
        if name == "page not held":  # much later it leaves, for a page that tells the next person nothing
            last.page.clock.fast_forward(605_000)
            last.reads("This page cannot tell whether your votes were recorded.")


def switch_language(person: Person) -> None:
    person.open_menu()
    with person.page.expect_navigation():
        person.follow("a[hreflang]")
    person.language = "fr" if person.language == "en" else "en"


@on_both_hosts_if_exhaustive
def test_ballot_choice_and_receipt_survive_language_switch(
    serve_site: Callable[..., LocalSite], browser: Browser
) -> None:
    context = browser.new_context(**PHONE, permissions=["clipboard-read", "clipboard-write"])
    anna = serve_site("questions").person(context, "anna", "fr")
    anna.sign_in()
    anna.open_ballot("delegues")
    anna.tick("a")
    switch_language(anna)
    expect(anna.page.locator("#choice input[value=a]")).to_be_checked()
    anna.choose("c")
    chosen = anna.page.locator(".chosen li").all_inner_texts()
    switch_language(anna)
    anna.heading("Review your choice")
    assert anna.page.locator(".chosen li").all_inner_texts() == chosen
    assert anna.run("return sessionStorage.length") == 0
    reference = anna.confirm()
    switch_language(anna)
    expect(anna.page.locator("#receipt .reference")).to_have_text(reference)

    anna.unfold_receipt()
    anna.click("Copy the tracking code")
    anna.reads("Tracking code copied")
    assert anna.run("return navigator.clipboard.readText()") == anna.text("#receipt .code")


@pytest.mark.parametrize("meanwhile", ["the session expires", "the program fails"])
def test_stored_ballot_choice_is_erased_when_it_cannot_be_restored_after_language_switch(
    served: LocalSite, browser: Browser, meanwhile: str
) -> None:
    lina = Person(browser.new_context(**LARGE), served, "lina", "en")
    lina.sign_in()
    lina.click("Vote")
    lina.tick("blank")
    if meanwhile == "the session expires":
        served.clock.shift(600)
    else:
        lina.page.add_init_script("delete window.Worker")
    switch_language(lina)
    expect(lina.page.locator("#alert:visible, [name=identifier]")).to_be_visible()
    assert lina.run("return sessionStorage.length") == 0


def test_receipt_page_reports_outcome_of_proof_of_voting_email(served: LocalSite, browser: Browser) -> None:
    lina = Person(browser.new_context(**LARGE), served, "lina", "en")
    lina.sign_in()
    lina.page.route("**/state", lambda route: route.abort())  # or the page would leave with the session
    lina.click("Vote")
    lina.choose("blank")
    lina.confirm()
    lina.unfold_receipt()
    lina.click("Send the proof")
    lina.reads("Your proof of voting was sent to")
    lina.page.route(re.compile("/attendance/$"), lambda route: route.abort(), times=1)
    lina.click("Send the proof")
    lina.reads("The site did not answer, so it is not known")
    served.clock.shift(600)
    lina.click("Send the proof")
    lina.reads("Your session has ended, and the email was not sent.")
