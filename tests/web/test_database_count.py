# SPDX-License-Identifier: GPL-3.0-or-later
"""How often the count of a vote in a database verifies a ballot's proof (BBD-17)."""

from __future__ import annotations

from pathlib import Path
from unittest.mock import patch

import httpx

from evote._core.protocol import ballot_verification
from evote._core.protocol.ballot_verification import BallotAuditor, verifying_proofs_once
from evote._core.record.ballot import Ballot
from support.embedded import URL
from support.embedded_database import DatabaseHost
from support.voter_client import Device


def test_server_held_key_verifies_each_proof_for_the_count_and_for_the_results(tmp_path: Path) -> None:
    host = DatabaseHost(f"sqlite:///{tmp_path}/votes.db")
    vote = host.open()
    for member in "12":
        host.cast(member, "together")
    verify = ballot_verification.find_invalid_selections
    with patch.object(ballot_verification, "find_invalid_selections", wraps=verify) as batches:
        host.count()
    assert vote.status().stage == "ended"
    assert host.votes.results("agm")["council"]
    assert sum(len(call.args[0]) for call in batches.call_args_list) == 2 * 2


def test_only_the_bytes_of_a_valid_ballot_are_remembered(tmp_path: Path) -> None:
    host = DatabaseHost(f"sqlite:///{tmp_path}/votes.db")
    host.open()
    with Device(f"{URL}/agm", cookies={"member": "1"}, transport=httpx.WSGITransport(host.app)) as device:
        election = device.election()
        valid, other = (Ballot.from_bytes(device.encrypt("council").to_bytes()) for _ in range(2))
    forged = valid.replace(proof=other.proof)
    with verifying_proofs_once():
        for _ in range(2):
            auditor = BallotAuditor(election)
            for index, ballot in enumerate((valid, forged)):
                auditor.add(index, ballot.to_bytes())
            auditor.finish()
            assert [finding.index for finding in auditor.findings] == [1]
            assert sum(tally.weights.total() for tally in auditor.tallies.values()) == 1
