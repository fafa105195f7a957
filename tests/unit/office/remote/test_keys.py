# SPDX-License-Identifier: GPL-3.0-or-later
"""A hosted election's key: the meeting and its relay, stored shares, a key from the laptop, and its single use."""

from __future__ import annotations

from collections.abc import Callable
from pathlib import Path

import pytest

from evote import KeyPolicy
from evote._core.record.key_share import KeyShareFile
from evote.errors import ParameterError, StateError
from evote.keys.dkg.participant import DkgParticipant
from evote.keys.dkg.session_parameters import Invitation
from evote.office import Exchange
from evote.office.remote.refusal import ExchangeRefusal
from evote.office.remote.snapshot import RemoteDuty
from support.hosted import OPENS, TRUSTEES, HostedElection, hosted_draft
from support.hosted_stages import HostedAt
from support.seeding import seed_secrets


def refusal(call: Callable[..., object], *arguments: object) -> tuple[str, str]:
    with pytest.raises(ExchangeRefusal) as refused:
        call(*arguments)
    return refused.value.kind, refused.value.check


class Meeting:
    """An open online meeting of three, in which tests post message by message."""

    def __init__(self) -> None:
        self.hosted = HostedElection.create()
        self.hosted.exchange.open_key_meeting()
        self.attempt = self.hosted.exchange.status().attempt
        self.seats = [self.hosted.seat(trustee) for trustee in TRUSTEES]
        invitation = Invitation.from_bytes(self.seats[0].invitation())
        self.parties = [DkgParticipant(invitation, index) for index in (1, 2, 3)]

    def post(self, round_name: str, sender: int, message: bytes = b"") -> None:
        self.seats[sender - 1].post_message(
            self.attempt, round_name, sender, message or self.parties[sender - 1].message
        )

    def first_round(self) -> None:
        messages = [party.message for party in self.parties]
        for sender, party in enumerate(self.parties, 1):
            self.post("1", sender)
            party.receive(messages)


def test_relay_enforces_order_signatures_and_one_message_per_place() -> None:
    meeting = Meeting()
    assert refusal(meeting.post, "commit", 1, bytes(32)) == ("conflict", "RMT-3")
    assert refusal(meeting.post, "1", 1, meeting.parties[1].message) == ("invalid", "DKG-1")
    assert refusal(meeting.seats[0].post_message, meeting.attempt, "1", 2, b"x") == ("forbidden", "RMT-19")
    assert refusal(meeting.post, "1", 1, bytes(5 << 20))[0] == "too-large"
    meeting.post("1", 2)
    assert meeting.hosted.exchange.status().awaited == ("alice", "chloe")
    meeting.first_round()  # which repeats that message
    assert refusal(meeting.post, "1", 1, b"another") == ("conflict", "RMT-4")

    for round_name, too_early in (("commit", "reveal"), ("reveal", "2")):
        assert refusal(meeting.post, round_name, 1, bytes(31)) == ("invalid", "DKG-1")
        for sender in (1, 2, 3):
            assert refusal(meeting.post, too_early, 1, bytes(32)) == ("conflict", "RMT-3")
            meeting.post(round_name, sender, bytes([sender]) * 32)
    assert refusal(meeting.post, "2", 1, meeting.parties[1].message) == ("invalid", "DKG-1")
    meeting.post("2", 1)
    assert meeting.seats[2].senders(meeting.attempt, "2") == ([1], False)
    meeting.post("0", 3, meeting.parties[2].opening())
    assert meeting.seats[1].senders(meeting.attempt, "2") == ([1], True)


