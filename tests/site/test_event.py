# SPDX-License-Identifier: GPL-3.0-or-later
"""Several elections of one event on one site."""

from __future__ import annotations

import json
from collections.abc import Callable
from itertools import pairwise

import pytest

from support.local_site import LocalSite
from support.site_browser import PEOPLE
from support.site_client import Stranger, signed_in
from support.site_stages import count


@pytest.mark.e2e
def test_voter_sees_own_contests_of_every_election_served_by_site(
    start_site: Callable[..., LocalSite],
) -> None:
    anna = signed_in(start_site(beside=("questions",)), PEOPLE["anna"])
    from voting_site.elections.registry import served_elections

    page = anna.http.get("/scrutins/").text
    for place, contests in zip(
        served_elections(), (("cspm-1", "csn"), ("conseil", "referendum")), strict=True
    ):
        for contest in contests:
            path = f"/scrutins/{place.name}/{contest}/"
            assert path in page
            assert anna.http.get(path).status_code == 200
        assert anna.http.get(f"/scrutins/{place.name}/cspm-2/").status_code == 404


def test_results_are_hidden_while_another_election_on_site_is_open(
    start_site: Callable[..., LocalSite],
) -> None:
    visitor = Stranger(start_site("counted", beside=("questions",)))
    assert "Voting is open" in visitor.visit("/").text
    assert "once the votes have been counted" in visitor.visit("/results/").text


@pytest.mark.e2e
def test_multi_election_results_page_shows_time_of_latest_tally(
    start_site: Callable[..., LocalSite], monkeypatch: pytest.MonkeyPatch
) -> None:
    site = start_site("counted", beside=("public-log",))
    from voting_site.elections.registry import served_elections

    site.clock.shift(600)
    count(served_elections()[1].folder.parent)
    for order in (served_elections(), served_elections()[::-1]):
        monkeypatch.setattr("voting_site.pages.results.served_elections", lambda order=order: order)
        assert "completed on Tuesday 17 March 2026 at 10:11" in Stranger(site).visit("/results/").text


def test_multi_election_site_shows_status_of_open_election_with_earliest_deadline(
    django_alone: None, monkeypatch: pytest.MonkeyPatch
) -> None:
    from voting_site.presentation import page_context

    def first(*elections: tuple[str, int, int]) -> tuple[str, int, int]:
        monkeypatch.setattr(page_context, "served_elections", lambda: elections)
        found = page_context.overall_status()
        return found.phase, found.opens, found.closes

    monkeypatch.setattr(page_context, "vote_status_of", lambda one: page_context.VoteStatus(*one, 9))
    for behind, ahead in pairwise(("open", "grace", "before", "closed", "counted")):
        assert first((ahead, 1, 2), (behind, 3, 4)) == (behind, 3, 4)
    assert first(("before", 2, 3), ("before", 1, 4)) == ("before", 1, 4)
    assert first(("open", 1, 4), ("open", 1, 3)) == ("open", 1, 3)


@pytest.mark.e2e
def test_ballot_check_page_flags_which_elections_are_tallied(
    start_site: Callable[..., LocalSite],
) -> None:
    site = start_site("counted", beside=("public-log",))
    visitor = Stranger(site).visit("/proof/")
    assert [one["counted"] for one in json.loads(visitor.page.find(id="settings").string)] == [True, False]
