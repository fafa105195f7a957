# SPDX-License-Identifier: GPL-3.0-or-later
"""The URL of a hosted vote as an argument, and the hosted folder that stands for it."""

from __future__ import annotations

import os
from pathlib import Path
from typing import Any, ClassVar, Final, NamedTuple
from urllib.parse import urlsplit

import click

from evote.ballot.receipt_qr_code import base_url
from evote.cli.terminal.i18n import Misuse
from evote.cli.terminal.options import OrderedGroup
from evote.errors import ParameterError
from evote.phrases import Phrase
from evote.storage.election.hosting_note import read_hosting_note
from evote.storage.folder_or_address import is_address

HOSTED_AT: Final = Phrase("The election of {directory} is hosted at {url}")


class VoteUrl(NamedTuple):
    """The address of a vote's page: the `url` of its site's `Elections`, and its name."""

    site: str
    name: str

    def __str__(self) -> str:
        return f"{self.site}/{self.name}"

    @classmethod
    def parse(cls, text: str) -> VoteUrl:
        """Read a typed address. The refusal does not quote it, since it may be a database's, or a trustee's link."""
        try:
            url = base_url(text.rstrip("/")) if text.startswith(("https://", "http://")) else ""
        except ParameterError:
            url = ""
        if not urlsplit(url).path:
            raise Misuse(
                "Give the address of the vote's page, which ends in its name, as in https://example.org/votes/NAME. "
                "The database's address belongs in EVOTE_DATABASE."
            )
        site, _, name = url.rpartition("/")
        return cls(site, name)


Place = Path | VoteUrl


class UrlParameter(click.ParamType[VoteUrl]):
    """A click parameter type for a vote's URL."""

    name = "URL"

    def convert(self, value: Any, param: click.Parameter | None, ctx: click.Context | None) -> VoteUrl:  # noqa: ARG002
        """Parse it."""
        return VoteUrl.parse(str(value))


class PlaceParameter(click.Path):
    """A click parameter type for a path or a vote's URL."""

    def convert(self, value: Any, param: click.Parameter | None, ctx: click.Context | None) -> Any:
        """Parse it."""
        return (
            VoteUrl.parse(value)
            if is_address(value)
            else Path(os.fsdecode(super().convert(value, param, ctx)))
        )


place_argument = click.argument("directory", metavar="DIR|URL", type=PlaceParameter(file_okay=False))
record_argument = click.argument("folder", metavar="RECORD|DIR|URL", type=PlaceParameter())


class UrlGroup(OrderedGroup):
    """A click group that runs its `DEFAULT` subcommand if the first argument is an address."""

    DEFAULT: ClassVar[str]

    def resolve_command(
        self, ctx: click.Context, args: list[str]
    ) -> tuple[str | None, click.Command | None, list[str]]:
        """Resolve a command name, or an address."""
        return super().resolve_command(ctx, [self.DEFAULT, *args] if args and is_address(args[0]) else args)


def verify_in_folder(directory: Path, command: str, *, needs_seal: bool) -> None:
    """Refuse a hosted vote to a command that only folders have. It may still prepare a hosted folder again."""
    if is_address(directory) or (needs_seal and locate(directory) != directory):
        raise Misuse(
            "evote {command} is only for a vote in a folder. For one in a database, evote status URL says what to do.",
            command=command,
        )


def locate(place: Place) -> Place:
    """Return where an election now is: for a folder that was hosted, its URL."""
    note = read_hosting_note(place) if isinstance(place, Path) else None
    return VoteUrl.parse(note.url) if note and note.is_hosted else place
