# SPDX-License-Identifier: GPL-3.0-or-later
"""A57: the service names to each voter a weight or unit by which it finds their vote in the result."""

from __future__ import annotations

from collections import Counter

import pytest

from evote.errors import VerificationError
from records.honest import sealed
from support.simulator import contest


def test_ballot_weight_absent_from_sealed_roll_is_rejected(tmp_path) -> None:
    """WGT-2: Seven voters weigh 1 and one 64; told 1, 2, 4, …, 32 and 1, their sum would be as many bits as votes."""
    election = sealed(
        tmp_path / "w", {"one-all": Counter({1: 7, 64: 1})}, (contest("one", lists=3, seats=1),)
    )
    election.open()
    for weight in (2, 4, 8, 16, 32):
        with pytest.raises(VerificationError) as caught:
            election.encrypt("one-all", "a", weight)
        assert caught.value.check == "BAL-3"
    election.vote({"one-all": "a"}, 64)
    assert election.audit(until="open").verified
