# SPDX-License-Identifier: GPL-3.0-or-later
"""The trustee's page tells what the server hides, and two trustees still finish (KEY-16, CKP-3, RMT-11, RMT-24/25)."""
# ruff: noqa: F811 - imported fixtures are named as arguments

from __future__ import annotations

import json
import shutil
from collections.abc import Callable
from dataclasses import replace
from pathlib import Path

import pytest

from evote import BallotBox, Choice, encrypt_ballot
from evote.storage.election.acts_awaiting_signatures import ActsFolder
from support.accessibility import axe, axe_faults  # noqa: F401 - fixture
from support.hosted import GRACE_ENDS, OPENS, HostedElection, hosted_draft
from support.paper import ONE_MORE, paper_at  # noqa: F401 - fixture
from support.site_browser import SPILLING, browser  # noqa: F401 - fixture
from support.trustee_page_fixtures import Visitor, serve, stack, visitor  # noqa: F401 - fixtures

pytestmark = pytest.mark.e2e


def test_two_finish_after_a_lapsed_early_closing_and_a_forged_receipt(
    tmp_path: Path, serve: Callable, visitor: Visitor, axe: Path
) -> None:
    hosted = HostedElection.create(tmp_path / "server", hosted_draft(early_closing=True, languages=["en"]))
    serve(hosted.run_until("voting"))
    hosted.cast()
    with BallotBox.open(hosted.folder, clock=hosted.clock) as box:
        ballot = encrypt_ballot(box.public, box.slot("4", "council"), Choice.list("together"))
        forged = replace(box.cast("4", ballot.to_bytes()).reference, key_id=b"none", leaf_hash=bytes(32))
    hosted.exchange.close_early(OPENS + 600, reason="Everybody has voted")
    alice = visitor(hosted, "alice")
    alice.unlock()
    alice.sign_amendment()
    alice.reads("You have signed the amendment")
    assert "This browser has no memory of this election" in alice.text("#notices")  # she has signed the seal
    alice.set_clock(GRACE_ENDS)
    hosted.at(OPENS + 600)
    hosted.at(GRACE_ENDS)

    hosted.play("bruno")
    fingerprint = alice.fingerprint()
    alice.write("own-fingerprint", "0f" * 32)
    alice.compare([fingerprint, None])
    alice.reaches("different-box")
    alice.unfold("[value=paste-again]")
    alice.press("paste-again")
    alice.compare([alice.fingerprint(), None])
    alice.reaches("decrypt")
    line = "Alice Martin signed amendment 1 (new hours), which is not in this record"
    assert line in alice.text()
    alice.unfold("[name=receipts]")
    alice.write("receipts", str(forged))
    assert "Not every receipt was found" in alice.attempt("decrypt")
    assert "This receipt is forged, or a change of key is hidden" in alice.text("#missing-ballots")
    assert not axe_faults(alice.tab.page, axe)
    alice.decrypt()
    alice.reaches("missing-ballots")
    alice.unfold("[value=accept-risk]")
    alice.tick("risk-accepted")
    alice.press("accept-risk")
    alice.reads("Your part of the decryption is sent")
    hosted.play("bruno")

    alice.sign_minutes()
    hosted.play("bruno")
    alice.end()
    alice.wait_for("#announcement")
    remarks = hosted.read("record/minutes.json").decode()
    assert remarks.count(line) == 1
    assert "under a key that is not in this record: 1" in remarks
    assert hosted.office.verify().minutes in alice.text("#announcement")
    assert "lacks" not in alice.text("#announcement")


def test_page_that_has_tested_a_new_key_signs_nothing_under_the_old_one(
    tmp_path: Path, serve: Callable, visitor: Visitor
) -> None:
    hosted = HostedElection.create(tmp_path / "server", hosted_draft(languages=["en"])).run_until("seal")
    serve(hosted)
    alice = visitor(hosted, "alice")
    alice.unlock()
    alice.reaches("seal")
    alice.leave()
    kept = hosted.copy_to(tmp_path / "kept")

    hosted.deal_on_laptop()
    hosted.play("bruno", "chloe")
    alice.open(alice.link.partition("#")[0] + "#" + hosted.exchange.issue_token("alice"))
    alice.unlock()
    alice.until((hosted.folder / "inbox/alice/drill-shares.json").exists)
    alice.leave()

    shutil.rmtree(hosted.root)
    shutil.copytree(kept.root, hosted.root)
    alice.open(alice.link)
    alice.unlock()
    alice.reads("this page signs nothing under the earlier one")
    alice.leave()

    # The others open the vote all the same. She is warned before she gives the voters its id.
    hosted.run_until("scheduled", players=("bruno", "chloe"))
    alice.open(alice.link)
    alice.press("show-id")
    alice.unlock()
    alice.election_id()
    assert "Alice Martin tested a newer key" in alice.text()
    alice.leave()

    # She counts it only by a decision, which the minutes mention.
    hosted.run_until("decryption", players=("bruno", "chloe"))
    alice.open(alice.link)
    alice.set_clock(GRACE_ENDS)
    alice.unlock()
    alice.compare([alice.fingerprint(), None])
    alice.decrypt()
    alice.reaches("newer-key")
    alice.unfold("[value=accept-risk]")
    alice.tick("risk-accepted")
    alice.press("accept-risk")
    alice.reads("Your part of the decryption is sent")
    hosted.play("bruno")
    alice.reaches("minutes")
    assert "[Alice Martin] Alice Martin tested a newer key" in alice.text()
    alice.sign_minutes()
    hosted.play("bruno")
    alice.end()
    alice.wait_for("#announcement")
    assert "Reservation" not in alice.text("#announcement")


