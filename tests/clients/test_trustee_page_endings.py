# SPDX-License-Identifier: GPL-3.0-or-later
"""The trustee's page with a checking period, an early closing and a cancellation, in mode REAL (CKP-4, CKP-5, CAN)."""
# ruff: noqa: F811 - imported fixtures are named as arguments

from __future__ import annotations

import re
from collections.abc import Callable
from pathlib import Path

import pytest

from evote import BallotBox, Choice, KeyPolicy, encrypt_ballot
from evote.manifest import Contest
from evote.office import prepare_duty
from evote.office.remote.file_closure import FileClosure
from evote.office.spare import attach_spare
from evote.storage.election.file_closure_markers import record_provisional_result
from support.accessibility import axe, axe_faults  # noqa: F401 - fixture
from support.browser_trustee import BrowserTrustee
from support.hosted import OPENS, TRUSTEES, HostedElection, hosted_draft
from support.hosted_real import real_election
from support.hosted_stages import HostedAt, hosted_at, with_endings_at  # noqa: F401 - fixtures
from support.second_verifier import second_report
from support.site_browser import SPILLING, browser  # noqa: F401 - fixture
from support.trustee_page_fixtures import Visitor, hosted, serve, stack, visitor  # noqa: F401 - fixtures
from unit.office.test_restore import back_up, restore

pytestmark = pytest.mark.e2e

PERIOD = 15 * 60
REASON = "A candidate was left out <b>"


@pytest.fixture(scope="module")
def open_vote(tmp_path_factory: pytest.TempPathFactory) -> HostedElection:
    """Five of six have voted, and both trustees are needed."""
    policy = KeyPolicy.of({name: TRUSTEES[name] for name in ("alice", "bruno")}, threshold=2)
    with pytest.MonkeyPatch.context() as patch:
        made = real_election(tmp_path_factory.mktemp("real") / "server", policy, patch)
        made.office.revise(made.office.draft.replace(checking_minutes=15, early_closing=True))
        made.run_until("voting").cast(["together"] * 3 + ["renewal"] * 2)
    return made


@pytest.fixture
def real(open_vote: HostedElection, tmp_path: Path, stack) -> HostedElection:
    copy = open_vote.copy_to(tmp_path / "real")
    stack.enter_context(copy.serve())
    return copy


def cast_last_ballot(hosted: HostedElection):
    with BallotBox.open(hosted.folder, clock=hosted.clock) as box:
        ballot = encrypt_ballot(box.public, box.slot("6", "council"), Choice.list("together"))
        return box.cast("6", ballot.to_bytes())


def examine(trustee: BrowserTrustee, axe: Path) -> None:
    for width in (390, 1440):
        trustee.tab.page.set_viewport_size({"width": width, "height": 800})
        assert not axe_faults(trustee.tab.page, axe)
        assert not trustee.tab.run(SPILLING, width)
    assert not trustee.count("b")


def download(trustee: BrowserTrustee, button: str, folder: Path) -> Path:
    with trustee.tab.page.expect_download() as started:
        trustee.tab.click(f"#{button} button", 0)
    started.value.save_as(file := folder / started.value.suggested_filename)
    return file


def shares_made(hosted: HostedElection) -> list[Path]:
    return list(hosted.folder.glob("inbox/*/council.json"))


def sign_as_bruno(hosted: HostedElection) -> None:
    with hosted.acting("bruno") as bruno:
        task = prepare_duty(
            bruno.folder, hosted.exchange.status().act, hosted.share_file("bruno"), clock=hosted.clock
        )
        if "fingerprints" in task.needs:
            task = task.with_fingerprints([])
        if "nobody-decrypted" in task.needs:
            task = task.with_nobody_decrypted()
        bruno.perform(task)
    hosted.exchange.advance()


def close_the_file(hosted: HostedElection, trustee: BrowserTrustee) -> None:
    closure = FileClosure.read(hosted.exchange)
    hosted.at(max(hosted.clock.now, closure.closable_at))
    trustee.set_clock(hosted.clock.now)
    closure.close(by="organiser")


