# SPDX-License-Identifier: GPL-3.0-or-later
"""A machine whose vote was restored elsewhere harms nothing that its successor uses (BAK-40)."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress

import pytest

from evote.errors import EvoteError
from hosting import faults
from hosting.drivers.host import CLEO, MINUTE, Host
from hosting.ending import continue_halted_votes, finish
from hosting.matrix import folder_setups
from support.folders import copy_folder
from support.hosted_desk import DAY
from support.postgres import files_under


def replace_machine(host: Host) -> None:
    """Restore onto an empty disk, and keep the old one. PostgreSQL survives."""
    with host.stopped():
        host.home.rename(host.root / "old-disk")
        host.restore()
    host.wait(MINUTE)


@contextmanager
def on_old_machine(host: Host) -> Iterator[None]:
    now = host.now
    with host.stopped():
        host.home.rename(host.root / "new-disk")
        copy_folder(host.root / "old-disk", host.home)
    yield
    with host.stopped():
        host.home.rename(host.root / "tidied-disk")
        (host.root / "new-disk").rename(host.home)
        host.observed.now = now


def replace_and_tidy(host: Host) -> None:
    replace_machine(host)
    before = files_under(host.spare), files_under(host.backups)
    with on_old_machine(host):
        host.wait(MINUTE)
        with faults.unmounted(host.spare):  # it must remember what it has seen
            host.wait(DAY)
            with suppress(EvoteError):  # the site refuses, and `Elections` deletes only the folder
                host.delete()
            host.wait(MINUTE)
    assert (files_under(host.spare), files_under(host.backups)) == before


@pytest.mark.exhaustive
@folder_setups("embedded-postgresql")
def test_tidying_the_old_machine_before_the_opening_harms_nothing(start: Callable[..., Host]) -> None:
    host = start("sealed")
    replace_and_tidy(host)
    host.open()
    finish(host)


@folder_setups("site-postgresql")
def test_tidying_the_old_machine_in_mid_vote_harms_nothing(host: Host) -> None:
    replace_and_tidy(host)
    continue_halted_votes(host)
    host.vote(CLEO)
    finish(host)


@folder_setups("site-sqlite-server")
def test_nothing_is_deleted_while_the_spare_is_unmounted(host: Host) -> None:
    before = files_under(host.backups)
    with faults.unmounted(host.spare), pytest.raises(EvoteError, match="Nothing was erased") as refusal:
        host.delete()
    assert refusal.value.check == "BAK-40"
    assert files_under(host.backups) == before
    host.vote(CLEO)
    host.delete()
    assert not host.folder().exists()
