# SPDX-License-Identifier: GPL-3.0-or-later
"""BBD-9: postponing the closing of a board's vote. Signatures through a link are in tests/web/test_board_links.py."""

from __future__ import annotations

import json

import pytest

from evote import EvoteError, NotOpen, ParameterError, StateError, TrusteeDevice, VerificationError
from evote.office.trustee.unrecorded_acts import UnrecordedAct
from evote.storage import MemoryStorage, copy_files
from support.board_election import CLOSES, OPENS, BoardElection, make_draft
from support.forgery import refused
from support.second_verifier import second_report

HOUR = 3600
LATER = CLOSES + HOUR
REASON = "An outage."


@pytest.fixture
def vote() -> BoardElection:
    vote = BoardElection.opened()
    vote.cast("voter-a")
    return vote


def extend(vote: BoardElection, closes: int, now: int) -> None:
    vote.board.extend_vote(closes, now, reason=REASON)
    assert vote.ask_once(now) == "voters"


def second_findings(vote: BoardElection, folder) -> list:
    copy_files(vote.board.record, folder)
    return second_report(folder).findings


def remarks_in_minutes(vote: BoardElection) -> list[str]:
    return json.loads(vote.board.record["minutes.json"])["remarks"].splitlines()


def test_ballot_after_the_old_closing_is_counted_by_both_verifiers(vote, tmp_path) -> None:
    other_worker = vote.other_board()
    assert other_worker.election.timetable.closes == CLOSES
    extend(vote, LATER, OPENS)
    assert other_worker.advance(CLOSES) == "voters"
    receipt = other_worker.cast("voter-b", vote.encrypt("voter-b"), CLOSES)
    with refused(NotOpen, "BOX-8"):
        vote.cast("voter-c", now=LATER)
    assert vote.finish(LATER)["council"]["blue"] == 2
    assert vote.look_up(receipt, LATER).confirmed
    assert second_findings(vote, tmp_path) == []


@pytest.mark.exhaustive
def test_extension_without_a_later_ballot_passes_both_verifiers(vote, tmp_path) -> None:
    extend(vote, LATER, OPENS)
    assert vote.finish(LATER)["council"]["blue"] == 1
    assert second_findings(vote, tmp_path) == []


@pytest.mark.exhaustive
def test_vote_that_is_extended_twice_passes_both_verifiers(vote, tmp_path) -> None:
    extend(vote, LATER, OPENS)
    extend(vote, LATER + HOUR, CLOSES + 5)
    vote.cast("voter-b", now=LATER)
    assert [act.number for act in vote.board.election.amendments] == [1, 2]
    assert vote.finish(LATER + HOUR)["council"]["blue"] == 2
    assert second_findings(vote, tmp_path) == []


def test_ballots_are_taken_and_published_while_an_extension_awaits_signatures(tmp_path) -> None:
    vote = BoardElection.opened(make_draft(times=[OPENS + HOUR]))
    vote.board.extend_vote(LATER, OPENS, reason=REASON)
    first, second = vote.answers(OPENS)
    vote.board.receive(first)
    receipts = [vote.cast("voter-a")]
    assert vote.board.advance(OPENS + HOUR) == "trustees"
    assert vote.look_up(receipts[0], OPENS + HOUR).index > 0
    receipts.append(vote.cast("voter-b", now=OPENS + HOUR))
    vote.board.receive(second)
    assert vote.board.advance(OPENS + HOUR) == "voters"
    receipts.append(vote.cast("voter-c", now=CLOSES))
    assert vote.finish(LATER)["council"]["blue"] == 3
    assert all(vote.look_up(receipt, LATER).confirmed for receipt in receipts)
    assert second_findings(vote, tmp_path) == []


@pytest.mark.parametrize("language", ["en", "fr"])
def test_lapsed_extension_has_no_effect_and_the_minutes_name_its_signers(language, tmp_path) -> None:
    vote = BoardElection.opened(make_draft(languages=(language,)))
    vote.cast("voter-a")
    act = vote.board.extend_vote(LATER, OPENS, reason=REASON)
    for answer in vote.answers(OPENS):
        vote.board.receive(answer)
    with refused(NotOpen, "BOX-8"):
        vote.cast("voter-b", now=CLOSES)
    assert vote.finish(CLOSES)["council"]["blue"] == 1
    election = vote.board.election
    assert election.amendments == ()
    assert remarks_in_minutes(vote) == [
        UnrecordedAct.of(election, signer, act).statement for signer in ("chair", "clerk")
    ]
    assert second_findings(vote, tmp_path) == []


def test_signer_of_a_lapsed_extension_who_did_not_decrypt_signs_the_minutes(vote) -> None:
    chair, clerk = vote.trustees
    vote.board.extend_vote(LATER, OPENS, reason=REASON)
    vote.board.receive(chair.answer(chair.review(vote.board.public, OPENS)))
    vote.trustees = [clerk, TrusteeDevice(vote.shares["observer"])]
    vote.ask_once(CLOSES)
    vote.ask_once(CLOSES)
    vote.trustees = [chair, clerk]
    assert vote.ask_once(CLOSES) == "ended"


