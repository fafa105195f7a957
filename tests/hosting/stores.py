# SPDX-License-Identifier: GPL-3.0-or-later
"""A vote's register and box, or the one database of an address, as their administrator sees them, on SQLite or PostgreSQL."""

from __future__ import annotations

import sqlite3
from collections.abc import Iterator
from contextlib import closing, contextmanager
from pathlib import Path
from typing import NamedTuple

import psycopg
from psycopg.conninfo import make_conninfo
from sqlalchemy import make_url

from evote.office.box.stores.database_locations import STORES_FILE, StoresFile
from evote.storage.election.record_folder import ElectionFolder
from evote.web._hosting.result_publishing import results_folder
from support.postgres import Cluster


class Stores:
    """The stores of the vote in a folder.

    Attributes:
        urls: Those of "register" and "box"; empty on SQLite, where the stores are copied and lost with the folder.
        ballots: The table of the waiting ballots, its columns for their names and contents, and which rows they are.
    """

    ballots = ("sealed", "key", "sealed", "TRUE")

    def __init__(self, folder: Path) -> None:
        self._folder = folder
        self._private, self._file = folder / "private", folder / "private" / STORES_FILE
        self.urls = StoresFile.from_bytes(self._file.read_bytes()).urls() if self._file.exists() else {}

    def point_to(self, register: str, box: str) -> None:
        stored = StoresFile.from_bytes(self._file.read_bytes()).replace(register_url=register, box_url=box)
        self._file.write_bytes(stored.to_bytes())
        self.urls = stored.urls()

    def conninfo(self, store: str) -> str:
        url = make_url(self.urls[store])
        address, port = url.query["host"].split(":")
        return make_conninfo(
            host=address, port=port, user=url.username, password=url.password, dbname=url.database
        )

    @contextmanager
    def transaction(self, store: str) -> Iterator[sqlite3.Connection | psycopg.Connection]:
        if not self.urls:
            with closing(sqlite3.connect(self._private / f"{store}.db")) as connection, connection:
                yield connection
            return
        with psycopg.connect(self.conninfo(store)) as connection:
            connection.execute(
                "SELECT set_config('search_path', schemaname, false) FROM pg_tables WHERE tablename = 'evote_store'"
            )
            yield connection

    def sql(self, statement: str, *values: object) -> list[tuple]:
        """Run a statement in the database that has the ballots."""
        with self.transaction("box") as box:
            cursor = box.execute(statement.replace("?", "%s" if self.urls else "?"), values)
            return cursor.fetchall() if cursor.description else []

    def state_file(self) -> Path | Row:
        return ElectionFolder(self._folder).hosting_state

    def seats_file(self) -> Path | Row:
        (file,) = (self._folder / "record/seats").iterdir()
        return file

    @contextmanager
    def unwritable_results(self) -> Iterator[None]:
        (obstacle := results_folder(self._folder)).touch()  # root ignores permissions
        yield
        obstacle.unlink()

    def drop(self) -> None:
        """Empty the PostgreSQL databases."""
        for store in self.urls:
            with self.transaction(store) as connection:
                connection.execute("DROP OWNED BY current_user")

    def dump(self, cluster: Cluster | None, folder: Path) -> None:
        for store in self.urls:
            (folder / f"{store}.sql").write_text(cluster._servers.run("pg_dump", self.conninfo(store)))

    def load(self, cluster: Cluster | None, folder: Path) -> None:
        """Replace the contents of the PostgreSQL databases with a `dump`."""
        self.drop()
        for store, url in self.urls.items():
            cluster.psql((folder / f"{store}.sql").read_text(), database=make_url(url).database)


class BoardStores(Stores):
    """The same for a vote at an address. Its one database is the store "box"."""

    def __init__(self, home: Path, vote: str) -> None:
        self._private, self._file = home, home / "address"
        self.urls = {"box": self._file.read_text()} if self._file.exists() else {}
        self.address = self.urls.get("box", f"sqlite:///{home}/box.db")
        self.of_vote = f"origin = 'vote {vote}'"
        self.ballots = ("evote_board", "name", "data", f"{self.of_vote} AND substr(name, 1, 8) = 'waiting/'")

    def point_to(self, *urls: str) -> None:
        self.address = self.urls["box"] = urls[-1]
        self._file.write_text(self.address)

    def state_file(self) -> Row:
        return Row(self, "name = 'state'")

    def seats_file(self) -> Row:
        return Row(self, "substr(name, 1, 13) = 'record/seats/'")

    @contextmanager
    def unwritable_results(self) -> Iterator[None]:
        if self.urls:
            self.sql(
                f"ALTER TABLE evote_board ADD CONSTRAINT bar CHECK (NOT (part = 'results' AND {self.of_vote}))"
            )
        else:
            self.sql(
                f"CREATE TRIGGER bar BEFORE INSERT ON evote_board WHEN new.part = 'results' AND new.{self.of_vote} "
                "BEGIN SELECT RAISE(ABORT, 'refused'); END"
            )
        yield
        self.sql("ALTER TABLE evote_board DROP CONSTRAINT bar" if self.urls else "DROP TRIGGER bar")


class Row(NamedTuple):
    """The one row of a vote that meets a condition, as a file."""

    stores: BoardStores
    condition: str

    def read_bytes(self) -> bytes:
        ((data,),) = self.stores.sql(
            f"SELECT data FROM evote_board WHERE {self.stores.of_vote} AND {self.condition}"
        )
        return data

    def write_bytes(self, data: bytes) -> None:
        self.stores.sql(
            f"UPDATE evote_board SET data = ? WHERE {self.stores.of_vote} AND {self.condition}", data
        )
