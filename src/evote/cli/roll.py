# SPDX-License-Identifier: GPL-3.0-or-later
"""Commands for the electoral roll."""

from __future__ import annotations

from pathlib import Path

import click

from evote.board.manifest_draft_file import read_draft
from evote.board.record_folder import ElectionFolder
from evote.board.unsealed_key_record_reader import is_key_dealt
from evote.cli.terminal.console import say, say_digest, say_json
from evote.cli.terminal.options import FILE_PATH, OrderedGroup, actor_option, folder_argument, json_option
from evote.manifest import roll_digest
from evote.manifest.voter_anonymity_check import ballots_to_cast
from evote.office.organiser_api import Office
from evote.office.setup.election_folder_creation import roll_commitments
from evote.translatable_count_phrases import ballots_in_words, voters_in_words


@click.group(cls=OrderedGroup)
def roll() -> None:
    """The electoral roll."""


@roll.command(name="import")
@folder_argument
@click.argument("voters", type=FILE_PATH)
@actor_option
def import_(directory: Path, voters: Path, actor: str) -> None:
    """Import the roll from a CSV or .xlsx file with the columns voter_id,name,contests.

    The third holds contest[:section[:weight]] items, separated by semicolons. If any line is invalid, nothing is
    imported and every invalid line is reported.

    Example: evote roll import election voters.csv
    """
    sealed = ElectionFolder(directory).is_sealed
    counted = Office(directory, actor).import_roll(voters)
    commitments = roll_commitments(directory)
    ballots = ballots_in_words(ballots_to_cast(read_draft(directory), commitments))
    say("{voters} imported, {ballots} to cast.", voters=voters_in_words(counted.voters), ballots=ballots)
    say_digest(roll_digest(commitments), "Digest of the roll:")
    if sealed:
        say(
            'The roll now differs from the sealed one. Next: evote seal {directory} --reason "why"',
            directory=directory,
        )
    elif is_key_dealt(directory):
        say("Next: evote seal {directory} --check", directory=directory)
    else:
        say("Next: evote ceremony deal {directory} --out SHARES, on an offline machine", directory=directory)


@roll.command()
@folder_argument
@json_option
def show(directory: Path, *, as_json: bool) -> None:
    """Show how many voters each counting unit has, and the digest of the roll that the seal fixes.

    Example: evote roll show election
    """
    commitments = roll_commitments(directory)
    digest = roll_digest(commitments)
    if as_json:
        units = [
            {"unit": unit.unit, "voters": unit.voters, "weight": unit.weight, "root": unit.root.hex()}
            for unit in commitments
        ]
        say_json({"digest": digest.hex(), "units": units})
        return
    for unit in commitments:
        voters = voters_in_words(unit.voters)
        say("{unit}: {voters}, total weight {weight}", unit=unit.unit, voters=voters, weight=unit.weight)
    say_digest(digest, "Digest of the roll:")
