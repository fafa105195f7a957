# SPDX-License-Identifier: GPL-3.0-or-later
"""Guidance for voters on the home, sign-in and ballot check pages, and help desk contacts."""

from __future__ import annotations

import json
import re
import shutil
from collections.abc import Callable

import pytest

from evote.box import BallotBox
from support.form_client import text_of
from support.local_site import LocalSite
from support.site_browser import PEOPLE
from support.site_client import Stranger, officer, signed_in
from support.site_stages import NOW, cast, close, open_vote

StartSite = Callable[..., LocalSite]
ANNA = PEOPLE["anna"]


def errors(person: Stranger) -> list[str]:
    return [text_of(one) for one in person.page.select(".field .error")]


@pytest.mark.e2e
def test_home_page_before_opening_links_to_sign_in_and_id_recovery(start_site: StartSite) -> None:
    site = start_site("sealed")
    anna = Stranger(site).visit("/")
    assert {"/scrutins/", "/recover/"} <= {one["href"] for one in anna.page.select(".opening a")}
    assert anna.page.select(".urn .envelope")  # an empty box with a lid looks like a dustbin
    assert "Voting opens on" in anna.follow("Sign in to see my ballots").text
    assert anna.enters(anna.code_of(ANNA))
    assert "CSPM, collège 1" in anna.visit("/").follow("See my ballots").text


def test_home_page_lists_questions_and_bodies_to_elect(start_site: StartSite) -> None:
    card = Stranger(start_site("questions")).visit("/").page.select(".cards > li")[1]
    listed = [text_of(one) for one in card.select("li")]
    assert "Approuvez-vous l’accord sur le télétravail ?" in listed
    assert "Référendum" not in listed
    assert text_of(card.h2) == "What you are voting for"
    assert re.fullmatch(r"and \d more", listed[8])


def test_security_advice_page_covers_https_antivirus_firewall_and_suspicious_emails(site: LocalSite) -> None:
    for language, subjects in {
        "en": ("padlock", "antivirus", "firewall", "suspicious emails"),
        "fr": ("cadenas", "antivirus", "pare-feu", "courriels suspects"),
    }.items():
        advice = Stranger(site, language=language).visit("/advice/").text
        assert [one for one in subjects if one not in advice] == []


@pytest.mark.e2e
def test_professional_number_with_department_prefix_is_rejected_with_hint(site: LocalSite) -> None:
    visitor = Stranger(site)
    for path, button in {"/sign-in/": "Send me a sign-in code", "/recover/": "Send me my"}.items():
        for typed, advised in {"7545678": True, "2A45678B": True, "974123456": True, "123": False}.items():
            visitor.visit(path).fill(number=typed).press(button)
            assert ("Leave out the département" in errors(visitor)[-1]) == advised


@pytest.mark.e2e
def test_empty_required_fields_get_site_errors_instead_of_browser_validation(site: LocalSite) -> None:
    visitor = Stranger(site)
    visitor.ask(ANNA["identifier"], ANNA["number"])
    for person, paths in {
        visitor: ("/sign-in/", "/sign-in/code/", "/proof/", "/attendance/", "/office/sign-in/"),
        officer(site, "helper"): ("/help-desk/", "/help-desk/identifiers/?account=1"),
        officer(site, "member"): ("/bureau/attendance/",),
    }.items():
        for path in paths:
            forms = person.visit(path).page.select("form:has([required])")
            assert [form.has_attr("novalidate") for form in forms] == [True], path
    assert errors(visitor.visit("/sign-in/").press("Send me")) == [
        "Enter your voter ID.",
        "Enter this number.",
    ]
    assert errors(visitor.visit("/sign-in/code/").press("Sign in")) == [
        "Enter the sign-in code that you were sent."
    ]
    assert (
        len(errors(visitor.visit("/recover/").press("Send"))) == 1
    )  # either of a doctor's numbers may be missing
    without_a_file = visitor.http.post("/attendance/", data={"file": ""}).text
    assert "Choose the file to check." in without_a_file
    assert "could not be checked" not in without_a_file


@pytest.mark.e2e
def test_wrong_length_sign_in_code_shows_error_and_costs_no_attempt(site: LocalSite) -> None:
    anna = Stranger(site)
    code = anna.code_of(ANNA)
    anna.visit("/sign-in/code/")
    for _ in range(6):
        anna.fill(code=code[:4]).press("Sign in")
        assert errors(anna) == ["The sign-in code has 8 digits. You typed 4."]
    assert anna.enters(code)


