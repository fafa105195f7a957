# SPDX-License-Identifier: GPL-3.0-or-later
"""A vote that is suspended, gets a new reference key and closes early, run in turn by two servers."""

from __future__ import annotations

from pathlib import Path

import pytest

from evote import Choice, encrypt_ballot
from evote.testing.simulated_trustees import SimulatedTrustees
from support.embedded_database import DatabaseHost
from support.hosted import CLOSES, GRACE_ENDS, OPENS, hosted_draft
from support.postgres import Cluster
from support.sql_boards import address_on
from support.two_servers import verified_download

pytestmark = pytest.mark.e2e


def test_three_verifiers_accept_every_kind_of_amendment(postgres: Cluster, tmp_path: Path) -> None:
    one, trustees = DatabaseHost(address_on(postgres, "postgresql")), SimulatedTrustees(tmp_path / "trustees")
    draft = hosted_draft(early_closing=True)
    vote = one.create(draft=draft.replace(publication=draft.publication.replace(times=(OPENS + 7200,))))
    other = one.another()

    def at(now: int) -> None:
        other.clock.now = now
        one.at(now)

    one.play(trustees)
    at(OPENS)
    other.cast("1", "together")
    for decide in (
        vote.suspend,
        vote.resume,
        lambda reason: vote.replace_reference_key("lost", reason=reason),
    ):
        decide(reason="A fault.")
        other.play(trustees)
    one.browser("2").get("agm/")
    closes = vote.close_early(reason="Everybody is here.").change.closes
    other.play(trustees)

    at(closes + 60)
    board = other.stage().board
    ballot = encrypt_ballot(board.election, board.slot("2", "council"), Choice.list("together"))
    ballot.check_receipt(board.cast("2", ballot.to_bytes(), closes + 60))
    at(closes + GRACE_ENDS - CLOSES + 60)
    one.play(trustees)

    assert other.votes.results("agm")["council"].questions[0].outcome.votes == (2, 0)
    record = verified_download(other.browser().get("/agm/published/record.tar"), tmp_path, vote.election_id)
    assert len(list((record / "amendments").iterdir())) == 4
    for host in (one, other):
        host.votes._votes.close()
