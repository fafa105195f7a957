# SPDX-License-Identifier: GPL-3.0-or-later
"""The verifier's notes, which the minutes print."""

from __future__ import annotations

from evote.verify.report_notes import Incident, _describe_incident


def test_reason_shows_french_spaces_and_escapes_control_characters() -> None:
    incident = Incident("resealed", 0, -1, "Ajouts\xa0: 1\u202f!\x1b", ())
    assert str(_describe_incident(incident)).endswith("Reason: Ajouts : 1 !\\x1b")
