# SPDX-License-Identifier: GPL-3.0-or-later
"""The built-in databases on SQLite: conformance suites, URLs, configuration and connection errors."""

from __future__ import annotations

import sqlite3
import stat
import subprocess
import sys
from collections.abc import Iterator
from contextlib import closing
from functools import partial
from pathlib import Path

import pytest
from sqlalchemy import create_engine

from evote.box import BallotBox
from evote.errors import ParameterError, StorageError
from evote.office.box.stores.connect import (
    connect,
    open_stores,
    read_url,
    resolve_locations,
    save_locations,
    sqlite_url,
)
from evote.office.box.stores.database_locations import StoreLocations
from evote.office.box.stores.sql_box import SqlBox
from evote.office.box.stores.sql_voter_register import SqlRegister
from evote.office.box.stores.sqlite_replacement_check import create_private_file
from evote.office.setup import election_folder_creation
from support.box_store_conformance import BoxStoreSuite
from support.honest_server import ROLL, two_contests
from support.ports import reserved_port
from support.register_store_conformance import RegisterStoreSuite


class TestRegisterOnSqlite(RegisterStoreSuite):
    @pytest.fixture
    def register(self, tmp_path: Path) -> Iterator[SqlRegister]:
        found = SqlRegister(connect(sqlite_url(tmp_path / "register.db")))
        yield found
        found.close()


class TestBoxOnSqlite(BoxStoreSuite):
    @pytest.fixture
    def box(self, tmp_path: Path) -> Iterator[SqlBox]:
        found = SqlBox(connect(sqlite_url(tmp_path / "box.db")))
        yield found
        found.close()


@pytest.mark.parametrize(
    "url",
    [
        "sqlite:///a/b.db",
        "sqlite+pysqlite:////a/b.db",
        "postgresql://r@h/d",
        "postgresql+psycopg://r:p@/d?host=a:1&host=b:2&target_session_attrs=read-write",
    ],
)
def test_sqlite_and_postgresql_urls_are_accepted(url: str) -> None:
    assert read_url(url).database in ("a/b.db", "/a/b.db", "d")


@pytest.mark.parametrize(
    "url",
    ["sqlite://", "sqlite:///", "x.db", "mysql://r@h/d", "postgresql+asyncpg://r@h/d", "postgresql://r@h/"],
)
def test_unsupported_or_incomplete_database_url_is_rejected(url: str) -> None:
    with pytest.raises(ParameterError) as caught:
        read_url(url)
    assert caught.value.check == "BOX-2"


@pytest.mark.parametrize(
    ("register", "box"),
    [
        ("sqlite:///{}/x.db", "sqlite:///{}/y/../x.db"),
        ("postgresql://a@h/d", "postgresql+psycopg://b@h/d"),
        ("postgresql://a@/d?host=p:1&host=q:2", "postgresql://b@/d?host=p:1&host=q:2"),
    ],
)
def test_same_database_for_register_and_ballot_box_is_rejected(
    tmp_path: Path, register: str, box: str
) -> None:
    with pytest.raises(ParameterError) as caught:
        resolve_locations(tmp_path, StoreLocations(register.format(tmp_path), box.format(tmp_path)))
    assert caught.value.check == "BOX-2"
    assert resolve_locations(tmp_path, StoreLocations(register.format(tmp_path), "sqlite:///other.db"))


def test_default_register_database_is_rejected_as_ballot_database(tmp_path: Path) -> None:
    (tmp_path / "private").mkdir()
    with pytest.raises(ParameterError) as caught:
        BallotBox.open(tmp_path, box=f"sqlite:///{tmp_path}/private/register.db")
    assert caught.value.check == "BOX-2"


def test_register_database_is_owner_only_and_cannot_open_as_ballot_box(tmp_path: Path) -> None:
    path = tmp_path / "x.db"
    SqlRegister(connect(sqlite_url(path))).close()
    assert stat.S_IMODE(path.stat().st_mode) == 0o600
    SqlRegister(create_engine(f"sqlite:///{path}"), create=False).close()  # an engine of the integrator's own
    with pytest.raises(StorageError) as caught:
        SqlBox(connect(sqlite_url(path)))
    assert caught.value.check == "BOX-2"


def test_ballot_database_accepts_engine_with_custom_connection_creator(tmp_path: Path) -> None:
    path = tmp_path / "private" / "box.db"
    made = partial(sqlite3.connect, path, check_same_thread=False)
    box = SqlBox(create_engine(f"sqlite:///{path}", creator=made))
    assert box.count() == 0
    box.close()


