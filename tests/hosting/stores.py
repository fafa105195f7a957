# SPDX-License-Identifier: GPL-3.0-or-later
"""A vote's register and box as their administrator sees them, on SQLite or PostgreSQL."""

from __future__ import annotations

import sqlite3
from collections.abc import Iterator
from contextlib import closing, contextmanager
from pathlib import Path

import psycopg
from psycopg.conninfo import make_conninfo
from sqlalchemy import make_url

from evote.office.box.stores.database_locations import STORES_FILE, StoresFile
from support.postgres import Cluster


class Stores:
    """The stores of the vote in a folder.

    Attributes:
        urls: Those of "register" and "box"; empty on SQLite, where the stores are copied and lost with the folder.
    """

    def __init__(self, folder: Path) -> None:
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
