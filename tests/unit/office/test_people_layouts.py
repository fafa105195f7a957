# SPDX-License-Identifier: GPL-3.0-or-later
"""Known people in random layouts give exactly those people, or a question or a note that names the lines (BOX-1)."""

from __future__ import annotations

import random

import pytest

from evote.manifest.templates import QUESTION_TEMPLATES
from evote.office import CandidateTarget, read_candidates, read_roll
from evote.tables import Faults
from support.people_layouts import assert_exactly_or_named, random_layout

MOTION = QUESTION_TEMPLATES["referendum"](1_900_000_000)
seeds = pytest.mark.parametrize(
    "seeds", [range(80), pytest.param(range(80, 3000), marks=pytest.mark.exhaustive)], ids=["few", "many"]
)


@seeds
def test_roll_has_exactly_the_people_or_names_the_lines(seeds):
    def names(reader):
        return [voter.name for voter in read_roll(reader, MOTION, numbering=True).roll.entries]

    for seed in seeds:
        assert_exactly_or_named(random_layout(random.Random(seed)), names)


@seeds
@pytest.mark.parametrize("kind", ["", "full"], ids=["alone", "lists"])
def test_candidates_are_exactly_the_people_or_the_lines_are_named(seeds, kind):
    targets = [CandidateTarget("council", ("Council",), "All", kind)]
    extra = {"Liste": lambda person: ("Horizon", "Relais")[int(person.number) % 2]} if kind else None

    def names(reader):
        faults = Faults("{reason}", "", "")
        table = read_candidates(reader, targets, faults)
        faults.refuse_if_any()
        return [person.name for contest in table.values() for person in contest.candidates]

    for seed in seeds:
        layout = random_layout(random.Random(seed), extra=extra)
        assert_exactly_or_named(layout, names, name="candidate", number="")
