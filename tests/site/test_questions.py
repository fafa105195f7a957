# SPDX-License-Identifier: GPL-3.0-or-later
"""Ballots of questions on the voting site: every kind is voted in a real browser, counted, and shown."""

from __future__ import annotations

import json
import re
from collections.abc import Callable, Iterator
from itertools import product
from pathlib import Path

import httpx
import pytest
from playwright.sync_api import Browser, Locator, expect
from tests.site.test_accessibility import ALWAYS, DEVICES, barriers

from evote._core.manifest.templates import QUESTION_TEMPLATES
from evote._core.record.paths import minutes_path
from evote.office.documents.record_reader import read_contest_result
from evote.storage.election.record_folder import RecordFolder
from evote.testing.demo.synthetic_voters import VotingPlan, cast_all
from evote.verify.local_workers import local_engine
from support.all_question_kinds import (
    CHOSEN,
    COMMITTEE,
    CONTESTS,
    CROWD,
    LIST_B,
    MARKUP,
    MEETING,
    NAMES,
    PAIRS,
)
from support.form_client import text_of
from support.local_site import LocalSite
from support.site_browser import PATIENCE, PEOPLE, Person, voting_site
from support.site_client import Stranger, signed_in
from support.site_stages import (
    count,
)
from voting_site.demo import make_demo

WINNERS = ["Oui", "Non", *(one.name for one in COMMITTEE.options[1:4]), "Bien", "Passable"]
ALWAYS_EXAMINED = {"all-struck", "strike-recap", "names", "unanswered", "results"}


def box(person: Person, question: str, option: str) -> Locator:
    return person.page.locator(f"[name=answer-{question}][value={option}]")


def strike(person: Person, name: str) -> Locator:
    return person.page.get_by_role("checkbox", name=f"{person.word('Strike out')} {name}")


def in_language(person: Person, french: str, english: str) -> str:
    return french if person.language == "fr" else english


def review(person: Person, french: str, english: str) -> None:
    """Go on to the recap, and read it."""
    person.click("Continue")
    expect(person.find("Confirm my vote")).to_be_visible()
    expect(person.page.locator(".chosen")).to_contain_text(in_language(person, french, english))


def ballot(person: Person, contest: str, place: str) -> None:
    person.visit(f"/scrutins/{place}/{contest}/")
    expect(person.page.locator("#choice")).to_be_visible()


def confirm(person: Person) -> None:
    """Cast the ballot; nothing of the choice stays in the page."""
    person.confirm()
    expect(person.page.locator("#choice, .chosen, .option, .answer")).to_have_count(0)


def striking(person: Person, place: str) -> Iterator[str]:
    ballot(person, "titulaires", place)
    boxes = person.page.get_by_role("checkbox")
    expect(boxes).to_have_count(0)
    person.tick("syndicat-b")
    strike(person, LIST_B[1]).check()
    person.tick("syndicat-a")
    expect(strike(person, LIST_B[1])).to_have_count(0)
    person.tick("syndicat-b")
    expect(person.page.locator(".strike :checked")).to_have_count(0)
    review(person, "Vous votez pour la liste Syndicat B.", "You are voting for the list Syndicat B.")
    person.click("Change my choice")
    for name in (LIST_B[0], LIST_B[2]):
        strike(person, name).check()
    yield "strike"
    review(
        person,
        f"Vous votez pour la liste Syndicat B, sans {LIST_B[0]} et {LIST_B[2]}.",
        f"You are voting for the list Syndicat B, without {LIST_B[0]} and {LIST_B[2]}.",
    )
    expect(person.page.locator(".chosen s")).to_have_text([LIST_B[0], LIST_B[2]])
    yield "strike-recap"
    confirm(person)

    ballot(person, "suppleants", place)
    person.tick("syndicat-a")
    for one in boxes.all():
        one.check()
    person.reads("You have struck out every name, so")
    yield "all-struck"
    review(person, "Vous votez blanc.", "You are casting a blank vote.")
    yield "all-struck-recap"
    confirm(person)


def ticking(person: Person, place: str) -> Iterator[str]:
    ballot(person, "conseil", place)
    count, ticked = person.page.locator(".count"), person.page.locator("#choice :checked")
    person.click("Continue")
    person.reads("Make a choice, or vote blank.")
    person.tick(NAMES.ids[0])
    expect(count).to_have_text(in_language(person, "1 nom coché sur 3", "1 name ticked out of 3"))
    expect(person.page.locator("#choice .error")).to_be_hidden()
    person.tick("blank")
    expect(ticked).to_have_value("blank")
    for one in NAMES.ids[1:4]:
        person.tick(one)
    expect(box(person, "membres", NAMES.ids[0])).to_be_disabled()
    box(person, "membres", NAMES.ids[0]).dispatch_event("click")
    assert ticked.evaluate_all("all => all.map(one => one.value)") == list(NAMES.ids[1:4])
    person.reads("To change, untick one first.")
    yield "names"
    review(person, "3 noms cochés sur 3", "3 names ticked out of 3")
    expect(person.page.locator(".chosen li")).to_have_text([one.name for one in NAMES.options[1:4]])
    yield "names-recap"
    confirm(person)

    ballot(person, "ordre", place)
    person.tick(PAIRS.ids[6])
    yield "pairs"
    review(person, "1 binôme coché sur 4", "1 pair ticked out of 4")
    confirm(person)

    ballot(person, "delegues", place)
    expect(box(person, "hidden", "blank")).to_have_count(0)
    person.tick("a")
    person.click("Continue")
    person.reads("Too few boxes are ticked.")
    yield "too-few"
    person.tick("c")
    review(person, MARKUP, MARKUP)
    confirm(person)


