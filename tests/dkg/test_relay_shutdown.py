# SPDX-License-Identifier: GPL-3.0-or-later
"""The relay stays until the slowest participant has the last round."""

from __future__ import annotations

from unittest.mock import Mock

import pytest

from dkg.simulated_participants import advance
from evote.office.ceremony import dkg_relay as relaying
from evote.office.ceremony.dkg_relay import Relay, serve_relay
from evote.office.ceremony.dkg_transport import RelayClient
from support.dkg import EARLY, Attempt, invited

pytestmark = pytest.mark.smoke


def test_dkg_relay_stays_up_until_every_participant_reads_last_round(monkeypatch) -> None:
    monkeypatch.setattr(relaying, "_IDLE_SECONDS", 0)
    attempt = Attempt(invited(3), EARLY[3]).run()
    relay, participants = Relay(attempt.invitation), Attempt(invited(3), EARLY[3]).participants
    for number, (_, messages) in enumerate(attempt.rounds, 1):
        for sender, message in enumerate(messages, 1):
            relay.post("", number, sender, message)
    with serve_relay(relay, "127.0.0.1", 0) as address:
        client = RelayClient(address)
        assert all(advance(client, one) for one in participants[:2])
        with monkeypatch.context() as impatient:
            impatient.setattr(relaying, "_MAX_SHUTDOWN_SECONDS", 0)
            assert not relay.wait_for_readers(Mock(), for_everybody=True)
        assert relay.wait_for_readers(lambda: advance(client, participants[2]), for_everybody=True)
    assert participants[2].result
