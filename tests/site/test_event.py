# SPDX-License-Identifier: GPL-3.0-or-later
"""Several elections of one event on one site."""

from __future__ import annotations

from collections.abc import Callable

from support.browsing import PEOPLE
from support.local_site import LocalSite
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
