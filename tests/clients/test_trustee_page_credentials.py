# SPDX-License-Identifier: GPL-3.0-or-later
"""The trustee's page checks the voters' keys and signatures (RMT-23, ELG-5, ELG-11)."""
# ruff: noqa: F811 - imported fixtures are named as arguments

from __future__ import annotations

import re
from collections.abc import Callable
from pathlib import Path

import pytest

from evote import BallotBox, Choice, encrypt_ballot
from evote._core.record.attendance import is_mark_signed
from evote._core.record.signed_acts import MinutesAct
from evote.board import mark_signatures
from support.accessibility import axe, axe_faults  # noqa: F401 - fixture
from support.browser_trustee import BrowserTrustee
from support.hosted import HostedElection
from support.hosted_credentials import cast_signed, use_voting_codes
from support.node import CLIENT, run
from support.site_browser import SPILLING, browser  # noqa: F401 - fixture
from support.trustee_page_fixtures import Visitor, hosted, serve, stack, visitor  # noqa: F401 - fixtures

NARROW = {"width": 390, "height": 800}


@pytest.mark.e2e
def test_page_makes_every_finding_and_judges_unusual_signatures_as_python_does() -> None:
    report = run("node", "--test", "--test-reporter=tap", CLIENT / "test" / "verify" / "credentials.test.js")
    verdicts = re.findall(r"# verdict (true|false) (.+)", report)
    assert len(verdicts) == 40
    for verdict, values in verdicts:
        assert is_mark_signed(*map(bytes.fromhex, values.split())) == (verdict == "true")


def check(trustee: BrowserTrustee, *files: Path) -> str:
    trustee.wait_for("[name=issuer-files]")
    trustee.tab.page.set_input_files("[name=issuer-files]", files)
    return trustee.attempt("check-credentials")


def go_on_by_decision(trustee: BrowserTrustee) -> None:
    trustee.unfold("[name=decided]")
    assert trustee.attempt("go-on")
    trustee.tick("decided")
    trustee.press("go-on")


def reach_signatures(hosted: HostedElection, alice: BrowserTrustee) -> None:
    alice.now = hosted.clock.now
    alice.open()
    alice.unlock()
    alice.compare([alice.fingerprint(), None])
    alice.decrypt()
    alice.wait_for("[name=issuer-files]")


def has_decrypted(hosted: HostedElection) -> bool:
    return (hosted.folder / "inbox" / "alice" / "council.json").exists()


def examine(trustee: BrowserTrustee, axe: Path) -> None:
    assert not axe_faults(trustee.tab.page, axe)
    assert not trustee.tab.run(SPILLING, NARROW["width"])


@pytest.mark.e2e
def test_honest_election_is_decrypted_only_after_the_check_and_a_press(
    hosted: HostedElection, serve: Callable, visitor: Visitor, axe: Path, tmp_path: Path
) -> None:
    issuer = use_voting_codes(hosted)
    keys, notes = sorted(issuer.write(tmp_path / "issuer").iterdir())
    serve(hosted.run_until("seal"))
    hosted.play("bruno")
    alice = visitor(hosted, "alice", viewport=NARROW)
    alice.unlock()
    alice.reads(issuer.text)
    examine(alice, axe)
    alice.sign_seal()
    assert "Choose two files" in check(alice, keys)
    assert "says nothing about the election" in check(alice, keys, Path(__file__))
    (outdated := tmp_path / "keys.csv").write_bytes(
        b"".join(keys.read_bytes().splitlines(keepends=True)[:-1])
    )
    check(alice, outdated, notes)
    assert "must be sealed again" in alice.text("#refusal")
    assert "Go on without" not in alice.text()
    assert not check(alice, keys, notes)
    alice.press("checked")
    assert "Compare the id first" in alice.attempt("sign-open")
    alice.sign_opening()
    alice.leave()

    hosted.run_until("voting", players=["bruno"])
    hosted.office.accept_notes(issuer.replace("2"))
    cast_signed(hosted, issuer, "1", "2", "3")
    issuer.replace("3")
    hosted.run_until("closing", votes=()).play("bruno")
    reach_signatures(hosted, alice)
    check(alice, keys, notes)
    assert "It may be outdated" in alice.text("#refusal .wait")
    assert not check(alice, *issuer.write(tmp_path / "newest").iterdir())
    alice.reads("Voter ids (1): 3")
    assert re.search(
        r"Attendance marks\s+3\s+Made with a replacement letter\s+1\s+Made by proxy\s+0", alice.text()
    )
    examine(alice, axe)
    assert not has_decrypted(hosted)
    alice.press("checked")
    alice.reads("Your part of the decryption is sent")
    assert has_decrypted(hosted)
    hosted.play("bruno")
    alice.sign_minutes()
    assert "failed" not in alice.text()
    assert not hosted.exchange.status().remarks


@pytest.mark.exhaustive
def test_vote_for_an_abstainer_is_counted_only_by_a_decision_that_the_minutes_state(
    hosted: HostedElection, serve: Callable, visitor: Visitor, axe: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    issuer = use_voting_codes(hosted)
    serve(hosted.run_until("opening"))
    alice = visitor(hosted, "alice", locale="fr-FR", viewport=NARROW)
    alice.unlock()
    go_on_by_decision(alice)
    alice.sign_opening()
    alice.leave()

    cast_signed(hosted.run_until("voting", players=["bruno"]), issuer, "1", "2")
    monkeypatch.setattr(mark_signatures, "is_mark_signed", lambda *_: True)
    with BallotBox.open(hosted.folder, clock=hosted.clock) as box:
        ballot = encrypt_ballot(box.public, box.slot("6", "council"), Choice.list("renewal"))
        box.cast("6", ballot.to_bytes(), signature=bytes(64))
    hosted.run_until("decryption", votes=()).play("bruno")
    reach_signatures(hosted, alice)
    check(alice, *issuer.write(hosted.root.parent / "issuer").iterdir())
    refusal = alice.text("#refusal .bad")
    assert re.search(r"électeurs \(1\)\s: 6", refusal)
    reach_signatures(hosted, alice)
    assert alice.text("#refusal .bad") == refusal
    alice.unfold("[name=decided]")
    examine(alice, axe)
    assert not has_decrypted(hosted)
    go_on_by_decision(alice)

    alice.reaches("minutes")
    assert not alice.count(".notice.bad")
    hosted.exchange.seat("alice").post_remarks("")  # the server drops the statements
    alice.reads("Votre déclaration manque")
    assert "ne signe pas" in alice.attempt("sign-minutes")
    examine(alice, axe)
    alice.press("remarks")
    alice.until(lambda: not alice.count(".notice.bad"))
    alice.sign_minutes()
    hosted.run_until("ended", players=["bruno", "chloe"])
    opening, count = MinutesAct.from_bytes(hosted.read("record/minutes.json")).remarks.splitlines()
    assert opening.startswith("[Alice Martin] Le bureau a décidé d’ouvrir le vote sans")
    assert re.match(r"\[Alice Martin\] Le bureau a décidé de dépouiller malgré .*ELG-11", count)
