# SPDX-License-Identifier: GPL-3.0-or-later
"""Every check of spec/duties.md, through every front end. Their details are tested on the vectors.

The default tier has each row through one front end, and `e2e` has the other pairs.
"""

from __future__ import annotations

from collections.abc import Callable
from contextlib import nullcontext
from dataclasses import dataclass, field
from email.message import EmailMessage
from itertools import cycle, product
from pathlib import Path

import pytest
import time_machine

from evote import KeyPolicy
from evote._core.record.amendments import Amendment, SuspendChange
from evote._core.record.signed_acts import Opening
from evote.office.remote.snapshot import RemoteDuty
from evote.office.trustee import duties
from evote.office.trustee.decisions import add_decisions
from evote.office.trustee.memory import TrusteeMemory
from evote.office.trustee.proposal import Proposal
from evote.office.trustee.server_answer import WAIVED_NEEDS
from evote.office.trustee.share_usage import FileShareUsageLog
from evote.storage.election.acts_awaiting_signatures import ActsFolder
from support.hosted import HostedElection, hosted_draft
from support.hosted_credentials import cast_signed, use_voting_codes
from support.paper import COUNT, PAPER, paper_at
from support.trustee_front_ends import (
    DECISION,
    DUTY_AT,
    FRONT_ENDS,
    Inputs,
    act_through,
    at,
    evote,
    has_acted,
    share,
    sit,
)

__all__ = ["at", "paper_at"]
OTHER_BOX = "b" * 64


def election_of(hosted: HostedElection):
    return ActsFolder(hosted.folder).election_of("seal" if hosted.stage == "seal" else "open")


def after_another_count(hosted: HostedElection):
    keys = election_of(hosted).keys.digest()
    FileShareUsageLog.of_share_file(hosted.share_file("alice"), "alice", keys).bind(
        keys, bytes(32), b"r" * 32
    )


def after_another_opening(hosted: HostedElection):
    opening = Opening.make(
        election=bytes(32),
        time=1,
        early=False,
        ballots=0,
        marks=0,
        signatures=(),
        register_signature=bytes(64),
    )
    TrusteeMemory(election_of(hosted), None).add_signed("alice", opening)


def after_brunos_decryption(hosted: HostedElection):
    with pytest.MonkeyPatch.context() as patch:
        patch.setenv("EVOTE_STATE_HOME", str(Path("bruno").absolute()))
        hosted.do("bruno", RemoteDuty("decrypt"))


def before_the_closing_time(hosted: HostedElection):
    """One second early, which ACT-12 lets pass."""
    return time_machine.travel(hosted.office.election.timetable.closes - 1, tick=False)


def after_another_box(hosted: HostedElection):
    TrusteeMemory(election_of(hosted), None).show(OTHER_BOX)


def after_a_difference(hosted: HostedElection):
    TrusteeMemory(election_of(hosted), None).set_difference(found=True)


def after_a_hidden_amendment(hosted: HostedElection):
    election, change = election_of(hosted), SuspendChange.make(contests=())
    act = Amendment.make(
        election=election.id, number=1, time=0, reason="Outage", change=change, signatures=()
    )
    TrusteeMemory(election, None).add_signed("alice", act)


@dataclass(frozen=True)
class Row:
    """A situation in which a check stops Alice, or warns her, with these words, everywhere but in the exceptions."""

    check: int
    stage: str
    words: str
    inputs: Inputs = field(default_factory=Inputs)
    situation: Callable[[HostedElection], object] = lambda _: None
    exceptions: tuple[str, ...] = ()
    stops: bool = True


