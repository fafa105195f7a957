# SPDX-License-Identifier: GPL-3.0-or-later
"""Names in a random order on the ballot page (MAN-23)."""

from __future__ import annotations

from collections.abc import Callable
from pathlib import Path

import pytest
from playwright.sync_api import Browser, expect
from tests.site.test_questions import ballot

from evote.ballot import BallotChecker
from evote.office.documents.record_reader import read_contest_result
from evote.storage.election.record_folder import RecordFolder
from support.accessibility import axe_faults
from support.embedded_site import on_both_hosts, on_both_hosts_if_exhaustive
from support.local_site import LocalSite
from support.site_browser import LARGE, PEOPLE, Person, scan
from support.webdriver import Driven, firefox, patiently, webkitgtk

pytestmark = pytest.mark.e2e

# The shuffle alone draws single words. They count up across pages, so that no two pages draw the same order.
COUNTING_GENERATOR = """{
  const real = crypto.getRandomValues.bind(crypto);
  const next = () => (localStorage.words = Number(localStorage.words ?? 0) + 1);
  crypto.getRandomValues = (array) => (array instanceof Uint32Array && array.length === 1 ? array.fill(next()) : real(array));
}"""
SHOWN = """return [...document.querySelectorAll(".question")].map((question) =>
  [...question.querySelectorAll(".options strong")].map((name) => name.textContent))"""


def id_of(name: str) -> str:
    return name.replace("Option ", "o")


def shown(person: Person) -> list[list[str]]:
    expect(person.page.locator("#choice")).to_be_visible()
    return person.run(SHOWN)


def recap(person: Person) -> list[list[str]]:
    expect(person.find("Confirm my vote")).to_be_visible()
    return [
        answer.locator("strong, .said b").all_text_contents()
        for answer in person.page.locator(".answer").all()
    ]


@pytest.mark.sample("site")
@on_both_hosts
def test_recap_audit_and_count_give_the_names_that_were_chosen(
    serve_site: Callable[..., LocalSite], browser: Browser, axe: str
) -> None:
    site = serve_site("shuffled")
    context = browser.new_context(**LARGE)
    context.add_init_script(COUNTING_GENERATOR)
    anna = site.person(context, "anna", "en")
    page = anna.page

    def press(keys: str) -> None:
        for key in keys.split():
            page.keyboard.press(key)

    anna.sign_in()
    ballot(anna, "mixed", site.place)
    order = board, ranking, motion, judgment = shown(anna)
    assert (board[-2:], motion) == (["Option 2", "Blank vote"], ["Yes", "No", "Blank vote"])
    for names in (board[:-2], ranking[:-1], judgment[:-1]):
        assert names != sorted(names)
    assert axe_faults(page, axe) == []

    page.locator("[data-id=board] label").get_by_text(board[3]).click()
    page.locator(".ranked label").get_by_text(ranking[0]).click()
    page.reload()
    assert shown(anna) == order
    expect(page.locator("#choice input:checked")).to_have_count(0)
    anna.visit("/scrutins/")
    page.go_back()
    assert shown(anna) == order

    # In each question, one name by mouse and one by keyboard. Each name has a link to a statement.
    page.locator("[data-id=board] label").get_by_text(board[0]).click()
    press("Tab Tab Tab Tab Space")
    page.locator(".ranked label").get_by_text(ranking[0]).click()
    press("Tab Tab Tab Space")
    page.get_by_role("button", name=f"Move up – {ranking[1]}").click()
    assert page.locator(".your-order .name").all_text_contents() == [ranking[1], ranking[0], *ranking[2:-1]]
    page.get_by_label("Yes").check()
    page.locator(".graded").first.get_by_text("Fair").click()
    press("Tab Tab Space Enter")
    chosen = [
        [board[0], board[2]],
        [ranking[1], ranking[0], *ranking[2:-1]],
        ["Yes"],
        [judgment[1], judgment[0], judgment[2]],
    ]
    assert recap(anna) == chosen
    page.go_back()
    assert shown(anna) == order
    anna.click("Continue")
    assert recap(anna) == chosen
    anna.open_menu()
    anna.follow("a[hreflang=fr]")
    anna.language = "fr"
    assert recap(anna) == chosen

    record = RecordFolder(site.election / "record")
    checker = BallotChecker(record.election())
    checker.record_commitment(scan(anna, "#commitment-code"))
    anna.click("Audit")
    opened = checker.verify_opening(scan(anna, "#opening-code")).answers
    assert set(opened["board"].marked) == {id_of(board[0]), id_of(board[2])}
    assert dict(opened["order"].ranks) == {id_of(ranking[1]): 1, id_of(ranking[0]): 2}
    grades = {id_of(judgment[1]): "Good", id_of(judgment[0]): "Fair", id_of(judgment[2]): "Poor"}
    assert dict(opened["merit"].grades) == grades
    anna.click("Back to my vote")
    anna.click("Change my choice")
    assert shown(anna)[0][:-1] == board[:-1]
    anna.click("Continue")
    assert axe_faults(page, axe) == []
    anna.confirm()
    assert all(name.startswith("evote:receipt:") for name in anna.run("return Object.keys(sessionStorage)"))

    site.count()
    ticked, ranked, _, graded = read_contest_result(
        record, record.election(), record.election().manifest.contests[0]
    ).outcome.questions
    assert {f"Option {place}" for place, votes in enumerate(ticked.votes, 1) if votes} == {board[0], board[2]}
    assert [list(tier) for tier in ranked.order[:2]] == [[id_of(ranking[1])], [id_of(ranking[0])]]
    assert [list(tier) for tier in graded.order] == [[option] for option in grades]


@pytest.mark.exhaustive
@on_both_hosts_if_exhaustive
def test_next_voter_in_the_same_tab_gets_another_order(
    serve_site: Callable[..., LocalSite], browser: Browser
) -> None:
    site = serve_site("shuffled")
    context = browser.new_context(**LARGE)
    context.add_init_script(COUNTING_GENERATOR)
    person = site.person(context, "anna", "en")
    orders = []
    for name in list(PEOPLE)[:2]:
        context.clear_cookies()  # the session has run out, and nothing was erased
        person.identity = PEOPLE[name]
        person.sign_in()
        ballot(person, "mixed", site.place)
        orders.append(shown(person)[0])
    assert orders[0] != orders[1]


@pytest.mark.exhaustive
@pytest.mark.parametrize("engine", [firefox, webkitgtk])
def test_other_browser_engines_keep_the_order_and_restore_no_field(
    serve_site: Callable[..., LocalSite], tmp_path: Path, engine: Callable
) -> None:
    site = serve_site("shuffled")
    with engine(tmp_path) as tell:
        anna = Driven(tell, site, "anna", "en", LARGE)
        anna.sign_in()
        anna.open_ballot("mixed")
        for selector in ("[name=answer-board]", ".ranked input", ".graded input"):
            anna.follow(selector)
        order = anna.run(SHOWN)
        tell("refresh")
        patiently(lambda: anna.see("#choice .ranked"))
        assert anna.run(SHOWN) == order
        assert anna.run("return document.querySelectorAll('#choice input:checked').length") == 0
        assert (
            anna.run("return [...document.querySelectorAll('#choice select')].some((one) => one.value)")
            is False
        )
