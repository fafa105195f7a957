# SPDX-License-Identifier: GPL-3.0-or-later
"""BBD-14: a voter who was there in the last ten minutes may finish in the grace period."""

# ruff: noqa: F811 - an imported fixture is named as an argument
from __future__ import annotations

from evote import NotOpen
from support.board_election import CLOSES, OPENS, BoardElection, make_draft
from support.forgery import refused
from support.gaps import as_if_real  # noqa: F401 - a fixture
from support.served_board import serve_board  # noqa: F401 - a fixture

GRACE = 1200


def opened(closes: int = CLOSES) -> BoardElection:
    draft = make_draft()
    hours = draft.timetable.replace(closes=closes, grace_ends=closes + GRACE)
    return BoardElection.opened(draft.replace(timetable=hours))


def test_only_who_asked_in_the_last_ten_minutes_votes_until_the_grace_ends() -> None:
    vote = opened()
    vote.board.slot("voter-a", "council", CLOSES - 600)
    vote.board.slot("voter-b", "council", CLOSES - 601)
    vote.board.slot("voter-b", "council", CLOSES)
    vote.board.slot("voter-c", "council", CLOSES - 1)
    assert vote.board.advance(CLOSES + GRACE - 1) == "voters"
    with refused(NotOpen, "BOX-8"):
        vote.cast("voter-b", now=CLOSES)
    with refused(NotOpen, "BOX-8"):
        vote.cast("voter-c", now=CLOSES + GRACE)
    receipt = vote.cast("voter-a", now=CLOSES + GRACE - 1)
    assert vote.finish(CLOSES + GRACE)["council"]["blue"] == 1
    assert vote.look_up(receipt, CLOSES + GRACE).confirmed
    assert vote.rows("connected/") == []


def test_status_is_in_progress_for_who_may_still_finish(serve_board) -> None:
    served = serve_board(opened(), CLOSES - 60)

    def states() -> list[str]:
        voters = ("voter-a", "voter-b", "voter-c")
        return [served.visitor(voter).get("voter").json()["contests"]["council"] for voter in voters]

    for voter in ("voter-a", "voter-b"):
        assert served.visitor(voter).get("voter").json() == {"contests": {"council": "not voted"}}
    served.vote.cast("voter-a", now=CLOSES - 60)
    served.set_time(CLOSES)
    assert states() == ["voted", "in progress", "not voted"]
    served.set_time(CLOSES + GRACE)
    assert states() == ["voted", "not voted", "not voted"]


def test_extension_keeps_the_length_and_voids_the_admissions() -> None:
    vote = opened()
    vote.board.slot("voter-a", "council", CLOSES - 60)
    vote.board.extend_vote(CLOSES + 3600, CLOSES - 60, reason="An outage.")
    vote.ask_trustees(CLOSES - 60)
    assert vote.board.election.timetable.grace_ends == CLOSES + 3600 + GRACE
    vote.board.slot("voter-b", "council", CLOSES + 3599)
    with refused(NotOpen, "BOX-8"):
        vote.cast("voter-a", now=CLOSES + 3600)
    vote.cast("voter-b", now=CLOSES + 3600)
    assert vote.finish(CLOSES + 3600 + GRACE)["council"]["blue"] == 1


def test_outage_within_the_grace_period_is_a_gap(as_if_real) -> None:
    vote = opened(closes := OPENS + 600)
    assert vote.board.advance(closes + 1) == "voters"
    assert vote.board.advance(closes + GRACE) == "gap"
