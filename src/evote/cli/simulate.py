# SPDX-License-Identifier: GPL-3.0-or-later
"""`evote simulate`: made-up ballots in a test election, so that its tally ceremony can be rehearsed."""

from __future__ import annotations

from pathlib import Path

import click

from evote.cli.demo import seeded_generator
from evote.cli.terminal.console import progress_bar, say, spinner
from evote.cli.terminal.options import folder_argument
from evote.office.organiser_api import Office
from evote.phrases import Phrase
from evote.testing.demo.rehearsal import open_unless_begun, plan_votes
from evote.testing.demo.synthetic_voters import cast_all
from evote.verify import local_engine


@click.command()
@folder_argument
@click.option(
    "--voters",
    type=click.IntRange(1),
    metavar="N",
    help="How many electors vote; by default four in five, and at most 500.",
)
def simulate(directory: Path, voters: int | None) -> None:
    """Cast made-up ballots in a test election, to rehearse its tally ceremony.

    If the election has no key yet, the program first holds the key ceremony and opens the vote in the committee's
    place, with activation codes that are no secret. To rehearse that ceremony too, run evote ceremony before.

    Example: evote simulate rehearsal
    """
    with spinner("Checking the set-up"):
        codes = open_unless_begun(directory)
    # One seed, so that the same files give the same result in every rehearsal.
    plan = plan_votes(directory, voters, seeded_generator(0))
    with local_engine(None) as engine, progress_bar("Voting") as bar:
        cast_all(directory, plan, engine, bar)
    ballots = Phrase("{number:,} made-up ballot", "{number:,} made-up ballots", plan.ballots)
    say(
        Phrase(
            "{number:,} elector has cast {ballots}.",
            "{number:,} electors have cast {ballots}.",
            len(plan.choices),
            ballots=ballots,
        )
    )
    if codes:
        say("The program has held the key ceremony. Note these activation codes, to play the trustees:")
        for _, member in Office(directory).election.manifest.policy.members:
            say("    {name}: {code}", name=member.name, code=codes[member.id])
    say("Next: evote tally {directory}", directory=directory)
