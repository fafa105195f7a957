# SPDX-License-Identifier: GPL-3.0-or-later
"""The trustee's page and its verifier on a board that has taken over from a folder (BBD-16, BBD-17)."""
# ruff: noqa: F811 - imported fixtures are named as arguments

from __future__ import annotations

from pathlib import Path

import pytest

from clients.test_trustee_verification import verdicts_of, visit
from evote import KeyPolicy
from support.hosted import CLOSES, OPENS, HostedElection, hosted_draft
from support.hosted_board import HostedBoard, prepared
from support.served_board import serve_board  # noqa: F401 - fixture
from support.site_browser import browser  # noqa: F401 - fixture
from support.trustee_page_fixtures import Visitor, stack, visitor  # noqa: F401 - fixtures

pytestmark = [pytest.mark.e2e, pytest.mark.usefixtures("serve_board")]


@pytest.fixture
def vote(time_machine, stack) -> HostedBoard:
    made = HostedBoard(prepared(HostedElection.create()), time_machine)
    stack.enter_context(made.serve())
    return made


def test_page_cancels_with_its_stored_share_while_the_closing_is_proposed(
    vote: HostedBoard, visitor: Visitor
) -> None:
    vote.run_until("closing").organiser.cancel_vote(reason="Wrong roll")
    alice = visitor(vote, "alice")
    alice.unlock()
    alice.tick("nobody-decrypted")
    alice.press("sign-cancel")
    vote.play("bruno")
    alice.reads("Cancelled by the committee: no result.")
    alice.destroy()
    alice.reads("Your statement is recorded")
    assert "share-file/alice" not in vote.rows("share-file/")


def test_page_counts_an_abandoned_vote(vote: HostedBoard, visitor: Visitor) -> None:
    vote.run_until("closing").organiser.abandon_vote(reason="No quorum")
    chloe = visitor(vote.run_until("decryption"), "chloe")
    chloe.unlock()
    chloe.reads("The organiser has declared this vote abandoned")
    chloe.compare([None, None])
    chloe.reaches("decrypt")
    chloe.decrypt()
    chloe.reads("Your part of the decryption is sent")
    vote.play("alice")
    vote.play("alice")
    chloe.sign_minutes()
    chloe.reads("Waiting for Bruno Petit")
    vote.organiser.end_log()
    chloe.reads("the election has ended")


@pytest.mark.parametrize("call", ["adoption", "ending"])
def test_browsers_verifier_accepts_a_server_held_vote(call: str, time_machine, tmp_path: Path) -> None:
    draft = hosted_draft(KeyPolicy.server_held("The club"))
    vote = HostedBoard(prepared(HostedElection.create(draft=draft)), time_machine)
    vote.at(OPENS)
    vote.cast()
    if call == "ending":
        vote.organiser.cancel_vote(reason="Wrong roll")
    assert vote.at(CLOSES + 3600) == "ended"
    vote.verified(tmp_path)
    assert verdicts_of(visit(tmp_path, call)) == ["right"]
