# SPDX-License-Identifier: GPL-3.0-or-later
"""BBD-16, BBD-17: a vote's whole life on a board that has taken it over from a folder, in dicts and in SQLite."""

# ruff: noqa: F811 - an imported fixture is named as an argument
from __future__ import annotations

from collections.abc import Callable

import pytest

from evote import Board, KeyPolicy, SqlBoard, tally
from evote._core.record.key_share import KeyShareSecret
from evote._core.record.signed_acts import MinutesAct
from evote.board.api import context_of
from evote.board.state import StoredState
from evote.board.tables import STATE
from evote.box import Phase
from evote.errors import CouldNotCheck, EncodingError, NotOpen, ParameterError, StateError
from evote.office.remote.host_key import HostKey
from evote.office.remote.snapshot import RemoteDuty
from evote.storage import read_files
from evote.storage.election.packed_record import open_if_packed
from evote.web._board.box import BoardBox
from evote.web._board.exchange import BoardExchange
from evote.web._board.handover import first_rows
from evote.web._board.record_box import RecordBox
from evote.web._board.results import open_archive
from support.gaps import as_if_real  # noqa: F401 - a fixture
from support.hosted import CLOSES, GRACE_ENDS, OPENS, START, HostedElection, hosted_draft
from support.hosted_board import HostedBoard, prepared
from support.served_board import refusal, serve_board  # noqa: F401 - a fixture

SERVER_HELD = KeyPolicy.server_held("The club")
LATER = CLOSES + 3600
in_both = pytest.mark.parametrize("hand_over", ["dicts", "sqlite"], indirect=True)


def in_folder(policy: KeyPolicy | None = None, **fields) -> HostedElection:
    return prepared(HostedElection.create(draft=hosted_draft(policy, **fields)))


@pytest.fixture
def hand_over(request, serve_board, time_machine, tmp_path) -> Callable[..., HostedBoard]:
    url = f"sqlite:///{tmp_path}/votes.db" if getattr(request, "param", "") == "sqlite" else ""
    return lambda hosted=None: HostedBoard(hosted or in_folder(), time_machine, url)


def refused(call: Callable, *arguments, **named) -> str:
    with pytest.raises(StateError) as caught:
        call(*arguments, **named)
    return caught.value.check


def minutes_remarks(vote: HostedBoard) -> list[str]:
    return MinutesAct.from_bytes(vote.board.record["minutes.json"]).remarks.splitlines()


# The handover


@in_both
def test_links_shares_and_choices_outlast_the_handover(hand_over, tmp_path) -> None:
    hosted = HostedElection.create()
    hosted.deal_on_laptop(own_copy=True)
    hosted.token("alice")
    prepared(hosted).exchange.hold()
    hosted.exchange.set_remarks("A first thought.")
    before = hosted.seat("alice").state()
    vote = hand_over(hosted)
    state = vote.seat("alice").state()
    assert state.keys() == before.keys()
    assert (state["hold"], state["stores_shares"], state["share_stored"]) == (True, True, True)
    assert state["duties"] == [{"step": "sign", "act": "seal"}]
    assert vote.seat("alice").read_share() == hosted.seat("alice").read_share()
    assert vote.organiser.uses_own_copy()
    assert BoardExchange(vote.board, "Asia/Tokyo").seat("alice").state()["zone"] == "Asia/Tokyo"

    vote.run_until("scheduled")
    assert (vote.at(OPENS), vote.stage, vote.organiser.is_opening_held()) == ("opening", "scheduled", True)
    vote.organiser.hold(held=False)
    vote.run_until("decryption")
    assert refused(vote.organiser.hold) == "RMT-15"
    vote.remark("alice", "Mine.")
    vote.organiser.set_remarks("A second thought.")
    vote.run_until("minutes")
    vote.organiser.set_remarks("A second thought.")
    assert refused(vote.organiser.set_remarks, "A third.") == "MIN-2"
    assert vote.organiser.ended_at() == 0
    vote.clock.now = LATER
    vote.run_until("ended").verified(tmp_path / "record")
    assert minutes_remarks(vote) == ["[Organisateur] A second thought.", "[Alice Martin] Mine."]
    assert vote.organiser.ended_at() == LATER

    vote.play("alice", steps=["destroy"])
    assert vote.rows("share-file/") == ["share-file/bruno", "share-file/chloe"]
    assert refusal(vote.client("alice").put("share", content=hosted.seat("alice").read_share())) == (
        409,
        "RMT-7",
    )


