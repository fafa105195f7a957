# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks 9 and 10 of spec/duties.md through commands and guided sessions; the vectors have their details."""

from __future__ import annotations

import json
from contextlib import suppress
from pathlib import Path
from unittest.mock import MagicMock

import pytest
import time_machine

from evote import BallotBox, Choice, EvoteError, KeyPolicy, Office, encrypt_ballot
from evote.office import RemoteElection
from evote.office.remote.file_closure import FileClosure
from evote.office.remote.snapshot import RemoteDuty
from evote.office.wizard.remote.session import run_remote_session
from evote.office.wizard.runner import QuitSession
from evote.office.wizard.tally import run_tally
from evote.office.wizard.trustee_machine_session import run_trustee_session
from evote.office.wizard.ui import WizardUI
from support.hosted import CLOSES, CODE, OPENS, TRUSTEES, HostedElection
from support.hosted_real import real_election
from support.hosted_stages import HostedAt, hosted_at, with_endings_at
from support.remote_in_process import answering_with
from support.trustee_front_ends import evote, link, share

__all__ = ["hosted_at", "with_endings_at"]
CANCELLED = "Cancelled by the committee: no result."
SAVE, OPEN, ALICE = "Save the list", "open the list", "Alice Martin ("


@pytest.fixture(autouse=True)
def clock(tmp_path, monkeypatch):
    """The trustees' clock, an hour after the closing; the working folder has their `code`."""
    monkeypatch.chdir(tmp_path)
    Path("code").write_text(CODE)
    with time_machine.travel(CLOSES + 3600, tick=False) as traveller:
        yield traveller


def sync(hosted: HostedElection, trustee: str = "alice") -> str:
    with answering_with(hosted.app):
        assert not RemoteElection(link(hosted, trustee)).sync(trustee).refused
    return trustee


def sit(hosted: HostedElection, session: str, *choices: str, declines: str = "nothing at all") -> str:
    """Let Alice make these choices in a session, confirm all but one question, and quit; return what she was shown."""
    ui, left = MagicMock(spec=WizardUI, language="en", is_terminal=False), list(choices)

    def choose(_, entries) -> int:
        for text in ("Ours is sent", "Trustees work at this machine", *left[:1]):
            if places := [place for place, entry in enumerate(entries) if text in str(entry)]:
                left[:] = left[text in left :]
                return places[0]
        raise QuitSession

    ui.choose.side_effect, ui.confirm.side_effect = choose, lambda question: declines not in str(question)
    ui.ask.return_value, ui.ask_receipts.return_value, ui.ask_path.return_value = "none", "", Path()
    ui.ask_hidden.return_value, ui.ask_share_file.return_value = CODE, hosted.share_file("alice")
    ui.pause.side_effect = QuitSession
    try:
        with answering_with(hosted.app), suppress(QuitSession):
            if session == "office":
                run_tally(Office(hosted.folder, signed=True), ui)
            elif session == "own-machine":
                run_trustee_session(Path(sync(hosted)), ui)
                sync(hosted)
            else:
                run_remote_session(RemoteElection(link(hosted, session)), Path(session), ui)
    except EvoteError as error:
        ui.show_failure(error)
    return " ".join(str(call.args[0]) for call in ui.method_calls if call.args)


def sessions(*others: str) -> pytest.MarkDecorator:
    return pytest.mark.parametrize(
        "session", ["alice", *(pytest.param(name, marks=pytest.mark.e2e) for name in others)]
    )