def sign_closing(hosted: HostedElection, alice: BrowserTrustee) -> None:
    alice.compare([alice.fingerprint()])
    alice.reaches("decrypt")
    assert alice.text("[value=decrypt]") == "Sign the closing"
    alice.decrypt()
    alice.reads("it gives you the list to send")
    sign_as_bruno(hosted)
    alice.reaches("checking")


@pytest.mark.exhaustive
def test_vote_closed_early_is_counted_only_after_its_checking_period(
    real: HostedElection, visitor: Visitor, axe: Path, tmp_path: Path
) -> None:
    code = str(cast_last_ballot(real).code)
    real.exchange.close_early(OPENS + 600, reason="Everybody has voted")
    alice = visitor(real, "alice")
    alice.unlock()
    alice.reads("Close the vote early")
    examine(alice, axe)
    alice.sign_amendment()
    sign_as_bruno(real)
    assert real.office.election.timetable.closes == OPENS + 600
    alice.set_clock(real.office.election.timetable.grace_ends)
    real.run_until("closing", votes=())
    sign_closing(real, alice)

    listed = download(alice, "save-list", tmp_path)
    text = listed.read_text(encoding="utf-8")
    assert code in text.splitlines()[-6:]
    manifest, message = real.office.election.manifest, alice.tab.page.inner_text("#covering-message")
    named = [manifest.title, *(member.name for _group, member in manifest.policy.members)]
    assert all(name in message and name not in text for name in named)
    assert "Choose the list" in alice.attempt("decrypt-checked")

    def offer(content: bytes) -> str:
        file = {"name": "list.txt", "mimeType": "text/plain", "buffer": content}
        alice.tab.page.set_input_files("[name=checking-list]", file)
        return alice.attempt("decrypt-checked")

    alice.set_clock(real.clock.now + PERIOD - 1)
    assert "voters have until" in offer(text.encode())
    real.at(real.clock.now + PERIOD)
    alice.set_clock(real.clock.now)
    assert "not a list" in offer(b"%PDF-\xff")
    assert "exactly the tracking codes" in offer(text.replace(code, "").encode())
    assert "tick the box" in offer(text.encode("cp1252"))
    alice.reads("This list’s deadline: ")
    assert "tick the box" in offer(text.replace("\n", "\r\n").encode("utf-16"))
    examine(alice, axe)
    assert not shares_made(real)
    alice.tick("no-complaints")
    alice.press("decrypt-checked")
    alice.reads("Your part of the decryption is sent")
    with real.acting("bruno") as bruno:  # Python reads the list that the page wrote
        task = prepare_duty(bruno.folder, "decrypt", real.share_file("bruno"), clock=real.clock)
        task = task.with_fingerprints([]).with_checking_list(listed.read_bytes())
        bruno.perform(task.with_no_complaints())
    real.exchange.advance()

    alice.reaches("minutes")
    assert download(alice, "draft-minutes", tmp_path).read_bytes().startswith(b"%PDF-")
    examine(alice, axe)
    alice.sign_minutes()
    sign_as_bruno(real)
    alice.reads("the election has ended")
    assert download(alice, "final-minutes", tmp_path).name == "minutes.pdf"
    assert (report := real.office.verify()).verified
    assert report.minutes in alice.text("#announcement")
    assert not second_report(real.office.record).findings


