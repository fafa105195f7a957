# SPDX-License-Identifier: GPL-3.0-or-later
"""Ballots of questions on the voting site: every kind is voted in a real browser, counted, and shown."""

from __future__ import annotations

import re
import time
from collections.abc import Iterator
from itertools import product
from pathlib import Path

import httpx
import pytest
from playwright.sync_api import Browser, Locator, expect
from tests.site.test_access import ALWAYS, DEVICES, axe, barriers  # noqa: F401 - `axe` is a fixture

from evote.board.record_folder import RecordFolder
from evote.documents.reading import read_contest
from evote.manifest import Draft, MostVotesRule, Option, Question
from evote.manifest.contests import QuestionContest
from evote.manifest.kinds import KINDS
from evote.manifest.template import bureau_policy, template_draft
from evote.trial.electorate import Plan
from support.browsing import PATIENCE, Person, VotingSite, voting_site
from voting_site.demo import make, make_from

MARKUP = "<img src=x> & %(chosen)s"
DRAFTS = [kind(0) for kind in KINDS.values()]
OWN = QuestionContest.make(
    id="delegues",
    title="Délégués",
    accept_small=True,
    questions=[
        Question.make(
            id="hidden",  # also a property of forms
            title="Qui ira au congrès ?",
            options=[Option.make(id=one, name=MARKUP if one == "a" else one.upper()) for one in "abcd"],
            least=2,
            most=3,
            blank=False,
            result=MostVotesRule.make(seats=2),
        )
    ],
)
WITHHELD = OWN.replace(id="secret", title="Trop peu de votants", accept_small=False)
CONTESTS = {one.id: one for one in (*(each for draft in DRAFTS for each in draft.contests), OWN)}
NAMES, PAIRS = CONTESTS["conseil"].questions[0], CONTESTS["ordre"].questions[0]
COMMITTEE = CONTESTS["assemblee"].questions[2]
LIST_B = [one.name for one in CONTESTS["titulaires"].questions[0].options[1].candidates]
MEETING = "comptes=oui statuts=non comite={} courts=bien vestiaires=passable ecole=blank"
CHOSEN = {
    "titulaires": "listes=syndicat-b:1,3",
    "suppleants": "listes=blank",
    "conseil": f"membres={','.join(NAMES.ids[1:4])}",
    "ordre": f"binomes={PAIRS.ids[6]}",
    "referendum": "horaires=oui teletravail=non mutuelle=blank",
    "assemblee": MEETING.format("blank"),
    "delegues": "hidden=a,c",
}
"""What the voter of `voting` chooses."""
OTHERS = {"titulaires": "listes=syndicat-b", "assemblee": MEETING.format(",".join(COMMITTEE.ids[1:]))}
CROWD = Plan(
    {f"v{number}": OTHERS | {"secret": "hidden=a,b"} for number in range(3)},
    absent={f"w{number}": ["secret"] for number in range(3)},
)
ALWAYS_EXAMINED = {"all-struck", "strike-recap", "names", "unanswered", "results"}


def all_kinds() -> Draft:
    contests = (*CONTESTS.values(), WITHHELD)
    return template_draft("Tous les votes", "toy-512", int(time.time()) - 60, 1, contests, bureau_policy())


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
    review(person, "Vous votez blanc.", "You are voting blank.")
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
    for answer in MEETING.replace("comite={}", "").split():
        box(person, *answer.split("=")).check()
    yield "meeting"
    review(person, "Votre mention : Passable", "Your grade: Passable")
    person.reads("You have ticked nothing.")
    yield "meeting-recap"
    confirm(person)


