# SPDX-License-Identifier: GPL-3.0-or-later
"""What the site's key opens of a vote in a database, before and after its erasable keys are deleted (BBD-25)."""

from __future__ import annotations

import gc
import hmac
import tarfile
import weakref
from hashlib import sha256
from pathlib import Path

import psycopg
import pytest

from evote import StateError
from evote.board.api import context_of
from evote.board.batch_keys import batch_keys
from evote.board.erasable_keys import read_key
from evote.board.server_key import SERVER_SHARE, read_server_share
from evote.board.stored_shares import read_share_file, share_row
from evote.errors import CouldNotCheck
from evote.storage.sql_board import key_table
from evote.storage.sql_board.api import SqlBoard
from evote.storage.sql_board.row_folder import RowFolder
from evote.web._hosting.screens.check_page import units_of
from support.board_election import BoardElection
from support.embedded_database import NEW_KEY, OLD_KEY, DatabaseHost, dump, load
from support.folders import DATA_ONLY
from support.hosted import CLOSES, GRACE_ENDS, START, hosted_draft
from support.sql_boards import address_on

BOTH = f"{NEW_KEY},{OLD_KEY}"
RELEASED = Path(__file__).parents[1] / "released/7e22aa3a2/stored.tar.xz"
RELEASED_KEY = sha256(b"a toy 1").hexdigest()


@pytest.fixture
def host(tmp_path: Path) -> DatabaseHost:
    return DatabaseHost(f"sqlite:///{tmp_path}/votes.db")


def with_two_ballots(host: DatabaseHost) -> DatabaseHost:
    host.open()
    host.cast("1", "together")
    host.at(CLOSES - 60)
    host.cast("2", "together")  # who is also admitted to the grace period
    return host


def keys_in(rows: list[dict], part: str = "private") -> dict[str, bytes]:
    return {row["name"]: row["data"] for row in rows if (row["table"], row["part"]) == ("evote_keys", part)}


def board_of(host: DatabaseHost):
    return context_of(host.stage().board)


def test_count_leaves_only_the_vote_key_and_sqlite_no_trace_of_the_others(host, tmp_path) -> None:
    keys = keys_in(dump(with_two_ballots(host).address))
    assert {name.split("/")[1] for name in keys} == {"batch", "connected", SERVER_SHARE}
    host.count()
    assert not keys_in(dump(host.address))
    assert keys_in(dump(host.address), "vote")
    file = (tmp_path / "votes.db").read_bytes()
    assert not any(key in file for key in keys.values())


def test_cancellation_destroys_them_all(host) -> None:
    with_two_ballots(host).votes["agm"].cancel_vote(reason="A fire")
    assert not keys_in(dump(host.address))


def test_new_site_key_with_the_live_rows_opens_no_ballot_and_no_share_of_an_old_backup(
    host, tmp_path
) -> None:
    backup = dump(with_two_ballots(host).address)
    host.another(key=BOTH).votes.tick()
    final = host.another(key=NEW_KEY)
    final.count()

    # The vote key, and so the board's secret, is the same as ever.
    vote_key = [row for row in dump(host.address) if (row["table"], row["part"]) == ("evote_keys", "vote")]
    others = [row for row in backup if (row["table"], row["part"]) != ("evote_keys", "vote")]
    thief = DatabaseHost(load(f"sqlite:///{tmp_path}/stolen.db", [*vote_key, *others]), key=NEW_KEY)
    for read in (batch_keys, read_server_share, lambda board: read_key(board, "connected")):
        with pytest.raises(CouldNotCheck, match="No key of this site"):
            read(board_of(thief))
    assert read_server_share(board_of(thief.another(key=OLD_KEY)))


