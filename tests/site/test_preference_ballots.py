# SPDX-License-Identifier: GPL-3.0-or-later
"""Ranking and grading on the ballot page (RNK-2). With EVOTE_PICTURES set, that folder gets screenshots."""

from __future__ import annotations

import os
from collections.abc import Callable, Iterator
from pathlib import Path

import pytest
from bs4 import BeautifulSoup
from django.utils import translation
from playwright.sync_api import Browser, Locator, Route, expect
from tests.site.test_accessibility import ALWAYS, DEVICES, barriers
from tests.site.test_questions import ballot, box, confirm, review
from tests.site.test_voting_codes import enter_code

from evote.ballot import BallotChecker
from evote.office.documents.record_reader import read_contest_result
from evote.storage.election.record_folder import RecordFolder
from evote.web._hosting.screens.question_text import question_texts
from support.embedded_site import on_both_hosts, on_both_hosts_if_exhaustive
from support.local_site import LocalSite
from support.preference_election import CONTESTS, GRADES, NAMES
from support.screens import render_part
from support.site_browser import PHONE, Person, scan
from support.site_stages import preferences_issuer
from support.webdriver import Driven, firefox, webkitgtk

Start = Callable[..., LocalSite]


def voter(browser: Browser, site: LocalSite, contest: str, *view: str) -> Person:
    language, device, size = view
    person = site.person(browser.new_context(**DEVICES[device]), "anna", language)
    person.prefer(size)
    person.sign_in()
    ballot(person, contest, site.place)
    return person


def ranks(person: Person) -> str:
    return person.run(
        "return [...document.querySelectorAll('select')].map((one) => one.value || '-').join('')"
    )


def tick(person: Person, option: int) -> Locator:
    return person.page.locator(f".ranked[data-option=o{option}] label")


def grade(person: Person, option: int, number: int) -> Locator:
    return person.page.locator(f".graded[data-option=o{option}] label").nth(number)


def recap(person: Person) -> list[str]:
    return person.page.locator(".chosen :is(dt, dd strong)").all_text_contents()


def counted(site: LocalSite) -> list[tuple[int, list[str]]]:
    """Count; return the blank votes and the table's rows of the mixed ballot's ranking and judgment."""
    site.count()
    record = RecordFolder(site.election / "record")
    order, _, merit = read_contest_result(record, record.election(), CONTESTS[0]).outcome.questions
    return [(one.blank, ["".join(map(str, row)) for row in one.table]) for one in (order, merit)]


@pytest.mark.usefixtures("site")
def test_forms_preselect_nothing_and_show_names_as_text() -> None:
    ranking, judgment = (
        BeautifulSoup(render_part("parts/ballot.html", {"contest": one, "weighted": False}), "html.parser")
        for one in CONTESTS[1:]
    )
    for form in (ranking, judgment):
        assert not form.select("[checked], [selected], img")
        assert [one.text for one in form.select(".option-name")] == NAMES
    assert [one.text for one in ranking.select_one("select")] == ["–", *map(str, range(1, 18))]
    assert [one["data-grade"] for one in judgment.select("[data-grade]")] == [*GRADES] * 17


@pytest.mark.usefixtures("site")
@translation.override("en")
def test_candidates_page_explains_partial_answers_and_lists_the_grades() -> None:
    order, _, merit = (
        BeautifulSoup(render_part("parts/rules.html", {"one": one}), "html.parser").text
        for one in question_texts(CONTESTS[0])
    )
    assert "unranked candidates come last" in order
    assert "gets the lowest: Poor." in merit
    assert "best first: Good, Fair, Poor." in merit


