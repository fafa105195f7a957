# SPDX-License-Identifier: GPL-3.0-or-later
"""GAP-1 to GAP-3: what the organiser, the trustees and the voters meet when a vote has a gap."""

from __future__ import annotations

import secrets
from datetime import timedelta
from threading import Event
from unittest.mock import patch

import pytest

from evote import KeyPolicy, ParameterError, StateError
from evote._core.protocol.gap_answers import Gap, with_answer
from evote.office.remote.seat import advance_lock
from evote.testing import Sandbox
from evote.web._board import request_scheduler
from support.embedded import hosting, page_of
from support.gaps import HOUR, LOSS, MINUTE, YEAR, BoardVote, FolderVote, as_if_real, remarks_of, run  # noqa: F401
from support.hosted import OPENS, HostedElection, hosted_draft
from support.hosted_real import real_election

pytestmark = pytest.mark.on_disk


@pytest.fixture(params=[FolderVote, BoardVote])
def vote(request, tmp_path, as_if_real):  # noqa: F811
    made = request.param(tmp_path)
    yield made
    made.stop()


@pytest.fixture
def folder(tmp_path, as_if_real):  # noqa: F811
    made = FolderVote(tmp_path)
    yield made
    made.stop()


def kinds(folder: FolderVote, audience: str) -> list[str]:
    return [one.kind for one in folder.told if one.audience == audience]


def test_ordinary_vote_meets_no_question(vote) -> None:
    vote.cast("1", vote.opens)
    assert run(vote, vote.opens, vote.closes + 10 * MINUTE) == "ended"
    assert remarks_of(vote) == ""
    with pytest.raises(StateError) as refusal:
        vote.answer(vote.closes + YEAR, restored=False)
    assert refusal.value.check == "GAP-3"


def test_data_that_was_put_back_is_not_counted_in_silence(vote) -> None:
    vote.cast("1", vote.opens)
    vote.save()
    vote.cast("2", vote.opens)
    run(vote, vote.opens, vote.opens + 20 * MINUTE)
    vote.restore()
    assert vote.tick(vote.opens + 20 * MINUTE) == "gap"
    vote.cast("3", vote.opens + 21 * MINUTE)
    before, end = vote.record(), vote.closes + HOUR
    assert run(vote, vote.opens + 21 * MINUTE, end) == "gap"
    assert vote.record() == before
    vote.answer(end, reason="The host put back a snapshot.", restored=True)
    assert vote.tick(end) == "ended"
    assert remarks_of(vote).endswith(f"{LOSS}: The host put back a snapshot.")
    assert ":20 UTC" in remarks_of(vote)  # the next pass, and not the answer


def test_one_wrong_reading_of_the_clock_ends_nothing(vote) -> None:
    before = vote.record()
    assert vote.tick(vote.opens + YEAR) == "gap"
    assert vote.record() == before
    assert vote.tick(vote.opens + 2 * MINUTE) == "voters"
    vote.cast("1", vote.opens + 2 * MINUTE)


@pytest.mark.parametrize(
    ("given", "argument"),
    [
        ({"restored": None}, "restored"),
        ({"restored": "no"}, "restored"),
        ({"restored": False, "reason": " "}, "reason"),
        ({"restored": False, "reason": "Two\nlines"}, "reason"),
        ({"restored": False, "reason": "x" * 301}, "reason"),
    ],
)
def test_incomplete_answer_changes_nothing(vote, given, argument) -> None:
    with pytest.raises(ParameterError) as refusal:
        vote.answer(vote.opens + HOUR, **given)
    assert (refusal.value.argument, vote.tick(vote.opens + HOUR)) == (argument, "gap")


def test_extension_asks_for_the_answer_first_which_publishes_what_is_due(vote) -> None:
    receipt, now = vote.cast("1", vote.opens), vote.opens + 170 * MINUTE
    with pytest.raises(StateError) as refusal:
        vote.extend(vote.closes + HOUR, now)
    assert (refusal.value.check, vote.look_up(receipt, now)) == ("GAP-2", "pending")
    vote.answer(now, restored=False)
    assert vote.look_up(receipt, now) == "found"
    vote.extend(vote.closes + HOUR, now)


