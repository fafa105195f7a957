# SPDX-License-Identifier: GPL-3.0-or-later
"""The mirror of a shared folder, on a real PostgreSQL."""
# ruff: noqa: F811 - fixtures

import json
import os
import re
import subprocess
import sys
import tracemalloc
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from hashlib import sha256
from pathlib import Path
from unittest.mock import patch

import pytest

from evote.errors import CouldNotCheck, StateError
from evote.standby import Mirror, MirrorConflict, SharedFolder
from evote.storage.files import (
    append_durably,
    make_folder,
    move,
    overwrite,
    remove_file,
    remove_tree,
    write_durably,
)
from evote.storage.mirror import rows
from evote.storage.mirror.disk import Disk
from evote.storage.mirror.names import is_mirrored
from evote.storage.mirror.storage import MirroredStorage
from evote.testing import StorageSuite
from support import honest_server
from support.mirrored_pair import Pair, contents, databases, mirrored_pair, pair  # noqa: F401 - fixtures
from support.postgres import Servers, files_under
from support.shared_folders import fresh_databases, take_over
from support.site_commands import evote_site
from support.waiting import wait_until

KEY = "vote/private/slot.key"
slow = pytest.mark.resilience


@slow
class TestMirroredStorage(StorageSuite):
    @pytest.fixture
    def storage(self, pair: Pair):
        yield MirroredStorage(pair.a)
        (pair.a / "other").unlink(missing_ok=True)  # one of the suite's locks
        pair.assert_identical()


@slow
def test_appended_bytes_reach_the_other_server(pair: Pair) -> None:
    write_durably(pair.a / "notes", b"first", mode=0o600)
    append_durably(pair.a / "notes", b", second")
    pair.assert_identical()
    assert (pair.b / "notes").read_bytes() == b"first, second"


def test_only_a_servers_own_files_stay_local() -> None:
    """SRV-1"""
    local = [
        ".server/term.json",
        "secret",
        "backup.key",
        "e/private/ballots.most",
        "e/lock",
        ".a.tmp/b",
        "a.lock",
    ]
    assert not any(map(is_mirrored, local))
    assert all(map(is_mirrored, ["elections/lock/draft.toml", "elections/backups/a", "e/secret", KEY]))
    assert is_mirrored("elections/lock", is_folder=True)


@pytest.mark.smoke
def test_late_server_gets_files_then_secrets(tmp_path: Path, databases: dict[str, str]) -> None:
    """SRV-3, SRV-6, SRV-7, SRV-8, SRV-9"""
    write_durably(tmp_path / "a" / KEY, b"key", mode=0o600)
    write_durably(tmp_path / "a/vote/log", b"log")
    with mirrored_pair(tmp_path, databases) as pair:
        assert (pair.b / "vote/log").read_bytes() == b"log"
        assert not pair.standby.is_complete
        pair.standby.report("b", "1.0")
        assert not pair.active.servers()[0].is_complete
        assert [pair.active.redeliver(), pair.active.redeliver()] == [1, 0]
        pair.assert_identical()

        pair.standby.replace_delivery_key()
        pair.standby.catch_up(compare=True)  # it can no longer open the row, and keeps the file
        pair.assert_identical()

        pair.standby.report("b", "1.0")
        remove_file(pair.a / KEY)
        (status,) = pair.active.servers()
        assert (status.label, status.lag, status.is_self, status.holds_erased_secret) == ("b", 1, False, True)
        with (pair.b / KEY).open("rb") as old_blocks:
            pair.assert_identical()
            assert old_blocks.read() == bytes(3)
        pair.standby.report()
        assert not pair.active.servers()[0].holds_erased_secret
        assert "silent for a minute" in evote_site("forget-server", pair.a, status.id, status=1)
        with patch("voting_site.command.sharing.readiness._SILENT_SECONDS", 0):
            evote_site("forget-server", pair.a, status.id)
        assert pair.active.servers() == []


@pytest.mark.smoke
def test_disk_and_database_that_disagree_are_noticed(pair: Pair) -> None:
    state = (pair.a / ".server/mirror.json").read_bytes()
    write_durably(pair.a / "log", b"lost")
    (pair.a / ".server/mirror.json").write_bytes(state)
    with pytest.raises(CouldNotCheck) as behind:
        MirroredStorage(pair.a).write("log", b"on an old disk")
    assert behind.value.check == "SRV-4"

    pair.sql("UPDATE head SET (version, id) = (SELECT * FROM history WHERE version = 1)")
    pair.sql("DELETE FROM history WHERE version > 1; DELETE FROM files")
    take_over(SharedFolder(pair.b))
    for _ in range(3):  # the database is behind that disk, then level with it, then ahead
        with pytest.raises(MirrorConflict, check=lambda error: error.check == "SRV-5"):
            pair.active.catch_up()
        write_durably(pair.b / "log", b"fork")
    assert (pair.a / "log").read_bytes() == b"lost"

    pair.sql("UPDATE files SET version = 1")
    with pytest.raises(CouldNotCheck, match="altered"):
        pair.standby.catch_up(compare=True)


