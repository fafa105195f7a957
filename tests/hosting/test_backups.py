# SPDX-License-Identifier: GPL-3.0-or-later
"""The backups that the clock makes can be restored, and trying one harms nothing."""

from __future__ import annotations

from collections.abc import Callable

import pytest

from hosting import faults
from hosting.drivers.host import CLEO, DAN, GIVER, HOLDER, MINUTE, PUBLISHES, Host, Refused
from hosting.ending import continue_halted_votes, finish
from hosting.matrix import ALL, setups
from support.hosted_desk import CLOSES, DAY, HOUR
from support.postgres import files_under


def lose_and_restore_after(host: Host, change: Callable[[], object]) -> None:
    """Cleo votes just before the change, too soon for a periodic backup. Dan votes after it, and loses his ballot."""
    host.vote(CLEO)
    change()
    host.settle()
    host.vote(DAN)
    with host.stopped():
        faults.lose_machine(host)
        host.restore()
    with pytest.raises(Refused):
        host.vote(DAN)
    continue_halted_votes(host)
    with pytest.raises(Refused):
        host.vote(CLEO)


@setups("embedded-postgresql-trustees", only=ALL)
def test_restore_after_an_extension(host: Host) -> None:
    lose_and_restore_after(
        host, lambda: host.exchange().office.extend_vote(CLOSES + DAY, reason="A power cut.")
    )
    host.wait_until(PUBLISHES)
    host.wait_until(CLOSES + HOUR)
    host.vote(DAN)
    finish(host, lost=[DAN])


@setups("embedded-sqlite-server")
def test_restore_after_a_revoked_proxy(host: Host) -> None:
    lose_and_restore_after(host, lambda: host.exchange().office.revoke_proxy(GIVER))
    with pytest.raises(Refused):
        host.cast(host.visit(HOLDER), giver=GIVER)
    host.vote(GIVER)
    assert any("revoked" in text for text in host.messages(HOLDER))
    finish(host, lost=[DAN])


@setups("site-sqlite-server")
def test_restore_after_a_publication(host: Host) -> None:
    host.wait_until(PUBLISHES - MINUTE)
    lose_and_restore_after(host, lambda: host.wait_until(PUBLISHES))
    finish(host, lost=[DAN])


@setups("sqlite-server")
def test_good_backup_outlasts_an_hour_of_damaged_ones(host: Host) -> None:
    host.wait(HOUR + MINUTE)
    faults.alter_ballots(host)
    host.vote(CLEO)
    host.wait(77 * MINUTE, ticks=7)
    (told,) = host.messages()
    assert "restore" in told.lower()
    assert "halted" in host.rehearse()
    with host.stopped():
        host.restore(accept_loss=True)
    continue_halted_votes(host)
    finish(host, lost=[CLEO])


@setups("embedded-postgresql-trustees", "site-sqlite-server")
def test_rehearsal_and_restore_beside_the_live_folder_leave_the_vote_alone(host: Host) -> None:
    host.vote(CLEO)
    before = files_under(host.spare), files_under(host.backups)
    assert "halted" in host.rehearse()
    with pytest.raises(Refused, match=r"accept_loss|still running"):
        host.restore_beside()
    assert (files_under(host.spare), files_under(host.backups)) == before
    host.vote(DAN)
    finish(host)
    assert host.messages() == []