def test_extension_of_a_test_election_first_publishes_what_is_due(tmp_path) -> None:
    folder = FolderVote(tmp_path)
    receipt, now = folder.cast("1", OPENS), OPENS + 170 * MINUTE
    folder.extend(folder.closes + HOUR, now)
    assert folder.look_up(receipt, now) == "found"
    folder.stop()


def test_pending_extension_of_a_board_survives_a_leap(tmp_path, as_if_real) -> None:  # noqa: F811
    vote = BoardVote(tmp_path)
    closes = vote.closes + HOUR
    vote.election.board.extend_vote(closes, vote.opens, reason="A power cut.")
    assert vote.election.board.advance(vote.opens + YEAR) == "gap"
    assert (vote.tick(vote.opens + MINUTE), vote.closes) == ("voters", closes)


def test_pending_extension_of_a_board_lapses_once_an_outage_across_the_closing_is_answered(
    tmp_path,
    as_if_real,  # noqa: F811
) -> None:
    vote = BoardVote(tmp_path)
    closes = vote.closes
    vote.election.board.extend_vote(closes + 9 * HOUR, vote.opens, reason="A power cut.")
    assert vote.tick(closes + HOUR) == "gap"
    vote.answer(closes + HOUR, restored=False)
    assert (run(vote, closes + HOUR, closes + HOUR + 10 * MINUTE), vote.closes) == ("ended", closes)


def test_organiser_is_told_at_once_and_daily_and_voters_of_a_loss(folder) -> None:
    folder.tick(OPENS + 4 * HOUR)
    with patch("evote._core.protocol.gaps.GAP_SECONDS", YEAR):  # as if the scheduler ran in between
        for hours in (5, 20, 29, 30):
            folder.tick(OPENS + hours * HOUR)
    assert kinds(folder, "organiser") == ["gap", "gap"]
    assert "two counts reveal votes" in folder.told[0].text
    assert any('votes["agm"].continue_vote(' in sentence for sentence in folder.host.votes.check())
    assert "the count awaits the organiser" in page_of(folder.host.browser("1").get("/agm/")).text
    folder.answer(OPENS + 30 * HOUR, restored=True)
    folder.vote.set_remarks("")  # which cannot remove the line
    assert folder.tick(OPENS + 30 * HOUR) == "ended"
    assert (kinds(folder, "voters"), LOSS in remarks_of(folder)) == (["loss"] * 12, True)


def test_outage_without_a_restore_alarms_no_voter_and_a_gap_can_end_in_cancelling(folder) -> None:
    folder.answer(OPENS + HOUR, restored=False)
    assert folder.tick(OPENS + 5 * HOUR) == "gap"
    assert kinds(folder, "voters") == []
    folder.vote.cancel_vote(reason="A result was published before the restore.")
    assert folder.tick(OPENS + 5 * HOUR) == "cancelled"


@pytest.mark.parametrize(
    "decide",
    [
        lambda vote: vote.office.close_vote(),
        lambda vote: vote.office.suspend("council", reason="A fault."),
        lambda vote: vote.office.replace_reference_key(cause="lost", reason="A fault."),
    ],
    ids=["close", "suspend", "reference-key"],
)
def test_no_other_call_gets_past_a_gap(folder, decide) -> None:
    assert folder.tick(OPENS + 170 * MINUTE) == "gap"
    with pytest.raises(StateError) as refusal:
        decide(folder.vote)
    assert (refusal.value.check, folder.tick(folder.closes + HOUR)) == ("GAP-2", "gap")


def test_change_of_a_vote_that_was_put_back_to_before_its_opening_keeps_the_gap(tmp_path, as_if_real) -> None:  # noqa: F811
    with hosting(tmp_path) as host:
        vote = host.votes.create(
            "agm", hosted_draft(KeyPolicy.server_held("The club")), voters={"1": "Ada Roy"}
        )
        host.votes.tick()
        host.clock.now = OPENS + HOUR
        with pytest.raises(StateError) as refusal:
            vote.change(voters={"1": "Ada Roy", "2": "Bo Duc"}, reason="A new member.")
        assert (refusal.value.check, [alert.kind for alert in vote.status().alerts]) == ("GAP-2", ["gap"])


