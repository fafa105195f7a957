# SPDX-License-Identifier: GPL-3.0-or-later
"""An early closing lets the voters who are there finish, and nobody else."""

from __future__ import annotations

import pytest

from hosting.drivers.host import CLEO, DAN, GIVER, HOLDER, MINUTE, Host, Refused
from hosting.ending import finish
from hosting.matrix import ALL, setups
from support.hosted_desk import HOUR


@setups("embedded-sqlite-server", "site-sqlite-trustees", only=ALL)
def test_both_ballots_of_a_proxy_holder_count_and_an_old_visit_earns_nothing(host: Host) -> None:
    long_gone = host.visit(DAN)
    host.wait(8 * HOUR)
    reader, holder = host.visit(CLEO), host.visit(HOLDER)
    host.cast(holder)
    told = len(host.messages(DAN))

    host.wait_until(host.close_early() + MINUTE)

    assert len(host.messages(DAN)) == told + 1
    with pytest.raises(Refused):
        host.cast(long_gone)
    with pytest.raises(Refused):
        host.vote(DAN)
    host.cast(holder, giver=GIVER)
    host.cast(reader)
    host.wait(MINUTE)
    if not host.has_folders:  # a board cannot tell that nobody is left
        assert host.stage() == "voting"
        host.wait_until(host.election().timetable.grace_ends + MINUTE)
    host.settle()
    assert host.stage() in ("minutes", "ended"), "The count waits for a voter who has left."
    assert host.messages() == []
    finish(host)
