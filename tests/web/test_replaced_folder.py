# SPDX-License-Identifier: GPL-3.0-or-later
"""What `Elections` and the purge may erase from a folder whose vote was restored elsewhere (BAK-40)."""

from __future__ import annotations

import shutil
from unittest.mock import patch

import pytest

from evote import CouldNotCheck, StateError
from evote.office.box.stores.schema_removal import drop_shared_stores
from evote.storage.election import spare_folder
from support.embedded import Host
from support.hosted import START
from support.passing_time import outlast_last_pass
from support.postgres import Cluster, files_under
from web.test_elections_restore import Machines, counted, machines  # noqa: F401

# ruff: noqa: F811


def restored_elsewhere(machines: Machines, **options: object) -> Host:
    """Restore on a machine that cannot see the first one's disk."""
    hidden = (machines.root / "votes").rename(machines.root / "hidden")
    new = machines.host("new", **options)
    outlast_last_pass(machines.root)
    new.votes.restore("agm")
    hidden.rename(machines.root / "votes")
    return new


def test_ended_vote_is_not_purged_or_deleted_with_its_successors_backups(machines: Machines) -> None:
    old = machines.voting()
    counted(old)
    machines.back_up(old)
    new = restored_elsewhere(machines)
    new.clock.now = old.clock.now
    with pytest.raises(StateError, match="restored elsewhere") as refusal:
        old.votes["agm"].close_file(by="The secretary")
    assert refusal.value.check == "BAK-40"

    new.votes["agm"].close_file(by="The secretary")  # which erases the spare, and so its claim
    backups = files_under(machines.root / "backups")
    with pytest.raises(CouldNotCheck, match="may have been restored elsewhere"):
        old.votes["agm"].close_file(by="The secretary")
    with pytest.raises(CouldNotCheck, match="may have been restored elsewhere"):
        old.votes.delete("agm")
    assert files_under(machines.root / "backups") == backups
    new.votes.delete("agm")
    assert not machines.root.joinpath("backups/agm").exists()


def test_unreadable_claim_is_not_taken_for_none(machines: Machines) -> None:
    old = machines.voting()
    restored_elsewhere(machines)
    read = spare_folder.read_bounded

    def read_failing_spare(path, limit):
        if path.is_relative_to(machines.spare):
            raise CouldNotCheck("The disk has failed.")
        return read(path, limit)

    before = machines.files()
    with patch.object(spare_folder, "read_bounded", read_failing_spare), pytest.raises(CouldNotCheck):
        old.votes.delete("agm")
    assert machines.files() == before


def test_vote_is_deleted_once_a_new_spare_has_its_folder(machines: Machines) -> None:
    host = machines.voting()
    (own,) = machines.spare.iterdir()
    shutil.rmtree(own)
    own.mkdir()
    host.votes.delete("agm")
    assert not machines.root.joinpath("backups/agm").exists()


def test_missing_spare_does_not_keep_a_folder_from_erasing_the_backups_that_it_wrote(
    machines: Machines,
) -> None:
    host = machines.voting()
    machines.spare.rename(machines.root / "away")
    counted(host)
    host.votes.tick()
    assert "backup" not in {alert.kind for alert in host.votes["agm"].status().alerts}


def test_without_a_spare_the_backups_show_the_successor(machines: Machines) -> None:
    old = machines.host(spare=None)
    old.create()
    machines.back_up(old)
    restored_elsewhere(machines, spare=None)
    for _ in range(6):  # until the old machine lists no file from before the restore
        old.clock.now += 86400
        machines.back_up(old)
    before = machines.files()
    with pytest.raises(CouldNotCheck, match=r"000002.*another copy"):
        old.votes.delete("agm")
    assert machines.files() == before

    next(machines.root.glob("backups/agm/000002*")).unlink()  # as the refusal advises
    old.votes.delete("agm")
    assert not machines.root.joinpath("backups/agm").exists()


def test_without_a_spare_closing_the_file_keeps_the_successors_backups(machines: Machines) -> None:
    old = machines.voting(spare=None)
    counted(old)
    machines.back_up(old)
    new = restored_elsewhere(machines, spare=None)
    backups = files_under(machines.root / "backups")
    with pytest.raises(CouldNotCheck, match="another copy"):
        old.votes["agm"].close_file(by="The secretary")
    assert files_under(machines.root / "backups") == backups
    new.clock.now = old.clock.now
    assert new.votes["agm"].close_file(by="The secretary") == []


def test_claim_on_an_earlier_spare_does_not_allow_erasing_a_later_successor(machines: Machines) -> None:
    first = machines.host()
    first.create()
    machines.back_up(first)
    second = restored_elsewhere(machines)
    machines.lose_folder()
    away = machines.spare.rename(machines.root / "away")
    hidden = (machines.root / "new").rename(machines.root / "hidden")
    (other_spare := machines.root / "other-spare").mkdir()
    machines.host("third", spare=other_spare).votes.restore("agm", accept_loss=True)
    away.rename(machines.spare)
    hidden.rename(machines.root / "new")
    with pytest.raises(CouldNotCheck, match="another copy"):
        second.votes.delete("agm")


@pytest.mark.e2e
def test_replaced_folder_neither_changes_nor_drops_the_schemas(machines: Machines, postgres: Cluster) -> None:
    urls = postgres.fresh_urls()
    old = machines.host(databases=urls)
    old.clock.now = START
    old.create().submit()
    old.votes.tick()
    new = restored_elsewhere(machines, databases=urls)
    with pytest.raises(StateError, match="restored elsewhere"):
        old.votes["agm"].change(voters={"8": "Eve Roy", "9": "Guy Lam"}, reason="A mistake.")
    drop_shared_stores(machines.vote)  # as `evote purge` does
    new.votes.tick()
    assert counted(new) == (1, 0)
