# SPDX-License-Identifier: GPL-3.0-or-later
"""Known people in random layouts give exactly those people, or a question or a note that names the lines (BOX-1)."""

from __future__ import annotations

import random

import pytest

from evote.manifest.templates import QUESTION_TEMPLATES
from evote.office import read_roll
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