def test_only_chair_restarts_and_former_attempt_is_gone() -> None:
    meeting = Meeting()
    meeting.post("1", 1)
    assert refusal(meeting.seats[1].restart_attempt) == ("forbidden", "RMT-19")
    meeting.seats[0].restart_attempt()
    assert refusal(meeting.post, "1", 2) == ("replaced", "RMT-4")
    assert meeting.hosted.exchange.status().awaited == tuple(TRUSTEES)

    meeting.hosted.exchange.cancel_key_meeting()
    assert refusal(meeting.seats[0].restart_attempt) == ("conflict", "RMT-18")
    assert meeting.hosted.stage == "preparation"


def test_meeting_needs_three_participants_and_notices_changed_trustees() -> None:
    hosted = HostedElection.create(
        draft=hosted_draft(KeyPolicy.of({"alice": "Alice", "bruno": "Bruno"}, threshold=2))
    )
    with pytest.raises(ParameterError, match="three to nine"):
        hosted.exchange.open_key_meeting()
    hosted.exchange.open_key_meeting(observers=["Olga"])
    observer = hosted.seat("observer-1")
    assert (observer.participant.name, observer.state()["duties"]) == ("Olga", [{"step": "join", "act": ""}])
    assert refusal(observer.files)[0] == "forbidden"
    hosted.office.revise(hosted_draft())
    assert [alert.kind for alert in hosted.exchange.status().alerts] == ["meeting"]


@pytest.mark.e2e
def test_new_key_is_kept_only_once_all_have_signed_and_election_is_sealed_again(
    hosted_at: HostedAt, monkeypatch: pytest.MonkeyPatch
) -> None:
    hosted = hosted_at("scheduled")
    former, alice = hosted.office.election, hosted.seat("alice")
    former_share = alice.read_share()
    seed_secrets("hosted meeting", monkeypatch.setattr)
    hosted.exchange.open_key_meeting()

    def check_nothing_has_changed() -> None:
        assert (hosted.at(OPENS), hosted.stage) == ([], "key")
        assert alice.read_share() == former_share

    hosted.join(before_signing=check_nothing_has_changed)
    assert hosted.exchange.advance() == ["keep-key"]
    assert alice.read_share() == hosted.share_file("alice").read_bytes() != former_share
    assert alice.read_share(former.keys.digest().hex()) == former_share
    status = hosted.exchange.status()
    assert (status.stage, status.frozen, status.duties["alice"]) == ("drill", True, (RemoteDuty("drill"),))


@pytest.mark.e2e
def test_lost_code_is_remedied_by_new_key_and_former_shares_are_erased(hosted_at: HostedAt) -> None:
    hosted = hosted_at("scheduled")
    former = hosted.office.election
    hosted.deal_on_laptop()
    hosted.run_until("voting")
    seal = hosted.office.election.seal
    assert (seal.supersedes, seal.reason) == (
        (former.id,),
        "Une nouvelle clé a été créée avant l’ouverture du scrutin.",
    )
    assert refusal(hosted.seat("alice").read_share, former.keys.digest().hex()) == ("absent", "RMT-7")
    with pytest.raises(StateError):
        hosted.exchange.open_key_meeting()


def test_destruction_of_replaced_share_does_not_erase_the_new_one(hosted_at: HostedAt) -> None:
    hosted = hosted_at("scheduled")
    statement, alice = hosted.destruction_statement("alice"), hosted.seat("alice")
    assert refusal(alice.post_file, "destroyed.json", statement) == ("conflict", "KEY-12")
    hosted.deal_on_laptop()
    assert refusal(alice.post_file, "destroyed.json", statement) == ("conflict", "KEY-12")
    assert alice.read_share() == hosted.share_file("alice").read_bytes()
    assert hosted.exchange.status().duties["alice"] == (RemoteDuty("drill"),)


def test_new_key_for_election_sealed_by_commands_leads_to_new_seal(hosted_at: HostedAt) -> None:
    hosted = hosted_at("scheduled")
    (hosted.folder / "private/exchange/state.json").unlink()
    hosted.deal_on_laptop()
    assert (hosted.stage, hosted.exchange.status().frozen) == ("drill", True)


