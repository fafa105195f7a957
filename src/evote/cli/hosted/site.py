# SPDX-License-Identifier: GPL-3.0-or-later
"""Opening a site's votes. Its secrets come from the environment, since other users can read a command's arguments."""

from __future__ import annotations

import os
from collections.abc import Iterator
from contextlib import closing, contextmanager
from importlib.util import find_spec
from pathlib import Path
from typing import TYPE_CHECKING, Final, cast

import click

from evote.cli.hosted.address import HOSTED_AT, Place, VoteUrl, locate
from evote.cli.terminal.i18n import Misuse, Unchecked, escape_controls, language_in_use, translated
from evote.cli.terminal.options import verify_exist
from evote.office.remote.host_key import VARIABLE as KEY
from evote.storage.folder_or_address import is_address

if TYPE_CHECKING:
    from evote.office.organiser_api import Office
    from evote.storage.file_location_type import Location
    from evote.web.elections.database.vote import DatabaseVote
    from evote.web.elections.database.votes import DatabaseVotes

DATABASE: Final = "EVOTE_DATABASE"


def is_configured() -> bool:
    """Tell whether the environment names a database and a key."""
    return bool(os.environ.get(DATABASE) and os.environ.get(KEY))


@contextmanager
def opened_site(url: VoteUrl, *, backups: bool = False) -> Iterator[DatabaseVotes]:
    """Yield the votes of a URL's site. Nothing is sent to that URL."""
    address = os.environ.get(DATABASE, "")
    if not is_address(address):
        raise Misuse(
            "Set EVOTE_DATABASE to the address that the site gives to Elections, such as "
            "postgresql://USER:PASSWORD@HOST/NAME or sqlite:////srv/votes.db."
        )
    if not os.environ.get(KEY):
        raise Misuse(
            "Set EVOTE_KEY to the key that the site gives to Elections. For a new site, make it with: "
            "openssl rand -hex 32"
        )
    if not (find_spec("fastapi") and find_spec("a2wsgi")):
        raise Unchecked(
            "A vote in a database needs the extra evote[web]. Install it, and run the command again."
        )
    from evote.web.elections.api import Elections
    from evote.web.elections.setup.arguments import verify_name

    verify_name(url.name)
    site = Elections(address, url=url.site, sign_in="/", languages=[language_in_use()], backups=backups)
    with closing(cast("DatabaseVotes", site._votes)) as votes:  # noqa: SLF001 - hosting a folder is not public
        votes.serves_url = False
        yield votes


@contextmanager
def opened_vote(url: VoteUrl) -> Iterator[DatabaseVote]:
    """Yield the vote of a URL."""
    with opened_site(url) as votes:
        if votes.has(url.name):
            yield votes.vote(url.name)
        elif names := votes.names():
            raise Misuse(
                "The database in EVOTE_DATABASE has no vote called {name}. Its votes are: {names}.",
                name=url.name,
                names=", ".join(names),
            )
        else:
            raise no_votes_error()


def no_votes_error() -> Misuse:
    """Return the refusal of what is probably a wrong database."""
    return Misuse("The database in EVOTE_DATABASE has no votes. Check that it is the site's.")


@contextmanager
def opened_place(place: Place, actor: str = "server") -> Iterator[Path | DatabaseVote]:
    """Yield a folder as it is, or the vote of a URL. A folder that was hosted stands for its URL, which is named."""
    found = locate(place)
    if isinstance(found, Path):
        yield found
        return
    if found != place:
        click.echo(escape_controls(translated(HOSTED_AT.filled(directory=place, url=found))), err=True)
    with opened_vote(found) as vote:
        vote.actor = actor
        yield vote


@contextmanager
def opened_office(
    place: Place, actor: str, workers: int | None = None
) -> Iterator[Office[Path] | DatabaseVote]:
    """Yield what makes the archive and the attendance list there."""
    from evote.office.organiser_api import Office  # the commands that only read need no office

    with opened_place(place, actor) as found:
        yield Office(found, actor, workers=workers) if isinstance(found, Path) else found


@contextmanager
def opened_record(place: Place) -> Iterator[Location]:
    """Yield the path that has the record there."""
    with opened_place(place) as found:
        if isinstance(found, Path):
            verify_exist(found)
        yield found if isinstance(found, Path) else found.folder
