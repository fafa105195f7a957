# SPDX-License-Identifier: GPL-3.0-or-later
"""Delivery of sign-in codes, including through providers that fail, hang or answer late."""

from __future__ import annotations

import re
from collections.abc import Callable
from queue import SimpleQueue
from smtplib import SMTPException
from threading import Event
from unittest.mock import Mock

import pytest
from django.core.mail import EmailMessage
from playwright.sync_api import Browser, Route

from support import django_in_process
from support.django_in_process import messages_sent
from support.local_site import LocalSite
from support.message_providers import providers
from support.outbox import send_due
from support.site_browser import LARGE, PEOPLE, Person
from support.site_client import Stranger, officer, other, words
from support.site_stages import (
    NOW,
    OPENS,
)
from support.waiting import DEADLINE
from voting_site.demo import VOTERS

ANNA, HUGO, LINA, PAUL = (PEOPLE[name] for name in ("anna", "hugo", "lina", "paul"))
CODE = re.compile(r"(?:[0-9]{4} ){3}[0-9]{4}|[0-9]{8}")


def codes_texted(site: LocalSite, voter: dict[str, str]) -> list[str]:
    return CODE.findall("\n".join(site.texts_to(voter["phone"])))


def code_mailed(site: LocalSite, voter: dict[str, str]) -> str:
    return CODE.search(site.mails_to(voter["email"])[-1].body)[0]


@pytest.mark.e2e
def test_voter_signs_in_with_texted_sign_in_code(site: LocalSite) -> None:
    anna = Stranger(site).visit("/").follow("Vote")
    anna.fill({"Voter ID": ANNA["identifier"], "Ordre registration number": ANNA["number"]})
    assert "a sign-in code is on its way" in anna.press("Send me a sign-in code").text
    (code,) = codes_texted(site, ANNA)
    assert site.texts_to(ANNA["phone"]) == [
        f"[Test] Hôpital Saint-Éloi – Your sign-in code for the vote: {code}"
    ]
    assert site.mails_to(ANNA["email"]) == []
    assert "This is a tracking code" in anna.fill(code="hagt-tqac-c3f0").press("Sign in").text
    assert "This sign-in code is wrong" in anna.fill(code=other(code)).press("Sign in").text
    assert anna.fill(code=code).press("Sign in").text.startswith("Hello Anna Lemaire")


def test_after_five_wrong_sign_in_codes_every_guess_is_told_to_ask_for_another(site: LocalSite) -> None:
    anna, guesser, nobody = Stranger(site), Stranger(site), Stranger(site)
    code, wrong = anna.code_of(ANNA), other(guesser.code_of(ANNA))
    nobody.ask("NOBODY22", ANNA["number"])
    pages = set()
    for tab, typo, last in ((anna, other(code), code), (guesser, wrong, wrong), (nobody, wrong, wrong)):
        told = [words(tab.post("/sign-in/code/", code=typed)) for typed in [typo] * 5 + [last]]
        assert all("This sign-in code is wrong" in page for page in told[:4])
        pages |= {*told[4:], words(tab.http.get("/sign-in/code/"))}
        assert not tab.is_signed_in()
    (page,) = pages
    assert "even the right sign-in code is refused" in page
    assert anna.visit("/sign-in/code/").follow("Ask for another sign-in code").path == "/sign-in/"
    another = anna.code_of(ANNA)
    assert "or no longer valid" in words(anna.post("/sign-in/code/", code=code))
    assert anna.enters(another)


def test_sign_in_code_page_redirects_without_pending_request(site: LocalSite) -> None:
    assert Stranger(site).visit("/sign-in/code/").path == "/sign-in/"


@pytest.mark.e2e
def test_site_without_sms_emails_sign_in_code_in_voter_language(
    start_site: Callable[..., LocalSite],
) -> None:
    site = start_site(SEND_TEXT="none")
    anna = Stranger(site, language="fr")
    anna.ask(ANNA["identifier"], ANNA["number"])
    (sent,) = site.mails_to(ANNA["email"])
    assert sent.subject.startswith("[Test] Votre code de connexion\u00a0: ")
    assert ANNA["identifier"] not in sent.body
    assert anna.enters(code_mailed(site, ANNA))


def test_every_requested_sign_in_code_works_only_in_requesting_browser(site: LocalSite) -> None:
    for typed in (0, 1, 2):
        anna = Stranger(site)
        codes = [anna.code_of(ANNA) for _ in range(3)]
        assert not Stranger(site).enters(codes[typed])
        assert anna.enters(codes[typed])


def test_sign_in_code_field_accepts_whole_pasted_message(site: LocalSite) -> None:
    anna = Stranger(site)
    code = anna.code_of(ANNA)
    assert anna.enters(f"Vote 2027 – Your sign-in code for the vote: {code[:4]} {code[4:]}")


