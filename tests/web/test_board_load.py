# SPDX-License-Identifier: GPL-3.0-or-later
"""BBD-12, BBD-14: a served board under load, and in its last minutes."""

# ruff: noqa: F811 - an imported fixture is named as an argument
from __future__ import annotations

import threading

import anyio
import httpx
import pytest

from evote import Choice, Contest, encrypt_ballot
from evote.manifest import Question, QuestionContest
from evote.web import create_app
from evote.web._board import box
from support.board_election import CLOSES, BoardElection, make_draft
from support.served_board import refusal, serve_board  # noqa: F401 - a fixture
from support.waiting import DEADLINE

OPTIONS = list("abcdef")


def test_ballot_that_waits_in_a_queue_across_the_closing_time_is_counted(serve_board, monkeypatch) -> None:
    served = serve_board(vote := BoardElection.opened(), CLOSES - 1)
    monkeypatch.setattr("evote.board.running.ARRIVAL_SECONDS", 30)

    def slow_sign_in(_) -> str:
        served.set_time(CLOSES + 29)
        return "voter-a"

    served.voter_app = create_app(vote.board, authenticate=slow_sign_in, host="vote.test")
    assert served.visitor().post("ballot", content=vote.encrypt("voter-a")).status_code == 200
    assert served.state()["vote"]["finishing"]
    served.set_time(CLOSES + 30)
    assert served.state()["duties"] == [{"step": "sign", "act": "close"}]
    assert vote.finish(CLOSES + 30)["council"]["blue"] == 1


def test_voter_who_loads_the_page_or_asks_for_a_slot_finishes_in_the_grace_period(serve_board) -> None:
    draft = make_draft()
    vote = BoardElection.opened(draft.replace(timetable=draft.timetable.replace(grace_ends=CLOSES + 60)))
    served = serve_board(vote, CLOSES - 1)
    served.visitor("voter-a").get("voter").raise_for_status()
    served.visitor("voter-b").post("slot", json={"contest": "council"}).raise_for_status()
    served.set_time(CLOSES + 59)
    assert served.visitor().get("election").json()["phase"] == "grace"
    casts = [
        served.visitor(one).post("ballot", content=vote.encrypt(one))
        for one in ("voter-a", "voter-b", "voter-c")
    ]
    assert [cast.is_success for cast in casts] == [True, True, False]


@pytest.mark.parametrize(
    ("contest", "choice"),
    [
        (
            Contest.of_lists("V" * 64, {f"List {n}": [f"Name {n}"] for n in range(40)}, seats=1),
            Choice.blank(),
        ),
        (
            QuestionContest.of_questions("Vote", [Question.of_ranking("Order", OPTIONS)]),
            Choice.ranking(dict.fromkeys(OPTIONS, 1)),
        ),
    ],
    ids=["lists", "ranking"],
)
def test_body_is_limited_to_the_largest_ballot(serve_board, contest, choice) -> None:
    vote = BoardElection.opened(make_draft(contest))
    visitor = serve_board(vote).visitor("voter-a")
    ballot = encrypt_ballot(vote.board.election, vote.board.slot("voter-a", contest.id), choice).to_bytes()
    assert visitor.post("ballot", content=ballot).status_code == 200
    assert refusal(visitor.post("receipt", content=ballot + bytes(1000))) == (413, "WEB-2")


def test_reads_are_answered_while_every_cast_waits(serve_board, monkeypatch) -> None:
    serve_board(vote := BoardElection.opened())
    app = create_app(vote.board, authenticate=lambda _: "voter-a", host="vote.test", threads=1)
    ballot, cast = vote.encrypt("voter-a"), box.cast_ballot
    is_waiting, may_go_on = threading.Event(), threading.Event()

    def waiting(*arguments):
        is_waiting.set()
        assert may_go_on.wait(DEADLINE)
        return cast(*arguments)

    async def visit() -> None:
        async with (
            httpx.AsyncClient(transport=httpx.ASGITransport(app), base_url="https://vote.test/v1") as client,
            anyio.create_task_group() as group,
        ):
            headers = {"Content-Type": "application/json"}
            group.start_soon(lambda: client.post("ballot", content=ballot, headers=headers))
            await anyio.to_thread.run_sync(is_waiting.wait, DEADLINE)
            assert (await client.get("voter")).json()["contests"] == {"council": "not voted"}
            may_go_on.set()

    monkeypatch.setattr(box, "cast_ballot", waiting)
    anyio.run(visit)
    assert vote.board.has_voted("voter-a", "council")
