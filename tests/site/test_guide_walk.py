# SPDX-License-Identifier: GPL-3.0-or-later
"""Everything that the voter guide shows on a page, done in Chromium on a phone and on a large screen.

One election is followed from the day before its opening to its results. Every page must fit the screen, give the
help desk's number, and leave the browser's console free of errors.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from pathlib import Path

import pypdfium2
import pytest
from playwright.sync_api import Browser, BrowserContext, Locator, expect

from evote.box import BallotBox
from support import site_tour
from support.local_site import LocalSite
from support.site_browser import LARGE, PHONE, SPILLING, Person, scan
from support.site_stages import CLOSES, NOW, PASSWORD, open_vote
from support.web_api import serve
from voting_site.demo import VOTERS
from voting_site.demo.openid_provider import Provider

pytestmark = pytest.mark.e2e

SIGNED, FOUND = "The site’s signature is valid.", "The ballot was found in the box."
LISTED = "Your ballot was found"
LABELLED = "A ballot with this tracking code is in the ballot box"


@dataclass(frozen=True)
class Receipt:
    code: str
    reference: str
    scanned: str


class Walk:
    """The site, and people who each have a device of one kind."""

    def __init__(self, site: LocalSite, browser: Browser, device: dict[str, object], folder: Path) -> None:
        self.site, self.browser, self.device, self.folder = site, browser, device, folder
        self.language = str(device["locale"])[:2]
        self.errors: list[str] = []

    def window(self, **options: object) -> BrowserContext:
        context = self.browser.new_context(**self.device, timezone_id="Europe/Paris", **options)
        context.grant_permissions(["clipboard-read", "clipboard-write"])
        context.on("weberror", lambda error: self.errors.append(str(error.error)))
        context.on(
            "console",
            lambda said: said.type == "error" and self.errors.append(f"{said.location['url']}: {said.text}"),
        )
        return context

    def person(self, name: str, **options: object) -> Person:
        return Person(self.window(**options), self.site, name, self.language)

    def look(self, person: Person) -> None:
        """Check what must hold on every page."""
        page = person.page
        page.wait_for_load_state()
        width = page.viewport_size["width"]
        assert person.run(SPILLING, width) == [], page.url
        assert person.run("return document.documentElement.scrollWidth") <= width, page.url
        assert person.run("return document.documentElement.lang") == self.language
        expect(page.locator("footer .help")).to_contain_text(re.compile(r"0 800 00 00 00.*\b18\b"))


@pytest.fixture(params=[PHONE, pytest.param(LARGE, marks=pytest.mark.exhaustive)], ids=["390", "1440"])
def walk(
    request: pytest.FixtureRequest, serve_site: Callable[..., LocalSite], browser: Browser, tmp_path: Path
) -> Iterator[Walk]:
    (tmp_path / "people.csv").write_text(VOTERS, encoding="utf-8")
    provider = Provider("", tmp_path / "people.csv")
    with serve(provider.application()) as provider.issuer:
        openid = {
            "OPENID": provider.issuer,
            "OPENID_NAME": "Pro Santé Connect",
            "OPENID_SECRET": "of this test",
        }
        yield Walk(serve_site("sections", **openid), browser, request.param, tmp_path)


@pytest.mark.exhaustive
@pytest.mark.exhaustive
def test_every_voter_guide_page_works_without_console_errors(walk: Walk) -> None:
    site = walk.site
    anna, hugo, paul = (walk.person(name) for name in ("anna", "hugo", "paul"))
    wait_for_the_opening(walk, anna)
    read_lists_and_statements(walk, anna)
    read_the_advice_in_large_text(walk, anna)
    sign_in_with_a_recovered_id(walk, anna)
    read_the_profile_and_sign_out(walk, anna)
    helper = walk.person("hugo")
    have_the_id_sent_again(walk, helper)

    site.clock.move_to(NOW)
    open_vote(site.folder)
    sign_in_by_identity(walk, hugo)
    receipts = cast_every_ballot(walk, hugo)
    find_the_vote_final(walk, hugo)
    with BallotBox.open(site.election) as box:
        box.publish(forced=True)
    check_by_reference_and_qr_code(walk, walk.person("hugo"), receipts["csn"])
    stay_idle(walk, walk.person("lina"))
    finish_in_the_grace_period(walk, paul, late=anna)

    site.count()
    check_after_the_count(walk, hugo, receipts["csn"])
    have_a_code_looked_up(walk, helper, receipts["csn"])
    download_the_minutes(walk, hugo)
    assert [one for one in walk.errors if not is_intended(one)] == []


def is_intended(error: str) -> bool:
    """Chromium logs every 404. The QR code's page answers so by design, and so does a log that is not public yet."""
    return re.search(r"(/r(#.*)?|/record/checkpoint): .* 404", error) is not None