def test_dropped_ballot_is_found_by_its_receipt_and_the_vote_cancelled_without_a_share(
    real: HostedElection, visitor: Visitor, axe: Path, tmp_path: Path
) -> None:
    receipt = cast_last_ballot(real.copy_to(tmp_path / "discarded"))
    alice = visitor(real.run_until("closing", votes=()), "alice")
    alice.unlock()
    sign_closing(real, alice)
    listed = download(alice, "save-list", tmp_path)
    assert str(receipt.code) not in listed.read_text(encoding="utf-8")

    real.at(real.clock.now + PERIOD)
    alice.set_clock(real.clock.now)
    alice.tab.choose("[name=checking-list]", listed)
    assert "tick the box" in alice.attempt("decrypt-checked")
    alice.unfold("[name=receipts]")
    alice.write("receipts", str(receipt.reference))
    alice.tick("no-complaints")
    alice.attempt("decrypt-checked")
    alice.reaches("missing-ballots")

    real.exchange.cancel_vote(reason=REASON)
    assert "Ask each of them" in alice.attempt("sign-cancel")
    assert "Signing is final" in alice.text()
    examine(alice, axe)
    alice.tick("nobody-decrypted")
    alice.press("sign-cancel")
    sign_as_bruno(real)
    alice.reads("Cancelled by the committee: no result.")
    assert not shares_made(real)
    assert real.office.verify().cancelled == REASON

    close_the_file(real, alice)
    alice.reaches("destroy")
    assert REASON in alice.text()
    assert "The organiser is closing the file" in alice.text()
    assert "R2314-17" not in alice.text()
    examine(alice, axe)
    alice.tick("destroyed")
    alice.press("destroy")
    alice.reads("Your statement is recorded")
    assert real.read("inbox/alice/destroyed.json")


@pytest.mark.exhaustive
def test_restore_is_signed_and_then_quoted_beside_the_receipt_that_it_lost(
    open_vote: HostedElection, visitor: Visitor, axe: Path, tmp_path: Path, stack
) -> None:
    old = open_vote.copy_to(tmp_path / "old")
    (tmp_path / "spare").mkdir()
    attach_spare(old.folder, tmp_path / "spare")
    new = old.copy_to(tmp_path / "new")
    new.folder.rename(tmp_path / "lost")
    back_up(old, new.root)
    receipt = cast_last_ballot(old)
    assert restore(new) == "halted"
    new.exchange.continue_vote()
    stack.enter_context(new.serve())
    alice = visitor(new, "alice")
    alice.unlock()
    alice.reads("Ballots kept: 5;")
    alice.reads("continues without the ballots that were lost")
    examine(alice, axe)
    alice.sign_amendment()
    sign_as_bruno(new)
    alice.set_clock(new.office.election.timetable.grace_ends)
    sign_closing(new.run_until("closing", votes=()), alice)
    alice.unfold("[name=receipts]")
    alice.write("receipts", str(receipt.reference))
    alice.attempt("decrypt-checked")
    alice.reaches("missing-ballots")
    assert "Ballots kept: 5;" in alice.text("#missing-ballots")
    examine(alice, axe)


@pytest.mark.exhaustive
def test_withdrawn_cancellation_binds_its_signer_and_abandonment_binds_nobody(
    hosted: HostedElection, serve: Callable, visitor: Visitor, axe: Path
) -> None:
    serve(hosted.run_until("decryption"))
    hosted.exchange.cancel_vote(reason=REASON)
    bruno, chloe = visitor(hosted, "bruno"), visitor(hosted, "chloe")
    bruno.unlock()
    bruno.tick("nobody-decrypted")
    bruno.press("sign-cancel")
    chloe.unlock()
    chloe.press("decline")
    chloe.compare([None, None])
    chloe.reaches("decrypt")
    hosted.office.withdraw("amend-1", reason="Too few have signed")
    hosted.exchange.abandon_vote(reason=REASON)
    bruno.reads("this page never decrypts it")
    chloe.reads("The organiser has declared this vote abandoned")
    examine(chloe, axe)
    chloe.decrypt()
    chloe.reads("Your part of the decryption is sent")
    assert [file.parent.name for file in shares_made(hosted)] == ["chloe"]

    hosted.play("alice")
    hosted.play("alice")
    bruno.sign_minutes()
    bruno.reads("Waiting for Chloé Durand…")  # and not for the chair, who has signed


def test_no_script_runs_in_minutes_that_the_server_gives_as_a_web_page(
    hosted_at: HostedAt, serve: Callable, visitor: Visitor
) -> None:
    """RMT-13."""
    hosted = serve(hosted_at("minutes")).hosted
    chloe = visitor(hosted, "chloe")
    chloe.unlock()
    chloe.reaches("minutes")
    page = chloe.tab.page
    script = "<h1>Minutes</h1><script>document.body.append('ran')</script>"
    page.route("**/v1/minutes/draft", lambda route: route.fulfill(body=script, content_type="text/html"))
    page.goto(download(chloe, "draft-minutes", hosted.root.parent).as_uri())
    assert page.inner_text("body") == "Minutes"


