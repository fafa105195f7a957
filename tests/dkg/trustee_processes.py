# SPDX-License-Identifier: GPL-3.0-or-later
"""An office and its holders, each with processes, a home and a copy of the election of their own."""

from __future__ import annotations

import os
import re
import subprocess
import sys
import time
from collections.abc import Callable
from pathlib import Path

from evote import Office
from evote.manifest import Draft, Timetable
from evote.office.trustee_usb_file_exchange import export_election
from support.waiting import DEADLINE, wait_until

TESTS = Path(__file__).parents[1]


def code_of(trustee: str) -> str:
    return f"hidden words of {trustee}, kept apart"


def office_of(folder: Path, draft: Draft) -> Office:
    """Make an election whose hours are now, with three voters."""
    now = int(time.time())
    hours = Timetable.make(opens=now - 60, closes=now + 7200)
    office = Office.create(
        folder, draft.replace(timetable=hours, publication=draft.publication.replace(times=()))
    )
    office.import_roll([{"voter_id": one, "name": one, "contests": draft.contests[0].id} for one in "abc"])
    return office


class CeremonyProcesses:
    def __init__(self, base: Path, draft: Draft, inside: Callable[[str], list[str]] = lambda _: []) -> None:
        self.base, self.inside, self.office = base, inside, office_of(base / "office" / "election", draft)
        self.trustees = [one.id for _, one in draft.policy.members]
        self.started: list[subprocess.Popen] = []
        for one in self.trustees:
            (base / one).mkdir()
            (base / one / "code").write_text(code_of(one))
        self.export()

    def export(self, *who: str) -> None:
        for one in who or self.trustees:
            export_election(self.office.folder, self.base / one / "election")

    def seeded(self, who: str) -> dict[str, str]:
        """Return the environment in which somebody's next process has secrets of its own, the same in every run."""
        path = os.pathsep.join(map(str, (TESTS / "dkg" / "seeded", TESTS)))
        return {"PYTHONPATH": path, "SEED": f"{who} {len(self.started)}"}

    def start(self, who: str, *arguments: object) -> subprocess.Popen:
        home = self.base / who
        own = {"HOME": str(home), "TMPDIR": str(home), "EVOTE_STATE_HOME": str(home / "state")}
        with (self.base / f"{who}.log").open("wb") as log:
            command = [*self.inside(who), sys.executable, "-u", "-m", "evote", *map(str, arguments)]
            self.started.append(
                subprocess.Popen(
                    command,
                    cwd=home,
                    env=os.environ | own | self.seeded(who),
                    stdin=subprocess.DEVNULL,
                    stdout=log,
                    stderr=log,
                )
            )
        return self.started[-1]

    def said(self, who: str) -> str:
        return " ".join((self.base / f"{who}.log").read_text().split())

    def succeed(self, who: str, *arguments: object) -> str:
        assert self.start(who, *arguments).wait(DEADLINE) == 0, self.said(who)
        return self.said(who)

    def relay(self, address: str, *more: object) -> tuple[subprocess.Popen, str]:
        """Start the office's relay; return it and the address that it shows."""
        relay = self.start("office", "ceremony", "relay", "election", "--listen", address, "--port", 0, *more)
        wait_until(lambda: "this address: " in self.said("office") or relay.poll() is not None)
        assert relay.poll() is None, self.said("office")
        return relay, re.search(r"this address: (\S+)", self.said("office"))[1]

    def join(self, who: str, *way: object) -> subprocess.Popen:
        return self.start(who, "ceremony", "join", "election", "--as", who, *way, *self.own, "--yes")

    own = ("--out", "safe", "--code-file", "code")

    def close(self) -> None:
        for one in self.started:
            one.kill()
            one.wait()