def wait_for_the_opening(walk: Walk, person: Person) -> None:
    person.visit()
    person.reads("Voting has not opened yet")
    expect(person.page.locator(".lead")).to_contain_text(re.compile(r"17\s(March|mars) 2026 .* 10\b.* 11\b"))
    expect(person.page.locator(".countdown")).to_have_text(re.compile(r"1 (day|jour)\s+0 h"))
    person.heading("What to have ready")
    walk.look(person)


def pdf_behind(person: Person, link: Locator) -> str:
    answer = person.page.request.get(person.site.url + link.get_attribute("href"))
    assert answer.headers["content-type"] == "application/pdf"
    with pypdfium2.PdfDocument(answer.body()) as document:
        return "\n".join(page.get_textpage().get_text_range() for page in document)


def read_lists_and_statements(walk: Walk, person: Person) -> None:
    person.click("Read the lists")
    person.heading("Lists and candidates")
    walk.look(person)
    person.open_ballot("cspm-1")
    expect(person.page.locator(".candidates li")).to_have_count(25)
    walk.look(person)
    assert "Tilleul" in pdf_behind(person, person.find("Election statement"))
    printed = pdf_behind(person, person.find("All lists, to print"))
    assert all(name in printed for name in person.page.locator(".candidates li").all_inner_texts())


def read_the_advice_in_large_text(walk: Walk, person: Person) -> None:
    person.click("Voting safely")
    for advice in ("Press the padlock", "Beware of suspicious emails", "On a computer, keep the antivirus"):
        person.reads(advice)
    size = "return parseFloat(getComputedStyle(document.querySelector('main p')).fontSize)"
    usual = person.run(size)
    for choice in ("3", "1"):
        person.open_menu()
        person.follow(f".text-size [value='{choice}']")
        person.page.reload()  # the choice is kept
        assert (person.run(size) > 1.4 * usual) == (choice == "3")
        walk.look(person)
    for _ in range(2):
        before = person.run("return document.documentElement.lang")
        person.open_menu()
        person.follow("#menu [hreflang]")
        expect(person.page.locator("html")).not_to_have_attribute("lang", before)


def id_mailed_to(person: Person) -> str:
    mail = person.site.mails_to(person.identity["email"])[-1]
    return re.search(r"\b[A-Z0-9]{8}\b", mail.body)[0]


def sign_in_with_a_recovered_id(walk: Walk, person: Person) -> None:
    number = person.identity["number"]
    person.visit()
    person.click("I cannot find my voter ID")
    person.write("RPPS number", person.identity["rpps"])
    person.write("Ordre registration number", f"75{number}")
    person.click("Send me my voter ID")
    person.reads("Leave out the département number")
    walk.look(person)
    person.write("Ordre registration number", f"75/{number}")
    person.click("Send me my voter ID")
    person.heading("Check your messages")
    walk.look(person)
    voter_id = id_mailed_to(person)

    person.visit()
    person.click("Sign in to see my ballots")
    person.click("Send me a sign-in code")
    person.reads("Enter your voter ID.")
    walk.look(person)
    person.write("Voter ID", voter_id.lower())
    person.write("Ordre registration number", f"0{number}A")
    before = person.site.now()
    person.click("Send me a sign-in code")
    code = person.code_sent(before)
    person.write("Sign-in code", code[:4])
    person.click("Sign in")
    person.reads("The sign-in code has")
    walk.look(person)
    person.write("Sign-in code", code)
    person.click("Sign in")
    person.heading("Hello")
    expect(person.page.locator("main .state")).to_have_text([person.word("Not open yet")] * 2)
    walk.look(person)


def read_the_profile_and_sign_out(walk: Walk, person: Person) -> None:
    person.open_profile()
    for known in ("name", "email", "number", "rpps"):
        expect(person.page.locator("main")).to_contain_text(person.identity[known])
    walk.look(person)
    person.click("Sign out")
    person.heading("You are signed out")
    walk.look(person)
    person.visit("/scrutins/")
    person.heading("Sign in")


