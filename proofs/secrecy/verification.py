# SPDX-License-Identifier: GPL-3.0-or-later
"""The library's own checks, on all that the reduction has made. Only the hash function differs from an election's."""

from __future__ import annotations

from evote._core.protocol.drill_verification import verify_drill
from evote._core.protocol.tally import TallyResult, add_ballots, verify_tally
from evote._core.record.sealed_election_data import PublicElection
from evote.keys.share_encryption import verify_key_share
from evote.tally import open_sums

from .reduction import Simulation


def verified_result(simulation: Simulation) -> TallyResult:
    """Return the result of the simulated election, or raise the library's error at the first check that fails."""
    view, sealed = simulation.view, simulation.box.election
    ballots = [ballot.to_bytes() for ballot in simulation.box.ballots]
    with simulation.oracle.installed():  # which also forgets all earlier verdicts on the key
        files = sealed.seal.to_bytes(), sealed.manifest.to_bytes(), view.record.to_bytes()
        election = PublicElection.from_bytes(*files)  # MAN, KEY, MOD
        for share in view.shares.values():
            verify_key_share(election.keys, share)  # KEY-5
        for drill in view.drills:
            verify_drill(election.keys, drill)  # DRL, DEC
        result = open_sums(add_ballots(election, ballots), [simulation.decryption_shares])
        verify_tally(election, ballots, result)  # BAL, SEL, SHR, DEC, OPN, RES
    return result
