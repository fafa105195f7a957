# SPDX-License-Identifier: GPL-3.0-or-later
"""No checkpoint of the site's database starts on a log that a writer could reset, and the log stays small."""

from __future__ import annotations

import sqlite3
from collections.abc import Iterator
from contextlib import closing
from functools import partial
from pathlib import Path
from unittest.mock import patch

import pytest
from django.db import connection

from support.django_in_process import configured, site_environment
from voting_site.batches import pause_for_writers
from voting_site.sqlite_checkpoints import LARGE_LOG_BYTES, empty_log


def write(size: int) -> None:
    connection.cursor().execute("INSERT INTO filler VALUES (zeroblob(%s))", [size])


@pytest.fixture
def log(tmp_path: Path) -> Iterator[Path]:
    with configured(site_environment(tmp_path)):
        connection.cursor().execute("CREATE TABLE filler (data)")
        yield tmp_path / "site.db-wal"


def test_large_log_is_copied_between_batches_and_not_by_a_commit(log: Path) -> None:
    write(2 * LARGE_LOG_BYTES)
    assert log.with_name("site.db").stat().st_size < LARGE_LOG_BYTES
    pause_for_writers()
    assert log.stat().st_size == 0


def test_writer_cannot_reset_the_log_when_a_checkpoint_starts(log: Path) -> None:
    resets = []

    class Overtaken(sqlite3.Connection):
        def execute(self, statement: str) -> sqlite3.Cursor:
            if "wal_checkpoint" in statement:
                assert not empty_log()  # nor can another checkpoint come between
                header = log.read_bytes()[:32]  # a reset changes its salt
                write(1)
                resets.append(log.read_bytes()[:32] != header)
            return super().execute(statement)

    connection.cursor().execute("PRAGMA wal_checkpoint(PASSIVE)").fetchall()
    with patch("sqlite3.connect", partial(sqlite3.connect, factory=Overtaken)):
        assert empty_log()
    assert resets == [False, False]


@pytest.mark.parametrize("begin", ["BEGIN", "BEGIN IMMEDIATE"])
def test_log_in_use_is_emptied_later(log: Path, begin: str) -> None:
    with closing(sqlite3.connect(log.with_name("site.db"))) as other:
        other.executescript(f"{begin}; SELECT * FROM filler")
        assert not empty_log()
    assert empty_log()
    assert log.stat().st_size == 0
