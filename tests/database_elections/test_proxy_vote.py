# SPDX-License-Identifier: GPL-3.0-or-later
"""A whole vote with proxies on two servers that share only their database (BBD-27)."""

from __future__ import annotations

import json
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest

from evote import KeyPolicy
from evote.testing.simulated_trustees import SimulatedTrustees
from support.embedded_database import DatabaseHost
from support.hosted import GRACE_ENDS, OPENS, TRUSTEES
from support.proxy_votes import cast_for, created, device, revoke_on_page
from support.sql_boards import address_on
from support.two_servers import verified_download

pytestmark = pytest.mark.e2e


@pytest.fixture(params=["postgresql", "mariadb", "sqlite"])
def address(request: pytest.FixtureRequest, tmp_path: Path) -> str:
    if request.param == "sqlite":
        return f"sqlite:///{tmp_path}/votes.db"
    server = request.getfixturevalue("mariadb" if request.param == "mariadb" else "postgres")
    return address_on(server, request.param)


def test_vote_with_proxies_gives_a_record_that_all_verifiers_accept(address: str, tmp_path: Path) -> None:
    one, other, trustees = (
        DatabaseHost(address),
        DatabaseHost(address),
        SimulatedTrustees(tmp_path / "trustees"),
    )
    vote = created(one, "13", KeyPolicy.of(TRUSTEES, threshold=2))
    other.play(trustees)
    vote.add_proxy("4", "2")
    one.clock.now = OPENS
    other.at(OPENS)
    other.play(trustees)

    cast_for(other, "1")
    assert "has been revoked" in revoke_on_page(one, "3")
    assert device(other, "2", "3").post("/slot", {"contest": "council"}).status_code == 403
    other.cast("3", "renewal")
    one.cast("2", "together")

    # Either the holder's ballot comes first and stays, or the revocation does, and the giver votes.
    holder = device(other, "2", "4")
    ballot = holder.encrypt("council", "together").to_bytes()
    with ThreadPoolExecutor() as pool:
        racing = pool.submit(holder.post, "/ballot", ballot)
        vote.revoke_proxy("4")
    is_by_proxy = racing.result().status_code == 200
    assert vote.state_of("4") == ("represented" if is_by_proxy else "can-vote")
    if not is_by_proxy:
        one.cast("4", "together")

    other.clock.now = GRACE_ENDS + 1
    one.count()
    one.play(trustees)
    one.votes.tick()
    assert other.votes.results("agm")["council"].questions[0].outcome.votes == (3, 1)
    archive = other.browser().get("/agm/published/record.tar")
    record = verified_download(archive, tmp_path, vote.election_id)
    assert json.loads((record / "close.json").read_bytes())["turnout"][0]["represented"] == 1 + is_by_proxy
    assert "represented" in one.stage().rows.results["minutes-en.html"].decode().lower()
    for host in (one, other):
        host.votes._votes.close()
