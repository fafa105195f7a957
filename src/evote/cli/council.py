# SPDX-License-Identifier: GPL-3.0-or-later
"""`evote council`: a works council election's details, the balance of its lists, and its sheets."""

from __future__ import annotations

from collections.abc import Sequence
from pathlib import Path

import click

from evote._core.encoding.text_decoding import name_key
from evote._core.manifest.contests import AnyContest
from evote._core.manifest.regime import council_contests
from evote._core.manifest.substitute_contest_pairing import candidate_names
from evote.cli.documents import council_sheets
from evote.cli.terminal.console import say
from evote.cli.terminal.options import OrderedGroup, folder_argument, parse_assignments
from evote.errors import ParameterError, StateError
from evote.office.documents.works_council_details import COLLEGE_FIELDS, EMPLOYER_FIELDS
from evote.office.readers.contest_names import find_college
from evote.office.setup.works_council import WorksCouncil
from evote.storage.election.manifest_draft_file import read_draft
from evote.storage.tables.common_columns import read_sex


@click.group(cls=OrderedGroup)
def council() -> None:
    """Works councils: women and men on the lists, and the Cerfa forms."""


def _contests(directory: Path, college: str = "") -> list[AnyContest]:
    contests = council_contests(read_draft(directory))
    if not contests:
        raise StateError("This is not a works council election: no names can be struck out.", check="DOC-9")
    known = dict.fromkeys(contest.college for contest in contests)
    if college and not find_college(college, known):
        raise ParameterError(
            "There is no college {name!r}; choose among {known}.", name=college, known=", ".join(known)
        )
    return [contest for contest in contests if not college or contest.college == find_college(college, known)]


def _candidacies(contests: Sequence[AnyContest], name: str) -> list[tuple[str, str]]:
    found = [
        (contest.id, person)
        for contest in contests
        for person in candidate_names(contest)
        if name_key(person) == name_key(name)
    ]
    if not found:
        raise ParameterError("No candidate is called {name!r}.", name=name)
    return found


@council.command(short_help="Show or set the employer's and the colleges' details.")
@folder_argument
@click.argument("values", nargs=-1, metavar="[NAME=VALUE]...", callback=parse_assignments)
@click.option("--college", default="", help="The college that the values describe, if there are several.")
@click.option(
    "--sex",
    "sexes",
    multiple=True,
    metavar="CANDIDATE=F|M",
    callback=parse_assignments,
    help="A candidate's sex. May be repeated.",
)
def details(directory: Path, values: dict[str, str], college: str, sexes: dict[str, str]) -> None:
    """Set the details that the Cerfa forms ask for, and show them all with their names. NAME= removes one.

    They are not published, and can be changed at any time, also after the count.

    Example: evote council details election name="Ateliers Tilleul" idcc=1486
    """
    contests, works_council = _contests(directory, college), WorksCouncil(directory)
    colleges, found = list(dict.fromkeys(contest.college for contest in contests)), works_council.details()
    for name, value in values.items():
        if name not in COLLEGE_FIELDS:
            found.employer[name] = value
        elif len(colleges) > 1:
            raise ParameterError("{name!r} describes one college; name it with --college.", name=name)
        else:
            found.colleges[colleges[0], name] = value
    for name, sex in sexes.items():
        found.sexes |= dict.fromkeys(_candidacies(contests, name), read_sex(sex) or sex)
    if values or sexes:
        works_council.save(found)
        found = works_council.details()
    for name, field in EMPLOYER_FIELDS.items():
        say("{label} [{name}]: {value}", label=field.label, name=name, value=found.employer.get(name, "–"))
    for each in colleges:
        say("{text}", text=each)
        for name, field in COLLEGE_FIELDS.items():
            say(
                "  {label} [{name}]: {value}",
                label=field.label,
                name=name,
                value=found.colleges.get((each, name), "–"),
            )


@council.command(short_help="Check the women and men on each list.")
@folder_argument
def balance(directory: Path) -> None:
    """Say for each list whether it has women and men as article L2314-30 requires, or why that cannot be checked.

    This is advice: only a judge annuls an election, so the exit status is 0 whatever the answers.

    Example: evote council balance election
    """
    _contests(directory)
    answers = WorksCouncil(directory).balance()
    for answer in answers:
        say("{doubt}.", doubt=answer.describe())
    if not answers:
        say("No lists have been imported.")


council.add_command(council_sheets)