ROWS = [
    Row(1, "seal", "already", situation=after_another_count),
    Row(2, "closing", "cannot be signed before", situation=before_the_closing_time, exceptions=("office",)),
    Row(
        2, "closed", "nothing can be opened before", situation=before_the_closing_time, exceptions=("office",)
    ),
    Row(3, "closed", "used for another box", situation=after_another_count),
    Row(4, "closing", "already shown a different", situation=after_another_box),
    Row(4, "closed", "already shown a different", situation=after_another_box),
    Row(5, "closed", "accepted is missing", Inputs(receipts="missing.txt")),
    Row(
        6, "closing", "different ballot box", Inputs(fingerprint=OTHER_BOX), exceptions=("command", "office")
    ),
    Row(6, "closed", "different ballot box", Inputs(fingerprint=OTHER_BOX), exceptions=("office",)),
    Row(6, "closed", "stays stopped", situation=after_a_difference),
    Row(7, "sealed", "voting codes", Inputs(letters="")),
    Row(7, "closed", "voting codes", Inputs(letters="")),
    Row(8, "closed", "only one ballot", Inputs(receipts="found.txt"), stops=False),
    Row(12, "closed", "which is not in this record", situation=after_a_hidden_amendment, stops=False),
    Row(12, "closing", "which is not in this record", situation=after_a_hidden_amendment, stops=False),
    Row(1, "seal", "decided to open", situation=after_another_opening),
    Row(1, "sealed", "decided to open", situation=after_another_opening),
    Row(1, "seal", "Voters may have voted", Inputs(opens_again=True), after_another_opening, stops=False),
    Row(1, "sealed", "Voters may have voted", Inputs(opens_again=True), after_another_opening, stops=False),
    Row(6, "closed", "no fingerprint has come", situation=after_brunos_decryption, exceptions=("office",)),
]


SAMPLE = list(zip(ROWS, cycle(FRONT_ENDS)))


def test_every_check_has_a_row_that_makes_it_in_the_default_tier() -> None:
    made = {row.check for row, front_end in SAMPLE if front_end not in row.exceptions}
    made |= {9, 10}  # these need another election: see test_checking_and_cancelling.py
    made |= {11}  # likewise: see below
    assert made == set(range(1, len(duties.CHECKS) + 1))


@pytest.mark.parametrize(
    ("row", "front_end"),
    [
        pytest.param(
            row,
            front_end,
            id=f"{row.check}-{row.stage}-{front_end}",
            marks=() if (row, front_end) in SAMPLE else pytest.mark.exhaustive,
        )
        for row, front_end in product(ROWS, FRONT_ENDS)
    ],
)
def test_check_is_made_in_every_front_end(at, row: Row, front_end: str) -> None:
    hosted = at(row.stage)
    with row.situation(hosted) or nullcontext():
        said = act_through(front_end, hosted, DUTY_AT.get(row.stage, "decrypt"), row.inputs)
    is_made = front_end not in row.exceptions
    assert (row.words in said) == is_made, said
    is_counted = ActsFolder(hosted.folder).has("minutes")  # the office goes on once a quorum has decrypted
    assert (has_acted(hosted) or is_counted) != (is_made and row.stops), said


@pytest.mark.parametrize(
    "front_end",
    [pytest.param(one, marks=() if one in ("command", "office") else pytest.mark.e2e) for one in FRONT_ENDS],
)
def test_missing_ballot_is_remembered_until_the_minutes_have_the_decision(at, front_end: str) -> None:
    hosted = at("closed")
    TrusteeMemory(hosted.office.election, None).add_missing([Path("missing.txt").read_text()])
    act_through(front_end, hosted, "decrypt", Inputs(accepts_missing=True))
    assert has_acted(hosted)
    with pytest.MonkeyPatch.context() as patch:
        patch.setenv("EVOTE_STATE_HOME", str(Path("bruno").absolute()))
        hosted.do("bruno", RemoteDuty("decrypt"))
    hosted.exchange.advance()
    remarks = Proposal.read(hosted.folder, "minutes").act.remarks
    assert remarks.endswith(f"missing from the box: 1. The bureau's decision: {DECISION}")


@pytest.mark.parametrize(
    "front_end",
    [
        pytest.param(one, marks=() if one == "trustee" else pytest.mark.e2e)
        for one in FRONT_ENDS
        if one != "office"
    ],
)
def test_going_on_without_the_fingerprint_of_one_who_has_decrypted_reaches_the_minutes(
    at, front_end: str
) -> None:
    after_brunos_decryption(hosted := at("closed"))
    act_through(front_end, hosted, "decrypt", Inputs(accepts_uncompared=True))
    hosted.exchange.advance()
    remarks = Proposal.read(hosted.folder, "minutes").act.remarks
    assert f"already decrypted: Bruno Petit. The bureau's decision: {DECISION}" in remarks


