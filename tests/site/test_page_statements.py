# SPDX-License-Identifier: GPL-3.0-or-later
"""What voters' pages say is true in the state in which they say it, and names whom to contact."""

from __future__ import annotations

import tarfile
import time
from collections.abc import Callable
from io import BytesIO

import pytest
from django.urls import get_resolver
from playwright.sync_api import Browser, expect

from evote import Office
from evote.office.amendments import apply_amendment, propose_cancellation
from evote.office.readers.roll.eligibility_rules import EligibilityRules
from support import site_tour
from support.form_client import text_of
from support.local_site import LocalSite
from support.site_browser import LARGE, PEOPLE, Person
from support.site_client import Stranger, signed_in
from support.site_stages import CLOSES

StartSite = Callable[..., LocalSite]
ANNA, HUGO = PEOPLE["anna"], PEOPLE["hugo"]


def test_voter_who_finds_a_vote_cast_is_told_to_report_it(start_site: StartSite) -> None:
    site = start_site("voted")
    anna = signed_in(site, ANNA)
    for path in ("/scrutins/", f"/scrutins/{site.place}/cspm-1/"):
        assert "If you did not cast a vote that is recorded in your name, contact" in anna.visit(path).text


def test_contact_address_stands_in_the_sentence_and_the_footer(start_site: StartSite) -> None:
    site = start_site(SUPPORT_PHONE="", SUPPORT_EMAIL="vote@example.org")
    page = Stranger(site).visit("/advice/").page
    for part in (page.main, page.footer):
        assert [link["href"] for link in part.select("[href^=mailto]")] == ["mailto:vote@example.org"]
    assert "9:00" not in text_of(page.footer)  # the hours are the phone's
    assert b"mailto:vote@example.org" in get_resolver().resolve_error_handler(500)(None).content


def test_grace_period_tells_each_voter_whether_they_can_finish(site: LocalSite) -> None:
    site.clock.move_to(CLOSES - 60)
    anna = signed_in(site, ANNA).visit("/scrutins/")
    site.clock.move_to(CLOSES + 60)
    hugo = signed_in(site, HUGO)
    for path in ("/scrutins/", f"/scrutins/{site.place}/csn/", "/"):
        assert "you can finish" not in hugo.visit(path).text
        assert "It is too late to start a ballot." in hugo.text
        assert "so you can finish until Tuesday 17 March 2026 at 11:20" in anna.visit(path).text
    assert ["Finish voting" in voter.text for voter in (anna, hugo)] == [True, False]
    assert "If you were signed in at that moment" in Stranger(site).visit("/").text
    assert "Sign in again to vote" not in hugo.press("Sign out").text


def test_code_page_explains_replaced_links_and_offers_recovery(site: LocalSite) -> None:
    visitor = Stranger(site)
    visitor.ask("REPLACED", ANNA["number"])
    assert "A newer invitation cancels older links" in visitor.visit("/sign-in/code/").text
    assert visitor.page.select("main a[href='/recover/']")


def test_number_help_explains_the_organisers_own_number(start_site: StartSite) -> None:
    visitor = Stranger(start_site(NUMBER_NAME="Member <no>"))
    for path in ("/sign-in/", "/recover/"):
        told = text_of(visitor.visit(path).page.select_one(".where"))
        assert "Member <no>" in told
        assert "under which the organiser has registered you" in told


def test_results_offer_the_minutes_in_the_readers_language_and_fold_the_rest(start_site: StartSite) -> None:
    site = start_site("counted")
    (published := site.election / "published").mkdir()
    for name in ("minutes-fr.pdf", "minutes-en.pdf", "results.csv"):
        (published / name).touch()

    def offered(language: str) -> list[tuple[str, bool]]:
        page = Stranger(site, language=language).visit("/results/").page
        assert not page.select("#files pre")  # a suspected server must not dictate commands
        links = page.select("#files a")
        return [(link["href"].split("/")[-1], bool(link.find_parent("details"))) for link in links]

    assert offered("en") == [("minutes-en.pdf", False), ("minutes-fr.pdf", True), ("results.csv", True)]
    assert offered("fr")[0] == ("minutes-fr.pdf", False)
    (published / "minutes-en.pdf").unlink()
    assert offered("en") == [("minutes-fr.pdf", False), ("results.csv", True)]


