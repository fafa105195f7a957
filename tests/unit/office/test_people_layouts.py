# SPDX-License-Identifier: GPL-3.0-or-later
"""Known people in random layouts give exactly those people, or a question or a note that names the lines (BOX-1)."""

from __future__ import annotations

import random
from contextlib import suppress
from dataclasses import replace

import pytest

from evote._core.manifest.templates import QUESTION_TEMPLATES
from evote._core.record.roll import RegisteredVoter
from evote.errors import ParameterError
from evote.notices import collect_notices
from evote.office import read_roll
from evote.office.issuer.input_tables import read_voters
from evote.office.readers.candidates.table import read_candidates
from evote.office.readers.candidates.targets import CandidateTarget
from evote.office.readers.proxies.table import read_proxy_table
from evote.storage.tables.reading import TableReader
from evote.storage.tables.row_errors import Faults
from support.people_layouts import assert_exactly_or_named, random_layout
from support.proxy_layouts import random_proxy_layout

MOTION = QUESTION_TEMPLATES["referendum"](1_900_000_000)
# A title's comma beside an empty column, an empty cell written as "", and first rows that fit no column's shape.
RARE_LAYOUTS = (242, 1394, 2626)
seeds = pytest.mark.parametrize(
    "seeds",
    [(*range(80), *RARE_LAYOUTS), pytest.param(range(80, 3000), marks=pytest.mark.exhaustive)],
    ids=["few", "many"],
)


@seeds
def test_roll_has_exactly_the_people_or_names_the_lines(seeds):
    def names(reader):
        reader.ignore_other_columns = True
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


def test_title_above_candidates_and_their_total_is_no_candidate():
    data = b"Liste des membres\n\nAda Roy\nBo Duc\nCy Fay\n3 membres\n"
    targets = [CandidateTarget("council", ("Council",), "All", "")]
    faults = Faults("{reason}", "", "")
    with collect_notices():
        (contest,) = read_candidates(TableReader(data), targets, faults).values()
    assert [person.name for person in contest.candidates] == ["Ada Roy", "Bo Duc", "Cy Fay"]
    assert list(dict(faults.found)) == [6]


@seeds
def test_letters_go_to_the_people_of_the_roll(seeds):
    def names(reader):
        letters = {voter: recipient.name for voter, recipient in read_voters(reader, {}, ()).items()}
        with collect_notices(alone=True):
            roll = read_roll(replace(reader, ignore_other_columns=True), MOTION, numbering=True).roll
        assert letters == {voter.id: voter.name for voter in roll.entries}
        return letters.values()

    for seed in seeds:
        assert_exactly_or_named(random_layout(random.Random(seed)), names)


@seeds
def test_proxies_are_exactly_those_written_or_the_lines_are_named(seeds):
    for seed in seeds:
        layout = random_proxy_layout(random.Random(seed))
        voters = [RegisteredVoter(person.number, person.name, ()) for person in layout.people]

        def read(voters=voters, data=layout.data, **options):
            reader, faults = TableReader(data, **options), Faults("{reason}", "PRX-2", "proxies")
            with collect_notices(), suppress(ParameterError):
                proxies = read_proxy_table(reader, voters, faults)
                return reader, {giver: holder for _, giver, holder in proxies}, dict(faults.found)
            return reader, None, dict(faults.found)

        reader, found, refused = read()
        shown = layout.data.decode(), seed
        assert reader.is_unclear != layout.has_headings, shown
        if not layout.has_headings:
            assert found is None, shown
            reader, found, refused = read(choices={"giver": layout.giver_place})
        assert (found, reader.lines.doubts) == (layout.proxies, []), shown
        assert {*refused} <= {*layout.totals}, shown
        assert {*refused, *(noted.line for noted in reader.lines.left_out)} == {
            *layout.others,
            *layout.totals,
        }, shown
        assert reader.lines.people == len(found), shown
