# SPDX-License-Identifier: GPL-3.0-or-later
"""Whole elections on a server with trustees on the command line: guided, and command by command (RMT-20)."""

from __future__ import annotations

import re
import shlex
import threading
from collections.abc import Iterator, Sequence
from pathlib import Path

import pytest
import time_machine

from evote._core.protocol.ballot_box_fingerprint import box_fingerprint
from evote._core.record.signed_acts import MinutesAct
from evote.office.archive.purge import hold_purge
from evote.office.remote.file_closure import FileClosure
from evote.office.trustee.share_usage import FileShareUsageLog
from evote.storage import read_files
from evote.storage.election.acts_awaiting_signatures import ActsFolder
from evote.verify import verify_record
from support.command_line_trustee import CommandLineTrustee
from support.desk_data import text_of_pdf
from support.hosted import CODE, TRUSTEES, HostedElection
from support.seeding import seed_secrets
from support.trustees_on_a_call import PAST_OPENING, Call, on_a_call, past_election
from support.waiting import wait_until

SEEDED_EVOTE = f"""
import runpy, sys
sys.path.append({str(Path(__file__).parents[1])!r})
from support.seeding import seed_secrets
seed_secrets("chloe")
runpy.run_module("evote", run_name="__main__")
"""
SENT = "Your signature has been sent."