def test_stored_share_cannot_be_replaced_or_stored_for_another(hosted_at: HostedAt) -> None:
    hosted = hosted_at("drill")
    alice = hosted.seat("alice")
    file = KeyShareFile.from_bytes(stored := alice.read_share())
    alice.store_share(stored)
    spoiled = file.replace(sealed=file.sealed.replace(salt=bytes(16)))
    assert refusal(alice.store_share, spoiled.to_bytes()) == ("conflict", "RMT-7")
    foreign = file.replace(header=file.header.replace(keys=bytes(32)))
    assert refusal(alice.store_share, foreign.to_bytes()) == ("invalid", "KEY-8")
    assert refusal(hosted.seat("bruno").store_share, stored) == ("forbidden", "RMT-19")
    assert alice.read_share() == stored


def test_server_keeps_no_share_if_bureau_declines(hosted_at: HostedAt) -> None:
    hosted = hosted_at("drill")
    hosted.exchange.open_key_meeting(store_shares=False)
    file = KeyShareFile.from_bytes(hosted.share_file("alice").read_bytes())
    new = file.replace(header=file.header.replace(keys=bytes(32)))
    assert refusal(hosted.seat("alice").store_share, new.to_bytes()) == ("conflict", "RMT-7")


def test_station_key_needs_meeting_and_must_fit_draft(hosted_at: HostedAt) -> None:
    key = {"keys.json": hosted_at("drill").read("ceremony/keys.json")}
    hosted = hosted_at("preparation")
    station = hosted.seat(Exchange.STATION)
    assert refusal(station.post_key, key) == ("conflict", "RMT-18")
    hosted.exchange.open_key_meeting(on_laptop=True)
    assert refusal(hosted.seat("alice").post_key, key) == ("forbidden", "RMT-19")
    assert refusal(station.post_key, {**key, "../private/log.key": b""}) == ("invalid", "EXC-5")
    hosted.office.revise(hosted_draft(KeyPolicy.of(TRUSTEES, threshold=3)))
    assert refusal(station.post_key, key)[0] == "invalid"

    hosted.office.revise(hosted_draft())
    for _ in range(2):
        station.post_key(key)
    assert hosted.stage == "drill"


@pytest.mark.parametrize("stage", ["preparation", "ready", "scheduled"])
def test_key_of_opened_election_is_refused(hosted_at: HostedAt, stage: str) -> None:
    opened, hosted = hosted_at("voting"), hosted_at(stage)
    (entry,) = (path for path in Path(opened.root / "used-keys").iterdir() if not path.suffix)
    entry.write_text("the id of another election")
    exchange = Exchange(hosted.folder, clock=lambda: OPENS, used_keys=opened.root / "used-keys")
    if stage == "preparation":
        exchange.open_key_meeting(on_laptop=True)
        key = {"keys.json": opened.read("ceremony/keys.json")}
        assert refusal(exchange.seat(Exchange.STATION).post_key, key) == ("conflict", "RMT-22")
        return
    if stage == "ready":
        exchange.submit()
    exchange.advance()
    status = exchange.status()
    assert [alert.check for alert in status.alerts] == ["RMT-22"]
    assert (status.stage, status.act) == (("seal", "") if stage == "ready" else ("scheduled", "open"))


@pytest.mark.e2e
def test_late_upload_from_earlier_attempt_does_not_erase_proven_share(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    seed_secrets("hosted meeting", monkeypatch.setattr)
    hosted = HostedElection.create()
    hosted.exchange.open_key_meeting()
    hosted.join()
    alice = hosted.seat("alice")
    earlier = alice.read_share()
    alice.restart_attempt()
    hosted.join()
    assert refusal(alice.store_share, earlier) == ("conflict", "RMT-7")
    hosted.exchange.advance()
    assert (
        KeyShareFile.from_bytes(alice.read_share()).header.keys
        != KeyShareFile.from_bytes(earlier).header.keys
    )