@pytest.mark.e2e
@on_both_hosts_if_exhaustive
def test_keyboard_alone_casts_what_is_counted(serve_site: Start, browser: Browser, axe: Path) -> None:
    site = serve_site("preferences")
    anna = voter(browser, site, "mixed", "en", "large", "1")
    announced = anna.page.locator(".announced")

    def press(keys: str) -> None:
        for key in keys.split():
            anna.page.keyboard.press(key)
            assert anna.run("return document.activeElement !== document.body")

    def tab_to(wanted: Locator) -> None:
        expect(wanted).to_be_visible()
        while not wanted.evaluate("one => one === document.activeElement"):
            press("Tab")

    tab_to(anna.find("Continue"))
    press("Enter")
    anna.reads("Rank at least one candidate")
    anna.reads("Grade at least one candidate")
    press("Space Tab Tab Tab Space Tab Tab Tab Tab 2")  # each option has a box, a rank and a statement
    expect(announced.first).to_have_text("Option 3: rank 2, equal with Option 2.")
    press("Tab Tab Tab 5")
    assert ranks(anna) == "1225-"
    expect(announced.first).to_contain_text("To put them last, rank the others too.")
    press("Tab Tab Space")
    assert ranks(anna) == "12254"  # the option that was numbered last stays last
    press("Space")
    assert ranks(anna) == "1223-"
    up = anna.page.get_by_role("button", name="Move up – Option 4")
    tab_to(up)
    press("Enter Enter Enter")
    assert ranks(anna) == "2331-"
    expect(up).to_be_focused()
    expect(up).to_be_disabled()
    expect(announced.first).to_have_text("Option 4: rank 1.")
    tab_to(box(anna, "q", "o1"))
    press("Space")
    tab_to(grade(anna, 1, 0).locator("input"))
    press("ArrowDown Tab Tab Tab Tab Space")
    expect(announced.last).to_have_text("Graded: 2 of 3")
    assert barriers(anna, axe) == []
    press("Enter")
    tab_to(anna.find("Change my choice"))
    press("Enter")
    expect(tick(anna, 1).locator("input")).to_be_focused()
    press("Enter")
    tab_to(anna.find("Confirm my vote"))
    expect(anna.page.locator("#encryption-status")).to_contain_text("you can confirm")
    assert recap(anna) == [
        *("Rank 1", "Option 4", "Rank 2", "Option 1", "Rank 3, equal", "Option 2", "Option 3"),
        *("Unranked, so last", "Option 5", "Good", "Option 3", "Fair", "Option 1"),
        *("Not graded, so given the lowest grade: Poor", "Option 2"),
    ]
    expect(anna.find("Confirm my vote")).to_be_enabled()
    anna.page.keyboard.press("Enter")
    anna.heading("You have voted!")
    assert "Option 4" not in anna.page.content()
    assert counted(site) == [(0, ["01101", "00001", "00001", "11101", "00000"]), (0, ["010", "001", "100"])]


@pytest.mark.exhaustive
@on_both_hosts
def test_touch_with_voting_code_audit_language_change_and_proxy(serve_site: Start, browser: Browser) -> None:
    site = serve_site("preferences-letters")
    anna = site.person(browser.new_context(**PHONE), "anna", "fr")
    anna.sign_in()
    anna.click("Vote")
    enter_code(anna, preferences_issuer().code("1001"))
    for option in (3, 5, 1, 2, 5):
        tick(anna, option).tap()
    assert ranks(anna) == "231--"
    for expected in ("-----", "231--"):
        box(anna, "order", "blank").tap()
        assert ranks(anna) == expected
    anna.page.locator("select").nth(3).select_option("1")
    down = anna.page.get_by_role("button", name="Descendre – Option 3")
    down.tap()
    assert ranks(anna) == "3421-"
    place = down.bounding_box()
    down.tap()
    assert ranks(anna) == "2431-"
    assert down.bounding_box() == pytest.approx(place, abs=1)
    box(anna, "q", "o2").tap()
    grade(anna, 1, 0).tap()
    anna.find("Clear the grades").tap()
    box(anna, "merit", "blank").tap()
    grade(anna, 2, 1).tap()
    review(anna, "Non classé, donc en dernier", "")

    anna.open_menu()
    anna.follow("a[hreflang=en]")
    anna.language = "en"
    anna.reads("Confirm my vote")
    assert ranks(anna) == "2431-"
    checker = BallotChecker(RecordFolder(site.election / "record").election())
    checker.record_commitment(scan(anna, "#commitment-code"))
    anna.click("Audit")
    opened = checker.verify_opening(scan(anna, "#opening-code")).answers
    assert dict(opened["order"].ranks) == {"o4": 1, "o1": 2, "o3": 3, "o2": 4}
    anna.click("Back to my vote")
    confirm(anna)

    anna.copy_reference()
    anna.reads("Copied")
    anna.click("Go to the next ballot")
    box(anna, "q", "o2").tap()
    assert ranks(anna) == "-----"
    for field in anna.page.locator("select").all():
        field.select_option("2")
    expect(anna.page.locator(".all-equal")).to_contain_text("counts as a blank vote")
    box(anna, "merit", "blank").tap()
    review(anna, "", "All candidates have the same rank")
    anna.reads("You are voting by proxy for")
    confirm(anna)
    assert counted(site) == [(1, ["01101", "00001", "01001", "11101", "00000"]), (1, ["001", "010", "001"])]


