# SPDX-License-Identifier: GPL-3.0-or-later
"""The command that shows and sets the voting options."""

from __future__ import annotations

from pathlib import Path
from typing import Final

import click

from evote._core.manifest.draft import Draft
from evote._core.manifest.regime import RegimeId
from evote._core.manifest.timetable import PaperVoting
from evote._core.manifest.voting_options import (
    describe_regime,
    describe_round,
    describe_voting_options,
    verify_voting_options,
)
from evote.cli.amend import paper_hours_options, with_paper_hours
from evote.cli.terminal.console import say, say_each
from evote.cli.terminal.i18n import usage_error
from evote.cli.terminal.options import folder_argument, regime_option
from evote.cli.terminal.paper_voting import say_paper_hours
from evote.office.organiser_api import Office
from evote.office.setup.first_round_winners import verify_round, with_regime
from evote.phrases import Phrase
from evote.storage.election.record_folder import ElectionFolder

_CHANNELS: Final = {"station": ("station",), "post": ("post",), "both": ("station", "post"), "none": ()}


@click.command()
@folder_argument
@regime_option
@click.option("--round", "number", type=click.IntRange(1, 100), help="Which round this is, from 1.")
@click.option(
    "--checking-minutes",
    type=click.IntRange(0, 10_080),
    help="The wait between closing and count: at least 5, or 0 for none.",
)
@click.option(
    "--early-closing/--no-early-closing", default=None, help="Let the committee close the vote early."
)
@click.option(
    "--sign-in",
    type=click.Choice(["link", "usual"]),
    help="With 'link', whoever gets a voter's personal link can vote.",
)
@click.option("--ballot-audit/--no-ballot-audit", default=None, help="Offer voters a ballot audit.")
@click.option(
    "--paper",
    type=click.Choice(list(_CHANNELS)),
    help="Let people also vote at a polling station, by post, or both.",
)
@paper_hours_options
def options(
    directory: Path,
    *,
    regime: RegimeId | None,
    number: int | None,
    checking_minutes: int | None,
    early_closing: bool | None,
    sign_in: str | None,
    ballot_audit: bool | None,
    paper: str | None,
    paper_opens: int | None,
    paper_ends: int | None,
) -> None:
    """Show or set the regime and the voting options.

    Set them before the sealing. A template declares no regime, and without one evote guesses some of the rules. The
    ballot audit is on by default: switch it off unless somebody publishes the checker. Postal voting alone needs no
    --paper-opens. To show names in a random order, set shuffled_names to true in manifest.json.

    Example: evote options election --checking-minutes 15 --early-closing
    """
    office = Office(directory)
    draft = before = office.draft
    if number:
        draft = draft.replace(round=number)
    if regime:
        draft = with_regime(directory, draft, regime)
    if checking_minutes is not None:
        draft = draft.replace(checking_minutes=checking_minutes or None)
    if early_closing is not None:
        draft = draft.replace(early_closing=early_closing or None)
    if sign_in:
        draft = draft.replace(sign_in="link" if sign_in == "link" else None)
    if ballot_audit is not None:
        draft = draft.replace(ballot_audit=None if ballot_audit else False)
    if paper or paper_opens is not None or paper_ends is not None:
        draft = _with_paper(draft, paper, paper_opens, paper_ends)
    needs_new_seal = draft != before and ElectionFolder(directory).is_sealed
    if draft != before:
        verify_voting_options(draft)
        verify_round(directory, draft)
        office.revise(draft)
    say_each([*describe_regime(draft), *describe_round(draft)])
    say_each(list(describe_voting_options(draft)) or [Phrase("No voting option is set.")])
    if draft.paper:
        say_paper_hours(draft.paper)
    if draft.contests != before.contests:
        say(
            "With paper votes, the result will be published however few people vote."
            if draft.paper
            else "A result of fewer ballots than the minimum will now be withheld."
        )
    if needs_new_seal:
        say('Next: evote seal {directory} --reason "why"', directory=directory)


def _with_paper(draft: Draft, choice: str | None, opens: int | None, ends: int | None) -> Draft:
    """Set, change or remove paper voting as the options say."""
    former, paper = draft.paper, None
    channels = _CHANNELS[choice] if choice else former.channels if former else ()
    if channels:
        if opens is None and "station" in channels and not (former and "station" in former.channels):
            raise usage_error("Say when the polling station opens, with --paper-opens.")
        if former is None:
            if ends is None:
                raise usage_error("Say when paper voting ends, with --paper-ends.")
            former = PaperVoting.make(channels=channels, opens=ends, ends=ends)
        paper = with_paper_hours(former.replace(channels=channels), opens, ends)
    elif opens is not None or ends is not None:
        raise usage_error("Hours for paper voting need --paper station, post or both.")
    return draft.with_paper(paper)