@pytest.mark.exhaustive
def test_hidden_correction_must_be_mentioned_and_is_announced_after_a_reload(
    paper_at, serve: Callable, visitor: Visitor, axe: Path
) -> None:
    serve(hosted := paper_at("minutes"))
    hosted.exchange.enter_paper([ONE_MORE], reason="A postal vote was admitted")
    bruno = visitor(hosted, "bruno")
    bruno.unlock()
    bruno.sign_correction()
    bruno.reads("You have signed the correction")
    ActsFolder(hosted.folder).clear("paper-2")  # and the log says nothing of it
    hosted.exchange.advance()

    bruno.reaches("minutes")
    assert "An act that you signed is not in this record" in bruno.text()
    assert "does not sign minutes that lack your statement" in bruno.attempt("sign-minutes")
    before = bruno.screens
    bruno.press("remarks")
    bruno.until(lambda: bruno.screens > before)
    bruno.sign_minutes()
    bruno.reads("You have signed the minutes")
    hosted.run_until("ended", players=["alice"])

    bruno.leave()
    bruno.open()
    bruno.press("announce")
    bruno.unlock()
    bruno.wait_for("#announcement")
    assert "Bruno Petit a signé le dépouillement papier 2" in bruno.text("#announcement")
    assert "This record lacks something that you signed" in bruno.text("#announcement")
    bruno.tab.page.set_viewport_size({"width": 390, "height": 800})
    assert not axe_faults(bruno.tab.page, axe)
    assert not bruno.tab.run(SPILLING, 390)


def test_page_asks_for_a_decision_before_a_vote_starts_again(
    tmp_path: Path, serve: Callable, visitor: Visitor, axe: Path
) -> None:
    hosted = HostedElection.create(tmp_path / "server").run_until("seal")
    server = serve(hosted)
    earlier = hosted.copy_to(tmp_path / "earlier")
    alice = visitor(hosted, "alice")
    alice.unlock()
    alice.sign_seal()
    hosted.run_until("opening", players=("bruno",))
    alice.sign_opening()
    alice.reads("You have signed the opening")
    assert "no memory" not in alice.text("#notices")  # this was her first visit, with a dealer's share

    server.hosted = earlier
    alice.now = OPENS
    alice.open()
    alice.unlock()
    alice.reaches("second-opening")
    assert not axe_faults(alice.tab.page, axe)
    assert "Only the committee can decide" in alice.attempt("open-again")
    alice.tick("second-opening")
    alice.press("open-again")
    alice.sign_seal()
    alice.reads("You have signed the seal")


def test_decision_on_a_missing_fingerprint_and_a_third_trustees_typing_reach_the_minutes(
    tmp_path: Path, serve: Callable, visitor: Visitor, axe: Path
) -> None:
    hosted = HostedElection.create(tmp_path / "server", hosted_draft(languages=["en"]))
    serve(hosted.run_until("seal").run_until("decryption", players=("bruno", "chloe")))
    hosted.play("bruno")
    alice = visitor(hosted, "alice")
    alice.unlock()
    fingerprint = alice.fingerprint()
    assert "no memory" not in alice.text("#notices")  # she has signed nothing
    alice.compare([None, fingerprint])
    alice.reaches("uncompared")
    assert not axe_faults(alice.tab.page, axe)
    alice.press("paste-again")
    alice.fingerprint()
    alice.compare([None, None])
    alice.reaches("uncompared")
    alice.unfold("[value=accept-risk]")
    alice.tick("risk-accepted")
    alice.press("accept-risk")
    alice.decrypt()
    alice.reaches("minutes")
    alice.reads("trustees who had already decrypted: Bruno Petit")

    alice.unfold("[name=remarks]")
    typed = alice.tab.run("return document.querySelector('[name=remarks]').value") + "\nI object."
    alice.write("remarks", typed)
    screens = alice.screens
    hosted.play("bruno")
    hosted.play("chloe")
    with alice.tab.page.expect_response(lambda response: response.url.endswith("/files")):
        pass  # the page has seen both signatures
    assert alice.screens == screens
    alice.press("remarks")
    alice.until(lambda: "I object." in ActsFolder(hosted.folder).read_any("minutes").remarks)


def test_key_that_this_browser_has_not_made_is_an_earlier_act(
    tmp_path: Path, serve: Callable, visitor: Visitor
) -> None:
    hosted = HostedElection.create(tmp_path / "server").run_until("seal")
    serve(hosted)
    alice = visitor(hosted, "alice")
    alice.reaches("unlock")
    assert "no memory" not in alice.text("#notices")
    keys = json.loads((hosted.folder / "ceremony" / "keys.json").read_bytes()) | {"ceremony": "distributed"}
    alice.tab.page.route("**/files/ceremony/keys.json", lambda route: route.fulfill(json=keys))
    alice.open()
    alice.reads("A key has been made in your name")  # RMT-19
