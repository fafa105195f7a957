# SPDX-License-Identifier: GPL-3.0-or-later
"""Django's middleware decides on every request of a vote."""

from __future__ import annotations

import pytest

from support.two_servers import Site

pytestmark = pytest.mark.e2e


def test_middleware_that_refuses_a_member_also_refuses_their_ballot(site: Site):
    servers = site.serve("django_wsgi", "django_asgi")
    vote = site.open_vote()
    for member, server in zip("12", servers, strict=True):
        with site.device("agm", member, server) as device:
            ballot = device.encrypt("council", "together")
            device.http.cookies["second-step"] = "due"
            answers = [
                device.get(f"{server.url}/agm/ballot/council/"),
                device.post("/slot", {"contest": "council"}),
                device.post("/ballot", ballot.to_bytes()),
            ]
            assert [(one.status_code, one.text) for one in answers] == [(403, "Finish signing in.")] * 3
            assert vote.state_of(member) == "can-vote"
            del device.http.cookies["second-step"]
            device.cast(ballot)
            assert vote.state_of(member) == "voted"