def test_lost_key_is_never_made_again_and_the_vote_goes_on_once_it_is_back(host) -> None:
    whole = dump(with_two_ballots(host).address)
    load(host.address, [row for row in whole if not row["name"].startswith("key/batch/")])
    with pytest.raises(AssertionError, match="BBD-25"):
        host.cast("3", "together")
    host.another().votes.tick()
    assert "Restore the table evote_keys" in " ".join(host.votes.check())
    assert not [name for name in keys_in(dump(host.address)) if "batch" in name]

    load(host.address, [*dump(host.address), *(row for row in whole if row["name"].startswith("key/batch/"))])
    host.cast("3", "together")
    host.count()
    assert host.votes["agm"].status().stage == "ended"


def test_backup_without_the_table_of_keys_is_named(host) -> None:
    host.open()
    load(host.address, [row for row in dump(host.address) if row["table"] == "evote_board"])
    assert "Restore the table evote_keys" in " ".join(host.another().votes.check())
    with pytest.raises(StateError, match="evote_keys"):
        host.another().votes["agm"].status()


@pytest.mark.parametrize("table", ["private", "keys"])
def test_first_cast_of_a_batch_during_a_pass_is_no_lost_key(host, monkeypatch, table) -> None:
    host.open()
    board, worker = board_of(host), host.another()
    view = getattr(board.tables, table)
    read = view.rows

    def read_then_cast(prefix: str) -> dict[str, bytes]:
        rows = read(prefix)
        worker.cast("1", "together")
        return rows

    monkeypatch.setattr(view, "rows", read_then_cast)
    assert not batch_keys(board)


def test_vote_whose_other_table_is_put_back_to_the_preparation_gets_its_board(host) -> None:
    host.create()
    backup = [row for row in dump(host.address) if row["table"] == "evote_board"]
    host.at(START)
    assert keys_in(dump(host.address))
    put_back_all_but_keys(host, backup)
    restored = host.another()
    restored.at(START)
    assert restored.votes["agm"].status().stage == "scheduled"


def test_keys_of_a_vote_that_a_restore_has_undone_do_not_stop_its_namesake(host) -> None:
    host.open()
    put_back_all_but_keys(host, [])
    host.another(key=BOTH).create()
    assert host.another(key=f"{OLD_KEY},{NEW_KEY}").votes["agm"].status().stage


def test_keys_of_a_deleted_board_do_not_stop_the_next_of_its_origin(tmp_path) -> None:
    address = f"sqlite:///{tmp_path}/votes.db"
    first, second = BoardElection.opened(), BoardElection.opened()
    first.cast("voter-a")
    SqlBoard.create(first.secret, address, **first.backup())
    load(address, [row for row in dump(address) if row["table"] == "evote_keys"])
    second.board = SqlBoard.create(second.secret, address, **second.backup())
    second.cast("voter-a")


def stored_by_release(name: str, folder: Path) -> DatabaseHost:
    """Return the site of an open vote that release 0.7.0 has stored, before anything has read it."""
    with tarfile.open(RELEASED) as tar:
        tar.extractall(folder, **DATA_ONLY)
    host = DatabaseHost(f"sqlite:///{folder}/{name}/votes.db", key=RELEASED_KEY)
    host.clock.now = 1578301200 + 3 * 3600
    return host


def share_file_row(trustee: str, data: bytes) -> dict:
    row = {"origin": "vote hosted", "part": "private", "name": share_row(trustee), "piece": 0, "data": data}
    return row | {"table": "evote_board"}


def put_back_all_but_keys(host: DatabaseHost, backup: list[dict]) -> None:
    load(host.address, [*backup, *(row for row in dump(host.address) if row["table"] == "evote_keys")])


def test_upgrade_moves_the_servers_share_again_after_a_restore_of_the_only_table(tmp_path) -> None:
    host = stored_by_release("voting", tmp_path)
    backup = dump(host.address)
    assert any(row["name"].startswith("waiting/") for row in backup)
    for _ in range(2):
        put_back_all_but_keys(host, backup)
        site = host.another(key=RELEASED_KEY)
        site.at(site.votes["voting"].closes.timestamp() - 3600)
        assert set(keys_in(dump(host.address))) == {f"key/{SERVER_SHARE}"}
    site.at(site.clock.now + 7200)
    assert site.votes["voting"].status().stage == "tie"  # so all four ballots are counted


