# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs a scheduled backup in a process of its own, so that it slows no page and can be stopped if a disk hangs.

The process keeps its normal priority, because casts wait while it reads the register.
"""

from __future__ import annotations

import subprocess
import sys
from pathlib import Path
from typing import Final

import django
from pydantic import BaseModel

from evote.errors import EvoteError

TIMEOUT_SECONDS: Final = 1800


class Outcome(BaseModel):
    """Whether the file was written, whether it has every election, and what the operator must be told."""

    is_written: bool = False
    is_complete: bool = False
    problems: list[str] = []


def back_up_in_subprocess(target: Path) -> Outcome:
    """Run `attempt_backup` in a new process."""
    command = [sys.executable, "-m", __name__, str(target)]
    try:
        done = subprocess.run(
            command, stdin=subprocess.DEVNULL, capture_output=True, check=True, timeout=TIMEOUT_SECONDS
        )
        return Outcome.model_validate_json(done.stdout)
    except (OSError, ValueError, subprocess.SubprocessError):
        return Outcome(problems=["The backup did not finish. To see why, run: evote-site backup SITE FILE"])


def attempt_backup(target: Path) -> Outcome:
    """Bring the spare folder up to date, since a backup is of little use without it, and write a backup."""
    from voting_site.backup.spare import attach_spares  # these need Django set up
    from voting_site.backup.writing import back_up

    problems = attach_spares()
    try:
        missing = back_up(target).problems
    except (EvoteError, OSError) as error:
        return Outcome(problems=[str(error), *problems])
    return Outcome(is_written=True, is_complete=not missing, problems=[*missing, *problems])


if __name__ == "__main__":
    django.setup()
    sys.stdout.write(attempt_backup(Path(sys.argv[1])).model_dump_json())
