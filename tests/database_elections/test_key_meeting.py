# SPDX-License-Identifier: GPL-3.0-or-later
"""Trustees make the key of a vote that `create` has stored, and each of their requests goes to the other server."""

from __future__ import annotations

import time

import pytest

from evote import Contest, KeyPolicy
from evote.manifest import real_draft
from support.hosted import TRUSTEES
from support.two_servers import RemoteTrustee, Site, decrypt, draw_lists, make_key, roll_of, sign
from support.waiting import wait_until

pytestmark = pytest.mark.e2e
LISTS = {"Together": ["Una Vale"], "Renewal": ["Tom Reed"]}


@pytest.mark.parametrize("mode", ["TEST", pytest.param("REAL", marks=pytest.mark.exhaustive)])
def test_a_key_meeting_on_alternating_servers_leads_to_a_verified_record(site: Site, mode: str):
    """In mode REAL the key has 3072 bits. Until the opening, the database's clock is the true one."""
    opens = (int(time.time()) // 3600 + 24) * 3600
    draft = real_draft(
        Contest.of_lists("Council", LISTS, seats=1),
        title="Council election",
        origin="example.org/council",
        opens=opens,
        closes=opens + 600,
        policy=KeyPolicy.of(TRUSTEES, threshold=2),
        minimum=5,
    )
    site.serve()
    site.start("scheduler")
    vote = site.votes.create(
        "agm",
        draft if mode == "REAL" else draft.replace(mode="TEST", parameters="toy-512"),
        voters=roll_of(7),
        prepare=draw_lists,
    )
    trustees = [RemoteTrustee(site, "agm", name) for name in TRUSTEES]

    make_key(trustees)
    sign(trustees[:2], "seal")
    assert site.sql("SELECT name FROM evote_board WHERE name = 'index' OR name LIKE 'file/%'") == []
    vote.change(voters=roll_of(8), reason="A member was forgotten.")  # no second meeting follows
    sign(trustees[1:], "seal")
    sign(trustees[1:], "open")
    site.set_time(opens + 60)
    wait_until(lambda: vote.status().stage == "voting", vote.status)
    for number in (1, 2, 3, 4, 5, 8):
        site.cast("agm", str(number), "together" if number <= 4 else "renewal")
    site.set_time(opens + 660)
    decrypt(trustees[::2])
    sign(trustees, "minutes")

    assert site.votes_for("agm") == {"together": 4, "renewal": 2}
    assert vote.draft.parameters == ("evote-3072" if mode == "REAL" else "toy-512")
    assert site.votes.check() == []
