# SPDX-License-Identifier: GPL-3.0-or-later
"""What the site's key opens of a vote in a database, before and after its erasable keys are deleted (BBD-25)."""

from __future__ import annotations

import gc
import hmac
import weakref
from pathlib import Path

import psycopg
import pytest

from evote import StateError
from evote.board.api import context_of
from evote.board.batch_keys import batch_keys
from evote.board.erasable_keys import read_key
from evote.board.server_key import SERVER_SHARE, read_server_share
from evote.errors import CouldNotCheck
from evote.storage.sql_board import key_table
from evote.storage.sql_board.row_folder import RowFolder
from evote.web._hosting.screens.check_page import units_of
from support.embedded_database import NEW_KEY, OLD_KEY, DatabaseHost, dump, load
from support.hosted import CLOSES, GRACE_ENDS, hosted_draft
from support.sql_boards import address_on

BOTH = f"{NEW_KEY},{OLD_KEY}"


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
