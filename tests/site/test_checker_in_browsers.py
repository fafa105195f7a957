# SPDX-License-Identifier: GPL-3.0-or-later
"""Ballot audits with two browsers: one on the voting site, and a checker that reads screenshots of it (CHK)."""

from __future__ import annotations

import io
import shutil
from collections.abc import Iterator
from pathlib import Path

import pytest
import zxingcpp
from PIL import Image, ImageFilter, ImageOps
from playwright.sync_api import Browser, expect
from tests.cli.conftest import succeed

from evote.box import BallotBox
from support import site_stages
from support.accessibility import axe_faults
from support.all_question_kinds import LIST_B, MARKUP
from support.checker_phone import Phone, static_host
from support.local_site import LocalSite
from support.node import ROOT
from support.site_browser import FLAGS, LARGE, PEOPLE, Person, _headless_program

pytestmark = pytest.mark.e2e

CHEATS = (ROOT / "tests" / "support" / "dishonest_pages.js").read_text(encoding="utf-8")
CHOSEN = ["Syndicat B", LIST_B[1]]
FIRST, SECOND, *_ = PEOPLE
COMMITMENT, OPENING, RECEIPT = "#commitment-code", "#opening-code", "#receipt .qr"


class Voter:
    """Votes for a list without one of its names, and tells the phone the truth."""

    def __init__(self, browser: Browser, site: LocalSite, phone: Phone, name: str = FIRST) -> None:
        self.site, self.phone = site, phone
        self.person = Person(browser.new_context(**LARGE), site, name, "en")
        self.page = self.person.page
        self.person.sign_in()

    def choose(self, cheat: str = "", shared: object = None) -> None:
        self.person.visit(f"/scrutins/{self.site.place}/titulaires/")
        self.person.tick("syndicat-b")
        self.page.get_by_role("checkbox", name=f"Strike out {LIST_B[1]}").check()
        if cheat:
            self.page.evaluate(CHEATS, [cheat, shared])
        self.name = self.page.get_attribute("#opened", "data-label")
        self.person.click("Continue")

    def picture(self, code: str) -> bytes:
        """Return a screenshot of the whole window, once it shows a code."""
        drawn = self.page.locator(f"{code} svg")
        if code == RECEIPT:
            self.person.unfold_receipt()
        drawn.wait_for()
        drawn.evaluate("one => one.scrollIntoView({block: 'center', behavior: 'instant'})")
        return self.page.screenshot()

    def show(self, code: str) -> None:
        self.phone.scan(self.picture(code))

    def check(self, coin: str, *, code_changes: bool = False) -> str:
        """Follow the phone through one ballot; return `passed`, or the rule that it names."""
        phone, screen = self.phone, self.phone.page.locator("#screen")
        phone.fix_coin(coin)
        self.show(COMMITMENT)
        if screen.get_attribute("data-name") != "refused":
            phone.shows(coin)
            if code_changes:
                self.page.evaluate("changeCode()")
            self.page.click("#audit" if coin == "audit" else ".confirm")
            code = OPENING if coin == "audit" else RECEIPT
            shown = f"{OPENING} svg" if coin == "audit" else "#receipt:visible"
            self.page.wait_for_selector(f"{shown}, .notice.bad:visible")
            if self.page.locator(shown).count():
                self.show(code)
            else:
                phone.press("The computer shows an error")
        if screen.get_attribute("data-name") == "differs":
            phone.press("Neither of these")
        if screen.get_attribute("data-name") == "opened":
            held = screen.locator(".answer, li").all_inner_texts()
            if screen.locator(".name").all_inner_texts() not in ([], [self.name]):
                phone.press("No, the name is wrong")
            else:
                phone.press("Yes, that is" if held == CHOSEN else "No, something differs")
        if screen.get_attribute("data-name") == {"audit": "audited", "cast": "matched"}[coin]:
            return "passed"
        phone.shows("refused", "Call 01 99 00 12 34")
        return screen.get_by_text("Mention this rule").inner_text().split()[-1].rstrip(".")


def write_checker(site: LocalSite, *options: str, election: Path | None = None) -> None:
    succeed(
        "checker",
        election or site.election,
        "--out",
        site.folder / "checker",
        "--phone",
        "01 99 00 12 34",
        *options,
    )


