# SPDX-License-Identifier: GPL-3.0-or-later
"""The count of a hosted election: the quorum, ties, each trustee's remarks, the end of the log, and destruction."""

from __future__ import annotations

import pytest

from evote import verify_record
from evote.errors import StateError
from evote.office import Exchange, ExchangeRefusal, RemoteDuty
from evote.record import MinutesAct
from support.hosted import CLOSES
from support.hosted_stages import HostedAt
from support.second_verifier import second_report

SIGN_MINUTES = RemoteDuty("sign", "minutes")


def test_quorum_does_not_end_log_and_dissenting_remarks_reach_minutes(hosted_at: HostedAt) -> None:
    hosted = hosted_at("minutes")
    exchange = hosted.exchange
    hosted.play("alice", "bruno", steps=["sign"])
    status = exchange.status()
    assert (status.stage, status.can_end, status.duties["alice"]) == ("minutes", True, (RemoteDuty("end"),))

    hosted.seat("chloe").post_remarks("I object.\n\n[Alice Martin] So do I.")
    hosted.seat(Exchange.STATION).post_remarks("One complaint was received.")
    assert (exchange.status().signers, exchange.status().duties["alice"]) == ((), (SIGN_MINUTES,))
    exchange.end_log()
    assert exchange.advance() == []
    with pytest.raises(ExchangeRefusal, match="final"):
        hosted.seat("chloe").post_remarks("And again.")

    hosted.play("alice", "bruno")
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


def test_destruction_erases_stored_share_and_ends_remarks_once_no_quorum_is_left(hosted_at: HostedAt) -> None:
    hosted = hosted_at("minutes")
    hosted.do("alice", SIGN_MINUTES)
    stored = hosted.seat("alice").read_share()
    hosted.do("alice", RemoteDuty("destroy"))
    assert not any(path.read_bytes() == stored for path in hosted.folder.rglob("*.json"))
    assert hosted.seat("bruno").state()["share_stored"]
    with pytest.raises(ExchangeRefusal, match="does not keep"):
        hosted.seat("alice").store_share(stored)
    hosted.seat("chloe").post_remarks("Two can still sign.")
    assert hosted.exchange.status().awaited == ("bruno", "chloe")

    hosted.do("bruno", SIGN_MINUTES)
    hosted.do("bruno", RemoteDuty("destroy"))
    with pytest.raises(ExchangeRefusal, match="final"):
        hosted.seat("chloe").post_remarks("No quorum could sign these.")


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