def test_station_posts_for_every_trustee_and_an_observer_only_watches(hand_over) -> None:
    hosted = HostedElection.create()
    hosted.exchange.open_key_meeting(observers=["Olga"])
    hosted.run_until("ready", online=True)
    links = {name: hosted.token(name) for name in ("observer-1", "station")}
    vote = hand_over(hosted)
    assert {name: BoardExchange(vote.board).identify(token) for name, token in links.items()} == {
        name: name for name in links
    }
    assert vote.seat("observer-1").state()["you"]["name"] == "Olga"
    assert refusal(vote.client("observer-1").get("files")) == (403, "RMT-19")
    vote.run_until("ended")
    statement = "inbox/bruno/destroyed.json"
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(type(vote.office), "election", vote.board.election)
        data = vote.destruction_statement("bruno")
    assert vote.client("alice").put(statement, content=data).status_code == 403
    assert vote.client("station").put(statement, content=data).status_code == 204
    assert vote.organiser.status().duties["bruno"] == ()


def test_stations_remarks_bear_no_name(hand_over) -> None:
    vote = hand_over().run_until("decryption")
    vote.remark("station", "All went well.")
    assert vote.organiser.status().remarks == {"station": "All went well."}
    assert minutes_remarks(vote.run_until("ended")) == ["All went well."]


def test_revoked_link_stops_working(hand_over) -> None:
    vote = hand_over()
    link = vote.client("alice")
    vote.organiser.revoke_token("alice")
    assert refusal(link.get("state")) == (401, "RMT-19")
    assert not vote.organiser.status().participants[0].has_token
    with pytest.raises(ParameterError):
        vote.organiser.issue_token("nobody")


def test_stored_share_is_never_replaced(hand_over) -> None:
    vote = hand_over()
    own = vote.seat("alice").read_share()
    vote.seat("alice").store_share(own)
    other = vote._keep_share(
        vote.secret.election.keys, "alice", KeyShareSecret.make(key_share=b"1", signing_seed=bytes(32))
    )
    assert refusal(vote.client("alice").put("share", content=other)) == (409, "RMT-7")
    assert refusal(vote.client("bruno").put("share", content=own)) == (403, "RMT-19")


# Status


def test_opening_that_nobody_signs_is_late_unless_it_is_held(hand_over) -> None:
    vote = hand_over()
    assert (vote.alerts(), vote.organiser.status().awaited) == ([], ("alice", "bruno", "chloe"))
    vote.at(OPENS)
    assert vote.alerts() == ["late"]
    vote.organiser.hold()
    assert vote.alerts() == []


def test_failed_pass_is_an_alert_in_every_process(hand_over) -> None:
    vote = hand_over().run_until("scheduled")
    assert refused(vote.at, CLOSES) == "ACT-2"
    assert [(alert.kind, alert.check) for alert in vote.organiser.status().alerts] == [("failure", "ACT-2")]
    vote.at(OPENS)
    assert vote.alerts() == []


def test_trustees_check_their_shares_before_the_opening(hand_over) -> None:
    vote = hand_over().run_until("scheduled")
    vote.at(OPENS - 3600)
    vote.play("alice")
    assert vote.organiser.status().awaited == ("bruno", "chloe")
    assert vote.organiser.status().duties["bruno"] == (RemoteDuty("check"),)


def test_occasion_changes_with_the_act_and_not_with_its_signatures(hand_over) -> None:
    vote = hand_over()
    seal = vote.organiser.occasion()
    vote.play("alice")
    assert vote.organiser.occasion() == seal
    vote.play("bruno")
    assert vote.organiser.occasion() not in ("", seal)


