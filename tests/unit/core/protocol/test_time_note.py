# SPDX-License-Identifier: GPL-3.0-or-later
"""GAP: which elections keep a note of the time, and which lost ballots its answers already admit."""

from __future__ import annotations

from evote._core.protocol.gaps import GapAnswer, TimeNote, applies_to
from support.simulator import contest, draft


def answer(since: int, until: int, *, restored: bool) -> GapAnswer:
    return GapAnswer.make(since=since, until=until, reason="A power cut", restored=restored)


def note(*answers: GapAnswer) -> TimeNote:
    return TimeNote.make(time=9000, answers=answers)


def test_only_a_real_election_keeps_a_note() -> None:
    plan = draft((contest("one"),))
    assert applies_to(plan.replace(mode="REAL"))
    assert not applies_to(plan.replace(mode="TEST"))


def test_restore_admits_the_loss_of_ballots_up_to_the_last_second_of_its_gap() -> None:
    restored = note(answer(1000, 2000, restored=True))
    assert restored.admits_loss_at(1500)
    assert restored.admits_loss_at(2000)
    assert not restored.admits_loss_at(2001)


def test_no_loss_is_admitted_unless_an_answer_says_that_data_was_put_back() -> None:
    outage = answer(3000, 4000, restored=False)
    assert not note().admits_loss_at(3500)
    assert not note(outage).admits_loss_at(3500)
    both = note(answer(1000, 2000, restored=True), outage)
    assert both.admits_loss_at(1500)
    assert not both.admits_loss_at(3500)
