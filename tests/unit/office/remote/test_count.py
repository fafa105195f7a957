# SPDX-License-Identifier: GPL-3.0-or-later
"""The count of a hosted election: the quorum, ties, each trustee's remarks, the end of the log, and destruction."""

from __future__ import annotations

import pytest

from evote import verify_record
from evote._core.record.signed_acts import MinutesAct
from evote.errors import StateError
from evote.office import Exchange
from evote.office.remote.refusal import ExchangeRefusal
from evote.office.remote.snapshot import RemoteDuty
from support.hosted import CLOSES
from support.hosted_stages import HostedAt
from support.second_verifier import second_report

SIGN_MINUTES = RemoteDuty("sign", "minutes")


@pytest.mark.e2e
def test_quorum_does_not_end_log_and_dissenting_remarks_reach_minutes(hosted_at: HostedAt) -> None:
    hosted = hosted_at("minutes")
    exchange = hosted.exchange
    hosted.play("alice", "bruno", steps=["sign"])
    status = exchange.status()
    assert (status.stage, status.can_end, status.duties["alice"]) == ("minutes", True, (RemoteDuty("end"),))

    hosted.seat("chloe").post_remarks("I object.\n\n[Alice Martin] So do I.")
    hosted.seat(Exchange.STATION).post_remarks("One complaint was received.")
    assert (exchange.status().signers, exchange.status().duties["alice"]) == ((), (SIGN_MINUTES,))
    hosted.play("alice", steps=["sign"])
    for ender in (exchange, hosted.seat("alice"), hosted.seat(Exchange.STATION)):
        with pytest.raises((StateError, ExchangeRefusal), match="a quorum has not signed"):
            ender.end_log()
    assert not exchange.status().remarks_closed
    hosted.play("bruno", steps=["sign"])
    exchange.end_log()
    with pytest.raises(ExchangeRefusal, match="final"):
        hosted.seat("chloe").post_remarks("And again.")

    exchange.advance()
    exchange.end_log()  # a request may be repeated
    assert hosted.stage == "ended"
    assert MinutesAct.from_bytes(hosted.read("record/minutes.json")).remarks.splitlines() == [
        "One complaint was received.",
        "[Chloé Durand] I object.",
        "[Chloé Durand] [Alice Martin] So do I.",
    ]
    verify_record(hosted.office.record)


@pytest.mark.e2e
def test_remarks_that_are_taken_back_do_not_revive_withdrawn_minutes(hosted_at: HostedAt) -> None:
    hosted = hosted_at("minutes")
    hosted.play("alice", "bruno", steps=["sign"])
    hosted.seat("chloe").post_remarks("I object.")
    hosted.seat("chloe").post_remarks("")
    assert hosted.exchange.status().signers == ()
    hosted.run_until("ended")
    assert second_report(hosted.office.record).findings == []


def test_remarks_and_end_are_refused_before_the_count(hosted_at: HostedAt) -> None:
    hosted = hosted_at("voting")
    with pytest.raises(ExchangeRefusal, match="once the vote has closed"):
        hosted.seat("alice").post_remarks("Too early.")
    with pytest.raises(StateError) as refused:
        hosted.exchange.end_log()
    assert refused.value.check == "RMT-18"


def test_destruction_erases_stored_share_and_keeps_a_signature_that_cannot_be_given_again(
    hosted_at: HostedAt,
) -> None:
    hosted = hosted_at("minutes")
    hosted.do("alice", SIGN_MINUTES)
    stored = hosted.seat("alice").read_share()
    hosted.do("alice", RemoteDuty("destroy"))
    assert not any(path.read_bytes() == stored for path in hosted.folder.rglob("*.json"))
    assert hosted.seat("bruno").state()["share_stored"]
    with pytest.raises(ExchangeRefusal, match="does not keep"):
        hosted.seat("alice").store_share(stored)
    with pytest.raises(ExchangeRefusal, match="final"):
        hosted.seat("chloe").post_remarks("Without Alice's signature, nothing is adopted unless I sign.")
    hosted.do("bruno", SIGN_MINUTES)
    assert hosted.exchange.status().can_end


def test_quorums_signatures_stand_once_third_trustee_has_destroyed_their_share(hosted_at: HostedAt) -> None:
    hosted = hosted_at("minutes")
    hosted.play("bruno", "chloe", steps=["sign"])
    hosted.do("alice", RemoteDuty("destroy"))
    with pytest.raises(ExchangeRefusal, match="final"):
        hosted.seat("chloe").post_remarks("I take my signature back.")


@pytest.mark.e2e
def test_destruction_by_trustee_who_has_not_signed_shuts_out_nobody_and_spoils_nothing(
    hosted_at: HostedAt,
) -> None:
    hosted = hosted_at("voting")
    hosted.seat("alice").post_file("destroyed.json", hosted.destruction_statement("alice"))
    hosted.run_until("minutes")
    hosted.seat("chloe").post_remarks("I object.")
    verify_record(hosted.run_until("ended").office.record)


def test_one_trustee_cannot_void_signatures_for_ever(hosted_at: HostedAt) -> None:
    hosted = hosted_at("minutes")
    chloe = hosted.seat("chloe")
    for number in range(10):
        chloe.post_remarks(f"Objection {number}.")
    hosted.do("alice", SIGN_MINUTES)
    chloe.post_remarks("Objection 9.")  # repeated, and so no change
    with pytest.raises(ExchangeRefusal, match="too often"):
        chloe.post_remarks("One more.")
    assert hosted.exchange.status().signers == ("alice",)
    hosted.seat("bruno").post_remarks("I still may.")


def test_short_lines_cannot_fill_the_minutes_with_their_authors_name(hosted_at: HostedAt) -> None:
    with pytest.raises(ExchangeRefusal, match=r"10,?000 characters"):
        hosted_at("minutes").seat("chloe").post_remarks("x\n" * 5000)


def test_refused_or_repeated_posts_do_not_take_the_lock_of_advance(
    hosted_at: HostedAt, monkeypatch: pytest.MonkeyPatch
) -> None:
    hosted = hosted_at("voting")
    monkeypatch.setattr("evote.office.remote.seat.advance_lock", lambda _: pytest.fail("The lock was taken."))
    station = hosted.seat(Exchange.STATION)
    station.post_key({"keys.json": hosted.read("ceremony/keys.json")})
    for refused in (
        lambda: station.post_remarks("Too early."),
        lambda: station.post_key({"keys.json": b"{"}),
    ):
        with pytest.raises(ExchangeRefusal):
            refused()


@pytest.mark.e2e
def test_tie_waits_for_lots_and_keeps_early_remarks(hosted_at: HostedAt) -> None:
    hosted = hosted_at("voting")
    hosted.cast(("together", "renewal"))
    hosted.at(CLOSES)
    hosted.run_until("tie", players=["alice", "bruno"])
    hosted.seat("bruno").post_remarks("Lots were drawn in my presence.")
    status = hosted.exchange.status()
    assert (hosted.exchange.advance(), status.alerts, status.awaited) == ([], (), ())
    hosted.office.draw_by_hand("council", ["renewal", "together"], witnesses=["Ada", "Bea"])
    assert hosted.exchange.advance() == ["count"]
    assert (
        MinutesAct.from_bytes(hosted.read("acts/minutes.json")).remarks
        == "[Bruno Petit] Lots were drawn in my presence."
    )