@pytest.fixture
def call(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[Call]:
    seed_secrets("remote", monkeypatch.setattr)
    with on_a_call(past_election(), tmp_path) as call:
        yield call


def remarks_of(hosted: HostedElection) -> str:
    return MinutesAct.from_bytes(hosted.read("record/minutes.json")).remarks


@pytest.mark.exhaustive
def test_three_command_line_trustees_hold_whole_election_in_at_most_ten_screens(call: Call) -> None:
    hosted = call.hosted
    hosted.exchange.open_key_meeting()
    hosted.exchange.submit()
    call.start("chloe", term="xterm")
    call["bruno"].answers.overrides = {
        "reads out:": ["12", "000 000 001"],
        "from your paper (hidden):": ["a miscopied code"],
    }
    call.run("alice", "bruno")
    assert [call[name].terminal.end() for name in TRUSTEES] == [0, 0, 0]
    assert hosted.stage == "scheduled"
    for slip in ("The number has nine digits", "A digit is wrong", "This code does not open your share"):
        assert slip in call["bruno"].said

    hosted.run_until("closing")
    call["bruno"].answers.remarks = "The call dropped twice."
    call.run(*TRUSTEES)
    assert [call[name].terminal.end() for name in TRUSTEES] == [0, 0, 0]
    assert "The call dropped twice." in remarks_of(hosted)
    assert call["alice"].screens[:8] == [
        *("command", "Making the key", "Comparing the number", "Keeping your share"),
        *("Signing the seal", "Signing the opening", "command", "Signing the closing"),
    ]
    assert set(call["alice"].screens[8:]) == {"Signing the minutes"}
    assert max(len(call[name].screens) for name in TRUSTEES) <= 10  # the remarks make the minutes come twice
    (record,) = call["alice"].home.glob("state/elections/*/copy/record")
    assert read_files(record) == read_files(hosted.folder / "record")
    verify_record(record)

    stored = b"".join(path.read_bytes() for path in call.root.rglob("*") if path.is_file())
    sent = b"".join(body or b"" for *_, body in call.requests)
    for name in TRUSTEES:
        shown = "".join(terminal.shown for terminal in call[name].terminals)
        token, code = hosted.token(name), call[name].answers.code
        assert token not in shown
        assert "aloud" not in shown
        assert not any(secret.encode() in place for secret in (token, code) for place in (stored, sent))

    call.run("alice")
    assert "is destroyed" in call["alice"].said
    assert not list(call["alice"].home.rglob("*.share"))
    assert not hosted.seat("alice").state()["share_stored"]


@pytest.mark.e2e
def test_link_and_code_are_enough_on_another_machine(call: Call) -> None:
    call.hosted.run_until("scheduled")
    call.hosted.at(PAST_OPENING - 3600)
    call["chloe"].answers.code = CODE
    with time_machine.travel(PAST_OPENING - 3600):
        call.start("chloe", "trustee", "--folder", "my files")
        call.run()
    assert call["chloe"].screens == ["command", "Checking your share"]
    assert "Come back for the count, which can begin by" in call["chloe"].said
    assert call["chloe"].said.endswith("type: evote trustee --folder 'my files'")
    assert (call["chloe"].home / "my files" / "chloe.share").is_file()
    assert call.hosted.seat("chloe").state()["duties"] == []


def test_trustee_without_a_share_of_the_key_is_warned_and_signs_nothing(call: Call) -> None:
    call.hosted.deal_on_laptop(store_shares=False)
    call.hosted.run_until("seal").exchange.advance()
    call.run("bruno")
    assert call["bruno"].terminal.end() == 1
    assert "If you did not take part in making this key, sign nothing" in call["bruno"].said
    assert call.hosted.exchange.status().signers == ()


@pytest.mark.e2e
def test_seal_with_a_key_that_has_already_counted_is_refused(call: Call) -> None:
    keys = call.hosted.deal_on_laptop()
    call.hosted.run_until("seal").exchange.advance()
    share = call["bruno"].home / "bruno.share"
    share.write_bytes(call.hosted.seat("bruno").read_share())
    FileShareUsageLog([share.with_name(f"bruno.share.{keys.digest().hex()[:16]}.served")]).bind(
        keys.digest(), bytes(32), bytes(32)
    )
    call.start("bruno", "trustee", "--share", share)
    call.run()
    assert (call["bruno"].terminal.end(), "[RMT-22]" in call["bruno"].said) == (1, True)


@pytest.mark.e2e
def test_declining_to_sign_sends_nothing(call: Call) -> None:
    call.hosted.run_until("seal").exchange.advance()
    call["bruno"].answers.overrides = {"Do you sign it? (yes/no)": ["no"]}
    call.run("bruno")
    assert call["bruno"].terminal.end() == 1
    assert {method for _, method, _, _ in call.requests} == {"GET"}


@pytest.mark.e2e
def test_late_trustee_compares_fingerprints_and_chair_ends_the_log(call: Call) -> None:
    call.hosted.run_until("closing").run_until("decryption", players=("bruno", "chloe"))
    call.hosted.play("bruno")
    alice = call["alice"]
    alice.answers.code, alice.answers.ends_log = CODE, True
    alice.answers.overrides = {"'none':": ["abc", "none", "none"], "Your choice (number):": ["1", "3"]}
    alice.answers.received_fingerprint = box_fingerprint(
        call.hosted.office.election.id, ActsFolder(call.hosted.folder).closing().ballots
    )
    call.run("alice")
    assert "no fingerprint has come from them: Bruno Petit." in alice.said
    assert "A fingerprint has 64 digits" in alice.said
    assert alice.said.endswith("Waiting for Bruno Petit, Chloé Durand")
    call.hosted.play("bruno")
    call.run()
    assert "Not yet signed: Chloé Durand." in alice.said
    assert (alice.terminal.end(), call.hosted.stage) == (0, "ended")
    assert alice.screens == ["command", "Decrypting", "Signing the minutes"]
    draft, final = (text_of_pdf(path.read_bytes()) for path in sorted(alice.home.rglob("minutes-*.pdf")))
    assert ("NON SIGNÉ" in draft, "Signé électroniquement" in draft) == (True, False)
    assert ("NON SIGNÉ" in final, "Signé électroniquement" in final) == (False, True)

    token = call.hosted.token("alice")
    stored = b"".join(path.read_bytes() for path in alice.home.rglob("*") if path.is_file())
    sent = b"".join(body or b"" for *_, body in call.requests)
    assert token not in alice.terminal.shown
    assert not any(secret.encode() in place for secret in (token, CODE) for place in (stored, sent))
    assert list(alice.home.rglob("*.share"))
    call.run("alice")
    assert "is destroyed" in alice.said
    assert not list(alice.home.rglob("*.share"))


def sync(call: Call, name: str, *options: str) -> list[list[str]]:
    """Run `evote sync`, and return the arguments of the commands that it says are due."""
    terminal = call.start(name, "sync", "my copy", *options, EVOTE_LINK=call[name].answers.link).terminal
    assert terminal.end() == 0, terminal.text
    return [shlex.split(line) for line in re.findall(r"(?m)^    evote (.*)$", terminal.text)]


@pytest.mark.exhaustive
def test_commands_that_sync_prints_lead_through_the_whole_election(call: Call) -> None:
    hosted, used = call.hosted, list[str]()
    (code_file := call.root / "code").write_text(CODE)
    hosted.deal_on_laptop()
    hosted.exchange.submit()

    def do_what_is_due(name: str) -> None:
        while due := sync(call, name):
            if "--end-log" in due[0]:
                sync(call, name, "--end-log")
                return
            alone = ("--fingerprint", "none", "--accept-uncompared", "We go on.", "--workers", 1)
            extra = alone if "decrypt" in due[0] else ()
            terminal = call.start(name, *due[0], "--code-file", code_file, *extra).terminal
            assert terminal.end() == 0, terminal.text
            assert "evote sync 'my copy'" in terminal.text
            assert "aloud" not in terminal.text
            used.append(" ".join(word for word in due[0] if word.isalpha()))

    while hosted.stage != "minutes":
        if hosted.stage == "scheduled":
            hosted.run_until("closing")
        do_what_is_due("alice")
        hosted.play("bruno", *["chloe"] * (hosted.stage == "drill"), steps=("drill", "sign", "decrypt"))
    sync(call, "chloe", "--remarks", "I object.")
    hosted.play("bruno")
    do_what_is_due("alice")
    assert (hosted.stage, "I object." in remarks_of(hosted)) == ("ended", True)
    assert list(dict.fromkeys(used)) == [
        *("ceremony check", "sign seal", "sign open", "sign close", "tally decrypt", "sign minutes")
    ]
    assert sync(call, "alice") == []
    FileClosure.read(hosted.exchange).close(by="The organiser")
    assert sync(call, "alice")[0][:2] == ["share", "destroy"]
    hold_purge(hosted.folder, "Case 12")
    assert sync(call, "alice") == []


@pytest.mark.exhaustive
def test_real_command_line_trustee_works_beside_two_others(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    seed_secrets("remote", monkeypatch.setattr)
    hosted = past_election(tmp_path / "server")
    hosted.exchange.open_key_meeting()
    hosted.exchange.submit()

    def play_until(stage: str, *players: str, steps: Sequence[str] = ("sign", "decrypt")) -> None:
        def is_reached() -> bool:
            if hosted.stage != stage:
                hosted.play(*players, steps=steps)
            return hosted.stage == stage

        wait_until(is_reached, lambda: f"stage {stage}:\n{chloe.text}")

    with (
        hosted.serve(),
        CommandLineTrustee(hosted.link("chloe"), tmp_path / "chloe", remarks="None.") as chloe,
    ):
        chloe.program = ("-c", SEEDED_EVOTE)
        chloe.start()
        (others := threading.Thread(target=hosted.join, args=["alice", "bruno"], daemon=True)).start()
        wait_until(lambda: hosted.number, "the number")
        chloe.hear_number(hosted.number)
        assert chloe.number().replace(" ", "") == hosted.number
        others.join()
        play_until("seal", "alice", "bruno", steps=["drill"])
        play_until("scheduled", "alice")
        chloe.finish()
        hosted.run_until("closing")
        chloe.start()
        chloe.receive_fingerprint(chloe.fingerprint())
        play_until("minutes", "bruno")
        chloe.has_shown(SENT, 2)
        play_until("ended", "alice", "bruno")
        chloe.finish()
    assert "None." in remarks_of(hosted)
    assert (chloe.commands, chloe.screens) == (2, 10)
    assert hosted.token("chloe") not in chloe.text
    verify_record(hosted.folder / "record")
