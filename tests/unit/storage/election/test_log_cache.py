# SPDX-License-Identifier: GPL-3.0-or-later
"""The log's cache answers for a closing only if it has verified the same bytes for the same election."""

from __future__ import annotations

from unittest.mock import Mock

import pytest

from evote.storage.election.verified_log_cache import LogCache

ELECTION, OTHER_ELECTION = bytes(32), bytes(range(32))


@pytest.mark.parametrize(
    ("election", "data", "verdict"),
    [
        (ELECTION, b"closing", "first"),
        (ELECTION, b"another", "second"),
        (OTHER_ELECTION, b"closing", "second"),
    ],
    ids=["same", "other bytes", "other election"],
)
def test_closing_is_verified_again_only_if_its_bytes_or_election_change(election, data, verdict) -> None:
    cache, verify = LogCache(), Mock(side_effect=["first", "second"])
    assert cache.closing(ELECTION, b"closing", verify) == "first"
    assert cache.closing(election, data, verify) == verdict
    verify.assert_called_with(data)
