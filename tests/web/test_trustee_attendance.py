# SPDX-License-Identifier: GPL-3.0-or-later
"""What the trustees' API adds for voting codes: the bureau's list, and remarks before the opening.

Spec: RMT-17, RMT-23, ATT-11
"""

from __future__ import annotations

from dataclasses import replace

import pytest

from evote._core.record.attendance import AttendanceLine
from evote._core.record.attendance_list import read_attendance_list
from evote._core.record.signed_acts import Closing, MinutesAct
from evote.office.remote import attendance
from evote.office.remote.refusal import ExchangeRefusal
from evote.storage.election.operations_journal import read_chain
from evote.verify.claims.credential_checks import verify_credentials
from support.hosted import OPENS, HostedElection
from support.hosted_credentials import cast_signed, use_voting_codes
from support.hosted_stages import HostedAt, hosted_at

__all__ = ["hosted_at"]


def export(hosted: HostedElection, participant: str) -> tuple[AttendanceLine, ...]:
    """Fetch the list, which must change no file that another trustee may be verifying."""
    client = hosted.client(participant)
    before = client.get("files").json()
    response = client.post("attendance").raise_for_status()
    assert response.headers["cache-control"] == "no-store"
    assert client.get("files").json() == before
    return read_attendance_list(response.content)


def is_refused(hosted: HostedElection) -> bool:
    return hosted.client("alice").post("attendance").status_code == 409


@pytest.mark.e2e
def test_list_is_given_outside_the_vote_logged_once_and_voids_no_signature(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    hosted = HostedElection.create()
    issuer = use_voting_codes(hosted)
    assert is_refused(hosted.run_until("seal"))
    hosted.run_until("opening").play("bruno")
    election = hosted.office.election
    assert export(hosted, "alice") == export(hosted, "alice")
    verify_credentials(election, None, export(hosted, "station"), issuer.keys)
    hosted.client("alice").post("remarks", json={"text": "Not checked."}).raise_for_status()
    hosted.play("alice")
    assert hosted.stage == "scheduled"

    with monkeypatch.context() as patch:  # the vote opens while the list is being made
        build = attendance.build_unit_trees
        patch.setattr(attendance, "build_unit_trees", lambda context: hosted.at(OPENS) and build(context))
        assert is_refused(hosted)
    cast_signed(hosted, issuer, "1", "2")
    assert is_refused(hosted)
    assert is_refused(hosted.run_until("closing", votes=()))

    hosted.run_until("decryption").play("bruno")
    closing = Closing.from_bytes(hosted.read("record/close.json"))
    assert verify_credentials(election, closing, export(hosted, "alice"), issuer.keys).marks == 2
    hosted.play("alice")
    hosted.play("alice", "bruno", steps=["sign"])
    assert export(hosted, "alice") == export(hosted, "chloe")
    hosted.play("chloe")
    assert hosted.stage == "ended"

    events = [event for event, _ in read_chain(hosted.folder / "record" / "events")]
    actors = [event.actor for event in events if event.operation == "attendance-exported"]
    assert actors == ["alice", "station", "alice", "chloe"]
    assert MinutesAct.from_bytes(hosted.read("record/minutes.json")).remarks == "[Alice Martin] Not checked."
    assert hosted.office.verify().verified


def test_election_without_voting_codes_gives_no_list_and_takes_no_early_remarks(hosted_at: HostedAt) -> None:
    hosted = hosted_at("opening")
    assert is_refused(hosted)
    assert hosted.client("alice").post("remarks", json={"text": "Early."}).status_code == 409


def test_observer_gets_no_list() -> None:
    seat = HostedElection.create().exchange.seat("alice")
    with pytest.raises(ExchangeRefusal) as refusal:
        replace(seat, participant=replace(seat.participant, role="observer")).export_attendance()
    assert refusal.value.kind == "forbidden"
