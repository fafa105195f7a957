# SPDX-License-Identifier: GPL-3.0-or-later
"""The verifier's notes, which the minutes print."""

from __future__ import annotations

from evote.verify.report_notes import Incident, _describe_incident
from support.simulator import LAWFUL, in_memory, small_world


def test_reason_shows_french_spaces_and_escapes_control_characters() -> None:
    incident = Incident("resealed", 0, -1, "Ajouts\xa0: 1\u202f!\x1b", ())
    assert str(_describe_incident(incident)).endswith("Reason: Ajouts : 1 !\\x1b")


def test_unsigned_amendment_among_signed_acts_is_noted() -> None:
    """REC-6."""
    world = small_world(in_memory(), votes={}, signers=LAWFUL)
    assert not any("not signed" in note for note in world.audit(until="open").notes)
    world.amend(world.amendment("lost", trustees=()))
    report = world.audit(until="open")
    assert report.verified
    assert any("not signed" in note for note in report.notes)


def test_late_closing_is_noted_without_vouching_for_the_time_of_ballots() -> None:
    """A record holds no ballot's time of arrival (BOX-9)."""
    world = small_world(in_memory(), votes={})
    world.close(time=world.election.timetable.grace_ends + 3600)
    (note,) = (note for note in world.audit(until="closed").notes if "grace" in note)
    assert note == "The vote was closed 60 minutes after the grace period had ended."
