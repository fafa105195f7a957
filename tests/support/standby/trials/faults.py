# SPDX-License-Identifier: GPL-3.0-or-later
"""Holds a worker at a point, applies a fault, and asserts that it took effect."""

from __future__ import annotations

import signal
from collections.abc import Callable
from typing import NamedTuple

import psutil

from support.standby.trials.lane import Lane
from support.standby.trials.server import Server

OPERATIONS = ("cast", "publication", "closing")


class Trial(NamedTuple):
    fault: str
    point: str

    def __str__(self) -> str:
        return f"{self.fault}, {self.point}"

    @property
    def operation(self) -> str:
        return self.point.partition(":")[0]


class Operation:
    """A cast, publication or closing, begun and held at a point if one is given."""

    def __init__(self, lane: Lane, name: str, point: str = "") -> None:
        self.lane, self.name = lane, name
        lane.wait_for_standby()
        lane.cast(at=lane.active())  # an acknowledged ballot that waits under the slot key
        lane.wait_for_casts()
        lane.forget_events()
        (lane.faults / "hold").touch()
        (lane.faults / "plan").write_text(point or name)
        if name == "cast":
            self._voter = lane.voters.pop()
            lane.cast(self._voter)
        else:
            (lane.vote.publish if name == "publication" else lane.vote.close)()
        if point:
            lane.wait(lambda: lane.events("held") or name in lane.events("completed"), "the point")
            assert lane.events("held"), "the point was not reached"
            server, worker = lane.events("held")[0].split()
            self.server, self.worker = lane.servers[server], psutil.Process(int(worker))
            lane.note_checkpoints()
            if name == "publication":
                lane.cast()

    def release(self) -> None:
        (self.lane.faults / "hold").unlink()

    def has_ended(self) -> bool:
        """Tell whether the worker that was held has left the operation, in whatever way."""
        return bool(self.lane.events("ended")) or not self.worker.is_running()

    def finish(self, at: Server | None = None) -> None:
        """Wait until the site has done the operation. The voter of a cast tries another ballot meanwhile."""
        lane = self.lane
        if self.name == "cast":
            is_done = lane.cast(self._voter, 1, at).done
        else:
            is_done = lane.is_published if self.name == "publication" else lane.is_closed
        lane.wait(lambda: lane.note_checkpoints() or is_done() or lane.has_refused(), f"the {self.name}")
        assert not lane.has_refused(), "the site refuses to go on"
        lane.note_checkpoints()

    def replace_server(self) -> Server:
        self.server.kill()
        new = self.lane.take_over(self.server)
        self.server.start()
        return new

    def resume_workers_first(self) -> None:
        """The old supervisor would kill the worker before it could do harm, so it comes last."""
        self.server.signal(signal.SIGCONT, supervisor=False)
        self.lane.wait(lambda: self.has_ended() or self.server.supervisor_is_writing(), "the resumed worker")
        self.lane.note_checkpoints()
        self.server.signal(signal.SIGCONT)
        self.lane.wait(lambda: not self.worker.is_running(), "the old server to kill its workers")
        self.lane.note_checkpoints()
        if self.name != "closing":  # the next trial need not wait until it tries for the lease again
            self.server.kill()
            self.server.start()


def _kill_server(held: Operation) -> None:
    new = held.replace_server()
    assert not held.worker.is_running()
    assert not held.lane.events("ended")
    held.finish(new)


def _kill_worker(held: Operation) -> None:
    held.worker.kill()
    held.finish(held.server)
    held.lane.wait_for_casts()
    assert not held.lane.events("ended")
    assert held.lane.active() is held.server, "the other worker did not continue"
    held.replace_server()


def _pause(held: Operation) -> None:
    held.server.signal(signal.SIGSTOP)
    held.finish(held.lane.take_over(held.server))
    assert held.worker.status() == psutil.STATUS_STOPPED
    held.release()
    held.resume_workers_first()


def _partition(held: Operation) -> None:
    held.server.link.signal(signal.SIGSTOP)
    try:
        held.release()
        held.finish(held.lane.take_over(held.server))
        held.lane.wait(held.server.delayed_bytes, "delayed bytes")
        held.server.signal(signal.SIGSTOP)
    finally:
        held.server.link.signal(signal.SIGCONT)
    held.resume_workers_first()


def _fill_disk(held: Operation, server: Server) -> None:
    lane = held.lane
    (flag := lane.faults / f"full-{server.name}").touch()
    held.release()
    lane.wait(held.has_ended, "the worker")
    lane.note_checkpoints()
    if server is not held.server and held.name == "cast":  # which gives a standby nothing to write
        lane.vote.publish()
        lane.wait(lane.is_published, "the publication")
    lane.wait(lambda: lane.events("refused"), "a refused write")
    flag.unlink()
    held.finish()


def _lose_answer(held: Operation) -> None:
    (flag := held.lane.faults / "lose").touch()
    held.release()
    held.lane.wait(lambda: held.lane.events("lost"), "the cut")
    flag.unlink()
    held.finish()


def _after_failover(held: Operation) -> None:
    assert not held.lane.events("ended")
    held.release()
    held.finish()


FAULTS: dict[str, Callable[[Operation], None]] = {
    "kill-server": _kill_server,
    "kill-worker": _kill_worker,
    "pause": _pause,
    "partition": _partition,
    "fill-active": lambda held: _fill_disk(held, held.server),
    "fill-standby": lambda held: _fill_disk(held, held.lane.other(held.server)),
    "lose-answer": _lose_answer,
    "failover": _after_failover,  # the runner fails the database over, for all lanes at once
}


def trials_at(points: list[str]) -> list[Trial]:
    return [
        Trial(fault, point)
        for fault in FAULTS
        for point in points
        if fault != "lose-answer" or " commit of " in point
    ]