def test_upgrade_encrypts_the_share_files_and_a_damaged_one_stops_no_cast(tmp_path) -> None:
    host = stored_by_release("hosted", tmp_path)
    file = (tmp_path / "hosted/chair/chair.share").read_bytes()
    others = [row for row in dump(host.address) if not row["name"].startswith("share-file/")]
    backup = [*others, share_file_row("chair", file), share_file_row("clerk", b"damaged")]
    for _ in range(2):
        put_back_all_but_keys(host, backup)
        site = host.another(key=RELEASED_KEY)
        site.cast("4", "blue", "hosted")
        assert read_share_file(context_of(site.stage("hosted").board), "chair") == file
        assert file not in [row["data"] for row in dump(host.address)]


def test_lost_key_of_the_servers_share_is_named(host) -> None:
    host.open()
    load(host.address, [row for row in dump(host.address) if row["name"] != f"key/{SERVER_SHARE}"])
    with pytest.raises(StateError) as caught:
        read_server_share(board_of(host))
    assert caught.value.check == "BBD-25"


def test_no_file_of_a_preparation_is_named_like_its_cipher_key(host) -> None:
    host.create(draft=hosted_draft())
    rows, label = host.stage().rows, b"evote/host-key/wrapping"
    (folder := RowFolder(rows)).write("file", label)
    assert hmac.digest(rows.key.secret, label, "sha256")[:16].hex() not in folder._new_index().decode()


def test_check_page_keeps_no_closed_votes_secret(host) -> None:
    with_two_ballots(host).count()
    assert units_of(host.stage().served())
    board = weakref.ref(board_of(host))
    host.clock.now = GRACE_ENDS + 16 * 86_400
    host.votes["agm"].close_file(by="Ada")
    host.votes.tick()
    gc.collect()
    assert board() is None


@pytest.mark.e2e
def test_no_base_backup_of_postgresql_has_a_deleted_key(postgres, tmp_path, monkeypatch) -> None:
    host = with_two_ballots(DatabaseHost(address_on(postgres, "postgresql")))
    rows = dump(host.address)

    def kept_in_a_backup(name: str, keys: dict[str, bytes]) -> set[str]:
        folder = postgres.base_backup(
            postgres._servers.folder / f"{tmp_path.name}-{name}", "--wal-method=none"
        )
        files = [file.read_bytes() for file in (folder / "base").rglob("*") if file.is_file()]
        return {name for name, key in keys.items() if any(key in data for data in files)}

    assert kept_in_a_backup("control", keys_in(rows)) == set(keys_in(rows))

    # A report that began earlier can still see them, so the rewrite keeps them, and evote knows that.
    with psycopg.connect(host.address) as report:
        report.execute("SET TRANSACTION ISOLATION LEVEL REPEATABLE READ")
        report.execute("SELECT count(*) FROM pg_class")
        host.count()
        host.votes.tick()
        assert kept_in_a_backup("beside", keys_in(rows))
        monkeypatch.setattr(key_table, "_PATIENCE_SECONDS", 0)
        assert "Deleted keys are still" in " ".join(host.votes.check())
    host.another().votes.tick()
    assert not kept_in_a_backup("counted", keys_in(rows))
    assert "Deleted keys" not in " ".join(host.votes.check())

    host.clock.now = GRACE_ENDS + 16 * 86_400
    host.votes["agm"].close_file(by="Ada")
    assert not kept_in_a_backup("closed", keys_in(rows, "vote"))


@pytest.mark.e2e
def test_statistics_of_postgresql_sample_no_key(postgres) -> None:
    host = with_two_ballots(DatabaseHost(address_on(postgres, "postgresql")))
    with psycopg.connect(host.address) as connection:
        connection.execute("ANALYZE")  # as autovacuum does
        sampled = connection.execute("SELECT attname FROM pg_stats WHERE tablename = 'evote_keys'").fetchall()
    assert ("name",) in sampled
    assert ("data",) not in sampled