@pytest.mark.e2e
def test_sign_in_code_can_be_resubmitted_after_lost_response(site: LocalSite) -> None:
    anna = Stranger(site)
    code = anna.code_of(ANNA)
    before = dict(anna.http.cookies)
    assert anna.enters(code)
    lost = Stranger(site)
    lost.http.cookies.update(before)
    assert lost.enters(code)
    assert not anna.enters(code)  # whoever sits down there next


def test_earlier_typos_do_not_count_against_resubmitting_a_sign_in_code(site: LocalSite) -> None:
    anna = Stranger(site)
    code = anna.code_of(ANNA)
    assert not any(anna.enters(f"{int(code) ^ typo:08}") for typo in (1, 2, 3, 4))
    lost = [Stranger(site) for _ in range(6)]
    for browser in lost:
        browser.http.cookies.update(dict(anna.http.cookies))
    assert [browser.enters(code) for browser in lost] == [True] * 5 + [False]


@pytest.mark.parametrize(("seconds", "good"), [(59, True), (60, False)])
def test_used_sign_in_code_can_be_resubmitted_for_one_minute_only(
    site: LocalSite, seconds: int, good: bool
) -> None:
    anna, lost = Stranger(site), Stranger(site)
    code = anna.code_of(ANNA)
    lost.http.cookies.update(dict(anna.http.cookies))
    assert anna.enters(code)
    site.clock.shift(seconds)
    assert lost.enters(code) == good


@pytest.mark.e2e
def test_double_click_requests_only_one_sign_in_code(served: LocalSite, browser: Browser) -> None:
    """On a line where an answer takes longer than the second click."""
    anna = Person(browser.new_context(**LARGE), served, "anna", "en")
    held: list[Route] = []
    anna.page.clock.install(time=NOW)
    anna.visit("/sign-in/")
    anna.write("Voter ID", ANNA["identifier"])
    anna.write("Ordre registration number", ANNA["number"])
    anna.page.route("**/sign-in/", held.append)
    anna.find("Send me a sign-in code").scroll_into_view_if_needed()
    button = anna.find("Send me a sign-in code").bounding_box()
    anna.page.clock.pause_at(NOW + 86_400)
    for _ in range(2):
        anna.page.mouse.click(button["x"] + 9, button["y"] + 9)
        anna.wait_for(lambda: held)
    held[0].continue_()  # a second request would have cancelled it
    anna.heading("Enter your sign-in code")
    assert len(held) == len(codes_texted(served, ANNA)) == 1


def test_sign_in_code_falls_back_to_email_when_sms_fails(
    site: LocalSite, monkeypatch: pytest.MonkeyPatch
) -> None:
    hugo = Stranger(site)
    with monkeypatch.context() as failing:
        failing.setattr(django_in_process, "send_text", Mock(side_effect=ConnectionError))
        hugo.ask(HUGO["identifier"], HUGO["number"])
    assert (
        "Text messages are not getting through, so your sign-in code was emailed"
        in hugo.visit("/sign-in/code/").text
    )
    site.clock.shift(1)  # the pause after one failure
    assert hugo.enters(code_mailed(site, HUGO))
    (notice,) = site.texts_to(HUGO["phone"])  # somebody else may read the mail
    assert "was used to sign in" in notice


@pytest.mark.e2e
def test_sign_in_page_updates_to_announce_email_fallback_after_sms_failure(
    serve_site: Callable[..., LocalSite], browser: Browser
) -> None:
    with providers() as (texts, mails, settings):
        texts.works = False
        texts.goes_on.clear()
        hugo = Person(browser.new_context(**LARGE), serve_site(**settings), "hugo", "en")
        hugo.page.clock.install(time=NOW)
        hugo.page.clock.pause_at(NOW + 86_400)
        hugo.visit("/sign-in/")
        hugo.write("Voter ID", HUGO["identifier"])
        hugo.write("Ordre registration number", HUGO["number"])
        hugo.click("Send me a sign-in code")
        hugo.reads(
            "If the voter ID and the number are both yours and still valid, a sign-in code is on its way "
            "to you by text message or email."
        )
        hugo.page.wait_for_load_state()
        texts.goes_on.set()
        messages_sent()
        hugo.page.clock.run_for(2000)
        hugo.reads("Text messages are not getting through, so your sign-in code was emailed")
        hugo.write("Sign-in code", CODE.search(mails.next_to(HUGO["email"]))[0])
        hugo.click("Sign in")
        hugo.heading("Hello")
        messages_sent()


