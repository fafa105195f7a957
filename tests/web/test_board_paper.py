# SPDX-License-Identifier: GPL-3.0-or-later
"""Paper votes on a board whose trustees have links (BBD-30)."""

from __future__ import annotations

from copy import deepcopy

import pytest

from evote import StateError
from evote._core.record.attendance_list import read_attendance_list
from evote._core.record.minutes import Minutes
from evote._core.record.signed_acts import MinutesAct
from evote.board.api import context_of
from evote.board.remarks import collected_remarks
from evote.errors import InvalidProposal, NotOpen
from evote.office.remote.snapshot import RemoteDuty
from evote.office.trustee.unrecorded_acts import UnrecordedAct
from evote.web._board.paper import BoardPaper
from evote.web._board.status import status_times
from support.hosted import CLOSES, GRACE_ENDS, HostedElection
from support.hosted_board import HostedBoard, prepared
from support.paper import PAPER
from support.paper_on_board import sheet, station_draft

QUORUM = ("alice", "bruno")


class PaperBoard(HostedBoard):
    @property
    def paper(self) -> BoardPaper:
        return BoardPaper(context_of(self.reopened()), lambda: ({}, {}))

    def enter(self, *votes: int, reason: str = ""):
        return self.paper.enter_paper(sheet(*votes), None, None, reason)

    def duties(self, trustee: str = "chloe") -> list[str]:
        return [duty.act or duty.step for duty in self.organiser.status().duties[trustee]]

    def signature(self, trustee: str, act: str) -> tuple[str, bytes]:
        """Sign now what is posted later."""
        with pytest.MonkeyPatch.context() as patch:
            posted = []
            patch.setattr(type(self.seat(trustee)), "post_file", lambda _, *file: posted.append(file))
            self.do(trustee, RemoteDuty("sign", act))
        return posted[0]

    def sign(self, act: str, *trustees: str) -> None:
        for trustee in trustees or QUORUM:
            self.do(trustee, RemoteDuty("sign", act))
        self.at(self.clock())

    def remarks(self) -> str:
        return MinutesAct.from_bytes(self.board.public["acts/minutes.json"]).remarks


@pytest.fixture
def board_at(time_machine):
    def make(stage: str, *, votes=("a",), **fields) -> PaperBoard:
        vote = PaperBoard(prepared(HostedElection.create(draft=station_draft(**fields))), time_machine)
        vote.run_until("voting" if stage == "voting" else "paper", votes=votes)
        if stage == "minutes":
            vote.at(PAPER.ends)
            vote.enter(2, 0, 0)
            vote.run_until("minutes")
        return vote

    return make


def test_list_comes_first_then_closing_and_figures_and_only_then_the_decryption(board_at, tmp_path) -> None:
    vote = board_at("voting")
    assert vote.client("alice").post("attendance").json()["check"] == "ATT-11"
    with pytest.raises(StateError, match="after the closing"):
        vote.enter(0, 2, 0)
    vote.run_until("paper", votes=["a"])
    assert (vote.organiser.status().paper, vote.duties()) == ("awaited", ["print"])
    assert {PAPER.opens, PAPER.ends} <= set(status_times(context_of(vote.board)))

    lines = read_attendance_list(vote.client("alice").post("attendance").raise_for_status().content)
    assert [line.voter for line in lines if line.voted] == ["1"]
    assert (vote.organiser.status().sheets_fetched, vote.duties()) == (True, [])

    vote.at(PAPER.ends)
    first = vote.enter(0, 0, 2)
    assert (vote.organiser.status().paper, vote.duties()) == ("proposed", ["close", "paper-1"])
    late = vote.signature("chloe", "paper-1")
    vote.seat("chloe").post_file(*late)
    vote.sign("close")
    assert vote.enter(0, 0, 2).signers == ("chloe",)
    vote.enter(0, 2, 0)
    assert vote.client("chloe").put(f"inbox/{late[0]}", content=late[1]).is_client_error
    assert (vote.stage, vote.organiser.status().signers) == ("paper", ())
    assert not [name for name in vote.board.record if name.startswith("sums/")]
    with pytest.raises(StateError, match="signed the paper count"):
        vote.do("alice", RemoteDuty("decrypt"))

    vote.paper.withdraw_paper()
    assert vote.enter(0, 0, 2).signed_bytes() != first.signed_bytes()
    vote.enter(0, 2, 0)
    late = vote.signature("chloe", "paper-1")
    vote.sign("paper-1")
    vote.seat("chloe").post_file(*late)
    assert (vote.stage, vote.organiser.status().paper) == ("decryption", "counted")
    vote.run_until("minutes")
    assert UnrecordedAct.of(vote.board.election, "chloe", first).statement in vote.remarks()
    vote.sign("minutes", "alice", "chloe")
    vote.organiser.end_log()
    assert vote.verified(tmp_path).paper_ballots == 2
    assert [
        one.votes for one in Minutes.from_bytes(vote.board.record["minutes/council.json"]).outcome.lists
    ] == [1, 2, 0]


