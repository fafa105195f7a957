# SPDX-License-Identifier: GPL-3.0-or-later
"""Taking a hosted election's due steps one after another, and remembering those that fail.

Spec: RMT-18
"""

from __future__ import annotations

import logging
from collections.abc import Callable
from typing import Final

from evote.board.file_repair import repair_acts
from evote.errors import EvoteError
from evote.languages import describe_error, translate
from evote.office.organiser_api import Office
from evote.office.remote.snapshot import Snapshot
from evote.office.remote.steps import Steps
from evote.office.remote.stored_state import Failure, read_state, set_state
from evote.office.remote.used_keys import UsedKeys
from evote.storage.file_location_type import Location

RETRY_SECONDS: Final = 30  # a failing step may take minutes, and must not run after every request
_MAX_STEPS: Final = 50  # twice what a whole election takes with a server-held key
_READING: Final = "read"
log = logging.getLogger("evote.office")


def take_due_steps(office: Office[Location], used_keys: UsedKeys) -> list[str]:
    """Take every step that is due, and return their names. The caller holds the lock of `advance`.

    A step that fails does not keep the others from being taken: an amendment may be what lets the vote open.
    """
    directory, taken = office.folder, list[str]()
    stored = read_state(directory).failures
    failures = {failure.step: failure for failure in stored}
    failed_now = set[str]()

    def attempt(name: str, step: Callable[[], object]) -> bool:
        try:
            step()
        except (EvoteError, OSError) as error:
            failure = _describe_failure(name, error, office.clock())
            if name not in failures or failures[name].english != failure.english:
                log.error("The step '%s' failed: %s", name, failure.english)  # noqa: TRY400
            failures[name] = failure
            failed_now.add(name)
            return False
        failures.pop(name, None)
        return True

    def is_postponed(name: str) -> bool:
        # Any progress may have removed the cause of an earlier failure.
        is_recent = name in failures and 0 <= office.clock() - failures[name].time < RETRY_SECONDS
        return name in failed_now or (is_recent and not taken)

    due: dict[str, Callable[[], object]] = {}

    def find_due_steps() -> None:
        due.clear()
        if _READING in failures:
            repair_acts(directory)
        due.update(Steps(office, Snapshot(directory, office.clock()), used_keys).due())

    while len(taken) < _MAX_STEPS and attempt(_READING, find_due_steps):
        name = next((name for name in due if not is_postponed(name)), None)
        if name is None:
            break
        if attempt(name, due[name]):
            taken.append(name)
    remaining = tuple(failure for name, failure in failures.items() if name in (*due, _READING))
    if remaining != stored:
        set_state(directory, failures=remaining)
    return taken


def _describe_failure(step: str, error: EvoteError | OSError, now: float) -> Failure:
    sentence = describe_error(error)
    return Failure.make(
        step=step,
        time=int(now),
        check=error.check if isinstance(error, EvoteError) else "",
        english=translate("en", sentence),
        french=translate("fr", sentence),
    )
