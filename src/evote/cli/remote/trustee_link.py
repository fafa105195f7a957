# SPDX-License-Identifier: GPL-3.0-or-later
"""Taking a trustee's link without showing it.

Spec: RMT-20
"""

from __future__ import annotations

import os
import sys
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path
from typing import Final

from evote.cli.terminal.i18n import Misuse, language_in_use
from evote.cli.terminal.secret_input import ask_without_echo
from evote.errors import ParameterError
from evote.languages import using_zone, zone_by_name
from evote.office.remote_client.remote_election import RemoteElection
from evote.office.remote_client.server_state import RemoteState
from evote.phrases import Phrase

LINK_VARIABLE: Final = "EVOTE_LINK"
_MAX_LINK_LENGTH: Final = 2000


def is_link(argument: str) -> bool:
    """Tell whether a command-line argument gives a trustee's link, and not a folder or a local relay."""
    return argument == "-" or ("://" in argument and "#" in argument)


def verify_not_a_link(*folders: Path | None) -> None:
    """Refuse a link in the place of a folder: its token would become a folder's name, and be printed."""
    if any(folder and str(folder).lower().startswith(("http:", "https:")) for folder in folders):
        raise Misuse("A link was given where a folder is expected.")


def _read_link(argument: str | None) -> str:
    """Return the link: the argument, or else `EVOTE_LINK`, a hidden answer, or a line of standard input."""
    if argument and argument != "-":
        return argument
    if argument is None and (link := os.environ.get(LINK_VARIABLE)):
        return link
    if not sys.stdin.isatty():
        return sys.stdin.readline(_MAX_LINK_LENGTH)
    return ask_without_echo(Phrase("Paste your link (hidden):"), LINK_VARIABLE)


@contextmanager
def connecting(argument: str | None) -> Iterator[tuple[RemoteElection, RemoteState]]:
    """Yield the election of a trustee's link and its state; in the block, times are shown in the election's zone."""
    try:
        election = RemoteElection(_read_link(argument), language=language_in_use())
    except ParameterError as error:
        raise Misuse(error) from None
    with election:
        state, zone = election.state(), os.environ.get("EVOTE_ZONE", "")
        with suppress(ParameterError):  # a zone that this machine does not know
            zone = zone or zone_by_name(state.zone).key
        with using_zone(zone):
            yield election, state