def test_checking_period_counts_from_when_the_closing_took_effect(hand_over, tmp_path) -> None:
    vote = hand_over(in_folder(checking_minutes=30)).run_until("closing")
    vote.clock.now = LATER
    assert vote.run_until("decryption").organiser.status().checking_until == LATER + 1800
    vote.run_until("ended").verified(tmp_path / "record")
    assert vote.organiser.status().checking_until == 0


@in_both
def test_tie_shows_in_another_process_and_is_drawn_there(hand_over, tmp_path, monkeypatch) -> None:
    vote = hand_over().run_until("tie", votes=["together", "renewal"])
    with monkeypatch.context() as patch:
        patch.delattr("evote.board.count.open_sum")
        (tie,) = vote.organiser.open_ties()
        status = vote.organiser.status()
        assert (status.ties, status.awaited, status.can_cancel) == (("council",), (), False)
        assert vote.at(LATER) == "lots"
    with pytest.raises(ParameterError) as caught:
        vote.organiser.draw_by_hand("council", ["together"], witnesses=["Ann"])
    assert caught.value.argument == "order"
    vote.organiser.draw_by_hand("council", tie.items, witnesses=["Ann"])
    assert vote.stage == "minutes"
    assert refused(vote.organiser.draw_by_hand, "council", tie.items, witnesses=["Ann"]) == "LOT-6"
    vote.run_until("ended").verified(tmp_path / "record")


# Amendments


@pytest.mark.parametrize("stage", ["opening", "scheduled", "voting", "closing", "decryption"])
@in_both
def test_quorum_cancels_at_any_stage_before_the_decryption(hand_over, stage, tmp_path) -> None:
    vote = hand_over().run_until(stage)
    if stage == "voting":
        vote.cast()
    assert vote.organiser.status().can_cancel
    act = vote.organiser.cancel_vote(reason="Wrong roll")
    vote.play("alice")
    status = vote.organiser.status()
    assert (status.stage, status.act, status.signers, status.duties["alice"]) == (
        stage,
        "amend-1",
        ("alice",),
        (),
    )
    assert vote.organiser.cancel_vote(reason="Wrong roll").signed_bytes() == act.signed_bytes()
    vote.play("bruno")
    assert (vote.stage, vote.at(LATER)) == ("cancelled", "ended")
    assert vote.organiser.ended_at() >= act.time
    assert [row for prefix in ("waiting/", "seen/", "published") for row in vote.rows(prefix)] == []
    assert [name for name in vote.board.public if name.startswith("acts/")] == []
    assert vote.verified(tmp_path / "record").cancelled == "Wrong roll"
    with pytest.raises(NotOpen) as caught:
        vote.cast(first=4)
    assert caught.value.check == "CAN-4"
    assert refused(vote.organiser.cancel_vote, reason="Again") == "CAN-4"
    assert vote.play("chloe", steps=["destroy"])


def test_cancelled_vote_is_served_with_or_without_its_secret(hand_over, tmp_path) -> None:
    vote = hand_over().run_until("voting")
    vote.organiser.cancel_vote(reason="Wrong roll")
    vote.play("alice", "bruno")
    assert BoardBox(vote.board).phase == RecordBox(vote.board.public).phase == Phase.CANCELLED
    assert RecordBox(vote.board.public).public.cancellation
    with open_archive(vote.board.public) as archive:
        (tmp_path / "record.tar").write_bytes(archive.read())
    assert read_files(open_if_packed(tmp_path / "record.tar")) == dict(vote.board.record.items())


def test_cancellation_needs_a_seal_and_no_decryption(hand_over) -> None:
    vote = hand_over()
    assert refused(vote.organiser.cancel_vote, reason="Early") == "ACT-7"
    vote.run_until("decryption").play("alice")
    assert not vote.organiser.status().can_cancel
    assert refused(vote.organiser.cancel_vote, reason="Late") == "CAN-4"


@pytest.mark.parametrize("language", ["en", "fr"])
def test_cancellation_lapses_when_the_others_count(hand_over, language, tmp_path) -> None:
    vote = hand_over(in_folder(languages=[language])).run_until("voting")
    vote.organiser.cancel_vote(reason="Doubts")
    vote.play("chloe")
    vote.cast()
    vote.at(GRACE_ENDS)
    for duty in (RemoteDuty("sign", "close"), RemoteDuty("decrypt")):
        for trustee in ("alice", "bruno"):
            vote.do(trustee, duty)
        vote.at(GRACE_ENDS)
    assert (vote.stage, vote.alerts()) == ("minutes", ["lapsed"])
    assert vote.play("chloe")  # her tool finds its line in the minutes (RMT-24)
    vote.run_until("ended").verified(tmp_path / "record")
    vote.at(GRACE_ENDS + 86_400)
    assert vote.alerts() == []


