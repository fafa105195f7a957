# SPDX-License-Identifier: GPL-3.0-or-later
"""Entering, signing and correcting a paper count (PAP-3, PAP-6, PAP-7)."""

from evote.record import QuestionMinutes
from support.paper import COUNT, paper_at

__all__ = ["paper_at"]


def minutes_of(hosted):
    return QuestionMinutes.from_bytes(hosted.read("record/minutes/council.json"))


def elected(hosted):
    return [name for one in minutes_of(hosted).outcome.questions[0].lists for name in one.elected]


def test_worked_example_elects_by_the_totals(paper_at):
    hosted = paper_at("ended")
    minutes, report = minutes_of(hosted), hosted.office.verify()
    assert elected(hosted) == ["A2", "A3", "B1", "C1"]
    assert (minutes.voters, minutes.paper.ballots, minutes.paper.last.count) == (80, 52, COUNT)
    assert (report.verified, report.paper_ballots) == (True, 28)
    assert str(report).startswith("VERIFIED, except for the paper ballots\nThe count of 52 electronic")