def test_correction_replaces_the_minutes_and_keeps_their_remarks(board_at, tmp_path) -> None:
    vote = board_at("minutes")
    vote.remark("chloe", "The room was cold.")
    vote.sign("minutes", "alice")
    tag = vote.seat("alice").files()["record/seats/council.json"]
    with pytest.raises(InvalidProposal, match="needs a reason"):
        vote.enter(0, 2, 0)

    # Whoever has signed a withdrawn correction can sign the minutes only if they say so.
    withdrawn = vote.enter(0, 0, 2, reason="Swapped")
    assert vote.duties() == ["paper-2"]
    vote.sign("paper-2", "bruno")
    vote.paper.withdraw_paper()
    assert UnrecordedAct.of(vote.board.election, "bruno", withdrawn).statement in vote.remarks()

    signatures = {trustee: vote.signature(trustee, "minutes") for trustee in QUORUM}
    vote.enter(0, 2, 0, reason="Swapped")
    with pytest.MonkeyPatch.context() as patch:  # the process dies before its pass
        patch.setattr("evote.board.steps.follow_paper", lambda *_: "trustees")
        vote.sign("paper-2")
        for trustee, file in signatures.items():
            vote.seat(trustee).post_file(*file)
        with pytest.raises(StateError, match="is signed"):
            vote.paper.withdraw_paper()
    vote.at(vote.clock())
    assert (vote.stage, vote.organiser.status().signers) == ("minutes", ())
    assert "The room was cold." in vote.remarks()
    assert vote.seat("alice").files()["record/seats/council.json"] != tag
    vote.sign("minutes")
    vote.organiser.end_log()
    assert "Swapped" in str(vote.verified(tmp_path))


def test_minutes_name_whoever_has_signed_an_amendment_that_the_count_overtakes(board_at) -> None:
    vote = board_at("paper")
    vote.at(PAPER.ends)
    vote.enter(2, 0, 0)
    vote.run_until("decryption")
    act = vote.organiser.replace_reference_key("lost", reason="A lost key.")
    vote.sign("amend-1", "chloe")
    for trustee in QUORUM:
        vote.do(trustee, RemoteDuty("decrypt"))
    vote.at(vote.clock())
    vote.sign("minutes", "chloe")
    assert UnrecordedAct.of(vote.board.election, "chloe", act).statement in vote.remarks()


def test_correction_lapses_once_a_quorum_has_signed_the_minutes(board_at) -> None:
    vote = board_at("minutes")
    vote.token("chloe")  # for whom the minutes then wait
    signatures = {trustee: vote.signature(trustee, "minutes") for trustee in QUORUM}
    vote.enter(0, 2, 0, reason="Late")
    for trustee, file in signatures.items():
        vote.seat(trustee).post_file(*file)
    vote.at(vote.clock())
    assert (vote.organiser.status().paper, vote.organiser.status().can_end) == ("counted", True)
    with pytest.raises(StateError, match="minutes are final"):
        vote.enter(0, 2, 0, reason="Late")


@pytest.mark.parametrize(("signers", "stage"), [(QUORUM, "cancelled"), (("chloe",), "paper")])
def test_cancellation_outlasts_the_paper_vote_only_with_a_quorum(board_at, signers, stage) -> None:
    vote = board_at("paper")
    vote.organiser.cancel_vote(reason="A list is missing.")
    signatures = {trustee: vote.signature(trustee, "amend-1") for trustee in signers}
    vote.clock.now = PAPER.ends
    vote.enter(0, 2, 0)
    vote.board.receive({f"inbox/{trustee}/{name}": data for trustee, (name, data) in signatures.items()})
    vote.at(PAPER.ends)
    proposed = {name for name in vote.board.public if name.startswith("acts/")}
    assert (vote.stage, proposed) == (
        stage,
        {"acts/close.json", "acts/paper-1.json"} if stage == "paper" else set(),
    )
    assert not vote.organiser.status().can_cancel


def test_checking_period_asks_for_the_closing_before_the_figures(board_at) -> None:
    vote = board_at("paper", checking_minutes=15)
    assert vote.duties() == ["print", "close"]
    vote.sign("close")
    assert (vote.stage, vote.duties()) == ("paper", ["print"])


@pytest.mark.parametrize(("ahead", "is_kept"), [(PAPER.ends, True), (PAPER.ends + 3600, False)])
def test_closing_that_was_dated_ahead_is_kept_for_its_sheets_if_it_can_be_signed_in_time(
    board_at, ahead, is_kept
) -> None:
    vote = board_at("voting")
    vote.at(ahead)
    vote.paper.paper_sheets(None)
    vote.enter(0, 2, 0)
    vote.at(GRACE_ENDS + 60)
    status = vote.organiser.status()
    assert (status.sheets_fetched, status.paper) == (is_kept, "proposed" if is_kept else "awaited")


def test_figures_that_were_dated_ahead_can_be_entered_again(board_at) -> None:
    vote = board_at("paper")
    for now in (PAPER.ends + 3600, PAPER.ends):
        vote.at(now)
        assert vote.enter(0, 2, 0).time == now


@pytest.mark.parametrize("now", [CLOSES - 60, GRACE_ENDS + 60])
def test_restore_after_the_sheets_takes_no_ballot_and_no_figures(board_at, now) -> None:
    vote = board_at("voting")
    backup = deepcopy(vote._tables)
    vote.run_until("paper", votes=["a"]).paper.paper_sheets(None)
    vote.at(vote.clock())
    for name, rows in backup.items():
        vote._tables[name].clear()
        vote._tables[name].update(rows)
    vote.at(now)
    with pytest.raises(NotOpen):
        vote.cast(["b"])
    with pytest.raises(StateError, match="only be cancelled" if now < CLOSES else "continue_vote"):
        vote.enter(0, 2, 0)
    if now > CLOSES:
        vote.organiser.continue_vote(reason="Restored.", restored=True)
        assert vote.duties() == ["print"]  # the new sheets let the voter whose ballot is lost vote on paper


@pytest.mark.parametrize("language", ["en", "fr"])
def test_line_for_a_dropped_act_is_the_one_that_trustees_tools_look_for(board_at, language) -> None:
    vote = board_at("paper", languages=[language])
    act = vote.enter(0, 2, 0)
    vote.sign("paper-1", "chloe")
    vote.paper.withdraw_paper()
    line = UnrecordedAct.of(vote.board.election, "chloe", act).statement
    assert collected_remarks(context_of(vote.board)) == line
