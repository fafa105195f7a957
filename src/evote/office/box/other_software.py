# SPDX-License-Identifier: GPL-3.0-or-later
"""Recording that a vote is closed or counted by software that the bureau has neither sealed nor accepted.

Spec: EVT-2
"""

from __future__ import annotations

from evote._core.record.sealed_election_data import PublicElection
from evote.board.sealed_software import Step, other_software_details
from evote.errors import StateError
from evote.software import loaded_software
from evote.storage.election.operations_journal import SERVICE, Journal


def record_other_software(journal: Journal, election: PublicElection, step: Step, now: float) -> None:
    """Add an alert to the journal, once for each step and software, unless this is the election's software."""
    for detail in other_software_details(loaded_software(), election.software, step):
        try:
            journal.record("alert", actor=SERVICE, now=now, detail=detail, once=True)
        except StateError as error:
            if error.check != "EVT-2":  # a full journal must not keep a vote from ending
                raise
