# SPDX-License-Identifier: GPL-3.0-or-later
"""The laptop's guided count, left for the desk's form to correct the paper count, and resumed."""

from __future__ import annotations

from datetime import date, timedelta

import pytest

from desk import general_meeting, works_council
from desk.test_paper_count import CORRECT, ENTER, PAPER
from support.desk_client import Laptop


@pytest.mark.exhaustive
def test_laptop_session_takes_a_correction_and_ends_with_a_qualified_verdict(at: Laptop, monkeypatch) -> None:
    hours = general_meeting.hours_from_now()
    day = str(date.fromisoformat(hours["closes_day"]) + timedelta(days=1))
    hours |= PAPER | {"paper_opens_day": day, "paper_ends_day": day}
    monkeypatch.setattr(general_meeting, "hours_from_now", lambda: hours)
    works_council.prepare(at)
    at.plug_in("ANNE", "SAMIR")
    room = general_meeting.room_of(at)
    room.sit("Start the session")
    room.counting = True

    def answer_until(words: str) -> Laptop:
        while words not in at.wait().text:
            assert room.answer(), at.text
        return at

    at.press("Close and count")
    answer_until(ENTER).press(ENTER)
    at.save({"station": 1, "envelopes": 1, "q0.blank": 0, "q0.void": 0, "q0.votes.0": 1})
    for _contest in range(3):
        at.save({"envelopes": 0})
    at.press("Record the figures").press("Start the count")
    answer_until("Raise any objection now").press("Back").press(CORRECT)
    assert "/paper/" in at.path
    at.step(f"paper/count/{at.office.paper_status().latest.contests[0].contest}/")
    at.save({"q0.void": 1, "q0.votes.0": 0})
    at.step("paper/review/").fill(reason="It was signed.").press("Record the figures").press(
        "Start the count"
    )
    answer_until("Void ballots: 1 [CHANGED; previously: 0]")
    assert "It was signed." in answer_until("Verified, except for the paper ballots.").text
    assert len(at.office.paper_status().acts) == 2
