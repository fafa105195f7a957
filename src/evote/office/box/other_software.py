# SPDX-License-Identifier: GPL-3.0-or-later
"""Recording that a vote is closed or counted by software that the bureau has neither sealed nor accepted.

Spec: EVT-2
"""

from __future__ import annotations

from typing import Literal

from evote._core.record.sealed_election_data import PublicElection
from evote.errors import StateError
from evote.software import loaded_software
from evote.storage.election.operations_journal import SERVICE, Journal


def record_other_software(
    journal: Journal, election: PublicElection, step: Literal["Closed", "Counted"], now: float
) -> None:
    """Add an alert to the journal, once for each step and software, unless this is the election's software."""
    for running in loaded_software():
        if running == election.software:
            continue
        detail = f"{step} by other software, {running.release} {running.digest.hex()[:16]}."
        try:
            journal.record("alert", actor=SERVICE, now=now, detail=detail, once=True)
        except StateError as error:
            if error.check != "EVT-2":  # a full journal must not keep a vote from ending
                raise