@pytest.mark.exhaustive
@pytest.mark.parametrize("device", DEVICES)
@on_both_hosts_if_exhaustive
def test_dragging_reorders_ties_and_unranks(serve_site: Start, browser: Browser, device: str) -> None:
    site = serve_site("preferences")
    anna = voter(browser, site, "mixed", "en", device, "1")
    session, mouse = anna.page.context.new_cdp_session(anna.page), anna.page.mouse
    headings, items = (anna.page.locator(f".your-order {tag}") for tag in ("dt", "dd"))

    def centre(target: Locator) -> dict[str, float]:
        area = target.bounding_box()
        return {"x": area["x"] + area["width"] / 2, "y": area["y"] + area["height"] / 2}

    def point(phase: str, *points: dict[str, float]) -> None:
        if device == "phone":
            session.send("Input.dispatchTouchEvent", {"type": f"touch{phase}", "touchPoints": points})
            return
        for one in points:
            mouse.move(**one)
        if phase != "Move":
            (mouse.down if points else mouse.up)()

    def drag(place: int, onto: Locator, *keys: str) -> str:
        anna.run("document.querySelector('.your-order dl').scrollIntoView({block: 'center'})")
        point("Start", centre(items.nth(place).locator(".grip")))
        point("Move", centre(onto))
        expect(anna.page.locator("[data-drop]")).to_have_count(1)
        for key in keys:
            anna.page.keyboard.press(key)
        point("End")
        expect(anna.page.locator("[data-drop], .dragged")).to_have_count(0)
        return ranks(anna)

    for option in (1, 2, 3):
        tick(anna, option).click()
    assert drag(2, headings.first) == "231--"
    assert drag(4, items.nth(1)) == "231-2"
    assert drag(0, items.last) == "12--1"
    assert drag(0, headings.last) == "32--1"
    assert drag(0, items.last, "Escape") == "32--1"

    ballot(anna, "ranking", site.place)
    tick(anna, 1).click()
    anna.page.set_viewport_size(anna.page.viewport_size | {"height": 500})
    items.last.evaluate("one => one.scrollIntoView({block: 'center'})")
    expect(headings.first).not_to_be_in_viewport()
    start = centre(items.last.locator(".grip"))
    point("Start", start)
    point("Move", start | {"y": 20})  # the page scrolls up to the first rank
    expect(anna.page.locator(".your-order dl > div").first).to_have_attribute("data-drop", "before")
    point("End")
    expect(items.first).to_have_text(NAMES[-1])


