# SPDX-License-Identifier: GPL-3.0-or-later
"""How a client of PostgreSQL gives up a dead server, finds its standby, and knows that a commit will last.

Spec: BOX-2
"""

from __future__ import annotations

import os
import threading
import time
from typing import Any, Final

DURABLE_SETTINGS: Final = ("fsync", "full_page_writes")
"""What must be on, and no session can turn on, for a commit to outlast a power cut."""
HAS_OWN_STORAGE: Final = """
    SELECT coalesce(current_setting('neon.safekeepers', true), '') <> '' OR to_regproc('aurora_version') IS NOT NULL"""
"""Neon and Aurora need neither: a commit waits for their storage service, which builds each page from the log."""
WAL_MARKER: Final = "SELECT pg_logical_emit_message(true, 'evote', '')"
"""Writes only to the write-ahead log, so that the commit waits until the standby has all earlier data."""
SET_UP_ERRORS: Final = ("42501", "42883")
"""The SQLSTATEs of a missing privilege or function. Their first line names the object, and quotes no data."""
POSTGRESQL_TIMEOUTS: Final = {  # in seconds, except tcp_user_timeout (milliseconds)
    "connect_timeout": 5,
    "keepalives": 1,
    "keepalives_idle": 3,
    "keepalives_interval": 2,
    "keepalives_count": 2,
    "tcp_user_timeout": 6000,
}
"""libpq options that detect an unreachable server within seconds."""
# When each host and port last answered, across all databases of this process.
_answered: Final[dict[tuple[str, str], float]] = {}
_ENVIRONMENT_LOCK: Final = threading.Lock()
if hasattr(os, "register_at_fork"):
    os.register_at_fork(
        before=_ENVIRONMENT_LOCK.acquire,
        after_in_parent=_ENVIRONMENT_LOCK.release,
        after_in_child=_ENVIRONMENT_LOCK.release,
    )


def synchronous_commit(*, is_local: bool = False) -> str:
    """Return the statement after which the session's commits, or only this one, wait for the disk and the standby."""
    return f"""SELECT set_config('synchronous_commit', 'on', {is_local})
        WHERE current_setting('synchronous_commit') NOT IN ('on', 'remote_apply')"""


def watch_cancelled_waits(connection: Any) -> list[bool]:
    """Return a list that grows when a psycopg connection's wait for the standby is cancelled.

    The server reports success all the same, although a failover could lose the commit.
    """
    cancelled: list[bool] = []

    def note(notice: Any) -> None:
        # The warning has no code of its own, and its text depends on the server's language.
        if notice.severity_nonlocalized == "WARNING" and notice.source_file == "syncrep.c":
            cancelled.append(True)

    connection.add_notice_handler(note)
    return cancelled


def complete_options(options: dict[str, Any]) -> None:
    """Add the encoding and the timeouts that libpq options lack, and reorder their hosts."""
    options["client_encoding"] = "utf8"  # from a database in SQL_ASCII, psycopg would return bytes for text
    for name, value in POSTGRESQL_TIMEOUTS.items():
        options.setdefault(name, value)
    hosts, ports = (str(options.get(name, "")).split(",") for name in ("host", "port"))
    if len(hosts) == len(ports) > 1:  # try the last host that answered first: the others may be down
        order = sorted(zip(hosts, ports, strict=True), key=lambda address: -_answered.get(address, 0.0))
        options["host"], options["port"] = (",".join(part) for part in zip(*order, strict=True))


def note_answer(connection: Any) -> None:
    """Remember which host accepted a psycopg connection."""
    _answered[connection.info.host, str(connection.info.port)] = time.monotonic()


def postgresql_service_options(service: str) -> dict[str, str]:
    """Return the user, hosts, ports and timeouts of a service in `pg_service.conf`.

    psycopg needs them explicitly in order to try the next host.
    """
    import psycopg

    with _ENVIRONMENT_LOCK:  # libpq has no other way to look a service up
        before = os.environ.get("PGSERVICE")
        os.environ["PGSERVICE"] = service
        try:
            defaults = psycopg.pq.Conninfo.get_defaults()
        finally:
            del os.environ["PGSERVICE"]
            if before is not None:
                os.environ["PGSERVICE"] = before
    found = {option.keyword.decode(): option.val.decode() for option in defaults if option.val}
    return {name: found[name] for name in ("user", "host", "port", *POSTGRESQL_TIMEOUTS) if name in found}