def test_unattended_checking_screen_locks(
    with_endings_at: HostedAt, serve: Callable, visitor: Visitor
) -> None:
    alice = visitor(serve(with_endings_at("decryption")).hosted, "alice")
    alice.unlock()
    alice.compare([None, None])
    alice.reaches("checking")
    with alice.tab.page.expect_navigation():
        alice.tab.run("const later = performance.now() + 31 * 60_000; performance.now = () => later;")
    alice.reaches("unlock")


@pytest.mark.exhaustive
def test_share_of_an_abandoned_vote_is_destroyed(tmp_path: Path, serve: Callable, visitor: Visitor) -> None:
    hosted = HostedElection.create(
        tmp_path / "server", hosted_draft(checking_minutes=1440, regime="fr-works-council")
    )
    serve(hosted.run_until("decryption"))
    alice = visitor(hosted, "alice")
    alice.reaches("unlock")

    hosted.exchange.abandon_vote(reason=REASON)
    close_the_file(hosted, alice)
    alice.reads("The organiser is closing the file")
    alice.unlock()
    alice.reads("these ballots can never be counted")
    assert "R2314-17" in alice.text()
    alice.tick("destroyed")
    alice.press("destroy")
    alice.reads("and is closing its file")
    assert FileClosure.read(hosted.exchange).awaited == ("bruno", "chloe")


@pytest.mark.exhaustive
def test_second_seal_lists_its_differences_and_shared_rules_once_until_it_is_deleted(
    tmp_path: Path, serve: Callable, visitor: Visitor, axe: Path
) -> None:
    def contests(name: str) -> list[Contest]:
        return [
            Contest.of_lists("Council", {"Together": ["First", name], "Renewal": ["Third"]}, seats=1),
            Contest.of_lists("Board", {"North": ["Ada", "Bea"], "South": ["Cem", "Dan"]}, seats=2),
        ]

    hosted = HostedElection.create(tmp_path / "server", hosted_draft(contests=contests("Secnod")))
    serve(hosted.run_until("scheduled"))
    hosted.exchange.unfreeze()
    options = {"checking_minutes": 1440, "early_closing": True, "sign_in": "link", "ballot_audit": False}
    hosted.office.revise(hosted.office.draft.replace(contests=contests("Second"), **options))
    hosted.exchange.submit("A name was misspelt")
    alice = visitor(hosted.run_until("seal"), "alice")
    alice.unlock()
    alice.reaches("seal")
    examine(alice, axe)
    changes = alice.text("#differences")
    assert re.search(r"Council\s+Before\s+Together\s+First, Secnod\s+Now\s+Together\s+First, Second", changes)
    for stated in ("24 hours", "bring the closing forward", "personal link alone", "Not offered"):
        assert stated in changes
    assert not re.search("Renewal|Board|Opens|list of voters", changes)
    assert alice.text().count("Seats are shared in proportion") == 1

    gone = {"error": "NotFound", "check": "", "message": "There is no such election."}
    alice.tab.page.route("**/v1/state", lambda route: route.fulfill(status=404, json=gone))
    alice.reads("The server has no election at this link")
    assert "does not answer" not in alice.text()


@pytest.mark.exhaustive
def test_file_closed_on_a_provisional_result_takes_no_statement(
    tmp_path: Path, serve: Callable, visitor: Visitor
) -> None:
    hosted = HostedElection.create(tmp_path / "server", hosted_draft(regime="fr-works-council"))
    serve(hosted.run_until("minutes"))
    alice = visitor(hosted, "alice")
    record_provisional_result(hosted.folder, hosted.clock.now)
    close_the_file(hosted, alice)
    alice.reads("This page has not checked that, and signs nothing")
    assert "R2314-17" in alice.text()
