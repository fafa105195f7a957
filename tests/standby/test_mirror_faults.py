# SPDX-License-Identifier: GPL-3.0-or-later
"""Nothing that one server or one operation leaves behind may stop the mirror for the others."""
# ruff: noqa: F811 - fixtures

import errno
import os
from contextlib import closing
from pathlib import Path
from unittest.mock import Mock

import pytest

from evote.errors import CouldNotCheck
from evote.office.box.rollback_detection import HighWaterMark
from evote.office.box.stores.shared_locations import assign_schema
from evote.standby import Mirror, SharedFolder
from evote.storage.files import hold_lock, make_folder, move, remove_tree, try_lock, write_durably
from evote.storage.folder import FolderStorage
from evote.storage.mirror import disk, rows
from evote.storage.mirror.database import Database
from evote.storage.mirror.disk import Disk
from evote.storage.shared_connections import SharedConnection
from support.mirrored_pair import Pair, contents, databases, pair  # noqa: F401 - fixtures

pytestmark = pytest.mark.resilience


def test_server_paused_after_any_statement_locks_no_row(pair: Pair, monkeypatch) -> None:
    """The fence does not end these connections, so their locks would block the closing."""

    def pause(connection: SharedConnection, statement: str, *values: object, **options: object) -> object:
        result = execute(connection, statement, *values, **options)
        if execute(connection, "SELECT txid_current_if_assigned()").fetchone()[0]:
            locking.append(statement)
        return result

    def watched(connection: SharedConnection, statement: str, *values: object, **options: object) -> object:
        return (execute if statement.startswith("BEGIN") else pause)(
            connection, statement, *values, **options
        )

    execute, locking = SharedConnection.execute, []
    write_durably(pair.a / "slot.key", b"key")
    Disk(pair.b).set_flag()
    monkeypatch.setattr(SharedConnection, "execute", watched)
    pair.standby.replace_delivery_key()
    pair.standby.report()
    pair.standby.forget_server(SharedFolder(pair.b).server_id())
    assert locking == []


def test_database_gives_up_a_vanished_client_within_a_minute(pair: Pair) -> None:
    idle, interval, count = (
        int(pair.sql(f"SHOW tcp_keepalives_{name}")[0][0]) for name in ("idle", "interval", "count")
    )
    assert 0 < idle + interval * count < 60


def test_server_of_a_former_site_blocks_no_secret(pair: Pair, tmp_path: Path, databases) -> None:
    with closing(Mirror(SharedFolder.create(tmp_path / "former", databases).root)) as former:
        former.replace_delivery_key()
        former.report()
    write_durably(pair.a / "slot.key", b"key")
    assert pair.active.servers() == []
    pair.assert_identical()


def test_election_made_again_inherits_neither_counter_nor_permissions(pair: Pair) -> None:
    private, counter = pair.a / "vote/private", HighWaterMark(pair.b / "vote/private")
    make_folder(private)
    assign_schema(private)
    pair.standby.catch_up()
    counter.raise_to(5)  # from its own time as the active server
    (pair.b / "vote/private/stores.json").write_bytes(b"damaged")
    pair.standby.catch_up(compare=True)
    assert counter.read() == 5

    remove_tree(private)
    make_folder(private, mode=0o700)
    assign_schema(private)
    pair.standby.catch_up()
    assert counter.read() == 0
    pair.assert_identical()


@pytest.mark.parametrize(
    "entry", [{"name": "../out"}, {"name": ".server/new"}, {"name": "a//b"}, {"kind": "link"}, {"later": 1}]
)
def test_authentic_row_that_no_writer_makes_is_refused(pair: Pair, entry: dict, monkeypatch) -> None:
    fields = rows.asdict
    monkeypatch.setattr(rows, "asdict", lambda row: fields(row) | entry)
    with closing(Database(pair.a)) as database, database.transaction() as tables:
        tables.put(rows.Row(entry.get("name", "a"), "folder", 0o700, version=1))
    with pytest.raises(CouldNotCheck, match="altered"):
        pair.standby.catch_up(compare=True)
    assert contents(pair.b) == {}


def test_old_removal_follows_no_link(pair: Pair, tmp_path: Path) -> None:
    for folder in (pair.a / "pages", tmp_path / "elsewhere"):
        write_durably(folder / "help", b"text")
    remove_tree(pair.a / "pages")
    (pair.a / "pages").symlink_to(tmp_path / "elsewhere")
    pair.active.catch_up(compare=True)
    assert (tmp_path / "elsewhere/help").exists()


def test_move_from_another_mount_blocks_no_lock(pair: Pair, tmp_path: Path, monkeypatch) -> None:
    """Two mounts of one disk, as systemd and containers make, differ only when the file is renamed."""
    (tmp_path / "upload").write_bytes(b"data")
    monkeypatch.setattr(FolderStorage, "move", Mock(side_effect=OSError(errno.EXDEV, "Another mount")))
    with pytest.raises(OSError, match="mount"):
        move(tmp_path / "upload", pair.a / "file")
    with hold_lock(pair.a / "any.lock"):
        pair.assert_identical()


def test_read_only_file_left_by_a_crash_blocks_no_write(pair: Pair, monkeypatch) -> None:
    def without_privileges(storage: FolderStorage, name: str, data: bytes, *, sync: bool) -> None:
        if not Path(name).stat().st_mode & 0o200:
            raise OSError(errno.EACCES, os.strerror(errno.EACCES))
        overwrite(storage, name, data, sync=sync)

    overwrite = FolderStorage.overwrite
    monkeypatch.setattr(FolderStorage, "overwrite", without_privileges)
    Disk(pair.a).stage([b"secret"], 0o400)
    write_durably(pair.a / "log", b"entry")
    pair.assert_identical()


def test_writes_go_on_while_the_folder_is_compared(pair: Pair, monkeypatch) -> None:
    def digest(*arguments: object) -> object:
        monkeypatch.undo()
        with try_lock(pair.a / ".server/write.lock") as is_free:
            assert is_free
        move(pair.a / "y", pair.a / "z")
        return disk.file_digest(*arguments)

    for name in "xy":
        write_durably(pair.a / name, b"data")
    monkeypatch.setattr(disk, "file_digest", digest)
    assert pair.active.differences() == []


def test_removing_a_folder_does_not_make_casts_wait_for_each_file(pair: Pair, monkeypatch) -> None:
    for name in ("slot.key", *"abcdefghij"):
        write_durably(pair.a / "vote" / name, b"key")
    monkeypatch.setattr(os, "fsync", sync := Mock())
    with (pair.a / "vote/slot.key").open("rb") as old_blocks:
        remove_tree(pair.a / "vote")
        assert old_blocks.read() == bytes(3)
    assert sync.call_count < 10
    pair.assert_identical()


def test_disk_error_does_not_make_a_shared_folder_look_plain(pair: Pair, monkeypatch) -> None:
    def failing_stat(path: object, **options: object) -> os.stat_result:
        if str(path).endswith("shared.json"):
            raise OSError(errno.EIO, "Input/output error")
        return stat(path, **options)

    stat = os.stat
    write_durably(pair.a / "first", b"1")
    with monkeypatch.context() as failing:
        failing.setattr(os, "stat", failing_stat)
        failing.setattr(os, "access", Mock(return_value=False))
        with pytest.raises(CouldNotCheck):
            write_durably(pair.a / "second", b"2")
    assert not (pair.a / "second").exists()
