# SPDX-License-Identifier: GPL-3.0-or-later
"""Advancing a board when a request comes, and a real one twice a minute: a mounted application has no lifespan.

If all workers may sleep or be recycled, a job must also call `advance` every minute, or there is a gap. An election
that is not opened by its closing time never opens (ACT-2), and needs a new secret and empty tables. A ballot is dated
when its last byte has come, before any queue. One that then waits over 30 seconds can miss its batch, and is late if
there is no other.

Spec: BBD-12, GAP-1
"""

from __future__ import annotations

import logging
import threading
from contextlib import suppress
from functools import partial
from typing import Final
from weakref import WeakKeyDictionary, ref

from evote._core.protocol.gaps import PASS_SECONDS, applies_to
from evote._internal.clock import system_clock
from evote._internal.host_process import notice_fork, reset_after_fork
from evote.board.api import Board, context_of
from evote.board.context import Context
from evote.board.gaps import note_pass
from evote.board.steps import Outcome, Pass, run_pass
from evote.errors import EvoteError
from evote.web._board.background_passes import BackgroundPasses

log = logging.getLogger("evote.web")


def board_time(board: Context) -> int:
    """Return the present time, by the database's clock if the board follows that."""
    return board.running.time(int(system_clock()))


def serve_pass(board: Board) -> Outcome:
    """Take the due steps as a web worker does, which waits for ballots in queues, and for no other process."""
    return run_pass(context_of(board), Pass(int(system_clock()), "request"))


class RequestScheduler:
    """One process's passes over a board that it serves.

    Attributes:
        awaited: What the last pass has returned.
        failure: The kind of its error, or "".
    """

    def __init__(self) -> None:
        self._reset()
        self._passes = BackgroundPasses()
        self.awaited = ""
        self.failure = ""
        reset_after_fork(self, RequestScheduler._reset)

    def _reset(self) -> None:
        self._lock = threading.Lock()
        self._is_ticking = False
        self._has_ended = threading.Event()

    def keep_ticking(self, board: Board) -> None:
        """Have this process pass over a real vote twice a minute, or a quiet quarter of an hour would be a gap."""
        notice_fork()
        with self._lock:
            if self._is_ticking or not applies_to(context_of(board).secret.election.manifest):
                return
            threading.Thread(
                target=self._tick, args=(ref(board),), name="evote-board-minute", daemon=True
            ).start()
            self._is_ticking = True

    def _tick(self, served: ref[Board]) -> None:
        while not self._has_ended.wait(PASS_SECONDS):
            if (board := served()) is None:
                return
            with suppress(EvoteError):  # the pass below meets it too, and logs it
                # Even if a long step is still running.
                note_pass(context_of(board), board_time(context_of(board)))
            self.catch_up(board)
            del board  # the thread must not keep it alive

    def catch_up(self, board: Board, *, after_post: bool = False) -> None:
        """Start a pass, unless one is running or has just ended, and wait briefly for it.

        After a post there is always another pass, since a running one may have missed what was posted.
        """
        self.keep_ticking(board)  # no thread outlives a fork
        self._passes.start(partial(self._advance, board), again=after_post)

    def _advance(self, board: Board) -> None:
        try:
            awaited = serve_pass(board)
        except Exception as error:  # noqa: BLE001 - the text of a driver's error may hold anything
            failure = str(error) if isinstance(error, EvoteError) else type(error).__name__
            if failure != self.failure:
                log.error("The board could not advance: %s", failure)  # noqa: TRY400 - no traceback
            self.failure = failure
        else:
            if awaited == "gap" != self.awaited:
                log.error(
                    "The board has a gap, so nothing is published or counted. Its alerts say what to do."
                )
            self.awaited, self.failure = awaited, ""
            if awaited == "ended":
                self._has_ended.set()


_SCHEDULERS: Final[WeakKeyDictionary[Board, RequestScheduler]] = WeakKeyDictionary()


def scheduler_of(board: Board) -> RequestScheduler:
    """Return the scheduler that all of a board's applications share in this process."""
    scheduler = _SCHEDULERS.setdefault(board, RequestScheduler())
    scheduler.keep_ticking(board)
    return scheduler
