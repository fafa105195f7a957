# SPDX-License-Identifier: GPL-3.0-or-later
"""Waiting until something changes on the server."""

from __future__ import annotations

from evote.errors import CouldNotCheck
from evote.office.remote_client.remote_election import RemoteElection
from evote.office.remote_client.server_state import RemoteState
from evote.office.wizard.dkg_key_meeting import POLL_SECONDS
from evote.office.wizard.dkg_steps import wait_indicator
from evote.office.wizard.remote.stage_text import describe_awaited


def wait_for_change(election: RemoteElection, before: RemoteState) -> None:
    """Poll until the server's state differs from `before`. While the network fails, say so and keep trying."""
    with wait_indicator(POLL_SECONDS) as wait:
        while True:
            try:
                if election.state().revision != before.revision:
                    return
                what = describe_awaited(before)
            except CouldNotCheck as error:
                what = error.phrase
            wait(what)
