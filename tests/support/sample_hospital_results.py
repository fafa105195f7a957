# SPDX-License-Identifier: GPL-3.0-or-later
"""Sample results of two hospital bodies that elect substitutes. A1 is the first candidate of list A."""

from __future__ import annotations

from functools import cache

from evote._core.manifest.hospital_election_drafts import cspm_2024
from evote.manifest import Candidate, CandidateList, Contest
from evote.office.documents.record_reader import RecordContents
from support.sample_question_results import Held, read, votes
from support.sample_results import OPENS


@cache
def _contests() -> dict[str, Contest]:
    return {contest.title: contest for contest in cspm_2024(OPENS).contests}


def _held(title: str, substitutes: int, counts: tuple[int, ...], first_length: int = 0) -> Held:
    contest, lists = _contests()[title], []
    for index, name in enumerate("ABCD"[: len(counts)]):
        length = first_length if first_length and not index else contest.seats * (1 + substitutes)
        people = [
            Candidate.make(name=f"{name}{place}", age_rank=20 * index + place)
            for place in range(1, length + 1)
        ]
        lists.append(CandidateList.make(id=name.lower(), name=name, candidates=people))
    contest = contest.replace(lists=lists, tie_rule=("most-votes", "lot"), substitutes_per_seat=substitutes)
    return Held(contest, 2 * sum(counts), [votes(*counts)])


def discipline(section: str, *counts: int) -> Held:
    """Return a section of the CD, with complete lists and their votes."""
    return _held(f"CD, {section}", 1, counts)


@cache
def four_contests() -> RecordContents:
    """Return a tie that lots decide, one that votes decide, the votes of 2024, and a list that lacks substitutes."""
    return read(
        discipline("Médecine", 6, 6, 3),
        discipline("Biologie", 50, 20),
        _held("CSPM, collège 2", 2, (3608, 2290, 800, 591)),
        _held("CSPM, collège 3", 2, (80, 20), first_length=10),
        version=6,
    )