@pytest.mark.e2e
def test_french_titles_on_english_pages_are_marked_as_french(start_site: StartSite) -> None:
    site = start_site("voted")
    anna = signed_in(site, ANNA)
    ballots = (
        f"/{page}/{site.place}/{contest}/" for page in ("lists", "scrutins") for contest in ("cspm-1", "csn")
    )
    for path in (
        "/",
        "/advice/",
        "/program/",
        "/profile/",
        "/proof/offline.html",
        "/lists/",
        "/scrutins/",
        *ballots,
    ):
        main = anna.visit(path).page.main
        titles = main.find_all(
            string=re.compile("Élections des|Démonstration|CSPM|CSN|Conseil|Commission|Praticiens|– Saule")
        )
        assert {one.find_parent(lang=True)["lang"] for one in titles} == {"fr"}, path
    assert not anna.visit("/?lang=fr").page.select("h1 [lang]")


@pytest.mark.e2e
@pytest.mark.parametrize(("name", "shown"), [("Compte agent", "Compte agent"), ("", "id.example.org")])
def test_sign_in_page_names_identity_provider(start_site: StartSite, name: str, shown: str) -> None:
    site = start_site(OPENID="https://id.example.org", OPENID_NAME=name)
    assert f"If you have an account with {shown}." in Stranger(site).visit("/sign-in/").text


@pytest.mark.e2e
@pytest.mark.parametrize(("phone", "whom"), [("", "the organiser"), ("0 800 00 00 00", "the help desk")])
def test_messages_mention_help_desk_only_when_configured(
    start_site: StartSite, phone: str, whom: str
) -> None:
    site = start_site(SUPPORT_PHONE=phone)
    anna = signed_in(site, ANNA)
    visitor = Stranger(site)
    told = [
        anna.visit("/profile/").response.text,
        anna.visit("/proof/").response.text,
        visitor.ask(ANNA["identifier"], ANNA["number"]).text,
        visitor.post("/recover/", rpps=ANNA["rpps"], number=ANNA["number"]).text,
        site.mails_to(ANNA["email"])[0].body,
        site.texts_to(ANNA["phone"])[-1],
    ]
    for text in told:
        assert ("help desk" in text.lower()) == bool(phone)
        assert f"ontact {whom}" in text
    assert (phone or "Hôpital Saint-Éloi") in text_of(anna.page.select_one("footer .help"))


@pytest.mark.e2e
def test_proof_of_voting_email_has_verification_link_and_no_cli_command(start_site: StartSite) -> None:
    site = start_site("voted")
    signed_in(site, ANNA).post(f"/scrutins/{site.place}/cspm-1/attendance/")
    body = site.mails_to(ANNA["email"])[-1].body
    assert "evote attendance" not in body
    (link,) = re.findall(r"(?m)^https://\S+proof=\S+$", body)
    assert "the person below has voted" in Stranger(site).visit(link).text


@pytest.mark.e2e
def test_not_found_and_profile_pages_do_not_claim_vote_is_recorded(site: LocalSite) -> None:
    assert "recorded" not in Stranger(site).visit("/nowhere/").text
    assert "recorded" not in signed_in(site, ANNA).visit("/profile/").text


def test_site_exposes_counting_unit_of_each_ballot_only_after_closing(start_site: StartSite) -> None:
    site = start_site("sections")
    site.clock.move_to(NOW)
    open_vote(site.folder)
    codes = [cast(site.election, voter, "csn").code for voter in ("1001", "1002")]
    visitor = Stranger(site)

    def saved() -> list[int]:
        return json.loads(visitor.visit("/proof/offline.html").page.find(id="settings").string)[0]["units"]

    assert saved() == visitor.http.get("/proof/units.json").json()[site.election_id] == []
    close(site.folder)
    units = saved()
    assert visitor.http.get("/proof/units.json").json() == {site.election_id: units}
    with BallotBox.open(site.election) as box:
        names = [one.id for one in box.public.manifest.counting.units]
        assert [names[units[box.find(code)[0].index]] for code in codes] == ["csn-nord", "csn-sud"]
    assert len([one for one in units if one >= 0]) == len(codes)


def test_offline_check_page_lists_no_counting_units_once_ballot_files_are_deleted(
    start_site: StartSite,
) -> None:
    site = start_site("counted")
    shutil.rmtree(site.election / "record" / "ballots")
    page = Stranger(site).visit("/proof/offline.html").page
    assert json.loads(page.find(id="settings").string)[0]["units"] == []
