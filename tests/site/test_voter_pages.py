# SPDX-License-Identifier: GPL-3.0-or-later
"""What voters are told around the ballot: at home, when signing in, when checking, and whom to ask for help."""

from __future__ import annotations

import json
import re
import shutil
from collections.abc import Callable

import pytest

from evote.box import BallotBox
from support.browsing import PEOPLE
from support.forms import text_of
from support.local_site import LocalSite
from support.site_stages import NOW, cast, close, open_vote
from support.stranger import Stranger, officer, signed_in

StartSite = Callable[..., LocalSite]
ANNA = PEOPLE["anna"]


def errors(person: Stranger) -> list[str]:
    return [text_of(one) for one in person.page.select(".field .error")]


def test_before_the_opening_home_leads_to_signing_in_and_to_a_lost_id(start_site: StartSite) -> None:
    site = start_site("sealed")
    anna = Stranger(site).visit("/")
    assert {"/scrutins/", "/recover/"} <= {one["href"] for one in anna.page.select(".opening a")}
    assert anna.page.select(".urn .envelope")  # an empty box with a lid looks like a dustbin
    assert "Voting opens on" in anna.follow("Sign in to see my ballots").text
    assert anna.enters(anna.code_of(ANNA))
    assert "CSPM, collège 1" in anna.visit("/").follow("See my ballots").text


def test_home_lists_the_questions_and_the_bodies_to_elect(start_site: StartSite) -> None:
    card = Stranger(start_site("questions")).visit("/").page.select(".cards > li")[1]
    listed = [text_of(one) for one in card.select("li")]
    assert "Approuvez-vous l’accord sur le télétravail ?" in listed
    assert "Référendum" not in listed
    assert text_of(card.h2) == "What you are voting for"
    assert re.fullmatch(r"and \d more", listed[8])


def test_the_advice_covers_padlock_antivirus_firewall_and_suspicious_emails(site: LocalSite) -> None:
    for language, subjects in {
        "en": ("padlock", "antivirus", "firewall", "suspicious emails"),
        "fr": ("cadenas", "antivirus", "pare-feu", "courriels suspects"),
    }.items():
        advice = Stranger(site, language=language).visit("/advice/").text
        assert [one for one in subjects if one not in advice] == []


def test_a_number_joined_to_its_department_is_refused_with_that_advice(site: LocalSite) -> None:
    visitor = Stranger(site)
    for path, button in {"/sign-in/": "Send me a sign-in code", "/recover/": "Send me my"}.items():
        for typed, advised in {"7545678": True, "2A45678B": True, "974123456": True, "123": False}.items():
            visitor.visit(path).fill(number=typed).press(button)
            assert ("Leave out the département" in errors(visitor)[-1]) == advised


def test_no_form_leaves_an_empty_field_to_the_browsers_message(site: LocalSite) -> None:
    visitor = Stranger(site)
    visitor.ask(ANNA["identifier"], ANNA["number"])
    for person, paths in {
        visitor: ("/sign-in/", "/sign-in/code/", "/recover/", "/proof/", "/attendance/", "/office/sign-in/"),
        officer(site, "helper"): ("/help-desk/", "/help-desk/identifiers/"),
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
    without_a_file = visitor.http.post("/attendance/", data={"file": ""}).text
    assert "Choose the file to check." in without_a_file
    assert "could not be checked" not in without_a_file


def test_a_sign_in_code_of_the_wrong_length_is_named_and_uses_up_no_attempt(site: LocalSite) -> None:
    anna = Stranger(site)
    code = anna.code_of(ANNA)
    anna.visit("/sign-in/code/")
    for _ in range(6):
        anna.fill(code=code[:4]).press("Sign in")
        assert errors(anna) == ["The sign-in code has 8 digits. You typed 4."]
    assert anna.enters(code)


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
            string=re.compile("Élections des|Démonstration|CSPM|CSN|Conseil|Commission|Praticiens|Jeunes")
        )
        assert {one.find_parent(lang=True)["lang"] for one in titles} == {"fr"}, path
    assert not anna.visit("/?lang=fr").page.select("h1 [lang]")


@pytest.mark.parametrize(("name", "shown"), [("Compte agent", "Compte agent"), ("", "id.example.org")])
def test_the_identity_provider_is_named(start_site: StartSite, name: str, shown: str) -> None:
    site = start_site(OPENID="https://id.example.org", OPENID_NAME=name)
    assert f"If you have an account with {shown}." in Stranger(site).visit("/sign-in/").text


@pytest.mark.parametrize(("phone", "whom"), [("", "the organiser"), ("0 800 00 00 00", "the help desk")])
def test_voters_are_sent_to_a_help_desk_only_if_there_is_one(
    start_site: StartSite, phone: str, whom: str
) -> None:
    site = start_site(SUPPORT_PHONE=phone)
    anna = signed_in(site, ANNA)
    visitor = Stranger(site)
    told = [
        anna.visit("/profile/").response.text,
        anna.visit("/proof/").response.text,
        visitor.ask(ANNA["identifier"], ANNA["number"]).text,
        visitor.post("/recover/", number=ANNA["number"]).text,
        site.mails_to(ANNA["email"])[0].body,
        site.texts_to(ANNA["phone"])[-1],
    ]
    for text in told:
        assert ("help desk" in text.lower()) == bool(phone)
        assert f"ontact {whom}" in text
    assert (phone or "Hôpital Saint-Éloi") in text_of(anna.page.select_one("footer .help"))


def test_the_mail_with_a_proof_of_voting_has_a_link_and_no_command(start_site: StartSite) -> None:
    site = start_site("voted")
    signed_in(site, ANNA).post(f"/scrutins/{site.place}/cspm-1/attendance/")
    body = site.mails_to(ANNA["email"])[-1].body
    assert "evote attendance" not in body
    (link,) = re.findall(r"(?m)^https://\S+proof=\S+$", body)
    assert "the person below has voted" in Stranger(site).visit(link).text


def test_error_pages_do_not_say_that_a_vote_is_recorded(site: LocalSite) -> None:
    assert "recorded" not in Stranger(site).visit("/nowhere/").text
    assert "recorded" not in signed_in(site, ANNA).visit("/profile/").text


def test_the_unit_of_each_ballot_is_told_once_the_log_is_public(start_site: StartSite) -> None:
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


def test_withdrawn_ballots_leave_the_saved_page_without_units(start_site: StartSite) -> None:
    site = start_site("counted")
    shutil.rmtree(site.election / "record" / "ballots")
    page = Stranger(site).visit("/proof/offline.html").page
    assert json.loads(page.find(id="settings").string)[0]["units"] == []
