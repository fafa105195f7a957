# SPDX-License-Identifier: GPL-3.0-or-later
"""BBD-12: requests advance a board, in one thread that both of its applications share."""

# ruff: noqa: F811 - an imported fixture is named as an argument
from __future__ import annotations

import threading
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from unittest.mock import Mock, patch

import pytest

from evote.web._board import background_passes, request_scheduler
from support.board_election import CLOSES, OPENS, BoardElection
from support.served_board import ServedBoard, serve_board  # noqa: F401 - a fixture
from support.waiting import DEADLINE


@pytest.fixture
def served(serve_board) -> ServedBoard:
    return serve_board(BoardElection.opened())


@contextmanager
def held_pass(served: ServedBoard) -> Iterator[list[str]]:
    """Let a request start a pass, and hold that at its end. Yield what the passes have returned."""
    advance = request_scheduler.serve_pass
    results = []
    is_held = threading.Event()
    may_end = threading.Event()

    def holding(board) -> str:
        awaited = advance(board)
        results.append(awaited)
        if not is_held.is_set():
            is_held.set()
            may_end.wait(DEADLINE)
        return awaited

    with patch.object(request_scheduler, "serve_pass", holding), ThreadPoolExecutor(1) as pool:
        request = pool.submit(served.visitor("voter-a").get, "voter")
        try:
            assert is_held.wait(DEADLINE)
            yield results
        finally:
            may_end.set()
        assert request.result().status_code == 200


def test_requests_open_and_close_the_vote_without_a_job(serve_board) -> None:
    vote = BoardElection()
    assert vote.ask_trustees(OPENS - 60) == "opening"
    served = serve_board(vote, OPENS)
    assert served.visitor("voter-a").post("ballot", content=vote.encrypt("voter-a")).status_code == 200
    served.set_time(CLOSES)
    assert served.state()["duties"] == [{"step": "sign", "act": "close"}]


def test_both_applications_answer_during_a_pass_and_start_no_other(served) -> None:
    ballot = served.vote.encrypt("voter-b")
    with held_pass(served) as results:
        assert served.state()["stage"] == "voting"
        assert served.visitor("voter-b").post("ballot", content=ballot).status_code == 200
    assert results == ["voters"]


def test_post_during_a_pass_causes_another_pass(served) -> None:
    served.set_time(CLOSES)
    with held_pass(served) as results:
        for trustee in ("chair", "clerk"):
            assert served.post(trustee, served.files_of(trustee, CLOSES)) == [204]
        assert "close.json" not in served.board.record
    assert len(results) == 2
    assert "close.json" in served.board.record


def test_extension_is_in_force_before_its_last_signature_is_acknowledged(served) -> None:
    served.board.extend_vote(CLOSES + 60, OPENS, reason="An outage.")
    with held_pass(served):
        for trustee in ("chair", "clerk"):
            assert served.post(trustee, served.files_of(trustee, OPENS)) == [204]
        assert served.board.election.timetable.closes == CLOSES + 60


def test_reads_start_no_pass_during_the_pause_but_a_post_does(served, monkeypatch) -> None:
    monkeypatch.setattr(background_passes, "_PAUSE_SECONDS", float("inf"))
    monkeypatch.setattr(background_passes, "_MAX_PAUSE_SECONDS", float("inf"))
    served.set_time(CLOSES)
    monkeypatch.setattr(request_scheduler, "serve_pass", Mock(wraps=request_scheduler.serve_pass))
    served.visitor().get("election")
    served.state()
    assert request_scheduler.serve_pass.call_count == 1
    served.post("chair", served.files_of("chair", CLOSES))
    assert request_scheduler.serve_pass.call_count == 2


def test_failing_pass_is_logged_once_without_its_text_and_alerts_the_trustees(
    served, caplog, monkeypatch
) -> None:
    before = served.state()
    monkeypatch.setattr(
        request_scheduler,
        "serve_pass",
        Mock(wraps=request_scheduler.serve_pass, side_effect=ConnectionError("voter-a")),
    )
    assert served.visitor("voter-a").post("ballot", content=served.vote.encrypt("voter-a")).status_code == 200
    failing = served.state()
    assert len(failing["alerts"]) == 1
    assert failing["revision"] != before["revision"]
    assert request_scheduler.serve_pass.call_count == 2
    assert caplog.messages == ["The board could not advance: ConnectionError"]
    request_scheduler.serve_pass.side_effect = None
    assert served.state()["alerts"] == []
