# SPDX-License-Identifier: GPL-3.0-or-later
"""Commands for proxies."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import click

from evote.cli.terminal.console import say, say_each
from evote.cli.terminal.options import FILE_PATH, OrderedGroup, actor_option, folder_argument
from evote.cli.terminal.prompts import confirm
from evote.cli.terminal.raw_keyboard_input import is_interactive
from evote.cli.terminal.table_options import reading_table, table_options
from evote.office.box.proxies import OmittedProxiesError
from evote.office.documents.proxy_text import describe_proxies
from evote.office.organiser_api import Office
from evote.office.readers.proxies.table import MAX_PROXIES_BYTES
from evote.phrases import Phrase
from evote.storage.election.record_folder import ElectionFolder


@click.group(cls=OrderedGroup)
def proxies() -> None:
    """Proxies, where the organisation's rules allow them."""


@proxies.command()
@folder_argument
@click.option(
    "--limit",
    required=True,
    type=click.IntRange(0, 100),
    help="The most that one elector may hold; 0 for none.",
)
def allow(directory: Path, limit: int) -> None:
    """Set the limit on proxies, which the seal fixes.

    Example: evote proxies allow election --limit 2
    """
    office = Office(directory)
    office.allow_proxies(limit)
    _say_limit(office)
    if ElectionFolder(directory).is_sealed and office.election.manifest.proxy_limit != (limit or None):
        say('Next: evote seal {directory} --reason "why"', directory=directory)


@proxies.command(name="import")
@folder_argument
@click.argument("file", metavar="FILE", type=FILE_PATH)
@click.option(
    "--keep-others/--revoke-others", default=None, help="Keep or revoke the proxies in force that FILE omits."
)
@table_options
@actor_option
def import_(directory: Path, file: Path, actor: str, *, keep_others: bool | None, **options: Any) -> None:
    """Add proxies from a table, until the vote opens.

    Its columns giver and holder name electors by id or by name. Where a line has both, they must agree.

    Example: evote proxies import election proxies.csv
    """
    office = Office(directory, actor)
    with reading_table(file, MAX_PROXIES_BYTES, **options) as reader:
        try:
            office.import_proxies(reader, keep_others=keep_others)
        except OmittedProxiesError as error:
            if not is_interactive():
                raise
            question = Phrase(
                "The table omits proxies that are in force: {entries}. Keep them?", entries=error.named
            )
            office.import_proxies(reader, keep_others=confirm(question))
    say("Proxies in force: {count:,}.", count=len(office.proxies()))


@proxies.command()
@folder_argument
def show(directory: Path) -> None:
    """List the proxies in force.

    Example: evote proxies show election
    """
    office = Office(directory)
    _say_limit(office)
    in_force = office.proxies()
    say("Proxies in force: {count:,}.", count=len(in_force))
    for giver, holder in in_force.items():
        say("  {holder} votes for {giver}", giver=giver, holder=holder)


@proxies.command()
@folder_argument
@click.option("--giver", required=True, help="Voter id as on the roll.")
@actor_option
def revoke(directory: Path, giver: str, actor: str) -> None:
    """Revoke a proxy, for the ballots not yet cast.

    Example: evote proxies revoke election --giver 1003
    """
    Office(directory, actor).revoke_proxy(giver)
    say("The proxy is revoked. Any ballot that its holder has cast stays.")


def _say_limit(office: Office[Path]) -> None:
    say_each(describe_proxies(office.draft))
    if not office.draft.proxy_limit:
        say("This election allows no proxies.")
