# SPDX-License-Identifier: GPL-3.0-or-later
"""ENC-6: a stored list that grows with the roll must not get the small limit of a list that names none."""

from __future__ import annotations

import pytest

from evote._core.encoding.streaming import _schema_of
from evote.board.proxies import ProxyList
from evote.keys.sealed_election import _SecretFile, _Voters
from evote.office.box.proxy_connections import _ConnectionFile
from evote.office.remote_client.local_copy import CopyIndex


@pytest.mark.parametrize(
    ("kind", "field"),
    [
        (_Voters, "ids"),
        (_Voters, "keys"),
        (_SecretFile, "roll"),
        (ProxyList, "proxies"),
        (_ConnectionFile, "connections"),
        (CopyIndex, "files"),
    ],
)
def test_list_that_grows_with_the_roll_is_read_back_at_any_length(kind: type, field: str) -> None:
    assert _schema_of(kind).fields[field].items[1] >= 10_000_000