@slow
@pytest.mark.parametrize(
    "statement",
    [
        "UPDATE files SET name = '../x' WHERE name = 'x'",
        "UPDATE files SET entry = (SELECT entry FROM files WHERE name = 'y')",
        "UPDATE chunks SET content = (SELECT content FROM chunks WHERE name = 'y')",
        "DELETE FROM chunks",
    ],
)
def test_altered_row_is_not_applied(pair: Pair, statement: str) -> None:
    for name in "xy":
        write_durably(pair.a / name, name.encode())
    pair.sql(statement)
    with pytest.raises(CouldNotCheck, match="altered", check=lambda error: error.check == "SRV-2"):
        pair.standby.catch_up()
    assert contents(pair.b) == {}


@slow
def test_new_process_mirrors_through_links_and_relative_paths(pair: Pair, tmp_path: Path) -> None:
    make_folder(pair.a / "deep/er", mode=0o700)
    (tmp_path / "link").symlink_to("a/deep/er")
    script = "import sys, evote.storage.files as s\nfor name in sys.argv[1:]: s.write_durably(name, b'x')"
    names = ["a/one", "link/two", "link/../three", "a/../outside"]
    subprocess.run([sys.executable, "-c", script, *names], cwd=tmp_path, check=True)
    pair.assert_identical()
    assert set(contents(pair.b)) == {"one", "deep", "deep/er", "deep/er/two", "deep/three"}


@slow
def test_standby_and_replaced_server_cannot_write(pair: Pair) -> None:
    write_durably(pair.a / "file", b"first")
    with pytest.raises(CouldNotCheck, match="standby"):
        write_durably(pair.b / "file", b"second")
    take_over(SharedFolder(pair.b))
    with pytest.raises(CouldNotCheck, match="standby"):
        write_durably(pair.a / "file", b"second")
    pair.assert_identical()
    assert (pair.a / "file").read_bytes() == b"first"


@slow
def test_second_folder_is_not_uploaded(pair: Pair, tmp_path: Path, databases: dict[str, str]) -> None:
    with pytest.raises(StateError, match="already"):
        Mirror(SharedFolder.create(tmp_path / "c", databases).root).upload()
    pair.active.upload()
    pair.assert_identical()


@slow
def test_what_the_disk_refuses_is_not_committed(pair: Pair) -> None:
    for name in ("x/file", "y/file"):
        write_durably(pair.a / name, b"")
    version = pair.standby.catch_up()
    for source, target in [("x", "y"), ("x", "x/in"), ("x/file", "y"), ("x", "y/file"), ("x", "no/z")]:
        with pytest.raises(OSError, match="Errno"):
            move(pair.a / source, pair.a / target)
    for name in ("x/file/below", "new/" + "n" * 300, "new/a\0"):
        with pytest.raises(OSError, match="cannot be written"):
            write_durably(pair.a / name, b"")
    assert pair.standby.catch_up() == version


@slow
def test_file_and_folder_replace_each_other_between_two_catch_ups(pair: Pair) -> None:
    for name in ("x/file", "y"):
        write_durably(pair.a / name, b"old")
    pair.assert_identical()
    for source, target in ("xz", "yx", "zy"):
        move(pair.a / source, pair.a / target)
    pair.assert_identical()


@slow
def test_comparison_repairs_known_files_and_lists_the_others(pair: Pair) -> None:
    for name in ("altered", "removed"):
        write_durably(pair.a / name, b"right")
    (pair.a / "removed").unlink()
    for name in ("altered", "direct"):
        (pair.a / name).write_bytes(b"wrong")
    assert pair.active.differences() == ["altered", "direct", "removed"]
    pair.active.catch_up(compare=True)
    assert pair.active.differences() == ["direct"]


@slow
def test_big_file_is_streamed(pair: Pair) -> None:
    (pair.a / ".tar.part").write_bytes(os.urandom(40_000_001))
    tracemalloc.start()
    try:
        move(pair.a / ".tar.part", pair.a / "record.tar")
        pair.standby.catch_up()
        assert tracemalloc.get_traced_memory()[1] < 16 << 20
    finally:
        tracemalloc.stop()
    pair.assert_identical()


