# SPDX-License-Identifier: GPL-3.0-or-later
"""Crashes of `Exchange.advance`: images of the folder at every durable write, and a process that is really killed.

`python hosted_crashes.py ROOT HOLDER EVERY` runs a whole election in ROOT, whose key is held by the `server` or by
`trustees`, and prints where it was killed. It is a program of its own, because it forks.
"""

from __future__ import annotations

import os
import sys
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from pathlib import Path

import pytest

from evote import KeyPolicy
from evote._core.crypto.thread_pool import thread_limit
from evote.office.remote.snapshot import RemoteDuty
from support import shortcuts
from support.dying import Dying
from support.folders import copy_folder
from support.hosted import CLOSES, OPENS, HostedElection, hosted_draft
from support.seeding import seed_secrets


def run_with_trustees(root: Path, prepare: Callable[[HostedElection], object]) -> HostedElection:
    """Run an election that needs every automatic step: a key meeting, a resealing, amendments, a tie and remarks."""
    hosted = HostedElection.create(root)
    prepare(hosted)
    exchange, office = hosted.exchange, hosted.office
    with pytest.MonkeyPatch.context() as patch:
        seed_secrets("hosted meeting", patch.setattr)
        exchange.open_key_meeting()
        hosted.join()
    hosted.run_until("scheduled")
    exchange.unfreeze()
    office.revise(office.draft.replace(title="Corrected"))
    exchange.submit("The title was wrong.")
    hosted.run_until("voting")
    hosted.cast(("together", "renewal"))
    office.extend_vote(CLOSES + 600, reason="An outage.")
    hosted.play("alice", "bruno")
    office.suspend(reason="Nobody signs this.")
    hosted.at(CLOSES + 7200)
    hosted.run_until("tie")
    office.draw_by_hand("council", ["renewal", "together"], witnesses=["Ada", "Bea"])
    hosted.run_until("minutes")
    hosted.do("alice", RemoteDuty("sign", "minutes"))
    hosted.seat("chloe").post_remarks("I object.")
    return hosted.run_until("ended")


def run_with_server_key(root: Path, prepare: Callable[[HostedElection], object]) -> HostedElection:
    """Run an election in which the server is the only trustee, with an amendment."""
    hosted = HostedElection.create(root, hosted_draft(KeyPolicy.server_held("The voting server")))
    prepare(hosted)
    hosted.exchange.submit()
    hosted.exchange.advance()
    hosted.at(OPENS)
    hosted.cast()
    hosted.office.extend_vote(CLOSES + 600, reason="An outage.")
    hosted.exchange.advance()
    hosted.at(CLOSES + 600)
    return hosted


SCENARIOS = {"trustees": run_with_trustees, "server": run_with_server_key}


@dataclass(frozen=True)
class CrashImage:
    """The files as a crash would have left them at `where`, and what `advance` reached without a crash."""

    root: Path
    now: float
    where: str
    reached: dict[str, object]


class _Imaging(Dying):
    """Calls a function, instead of dying, at each step that changes what a later process would read."""

    def __init__(self, take: Callable[[str], object]) -> None:
        super().__init__(0, -1, "")
        self._take = take

    def step(self, what: str, last: Callable[[], object] | None = None) -> None:
        # "before replace" leaves a temporary file. Removing a missing file raises, and so has no "after".
        if what.startswith(
            ("before replace", "after replace", "after rename", "after unlink", "after commit")
        ):
            self._take(what)


def crash_images(
    holder: str, work: Path, describe: Callable[[HostedElection], dict], every: int
) -> Iterator[CrashImage]:
    """Run a scenario, and yield an image for one in `every` of the durable steps of `advance`."""
    images: list[CrashImage] = []
    places = [0]

    def prepare(hosted: HostedElection) -> None:
        advance = hosted.exchange.advance

        def imaging_advance() -> list[str]:
            reached: dict[str, object] = {}

            def take(where: str) -> None:
                places[0] += 1
                if places[0] % every == 0:
                    copy = copy_folder(hosted.root, work / str(places[0]))
                    images.append(CrashImage(copy, hosted.clock.now, f"{places[0]}: {where}", reached))

            with pytest.MonkeyPatch.context() as patch:
                _Imaging(take).watch(patch.setattr)
                steps = advance()
            reached.update(describe(hosted) if steps else {})
            return steps

        hosted.exchange.advance = imaging_advance

    assert SCENARIOS[holder](work / "whole", prepare).stage == "ended"
    yield from images


def _kill_repeatedly(hosted: HostedElection, every: int) -> None:
    """Make each call of `advance` run in processes that are killed ever later, until one survives."""
    advance = hosted.exchange.advance

    def killed_advance() -> list[str]:
        deaths: list[str] = []
        while True:
            if (child := os.fork()) == 0:
                Dying(every * (len(deaths) + 1), sys.stdout.fileno(), "").watch()
                os._exit(2 if advance() else 0)
            code = os.waitstatus_to_exitcode(os.waitpid(child, 0)[1])
            if code >= 0:
                assert code in (0, 2)
                alerts = hosted.exchange.status().alerts
                assert {alert.kind for alert in alerts} <= {"lapsed"}, alerts  # the unsigned suspension
                return deaths + ["steps"] * code
            deaths.append("killed")
            print(flush=True)

    hosted.exchange.advance = killed_advance


if __name__ == "__main__":
    with thread_limit(1), shortcuts.computing_once():
        SCENARIOS[sys.argv[2]](Path(sys.argv[1]), lambda hosted: _kill_repeatedly(hosted, int(sys.argv[3])))
