# SPDX-License-Identifier: GPL-3.0-or-later
"""One attempt at a backup, and running it in a process that slows no page and can be stopped if a disk hangs."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from contextlib import AbstractContextManager, nullcontext
from pathlib import Path
from typing import Final

from pydantic import BaseModel

from evote.errors import EvoteError
from evote.office.box.copied_stores import find_damage_during_casts
from evote.office.election_snapshot import ElectionSnapshot
from evote.office.remote.stored_state import read_state
from evote.storage.election.handed_over_marker import is_handed_over
from evote.storage.election.spare_folder import verify_spare_not_ahead
from evote.storage.files import hold_lock, is_file
from evote.web._hosting.backup.changes import is_voting
from evote.web._hosting.child_process import run_module
from evote.web._hosting.integrity.state import check_lock_path
from evote.web._hosting.problems import Problems

TIMEOUT_SECONDS: Final = 1800


class Outcome(BaseModel):
    """Whether the file was written, whether it is complete (see `KeptFile`), and what the operator must be told."""

    is_written: bool = False
    is_complete: bool = False
    problems: list[str] = []
    spare_problems: list[str] = []


def between_checks(folder: Path) -> AbstractContextManager[None]:
    """Keep integrity checks away. A backup that met one would hold the advance lock meanwhile, and stop every step."""
    lock = check_lock_path(folder)
    return (
        hold_lock(lock) if is_file(lock) else nullcontext()
    )  # making the file would put off the first check


def is_plainly_damaged(folder: Path, taken: ElectionSnapshot) -> bool:
    """Tell whether a snapshot is of an open vote that is known to be damaged or outdated. Other jobs report that."""
    if not is_voting(folder):
        return False
    try:
        read_state(folder)
        verify_spare_not_ahead(folder / "private")
    except EvoteError:  # in doubt, the earlier backups stay
        return True
    return taken.missing > 0 or any(problem.kind == "damaged" for problem in Problems().of(folder))


def unseen_damage(voting: Iterable[Path]) -> Iterator[str]:
    """Read every ballot of these open votes, and yield a sentence for each whose last snapshot may be useless."""
    for folder in voting:
        try:
            if not is_handed_over(folder / "private") and (damage := find_damage_during_casts(folder)):
                yield f"{folder.name} is damaged: {damage}."
        except (EvoteError, OSError) as error:  # in doubt, the earlier backups stay
            yield f"{folder.name} could not be checked: {error}"


def attempt_in_subprocess(module: str, *arguments: str, secret: bytes = b"") -> Outcome | None:
    """Run a module that prints an `Outcome`, with `secret` as its input; return None if it does not finish.

    The process keeps its normal priority, because casts wait while it reads the register.
    """
    try:
        return Outcome.model_validate_json(
            run_module(module, *arguments, seconds=TIMEOUT_SECONDS, secret=secret)
        )
    except ValueError:  # the caller reports it
        return None