@pytest.mark.parametrize("mode", ["TEST", pytest.param("REAL", marks=pytest.mark.exhaustive)])
def test_receipt_of_a_dropped_ballot_stops_the_count_and_no_share_is_made(
    with_endings_at: HostedAt, mode: str, tmp_path, monkeypatch, clock
) -> None:
    if mode == "REAL":
        hosted = real_election(tmp_path / "server", KeyPolicy.of(TRUSTEES, threshold=2), monkeypatch)
        hosted.office.revise(hosted.office.draft.replace(checking_minutes=15))
        hosted.run_until("voting")
    else:
        hosted = with_endings_at("voting")
    # The server takes one ballot into a copy of itself, which it throws away: its record is flawless.
    with BallotBox.open(hosted.copy_to(tmp_path / "dropped").folder, clock=hosted.clock) as box:
        ballot = encrypt_ballot(box.public, box.slot("6", "council"), Choice.list("renewal"))
        receipt = box.cast("6", ballot.to_bytes())
    hosted.run_until("decryption", players=("alice", "bruno"), votes=["together"] * 5)

    said = " ".join(evote("tally", "list", sync(hosted), "--workers", 1).split())
    manifest = hosted.office.election.manifest
    names = ", ".join(member.name for _group, member in manifest.policy.members)
    assert f"{manifest.title} : le fichier joint" in said  # in the list's language
    assert f"Les détenteurs sont : {names}." in said
    (sent,) = Path().glob("tracking-codes-*.txt")
    assert len(sent.read_text().split("\n\n")[-1].split()) == 5
    assert receipt.code not in sent.read_text()
    Path("receipt.txt").write_text(str(receipt.reference))
    Path("padded.txt").write_text(f"{sent.read_text()}{receipt.code}\n")

    def decrypt(trustee: str, *more: object) -> str:
        options = (*share(hosted, trustee), "--fingerprint", "none", "--no-complaints")
        return evote("tally", "decrypt", trustee, *options, *more, status=1)

    assert "has a checking period" in decrypt("alice")
    if mode == "REAL":
        assert "Come back then" in decrypt("alice", "--list", sent)
    assert "accepted is missing" in decrypt("alice", "--receipts", "receipt.txt")
    clock.shift(900)
    assert "exactly the tracking codes" in decrypt("alice", "--list", "padded.txt")
    assert "accepted is missing" in decrypt("alice", "--list", sent)
    assert "accepted is missing" in decrypt(
        sync(hosted, "bruno"), "--list", sent, "--receipts", "receipt.txt"
    )
    files = [path for top in (tmp_path, hosted.root) for path in top.glob("**/inbox/*/*.json")]
    assert "evote/share" not in {json.loads(path.read_bytes())["type"] for path in files}

    assert "Signing is final" in evote("cancel", hosted.folder, "--reason", "A ballot is missing.")
    assert "add --cancel" in evote("sign", sync(hosted), *share(hosted), status=1)
    assert "add: --nobody-decrypted" in evote("sign", "alice", *share(hosted), "--cancel", status=1)
    for trustee in ("alice", "bruno"):
        evote("sign", hosted.folder, *share(hosted, trustee), "--cancel", "--nobody-decrypted")
    assert CANCELLED in evote("amend", "apply", hosted.folder)
    assert evote("verify", hosted.office.record, "--workers", 1).endswith(f"{CANCELLED} VERIFIED")
    assert f"{CANCELLED} The ballot is NOT" in evote(
        "check", receipt.reference, "--record", hosted.office.record, status=1
    )
    assert CANCELLED in evote("results", hosted.folder, "--csv", "--workers", 1, status=1)
    assert "A ballot is missing." in evote("status", hosted.folder)
    assert "add: --dispute" in decrypt(sync(hosted, "chloe"), "--list", sent)
    assert "accepted is missing" in decrypt("chloe", "--dispute", "--receipts", "receipt.txt")


def test_commands_close_early_and_abandon(with_endings_at: HostedAt, clock) -> None:
    hosted = with_endings_at("voting")
    folder, destroy = hosted.folder, ("share", "destroy", hosted.folder, *share(hosted))
    clock.move_to(OPENS + 60)
    assert "The vote closes earlier" in evote(
        "amend", "close-early", folder, "--reason", "Everybody has voted."
    )
    clock.move_to(CLOSES)
    assert "still needed" in evote(*destroy, "--abandoned", status=1)
    assert "their word alone" in evote("abandon", folder, "--reason", "Nobody answers.")
    assert json.loads(evote("status", folder, "--json"))["abandoned"] == "Nobody answers."
    assert "still needed" in evote(*destroy, status=1)
    clock.move_to(CLOSES - 1)  # the server has dated its declaration ahead
    assert "still needed" in evote(*destroy, "--abandoned", status=1)
    clock.move_to(CLOSES)
    evote(*destroy, "--abandoned")
    assert not hosted.share_file("alice").exists()