def long_ballots(person: Person) -> Iterator[str]:
    yield "ranking-empty"
    for option in (3, 1, 17, 5):
        tick(person, option).click()
    person.page.locator("select").nth(1).select_option("2")
    yield "ranking"
    review(person, NAMES[-1], NAMES[-1])
    yield "ranking-recap"
    ballot(person, "judgment", person.site.place)
    for option in range(1, 15):
        grade(person, option, option * 3 % 10).click()
    yield "judgment"
    review(person, GRADES[-1], GRADES[-1])
    yield "judgment-recap"
    confirm(person)
    ballot(person, "mixed", person.site.place)
    for field in person.page.locator("select").all():
        field.select_option("1")
    person.click("Continue")
    yield "mixed"
    person.visit(f"/lists/{person.site.place}/mixed/")
    yield "candidates"


@pytest.mark.exhaustive
@pytest.mark.parametrize(
    ("serve_site", "view"),
    [
        ("site", ALWAYS),
        ("embedded", ALWAYS),
        *(("site", one) for one in (("fr", "phone", "1"), ("en", "large", "1"))),
    ],
    ids=lambda one: one if isinstance(one, str) else "-".join(one),
    indirect=["serve_site"],
)
def test_long_ballots_are_accessible(
    serve_site: Start, browser: Browser, axe: Path, view: tuple[str, str, str]
) -> None:
    site = serve_site("preferences" if view == ALWAYS else "preferences-full-size")
    anna = voter(browser, site, "ranking", *view)
    for state in long_ballots(anna):
        assert barriers(anna, axe) == [], state
        if folder := os.environ.get("EVOTE_PICTURES"):
            Path(folder, f"ballot-{state}-{'-'.join(view)}.png").write_bytes(anna.picture())


@pytest.mark.exhaustive
def test_largest_ranking_shows_progress_and_its_receipt_survives_a_reload(
    serve_site: Start, browser: Browser
) -> None:
    anna = voter(browser, serve_site("preferences-full-size"), "ranking", "en", "phone", "1")
    for option in range(17, 0, -1):
        tick(anna, option).tap()
    anna.run(
        """const bar = document.querySelector("#progress");
        window.seen = [];
        const note = () => bar.checkVisibility() && bar.getBoundingClientRect().bottom <= innerHeight && seen.push(bar.value);
        new MutationObserver(note).observe(bar, { attributes: true });"""
    )
    review(anna, "", "Rank 17")
    assert any(0 < share < 1 for share in anna.run("return seen"))
    answered = []

    def lose_answer(route: Route) -> None:
        accepted = route.fetch(timeout=0).ok
        route.abort()
        answered.append((accepted, len(route.request.post_data_buffer)))

    anna.page.context.route("**/v1/ballot", lose_answer)
    anna.click("Confirm my vote")
    anna.wait_for(lambda: answered)
    accepted, size = answered[0]
    assert accepted
    assert 850_000 < size < 1 << 20  # the proxies' limit
    anna.page.reload()
    anna.heading("Your vote is recorded")
    anna.page.context.unroute_all(behavior="ignoreErrors")


@pytest.mark.exhaustive
@pytest.mark.parametrize("engine", [firefox, webkitgtk])
def test_other_browser_engines_rank_and_grade(serve_site: Start, tmp_path: Path, engine: Callable) -> None:
    site = serve_site("preferences")
    with engine(tmp_path) as tell:
        anna = Driven(tell, site, "anna", "en", PHONE)
        anna.sign_in()
        anna.open_ballot("mixed")
        for selector in (
            *(f".ranked[data-option=o{option}] input" for option in (2, 5)),
            ".your-order [value='1']",
            "[name=answer-q]",
            ".graded input",
        ):
            anna.follow(selector)
        if folder := os.environ.get("EVOTE_PICTURES"):
            Path(folder, f"ballot-mixed-{engine.__name__}.png").write_bytes(anna.picture())
        anna.click("Continue")
        anna.confirm()
    assert counted(site) == [(0, ["00000", "10110", "00000", "00000", "11110"]), (0, ["100", "001", "001"])]
