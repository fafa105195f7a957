# SPDX-License-Identifier: GPL-3.0-or-later
"""Commands for proxies."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from pathlib import Path
from typing import TYPE_CHECKING, Any

import click

from evote._core.manifest.draft import Draft
from evote.cli.hosted.address import Place, locate, place_argument
from evote.cli.hosted.site import opened_vote
from evote.cli.terminal.console import say, say_each
from evote.cli.terminal.options import FILE_PATH, OrderedGroup, actor_option, folder_argument
from evote.cli.terminal.prompts import confirm
from evote.cli.terminal.raw_keyboard_input import is_interactive
from evote.cli.terminal.table_options import reading_table, table_options
from evote.office.box.proxies import OmittedProxiesError, save_proxies
from evote.office.documents.proxy_text import describe_proxies
from evote.office.organiser_api import Office
from evote.office.readers.proxies.table import MAX_PROXIES_BYTES
from evote.phrases import Phrase
from evote.storage.election.record_folder import ElectionFolder

if TYPE_CHECKING:
    from evote.web.elections.database.vote import DatabaseVote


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
    _say_limit(office.draft)
    if locate(directory) != directory:
        say('Next: evote host {directory}, with --reason "why" if the vote is sealed', directory=directory)
    elif ElectionFolder(directory).is_sealed and office.election.manifest.proxy_limit != (limit or None):
        say('Next: evote seal {directory} --reason "why"', directory=directory)


@proxies.command(name="import")
@place_argument
@click.argument("file", metavar="FILE", type=FILE_PATH)
@click.option(
    "--keep-others/--revoke-others", default=None, help="Keep or revoke the proxies in force that FILE omits."
)
@table_options
@actor_option
def import_(directory: Place, file: Path, actor: str, *, keep_others: bool | None, **options: Any) -> None:
    """Add proxies from a table, until the vote opens.

    Its columns giver and holder name electors by id or by name. Where a line has both, they must agree.

    Example: evote proxies import election proxies.csv
    """
    with reading_table(file, MAX_PROXIES_BYTES, **options) as reader, _keeper(directory, actor) as keeper:
        try:
            stored = keeper.import_proxies(reader, keep_others=keep_others)
        except OmittedProxiesError as error:
            if not is_interactive():
                raise
            question = Phrase(
                "The table omits proxies that are in force: {entries}. Keep them?", entries=error.named
            )
            stored = keeper.import_proxies(reader, keep_others=confirm(question))
        say("Proxies in force: {count:,}.", count=len(keeper.proxies()))
        if isinstance(directory, Path) and isinstance(stored, Mapping):  # the folder may be hosted again
            save_proxies(directory / "private", stored.values())


@proxies.command()
@place_argument
def show(directory: Place) -> None:
    """List the proxies in force.

    Example: evote proxies show election
    """
    with _keeper(directory) as keeper:
        _say_limit(keeper.draft)
        in_force = keeper.proxies()
    say("Proxies in force: {count:,}.", count=len(in_force))
    for giver, holder in in_force.items():
        say("  {holder} votes for {giver}", giver=giver, holder=holder)


@proxies.command()
@place_argument
@click.option("--giver", required=True, help="Voter id as on the roll.")
@actor_option
def revoke(directory: Place, giver: str, actor: str) -> None:
    """Revoke a proxy, for the ballots not yet cast.

    Example: evote proxies revoke election --giver 1003
    """
    with _keeper(directory, actor) as keeper:
        # A hosted folder loses it too, since it may be hosted again. The giver may have revoked it on the site.
        hosted = (
            Office(directory, actor)
            if isinstance(directory, Path) and locate(directory) != directory
            else None
        )
        is_in_folder = hosted and giver in hosted.proxies()
        if giver in keeper.proxies() or not is_in_folder:
            keeper.revoke_proxy(giver)
        if hosted and is_in_folder:
            hosted.revoke_proxy(giver)
    say("The proxy is revoked. Any ballot that its holder has cast stays.")


@contextmanager
def _keeper(directory: Place, actor: str = "") -> Iterator[Office[Path] | DatabaseVote]:
    """Yield what has an election's proxies: once a folder is hosted, that is its vote."""
    place = locate(directory)
    if isinstance(place, Path):
        yield Office(place, actor) if actor else Office(place)
        return
    with opened_vote(place) as vote:
        yield vote


def _say_limit(draft: Draft) -> None:
    say_each(describe_proxies(draft))
    if not draft.proxy_limit:
        say("This election allows no proxies.")
