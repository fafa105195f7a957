# SPDX-License-Identifier: GPL-3.0-or-later
"""An election that lives on the server, and the steps that the site takes in it with nobody online."""

from __future__ import annotations

from dataclasses import dataclass

from voting_site.desk.election_folders import DeskElection


@dataclass(frozen=True)
class HostedElection:
    """An election that lives on this server from its draft to its minutes."""

    desk_election: DeskElection

    def advance(self) -> None:
        """Take every step that needs no decision: the library's, then going online, mail and publication."""