@pytest.mark.usefixtures("at")
@pytest.mark.parametrize(
    "front_end", [pytest.param(one, marks=() if one == "command" else pytest.mark.e2e) for one in FRONT_ENDS]
)
def test_paper_count_is_signed_only_with_the_statement_in_every_front_end(paper_at, front_end: str) -> None:
    hosted = paper_at("paper")
    hosted.at(PAPER.ends)
    hosted.exchange.enter_paper([COUNT])
    for matches in (False, True):
        with time_machine.travel(PAPER.ends, tick=False):
            said = act_through(front_end, hosted, "paper-1", Inputs(letters="", matches_sheets=matches))
        assert "Struck out: A1: 2" in said
        assert matches or "both match the sheets" in said
        assert (ActsFolder(hosted.folder).posted("paper-1", "alice") is not None) == matches, said


@pytest.mark.e2e
def test_trustee_who_found_a_ballot_missing_is_reminded_before_signing_the_minutes(at) -> None:
    hosted = at("closed").run_until("minutes", players=("bruno", "chloe"))
    memory = TrusteeMemory(hosted.office.election, None)
    memory.add_missing([Path("missing.txt").read_text()])
    memory.set_refusal("ELG-11")
    assert act_through("command", hosted, "minutes", Inputs(letters="")).count("that the remarks say so") == 2


def test_decrypt_command_reads_saved_emails_and_refuses_a_file_without_text(at) -> None:
    hosted, mail = at("closed"), EmailMessage()
    mail.set_content(f"Référence : {Path('missing.txt').read_text()}", cte="base64")
    for data, words in (
        (b"%PDF-1.7", "is a PDF"),
        (b" \n", "holds no receipt"),
        (mail.as_bytes(), "is missing"),
    ):
        Path("saved").write_bytes(data)
        assert words in evote(
            "tally",
            "decrypt",
            hosted.folder,
            *share(hosted),
            "--letters",
            "letters",
            "--receipts",
            "saved",
            status=None,
        )
    assert not has_acted(hosted)


def test_check_command_says_that_it_reads_only_the_last_of_several_receipts(at) -> None:
    both = Path("missing.txt").read_text() + Path("found.txt").read_text()
    assert "Only the last" in evote("check", "--record", at("closed").folder / "record", both)


@pytest.mark.e2e
def test_decision_that_comes_after_the_minutes_is_reported(at) -> None:
    (hosted := at("closed")).office.export("copy")
    add_decisions(Path("copy"), hosted.office.election, [DECISION])
    assert "too late for the minutes" in evote(
        "collect", hosted.run_until("ended").folder, "copy", status=None
    )


@pytest.mark.e2e
def test_sign_command_shows_the_fingerprint_and_remembers_it(at) -> None:
    said = act_through("command", hosted := at("closing"), "close", Inputs())
    assert TrusteeMemory(hosted.office.election, None).shown in said.split()


def test_exported_copy_has_the_box_fingerprint_compared_aloud(at) -> None:
    said = sit(hosted := at("closed"), "stick", "Check with", inputs=Inputs(receipts="found.txt"))
    assert "Fingerprint of the ballot box, to compare aloud" in said
    assert "closing root" not in said.lower()
    assert "in this box: 1 of 1" in said
    assert has_acted(hosted)


@pytest.mark.e2e
def test_server_held_key_makes_every_check_and_waives_only_what_it_declares(monkeypatch) -> None:
    made = set()

    def recording(check):
        return lambda facts: made.add((facts.name, check, facts.met)) or check(facts)

    checks = duties.CHECKS
    monkeypatch.setattr(duties, "CHECKS", tuple(map(recording, checks)))
    hosted = HostedElection.create(draft=hosted_draft(KeyPolicy.server_held("Server")))
    issuer = use_voting_codes(hosted)
    cast_signed(hosted.run_until("voting"), issuer, "1", "2")
    hosted.at(hosted.office.election.timetable.grace_ends)
    assert hosted.stage == "ended"
    assert WAIVED_NEEDS == ("fingerprints", "voting-codes", "nobody-decrypted", "paper-sheets")
    names = ("seal", "open", "close", "decrypt", "minutes")
    assert made >= {(name, check, frozenset(WAIVED_NEEDS)) for name in names for check in checks}


def test_unattended_command_signs_a_second_opening_only_with_its_option(at) -> None:
    hosted = at("sealed")
    with after_another_opening(hosted) or nullcontext():
        said = act_through("command", hosted, DUTY_AT["sealed"], Inputs())
        assert "Nothing was signed. Add --second-opening only if" in said
        assert not has_acted(hosted)
        act_through("command", hosted, DUTY_AT["sealed"], Inputs(opens_again=True))
    assert has_acted(hosted)