def test_sqlite_commits_flush_the_drive_cache_on_macos(tmp_path: Path) -> None:
    with closing(SqlBox(connect(sqlite_url(tmp_path / "box.db")))) as box, box.engine.connect() as connection:
        assert connection.exec_driver_sql("PRAGMA fullfsync").scalar() == 1


def test_opening_non_database_file_as_register_raises_storage_error(tmp_path: Path) -> None:
    (tmp_path / "x.db").write_bytes(b"not a database" * 100)
    with pytest.raises(StorageError) as caught:
        SqlRegister(connect(sqlite_url(tmp_path / "x.db")))
    assert caught.value.check == "BOX-2"


def test_missing_or_empty_database_is_rejected_when_creation_is_disabled(tmp_path: Path) -> None:
    (tmp_path / "empty.db").touch()
    for name in ("missing.db", "empty.db"):
        with pytest.raises(StorageError) as caught:
            SqlBox(connect(sqlite_url(tmp_path / name)), create=False)
        assert caught.value.check == "BOX-2"
    assert not (tmp_path / "missing.db").exists()


def test_database_settings_are_saved_owner_only_and_read_back(tmp_path: Path) -> None:
    save_locations(tmp_path, "postgresql://r:secret@h/d", "", "/spare")
    assert stat.S_IMODE((tmp_path / "stores.json").stat().st_mode) == 0o600
    found = resolve_locations(tmp_path, StoreLocations(box="sqlite:///given.db"))
    assert (found.register, found.box, found.spare) == (
        "postgresql://r:secret@h/d",
        "sqlite:///given.db",
        "/spare",
    )
    with pytest.raises(ParameterError):
        save_locations(tmp_path, "mysql://x/y", "", "")


@pytest.mark.smoke
def test_unreachable_database_raises_storage_error_without_password() -> None:
    with pytest.raises(StorageError) as caught:
        SqlRegister(connect(read_url(f"postgresql://role:secret@127.0.0.1:{reserved_port()}/d")))
    assert caught.value.check == "BOX-2"
    assert "secret" not in str(caught.value)


def test_databases_of_another_election_are_rejected(tmp_path: Path) -> None:
    for name in ("a", "b"):
        (tmp_path / name).mkdir()
        election_folder_creation.create_election_folder(tmp_path / name, two_contests())
    places = StoreLocations(f"sqlite:///{tmp_path}/register.db", f"sqlite:///{tmp_path}/box.db")
    election_folder_creation.configure_stores(tmp_path / "a", str(places.register), str(places.box), "")
    election_folder_creation.configure_stores(tmp_path / "a", str(places.register), str(places.box), "")
    for action in (
        lambda: election_folder_creation.configure_stores(
            tmp_path / "b", str(places.register), str(places.box), ""
        ),
        lambda: election_folder_creation.import_roll(tmp_path / "b", ROLL.encode(), places=places),
    ):
        with pytest.raises(StorageError) as caught:
            action()
        assert caught.value.check == "BOX-2"


def test_database_engine_with_sql_echo_is_rejected(tmp_path: Path) -> None:
    engine = create_engine(f"sqlite:///{tmp_path}/x.db", echo=True)
    with pytest.raises(ParameterError) as caught:
        open_stores(tmp_path, StoreLocations(engine), create=True)
    assert caught.value.check == "BOX-2"


@pytest.mark.smoke
def test_database_connection_error_states_cause_without_password() -> None:
    with pytest.raises(StorageError) as caught:
        SqlRegister(connect(read_url(f"postgres://role:secret@127.0.0.1:{reserved_port()}/d")))
    assert "refused" in str(caught.value)
    assert "secret" not in str(caught.value)


@pytest.mark.smoke
def test_reopening_database_file_keeps_sqlite_lock_of_same_process(tmp_path: Path) -> None:
    """Another process would take the journal of a running transaction for that of a crash."""
    path = tmp_path / "box.db"
    reader = "import sqlite3, sys; sqlite3.connect(sys.argv[1], timeout=0).execute('PRAGMA user_version')"
    with closing(sqlite3.connect(path, isolation_level=None)) as writer:
        writer.execute("BEGIN EXCLUSIVE")
        create_private_file(path)
        other = subprocess.run([sys.executable, "-c", reader, path], capture_output=True, check=False)
    assert b"database is locked" in other.stderr


def test_connection_to_invalid_database_file_is_closed(tmp_path: Path) -> None:
    (path := tmp_path / "x.db").write_bytes(b"not a database" * 100)
    connection = sqlite3.connect(path)
    with pytest.raises(StorageError):
        SqlRegister(create_engine(f"sqlite:///{path}", creator=lambda: connection))
    with pytest.raises(sqlite3.ProgrammingError, match="closed"):
        connection.cursor()
