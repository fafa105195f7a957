# SPDX-License-Identifier: GPL-3.0-or-later
"""A limit on wrong codes, shared by all processes of a site. Who signs in leaves nothing behind."""

from __future__ import annotations

import hmac
import secrets
import sqlite3
import time
from collections.abc import Iterator, Mapping
from contextlib import closing, contextmanager
from pathlib import Path

SECONDS = 900
FROM_ONE_ADDRESS = 10
FROM_ALL = 100  # more, so that one stranger cannot lock a voter out


class Attempts:
    def __init__(self, file: Path, secret: str) -> None:
        file.touch(mode=0o600)
        self._file, self._secret = file, secret.encode()

    def allow(self, voter: str, address: str) -> bool:
        """Count an attempt before its code is compared; tell whether it is within the limits."""
        who, where, period = self._hidden(voter), self._hidden(address), time.time() // SECONDS
        with self._database() as database:
            database.execute("DELETE FROM attempts WHERE period < ? OR period > ?", (period, period))
            counts = "SELECT count(*), total(address = ?) FROM attempts WHERE voter = ?"
            in_all, from_here = database.execute(counts, (where, who)).fetchone()
            allowed = in_all < FROM_ALL and from_here < FROM_ONE_ADDRESS
            if allowed:
                database.execute("INSERT INTO attempts VALUES (?, ?, ?)", (who, where, period))
        return allowed

    def forget(self, voter: str) -> None:
        """The code was right."""
        with self._database() as database:
            database.execute("DELETE FROM attempts WHERE voter = ?", (self._hidden(voter),))

    def _hidden(self, text: str) -> bytes:
        return hmac.digest(self._secret, text.encode(), "sha256")

    @contextmanager
    def _database(self) -> Iterator[sqlite3.Connection]:
        with closing(sqlite3.connect(self._file, timeout=30)) as database, database:
            database.executescript(
                """PRAGMA secure_delete = ON; PRAGMA synchronous = OFF; BEGIN IMMEDIATE;
                CREATE TABLE IF NOT EXISTS attempts (voter, address, period);
                CREATE INDEX IF NOT EXISTS by_voter ON attempts (voter);
                CREATE INDEX IF NOT EXISTS by_period ON attempts (period);"""
            )
            yield database

    def check(self, codes: Mapping[str, str], given: object, address: str) -> int:
        """Return the HTTP status for the JSON of a sign-in: 200 if its `code` is that of its `voter`."""
        try:
            voter, code = str.encode(given["voter"]).decode(), str.encode(given["code"])
        except (LookupError, TypeError, ValueError):
            return 400
        if not self.allow(voter, address):
            return 429
        if not secrets.compare_digest(codes.get(voter, secrets.token_hex()).encode(), code):
            return 401
        self.forget(voter)
        return 200
