# SPDX-License-Identifier: GPL-3.0-or-later
"""The relay stays until the slowest participant has the last round."""

from __future__ import annotations

from unittest.mock import Mock

import pytest

from dkg.simulated_participants import advance
from evote.office.ceremony import dkg_relay as relaying
from evote.office.ceremony.dkg_relay import Relay, serving
from evote.office.ceremony.dkg_transport import RelayClient
from support.dkg import EARLY, Attempt, invited

pytestmark = pytest.mark.smoke


def test_dkg_relay_stays_up_until_every_participant_reads_last_round(monkeypatch) -> None:
    monkeypatch.setattr(relaying, "_QUIET", 0)
    attempt = Attempt(invited(3), EARLY[3]).run()
    relay, seats = Relay(attempt.invitation), Attempt(invited(3), EARLY[3]).seats
    for number, (_, messages) in enumerate(attempt.rounds, 1):
        for sender, message in enumerate(messages, 1):
            relay.post("", number, sender, message)
    with serving(relay, "127.0.0.1", 0) as address:
        client = RelayClient(address)
        assert all(advance(client, one) for one in seats[:2])
        with monkeypatch.context() as impatient:
            impatient.setattr(relaying, "_LONGEST_STAY", 0)
            assert not relay.linger(Mock(), for_everybody=True)
        assert relay.linger(lambda: advance(client, seats[2]), for_everybody=True)
    assert seats[2].finished