def reading(person: Person, place: str) -> Iterator[str]:
    person.reads("To have your say:")
    person.click("See the candidates and questions")
    person.heading("Candidates and questions")
    yield "contests"
    for contest in ("titulaires", "assemblee"):
        person.visit(f"/lists/{place}/{contest}/")
        statement = person.find("Election statement").get_attribute("href")
        assert httpx.get(person.site.url + statement).content.startswith(b"%PDF")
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
    expect(meeting.locator(".wins strong")).to_have_text(
        ["Oui", "Non", *(one.name for one in COMMITTEE.options[1:4]), "Bien", "Passable"]
    )
    person.reads("The oldest candidate goes first.")
    expect(meeting).to_contain_text(in_language(person, "Quorum : 4, atteint", "Quorum: 4, reached"))
    expect(meeting).to_contain_text(in_language(person, "Majorité requise : 3", "Majority required: 3"))
    expect(person.page.locator(f"#suppleants-{place} .notice")).to_contain_text("quorum")
    expect(person.page.locator(f"#delegues-{place} .notice")).to_contain_text(MARKUP)
    expect(person.page.locator(f"#secret-{place} .bar")).to_have_count(0)
    person.reads("Too few ballots were cast")
    table = person.find("Figures for the works council").get_attribute("href")
    assert f"{LIST_B[0]};Syndicat B;Syndicat B;4;3;14;4;3,50" in httpx.get(person.site.url + table).text
    yield "results"


def whole_election(person: Person) -> Iterator[str]:
    """Read, vote, count and read the results; yield the name of each state while it is shown."""
    record = RecordFolder(person.site.folder / "election" / "record")
    election = record.election()
    place = election.id.hex()[:12]
    for walk in (reading, striking, ticking, answering):
        yield from walk(person, place)
    person.site.count()
    cast = Plan({**CROWD.choices, "voter": CHOSEN})
    for contest in CONTESTS.values():
        counted = read_contest(record, election, contest).outcome.questions
        assert [(one.blank, one.votes, one.struck) for one in counted] == [
            (one.blank, one.votes, one.struck) for one in cast.votes(contest)
        ], contest.id
    yield from results(person, place)


def somebody(browser: Browser, site: VotingSite, language: str, device: str, size: str) -> Person:
    context = browser.new_context(**DEVICES[device], bypass_csp=True, reduced_motion="reduce")
    person = Person(context, site, "anna", language)
    person.visit(f"/?lang={language}&text={size}")
    return person


@pytest.mark.parametrize(
    ("view", "examined"),
    [
        pytest.param(ALWAYS, ALWAYS_EXAMINED, id="quick"),
        *(
            pytest.param(one, None, id="-".join(one), marks=pytest.mark.exhaustive)
            for one in product(("fr", "en"), DEVICES, "123")
        ),
    ],
)
def test_every_kind_is_voted_without_a_barrier_and_counted_as_chosen(
    browser: Browser,
    axe: Path,  # noqa: F811
    tmp_path: Path,
    view: tuple[str, str, str],
    examined: set[str] | None,
) -> None:
    """QST-8: the page allows lawful answers only."""
    make_from(tmp_path / "site", all_kinds(), CROWD)
    with voting_site(tmp_path / "site") as site:
        person = somebody(browser, site, *view)
        states = whole_election(person)
        found = {state: barriers(person, axe) for state in states if examined is None or state in examined}
    assert {state: faults for state, faults in found.items() if faults} == {}


@pytest.mark.exhaustive
@pytest.mark.parametrize("template", KINDS)
def test_each_template_is_demonstrated_and_counted(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, template: str
) -> None:
    monkeypatch.setenv("PARAMETERS", "toy-512")
    make(tmp_path / "site", template)
    with voting_site(tmp_path / "site") as site:
        home = httpx.get(f"{site.url}/?lang=en", follow_redirects=True).text
        assert ("Lists and candidates" in home) == (template == "works-council")
        contest = re.findall(r'href="(/lists/[^"]+)/"', httpx.get(f"{site.url}/lists/").text)[0]
        assert httpx.get(f"{site.url}{contest}.pdf", timeout=PATIENCE).content.startswith(b"%PDF")
        site.count()
        page = httpx.get(f"{site.url}/results/").text
    assert page.count('class="decided') == sum(len(one.questions) for one in KINDS[template](0).contests)
    assert ("cerfa.csv" in page) == (template == "works-council")
