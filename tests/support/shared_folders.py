# SPDX-License-Identifier: GPL-3.0-or-later
"""Shared folders on one plain PostgreSQL server, without a supervisor."""

from __future__ import annotations

import secrets
from collections.abc import Callable
from contextlib import closing

from evote.standby import Lease, SharedFolder, Term
from evote.storage.shared_connections import connect
from evote.storage.shared_folder import DATABASES
from support.postgres import Cluster


def fresh_databases(cluster: Cluster) -> dict[str, str]:
    """Make four empty databases, each with its own role, and return their connection strings."""
    prefix, found = f"shared_{secrets.token_hex(4)}", {}
    for database in DATABASES:
        name = f"{prefix}_{database}"
        cluster.sql(f"CREATE ROLE {name} LOGIN PASSWORD 'of-{name}'")
        cluster.sql(f"CREATE DATABASE {name} OWNER {name}")
        found[database] = (
            f"host={cluster.address} port={cluster.port} dbname={name} user={name} password=of-{name}"
        )
    return found


def save_databases(cluster: Cluster, folder: SharedFolder) -> Callable[[], None]:
    """Copy the four databases, and return a function that rewinds them to this moment. Nobody may be casting."""
    names = [sql(folder, database, "SELECT current_database()")[0][0] for database in DATABASES]
    suffix = secrets.token_hex(4)

    def shut_everybody_out() -> None:
        for name in names:
            cluster.sql(f"ALTER DATABASE {name} ALLOW_CONNECTIONS false")
        cluster.sql("SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname = ANY(%s)", [names])

    def let_everybody_in() -> None:
        for name in names:
            cluster.sql(f"ALTER DATABASE {name} ALLOW_CONNECTIONS true")

    def rewind() -> None:
        shut_everybody_out()
        for name in names:
            cluster.sql(f"DROP DATABASE {name} WITH (FORCE)")
            cluster.sql(
                f"CREATE DATABASE {name} OWNER {name} TEMPLATE {name}_{suffix} ALLOW_CONNECTIONS false"
            )
        let_everybody_in()

    shut_everybody_out()
    for name in names:
        cluster.sql(f"CREATE DATABASE {name}_{suffix} TEMPLATE {name}")
    let_everybody_in()
    return rewind


def sql(folder: SharedFolder, database: str, statement: str) -> list[tuple]:
    """Run a statement outside the fence, and return its rows."""
    with connect(folder, database, fenced=False) as connection:
        cursor = connection.execute(statement)
        return cursor.fetchall() if cursor.description else []


def take_over(folder: SharedFolder) -> Term:
    """Make a server the active one without waiting for the lease to expire. It does not catch up."""
    with closing(Lease(folder, 60)) as lease:
        lease.create_tables()
        sql(folder, "files", "UPDATE lease SET expires = clock_timestamp()")
        term = lease.acquire(force=True)  # a test may have moved the clock
        lease.fence(term)
    folder.write_term(term)
    return term
