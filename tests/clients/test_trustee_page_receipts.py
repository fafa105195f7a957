# SPDX-License-Identifier: GPL-3.0-or-later
"""The trustee's page checks receipts before it decrypts (CKP-2, CKP-3)."""
# ruff: noqa: F811 - imported fixtures are named as arguments

from __future__ import annotations

import re
from collections.abc import Callable
from pathlib import Path

import pytest

from evote import BallotBox, Choice, encrypt_ballot
from evote._core.record.signed_acts import MinutesAct
from support.accessibility import axe, axe_faults  # noqa: F401 - fixture
from support.browser_trustee import STORED, BrowserTrustee
from support.hosted import HostedElection
from support.site_browser import SPILLING, browser  # noqa: F401 - fixture
from support.trustee_page_fixtures import Visitor, hosted, serve, stack, visitor  # noqa: F401 - fixtures

pytestmark = pytest.mark.e2e

NARROW = {"width": 390, "height": 800}
MISSING = "A ballot that the server accepted is missing. Others may be. Tell every trustee."


def cast(hosted: HostedElection, *voters: str) -> list[str]:
    """Cast a ballot for each voter, and return the references."""
    with BallotBox.open(hosted.folder, clock=hosted.clock) as box:
        made = {
            one: encrypt_ballot(box.public, box.slot(one, "council"), Choice.list("renewal"))
            for one in voters
        }
        return [str(box.cast(voter, ballot.to_bytes()).reference) for voter, ballot in made.items()]


def close_without_two_ballots(hosted: HostedElection, spare: Path) -> tuple[str, list[str]]:
    """Return a reference whose ballot is in the box, and two that only a discarded copy of the server has."""
    (kept,) = cast(hosted.run_until("voting"), "1")
    lost = cast(hosted.copy_to(spare), "2", "3")
    hosted.run_until("closing", votes=())
    return kept, lost


def paste(trustee: BrowserTrustee, text: str) -> None:
    trustee.unfold("[name=receipts]")
    trustee.write("receipts", text)


def check(trustee: BrowserTrustee) -> str:
    trustee.tab.click("#receipts details button", 0)
    trustee.wait_for("#receipt-outcome .notice")
    return trustee.text("#receipt-outcome")


def has_decrypted(hosted: HostedElection) -> bool:
    return (hosted.folder / "inbox" / "alice" / "council.json").exists()


def examine(trustee: BrowserTrustee, axe: Path) -> None:
    assert not axe_faults(trustee.tab.page, axe)
    assert not trustee.tab.run(SPILLING, NARROW["width"])


def test_missing_ballot_stops_decryption_until_the_minutes_state_the_decision(
    hosted: HostedElection, serve: Callable, visitor: Visitor, axe: Path, tmp_path: Path
) -> None:
    server = serve(hosted)
    kept, lost = close_without_two_ballots(hosted, tmp_path / "spare")
    alice = visitor(hosted, "alice", viewport=NARROW)
    alice.unlock()
    paste(alice, f"Reference: “{kept}”")
    (saved := tmp_path / "receipt.txt").write_text("Tracking code: DJJK-XMZX-XEQE")
    alice.tab.choose("[name=receipt-files]", saved)
    assert re.search("Found in this box: 1.*Invalid: 1", check(alice), re.DOTALL)
    examine(alice, axe)
    alice.compare([None, None])
    alice.reads("Sign and decrypt")

    paste(alice, f"{kept[:90]}\n> {lost[0][:70]}\n> {lost[0][70:]}")  # and she forgets to have it checked
    assert "Not every receipt was found" in alice.attempt("decrypt")
    assert MISSING in alice.text()
    assert alice.text("[value=decrypt]") == "Sign the closing"
    alice.decrypt()
    alice.reads("This page does not decrypt, since a ballot is missing")
    hosted.play("bruno")
    alice.reaches("missing-ballots")

    alice.open()
    alice.unlock()
    alice.reads(MISSING)
    alice.compare([None, None])
    alice.decrypt()
    alice.unfold("[name=risk-accepted]")
    alice.tick("risk-accepted")
    paste(alice, lost[1])
    assert "Missing from this box: 1" in check(alice)
    assert "Only the committee can decide" in alice.attempt("accept-risk")
    examine(alice, axe)
    assert not has_decrypted(hosted)
    alice.tick("risk-accepted")
    alice.press("accept-risk")
    alice.reads("Your part of the decryption is sent")
    hosted.play("bruno")
    alice.reaches("minutes")
    hosted.exchange.seat("alice").post_remarks("")  # the server drops her statement
    alice.reads("Your statement is missing from the minutes")
    assert "does not sign minutes that lack your statement" in alice.attempt("sign-minutes")
    alice.press("remarks")
    alice.until(lambda: not alice.count(".notice.bad"))
    alice.sign_minutes()
    hosted.run_until("ended", players=["bruno", "chloe"])
    remarks = MinutesAct.from_bytes(hosted.read("record/minutes.json")).remarks
    assert re.fullmatch(r"\[Alice Martin\] .* 2 (ballots|bulletins) .*CKP-3.*", remarks)
    assert kept not in alice.tab.run(STORED)
    assert not any(reference.encode() in server.received for reference in (kept, *lost))


def test_receipt_pasted_after_sign_and_decrypt_stops_the_automatic_decryption(
    hosted: HostedElection, serve: Callable, visitor: Visitor, tmp_path: Path
) -> None:
    serve(hosted)
    _, lost = close_without_two_ballots(hosted, tmp_path / "spare")
    alice = visitor(hosted, "alice", locale="fr-FR", viewport=NARROW)
    alice.unlock()
    alice.compare([None, None])
    alice.decrypt()
    alice.reads("elle déchiffrera d’elle-même")
    paste(alice, lost[0])
    hosted.play("bruno")
    alice.reaches("missing-ballots")
    assert "Un bulletin accepté par le serveur manque" in alice.text()
    hosted.play("bruno")
    hosted.play("chloe")
    alice.reads("Accusés dont vous n’avez pas retrouvé le bulletin")
    assert not has_decrypted(hosted)