def test_eligibility_page_groups_rules_by_category_and_keeps_their_precedence(
    site: LocalSite, monkeypatch: pytest.MonkeyPatch
) -> None:
    table = """Category,Position,Share,Ballots
        Staff,retraite; retraitée,,none
        Intern,,,none
        Staff,activité; en activité,<= 50 %,csn
        ,,> 90 %,none
        Staff,,,csn"""
    monkeypatch.setattr(
        "voting_site.pages.eligibility_rules.read_applied_rules",
        lambda _: EligibilityRules.read(table.encode()),
    )
    visitor = Stranger(site).visit("/eligibility/")
    assert [words for words in ("retraitée", "en activité", "<=") if words in visitor.text] == []
    assert [
        (text_of(block.summary), len(block.select("li"))) for block in visitor.page.select(".category")
    ] == [
        ("Category: Staff", 2),
        ("Category: Intern", 1),
        ("Everybody else", 1),
        ("Category: Staff", 1),
    ]


@pytest.mark.usefixtures("django_alone")
def test_rule_values_lose_other_spellings_and_nothing_else() -> None:
    from voting_site.pages.rule_values import in_words, values_of

    for cell, words in {
        "mise à disposition; mis à disposition; détachement; détachée": "mise à disposition, détachement",
        "PH; praticien hospitalier; PH probatoire": "praticien hospitalier, PH probatoire",
        "cadre; cadre A; cadre A+; cadre D; non cadre": "cadre, cadre A, cadre A+, cadre D, non cadre",
        "CDE; CDS; 医生; 护士": "CDE, CDS, 医生, 护士",
        ">= 3 et < 12; (vide)": "at least 3 and less than 12, not specified",
        "≤ 15/12/2026": "on or before 15/12/2026",
        "cadre; *": "",
    }.items():
        assert in_words(values_of(cell)) == words


@pytest.mark.e2e
def test_confirming_during_a_suspension_gives_its_reason(served: LocalSite, browser: Browser) -> None:
    anna = Person(browser.new_context(**LARGE), served, "anna", "en")
    anna.sign_in()
    anna.open_ballot("csn")
    anna.choose("blank")
    expect(anna.page.locator(".confirm")).to_be_visible()
    office = Office(served.election)
    office.suspend("csn", reason="A <b>name</b> is wrong")
    office.amend()
    anna.click("Confirm my vote")
    expect(anna.page.locator("#alert")).to_have_text(
        "This choice was not recorded. This ballot is suspended. Come back later to see whether voting has resumed. "
        "Reason: A <b>name</b> is wrong"
    )


@pytest.mark.e2e
def test_ballot_check_promises_no_hour_after_the_closing(served: LocalSite, browser: Browser) -> None:
    served.clock.move_to(CLOSES - 30)
    anna = Person(browser.new_context(**LARGE), served, "anna", "en")
    anna.sign_in()
    anna.open_ballot("csn")
    anna.choose("blank")
    reference = anna.confirm()
    anna.visit("/proof/")
    site_tour.check(anna, reference, "The site’s signature is valid.")
    assert anna.page.locator("#verdict time").count() == 0
    assert "at the latest when voting closes" in anna.text("#verdict")


def test_page_that_replaces_a_voters_neither_names_her_nor_renews_her_session(site: LocalSite) -> None:
    anna = signed_in(site, ANNA)
    site.clock.shift(599)
    assert "This page was closed" in anna.visit("/left/").response.text
    assert ANNA["name"] not in anna.response.text
    site.clock.shift(1)
    assert not anna.is_signed_in()


def test_anybody_gets_the_record_of_a_vote_once_it_is_cancelled(site: LocalSite) -> None:
    address = f"/results/{site.place}/record.tar"
    assert Stranger(site).http.get(address).status_code == 404
    propose_cancellation(site.election, reason="A burst pipe", now=time.time())
    apply_amendment(site.election, actor="bea", now=time.time())
    with tarfile.open(fileobj=BytesIO(Stranger(site).http.get(address).content)) as archive:
        assert b"A burst pipe" in archive.extractfile("record/amendments/1.json").read()