def answering(person: Person, place: str) -> Iterator[str]:
    ballot(person, "referendum", place)
    keys, errors = person.page.keyboard, person.page.locator("#choice .error:visible")
    box(person, "horaires", "oui").press("Space")
    keys.press("Enter")
    expect(errors).to_have_count(2)
    expect(box(person, "teletravail", "oui")).to_be_focused()
    expect(errors.first).to_be_in_viewport()
    yield "unanswered"
    for key in ("ArrowDown", "Tab", "ArrowDown", "ArrowDown", "Tab"):
        keys.press(key)
    expect(errors).to_have_count(0)
    expect(person.find("Continue")).to_be_focused()
    review(person, "Votre réponse : Non", "Your answer: Non")
    confirm(person)

    ballot(person, "assemblee", place)
    for answer in MEETING.format("blank").split():
        box(person, *answer.split("=")).check()
    yield "meeting"
    review(person, "Votre mention : Passable", "Your grade: Passable")
    person.reads("You are casting a blank vote.")
    yield "meeting-recap"
    confirm(person)


def reading(person: Person, place: str) -> Iterator[str]:
    if not person.site.is_embedded:  # only the site has a home page
        person.reads("What you are voting for")
        person.click("See the candidates and questions")
        person.heading("Candidates and questions")
        yield "contests"
    for contest in ("titulaires", "assemblee"):
        person.visit(f"/lists/{place}/{contest}/")
        statement = person.find("Election statement").get_attribute("href")
        assert httpx.get(person.site.url + statement, timeout=PATIENCE).content.startswith(b"%PDF")
        yield f"contest-{contest}"
    person.sign_in()


def results(person: Person, place: str) -> Iterator[str]:
    person.visit("/results/")
    council, meeting = (person.page.locator(f"#{one}-{place}") for one in ("titulaires", "assemblee"))
    elected = ", ".join(LIST_B[at] for at in (1, 3, 0, 2))  # who is struck out goes behind
    expect(council.locator(".notice")).to_contain_text(elected)
    expect(council.locator(".struck").nth(1).locator("td")).to_have_text(list("13041304"))
    expect(council.locator("caption").nth(1)).to_contain_text(in_language(person, "3,50", "3.50"))
    expect(council.locator(".chamber .seat")).to_have_count(4)
    expect(meeting.locator(".wins strong")).to_have_text(WINNERS)
    expect(meeting).to_contain_text(
        in_language(person, "le plus âgé l’emporte", "oldest candidate goes first")
    )
    expect(meeting).to_contain_text(in_language(person, "Quorum : 4, atteint", "Quorum: 4, reached"))
    expect(meeting).to_contain_text(in_language(person, "Majorité requise : 3", "Majority required: 3"))
    expect(person.page.locator(f"#suppleants-{place} .notice")).to_contain_text("quorum")
    expect(person.page.locator(f"#delegues-{place} .notice")).to_contain_text(MARKUP)
    expect(person.page.locator(f"#secret-{place} .bar")).to_have_count(0)
    person.reads(
        "Too few ballots were cast to open them without revealing how someone voted. Under the rule sealed "
        "beforehand, they are left unopened."
    )
    person.page.locator("summary", has_text=person.word("Other files")).click()
    table = person.find("Figures for the works council’s Cerfa form (CSV)").get_attribute("href")
    assert (
        f"{LIST_B[0]};Syndicat B;Syndicat B;4;3;14;4;3,50"
        in httpx.get(person.site.url + table, timeout=PATIENCE).text
    )
    yield "results"


def whole_election(person: Person) -> Iterator[str]:
    """Read, vote, count and read the results; yield the name of each state while it is shown."""
    record = RecordFolder(person.site.folder / "election" / "record")
    election = record.election()
    place = election.id.hex()[:12]
    for walk in (reading, striking, ticking, answering):
        yield from walk(person, place)
    person.site.count()
    cast = VotingPlan({**CROWD.choices, "voter": CHOSEN})
    for contest in CONTESTS.values():
        counted = read_contest_result(record, election, contest).outcome.questions
        assert [(one.blank, one.votes, one.struck) for one in counted] == [
            (one.blank, one.votes, one.struck) for one in cast.votes(contest)
        ], contest.id
    yield from results(person, place)


def somebody(browser: Browser, site: LocalSite, language: str, device: str, size: str) -> Person:
    context = browser.new_context(**DEVICES[device], bypass_csp=True, reduced_motion="reduce")
    person = site.person(context, "anna", language)
    person.prefer(size)
    return person