@pytest.mark.e2e
def test_unsent_sign_in_code_is_reported_and_exempt_from_rate_limit(
    site: LocalSite, monkeypatch: pytest.MonkeyPatch, caplog: pytest.LogCaptureFixture
) -> None:
    paul = Stranger(site)
    with monkeypatch.context() as failing:
        failing.setattr(django_in_process, "send_text", Mock(side_effect=ConnectionError(PAUL["phone"])))
        failing.setattr(EmailMessage, "send", Mock(side_effect=SMTPException(PAUL["email"])))
        monkeypatch.setattr("voting_site.sign_in.views.MAX_CODES", 1)
        for _ in range(2):  # asking again queues no second one
            site.clock.shift(1)
            paul.ask(PAUL["identifier"], PAUL["number"], follow=False)
            assert "could not be sent yet. The site keeps trying" in paul.visit("/sign-in/code/").text
    site.clock.shift(14 * 60 + 1)
    send_due()
    assert "Your sign-in code could not be sent." in paul.visit("/sign-in/code/").text
    assert caplog.text.count("could not be sent: SMTP") >= 1
    assert PAUL["phone"] not in caplog.text
    assert PAUL["email"] not in caplog.text
    assert "1 sign-in code could not be sent" in officer(site, "member").text
    assert len(paul.code_of(PAUL)) == 8


def test_flood_of_sign_in_code_requests_does_not_lock_voter_out(site: LocalSite) -> None:
    hospital = "198.51.100.9"
    thief, lina, nobody = (Stranger(site, hospital) for _ in range(3))
    for _ in range(22):
        assert thief.ask(LINA["identifier"], LINA["number"]).status_code == 200
        nobody.ask("NOBODY22", LINA["number"], follow=False)
    pages = [
        lina.ask(LINA["identifier"], LINA["number"]).text,
        Stranger(site).ask("NOBODY22", LINA["number"]).text,
    ]
    assert "one with 16 digits that works in any browser" in pages[0]
    hidden = re.compile(r'value="\w{64}"|data-now="[^"]+"')
    assert len({hidden.sub("", page) for page in pages}) == 1  # it does not tell who exists
    *short, long = codes_texted(site, LINA)
    assert [*map(len, short)] == [8] * 20
    assert len(long) == 19
    assert not nobody.enters(long)
    assert lina.enters(long)
    assert not thief.enters(long)
    assert len(Stranger(site).code_of(LINA)) == 19  # she signs in once more


@pytest.mark.e2e
def test_rate_limited_voter_still_gets_one_longer_sign_in_code_every_ten_minutes(
    site: LocalSite, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("voting_site.sign_in.views.MAX_CODES", 1)
    anna = Stranger(site)
    for moment, sent in ((NOW, 1), (NOW, 2), (NOW + 599, 2), (NOW + 600, 3), (OPENS + 3600, 4)):
        site.clock.move_to(moment)
        anna.ask(ANNA["identifier"], ANNA["number"])
        assert len(codes_texted(site, ANNA)) == sent
    assert [*map(len, codes_texted(site, ANNA))] == [8, 19, 19, 8]


@pytest.mark.e2e
def test_hanging_sms_provider_is_skipped_and_late_sign_in_code_works(
    site: LocalSite, monkeypatch: pytest.MonkeyPatch
) -> None:
    goes_on, late = Event(), SimpleQueue()
    monkeypatch.setattr(
        django_in_process, "send_text", lambda *message: goes_on.wait(DEADLINE) and late.put(message)
    )
    monkeypatch.setattr("voting_site.providers.texts._function_deadline.seconds", 0)
    anna, paul = Stranger(site), Stranger(site)
    anna.ask(ANNA["identifier"], ANNA["number"])
    code = code_mailed(site, ANNA)
    assert "your sign-in code was emailed" in anna.visit("/sign-in/code/").text
    paul.ask(PAUL["identifier"], PAUL["number"])
    later = code_mailed(site, PAUL)
    assert late.empty()
    goes_on.set()
    phone, text = late.get(timeout=DEADLINE)
    assert (phone, CODE.search(text)[0]) == (ANNA["phone"], code)
    assert late.empty()  # it was not asked for Paul
    assert anna.enters(code)
    assert paul.enters(later)


def test_voter_signs_in_with_staff_number_when_site_is_configured_for_it(
    start_site: Callable[..., LocalSite],
) -> None:
    site = start_site(NUMBER_NAME="Matricule | Staff number")
    (site.folder / "voters.csv").write_text(VOTERS.replace(",12345,", ",007-b,"), encoding="utf-8")
    site.manage("load_accounts", site.folder / "voters.csv")
    anna = Stranger(site)
    for path in ("/", "/sign-in/", "/recover/"):
        page = anna.http.get(path).text
        assert ("staff number" in page.lower(), "RPPS" in page, "Ordre" in page) == (True, False, False), path
    assert "Enter this number." in anna.ask(ANNA["identifier"], "\u200b").text
    assert anna.enters(anna.code_of(ANNA | {"number": "7B"}))