def enter_the_office(person: Person, name: str) -> None:
    person.visit("/office/sign-in/")
    person.page.fill("[name=username]", name)
    person.page.fill("[name=password]", PASSWORD)
    person.click("Sign in")


def have_the_id_sent_again(walk: Walk, helper: Person) -> None:
    enter_the_office(helper, "helper")
    helper.click("Voters’ accounts")
    helper.write("Name or number", helper.identity["rpps"])
    helper.click("Find the voter")
    helper.click("Resend the voter ID")
    helper.reads("The voter ID was sent")
    walk.look(helper)
    assert id_mailed_to(helper) == helper.identity["identifier"]
    member = walk.person("hugo")
    enter_the_office(member, "member")
    expect(member.page.locator("#helped")).to_contain_text(re.compile(r"Hugo Perrin, .* \(helper\)"))
    walk.look(member)


def sign_in_by_identity(walk: Walk, person: Person) -> None:
    person.visit()
    person.reads("Voting is open until")
    walk.look(person)
    person.follow(".opening .button")
    expect(person.find("Use %(name)s")).to_contain_text("Pro Santé Connect")
    walk.look(person)
    person.sign_in_by_identity()


def cast_every_ballot(walk: Walk, person: Person) -> dict[str, Receipt]:
    """Vote for a list, then blank, then for a list; the states follow on the dashboard and in the side panel."""
    assert person.states() == ["not voted"] * 3
    walk.look(person)
    person.open_ballot("cspm-2")
    expect(person.page.locator("main .state").first).to_have_text(person.word("Started, not recorded"))
    assert person.page.locator("main nav").is_visible() == (walk.device is LARGE)
    person.click("My ballots")  # which stands in for the panel on a phone
    person.heading("Hello")
    assert person.states() == ["in progress", "not voted", "not voted"]
    walk.look(person)
    person.open_ballot("cspm-2")
    read_the_ballot(walk, person)
    receipts = {}
    for done, (contest, choice) in enumerate(
        {"cspm-2": "platane", "csn": "blank", "cd": "platane"}.items(), 1
    ):
        expect(person.page).to_have_url(re.compile(f"/{contest}/$"))
        choose_and_change(walk, person, choice)
        receipts[contest] = confirm_and_keep(walk, person)
        assert person.states() == ["voted"] * done + ["not voted"] * (3 - done)
        if done < 3:
            person.click("Go to the next ballot")
    person.reads("You have finished voting.")
    mail_the_proof_of_voting(walk, person, receipts["cd"])
    return receipts


def read_the_ballot(walk: Walk, person: Person) -> None:
    person.follow("#choice summary")
    expect(person.page.locator(".candidates li:visible")).to_have_count(5)
    assert "Tilleul" in pdf_behind(person, person.find("Election statement"))
    walk.look(person)


def choose_and_change(walk: Walk, person: Person, choice: str) -> None:
    person.choose("olivier")
    expect(person.page.locator(".chosen")).to_contain_text("Olivier")
    person.click("Change my choice")
    person.choose(choice)
    chosen = person.page.locator(".chosen")
    expect(chosen).to_contain_text(person.word("Blank vote") if choice == "blank" else "Platane")
    last_line, button = chosen.bounding_box(), person.find("Confirm my vote").bounding_box()
    assert button["y"] > last_line["y"] + last_line["height"]  # nobody confirms without passing the recap
    walk.look(person)


def confirm_and_keep(walk: Walk, person: Person) -> Receipt:
    reference, code = person.confirm(), person.text("#receipt .code")
    assert re.fullmatch("[0-9A-Z]{4}-[0-9A-Z]{4}-[0-9A-Z]{4}", code)
    person.unfold_receipt()
    facts = person.page.locator("#receipt dl")
    for fact in (person.identity["name"], "Élections des praticiens", re.compile(r"17\s\w+ 2026 .* 10\b")):
        expect(facts).to_contain_text(fact)
    walk.look(person)
    for button, text in {"Copy the tracking code": code, "Copy the reference": reference}.items():
        person.click(button)
        person.wait_for(lambda text=text: person.run("return navigator.clipboard.readText()") == text)
    return Receipt(code, reference, scan(person))