@pytest.mark.sample("quick")
@pytest.mark.e2e
@pytest.mark.parametrize(
    ("serve_site", "view", "examined"),
    [
        pytest.param("site", ALWAYS, ALWAYS_EXAMINED, id="quick"),
        pytest.param("embedded", ALWAYS, ALWAYS_EXAMINED, id="embedded-quick"),
        pytest.param("embedded", ("en", "large", "1"), None, id="embedded", marks=pytest.mark.exhaustive),
        *(
            pytest.param("site", one, None, id="-".join(one), marks=pytest.mark.exhaustive)
            for one in product(("fr", "en"), DEVICES, "123")
        ),
    ],
    indirect=["serve_site"],
)
def test_every_question_kind_is_accessible_and_tallied_as_chosen(
    browser: Browser,
    axe: Path,
    serve_site: Callable[..., LocalSite],
    view: tuple[str, str, str],
    examined: set[str] | None,
) -> None:
    """QST-8: the page allows lawful answers only."""
    person = somebody(browser, serve_site("questions"), *view)
    states = whole_election(person)
    found = {state: barriers(person, axe) for state in states if examined is None or state in examined}
    assert {state: faults for state, faults in found.items() if faults} == {}


@pytest.mark.e2e
def test_ballot_page_shows_inputs_and_instruction_for_each_question_kind(
    start_site: Callable[..., LocalSite],
) -> None:
    site = start_site("questions")
    anna = signed_in(site, PEOPLE["anna"])
    for contest, question, kind, instruction in (
        ("titulaires", "listes", "radio", "Choose one list."),
        ("conseil", "membres", "checkbox", "Tick up to 3 names."),
        ("ordre", "binomes", "checkbox", "Tick up to 4 pairs."),
        ("delegues", "hidden", "checkbox", "Tick from 2 to 3 choices."),
        ("referendum", "horaires", "radio", "Choose one answer."),
        ("assemblee", "courts", "radio", "Choose one grade."),
    ):
        (asked,) = (one for one in CONTESTS[contest].questions if one.id == question)
        assert instruction in anna.visit(f"/scrutins/{site.place}/{contest}/").text
        fields = anna.page.select(f"[name=answer-{question}]")
        assert [one["value"] for one in fields] == [*asked.ids, *["blank"] * asked.blank]
        assert fields[0]["type"] == kind
        assert asked.options[0].name in anna.visit(f"/lists/{site.place}/{contest}/").text
    assert MARKUP in anna.visit(f"/scrutins/{site.place}/delegues/").text


@pytest.mark.exhaustive
def test_question_results_name_winners_and_withhold_small_counts(
    start_site: Callable[..., LocalSite],
) -> None:
    site = start_site("questions")
    with local_engine(1) as engine:
        cast_all(site.election, VotingPlan({"1001": CHOSEN}), engine, lambda *_: None)
    count(site.folder)
    page = Stranger(site).visit("/results/").page
    council, meeting, secret = (
        page.find(id=f"{one}-{site.place}") for one in ("titulaires", "assemblee", "secret")
    )
    assert ", ".join(LIST_B[at] for at in (1, 3, 0, 2)) in text_of(council.select_one(".notice"))
    assert len(council.select(".chamber .seat")) == 4
    assert [text_of(one) for one in council.select(".struck")[1].select("td")] == list("13041304")
    assert "3.50" in text_of(council.select("caption")[1])
    assert "Quorum: 4, reached" in text_of(meeting)
    assert "Majority required: 3" in text_of(meeting)
    assert "The oldest candidate goes first." in text_of(page)
    assert not page.find(id=f"suppleants-{site.place}").select(".chamber")  # it has no quorum
    assert [text_of(one) for one in meeting.select(".wins strong")] == WINNERS
    assert "Too few ballots were cast" in text_of(secret)
    assert not secret.select(".bar")
    (checking,) = json.loads(Stranger(site).visit("/proof/").page.find(id="settings").string)
    assert checking["withheld"] == ["secret"]
    (site.election / "record" / minutes_path("secret")).unlink()
    assert json.loads(Stranger(site).visit("/proof/").page.find(id="settings").string)[0]["withheld"] is None


@pytest.mark.exhaustive
@pytest.mark.parametrize("template", QUESTION_TEMPLATES)
def test_site_demo_serves_and_tallies_every_template(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, template: str
) -> None:
    monkeypatch.setenv("PARAMETERS", "toy-512")
    make_demo(tmp_path / "site", template)
    with voting_site(tmp_path / "site") as site:
        home = httpx.get(f"{site.url}/?lang=en", follow_redirects=True).text
        assert ("Lists and candidates" in home) == (template == "works-council")
        contest = re.findall(r'href="(/lists/[^"]+)/"', httpx.get(f"{site.url}/lists/").text)[0]
        assert httpx.get(f"{site.url}{contest}.pdf", timeout=PATIENCE).content.startswith(b"%PDF")
        site.count()
        page = httpx.get(f"{site.url}/results/").text
    assert page.count('class="decided') == sum(
        len(one.questions) for one in QUESTION_TEMPLATES[template](0).contests
    )
    assert ("cerfa.csv" in page) == (template == "works-council")
