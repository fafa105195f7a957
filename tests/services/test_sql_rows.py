# SPDX-License-Identifier: GPL-3.0-or-later
"""BBD-11: what a board asks of its database besides single rows."""

from __future__ import annotations

import time

import pytest

from evote.storage.sql_board.database import Database
from evote.storage.sql_board.table import ROWS, SqlTable
from services.test_sql_board import SERVERS, on, url  # noqa: F401 - a fixture

pytestmark = on("sqlite", *SERVERS)


@pytest.fixture
def database(url) -> Database:  # noqa: F811
    database = Database(url, create=True)
    with database.begin() as connection:
        ROWS.create(connection)
    return database


def test_names_have_exactly_the_prefix(database) -> None:
    table = SqlTable(database, "example.org", "private")
    with database.begin():
        for name in ("a_/2", "a_/1", "a_/é", "A_/3", "ab/4", "a_", "a_0", "a%/5", "a!/6"):
            table.insert(name, b"")
        SqlTable(database, "example.org", "public").insert("a_/7", b"")
    assert table.names("a_/") == ["a_/1", "a_/2", "a_/é"]
    assert table.names("a%") == ["a%/5"]
    assert table.names("a!") == ["a!/6"]
    assert table.names("") == sorted(table)


def test_many_rows_are_deleted_and_missing_ones_ignored(database) -> None:
    table, other = (SqlTable(database, origin, "private") for origin in ("one", "other"))
    with database.begin():
        for name in ("0", "999", "kept"):
            table.insert(name, b"")
        other.insert("0", b"")
        table.delete_all([])
        table.delete_all({str(number) for number in range(2000)})
    assert (list(table), list(other)) == (["kept"], ["0"])


def test_time_of_a_server_goes_on_within_a_transaction(database) -> None:
    with database.begin():
        before, first, second, after = time.time(), database.now(), database.now(), time.time()
    if database.is_sqlite:
        assert first is None
    else:
        assert before <= first < second <= after


def test_confirming_leaves_no_row(database) -> None:
    database.confirm()
    assert database.read(ROWS.select(), {}) == []
