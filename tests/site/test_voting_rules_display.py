# SPDX-License-Identifier: GPL-3.0-or-later
"""How ballot pages explain the voting rules, and how the results page words each outcome."""

from __future__ import annotations

from collections.abc import Callable

import pytest
from bs4 import Tag

from support.edge_case_election import NEXT, TEXT, TWICE
from support.form_client import text_of
from support.local_site import LocalSite
from support.site_browser import PEOPLE
from support.site_client import Stranger, signed_in

BACKING = "Affiliation: Gamma. Joint list; its votes are divided as follows: Alpha 70%, Beta 30%."
PAGES = ("scrutins", "lists")


@pytest.fixture
def site(start_site: Callable[..., LocalSite]) -> LocalSite:
    return start_site("verdicts")


@pytest.fixture
def results(start_site: Callable[..., LocalSite]) -> Callable[[str], Tag]:
    """Return the section of the results that has an anchor."""
    site = start_site("verdicts-counted")
    page = Stranger(site).visit("/results/").page
    return lambda anchor: page.find(id=f"{anchor}-{site.place}")


@pytest.mark.e2e
def test_ballot_pages_show_question_seats_text_majority_and_quorum(site: LocalSite) -> None:
    anna = signed_in(site, PEOPLE["anna"])
    for page in PAGES:
        said = text_of(anna.visit(f"/{page}/{site.place}/assemblee/").page.main)
        for words in (
            "3 seats are to be filled.",
            "at least two thirds of the valid votes",
            "must reach two thirds of the electorate",
            "Read the full text (PDF)",
            *TEXT,
        ):
            assert words in said
    pdf, other = [one["href"] for one in anna.page.select(".motion a")]
    assert anna.http.get(pdf).headers["content-type"] == "application/pdf"
    assert anna.http.get(other).headers["content-disposition"].startswith("attachment")


@pytest.mark.e2e
def test_kiosk_mentions_motion_attachment_without_link(start_site: Callable[..., LocalSite]) -> None:
    site = start_site("verdicts", KIOSK="1")
    page = signed_in(site, PEOPLE["anna"]).visit(f"/scrutins/{site.place}/assemblee/").page
    assert text_of(page.main).count("The full text is in an attached file") == 2
    assert not page.select(".motion a")


@pytest.mark.e2e
def test_ballot_pages_show_list_affiliation_and_union_split(site: LocalSite) -> None:
    anna = signed_in(site, PEOPLE["anna"])
    for page in PAGES:
        for contest in ("titulaires", "comite"):
            assert BACKING in text_of(anna.visit(f"/{page}/{site.place}/{contest}/").page.main)


@pytest.mark.e2e
def test_lists_page_announces_contest_without_candidates(site: LocalSite) -> None:
    for path in ("/lists/", f"/lists/{site.place}/cadres/"):
        assert "There are no candidates, so there is no vote." in text_of(
            Stranger(site).visit(path).page.main
        )


@pytest.mark.e2e
def test_results_show_motions_adopted_or_rejected_with_votes_needed(results) -> None:
    statutes, budget, agreement, committee = results("assemblee").select(".decided")
    assert [text_of(one.select_one(".notice")) for one in (statutes, budget, agreement)] == [
        "Rejected: 4 for, 6 against, 7 needed.",
        "Adopted: 3 for, 1 against, 6 abstentions, 3 needed.",
        "Rejected: 7 for, 3 against, 10 needed.",
    ]
    assert [text_of(one) for one in budget.select(".votes")] == ["3 votes, 75.0%", "1 vote, 25.0%", "6 votes"]
    assert (
        text_of(agreement.select_one(".votes"))
        == "7 votes, 50.0% of the electorate (70.0% of the valid votes)"
    )
    assert "Valid votes: 6 Blank votes: 4" in text_of(committee)


@pytest.mark.e2e
def test_candidate_elected_as_full_member_is_not_shown_as_elected_substitute_member(results) -> None:
    substitutes = results("suppleants")
    assert f"{TWICE.name} (Syndicat A) is elected as a full member" in text_of(substitutes)
    assert text_of(substitutes.select_one("th:has(.mark)")) == f"{NEXT.name} elected"


@pytest.mark.e2e
def test_results_show_vacant_seats_for_contest_without_candidates(results) -> None:
    assert text_of(results("cadres").select_one(".notice")) == "No candidate stood. 2 seats remain vacant."
    assert not results("cadres").select(".figures")


@pytest.mark.e2e
def test_results_show_union_vote_shares_against_thresholds(results) -> None:
    assert [text_of(one) for one in results("audience").select("li")] == [
        "Syndicat B at least 10% Weight: 54.95%, more than 50% 5 votes, 50.00%",
        "Alpha at least 10% Weight: 23.08%, not more than 30% 2.10 votes, 21.00%",
        "Syndicat C at least 10% Weight: 21.98%, not more than 30% 2 votes, 20.00%",
        "Beta less than 10% 0.90 vote, 9.00%",
    ]
