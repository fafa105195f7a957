# SPDX-License-Identifier: GPL-3.0-or-later
"""Paper ballots on the results page (DOC-12)."""

from __future__ import annotations

import re
import shutil
from unittest.mock import patch

import pytest
from django.shortcuts import render
from django.template.loader import render_to_string
from django.utils import translation

from evote.web._hosting.result_publishing import show_provisional_result, shows_provisional_result
from evote.web._hosting.screens import result_view_models
from support.accessibility import axe_faults
from support.paper import paper_at
from support.sample_paper_results import paper_council, paper_meeting
from support.screens import render_part

__all__ = ["paper_at"]


def context_of(reading) -> dict:
    with patch.object(
        result_view_models,
        "read_contest_result",
        lambda _record, _election, contest: reading.contest(contest.id),
    ):
        return result_view_models.contest_context(None, reading.election, reading.contests[0].contest)


def text_of(reading) -> str:
    with translation.override("en"):
        page = render_part("parts/result.html", {"result": context_of(reading)})
    return " ".join(re.sub(r"<[^>]+>", " ", page).split())


@pytest.mark.usefixtures("site")
def test_result_shows_channels_notes_corrections_and_what_is_not_proved() -> None:
    text = text_of(paper_council())
    for expected in (
        "Ballots cast 23 Blank and void 4",
        "Online Paper Total Voters 13 10 23",
        "Agnès Curien (Alpha) 0 2 2",
        "Une enveloppe &lt;de trop&gt;.",
        "Alpha: 2 instead of 5.",
        "Only the electronic count can be proved",
    ):
        assert expected in text
    assert "Valid votes: 25 Blank and void votes: 1" in text_of(paper_meeting())


def test_provisional_result_is_hidden_while_a_correction_awaits_its_count(paper_at) -> None:
    folder = paper_at("minutes").folder
    show_provisional_result(folder)
    assert shows_provisional_result(folder)
    shutil.rmtree(folder / "record/minutes")
    assert not shows_provisional_result(folder)


@pytest.mark.exhaustive
@pytest.mark.parametrize("width", [390, 1440])
def test_page_passes_accessibility_checks(serve_site, browser, axe, width) -> None:
    site = serve_site("counted")

    def with_samples(request, template, context):
        context["elections"][0]["contests"] = [context_of(paper_council(100)), context_of(paper_meeting())]
        return render(request, template, context | {"has_paper": True})

    page = browser.new_page(viewport={"width": width, "height": 844}, locale="fr")
    with patch("voting_site.pages.results.render", with_samples):
        page.goto(f"{site.url}/results/")
    assert page.locator(".channels:not(.totals) table").count() == 4  # the totals of a body share the class
    assert axe_faults(page, axe) == []
    assert page.evaluate("document.documentElement.scrollWidth") == width


@pytest.mark.usefixtures("django_alone")
def test_turnout_from_the_ballot_box_is_labelled_online() -> None:
    status = {"election": paper_meeting().election.manifest}
    with translation.override("en"):
        assert "Online turnout" in render_to_string("desk/parts/turnout.html", {"status": status})