@slow
def test_server_away_for_an_hour_erases_its_old_key_and_asks(pair: Pair, monkeypatch) -> None:
    write_durably(pair.a / KEY, b"old")
    pair.assert_identical()
    now = rows.Tables._now
    monkeypatch.setattr(rows.Tables, "_now", lambda tables: now(tables) + 3601)
    write_durably(pair.a / KEY, b"new")
    pair.standby.catch_up()
    pair.standby.report()
    assert not (pair.b / KEY).exists()
    assert pair.active.redeliver() == 0
    pair.standby.replace_delivery_key()
    assert pair.active.redeliver() == 1
    pair.assert_identical()


@slow
def test_delivery_key_outlives_a_write_under_way(pair: Pair, monkeypatch) -> None:
    def stall(disk: Disk) -> None:
        monkeypatch.undo()
        replacing.append(pool.submit(pair.standby.replace_delivery_key))
        wait_until(lambda: pair.sql("SELECT 1 FROM pg_locks WHERE NOT granted"), "the replacement to wait")
        pair.standby.catch_up()  # neither of these waits
        pair.standby.report()
        disk.set_flag()

    replacing = []
    monkeypatch.setattr(Disk, "set_flag", stall)
    with ThreadPoolExecutor(1) as pool:
        write_durably(pair.a / KEY, b"key")
        replacing[0].result()
    pair.assert_identical()


@slow
def test_cast_changes_no_mirrored_file_and_standby_closes(pair: Pair) -> None:
    honest_server.open_office(pair.a / "vote")
    with honest_server.enter(pair.a / "vote") as box:
        version = pair.standby.catch_up()
        box.cast("ada", honest_server.encrypt(box, "ada", "one", "a").to_bytes())
        assert pair.standby.catch_up() == version
    pair.assert_identical()
    take_over(SharedFolder(pair.b))
    honest_server.close_office(pair.b / "vote")
    pair.active.catch_up()
    pair.assert_identical()
    assert not list(pair.a.parent.rglob("slot.key*"))


def _readable_in_wal(pair: Pair) -> bytes:
    """Decrypt every row that was ever written, with all the keys on both disks."""
    text = "\n".join(
        line for (line,) in pair.sql("SELECT data FROM pg_logical_slot_peek_changes('all', NULL, NULL)")
    )
    pattern = r"public\.%s: \w+: name\S+x(\w+)' \S+:(\d+) \S+x(\w+)'"
    own, found = Disk(pair.a).delivery_keys() + Disk(pair.b).delivery_keys(), []
    site_key = SharedFolder(pair.a).site_key()
    keys = [site_key]
    for name, version, sealed in re.findall(pattern % "files", text):
        found.append(
            rows._decrypt(site_key, bytes.fromhex(sealed), "files", bytes.fromhex(name).decode(), version)
        )
        row = rows.Row(**json.loads(found[-1]))
        keys += filter(None, [row.content_key(own), bytes.fromhex(row.key)])
    for _, number, sealed in re.findall(pattern % "chunks", text):
        for key in keys:
            with suppress(CouldNotCheck):
                found.append(rows._decrypt(key, bytes.fromhex(sealed), "chunks", number))
    return b"".join(found)


@slow
def test_erased_secrets_are_not_in_the_wal_even_with_the_site_key(servers: Servers, tmp_path: Path) -> None:
    cluster = servers.new("wal")
    cluster.sql("ALTER SYSTEM SET wal_level = logical")
    cluster.stop()
    cluster.start()
    names = [KEY, f"{KEY}.next", "vote/exchange/server-key/code", "vote/exchange/shares/bea/1.json"]
    secrets = {name: os.urandom(32) for name in (*names, "vote/proxy-connections.json")}
    with mirrored_pair(tmp_path, fresh_databases(cluster)) as pair:
        cluster.sql(f"ALTER ROLE {pair.sql('SELECT current_user')[0][0]} REPLICATION")
        pair.sql("SELECT pg_create_logical_replication_slot('all', 'test_decoding')")
        for name, data in {**secrets, "vote/upload": b"an ordinary file"}.items():
            write_durably(pair.a / name, data, mode=0o600)
        overwrite(pair.a / f"{KEY}.next", bytes(32), sync=True)
        for source, target in [(KEY, "vote/innocent"), ("vote/exchange", "vote/other"), ("vote", "moved")]:
            move(pair.a / source, pair.a / target)
        pair.assert_identical()
        remove_tree(pair.a / "moved")
        before = _readable_in_wal(pair)
        assert all(secret in before for secret in secrets.values())

        pair.active.replace_delivery_key()
        pair.standby.replace_delivery_key()
        after = _readable_in_wal(pair)
    cluster.stop()
    assert b"an ordinary file" in after
    assert sha256(secrets["vote/proxy-connections.json"]).hexdigest().encode() not in after
    for data in (after, *files_under(cluster.data).values(), *files_under(tmp_path).values()):
        assert not any(secret in data or secret.hex().encode() in data for secret in secrets.values())
