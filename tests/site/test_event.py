# SPDX-License-Identifier: GPL-3.0-or-later
"""Several elections of one event on one site."""

from __future__ import annotations

import json
from collections.abc import Callable
from itertools import pairwise

import pytest

from support.browsing import PEOPLE
from support.local_site import LocalSite
from support.site_stages import count
from support.stranger import Stranger, signed_in


def test_voters_see_the_elections_of_an_event_together(start_site: Callable[..., LocalSite]) -> None:
    anna = signed_in(start_site(beside=("questions",)), PEOPLE["anna"])
    from voting_site.box import places

    page = anna.http.get("/scrutins/").text
    for place, contests in zip(places(), (("cspm-1", "csn"), ("conseil", "referendum")), strict=True):
        for contest in contests:
            path = f"/scrutins/{place.name}/{contest}/"
            assert path in page
            assert anna.http.get(path).status_code == 200
        assert anna.http.get(f"/scrutins/{place.name}/cspm-2/").status_code == 404


def test_no_result_is_shown_while_another_election_of_the_event_is_open(
    start_site: Callable[..., LocalSite],
) -> None:
    visitor = Stranger(start_site("counted", beside=("questions",)))
    assert "Voting is open" in visitor.visit("/").text
    assert "once the votes have been counted" in visitor.visit("/results/").text


def test_the_count_of_an_event_is_completed_with_its_last_minutes(
    start_site: Callable[..., LocalSite], monkeypatch: pytest.MonkeyPatch
) -> None:
    site = start_site("counted", beside=("public-log",))
    from voting_site.box import places

    site.clock.shift(600)
    count(places()[1].folder.parent)
    for order in (places(), places()[::-1]):
        monkeypatch.setattr("voting_site.pages.results.places", lambda order=order: order)
        assert "completed on Tuesday 17 March 2026 at 10:11" in Stranger(site).visit("/results/").text


def test_the_event_is_where_somebody_can_vote_and_has_the_next_hour(
    django_alone: None, monkeypatch: pytest.MonkeyPatch
) -> None:
    from voting_site import context

    def first(*elections: tuple[str, int, int]) -> tuple[str, int, int]:
        monkeypatch.setattr(context, "places", lambda: elections)
        found = context.event()
        return found.phase, found.opens, found.closes

    monkeypatch.setattr(context, "standing", lambda one: context.Standing(*one, 9))
    for behind, ahead in pairwise(("open", "grace", "before", "closed", "counted")):
        assert first((ahead, 1, 2), (behind, 3, 4)) == (behind, 3, 4)
    assert first(("before", 2, 3), ("before", 1, 4)) == ("before", 1, 4)
    assert first(("open", 1, 4), ("open", 1, 3)) == ("open", 1, 3)


def test_the_page_that_checks_ballots_knows_which_election_is_counted(
    start_site: Callable[..., LocalSite],
) -> None:
    site = start_site("counted", beside=("public-log",))
    visitor = Stranger(site).visit("/proof/")
    assert [one["counted"] for one in json.loads(visitor.page.find(id="settings").string)] == [True, False]