def test_damaged_note_is_a_gap_that_can_be_answered(folder) -> None:
    run(folder, OPENS, OPENS + 20 * MINUTE)
    (folder.vote.office.folder / "private" / "time-note.json").write_bytes(b"")
    assert folder.tick(OPENS + 21 * MINUTE) == "gap"
    folder.answer(OPENS + 21 * MINUTE, restored=False)
    assert folder.tick(OPENS + 22 * MINUTE) == "voters"


def test_long_step_causes_no_gap(folder) -> None:
    with advance_lock(folder.vote.office.folder):
        for minutes in (10, 20, 30):
            folder.host.clock.now = OPENS + minutes * MINUTE
            assert folder.vote.advance(wait=False) == []
    assert folder.tick(OPENS + 31 * MINUTE) == "voters"


@pytest.mark.parametrize("way_out", ["return", "answer"])
def test_vote_that_cannot_see_its_recovery_folder_is_not_closed(tmp_path, as_if_real, way_out) -> None:  # noqa: F811
    spare, backups = tmp_path / "spare", tmp_path / "backups"
    spare.mkdir(), backups.mkdir()
    folder = FolderVote(tmp_path, spare=spare, backup_to=backups, backup_key=secrets.token_hex(32))
    folder.tick(OPENS + MINUTE)
    spare.rename(tmp_path / "away")
    folder.cast("1", OPENS + MINUTE)
    end = folder.closes + 10 * MINUTE
    assert run(folder, OPENS + MINUTE, end) == "gap"
    if way_out == "return":
        (tmp_path / "away").rename(spare)
    else:
        folder.answer(end, reason="Its disk is lost.", restored=False)
    assert run(folder, end, end + MINUTE) == "ended"
    assert ("without its recovery folder" in remarks_of(folder)) == (way_out == "answer")
    folder.stop()


def test_trustees_see_the_alert_and_then_the_answer(tmp_path, as_if_real) -> None:  # noqa: F811
    hosted = HostedElection.create(tmp_path)
    hosted.run_until("voting")
    hosted.clock.now = hosted.office.election.timetable.grace_ends + HOUR
    hosted.exchange.advance()
    seat = hosted.exchange.seat(hosted.exchange.status().participants[0].id)
    assert ("This stops no voting" in seat.state()["alerts"][0], seat.state()["duties"]) == (True, [])
    hosted.exchange.continue_vote(reason="A power cut.", restored=False)
    assert seat.state()["alerts"][0].endswith("A power cut.")
    assert seat.state()["duties"] == [{"step": "sign", "act": "close"}]


def test_rule_applies_to_mode_real(tmp_path, monkeypatch) -> None:
    hosted = real_election(tmp_path, KeyPolicy.server_held("The club"), monkeypatch)
    hosted.exchange.submit()
    hosted.clock.now = OPENS + HOUR
    hosted.exchange.advance()
    status = hosted.exchange.status()
    assert (status.stage, [alert.kind for alert in status.alerts]) == ("voting", ["gap"])


def test_sandbox_may_move_the_clock(tmp_path, as_if_real) -> None:  # noqa: F811
    with hosting(tmp_path) as host, Sandbox(host.votes) as sandbox:
        host.votes.create("agm", hosted_draft(KeyPolicy.server_held("The club")), voters={"1": "Ada Roy"})
        sandbox.open("agm")
        sandbox.move_to(sandbox.now + timedelta(hours=1))
        sandbox.count("agm")


def test_served_board_passes_without_any_request(tmp_path, as_if_real, monkeypatch) -> None:  # noqa: F811
    board, has_passed = BoardVote(tmp_path).election.board, Event()
    monkeypatch.setattr(request_scheduler, "PASS_SECONDS", 0.01)
    monkeypatch.setattr(request_scheduler, "serve_pass", lambda _: has_passed.set() or "ended")
    request_scheduler.scheduler_of(board)
    assert has_passed.wait(60)


def test_no_number_of_answers_keeps_the_minutes_from_being_made() -> None:
    gaps = ()
    for number in range(150):
        gap = Gap.make(id=str(number), kind="silence", since=number, until=number + 1)
        gaps = with_answer((*gaps, gap), gap, reason="é" * 300, restored=number == 120)
    assert sum(len(gap.remark("fr")) for gap in gaps) < 60_000
    assert (gaps[-1].since, gaps[-1].until, gaps[-1].restored) == (99, 150, True)
