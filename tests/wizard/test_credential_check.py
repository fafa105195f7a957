# SPDX-License-Identifier: GPL-3.0-or-later
"""What sessions and commands ask and say when they check the voting codes (ELG-5, ELG-11)."""

from __future__ import annotations

from html import unescape
from pathlib import Path

import pytest

from evote import StateError
from evote.office.documents.credential_text import describe_credentials
from evote.office.remote.snapshot import RemoteDuty
from evote.office.trustee.decisions import add_decisions, decisions_file, read_decisions
from evote.office.trustee.proposal import Proposal
from evote.testing.demo.synthetic_voters import VotingPlan, cast_all
from evote.verify import Engine
from support.credentials import Issuer
from support.hosted import hosted_draft
from support.remote_in_process import answering_with
from support.trustee_front_ends import (
    CHECK,
    DECIDE,
    DECISION,
    ISSUER,
    ORIGIN,
    at,
    evote,
    has_acted,
    link,
    share,
    sit,
)

__all__ = ["at"]
REMARK = f"The check of the voting codes failed (ELG-11). The bureau's decision: {DECISION}"


@pytest.mark.e2e
@pytest.mark.parametrize(
    ("stage", "session"),
    [("sealed", "office"), ("sealed", "trustee"), ("sealed", "station"), ("closed", "stick")],
)
def test_wrong_folder_is_no_verdict_and_right_one_passes(at, stage, session) -> None:
    said = sit(hosted := at(stage), session, CHECK, CHECK, CHECK, folders=("other", "missing", "letters"))
    assert said.count("could not be checked") == 2
    assert "has failed" not in said
    assert ("voting code: 1 of 1" in said) == (stage == "closed")
    assert has_acted(hosted), said


def test_exchanged_key_stops_the_opening_whatever_the_bureau_decides(at) -> None:
    hosted = at("exchanged")
    assert "has failed" in sit(hosted, "office", CHECK, DECIDE)
    assert not has_acted(hosted)


@pytest.mark.parametrize("session", ["stick", "trustee"])
def test_vote_for_abstainer_is_decrypted_only_with_a_decision_for_the_minutes(at, session) -> None:
    hosted = at("stuffed")
    assert "such as that of 6" in sit(hosted, session, CHECK)
    assert not has_acted(hosted)
    sit(hosted, session, CHECK, DECIDE)
    hosted.do("bruno", RemoteDuty("decrypt"))
    sit(hosted, "office") if session == "stick" else hosted.exchange.advance()
    assert Proposal.read(hosted.folder, "minutes").act.remarks.removeprefix("[Alice Martin] ") == REMARK


def test_vote_with_replaced_letter_waits_for_the_bureau(at) -> None:
    (issuer := Issuer(ORIGIN, "123456")).replace("1")
    issuer.write(Path("letters"))
    hosted = at("closed")
    assert "Ask 1 about" in sit(hosted, "trustee", CHECK, accepts=False)
    assert not has_acted(hosted)


@pytest.mark.e2e
def test_decision_before_the_opening_is_sent_with_the_signature(at) -> None:
    sit(hosted := at("sealed"), "trustee", DECIDE)
    assert has_acted(hosted)
    assert "not checked before the opening" in hosted.seat("bruno").state()["remarks"][0]["text"]


def test_sign_command_checks_the_keys(at) -> None:
    hosted = at("exchanged")
    sign = "sign", hosted.folder, *share(hosted)
    assert "--share FILE --letters FOLDER" in evote("status", hosted.folder)
    assert "--letters" in evote(*sign, status=1)
    assert "has failed" in evote(*sign, "--letters", "letters", "--decision", DECISION, status=1)
    assert not has_acted(hosted)


def test_decrypt_command_has_three_answers_and_minutes_keep_decisions(at) -> None:
    hosted = at("stuffed")
    decrypt = "tally", "decrypt", hosted.folder
    assert "after checking the voting codes" in evote("status", hosted.folder)
    evote(*decrypt, *share(hosted), "--decision", " ", status=1)
    evote(*decrypt, *share(hosted), "--letters", "other", "--decision", DECISION, status=3)
    evote(*decrypt, *share(hosted), "--letters", "letters", status=1)
    assert not has_acted(hosted)
    evote(*decrypt, *share(hosted), "--letters", "letters", "--decision", DECISION)
    evote(*decrypt, *share(hosted, "bruno"), "--decision", "Once is enough.")
    evote("tally", "finish", hosted.folder, "--remarks", "No complaint.", "--workers", 1)
    evote("minutes", hosted.folder, "--out", "minutes")
    printed = unescape("".join(page.read_text() for page in Path("minutes").rglob("*.html")))
    for text in (REMARK, "Once is enough.", "No complaint.", ISSUER.text, "does not prove that"):
        assert text in printed


def test_list_file_that_is_not_the_closings_is_no_verdict(at) -> None:
    (hosted := at("closed")).office.export("copy")
    evote("attendance", "export", hosted.folder, "--out", "list.csv", "--reason", "check")
    Path("short.csv").write_text("\n".join(Path("list.csv").read_text().splitlines()[:-1]))
    decrypt = "tally", "decrypt", "copy", *share(hosted), "--letters", "letters"
    assert "--attendance" in evote(*decrypt, status=1)
    evote(*decrypt, "--attendance", "short.csv", status=3)
    assert "1 of 1" in evote(*decrypt, "--attendance", "list.csv")


def test_command_fetches_list_from_the_server(at, monkeypatch) -> None:
    monkeypatch.setenv("EVOTE_LINK", link(hosted := at("sealed"), "alice"))
    with answering_with(hosted.app):
        assert "--act open --letters FOLDER" in evote("sync", "copy")
        assert "Every sealed key" in evote("sign", "copy", *share(hosted), "--letters", "letters")
        evote("sync", "copy")
    assert has_acted(hosted)


def test_trustee_is_warned_if_minutes_omit_a_decision(at) -> None:
    (hosted := at("closed").run_until("minutes")).office.export("copy")
    add_decisions(Path("copy"), hosted.office.election, [REMARK])
    assert f"omit a decision. {REMARK}" in Proposal.read("copy", "minutes").summary()


@pytest.mark.parametrize("data", [b"\x1b[2J", b"a" * 40_000], ids=["control", "long"])
def test_unpublishable_decision_on_a_stick_is_refused(at, data) -> None:
    (office := at("sealed").office).export("copy")
    decisions_file(Path("copy"), office.election).write_bytes(data)
    assert office.collect("copy").refused
    assert not read_decisions(office.folder, office.election)


def test_seal_says_whether_voting_codes_are_used(at) -> None:
    assert ISSUER.text in (at("sealed").root / "seal.txt").read_text()
    assert str(describe_credentials(hosted_draft())) == "No voting codes are used."


def test_synthetic_voters_refuse_an_election_with_voting_codes(at) -> None:
    with pytest.raises(StateError) as refused:
        cast_all(at("sealed").folder, VotingPlan({}), Engine(), print)
    assert refused.value.check == "ELG-2"
