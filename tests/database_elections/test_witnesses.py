# SPDX-License-Identifier: GPL-3.0-or-later
"""A vote whose log has witnesses, and its second round, on two servers (BBD-31, BOX-21)."""

from __future__ import annotations

from contextlib import ExitStack
from pathlib import Path

import pytest

from evote import Contest, KeyPolicy
from evote.board.api import context_of
from evote.web import Vote
from support.hosted import GRACE_ENDS, OPENS, TRUSTEES, hosted_draft
from support.two_servers import RemoteTrustee, Site, make_key, roll_of, sign
from support.waiting import wait_until
from support.witnesses import name_witnesses, reserved_ports, serving

pytestmark = pytest.mark.e2e


def test_trustees_decrypt_once_a_second_witness_is_there(site: Site, tmp_path: Path) -> None:
    ports = reserved_ports(3)
    named = name_witnesses(tmp_path, [f"http://127.0.0.1:{port}" for port in ports])
    site.set_time(OPENS - 600)
    site.serve()
    site.start("scheduler")
    draft = hosted_draft(witnesses=named, witness_quorum=2)
    vote = site.votes.create("agm", draft, voters=roll_of(3))
    trustees = [RemoteTrustee(site, "agm", name) for name in TRUSTEES]
    make_key(trustees)
    sign(trustees[:2], "seal")
    sign(trustees[:2], "open")
    key = context_of(site.votes._votes.stage("agm").board).secret.service_keys.log.note_key.to_text()

    with ExitStack() as running:
        running.enter_context(serving(tmp_path / "w0", key, port=ports[0]))
        site.set_time(OPENS + 60)
        wait_until(lambda: vote.status().stage == "voting", vote.status)
        for member in "12":
            site.cast("agm", member, "together")
        site.set_time(GRACE_ENDS + 60)
        sent = {one.id: one.do("sign", "close") for one in trustees[:2]}
        wait_until(
            lambda: "1 of 3 cosignatures on checkpoints/close" in " ".join(site.votes.check()), vote.status
        )
        assert vote.status().stage == "closing"

        running.enter_context(serving(tmp_path / "w1", key, port=ports[1]))
        site.set_time(GRACE_ENDS + 120)
        for one in trustees[:2]:
            one.do("decrypt", fingerprints=[sent[other] for other in sent if other != one.id])
        sign(trustees, "minutes")
        wait_until(lambda: vote.status().stage == "ended", vote.status)
        rows = site.votes._votes.stage("agm").rows.public
        wait_until(lambda: rows["record/checkpoint"].count(b" witness.example/") == 2, vote.status)
    site.verified_record("agm")
    assert site.votes.check() == []


def test_second_round_fills_the_vacant_seat(site: Site) -> None:
    def lists(name: str, seats: int) -> list[Contest]:
        return [Contest.of_lists("Council", {"Together": [name]}, seats=seats)]

    def hold(vote: Vote) -> None:
        site.set_time(int(vote.opens.timestamp()))
        site.votes.tick()
        site.cast(vote.name, "2", "together")
        site.set_time(int(vote.closes.timestamp()) + 3600)
        site.votes.tick()
        site.verified_record(vote.name)

    site.set_time(OPENS - 600)
    site.serve()
    draft = hosted_draft(KeyPolicy.server_held("The club"), contests=lists("First", 2))
    hold(first := site.votes.create("agm", draft, voters=roll_of(3)))
    second = first.second_round(
        "again",
        prepare=lambda vote: vote.change(draft=vote.draft.replace(contests=lists("Second", 1)), reason=""),
    )
    hold(second)
    assert site.votes_for("again") == {"together": 1}
