# SPDX-License-Identifier: GPL-3.0-or-later
"""The awaitable cast: its result, the event loop, and cancellation (BOX-6)."""

from __future__ import annotations

import asyncio
import gc
import threading
from concurrent.futures import ThreadPoolExecutor

import pytest

from evote.box import BallotBox
from evote.errors import AlreadyVoted, InvalidBallot, StateError
from evote.office.box import casting
from support.small_election import World, encrypt
from support.waiting import DEADLINE


class PausedCasts:
    """Holds each cast before it starts, until `resume` is set."""

    def __init__(self, monkeypatch: pytest.MonkeyPatch) -> None:
        self.started, self.resume = threading.Event(), threading.Event()
        cast_ballot = casting.cast_ballot

        def paused(*arguments: object) -> object:
            self.started.set()
            assert self.resume.wait(DEADLINE)
            return cast_ballot(*arguments)

        monkeypatch.setattr(casting, "cast_ballot", paused)

    async def start(self, box: BallotBox, voter: str, ballot: bytes) -> asyncio.Task:
        task = asyncio.create_task(box.cast_async(voter, ballot))
        assert await asyncio.to_thread(self.started.wait, DEADLINE)  # the loop runs while the cast is held
        return task


async def _run_ready_tasks() -> None:
    for _ in range(5):
        await asyncio.sleep(0)


def test_concurrent_async_casts_accept_one_ballot_per_voter(world: World) -> None:
    box = world.enter()
    voters = ["bea", "cyd", "dan", "eve", "bea"]
    ballots = [encrypt(box, voter, "council").to_bytes() for voter in voters]

    async def cast_all() -> list:
        return await asyncio.gather(*map(box.cast_async, voters, ballots), return_exceptions=True)

    results = dict(zip(ballots, asyncio.run(cast_all()), strict=True))
    accepted = [ballot for ballot, result in results.items() if not isinstance(result, AlreadyVoted)]
    assert [results[ballot] for ballot in accepted] == list(map(box.receipt, accepted))
    assert len(accepted) == box.turnout()["council"] == 4


def test_async_cast_raises_same_errors_as_synchronous_cast(world: World) -> None:
    box = world.enter()
    with pytest.raises(InvalidBallot):
        asyncio.run(box.cast_async("bea", b"{}"))
    box.close()
    with pytest.raises(StateError) as caught:
        asyncio.run(box.cast_async("bea", b"{}"))
    assert caught.value.check == "BOX-12"


@pytest.mark.parametrize("voter", ["bea", "nobody"])
def test_cancelling_async_cast_waits_until_running_cast_finishes(
    world: World, monkeypatch: pytest.MonkeyPatch, caplog: pytest.LogCaptureFixture, voter: str
) -> None:
    box, casts = world.enter(), PausedCasts(monkeypatch)
    ballot = encrypt(box, "bea", "council").to_bytes()

    async def cancel() -> None:
        task = await casts.start(box, voter, ballot)
        for _ in range(2):
            task.cancel()
            await _run_ready_tasks()
        was_done = task.done()
        casts.resume.set()
        with pytest.raises(asyncio.CancelledError):
            await task
        assert not was_done
        assert box.turnout()["council"] == (voter == "bea")

    asyncio.run(cancel())
    if voter == "bea":
        assert box.receipt(ballot) == box.cast("bea", ballot)
    else:
        gc.collect(1)
        assert "never retrieved" not in caplog.text


def test_cancelling_queued_async_cast_stores_no_ballot(world: World, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("evote.office.box.service.ThreadPoolExecutor", lambda *_: ThreadPoolExecutor(1))
    box, casts = world.enter(), PausedCasts(monkeypatch)
    first, second = (encrypt(box, voter, "council").to_bytes() for voter in ("bea", "cyd"))

    async def cancel() -> None:
        running = await casts.start(box, "bea", first)
        queued = asyncio.create_task(box.cast_async("cyd", second))
        await _run_ready_tasks()
        queued.cancel()
        with pytest.raises(asyncio.CancelledError):
            await queued
        casts.resume.set()
        assert await running == box.receipt(first)

    asyncio.run(cancel())
    box.close()  # waits for its threads
    with pytest.raises(StateError) as caught:
        world.enter().receipt(second)
    assert caught.value.check == "BOX-6"
