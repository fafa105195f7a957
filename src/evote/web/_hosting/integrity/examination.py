# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs one integrity check. As a program, which slows no page and can be stopped, it prints the findings as JSON."""

from __future__ import annotations

import json
import sys
from contextlib import suppress
from pathlib import Path
from typing import Final

from evote._internal.clock import Clock, system_clock
from evote._internal.host_process import can_start_python
from evote.errors import REFUSALS, EvoteError
from evote.notices import collect_notices
from evote.office.box.cast_stop import update_cast_stop_in
from evote.office.box.service import BallotBox
from evote.phrases import Phrase
from evote.storage.server_term import NotActive
from evote.web._hosting.child_process import run_module
from evote.web._hosting.integrity.findings import (
    LOSS_RULES,
    REFUSED,
    UNCHECKED,
    Finding,
    finding_from_alert,
    finding_from_notice,
    make_finding,
)

TIMEOUT_SECONDS: Final = 1800
"""A check is stopped after this time, because it keeps the log locked."""


def examine(folder: Path | str, actor: str, clock: Clock = system_clock) -> list[Finding] | None:
    """Return what is wrong, was repaired or was left unchecked; None if another server has taken over."""
    with collect_notices() as noticed:
        try:
            with BallotBox.open(folder, clock=clock) as box:
                found = [finding_from_alert(alert) for alert in box.check_integrity(actor=actor).alerts]
        except NotActive:  # the other server checks
            return None
        except REFUSALS as error:
            not_the_writer = error.check == "BRD-17"  # which says nothing about the election
            found = [make_finding(UNCHECKED if not_the_writer else REFUSED, error) | {"check": error.check}]
            if error.check in LOSS_RULES:  # a process that has the box open already would go on casting
                with suppress(EvoteError):  # a reading that fails changes nothing
                    update_cast_stop_in(Path(folder))
        except (EvoteError, OSError) as error:  # reported as "could not be checked"
            found = [make_finding(UNCHECKED, error)]
    return found + [finding_from_notice(sentence) for sentence in noticed.sentences.values()]


def examine_in_subprocess(folder: Path, actor: str) -> list[Finding] | None:
    """Run `examine` in a process of its own where possible. If that fails, the one finding is `unchecked`."""
    if not can_start_python():
        return examine(folder, actor)
    try:
        findings: list[Finding] | None = json.loads(
            run_module(__name__, str(folder), actor, seconds=TIMEOUT_SECONDS)
        )
    except ValueError:  # which says nothing about the election
        return [make_finding(UNCHECKED, Phrase("The checking program was interrupted, or took too long."))]
    return findings


if __name__ == "__main__":
    json.dump(examine(sys.argv[1], sys.argv[2]), sys.stdout)