@pytest.mark.e2e
def test_commands_compare_before_the_closing_and_read_a_list_as_windows_saves_it(
    with_endings_at: HostedAt,
) -> None:
    hosted = with_endings_at("closing")
    assert "--fingerprint none" in evote("sign", sync(hosted), *share(hosted), status=1)
    evote("sign", "alice", *share(hosted), "--fingerprint", "none")
    assert "not closed" in evote("tally", "list", sync(hosted), status=1)
    hosted.play("bruno")
    evote("tally", "list", sync(hosted), "--out", "sent")
    (sent,) = Path("sent").iterdir()
    sent.write_text(sent.read_text(), "utf-16", newline="\r\n")
    decrypt = ("tally", "decrypt", "alice", *share(hosted), "--fingerprint", "none", "--list", sent)
    assert "for 15 minutes, and no trustee has a complaint" in evote(*decrypt, status=1)
    evote(*decrypt, "--no-complaints")
    sync(hosted)
    assert hosted.exchange.status().decrypted == ("alice",)
    assert "cannot prove that the trustees waited" in str(hosted.run_until("ended").office.verify())


@sessions("own-machine", "station", "office")
def test_session_decrypts_only_with_the_list_and_the_statement(
    with_endings_at: HostedAt, session: str
) -> None:
    hosted = with_endings_at("decryption")
    said = sit(hosted, session, OPEN, SAVE, OPEN, ALICE, declines="no trustee has a complaint")
    assert (
        said.index("That did not work") < said.index("send it at once") < said.index("Still to be confirmed")
    )
    assert hosted.exchange.status().decrypted == ()
    said = sit(hosted, session, OPEN, ALICE)
    assert hosted.exchange.status().decrypted == ("alice",), said


@pytest.mark.e2e
def test_signing_the_closing_does_not_run_on_into_decrypting(with_endings_at: HostedAt) -> None:
    hosted = with_endings_at("closing")
    hosted.play("bruno")
    said = sit(hosted, "alice")
    assert said.index("Paste the first fingerprint") < said.index("Do you sign it?")
    hosted.exchange.advance()
    assert (hosted.stage, hosted.exchange.status().decrypted) == ("decryption", ())


@pytest.mark.e2e
@sessions("own-machine", "station")
def test_session_signs_a_cancellation_only_with_the_statement(hosted_at: HostedAt, session: str) -> None:
    hosted = hosted_at("decryption")
    hosted.exchange.cancel_vote(reason="A list was left out.")
    assert "Still to be confirmed" in sit(hosted, session, ALICE, declines="they have not decrypted")
    assert hosted.exchange.status().signers == ()
    assert "Signing is final" in sit(hosted, session, ALICE)
    assert (hosted.exchange.status().signers, hosted.exchange.status().decrypted) == (("alice",), ())
    hosted.do("bruno", RemoteDuty("sign", "amend-1"))
    hosted.exchange.advance()
    assert "until no appeal" in sit(hosted, session, ALICE)
    assert (hosted.folder / "inbox/alice/destroyed.json").is_file()
    assert sit(hosted, "office") == CANCELLED


@pytest.mark.e2e
@pytest.mark.parametrize("session", ["alice", "own-machine", "station"])
def test_trustee_who_declines_a_cancellation_can_decrypt(hosted_at: HostedAt, session: str) -> None:
    hosted = hosted_at("decryption")
    hosted.exchange.cancel_vote(reason="The organiser fears the result.")
    said = sit(hosted, session, ALICE, declines="Sign the cancellation?")
    assert (hosted.exchange.status().signers, hosted.exchange.status().decrypted) == ((), ("alice",)), said


@pytest.mark.e2e
@sessions("own-machine", "station", "office")
def test_session_checks_receipts_during_the_period(with_endings_at: HostedAt, session: str) -> None:
    assert "Paste them" in sit(with_endings_at("decryption"), session, "Check receipts")


@pytest.mark.e2e
@sessions("station")
@pytest.mark.parametrize("stage", ["opening", "decryption"])
def test_session_destroys_a_share_once_an_abandoned_file_is_closed(
    hosted_at: HostedAt, session: str, stage: str
) -> None:
    hosted = hosted_at(stage)
    hosted.at(CLOSES + 3600)
    hosted.exchange.abandon_vote(reason="Two codes are lost.")
    FileClosure.read(hosted.exchange).close(by="Anne")
    assert "can never be counted" in (said := sit(hosted, session, ALICE))
    assert FileClosure.read(hosted.exchange).awaited == ("bruno", "chloe"), said
