# SPDX-License-Identifier: GPL-3.0-or-later
"""The question before a closing that would turn voters away, since no closing can be undone."""

from __future__ import annotations

from evote.languages import hour_in_words
from evote.office.box.election_phase import Phase, phase_of
from evote.office.organiser_api import Office
from evote.office.wizard.prompts import confirm
from evote.phrases import Phrase
from evote.storage.file_location_type import Location


def agrees_to_close(office: Office[Location]) -> bool:
    """Ask whether to close the vote if the box still takes ballots; otherwise there is nothing to ask."""
    election, now = office.election, office.clock()
    hours = election.timetable
    if phase_of(office.folder) != Phase.OPEN or now >= hours.grace_ends:
        return True
    if now >= hours.closes:
        return confirm(
            Phrase(
                "Voters who were signed in at the closing time may finish until {time}. Closing now turns them "
                "away. Close the vote for good?",
                time=hour_in_words(hours.grace_ends),
            )
        )
    if election.manifest.mode == "TEST":
        return confirm("This test election has not reached its closing time. Close the vote for good?")
    return True  # the box refuses, and says when the vote closes
