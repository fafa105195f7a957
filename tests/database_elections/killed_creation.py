# SPDX-License-Identifier: GPL-3.0-or-later
"""`python killed_creation.py ADDRESS`: for each number that it reads, a child creates a vote and has it sealed.

The child is killed at that write or commit. A line then names the step; it is empty if there were fewer.
"""

from __future__ import annotations

import os
import signal
import sys

from sqlalchemy import Engine, event

from evote import KeyPolicy
from evote.web import Elections
from support.dying import Dying
from support.hosted import hosted_draft


def create(votes: Elections) -> None:
    votes.create("agm", hosted_draft(KeyPolicy.server_held("The club")), voters={"1": "Ada", "2": "Bo"})


def create_and_die(address: str, place: int) -> None:
    dying = Dying(place, sys.stdout.fileno(), "")
    dying.watch()

    @event.listens_for(Engine, "after_cursor_execute")
    def count_write(_connection, _cursor, statement: str, *_: object) -> None:
        if (verb := statement.split(maxsplit=1)[0]) in ("CREATE", "INSERT", "UPDATE", "DELETE"):
            dying.step(f"after {verb}")

    create(votes := Elections(address, url="http://localhost/votes", sign_in="/"))
    os.write(sys.stdout.fileno(), b"created, ")
    votes.tick()


if __name__ == "__main__":
    for line in sys.stdin:
        if not (child := os.fork()):
            create_and_die(sys.argv[1], int(line))
            os._exit(0)
        assert os.waitstatus_to_exitcode(os.waitpid(child, 0)[1]) in (0, -signal.SIGKILL)
        print(flush=True)
