# SPDX-License-Identifier: GPL-3.0-or-later
"""Rankings and majority judgments on the results page."""

from __future__ import annotations

import re
from dataclasses import replace
from unittest.mock import patch

import pytest
from django.shortcuts import render
from django.utils import translation

from evote.languages import zone_by_name
from evote.manifest import RankingRule
from evote.office.documents.formatting import LocaleFormatter
from evote.office.documents.minutes import minutes_printout
from evote.office.documents.render import render_html
from evote.office.documents.template_context import compose
from evote.web._hosting.screens import result_view_models
from support.accessibility import axe_faults
from support.sample_question_results import (
    largest_preferences,
    no_votes,
    one_contest_each,
    preferences,
    tabled,
)
from support.screens import render_part


@pytest.fixture
def english_site(site):
    with translation.override("en"):
        yield site


def contexts(reading) -> list[dict]:
    found = []
    for counted in reading.contests:
        with patch.object(result_view_models, "read_contest_result", return_value=counted):
            found.append(result_view_models.contest_context(None, reading.election, counted.contest))
    return found


def markup(reading) -> str:
    return "".join(render_part("parts/result.html", {"result": result}) for result in contexts(reading))


def text_of(reading) -> str:
    return " ".join(re.sub(r"<[^>]+>", " ", markup(reading)).split())


@pytest.mark.usefixtures("english_site")
def test_page_shows_order_explanation_and_figures() -> None:
    text = text_of(preferences())
    assert "Rank 1 Chloé Bézier elected 2 pairwise wins of 3" in text
    assert "all of these wins: (1) Chloé Bézier beats Agnès Curien (62 to 28)" in text
    assert "1. Agnès Curien – 52 (pairwise win) 28 61 (pairwise win)" in text
    assert "Rank 1 Nantes &lt;centre&gt; chosen option 70 points" in text
    assert "Benoît Le Guen 14 11 (Majority grade) 9 0 6" in text


@pytest.mark.usefixtures("english_site")
def test_french_chart_has_decimal_points_and_no_inline_style() -> None:
    with translation.override("fr"):
        page = markup(preferences())
    assert '<rect x="35.0%" width="27.5%"' in page
    assert "style=" not in page
    assert "<centre>" not in page


@pytest.mark.usefixtures("english_site")
@pytest.mark.parametrize("people", [True, False])
def test_page_has_no_order_without_valid_votes(people) -> None:
    question, _ = tabled(RankingRule.make(), "0 0 / 0 0", people=people)
    text = text_of(one_contest_each((question, no_votes(question, 5))))
    assert "There are no valid votes." in text
    assert "Ada" not in text
    assert ("seat" in text) == people


@pytest.mark.exhaustive
@pytest.mark.parametrize(("width", "language"), [(390, "fr"), (1440, "en")])
def test_page_and_minutes_pass_accessibility_checks(serve_site, browser, axe, width, language) -> None:
    site, readings = serve_site("counted"), (preferences(), largest_preferences())

    def with_samples(request, template, context):
        context["elections"][0]["contests"] = [result for reading in readings for result in contexts(reading)]
        return render(request, template, context)

    page = browser.new_page(viewport={"width": width, "height": 844}, locale=language)
    with patch("voting_site.pages.results.render", with_samples):
        page.goto(f"{site.url}/results/")
    assert page.locator(".matrix").count() == 5
    assert axe_faults(page, axe) == []
    assert page.evaluate("document.documentElement.scrollWidth") == width

    paper = replace(
        minutes_printout(readings[0], operations=False), cautions=()
    )  # a watermark is faint on purpose
    page.goto("about:blank")  # without the site's policy
    page.set_content(render_html(compose(paper, LocaleFormatter(language, zone_by_name("UTC")))).decode())
    assert axe_faults(page, axe) == []
