# SPDX-License-Identifier: GPL-3.0-or-later
"""With nobody online a hosted vote opens and stops on time, and a change since the seal is noticed (RMT-15, RMT-16)."""

from __future__ import annotations

import json
from pathlib import Path

import pytest

from evote import BallotBox, Choice, KeyPolicy, encrypt_ballot, software
from evote._core.record.signed_acts import Opening
from evote.errors import NotOpen, ParameterError, StateError
from evote.manifest import Timetable
from evote.office.remote.snapshot import RemoteDuty
from evote.office.remote.status import Alert
from support.hosted import CLOSES, GRACE_ENDS, OPENS, START, HostedElection, hosted_draft
from support.hosted_real import real_election
from support.hosted_stages import HostedAt

HOUR, DAY = 3600, 24 * 3600


def alerts(hosted: HostedElection) -> list[str]:
    found: tuple[Alert, ...] = hosted.exchange.status().alerts
    return [alert.kind for alert in found]


def test_vote_opens_at_sealed_hour_and_closes_at_closing_time(hosted_at: HostedAt) -> None:
    hosted = hosted_at("scheduled")
    assert hosted.at(OPENS - 1) == ["compare"]
    assert hosted.at(OPENS) == ["open", "finish-opening"]
    opening = Opening.from_bytes(hosted.read("record/open.json"))
    assert (opening.time, opening.early) == (OPENS, False)
    assert hosted.at(CLOSES - 1) == ["compare"]
    assert hosted.at(CLOSES) == ["propose-closing"]
    with pytest.raises(NotOpen):
        hosted.cast()


@pytest.mark.parametrize("finishes", [False, True])
def test_connected_voter_delays_closing_until_done_or_grace_ends(hosted_at: HostedAt, finishes: bool) -> None:
    hosted = hosted_at("voting")
    with BallotBox.open(hosted.folder, clock=hosted.clock) as box:
        slot = box.slot("1", "council")
        hosted.at(GRACE_ENDS - 1)
        assert hosted.stage == "voting"
        if finishes:
            box.cast("1", encrypt_ballot(box.public, slot, Choice.list("renewal")).to_bytes())
    assert hosted.at(GRACE_ENDS - finishes) == ["propose-closing"]


def test_signed_extension_moves_closing_and_unsigned_amendment_is_withdrawn(hosted_at: HostedAt) -> None:
    hosted = hosted_at("voting")
    hosted.office.extend_vote(CLOSES + HOUR, reason="An outage.")
    assert hosted.exchange.status().duties["chloe"] == (RemoteDuty("sign", "amend-1"),)
    hosted.play("alice", "bruno")
    hosted.office.extend_vote(CLOSES + 2 * HOUR, reason="Nobody signs this.")
    assert hosted.at(CLOSES + HOUR - 1) == ["compare"]
    assert hosted.at(CLOSES + HOUR) == ["withdraw-amendment", "propose-closing"]


def test_hold_keeps_vote_closed_and_is_shown_to_trustees(hosted_at: HostedAt) -> None:
    hosted = hosted_at("scheduled")
    hosted.exchange.hold(True)
    hosted.at(OPENS + 60)
    assert (hosted.stage, hosted.seat("bruno").state()["hold"]) == ("scheduled", True)
    hosted.exchange.hold(False)
    assert "open" in hosted.exchange.advance()
    for too_late in (hosted.exchange.hold, hosted.exchange.unfreeze, hosted.exchange.submit):
        with pytest.raises(StateError):
            too_late()


@pytest.mark.parametrize("stage", ["seal", "opening"])
def test_unsigned_act_raises_alert_at_the_opening_hour(hosted_at: HostedAt, stage: str) -> None:
    hosted = hosted_at(stage)
    hosted.at(OPENS - 1)
    assert alerts(hosted) == []
    hosted.at(OPENS)
    assert (hosted.stage, alerts(hosted)) == (stage, ["late"])


def test_submitted_draft_lists_and_roll_are_frozen_until_unfrozen(hosted_at: HostedAt) -> None:
    hosted = hosted_at("seal")
    office, roll = hosted.office, [{"voter_id": "9", "name": "Late"}]
    for change in (
        lambda: office.revise(office.draft.replace(title="Other")),
        lambda: office.import_roll(roll),
        lambda: office.declare_no_candidates("council"),
    ):
        with pytest.raises(StateError) as refused:
            change()
        assert refused.value.check == "RMT-15"
    assert hosted.exchange.status().frozen

    hosted.exchange.unfreeze()
    office.import_roll(roll)
    assert hosted.exchange.advance() == []
    assert (hosted.stage, hosted.exchange.status().frozen) == ("ready", False)
    assert not (hosted.folder / "acts/seal.json").exists()


def test_submit_refuses_draft_that_fails_check_list_but_needs_no_key() -> None:
    hosted = HostedElection.create(draft=hosted_draft(mode="REAL", parameters="evote-3072"), now=CLOSES)
    with pytest.raises((StateError, ParameterError)):
        hosted.exchange.submit()
    assert not hosted.exchange.status().frozen

    hosted = HostedElection.create()
    hosted.exchange.submit()
    assert (hosted.exchange.advance(), hosted.stage, hosted.exchange.status().frozen) == (
        [],
        "preparation",
        True,
    )