def test_extension_without_a_quorum_is_replaced_and_the_minutes_name_its_signer(vote) -> None:
    mistyped = vote.board.extend_vote(CLOSES + 240 * HOUR, OPENS, reason=REASON)
    chair = vote.trustees[0]
    stale = chair.answer(chair.review(vote.board.public, OPENS))
    vote.board.receive(stale)
    assert vote.board.extend_vote(LATER, OPENS + 5, reason=REASON).signers == ()
    with pytest.raises(VerificationError):
        vote.board.receive(stale)
    assert vote.ask_once(OPENS + 5) == "voters"
    assert vote.board.election.timetable.closes == LATER
    vote.finish(LATER)
    assert remarks_in_minutes(vote) == [UnrecordedAct.of(vote.board.election, "chair", mistyped).statement]


def test_extension_with_a_quorum_is_put_into_force_before_the_next_is_proposed(vote) -> None:
    vote.board.extend_vote(LATER, OPENS, reason=REASON)
    for answer in vote.answers(OPENS):
        vote.board.receive(answer)
    assert vote.board.extend_vote(LATER + HOUR, OPENS, reason=REASON).number == 2
    assert vote.board.election.timetable.closes == LATER


def test_repeated_proposal_keeps_its_signatures(vote) -> None:
    proposed = vote.board.extend_vote(LATER, OPENS, reason=REASON)
    vote.board.receive(vote.answers(OPENS)[0])
    before = vote.rows_but_note()
    repeated = vote.board.extend_vote(LATER, OPENS + 60, reason=REASON)
    assert repeated.signed_bytes() == proposed.signed_bytes()
    assert repeated.signers == ("chair",)
    assert vote.rows_but_note() == before


def test_extension_opens_a_vote_that_nobody_has_visited() -> None:
    vote = BoardElection()
    assert vote.ask_trustees(OPENS - 60) == "opening"
    extend(vote, LATER, OPENS + 600)
    assert vote.board.election.timetable.closes == LATER


def test_only_an_open_vote_is_extended(vote) -> None:
    with refused(StateError, "AMD-1"):
        BoardElection().board.extend_vote(LATER, OPENS, reason=REASON)
    with refused(StateError, "AMD-1"):
        vote.board.extend_vote(LATER, CLOSES, reason=REASON)
    with refused(StateError, "AMD-1"):  # a worker whose clock is behind
        vote.board.extend_vote(LATER, CLOSES - 1, reason=REASON)


def test_second_box_after_a_dropped_extension_is_refused(vote) -> None:
    chair, clerk, observer = (
        TrusteeDevice(vote.shares[name], MemoryStorage()) for name in ("chair", "clerk", "observer")
    )
    vote.trustees = [chair, clerk]
    vote.board.extend_vote(LATER, OPENS, reason=REASON)
    for answer in vote.answers(OPENS):
        vote.board.receive(answer)
    extended = vote.backup()
    assert vote.finish(CLOSES)["council"]["blue"] == 1
    vote.use(extended)
    vote.board.advance(OPENS)
    vote.cast("voter-b", now=CLOSES)
    vote.trustees = [clerk, observer]
    with pytest.raises(EvoteError) as caught:
        vote.ask_trustees(LATER)
    assert caught.value.check == "BRD-15"
    assert not [name for name in vote.board.record if name.startswith("shares/")]


def test_worker_forgets_an_extension_that_a_restore_has_undone(vote) -> None:
    backup = vote.backup()
    extend(vote, LATER, OPENS)
    for name, rows in backup.items():
        vote.store[name].clear()
        vote.store[name].update(rows)
    stale = vote.board
    vote.board = vote.other_board()
    vote.trustees = [TrusteeDevice(vote.shares[name]) for name in ("chair", "clerk")]
    extend(vote, LATER + HOUR, OPENS)
    assert (stale.election.timetable.closes, stale.advance(LATER)) == (LATER + HOUR, "gap")


def test_extension_that_a_wrong_clock_has_dated_in_the_future_is_proposed_again(vote) -> None:
    vote.board.extend_vote(LATER, OPENS + HOUR, reason=REASON)
    assert vote.ask_once(OPENS) == "voters"
    assert vote.board.election.timetable.closes == LATER


def test_retry_from_a_clock_that_is_slightly_behind_keeps_the_signatures(vote) -> None:
    vote.board.extend_vote(LATER, OPENS + 1, reason=REASON)
    vote.board.receive(vote.answers(OPENS + 1)[0])
    assert vote.board.extend_vote(LATER, OPENS, reason=REASON).signers == ("chair",)


def test_extension_into_a_mistyped_year_is_refused(vote) -> None:
    with pytest.raises(ParameterError, match="Check the year"):
        vote.board.extend_vote(CLOSES + 400 * 24 * HOUR, OPENS, reason=REASON)