def test_signed_decision_must_be_withdrawn_before_another(hand_over, tmp_path) -> None:
    vote = hand_over().run_until("voting")
    assert refused(vote.organiser.withdraw_decision) == "ACT-8"
    vote.organiser.extend_vote(LATER + 60, reason="Outage")
    first = vote.organiser.extend_vote(LATER, reason="Outage")
    assert refused(vote.organiser.cancel_vote, reason="Worse") == "ACT-7"
    vote.play("chloe")
    assert refused(vote.organiser.extend_vote, LATER + 60, reason="Outage") == "ACT-7"
    vote.organiser.withdraw_decision()
    assert vote.organiser.extend_vote(LATER, reason="Outage").signed_bytes() != first.signed_bytes()
    vote.play("alice", "bruno")
    assert vote.board.election.timetable.closes == LATER
    assert vote.run_until("minutes").play("chloe")
    vote.run_until("ended").verified(tmp_path / "record")


def test_vote_is_extended_before_it_opens(hand_over, tmp_path) -> None:
    vote = hand_over().run_until("scheduled")
    vote.organiser.extend_vote(LATER, reason="A holiday")
    vote.play("alice", "bruno")
    assert vote.at(CLOSES) == "voters"
    vote.run_until("ended").verified(tmp_path / "record")


def test_extension_that_release_0_6_proposed_takes_effect(hand_over) -> None:
    vote = hand_over().run_until("voting")
    vote.organiser.extend_vote(LATER, reason="Outage")
    tables = context_of(vote.board).tables
    state = tables.state()
    fields = {name: getattr(state, name) for name in StoredState.model_fields}
    stored = StoredState.make(**fields | {"version": 1, "pending": state.amending, "amending": None})
    tables.write(private={STATE: stored.to_bytes()})
    context_of(vote.board).memory.clear()
    vote.play("alice", "bruno")
    assert vote.board.election.timetable.closes == LATER


@pytest.mark.parametrize("stage", ["closing", "decryption"])
def test_abandoned_vote_can_still_be_counted(hand_over, stage, tmp_path) -> None:
    vote = hand_over().run_until("voting")
    assert refused(vote.organiser.abandon_vote, reason="Early") == "CAN-5"
    assert vote.run_until(stage).organiser.status().can_abandon
    event = vote.organiser.abandon_vote(reason="No quorum")
    assert vote.organiser.abandon_vote(reason="Again") == event
    assert (vote.organiser.abandonment(), vote.organiser.ended_at()) == ("No quorum", event.time)
    assert (vote.seat("alice").state()["abandoned"], vote.stage) == ("No quorum", stage)
    assert vote.verified(tmp_path / "abandoned", until="open").abandoned == "No quorum"
    vote.run_until("minutes")
    assert (vote.organiser.abandonment(), vote.organiser.ended_at()) == ("", 0)
    vote.run_until("ended").verified(tmp_path / "record")


# A server-held key


@in_both
def test_server_held_vote_runs_by_itself_and_deletes_its_share(hand_over, tmp_path) -> None:
    vote = hand_over(in_folder(SERVER_HELD))
    assert (vote.at(START), vote.organiser.status().participants) == ("opening", ())
    vote.at(OPENS)
    vote.cast()
    vote.organiser.extend_vote(LATER, reason="Outage")
    assert vote.board.election.timetable.closes == LATER
    assert vote.rows("server-share")
    assert vote.at(LATER + 3600) == "ended"
    assert not vote.rows("server-share")
    vote.verified(tmp_path / "record")
    assert tally.read_result(vote.reopened().record).votes["council"]["together"] == 2


