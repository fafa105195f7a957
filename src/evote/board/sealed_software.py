# SPDX-License-Identifier: GPL-3.0-or-later
"""Comparing the software that runs a board with the one that its trustees have sealed or accepted.

Spec: BBD-34, BOX-12, EVT-2
"""

from __future__ import annotations

from collections.abc import Iterable
from typing import Literal

from evote._core.manifest.sealed_manifest import Software
from evote._core.protocol.manifest_and_seal_building import UNSPECIFIED_SOFTWARE
from evote._core.record.amendments import SoftwareChange
from evote.board.context import Context
from evote.board.operations import step_event_rows
from evote.board.running import Installation
from evote.board.state import State
from evote.board.tables import NO_ROWS, Rows
from evote.errors import StateError

Step = Literal["Closed", "Counted"]


def _installation(board: Context) -> Installation | None:
    """Return the caller's, if the seal names a software."""
    return None if board.secret.election.software == UNSPECIFIED_SOFTWARE else board.installation


def is_other_software(board: Context, state: State, *, afresh: bool = False) -> bool:
    """Tell whether a sealed vote has another software than the installed one. With `afresh`, every file is read."""
    if not (state.election and (installation := _installation(board))):
        return False
    if afresh:
        installation.clear_software_cache()
    return installation.software() != board.election_at(state).software


def software_change(board: Context) -> SoftwareChange:
    """Return the change that accepts the installed software."""
    if not (installation := _installation(board)):
        raise StateError(
            "This vote's seal names no software, so an upgrade needs no amendment.", check="BBD-34"
        )
    installation.clear_software_cache()
    return SoftwareChange.make(software=installation.software())


def other_software_details(loaded: Iterable[Software], sealed: Software, step: Step) -> list[str]:
    """Return the detail of an alert for each software that takes a step, and is not the election's."""
    return [
        f"{step} by other software, {one.release} {one.digest.hex()[:16]}." for one in loaded if one != sealed
    ]


def other_software_rows(board: Context, state: State, step: Step, beside: Rows = NO_ROWS) -> Rows:
    """Return a step's private rows, with those alerts."""
    if not (installation := _installation(board)):
        return beside
    for detail in other_software_details(
        installation.loaded_software(), board.election_at(state).software, step
    ):
        beside = step_event_rows(board, "alert", detail, beside=beside, once=True)
    return beside