def edit_title_by_hand(folder: Path) -> bytes:
    before = (folder / "manifest.json").read_bytes()
    (folder / "manifest.json").write_text(json.dumps(json.loads(before) | {"title": "Edited"}))
    return before


def test_draft_edited_after_submission_is_not_proposed(hosted_at: HostedAt) -> None:
    hosted = hosted_at("ready")
    hosted.exchange.submit()
    edit_title_by_hand(hosted.folder)
    assert hosted.exchange.advance() == []
    assert [alert.check for alert in hosted.exchange.status().alerts] == ["RMT-15"]


@pytest.mark.parametrize("damaged", [False, True])
def test_edit_after_sealing_raises_alert_within_an_hour(hosted_at: HostedAt, damaged: bool) -> None:
    hosted = hosted_at("scheduled")
    before = edit_title_by_hand(hosted.folder)
    if damaged:
        (hosted.folder / "manifest.json").write_text("{")
    hosted.at(START + HOUR)
    assert alerts(hosted) == ["draft"]
    assert "diffère" in hosted.seat("alice").state("fr")["alerts"][0]

    (hosted.folder / "manifest.json").write_bytes(before)
    hosted.at(START + HOUR + 60)
    assert alerts(hosted) == []


@pytest.mark.e2e
def test_upgrade_raises_alert_and_vote_opens_once_trustees_accept_it(
    hosted_at: HostedAt, monkeypatch: pytest.MonkeyPatch
) -> None:
    hosted = hosted_at("scheduled")
    monkeypatch.setattr(software, "software_digest", lambda: bytes(32))
    hosted.at(START + HOUR)
    assert alerts(hosted) == ["software"]
    hosted.at(OPENS)
    assert (hosted.stage, alerts(hosted)) == ("scheduled", ["software", "failure"])

    hosted.office.accept_software(reason="A security update.")
    hosted.play("alice", "bruno", steps=["sign"])
    assert (hosted.stage, alerts(hosted)) == ("voting", [])


def test_unfrozen_election_does_not_open_and_resealing_needs_new_signatures(hosted_at: HostedAt) -> None:
    hosted = hosted_at("scheduled")
    exchange, office, former = hosted.exchange, hosted.office, hosted.office.election.id
    exchange.unfreeze()
    assert (hosted.at(OPENS), hosted.stage, alerts(hosted)) == ([], "ready", ["late"])

    office.revise(office.draft.replace(timetable=Timetable.make(opens=OPENS + 60, closes=CLOSES)))
    with pytest.raises(StateError, match="say why"):
        exchange.submit()
    exchange.submit("The hours were wrong.")
    hosted.run_until("opening", players=["alice", "bruno"])
    assert (office.election.seal.supersedes, office.election.seal.reason) == (
        (former,),
        "The hours were wrong.",
    )
    assert (hosted.at(OPENS + 60), exchange.status().signers) == ([], ())


def test_unchanged_election_keeps_its_seal_and_signed_opening_when_submitted_again(
    hosted_at: HostedAt,
) -> None:
    hosted = hosted_at("scheduled")
    former = hosted.office.election.id
    hosted.exchange.unfreeze()
    hosted.exchange.submit()
    hosted.at(OPENS)
    assert (hosted.stage, hosted.office.election.id) == ("voting", former)


def test_share_check_is_due_in_last_two_days_until_posted(hosted_at: HostedAt) -> None:
    hosted = hosted_at("scheduled")
    hosted.at(OPENS - 2 * DAY - 1)
    assert hosted.exchange.status().awaited == ()
    hosted.at(OPENS - 2 * DAY)
    hosted.play("bruno")
    status = hosted.exchange.status()
    assert (status.awaited, status.duties["alice"]) == (("alice", "chloe"), (RemoteDuty("check"),))


def test_election_sealed_by_commands_is_frozen_and_advanced(hosted_at: HostedAt) -> None:
    hosted = hosted_at("scheduled")
    for name in ("exchange/state.json", "frozen"):
        (hosted.folder / "private" / name).unlink()
    assert hosted.exchange.status().frozen
    assert hosted.at(OPENS) == ["adopt", "freeze", "open", "finish-opening", "compare"]


@pytest.mark.e2e
def test_real_vote_opens_and_stops_on_time_after_an_extension(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    hosted = real_election(tmp_path, KeyPolicy.server_held("The voting server"), monkeypatch)
    hosted.run_until("scheduled")
    assert (hosted.at(OPENS - 1), hosted.at(OPENS)) == (["compare"], ["open", "finish-opening"])
    hosted.office.extend_vote(CLOSES + HOUR, reason="An outage.")
    assert hosted.exchange.advance() == ["server-sign", "amend"]
    assert hosted.at(CLOSES + HOUR - 1) == ["compare"]
    assert hosted.at(CLOSES + HOUR)[0] == "propose-closing"
    assert hosted.stage == "ended"  # with no ballot, and so nothing to decrypt
