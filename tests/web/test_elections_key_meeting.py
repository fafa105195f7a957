# SPDX-License-Identifier: GPL-3.0-or-later
"""A real vote's key meeting follows the advice by default, and the review names any departure (RMT-27)."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path

import pytest

from evote import KeyPolicy
from evote.office import Exchange
from support.embedded import Host, hosting
from support.hosted import TRUSTEES
from support.real_hosts import SINGERS, choir_draft

DRAFT = choir_draft(KeyPolicy.of(TRUSTEES, threshold=2))


@pytest.fixture
def host(tmp_path: Path) -> Iterator[Host]:
    with hosting(tmp_path / "votes", backups=False) as host:
        yield host


def advice(vote: Exchange) -> list[str]:
    return [
        str(finding.text).split()[-1] for finding in vote.office.review() if finding.kind == "key-meeting"
    ]


@pytest.mark.parametrize(
    ("regime", "advised"),
    [
        ("own-rules", ["own_copy=True."]),
        ("fr-works-council", ["own_copy=True."]),
        ("fr-civil-service", ["own_copy=True.", "store_shares=False."]),
    ],
)
def test_defaults_are_the_advice(host: Host, regime: str, advised: list[str]) -> None:
    vote = host.create("tour", DRAFT.replace(regime=regime), SINGERS)
    assert advice(vote) == []
    vote.open_key_meeting()
    assert (vote.uses_own_copy(), vote.status().stores_shares, advice(vote)) == (True, len(advised) == 1, [])
    vote.open_key_meeting(own_copy=False, store_shares=True)
    assert advice(vote) == advised


def test_scheduler_asks_for_own_copies_in_a_real_vote_and_keeps_a_stored_choice(host: Host) -> None:
    def decline(vote: Exchange) -> None:
        vote.open_key_meeting(own_copy=False)

    votes = [
        host.votes.create("usual", DRAFT.replace(origin="a.example/usual"), voters=SINGERS),
        host.votes.create("trial", DRAFT.replace(mode="TEST"), voters=SINGERS),
        host.votes.create(
            "declined", DRAFT.replace(origin="a.example/declined"), voters=SINGERS, prepare=decline
        ),
        host.votes.create("declined-later", DRAFT.replace(origin="a.example/later"), voters=SINGERS),
    ]
    votes[2].cancel_key_meeting()
    votes[2].change(draft=votes[2].draft.replace(title="Another"), reason="A typo.")
    votes[3].change(reason="They have only phones.", prepare=decline)
    host.votes.tick()
    assert [vote.status().meeting for vote in votes] == ["online"] * 4
    assert [vote.uses_own_copy() for vote in votes] == [True, False, False, False]
    votes[1].change(draft=DRAFT, reason="It is real.")
    assert votes[1].uses_own_copy()
