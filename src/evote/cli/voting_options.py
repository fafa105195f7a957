# SPDX-License-Identifier: GPL-3.0-or-later
"""The command that shows and sets the voting options."""

from __future__ import annotations

from pathlib import Path

import click

from evote.board import ElectionFolder
from evote.cli.terminal.console import say, say_each
from evote.cli.terminal.options import folder_argument
from evote.manifest.voting_options import describe_voting_options, verify_voting_options
from evote.office.organiser_api import Office
from evote.phrases import Phrase


@click.command()
@folder_argument
@click.option(
    "--checking-minutes",
    type=click.IntRange(0, 10_080),
    help="The wait between closing and count: at least 5, or 0 for none.",
)
@click.option("--early-closing/--no-early-closing", default=None, help="Let the bureau close the vote early.")
@click.option(
    "--sign-in",
    type=click.Choice(["link", "usual"]),
    help="With 'link', whoever gets a voter's personal link can vote.",
)
@click.option("--ballot-audit/--no-ballot-audit", default=None, help="Offer voters a ballot audit.")
def options(
    directory: Path,
    checking_minutes: int | None,
    early_closing: bool | None,
    sign_in: str | None,
    ballot_audit: bool | None,
) -> None:
    """Show or set the voting options.

    Example: evote options election --checking-minutes 15 --early-closing
    """
    office = Office(directory)
    draft = before = office.draft
    if checking_minutes is not None:
        draft = draft.replace(checking_minutes=checking_minutes or None)
    if early_closing is not None:
        draft = draft.replace(early_closing=early_closing or None)
    if sign_in:
        draft = draft.replace(sign_in="link" if sign_in == "link" else None)
    if ballot_audit is not None:
        draft = draft.replace(ballot_audit=None if ballot_audit else False)
    needs_new_seal = draft != before and ElectionFolder(directory).is_sealed
    if draft != before:
        verify_voting_options(draft)
        office.revise(draft)
    say_each(list(describe_voting_options(draft)) or [Phrase("No voting option is set.")])
    if needs_new_seal:
        say('Next: evote seal {directory} --reason "why"', directory=directory)
