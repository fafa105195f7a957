# SPDX-License-Identifier: GPL-3.0-or-later
"""What a proxy costs in `Elections` does not depend on the roll (PRX-2)."""

from __future__ import annotations

from pathlib import Path
from unittest.mock import patch

from evote.office.box.stores import sql_voter_register
from support.embedded import hosting


def test_proxies_by_id_read_only_their_parties(tmp_path: Path) -> None:
    with hosting(tmp_path) as host:
        vote = host.create(members={str(number): "" for number in range(1, 41)})
        vote.allow_proxies(1)
        vote.add_proxy(1, 2)
        with (
            patch.object(
                sql_voter_register, "RegisteredVoter", wraps=sql_voter_register.RegisteredVoter
            ) as read,
            patch.object(sql_voter_register, "_IDS_PER_QUERY", 3),
        ):
            vote.add_proxy(3, 4)
            vote.allow_proxies(2)
            vote.revoke_proxy(1)
        assert {call.args[0] for call in read.call_args_list} == {"1", "2", "3", "4"}
        assert vote.proxies() == {"3": "4"}