@pytest.fixture(scope="module")
def camera(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """The file that the phone's camera films."""
    file = tmp_path_factory.mktemp("camera") / "view.mjpeg"
    Image.new("RGB", (1280, 720)).save(file, "JPEG")
    return file


@pytest.fixture(scope="module")
def second_browser(browser: Browser, camera: Path) -> Iterator[Browser]:
    flags = (
        "--use-fake-ui-for-media-stream",
        "--use-fake-device-for-media-stream",
        f"--use-file-for-fake-video-capture={camera}",
    )
    with browser.browser_type.launch(executable_path=_headless_program(), args=(*FLAGS, *flags)) as started:
        yield started


@pytest.fixture
def voter(serve_site, browser: Browser, second_browser: Browser) -> Iterator[Voter]:
    site = serve_site("questions")
    write_checker(site)
    with static_host(site.folder / "checker") as address:
        yield Voter(browser, site, Phone(second_browser, address))
        for context in second_browser.contexts:
            context.close()


def test_honest_page_passes_both_branches_and_the_log_is_checked(voter: Voter, tmp_path: Path) -> None:
    site, phone = voter.site, voter.phone
    without_the_ballot = shutil.copytree(site.election, tmp_path / "fork" / "election")
    voter.choose()
    phone.shows("start", "sees your name beside the audited choice")
    assert voter.check("audit") == "passed"
    phone.shows("audited", "passed this audit")
    assert voter.name not in phone.page.evaluate("JSON.stringify(localStorage)")
    voter.page.click("#without-name")
    expect(voter.page.locator(f"{OPENING} .as-text")).to_contain_text("evote-o:")
    voter.page.click("#after-audit")
    assert voter.check("cast") == "passed"
    phone.press("Audit another ballot")
    expect(phone.page.get_by_role("button", name="public log")).to_have_count(0)
    assert not phone.requests

    phone.check_log()
    phone.shows("log-unchecked", "could not be read")
    site_stages.close(site.folder)
    write_checker(site)
    assert '"closed": true' in (site.folder / "checker" / "index.html").read_text(encoding="utf-8")
    phone.check_log()
    phone.shows("log-right")

    site_stages.close(without_the_ballot.parent)
    write_checker(site, election=without_the_ballot)
    phone.check_log()
    phone.shows("log-wrong", "is missing from the public log")

    address = f"{site.url}/vote/{site.place}/v1/record/"
    write_checker(site, "--log", address)
    phone.check_log()
    phone.shows("log-right")
    assert f"{address}checkpoint" in phone.requests


@pytest.mark.sample(
    "another answer-False-CHK-6-passed",
    "another ballot sent-False-passed-CHK-7",
    "old commitment and opening-True-CHK-5-CHK-5",
)
@pytest.mark.parametrize(
    ("cheat", "after_an_audit", "on_audit", "on_cast"),
    [
        ("another answer", False, "CHK-6", "passed"),
        ("dropped strike-out", False, "CHK-6", "passed"),
        ("honest once challenged", False, "CHK-6", "passed"),
        ("another ballot sent", False, "passed", "CHK-7"),
        ("changed code", False, "CHK-6", "CHK-7"),
        ("error on audit", False, "CHK-3", "passed"),
        ("only after an audit", True, "CHK-6", "passed"),
        ("old opening", True, "CHK-6", "passed"),
        ("old commitment and opening", True, "CHK-5", "CHK-5"),
    ],
)
def test_dishonest_page_is_caught_on_the_predicted_branch(
    voter: Voter, cheat, after_an_audit, on_audit, on_cast
) -> None:
    for coin, expected in (("audit", on_audit), ("cast", on_cast)):
        voter.choose(cheat)
        if after_an_audit:
            assert voter.check("audit") == "passed"
            voter.page.click("#after-audit")
        assert voter.check(coin, code_changes=cheat == "changed code") == expected
        if expected != "passed":
            voter.phone.press("Back to the start")


def test_page_that_casts_whichever_button_is_pressed_is_caught_on_the_audit_branch(voter: Voter) -> None:
    voter.choose("another answer")
    voter.phone.fix_coin("audit")
    voter.show(COMMITMENT)
    voter.page.click(".confirm")  # what such a page does with "Audit"
    voter.show(RECEIPT)
    voter.phone.press("I pressed “Audit”")
    voter.phone.shows("refused", "CHK-3")


def test_one_ballot_for_two_voters_is_caught_after_the_closing(voter: Voter, browser, second_browser) -> None:
    voter.choose("one ballot for two")
    assert voter.check("audit") == "passed"
    other = Voter(browser, voter.site, Phone(second_browser, voter.phone.page.url), SECOND)
    other.choose("one ballot for two", voter.page.evaluate("shared"))
    assert other.check("cast") == "passed"
    site_stages.close(voter.site.folder)
    write_checker(voter.site)
    for one in (voter, other):
        one.phone.check_log()
    voter.phone.shows("log-wrong", "another voter was given the same one")
    other.phone.shows("log-right")


def test_ballot_of_another_voter_shows_their_name_or_leaves_a_warning(
    voter: Voter, browser, second_browser
) -> None:
    """The server's best strategy: it drops a shared ballot that is audited, so the log shows nothing."""
    voter.choose("one ballot for two")
    voter.picture(COMMITMENT)
    shared = voter.page.evaluate("shared")
    other = Voter(browser, voter.site, Phone(second_browser, voter.phone.page.url), SECOND)
    other.choose("one ballot for two", shared)
    other.phone.fix_coin("audit")
    other.show(COMMITMENT)
    other.page.click("#audit")
    other.show(OPENING)
    other.phone.shows("opened", voter.name)
    assert other.name not in other.phone.page.inner_text("#screen")
    assert other.phone.page.evaluate("document.documentElement.scrollWidth") == 390
    other.phone.press("No, the name is wrong")
    other.phone.shows("refused", "not made for you")

    other.phone = Phone(second_browser, voter.phone.page.url)
    other.choose("one ballot for two", shared | {"opening": shared["unnamed"]})
    assert other.check("audit") == "passed"
    other.phone.shows("audited", "may be another voter")
    site_stages.close(voter.site.folder)
    write_checker(voter.site)
    other.phone.check_log()
    other.phone.shows("log-right", "may be another voter")


def test_copy_is_no_excuse_for_another_receipt(voter: Voter) -> None:
    voter.choose("another ballot sent")
    voter.phone.fix_coin("cast")
    voter.show(COMMITMENT)
    voter.page.click(".confirm")
    voter.show(RECEIPT)
    voter.phone.press("had been copied")
    voter.phone.shows("refused", "CHK-7")


def test_changed_choice_and_copied_ballot_are_not_refused(voter: Voter) -> None:
    def cast_a_copy_first(route) -> None:
        with BallotBox.open(voter.site.election) as box:
            box.cast(PEOPLE[SECOND]["voter"], route.request.post_data_buffer)
        route.continue_()

    phone = voter.phone
    phone.fix_coin("cast")
    voter.page.context.route("**/v1/ballot", cast_a_copy_first, times=1)
    voter.choose()
    voter.show(COMMITMENT)
    voter.person.click("Change my choice")
    voter.person.tick("syndicat-a")
    voter.person.click("Continue")
    voter.show(COMMITMENT)
    phone.press("I changed my choice")
    voter.page.click(".confirm")
    voter.page.wait_for_selector(".notice.wait:visible")
    voter.show(COMMITMENT)
    phone.press("had been copied")
    phone.shows("cast", "Call 01 99 00 12 34")
    voter.page.click(".confirm")
    voter.show(RECEIPT)
    phone.shows("matched")


@pytest.mark.exhaustive
def test_camera_and_pasted_text_work_and_screens_are_accessible(
    voter: Voter, camera: Path, axe: Path
) -> None:
    phone = voter.phone

    def examine(screen: str, text: str = "") -> None:
        phone.shows(screen, text)
        phone.press("Français")  # the longer texts
        assert not axe_faults(phone.page, axe)
        assert phone.page.evaluate("document.documentElement.scrollWidth") == 390
        phone.press("English")

    for unreadable in (b"no picture", voter.page.screenshot()):
        phone.scan(unreadable)
        phone.shows("start", "No QR code could be read")
    phone.paste("https://example.org")
    examine("start", "This is not a commitment code")

    voter.person.visit(f"/scrutins/{voter.site.place}/delegues/")
    for option in "ac":
        voter.person.tick(option)
    voter.person.click("Continue")
    commitment = voter.page.locator(f"{COMMITMENT} svg").screenshot()
    view = ImageOps.pad(
        ImageOps.expand(Image.open(io.BytesIO(commitment)).convert("RGB"), 60, "grey"), (1280, 720)
    )
    view.rotate(12, Image.Resampling.BICUBIC).filter(ImageFilter.GaussianBlur(1)).save(camera, "JPEG")
    phone.fix_coin("cast")
    phone.press("Scan the commitment code")
    phone.page.wait_for_selector("[data-name=cast], #problem .notice")
    phone.page.reload()
    examine("cast")

    voter.page.click("#audit")  # against the coin
    opening = zxingcpp.read_barcodes(Image.open(io.BytesIO(voter.picture(OPENING))))[0].text
    phone.paste(opening[:-8])
    phone.shows("cast", "This text is incomplete")
    phone.paste(f" {opening}\n")
    examine("opened", MARKUP)
    assert phone.page.locator(".answer").all_inner_texts() == [MARKUP, "C"]
    phone.press("Yes, that is")
    examine("audited")
    phone.scan(commitment)
    examine("refused")
    phone.press("Back to the start")
    voter.page.click("#after-audit")
    phone.fix_coin("audit")
    voter.show(COMMITMENT)
    phone.paste(opening)
    examine("differs")
    phone.press("by mistake")
    voter.page.click(".confirm")
    voter.show(RECEIPT)
    examine("which-button")
    phone.press("Confirm my vote")
    examine("matched")
    phone.page.get_by_text("What this phone keeps").click()
    phone.press("Erase the digests")
    assert phone.page.evaluate("localStorage.length") == 0
    voter.show(RECEIPT)
    examine("unchecked")