def test_server_held_vote_without_ballots_ends(hand_over, tmp_path) -> None:
    vote = hand_over(in_folder(SERVER_HELD))
    vote.at(OPENS)
    assert vote.at(LATER) == "ended"
    vote.verified(tmp_path / "record")


def test_server_verifies_before_it_signs(hand_over) -> None:
    vote = hand_over(in_folder(SERVER_HELD))
    vote._tables["public"]["acts/proposed/drill.json"] = b"{}"
    with pytest.raises(EncodingError):
        vote.at(START)
    assert not vote.board.record


def test_only_a_handover_gives_a_board_a_server_held_key(tmp_path) -> None:
    hosted = in_folder(SERVER_HELD)
    secret = hosted.office.propose_secret()
    for begin in (
        lambda: Board(secret, public={}, private={}),
        lambda: SqlBoard.create(secret, f"sqlite:///{tmp_path}/votes.db"),
    ):
        with pytest.raises(ParameterError) as caught:
            begin()
        assert caught.value.check == "BBD-7"
    assert b"key_share" not in b"".join(first_rows(hosted.exchange, secret, HostKey.of())[1].values())


def test_extension_that_the_server_cannot_sign_is_withdrawn(hand_over, monkeypatch) -> None:
    vote = hand_over(in_folder(SERVER_HELD))
    vote.at(OPENS)

    def fail(*_: object) -> None:
        raise CouldNotCheck("No memory.")

    with monkeypatch.context() as patch:
        patch.setattr("evote.board.steps.answer_as_trustee", fail)
        assert refused(vote.organiser.extend_vote, LATER, reason="Outage") == "RMT-21"
        assert vote.organiser.status().act == ""
        assert refused(vote.organiser.cancel_vote, reason="Worse") == "RMT-21"
    assert (vote.at(OPENS), vote.stage) == ("ended", "cancelled")


@pytest.mark.parametrize("ending", ["ended", "cancelled"])
@in_both
def test_one_call_ends_a_server_held_vote_after_an_outage(hand_over, as_if_real, ending, tmp_path) -> None:
    vote = hand_over(in_folder(SERVER_HELD))
    vote.at(OPENS)
    vote.cast()
    assert refused(vote.organiser.continue_vote, reason="Nothing", restored=False) == "GAP-3"
    assert (vote.at(LATER), vote.alerts(), vote.organiser.last_loss()) == ("gap", ["gap"], "")
    vote.organiser.continue_vote(reason="An outage", restored=ending == "cancelled")
    if ending == "cancelled":  # it may have been counted since that backup
        assert (vote.stage, vote.alerts()) == ("voting", ["cancel-only"])
        vote.organiser.cancel_vote(reason="A backup")
    assert (vote.stage, vote.alerts(), vote.rows("server-share"), vote.rows("waiting/")) == (
        ending,
        [],
        [],
        [],
    )
    vote.verified(tmp_path / "record")


def test_extension_that_a_gap_has_overtaken_can_give_way_to_a_cancellation(hand_over, as_if_real) -> None:
    vote = hand_over().run_until("voting")
    vote.organiser.extend_vote(LATER, reason="Outage")
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr("evote.board.steps.settle_amendment", lambda *_: False)
        vote.play("alice", "bruno")
    assert refused(vote.organiser.withdraw_decision) == "ACT-8"
    assert vote.at(CLOSES) == "gap"
    vote.organiser.withdraw_decision()
    vote.organiser.cancel_vote(reason="A backup")
    vote.play("alice", "bruno")
    assert vote.stage == "cancelled"


def test_loss_keeps_its_name_when_it_is_answered(hand_over, as_if_real) -> None:
    vote = hand_over(in_folder(SERVER_HELD))
    vote.at(OPENS)
    names = []
    for voter in (1, 2):
        vote.at(OPENS + 120 * voter)
        backup = dict(vote._tables["private"])
        vote.cast(["together"], first=voter)
        vote._tables["private"].clear()
        vote._tables["private"].update(backup)
        assert vote.at(vote.clock()) == "gap"
        names.append(vote.organiser.last_loss())
        vote.organiser.continue_vote(reason="A failover", restored=True)
        assert vote.organiser.last_loss() == names[-1]
    assert len({"", *names}) == 3
