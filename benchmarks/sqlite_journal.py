# SPDX-License-Identifier: GPL-3.0-or-later
"""Times writes like those of the site's sessions, under three ways to keep SQLite's journal."""

from __future__ import annotations

import os
import sqlite3
import time
from contextlib import closing
from pathlib import Path
from statistics import median
from tempfile import TemporaryDirectory

import click

from voting_site.sqlite_checkpoints import LARGE_LOG_BYTES, PRAGMAS, empty_log_of

_WRITES, _SESSIONS, _ROUNDS = 2000, 200, 5
_AUTOMATIC, _OWN = "automatic checkpoints", "the site's checkpoints"
_WAYS = {
    _AUTOMATIC: "PRAGMA wal_autocheckpoint = 1000",
    _OWN: "",
    "rollback journal": "PRAGMA journal_mode = DELETE",
}


def _seconds(way: str) -> float:
    with TemporaryDirectory(dir=".") as folder:  # the usual temporary folder may be in memory
        file = Path(folder, "site.db")
        with closing(sqlite3.connect(file, isolation_level=None)) as database:
            database.executescript(
                f"{PRAGMAS}; {_WAYS[way]}; CREATE TABLE sessions (id PRIMARY KEY, data, expires UNIQUE)"
            )
            began = time.perf_counter()
            for number in range(1, _WRITES + 1):
                row = (number % _SESSIONS, os.urandom(300), number)
                database.execute("REPLACE INTO sessions VALUES (?, ?, ?)", row)
                if way == _OWN and number % _SESSIONS == 0:
                    empty_log_of(file, above=LARGE_LOG_BYTES)
            return time.perf_counter() - began


def main() -> None:
    """Print each way's median time for a write, and its ratio to that with automatic checkpoints."""
    rounds = [{way: _seconds(way) for way in _WAYS} for _ in range(_ROUNDS)]
    medians = {way: median(times[way] for times in rounds) for way in _WAYS}
    for way, seconds in medians.items():
        click.echo(f"{way}: {1000 * seconds / _WRITES:.3f} ms, ratio {seconds / medians[_AUTOMATIC]:.1f}")


if __name__ == "__main__":
    main()