def mail_the_proof_of_voting(walk: Walk, person: Person, receipt: Receipt) -> None:
    person.click("Send the proof")
    person.reads("Your proof of voting was sent to")
    walk.look(person)
    mail = walk.site.mails_to(person.identity["email"])[-1]
    assert receipt.code not in mail.message().as_string()
    employer = walk.person("hugo")
    employer.page.goto(re.search(r"http\S+proof=\S+", mail.body)[0])
    employer.heading("The signature is valid: the person below has voted")
    expect(employer.page.locator(".verdict")).to_contain_text("Hugo Perrin")
    walk.look(employer)


def find_the_vote_final(walk: Walk, person: Person) -> None:
    person.forget_shown_receipts()
    person.page.reload()
    person.reads("The attendance list shows that you have voted. Your vote is final")
    expect(person.page.locator("#choice:visible, #receipt:visible")).to_have_count(0)
    walk.look(person)
    person.click("Back to my ballots")
    person.heading("You have finished voting.")
    assert person.states() == ["voted"] * 3
    walk.look(person)


def expect_the_place(walk: Walk, person: Person) -> None:
    place = [re.compile("^Élections des praticiens"), "CSN, Médecine", "Collège unique", "Sud"]
    expect(person.page.locator("#verdict dd")).to_have_text(place)
    walk.look(person)


def check_by_reference_and_qr_code(walk: Walk, person: Person, receipt: Receipt) -> None:
    person.page.goto(receipt.scanned)
    person.reads(LISTED)
    expect_the_place(walk, person)
    person.visit("/proof/")
    site_tour.check(person, "", "Enter your tracking code")
    site_tour.check(person, receipt.reference, SIGNED)
    person.reads(LISTED)
    expect_the_place(walk, person)


def stay_idle(walk: Walk, person: Person) -> None:
    person.page.clock.install()
    person.sign_in()
    person.page.wait_for_load_state()
    person.page.clock.fast_forward("09:05")
    person.reads("You will be signed out in")
    walk.look(person)
    person.page.clock.fast_forward("01:00")
    person.reads("For your safety, the session ended")
    walk.look(person)
    person.visit("/scrutins/")
    person.heading("Sign in")


def finish_in_the_grace_period(walk: Walk, person: Person, late: Person) -> None:
    walk.site.clock.move_to(CLOSES - 60)
    person.sign_in()
    walk.site.clock.move_to(CLOSES + 60)
    person.open_ballot("csn")
    person.reads("Voting closed on %(closes)s. You had")
    person.choose("olivier")
    walk.look(person)
    person.confirm()
    late.sign_in()
    expect(late.page.locator("main .state")).to_have_text([late.word("Closed; you did not vote")] * 2)
    walk.look(late)


def check_after_the_count(walk: Walk, person: Person, receipt: Receipt) -> None:
    """With the reference and with the tracking code, on the site and in a saved page without a network."""
    person.visit("/proof/")
    with person.page.expect_download() as download:
        person.click("Save this page, to check offline")
    download.value.save_as(walk.folder / "saved.html")
    offline = walk.person("hugo", offline=True)
    offline.page.goto((walk.folder / "saved.html").as_uri())
    for reader in (person, offline):
        for typed, verdict in {receipt.reference: FOUND, receipt.code.lower(): LABELLED}.items():
            reader.sent.clear()
            site_tour.check(reader, typed, verdict)
            reader.reads("The results are published")
            expect_the_place(walk, reader)
            if typed == receipt.reference:  # the site is not told which ballot it is
                assert not [one for one in reader.sent if one.post_data]


def have_a_code_looked_up(walk: Walk, helper: Person, receipt: Receipt) -> None:
    enter_the_office(helper, "helper")
    helper.write("Tracking code", receipt.code)
    helper.click("Search")
    helper.heading("A ballot with this tracking code was found")
    expect(helper.page.locator(".verdict")).to_contain_text("Sud")
    walk.look(helper)


def download_the_minutes(walk: Walk, person: Person) -> None:
    person.visit()
    walk.look(person)
    person.click("See the results")
    person.heading("Minutes and downloads")
    walk.look(person)
    minutes = "Minutes in French (PDF)" if person.language == "fr" else "Minutes in English (PDF)"
    assert "CSN, Médecine" in pdf_behind(person, person.find(minutes))
