# SPDX-License-Identifier: GPL-3.0-or-later
"""BBD-11: a ballot that has a receipt outlasts a failover and a power cut."""

from __future__ import annotations

import shutil
from concurrent.futures import ThreadPoolExecutor
from functools import partial

import pytest
import sqlalchemy as sa

from evote import CouldNotCheck, ParameterError, SqlBoard
from evote.errors import StorageError
from evote.notices import collect_notices
from evote.storage.sql_board.database import Database
from services.test_sql_board import address_on, opened, real_secret, secret, url  # noqa: F401 - fixtures
from services.test_standby_outage import WAITING, waiting
from support.board_election import OPENS
from support.concurrent_voting import encrypted, entered, name, polling_place
from support.mariadb import private_mariadb
from support.postgres import url_of
from support.waiting import wait_until

# ruff: noqa: F811 - the imported fixtures
resilience = pytest.mark.resilience


def interrupt(primary, call, function: str = "pg_cancel_backend") -> None:
    """Check that a call waits for the standby, and fails when that wait is ended."""
    wait_until(lambda: not primary.sql(WAITING))
    with ThreadPoolExecutor(1) as thread:
        answer = thread.submit(call)
        primary.sql(f"SELECT {function}(%s)", [waiting(primary, answer)])
        assert isinstance(answer.exception(), StorageError)


@resilience
def test_no_receipt_is_given_while_the_standby_is_away(servers) -> None:
    primary = servers.new("primary", synchronous_commit="local")
    database = primary.fresh_database()["dbname"]
    standby = servers.standby_of(primary)
    address = url_of("evote_box", database, primary, standby)
    vote = opened(address)
    first = vote.cast("voter-a")
    ballots = {voter: vote.encrypt(voter) for voter in ("voter-b", "voter-c")}
    standby.drop()
    for voter, function in zip(ballots, ("pg_cancel_backend", "pg_terminate_backend"), strict=True):
        cast = partial(vote.board.cast, voter, ballots[voter], OPENS)
        interrupt(primary, cast, function)
        wait_until(partial(vote.board.has_voted, voter, "council"))  # visible, but only here
        interrupt(primary, cast)
        interrupt(primary, Database(address, create=False).confirm)
        interrupt(primary, partial(vote.board.receipt, ballots[voter]))
    primary.drop()
    standby.start()
    standby.promote()
    second = vote.board.cast("voter-b", ballots["voter-b"], OPENS)
    assert vote.finish()["council"]["blue"] == 2
    assert vote.look_up(first).confirmed
    assert vote.look_up(second).confirmed


@resilience
def test_confirmations_that_were_given_up_do_not_fill_the_server(servers, monkeypatch) -> None:
    primary = servers.new("primary")
    address = address_on(primary, "postgresql")
    primary.stop()
    primary.configure({"synchronous_standby_names": "away"})
    primary.start()
    monkeypatch.setattr("evote.storage.sql_board.address.SILENT_SECONDS", 1)
    monkeypatch.setattr("evote.storage.sql_board.database.LOCK_SECONDS", 0.1)
    for _ in range(3):
        with pytest.raises(CouldNotCheck):
            Database(address, create=False).confirm()
    assert len(primary.sql(WAITING)) <= 1


@resilience
def test_folder_gives_no_receipt_for_a_ballot_that_the_standby_lacks(tmp_path, servers, monkeypatch) -> None:
    primary = servers.new("primary")
    urls = primary.fresh_urls()
    standby = servers.standby_of(primary)
    folder = polling_place(tmp_path / "e", 1, urls)
    (ballot,) = encrypted(folder, 1)
    with entered(folder) as box:
        box.cast(name(0), ballot)
        standby.drop()  # the box cannot know whether the standby has what it sees
        interrupt(primary, partial(box.receipt, ballot))


@resilience
def test_postgresql_without_full_page_writes_is_refused(servers, real_secret) -> None:
    with pytest.raises(ParameterError, match="needs full_page_writes = on"):
        SqlBoard.create(real_secret, address_on(servers.new("torn", full_page_writes="off"), "postgresql"))


@resilience
def test_mariadb_must_sync_its_binary_log_and_then_keeps_every_receipt(real_secret) -> None:
    with private_mariadb("--log-bin=bin", "--server-id=1") as server:
        address = address_on(server, "mariadb")
        with pytest.raises(ParameterError, match="needs sync_binlog = 1"):
            SqlBoard.create(real_secret, address)
        server.sql("SET GLOBAL sync_binlog = 1")
        Database(address, create=False).verify_durable()
        voters = [f"voter-{number}" for number in range(20)]
        vote = opened(address, voters)
        receipts = [vote.cast(voter) for voter in voters]
        server.kill()
        server.start()
        assert vote.finish()["council"]["blue"] == 20
        assert all(vote.look_up(receipt).confirmed for receipt in receipts)


def test_sqlite_has_the_settings_of_the_ballot_box(url) -> None:
    database = Database(url, create=True)
    for setting, value in {"fullfsync": 1, "secure_delete": 1, "trusted_schema": 0}.items():
        assert database.read(sa.text(f"PRAGMA {setting}"), {}) == [(value,)]


def test_replaced_file_of_sqlite_is_the_one_that_is_read_and_written(url, tmp_path) -> None:
    vote = opened(url)
    shutil.copy(tmp_path / "votes.db", tmp_path / "copy").replace(tmp_path / "votes.db")
    vote.cast("voter-a")
    shutil.copy(tmp_path / "votes.db", tmp_path / "later.db")
    assert SqlBoard(vote.secret, f"sqlite:///{tmp_path}/later.db").has_voted("voter-a", "council")


def test_sqlite_on_a_network_disk_is_noticed(url, secret, tmp_path, monkeypatch) -> None:
    (mounts := tmp_path / "mounts").write_text(f"server:/votes {tmp_path} nfs4 rw 0 0\n")
    monkeypatch.setattr("evote.storage.election.private_folder.MOUNTS", mounts)
    with collect_notices() as notices:
        SqlBoard.create(secret, url)
    assert any("network file system (nfs4)" in sentence for sentence in notices.sentences)
